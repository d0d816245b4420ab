/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Days and years of the Gregorian calendar, counted from 1970.
 */
#include "daemon/base/utc.h"

#include <stdio.h>
#include <string.h>

enum { MONTHS = 12, DAY_MS = 24 * 3600 * 1000, YEAR_FIRST = 1970, YEAR_LAST = 9999 };
/* 9999-12-31T23:59:59.999Z */
static const int64_t LAST_MS = 253402300799999;

static bool is_leap(int year)
{
	return (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;
}

static int days_of_month(int year, int month)
{
	static const uint8_t days[MONTHS] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
	return days[month - 1] + (month == 2 && is_leap(year));
}

static int days_of_year(int year)
{
	return is_leap(year) ? 366 : 365;
}

void utc_format(int64_t ms, char out[UTC_BYTES])
{
	const int64_t shown = ms < 0 ? 0 : ms > LAST_MS ? LAST_MS : ms;
	int days = (int)(shown / DAY_MS), year = YEAR_FIRST, month = 1;
	const int rest = (int)(shown % DAY_MS);
	for (; days >= days_of_year(year); year++)
		days -= days_of_year(year);
	for (; days >= days_of_month(year, month); month++)
		days -= days_of_month(year, month);
	char text[64];
	(void)snprintf(text, sizeof text, "%04d-%02d-%02dT%02d:%02d:%02d.%03dZ", year, month,
	               days + 1, rest / 3600000, rest / 60000 % 60, rest / 1000 % 60, rest % 1000);
	memcpy(out, text, UTC_BYTES);
}

bool utc_parse(const char *text, int64_t *ms)
{
	int year, month, day, hour, minute, second, part, end = 0;
	if (sscanf(text, "%4d-%2d-%2dT%2d:%2d:%2d.%3dZ%n", &year, &month, &day, &hour, &minute,
	           &second, &part, &end) != 7 ||
	    end != UTC_BYTES - 1 || text[end] != '\0')
		return false;
	if (year < YEAR_FIRST || year > YEAR_LAST || month < 1 || month > MONTHS || day < 1 ||
	    day > days_of_month(year, month) || hour < 0 || hour > 23 || minute < 0 ||
	    minute > 59 || second < 0 || second > 59 || part < 0)
		return false;
	int64_t days = day - 1;
	for (int y = YEAR_FIRST; y < year; y++)
		days += days_of_year(y);
	for (int m = 1; m < month; m++)
		days += days_of_month(year, m);
	*ms = days * DAY_MS + ((hour * 60 + minute) * 60 + second) * INT64_C(1000) + part;
	return true;
}

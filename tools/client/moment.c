/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses and prints local time with the C library's time functions, which are not thread-safe.
 */
#include "tools/client/moment.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "config/value.h"
#include "daemon/base/utc.h"

enum { NS_PER_MS = 1000000 };

static struct tm local_time(int64_t ms)
{
	const time_t seconds = (time_t)(ms / 1000);
	const struct tm *found = localtime(&seconds);
	return found == NULL ? (struct tm){.tm_mday = 1} : *found;
}

static bool parse_clock(const char *text, struct tm *time)
{
	int end = 0;
	time->tm_sec = 0;
	if (sscanf(text, "%2d:%2d%n:%2d%n", &time->tm_hour, &time->tm_min, &end, &time->tm_sec,
	           &end) < 2)
		return false;
	return text[end] == '\0' && time->tm_hour >= 0 && time->tm_hour < 24 && time->tm_min >= 0 &&
	       time->tm_min < 60 && time->tm_sec >= 0 && time->tm_sec < 61;
}

static bool parse_date(const char *text, struct tm *time)
{
	int end = 0;
	if (sscanf(text, "%4d-%2d-%2d%n", &time->tm_year, &time->tm_mon, &time->tm_mday, &end) !=
	        3 ||
	    time->tm_mon < 1 || time->tm_mon > 12 || time->tm_mday < 1 || time->tm_mday > 31)
		return false;
	time->tm_year -= 1900;
	time->tm_mon -= 1;
	time->tm_hour = time->tm_min = time->tm_sec = 0;
	if (text[end] == '\0')
		return true;
	return (text[end] == ' ' || text[end] == 'T') && parse_clock(text + end + 1, time);
}

static int64_t ms_of(struct tm time)
{
	time.tm_isdst = -1; /* let mktime decide on daylight saving time */
	return (int64_t)mktime(&time) * 1000;
}

enum code moment_parse(const char *text, int64_t now, int64_t *ms, struct error *error)
{
	struct tm time = local_time(now);
	struct span ago;
	if (utc_parse(text, ms))
		return CODE_OK;
	if (parse_date(text, &time)) {
		*ms = ms_of(time);
		return CODE_OK;
	}
	time = local_time(now);
	if (parse_clock(text, &time)) {
		*ms = ms_of(time);
		if (*ms > now) {
			time.tm_mday--;
			*ms = ms_of(time);
		}
		return CODE_OK;
	}
	if (value_span(text, &ago, NULL) != CODE_OK)
		return error_set(
		    error, CODE_INVALID,
		    "\"%s\" is not a time; expected a duration such as 10m, a time such "
		    "as 03:12, or both date and time: \"2026-12-20 03:12\"",
		    text);
	*ms = now - ago.ns / NS_PER_MS;
	return CODE_OK;
}

enum code moment_parse_end(const char *text, int64_t now, int64_t since, int64_t *ms,
                           struct error *error)
{
	struct tm time = local_time(since != 0 ? since : now);
	char day[sizeof "2026-12-20"];

	if (!parse_clock(text, &time))
		return moment_parse(text, now, ms, error);
	*ms = ms_of(time);
	if (since != 0 && *ms < since) {
		time.tm_mday++;
		*ms = ms_of(time);
	}
	if (since != 0 || *ms <= now)
		return CODE_OK;
	time.tm_mday--;
	time = local_time(ms_of(time));
	(void)strftime(day, sizeof day, "%Y-%m-%d", &time);
	return error_set(error, CODE_INVALID,
	                 "%s is still in the future today; for yesterday, type \"%s %s\"", text,
	                 day, text);
}

void moment_format(int64_t ms, char out[MOMENT_BYTES])
{
	const struct tm time = local_time(ms);
	const size_t length = strftime(out, MOMENT_BYTES, "%b %d %H:%M:%S", &time);
	(void)snprintf(out + length, MOMENT_BYTES - length, ".%03d", (int)(ms % 1000));
}

void moment_zone(int64_t ms, char out[ZONE_BYTES])
{
	const struct tm time = local_time(ms);
	if (strftime(out, ZONE_BYTES, "%Z", &time) == 0)
		(void)snprintf(out, ZONE_BYTES, "local time");
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A word and numbers; times are nanoseconds.
 */
#include "daemon/resource/service/report.h"

#include <inttypes.h>
#include <stdio.h>

#include "config/plain.h"

#define LINE_FORMAT "failoverd-unit %" PRId64 " %" PRId64 " %d %" PRId64 " %" PRId64
#define LINE_SCAN   "failoverd-unit %18" SCNd64 " %18" SCNd64 " %1d %18" SCNd64 " %18" SCNd64

enum { STATE_OTHER, STATE_UP, STATE_MAY_RUN };

void service_report_write(const struct service_report *report, char line[SERVICE_REPORT_BYTES])
{
	const int state = report->is_up ? STATE_UP : report->may_run ? STATE_MAY_RUN : STATE_OTHER;
	(void)snprintf(line, SERVICE_REPORT_BYTES, LINE_FORMAT, report->start.ns, report->stop.ns,
	               state, report->mark.up_at.ns, report->mark.main_pid);
}

bool service_report_read(const char *line, struct service_report *report)
{
	int state = STATE_OTHER;
	const int count = sscanf(line, LINE_SCAN, &report->start.ns, &report->stop.ns, &state,
	                         &report->mark.up_at.ns, &report->mark.main_pid);
	report->is_up = state == STATE_UP;
	report->may_run = state == STATE_MAY_RUN;
	return count == 5 && report->mark.up_at.ns >= 0 && report->mark.main_pid >= 0;
}

void service_absence_write(const struct service_absence *absence, char line[SERVICE_REPORT_BYTES])
{
	(void)snprintf(line, SERVICE_REPORT_BYTES, "failoverd-absent %" PRId64 " %s",
	               absence->grace.ns, absence->by);
}

bool service_absence_read(const char *line, struct service_absence *absence)
{
	int used = 0;
	if (sscanf(line, "failoverd-absent %18" SCNd64 " %n", &absence->grace.ns, &used) != 1)
		return false;
	(void)snprintf(absence->by, sizeof absence->by, "%.*s", NAME_BYTES - 1, line + used);
	plain_make(absence->by);
	return absence->grace.ns >= 0;
}

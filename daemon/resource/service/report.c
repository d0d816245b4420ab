/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A word and five numbers; times are nanoseconds.
 */
#include "daemon/resource/service/report.h"

#include <inttypes.h>
#include <stdio.h>

#define LINE_FORMAT "failoverd-unit %" PRId64 " %" PRId64 " %d %" PRId64 " %" PRId64
#define LINE_SCAN   "failoverd-unit %18" SCNd64 " %18" SCNd64 " %1d %18" SCNd64 " %18" SCNd64

void service_report_write(const struct service_report *report, char line[SERVICE_REPORT_BYTES])
{
	(void)snprintf(line, SERVICE_REPORT_BYTES, LINE_FORMAT, report->start.ns, report->stop.ns,
	               report->is_up, report->mark.up_at.ns, report->mark.main_pid);
}

bool service_report_read(const char *line, struct service_report *report)
{
	int is_up = 0;
	const int count = sscanf(line, LINE_SCAN, &report->start.ns, &report->stop.ns, &is_up,
	                         &report->mark.up_at.ns, &report->mark.main_pid);
	report->is_up = is_up != 0;
	return count == 5 && report->mark.up_at.ns >= 0 && report->mark.main_pid >= 0;
}

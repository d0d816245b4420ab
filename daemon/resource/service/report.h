/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an act reports to the daemon about its unit, as one line among those for people. Pure.
 */
#pragma once

#include <stdbool.h>

#include "daemon/platform/child.h"
#include "proto/base/clock.h"
#include "proto/base/limits.h"

enum { SERVICE_REPORT_BYTES = 128 };

/* A start or stop has at least this long; and as long again after the unit was last within its own
 * time-outs: for probes to answer, and for a manager that is slow. */
static const struct span SERVICE_TIME_AHEAD = {30 * 1000000000LL};

struct service_report {
	struct span start, stop; /* how long each may take in all */
	bool is_up;              /* else the mark is not known */
	bool may_run;            /* it is not up, and its stop command has not succeeded */
	struct service_mark mark;
};

/* Without the end of the line. */
void service_report_write(const struct service_report *report, char line[SERVICE_REPORT_BYTES]);
/* False: it is another line. */
bool service_report_read(const char *line, struct service_report *report);

/* Tells a new watch how many milliseconds of grace a unit has left that is away already. */
#define SERVICE_GRACE_VARIABLE "FAILOVERD_GRACE_MS"

/* The daemon did not stop the unit, and waits for it to return. */
struct service_absence {
	struct span grace;   /* 0: it is back */
	char by[NAME_BYTES]; /* the user who stopped it; "": not known */
};

/* As the two above. */
void service_absence_write(const struct service_absence *absence, char line[SERVICE_REPORT_BYTES]);
bool service_absence_read(const char *line, struct service_absence *absence);

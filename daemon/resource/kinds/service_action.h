/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Actions on a service of the host's manager. Each runs in its own process, so a hung manager
 * delays nothing else, and an order that has not begun is cancelled when the process is killed.
 * Each prints one line about what went wrong. The caller limits their time, except where noted.
 * When run by the daemon, they also report the unit's time-outs.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"
#include "daemon/platform/child.h"
#include "daemon/platform/service_manager.h"
#include "proto/base/clock.h"
#include "proto/base/limits.h"

/* An action reports to the daemon in special lines among its ordinary output. */

enum { SERVICE_REPORT_BYTES = 128 };

/* A start or stop has at least this long; and as long again after the unit was last within its own
 * time-outs: for probes to answer, and for a manager that is slow. */
static const struct span SERVICE_TIME_AHEAD = {30 * 1000000000LL};

struct service_report {
	struct span start, stop; /* how long each may take in all */
	bool is_up;              /* else only mark.is_stopping is known of the mark */
	bool may_run;            /* it is not up, and its stop command has not succeeded */
	struct service_mark mark;
};

/* False: it is another line. */
bool service_report_read(const char *line, struct service_report *report);

/* Passes the remaining grace period of a stopped unit to a new watch, in milliseconds. */
#define SERVICE_GRACE_VARIABLE "FAILOVERD_GRACE_MS"

/* Passes the key kill_suffices to an action, as the number of its value. */
#define SERVICE_KILL_VARIABLE "FAILOVERD_KILL_SUFFICES"
/* Is set while the daemon waits for a stop command that the unit needed when it was up. */
#define SERVICE_DUE_VARIABLE "FAILOVERD_STOP_DUE"

/* The stop time-out of a service that only its stop command ends; 0: killing ends it. */
struct span service_stop_limit(const struct service_view *view, enum config_kill kill_suffices);

/* The daemon did not stop the unit, and waits for it to return. */
struct service_absence {
	struct span grace;   /* 0: it is back */
	char by[NAME_BYTES]; /* the user who stopped it; "": unknown */
	bool is_paused;      /* and not stopped */
};

bool service_absence_read(const char *line, struct service_absence *absence);

/* What the state of a service means when it should be up, or down. */

enum service_judgement {
	JUDGED_FINE,   /* as it should be */
	JUDGED_WAIT,   /* in transition, or stopped from outside */
	JUDGED_FAILED, /* it will not get there by itself */
};

/* After an order to start it. */
enum service_judgement service_judge_start(const struct service_view *view);
/* While it is to be up. */
enum service_judgement service_judge_up(const struct service_view *view);
/* After an order to stop it. */
enum service_judgement service_judge_stop(const struct service_view *view);

/* As exit codes; the same numbers as in the LSB where it has them. */
enum service_result {
	SERVICE_IS_FINE = 0,       /* done; it is up */
	SERVICE_IS_NOT = 1,        /* not done; it is on its way up or down, or some of it runs */
	SERVICE_IS_DOWN = 3,       /* nothing of it runs */
	SERVICE_CANNOT_RELOAD = 3, /* of service_reload only */
	SERVICE_IS_UNKNOWN = 4,    /* the manager does not answer */
	/* Its stop command failed or was killed, and its manager will not run it again. */
	SERVICE_MAY_RUN = 5,
};

/* How long service_confirm waits. */
enum { SERVICE_CONFIRM_S = 30 };

/* Returns when it is up, or its start has failed. `parameters` ends with NULL. */
enum service_result service_start(const char *name, const char *const *parameters);
/* The same, once an empty line has come on standard input. After anything else, or at the end of
 * the input, it orders nothing. */
enum service_result service_await(const char *name, const char *const *parameters);
/* Returns when nothing of it runs: also what its manager leaves alone has to end. */
enum service_result service_stop(const char *name);
/* Returns when it has reread its files, or has failed to. */
enum service_result service_reload(const char *name);
/* After SERVICE_MAY_RUN: waits for the service to be started by hand, and stops it. SERVICE_MAY_RUN
 * again unless that stop succeeds. */
enum service_result service_confirm(const char *name);
/* Has the manager forget a failed stop; then like service_stop. */
enum service_result service_clear(const char *name);
enum service_result service_status(const char *name);
/* Whether this host has it. SERVICE_IS_DOWN: it is missing or masked, or service_start would
 * refuse it because of its name or its dependencies: see service_dependencies.h. */
enum service_result service_find(const char *name);
/*
 * Returns as soon as the service has failed; otherwise SERVICE_IS_FINE after half a minute, to be
 * called again. Where starting a program is slow (child.h), it prints an empty line instead and
 * keeps watching. A stop or restart from outside is no failure if the service is up again within
 * `grace`. If that is 0, it has UNIT_GRACE, of which it may be down for SERVICE_DOWN_GRACE.
 */
enum service_result service_watch(const char *name, struct span grace);

/* Monitors a service on a host where it should not run. Gives no orders, and so needs no
 * privileges. */

enum service_sight {
	SIGHT_UNKNOWN, /* the manager does not answer */
	SIGHT_DOWN,
	SIGHT_DOUBTFUL, /* its stop command failed, so its work may continue */
	SIGHT_STOPPING,
	SIGHT_STARTING, /* or frozen: it has processes, but does not serve */
	SIGHT_UP, /* or its manager is about to restart it, or has left processes of it behind */
};

enum { SERVICE_SIGHT_EVERY_MS = 10 * 1000 };

/* Prints "WORD: TEXT" for each change, and at least every SERVICE_SIGHT_EVERY_MS. Returns only when
 * standard output is closed. */
enum service_result service_standby(const char *name);
/* The same on the owner, after a failure. A service that is started by hand there is tied to the
 * daemon like one that the daemon has started. */
enum service_result service_observe(const char *name);
/* The same for a service that another system runs. The sight is SIGHT_UP only while the service
 * runs, and SIGHT_DOWN also while it is starting, paused or stopping. */
enum service_result service_follow(const char *name);
/* Any other line is SIGHT_UNKNOWN. */
enum service_sight service_sight_read(const char *line);

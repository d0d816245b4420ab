/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The schedule of a check that runs now and then: when a run starts, when it has timed out, and
 * which answers count. There is one run at a time, and the next run starts only when all processes
 * of the last run are gone. daemon/child/poller.h executes the actions.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"

enum polling_pace {
	PACE_FIXED_DELAY, /* The interval counts from the end of a run. */
	PACE_FIXED_RATE,  /* The interval counts from the start of a run. */
	/* A fixed rate that bounds how long a hang stays unnoticed: `fall` timeouts come within
	 * interval + fall * timeout. A run that timed out is repeated at once, and a run that has
	 * to wait for the processes of the last run times out like any other. */
	PACE_BOUNDED,
};

/* The rules may change from one step to the next, and then also apply to the current wait. */
struct polling_rules {
	enum polling_pace pace;
	struct span interval;
	struct span timeout;       /* 0 if a run may last forever */
	struct instant not_before; /* no run starts earlier; 0 for no such limit */
};

enum polling_state {
	POLLING_IDLE,      /* no process of a run is left */
	POLLING_RUNNING,   /* the answer of the run is awaited */
	POLLING_DISCARDED, /* the answer is no longer wanted, and the run has yet to be killed */
	POLLING_ENDING,    /* the run has answered or was discarded, and is being killed */
	POLLING_LATE,      /* the run has timed out, and is being killed */
};

enum polling_result {
	RUN_SUCCEEDED,
	RUN_FAILED,
	RUN_MISSED, /* The check could not be run, which proves nothing. */
};

struct polling {
	enum polling_state state;
	struct instant requested;     /* the next run is due by then; INSTANT_NEVER for none */
	struct instant interval_from; /* INSTANT_NEVER while no interval is running */
	struct instant timeout_from;
	struct instant began;    /* when the last run began */
	struct span first_pause; /* see POLL_BEGIN; 0 once a run has succeeded */
	unsigned retries;        /* the runs without success since POLL_BEGIN */
	unsigned timeouts;       /* the timeouts in a row */
};

enum polling_event {
	/* Time has passed. `at` is the deadline of a timer that has fired, if any: timers are less
	 * exact than the clock, and another wait for the remainder would be a needless wake-up. */
	POLL_TIME,
	/* As POLL_TIME, but no run may start. */
	POLL_TIME_HELD,
	/* As POLL_DISCARD, and forgets the timeouts. Until a run succeeds, `first_pause`, if not 0,
	 * replaces the interval, and doubles up to it with each run. */
	POLL_BEGIN,
	/* Gives up the current run. The next run is due at `at`; INSTANT_NEVER ends the polling. */
	POLL_DISCARD,
	/* Makes a run start at `at` or earlier, or else as soon as the current run is gone. */
	POLL_REQUEST,
	/* Makes the next run due now, unless an answer is awaited or the polling has ended. */
	POLL_HASTEN,
	POLL_HEARD,  /* The run has shown a sign of life, so its timeout begins again. */
	POLL_ANSWER, /* The run has ended with `result`. The caller kills what it left behind. */
	POLL_GONE,   /* No process of the run is left. Without an answer, the run was missed. */
};

struct polling_input {
	enum polling_event event;
	struct instant at;
	struct span first_pause;
	enum polling_result result;
};

enum polling_action {
	POLLING_WAIT,
	POLLING_START,
	POLLING_KILL,     /* Kill the discarded run. */
	POLLING_TIME_OUT, /* Kill the run, and count a timeout. */
	POLLING_STUCK,    /* Count a timeout, because the killed run has not ended. */
	POLLING_ACCEPT,   /* The answer or the sign of life counts. */
};

/* Returns a schedule with no run due. */
struct polling polling_stopped(void);
enum polling_action polling_step(struct polling *polling, const struct polling_rules *rules,
                                 struct polling_input input, struct instant now);
/* Returns when the next run is due; INSTANT_NEVER if none is planned. */
struct instant polling_due(const struct polling *polling, const struct polling_rules *rules);
/* Returns when POLL_TIME will have an action; INSTANT_NEVER if only another input can bring one. */
struct instant polling_deadline(const struct polling *polling, const struct polling_rules *rules);

/* A check is up after `rise` successes in a row, and down after `fall` failures in a row. */
struct polling_count {
	uint8_t rise, fall; /* at least 1 */
	bool is_up;
	uint8_t in_row; /* consecutive results that contradict `is_up` */
};

enum polling_change { COUNT_SAME, COUNT_ROSE, COUNT_FELL };

enum polling_change polling_count_add(struct polling_count *count, bool has_succeeded);
/* Sets the state, and forgets the results so far. */
void polling_count_set(struct polling_count *count, bool is_up);

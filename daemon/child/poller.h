/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a check now and then, and times it out, on the schedule of proto/base/polling.h.
 *
 * The owner's `start` makes one run in one of three ways:
 *
 * - It calls poller_run. The poller owns the program, and passes its events on.
 * - It starts processes that outlive the worker, as a task does. It then provides `kill` and
 *   `timed_out`, and calls poller_answer and poller_gone.
 * - It needs no process, or cannot create one, and calls poller_finish.
 */
#pragma once

#include <uv.h>

#include "daemon/child/program.h"
#include "proto/base/polling.h"

/* A callback may call any function of the poller except poller_close. */
struct poller_settings {
	void *context; /* borrowed until poller_close */
	struct polling_rules (*rules)(const void *context);
	void (*start)(void *context);
	/* Runs start, and discarded runs are killed, only in poller_turn. This is for an owner that
	 * spreads the processes of many pollers over time. */
	bool takes_turns;

	void (*kill)(void *context);
	/* Follows `kill` at a timeout. Called again, with `is_stuck`, after each further timeout
	 * for which the processes remain. */
	void (*timed_out)(void *context, bool is_stuck);

	/* The events of poller_run's program, as in struct program_events. None is called for a
	 * discarded run. A timeout is reported by `ended`, with end->is_late. */
	void (*output)(void *context, const char *bytes, size_t length);
	void (*line)(void *context, const char *line);
	void (*cut)(void *context);
	void (*ended)(void *context, const struct program_end *end);
};

struct poller;

/* Creates a poller with no run due. Returns nullptr if out of memory. */
struct poller *poller_open(uv_loop_t *loop, const struct poller_settings *settings);
/* Frees the poller, and kills the program of poller_run. Accepts nullptr. */
void poller_close(struct poller *poller);

/* These pass on the input of the same name; see enum polling_event. They start no run before they
 * return. */
void poller_begin(struct poller *poller, struct instant first, struct span first_pause);
void poller_discard(struct poller *poller, struct instant next);
void poller_request(struct poller *poller, struct instant at);
void poller_hasten(struct poller *poller);
void poller_heard(struct poller *poller);
/* Returns whether the answer counts: the run has neither timed out nor been discarded. */
bool poller_answer(struct poller *poller, enum polling_result result);

/* Reports that no process of the run is left. Starts the next run if it is due. */
void poller_gone(struct poller *poller);
/* Ends a run that has no process. */
void poller_finish(struct poller *poller, enum polling_result result);
/* Starts the program of the current run. On failure the run was missed, and no event follows. */
enum code poller_run(struct poller *poller, const struct child_options *options,
                     struct error *error);
/* Does now what is due, but starts a run only if `may_start`. Returns whether it called `start`. */
bool poller_turn(struct poller *poller, bool may_start);

/* Returns the state of the schedule, which is borrowed until poller_close. */
const struct polling *poller_state(const struct poller *poller);
/* Returns whether a run has begun whose processes are not gone yet. */
bool poller_is_busy(const struct poller *poller);
/* Returns when the next run is due; INSTANT_NEVER if none is planned. */
struct instant poller_due(const struct poller *poller);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The guard announces in shared memory when it will wake up next. The deputy wakes up shortly after
 * each lease end, and does nothing unless the guard has missed that time. Both may enforce the same
 * lease, as after a pause of the whole host, which does no harm.
 *
 * Only a worker can run stop commands, and only a guard starts workers. So if a stop is overdue,
 * the deputy kills the guard. The service manager, or else the deputy, then starts the next one.
 */
#include "daemon/enforce/deputy.h"

#include <stdio.h>
#include <stdlib.h>

#include "daemon/enforce/enforcer.h"
#include "daemon/platform/guard_host.h"

enum {
	/* The guard has this fraction of a lease as a head start, but at most HEAD_START_MAX_MS. */
	HEAD_START_DIVISOR = 32,
	HEAD_START_MAX_MS = 20,
	/* How often to look during a release, and while there is no guard. */
	WATCH_MS = 10,
	LOOK_MAX_MS = 1000,
	LACKING_BYTES = 400,
};

enum next_step { STAY, LEAVE, SUCCEED };

struct deputy {
	struct enforcer enforcer;
	struct guard_watch *watch;
	struct instant overdue_at; /* when to give up on the worker; else INSTANT_NEVER */
};

/* A lease that begins while the deputy sleeps must not end before it wakes up. */
static struct span look_interval(const struct shared_memory *memory)
{
	const uint32_t lease_ms = atomic_load(&memory->lease_ms);
	return span_ms(lease_ms == 0 || lease_ms > LOOK_MAX_MS ? LOOK_MAX_MS : lease_ms);
}

static struct span head_start(const struct shared_memory *memory)
{
	return span_shorter((struct span){look_interval(memory).ns / HEAD_START_DIVISOR},
	                    span_ms(HEAD_START_MAX_MS));
}

static struct instant next_look(const struct shared_memory *memory, struct instant now)
{
	const struct span lead = head_start(memory), interval = look_interval(memory);
	const struct instant end = instant_earlier(
	    shared_memory_next_end(memory, instant_minus(now, lead)), instant_plus(now, interval));
	/* The guard may stall at any point of a release. */
	if (ledger_has_expired(memory, now))
		return instant_earlier(instant_plus(end, lead),
		                       instant_plus(now, span_ms(WATCH_MS)));
	return instant_plus(end, lead);
}

static bool guard_is_late(const struct shared_memory *memory, struct instant now)
{
	const struct instant guard_at = {atomic_load(&memory->guard_recheck_at)};
	return instant_reached(instant_minus(now, head_start(memory)), guard_at);
}

/* The grace period starts when the deputy notices, because it may have been paused too. */
static bool stop_is_overdue(struct deputy *deputy, struct instant now)
{
	struct span grace;
	deputy->overdue_at = guard_misses_stop(deputy->enforcer.memory, now, &grace)
	                         ? instant_earlier(deputy->overdue_at, instant_plus(now, grace))
	                         : INSTANT_NEVER;
	return instant_reached(now, deputy->overdue_at);
}

static struct instant stand_in(struct deputy *deputy, struct instant now)
{
	const struct instant next = enforcer_release(&deputy->enforcer, now, false);
	return instant_earlier(next, enforcer_escalate(&deputy->enforcer));
}

/* Returns when the guard is dead, or has been killed. */
static void watch_guard(struct deputy *deputy)
{
	const struct shared_memory *memory = deputy->enforcer.memory;
	struct instant next = INSTANT_PAST;
	while (guard_watch_wait(deputy->watch, next)) {
		const struct instant now = platform_now();
		next = next_look(memory, now);
		if (!guard_is_late(memory, now)) {
			deputy->overdue_at = INSTANT_NEVER;
			continue;
		}
		next = instant_earlier(next, stand_in(deputy, now));
		if (!stop_is_overdue(deputy, now))
			continue;
		log_event(deputy->enforcer.log, EVENT_ID_GUARD, LEVEL_ERROR,
		          "deputy: the guard and the worker are unresponsive while resources must "
		          "be stopped: killing the guard so that a new one replaces both");
		guard_watch_kill(deputy->watch);
		next = instant_plus(now, span_ms(LOOK_MAX_MS));
	}
}

static bool is_leaving(const struct shared_memory *memory)
{
	struct kept *kept = malloc(sizeof *kept);
	const bool is_so = kept != NULL && shared_memory_kept(memory, kept) && kept->leaving;
	free(kept);
	return is_so;
}

/* A service manager, or else a worker that still runs, starts the next guard. That guard enters its
 * process id before it kills the worker, so the worker is examined first. */
static enum next_step judge_succession(struct deputy *deputy, struct instant now)
{
	struct shared_memory *memory = deputy->enforcer.memory;
	const bool has_worker = guard_host_worker_lives(&(struct worker_id){
	    atomic_load(&memory->worker_pid), atomic_load(&memory->worker_started)});
	if (atomic_load(&memory->guard_pid) != deputy->watch->pid)
		return LEAVE;
	if (deputy->watch->is_managed)
		return ledger_is_used(memory) ? STAY : LEAVE;
	if (has_worker && !stop_is_overdue(deputy, now))
		return STAY;
	if (!is_leaving(memory))
		return SUCCEED;
	/* The next guard only finishes the shutdown, if anything is left of it. */
	if (!ledger_is_used(memory))
		return LEAVE;
	atomic_store(&memory->worker_task, WORKER_WAS_ASKED_TO_END);
	return SUCCEED;
}

static enum next_step await_succession(struct deputy *deputy)
{
	enum next_step step;
	while ((step = judge_succession(deputy, platform_now())) == STAY) {
		(void)stand_in(deputy, platform_now());
		uv_sleep(WATCH_MS);
	}
	return step;
}

bool deputy_run(struct guard_watch *watch, const char *run_dir, const char *state_dir)
{
	struct deputy deputy = {.watch = watch, .overdue_at = INSTANT_NEVER};
	struct enforcer *enforcer = &deputy.enforcer;
	char lacking[LACKING_BYTES]; /* the guard has logged the same */
	struct error error;
	enum next_step step = LEAVE;
	harden(lacking, sizeof lacking);
	if (shared_memory_find(&enforcer->memory, run_dir, &error) == CODE_OK &&
	    enforcer_open(enforcer, run_dir, state_dir, &error) == CODE_OK) {
		watch_guard(&deputy);
		step = await_succession(&deputy);
	} else {
		(void)fprintf(stderr, "failoverd: run: deputy: %s\n", error.text);
	}
	if (step == SUCCEED)
		log_event(enforcer->log, EVENT_ID_GUARD, LEVEL_ERROR,
		          "deputy: the guard process has died, and no worker replaces it: starting "
		          "a new guard");
	enforcer_close(enforcer);
	return step == SUCCEED;
}

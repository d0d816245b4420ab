/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The stages of a shutdown and their timeouts, and the watch on the run directory.
 */
#include "daemon/worker/shutdown.h"

#include <string.h>

#include "config/config.h"
#include "daemon/io/file.h"
#include "daemon/io/log.h"
#include "daemon/notify/states.h"
#include "daemon/platform/files.h"
#include "daemon/platform/loop.h"
#include "daemon/platform/platform.h"
#include "daemon/replica/copies.h"
#include "daemon/resource/engine/runner.h"
#include "daemon/resource/standby/standby.h"
#include "proto/member.h"
#include "proto/state/event.h"

enum {
	/* The final state is sent in this many heartbeats, so that one lost datagram does not make
	 * the other members wait for the promise to expire. */
	LAST_HEARTBEATS = 2,
	LAST_HEARTBEATS_MS_MAX = 1000,
	/* The heartbeats that a new worker waits before it hands over: one to hear the other
	 * members, and one for them to learn that. */
	FIRST_HEARTBEATS = 2,
	/* Extra time in addition to what the resources themselves may take to stop. */
	GRACE_MS = 1000,
	/* How long a shutdown waits for an operator when a stop has failed and cannot be
	 * repeated. */
	BLOCKED_MS = 30000,
	/* The deadline is recomputed this often, because units extend their timeouts while they
	 * stop. */
	RECOMPUTE_MS = 1000,
	STRAYS_POLL_MS = 50,
	NOTIFY_STATE_MS = 5000,
};

static void limit_reached(uv_timer_t *timer);

static void set_limit(struct shutdown *leave, struct span limit)
{
	(void)uv_timer_start(&leave->limit, limit_reached, (uint64_t)(limit.ns / 1000000) + 1, 0);
}

static void send_last_heartbeats(struct shutdown *leave)
{
	const struct timing timing = leave->settings.config->setup.timing;
	struct span words = span_times(timing.heartbeat, LAST_HEARTBEATS);

	set_limit(leave, words.ns < span_ms(LAST_HEARTBEATS_MS_MAX).ns
	                     ? words
	                     : span_ms(LAST_HEARTBEATS_MS_MAX));
}

/* Returns the time allowed for an orderly shutdown: twice what the slowest role may need to stop,
 * plus the length of a promise for the other members to answer. */
static struct span graceful_limit(const struct shutdown_settings *settings)
{
	const struct config *config = settings->config;
	struct span longest = {0};
	bool is_any_blocked = false;

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		is_any_blocked |=
		    settings->roles[r].active && runner_times(*settings->runner, r).is_blocked;
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		/* Roles that are elsewhere must not prolong the wait for an operator. */
		if (is_any_blocked && !settings->roles[r].active)
			continue;
		const struct role_times times = runner_times(*settings->runner, r);
		const struct span all =
		    times.is_blocked ? span_ms(BLOCKED_MS) : span_times(times.stop, 2);

		if (all.ns > longest.ns)
			longest = all;
	}
	return span_plus(span_plus(longest, timing_promise(config->setup.timing)),
	                 span_ms(GRACE_MS));
}

/* Keeps waiting for the orderly shutdown. Returns false if its time is up. */
static bool wait_gracefully(struct shutdown *leave)
{
	const struct span limit = graceful_limit(&leave->settings);
	const struct span left =
	    instant_since(instant_plus(leave->asked_at, limit), platform_now());

	if (left.ns > 0)
		set_limit(leave, left.ns < span_ms(RECOMPUTE_MS).ns ? left : span_ms(RECOMPUTE_MS));
	return left.ns > 0;
}

static void ask(struct shutdown *leave)
{
	const struct event event = {.kind = EVENT_LEAVE};

	leave->stage = LEAVE_ASKED;
	leave->settings.hooks.begins(leave->settings.hooks.context);
	log_write(leave->settings.log, LEVEL_INFO,
	          "shutting down: handing over or releasing all roles (signal again to force)");
	leave->asked_at = platform_now();
	(void)wait_gracefully(leave);
	leave->settings.hooks.step(leave->settings.hooks.context, &event);
}

static void force(struct shutdown *leave)
{
	struct span longest = leave->settings.config->setup.timing.release;

	leave->stage = LEAVE_FORCED;
	for (uint8_t r = 0; r < leave->settings.config->setup.role_count; r++) {
		const struct span limit = member_release_needed(leave->settings.member, r);

		if (!leave->settings.roles[r].active)
			continue;
		longest = span_longer(longest, limit);
		log_write(leave->settings.log, LEVEL_WARNING, "%s: forcing release",
		          leave->settings.config->setup.roles[r].name);
		leave->settings.hooks.force(leave->settings.hooks.context, r, limit);
	}
	set_limit(leave, span_plus(longest, span_ms(GRACE_MS)));
}

/* Stops the resources that run everywhere, unless another worker follows; see runner_leave. */
static struct span stop_everywhere(const struct shutdown *leave, bool forced)
{
	if (leave->is_temporary)
		return (struct span){0};
	return runner_leave(*leave->settings.runner, forced,
	                    leave->settings.config->setup.timing.release);
}

/* Gives up on stopping the roles. Whatever is not down now outlives this process. The last
 * heartbeats report that, and so does the next worker, from the kept claim. */
static void give_up(struct shutdown *leave)
{
	const struct event event = {.kind = EVENT_GIVE_UP};

	leave->stage = LEAVE_GIVEN_UP;
	(void)stop_everywhere(leave, true);
	for (uint8_t r = 0; r < leave->settings.config->setup.role_count; r++) {
		if (leave->settings.roles[r].active)
			log_write(leave->settings.log, LEVEL_ERROR,
			          "%s: may still run here: not confirmed down, and the daemon "
			          "exits; the next daemon or `failoverd cleanup` stops it; other "
			          "nodes may start it when the votes promised to this node expire",
			          leave->settings.config->setup.roles[r].name);
	}
	send_last_heartbeats(leave);
	leave->settings.hooks.step(leave->settings.hooks.context, &event);
}

static void finish(struct shutdown *leave)
{
	leave->stage = LEAVE_DONE;
	(void)stop_everywhere(leave, true);
	send_last_heartbeats(leave);
}

/* Keeps waiting for strays. Returns false if every stray has had a stop attempt, or the time is
 * up. */
static bool wait_for_strays(struct shutdown *leave)
{
	const struct span limit = standby_stop_limit(*leave->settings.standby);

	if (instant_reached(platform_now(), instant_plus(leave->left_at, limit)))
		return false;
	set_limit(leave, span_ms(STRAYS_POLL_MS));
	return true;
}

/* Keeps waiting for the resources that run everywhere. Returns false if they are down, or the time
 * is up. */
static bool wait_for_everywhere(struct shutdown *leave)
{
	const struct span limit = span_times(stop_everywhere(leave, false), 2);

	if (instant_reached(platform_now(), instant_plus(leave->left_at, limit)))
		return false;
	set_limit(leave, span_ms(STRAYS_POLL_MS));
	return true;
}

/* Keeps waiting for notify_state. Returns false if it has run for the shutdown, or the time is
 * up. */
static bool wait_for_states(struct shutdown *leave)
{
	states_update(*leave->settings.states, true);
	if (!states_are_pending(*leave->settings.states) ||
	    instant_reached(platform_now(), instant_plus(leave->left_at, span_ms(NOTIFY_STATE_MS))))
		return false;
	set_limit(leave, span_ms(STRAYS_POLL_MS));
	return true;
}

/* Keeps waiting for the replicated copies. Returns false once each copy has had its `stop`, which
 * has its own timeout. */
static bool wait_for_copies(struct shutdown *leave)
{
	if (!copies_leave(*leave->settings.copies))
		return false;
	set_limit(leave, span_ms(STRAYS_POLL_MS));
	return true;
}

/* Advances the shutdown to its next stage, after a signal or a timeout. */
static void advance(struct shutdown *leave)
{
	switch (leave->stage) {
	case LEAVE_NOT:
		ask(leave);
		break;
	case LEAVE_ASKED:
		force(leave);
		break;
	case LEAVE_FORCED:
		give_up(leave);
		break;
	case LEAVE_STRAYS:
		finish(leave);
		break;
	case LEAVE_DONE:
	case LEAVE_GIVEN_UP:
		standby_log_remaining(*leave->settings.standby);
		if (stop_everywhere(leave, false).ns > 0)
			log_write(leave->settings.log, LEVEL_ERROR,
			          "a resource that runs on every node has not stopped here, and "
			          "the daemon exits; `failoverd cleanup` stops it");
		uv_stop(leave->settings.loop);
		break;
	}
}

static void limit_reached(uv_timer_t *timer)
{
	struct shutdown *leave = timer->data;

	if (leave->stage == LEAVE_ASKED && wait_gracefully(leave))
		return;
	if (leave->stage == LEAVE_STRAYS && (wait_for_copies(leave) || wait_for_strays(leave) ||
	                                     wait_for_everywhere(leave) || wait_for_states(leave)))
		return;
	if (leave->stage == LEAVE_ASKED || leave->stage == LEAVE_FORCED)
		log_write(leave->settings.log, LEVEL_WARNING, "the shutdown is taking too long");
	advance(leave);
}

void shutdown_now(struct shutdown *leave)
{
	if (leave->stage == LEAVE_NOT)
		ask(leave);
}

void shutdown_soon(struct shutdown *leave)
{
	leave->is_temporary = true;
	if (leave->stage == LEAVE_NOT)
		set_limit(leave, span_times(leave->settings.config->setup.timing.heartbeat,
		                            FIRST_HEARTBEATS));
}

static void on_request(void *context, enum host_request request)
{
	struct shutdown *leave = context;

	if (request == HOST_RELOAD)
		log_write(leave->settings.log, LEVEL_WARNING,
		          "the worker process ignores SIGHUP: to reload, send the signal to its "
		          "parent, the guard process");
	/* A terminal interrupts both the guard and the worker, and the guard forwards the
	 * interrupt. Counting both would force the release. */
	else if (request != HOST_INTERRUPT ||
	         !leave->settings.hooks.is_guarded(leave->settings.hooks.context)) {
		leave->is_requested = true;
		advance(leave);
	}
}

void shutdown_done(struct shutdown *leave)
{
	if (leave->stage == LEAVE_DONE || leave->stage == LEAVE_STRAYS)
		return;
	leave->left_at = platform_now();
	if (leave->stage == LEAVE_ASKED && wait_for_strays(leave)) {
		leave->stage = LEAVE_STRAYS;
		log_write(leave->settings.log, LEVEL_INFO,
		          "shutting down: first stopping resources that run here without their "
		          "role (signal again to exit)");
	} else if (wait_for_copies(leave) ||
	           (leave->stage == LEAVE_ASKED &&
	            (wait_for_everywhere(leave) || wait_for_states(leave)))) {
		leave->stage = LEAVE_STRAYS;
	} else {
		finish(leave);
	}
}

enum code shutdown_open(struct shutdown *leave, const struct shutdown_settings *settings,
                        struct error *error)
{
	leave->settings = *settings;
	leave->stage = LEAVE_NOT;
	(void)uv_timer_init(settings->loop, &leave->limit);
	leave->limit.data = leave;
	return host_requests_open(&leave->requests, settings->loop,
	                          HOST_STOP | HOST_INTERRUPT | HOST_RELOAD, on_request, leave,
	                          error);
}

void shutdown_close(struct shutdown *leave)
{
	if (leave->limit.data == NULL) /* shutdown_open was never called */
		return;
	host_requests_close(leave->requests);
	uv_close((uv_handle_t *)&leave->limit, NULL);
}

/* --- the run directory. Inodes are compared, because a new file of the same name is no
 * substitute. */

enum { POLL_EVERY_MS = 2000 };

static const char *const names[RUN_DIRECTORY_FILES] = {"memory", "control.sock"};

/* Returns whether the file was removed or replaced. A file that merely cannot be examined right now
 * is no reason to hand over every role. */
static bool is_lost(const struct run_directory_file *file)
{
	const uint64_t number = platform_file_number(file->path);

	if (number != 0)
		return number != file->number;
	const int failed = file_stat(file->path, &(uv_stat_t){0});

	return failed == UV_ENOENT || failed == UV_ENOTDIR;
}

static void recheck(uv_timer_t *timer)
{
	struct run_directory *directory = timer->data;

	for (size_t i = 0; i < RUN_DIRECTORY_FILES; i++) {
		const struct run_directory_file *file = &directory->files[i];

		if (file->number == 0 || !is_lost(file))
			continue;
		(void)uv_timer_stop(timer);
		directory->settings.lost(directory->settings.context, file->name);
		return;
	}
}

enum code run_directory_open(struct run_directory *directory,
                             const struct run_directory_settings *settings, struct error *error)
{
	memset(directory, 0, sizeof *directory);
	directory->settings = *settings;
	for (size_t i = 0; i < RUN_DIRECTORY_FILES; i++) {
		struct run_directory_file *file = &directory->files[i];
		enum code code = file_path(file->path, settings->path, names[i], error);

		if (code != CODE_OK)
			return code;
		file->name = names[i];
		file->number = platform_file_number(file->path);
	}
	(void)uv_timer_init(settings->loop, &directory->recheck); /* cannot fail */
	directory->recheck.data = directory;
	directory->is_open = true;
	(void)uv_timer_start(&directory->recheck, recheck, POLL_EVERY_MS, POLL_EVERY_MS);
	return CODE_OK;
}

void run_directory_close(struct run_directory *directory)
{
	if (directory->is_open)
		uv_close((uv_handle_t *)&directory->recheck, NULL);
	directory->is_open = false;
}

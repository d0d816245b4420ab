/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Supervises the worker, and enforces expired leases (lease_expiry.h) before every wait. The
 * guard only queues its log lines, because the log may be on a disk that has stalled.
 *
 * No single kill may end the daemon, since nothing would then stop its resources. A ready worker
 * starts a new guard if this one dies. At all other times the deputy (deputy.h) or the service
 * manager does so. So a deputy is appointed before a worker is killed or is allowed to exit.
 */
#include "daemon/enforce/guard.h"

#include <inttypes.h>
#include <stdio.h>
#include <uv.h>

#include "daemon/enforce/enforcer.h"
#include "daemon/io/file.h"
#include "daemon/platform/fallback.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "proto/base/backoff.h"

enum {
	/* How often to check whether the worker of an earlier guard has exited. */
	ORPHAN_AGAIN_MS = 5,
	/* A worker that dies this often within this time is not started again at once. */
	DEATHS_MAX = 5,
	DEATHS_WINDOW_S = 60,
	PAUSE_FIRST_S = 5,
	PAUSE_LIMIT_S = 60,
	/* The back-off before the next start, after the daemon has failed to start. */
	RETRY_FIRST_MS = 100,
	RETRY_LIMIT_MS = 10000,
	CHECK_EVERY_MS = 1000,
	/* The least time between two deputies of which the first has failed. */
	DEPUTY_AGAIN_MS = 1000,
	PERMIT_WAIT_MS = 250,
	LOG_WAIT_MS = 50,
	LACKING_BYTES = 400,
	HOW_BYTES = 64,
};

struct guard {
	struct enforcer enforcer;
	struct shared_memory *memory; /* the enforcer's, as is the log */
	struct log *log;
	struct guard_host *host;
	char *const *argv, *const *reload_argv;
	bool owes_reload;   /* a reload was requested, and waits until a worker is ready */
	bool is_running;    /* a worker process exists */
	bool has_worked;    /* a worker has been ready, or has left something up */
	bool manager_knows; /* the service manager has been told that a worker is ready */
	bool is_ready;      /* the current worker has reported that it is ready */
	bool is_killed; /* the guard has killed the current worker, which may take long to exit */
	bool is_asked_to_end;
	bool owes_end; /* a shutdown request is pending: forward it once the next worker is ready */
	bool is_replacing;     /* the worker is exiting so that another binary can take over */
	enum worker_task task; /* the task of the current or the next worker */
	bool is_releasing_all;
	bool is_hurried; /* the guard was asked to shut down more than once */
	bool has_repeated_cleanup;
	bool has_orphan; /* the worker of an earlier guard was found and logged */
	/* a ring buffer of the times of earlier worker deaths */
	struct instant deaths[DEATHS_MAX - 1];
	unsigned overdue_kills; /* workers killed in a row because stop commands were overdue */
	unsigned death;         /* the next index to write in `deaths` */
	struct span pause; /* the delay before the next start, while the worker dies too often */
	struct instant pause_end; /* when the restart delay ends; kept while a worker cleans up */
	struct instant start_at;  /* when to start the next worker; INSTANT_NEVER while one runs */
	int64_t turned_at;        /* when the worker's loop last ran, as of the last check */
	struct span silent;       /* how long the worker's loop has not run, excluding suspension */
	struct instant check_at;
	/* when to kill a worker that has missed a lease end; else INSTANT_NEVER */
	struct instant overdue_at;
	struct instant manager_at; /* next keep-alive to the service manager */
	struct instant deputy_at;  /* no deputy is appointed before this time */
};

/* --- the deputy */

static struct instant enforce_leases(void *context);

static void appoint_deputy(struct guard *guard)
{
	const struct guard_duty duty = {enforce_leases, guard};
	const struct instant now = platform_now();
	struct error error;
	if (guard_host_has_deputy(guard->host) || !instant_reached(now, guard->deputy_at))
		return;
	guard->deputy_at = instant_plus(now, span_ms(DEPUTY_AGAIN_MS));
	if (guard_host_appoint(guard->host, guard->argv, &duty, &error) != CODE_OK)
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
		          "%s; until a deputy runs, nothing releases the roles of this host if the "
		          "guard and the worker both fail",
		          error.text);
}

/* The first start of a daemon has nothing to lose yet. */
static void keep_deputy(struct guard *guard)
{
	if (guard->has_worked || guard->has_orphan)
		appoint_deputy(guard);
}

static void kill_worker(struct guard *guard)
{
	guard->is_killed = true;
	guard_host_kill_worker(guard->host);
}

/* --- the life cycle of the worker */

/* Kills the worker of an earlier guard, because two workers must not write the same shared memory.
 * Returns true once that worker is gone. */
static bool orphan_is_gone(struct guard *guard)
{
	struct shared_memory *memory = guard->memory;
	const struct worker_id orphan = {atomic_load(&memory->worker_pid),
	                                 atomic_load(&memory->worker_started)};
	struct error error = {.code = CODE_OK};
	if (guard_host_worker_lives(&orphan))
		appoint_deputy(guard);
	if (guard_host_end_orphan(&orphan, &error)) {
		atomic_store(&memory->worker_pid, 0);
		return true;
	}
	if (!guard->has_orphan)
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_WARNING,
		          "guard: process %" PRId64
		          " is a worker left over from an earlier run of the daemon: killing it",
		          orphan.pid);
	if (!guard->has_orphan && error.code != CODE_OK)
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR, "guard: %s; retrying",
		          error.text);
	guard->has_orphan = true;
	guard->start_at = instant_plus(platform_now(), span_ms(ORPHAN_AGAIN_MS));
	return false;
}

static void start_worker(struct guard *guard)
{
	const struct guard_duty duty = {enforce_leases, guard};
	struct error error;
	struct worker_id worker = {0};
	if (!orphan_is_gone(guard))
		return;
	if (guard_host_spawn(guard->host, guard->argv, &duty, &worker, &error) != CODE_OK) {
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR, "%s; retrying in %d s",
		          error.text, PAUSE_FIRST_S);
		guard->start_at = instant_plus(platform_now(), span_ms(PAUSE_FIRST_S * 1000));
		return;
	}
	guard->is_releasing_all = guard->task == WORKER_CLEANS_UP;
	guard->is_ready = guard->is_replacing = guard->is_killed = false;
	guard->is_running = true;
	guard->start_at = INSTANT_NEVER;
	guard->silent = span_ms(0);
	/* Record the worker's identity before it runs, so that a later guard cannot miss it. */
	atomic_store(&guard->memory->worker_task, (uint8_t)guard->task);
	atomic_store(&guard->memory->worker_started, worker.started);
	atomic_store(&guard->memory->worker_pid, worker.pid);
	guard_host_go(guard->host);
	atomic_fetch_add(&guard->memory->worker_starts, 1);
}

static void start_at_once(struct guard *guard)
{
	guard->start_at = platform_now();
	start_worker(guard);
}

/* Starts the first worker, with a back-off after failed starts. The service manager cannot back
 * off: it must replace a dead guard at once, and cannot distinguish that from a failed start. A
 * worker that has something to adopt is never delayed. */
static void start_first_worker(struct guard *guard)
{
	const uint32_t failures = atomic_load(&guard->memory->failed_starts);
	const struct instant now = platform_now();
	const struct instant failed_at = {atomic_load(&guard->memory->start_failed_at)};
	if (failures == 0 || guard->has_worked || failed_at.ns < 0 || failed_at.ns > now.ns) {
		start_at_once(guard);
		return;
	}
	const struct span delay =
	    backoff(span_ms(RETRY_FIRST_MS), span_ms(RETRY_LIMIT_MS), failures - 1);
	guard->start_at = instant_plus(failed_at, delay);
	if (instant_before(now, guard->start_at))
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_INFO,
		          "guard: the worker failed to start last time: next attempt in %" PRId64
		          " ms",
		          instant_since(guard->start_at, now).ns / 1000000);
}

/* Starts a worker to stop the scripts in the ledger, because that takes commands and the guard runs
 * none. Returns true if a worker was started. */
static bool start_cleanup(struct guard *guard)
{
	guard->task = WORKER_CLEANS_UP;
	if (ledger_has_scripts(guard->memory))
		start_at_once(guard);
	if (!guard->is_running)
		guard->task = WORKER_RUNS;
	return guard->is_running;
}

/* Delays the next start of the worker. Whatever is still up is released rather than left without a
 * worker. */
static void begin_pause(struct guard *guard)
{
	log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
	          "guard: %srestarting the worker in %" PRId64 " s",
	          ledger_is_used(guard->memory)
	              ? "stopping all resources that are up on this host; "
	              : "",
	          guard->pause.ns / 1000000000);
	guard->is_releasing_all = true;
	guard->pause_end = instant_plus(platform_now(), guard->pause);
	if (!start_cleanup(guard))
		guard->start_at = guard->pause_end;
	guard->pause = backoff(guard->pause, span_ms(PAUSE_LIMIT_S * 1000), 1);
}

/* Restarts a dead worker. After five deaths within a minute, another restart will not help. But
 * only a worker can stop services in order and spare the other nodes the wait for a promise. So one
 * more worker is started to hand the roles over, unless the last worker refused to start. Leases
 * are enforced throughout. */
static void worker_died(struct guard *guard, const char *how, bool has_refused)
{
	struct instant now = platform_now();
	struct instant oldest = guard->deaths[guard->death];
	guard->deaths[guard->death] = now;
	guard->death = (guard->death + 1) % (DEATHS_MAX - 1);
	bool too_often =
	    oldest.ns != 0 && instant_since(now, oldest).ns < span_ms(DEATHS_WINDOW_S * 1000).ns;
	if (!too_often) {
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
		          "guard: the worker %s: restarting it", how);
		guard->pause = span_ms(PAUSE_FIRST_S * 1000);
		start_at_once(guard);
		return;
	}
	const bool hands_over = !has_refused && ledger_is_used(guard->memory);
	guard->task = hands_over ? WORKER_HANDS_OVER : WORKER_RUNS;
	log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
	          "guard: the worker %s, and has died %d times within %d s%s", how, DEATHS_MAX,
	          DEATHS_WINDOW_S, hands_over ? ": handing all roles over to other nodes" : "");
	if (hands_over)
		start_at_once(guard);
	if (!guard->is_running)
		begin_pause(guard);
}

/* Executes the installed binary, unless the log's disk has stalled: a process cannot execute
 * another program while one of its threads waits for a disk. */
static void switch_program(struct guard *guard)
{
	struct error error;
	atomic_store(&guard->memory->worker_pid, 0);
	if (uv_guess_handle(fileno(stderr)) == UV_FILE &&
	    !log_flush(guard->log, span_ms(LOG_WAIT_MS)))
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
		          "guard: the disk that holds the log does not respond, so the installed "
		          "binary cannot be loaded; continuing with the old program");
	else if (guard_host_renew(guard->host, guard->argv, &error) != CODE_OK)
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
		          "%s; continuing with the old program", error.text);
	start_at_once(guard);
}

static void log_unstopped(const struct guard *guard)
{
	struct ledger_entry entry;
	for (size_t i = 0; i < LEDGER_ENTRIES; i++)
		if (ledger_read(guard->memory, i, &entry) && entry.kind == LEDGER_SCRIPT)
			log_event(
			    guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
			    "guard: resource %s: could not be stopped, and another node may "
			    "start it: stop it by hand%s",
			    entry.resource,
			    guard->is_asked_to_end
				? ", or with `failoverd cleanup`"
				: "; the daemon tries to stop it again when its worker restarts");
}

/* Handles the exit of a cleanup worker. A failed cleanup may have been killed, so it is repeated
 * once. After that, the next worker stops or reports what is left. */
static bool cleanup_ended(struct guard *guard, const struct worker_end *end, const char *how,
                          int *status)
{
	const bool has_failed = !end->exited || end->status != 0;
	const bool repeats = has_failed && !guard->has_repeated_cleanup && !guard->is_hurried;
	if (has_failed)
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
		          "guard: the cleanup process %s%s", how, repeats ? ": repeating it" : "");
	guard->has_repeated_cleanup = repeats && start_cleanup(guard);
	if (guard->has_repeated_cleanup)
		return false;
	if (has_failed) {
		log_unstopped(guard);
		*status = 1;
	}
	guard->task = WORKER_RUNS;
	guard->start_at = guard->pause_end;
	return guard->is_asked_to_end;
}

/* Handles the worker's exit. Returns true if the guard should exit too, with the worker's exit
 * status in *status. */
static bool worker_ended(struct guard *guard, const struct worker_end *end, int *status)
{
	char how[HOW_BYTES];
	if (end->exited)
		(void)snprintf(how, sizeof how, "exited with status %d", end->status);
	else
		(void)snprintf(how, sizeof how, "was killed by %s", end->cause);
	guard->is_running = false;
	if (guard->task == WORKER_CLEANS_UP)
		return cleanup_ended(guard, end, how, status);
	if (guard->is_replacing && !guard->is_asked_to_end) {
		switch_program(guard);
		return false;
	}
	/* A worker that exited to be replaced has left its roles up, and only a new worker can hand
	 * them over. */
	if (guard->is_replacing && !guard->is_hurried) {
		guard->owes_end = true;
		start_at_once(guard);
		if (guard->is_running)
			return false;
	}
	/* On Windows a process that is killed has an exit status, too. */
	const bool has_left_scripts = !guard->is_hurried && ledger_has_scripts(guard->memory);
	if (end->exited && !has_left_scripts && (guard->is_asked_to_end || !guard->has_worked)) {
		if (!guard->is_asked_to_end) {
			atomic_fetch_add(&guard->memory->failed_starts, 1);
			atomic_store(&guard->memory->start_failed_at, platform_now().ns);
		}
		*status = end->status;
		return true;
	}
	/* A second shutdown request reached the worker before it was handling such requests. */
	if (guard->is_asked_to_end && !guard->is_ready && end->was_asked) {
		*status = 0;
		return true;
	}
	if (!guard->is_asked_to_end) {
		if (guard->task == WORKER_HANDS_OVER)
			begin_pause(guard);
		else
			worker_died(guard, how, end->exited && !guard->is_ready);
		return false;
	}
	log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
	          "guard: the worker %s while shutting down: releasing what it left running", how);
	*status = 1;
	return !start_cleanup(guard);
}

/* Kills a worker that hangs. A worker that is not ready yet is releasing what an earlier worker
 * left, which has no time limit unless a shutdown is waiting. */
static void check_worker(struct guard *guard, struct instant now)
{
	int64_t turned_at = atomic_load(&guard->memory->worker_turned_at);
	bool is_expected = guard->is_running && guard->task != WORKER_CLEANS_UP &&
	                   (guard->is_ready || guard->is_asked_to_end);
	bool turned = turned_at != guard->turned_at || !is_expected;
	guard->turned_at = turned_at;
	guard->check_at = instant_plus(now, span_ms(CHECK_EVERY_MS));
	/* Count checks, not elapsed time: this process may have been paused along with the
	 * worker. */
	guard->silent = turned ? span_ms(0) : span_plus(guard->silent, span_ms(CHECK_EVERY_MS));
	if (guard->silent.ns < span_ms(GUARD_HANG_LIMIT_S * 1000).ns)
		return;
	log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
	          "guard: the worker was unresponsive for %d s: killing it", GUARD_HANG_LIMIT_S);
	guard->silent = span_ms(0);
	kill_worker(guard);
}

/* Only a worker can run stop commands, so a worker that sleeps through a lease end is replaced
 * while there is still time for the commands. The grace period starts when the guard notices,
 * because the guard may have been paused along with the worker. On a slow host each new worker
 * would be killed while it launches the stop commands, so the grace period doubles with each worker
 * that is killed in a row. */
static void check_stops(struct guard *guard, struct instant now)
{
	struct span grace;
	if (!guard->is_running || !guard->is_ready || guard->task == WORKER_CLEANS_UP ||
	    !guard_misses_stop(guard->memory, now, &grace)) {
		guard->overdue_at = INSTANT_NEVER;
		if (guard->is_running && guard->is_ready)
			guard->overdue_kills = 0;
		return;
	}
	if (guard->overdue_kills > 0)
		grace = backoff(grace, span_ms(GUARD_HANG_LIMIT_S * 1000), guard->overdue_kills);
	guard->overdue_at = instant_earlier(guard->overdue_at, instant_plus(now, grace));
	if (!instant_reached(now, guard->overdue_at))
		return;
	log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR,
	          "guard: the worker is unresponsive while resources must be stopped: killing it "
	          "so that a new worker can run the stop commands");
	guard->overdue_at = INSTANT_NEVER;
	guard->overdue_kills++;
	kill_worker(guard);
}

static void notify_manager(struct guard *guard, struct instant now)
{
	struct span interval = guard_host_manager_interval(guard->host);
	if (interval.ns == 0) {
		guard->manager_at = INSTANT_NEVER;
		return;
	}
	if (!instant_reached(now, guard->manager_at))
		return;
	guard_host_notify_manager(guard->host, MANAGER_ALIVE);
	guard->manager_at = instant_plus(now, interval);
}

static void worker_is_ready(struct guard *guard)
{
	guard->is_ready = true;
	guard->is_asked_to_end |= guard->owes_end;
	atomic_store(&guard->memory->failed_starts, 0);
	if (!guard->manager_knows && !guard->is_asked_to_end)
		guard_host_notify_manager(guard->host, MANAGER_READY);
	if (guard->owes_end)
		guard_host_ask_worker(guard->host);
	guard->owes_end = false;
	guard->has_worked = guard->manager_knows = true;
}

/* For the service manager, the reload ends when the next worker is ready. */
static void worker_is_replaced(struct guard *guard)
{
	guard->is_replacing = true;
	guard->manager_knows = false;
	if (!guard->is_asked_to_end)
		guard_host_notify_manager(guard->host, MANAGER_RELOADING);
	appoint_deputy(guard);
	guard_host_let_go(guard->host);
}

/* Runs the installed `failoverd reload`, which checks the file and logs its changes or its
 * refusal. */
static void start_reload(struct guard *guard)
{
	struct error error;
	int64_t pid;
	if (!guard->owes_reload || !guard->is_running || !guard->is_ready || guard->is_replacing ||
	    guard->is_asked_to_end)
		return;
	guard->owes_reload = false;
	if (guard->reload_argv == NULL)
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_INFO,
		          "guard: SIGHUP: nothing to reload: changes of the configuration files "
		          "are noticed automatically");
	else if (guard_channel_start_installed(guard->reload_argv, &pid, &error) == CODE_OK)
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_INFO,
		          "guard: SIGHUP: running `failoverd reload`");
	else
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_ERROR, "%s; not reloaded", error.text);
}

static void asked_to_end(struct guard *guard)
{
	/* A worker that is not ready yet, or is being replaced, would die of the shutdown request
	 * and leave its roles to the guard. */
	const bool is_listening = guard->is_ready && !guard->is_replacing;
	guard->is_hurried = guard->is_asked_to_end;
	guard->is_asked_to_end = true;
	guard_host_notify_manager(guard->host, MANAGER_STOPPING);
	if (guard->is_hurried && guard->task == WORKER_CLEANS_UP)
		guard_host_kill_worker(guard->host);
	else if (guard->is_hurried || (guard->task == WORKER_RUNS && is_listening))
		guard_host_ask_worker(guard->host);
	else /* a worker with another task is already exiting; a second request would force that */
		guard->owes_end = guard->task == WORKER_RUNS;
}

static struct instant next_wake(const struct guard *guard, struct instant due_at)
{
	struct instant next = instant_earlier(due_at, guard->start_at);
	next = instant_earlier(next, guard->manager_at);
	next = instant_earlier(next, guard->overdue_at);
	return guard->is_running ? instant_earlier(next, guard->check_at) : next;
}

/* Enforces the leases that have expired at `now`, and returns when to check again. */
static struct instant enforce_at(struct guard *guard, struct instant now)
{
	const struct instant next =
	    enforcer_release(&guard->enforcer, now, guard->is_releasing_all);
	check_stops(guard, now);
	return instant_earlier(next, enforcer_escalate(&guard->enforcer));
}

/* The announcement shows the deputy that the guard is not frozen. */
static struct instant enforce_leases(void *context)
{
	struct guard *guard = context;
	const struct instant now = platform_now();
	return shared_memory_guard_sleeps(guard->memory, now, enforce_at(guard, now));
}

/* Runs one iteration of the guard's loop. Returns true if the guard should exit. */
static bool turn(struct guard *guard, int *status)
{
	struct worker_end end = {0};
	bool done = false;
	struct instant now = platform_now();
	struct instant next = enforce_at(guard, now);
	keep_deputy(guard);
	next = shared_memory_guard_sleeps(guard->memory, now, next_wake(guard, next));
	unsigned wake = guard_host_wait(guard->host, next, &end);
	now = platform_now();
	if ((wake & WAKE_WORKER_READY) != 0)
		worker_is_ready(guard);
	if ((wake & WAKE_WORKER_REPLACE) != 0)
		worker_is_replaced(guard);
	guard->owes_reload |= (wake & WAKE_ASKED_TO_RELOAD) != 0;
	if ((wake & WAKE_ASKED_TO_END) != 0) {
		asked_to_end(guard);
		/* Without a worker there is nothing to wait for. */
		done = !guard->is_running;
		*status = 0;
	}
	if ((wake & WAKE_WORKER_ENDED) != 0)
		done = worker_ended(guard, &end, status);
	if (instant_reached(now, guard->check_at))
		check_worker(guard, now);
	notify_manager(guard, now);
	start_reload(guard);
	if (!done && !guard->is_asked_to_end && instant_reached(now, guard->start_at))
		start_worker(guard);
	return done;
}

/* Brings everything in the ledger down. Takes as long as needed, unless the guard is asked to exit
 * again. */
static void release_all(struct guard *guard)
{
	struct worker_end end;
	struct instant next = INSTANT_PAST;
	unsigned wake = 0;
	while (instant_before(next, INSTANT_NEVER) && (wake & WAKE_ASKED_TO_END) == 0) {
		next = enforcer_release(&guard->enforcer, platform_now(), true);
		atomic_store(&guard->memory->guard_recheck_at, next.ns);
		if (instant_before(next, INSTANT_NEVER))
			wake = guard_host_wait(guard->host, next, &end);
	}
}

static enum code open_guard(struct guard *guard, const struct guard_settings *settings,
                            struct error *error)
{
	char lacking[LACKING_BYTES];
	bool fresh = false;
	struct enforcer *enforcer = &guard->enforcer;
	enum code code = shared_memory_open(&enforcer->memory, settings->run_dir, &fresh, error);
	if (code == CODE_OK)
		code = guard_host_open(&guard->host, lacking, sizeof lacking, error);
	if (code == CODE_OK)
		code = enforcer_open(enforcer, settings->run_dir, settings->state_dir, error);
	if (code != CODE_OK)
		return error_wrap(error, "guard");
	guard->memory = enforcer->memory;
	guard->log = enforcer->log;
	if (lacking[0] != '\0')
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_WARNING, "guard: %s", lacking);
	/* With something up here, a worker that fails to start counts as a crash, not as a
	 * refusal. */
	guard->has_worked = ledger_is_used(guard->memory);
	guard->owes_end = atomic_load(&guard->memory->worker_task) == WORKER_WAS_ASKED_TO_END;
	atomic_store(&guard->memory->guard_pid, (int64_t)uv_os_getpid());
	atomic_store(&guard->memory->worker_starts, 0);
	return CODE_OK;
}

/* Logs that both the previous guard and its worker died, which neither could log, and enforces the
 * leases that have expired since. */
static void catch_up(struct guard *guard)
{
	struct shared_memory *memory = guard->memory;
	const struct worker_id last = {atomic_load(&memory->worker_pid),
	                               atomic_load(&memory->worker_started)};
	if (last.pid == 0 || !ledger_is_used(memory) || guard_host_worker_lives(&last))
		return;
	log_event(guard->log, EVENT_ID_GUARD, LEVEL_WARNING,
	          "guard: the previous daemon ended without releasing its roles, and no lease was "
	          "renewed since; %s",
	          GUARD_HOST_AFTERMATH);
	enforcer_catch_up(&guard->enforcer);
}

/* Takes the permit that lets addresses through the fallback filter. Expired addresses are removed
 * first, or they would answer again. This must precede killing the worker of an earlier guard,
 * which holds the only other permit. */
static struct filter *permit_addresses(struct guard *guard, const char *run_dir)
{
	const struct instant now = platform_now(),
			     next = enforcer_release(&guard->enforcer, now, false);
	const struct span wait = span_ms(ledger_is_used(guard->memory) ? PERMIT_WAIT_MS : 0);
	return fallback_permit(run_dir, instant_earlier(next, instant_plus(now, wait)));
}

/* Removes the fallback filter if nothing is up. Blocking rules that stayed would silence the
 * addresses for any other use on this host. */
static void remove_filter(const struct guard *guard, struct filter *permit, const char *run_dir)
{
	struct error error;
	if (!ledger_is_used(guard->memory) && fallback_remove(permit, run_dir, &error) != CODE_OK &&
	    error.code != CODE_NOT_FOUND && error.code != CODE_DENIED)
		log_event(guard->log, EVENT_ID_GUARD, LEVEL_WARNING,
		          "guard: %s; run `failoverd cleanup`", error.text);
}

enum code guard_run(const struct guard_settings *settings, int *status, struct error *error)
{
	struct guard guard = {.argv = settings->argv,
	                      .reload_argv = settings->reload_argv,
	                      .pause = span_ms(PAUSE_FIRST_S * 1000),
	                      .check_at = platform_now(),
	                      .overdue_at = INSTANT_NEVER,
	                      .manager_at = platform_now()};
	enum code code = open_guard(&guard, settings, error);
	if (code == CODE_OK)
		catch_up(&guard);
	struct filter *permit = code == CODE_OK && fallback_exists()
	                            ? permit_addresses(&guard, settings->run_dir)
	                            : NULL;
	if (code == CODE_OK)
		start_first_worker(&guard);
	while (code == CODE_OK && !turn(&guard, status))
		;
	/* No process will be left to enforce the lease ends. */
	if (code == CODE_OK) {
		release_all(&guard);
		last_resort_leave(&guard.enforcer.last_resort, guard.memory);
	}
	if (permit != NULL)
		remove_filter(&guard, permit, settings->run_dir);
	enforcer_close(&guard.enforcer);
	guard_host_close(guard.host);
	return code;
}

/* --- guard_release */

enum {
	AGAIN_MS = 5,
	/* How long guard_release tries to release resources; the program is about to exit
	 * anyway. */
	RELEASE_LIMIT_S = 10,
	WATCH_MS = 20,
};

struct release {
	struct validation validation;
	struct log *log; /* NULL if the log could not be opened */
};

/* Returns whether a ledger entry is safe to act on. A doubtful entry stays in the ledger, for a
 * command that has the configuration. */
static bool may_release(void *context, const struct ledger_entry *entry)
{
	const struct release *release = context;
	struct error why;
	if (validate_target(&release->validation, (enum ledger_kind)entry->kind, entry->resource,
	                    &entry->child, &why) == CODE_OK)
		return true;
	log_event(release->log, EVENT_ID_GUARD, LEVEL_ERROR,
	          "%s; the resource may still run on this host", why.text);
	return false;
}

/* Makes an unguarded worker shut down: no other guard will come, and only the worker can hand its
 * roles over. Until the worker has exited, leases are enforced as usual, and the worker is killed
 * if it hangs. */
static void shut_worker_down(struct shared_memory *memory, struct network *network,
                             const struct enforce_filter *filter, const struct worker_id *worker,
                             struct log *log)
{
	int64_t turned_at = 0;
	int silent_ms = 0;
	atomic_store(&memory->worker_task, WORKER_SHUTS_DOWN);
	while (guard_host_worker_lives(worker) && silent_ms < 2 * GUARD_HANG_LIMIT_S * 1000) {
		const int64_t seen = atomic_load(&memory->worker_turned_at);
		silent_ms = seen == turned_at ? silent_ms + WATCH_MS : 0;
		turned_at = seen;
		if (silent_ms == GUARD_HANG_LIMIT_S * 1000) {
			log_event(log, EVENT_ID_GUARD, LEVEL_ERROR,
			          "guard: the worker was unresponsive for %d s: killing it",
			          GUARD_HANG_LIMIT_S);
			(void)guard_host_end_orphan(worker, NULL);
		}
		(void)guard_enforce_some(memory, network, platform_now(), false, filter, log);
		uv_sleep(WATCH_MS);
	}
}

static void release_what_is_up(struct shared_memory *memory, struct network *network,
                               const struct enforce_filter *filter, struct log *log)
{
	const struct instant until = instant_plus(platform_now(), span_ms(RELEASE_LIMIT_S * 1000));
	while (
	    instant_before(guard_enforce_some(memory, network, platform_now(), true, filter, log),
	                   INSTANT_NEVER)) {
		if (instant_reached(platform_now(), until)) {
			log_event(log, EVENT_ID_GUARD, LEVEL_ERROR,
			          "guard: some resources could not be released: see `failoverd "
			          "status` on the other members, and stop them by hand");
			return;
		}
		uv_sleep(AGAIN_MS);
	}
}

bool guard_release(const char *run_dir)
{
	struct shared_memory *memory = NULL;
	struct network *network = NULL;
	struct error error;
	char path[FILE_PATH_BYTES];
	struct release release = {.validation = {.run_dir = run_dir}};
	const struct enforce_filter filter = {may_release, &release, &(struct instant){0}};
	/* Do not create the shared memory if no daemon has run here. */
	if (shared_memory_find(&memory, run_dir, &error) != CODE_OK)
		return false;
	const struct worker_id recorded = {atomic_load(&memory->worker_pid),
	                                   atomic_load(&memory->worker_started)};
	const bool is_alone = (ledger_is_used(memory) || guard_host_worker_lives(&recorded)) &&
	                      file_path(path, run_dir, "lock", &error) == CODE_OK &&
	                      platform_lock(path, &error) == CODE_OK;
	const bool can_enforce = is_alone && network_open_unsubscribed(&network, &error) == CODE_OK;
	if (can_enforce) {
		(void)log_open_for_guard(&release.log, NULL);
		const struct worker_id worker = validate_worker(run_dir, memory, release.log);
		shut_worker_down(memory, network, &filter, &worker, release.log);
	}
	const bool has_scripts = is_alone && ledger_has_scripts(memory);
	if (can_enforce)
		release_what_is_up(memory, network, &filter, release.log);
	log_close(release.log);
	network_close(network);
	shared_memory_close(memory);
	return has_scripts;
}

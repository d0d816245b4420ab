/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd cleanup`: stops what a dead daemon has left on this host. Needs no valid
 * configuration, because the run directory records what is up and which packet gate is ours.
 */
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <uv.h>

#include "daemon/enforce/lease_expiry.h"
#include "daemon/enforce/ledger.h"
#include "daemon/enforce/validate.h"
#include "daemon/io/file.h"
#include "daemon/io/wait.h"
#include "daemon/main/choice.h"
#include "daemon/main/commands.h"
#include "daemon/main/exclusion.h"
#include "daemon/main/host.h"
#include "daemon/platform/fallback.h"
#include "daemon/platform/gate.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "daemon/platform/starter.h"
#include "daemon/privsep/privsep.h"
#include "daemon/resource/engine/runner.h"

enum {
	PAUSE_MS = 5,
	/* the limit for the guard's cleanup: longer than the other nodes wait with common
	 * timings */
	FORCE_MS = 5000,
	GRACE_MS = 500,   /* the most time that processes get after an expired lease */
	LIMIT_MS = 10000, /* the time allowed for one step to succeed */
};

struct cleanup {
	const struct options *options;
	struct shared_memory *memory; /* owned; NULL: missing or not trustworthy */
	unsigned done;                /* the number of things that were stopped */
	struct host *host;            /* owned; NULL: no configuration was read */
	struct error doubt;           /* why an expired entry was left alone; CODE_OK if none was */
	/* says that the member's port or state directory is in use; CODE_OK if neither is */
	struct error in_use;
};

static void print_line(void *context, const char *line)
{
	struct cleanup *cleanup = context;
	cleanup->done++;
	(void)printf("%s\n", line);
	(void)fflush(stdout); /* the next stop may hang until this process is killed */
}

/* Loads the applied configuration, because an edit that was never applied may name one of the
 * host's own addresses. If `is_urgent`, loads the file instead: finding the applied configuration
 * reads the state directory, for which an expired lease cannot wait. */
static void read_config(struct cleanup *cleanup, bool is_urgent)
{
	struct options quiet = *cleanup->options;
	quiet.only_errors = true;
	if ((is_urgent
	         ? host_open(&cleanup->host, &quiet)
	         : choice_open(&cleanup->host, &quiet, false, &(struct choice){0})) == EXIT_DONE)
		return;
	host_close(cleanup->host);
	cleanup->host = NULL;
	(void)fprintf(stderr,
	              "failoverd: cleanup: no usable configuration; continuing with the run "
	              "records in %s alone\n",
	              quiet.run_dir);
}

/* --- expired leases */

static bool lease_is_over(const struct shared_memory *memory, uint64_t role, struct instant now)
{
	return instant_reached(now, shared_memory_end(memory, role, LEDGER_ADDRESS));
}

static bool may_end(void *context, const struct ledger_entry *entry)
{
	struct cleanup *cleanup = context;
	const struct validation validation = {
	    cleanup->options->run_dir, cleanup->host == NULL ? NULL : &cleanup->host->config};
	return lease_is_over(cleanup->memory, entry->role, platform_now()) &&
	       validate_target(&validation, (enum ledger_kind)entry->kind, entry->resource,
	                       &entry->child, &cleanup->doubt) == CODE_OK;
}

/* Finds a ledger entry that may still be up although its role's lease had expired at `now`. */
static bool find_overdue(struct cleanup *cleanup, struct instant now, struct ledger_entry *entry)
{
	for (size_t i = 0; i < LEDGER_ENTRIES; i++)
		if (ledger_read(cleanup->memory, i, entry) && entry->kind != LEDGER_SCRIPT &&
		    lease_is_over(cleanup->memory, entry->role, now) && may_end(cleanup, entry))
			return true;
	return false;
}

/* Reports the scripts whose lease has expired. Only their stop command stops them, which may take
 * longer than the caller waits. */
static void name_scripts(struct cleanup *cleanup, struct instant now)
{
	for (size_t i = 0; i < LEDGER_ENTRIES; i++) {
		struct ledger_entry entry;
		if (!ledger_read(cleanup->memory, i, &entry) || entry.kind != LEDGER_SCRIPT ||
		    !lease_is_over(cleanup->memory, entry.role, now))
			continue;
		cleanup->done++;
		(void)printf(
		    "resource %s: may still run here: its lease has expired, and its stop command "
		    "has not succeeded; the next daemon or `failoverd cleanup` stops it\n",
		    entry.resource);
	}
}

/* Enforces expired leases in place of the missing guard. This is safe beside a running daemon,
 * whose guard would do the same at the same moment. */
static enum code end_expired(struct cleanup *cleanup, struct error *error)
{
	const struct enforce_filter filter = {may_end, cleanup, &(struct instant){0}};
	struct ledger_entry overdue;
	struct log *log = NULL;
	struct network *network = NULL;
	const struct instant now = platform_now();
	if (cleanup->memory == NULL) {
		(void)printf("no lease is recorded on this host, so none is enforced; the next "
		             "daemon stops everything that is left\n");
		return CODE_OK;
	}
	if (validation_is_needed(cleanup->options->run_dir))
		read_config(cleanup, true);
	(void)log_open_for_guard(&log, NULL);
	enum code code = network_open_unsubscribed(&network, error);
	/* A worker that still runs may need the processes for its stop commands. But the service
	 * manager starts the next daemon only after this command, so they get little time. */
	const struct instant grace_end = instant_plus(now, span_ms(GRACE_MS));
	while (code == CODE_OK && find_overdue(cleanup, now, &overdue)) {
		cleanup->done++;
		(void)guard_enforce_some(cleanup->memory, network, platform_now(),
		                         instant_reached(platform_now(), grace_end), &filter, log);
		if (!wait_again(instant_plus(now, span_ms(LIMIT_MS)), PAUSE_MS))
			code = error_set(error, CODE_TIMEOUT,
			                 "resource %s: could not be stopped in time: still up "
			                 "although its lease has expired",
			                 overdue.resource);
	}
	network_close(network);
	log_close(log);
	name_scripts(cleanup, now);
	if (code == CODE_OK && cleanup->doubt.code != CODE_OK)
		return error_set(error, cleanup->doubt.code, "%s", cleanup->doubt.text);
	if (code == CODE_OK && cleanup->done == 0)
		(void)printf("nothing is up here without a lease, so there is nothing to stop\n");
	return code;
}

/* --- everything */

static enum code end_worker(struct cleanup *cleanup, struct error *error)
{
	struct shared_memory *memory = cleanup->memory;
	const struct instant end = wait_deadline(span_ms(LIMIT_MS));
	char line[96];
	if (memory == NULL || atomic_load(&memory->worker_pid) == 0)
		return CODE_OK;
	/* This dismisses the deputy, which would start a daemon once the worker is gone. */
	atomic_store(&memory->guard_pid, 0);
	struct log *log = NULL;
	(void)log_open_for_guard(&log, NULL);
	const struct worker_id worker = validate_worker(cleanup->options->run_dir, memory, log);
	log_close(log);
	bool is_killed = false;
	for (;;) {
		struct error cause = {.text = "the process does not exit"};
		if (guard_host_end_orphan(&worker, &cause))
			break;
		is_killed |= cause.code == CODE_OK;
		if (!wait_again(end, PAUSE_MS))
			return error_set(
			    error, CODE_TIMEOUT,
			    "process %" PRId64
			    ", a worker left over from a dead daemon, cannot be killed: %s",
			    worker.pid, cause.text);
	}
	if (!is_killed)
		return CODE_OK;
	(void)snprintf(line, sizeof line,
	               "process %" PRId64 ", a worker left over from a dead daemon: killed",
	               worker.pid);
	print_line(cleanup, line);
	return CODE_OK;
}

static enum code take_gates_down(struct cleanup *cleanup, struct error *error)
{
	unsigned removed = 0;
	enum code code = gate_remove_others(cleanup->options->run_dir, NULL, &removed, error);
	if (removed > 0)
		print_line(cleanup, "packet gate: removed");
	if (code == CODE_DENIED)
		(void)fprintf(stderr,
		              "failoverd: cleanup: the packet gate could not be removed, if there "
		              "is one: %s\n",
		              error->text);
	/* These errors are harmless: neither a build without gate support nor a user who may not
	 * see the gate has created one. */
	return code == CODE_UNSUPPORTED || code == CODE_DENIED ? CODE_OK : code;
}

static enum code take_filter_down(struct cleanup *cleanup, struct error *error)
{
	const enum code code = fallback_remove(NULL, cleanup->options->run_dir, error);
	if (code == CODE_OK)
		print_line(cleanup, "address filter: removed");
	if (code == CODE_DENIED)
		(void)fprintf(stderr, "failoverd: cleanup: %s\n", error->text);
	return code == CODE_NOT_FOUND || code == CODE_DENIED ? CODE_OK : code;
}

/* Drops privileges. The worker wrote the run records, so they are acted on with no more than the
 * worker's rights. */
static enum code separate(const struct cleanup *cleanup, struct error *error)
{
	if (!permits_are_protected())
		return CODE_OK;
	const enum code code = privsep_begin(cleanup->host != NULL ? &cleanup->host->config : NULL,
	                                     cleanup->options->run_dir, NULL, error);
	return code == CODE_OK ? confine_finish(error) : code;
}

/* Stops the resources. This works without a configuration, as the run records name everything that
 * was ever up. Call read_config first. */
static enum code end_resources(struct cleanup *cleanup, struct span force_for, struct error *error)
{
	if (separate(cleanup, error) != CODE_OK)
		return error->code;
	struct config *none = calloc(1, sizeof *none);
	if (none == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const struct cleanup_options cleaning = {
	    .config = cleanup->host != NULL ? &cleanup->host->config : none,
	    .run_dir = cleanup->options->run_dir,
	    .memory = cleanup->memory,
	    .force_for = force_for,
	    .is_recorded_only = cleanup->in_use.code != CODE_OK,
	    .report = print_line,
	    .context = cleanup,
	};
	const enum code code = cleanup_run(&cleaning, error);
	free(none);
	return code;
}

/* Sets cleanup->in_use. This run directory has no daemon any more, so a daemon that has the
 * member's port or state directory uses another run directory. */
static void find_other_daemon(struct cleanup *cleanup)
{
	const struct options *options = cleanup->options;
	/* With --config alone, the default state directory may belong to another cluster. */
	const bool knows_state =
	    option_is_set(options, &option_state_dir) || !option_is_set(options, &option_config);

	if (cleanup->host != NULL)
		(void)exclusion_await_ports(&cleanup->host->config, &cleanup->in_use);
	if (cleanup->in_use.code == CODE_OK && knows_state)
		(void)exclusion_lock_state(options->state_dir, &cleanup->in_use);
}

static enum code end_all(struct cleanup *cleanup, struct error *error)
{
	if (end_worker(cleanup, error) != CODE_OK)
		return error->code;
	read_config(cleanup, false);
	find_other_daemon(cleanup);
	enum code code = end_resources(cleanup, (struct span){0}, error);
	if (code == CODE_OK && cleanup->in_use.code != CODE_OK)
		return error_set(error, cleanup->in_use.code,
		                 "%s, perhaps by a daemon with another --run-dir, so only what is "
		                 "recorded in %s was stopped. Stop that process and try again",
		                 cleanup->in_use.text, cleanup->options->run_dir);
	if (code == CODE_OK && cleanup->memory != NULL)
		shared_memory_release(cleanup->memory);
	/* The gate is removed last: until then it silences whatever could not be stopped. */
	if (code == CODE_OK)
		code = take_gates_down(cleanup, error);
	if (code == CODE_OK)
		code = take_filter_down(cleanup, error);
	if (code == CODE_OK && cleanup->done == 0)
		(void)printf("nothing was left running here\n");
	return code;
}

/* Takes the daemon's lock and keeps it until this process exits, so that no daemon starts during
 * the cleanup. */
static enum code lock_out(const struct options *options, struct error *error)
{
	char path[FILE_PATH_BYTES];
	enum code code = file_path(path, options->run_dir, "lock", error);
	if (code == CODE_OK)
		code = platform_lock(path, error);
	return code == CODE_EXISTS ? error_wrap(error, "stop the daemon first") : code;
}

/* Checks whether the directory exists. One that cannot be examined may hold run records, so that is
 * an error. */
static enum code find_directory(const char *path, bool *is_there, struct error *error)
{
	uv_stat_t facts;
	const int failed = file_stat(path, &facts);

	*is_there = failed == 0 && (facts.st_mode & S_IFMT) == S_IFDIR;
	return failed == 0 || failed == UV_ENOENT || failed == UV_ENOTDIR
	           ? CODE_OK
	           : file_failure(error, path, "examine", failed);
}

static enum exit_code finish(struct cleanup *cleanup, enum code code, const struct error *error)
{
	host_close(cleanup->host);
	shared_memory_close(cleanup->memory);
	if (code == CODE_OK)
		return EXIT_DONE;
	(void)fprintf(stderr, "failoverd: cleanup: %s\n", error->text);
	return EXIT_REFUSED;
}

enum exit_code cleanup_for_guard(const struct options *options)
{
	struct cleanup cleanup = {.options = options};
	struct error error;
	enum code code = shared_memory_find(&cleanup.memory, options->run_dir, &error);
	if (code == CODE_OK) {
		read_config(&cleanup, true);
		code = end_resources(&cleanup, span_ms(FORCE_MS), &error);
	}
	return finish(&cleanup, code, &error);
}

enum exit_code run_cleanup(const struct options *options)
{
	struct cleanup cleanup = {.options = options};
	struct error error;
	bool has_run_dir;
	enum code code = find_directory(options->run_dir, &has_run_dir, &error);
	if (has_run_dir && !option_is_set(options, &expired_option))
		code = lock_out(options, &error);
	if (code == CODE_OK && has_run_dir) {
		code = shared_memory_find(&cleanup.memory, options->run_dir, &error);
		code = code == CODE_NOT_FOUND ? CODE_OK : code;
	}
	if (code == CODE_OK)
		code = option_is_set(options, &expired_option) ? end_expired(&cleanup, &error)
		                                               : end_all(&cleanup, &error);
	return finish(&cleanup, code, &error);
}

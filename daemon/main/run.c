/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd run`: the guard, in the foreground; or, when a guard has started this process, the
 * worker.
 */
#include <stdio.h>
#include <stdlib.h>
#include <uv.h>

#include "daemon/enforce/deputy.h"
#include "daemon/enforce/guard.h"
#include "daemon/enforce/validate.h"
#include "daemon/io/file.h"
#include "daemon/main/choice.h"
#include "daemon/main/commands.h"
#include "daemon/main/exclusion.h"
#include "daemon/main/places.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/host_log.h"
#include "daemon/platform/installation.h"
#include "daemon/platform/port_reservation.h"
#include "daemon/platform/process.h"
#include "daemon/platform/starter.h"
#include "daemon/privsep/privsep.h"
#include "daemon/resource/stop_time.h"
#include "daemon/state/inherited.h"
#include "daemon/state/store.h"
#include "daemon/state/versions.h"
#include "daemon/witness/clusters.h"
#include "daemon/worker/worker.h"

enum { WORDS = 12 };

/* How many state files are written at a time. One writer is enough for one member, and each costs
 * memory. The files of many clusters are written in parallel, because a file system commits
 * concurrent syncs together. */
static const char *const WRITERS_OF_ONE = "1", *const WRITERS_OF_MANY = "32";

/* The arguments of the worker, and of a guard that replaces this one. */
struct words {
	const char *items[WORDS + 1];
	unsigned count;
};

static void add_words(struct words *words, const char *option, const char *value)
{
	words->items[words->count++] = option;
	words->items[words->count++] = value;
}

/* Adds the files of this daemon to the command in `words`, and returns the arguments. */
static char *const *add_files(const struct options *options, struct words *words)
{
	if (option_is_set(options, &clusters_option))
		add_words(words, "--clusters", option_text(options, &clusters_option));
	else
		add_words(words, "--config", options->config);
	add_words(words, "--key", options->key);
	add_words(words, "--state-dir", options->state_dir);
	add_words(words, "--run-dir", options->run_dir);
	return (char *const *)(uintptr_t)words->items; /* the arguments are never written to */
}

static enum exit_code fail(const struct error *error)
{
	(void)fprintf(stderr, "failoverd: run: %s\n", error->text);
	host_log_write(EVENT_ID_REFUSED, LEVEL_ERROR, error->text);
	return EXIT_REFUSED;
}

/* Runs the witness of many clusters. Takes ownership of the secret key and of the guard's channel
 * in `settings`. */
static enum exit_code run_witness(struct host *host, const struct options *options,
                                  const struct daemon_settings *settings)
{
	const struct clusters_settings many = {
	    .directory = option_text(options, &clusters_option),
	    .state_dir = settings->state_dir,
	    .run_dir = settings->run_dir,
	    .secret = host->secret,
	    .public = &host->public,
	    .log_level = settings->log_level,
	    .memory = settings->memory,
	    .guard = settings->guard,
	};
	struct clusters *witness = NULL;
	struct error error;
	const enum code code = clusters_open(&witness, &many, &error);

	host_close(host);
	if (code != CODE_OK)
		return fail(&error);
	clusters_run(witness);
	clusters_close(witness);
	return EXIT_DONE;
}

static enum exit_code run_member(struct host *host, struct daemon_settings *settings)
{
	struct daemon *daemon = NULL;
	struct error error;
	enum exit_code result;
	enum code code;

	settings->config = &host->config;
	settings->secret = host->secret;
	if (settings->is_managed) {
		platform_request_shutdown_limit(stop_time_of_daemon(&host->config));
		platform_request_port(host->config.members[host->config.setup.self].port);
	}
	inherited_mark_probes(settings->state_dir, &host->config);
	inherited_record_heirs(settings->state_dir, &host->heirs);
	code = daemon_open(&daemon, settings, &error);
	if (code == CODE_OK) {
		applied_record(settings->state_dir, settings->run_dir, host->config.local_digest);
		inherited_record_probes(settings->state_dir, &host->config);
		accepted_remove(settings->run_dir);
	}
	host_close(host);
	if (code != CODE_OK)
		return fail(&error);
	if (confine_finish(&error) != CODE_OK)
		result = fail(&error);
	else
		result = daemon_run(daemon) ? EXIT_DONE : EXIT_REFUSED;
	daemon_close(daemon);
	return result;
}

static enum exit_code run_worker(struct host *host, const struct options *options,
                                 struct daemon_settings *settings)
{
	struct error error;
	enum exit_code result;
	bool fresh = false;
	enum code code;

	platform_keep_from_children(host->secret, sizeof *host->secret);
	code = privsep_begin(option_is_set(options, &clusters_option) ? NULL : &host->config,
	                     options->run_dir, settings->argv, &error);
	if (code == CODE_OK)
		code = shared_memory_open(&settings->memory, options->run_dir, &fresh, &error);
	if (code == CODE_OK && option_is_set(options, &clusters_option))
		code = confine_finish(&error);
	(void)uv_os_setenv("UV_THREADPOOL_SIZE", option_is_set(options, &clusters_option)
	                                             ? WRITERS_OF_MANY
	                                             : WRITERS_OF_ONE);
	if (code == CODE_OK && fresh)
		code = error_set(&error, CODE_DAMAGED,
		                 "the worker and its guard process no longer share the run "
		                 "directory %s; was it removed? Restart the daemon",
		                 options->run_dir);
	if (code != CODE_OK) {
		host_close(host);
		guard_channel_close(settings->guard);
		shared_memory_close(settings->memory);
		return fail(&error);
	}
	result = option_is_set(options, &clusters_option) ? run_witness(host, options, settings)
	                                                  : run_member(host, settings);
	shared_memory_close(settings->memory);
	return result;
}

/* Records the accepted configuration and keeps a copy of the file. The copy is skipped if the guard
 * has leases to enforce, since it must not wait for the disk then. */
static void keep_configuration(const struct options *options, const struct choice *choice)
{
	struct shared_memory *memory = NULL;
	struct error error;

	if (choice->accepted.digest != 0)
		(void)accepted_write(options->run_dir, choice->accepted);
	if (shared_memory_find(&memory, options->run_dir, &error) != CODE_OK ||
	    !ledger_is_used(memory))
		applied_keep(options->config);
	shared_memory_close(memory);
}

static enum exit_code refuse_start(const struct error *error)
{
	const enum exit_code result = fail(error);

	platform_report_failed_start();
	return result;
}

/* Runs the guard. A configuration that a worker would refuse is refused before any worker
 * starts. */
static enum exit_code run_guard(struct host *host, const struct options *options,
                                const struct choice *choice, char *const argv[])
{
	struct words reload = {{"failoverd", "internal", "reload"}, 3};
	const struct guard_settings settings = {
	    .run_dir = options->run_dir,
	    .state_dir = options->state_dir,
	    .argv = argv,
	    .reload_argv =
		!option_is_set(options, &clusters_option) ? add_files(options, &reload) : NULL,
	};
	const struct config *config =
	    !option_is_set(options, &clusters_option) ? &host->config : NULL;
	struct error error;
	int status = EXIT_REFUSED;
	enum code code = file_make_directory(options->run_dir, 0755, &error);

	if (code == CODE_OK)
		code = exclusion_lock(options->run_dir, options->state_dir, config, &error);
	if (code != CODE_OK) {
		host_close(host);
		return refuse_start(&error);
	}
	if (choice->is_file)
		keep_configuration(options, choice);
	if (option_is_set(options, &join_option))
		code = join_flag_set(options->state_dir, &error);
	if (code == CODE_OK)
		validate_memory(&(struct validation){options->run_dir, config});
	host_close(host);
	if (code == CODE_OK)
		code = guard_run(&settings, &status, &error);
	return code == CODE_OK ? (enum exit_code)status : fail(&error);
}

static bool is_to_clean_up(const struct options *options)
{
	struct shared_memory *memory = NULL;
	struct error error;
	const bool is_so = shared_memory_find(&memory, options->run_dir, &error) == CODE_OK &&
	                   atomic_load(&memory->worker_task) == WORKER_CLEANS_UP;

	shared_memory_close(memory);
	return is_so;
}

/* Blocks while this process is a deputy. Returns false if it is to exit. */
static bool await_turn(const struct options *options, char *const argv[])
{
	struct guard_watch watch;

	if (!guard_watch_open(&watch))
		return true;
	if (!deputy_run(&watch, options->run_dir, options->state_dir))
		return false;
	guard_watch_succeed(&watch, argv);
	return true;
}

static enum exit_code run(const struct options *options)
{
	struct words words = {{"failoverd", "run"}, 2};
	struct host *host = NULL;
	struct daemon_settings settings = {
	    .state_dir = options->state_dir,
	    .run_dir = options->run_dir,
	    .log_level = options_log_level(options),
	    .argv = add_files(options, &words),
	};
	bool is_worker;
	struct choice choice = {0};
	struct options quiet = *options;
	struct error error;
	enum exit_code result;

	add_words(&words, "--log-level", option_text(options, &option_log_level));
	if (!await_turn(options, settings.argv))
		return EXIT_DONE;
	settings.guard = guard_channel_open(&settings.is_managed);
	is_worker = settings.guard != NULL;
	if (is_worker && is_to_clean_up(options)) {
		result = cleanup_for_guard(options);
		guard_channel_close(settings.guard);
		return result;
	}
	if (!is_worker && exclusion_await_exit(options->run_dir, &error) != CODE_OK)
		return refuse_start(&error);
	/* The guard has printed the warnings. */
	quiet.only_errors = is_worker;
	const bool is_start = !is_worker && !exclusion_worker_lives(options->run_dir);
	result = option_is_set(options, &clusters_option)
	             ? host_open_key(&host, &quiet)
	             : choice_open(&host, &quiet, is_start, &choice);
	if (result != EXIT_DONE) {
		if (result == EXIT_CONFIG) {
			(void)fputs("failoverd: run: refused; nothing was started\n", stderr);
			host_log_write(EVENT_ID_REFUSED, LEVEL_ERROR,
			               "failoverd was not started, because its configuration or "
			               "key cannot be used: `failoverd check` says why");
		}
		/* Clean up even if a running guard has re-executed itself as this program, since it
		 * cannot go back. */
		if (!is_worker && guard_release(options->run_dir))
			(void)cleanup_for_guard(options);
		guard_channel_close(settings.guard);
		host_close(host);
		return result;
	}
	settings.accepted = choice.accepted;
	settings.refusal = choice.refusal.code != CODE_OK ? choice.refusal.text : NULL;
	if (is_worker)
		return run_worker(host, options, &settings);
	return run_guard(host, options, &choice, settings.argv);
}

enum exit_code run_daemon(const struct options *options)
{
	struct options absolute = *options;
	struct absolute_places places;
	struct error error;

	if (option_is_set(options, &join_option) && option_is_set(options, &clusters_option)) {
		(void)fprintf(
		    stderr,
		    "failoverd: run: --join is for one cluster; with --clusters, create the "
		    "file %s/CLUSTER/join\n",
		    options->state_dir);
		return EXIT_USAGE;
	}
	const enum exit_code result = places_make_absolute(&absolute, &places, &error) == CODE_OK
	                                  ? run(&absolute)
	                                  : fail(&error);

	host_log_finish();
	return result;
}

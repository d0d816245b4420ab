/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Startup, recovery and exit of the worker. Before the first heartbeat, the new incarnation is
 * stored or reserved on disk, and everything that an earlier worker left running is adopted or
 * stopped.
 */
#include "daemon/worker/worker.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "config/everywhere.h"
#include "config/print.h"
#include "daemon/base/version.h"
#include "daemon/journal/events.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "daemon/state/keys.h"
#include "daemon/state/store.h"
#include "daemon/status/facts.h"
#include "daemon/worker/observations.h"
#include "daemon/worker/root.h"
#include "proto/explain/voters_view.h"
#include "proto/lease/invariants.h"

enum { STDERR = 2 };

static enum code copy_settings(struct daemon *daemon, const struct daemon_settings *settings,
                               struct error *error)
{
	daemon->settings = settings;
	daemon->state_dir = settings->state_dir;
	daemon->run_dir = settings->run_dir;
	daemon->refusal = settings->refusal;
	daemon->self_fencing.memory = settings->memory;
	daemon->started = platform_now();
	config_copy(&daemon->config, settings->config);
	/* This memory is locked, excluded from core dumps, and wiped when it is freed. */
	daemon->secret = sodium_malloc(sizeof *daemon->secret);
	if (daemon->secret == NULL)
		return error_set(error, CODE_SYSTEM, "cannot allocate memory for the secret key");
	platform_keep_from_children(daemon->secret, sizeof *daemon->secret);
	*daemon->secret = *settings->secret;
	return CODE_OK;
}

static void log_line(void *context, const char *line)
{
	struct daemon *daemon = context;

	log_write(daemon->log, LEVEL_WARNING, "%s", line);
}

/* Returns the state that the previous worker kept in shared memory, or NULL if there is no valid
 * state from this boot. */
static const struct kept *find_kept(struct daemon *daemon)
{
	const struct setup *setup = &daemon->config.setup;
	struct self_fencing *layers = &daemon->self_fencing;
	const char *broken;

	if (layers->memory == NULL)
		return NULL;
	shared_memory_claim(layers->memory, (struct memory_owner){setup->name_hash,
	                                                          setup->members[setup->self].id});
	atomic_store(&layers->memory->lease_ms, (uint32_t)(setup->timing.lease.ns / span_ms(1).ns));
	if (!shared_memory_kept(layers->memory, &layers->kept))
		return NULL;
	broken = kept_check(&layers->kept, platform_now());
	if (broken == NULL)
		return &layers->kept;
	log_write(daemon->log, LEVEL_ERROR,
	          "shared memory: the invariant \"%s\" is broken: the state left by the previous "
	          "worker process is discarded; this member releases everything that runs here and "
	          "abstains from votes for a while",
	          broken);
	return NULL;
}

/* Returns the epoch under which resources of the role may be up here, or 0 if none can be. The
 * owner of a stopped role has started nothing. */
static uint64_t kept_epoch(const struct kept *kept, uint64_t role)
{
	for (uint8_t i = 0; kept != NULL && i < kept->role_count; i++) {
		const struct kept_role *known = &kept->roles[i];

		if (known->role == role &&
		    (known->claim == CLAIM_RELEASING ||
		     (known->claim == CLAIM_HOLDING && known->phase != PHASE_DOWN)))
			return known->claim_epoch;
	}
	return 0;
}

static bool has_claim(const struct kept *kept, uint64_t role)
{
	for (uint8_t i = 0; kept != NULL && i < kept->role_count; i++)
		if (kept->roles[i].role == role)
			return kept->roles[i].claim == CLAIM_HOLDING ||
			       kept->roles[i].claim == CLAIM_RELEASING;
	return false;
}

/* Finds the roles whose resources run without a claim, because the shared memory was lost. They are
 * adopted and then released by force: their stop may be slow or fail, and the other roles must not
 * wait for it. */
static void find_remains(struct daemon *daemon, const struct kept *kept)
{
	struct cleanup_remains found;

	cleanup_find_remains(daemon->run_dir, &found);
	daemon->remains.count = 0;
	for (uint8_t i = 0; i < found.count; i++)
		if (!has_claim(kept, found.roles[i].role))
			daemon->remains.roles[daemon->remains.count++] = found.roles[i];
}

static uint64_t remains_epoch(const struct daemon *daemon, uint8_t role)
{
	const struct setup *setup = &daemon->config.setup;

	for (uint8_t i = 0; i < daemon->remains.count; i++)
		if (daemon->remains.roles[i].role == setup->roles[role].id &&
		    setup_role_lists(&setup->roles[role], setup->self))
			return daemon->remains.roles[i].epoch;
	return 0;
}

static uint64_t adopted_epoch(const struct daemon *daemon, const struct kept *kept, uint8_t role)
{
	const uint64_t epoch = kept_epoch(kept, daemon->config.setup.roles[role].id);

	return epoch != 0 ? epoch : remains_epoch(daemon, role);
}

static void release_remains(struct daemon *daemon)
{
	for (uint8_t r = 0; r < daemon->config.setup.role_count; r++) {
		if (remains_epoch(daemon, r) == 0)
			continue;
		log_write(daemon->log, LEVEL_WARNING,
		          "%s: an earlier daemon left resources running without a lease: releasing "
		          "them by force",
		          daemon->config.setup.roles[r].name);
		member_find_remains(&daemon->member, r, remains_epoch(daemon, r), platform_now());
	}
}

static struct cleanup_options cleaning_of(struct daemon *daemon, const uint64_t *adopted)
{
	return (struct cleanup_options){
	    .config = &daemon->config,
	    .run_dir = daemon->run_dir,
	    .memory = daemon->self_fencing.memory,
	    .adopted = adopted,
	    .unadopted = adopted != NULL ? &daemon->unadopted : NULL,
	    .report = log_line,
	    .context = daemon,
	};
}

static enum code clean_once(struct daemon *daemon, const struct kept *kept, struct error *error)
{
	uint64_t adopted[ROLES_MAX] = {0};
	const struct cleanup_options cleaning = cleaning_of(daemon, adopted);

	for (uint8_t r = 0; r < daemon->config.setup.role_count; r++)
		adopted[r] = adopted_epoch(daemon, kept, r);
	daemon->unadopted.code = CODE_OK;
	return cleanup_run(&cleaning, error);
}

/* Stops everything that is not adopted, because nothing else may be up here when the first
 * heartbeat claims `none`. What cannot be stopped is adopted instead, so that its role is reported
 * as possibly still running. */
static enum code clean_up(struct daemon *daemon, const struct kept *kept, struct error *error)
{
	/* One pass may record an unknown orphan, and the next pass may assign it to another
	 * role. */
	enum { PASSES = 3 };

	for (unsigned pass = 1; clean_once(daemon, kept, error) != CODE_OK; pass++) {
		if (pass == PASSES)
			return error_wrap(error, "cannot stop what an earlier daemon left running");
		find_remains(daemon, kept);
		retire_load(&daemon->retire, kept);
	}
	if (daemon->unadopted.code != CODE_OK)
		log_write(daemon->log, LEVEL_ERROR, "%s", daemon->unadopted.text);
	return CODE_OK;
}

/* Opens the runner, which adopts the resources of the roles that the member still owns as they
 * are. */
static enum code open_runner(struct daemon *daemon, const struct kept *kept, struct error *error)
{
	const struct setup *setup = &daemon->config.setup;
	const struct runner_callbacks hooks = events_runner_hooks(daemon);
	const struct runner_settings settings = {
	    .config = &daemon->config,
	    .run_dir = daemon->run_dir,
	    .state_dir = daemon->state_dir,
	    .log = daemon->log,
	    .memory = daemon->self_fencing.memory,
	    .guard = daemon->guard_link.settings.channel,
	    .copies = daemon->copies,
	    .handover = daemon->handover,
	};
	enum code code = runner_open(&daemon->runner, &daemon->loop, &settings, &hooks, error);
	uint64_t adopted[ROLES_MAX] = {0};

	for (uint8_t r = 0; r < setup->role_count; r++) {
		adopted[r] = adopted_epoch(daemon, kept, r);
		daemon->roles[r].active = adopted[r] != 0;
		daemon->roles[r].epoch = adopted[r];
	}
	if (code != CODE_OK)
		return code;
	daemon->has_everywhere = everywhere_is_used(&daemon->config);
	events_demand(daemon);
	return runner_adopt(daemon->runner, adopted, error);
}

/* Initializes the member, and writes its new incarnation to disk unless that incarnation was
 * reserved in advance. */
static enum code open_member(struct daemon *daemon, const struct kept *kept, struct error *error)
{
	const struct setup *setup = &daemon->config.setup;
	const struct state_owner owner = {setup->name_hash, setup->members[setup->self].id};
	const struct store_hooks hooks = events_store_hooks(daemon);
	const bool joins = join_flag_is_set(daemon->state_dir);
	bool remembered = false;
	uint64_t seed;
	const struct state_source source = {
	    .directory = daemon->state_dir, .owner = owner, .log = daemon->log, .head = ""};
	enum code code = state_load(&source, &daemon->durable, &remembered, error);

	if (code == CODE_OK)
		code = store_open(&daemon->store, &daemon->loop, daemon->state_dir, &owner, &hooks,
		                  error);
	if (code == CODE_OK)
		code = clean_up(daemon, kept, error);
	if (code != CODE_OK)
		return code;
	if (joins)
		daemon->durable.state_id = STATE_ID_UNKNOWN;
	accepted_stop_roles(daemon->settings->accepted, setup, &daemon->durable);
	randombytes_buf(&seed, sizeof seed);
	member_init(&daemon->member, setup, remembered ? &daemon->durable : NULL, kept, seed,
	            platform_now());
	release_remains(daemon);
	leases_read(&daemon->leases, &daemon->member, setup->role_count);
	daemon->reserved_write =
	    member_use_reserve(&daemon->member, remembered ? &daemon->durable : NULL, kept);
	(void)member_durable(&daemon->member, &daemon->durable);
	if (daemon->reserved_write == 0 &&
	    store_write_now(daemon->store, &daemon->durable, error) != CODE_OK)
		return error_wrap(error,
		                  "this member cannot store its promised votes in the state file");
	store_watch(daemon->store);
	if (joins)
		join_flag_clear(daemon->state_dir);
	return CODE_OK;
}

static void open_retire(struct daemon *daemon, const struct daemon_settings *settings,
                        const struct kept *kept)
{
	const struct retire_settings retire = {
	    .config = &daemon->config,
	    .run_dir = daemon->run_dir,
	    .member = &daemon->member,
	    .log = daemon->log,
	    .remains = &daemon->remains,
	    .is_kept = daemon->self_fencing.memory != NULL,
	};
	struct error error;

	retire_open(&daemon->retire, &retire, settings->config, kept);
	if (retire.is_kept &&
	    known_keys_add(daemon->state_dir, settings->config, &error) != CODE_OK)
		log_write(daemon->log, LEVEL_WARNING, "%s", error.text);
}

static enum code open_remains(struct daemon *daemon, const struct kept *kept, struct error *error)
{
	const struct cleanup_options cleaning = cleaning_of(daemon, NULL);
	const enum code code = cleanup_invalid_records(&cleaning, error);

	if (code != CODE_OK)
		return code;
	find_remains(daemon, kept);
	open_retire(daemon, daemon->settings, kept);
	return CODE_OK;
}

static enum code open_loop(struct daemon *daemon, struct error *error)
{
	const struct kept *kept = find_kept(daemon);
	enum code code;
	int failed = uv_loop_init(&daemon->loop);

	if (failed != 0)
		return error_set(error, CODE_SYSTEM, "event loop: %s", uv_strerror(failed));
	daemon->loop_open = true;
	daemon->handover = handover_open(daemon->run_dir, &daemon->loop, daemon->log);
	member_keys_load(&daemon->admission, &daemon->config, daemon->secret);
	code = open_remains(daemon, kept, error);
	refused_log_open(&daemon->refused_log, &daemon->loop, daemon->log, &daemon->config.setup,
	                 &daemon->admission);
	sweeper_open(&daemon->sweeper, &daemon->loop);
	realtime_open(&daemon->realtime, &daemon->loop, daemon->log);
	if (code == CODE_OK)
		code = wiring_open(daemon, BEFORE_MEMBER, error);
	if (code == CODE_OK)
		code = open_member(daemon, kept, error);
	if (daemon->retire.roles != 0)
		daemon->file = facts_config(daemon->settings->config);
	if (code == CODE_OK)
		code = wiring_open(daemon, BEFORE_RUNNER, error);
	if (code == CODE_OK)
		code = open_runner(daemon, kept, error);
	return code == CODE_OK ? wiring_open(daemon, AFTER_RUNNER, error) : code;
}

enum code daemon_open(struct daemon **daemon, const struct daemon_settings *settings,
                      struct error *error)
{
	struct daemon *made = platform_pages_take(sizeof *made);
	enum code code;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	(void)platform_outlive_readers(true);
	realtime_begin(&made->realtime, settings->config);
	platform_pages_for_tables(true);
	code = copy_settings(made, settings, error);
	if (code == CODE_OK)
		code = file_make_directory(made->state_dir, 0700, error);
	if (code == CODE_OK)
		code = log_open(&made->log, STDERR, settings->log_level, error);
	if (code == CODE_OK)
		code = open_loop(made, error);
	made->settings = NULL;
	platform_pages_for_tables(false);
	if (code != CODE_OK) {
		if (!made->guard_link.is_open)
			guard_channel_close(settings->guard);
		daemon_close(made);
		return code;
	}
	*daemon = made;
	return CODE_OK;
}

static void note_end(struct daemon *daemon)
{
	if (daemon->guard_link.is_replacing)
		journal_end(daemon->journal, "replaced",
		            "this daemon process is exiting; a new one takes over what runs here");
	else if (daemon->shutdown.stage == LEAVE_DONE)
		journal_end(daemon->journal, "shutdown", "the daemon ended; no role is up here");
	else
		journal_end(
		    daemon->journal, "given-up",
		    "the daemon ended, and some resources of its roles may still be up here");
}

/* Hands over this node's roles, except in a disarmed cluster: no failure moves a role there, so the
 * guard releases the roles instead. */
static void hand_over(struct daemon *daemon)
{
	struct member_view view;

	member_view(&daemon->member, platform_now(), &view);
	if (view.disarmed_for.ns == 0) {
		shutdown_soon(&daemon->shutdown);
		return;
	}
	log_write(daemon->log, LEVEL_WARNING,
	          "the cluster is in maintenance: this daemon stops without handing its roles over "
	          "to other nodes");
	uv_stop(&daemon->loop);
}

static void begin_heartbeats(struct daemon *daemon)
{
	struct event event = {.kind = EVENT_PERSISTED};

	event.as.write_seq = member_durable(&daemon->member, &daemon->durable);
	if (daemon->reserved_write != 0) {
		store_write(daemon->store, &daemon->durable, event.as.write_seq);
		event.as.write_seq = daemon->reserved_write;
	}
	events_step(daemon, event);
	if (daemon->member.disarm.said.counter == 0 &&
	    suspension_recall(&daemon->suspension, &event))
		events_step(daemon, event);
}

bool daemon_run(struct daemon *daemon)
{
	const struct setup *setup = &daemon->config.setup;
	const enum last_exit last_exit = daemon->causes.host.last_exit;
	const struct observed_parts parts = {
	    .setup = setup,
	    .handover = daemon->handover,
	    .admission = &daemon->admission,
	    .refused_log = &daemon->refused_log,
	    .roles = daemon->roles,
	    .reannounce = &daemon->reannounce,
	    .fencer = &daemon->fencer,
	    .matcher = daemon->matcher,
	    .copies = daemon->copies,
	    .notifier = daemon->notifier,
	};

	log_write(daemon->log, LEVEL_INFO,
	          "failoverd %s: %s of cluster %s, %u member%s, %u role%s, heartbeat %s, lease %s",
	          failoverd_version, setup->members[setup->self].name, daemon->config.cluster,
	          setup->member_count, setup->member_count == 1 ? "" : "s", setup->role_count,
	          setup->role_count == 1 ? "" : "s", span_string(setup->timing.heartbeat).text,
	          span_string(setup->timing.lease).text);
	if (daemon->refusal != NULL)
		log_write(
		    daemon->log, LEVEL_ERROR,
		    "the edited configuration was refused, so the earlier one still applies: %s",
		    daemon->refusal);
	journal_begin(daemon->journal, &daemon->config, last_exit);
	observations_carry(&parts, HANDOVER_LOAD);
	handover_clear(daemon->handover, HANDOVER_OBSERVATIONS);
	events_resume_maintenance(daemon);
	events_gates(daemon);
	slow_stops_turn(&daemon->self_fencing.slow_stops);
	begin_heartbeats(daemon);
	guard_link_ready(&daemon->guard_link);
	if (last_exit == EXIT_WAS_CRASH_LOOP)
		hand_over(daemon);
	(void)uv_run(&daemon->loop, UV_RUN_DEFAULT);
	effects_wake_writers(daemon, true);
	command_log_flush(&daemon->command_log);
	observations_carry(&parts, HANDOVER_SAVE);
	note_end(daemon);
	return daemon->shutdown.stage == LEAVE_DONE || daemon->guard_link.is_replacing;
}

void daemon_close(struct daemon *daemon)
{
	if (daemon->loop_open)
		wiring_close(daemon);
	cJSON_Delete(daemon->file);
	log_close(daemon->log);
	sodium_free(daemon->secret);
	platform_pages_return(daemon, sizeof *daemon);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Opens each part of the worker with its settings and hooks, and closes them all. Most parts that
 * report events to the member are opened in events.c.
 */

#include "config/config.h"
#include "daemon/control/call.h"
#include "daemon/io/file.h"
#include "daemon/journal/events.h"
#include "daemon/journal/journal.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/sockets.h"
#include "daemon/status/facts.h"
#include "daemon/status/status.h"
#include "daemon/worker/root.h"
#include "daemon/worker/worker.h"

static void step(void *context, const struct event *event)
{
	events_step(context, *event);
}

static const char *replace(void *context)
{
	struct daemon *daemon = context;

	if (daemon->shutdown.stage != LEAVE_NOT)
		return "this daemon is shutting down; the configuration file is read at the next "
		       "start";
	if (!guard_link_replace(&daemon->guard_link))
		return "this daemon has no guard process, so it cannot be replaced while it runs";
	return NULL;
}

static void maintain(void *context, uint8_t role, uint8_t scope, const struct maintenance *time)
{
	struct daemon *daemon = context;

	runner_maintain(daemon->runner, role, scope, time);
}

static void rehearsed(void *context, uint8_t role, struct span longest)
{
	struct daemon *daemon = context;

	rehearsals_note(&daemon->rehearsals, role, longest);
}

static struct status_sources status_sources(void *context)
{
	const struct daemon *daemon = context;

	return (struct status_sources){
	    .config = &daemon->config,
	    .member = &daemon->member,
	    .admission = &daemon->admission,
	    .roles = daemon->roles,
	    .log = daemon->log,
	    .journal = daemon->journal,
	    .net = daemon->net,
	    .store = daemon->store,
	    .runner = daemon->runner,
	    .copies = daemon->copies,
	    .strays = &daemon->strays,
	    .address_use = daemon->address_use,
	    .client_watch = daemon->client_watch,
	    .bulletin = &daemon->bulletin,
	    .resource_reports = &daemon->resource_reports,
	    .activities = &daemon->activities,
	    .planned = &daemon->planned,
	    .causes = &daemon->causes,
	    .matcher = daemon->matcher,
	    .hosts = &daemon->hosts,
	    .fencer = &daemon->fencer,
	    .unfencer = &daemon->unfencer,
	    .witness = daemon->witness,
	    .notifier = daemon->notifier,
	    .states = daemon->states,
	    .finding = &daemon->finding,
	    .mtu_prober = &daemon->mtu_prober,
	    .self_check = &daemon->self_check,
	    .rehearsals = &daemon->rehearsals,
	    .reannounce = &daemon->reannounce,
	    .self_fencing = &daemon->self_fencing,
	    .guard_link = &daemon->guard_link,
	    .state_dir = daemon->state_dir,
	    .started = daemon->started,
	    .refusal = daemon->refusal,
	    .is_reload_refused = daemon->dispatcher.is_reload_refused,
	};
}

/* Opens the read-only control socket, if the package has created the readers' group. A daemon that
 * was started before the group existed needs one restart to join it. */
static void open_readers(struct daemon *daemon, struct control_hooks hooks)
{
	char path[FILE_PATH_BYTES];
	struct access *access = NULL;
	struct error error;
	enum code code = platform_access_open(&access, PLATFORM_READERS, &error);

	if (code == CODE_NOT_FOUND)
		return;
	hooks.is_for_readers = true;
	if (code == CODE_OK)
		code = file_path(path, daemon->run_dir, "status.sock", &error);
	if (code == CODE_OK)
		code = control_open(&daemon->readers, &daemon->loop, path, access, &hooks, &error);
	if (code != CODE_OK)
		log_write(daemon->log, LEVEL_INFO,
		          "failoverd-web cannot read the status until the daemon is restarted: %s",
		          error.text);
}

static enum code open_control(struct daemon *daemon, struct error *error)
{
	const struct dispatcher_settings settings = {
	    .loop = &daemon->loop,
	    .config = &daemon->config,
	    .member = &daemon->member,
	    .hooks = {.context = daemon,
	              .step = step,
	              .sources = status_sources,
	              .rehearsed = rehearsed,
	              .replace = replace,
	              .maintain = maintain},
	    .remote = &daemon->remote,
	    .self_check = &daemon->self_check,
	};
	const struct control_hooks answers = dispatcher_open(&daemon->dispatcher, &settings);
	struct control_hooks hooks =
	    command_log_open(&daemon->command_log, daemon->journal, &answers);
	char path[FILE_PATH_BYTES];
	struct access *access = NULL;
	enum code code = file_path(path, daemon->run_dir, "control.sock", error);

	hooks.log = daemon->log;
	if (code != CODE_OK)
		return code;
	if (platform_access_open(&access, daemon->config.group, error) != CODE_OK)
		return error_wrap(error, "[cluster] group");
	code = control_open(&daemon->control, &daemon->loop, path, access, &hooks, error);
	if (code == CODE_OK)
		open_readers(daemon, hooks);
	return code;
}

static enum code open_recorder(struct daemon *daemon, struct error *error)
{
	const struct recorder_settings settings = {
	    .loop = &daemon->loop,
	    .member = &daemon->member,
	    .log = daemon->log,
	    .state_dir = daemon->state_dir,
	};

	return daemon->config.recording ? recorder_open(&daemon->recorder, &settings, error)
	                                : CODE_OK;
}

static void force(void *context, uint8_t role, struct span limit)
{
	struct daemon *daemon = context;

	runner_release(daemon->runner, role, daemon->roles[role].epoch, true, limit);
}

static void shutdown_begins(void *context)
{
	struct daemon *daemon = context;

	daemon->guard_link.is_asked_to_end = daemon->shutdown.is_requested;
	guard_link_stay(&daemon->guard_link);
}

static bool is_guarded(void *context)
{
	const struct daemon *daemon = context;

	return guard_link_holds(&daemon->guard_link);
}

static enum code open_shutdown(struct daemon *daemon, struct error *error)
{
	const struct shutdown_settings settings = {
	    .config = &daemon->config,
	    .member = &daemon->member,
	    .runner = &daemon->runner,
	    .standby = &daemon->standby,
	    .states = &daemon->states,
	    .copies = &daemon->copies,
	    .roles = daemon->roles,
	    .log = daemon->log,
	    .loop = &daemon->loop,
	    .hooks = {.context = daemon,
	              .begins = shutdown_begins,
	              .step = step,
	              .force = force,
	              .is_guarded = is_guarded},
	};

	return shutdown_open(&daemon->shutdown, &settings, error);
}

static void no_guard_came(void *context)
{
	struct daemon *daemon = context;

	shutdown_now(&daemon->shutdown);
}

static bool prolong(void *context)
{
	struct daemon *daemon = context;
	const struct event soon = {.kind = EVENT_DEADLINE};

	member_prolong(&daemon->member, span_ms(CHANGE_LEASE_MS));
	recorder_prolong(daemon->recorder, span_ms(CHANGE_LEASE_MS));
	events_step(daemon, soon);
	return member_may_be_replaced(&daemon->member, platform_now());
}

/* Returns whether the disk responds, so that this worker can exit without delay: the journal's last
 * entry is written after the last lease renewal. */
static bool can_exit(void *context)
{
	struct daemon *daemon = context;

	return store_probe(daemon->store, span_divided(daemon->member.timing.lease, 2));
}

static void stay(void *context)
{
	struct daemon *daemon = context;

	member_set_timing(&daemon->member, daemon->config.setup.timing);
	recorder_timing(daemon->recorder, daemon->config.setup.timing);
}

static void end_for_next_program(void *context)
{
	struct daemon *daemon = context;

	uv_stop(&daemon->loop);
}

static enum code open_guard_link(struct daemon *daemon, struct error *error)
{
	const struct daemon_settings *settings = daemon->settings;
	const struct guard_link_settings link = {
	    .loop = &daemon->loop,
	    .log = daemon->log,
	    .channel = settings->guard,
	    .memory = settings->memory,
	    .is_managed = settings->is_managed,
	    .argv = settings->argv,
	    .heartbeat = daemon->config.setup.timing.heartbeat,
	    .hooks = {.context = daemon,
	              .orphaned = events_writes,
	              .no_guard = no_guard_came,
	              .prolong = prolong,
	              .can_exit = can_exit,
	              .stay = stay,
	              .replaced = end_for_next_program},
	};

	return guard_link_open(&daemon->guard_link, &link, error);
}

/* Hands over every role and restarts, because the next daemon could not learn from an emptied run
 * directory what runs here. That costs no more than a move. */
static void run_directory_lost(void *context, const char *name)
{
	struct daemon *daemon = context;

	log_write(daemon->log, LEVEL_ERROR,
	          "%s/%s is gone: the run directory was emptied, and no command reaches this "
	          "daemon; handing over every role and restarting, which creates it again",
	          daemon->run_dir, name);
	(void)guard_link_restart(&daemon->guard_link);
	shutdown_now(&daemon->shutdown);
}

static enum code open_run_directory(struct daemon *daemon, struct error *error)
{
	const struct run_directory_settings settings = {
	    .loop = &daemon->loop,
	    .path = daemon->run_dir,
	    .context = daemon,
	    .lost = run_directory_lost,
	};

	return run_directory_open(&daemon->run_directory, &settings, error);
}

static enum code open_unfencer(struct daemon *daemon, struct error *error)
{
	const struct unfencer_settings settings = {
	    .config = &daemon->config,
	    .member = &daemon->member,
	    .leases = &daemon->leases,
	    .strays = &daemon->strays,
	    .run_dir = daemon->run_dir,
	    .fence = daemon->fencer.fence,
	    .log = daemon->log,
	    .loop = &daemon->loop,
	    .context = daemon,
	    .fitness = events_fitness,
	};

	return unfencer_open(&daemon->unfencer, &settings, error);
}

static enum code open_news(struct daemon *daemon, struct error *error)
{
	const struct matcher_settings matcher = {
	    .config = &daemon->config,
	    .member = &daemon->member,
	    .admission = &daemon->admission,
	    .bulletin = &daemon->bulletin,
	    .log = daemon->log,
	    .loop = &daemon->loop,
	    .context = daemon,
	    .raise = events_condition,
	};
	const struct hosts_settings hosts = {
	    .bulletin = &daemon->bulletin,
	    .config = &daemon->config,
	    .member = &daemon->member,
	    .log = daemon->log,
	    .context = daemon,
	    .fitness = events_fitness,
	};

	resource_reports_open(&daemon->resource_reports, &daemon->config, &daemon->bulletin);
	planned_init(&daemon->planned);
	daemon->mtu_prober = (struct mtu_prober){
	    .member = &daemon->member, .admission = &daemon->admission, .net = daemon->net};
	hosts_open(&daemon->hosts, &hosts);
	return matcher_open(&daemon->matcher, &matcher, error);
}

static enum code open_yield_record(struct daemon *daemon, struct error *)
{
	const struct yield_record_settings settings = {
	    .config = &daemon->config,
	    .member = &daemon->member,
	    .roles = daemon->roles,
	    .matcher = daemon->matcher,
	    .handover = daemon->handover,
	    .context = daemon,
	    .fitness = events_fitness,
	};

	yield_record_open(&daemon->yield_record, &settings, platform_now());
	return CODE_OK;
}

static enum code open_journal(struct daemon *daemon, struct error *error)
{
	const struct setup *setup = &daemon->config.setup;
	const struct journal_settings settings = {
	    .loop = &daemon->loop,
	    .log = daemon->log,
	    .state_dir = daemon->state_dir,
	    .member = setup->members[setup->self].name,
	    .incarnation = daemon->durable.incarnation,
	};

	return journal_open(&daemon->journal, &settings, error);
}

static enum code open_notifier(struct daemon *daemon, struct error *error)
{
	const struct notifier_settings settings = {
	    .loop = &daemon->loop,
	    .causes = &daemon->causes,
	    .config = &daemon->config,
	    .log = daemon->log,
	    .state_dir = daemon->state_dir,
	};

	return notifier_open(&daemon->notifier, &settings, error);
}

static void end_release(void *context, uint8_t role, uint64_t epoch)
{
	struct event event = {.kind = EVENT_RELEASED};

	event.as.resources.role = role;
	event.as.resources.epoch = epoch;
	events_step(context, event);
}

static enum code open_states(struct daemon *daemon, struct error *error)
{
	const struct states_settings settings = {.loop = &daemon->loop,
	                                         .config = &daemon->config,
	                                         .roles = daemon->roles,
	                                         .log = daemon->log,
	                                         .handover = daemon->handover,
	                                         .context = daemon,
	                                         .released = end_release};

	return states_open(&daemon->states, &settings, error);
}

static enum code open_self_check(struct daemon *daemon, struct error *error)
{
	const struct self_check_settings check = {
	    .config = &daemon->config,
	    .log = daemon->log,
	    .loop = &daemon->loop,
	    .argv = daemon->settings->argv,
	    .roles = daemon->roles,
	    .context = daemon,
	    .fitness = events_fitness,
	};
	const struct standby_settings standby = {.handover = daemon->handover,
	                                         .config = &daemon->config,
	                                         .member = &daemon->member,
	                                         .runner = daemon->runner,
	                                         .strays = &daemon->strays,
	                                         .log = daemon->log,
	                                         .run_dir = daemon->run_dir,
	                                         .loop = &daemon->loop,
	                                         .context = daemon,
	                                         .fitness = events_fitness};
	const enum code code = self_check_open(&daemon->self_check, &check, error);

	return code == CODE_OK ? standby_open(&daemon->standby, &standby, error) : code;
}

/* --- queries between members, and the passive witness */

static struct remote_peer find_peer(void *context, uint8_t member)
{
	const struct daemon *daemon = context;
	struct peer_view view;

	member_view_peer(&daemon->member, member, platform_now(), &view);
	return (struct remote_peer){.is_heard = view.heard,
	                            .is_leaving = view.leaving,
	                            .is_reachable = view.fresh,
	                            .is_expected = view.expected,
	                            .incarnation = view.incarnation};
}

static void send_datagram(void *context, uint8_t member, uint8_t path, const uint8_t *datagram,
                          size_t length)
{
	struct daemon *daemon = context;

	net_send_one(daemon->net, member, path, datagram, length);
}

/* Appends `text`, which cJSON has allocated, and frees it. */
static void add_text(struct buffer *out, char *text)
{
	if (text != NULL)
		buffer_add_bytes(out, text, strlen(text));
	cJSON_free(text);
}

static bool make_document(void *context, enum query_subject document, uint64_t before,
                          struct buffer *out)
{
	struct daemon *daemon = context;
	const struct status_sources sources = status_sources(context);
	cJSON *json = NULL;
	char *text;

	switch (document) {
	case QUERY_STATUS:
		json = status_json(&sources, platform_now());
		break;
	case QUERY_FACTS:
		json = facts_json(&sources, platform_now());
		break;
	case QUERY_CONFIG:
		json = daemon->file != NULL ? cJSON_Duplicate(daemon->file, true)
		                            : facts_config(sources.config);
		break;
	case QUERY_JOURNAL:
	case QUERY_SUMMARY:
		text = journal_tail_take(daemon->journal_tail, daemon->journal,
		                         (struct journal_part){before, document == QUERY_SUMMARY});
		if (text == NULL)
			return false;
		add_text(out, text);
		return true;
	case QUERY_CHECKED:
		if (!self_check_refresh(&daemon->self_check))
			return false;
		json = cJSON_CreateObject();
		break;
	case QUERY_CONNECTIONS:
		tickler_document(daemon->tickler, out);
		return true;
	}
	add_text(out, cJSON_PrintUnformatted(json));
	cJSON_Delete(json);
	return true;
}

static void answered(void *context, void *asker, const struct fetch_result *result)
{
	const struct daemon *daemon = context;

	if (result->document == QUERY_CONNECTIONS)
		tickler_receive(asker, result->member, result->text, result->length,
		                result->edition);
	else
		ask_done(&daemon->config, asker, result);
}

static uint64_t roles_up(void *context, uint8_t member)
{
	const struct daemon *daemon = context;
	uint64_t roles = 0;

	if (member != daemon->config.setup.self)
		return journal_roles_up(&daemon->member, member);
	for (uint8_t r = 0; r < daemon->config.setup.role_count; r++)
		if (daemon->member.roles[r].phase == PHASE_UP &&
		    member_may_act(&daemon->member, r, platform_now()))
			roles |= UINT64_C(1) << r;
	return roles;
}

static bool fetch_connections(void *context, uint8_t member, uint64_t known)
{
	struct daemon *daemon = context;

	return remote_poll(&daemon->remote, daemon->tickler, member, QUERY_CONNECTIONS, known,
	                   span_ms(TICKLE_FETCH_MS), &(struct error){0}) == CODE_OK;
}

static enum code open_tickler(struct daemon *daemon, struct error *error)
{
	const struct tickler_settings settings = {
	    .config = &daemon->config,
	    .log = daemon->log,
	    .handover = daemon->handover,
	    .loop = &daemon->loop,
	    .hooks = {.context = daemon, .roles_up = roles_up, .fetch = fetch_connections},
	};

	return tickler_open(&daemon->tickler, &settings, error);
}

static void witness_answered(void *context, uint64_t id, enum witness_answer answer,
                             const struct witness_votes *votes)
{
	struct event event = {.kind = EVENT_WITNESS};

	event.as.witness.id = id;
	event.as.witness.answer = answer;
	event.as.witness.votes = votes;
	events_step(context, event);
}

static enum code open_witness(struct daemon *daemon, struct error *error)
{
	const struct passive_witness_settings settings = {
	    .config = &daemon->config,
	    .secret = daemon->secret,
	    .log = daemon->log,
	    .state_dir = daemon->state_dir,
	    .loop = &daemon->loop,
	    .context = daemon,
	    .answered = witness_answered,
	    .tried = events_writes,
	};

	return passive_witness_open(&daemon->witness, &settings, error);
}

static enum code open_remote(struct daemon *daemon, struct error *error)
{
	const struct remote_settings settings = {
	    .config = &daemon->config,
	    .admission = &daemon->admission,
	    .loop = &daemon->loop,
	    .hooks = {.context = daemon,
	              .peer = find_peer,
	              .send = send_datagram,
	              .make = make_document,
	              .done = answered},
	};

	daemon->journal_tail = journal_tail_open(&daemon->loop, daemon->state_dir);
	if (daemon->journal_tail == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const enum code code = open_witness(daemon, error);
	return code == CODE_OK ? remote_open(&daemon->remote, &settings, error) : code;
}

static enum code open_rehearsals(struct daemon *daemon, struct error *error)
{
	return rehearsals_open(&daemon->rehearsals, &daemon->config.setup, &daemon->loop,
	                       daemon->log, daemon->state_dir, error);
}

static enum code open_suspension(struct daemon *daemon, struct error *error)
{
	return suspension_open(&daemon->suspension, &daemon->loop, daemon->log, daemon->state_dir,
	                       error);
}

/* --- strays */

static bool is_silent(void *context, uint8_t role)
{
	const struct daemon *daemon = context;

	return gatekeeper_silences(&daemon->self_fencing.gatekeeper, role);
}

static bool has_orphan(void *context, uint8_t resource)
{
	const struct daemon *daemon = context;

	return daemon->runner != NULL && runner_has_orphan(daemon->runner, resource);
}

static void strays_changed(void *context, bool is_any)
{
	struct event event = {.kind = EVENT_STRAY};

	event.as.is_stray = is_any;
	events_step(context, event);
}

static void record_stray(void *context, uint8_t role, uint8_t resource, bool runs, const char *text)
{
	const struct daemon *daemon = context;
	const struct resource_change change = {.kind = runs ? CHANGE_STRAY : CHANGE_STRAY_GONE,
	                                       .role = role,
	                                       .resource = daemon->config.resources[resource].name,
	                                       .text = text};

	if (runs)
		handover_put(daemon->handover, HANDOVER_RUNNING_STRAYS, change.resource, "", 1);
	else
		handover_remove(daemon->handover, HANDOVER_RUNNING_STRAYS, change.resource);
	journal_resource(daemon->journal, &daemon->config, &change);
	notifier_send_stray(daemon->notifier,
	                    &(struct stray_notice){role, change.resource, runs, text});
}

static enum code open_strays(struct daemon *daemon, struct error *error)
{
	const struct strays_settings settings = {
	    .config = &daemon->config,
	    .leases = &daemon->leases,
	    .log = daemon->log,
	    .loop = &daemon->loop,
	    .unadopted = daemon->unadopted.code != CODE_OK ? daemon->unadopted.text : NULL,
	    .hooks = {.context = daemon,
	              .is_silent = is_silent,
	              .has_orphan = has_orphan,
	              .changed = strays_changed,
	              .record = record_stray},
	};

	for (uint8_t i = 0; i < daemon->config.resource_count; i++)
		handover_remove(daemon->handover, HANDOVER_RUNNING_STRAYS,
		                daemon->config.resources[i].name);
	return strays_open(&daemon->strays, &settings, error);
}

/* --- the order of opening and closing */

enum code wiring_open(struct daemon *daemon, enum wiring_phase phase, struct error *error)
{
	static const struct {
		enum wiring_phase phase;
		enum code (*open)(struct daemon *daemon, struct error *error);
	} parts[] = {
	    {BEFORE_MEMBER, open_shutdown},
	    {BEFORE_MEMBER, events_open},
	    {BEFORE_MEMBER, open_guard_link},
	    {BEFORE_RUNNER, open_recorder},
	    {BEFORE_RUNNER, open_journal},
	    {BEFORE_RUNNER, effects_open_causes},
	    {BEFORE_RUNNER, events_open_self_fencing},
	    {BEFORE_RUNNER, open_strays},
	    {BEFORE_RUNNER, events_open_net},
	    {BEFORE_RUNNER, events_open_fencer},
	    {BEFORE_RUNNER, open_unfencer},
	    {BEFORE_RUNNER, events_open_copies},
	    {AFTER_RUNNER, open_news},
	    {AFTER_RUNNER, open_yield_record},
	    {AFTER_RUNNER, open_notifier},
	    {AFTER_RUNNER, open_states},
	    {AFTER_RUNNER, open_self_check},
	    {AFTER_RUNNER, watches_open_disks},
	    {AFTER_RUNNER, watches_open_networks},
	    {AFTER_RUNNER, open_rehearsals},
	    {AFTER_RUNNER, open_suspension},
	    {AFTER_RUNNER, open_remote},
	    {AFTER_RUNNER, open_tickler},
	    {AFTER_RUNNER, open_control},
	    /* must follow every part that creates a file in the run directory */
	    {AFTER_RUNNER, open_run_directory},
	    {AFTER_RUNNER, events_open_renewer},
	};
	enum code code = CODE_OK;

	for (size_t i = 0; code == CODE_OK && i < sizeof parts / sizeof *parts; i++)
		if (parts[i].phase == phase)
			code = parts[i].open(daemon, error);
	return code;
}

static void one_closed(void *)
{
}

/* Runs the event loop until all handles are closed; a late signal may stop the loop before that. */
static void finish_closing(struct daemon *daemon)
{
	while (uv_run(&daemon->loop, UV_RUN_DEFAULT) != 0)
		;
}

void wiring_close(struct daemon *daemon)
{
	renewer_close(daemon->renewer);
	daemon->renewer = NULL;
	if (daemon->control != NULL)
		control_close(daemon->control, one_closed, NULL);
	if (daemon->readers != NULL)
		control_close(daemon->readers, one_closed, NULL);
	dispatcher_close(&daemon->dispatcher);
	remote_close(&daemon->remote);
	tickler_close(daemon->tickler);
	daemon->tickler = NULL;
	passive_witness_close(daemon->witness);
	daemon->witness = NULL;
	journal_tail_close(daemon->journal_tail);
	unfencer_close(daemon->unfencer);
	daemon->unfencer = NULL;
	fencer_close(&daemon->fencer);
	notifier_close(daemon->notifier);
	states_close(daemon->states);
	daemon->states = NULL;
	journal_close(daemon->journal);
	suspension_close(&daemon->suspension);
	rehearsals_close(&daemon->rehearsals);
	self_check_close(&daemon->self_check);
	disk_watcher_close(daemon->disks);
	daemon->disks = NULL;
	standby_close(daemon->standby);
	daemon->standby = NULL;
	watches_close_networks(daemon);
	matcher_close(daemon->matcher);
	daemon->matcher = NULL;
	if (daemon->runner != NULL)
		runner_close(daemon->runner, one_closed, NULL);
	copies_close(daemon->copies);
	daemon->copies = NULL;
	if (daemon->net != NULL)
		net_close(daemon->net, one_closed, NULL);
	if (daemon->store != NULL)
		store_close(daemon->store, one_closed, NULL);
	recorder_close(daemon->recorder);
	daemon->recorder = NULL;
	run_directory_close(&daemon->run_directory);
	sweeper_close(&daemon->sweeper);
	strays_close(&daemon->strays);
	refused_log_close(&daemon->refused_log);
	realtime_close(&daemon->realtime);
	self_fencing_close(&daemon->self_fencing);
	guard_link_close(&daemon->guard_link);
	shutdown_close(&daemon->shutdown);
	events_close(daemon);
	handover_flush(daemon->handover);
	finish_closing(daemon);
	if (!daemon->guard_link.is_replacing)
		handover_clear(daemon->handover, HANDOVER_OBSERVATIONS);
	handover_close(daemon->handover);
	finish_closing(daemon);
	bulletin_close(&daemon->bulletin);
	(void)uv_loop_close(&daemon->loop);
}

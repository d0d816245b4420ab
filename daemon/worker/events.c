/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Turns callbacks of the event loop into events for the member, and wakes the member at its
 * deadline. The loop's clock only wakes the loop; the member's time is read from the lease clock
 * right before each step.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/replicated.h"
#include "daemon/enforce/gatekeeper.h"
#include "daemon/journal/events.h"
#include "daemon/platform/platform.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/worker/root.h"
#include "proto/policy/disk_health.h"
#include "proto/state/disarm.h"

/* Exits because an invariant is broken. No effect of the step is applied, and the next worker
 * continues from the state that was kept before the step. If that worker fails too, the guard
 * releases everything. */
[[noreturn]] static void end_broken(struct daemon *daemon, enum event_kind kind, const char *rule)
{
	log_write(daemon->log, LEVEL_ERROR,
	          "internal error: event %d broke the invariant \"%s\": exiting before any effect "
	          "of this step; please report this with the lines before it",
	          (int)kind, rule);
	recorder_finish(daemon->recorder);
	log_close(daemon->log); /* flushes the remaining log lines */
	abort();
}

/* Returns whether the step has no effect outside this process, so that the ledger, the guard and
 * the kernel need no update. */
static bool stays_inside(const struct daemon *daemon, enum event_kind kind)
{
	if (!member_only_heard(&daemon->member, kind, &daemon->effects) || daemon->owes_pages)
		return false;
	for (uint8_t r = 0; r < daemon->config.setup.role_count; r++)
		if (member_lease_end(&daemon->member, r).ns != daemon->leases.end[r].ns ||
		    member_release_limit(&daemon->member, r).ns != daemon->leases.release[r].ns)
			return false;
	return true;
}

static void enforce(struct daemon *daemon)
{
	leases_read(&daemon->leases, &daemon->member, daemon->config.setup.role_count);
	daemon->is_publishing = true;
	self_fencing_update(&daemon->self_fencing);
	daemon->is_publishing = false;
	strays_update(&daemon->strays);
}

void events_demand(struct daemon *daemon)
{
	const struct member *m = &daemon->member;
	struct role_demand demand = {0};

	if (!daemon->has_everywhere || is_closing(daemon))
		return;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if (m->roles[r].record.wanted == WANTED_STARTED && !m->setup->roles[r].retired)
			demand.started |= UINT64_C(1) << r;
		demand.claimed |= (uint64_t)leases_has_claim(&daemon->leases, r) << r;
		for (uint8_t p = 0; p < m->setup->member_count; p++)
			if (m->peers[p].link == PEER_UP &&
			    m->peers[p].roles[r].report.claim == CLAIM_HOLDING)
				demand.elsewhere |= UINT64_C(1) << r;
	}
	runner_demand(daemon->runner, demand);
}

static void decide(struct daemon *daemon, struct event *event, struct effects *effects)
{
	event->behind = platform_behind();
	event->minute = daemon->needs_minute ? platform_minute() : 0;
	event->now = platform_now();
	member_step(&daemon->member, event, effects);
	recorder_step(daemon->recorder, event, effects);
	if (effects->broken != NULL)
		end_broken(daemon, event->kind, effects->broken);
	causes_step(&daemon->causes, event, effects);
}

static void apply(struct daemon *daemon)
{
	journal_set_planned(daemon->journal, &daemon->config.setup,
	                    planned_update(&daemon->planned, &daemon->causes));
	standby_update(daemon->standby);
	effects_apply(daemon);
}

void events_step(struct daemon *daemon, struct event event)
{
	assert(!daemon->stepping);
	daemon->stepping = true;
	decide(daemon, &event, &daemon->effects);
	if (!stays_inside(daemon, event.kind))
		enforce(daemon);
	if (!renewer_append(daemon->renewer, &daemon->effects))
		apply(daemon);
	else
		while (renewer_take(daemon->renewer, &daemon->effects))
			apply(daemon);
	/* Until the timer first fires, steps are late because this worker is starting. */
	if (daemon->rang.ns != INSTANT_PAST.ns)
		reannounce_late(&daemon->reannounce, event.now, daemon->effects.hints.late);
	if (!is_closing(daemon))
		reannounce_update(&daemon->reannounce, &daemon->effects.hints, daemon->runner);
	events_demand(daemon);
	copies_update(daemon->copies);
	retire_update(&daemon->retire);
	unfencer_update(daemon->unfencer);
	realtime_update(&daemon->realtime, &daemon->leases);
	daemon->stepping = false;
	followers_after_step(&daemon->dispatcher.followers,
	                     is_closing(daemon) ? NULL : daemon->runner);
	if (!is_closing(daemon))
		waiters_after_step(&daemon->dispatcher.waiters);
}

/* --- the renewer */

static bool renewer_may_step(void *context)
{
	const struct daemon *daemon = context;

	return !daemon->is_publishing &&
	       (!daemon->stepping ||
	        renewer_may_delay(daemon->effects.items, daemon->effects.count));
}

static void renewer_step(void *context, struct event event, struct effects *effects)
{
	decide(context, &event, effects);
	enforce(context);
}

enum code events_open_renewer(struct daemon *daemon, struct error *error)
{
	const struct renewer_settings settings = {
	    .member = &daemon->member,
	    .admission = &daemon->admission,
	    .net = daemon->net,
	    .recorder = daemon->recorder,
	    .log = daemon->log,
	    .context = daemon,
	    .may_step = renewer_may_step,
	    .step = renewer_step,
	    .send = effects_send_bare,
	};

	return renewer_open(&daemon->renewer, &settings, error);
}

/* --- the network */

static void hear_page(struct daemon *daemon, const struct message *message)
{
	const uint8_t sender = message->arrival.source;
	const struct instant now = message->arrival.at;
	const uint64_t roles_up = journal_roles_up(&daemon->member, sender);
	const uint64_t interrupted =
	    resource_reports_interrupted(&daemon->resource_reports, roles_up, sender, now);
	struct event event = {.kind = EVENT_HEARTBEAT};

	event.as.heartbeat.page = &daemon->page;
	event.as.heartbeat.sender = sender;
	event.as.heartbeat.path = message->arrival.path;
	event.as.heartbeat.is_translated = message->is_translated;
	event.as.heartbeat.is_renewal = message->bytes[0] == MESSAGE_RENEWAL;
	if (daemon->page.stamp.incarnation >
	    member_heard(&daemon->member)[sender].newest.incarnation)
		journal_restart(daemon->journal, &daemon->member, sender, daemon->page.abstaining);
	if ((bulletin_hear(&daemon->bulletin, &daemon->page, sender, now) >> POSTING_MATCH & 1) !=
	    0)
		matcher_wake(daemon->matcher);
	client_watch_hear(daemon->client_watch, &daemon->page, sender, now);
	recorder_hear(daemon->recorder, message->body.bytes, message->body.length);
	events_step(daemon, event);
	journal_heartbeat(daemon->journal, &daemon->member, sender, roles_up, interrupted);
}

static void hear_twin(struct daemon *daemon, struct arrival arrival)
{
	struct event event = {.kind = EVENT_TWIN};

	event.as.twin.stamp = daemon->page.stamp;
	event.as.twin.sender = arrival.source;
	event.as.twin.path = arrival.path;
	events_step(daemon, event);
}

static void received(void *context, struct arrival arrival, const uint8_t *bytes, size_t length)
{
	struct daemon *daemon = context;
	const uint64_t turns = renewer_turns(daemon->renewer);
	struct message message;
	struct error error;

	if (admission_open(&daemon->admission, bytes, length, arrival, &message) != REFUSAL_NONE)
		return;
	remote_receive(&daemon->remote, &message);
	copies_receive(daemon->copies, &message);
	daemon->admission.cluster_id = member_cluster_id(&daemon->member);
	mtu_prober_receive(&daemon->mtu_prober, &message);
	/* If the renewer has run meanwhile, it may have admitted a different statement from the one
	 * that this renewal continues. The rest of the datagram then counts as lost. */
	while (admission_has_page(&message) && renewer_turns(daemon->renewer) == turns) {
		const enum refusal refusal =
		    admission_next_page(&daemon->admission, &message, member_heard(&daemon->member),
		                        &daemon->page, &error);

		daemon->has_more_pages = admission_has_page(&message);
		if (refusal == REFUSAL_NONE)
			hear_page(daemon, &message);
		else if (refusal == REFUSAL_TWIN)
			hear_twin(daemon, message.arrival);
		else if (refusal == REFUSAL_MALFORMED)
			refused_log_malformed(&daemon->refused_log, error.text);
	}
	daemon->has_more_pages = false;
}

enum code events_open_net(struct daemon *daemon, struct error *error)
{
	const struct net_hooks hooks = {.context = daemon,
	                                .received = received,
	                                .admission = &daemon->admission,
	                                .guard = daemon->guard_link.settings.channel,
	                                .log = daemon->log};

	return net_open(&daemon->net, &daemon->loop, &daemon->config, &hooks, error);
}

/* --- the state file */

static void written(void *context, uint64_t write_seq)
{
	struct event event = {.kind = EVENT_PERSISTED};

	event.as.write_seq = write_seq;
	events_step(context, event);
}

void events_writes(void *context)
{
	struct daemon *daemon = context;
	struct event event = {.kind = EVENT_WRITES};

	event.as.writes.disk_fails = store_trouble(daemon->store) != NULL;
	event.as.writes.witness_fails = passive_witness_refuses(daemon->witness);
	event.as.writes.lacks_guard = daemon->guard_link.is_orphan;
	events_step(daemon, event);
}

static void store_in_trouble(void *context, const struct error *error)
{
	struct daemon *daemon = context;

	if (error != NULL)
		log_write(daemon->log, LEVEL_ERROR,
		          "state file: %s; retrying every second; until then this member grants no "
		          "votes and acquires no roles that have to be stored first",
		          error->text);
	else
		log_write(daemon->log, LEVEL_INFO, "state file: writable again");
	events_writes(daemon);
}

struct store_hooks events_store_hooks(struct daemon *daemon)
{
	return (struct store_hooks){
	    .context = daemon, .written = written, .trouble = store_in_trouble};
}

/* --- self-fencing */

static void watchdog_works(void *context, bool works)
{
	events_step(context, (struct event){.kind = EVENT_WATCHDOG, .as.has_watchdog = works});
}

static void release_needed(void *context, uint8_t role, struct span release)
{
	events_step(context, (struct event){.kind = EVENT_RELEASE, .as.release = {role, release}});
}

void events_gates(void *context)
{
	struct self_fencing *layers = &((struct daemon *)context)->self_fencing;
	struct event event = {.kind = EVENT_GATES};

	if (!gated_roles_recheck(&layers->gated_roles, &layers->gatekeeper))
		return;
	event.as.gates = layers->gated_roles.silenced;
	events_step(context, event);
}

static void wake_guard(void *context)
{
	struct daemon *daemon = context;

	guard_link_wake_guard(&daemon->guard_link);
}

static void limit_addresses(void *context, uint8_t role, struct lifetime_lease lease)
{
	struct daemon *daemon = context;

	runner_lease(daemon->runner, role, lease);
}

static void list_up(void *context, uint8_t role, char *out, size_t size)
{
	const struct daemon *daemon = context;

	runner_list_up(daemon->runner, role, out, size);
}

static void kill_again(void *context, uint8_t role)
{
	struct daemon *daemon = context;

	runner_release(daemon->runner, role, daemon->roles[role].epoch, true,
	               daemon->leases.release[role]);
}

enum code events_open_self_fencing(struct daemon *daemon, struct error *error)
{
	const struct layer_settings settings = {
	    .config = &daemon->config,
	    .member = &daemon->member,
	    .leases = &daemon->leases,
	    .memory = daemon->self_fencing.memory,
	    .log = daemon->log,
	    .loop = &daemon->loop,
	    .state_dir = daemon->state_dir,
	    .run_dir = daemon->run_dir,
	    .context = daemon,
	    .fitness = events_fitness,
	    .watchdog_works = watchdog_works,
	    .release_needed = release_needed,
	    .gate_checked = events_gates,
	    .wake_guard = wake_guard,
	    .limit_addresses = limit_addresses,
	    .list_up = list_up,
	    .kill_again = kill_again,
	};

	return self_fencing_open(&daemon->self_fencing, &settings, error);
}

/* --- fencing */

static void fenced(void *context, uint8_t member, uint32_t incarnation, bool is_off)
{
	struct event event = {.kind = EVENT_FENCED};

	event.as.fenced.member = member;
	event.as.fenced.incarnation = incarnation;
	event.as.fenced.is_off = is_off;
	events_step(context, event);
}

static void power_known(void *context, uint8_t member, uint32_t number, enum power power)
{
	struct event event = {.kind = EVENT_STATUS};

	event.as.status.member = member;
	event.as.status.number = number;
	event.as.status.power = power;
	events_step(context, event);
}

enum code events_open_fencer(struct daemon *daemon, struct error *error)
{
	const struct fencer_settings settings = {
	    .config = &daemon->config,
	    .log = daemon->log,
	    .loop = &daemon->loop,
	    .state_dir = daemon->state_dir,
	    .context = daemon,
	    .ended = fenced,
	    .answered = power_known,
	};

	return fencer_open(&daemon->fencer, &settings, error);
}

/* --- conditions */

static void report_fitness(struct daemon *daemon, uint8_t role)
{
	const enum condition_effect effect = host_role_effect(&daemon->roles[role]);

	events_step(daemon, (struct event){.kind = EVENT_FITNESS, .as.fitness = {role, effect}});
}

void events_condition(void *context, uint8_t role, const struct condition *condition)
{
	if (conditions_store(context, role, condition))
		report_fitness(context, role);
}

void events_fitness(void *context, uint8_t role, enum condition_code code, const char *why)
{
	const struct condition condition = condition_make(code, why);

	events_condition(context, role, &condition);
}

/* --- time */

static void wake_up(void *context)
{
	struct daemon *daemon = context;
	const struct event event = {.kind = EVENT_DEADLINE};

	/* Signal that the loop is alive: a release of many resources takes long, and must not look
	 * like a hang. */
	self_fencing_turn(&daemon->self_fencing);
	daemon->rang = platform_now();
	events_step(daemon, event);
}

/* Runs right before the event loop sleeps, and sets the timer to the current deadline. After the
 * timer has fired, its deadline must move forward, or the loop would spin. */
static void arm_deadline(uv_prepare_t *prepare)
{
	struct daemon *daemon = prepare->data;

	hosts_turn(&daemon->hosts, platform_now());
	yield_record_turn(&daemon->yield_record, platform_now());
	standby_report(daemon->standby);
	slow_stops_turn(&daemon->self_fencing.slow_stops);
	for (uint8_t r = 0; r < daemon->config.setup.role_count; r++)
		if (conditions_weigh(daemon, r))
			report_fitness(daemon, r);
	client_watch_turn(daemon->client_watch, platform_now());
	effects_send(daemon);
	effects_prepare(daemon);
	effects_observe(daemon);
	if (daemon->states != NULL && !runner_has_pending(daemon->runner))
		states_update(daemon->states, daemon->shutdown.stage != LEAVE_NOT);
	self_fencing_turn(&daemon->self_fencing);
	struct instant due = instant_earlier(member_deadline(&daemon->member),
	                                     self_fencing_deadline(&daemon->self_fencing));
	if (!instant_before(daemon->rang, due))
		due = instant_plus(daemon->rang, span_ms(1));
	wakeup_set(daemon->wakeup, renewer_schedule(daemon->renewer, due));
	effects_wake_writers(daemon, false);
}

/* Returns whether a role has a failback window. Nothing else needs the local time, which is slow to
 * read. */
static bool needs_minute(const struct setup *setup)
{
	for (uint8_t r = 0; r < setup->role_count; r++)
		if (setup->roles[r].failback_from != setup->roles[r].failback_to)
			return true;
	return false;
}

enum code events_open(struct daemon *daemon, struct error *error)
{
	const struct reannounce_settings reannounce = {
	    .setup = &daemon->config.setup, .member = &daemon->member, .log = daemon->log};

	reannounce_init(&daemon->reannounce, &reannounce);
	daemon->rang = INSTANT_PAST;
	daemon->needs_minute = needs_minute(&daemon->config.setup);
	(void)uv_prepare_init(&daemon->loop, &daemon->prepare);
	(void)uv_timer_init(&daemon->loop, &daemon->writers.timer);
	daemon->prepare.data = daemon->writers.timer.data = daemon;
	(void)uv_prepare_start(&daemon->prepare, arm_deadline);
	return wakeup_open(&daemon->wakeup, &daemon->loop, wake_up, daemon, error);
}

void events_close(struct daemon *daemon)
{
	wakeup_close(daemon->wakeup);
	daemon->wakeup = NULL;
	if (daemon->prepare.data == NULL) /* events_open was never called */
		return;
	uv_close((uv_handle_t *)&daemon->prepare, NULL);
	uv_close((uv_handle_t *)&daemon->writers.timer, NULL);
}

/* --- resources */

static void resources_step(struct daemon *daemon, enum event_kind kind, uint8_t role,
                           uint64_t epoch)
{
	struct event event = {.kind = kind};

	event.as.resources.role = role;
	event.as.resources.epoch = epoch;
	events_step(daemon, event);
}

/* Returns whether a maintenance covers the whole role. A resource in maintenance may fail to
 * restart, or lose its carrier. Its maintenance then extends to the role, which would otherwise
 * move because of that resource. */
static bool covers_role(const struct daemon *daemon, uint8_t role, uint8_t scope)
{
	struct resource_view view;

	if (scope == MAINTENANCE_ROLE)
		return true;
	runner_view(daemon->runner, daemon->config.roles[role].resources[scope], &view);
	return ((view.state == RESOURCE_FAILED && !view.is_left_alone) || view.is_unfit) &&
	       config_is_critical(&daemon->config, role, scope);
}

static struct event maintenance_of(const struct daemon *daemon, uint8_t role)
{
	struct event event = {.kind = EVENT_MAINTENANCE};

	event.as.maintenance.role = role;
	event.as.maintenance.epoch = daemon->roles[role].epoch;
	for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++) {
		const struct instant until = runner_maintenance(daemon->runner, role, scope)->until;

		if (until.ns == INSTANT_PAST.ns)
			continue;
		if (covers_role(daemon, role, scope)) {
			event.as.maintenance.what = MAINTAINED_ROLE;
			event.as.maintenance.until = until;
		} else if (event.as.maintenance.what == MAINTAINED_NOTHING) {
			event.as.maintenance.what = MAINTAINED_RESOURCES;
		}
	}
	return event;
}

static void maintenance(void *context, uint8_t role)
{
	events_step(context, maintenance_of(context, role));
}

static void refresh_maintenance(struct daemon *daemon, uint8_t role)
{
	if (maintenance_of(daemon, role).as.maintenance.what != MAINTAINED_NOTHING)
		maintenance(daemon, role);
}

void events_resume_maintenance(struct daemon *daemon)
{
	for (uint8_t r = 0; r < daemon->config.setup.role_count; r++)
		refresh_maintenance(daemon, r);
}

static void started(void *context, uint8_t role, uint64_t epoch)
{
	struct daemon *daemon = context;

	daemon->roles[role].failure[0] = '\0';
	daemon->roles[role].is_up = true;
	unfencer_started(daemon->unfencer, role);
	tickler_started(daemon->tickler, role);
	disk_watcher_started(daemon->disks, role);
	resources_step(daemon, EVENT_STARTED, role, epoch);
	refresh_maintenance(daemon, role);
}

static void dropped(void *context, uint8_t role, uint64_t epoch)
{
	resources_step(context, EVENT_DROPPED, role, epoch);
}

static void released(void *context, uint8_t role, uint64_t epoch)
{
	struct daemon *daemon = context;
	const bool may_wait = daemon->roles[role].is_up && daemon->shutdown.stage == LEAVE_NOT &&
	                      !runner_was_forced(daemon->runner, role);

	if (daemon->roles[role].epoch == epoch)
		daemon->roles[role].active = daemon->roles[role].is_up = false;
	/* A load balancer's check must fail here before it can pass on the next owner. */
	watchers_flush(&daemon->dispatcher.watchers);
	if (!states_hold_release(daemon->states, role, epoch, may_wait))
		resources_step(daemon, EVENT_RELEASED, role, epoch);
}

static void stop_failed(void *context, uint8_t role, uint64_t epoch)
{
	resources_step(context, EVENT_STOP_FAILED, role, epoch);
}

static void stopped(void *context, uint8_t role, slot_set slots)
{
	struct daemon *daemon = context;

	strays_set_stopped(&daemon->strays, role, slots);
	standby_update(daemon->standby);
}

static void failed(void *context, uint8_t role, uint64_t epoch, const char *why)
{
	struct daemon *daemon = context;

	(void)snprintf(daemon->roles[role].failure, HOST_ROLE_WHY_BYTES, "%s", why);
	activity_explain_failure(&daemon->activities.roles[role], why);
	log_write(daemon->log, LEVEL_ERROR, "%s: cannot run here: %s",
	          daemon->config.setup.roles[role].name, why);
	refresh_maintenance(daemon, role);
	resources_step(daemon, EVENT_FAILED, role, epoch);
}

static void answered(void *context, uint8_t role, enum verdict verdict)
{
	struct event event = {.kind = EVENT_RESTARTED};

	event.as.restarted.role = role;
	event.as.restarted.verdict = verdict;
	events_step(context, event);
}

static void restarted(void *context, uint8_t role, const char *problem)
{
	const struct daemon *daemon = context;

	if (problem != NULL)
		log_write(daemon->log, LEVEL_WARNING, "%s: the restart of the role has failed: %s",
		          daemon->config.setup.roles[role].name, problem);
	answered(context, role, problem == NULL ? VERDICT_ACCEPTED : VERDICT_FAILED);
}

static void proven(void *context, uint8_t role, uint64_t epoch, struct instant at)
{
	struct event event = {.kind = EVENT_WORKS};

	event.as.resources.role = role;
	event.as.resources.epoch = epoch;
	event.as.resources.at = at;
	events_step(context, event);
}

static void stuck(void *context, uint8_t role)
{
	struct daemon *daemon = context;

	escalator_stuck(&daemon->self_fencing.escalator, role);
}

static bool abandons(void *context, uint8_t role)
{
	const struct daemon *daemon = context;

	return disk_health_abandons(&daemon->member, role,
	                            disk_watcher_is_private(daemon->disks, role));
}

static void fitness(void *context, uint8_t role, bool fit, const char *why)
{
	const struct daemon *daemon = context;
	struct condition condition = condition_make(CONDITION_RESOURCE, fit ? NULL : why);

	if (!fit)
		refresh_maintenance(context, role);
	if (daemon->runner != NULL && runner_only_follows(daemon->runner, role))
		condition.effect = BARS_AS_FOLLOWER;
	events_condition(context, role, &condition);
	if (fit)
		refresh_maintenance(context, role);
}

static void penalty(void *context, uint8_t role, uint16_t sum, const char *why,
                    struct penalty_waits waits)
{
	struct daemon *daemon = context;
	const struct condition condition = condition_make(CONDITION_PENALTY, why);
	const uint16_t before = daemon->member.roles[role].penalty;

	daemon->roles[role].penalty = sum;
	(void)host_role_set(&daemon->roles[role], &condition);
	const char *known = host_role_text(&daemon->roles[role], CONDITION_PENALTY);

	events_step(daemon,
	            (struct event){.kind = EVENT_PENALTY, .as.penalty = {role, sum, known, waits}});
	effects_note_penalty(daemon, role, before);
}

static void changed(void *context, const struct resource_change *change)
{
	const struct daemon *daemon = context;
	struct resource_change known = *change;

	/* Only the member knows of a maintenance of the whole cluster. */
	known.is_maintained |= disarm_is_on(&daemon->member, platform_now());
	journal_resource(daemon->journal, &daemon->config, &known);
	if (!is_closing(daemon))
		cause_log_resource(&daemon->cause_log, &known);
}

static bool may_act(void *context, uint8_t role)
{
	const struct daemon *daemon = context;

	return member_may_act(&daemon->member, role, platform_now()) &&
	       self_fencing_allow(&daemon->self_fencing, role) &&
	       unfencer_allows(daemon->unfencer, role);
}

static bool needs_reset(void *context, const struct config_resource *resource, struct span stop)
{
	return slow_stops_learn(&((struct daemon *)context)->self_fencing.slow_stops, resource,
	                        stop);
}

static bool silence(void *context, const char *resource, uint8_t role,
                    const struct gate_processes *processes)
{
	struct daemon *daemon = context;
	const uint64_t roles =
	    role < ROLES_MAX ? UINT64_C(1) << role : slots_of_resource(&daemon->config, resource);

	return gatekeeper_guard_processes(&daemon->self_fencing.gatekeeper, roles, processes);
}

static void network_changed(void *context, const struct network_change *change)
{
	struct daemon *daemon = context;

	gatekeeper_hear(&daemon->self_fencing.gatekeeper, change);
	strays_hear(&daemon->strays, change);
}

struct runner_callbacks events_runner_hooks(struct daemon *daemon)
{
	return (struct runner_callbacks){
	    .context = daemon,
	    .started = started,
	    .dropped = dropped,
	    .released = released,
	    .stop_failed = stop_failed,
	    .stopped = stopped,
	    .failed = failed,
	    .fitness = fitness,
	    .penalty = penalty,
	    .proven = proven,
	    .restarted = restarted,
	    .answered = answered,
	    .maintenance = maintenance,
	    .stuck = stuck,
	    .may_act = may_act,
	    .abandons = abandons,
	    .changed = changed,
	    .needs_reset = needs_reset,
	    .silence = silence,
	    .network = network_changed,
	};
}

/* --- replicated data */

static void copy_heard(void *context, uint8_t role, const struct copy_status *status)
{
	events_step(context, (struct event){.kind = EVENT_COPY, .as.copy = {role, status}});
}

static bool is_copy_maintained(void *context, uint8_t role)
{
	const struct daemon *daemon = context;
	const struct config_role *of = &daemon->config.roles[role];
	const uint8_t *at =
	    memchr(of->resources, replicated_of(&daemon->config, role), of->resource_count);
	const struct instant until = instant_later(
	    runner_maintenance(daemon->runner, role, MAINTENANCE_ROLE)->until,
	    runner_maintenance(daemon->runner, role, (uint8_t)(at - of->resources))->until);

	return until.ns != INSTANT_PAST.ns;
}

enum code events_open_copies(struct daemon *daemon, struct error *error)
{
	const struct copies_settings settings = {
	    .config = &daemon->config,
	    .member = &daemon->member,
	    .loop = &daemon->loop,
	    .log = daemon->log,
	    .run_dir = daemon->run_dir,
	    .state_dir = daemon->state_dir,
	    .net = daemon->net,
	    .admission = &daemon->admission,
	    .replicated = &replicated_ops,
	    .hooks = {daemon, copy_heard, is_copy_maintained, changed, events_fitness,
	              conditions_learn_disks},
	};

	return copies_open(&daemon->copies, &settings, error);
}

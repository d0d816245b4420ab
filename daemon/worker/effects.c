/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Applies the member's effects. The member allows any order within a step; this one minimizes the
 * outage: resources, then the disk, then datagrams, then the log.
 */
#include "daemon/worker/root.h"

#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/journal/events.h"
#include "daemon/notify/notice.h"
#include "daemon/platform/child.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/status/progress.h"
#include "daemon/status/status.h"
#include "proto/explain/forecast.h"
#include "proto/wire/statement.h"

/* The approximate duration of a handover. The journal waits this long, or until the role has
 * started here, so that one write and one sync cover the whole handover. */
enum { HAND_OVER_MS = 3 };
/* A prepared start is kept for `release` plus this long, to cover the vote and the start of earlier
 * resources. */
enum { EXPECTED_FOR_MS = 5000 };

static const char *find_detail(const void *context, uint8_t role, enum cause_code code)
{
	const struct host_role *known = &((const struct daemon *)context)->roles[role];

	if (code == CAUSE_FAILED)
		return known->failure;
	if (code == CAUSE_DISK)
		return host_role_text(known, CONDITION_DISK_SICK);
	return code == CAUSE_PENALTY ? host_role_text(known, CONDITION_PENALTY)
	                             : host_role_bar(known, 0);
}

enum code effects_open_causes(struct daemon *daemon, struct error *)
{
	struct shared_memory *memory = daemon->self_fencing.memory;
	const enum last_exit last_exit =
	    memory != nullptr && atomic_load(&memory->worker_task) == WORKER_HANDS_OVER
		? EXIT_WAS_CRASH_LOOP
		: journal_last_exit(daemon->journal, daemon->config.watchdog_device);

	causes_init(&daemon->causes, &daemon->member,
	            (struct cause_host){last_exit, daemon, find_detail});
	daemon->cause_log = (struct cause_log){&daemon->causes, daemon->journal, daemon->handover};
	cause_log_restore(&daemon->cause_log, daemon->state_dir);
	return CODE_OK;
}

static void explain(struct daemon *daemon, const struct effect *effect)
{
	const struct setup *setup = &daemon->config.setup;
	const uint8_t previous = effect->as.resources.previous;
	const char *owner = previous == NO_MEMBER ? "" : setup->members[previous].name;

	runner_explain(daemon->runner, effect->as.resources.role, effect->as.resources.cause,
	               owner);
	notifier_explain(daemon->notifier, effect->as.resources.role, effect->as.resources.cause,
	                 owner);
}

static void apply_start(struct daemon *daemon, const struct effect *effect)
{
	struct host_role *role = &daemon->roles[effect->as.resources.role];

	role->active = true;
	role->epoch = effect->as.resources.epoch;
	if (strcmp(effect->as.resources.cause, "takeover") == 0) {
		role->takeover.has_happened = true;
		role->takeover.from = effect->as.resources.previous;
		role->takeover.at = platform_now();
	}
	daemon->writers.has_started = true;
	explain(daemon, effect);
	unfencer_require(daemon->unfencer, effect->as.resources.role);
	runner_start(daemon->runner, effect->as.resources.role, effect->as.resources.epoch);
}

static void apply_release(struct daemon *daemon, const struct effect *effect)
{
	struct host_role *role = &daemon->roles[effect->as.resources.role];

	role->active = true;
	role->epoch = effect->as.resources.epoch;
	explain(daemon, effect);
	runner_release(daemon->runner, effect->as.resources.role, effect->as.resources.epoch,
	               effect->as.resources.forced, effect->as.resources.limit);
}

static void apply_restart(struct daemon *daemon, const struct effect *effect)
{
	runner_command(daemon->runner, effect->as.restart.role, effect->as.restart.resource,
	               effect->as.restart.reloads);
}

static void apply_maintain(struct daemon *daemon, const struct effect *effect)
{
	maintenance_for_peer(&daemon->dispatcher.settings, effect->as.maintain);
}

static void apply_answer(struct daemon *daemon, const struct effect *effect)
{
	dispatcher_answer(&daemon->dispatcher, effect->as.answer.handle, &effect->as.answer.answer);
}

/* Prepares the start of the roles that will move here from a silent member. After a member has been
 * silent for a lease, the promises to it last for another `release`, which leaves time for this. */
static void expect_roles(struct daemon *daemon, uint8_t silent)
{
	const struct setup *setup = &daemon->config.setup;
	const struct instant now = platform_now();
	struct forecast forecast;

	forecast_begin(&daemon->member, now, &forecast);
	forecast_failure(&forecast, member_bit(silent));
	for (uint8_t r = 0; r < setup->role_count; r++) {
		if (forecast.roles[r].next != setup->self || forecast.roles[r].owner == setup->self)
			continue;
		const struct span limit =
		    span_plus(member_release_needed(&daemon->member, r), span_ms(EXPECTED_FOR_MS));

		runner_expect(daemon->runner, r, limit);
		standby_pause(daemon->standby, instant_plus(now, limit));
		self_check_pause(&daemon->self_check, instant_plus(now, limit));
	}
}

static bool is_released_by_peer(const struct member *m, uint8_t role)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].link == PEER_UP &&
		    m->peers[p].roles[role].report.claim == CLAIM_RELEASING)
			return true;
	return false;
}

/* Prepares the start of a role while its owner stops it. The owner names its successor only
 * afterwards, so every node of the role prepares. */
static void expect_moves(struct daemon *daemon)
{
	const struct setup *setup = &daemon->config.setup;
	const uint64_t before = daemon->released_by_peers;

	daemon->released_by_peers = 0;
	for (uint8_t r = 0; r < setup->role_count; r++) {
		if (!setup_role_lists(&setup->roles[r], setup->self) ||
		    !is_released_by_peer(&daemon->member, r))
			continue;
		daemon->released_by_peers |= UINT64_C(1) << r;
		if ((before >> r & 1) == 0)
			runner_expect(daemon->runner, r, span_ms(EXPECTED_FOR_MS));
	}
}

static void apply_hints(struct daemon *daemon, const struct hints *hints)
{
	if (CHILD_IS_SLOW && !is_closing(daemon))
		expect_moves(daemon);
	for (uint8_t i = 0; CHILD_IS_SLOW && hints->silent >> i != 0; i++)
		if ((hints->silent & member_bit(i)) != 0 && !is_closing(daemon))
			expect_roles(daemon, i);
	for (uint8_t r = 0; r < ROLES_MAX && hints->sought >> r != 0; r++)
		if ((hints->sought >> r & 1) != 0)
			daemon->roles[r].sought = hints->sought_epoch[r];
	daemon->owes_preparing |= hints->sought != 0;
}

void effects_prepare(struct daemon *daemon)
{
	if (!daemon->owes_preparing)
		return;
	daemon->owes_preparing = false;
	for (uint8_t r = 0; r < daemon->config.setup.role_count; r++) {
		struct host_role *role = &daemon->roles[r];

		/* Skip a role that has started meanwhile. */
		if (role->sought > role->epoch)
			runner_prepare(daemon->runner, r, role->sought);
		role->sought = 0;
	}
}

/* Returns whether the decision concerns fabric fencing, and so needs other words: the member treats
 * all fencing as a power-off, and a fenced node that is still alive as a fault. */
static bool is_about_fabric(const struct daemon *daemon, const struct decision *decision)
{
	if (decision->kind == DECISION_CALLED_OFF)
		return unfencer_is_needed(daemon->unfencer);
	return (decision->kind == DECISION_FENCED || decision->kind == DECISION_NOT_OFF) &&
	       daemon->fencer.runs[decision->peer].is_cut_off;
}

/* Appends the state of each copy to the message about a role that has no owner because of stale
 * data. The decision itself has no room for those states. */
static void add_copies(struct daemon *daemon, const struct decision *decision,
                       char text[DECISION_TEXT_BYTES])
{
	const struct dispatcher_hooks *hooks = &daemon->dispatcher.settings.hooks;
	const uint8_t role = setup_role_of(&daemon->config.setup, decision->role);
	char outage[COPIES_TEXT_BYTES];

	if (decision->kind != DECISION_UNOWNED || decision->detail != OBSTACLE_UNFIT ||
	    decision->count != CONDITION_STALE)
		return;
	const struct status_sources sources = hooks->sources(hooks->context);

	if (status_copies_outage(&sources, role, daemon->member.now, outage))
		text_append(text, DECISION_TEXT_BYTES, "; %s %s",
		            daemon->config.setup.roles[role].name, outage);
}

static void apply_decision(struct daemon *daemon, const struct effect *effect)
{
	const bool is_fabric = is_about_fabric(daemon, &effect->as.decision);
	char text[DECISION_TEXT_BYTES];

	if (is_fabric && effect->as.decision.kind != DECISION_FENCED)
		return;
	if (effect->as.decision.kind == DECISION_DISARMED ||
	    effect->as.decision.kind == DECISION_ARMED)
		suspension_note(&daemon->suspension, &daemon->member.disarm.said);
	if (effect->as.decision.kind == DECISION_NOT_OFF)
		fencer_set_disproved(&daemon->fencer, effect->as.decision.peer, true);
	if (is_fabric)
		(void)snprintf(text, sizeof text,
		               "%s fenced, cut off from its storage: the votes promised to it can "
		               "now go to another node",
		               daemon->config.setup.members[effect->as.decision.peer].name);
	else
		decision_format(&daemon->config.setup, &effect->as.decision, text, sizeof text);
	add_copies(daemon, &effect->as.decision, text);
	plain_make(text); /* the message may contain text typed on other members */
	log_event(daemon->log, notice_id(effect->as.decision.kind),
	          decision_level(&effect->as.decision), "%s", text);
	notifier_send(daemon->notifier, &effect->as.decision, text);
	if (effect->as.decision.kind != DECISION_REQUEST_REFUSED ||
	    command_log_admit_refusal(&daemon->command_log,
	                              effect->as.decision.peer == daemon->config.setup.self))
		journal_decision(daemon->journal, &daemon->member, &effect->as.decision, text);
}

/* The member begins without a penalty, so only the hand-over record shows that an earlier worker
 * reported one. */
void effects_note_penalty(struct daemon *daemon, uint8_t r, uint16_t before)
{
	const struct role *role = &daemon->member.roles[r];
	const struct effect gone = {.kind = EFFECT_DECISION,
	                            .as.decision = {.kind = DECISION_PENALTY_GONE,
	                                            .role = role->id,
	                                            .epoch = role->claim.epoch,
	                                            .peer = NO_MEMBER}};
	const char *name = daemon->config.setup.roles[r].name;

	if (role->penalty == PENALTY_UNKNOWN)
		return;
	if (role->penalty != 0) {
		handover_put(daemon->handover, HANDOVER_PENALTIES, name, "", 0);
	} else if (handover_find(daemon->handover, HANDOVER_PENALTIES, name, &(size_t){0}) !=
	           NULL) {
		handover_remove(daemon->handover, HANDOVER_PENALTIES, name);
		if (before == 0 || before == PENALTY_UNKNOWN)
			apply_decision(daemon, &gone);
	}
}

static void apply_left(struct daemon *daemon, const struct effect *effect)
{
	(void)effect;
	shutdown_done(&daemon->shutdown);
}

static void apply_fence(struct daemon *daemon, const struct effect *effect)
{
	fencer_start(&daemon->fencer, effect);
}

static void apply_fence_cancel(struct daemon *daemon, const struct effect *effect)
{
	fencer_cancel(&daemon->fencer, effect->as.fence.member);
}

static void apply_status(struct daemon *daemon, const struct effect *effect)
{
	fencer_ask(&daemon->fencer, effect);
}

static void apply_clear(struct daemon *daemon, const struct effect *effect)
{
	runner_clear(daemon->runner, effect->as.resources.role);
	states_retry(daemon->states, effect->as.resources.role);
	for (uint8_t i = 0; i < daemon->config.setup.member_count; i++)
		fencer_set_disproved(&daemon->fencer, i, false);
}

static const struct applier {
	unsigned turn; /* the pass over the effects in which this effect is applied */
	void (*apply)(struct daemon *daemon, const struct effect *effect);
} appliers[] = {
    [EFFECT_START] = {0, apply_start},       [EFFECT_RELEASE] = {0, apply_release},
    [EFFECT_RESTART] = {0, apply_restart},   [EFFECT_ANSWER] = {1, apply_answer},
    [EFFECT_DECISION] = {0, apply_decision}, [EFFECT_LEFT] = {1, apply_left},
    [EFFECT_FENCE] = {1, apply_fence},       [EFFECT_FENCE_CANCEL] = {1, apply_fence_cancel},
    [EFFECT_STATUS] = {1, apply_status},     [EFFECT_CLEAR] = {1, apply_clear},
    [EFFECT_MAINTAIN] = {0, apply_maintain},
};

static void apply_turn(struct daemon *daemon, unsigned turn)
{
	for (uint16_t i = 0; i < daemon->effects.count; i++) {
		const struct effect *effect = &daemon->effects.items[i];

		if (appliers[effect->kind].turn == turn)
			appliers[effect->kind].apply(daemon, effect);
	}
}

static void recheck(const void *context, uint8_t resource, struct resource_view *view)
{
	const struct daemon *daemon = context;

	runner_view(daemon->runner, resource, view);
}

static bool find_stray(const void *context, uint8_t resource, struct resource_view *view)
{
	const struct daemon *daemon = context;
	const struct stray *stray = strays_get(&daemon->strays, resource, platform_now());

	if (stray == NULL)
		return false;
	*view = (struct resource_view){
	    .state = stray->state, .since_known = true, .since = stray->since};
	memcpy(view->detail, stray->detail, sizeof stray->detail);
	return true;
}

static bool next_page(struct daemon *daemon, struct instant now, struct heartbeat *page)
{
	const bool is_made = member_next_page(&daemon->member, now, page);

	recorder_page(daemon->recorder, now, is_made ? page : NULL);
	return is_made;
}

/* Fills the rest of the heartbeat page with postings, which no vote depends on. */
static void add_reports(struct daemon *daemon, bool is_first, struct instant now)
{
	hosts_post(&daemon->bulletin, now);
	resource_reports_post(&daemon->resource_reports,
	                      (struct resource_source){recheck, find_stray, daemon},
	                      &daemon->leases, now);
	if (is_first) {
		const struct dispatcher_hooks *hooks = &daemon->dispatcher.settings.hooks;
		const struct status_sources sources = hooks->sources(hooks->context);

		progress_post(&daemon->activities, &sources, &daemon->bulletin, now);
		matcher_post(daemon->matcher, now);
		conditions_post(daemon, now);
	}
	bulletin_fill_page(&daemon->bulletin, &daemon->page, now);
}

/* Evaluates the status for the other members. This takes as long as a status request, so it is
 * postponed while a takeover is expected. */
static void observe_status(struct daemon *daemon, const struct status_sources *sources,
                           struct instant now)
{
	char finding[CONDITION_TEXT_BYTES];

	if (instant_before(now, daemon->self_check.calm_at))
		daemon->finding.since = (struct instant){};
	if (instant_before(now, instant_later(daemon->finding_at, daemon->self_check.calm_at)))
		return;
	status_first_finding(sources, now, finding);
	first_finding_set(&daemon->finding, finding, now);
	daemon->finding_at = instant_plus(now, span_ms(FINDING_INTERVAL_MS));
}

void effects_observe(struct daemon *daemon)
{
	const struct dispatcher_hooks *hooks = &daemon->dispatcher.settings.hooks;
	const struct instant now = platform_now();

	if (instant_before(now, daemon->observe_at))
		return;
	const struct status_sources sources = hooks->sources(hooks->context);

	daemon->observe_at = instant_plus(now, span_ms(MTU_RETRY_MS));
	progress_observe(&daemon->activities, &sources, now);
	observe_status(daemon, &sources, now);
	daemon->fault = status_own_fault(&sources, now);
	mtu_prober_send(&daemon->mtu_prober, now);
	self_check_turn(&daemon->self_check, now);
}

/* Sends the heartbeat pages. All pages get the same timestamp, so that a renewal needs their
 * counters only once. Only the event loop's page gets reports, because the renewer thread must not
 * access the resources. */
static void send_pages(struct daemon *daemon, struct heartbeat *page)
{
	const struct instant now = platform_now();
	struct error error;

	daemon->is_publishing = true;
	for (bool is_first = true; next_page(daemon, now, page); is_first = false) {
		if (page == &daemon->page && !is_closing(daemon))
			add_reports(daemon, is_first, now);
		causes_fill_page(&daemon->causes, page, now);
		if (statement_add(&daemon->statement, page, daemon->secret, &error) != CODE_OK)
			log_write(daemon->log, LEVEL_ERROR, "a heartbeat page was not sent: %s",
			          error.text);
	}
	if (statement_finish(&daemon->statement))
		net_send(daemon->net, &daemon->statement, &daemon->admission);
	daemon->is_publishing = false;
}

void effects_send_bare(void *daemon, struct heartbeat *page)
{
	send_pages(daemon, page);
}

static void ask_witness(struct daemon *daemon)
{
	struct witness_request request;

	member_witness_request(&daemon->member, &request);
	passive_witness_ask(daemon->witness, &request);
}

void effects_send(struct daemon *daemon)
{
	if (!daemon->owes_pages)
		return;
	daemon->owes_pages = false;
	send_pages(daemon, &daemon->page);
}

/* Returns whether the member's state is about to change: results from resources arrive in the next
 * iteration of the event loop, or the rest of a renewal is still being read. Waiting for that saves
 * a heartbeat, which the other members would have to verify. */
static bool is_about_to_change(const struct daemon *daemon)
{
	return !is_closing(daemon) &&
	       (daemon->has_more_pages || runner_has_pending(daemon->runner));
}

/* Returns whether the effects start or stop resources, or set a maintenance. The resources' log
 * lines belong after those of the decision, and a maintenance has to be in force before its answer
 * is sent. */
static bool has_action(const struct effects *effects)
{
	for (uint16_t i = 0; i < effects->count; i++)
		if (effects->items[i].kind == EFFECT_START ||
		    effects->items[i].kind == EFFECT_RELEASE ||
		    effects->items[i].kind == EFFECT_MAINTAIN)
			return true;
	return false;
}

/* Holds back the log and journal writers, because a writer thread that wakes up takes the CPU from
 * the event loop. */
static void defer_writers(struct daemon *daemon)
{
	if (is_closing(daemon))
		return;
	daemon->writers.are_deferred = true;
	log_defer(daemon->log, true);
	journal_defer(daemon->journal, true);
}

static void wake_journal(uv_timer_t *timer)
{
	const struct daemon *daemon = timer->data;

	journal_defer(daemon->journal, false);
}

void effects_wake_writers(struct daemon *daemon, bool is_urgent)
{
	uv_timer_t *timer = &daemon->writers.timer;

	if (daemon->writers.are_deferred)
		log_defer(daemon->log, false);
	if (is_urgent || daemon->writers.has_started) {
		(void)uv_timer_stop(timer);
		wake_journal(timer);
	} else if (daemon->writers.are_deferred && !uv_is_active((uv_handle_t *)timer)) {
		(void)uv_timer_start(timer, wake_journal, HAND_OVER_MS, 0);
	}
	daemon->writers.are_deferred = daemon->writers.has_started = false;
}

void effects_apply(struct daemon *daemon)
{
	const bool has_actions = has_action(&daemon->effects);

	daemon->owes_pages = daemon->owes_pages || daemon->effects.send;
	/* A vote is sent before it is logged: the candidate is waiting for it. */
	if (!has_actions && !is_about_to_change(daemon))
		effects_send(daemon);
	if (daemon->effects.count > 0)
		defer_writers(daemon);
	apply_turn(daemon, 0);
	apply_hints(daemon, &daemon->effects.hints);
	if (daemon->effects.persist) {
		uint64_t write_seq = member_durable(&daemon->member, &daemon->durable);

		store_write(daemon->store, &daemon->durable, write_seq);
	}
	/* Send the pages first, because a request to the witness refers to them. */
	if (daemon->effects.ask_witness || !is_about_to_change(daemon))
		effects_send(daemon);
	if (daemon->effects.ask_witness)
		ask_witness(daemon);
	apply_turn(daemon, 1);
	if (!is_closing(daemon))
		cause_log_write(&daemon->cause_log);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Callbacks of the loop to events, and the one timer that follows the member's deadline. Loop time
 * only wakes the loop; what time it is for the member is read from the lease clock right before
 * each step.
 */
#include "daemon/events.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/effects.h"
#include "daemon/observe/journal/events.h"
#include "daemon/platform/platform.h"
#include "daemon/root.h"

/* A fault of this program: nothing of the step leaves it, and what was kept before the step is what
 * the next worker continues from. If that breaks again, the guard releases everything. */
_Noreturn static void end_broken(struct daemon *daemon, enum event_kind kind)
{
	log_write(daemon->log, LEVEL_ERROR,
	          "internal error: after event %d not \"%s\": exiting before any effect of this "
	          "step; please report this with the lines before it",
	          (int)kind, daemon->effects.broken);
	recorder_finish(daemon->recorder);
	log_close(daemon->log); /* which writes what is left */
	abort();
}

void events_step(struct daemon *daemon, struct event event)
{
	assert(!daemon->stepping);
	daemon->stepping = true;
	event.behind = platform_behind();
	event.minute = daemon->needs_minute ? platform_minute() : 0;
	event.now = platform_now();
	member_step(&daemon->member, &event, &daemon->effects);
	recorder_step(daemon->recorder, &event, &daemon->effects);
	if (daemon->effects.broken != NULL)
		end_broken(daemon, event.kind);
	leases_read(&daemon->leases, &daemon->member, daemon->config.setup.role_count);
	self_fencing_follow(&daemon->self_fencing);
	strays_follow(&daemon->strays);
	standby_follow(daemon->standby);
	effects_apply(daemon);
	if (!uv_is_closing((uv_handle_t *)&daemon->prepare)) /* the runner is, too */
		reannounce_follow(&daemon->reannounce, &daemon->effects, daemon->runner);
	retire_follow(&daemon->retire);
	unfencer_follow(daemon->unfencer);
	realtime_follow(&daemon->realtime, &daemon->leases);
	daemon->stepping = false;
	followers_after_step(&daemon->verbs.followers,
	                     uv_is_closing((uv_handle_t *)&daemon->prepare) ? NULL
	                                                                    : daemon->runner);
}

/* --- the network */

static void received(void *context, struct arrival arrival, const uint8_t *bytes, size_t length)
{
	struct daemon *daemon = context;
	struct error error = {0};
	uint8_t sender = NO_MEMBER;
	enum refusal refusal;

	if (remote_receive(&daemon->remote, arrival, bytes, length))
		return;
	refusal = admission_receive(&daemon->admission, bytes, length, arrival,
	                            member_heard(&daemon->member), &daemon->page, &sender, &error);

	if (refusal == REFUSAL_NONE) {
		struct event event = {.kind = EVENT_HEARTBEAT};
		const uint64_t roles_up = journal_roles_up(&daemon->member, sender);
		const uint64_t interrupted =
		    resource_news_interrupted(&daemon->resource_news, roles_up, sender);

		event.as.heartbeat.page = &daemon->page;
		event.as.heartbeat.sender = sender;
		event.as.heartbeat.path = arrival.path;
		if (daemon->page.stamp.incarnation >
		    member_heard(&daemon->member)[sender].newest.incarnation)
			journal_restart(daemon->journal, &daemon->member, sender,
			                daemon->page.abstaining);
		resource_news_hear(&daemon->resource_news, &daemon->page, sender, platform_now());
		matcher_hear(daemon->matcher, &daemon->page, sender, platform_now());
		hosts_hear(&daemon->hosts, &daemon->page, sender, platform_now());
		recorder_hear(daemon->recorder, bytes, length - WIRE_TRAILER_BYTES);
		events_step(daemon, event);
		journal_heard(daemon->journal, &daemon->member, sender, roles_up, interrupted);
	} else if (refusal == REFUSAL_TWIN) {
		struct event event = {.kind = EVENT_TWIN};

		event.as.twin.stamp = daemon->page.stamp;
		event.as.twin.sender = sender;
		event.as.twin.path = arrival.path;
		events_step(daemon, event);
	} else if (refusal == REFUSAL_MALFORMED) {
		refused_log_malformed(&daemon->refused_log, error.text);
	}
}

struct net_hooks events_net_hooks(struct daemon *daemon)
{
	return (struct net_hooks){.context = daemon, .received = received};
}

/* --- the state file */

static void written(void *context, uint64_t generation)
{
	struct event event = {.kind = EVENT_PERSISTED};

	event.as.generation = generation;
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
		          "state: %s; retrying every second; until then this member grants no "
		          "votes and acquires no roles that have to be stored first",
		          error->text);
	else
		log_write(daemon->log, LEVEL_INFO, "state: writable again");
	if (error == NULL)
		journal_retry(daemon->journal);
	events_writes(daemon);
}

struct store_hooks events_store_hooks(struct daemon *daemon)
{
	return (struct store_hooks){
	    .context = daemon, .written = written, .trouble = store_in_trouble};
}

/* --- resources in the wrong place */

static bool is_silent(void *context, uint8_t role)
{
	const struct daemon *daemon = context;

	return gatekeeper_silences(&daemon->self_fencing.gatekeeper, role);
}

static bool is_outgoing(void *context, uint8_t resource)
{
	const struct daemon *daemon = context;

	return daemon->runner != NULL &&
	       runner_is_outgoing(daemon->runner, &daemon->config.resources[resource]);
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

	journal_resource(daemon->journal, &daemon->config, &change);
	notifier_tell_stray(daemon->notifier,
	                    &(struct stray_notice){role, change.resource, runs, text});
}

struct strays_hooks events_strays_hooks(struct daemon *daemon)
{
	return (struct strays_hooks){
	    .context = daemon,
	    .is_silent = is_silent,
	    .is_outgoing = is_outgoing,
	    .changed = strays_changed,
	    .record = record_stray,
	};
}

/* --- the layers that end an ownership */

static void watchdog_fitness(void *context, uint8_t role, const char *why)
{
	events_fitness(context, role, FIT_WATCHDOG, why);
}

static void watchdog_works(void *context, bool works)
{
	events_step(context, (struct event){.kind = EVENT_WATCHDOG, .as.has_watchdog = works});
}

static void gate_fitness(void *context, uint8_t role, const char *why)
{
	events_fitness(context, role, FIT_GATE, why);
}

void events_gates(void *context)
{
	struct self_fencing *layers = &((struct daemon *)context)->self_fencing;
	struct event event = {.kind = EVENT_GATES};

	if (!gated_roles_look(&layers->gated_roles, &layers->gatekeeper))
		return;
	event.as.gates = layers->gated_roles.silenced;
	events_step(context, event);
}

static void keep(void *context, struct kept *kept)
{
	const struct daemon *daemon = context;

	member_keep(&daemon->member, kept);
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

struct self_fencing_hooks events_self_fencing_hooks(struct daemon *daemon)
{
	return (struct self_fencing_hooks){
	    .context = daemon,
	    .watchdog_fitness = watchdog_fitness,
	    .watchdog_works = watchdog_works,
	    .gate_fitness = gate_fitness,
	    .gate_looked = events_gates,
	    .keep = keep,
	    .wake_guard = wake_guard,
	    .limit_addresses = limit_addresses,
	    .list_up = list_up,
	    .kill_again = kill_again,
	};
}

/* --- fencing */

void events_fenced(void *context, uint8_t member, uint32_t incarnation, bool is_off)
{
	struct event event = {.kind = EVENT_FENCED};

	event.as.fenced.member = member;
	event.as.fenced.incarnation = incarnation;
	event.as.fenced.is_off = is_off;
	events_step(context, event);
}

void events_status(void *context, uint8_t member, uint32_t number, enum power power)
{
	struct event event = {.kind = EVENT_STATUS};

	event.as.status.member = member;
	event.as.status.number = number;
	event.as.status.power = power;
	events_step(context, event);
}

/* --- time */

static void wake_up(void *context)
{
	struct daemon *daemon = context;
	const struct instant now = platform_now();
	const struct event event = {.kind = EVENT_DEADLINE};

	daemon->rang = now;
	reannounce_late(&daemon->reannounce, now, instant_since(now, daemon->due));
	events_step(daemon, event);
}

/* Right before the loop waits: sets the timer to the deadline as it is now. After it expired it has
 * to move, or the loop would spin. */
static void follow_deadline(uv_prepare_t *prepare)
{
	struct daemon *daemon = prepare->data;

	hosts_turn(&daemon->hosts, platform_now());
	effects_send(daemon);
	effects_prepare(daemon);
	self_fencing_turn(&daemon->self_fencing);
	daemon->due = member_deadline(&daemon->member);
	if (!instant_before(daemon->rang, daemon->due))
		daemon->due = instant_plus(daemon->rang, span_ms(1));
	wakeup_set(daemon->wakeup, daemon->due);
	effects_wake_writers(daemon, false);
}

/* The time of day is dear to find out, and only a window for failback asks for it. */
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
	(void)uv_prepare_start(&daemon->prepare, follow_deadline);
	return wakeup_open(&daemon->wakeup, &daemon->loop, wake_up, daemon, error);
}

void events_close(struct daemon *daemon)
{
	wakeup_close(daemon->wakeup);
	daemon->wakeup = NULL;
	if (daemon->prepare.data == NULL) /* it was never open */
		return;
	uv_close((uv_handle_t *)&daemon->prepare, NULL);
	uv_close((uv_handle_t *)&daemon->writers.timer, NULL);
}

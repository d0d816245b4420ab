/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the driver verbs for one copy, following the rules of member_copy_order: one verb runs at a
 * time, a status follows each verb, and the next order is read only after the member has received
 * that status. There are two exceptions. `demote` does not wait, because it is safe at any moment.
 * And a routine `status` is cancelled in favor of the next verb, because `status` changes nothing.
 */
#include "daemon/replica/copy.h"

#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/wall_clock.h"
#include "daemon/readiness/disks/paths.h"
#include "proto/base/backoff.h"
#include "proto/member.h"
#include "proto/replica/copy.h"

enum {
	POLL_FIRST_MS = 10,
	/* While something waits for a state, the polling interval is at most 1/N of the time waited
	 * so far. */
	URGENT_FRACTION = 4,
	RETRY_FIRST_MS = 25,
	REBUILD_RETRY_FIRST_MS = 1000,
	RETRY_LIMIT_MS = 30000,
	/* The pause after a failed rebuild grows to at most N times its duration, so that rebuilds
	 * that keep failing load the primary for about 1/N of the time. */
	REBUILD_FRACTION = 50,
	REBUILD_RETRY_LIMIT_MS = 3600000,
	/* A driver verb whose effect lasts this long counts as having worked. */
	LASTING_MS = 10000,
	/* After the lease has ended, `demote` gets at least this long before the server is killed,
	 * however short the release is: a killed server may lose data. */
	HURRY_LEAST_MS = 1000,
	/* How often a killed server is looked at. The driver has this long to confirm the demotion
	 * first, which keeps a sound copy from being reported as unresponsive. */
	KILLED_POLL_MS = 250,
	COMMAND_TROUBLE_MS = 5000,
	SENTENCE_BYTES = DETAIL_BYTES + 3 * NAME_BYTES + 64,
};

static struct copy_order read_order(const struct copy *copy)
{
	if (copy->role == ROLES_MAX)
		return (struct copy_order){.primary = NO_MEMBER};
	return member_copy_order(copy->settings->member, copy->role, platform_now());
}

static bool asks_the_same(const struct copy_order *a, const struct copy_order *b)
{
	return a->primary == b->primary && a->wait_for == b->wait_for && a->data == b->data &&
	       a->epoch == b->epoch;
}

static bool is_news(const struct copy *copy, const struct copy_order *order)
{
	return !asks_the_same(order, &copy->seen) || order->verb != copy->seen.verb ||
	       order->may_promote != copy->seen.may_promote ||
	       order->is_requested != copy->seen.is_requested ||
	       order->is_urgent != copy->seen.is_urgent;
}

static void wake(struct copy *copy)
{
	timer_set(copy->timer, (struct span){0});
}

/* --- log and journal */

static void journal(const struct copy *copy, enum resource_change_kind kind, const char *text)
{
	const struct copies_hooks *hooks = &copy->settings->hooks;
	char line[SENTENCE_BYTES + NAME_BYTES + 16];
	(void)snprintf(line, sizeof line, "resource %s: %s", copy->name, text);
	if (kind != CHANGE_KEPT) /* the driver's own message is already in the log */
		log_write(copy->settings->log, kind == CHANGE_REBUILT ? LEVEL_INFO : LEVEL_WARNING,
		          "%s", line);
	if (copy->role == ROLES_MAX)
		return;
	hooks->changed(hooks->context, &(struct resource_change){.kind = kind,
	                                                         .role = copy->role,
	                                                         .epoch = copy->order.epoch,
	                                                         .resource = copy->name,
	                                                         .text = line});
}

static void announce(const struct copy *copy)
{
	const struct setup *setup = &copy->settings->config->setup;
	const struct copy_status *status = &copy->status;
	char text[SENTENCE_BYTES];
	if (copy->throttles[copy->verb].times > 0 &&
	    !copy->order.is_requested) /* a retry is not announced */
		return;
	if (copy->verb == VERB_DEMOTE && copy->goal != GOAL_DEMOTE) {
		journal(copy, CHANGE_DEMOTING,
		        status->state == COPY_PRIMARY
		            ? "this node's copy of the data is a primary without the role's lease: "
		              "demoting it"
		            : "this node's copy of the data gives no status, and may be a primary: "
		              "demoting it");
	} else if (copy->verb == VERB_REBUILD) {
		(void)snprintf(text, sizeof text,
		               "this node's copy of the data %s: rebuilding it from %s",
		               copy->order.is_requested           ? "is replaced on request"
		               : status->state == COPY_EMPTY      ? "is empty"
		               : status->data != copy->order.data ? "does not match the role's data"
		                                                  : "has diverged",
		               setup->members[copy->order.primary].name);
		journal(copy, CHANGE_REBUILDING, text);
	} else if (copy->order.is_requested) {
		log_write(copy->settings->log, LEVEL_INFO,
		          "resource %s: running %s on this node's copy of the data, on request",
		          copy->name, verb_word(copy->verb));
	} else if (copy->verb != VERB_STATUS) {
		log_write(copy->settings->log, LEVEL_DEBUG, "resource %s: %s", copy->name,
		          verb_word(copy->verb));
	}
}

static void note_trouble(struct copy *copy, enum copy_verb verb, const char *reason)
{
	copy->failing = verb;
	copy->trouble[0] = '\0';
	text_append(copy->trouble, sizeof copy->trouble, "%s failed: %s", verb_word(verb), reason);
	plain_make(copy->trouble); /* the truncated text may end within a UTF-8 character */
	if (log_throttle_is_due(&copy->throttles[verb], copy->trouble))
		log_write(copy->settings->log, LEVEL_WARNING, "resource %s: %s", copy->name,
		          copy->trouble);
}

/* --- what to run, and when */

bool copy_lacks_secret(const struct copy *copy, const struct copy_order *order)
{
	return (order->verb == VERB_FOLLOW || order->verb == VERB_REBUILD) &&
	       order->primary != NO_MEMBER && !copy->secret.exchange.is_confirmed;
}

static enum copy_verb wanted_verb(const struct copy *copy, const struct copy_order *order)
{
	const struct copies_hooks *hooks = &copy->settings->hooks;
	if (copy->goal == GOAL_DEMOTE)
		return copy->has_demoted && copy->needs_status ? VERB_STATUS : VERB_DEMOTE;
	if (copy->needs_status)
		return VERB_STATUS;
	if (copy->is_outgoing)
		return copy->goal == GOAL_PRIMARY ? VERB_STATUS : VERB_STOP;
	if (copy->goal == GOAL_PROMOTE)
		return order->may_promote ? VERB_PROMOTE : order->verb;
	/* Run `status` instead of `start` if this copy is the role's primary or is in maintenance:
	 * the reconciler or the operator then restarts a server that has exited. */
	if (order->verb == VERB_START &&
	    (copy->goal == GOAL_PRIMARY || hooks->is_maintained(hooks->context, copy->role)))
		return VERB_STATUS;
	return copy_lacks_secret(copy, order) ? VERB_STATUS : order->verb;
}

/* A killed process may yet finish a write, so nothing else may use the data until it exits. */
static enum copy_verb choose(const struct copy *copy, const struct copy_order *order)
{
	const enum copy_verb verb = wanted_verb(copy, order);
	return copy->server.is_stuck && verb != VERB_DEMOTE && verb != VERB_STOP ? VERB_STATUS
	                                                                         : verb;
}

static struct instant status_due(const struct copy *copy, const struct copy_order *order)
{
	const struct span interval = times_of(driver_config(copy->driver), NULL).interval;
	const struct instant last = copy->attempts[VERB_STATUS].ended_at;
	if (copy->misses > 0 && copy->verb == VERB_STATUS)
		return instant_plus(last, interval);
	if (copy->needs_status)
		return INSTANT_PAST;
	struct span pause = span_divided(instant_since(last, copy->stirred_at),
	                                 order->is_urgent ? URGENT_FRACTION : 1);
	pause = pause.ns > span_ms(POLL_FIRST_MS).ns ? pause : span_ms(POLL_FIRST_MS);
	return instant_plus(last, pause.ns < interval.ns ? pause : interval);
}

static bool is_requested(const struct copy *copy, enum copy_verb verb,
                         const struct copy_order *order)
{
	return order->is_requested && verb == order->verb && !copy->is_outgoing;
}

static struct instant verb_due(const struct copy *copy, enum copy_verb verb,
                               const struct copy_order *order)
{
	const struct attempt *last = &copy->attempts[verb];
	if (last->pause.ns == 0 || verb == VERB_PROMOTE || is_requested(copy, verb, order) ||
	    !asks_the_same(&last->order, order))
		return INSTANT_PAST;
	return instant_plus(last->ended_at, last->pause);
}

/* Returns whether the order names other data or a new epoch. A primary that is merely unreachable
 * does not count, because a reload on the primary would then undo hours of copying. */
static bool has_lost_its_source(const struct copy *copy, const struct copy_order *order)
{
	return order->data != copy->order.data ||
	       (order->epoch != 0 && order->epoch != copy->order.epoch);
}

static bool is_obsolete(const struct copy *copy, const struct copy_order *order)
{
	if (copy->verb == VERB_STATUS)
		return false;
	if (copy->goal == GOAL_DEMOTE)
		return copy->verb != VERB_DEMOTE || !copy->has_demoted;
	if (copy->is_outgoing || order->verb == VERB_STOP)
		return copy->verb != VERB_STOP;
	if (copy->verb == VERB_CHECKPOINT)
		/* writes are blocked until `wait-for` has run */
		return order->verb == VERB_WAIT_FOR;
	return (copy->verb == VERB_REBUILD || copy->verb == VERB_FOLLOW) &&
	       has_lost_its_source(copy, order);
}

static struct resource_reason reason_of(const struct copy *copy, enum copy_verb verb)
{
	if (copy->order.is_requested)
		return (struct resource_reason){"command", ""};
	if (verb == VERB_DEMOTE && (copy->goal != GOAL_DEMOTE || copy->is_hurried))
		return (struct resource_reason){"lease-over", ""};
	return verb == VERB_DEMOTE || verb == VERB_PROMOTE ? copy->client->resource->reason
	                                                   : (struct resource_reason){"", ""};
}

/* Returns the delay before the verb is retried. For a rebuild, the upper limit grows with the
 * duration of the last attempt, so a cheap failure is retried soon. */
static struct span next_pause(const struct attempt *last, enum copy_verb verb)
{
	const struct span cost = instant_since(last->ended_at, last->began_at);
	struct span limit = span_times(cost, REBUILD_FRACTION);
	if (verb != VERB_REBUILD || limit.ns < span_ms(RETRY_LIMIT_MS).ns)
		return backoff(last->pause, span_ms(RETRY_LIMIT_MS), 1);
	if (limit.ns > span_ms(REBUILD_RETRY_LIMIT_MS).ns)
		limit = span_ms(REBUILD_RETRY_LIMIT_MS);
	return backoff(last->pause.ns > cost.ns ? last->pause : cost, limit, 1);
}

static void note_attempt(struct copy *copy, enum copy_verb verb, const struct copy_order *order)
{
	struct attempt *attempt = &copy->attempts[verb];
	const struct instant due = verb_due(copy, verb, order);
	if (due.ns != INSTANT_PAST.ns &&
	    instant_before(platform_now(), instant_plus(due, span_ms(LASTING_MS))))
		attempt->pause = next_pause(attempt, verb);
	else
		attempt->pause =
		    span_ms(verb == VERB_REBUILD ? REBUILD_RETRY_FIRST_MS : RETRY_FIRST_MS);
	attempt->order = *order;
	attempt->began_at = platform_now();
}

static void kill_server(struct copy *copy)
{
	copy->has_killed = true;
	copy->kill_at = INSTANT_NEVER;
	timer_set(copy->kill_timer, span_ms(KILLED_POLL_MS));
	if (driver_kill_server(copy->driver))
		log_write(copy->settings->log, LEVEL_WARNING,
		          "resource %s: this node's copy of the data may still be a primary: "
		          "killing its server",
		          copy->name);
}

static void run(struct copy *copy, enum copy_verb verb, const struct copy_order *order)
{
	if (verb == VERB_PROMOTE && !copy->client->promoting(copy->client->resource)) {
		wake(copy);
		return;
	}
	if (verb == VERB_PROMOTE)
		copy->goal = GOAL_PRIMARY;
	if (verb == VERB_DEMOTE && copy->is_hurried && copy->has_demoted)
		kill_server(copy);
	if (driver_verb_starts_server(verb, order))
		copy_server_forget(&copy->server);
	copy->has_demoted |= verb == VERB_DEMOTE && copy->goal == GOAL_DEMOTE;
	copy->is_running = true;
	copy->verb = verb;
	copy->order = *order;
	copy->order.is_requested = is_requested(copy, verb, order);
	if (copy->order.is_requested)
		copy->command_trouble_until = INSTANT_PAST;
	if (verb != VERB_STATUS) {
		note_attempt(copy, verb, &copy->order);
		if (!copy->is_recorded)
			driver_record(copy->driver);
		copy->is_recorded = copy->needs_status = true;
	}
	driver_run(copy->driver, verb, order, reason_of(copy, verb));
	announce(copy);
}

/* Closes the driver of an outgoing copy that has been stopped as far as possible, and switches to
 * the next driver, if any. */
static void end_driver(struct copy *copy)
{
	driver_close(copy->driver);
	copy->driver = copy->next;
	copy->next = NULL;
	copy->is_outgoing = copy->is_running = copy->is_recorded = false;
	copy->needs_status = true;
	copy->status = (struct copy_status){0};
	copy->server = (struct copy_server){0};
	copy->misses = 0;
	copy->trouble[0] = copy->detail[0] = '\0';
	memset(copy->attempts, 0, sizeof copy->attempts);
	if (copy->successor != NULL)
		wake(copy->successor);
}

static bool is_over(const struct copy *copy)
{
	if (!copy->is_outgoing || copy->goal == GOAL_PRIMARY || copy->goal == GOAL_DEMOTE)
		return false;
	const struct attempt *stop = &copy->attempts[VERB_STOP];
	return !copy->is_recorded ||
	       (stop->pause.ns != 0 && !stop->order.is_requested && !copy->needs_status);
}

/* --- a demotion that does not end */

static struct copy_status no_status(const struct copy *copy, struct instant asked_at)
{
	return (struct copy_status){.state = COPY_UNRESPONSIVE,
	                            .asked_at = asked_at,
	                            .is_async = copy->status.is_async,
	                            .has_kept = copy->status.has_kept,
	                            .data = copy->status.data,
	                            .follows = NO_MEMBER};
}

/* Ends the demotion without the driver. The running verb continues, and is followed by a status. */
static void report_silence(struct copy *copy, struct server_facts server)
{
	const struct copies_hooks *hooks = &copy->settings->hooks;
	log_write(copy->settings->log, LEVEL_WARNING,
	          "resource %s: counts as down, although the driver has not confirmed that: %s",
	          copy->name,
	          server.is_killed ? "all processes of its server are killed"
	                           : "its server acknowledges nothing without the replicas");
	copy->status = no_status(copy, platform_now());
	copy->status.wall_s = (uint32_t)wall_clock_s();
	if (!copy->is_outgoing)
		hooks->heard(hooks->context, copy->role, &copy->status);
	if (copy->goal == GOAL_DEMOTE)
		copy->client->silenced(copy->client->resource);
}

/* Kills the server if a hurried `demote` is overdue, and then waits for the proof that the server
 * is silent. The verb keeps running, because it may have more to clean up than the server, such as
 * a mount. */
void copy_watch_demotion(void *context)
{
	struct copy *copy = context;
	const struct instant now = platform_now();
	if (!copy->is_hurried)
		return;
	if (copy->has_killed && copy->server.is_only_processes) {
		const struct server_facts server = copy_server_look(&copy->server);
		if (silence_is_proven(copy->settings->member,
		                      copy->is_outgoing ? ROLES_MAX : copy->role, server))
			report_silence(copy, server);
		else
			timer_set(copy->kill_timer, span_ms(KILLED_POLL_MS));
	} else if (instant_before(now, copy->kill_at)) {
		if (copy->kill_at.ns != INSTANT_NEVER.ns)
			timer_set(copy->kill_timer, instant_since(copy->kill_at, now));
	} else if ((copy->is_running && copy->verb != VERB_STATUS) ||
	           copy->server.is_only_processes) {
		kill_server(copy);
	}
}

/* Looks for killed processes, unless the last status came from a running server. */
static void look_for_remains(struct copy *copy)
{
	const enum copy_state state = copy->status.state;
	if (state == COPY_REPLICA || state == COPY_PRIMARY || state == COPY_DIVERGED ||
	    state == COPY_STARTING)
		copy->server.is_stuck = false;
	else
		(void)copy_server_look(&copy->server);
}

/* --- each turn */

static void watch(struct copy *copy, const struct copy_order *order)
{
	char line[DETAIL_BYTES];
	if (is_obsolete(copy, order))
		(void)driver_cancel(copy->driver);
	if (copy->verb != VERB_REBUILD)
		return;
	driver_progress(copy->driver, line);
	copy->progress[0] = '\0';
	text_append(copy->progress, DETAIL_BYTES, "rebuild%s%s", line[0] != '\0' ? ": " : "", line);
	plain_make(copy->progress);
	timer_set(copy->timer, times_of(driver_config(copy->driver), NULL).interval);
}

void copy_turn(void *context)
{
	struct copy *copy = context;
	if (copy->driver != NULL && is_over(copy) &&
	    (!copy->is_running || copy->verb == VERB_STATUS))
		end_driver(copy);
	if (copy->driver == NULL || (copy->former != NULL && copy->former->driver != NULL))
		return;
	const struct copy_order order = read_order(copy);
	const struct instant now = platform_now();
	if (!asks_the_same(&order, &copy->seen) || (order.is_urgent && !copy->seen.is_urgent))
		copy->stirred_at = now;
	copy->seen = order;
	copy_secret_update(&copy->secret, &order);
	look_for_remains(copy);
	const enum copy_verb verb = choose(copy, &order);
	const struct instant due =
	    verb == VERB_STATUS ? INSTANT_NEVER : verb_due(copy, verb, &order);
	if (copy->is_running && copy->verb != VERB_STATUS) {
		watch(copy, &order);
	} else if (instant_reached(now, due)) {
		if (copy->is_running)
			(void)driver_cancel(copy->driver);
		run(copy, verb, &order);
		watch(copy, &order);
	} else if (!copy->is_running && instant_reached(now, status_due(copy, &order))) {
		run(copy, VERB_STATUS, &order);
	} else if (!copy->is_running || due.ns != INSTANT_NEVER.ns) {
		const struct instant poll = copy->is_running ? due : status_due(copy, &order);
		timer_set(copy->timer, instant_since(instant_earlier(due, poll), now));
	}
}

void copy_check(struct copy *copy)
{
	const struct copy_order order = read_order(copy);
	copy_secret_update(&copy->secret, &order);
	if (copy->driver != NULL && is_news(copy, &order))
		wake(copy);
}

void copy_receive(struct copy *copy, const struct message *message)
{
	if (!copy_secret_receive(&copy->secret, message))
		return;
	/* Run `status` early, so that the driver learns the new secret. */
	copy->stirred_at = platform_now();
	wake(copy);
}

/* --- results */

/* Returns whether the verb failed to have its effect. The verb's own exit status counts only where
 * the copy's status cannot show the effect. */
static bool has_no_effect(const struct copy *copy, enum copy_verb verb, bool has_failed)
{
	const struct copy_order order = read_order(copy);
	const enum copy_state state = copy->status.state;
	if (verb == VERB_STOP)
		return !copy_is_stopped(state) && state != COPY_EMPTY && state != COPY_BROKEN;
	if (verb == VERB_PROMOTE)
		return state != COPY_PRIMARY;
	if (verb == VERB_DEMOTE || state == COPY_UNRESPONSIVE)
		return state == COPY_PRIMARY || state == COPY_UNRESPONSIVE;
	if (verb == VERB_REBUILD && has_failed && copy_is_stopped(state))
		return true; /* a stopped copy does not show that it has diverged */
	if (verb == VERB_REBUILD && has_failed && copy->status.is_requested)
		return true;
	if (verb == VERB_CREATE || verb == VERB_REBUILD)
		return copy->status.data != copy->attempts[verb].order.data ||
		       state == COPY_EMPTY || state == COPY_DIVERGED;
	if (verb == VERB_START && copy_is_stopped(state))
		return true;
	if (verb == VERB_CLEAR)
		return copy->status.has_kept;
	if (verb == VERB_CHECKPOINT || verb == VERB_RELOAD)
		return has_failed;
	return order.verb == verb && asks_the_same(&order, &copy->attempts[verb].order);
}

static void describe(const struct copy *copy, char text[SENTENCE_BYTES])
{
	(void)snprintf(text, SENTENCE_BYTES, "the copy of the data is %s%s%s",
	               copy_word(copy->status.state), copy->detail[0] != '\0' ? ": " : "",
	               copy->detail);
}

static void keep_trouble(struct copy *copy)
{
	memcpy(copy->command_trouble, copy->trouble, DETAIL_BYTES);
	copy->command_trouble_until = instant_plus(platform_now(), span_ms(COMMAND_TROUBLE_MS));
}

static void judge(struct copy *copy, enum copy_verb verb)
{
	char text[SENTENCE_BYTES];
	if (has_no_effect(copy, verb, copy->unreported.has_failed)) {
		if (copy->status.state == COPY_UNRESPONSIVE)
			memcpy(text, copy->trouble, sizeof copy->trouble);
		else
			describe(copy, text);
		note_trouble(copy, verb,
		             copy->unreported.has_failed ? copy->unreported.reason : text);
		if (copy->status.is_requested)
			keep_trouble(copy);
		return;
	}
	copy->trouble[0] = '\0';
	copy->throttles[verb] = (struct log_throttle){0};
	if (verb == VERB_REBUILD)
		journal(copy, CHANGE_REBUILT, "this node's copy of the data has been rebuilt");
	if (verb != VERB_STOP)
		return;
	log_write(copy->settings->log, LEVEL_INFO,
	          "resource %s: this node's copy of the data is stopped", copy->name);
	driver_forget(copy->driver);
	copy->is_recorded = false;
}

static void tell_client(struct copy *copy, enum copy_verb verb)
{
	char why[SENTENCE_BYTES];
	if (copy->goal == GOAL_NONE || (copy->goal == GOAL_DEMOTE && !copy->has_demoted))
		return;
	describe(copy, why);
	/* Report a primary as broken if its data id differs from the role's. The role's id is 0,
	 * and is not compared, until a new worker has received the replica set. */
	const uint32_t data = read_order(copy).data;
	if (copy->goal == GOAL_PRIMARY && copy->status.state == COPY_PRIMARY && data != 0 &&
	    copy->status.data != data) {
		copy->client->heard(copy->client->resource, verb, COPY_BROKEN,
		                    "the primary holds data that is not the role's, or no data");
		return;
	}
	copy->client->heard(copy->client->resource, verb, copy->status.state,
	                    copy->trouble[0] != '\0' ? copy->trouble : why);
}

static void report(struct copy *copy, struct copy_status status)
{
	const struct copies_hooks *hooks = &copy->settings->hooks;
	status.verb = copy->unreported.verb;
	status.epoch = copy->unreported.epoch;
	status.is_requested = copy->unreported.is_requested;
	status.has_failed = copy->unreported.has_failed;
	status.wall_s = (uint32_t)wall_clock_s();
	if (status.state != copy->status.state && status.state != COPY_UNRESPONSIVE) {
		copy->trouble[0] = '\0';
		memset(copy->throttles, 0, sizeof copy->throttles);
	}
	copy->status = status;
	copy->needs_status = false;
	if (!copy->is_outgoing)
		hooks->heard(hooks->context, copy->role, &copy->status);
	if (status.verb != VERB_STATUS)
		judge(copy, status.verb);
	else if (status.state != COPY_UNRESPONSIVE && choose(copy, &copy->seen) == VERB_STATUS &&
	         copy->failing != VERB_PROMOTE && copy->failing != VERB_CREATE &&
	         copy->failing != VERB_START)
		copy->trouble[0] = '\0';
	memset(&copy->unreported, 0, sizeof copy->unreported);
	tell_client(copy, status.verb);
}

static void report_readiness(const struct copy *copy, bool is_unready)
{
	const struct copies_hooks *hooks = &copy->settings->hooks;
	char why[MESSAGE_BYTES];
	(void)snprintf(
	    why, sizeof why, "%s: %s", copy->name,
	    copy->detail[0] != '\0'
		? copy->detail
		: "the replication driver reports that the copy of the data is not ready");
	if (!copy->is_outgoing)
		hooks->fitness(hooks->context, copy->role, CONDITION_DRIVER,
		               is_unready ? why : NULL);
}

/* The command comes first, because other members see only the beginning of a detail. */
static void advise_if_spared(struct copy *copy)
{
	const struct member *member = copy->settings->member;
	const struct setup *setup = member->setup;
	char text[DETAIL_BYTES] = "";
	if (copy->role == ROLES_MAX || !copy_is_spared(member, copy->role))
		return;
	text_append(text, sizeof text, "run `failoverd rebuild %s %s` to replace its user data%s%s",
	            setup->roles[copy->role].name, setup->members[setup->self].name,
	            copy->detail[0] != '\0' ? "; " : "", copy->detail);
	plain_make(text); /* the truncated text may end within a UTF-8 character */
	memcpy(copy->detail, text, DETAIL_BYTES);
}

/* Such a primary gives no status, but has not failed. The role is handed over if another node's
 * disks work. If none do, a stop could not finish, and would only prolong the outage. */
static bool is_primary_on_hung_disk(const struct copy *copy)
{
	return copy->goal == GOAL_PRIMARY && copy->status.state == COPY_PRIMARY &&
	       !copy->is_outgoing && copy->role != ROLES_MAX &&
	       copy->settings->member->roles[copy->role].disks.state == DISKS_HUNG;
}

/* Counts an inconclusive `status`. The copy is reported unresponsive only after several, because
 * the host may just be busy; a copy that is being stopped or demoted is reported at once. */
static void miss(struct copy *copy, const struct driver_result *result)
{
	note_trouble(copy, VERB_STATUS, result->reason);
	copy->detail[0] = '\0';
	if (is_primary_on_hung_disk(copy)) {
		copy->misses = 1; /* keeps the pause between two attempts */
		return;
	}
	if (++copy->misses < driver_config(copy->driver)->status_fall && !copy->is_outgoing &&
	    copy->goal != GOAL_DEMOTE)
		return;
	report(copy, no_status(copy, result->status.asked_at));
}

void copy_ended(void *context, const struct driver_result *result)
{
	struct copy *copy = context;
	const struct instant now = platform_now();
	copy->is_running = false;
	copy_end_progress(copy, result);
	copy->attempts[copy->verb].ended_at = copy->attempts[VERB_STATUS].ended_at = now;
	if (copy->verb != VERB_STATUS) {
		copy->stirred_at = now;
		copy->unreported.verb = copy->verb;
		copy->unreported.epoch = copy->order.epoch;
		copy->unreported.is_requested = copy->order.is_requested;
		copy->unreported.has_failed = result->has_failed;
		memcpy(copy->unreported.reason, result->reason, DETAIL_BYTES);
	}
	if (result->kept[0] != '\0')
		journal(copy, CHANGE_KEPT, result->kept);
	if (result->has_status) {
		copy->misses = 0;
		copy_server_hear(&copy->server, result->process);
		copy->is_recovering = result->is_recovering;
		copy->fails_to_archive = result->fails_to_archive;
		copy->throttles[VERB_STATUS] = (struct log_throttle){0};
		memcpy(copy->detail, result->detail, DETAIL_BYTES);
		if (!copy->is_outgoing && result->disks != nullptr && result->disks->count > 0)
			copy->settings->hooks.disks(copy->settings->hooks.context, copy->role,
			                            result->disks);
		report(copy, result->status);
		report_readiness(copy, result->is_unready);
		advise_if_spared(copy);
	} else if (copy->verb == VERB_STATUS) {
		miss(copy, result);
	}
	wake(copy);
}

/* --- the resource */

static void demote_anew(struct copy *copy)
{
	copy->has_demoted = false;
	copy->attempts[VERB_DEMOTE].pause = (struct span){0};
	wake(copy);
}

bool copy_aim(struct copy *copy, const struct copy_client *client, enum copy_goal goal)
{
	if (copy->client != NULL && copy->client != client)
		return false;
	if (goal == copy->goal)
		return true;
	copy->client = goal != GOAL_NONE ? client : NULL;
	copy->goal = goal;
	copy->is_hurried = copy->has_killed = false;
	demote_anew(copy);
	/* A driver that gives no status will hardly manage an orderly `demote`, and the replicas of
	 * a synchronous primary need none. */
	if (goal == GOAL_DEMOTE && copy->status.state == COPY_UNRESPONSIVE &&
	    !copy->status.is_async && copy->server.is_only_processes)
		copy_hurry(copy, span_ms(HURRY_LEAST_MS));
	return true;
}

void copy_hurry(struct copy *copy, struct span limit)
{
	if (!copy->is_hurried) {
		copy->is_hurried = true;
		copy->kill_at = INSTANT_NEVER;
		demote_anew(copy);
	}
	if (limit.ns == 0 && !copy->server.is_only_processes)
		return;
	/* The release may be long for the sake of another resource, and the replicas of a
	 * synchronous server have all that it has acknowledged. */
	if (limit.ns < span_ms(HURRY_LEAST_MS).ns ||
	    (copy->server.is_only_processes && !copy->status.is_async))
		limit = span_ms(HURRY_LEAST_MS);
	copy->kill_at = instant_earlier(copy->kill_at, instant_plus(platform_now(), limit));
	if (!copy->has_killed)
		timer_set(copy->kill_timer, instant_since(copy->kill_at, platform_now()));
}

bool copy_is_recovering(const struct copy *copy)
{
	const enum copy_state state = copy->status.state;
	return copy->is_recovering &&
	       (state == COPY_STARTING || state == COPY_REPLICA || state == COPY_DIVERGED);
}

const struct copy_status *copy_last_status(const struct copy *copy)
{
	return &copy->status;
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a recording does not have is left out: single datagrams that were lost or late, why a member
 * ended, and its last moments. Members without a recording run all the time.
 */
#include "tests/simulated/recorded/incident.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

enum { NS_PER_MS = 1000000 };

struct scenario_name scenario_name(const struct scenario *scenario, uint8_t member)
{
	const struct setup_member *members = scenario->setup.members;
	unsigned number = 0;
	struct scenario_name name;

	for (uint8_t i = 0; i <= member; i++)
		number += members[i].is_node == members[member].is_node;
	(void)snprintf(name.text, sizeof name.text, "%c%u", members[member].is_node ? 'n' : 'w',
	               number);
	return name;
}

__attribute__((format(__printf__, 3, 4))) static void add(struct scenario *scenario, int64_t at_ns,
                                                          const char *format, ...)
{
	struct scenario_act *act = &scenario->acts[scenario->count];
	va_list arguments;

	if (scenario->count == SCENARIO_ACTS_MAX)
		return;
	va_start(arguments, format);
	(void)vsnprintf(act->text, sizeof act->text, format, arguments);
	va_end(arguments);
	act->at_ns = at_ns;
	act->order = scenario->count++;
	act->is_condition = strncmp(act->text, "until ", 6) == 0;
}

static int64_t lease_of(const struct scenario *scenario)
{
	return scenario->setup.timing.lease.ns;
}

/* --- links */

static bool ran(const struct scenario_member *seen, int64_t from_ns, int64_t to_ns)
{
	return seen->incarnation != 0 && seen->since_ns <= from_ns && seen->last_ns >= to_ns;
}

/* Whether the link was cut from the last heartbeat on until `to_ns`: both ran all the time. */
static bool was_cut(const struct scenario *scenario, uint8_t from, uint8_t to, int64_t to_ns)
{
	const int64_t last = scenario->members[to].heard_ns[from];
	const int64_t lease = lease_of(scenario);

	return last != 0 && to_ns - last > lease &&
	       ran(&scenario->members[to], last, last + lease) &&
	       ran(&scenario->members[from], last, last + lease);
}

/* Until now, if it was cut at all. */
static void heal(struct scenario *scenario, uint8_t from, uint8_t to, int64_t silent_until_ns)
{
	const struct scenario_name one = scenario_name(scenario, from),
				   other = scenario_name(scenario, to);

	if (!was_cut(scenario, from, to, silent_until_ns))
		return;
	add(scenario, scenario->members[to].heard_ns[from], "cut %s > %s", one.text, other.text);
	add(scenario, scenario->now_ns, "heal %s > %s", one.text, other.text);
}

/* --- members that end, return or stand still */

/* The recording may begin with roles that are not on their first node. */
static void begin(struct scenario *scenario, uint8_t self, const struct member *member)
{
	const struct scenario_name name = scenario_name(scenario, self);

	for (uint8_t r = 0; r < scenario->setup.role_count; r++) {
		if (member->roles[r].claim.state < CLAIM_HOLDING ||
		    scenario->setup.roles[r].nodes[0] == self)
			continue;
		add(scenario, scenario->now_ns, "ask %s move r%u %s", name.text, r + 1U, name.text);
		add(scenario, scenario->now_ns, "until owner r%u %s", r + 1U, name.text);
	}
}

/* A daemon that is back within a lease was started again by its guard, and keeps its roles. Where
 * it took longer, the host may have lost its power or not: to the others that is the same. */
static void begin_next(struct scenario *scenario, uint8_t self)
{
	struct scenario_member *seen = &scenario->members[self];
	const struct scenario_name name = scenario_name(scenario, self);
	const int64_t ended_ns = seen->sign_ns;

	if (!seen->has_left)
		add(scenario, ended_ns, "crash %s%s", name.text,
		    scenario->now_ns - ended_ns < lease_of(scenario) ? "" : " power");
	add(scenario, scenario->now_ns, "boot %s", name.text);
	for (uint8_t from = 0; from < scenario->setup.member_count; from++)
		heal(scenario, from, self, seen->last_ns);
	memset(seen->heard_ns, 0, sizeof seen->heard_ns);
	memset(seen->is_unfit, 0, sizeof seen->is_unfit);
	seen->has_left = false;
}

static void follow_member(struct scenario *scenario, uint8_t self, const struct player *player)
{
	struct scenario_member *seen = &scenario->members[self];
	const struct scenario_name name = scenario_name(scenario, self);
	const int64_t gap = scenario->now_ns - seen->last_ns;

	if (player->entry.kind == ENTRY_IMAGE && seen->incarnation != player->member.incarnation) {
		if (seen->incarnation == 0)
			begin(scenario, self, &player->member);
		else
			begin_next(scenario, self);
		seen->incarnation = player->member.incarnation;
		seen->since_ns = scenario->now_ns;
	} else if (gap > lease_of(scenario) / 2) {
		add(scenario, seen->last_ns, "freeze %s %" PRId64 "ms", name.text, gap / NS_PER_MS);
		seen->since_ns = scenario->now_ns;
	}
	seen->last_ns = seen->sign_ns = scenario->now_ns;
}

/* What has not returned when the recordings end. */
static void end(struct scenario *scenario)
{
	for (uint8_t i = 0; i < scenario->setup.member_count; i++) {
		const struct scenario_member *seen = &scenario->members[i];

		if (seen->incarnation != 0 && !seen->has_left &&
		    seen->last_ns < scenario->now_ns - lease_of(scenario))
			add(scenario, seen->sign_ns, "crash %s power",
			    scenario_name(scenario, i).text);
		for (uint8_t from = 0; from < scenario->setup.member_count; from++)
			if (was_cut(scenario, from, i, scenario->now_ns))
				add(scenario, seen->heard_ns[from], "cut %s > %s",
				    scenario_name(scenario, from).text,
				    scenario_name(scenario, i).text);
	}
}

/* --- steps */

static void add_request(struct scenario *scenario, const char *name, const struct event *event)
{
	const uint8_t target = event->as.request.target;
	const enum request_kind kind = event->as.request.kind;
	char role[SCENARIO_NAME_BYTES] = "";

	if (kind != REQUEST_PAUSE && kind != REQUEST_RESUME)
		(void)snprintf(role, sizeof role, " r%u", event->as.request.role + 1U);
	add(scenario, scenario->now_ns, "request %s %s%s%s%s", name, request_word(kind), role,
	    target == NO_MEMBER ? "" : " ",
	    target == NO_MEMBER ? "" : scenario_name(scenario, target).text);
}

/* A killed daemon has not recorded its last moments, in which others heard it. */
static void hear(struct scenario *scenario, const struct heartbeat *page, uint8_t from, uint8_t to)
{
	struct scenario_member *sender = &scenario->members[from];

	heal(scenario, from, to, scenario->now_ns);
	scenario->members[to].heard_ns[from] = scenario->now_ns;
	if (page->stamp.incarnation == sender->incarnation)
		sender->sign_ns = scenario->now_ns;
}

static void inspect_event(struct scenario *scenario, uint8_t self, const struct event *event)
{
	const struct scenario_name name = scenario_name(scenario, self);
	struct scenario_member *seen = &scenario->members[self];

	if (event->kind == EVENT_HEARTBEAT) {
		hear(scenario, event->as.heartbeat.page, event->as.heartbeat.sender, self);
	} else if (event->kind == EVENT_REQUEST &&
	           !request_is_for_resources(event->as.request.kind)) {
		add_request(scenario, name.text, event);
	} else if (event->kind == EVENT_LEAVE && !seen->has_left) {
		seen->has_left = true;
		add(scenario, scenario->now_ns, "leave %s", name.text);
	} else if (event->kind == EVENT_FAILED) {
		add(scenario, scenario->now_ns, "resource %s r%u fails", name.text,
		    event->as.resources.role + 1U);
	} else if (event->kind == EVENT_DISARM) {
		add(scenario, scenario->now_ns, "disarm %s %" PRId64 "ms", name.text,
		    event->as.disarm.limit.ns / NS_PER_MS);
	} else if (event->kind == EVENT_MAINTENANCE) {
		static const char *const words[] = {[MAINTAINED_NOTHING] = "off",
		                                    [MAINTAINED_RESOURCES] = "resource",
		                                    [MAINTAINED_ROLE] = "role"};

		add(scenario, scenario->now_ns, "maintenance %s r%u %s", name.text,
		    event->as.maintenance.role + 1U, words[event->as.maintenance.what]);
	} else if (event->kind == EVENT_FITNESS &&
	           seen->is_unfit[event->as.fitness.role] == (event->as.fitness.effect == ALLOWS)) {
		seen->is_unfit[event->as.fitness.role] = event->as.fitness.effect != ALLOWS;
		add(scenario, scenario->now_ns, "resource %s r%u %s", name.text,
		    event->as.fitness.role + 1U,
		    event->as.fitness.effect == ALLOWS ? "fit" : "unfit");
	}
}

static void keep_longest(int64_t *longest_ms, struct span took)
{
	if (took.ns / NS_PER_MS > *longest_ms)
		*longest_ms = took.ns / NS_PER_MS;
}

static void inspect_decision(struct scenario *scenario, uint8_t self,
                             const struct decision *decision)
{
	const uint8_t role = setup_role_of(&scenario->setup, decision->role);

	if (role == scenario->setup.role_count)
		return;
	if (decision->kind == DECISION_RELEASED)
		keep_longest(&scenario->members[self].stop_ms[role], decision->span);
	if (decision->kind != DECISION_UP)
		return;
	keep_longest(&scenario->members[self].start_ms[role], decision->span);
	add(scenario, scenario->now_ns, "until owner r%u %s", role + 1U,
	    scenario_name(scenario, self).text);
}

void scenario_look(struct scenario *scenario, const struct player *player, int64_t now_ns)
{
	const uint8_t self = player->setup.self;

	scenario->now_ns = now_ns;
	if (scenario->setup.member_count == 0)
		scenario->setup = player->setup;
	scenario->gates |= player->member.gates;
	follow_member(scenario, self, player);
	if (player->entry.kind != ENTRY_STEP)
		return;
	inspect_event(scenario, self, &player->entry.event);
	for (uint16_t i = 0; i < player->effects.count; i++)
		if (player->effects.items[i].kind == EFFECT_DECISION)
			inspect_decision(scenario, self, &player->effects.items[i].as.decision);
}

enum code scenario_end(struct scenario *scenario, struct error *error)
{
	if (scenario->setup.member_count == 0)
		return error_set(error, CODE_NOT_FOUND, "nothing was recorded until then");
	end(scenario);
	if (scenario->count == SCENARIO_ACTS_MAX)
		return error_set(error, CODE_TOO_LARGE,
		                 "more than %d events; end earlier with --until, or begin with a "
		                 "later recording",
		                 SCENARIO_ACTS_MAX - 1);
	return CODE_OK;
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a command would do to the roles. One forecast runs as things are, and another with the
 * command assumed. The differences between the two are the consequences of the command.
 */
#include "daemon/control/dry_run.h"

#include <string.h>

#include "config/print.h"
#include "daemon/base/json.h"
#include "daemon/platform/platform.h"
#include "daemon/status/status.h"
#include "proto/explain/copies_view.h"
#include "proto/explain/forecast.h"
#include "proto/explain/view.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/rank.h"
#include "proto/policy/read_only.h"
#include "proto/state/peers.h"

static struct dry_run begin(const struct call *call)
{
	return (struct dry_run){.call = call,
	                        .member = call->daemon->member,
	                        .setup = call->setup,
	                        .now = platform_now(),
	                        .lines = cJSON_CreateArray()};
}

static void reply(const struct dry_run *run)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddBoolToObject(json, "ok", true);
	if (!cJSON_AddItemToObject(json, "lines", run->lines))
		cJSON_Delete(run->lines);
	control_reply_json(run->call->client, json);
}

static const char *role_name(const struct dry_run *run, uint8_t role)
{
	return run->setup->roles[role].name;
}

static const char *node_name(const struct dry_run *run, uint8_t node)
{
	return run->setup->members[node].name;
}

static struct role_view view_of(const struct dry_run *run, uint8_t role)
{
	struct role_view view;

	member_view_role(run->member, role, run->now, &view);
	return view;
}

static bool is_reached(const struct dry_run *run, uint8_t node)
{
	return node == run->setup->self || peer_is_fresh(run->member, node, run->now);
}

/* --- where the roles would be */

static const char *reason_of(const struct forecast *forecast, uint8_t r,
                             char out[FORECAST_TEXT_BYTES])
{
	status_forecast_reason(forecast->schedule.setup, &forecast->roles[r], out);
	return out[0] != '\0' ? out : "no node can acquire it";
}

static void say_place(const struct dry_run *run, const struct forecast *after, uint8_t r)
{
	const struct forecast_role *role = &after->roles[r];
	const char *name = role_name(run, r);
	char text[FORECAST_TEXT_BYTES];

	if (role->is_uncertain)
		json_sentence(run->lines, "It is uncertain where %s would run: %s.", name,
		              reason_of(after, r, text));
	else if (role->next == NO_MEMBER && role->owner == NO_MEMBER)
		json_sentence(run->lines, "%s would stay down: %s.", name,
		              reason_of(after, r, text));
	else if (role->next == NO_MEMBER)
		json_sentence(run->lines, "%s would stop on %s: %s.", name,
		              node_name(run, role->owner), reason_of(after, r, text));
	else if (role->owner == NO_MEMBER)
		json_sentence(run->lines, "%s would start on %s.", name,
		              node_name(run, role->next));
	else if (role->owner != role->next)
		json_sentence(run->lines, "%s would move from %s to %s.", name,
		              node_name(run, role->owner), node_name(run, role->next));
	if (!role->is_uncertain && role->wait.ns > 0)
		json_sentence(run->lines, "%s would first wait for role %s, for up to %s.", name,
		              role_name(run, role->constraint.role), span_string(role->wait).text);
}

struct comparison {
	struct forecast before, after; /* the forecasts without the command and with it */
};

static void compare_begin(const struct dry_run *run, struct comparison *both)
{
	forecast_begin(run->member, run->now, &both->before);
	both->after = both->before;
}

/* Completes both forecasts, and reports each role that the command would place differently. The
 * roles in `always` are reported in any case, and the roles in `never` are left to the caller. */
static void say_differences(const struct dry_run *run, struct comparison *both, uint64_t always,
                            uint64_t never)
{
	const struct forecast *after = &both->after;

	forecast_failure(&both->before, 0);
	forecast_failure(&both->after, 0);
	for (uint8_t i = 0; i < run->setup->role_count; i++) {
		const uint8_t r = after->schedule.order[i];

		if (!set_has(never, r) && after->roles[r].is_wanted &&
		    (set_has(always, r) || after->roles[r].next != both->before.roles[r].next))
			say_place(run, after, r);
	}
}

/* --- start and stop */

static void say_start(const struct dry_run *run, uint8_t role)
{
	struct comparison both;

	compare_begin(run, &both);
	forecast_assume_start(&both.after, role);
	say_differences(run, &both, scheduler_family(run->setup, role), 0);
}

static void say_stop(const struct dry_run *run, uint8_t role)
{
	const uint64_t family = scheduler_family(run->setup, role);
	const uint8_t owner = view_of(run, role).owner;
	struct comparison both;

	if (owner != NO_MEMBER)
		json_sentence(run->lines, "%s would stop on %s.", role_name(run, role),
		              node_name(run, owner));
	for (uint8_t r = 0; r < run->setup->role_count; r++) {
		const struct role_view view = view_of(run, r);

		if (r != role && set_has(family, r) && view.owner != NO_MEMBER)
			json_sentence(run->lines,
			              "%s would stop on %s, because it must run with role %s.",
			              role_name(run, r), node_name(run, view.owner),
			              role_name(run, view.leader));
		if (set_has(family, r) && view.in_maintenance)
			json_sentence(run->lines, "The maintenance of %s would end.",
			              role_name(run, r));
		if (read_only_source(run->setup, r) == role && view.owner != NO_MEMBER)
			json_sentence(
			    run->lines,
			    "%s may stop, too: it needs a current replica of the data of role %s.",
			    role_name(run, r), role_name(run, role));
	}
	dry_run_stopped_resources(run, role, owner);
	compare_begin(run, &both);
	forecast_assume_stop(&both.after, role);
	say_differences(run, &both, 0, family);
	json_sentence(run->lines,
	              "%s would stay stopped until it is started, even when members restart.",
	              role_name(run, role));
}

/* --- resume */

/* Returns the penalty of the role on the node, plus the penalties of the role's followers. */
static unsigned penalty_on(const struct forecast *forecast, uint8_t role, uint8_t node)
{
	const struct schedule *s = &forecast->schedule;
	const uint64_t family = scheduler_family(s->setup, role) & s->wanted;
	unsigned sum = 0;

	for (uint8_t r = 0; r < s->setup->role_count; r++)
		if (set_has(family, r) && s->candidates[r].penalties[node] != PENALTY_UNKNOWN)
			sum += s->candidates[r].penalties[node];
	return sum;
}

/* `resume --failback` skips a move that would stop another role, or whose result is uncertain.
 * Returns the role that would be harmed, or ROLES_MAX. */
static uint8_t find_harm(const struct forecast *forecast, uint8_t moved)
{
	for (uint8_t r = 0; r < forecast->schedule.setup->role_count; r++) {
		const struct forecast_role *role = &forecast->roles[r];
		const bool leaves = role->owner != NO_MEMBER && role->next != role->owner;

		if (role->is_wanted && (leaves || r == moved) &&
		    (role->is_uncertain || role->next == NO_MEMBER))
			return r;
	}
	return ROLES_MAX;
}

/* Reports whether the role would fail back to the node, and if so applies the move to the
 * forecast. */
static void say_failback(const struct dry_run *run, struct forecast *forecast, uint8_t role,
                         uint8_t node)
{
	const uint8_t owner = forecast->schedule.nodes[role];
	const char *name = role_name(run, role), *here = node_name(run, owner);
	struct forecast moved = *forecast;
	char text[FORECAST_TEXT_BYTES];
	const bool can_move = forecast_move(&moved, role, node);
	const uint8_t harmed = find_harm(&moved, role);

	if (penalty_on(forecast, role, node) > penalty_on(forecast, role, owner)) {
		json_sentence(run->lines,
		              "%s would stay on %s, which has a lower penalty for failing probes.",
		              name, here);
	} else if (!can_move || (harmed != ROLES_MAX && moved.roles[harmed].is_uncertain)) {
		json_sentence(run->lines, "%s would stay on %s: %s.", name, here,
		              reason_of(&moved, can_move ? harmed : role, text));
	} else if (harmed != ROLES_MAX) {
		json_sentence(run->lines, "%s would stay on %s: moving it would stop role %s.",
		              name, here, role_name(run, harmed));
	} else {
		*forecast = moved;
		for (uint8_t i = 0; i < run->setup->role_count; i++) {
			const uint8_t r = moved.schedule.order[i];

			if (moved.roles[r].is_wanted && moved.roles[r].next != moved.roles[r].owner)
				say_place(run, &moved, r);
		}
	}
}

static void say_resume(const struct dry_run *run, uint8_t node, bool is_paused)
{
	struct comparison both;

	json_sentence(run->lines, is_paused ? "%s could acquire roles again." : "%s is not paused.",
	              node_name(run, node));
	compare_begin(run, &both);
	forecast_assume_resume(&both.after, node);
	struct forecast resumed = both.after;

	say_differences(run, &both, 0, 0);
	memcpy(resumed.schedule.nodes, both.after.schedule.nodes, sizeof resumed.schedule.nodes);
	for (uint8_t i = 0; i < run->setup->role_count; i++) {
		const uint8_t r = resumed.schedule.order[i], owner = resumed.schedule.nodes[r];
		const struct setup_role *role = &run->setup->roles[r];

		if (owner == NO_MEMBER || owner == node || role->with != 0 ||
		    role->with_replica != 0 || both.after.roles[r].owner == NO_MEMBER)
			continue;
		if (run->call->request->returns && role->nodes[0] == node)
			say_failback(run, &resumed, r, node);
		else if (role->fails_back && !view_of(run, r).placed &&
		         setup_role_lists(role, node) &&
		         rank_is_listed_before(run->member, r, node, owner))
			json_sentence(
			    run->lines,
			    "%s would move from %s to %s when its `failback` allows that.",
			    role->name, node_name(run, owner), node_name(run, node));
		else if (role->nodes[0] == node)
			json_sentence(run->lines, "%s would stay on %s.", role->name,
			              node_name(run, owner));
	}
}

/* --- clear */

static void say_forgotten(const struct dry_run *run, uint8_t role, uint8_t node)
{
	const struct standing standing = rank_standing(run->member, role, node, run->now);
	const char *name = role_name(run, role), *where = node_name(run, node);
	struct copies_view copies;

	if (standing.failures > 0)
		json_sentence(run->lines,
		              "Node %s would forget %u failure%s of role %s, and retry the role "
		              "without delay.",
		              where, standing.failures, standing.failures == 1 ? "" : "s", name);
	else if (standing.effect == BARS_UNTIL_RETRY)
		json_sentence(run->lines, "Node %s would retry role %s without delay.", where,
		              name);
	if (quarantine_left(run->member, node, run->now).ns > 0)
		json_sentence(run->lines, "The quarantine of node %s would end, for all roles.",
		              where);
	if (member_view_copies(run->member, role, run->now, &copies) &&
	    copies_find(&copies, node) != NULL && copies_find(&copies, node)->has_kept)
		json_sentence(run->lines,
		              "Node %s would no longer warn about the old data of role %s that it "
		              "has kept aside, which may contain acknowledged writes.",
		              where, name);
	dry_run_retried_resources(run, role, node);
}

static void say_clear(const struct dry_run *run, uint8_t role, uint8_t node)
{
	const char *name = run->call->request->role, *where = node_name(run, node);
	struct comparison both;

	if (member_may_still_run(run->member, role, node, run->now))
		json_sentence(run->lines,
		              "%s may still run on %s. This command would declare the role down "
		              "there: if it is not, it may then run on two nodes.",
		              name, where);
	if (role < run->setup->role_count && setup_role_lists(&run->setup->roles[role], node)) {
		say_forgotten(run, role, node);
		compare_begin(run, &both);
		for (uint16_t left = run->cleared; left != 0; left &= (uint16_t)(left - 1))
			forecast_assume_clear(&both.before, role, (uint8_t)__builtin_ctz(left));
		both.after = both.before;
		forecast_assume_clear(&both.after, role, node);
		say_differences(run, &both, 0, 0);
	}
	if (cJSON_GetArraySize(run->lines) == 0)
		json_sentence(run->lines, "%s has no failures on %s.", name, where);
}

/* --- verdicts, as far as this member can tell them; proto/policy/command.c gives the real ones */

static enum verdict judge_wanted(const struct dry_run *run, const struct answer_about *about)
{
	const struct role_view view = view_of(run, about->role);
	struct member_view self;

	member_view(run->member, run->now, &self);
	if (!self.quorum)
		return view.is_held ? VERDICT_HELD : VERDICT_NO_OWNER;
	if (about->kind == REQUEST_STOP)
		return view.wanted == WANTED_STOPPED ? VERDICT_ALREADY : VERDICT_ACCEPTED;
	return view.wanted == WANTED_STARTED && view.owner != NO_MEMBER ? VERDICT_ALREADY
	                                                                : VERDICT_ACCEPTED;
}

static enum verdict try_restart(const struct dry_run *run, uint8_t role)
{
	const struct role_view view = view_of(run, role);

	if (view.owner == NO_MEMBER || view.is_phase_unknown)
		return view.wanted == WANTED_STOPPED ? VERDICT_STOPPED : VERDICT_NO_OWNER;
	if (view.owner_phase != PHASE_UP && !view.defers_failure)
		return VERDICT_NOT_UP;
	return dry_run_restarted_resources(run, role, view.owner) ? VERDICT_ACCEPTED
	                                                          : VERDICT_UNSUPPORTED;
}

static enum verdict try_resume(const struct dry_run *run, uint8_t node)
{
	const struct member *m = run->member;
	const bool is_self = node == run->setup->self;
	const bool is_paused = is_self ? m->paused : m->peers[node].paused;

	if (is_paused && (is_self ? m->disk_fails : m->peers[node].readiness.disk_fails))
		return VERDICT_UNFIT;
	say_resume(run, node, is_paused);
	return VERDICT_ACCEPTED;
}

static enum verdict try_command(const struct dry_run *run, const struct answer_about *about)
{
	if (about->kind == REQUEST_RESTART)
		return try_restart(run, about->role);
	if (about->kind == REQUEST_RESUME)
		return try_resume(run, about->target);
	if (about->kind == REQUEST_CLEAR) {
		if (about->role < run->setup->role_count &&
		    !setup_role_lists(&run->setup->roles[about->role], about->target) &&
		    !member_may_still_run(run->member, about->role, about->target, run->now))
			return VERDICT_UNLISTED;
		say_clear(run, about->role, about->target);
		return VERDICT_ACCEPTED;
	}
	const enum verdict verdict = judge_wanted(run, about);

	if (verdict == VERDICT_ACCEPTED)
		(about->kind == REQUEST_STOP ? say_stop : say_start)(run, about->role);
	return verdict;
}

/* Refuses the dry run if no node that could answer is reachable, since the real command would wait
 * in vain. */
static bool refuse_unreachable(const struct dry_run *run, const struct answer_about *about)
{
	if (about->kind == REQUEST_RESUME || about->kind == REQUEST_CLEAR) {
		if (is_reached(run, about->target))
			return false;
		call_refuse(run->call,
		            "member %s is unreachable, so it would not answer the command",
		            node_name(run, about->target));
		return true;
	}
	const struct setup_role *role = &run->setup->roles[about->role];

	for (uint8_t i = 0; i < role->node_count; i++)
		if (is_reached(run, role->nodes[i]))
			return false;
	call_refuse(run->call, "no node of role %s is reachable, so none would answer the command",
	            role->name);
	return true;
}

bool dry_run_command(const struct call *call, const struct answer_about *about,
                     struct answer *answer)
{
	struct dry_run run = begin(call);

	if ((call->request->members[0] != '\0' && (run.cleared = call_members(call)) == 0) ||
	    refuse_unreachable(&run, about)) {
		cJSON_Delete(run.lines);
		return true;
	}
	*answer = (struct answer){.verdict = try_command(&run, about)};
	if (answer->verdict == VERDICT_ACCEPTED) {
		reply(&run);
		return true;
	}
	if (about->target == NO_MEMBER && view_of(&run, about->role).owner != NO_MEMBER)
		answer->target = run.setup->members[view_of(&run, about->role).owner].id;
	cJSON_Delete(run.lines);
	return false;
}

/* --- maintenance */

static void say_maintenance(const struct dry_run *run, uint8_t role, uint8_t owner, bool is_role)
{
	const char *name = role_name(run, role), *where = node_name(run, owner);

	if (is_role)
		json_sentence(
		    run->lines,
		    "A resource of %s that fails would not be restarted, and %s would stay "
		    "on %s even if it is down there.",
		    name, name, where);
	else
		json_sentence(run->lines,
		              "If resource %s fails, it would not be restarted, and role %s would "
		              "stay on %s.",
		              run->call->request->role, name, where);
	for (uint8_t r = role; is_role && (r = scheduler_leader(run->setup, r)) != ROLES_MAX;)
		json_sentence(run->lines,
		              "Role %s would not move either, because role %s must run with it.",
		              role_name(run, r), name);
	dry_run_maintained_resources(run, role, owner);
	json_sentence(run->lines, "The loss of node %s would still count as a failure of role %s.",
	              where, name);
}

void dry_run_maintenance(const struct call *call)
{
	const struct dry_run run = begin(call);
	const char *name = call->request->role;
	uint64_t named = 0;

	for (uint8_t r = 0; r < run.setup->role_count; r++) {
		const struct scopes scopes = scopes_of(call->daemon->config, r, name);

		if ((scopes.is_role || scopes.slots != 0) && view_of(&run, r).owner != NO_MEMBER)
			named |= role_bit(r);
	}
	/* If a resource runs on several nodes, the command means the instance on this node. */
	if ((named & dry_run_roles_on(&run, run.setup->self)) != 0)
		named &= dry_run_roles_on(&run, run.setup->self);
	for (; named != 0; named &= named - 1) {
		const uint8_t r = (uint8_t)__builtin_ctzll(named);
		const struct role_view view = view_of(&run, r);
		const bool is_role = strcmp(role_name(&run, r), name) == 0;

		if (call->request->ends)
			dry_run_maintained_resources(&run, r, view.owner);
		else
			say_maintenance(&run, r, view.owner, is_role);
	}
	reply(&run);
}

void dry_run_disarm(const struct call *call)
{
	const struct dry_run run = begin(call);
	struct member_view self;
	struct comparison both;

	member_view(run.member, run.now, &self);
	if (strcmp(call->request->action, "disarm") == 0) {
		json_sentence(run.lines, "During cluster maintenance no role would fail over, "
		                         "whatever fails, and no node would be fenced.");
		for (uint8_t r = 0; r < run.setup->role_count; r++)
			if (view_of(&run, r).owner != NO_MEMBER)
				json_sentence(run.lines, "%s would stay down if %s is lost.",
				              role_name(&run, r),
				              node_name(&run, view_of(&run, r).owner));
		json_sentence(run.lines,
		              "An owner that loses its quorum may still stop its roles.");
	} else if (self.disarmed_for.ns == 0) {
		json_sentence(run.lines, "The cluster is not in maintenance.");
	} else {
		json_sentence(run.lines, "Failover would resume.");
		compare_begin(&run, &both);
		forecast_assume_armed(&both.after);
		say_differences(&run, &both, 0, 0);
	}
	reply(&run);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The nodes report on the file that they use now. What the new file may change does not rule a node
 * out: a constraint is left to the scheduler, and a node whose resources are in doubt comes last.
 */
#include "tools/config/schedule.h"

#include <string.h>

#include "proto/wire/heartbeat.h"
#include "tools/client/document.h"
#include "tools/client/turns.h"

static bool reports(const struct status_role_node *report, enum condition_code code)
{
	return strcmp(report->reason, condition_word(code)) == 0;
}

/* Returns what keeps the role off the node under any configuration, or NULL. */
static const char *obstacle_of(const struct status_member *member,
                               const struct status_role_node *report)
{
	if (!turns_is_up(member))
		return text_or(member->state_text, "?");
	if (member->paused)
		return condition_word(CONDITION_PAUSED);
	return reports(report, CONDITION_DISK) ? condition_word(CONDITION_DISK) : NULL;
}

/* Returns why the node cannot run the role now, or NULL if it can or if the new file affects the
 * reason. */
static const char *doubt_of(const struct status_role_node *report)
{
	if (reports(report, CONDITION_CONSTRAINT) || reports(report, CONDITION_UNLISTED) ||
	    strcmp(report->reason, "not-heard-of") == 0 ||
	    strcmp(report->reason, "config-mismatch") == 0)
		return NULL;
	return text_is_set(report->reason) ? report->reason : nullptr;
}

/* Adds a node to the role's candidates. `member` is absent if only the new file has the node, and
 * `report` is absent if only the new file lists the node for the role. */
static void observe_node(struct candidates *candidates, uint8_t node,
                         const struct status_member *member, const struct status_role_node *report)
{
	if (member->is_present && obstacle_of(member, report) != NULL)
		return;
	candidates->ready |= member_bit(node);
	candidates->penalties[node] = report->is_present && !report->penalty.is_known
	                                  ? PENALTY_UNKNOWN
	                                  : (uint16_t)report->penalty.value;
	if (!member->is_present || doubt_of(report) != NULL || report->failures > 0)
		candidates->failed |= member_bit(node);
}

static void observe_role(struct schedule *s, uint8_t r, const struct status *status)
{
	const struct setup_role *role = &s->setup->roles[r];
	const struct status_role *seen = status_role_named(&status->roles, role->name);

	s->scope |= role_bit(r);
	s->wanted |= seen->wanted == STATUS_ROLE_WANTED_STOPPED ? 0 : role_bit(r);
	s->nodes[r] = NO_MEMBER;
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint8_t node = role->nodes[i];
		const char *name = s->setup->members[node].name;

		observe_node(&s->candidates[r], node, status_member_named(&status->members, name),
		             view_node(seen, name));
		if (strcmp(seen->owner, name) == 0)
			s->nodes[r] = node;
	}
	if (s->nodes[r] == NO_MEMBER)
		return;
	s->stickiness.claimed |= role_bit(r);
	if (strcmp(view_node(seen, seen->owner)->phase, "down") != 0)
		s->stickiness.up |= role_bit(r);
	s->stickiness.pinned |= view_in_maintenance(seen) ? role_bit(r) : 0;
}

void reload_schedule_make(struct reload_schedule *out, const struct setup *after,
                          const struct status *status)
{
	struct schedule *s = &out->schedule;

	scheduler_order(after, out->order);
	*s = (struct schedule){.setup = after, .order = out->order};
	out->status = status;
	for (uint8_t p = 0; p < after->member_count; p++) {
		const struct status_member *member =
		    status_member_named(&status->members, after->members[p].name);

		s->quarantined |= member->quarantine_ms > 0 ? member_bit(p) : 0;
		s->paused |= member->paused ? member_bit(p) : 0;
	}
	for (uint8_t r = 0; r < after->role_count; r++)
		observe_role(s, r, status);
	scheduler_run(s);
	if (!status->maintenance.is_present)
		scheduler_reunite_all(s);
}

static const struct status_role *role_seen(const struct reload_schedule *made, uint8_t r)
{
	return status_role_named(&made->status->roles, made->schedule.setup->roles[r].name);
}

bool reload_schedule_stops(const struct reload_schedule *made, uint8_t r)
{
	const struct schedule *s = &made->schedule;
	const char *owner = role_seen(made, r)->owner;

	if (!text_is_set(owner) || (s->wanted & role_bit(r)) == 0)
		return false;
	/* The role stops if it gets no node, another node, or has a constraint: a follower stops
	 * while its leader is away, even if the leader then comes to the same node. */
	return s->nodes[r] == NO_MEMBER || s->constraints[r].kind != CONSTRAINT_NONE ||
	       strcmp(s->setup->members[s->nodes[r]].name, owner) != 0;
}

bool reload_schedule_awaits_seed(const struct reload_schedule *made, uint8_t r)
{
	return made->schedule.setup->roles[r].copies > 0 && !role_seen(made, r)->replication.seeded;
}

uint64_t reload_schedule_unplaced(const struct reload_schedule *made)
{
	uint64_t roles = 0;

	for (uint8_t r = 0; r < made->schedule.setup->role_count; r++)
		if (made->schedule.nodes[r] == NO_MEMBER || reload_schedule_awaits_seed(made, r))
			roles |= role_bit(r);
	return roles;
}

void reload_schedule_warn(const struct reload_schedule *made, uint8_t r, struct buffer *out)
{
	const char *next = made->schedule.setup->members[made->schedule.nodes[r]].name;
	const char *doubt = doubt_of(view_node(role_seen(made, r), next));

	if (doubt != NULL)
		buffer_add(out,
		           "; the role may stay down, since its next node %s is not ready now: %s",
		           next, doubt);
}

void reload_schedule_explain(const struct reload_schedule *made, uint8_t r, struct buffer *out)
{
	const struct setup *setup = made->schedule.setup;
	char constraint[CONSTRAINT_TEXT_BYTES];

	if (reload_schedule_awaits_seed(made, r)) {
		buffer_add(
		    out, "the role has replicated data, and is down until `failoverd seed %s NODE`",
		    setup->roles[r].name);
		/* A role that is new in the file may need no seed: the voters keep the in-sync set
		 * of an earlier role with the same name. */
		if (!role_seen(made, r)->configured)
			buffer_add(out, ", unless a role of this name was seeded before");
		return;
	}
	constraint_text(setup, made->schedule.constraints[r], constraint);
	buffer_add(out, "no node can take the role%s%s", constraint[0] != '\0' ? "; " : "",
	           constraint);
	for (uint8_t i = 0; i < setup->roles[r].node_count; i++) {
		const uint8_t node = setup->roles[r].nodes[i];
		const char *name = setup->members[node].name;
		const struct status_member *member =
		    status_member_named(&made->status->members, name);

		if ((made->schedule.candidates[r].ready & member_bit(node)) == 0)
			buffer_add(out, "; %s: %s", name,
			           obstacle_of(member, view_node(role_seen(made, r), name)));
	}
}

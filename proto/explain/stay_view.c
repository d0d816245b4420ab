/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Asks the scheduler the same question as the owner of a family does (failback.c), and puts the
 * answer in words.
 */
#include "proto/explain/stay_view.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "proto/explain/template.h"
#include "proto/policy/failback.h"
#include "proto/policy/rank.h"
#include "proto/policy/scheduler.h"
#include "proto/state/disarm.h"

/* Checks whether maintenance or a back-off holds back a family that the scheduler would move. */
static void add_waits(const struct member *m, struct instant now, struct stay_view *view)
{
	const struct instant until = failback_family_stays_until(m, view->leader);
	if (disarm_is_on(m, now)) {
		view->stay.reason = STAY_MAINTENANCE;
	} else if (view->owner == m->setup->self && instant_before(now, until)) {
		view->stay.reason = STAY_BACK_OFF;
		view->left = instant_since(until, now);
	}
}

bool member_view_stay(const struct member *m, uint8_t r, struct instant now, struct stay_view *view)
{
	const uint8_t leader = scheduler_head(m->setup, r);
	struct schedule s;
	if (leader == r)
		return false;
	rank_observe(m, scheduler_scope(m->setup, r), now, &s);
	if (s.nodes[r] != NO_MEMBER || !set_has(s.stickiness.up, leader))
		return false;
	*view = (struct stay_view){.follower = r, .leader = leader, .owner = s.nodes[leader]};
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].readiness.disk_fails)
			s.candidates[leader].ready &= (uint16_t)~member_bit(p);
	scheduler_run(&s);
	if (s.nodes[leader] != view->owner)
		return false;
	view->stay = scheduler_stay(&s, r);
	if (view->stay.reason == STAY_PENDING)
		add_waits(m, now, view);
	return view->stay.reason != STAY_NONE;
}

/* --- for display */

/* {node} is the node to which the family does not move, {role} the role that is in the way. */
static const struct {
	const char *word, *text;
} reasons[STAY_REASONS] = {
    [STAY_NONE] = {"", ""},
    [STAY_NO_NODE] = {"no-node", "no other node can run role {follower}"},
    [STAY_LEADER] = {"leader-unfit", "node {node} cannot acquire role {leader}"},
    [STAY_FAILED] = {"failed", "role {follower} has already failed on node {node}"},
    [STAY_UNPROVEN] = {"not-ready", "node {node} is not known to be ready to run both roles"},
    [STAY_QUARANTINE] = {"quarantine", "{node} is in quarantine"},
    [STAY_CONSTRAINT] = {"constraint", "the role cannot move to {node}: {constraint}"},
    [STAY_BROKEN] = {"family-failed",
                     "role {role} would have to move, too, and has failed twice on {node}"},
    [STAY_PRIORITY] =
	{"priority",
         "role {role} would have to leave {node} to make room, but its priority is not lower"},
    [STAY_INFLUENCE] = {"no-influence", "{node} could run both roles, but `influence = no` is set"},
    [STAY_MAINTENANCE] = {"maintenance",
                          "the role moves to {node} only after the maintenance has ended"},
    [STAY_PAUSED] = {"paused",
                     "the role does not move to {node} while its owner {owner} is paused"},
    [STAY_LIMIT] = {"failover-limit", "{follower} has reached its failover_limit"},
    [STAY_BACK_OFF] = {"back-off",
                       "the role came back recently, and moves to {node} in {seconds} s"},
    [STAY_PENDING] = {"pending",
                      "the role is due to move to {node}; its owner {owner} decides when"},
};

const char *stay_word(enum stay_reason reason)
{
	return reasons[reason].word;
}

void stay_text(const struct setup *setup, const struct stay_view *view, char out[STAY_TEXT_BYTES])
{
	const struct stay *stay = &view->stay;
	const int64_t second = span_ms(1000).ns;
	char constraint[CONSTRAINT_TEXT_BYTES], seconds[24];
	const struct template_part parts[] = {
	    {"{follower}", setup->roles[view->follower].name},
	    {"{leader}", setup->roles[view->leader].name},
	    {"{owner}", setup->members[view->owner].name},
	    {"{node}", stay->node == NO_MEMBER ? "" : setup->members[stay->node].name},
	    {"{role}", setup->roles[stay->constraint.role].name},
	    {"{constraint}", constraint},
	    {"{seconds}", seconds},
	};
	const size_t count = sizeof parts / sizeof parts[0];
	constraint_text(setup, stay->constraint, constraint);
	snprintf(seconds, sizeof seconds, "%" PRId64, (view->left.ns + second - 1) / second);
	template_expand("{leader} stays on {owner} without {follower}: ", parts, count, out,
	                STAY_TEXT_BYTES);
	const size_t used = strlen(out);
	template_expand(reasons[stay->reason].text, parts, count, out + used,
	                STAY_TEXT_BYTES - used);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Answers go through passive_hear; claims and votes of members are written in. See witnessed.h.
 */
#include "tests/proto/witnessed.h"

#include "proto/witness/passive.h"

struct solo *witnessed_new(void)
{
	struct solo *s = solo_new();
	s->setup.members[WITNESS].is_node = false;
	s->setup.members[WITNESS].is_passive = true;
	for (unsigned r = 0; r < SOLO_ROLES; r++)
		s->setup.roles[r].nodes[2] = E;
	solo_set_voters(s, "ACE");
	witnessed_send(s);
	return s;
}

void witnessed_send(struct solo *s)
{
	sent_add(&s->m.sent,
	         (struct sent){++s->m.seq, s->now, s->m.timing.lease, s->m.timing.release});
}

struct claim *witnessed_claim(struct solo *s, enum claim_state state)
{
	struct claim *claim = &s->m.roles[ROLE].claim;
	*claim = (struct claim){.state = state,
	                        .since = s->now,
	                        .epoch = EPOCH,
	                        .first_seq = s->m.seq,
	                        .lease_end = solo_after(s, LEASE_MS),
	                        .covers = s->setup.roles[ROLE].identities};
	return claim;
}

void witnessed_support(struct solo *s)
{
	struct role *role = &s->m.roles[ROLE];
	witnessed_send(s);
	role->voter = (struct voter){
	    .holder = s->m.self_id, .granted = EPOCH, .until = solo_after(s, PROMISE_MS)};
	role->promised = role->claim.covers;
	solo_hear(s, "E");
	solo_hear_role(s, E, ROLE,
	               (struct role_report){.holder = s->m.self_id,
	                                    .granted = EPOCH,
	                                    .by = {s->m.incarnation, s->m.seq}});
}

struct witness_votes witnessed_votes(const struct solo *s, uint8_t holder, uint64_t epoch)
{
	struct witness_votes votes = {.mark.version = 1, .count = SOLO_ROLES};
	if (holder != NO_MEMBER)
		votes.votes[ROLE] =
		    (struct witness_vote){.holder = MEMBER_ID + (uint64_t)holder,
		                          .granted = epoch,
		                          .by = {s->m.incarnation, s->m.seq},
		                          .lease = span_ms(LEASE_MS),
		                          .release = span_ms(RELEASE_MS),
		                          .identities = s->setup.roles[ROLE].identities};
	votes.votes[ROLE].top = epoch;
	for (unsigned r = 0; r < SOLO_ROLES; r++)
		votes.votes[r].role = ROLE_ID + r;
	return votes;
}

void witnessed_answer(struct solo *s, const struct witness_votes *votes)
{
	const enum witness_answer answer = votes != NULL ? WITNESS_VOTES : WITNESS_NONE;
	s->m.passive.is_asked = true;
	s->m.passive.asked_at = s->now;
	passive_hear(solo_step(s),
	             &(struct event){.kind = EVENT_WITNESS,
	                             .as.witness = {s->m.passive.requests, answer, votes}});
}

bool witnessed_writes(struct solo *s)
{
	s->out.ask_witness = false;
	passive_update(solo_step(s));
	return s->out.ask_witness && set_has(s->m.passive.writes, ROLE);
}

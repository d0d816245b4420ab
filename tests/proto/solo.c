/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes into a member what pages and its disk would have left there; see solo.h.
 */
#include "tests/proto/solo.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/lease/record.h"

struct solo *solo_new(void)
{
	struct solo *s = calloc(1, sizeof *s);
	ck_assert_ptr_nonnull(s);
	s->setup = (struct setup){
	    .cluster_id = 1,
	    .config_digest = 1,
	    .timing = {span_ms(HEARTBEAT_MS), span_ms(LEASE_MS), span_ms(RELEASE_MS)},
	    .member_count = SOLO_MEMBERS,
	    .role_count = SOLO_ROLES};
	for (unsigned p = 0; p < SOLO_MEMBERS; p++)
		s->setup.members[p] = (struct setup_member){
		    .id = MEMBER_ID + p, .is_node = true, .votes = true, .path_count = 1};
	for (unsigned r = 0; r < SOLO_ROLES; r++)
		s->setup.roles[r] = (struct setup_role){.id = ROLE_ID + r,
		                                        .identities = {1, {RESOURCE_ID + r}},
		                                        .node_count = 3,
		                                        .nodes = {A, B, C}};
	solo_wait(s, 1000000);
	member_init(&s->m, &s->setup, &s->disk, NULL, 1, s->now);
	record_persisted(solo_step(s), s->m.write_seq);
	s->m.abstaining = false;
	s->m.abstain_until = s->now;
	return s;
}

void solo_boot(struct solo *s, const struct durable *disk, const struct kept *kept)
{
	memset(&s->m, 0, sizeof s->m);
	member_init(&s->m, &s->setup, disk, kept, 1, s->now);
}

struct step *solo_step(struct solo *s)
{
	s->out.count = 0;
	s->m.changed = false;
	s->m.now = s->now;
	s->m.wake = INSTANT_NEVER;
	s->step = (struct step){.m = &s->m, .now = s->now, .out = &s->out};
	return &s->step;
}

unsigned solo_logged(const struct solo *s, enum decision_kind kind)
{
	unsigned count = 0;
	for (unsigned i = 0; i < s->out.count; i++)
		if (s->out.items[i].kind == EFFECT_DECISION &&
		    s->out.items[i].as.decision.kind == kind)
			count++;
	return count;
}

struct instant solo_after(const struct solo *s, int64_t ms)
{
	return instant_plus(s->now, span_ms(ms));
}

void solo_wait(struct solo *s, int64_t ms)
{
	s->now = solo_after(s, ms);
}

void solo_set_voters(struct solo *s, const char *members)
{
	struct voters voters = {0};
	for (; *members != '\0'; members++)
		voters.ids[voters.count++] = s->setup.members[*members - 'A'].id;
	s->m.voters = s->m.membership.next_voters = voters;
	s->m.voters_id = voters_digest(&voters);
}

void solo_hear(struct solo *s, const char *members)
{
	for (; *members != '\0'; members++) {
		struct peer *peer = &s->m.peers[*members - 'A'];
		peer->heard = (struct stamp){1, peer->heard.seq + 1};
		peer->heard_at = s->now;
		peer->fresh_until = solo_after(s, LEASE_MS);
		peer->timing = s->setup.timing;
		peer->voters = s->m.voters_id;
		peer->roles_id = s->m.roles_id;
	}
}

void solo_hear_passive(struct solo *s)
{
	s->setup.members[E].is_node = false;
	s->setup.members[E].is_passive = true;
	s->m.passive.is_known = true;
	s->m.peers[E].heard_at = s->now;
	s->m.peers[E].voters = s->m.voters_id;
}

struct peer_role_report *solo_hear_role(struct solo *s, uint8_t peer, uint8_t role,
                                        struct role_report report)
{
	struct peer_role_report *heard = &s->m.peers[peer].roles[role];
	report.role = s->m.roles[role].id;
	*heard = (struct peer_role_report){
	    .known = true, .report = report, .at = s->now, .fresh_until = solo_after(s, LEASE_MS)};
	return heard;
}

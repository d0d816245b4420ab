/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes into a member what pages and its disk would have left there; see solo.h.
 */
#include "tests/proto/solo.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/lease/record.h"

enum { START_MS = 1000000 };

static struct solo *configured(uint8_t members, uint8_t roles)
{
	struct solo *s = calloc(1, sizeof *s);
	ck_assert_ptr_nonnull(s);
	s->setup = (struct setup){
	    .name_hash = 1,
	    .config_digest = 1,
	    .timing = {span_ms(HEARTBEAT_MS), span_ms(LEASE_MS), span_ms(RELEASE_MS)},
	    .member_count = members,
	    .role_count = roles};
	for (unsigned p = 0; p < members; p++)
		s->setup.members[p] = (struct setup_member){
		    .id = MEMBER_ID + p, .is_node = true, .votes = true, .path_count = 1};
	for (unsigned r = 0; r < roles; r++)
		s->setup.roles[r] = (struct setup_role){.id = ROLE_ID + r,
		                                        .identities = {1, {RESOURCE_ID + r}},
		                                        .node_count = members < 3 ? members : 3,
		                                        .nodes = {A, B, C}};
	s->now = solo_at(0);
	s->role = &s->m.roles[CLAIM_ROLE];
	s->claim = &s->role->claim;
	return s;
}

static void start(struct solo *s)
{
	member_init(&s->m, &s->setup, &s->disk, NULL, 1, s->now);
	record_persisted(solo_step(s), s->m.write_seq);
	s->m.abstaining = false;
	s->m.abstain_until = s->now;
}

struct solo *solo_new(void)
{
	struct solo *s = configured(SOLO_MEMBERS, SOLO_ROLES);
	start(s);
	return s;
}

struct solo *solo_among(uint8_t members)
{
	struct solo *s = configured(members, CLAIM_ROLE + 1);
	s->disk.incarnation = 1;
	s->disk.voters = setup_voters(&s->setup);
	start(s);
	s->m.seq = 100;
	for (unsigned p = B; p < members; p++)
		s->m.peers[p].voters = s->m.voters_id;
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

struct instant solo_at(int64_t ms)
{
	return (struct instant){span_ms(START_MS + ms).ns};
}

int64_t solo_ms(struct instant t)
{
	ck_assert_int_eq(t.ns % span_ms(1).ns, 0);
	return t.ns / span_ms(1).ns - START_MS;
}

struct step *solo_step_at(struct solo *s, int64_t ms)
{
	s->now = solo_at(ms);
	return solo_step(s);
}

void solo_claim(struct solo *s, enum claim_state state, int64_t lease_end_ms)
{
	s->claim->state = state;
	s->claim->epoch = CLAIM_EPOCH;
	s->claim->first_seq = s->m.seq + 1;
	s->claim->lease_end = solo_at(lease_end_ms);
	s->claim->release_limit = s->setup.timing.release;
}

void solo_remove_voter(struct solo *s, uint8_t member)
{
	s->setup.members[member].votes = false;
	s->m.voters = setup_voters(&s->setup);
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

struct peer_role_report *solo_hear_claim(struct solo *s, uint8_t peer, enum claim_state state,
                                         uint64_t epoch)
{
	struct peer *sender = &s->m.peers[peer];
	const struct stamp next = {1, sender->roles[CLAIM_ROLE].stamp.seq + 1};
	const struct role_report report = {
	    .is_candidate = true, .claim = state, .claim_epoch = epoch};
	struct peer_role_report *heard = solo_hear_role(s, peer, CLAIM_ROLE, report);
	heard->stamp = next;
	heard->promise = timing_promise(s->setup.timing);
	sender->heard_at = heard->at;
	sender->fresh_until = heard->fresh_until;
	return heard;
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The member is started as any other, and spared its abstention; see lease_bench.h.
 */
#include "tests/proto/lease_bench.h"

#include <check.h>
#include <stdlib.h>

#include "proto/lease/record.h"

enum { START_MS = 1000000, FIRST_ROLE_ID = 70 };

struct instant bench_at(int64_t ms)
{
	return (struct instant){span_ms(START_MS + ms).ns};
}

int64_t bench_ms(struct instant t)
{
	ck_assert_int_eq(t.ns % span_ms(1).ns, 0);
	return t.ns / span_ms(1).ns - START_MS;
}

static void fill_setup(struct setup *setup, uint8_t members)
{
	setup->timing = (struct timing){span_ms(200), span_ms(2000), span_ms(500)};
	setup->member_count = members;
	setup->role_count = BENCH_ROLE + 1;
	for (uint8_t i = 0; i < members; i++)
		setup->members[i] =
		    (struct setup_member){.id = i + 1u, .is_node = true, .votes = true};
	for (uint8_t r = 0; r < setup->role_count; r++) {
		setup->roles[r].id = (uint64_t)FIRST_ROLE_ID + r;
		setup->roles[r].node_count = members;
		for (uint8_t i = 0; i < members; i++)
			setup->roles[r].nodes[i] = i;
	}
}

struct bench *bench_new(uint8_t members)
{
	struct bench *b = calloc(1, sizeof *b);
	ck_assert_ptr_nonnull(b);
	fill_setup(&b->setup, members);
	const struct durable disk = {.incarnation = 1, .voters = setup_voters(&b->setup)};
	member_init(&b->m, &b->setup, &disk, NULL, 1, bench_at(0));
	record_persisted(bench_step(b, 0), b->m.write_seq);
	b->m.abstaining = false;
	b->m.abstain_until = bench_at(0);
	b->m.seq = 100;
	for (uint8_t p = 1; p < members; p++)
		b->m.peers[p].voters = b->m.voters_id;
	b->role = &b->m.roles[BENCH_ROLE];
	b->claim = &b->role->claim;
	return b;
}

struct step *bench_step(struct bench *b, int64_t ms)
{
	b->step = (struct step){.m = &b->m, .now = bench_at(ms), .out = &b->out};
	b->out.count = 0;
	b->m.now = b->step.now;
	b->m.wake = INSTANT_NEVER;
	b->m.changed = false;
	return &b->step;
}

void bench_claim(struct bench *b, enum claim_state state, int64_t lease_end_ms)
{
	b->claim->state = state;
	b->claim->epoch = BENCH_EPOCH;
	b->claim->first_seq = b->m.seq + 1;
	b->claim->lease_end = bench_at(lease_end_ms);
	b->claim->release_limit = b->setup.timing.release;
}

struct peer_role_report *bench_report(struct bench *b, uint8_t peer, enum claim_state state,
                                      uint64_t epoch)
{
	struct peer_role_report *heard = &b->m.peers[peer].roles[BENCH_ROLE];
	*heard = (struct peer_role_report){
	    .known = true,
	    .report = {.role = b->role->id,
	               .is_candidate = true,
	               .claim = state,
	               .claim_epoch = epoch},
	    .stamp = {1, heard->stamp.seq + 1},
	    .at = b->step.now,
	    .fresh_until = instant_plus(b->step.now, b->setup.timing.lease),
	    .promise = timing_promise(b->setup.timing),
	};
	b->m.peers[peer].heard_at = heard->at;
	b->m.peers[peer].fresh_until = heard->fresh_until;
	return heard;
}

void bench_remove_voter(struct bench *b, uint8_t member)
{
	b->setup.members[member].votes = false;
	b->m.voters = setup_voters(&b->setup);
}

unsigned bench_logged(const struct bench *b, enum decision_kind kind)
{
	unsigned count = 0;
	for (uint16_t i = 0; i < b->out.count; i++)
		count += b->out.items[i].kind == EFFECT_DECISION &&
		         b->out.items[i].as.decision.kind == kind;
	return count;
}

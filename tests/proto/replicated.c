/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes into a member what an in-sync set, its peers and its driver would have left there.
 */
#include "tests/proto/replicated.h"

#include <check.h>

#include "proto/replica/copy.h"
#include "proto/replica/in_sync.h"

uint16_t letters(const char *members)
{
	uint16_t set = 0;
	for (; *members != '\0'; members++)
		set |= member_bit((uint8_t)(*members - 'A'));
	return set;
}

struct role_report *replicated_report(struct solo *s, uint8_t peer)
{
	return &s->m.peers[peer].roles[CLAIM_ROLE].report;
}

void replicated_step(struct solo *s)
{
	in_sync_update(solo_step(s), CLAIM_ROLE);
}

void replicated_hear(struct solo *s, struct copy_status status)
{
	status.asked_at = s->now;
	in_sync_hear(solo_step(s), CLAIM_ROLE, &status);
	in_sync_update(&s->step, CLAIM_ROLE);
}

struct copy_status replicated_status(const struct solo *s)
{
	struct copy_status status = s->role->replication.status;
	status.verb = VERB_STATUS;
	return status;
}

struct solo *replicated_new(const char *set)
{
	struct solo *s = solo_among(3);
	struct setup_role *role = &s->setup.roles[CLAIM_ROLE];
	const struct copy_report copy = {
	    .state = COPY_REPLICA, .data = DATA_ID, .position = POSITION, .durable = FLOOR};
	role->copies = 2;
	role->min_copies = 1;
	role->max_lag = span_ms(MAX_LAG_MS);
	s->role->record = (struct record){
	    .epoch = CLAIM_EPOCH, .in_sync = {.version = 1, .data = DATA_ID, .floor = FLOOR}};
	for (unsigned i = 0; set[i] != '\0'; i++)
		s->role->record.in_sync.members[i] = s->setup.members[set[i] - 'A'].id;
	s->role->stored = s->role->record;
	solo_wait(s, LEASE_MS);
	solo_hear(s, "BC");
	for (uint8_t p = B; p <= C; p++)
		solo_hear_role(s, p, CLAIM_ROLE,
		               (struct role_report){.is_candidate = true, .copy = copy});
	replicated_hear(s, (struct copy_status){.state = COPY_REPLICA,
	                                        .data = DATA_ID,
	                                        .position = POSITION,
	                                        .durable = FLOOR,
	                                        .follows = NO_MEMBER});
	return s;
}

struct solo *replicated_owner(const char *set)
{
	struct solo *s = replicated_new(set);
	solo_claim(s, CLAIM_HOLDING, 100 * LEASE_MS);
	s->claim->confirmed_at = s->now;
	s->role->voter.holder = s->m.self_id;
	s->role->voter.granted = CLAIM_EPOCH;
	for (uint8_t p = B; p <= C; p++) {
		struct role_report *report = replicated_report(s, p);
		report->holder = s->m.self_id;
		report->granted = CLAIM_EPOCH;
		report->record = s->role->record;
		report->record.epoch--;
	}
	replicated_step(s);
	return s;
}

struct solo *replicated_primary(const char *set)
{
	struct solo *s = replicated_owner(set);
	struct copy_status status = replicated_status(s);
	replicated_store(s, "ABC");
	s->role->phase = PHASE_UP;
	status.state = COPY_PRIMARY;
	status.waits_for = status.connected = letters(set) & letters("BC");
	status.confirmed[B] = status.confirmed[C] = POSITION;
	replicated_hear(s, status);
	ck_assert(in_sync_is_committed(&s->m, CLAIM_ROLE, s->now));
	return s;
}

void replicated_hear_primary(struct solo *s, uint64_t epoch)
{
	struct role_report *report = replicated_report(s, B);
	report->claim = CLAIM_HOLDING;
	report->claim_epoch = epoch;
	report->phase = PHASE_UP;
	report->copy.state = COPY_PRIMARY;
	replicated_step(s);
}

void replicated_store(struct solo *s, const char *members)
{
	for (; *members != '\0'; members++) {
		const uint8_t p = (uint8_t)(*members - 'A');
		*(p == A ? &s->role->stored : &replicated_report(s, p)->record) = s->role->record;
	}
	replicated_step(s);
}

uint16_t replicated_set(const struct solo *s)
{
	return copy_set_members(&s->m, CLAIM_ROLE);
}

struct copy_order replicated_order(const struct solo *s)
{
	return member_copy_order(&s->m, CLAIM_ROLE, s->now);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An owner that learns of another one with a later epoch: its lease is over, whatever its clock
 * says. Releases nothing; election.c sees the end of the lease.
 */
#include "proto/lease/superseded.h"

#include "proto/lease/lease.h"
#include "proto/lease/record.h"
#include "proto/state/peers.h"

/*
 * Somebody owns the role at a later epoch. No majority grants that while this lease runs, by clocks
 * within the bound; so the clock of this machine stood still with it, as when a hypervisor paused
 * it, and the lease end it waits for is long past.
 */
static uint8_t superseded_by(const struct member *m, uint8_t r)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer_role_report *heard = &m->peers[p].roles[r];
		const struct role_report *report = &heard->report;
		if (p == m->setup->self || !heard->known || !report->is_candidate ||
		    report->claim_epoch <= m->roles[r].claim.epoch)
			continue;
		if (report->claim == CLAIM_HOLDING || report->claim == CLAIM_RELEASING)
			return p;
	}
	return NO_MEMBER;
}

void superseded_update(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	uint8_t owner = superseded_by(step->m, r);
	/* Only an owner writes a record: a later one is as good as its claim. And after the last of
	 * an epoch this owner could carry out no command. */
	if (role->record.epoch > role->claim.epoch || record_is_last(&role->record))
		lease_shorten(&role->claim, step->now);
	if (owner == NO_MEMBER)
		return;
	uint64_t epoch = step->m->peers[owner].roles[r].report.claim_epoch;
	if (epoch > role->noted_owner_epoch)
		step_note(step, (struct note){.kind = NOTE_OWNER_SEEN,
		                              .role = role->id,
		                              .peer = owner,
		                              .epoch = epoch});
	cause_see_owner(role, step->m->setup->members[owner].id, epoch);
	lease_shorten(&role->claim, step->now);
}

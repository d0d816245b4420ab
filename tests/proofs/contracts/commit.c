/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of R2 and R5: whose disk counts towards the commit of an in-sync set.
 */
#include "proto/state/step.h"
#include "tests/proofs/contracts/common.h"

/*@
predicate is_same_set(struct record a, struct record b) =
	a.epoch == b.epoch && a.in_sync.version == b.in_sync.version;
*/

/*@
requires \valid_read(m) && \valid_read(m->setup) && r < ROLES_MAX && p < MEMBERS_MAX;
assigns \nothing;
ensures own_disk: \result && p == m->setup->self ==>
	is_same_set(m->roles[r].stored, m->roles[r].record) &&
	m->roles[r].voter.holder == m->self_id &&
	m->roles[r].voter.granted == m->roles[r].claim.epoch;
ensures on_disk: \result && p != m->setup->self ==>
	is_same_set(m->peers[p].roles[r].report.record, m->roles[r].record);
ensures with_its_vote: \result && p != m->setup->self ==>
	m->peers[p].roles[r].report.holder == m->self_id &&
	m->peers[p].roles[r].report.granted == m->roles[r].claim.epoch;
*/
static bool has_stored(const struct member *m, uint8_t r, uint8_t p);

#include "proto/replica/in_sync.c"

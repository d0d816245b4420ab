/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contracts of look-ups in a member's memory, which member.c proves.
 */
#pragma once

#include "proto/state/step.h"
#include "tests/proofs/contracts/common.h"

/*@
// Where the page with this number is kept, if it is.
logic integer slot(struct sent_log *log, integer seq) =
	seq % (log->is_short ? SENT_SHORT : SENT_MAX);
*/

/*@
requires \valid_read(log);
assigns \nothing;
ensures \result == (log->is_short ? SENT_SHORT : SENT_MAX);
*/
unsigned sent_room(const struct sent_log *log);

/*@
requires \valid_read(log);
assigns \result \from log, seq;
ensures 0 <= slot(log, seq) < SENT_MAX;
ensures \result != \null <==> seq > 0 && log->entries[slot(log, seq)].seq == seq;
ensures \result != \null ==> \result == &log->entries[slot(log, seq)] && \valid_read(\result);
*/
const struct sent *sent_find(const struct sent_log *log, uint64_t seq);

/*@
requires \valid_read(step) && \valid(step->m);
assigns step->m->wake.ns;
ensures \result != 0 <==> step->now.ns >= t.ns;
*/
bool step_reached(struct step *step, struct instant t);

/*@
requires \valid_read(m) && \valid_read(m->setup) && peer < MEMBERS_MAX;
assigns \nothing;
ensures \result ==> peer == m->setup->self || m->peers[peer].voters == m->voters_id;
*/
bool peer_same_voters(const struct member *m, uint8_t peer);

/*@
requires \valid_read(m) && r < ROLES_MAX;
assigns \result \from m, r;
ensures \valid_read(\result);
*/
const struct identities *sharing_declared(const struct member *m, uint8_t r);

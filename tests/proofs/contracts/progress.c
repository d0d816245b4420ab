/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contracts of R4: when a replica is taken to have every acknowledged write.
 */
#include "proto/replica/progress.h"
#include "tests/proofs/contracts/common.h"

/*@
predicate has(integer bits, integer member) = ((uint64_t)bits >> member & 1) != 0;
*/

/*@
requires index < 64;
assigns \nothing;
ensures \result != 0 <==> has(bits, index);
*/
static inline bool set_has(uint64_t bits, uint8_t index);

/*@
requires \valid(progress) && \valid_read(status) && member < MEMBERS_MAX;
assigns progress->mark, progress->marked_at, progress->is_mark_awaited;
ensures progress->mark == status->position;
ensures progress->is_mark_awaited != 0 <==> has(status->waits_for, member);
*/
static void mark(struct progress *progress, const struct copy_status *status, uint8_t member);

/*@
requires \valid(progress) && \valid_read(status) && member < MEMBERS_MAX;
assigns *progress;
ensures by_the_mark: progress->has_all ==> \old(progress->has_all || progress->is_mark_awaited);
behavior behind:
	assumes !has(status->connected, member) || status->confirmed[member] < progress->mark;
	ensures progress->has_all == \old(progress->has_all);
	ensures progress->mark == \old(progress->mark);
	ensures progress->is_mark_awaited == \old(progress->is_mark_awaited);
behavior reached:
	assumes has(status->connected, member) && status->confirmed[member] >= progress->mark;
	ensures progress->has_all != 0 <==> \old(progress->is_mark_awaited) != 0;
	ensures progress->mark == status->position;
	ensures progress->is_mark_awaited != 0 <==> has(status->waits_for, member);
*/
static void check(struct progress *progress, const struct copy_status *status, uint8_t member);

/*@
requires \valid(progress);
assigns progress->is_mark_awaited, progress->has_all;
ensures !progress->is_mark_awaited && !progress->has_all;
*/
void progress_doubt(struct progress *progress);

/*@
requires \valid(progress) && \valid_read(status) && member < MEMBERS_MAX;
assigns *progress;
ensures awaited: progress->has_all ==>
	has(status->waits_for, member) && has(status->connected, member);
ensures caught_up: progress->has_all ==> \old(progress->has_all) ||
	status->confirmed[member] >= status->position ||
	(\old(progress->is_mark_awaited) && status->confirmed[member] >= \old(progress->mark));
ensures marked_while_awaited: progress->is_mark_awaited ==> has(status->waits_for, member) &&
	(progress->mark == status->position ||
	 (\old(progress->is_mark_awaited) && progress->mark == \old(progress->mark)));
*/
void progress_hear(struct progress *progress, const struct copy_status *status, uint8_t member);

#include "proto/replica/progress.c"

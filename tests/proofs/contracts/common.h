/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The terms that all contracts use, and the contracts of helpers, which common.c proves.
 */
#pragma once

#include "proto/base/setup.h"
#include "proto/wire/heartbeat.h"

/*@
// From INSTANT_PAST to INSTANT_NEVER, which is 73 years each way.
predicate is_instant(integer ns) = INT64_MIN / 4 <= ns <= INT64_MAX / 4;
predicate is_span(integer ns) = 0 <= ns <= INT64_MAX / 4;
// A lease or release of at most a day. Files and pages are limited to ten minutes.
predicate is_setting(integer ns) = 0 <= ns <= 86400 * 1000000000;

// The process that said `before` said `stamp`, then or later.
predicate continues(struct stamp stamp, struct stamp before) =
	stamp.incarnation == before.incarnation && (uint64_t)(stamp.seq - before.seq) < 1 << 32;

predicate is_newer(struct record a, struct record than) =
	a.epoch > than.epoch || (a.epoch == than.epoch && (a.counter > than.counter ||
	(a.counter == than.counter && a.in_sync.version > than.in_sync.version)));

// `promise` on the fastest clock takes no less time than `covered` on the slowest.
predicate outlasts(integer promise, integer covered) =
	promise * (1000 - DRIFT_PER_MILLE) >= covered * (1000 + DRIFT_PER_MILLE);
*/

/*@
requires INT64_MIN <= t.ns + d.ns <= INT64_MAX;
assigns \nothing;
ensures \result.ns == t.ns + d.ns;
*/
static inline struct instant instant_plus(struct instant t, struct span d);

/*@
requires INT64_MIN <= t.ns - d.ns <= INT64_MAX;
assigns \nothing;
ensures \result.ns == t.ns - d.ns;
*/
static inline struct instant instant_minus(struct instant t, struct span d);

/*@
requires INT64_MIN <= t.ns + ns <= INT64_MAX;
assigns \nothing;
ensures \result.ns == (t.ns == INSTANT_PAST.ns || t.ns == INSTANT_NEVER.ns ? t.ns : t.ns + ns);
*/
static inline struct instant instant_shift(struct instant t, int64_t ns);

/*@
requires INT64_MIN <= later.ns - earlier.ns <= INT64_MAX;
assigns \nothing;
ensures \result.ns == later.ns - earlier.ns;
*/
static inline struct span instant_since(struct instant later, struct instant earlier);

/*@
assigns \nothing;
ensures \result != 0 <==> a.ns < b.ns;
*/
static inline bool instant_before(struct instant a, struct instant b);

/*@
assigns \nothing;
ensures \result != 0 <==> now.ns >= t.ns;
*/
static inline bool instant_reached(struct instant now, struct instant t);

/*@
assigns \nothing;
ensures \result.ns == \min(a.ns, b.ns);
*/
static inline struct instant instant_earlier(struct instant a, struct instant b);

/*@
assigns \nothing;
ensures \result.ns == \max(a.ns, b.ns);
*/
static inline struct instant instant_later(struct instant a, struct instant b);

/*@
assigns \nothing;
ensures \result != 0 <==> continues(stamp, before);
*/
bool stamp_continues(struct stamp stamp, struct stamp before);

/*@
requires \valid_read(a) && \valid_read(than);
assigns \nothing;
ensures \result != 0 <==> is_newer(*a, *than);
*/
bool record_newer(const struct record *a, const struct record *than);

/*@
requires INT64_MIN <= ms * 1000000 <= INT64_MAX;
assigns \nothing;
ensures \result.ns == ms * 1000000;
*/
static inline struct span span_ms(int64_t ms);

/*@
assigns \nothing;
ensures \result != 0 <==> 0 < release.ns <= GATED_RELEASE_MS * 1000000;
*/
bool release_is_gated(struct span release);

/*@
requires is_setting(timing.lease.ns) && is_setting(timing.release.ns);
assigns \nothing;
ensures outlasts: outlasts(\result.ns, timing.lease.ns + timing.release.ns);
ensures is_span(\result.ns);
// While `time` passes, the clocks of owner and voter advance by these amounts.
check ensures owner_is_down: \forall integer time, owner, voter;
	1000 * owner >= (1000 - DRIFT_PER_MILLE) * time &&
	1000 * voter <= (1000 + DRIFT_PER_MILLE) * time &&
	voter >= \result.ns ==> owner >= timing.lease.ns + timing.release.ns;
*/
struct span timing_promise(struct timing timing);

/*@
predicate has_voter(struct voters *voters, integer id) =
	\exists integer i; 0 <= i < voters->count && voters->ids[i] == id;
*/

/*@
requires \valid_read(voters) && voters->count <= MEMBERS_MAX;
assigns \nothing;
ensures \result != 0 ==> has_voter(voters, id);
*/
bool voters_contain(const struct voters *voters, uint64_t id);

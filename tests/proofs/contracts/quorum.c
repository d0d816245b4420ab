/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The code behind quorum_shared.h, and the proof that two majorities share a voter.
 */
#include "proto/base/quorum.h"

/*@
predicate sorted(struct tally t) =
	\forall integer i, j; 0 <= i <= j < t.count ==> t.at[i].ns >= t.at[j].ns;

// `new` has the votes of `old`, and `ns` at its place k in their order.
predicate inserted(struct tally old, struct tally new, integer ns) =
	new.count == old.count + 1 &&
	\forall integer k; 0 <= k <= old.count &&
		(k == 0 || old.at[k - 1].ns >= ns) && (k == old.count || old.at[k].ns < ns) ==>
	new.at[k].ns == ns &&
	(\forall integer i; 0 <= i < k ==> new.at[i].ns == old.at[i].ns) &&
	(\forall integer i; k <= i < old.count ==> new.at[i + 1].ns == old.at[i].ns);
*/

#include "tests/proofs/contracts/quorum_shared.h"

#include "proto/base/quorum.c"

/* A lemma: two sets of voters that have none in common do not both reach the quorum. */
/*@
requires \valid_read(a + (0 .. voters - 1)) && \valid_read(b + (0 .. voters - 1));
assigns \nothing;
ensures majorities_meet: \result ==> \exists integer i; 0 <= i < voters && a[i] && b[i];
*/
bool are_majorities(const bool *a, const bool *b, uint8_t voters)
{
	int in_a = 0, in_b = 0;
	/*@
	loop invariant 0 <= in_a <= n && 0 <= in_b <= n && n <= voters;
	loop invariant in_a + in_b > n ==> \exists integer i; 0 <= i < n && a[i] && b[i];
	loop assigns n, in_a, in_b;
	loop variant voters - n;
	*/
	for (int n = 0; n < voters; n++) {
		in_a += a[n] ? 1 : 0;
		in_b += b[n] ? 1 : 0;
	}
	return in_a >= quorum_of(voters) && in_b >= quorum_of(voters);
}

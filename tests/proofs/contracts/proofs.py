# SPDX-License-Identifier: Apache-2.0
"""What the proofs need beside the contracts, and the faults that they must notice."""

from mutant import Mutant

#: ACSL wants a loop's invariant next to the loop. check.py adds these comments to a copy of the
#: sources, before the first loop of the function. `k < j < k + 2` stands for j == k + 1, with
#: which the prover would instantiate the quantifier without end.
LOOPS = {
    ("proto/base/quorum.c", "tally_add"): r"""
        loop invariant 0 <= i <= \at(tally->count, Pre) == tally->count - 1;
        loop invariant \forall integer k; 0 <= k < i ==>
            tally->at[k].ns == \at(tally->at[k].ns, Pre);
        loop invariant \forall integer k, j; i <= k < j < k + 2 && j < tally->count ==>
            tally->at[j].ns == \at(tally->at[k].ns, Pre);
        loop invariant \forall integer j; i < j < tally->count ==> tally->at[j].ns < at.ns;
        loop invariant \forall integer k, j; 0 <= k <= j < tally->count && k != i && j != i ==>
            tally->at[k].ns >= tally->at[j].ns;
        loop invariant \let k = i; k < tally->count - 1 ==> \at(tally->at[k].ns, Pre) < at.ns;
        loop assigns i, *tally;
        loop variant i;""",
    ("proto/base/setup.c", "voters_contain"): r"""
        loop invariant 0 <= i <= voters->count;
        loop assigns i;
        loop variant voters->count - i;""",
}

OWN_OPTIONS = {
    "common": ["-no-warn-unsigned-overflow"],  # stamp_continues subtracts modulo 2^64
    "member": ["-wp-alias-vars=m"],  # as a single value, a member is too large for the prover
}

#: Proofs without smoke tests and the goals about valid pointers, which would take too long.
LARGE = {"lease", "passive"}

#: In addition to those of tests/mutants.
OWN_MUTANTS = [
    Mutant(
        "accepts-lower-ballot",
        "proto/voters/acceptor.c",
        "ballot < own->promised",
        "false",
        "no ballot below the promised one is accepted",
    )
]

#: A mutant; then the proof, function and postcondition that it must leave open.
FAULTS = [
    ("promise-ignored", "voter", "grants", "available"),
    ("majority-too-small", "quorum", "quorum_of", "more_than_half"),
    ("witness-lease-shrinks", "passive", "own_vote", "never_shortened"),
    ("accepts-lower-ballot", "acceptor", "acceptor_answer", "promise_kept"),
]
#: Those that `--short` leaves out.
MORE_FAULTS = [
    ("promise-shortened", "voter", "voter_consider", "never_shortened"),
    ("promise-without-drift", "common", "timing_promise", "outlasts"),
    ("todays-lease", "lease", "add_vote", "from_the_send"),
    ("own-vote-beyond-its-promise", "lease", "add_own_vote", "within_promise"),
    ("grows-before-caught-up", "progress", "check", "by_the_mark"),
    ("commits-without-votes", "commit", "has_stored", "with_its_vote"),
    ("witness-takes-own-name", "passive", "may_take", "promise_kept"),
]

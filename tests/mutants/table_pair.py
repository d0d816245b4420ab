# SPDX-License-Identifier: Apache-2.0
"""Mutants of two nodes that fence each other and have no third vote."""

from mutant import Mutant

RACES = ("sim:pair-races",)

PAIR = [
    Mutant(
        "pair-ignores-accepted-change", "proto/state/voter_set.c",
        "(void)change_apply(membership->next.change, &next);", "",
        "a node that accepted other voters does not continue alone", killers=("proto/two_node",)),
    Mutant(
        "pair-reuses-lost-epochs", "proto/voters/paxos.c", "voters.count == 1 ? 2 : 1", "1",
        "a node skips the generation that its partner may have used alone and forgotten",
        killers=("scenario/two-nodes-fence-stale",)),
    Mutant(
        "pair-fences-after-boot", "proto/voters/two_node.c",
        "(pair->is_current || is_confirmed(m, step->now))",
        "(m->persisted > 0 || is_confirmed(m, step->now))",
        "a node continues alone only if it has heard its partner since it booted", killers=RACES),
    Mutant(
        "pair-ignores-new-process", "proto/voters/two_node.c",
        "if (!stamp_continues(heard, pair->heard)) {", "if (pair->heard.incarnation == 0) {",
        "a new process of the partner voids the fencing",
        killers=("scenario/two-nodes-fence-race",)),
    Mutant(
        "pair-goes-on-unconfirmed", "proto/voters/two_node.c",
        "if (may && (pair->is_off ||", "if (may && (pair->is_due ||",
        "a node continues alone only after the power-off is confirmed", killers=RACES),
    Mutant(
        "pair-speaks-while-storing", "proto/page.c", " || two_node_is_mute(m)", "",
        "a node that is about to continue alone answers nobody", killers=RACES),
    Mutant(
        "pair-leaver-stays-current", "proto/state/voter_set.c",
        "return !m->leaving && !m->relearning &&", "return !m->relearning &&",
        "a node that says that it leaves does not continue alone", killers=("proto/two_node",)),
    Mutant(
        "pair-accepts-under-own-lease", "proto/voters/paxos.c",
        "two_node_allows(step, asks.proposal)", "true",
        "no other voters are accepted while a lease rests on a node's own vote alone",
        killers=("scenario/two-nodes-fence-operator",)),
    Mutant(
        "pair-forced-while-partner-runs", "proto/voters/force.c",
        "= m->setup->is_pair;", "= false;",
        "an operator forces one of a pair only while the other is off",
        killers=("scenario/two-nodes-fence-partition",)),
    Mutant(
        "pair-fences-while-disarmed", "proto/voters/two_node.c", "!disarm_is_on(m, step->now)",
        "true",
        "a disarmed pair fences nobody", killers=("scenario/two-nodes-fence-partition",)),
    Mutant(
        "pair-trusts-full-disk", "proto/voters/two_node.c",
        "return m->persisted >= m->pair.trial;", "return true;",
        "a node that cannot write its state neither fences nor falls silent",
        killers=("scenario/two-nodes-fence-disk-full",)),
    Mutant(
        "pair-both-go-first", "proto/voters/two_node.c",
        "span_times(turn, before)", "span_times(turn, 0 * before)",
        "the two nodes have different turns", killers=("sim:pair-turns",)),
    Mutant(
        "pair-fences-out-of-turn", "proto/voters/two_node.c", "into <= early.ns", "early.ns > 0",
        "an agent is started only early in a turn", killers=("scenario/two-nodes-fence-switch",)),
    Mutant(
        "pair-fences-slow-partner", "proto/voters/two_node.c",
        "return m->longest_promise;", "return m->timing.lease;",
        "a new worker waits for a partner with a longer lease",
        killers=("proto/two_node",)),
    Mutant(
        "pair-takes-heard-for-off", "proto/voters/force.c",
        "m->pair.is_gone ||", "m->setup->is_pair ||",
        "the word of an operator does not free the roles of a partner that is heard",
        killers=("scenario/two-nodes-fence-once",)),
]

# SPDX-License-Identifier: Apache-2.0
"""Mutants of the limits on what a member with a stolen key makes the others believe."""

from mutant import Mutant

LIES = [
    Mutant(
        "relearner-believes-all", "proto/lease/peer_limits.c",
        "if (is_plausible(step, sender, highest))",
        "if (m->relearning || is_plausible(step, sender, highest))",
        "a member that was made to relearn is not led to the last epoch",
        killers=("proto/liar_numbers",)),
    Mutant(
        "any-leap-in-reach", "proto/lease/peer_limits.c",
        "if (epoch - near > EPOCH_LEAP) {", "if (epoch == 0) {",
        "an epoch that is far ahead is approached, not believed",
        killers=("proto/liar_numbers",)),
    Mutant(
        "nobody-catches-up", "proto/lease/peer_limits.c",
        "epoch - near <= CATCH_UP_LEAPS * EPOCH_LEAP", "epoch - near <= EPOCH_LEAP",
        "a member that a thief has led away is not left there",
        killers=("proto/liar_numbers",)),
    Mutant(
        "one-is-a-majority", "proto/lease/peer_limits.c",
        "return count >= quorum_of(m->voters.count);", "return count >= 1;",
        "one voter alone does not vouch for an epoch",
        killers=("proto/liar_numbers",)),
    Mutant(
        "no-majority-followed", "proto/lease/peer_limits.c",
        "return count >= quorum_of(m->voters.count);", "return count > MEMBERS_MAX;",
        "a member without state goes at once where a majority is",
        killers=("proto/liar_numbers",)),
    Mutant(
        "learns-what-it-disbelieves", "proto/receive.c",
        "if (is_taken_whole || (!m->relearning && !m->membership.stored.is_unsettled))",
        "if (is_taken_whole || sender != NO_MEMBER)",
        "a page that was not believed does not end the relearning",
        killers=("proto/liar_numbers",)),
    Mutant(
        "lone-word-counts-always", "proto/lease/peer_limits.c",
        "against < quorum_of(m->voters.count))", "against <= MEMBERS_MAX)",
        "one member alone cannot make another abstain again and again",
        killers=("proto/liar_numbers",)),
    Mutant(
        "lone-word-counts-once-only", "proto/lease/peer_limits.c",
        "against < quorum_of(m->voters.count))", "against > MEMBERS_MAX)",
        "a member that is needed for a majority is followed to a new life",
        killers=("proto/liar_numbers",)),
    Mutant(
        "resources-under-any-name", "proto/lease/peer_limits.c",
        "return shares_another_file(m, sender) ? 0 : role;", "return 0;",
        "a node does not keep others from a role that does not list it",
        killers=("proto/liar",)),
    Mutant(
        "older-file-loses-its-vote", "proto/lease/peer_limits.c",
        "if (has_vote && identities_have(", "if (!has_vote && r == 0 && identities_have(",
        "an owner with the older file keeps the vote for its resources",
        killers=("proto/liar",)),
    Mutant(
        "records-at-any-rate", "proto/receive.c",
        "\tif (has_record)\n", "",
        "a counter that rises with each page keeps no disk busy",
        killers=("proto/liar_numbers",)),
    Mutant(
        "owner-pays-for-records", "proto/lease/peer_limits.c",
        "if (is_of_owner || ", "if ((is_of_owner && r == ROLES_MAX) || ",
        "the records of an owner are taken at any rate",
        killers=("proto/liar_numbers",)),
    Mutant(
        "last-counter-stays", "proto/lease/record.c",
        "record.counter = 0;", "record.counter = UINT32_MAX;",
        "after the last counter a new owner counts from 0",
        killers=("proto/liar_numbers",)),
    Mutant(
        "last-counter-keeps-its-owner", "proto/lease/claim.c",
        " || record_is_last(&role->record)", "",
        "an owner that can write no record any more makes way",
        killers=("proto/liar_numbers",)),
    Mutant(
        "record-above-all-epochs", "proto/lease/record.c",
        "voter_raise_seen(&step->m->roles[r].voter, record->epoch);", "",
        "a new owner has a higher epoch than the record",
        killers=("proto/liar_numbers",)),
    Mutant(
        "any-promise-heard", "proto/voters/handover.c",
        "promise_capped(page->longest_promise)", "page->longest_promise",
        "nobody abstains for a longer promise than there can be",
        killers=("proto/liar_numbers",)),
    Mutant(
        "any-promise-stored", "proto/lease/snapshot.c",
        "promise_capped(durable->longest_promise)", "durable->longest_promise",
        "nor for one that an older version has stored",
        killers=("proto/liar_numbers",)),
]

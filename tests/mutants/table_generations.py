# SPDX-License-Identifier: Apache-2.0
"""Mutants of voters that change: the chain, the choice of a successor, and the forced quorum."""

from mutant import Mutant

HANDOVER, PAXOS = ("proto/handover",), ("proto/paxos",)
FOUNDING = ("proto/founding",)
MEMBERSHIP, FORCE = ("proto/membership",), ("proto/force",)

GENERATIONS = [
    # --- the chain
    Mutant(
        "generation-not-followed", "proto/voters/membership.c",
        "return generation_newer(its, own);", "return false;",
        "a member enters any later generation that it hears of", killers=MEMBERSHIP),
    Mutant(
        "file-is-followed", "proto/voters/membership.c", "page->state_id == STATE_ID_INITIAL && ",
        "", "only a member that formed the cluster knows its first voters", killers=MEMBERSHIP),
    Mutant(
        "votes-of-any-generation", "proto/base/generation.c",
        "if (is_legacy_first(succession))\n\t\treturn voters_digest",
        "if (succession != NULL)\n\t\treturn voters_digest",
        "a vote counts only in the generation that it names", killers=HANDOVER),
    Mutant(
        "entering-frees-votes", "proto/voters/membership.c", "\tepochs_doubt(m);\n",
        "\tepochs_doubt(m);\n\tfor (uint8_t r = 0; r < m->role_count; r++)\n"
        "\t\tm->roles[r].voter.holder = 0;\n",
        "a promise binds in the next generation, too", killers=HANDOVER),
    Mutant(
        "several-voters-at-once", "proto/voters/paxos.c",
        "&forcing, &voters);",
        "&forcing, (voters = setup_voters(m->setup), &voters));",
        "a successor differs by one voter", killers=("sim:successors",)),
    Mutant(
        "seeker-goes-on", "proto/voters/membership.c",
        "\tgive_way(step, is_forced && membership->stored.is_unsettled);\n", "",
        "a seeker withdraws when it enters a generation", killers=HANDOVER),
    Mutant(
        "seeker-backs-off", "proto/lease/claim.c", "claim->policy.seek_after = step->now;",
        "claim->policy.seek_after = instant_plus(step->now, step->m->timing.heartbeat);",
        "and asks again at once", killers=HANDOVER),
    Mutant(
        "seeker-stays-passed-over", "proto/policy/split_vote.c",
        "is_passed_over_by(step, r, p);", "(is_passed_over_by(step, r, p) && false);",
        "a voter that settles does not delay a takeover", killers=HANDOVER),
    Mutant(
        "owner-gives-up", "proto/voters/membership.c",
        "\tgive_way(step, is_forced && membership->stored.is_unsettled);",
        "\tgive_way(step, true);", "an owner stays when the voters change", killers=HANDOVER),
    # --- the choice
    Mutant(
        "half-decides", "proto/voters/membership.c", "if (count >= quorum_of(m->voters.count))",
        "if (count >= (m->voters.count + 1) / 2)", "half of the voters decide nothing",
        killers=PAXOS),
    Mutant(
        "half-proposes", "proto/voters/paxos.c",
        "!membership_is_quorum(m, supporters.all, step->now)", "false",
        "a ballot needs a quorum that takes part", killers=PAXOS),
    Mutant(
        "ballots-add-up", "proto/voters/paxos.c", "said.accepted == highest &&", "",
        "only accepts of one ballot decide", killers=PAXOS),
    Mutant(
        "no-first-phase", "proto/voters/paxos.c", " && supporters.promising == supporters.all", "",
        "a proposer first has its ballot promised", killers=PAXOS),
    Mutant(
        "no-adoption", "proto/voters/proposal.c", "if (accepted.kind != CHANGE_NONE)", "if (false)",
        "what may be decided is proposed again", killers=PAXOS),
    Mutant(
        "earlier-adopted", "proto/voters/paxos.c", "said.accepted > highest", "said.accepted != 0",
        "it is the change of the highest ballot", killers=PAXOS),
    Mutant(
        "late-accept", "proto/voters/acceptor.c", "ballot < own->promised || ", "",
        "no ballot below the promised one is accepted", killers=PAXOS),
    Mutant(
        "ballots-forgotten", "proto/voters/membership.c", "\tif (was_replaced)\n",
        "\tm->membership.stored.promised = m->membership.stored.accepted = 0;\n"
        "\tm->membership.stored.change = (struct change){0};\n"
        "\tm->membership.next = m->membership.stored;\n"
        "\tif (was_replaced)\n",
        "what was promised and accepted survives a reboot", killers=PAXOS),
    Mutant(
        "ballots-said-early", "proto/voters/membership.c", ".succession = m->membership.stored,",
        ".succession = m->membership.next,", "it is on disk before it is said", killers=PAXOS),
    Mutant(
        "change-is-no-quorum", "proto/voters/membership.c",
        "membership_is_reached(m, p, step->now)",
        "peer_counts(m, p, step->now)", "a change raises no alarm",
        killers=("scenario/voters-change",)),
    Mutant(
        "abstainer-added", "proto/voters/proposal.c", "voters_among(m, able, voters)",
        "voters_among(m, scene->present, voters)", "no change costs an owner its lease",
        killers=PAXOS),
    Mutant(
        "files-may-differ", "proto/voters/paxos.c",
        "proposal_dissenter(m, step->now) != NO_MEMBER",
        "false", "nothing is proposed while the files differ", killers=PAXOS),
    # --- settling
    Mutant(
        "settles-alone", "proto/voters/handover.c", ">= quorum_of(m->voters.count)", ">= 1",
        "a voter first stores the commands that a majority knows", killers=HANDOVER),
    Mutant(
        "settles-at-once", "proto/voters/handover.c", "instant_plus(step->now, wait)", "step->now",
        "no successor is accepted while leases of the generation before may stand",
        killers=HANDOVER),
    Mutant(
        "settles-by-own-promise", "proto/voters/membership.c", "\thandover_hear(m, page);\n", "",
        "the wait is for the longest promise of any voter", killers=HANDOVER),
    Mutant(
        "reboot-settles", "proto/voters/membership.c", "\tif (was_replaced)\n",
        "\tm->membership.stored.is_unsettled = m->membership.next.is_unsettled = false;\n"
        "\tif (was_replaced)\n", "a restart does not end that wait", killers=HANDOVER),
    Mutant(
        "epochs-not-handed-on", "proto/voters/handover.c",
        "voter_raise_top(&m->roles[r].voter, m->roles[r].voter.seen);", ";",
        "a settled voter grants no epoch of an earlier generation", killers=HANDOVER),
    Mutant(
        "unsettled-vouch", "proto/lease/epochs.c", " && handover_is_vouched(m)", "",
        "only a settled member knows what another granted in earlier generations",
        killers=HANDOVER),
    Mutant(
        "endless-not-handed-on", "proto/voters/handover.c", "if (its->endless &&", "if (false &&",
        "an owner that has to be fenced is not forgotten by two changes", killers=HANDOVER),
    # --- lost disks
    Mutant(
        "same-voter-again", "proto/lease/recovery.c",
        "voters_have_other_state(&m->voters, m->self_id, m->state_id)", "false",
        "a member that lost its state is not the voter that it was", killers=MEMBERSHIP),
    Mutant(
        "lost-vote-counts", "proto/lease/lease.c", " || m->peers[peer].relearning", "",
        "what it grants supports no lease", killers=MEMBERSHIP),
    Mutant(
        "forgetful-acceptor", "proto/voters/paxos.c", " || peer_is_relearning(m, p)", "",
        "it is no acceptor", killers=PAXOS),
    Mutant(
        "settles-by-the-lost", "proto/voters/handover.c", "is_passive || peer_is_relearning(m, p)",
        "is_passive", "it knows nothing of the generation before", killers=MEMBERSHIP),
    Mutant(
        "quorum-without-all", "proto/voters/membership.c",
        "count > 0 && membership_is_complete(m, now)", "count > 0 && now.ns > 0",
        "fewer than a majority decide only with every member there", killers=MEMBERSHIP),
    Mutant(
        "quorum-under-lost-lease", "proto/voters/membership.c", " || m->peers[p].abstaining))",
        "))", "and when no lease rests on a lost vote", killers=MEMBERSHIP),
    # --- founding
    Mutant(
        "majority-founds", "proto/voters/founding.c", "if (!is_ready(m, p, now))",
        "if (peer_is_fresh(m, p, now) && !is_ready(m, p, now))",
        "founding needs every member", killers=FOUNDING),
    Mutant(
        "used-store-founds", "proto/voters/founding.c", "!m->passive.is_foreign &&", "",
        "and a passive witness that no cluster has used", killers=FOUNDING),
    Mutant(
        "clusters-merge", "proto/receive.c",
        "cluster_ids_conflict(member_cluster_id(m), page->cluster_id) ||", "",
        "a member ignores every other cluster", killers=FOUNDING),
    Mutant(
        "learns-before-joining", "proto/receive.c",
        "!membership_has_cluster(m) && page->cluster_id != CLUSTER_ID_NONE", "false",
        "a new member learns nothing from a cluster that it has not joined", killers=FOUNDING),
    Mutant(
        "image-is-a-founder", "proto/lease/snapshot.c",
        "kept == NULL && !membership_has_cluster(m)", "false",
        "a disk image from before the founding is no first voter", killers=FOUNDING),
    # --- the forced quorum
    Mutant(
        "opens-without-all", "proto/voters/handover.c", "== m->voters.count",
        ">= quorum_of(m->voters.count)",
        "a forced generation opens only when all its voters are in it", killers=FORCE),
    Mutant(
        "opens-without-records", "proto/voters/handover.c", "m->peers[p].is_learned &&", "",
        "it opens with what all its voters know", killers=FORCE),
    Mutant(
        "store-taken-by-non-voter", "proto/voters/force.c",
        "voters_include(m, p) && !peer_is_relearning(m, p)", "!peer_is_relearning(m, p)",
        "only a voter with its state shows that hosts are no copy", killers=("proto/force_rules",)),
    Mutant(
        "contest-unheard", "proto/voters/handover.c", "m->membership.peers[p].is_contested ||", "",
        "one voter that contests it keeps all closed", killers=FORCE),
    Mutant(
        "renews-before-open", "proto/lease/voting.c", "if (is_closed) {", "if (false) {",
        "no vote is given or renewed until it is open", killers=FORCE),
    Mutant(
        "epochs-of-the-absent", "proto/lease/claim.c", "used > first ? used : first",
        "used + 0 * first", "epochs grow beyond those of the members that are off",
        killers=("scenario/force-twice",)),
    Mutant(
        "forces-counted", "proto/voters/force.c", "is_set ? seconds",
        "is_set && used > 0 ? seconds", "a force outranks an earlier one that it does not know",
        killers=("scenario/force-twice",)),
    Mutant(
        "opens-at-once", "proto/voters/handover.c", "!step_reached(step, membership->settles_at)",
        "(membership->stored.id.number > 0 && !step_reached(step, membership->settles_at))",
        "it opens only a promise after that", killers=FORCE),
    Mutant(
        "own-vote-stuck", "proto/lease/voter.c", "\t\tvoter->by = by;", "\t\t(void)by;",
        "an owner that restarts while it gives up frees its own vote", killers=FORCE),
    Mutant(
        "owner-outlasts-force", "proto/voters/membership.c", "\t\tgive_way(step, true);", "\t\t;",
        "an owner that hears of a forced generation gives up at once", killers=FORCE),
    Mutant(
        "any-part-forces", "proto/voters/force.c", "!blocks(&named, &m->voters) || ", "",
        "the named voters block the generation that they leave", killers=FORCE),
    Mutant(
        "predecessor-ignored", "proto/voters/force.c", "else if (m->membership.next.is_unsettled)",
        "else if (false)", "the generation before that one is over", killers=FORCE),
    Mutant(
        "accepted-ignored", "proto/voters/force.c",
        " ||\n\t       !blocks_successor(m, &report->voters, own->change)", "",
        "a named voter contests it if they do not block what it accepted", killers=FORCE),
    Mutant(
        "further-follows", "proto/voters/force.c",
        "generation_newer(own->id, its->forcing.basis) ||",
        "", "a named voter contests it if it is in a later generation", killers=FORCE),
    Mutant(
        "only-voters-off", "proto/voters/force.c", "} else if (!m->setup->members[p].is_passive) {",
        "} else if (voters_include(m, p)) {", "every other member is off, voter or not",
        killers=FORCE),
    Mutant(
        "hold-ignored", "proto/voters/force.c", " || may_be_held(m)", "",
        "nobody blocks an owner that holds without a majority", killers=FORCE),
    # --- voters that never change
    Mutant(
        "section-not-counted", "proto/page.c", "m->page_count++;",
        "m->page_count = m->first_page ? 1 : (uint8_t)(m->page_count + 1);",
        "the pace goes by all pages of a heartbeat", killers=("proto/pace",)),
]

# SPDX-License-Identifier: Apache-2.0
"""Mutants of voters that change: the chain, the choice of a successor, and the forced quorum."""

from mutant import Mutant

SETTLE, SUCCESSOR = ("proto/settle",), ("proto/successor",)
FOLLOW, FORCED = ("proto/follow",), ("proto/forced",)

GENERATIONS = [
    # --- the chain
    Mutant(
        "votes-of-any-generation", "proto/base/generation.c",
        "if (generation_is_first(succession->id))\n\t\treturn voters_digest",
        "if (succession != NULL)\n\t\treturn voters_digest",
        "a vote counts only in the generation that it names", killers=SETTLE),
    Mutant(
        "entering-frees-votes", "proto/voters/membership.c", "\tepochs_doubt(m);\n",
        "\tepochs_doubt(m);\n\tfor (uint8_t r = 0; r < m->role_count; r++)\n"
        "\t\tm->roles[r].voter.holder = 0;\n",
        "a promise binds in the next generation, too", killers=SETTLE),
    Mutant(
        "several-voters-at-once", "proto/voters/paxos.c",
        "\t\tmembership_enter(step, id, &m->membership.stored.forcing, &voters);",
        "\t\tmembership_enter(step, id, &m->membership.stored.forcing,\n"
        "\t\t            (voters = setup_voters(m->setup), &voters));",
        "a successor differs by one voter", killers=("sim:successors",)),
    Mutant(
        "seeker-goes-on", "proto/voters/membership.c",
        "\tgive_way(step, is_forced && membership->stored.is_unsettled);\n", "",
        "a seeker withdraws when it enters a generation", killers=SETTLE),
    Mutant(
        "seeker-backs-off", "proto/lease/claim.c", "claim->policy.seek_after = step->now;",
        "claim->policy.seek_after = instant_plus(step->now, step->m->timing.heartbeat);",
        "and asks again at once", killers=SETTLE),
    Mutant(
        "seeker-stays-passed-over", "proto/policy/split_vote.c",
        "if (is_passed_over_by(step, r, p))",
        "if (is_passed_over_by(step, r, p) && false)",
        "a voter that settles does not delay a takeover", killers=SETTLE),
    Mutant(
        "owner-gives-up", "proto/voters/membership.c",
        "\tgive_way(step, is_forced && membership->stored.is_unsettled);",
        "\tgive_way(step, true);", "an owner stays when the voters change", killers=SETTLE),
    Mutant(
        "generation-not-followed", "proto/voters/catch_up.c", "(members & (members - 1)) != 0 ||",
        "",
        "a member that was away enters the generation of the others", killers=FOLLOW),
    # --- the choice
    Mutant(
        "half-decides", "proto/voters/paxos.c",
        "leading(acceptors, &change) >= quorum_of(m->voters.count)",
        "leading(acceptors, &change) >= (m->voters.count + 1) / 2",
        "half of the voters decide nothing", killers=SUCCESSOR),
    Mutant(
        "half-proposes", "proto/voters/paxos.c", "return count >= quorum_of(m->voters.count);",
        "return count >= (m->voters.count + 1) / 2;",
        "a ballot needs a majority that takes part", killers=SUCCESSOR),
    Mutant(
        "ballots-add-up", "proto/voters/paxos.c", "acceptors->of[j].accepted == one->accepted &&", "",
        "only accepts of one ballot decide", killers=SUCCESSOR),
    Mutant(
        "no-first-phase", "proto/voters/paxos.c",
        "if (acceptor->promised != m->membership.stance.ballot)", "if (false)",
        "a proposer first has its ballot promised", killers=SUCCESSOR),
    Mutant(
        "no-adoption", "proto/voters/paxos.c", "may_be_decided ? last->change : ", "",
        "what may be decided is proposed again", killers=SUCCESSOR),
    Mutant(
        "earlier-adopted", "proto/voters/paxos.c", "acceptor->accepted > last->accepted",
        "acceptor->accepted != 0", "it is the change of the highest ballot", killers=SUCCESSOR),
    Mutant(
        "late-accept", "proto/voters/paxos.c", " || asks->ballot < promised", "",
        "no ballot below the promised one is accepted", killers=SUCCESSOR),
    Mutant(
        "ballots-forgotten", "proto/voters/membership.c", "\tif (m->voters.count == 0)\n",
        "\tm->membership.stored.promised = m->membership.stored.accepted = 0;\n"
        "\tm->membership.stored.change = (struct change){0};\n\tm->membership.next = m->membership.stored;\n"
        "\tif (m->voters.count == 0)\n",
        "what was promised and accepted survives a reboot", killers=SUCCESSOR),
    Mutant(
        "ballots-said-early", "proto/voters/membership.c", ".succession = m->membership.stored,",
        ".succession = m->membership.next,", "it is on disk before it is said", killers=SUCCESSOR),
    Mutant(
        "change-is-no-quorum", "proto/voters/membership.c",
        "membership_is_reached(m, p, step->now)",
        "peer_counts(m, p, step->now)", "a change raises no alarm",
        killers=("scenario/voters-change",)),
    Mutant(
        "abstainer-added", "proto/voters/proposal.c", "voters_among(m, able, &voters)",
        "voters_among(m, scene->present, &voters)", "no change costs an owner its lease",
        killers=SUCCESSOR),
    Mutant(
        "files-may-differ", "proto/voters/paxos.c",
        " || proposal_dissenter(m, step->now) != NO_MEMBER",
        "", "nothing is proposed while the files differ", killers=SUCCESSOR),
    Mutant(
        "older-left-behind", "proto/voters/proposal.c", "if (old != NO_MEMBER)", "if (false)",
        "nothing changes while a member is heard that cannot follow", killers=SUCCESSOR),
    # --- settling
    Mutant(
        "settles-at-once", "proto/voters/handover.c", "instant_plus(step->now, wait)", "step->now",
        "no successor is accepted while leases of the generation before may stand",
        killers=SETTLE),
    Mutant(
        "settles-by-own-promise", "proto/voters/membership.c", "\thandover_hear(m, page);\n", "",
        "the wait is for the longest promise of any voter", killers=SETTLE),
    Mutant(
        "reboot-settles", "proto/voters/membership.c", "\tif (m->voters.count == 0)\n",
        "\tm->membership.stored.is_unsettled = m->membership.next.is_unsettled = false;\n"
        "\tif (m->voters.count == 0)\n", "a restart does not end that wait", killers=SETTLE),
    Mutant(
        "settles-alone", "proto/voters/handover.c",
        "m->voters.count : quorum_of(m->voters.count));",
        "m->voters.count : 1);", "a voter first stores the commands that a majority knows",
        killers=SETTLE),
    Mutant(
        "epochs-not-handed-on", "proto/voters/handover.c",
        "voter_raise_top(&m->roles[r].voter, m->roles[r].voter.seen);", ";",
        "a settled voter grants no epoch of an earlier generation", killers=SETTLE),
    Mutant(
        "unsettled-vouch", "proto/lease/epochs.c", " && handover_is_vouched(m)", "",
        "only a settled member knows what another granted in earlier generations",
        killers=SETTLE),
    Mutant(
        "endless-not-handed-on", "proto/voters/handover.c", "if (its->endless &&", "if (false &&",
        "an owner that has to be fenced is not forgotten by two changes", killers=SETTLE),
    Mutant(
        "settles-by-the-departed", "proto/voters/handover.c", "stayed & m->membership.informed_by",
        "stayed",
        "the majority stays for the whole wait", killers=SETTLE),
    # --- lost disks
    Mutant(
        "only-voter-again", "proto/state/voter_set.c", " && !m->file_voters_differ", "",
        "voters that were learned from others begin no cluster", killers=SETTLE),
    Mutant(
        "forgetful-acceptor", "proto/state/voter_set.c", " && said->promised == 0", "",
        "who may have forgotten a ballot does not vote in that generation", killers=SETTLE),
    Mutant(
        "promise-unsaid", "proto/voters/membership.c", "if (peer->relearning ||", "if (",
        "such a member is told of every ballot that was promised", killers=SUCCESSOR),
    Mutant(
        "promise-unsaid-after-restart", "proto/voters/membership.c", "(has_begun && ", "(false && ",
        "also by a process that only echoes it", killers=SUCCESSOR),
    Mutant(
        "learns-from-joining", "proto/state/voter_set.c", " && !said->is_joining", "",
        "nobody relearns a generation that a forced one has replaced", killers=SETTLE),
    Mutant(
        "learns-from-unsettled", "proto/lease/recovery.c",
        "(!m->membership.stored.is_unsettled || handover_is_vouched(m))", "true",
        "a member without memory learns of earlier generations, too", killers=SETTLE),
    Mutant(
        "second-cluster", "proto/lease/recovery.c",
        " && handover_may_be_new(m, heard == others, step->now)",
        "",
        "new members begin no cluster beside one that they hear", killers=SETTLE),
    # --- the forced quorum
    Mutant(
        "opens-without-all", "proto/voters/handover.c", "is_forced ? m->voters.count : quorum_of",
        "false ? m->voters.count : quorum_of",
        "a forced generation opens only when all its voters are in it", killers=FORCED),
    Mutant(
        "opens-at-once", "proto/voters/handover.c", "!step_reached(step, membership->settles_at)",
        "(membership->stored.id.number > 0 && !step_reached(step, membership->settles_at))",
        "it opens only a promise after that", killers=FORCED),
    Mutant(
        "opens-without-records", "proto/voters/handover.c", "is_forced ? peer->is_learned :",
        "is_forced ? true :", "it opens with what all its voters know", killers=FORCED),
    Mutant(
        "renews-before-open", "proto/lease/voting.c", "if (membership_is_closed(step->m))",
        "if (false)",
        "no vote is given or renewed until it is open", killers=FORCED),
    Mutant(
        "own-vote-stuck", "proto/lease/voter.c", "\t\tvoter->by = by;", "\t\t(void)by;",
        "an owner that restarts while it gives up frees its own vote", killers=FORCED),
    Mutant(
        "owner-outlasts-force", "proto/voters/membership.c", "\t\tgive_way(step, true);", "\t\t;",
        "an owner that hears of a forced generation gives up at once", killers=FORCED),
    Mutant(
        "any-part-forces", "proto/voters/force.c", "!blocks(&named, &m->voters) || ", "",
        "the named voters block the generation that they leave", killers=FORCED),
    Mutant(
        "predecessor-ignored", "proto/voters/force.c", "else if (m->membership.next.is_unsettled)",
        "else if (false)", "the generation before that one is over", killers=FORCED),
    Mutant(
        "accepted-ignored", "proto/voters/force.c",
        " ||\n\t       !blocks_successor(m, &report->voters, own->change)", "",
        "a named voter refuses if they do not block what it accepted", killers=FORCED),
    Mutant(
        "further-follows", "proto/voters/force.c",
        "generation_newer(own->id, its->forcing.basis) ||",
        "", "a named voter refuses if it is in a later generation", killers=FORCED),
    Mutant(
        "forgetful-follows", "proto/voters/force.c", "return its->is_unsettled ||", "return",
        "a named voter refuses if it cannot know either", killers=FORCED),
    Mutant(
        "only-voters-off", "proto/voters/force.c", "} else if (!m->setup->members[p].is_passive) {",
        "} else if (voters_include(m, p)) {", "every other member is off, voter or not",
        killers=FORCED),
    Mutant(
        "epochs-of-the-absent", "proto/voters/force.c", "\t\tepochs_skip(step);", "\t\t;",
        "epochs grow beyond those of the members that are off", killers=FORCED),
    Mutant(
        "joining-votes", "proto/state/voter_set.c", "return own->is_joining ||", "return",
        "the others come back without a vote", killers=FORCED),
    Mutant(
        "joining-ends-joining", "proto/voters/force.c", " && !said->is_joining", "",
        "they do not take each other for the forced side", killers=FORCED),
    Mutant(
        "hold-ignored", "proto/voters/force.c", " || may_be_held(m)", "",
        "nobody blocks an owner that holds without a majority", killers=FORCED),
    Mutant(
        "joining-lead", "proto/voters/catch_up.c", "!(is_forced && may_be_joining)", "true",
        "a replaced forced generation does not come back", killers=FOLLOW),
    # --- liars
    Mutant(
        "doubter-is-newcomer", "proto/voters/catch_up.c", " && !m->membership.has_known", "",
        "a member that is made to doubt takes no voters from one word", killers=FOLLOW),
    Mutant(
        "one-word-is-enough", "proto/voters/catch_up.c", "(members & (members - 1)) != 0",
        "members != 0",
        "one member's word makes no generation", killers=FOLLOW),
    Mutant(
        "hearsay-is-a-word", "proto/voters/catch_up.c",
        "peer_is_fresh(m, p, now) && !m->peers[p].relearning;", "peer_is_fresh(m, p, now);",
        "a member without memory is no second word", killers=FOLLOW),
    Mutant(
        "anybody-completes", "proto/voters/catch_up.c",
        "return voters_among(m, members, &m->voters) >= quorum_of(m->voters.count);",
        "return true;", "a voter's word is one accept, not a decision", killers=FOLLOW),
    Mutant(
        "stranded-anywhere", "proto/voters/catch_up.c", " && proposal_allows(m, &report->voters)",
        "",
        "one voter leads only where the file would", killers=FOLLOW),
    Mutant(
        "witness-forces", "proto/voters/catch_up.c",
        "m->setup->may_force && who->is_node && who->votes",
        "m->setup->may_force", "only a voting node is believed to have forced", killers=FOLLOW),
    Mutant(
        "stranded-at-once", "proto/voters/catch_up.c",
        "instant_plus(membership->stranded_since, timing_promise(step->m->timing))",
        "membership->stranded_since", "a member that has just started is not stranded",
        killers=FOLLOW),
    Mutant(
        "reboot-is-a-return", "proto/voters/catch_up.c",
        "claim == CLAIM_HOLDING && peer_same_voters(m, p)", "false",
        "a member that reboots beside an owner follows no forced node", killers=FOLLOW),
    Mutant(
        "any-change-accepted", "proto/voters/paxos.c", "others >= 2", "others >= 1",
        "a change that is not wanted takes the word of two voters", killers=SUCCESSOR),
    Mutant(
        "ballots-used-up", "proto/voters/paxos.c", "asks->ballot - promised > BALLOT_LEAP", "false",
        "nobody is led to the last ballot", killers=SUCCESSOR),
    # --- voters that never change
    Mutant(
        "begins-alone", "proto/state/voter_set.c", "have_listened(m, now))", "!m->abstaining)",
        "a new majority ends its wait together", killers=SETTLE),
    Mutant(
        "first-start-forgotten", "proto/receive.c", "peer->new_with_us && step->m->relearning",
        "false", "a peer stays new for as long as this member waits", killers=SETTLE),
    Mutant(
        "first-start-for-ever", "proto/receive.c", "peer->new_with_us && step->m->relearning",
        "peer->new_with_us", "and no longer", killers=SETTLE),
    Mutant(
        "begins-with-the-dead", "proto/state/voter_set.c",
        "!instant_before(m->peers[p].heard_at, m->abstain_until)", "true",
        "a new majority is still there when its wait ends", killers=SETTLE),
    Mutant(
        "doubt-strands", "proto/voters/catch_up.c", "has_been_stranded(step) && is_alone",
        "has_been_stranded(step) && (is_alone || true)",
        "no voters are forced on a majority that was made to doubt", killers=FOLLOW),
    Mutant(
        "company-of-one-generation", "proto/voters/catch_up.c",
        "!is_other_chain(m, said->id)", "false",
        "nor on one that was led apart", killers=FOLLOW),
    Mutant(
        "joining-are-company", "proto/voters/catch_up.c", "is_in_chain && !said->is_joining",
        "is_in_chain",
        "a majority that lost its disks can be forced when it joins", killers=FOLLOW),
    Mutant(
        "doubt-is-a-boot", "proto/voters/catch_up.c", "m->membership.has_known ||", "",
        "a member that abstains after a doubt was not off", killers=FOLLOW),
    Mutant(
        "forgotten-unsaid", "proto/explain/voters_view.c", "is_stuck && have_forgotten(m, now)",
        "is_stuck && !have_forgotten(m, now)", "status says when only force helps",
        killers=FORCED),
    Mutant(
        "section-not-counted", "proto/page.c", "m->page_count++;",
        "m->page_count = m->first_page ? 1 : (uint8_t)(m->page_count + 1);",
        "the pace goes by all pages of a heartbeat", killers=("proto/pace",)),
]

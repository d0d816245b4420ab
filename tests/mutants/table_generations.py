# SPDX-License-Identifier: Apache-2.0
"""Mutants of voters that change: the chain, the choice of a successor, and the forced quorum."""

from mutant import Mutant

HANDOVER, PAXOS = ("proto/handover",), ("proto/paxos",)
CATCH_UP, FORCE = ("proto/catch_up",), ("proto/force",)

GENERATIONS = [
    # --- the chain
    Mutant(
        "votes-of-any-generation", "proto/base/generation.c",
        "if (generation_is_first(succession->id))\n\t\treturn voters_digest",
        "if (succession != NULL)\n\t\treturn voters_digest",
        "a vote counts only in the generation that it names", killers=HANDOVER),
    Mutant(
        "entering-frees-votes", "proto/voters/membership.c", "\tepochs_doubt(m);\n",
        "\tepochs_doubt(m);\n\tfor (uint8_t r = 0; r < m->role_count; r++)\n"
        "\t\tm->roles[r].voter.holder = 0;\n",
        "a promise binds in the next generation, too", killers=HANDOVER),
    Mutant(
        "several-voters-at-once", "proto/voters/paxos.c",
        "\t\tmembership_enter(step, id, &m->membership.stored.forcing, &voters);",
        "\t\tmembership_enter(step, id, &m->membership.stored.forcing,\n"
        "\t\t            (voters = setup_voters(m->setup), &voters));",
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
        "if (is_passed_over_by(step, r, p))",
        "if (is_passed_over_by(step, r, p) && false)",
        "a voter that settles does not delay a takeover", killers=HANDOVER),
    Mutant(
        "owner-gives-up", "proto/voters/membership.c",
        "\tgive_way(step, is_forced && membership->stored.is_unsettled);",
        "\tgive_way(step, true);", "an owner stays when the voters change", killers=HANDOVER),
    Mutant(
        "generation-not-followed", "proto/voters/catch_up.c", "(members & (members - 1)) != 0 ||",
        "",
        "a member that was away enters the generation of the others", killers=CATCH_UP),
    # --- the choice
    Mutant(
        "half-decides", "proto/voters/paxos.c",
        "leading(acceptors, &change) >= quorum_of(m->voters.count)",
        "leading(acceptors, &change) >= (m->voters.count + 1) / 2",
        "half of the voters decide nothing", killers=PAXOS),
    Mutant(
        "half-proposes", "proto/voters/paxos.c", "return count >= quorum_of(m->voters.count);",
        "return count >= (m->voters.count + 1) / 2;",
        "a ballot needs a majority that takes part", killers=PAXOS),
    Mutant(
        "ballots-add-up", "proto/voters/paxos.c",
        "acceptors->of[j].accepted == one->accepted &&", "",
        "only accepts of one ballot decide", killers=PAXOS),
    Mutant(
        "no-first-phase", "proto/voters/paxos.c",
        "if (acceptor->promised != m->membership.stance.ballot)", "if (false)",
        "a proposer first has its ballot promised", killers=PAXOS),
    Mutant(
        "no-adoption", "proto/voters/paxos.c", "may_be_decided ? last->change : ", "",
        "what may be decided is proposed again", killers=PAXOS),
    Mutant(
        "earlier-adopted", "proto/voters/paxos.c", "acceptor->accepted > last->accepted",
        "acceptor->accepted != 0", "it is the change of the highest ballot", killers=PAXOS),
    Mutant(
        "late-accept", "proto/voters/paxos.c", " || asks->ballot < promised", "",
        "no ballot below the promised one is accepted", killers=PAXOS),
    Mutant(
        "ballots-forgotten", "proto/voters/membership.c", "\tif (m->voters.count == 0)\n",
        "\tm->membership.stored.promised = m->membership.stored.accepted = 0;\n"
        "\tm->membership.stored.change = (struct change){0};\n"
        "\tm->membership.next = m->membership.stored;\n"
        "\tif (m->voters.count == 0)\n",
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
        "abstainer-added", "proto/voters/proposal.c", "voters_among(m, able, &voters)",
        "voters_among(m, scene->present, &voters)", "no change costs an owner its lease",
        killers=PAXOS),
    Mutant(
        "files-may-differ", "proto/voters/paxos.c",
        " || proposal_dissenter(m, step->now) != NO_MEMBER",
        "", "nothing is proposed while the files differ", killers=PAXOS),
    # --- settling
    Mutant(
        "settles-at-once", "proto/voters/handover.c", "instant_plus(step->now, wait)", "step->now",
        "no successor is accepted while leases of the generation before may stand",
        killers=HANDOVER),
    Mutant(
        "settles-by-own-promise", "proto/voters/membership.c", "\thandover_hear(m, page);\n", "",
        "the wait is for the longest promise of any voter", killers=HANDOVER),
    Mutant(
        "reboot-settles", "proto/voters/membership.c", "\tif (m->voters.count == 0)\n",
        "\tm->membership.stored.is_unsettled = m->membership.next.is_unsettled = false;\n"
        "\tif (m->voters.count == 0)\n", "a restart does not end that wait", killers=HANDOVER),
    Mutant(
        "settles-alone", "proto/voters/handover.c",
        "m->voters.count : quorum_of(m->voters.count));",
        "m->voters.count : 1);", "a voter first stores the commands that a majority knows",
        killers=HANDOVER),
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
    Mutant(
        "settles-by-the-departed", "proto/voters/handover.c", "stayed & m->membership.informed_by",
        "stayed",
        "the majority stays for the whole wait", killers=HANDOVER),
    # --- lost disks
    Mutant(
        "only-voter-again", "proto/state/voter_set.c", " && !m->file_voters_differ", "",
        "voters that were learned from others begin no cluster", killers=HANDOVER),
    Mutant(
        "forgetful-acceptor", "proto/state/voter_set.c", " && said->promised == 0", "",
        "who may have forgotten a ballot does not vote in that generation", killers=HANDOVER),
    Mutant(
        "promise-unsaid", "proto/voters/membership.c", "if (peer->relearning ||", "if (",
        "such a member is told of every ballot that was promised", killers=PAXOS),
    Mutant(
        "promise-unsaid-after-restart", "proto/voters/membership.c", "(has_begun && ", "(false && ",
        "also by a process that only echoes it", killers=PAXOS),
    Mutant(
        "learns-from-joining", "proto/state/voter_set.c", " && !said->is_joining", "",
        "nobody relearns a generation that a forced one has replaced", killers=HANDOVER),
    Mutant(
        "learns-from-unsettled", "proto/lease/recovery.c",
        "(!m->membership.stored.is_unsettled || handover_is_vouched(m))", "true",
        "a member without memory learns of earlier generations, too", killers=HANDOVER),
    Mutant(
        "second-cluster", "proto/lease/recovery.c",
        " && handover_may_be_new(m, heard == others, step->now)",
        "",
        "new members begin no cluster beside one that they hear", killers=HANDOVER),
    # --- the forced quorum
    Mutant(
        "opens-without-all", "proto/voters/handover.c", "is_forced ? m->voters.count : quorum_of",
        "false ? m->voters.count : quorum_of",
        "a forced generation opens only when all its voters are in it", killers=FORCE),
    Mutant(
        "opens-at-once", "proto/voters/handover.c", "!step_reached(step, membership->settles_at)",
        "(membership->stored.id.number > 0 && !step_reached(step, membership->settles_at))",
        "it opens only a promise after that", killers=FORCE),
    Mutant(
        "opens-without-records", "proto/voters/handover.c", "is_forced ? peer->is_learned :",
        "is_forced ? true :", "it opens with what all its voters know", killers=FORCE),
    Mutant(
        "renews-before-open", "proto/lease/voting.c", "if (membership_is_closed(step->m))",
        "if (false)",
        "no vote is given or renewed until it is open", killers=FORCE),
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
        "a named voter refuses if they do not block what it accepted", killers=FORCE),
    Mutant(
        "further-follows", "proto/voters/force.c",
        "generation_newer(own->id, its->forcing.basis) ||",
        "", "a named voter refuses if it is in a later generation", killers=FORCE),
    Mutant(
        "forgetful-follows", "proto/voters/force.c", "return its->is_unsettled ||", "return",
        "a named voter refuses if it cannot know either", killers=FORCE),
    Mutant(
        "only-voters-off", "proto/voters/force.c", "} else if (!m->setup->members[p].is_passive) {",
        "} else if (voters_include(m, p)) {", "every other member is off, voter or not",
        killers=FORCE),
    Mutant(
        "epochs-of-the-absent", "proto/voters/force.c", "\t\tepochs_skip(step);", "\t\t;",
        "epochs grow beyond those of the members that are off", killers=FORCE),
    Mutant(
        "joining-votes", "proto/state/voter_set.c", "return own->is_joining ||", "return",
        "the others come back without a vote", killers=FORCE),
    Mutant(
        "joining-ends-joining", "proto/voters/force.c", " && !said->is_joining", "",
        "they do not take each other for the forced side", killers=FORCE),
    Mutant(
        "hold-ignored", "proto/voters/force.c", " || may_be_held(m)", "",
        "nobody blocks an owner that holds without a majority", killers=FORCE),
    Mutant(
        "joining-lead", "proto/voters/catch_up.c", "!(is_forced && may_be_joining)", "true",
        "a replaced forced generation does not come back", killers=CATCH_UP),
    # --- liars
    Mutant(
        "doubter-is-newcomer", "proto/voters/catch_up.c", " && !m->membership.has_known", "",
        "a member that is made to doubt takes no voters from one word", killers=CATCH_UP),
    Mutant(
        "one-word-is-enough", "proto/voters/catch_up.c", "(members & (members - 1)) != 0",
        "members != 0",
        "one member's word makes no generation", killers=CATCH_UP),
    Mutant(
        "hearsay-is-a-word", "proto/voters/catch_up.c",
        "peer_is_fresh(m, p, now) && !m->peers[p].relearning;", "peer_is_fresh(m, p, now);",
        "a member without memory is no second word", killers=CATCH_UP),
    Mutant(
        "anybody-completes", "proto/voters/catch_up.c",
        "return voters_among(m, members, &m->voters) >= quorum_of(m->voters.count);",
        "return true;", "a voter's word is one accept, not a decision", killers=CATCH_UP),
    Mutant(
        "stranded-anywhere", "proto/voters/catch_up.c", " && proposal_allows(m, &report->voters)",
        "",
        "one voter leads only where the file would", killers=CATCH_UP),
    Mutant(
        "witness-forces", "proto/voters/catch_up.c",
        "m->setup->may_force && who->is_node && who->votes",
        "m->setup->may_force", "only a voting node is believed to have forced", killers=CATCH_UP),
    Mutant(
        "stranded-at-once", "proto/voters/catch_up.c",
        "instant_plus(membership->stranded_since, timing_promise(step->m->timing))",
        "membership->stranded_since", "a member that has just started is not stranded",
        killers=CATCH_UP),
    Mutant(
        "reboot-is-a-return", "proto/voters/catch_up.c",
        "claim == CLAIM_HOLDING && peer_same_voters(m, p)", "false",
        "a member that reboots beside an owner follows no forced node", killers=CATCH_UP),
    Mutant(
        "any-change-accepted", "proto/voters/paxos.c", "others >= 2", "others >= 1",
        "a change that is not wanted takes the word of two voters", killers=PAXOS),
    Mutant(
        "ballots-used-up", "proto/voters/paxos.c", "asks->ballot - promised > BALLOT_LEAP", "false",
        "nobody is led to the last ballot", killers=PAXOS),
    # --- voters that never change
    Mutant(
        "begins-alone", "proto/state/voter_set.c", "have_listened(m, now))", "!m->abstaining)",
        "a new majority ends its wait together", killers=HANDOVER),
    Mutant(
        "first-start-forgotten", "proto/receive.c", "peer->new_with_us && step->m->relearning",
        "false", "a peer stays new for as long as this member waits", killers=HANDOVER),
    Mutant(
        "first-start-for-ever", "proto/receive.c", "peer->new_with_us && step->m->relearning",
        "peer->new_with_us", "and no longer", killers=HANDOVER),
    Mutant(
        "begins-with-the-dead", "proto/state/voter_set.c",
        "!instant_before(m->peers[p].heard_at, m->abstain_until)", "true",
        "a new majority is still there when its wait ends", killers=HANDOVER),
    Mutant(
        "doubt-strands", "proto/voters/catch_up.c", "has_been_stranded(step) && is_alone",
        "has_been_stranded(step) && (is_alone || true)",
        "no voters are forced on a majority that was made to doubt", killers=CATCH_UP),
    Mutant(
        "company-of-one-generation", "proto/voters/catch_up.c",
        "!is_other_chain(m, said->id)", "false",
        "nor on one that was led apart", killers=CATCH_UP),
    Mutant(
        "joining-are-company", "proto/voters/catch_up.c", "is_in_chain && !said->is_joining",
        "is_in_chain",
        "a majority that lost its disks can be forced when it joins", killers=CATCH_UP),
    Mutant(
        "doubt-is-a-boot", "proto/voters/catch_up.c", "m->membership.has_known ||", "",
        "a member that abstains after a doubt was not off", killers=CATCH_UP),
    Mutant(
        "forgotten-unsaid", "proto/explain/voters_view.c", "is_stuck && have_forgotten(m, now)",
        "is_stuck && !have_forgotten(m, now)", "status says when only force helps",
        killers=FORCE),
    Mutant(
        "section-not-counted", "proto/page.c", "m->page_count++;",
        "m->page_count = m->first_page ? 1 : (uint8_t)(m->page_count + 1);",
        "the pace goes by all pages of a heartbeat", killers=("proto/pace",)),
]

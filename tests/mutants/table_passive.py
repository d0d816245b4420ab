# SPDX-License-Identifier: Apache-2.0
"""Mutants of the rules that a member keeps when it writes the vote of a passive witness."""

from mutant import Mutant

PASSIVE = [
    Mutant(
        "witness-without-wait", "proto/witness/passive.c", "instant_plus(since, promise)",
        "since",
        "the vote of another is replaced only when its promise is over",
        killers=("proto/passive", "sim:passive")),
    Mutant(
        "witness-by-own-timing", "proto/witness/passive.c",
        "timing_promise((struct timing){.lease = vote->lease, .release = vote->release})",
        "timing_promise(step->m->timing)",
        "a vote binds for as long as its holder declared", killers=("proto/passive_harm",)),
    Mutant(
        "witness-lease-shrinks", "proto/witness/passive.c",
        "vote.lease = longer(old->lease, vote.lease);", "",
        "an earlier write of the holder may have declared a longer lease",
        killers=("proto/passive", "sim:passive")),
    Mutant(
        "witness-release-shrinks", "proto/witness/passive.c",
        "vote.release = longer(old->release, vote.release);", "",
        "an earlier write of the holder may have declared a longer release",
        killers=("proto/passive", "sim:passive")),
    Mutant(
        "witness-freed-before-down", "proto/witness/passive.c",
        "m->roles[r].claim.state == CLAIM_NONE ? free_vote",
        "m->roles[r].claim.state == CLAIM_NONE || m->roles[r].claim.state == CLAIM_RELEASING"
        " ? free_vote",
        "a vote is given back only when the resources are down",
        killers=("proto/passive", "sim:passive")),
    Mutant(
        "witness-old-copy-counts", "proto/witness/passive.c",
        "votes->mark.version < passive->highest", "votes->mark.version == 0",
        "votes older than those that were read are nobody's",
        killers=("proto/passive", "sim:passive")),
    Mutant(
        "witness-anew-at-once", "proto/witness/passive.c",
        "if (!step_reached(step, instant_plus(since, span_ms(WITNESS_PROMISE_MS))))",
        "if (since.ns == INSTANT_NEVER.ns)",
        "a witness that forgot is started anew when all it promised is over",
        killers=("proto/passive", "sim:passive")),
    Mutant(
        "witness-anew-by-anyone", "proto/witness/passive.c",
        "return claim->state == CLAIM_HOLDING && !claim->is_held &&",
        "return claim->state != CLAIM_NONE ||",
        "only an owner with a majority of members knows what the witness forgot",
        killers=("proto/passive_harm",)),
    Mutant(
        "witness-epoch-twice", "proto/witness/passive.c", "role->claim.epoch > report->top && ", "",
        "the witness gives no epoch twice", killers=("proto/passive_harm",)),
    Mutant(
        "witness-old-command", "proto/witness/passive.c",
        " && !record_newer(&report->record, &role->stored)", "",
        "who does not know the last command gets no vote",
        killers=("proto/passive_harm",)),
    Mutant(
        "witness-wait-before-start", "proto/witness/passive.c",
        ": instant_plus(since, promise);", ": heard->known ? instant_plus(since, promise) : since;",
        "a member that starts waits for what it reads first", killers=("proto/passive_harm",)),
    Mutant(
        "witness-frees-earlier-life", "proto/witness/passive.c",
        "(is_of_this_incarnation(m, heard->report.by) ||",
        "(heard->report.by.incarnation != 0 ||",
        "a vote of an earlier life ends by time only", killers=("proto/passive_copy",)),
    Mutant(
        "witness-frees-same-number", "proto/witness/passive.c",
        "return stamp_continues((struct stamp){m->incarnation, m->seq}, by);",
        "return by.incarnation == m->incarnation;",
        "another machine may have the same key and the same number of its life",
        killers=("proto/passive_copy",)),
    Mutant(
        "witness-takes-own-name", "proto/witness/passive.c",
        "report->holder == m->self_id && is_of_this_incarnation(m, report->by);",
        "report->holder == m->self_id;",
        "a claimant waits for the promise to another machine with its key",
        killers=("proto/passive_copy",)),
    Mutant(
        "witness-of-other-voters", "proto/witness/passive.c",
        "m->peers[w].voters = votes->voters;", "(void)w;",
        "its vote counts only for those that know the same force",
        killers=("proto/passive",)),
    Mutant(
        "witness-forgets-endless", "proto/witness/rebuild.c", " && !is_endless(m, w, r, now) &&",
        " &&",
        "a witness that forgot is not started anew for a role whose owner has to be switched off",
        killers=("proto/passive_harm",)),
    Mutant(
        "witness-forgets-sharing", "proto/witness/passive.c", "\tplace_claimed(step, w);\n",
        "",
        "a resource that another node has up for a role of its file is not started",
        killers=("proto/passive_harm",)),
    Mutant(
        "witness-freed-by-old-page", "proto/witness/passive.c",
        "stamp_continues(page->stamp, heard->report.by))",
        "heard->report.by.incarnation == page->stamp.incarnation)",
        "a page says nothing about a vote that is newer", killers=("sim:passive",)),
    Mutant(
        "witness-missing-vote-counts", "proto/witness/passive.c",
        "\tif (passive_is_missing(step->m, r))\n", "\tif (false)\n",
        "a role that the witness knows nothing of has no vote there",
        killers=("proto/passive_write",)),
    Mutant(
        "witness-lost-entry-is-free", "proto/record/witness_votes.c",
        "votes->mark.version < WITNESS_VERSION_LEAP || votes->is_rebuilt", "true",
        "a role without an entry has a free vote only if no entry was lost",
        killers=("proto/passive_rebuild",)),
    Mutant(
        "witness-rebuilt-alone", "proto/witness/rebuild.c", "!hears_majority(m, w, now)", "false",
        "only a majority of the members knows which entries were lost",
        killers=("proto/passive_rebuild",)),
    Mutant(
        "witness-paused-owner", "proto/witness/passive.c", "\tend_superseded(step, w);\n", "",
        "an owner whose clock stood still gives up when another has its vote",
        killers=("proto/passive_harm",)),
    Mutant(
        "witness-vote-before-claim", "proto/witness/passive.c",
        "m->seq >= m->roles[r].claim.first_seq)", "m->seq > 0)",
        "a vote is dated by a page that says the claim", killers=("proto/passive_harm",)),
    Mutant(
        "witness-vouches-too-early", "proto/witness/passive.c",
        "peer->vouches_late |= !instant_before(asked_at, m->abstain_until);",
        "peer->vouches_late = true;",
        "what was read during the abstention may lack an epoch",
        killers=("proto/passive_harm",)),
    Mutant(
        "witness-dated-by-answer", "proto/witness/passive.c",
        "\tepochs_hear_role(step, &report, false);",
        "\tif (report.holder == m->self_id) report.by.seq = m->seq;\n"
        "epochs_hear_role(step, &report, false);",
        "its own name in a vote tells a claimant nothing about when it was given",
        killers=("proto/passive",)),
    Mutant(
        "witness-unknown-is-done", "proto/witness/passive.c", "\tif (passive->is_silent)\n",
        "\tif (passive->writes & 1) m->peers[w].roles[0].report.by.seq = m->seq;\n"
        "if (passive->is_silent)\n",
        "a write without an answer renews nothing",
        killers=("proto/passive_wait",)),
    Mutant(
        "witness-renewed-late", "proto/witness/passive.c",
        "span_divided(sent->lease, TIMES_PER_LEASE)",
        "sent->lease", "a vote that is needed is renewed before its lease ends",
        killers=("proto/passive",)),
    Mutant(
        "witness-asked-twice", "proto/witness/passive.c",
        "instant_plus(passive->asked_at, patience)",
        "instant_plus(passive->asked_at, step->m->timing.heartbeat)",
        "one request at a time", killers=("proto/passive_wait",)),
    Mutant(
        "witness-waited-for-ever", "proto/witness/passive.c",
        "if (!step_reached(step, instant_plus(passive->asked_at, patience)))",
        "if (patience.ns > 0)", "a request without an answer is given up",
        killers=("proto/passive",)),
    Mutant(
        "witness-wait-from-request", "proto/witness/passive.c",
        "heard->same_since : step->now;",
        "heard->same_since : m->passive.asked_at;",
        "the wait for a vote begins when the read has come back",
        killers=("proto/passive_wait",)),
    Mutant(
        "witness-wait-of-a-lease", "proto/witness/passive.c", "instant_plus(since, promise)",
        "instant_plus(since, vote->lease)", "the wait for a vote covers release and drift",
        killers=("proto/passive_wait",)),
    Mutant(
        "witness-renewal-unseen", "proto/witness/passive.c",
        "stamp_equal(heard->report.by, report.by);", "true;", "each renewal begins the wait anew",
        killers=("proto/passive",)),
    Mutant(
        "witness-never-freed", "proto/witness/passive.c", "if (is_left_over(step, w, r))",
        "if (false)",
        "a member without a claim gives its vote back",
        killers=("proto/passive",)),
    Mutant(
        "witness-asked-first", "proto/witness/passive.c", "return is_needed(step, w, r) &&",
        "return step->m->roles[r].claim.state != CLAIM_NONE &&",
        "nothing is written while members alone are enough",
        killers=("proto/passive",)),
    Mutant(
        "witness-counts-twice", "proto/lease/lease.c", "\ttally_add(&support->asked, sent->at);",
        "\ttally_add(&support->asked, sent->at);\n"
        "if (m->setup->members[peer].is_passive) "
        "tally_add(&support->until, instant_plus(sent->at, sent->lease));",
        "the witness has one vote, like any voter",
        killers=("sim:passive",)),
    Mutant(
        "witness-version-not-kept", "proto/witness/passive.c", "m->passive.highest = version;", "",
        "the highest version that was read survives a restart",
        killers=("proto/passive_wait",)),
    Mutant(
        "witness-anew-without-leap", "proto/witness/passive.c",
        "passive->highest + WITNESS_VERSION_LEAP",
        "passive->highest + 1",
        "a witness is started anew above all versions that others have read",
        killers=("proto/passive_wait",)),
    Mutant(
        "witness-any-promise", "proto/witness/passive.c",
        "if (timing_promise(m->timing).ns > span_ms(WITNESS_PROMISE_MS).ns)", "if (false)",
        "no vote is written whose promise outlasts the wait for a new start",
        killers=("proto/passive_wait",)),
    Mutant(
        "witness-asked-late", "proto/witness/passive.c",
        "|| has_rebooted(m, r) ||", "|| (has_rebooted(m, r) && 0) ||",
        "an owner that has rebooted does not delay the request to the witness",
        killers=("proto/passive_wait",)),
]

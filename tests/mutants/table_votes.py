# SPDX-License-Identifier: Apache-2.0
"""Mutants of rules behind which others stand: in a cluster nothing comes of their absence, and only
their own tests can notice.
"""

from mutant import Mutant

VOTES = [
    Mutant(
        "endless-vote-not-stored", "proto/lease/snapshot.c", "if (!can_be_fenced(m, vote.holder))",
        "if (true)", "a vote that does not expire outlasts a reboot",
        killers=("scenario/fence-after-reboot",)),
    Mutant(
        "endless-vote-said-early", "proto/page.c", " && role->vote_write_seq == 0", "",
        "and is on disk before it counts", killers=("scenario/fence-vote-not-stored",)),
    Mutant(
        "move-outlives-its-answer", "proto/policy/request.c", "answer_other(step->m, answer);",
        "(void)answer_other;",
        "the successor does not refuse the move that brought it the role", killers=("proto/pace",)),
    Mutant(
        "move-taken-back-at-once", "proto/policy/request.c",
        "|| successor == NO_MEMBER;", "|| successor == NO_MEMBER || true;",
        "no page stands between a successor and its votes", killers=("proto/pace",)),
    Mutant(
        "successor-for-ever", "proto/page.c",
        "role->noted_owner_epoch <= role->claim.epoch ||", "true ||",
        "the reports of a drained node become brief again", killers=("proto/pace",)),
    Mutant(
        "step-with-two-holders", "proto/policy/pace.c",
        "holder != 0 && holder != m->roles[r].voter.holder", "false",
        "a second owner is not always answered a heartbeat late", killers=("proto/pace",)),
    Mutant(
        "leader-not-early", "proto/policy/pace.c",
        "pace.ns - pace.ns / LEAD_PARTS", "pace.ns",
        "the leader finds the others by being a little faster", killers=("proto/pace",)),
    Mutant(
        "step-with-anybody", "proto/policy/pace.c",
        "m->peers[leader].heard_at.ns == now.ns &&", "",
        "only a page of the leader makes a heartbeat early", killers=("proto/pace",)),
    Mutant(
        "step-at-any-time", "proto/policy/pace.c",
        "FOLLOW_PARTS = 4", "FOLLOW_PARTS = 2",
        "a heartbeat is early by a quarter at most", killers=("proto/pace",)),
    Mutant(
        "step-below-the-least", "proto/policy/pace.c",
        "soonest.ns < least.ns", "least.ns < 0",
        "nobody speaks faster than the least to keep step", killers=("proto/pace",)),
    Mutant(
        "step-never-kept", "proto/member.c",
        "instant_plus(m->heartbeat_at, pace_in_step(", "instant_plus(m->heartbeat_at, pace_of(",
        "who hears the leader sends at once", killers=("proto/pace",)),
    Mutant(
        "records-command-root", "daemon/resource/kinds/script_cleanup.c",
        "const enum code code = is_configured(site->config, recorded)",
        "const enum code code = (is_configured(site->config, recorded) || recorded->name[0] != 0)",
        "root runs no command that only the daemon's user vouches for",
        killers=("daemon/clean",)),
    Mutant(
        "any-life-believed", "proto/lease/peer_limits.c",
        "if (agree >= (others < 2 ? others : 2))", "if (agree <= others)",
        "one member alone cannot lead another to its last life", killers=("proto/liar",)),
    Mutant(
        "witness-owns", "proto/lease/peer_limits.c",
        "if (!m->setup->members[sender].is_node)", "if (sender == NO_MEMBER)",
        "a witness gets no vote, whatever it says", killers=("proto/liar",)),
    Mutant(
        "any-epoch-believed", "proto/lease/peer_limits.c",
        "if (epoch <= near_epoch(m))", "if (epoch <= EPOCH_MAX)",
        "one member cannot lead the others to the last epoch", killers=("proto/liar",)),
    Mutant(
        "epochs-followed-at-any-rate", "proto/lease/peer_limits.c",
        "!is_in_reach || !pay(step, peer)", "!is_in_reach || (!pay(step, peer) && epoch == 0)",
        "epochs that rise with each page keep no disk busy", killers=("proto/liar",)),
    Mutant(
        "invented-roles-fill-the-table", "proto/lease/role_table.c",
        "return count >= share(m);", "return count > ROLES_MAX;",
        "roles that one member invents leave places for those of others",
        killers=("proto/liar",)),
    Mutant(
        "a-line-for-each-page", "proto/state/step.c",
        "if (peer != NULL && decision.peer != m->setup->self &&",
        "if (peer != NULL && decision.peer > MEMBERS_MAX &&",
        "one member cannot fill the log of the others", killers=("proto/liar",)),
    Mutant(
        "answers-at-any-rate", "proto/member.c",
        "(!m->changed || !pace_may_hurry(step))", "!m->changed",
        "one member does not dictate how often the others speak", killers=("proto/liar",)),
    Mutant(
        "free-votes-are-announced", "proto/receive.c",
        "page->stamp) && report->successor == 0)", "page->stamp))",
        "a successor checks one page of each voter", killers=("proto/pace",)),
    Mutant(
        "unlisted-node-owns", "proto/lease/peer_limits.c",
        "if (file == 0 || file == m->setup->config_digest)", "if (file == 0)",
        "a node gets no vote for a role whose file does not list it",
        killers=("proto/liar",)),
    Mutant(
        "own-file-is-enough", "proto/lease/peer_limits.c",
        "if (p != sender && p != m->setup->self && m->peers[p].config == file)",
        "if (m->peers[p].config == file)",
        "nor for a file that no other member has", killers=("proto/liar",)),
    Mutant(
        "new-node-waits-for-all", "proto/lease/peer_limits.c",
        "if (p != sender && p != m->setup->self && m->peers[p].config == file)",
        "if (p == sender && p == m->setup->self)",
        "a new node gets votes before every member has read the file",
        killers=("proto/liar",)),
    Mutant(
        "seeker-succeeds", "proto/lease/voter.c",
        "return bid->claim == CLAIM_HOLDING && bid->epoch > voter->granted &&",
        "return bid->epoch > voter->granted &&",
        "only an owner, not a seeker, at a later epoch shows that the holder was waited for",
        killers=("proto/voter",)),
    Mutant(
        "new-life-frees-at-once", "proto/lease/voter.c",
        "\tvoter->endless = false;\n\tvoter->until = instant_later(voter->until, until);\n",
        "\tvoter->endless = false;\n\t(void)until;\n",
        "a new life of the holder does not free a promise without an end at once",
        killers=("proto/voter",)),
    Mutant(
        "off-before-the-promise", "proto/lease/voter.c",
        "||\n\t    !instant_before(voter->renewed_at, off_after))",
        "||\n\t    off_after.ns < 0)",
        "an off says nothing of what was promised after it was asked for",
        killers=("proto/voter",)),
    Mutant(
        "off-of-an-earlier-life", "proto/lease/voter.c",
        "voter->by.incarnation > incarnation ||\n", "incarnation == UINT32_MAX ||\n",
        "an off of an earlier life says nothing of a later one",
        killers=("proto/voter",)),
    Mutant(
        "older-record-wins", "proto/lease/voter.c",
        "if (record_newer(&terms->record, &bid->record))", "if (bid->record.epoch == UINT64_MAX)",
        "a voter refuses a claimant that does not know what was acknowledged",
        killers=("proto/voter",)),
    Mutant(
        "votes-while-relearning", "proto/lease/voter.c",
        "if (terms->relearning)", "if (bid->claimant == 0)",
        "a voter that lost its disk makes nobody owner before it has learned",
        killers=("proto/voter",)),
    Mutant(
        "releasing-gains-votes", "proto/lease/voter.c",
        "if (bid->claim == CLAIM_RELEASING)", "if (bid->claim == CLAIM_NONE)",
        "an owner that gives up gains no vote",
        killers=("proto/voter",)),
    Mutant(
        "beyond-the-reserved-epochs", "proto/lease/voter.c",
        "if (bid->epoch > terms->reserved_epoch)", "if (bid->epoch == 0)",
        "nothing is granted beyond the epochs that are reserved on disk",
        killers=("proto/voter",)),
    Mutant(
        "grant-before-the-claim", "proto/lease/lease.c",
        "report->by.incarnation != m->incarnation || report->by.seq < first_seq)",
        "report->by.incarnation != m->incarnation || first_seq == 0)",
        "a grant counts only by a page that said what is claimed",
        killers=("proto/sharing", "sim/rolling")),
    Mutant(
        "distrust-forgotten", "proto/lease/snapshot.c",
        "kept->state_id != m->state_id", "false",
        "a member that distrusts its disk does so also after a restart of its process",
        killers=("proto/snapshot",)),
    Mutant(
        "fences-by-an-old-read", "proto/fence/fence.c",
        "!answered_since(step->m, witness, hope.target))",
        "!answered_since(step->m, witness, hope.target) && 0)",
        "a node that is cut off from a passive witness, too, fences nobody",
        killers=("scenario/passive-fence-isolated",)),
    Mutant(
        "deaf-goes-on-asking", "proto/policy/candidacy.c",
        "may_be_unheard(m, r, p, step->now))",
        "(may_be_unheard(m, r, p, step->now) && 0))",
        "a node that hears nothing does not keep the votes of members with a longer lease",
        killers=("sim/timings",)),
    Mutant(
        "not-waited-for", "proto/policy/candidacy.c",
        "\t\t    peer_role->report.claim_epoch < m->roles[r].voter.seen)\n",
        "\t\t    peer_role->report.claim_epoch <= m->roles[r].voter.seen)\n",
        "who may still run a role and was not overtaken is waited for while it is heard",
        killers=("proto/overdue",)),
    Mutant(
        "none-before-the-grant", "proto/lease/freshness.c",
        "echo->stamp.seq > m->roles[r].granted_at_seq &&", "r < ROLES_MAX &&",
        "a `none` that is not fresh frees a vote only if it was made after the grant",
        killers=("proto/peers",)),
    Mutant(
        "hangs-and-keeps-the-role", "proto/lease/lease.c",
        "\t\tuntil = instant_earlier(until, claim->proven_until);\n", "\t\t(void)claim;\n",
        "a lease that needs proofs ends without them",
        killers=("proto/lease", "scenario/resource-hangs")),
    Mutant(
        "proofs-are-votes", "proto/lease/lease.c",
        "until = instant_earlier(until, claim->proven_until);",
        "until = instant_later(until, claim->proven_until);",
        "a proof that the resources work is no vote",
        killers=("proto/lease",)),
    Mutant(
        "nobody-gives-way", "proto/policy/split_vote.c",
        "if (its.mismatch && rank_is_ready(its) == rank_is_ready(own))", "if (0)",
        "of two nodes that request votes, one gives way also where their files differ",
        killers=("scenario/split-votes",)),
    Mutant(
        "stays-at-a-spent-epoch", "proto/policy/election.c",
        "split_vote_spent_epoch(step, r))\n\t\tseek(step, r);",
        "split_vote_spent_epoch(step, r))\n\t\t;",
        "the other one then requests the next epoch at once",
        killers=("scenario/split-votes",)),
    Mutant(
        "unheard-rivals-both-stay", "proto/policy/split_vote.c",
        "rival < m->self_id", "rival == m->self_id",
        "of two nodes that split the votes and do not hear each other, one gives way",
        killers=("scenario/split-votes-unheard",)),
    Mutant(
        "asks-again-for-ever", "proto/policy/split_vote.c",
        "before = policy->repeated_for;", "before = policy->repeated_for = 0;",
        "but only once for each rival in an attempt",
        killers=("proto/liar_numbers",)),
    Mutant(
        "nothing-is-retracted", "proto/lease/voter.c",
        "\tvoter->until = needed;\n", "",
        "renewals that an owner has not heard of do not delay its successor",
        killers=("scenario/owner-deaf-reset",)),
    Mutant(
        "retracts-what-was-heard", "proto/lease/retract.c",
        "instant_plus(last, role->last_promise)", "last",
        "those that it has heard of stand",
        killers=("sim:watchdogs",)),
    Mutant(
        "retracts-before-the-end", "proto/lease/retract.c",
        "claim->forced &&\n\t       instant_reached(now, claim->lease_end);", "now.ns != 0;",
        "and so do all while it may still count them",
        killers=("proto/retract",)),
    Mutant(
        "retracts-a-longer-promise", "proto/lease/retract.c",
        "role->last_promise.ns != bid->promise.ns", "0",
        "and those for a longer timing",
        killers=("proto/retract",)),
    Mutant(
        "retracts-a-correction", "proto/lease/clock_correction.c",
        "\tretract_note_correction(m, m->now, gained);\n", "",
        "and what was added for a clock that ran fast",
        killers=("proto/retract",)),
    Mutant(
        "expiry-is-said-late", "proto/lease/claim.c",
        "if (retract_is_offered(step->m, r, step->now))", "if (0)",
        "an owner says at once that its lease has expired",
        killers=("proto/retract",)),
    Mutant(
        "only-required-watchdogs", "proto/lease/retract.c",
        " || m->has_watchdog;", ";",
        "a watchdog that works counts, whether it is required or not",
        killers=("proto/retract",)),
    Mutant(
        "retracts-without-a-watchdog", "proto/lease/retract.c",
        "return is_reset && ", "return (is_reset || 1) && ",
        "without one, no successor starts at once beside a script that still stops",
        killers=("proto/retract",)),
    Mutant(
        "retracts-what-may-run", "proto/lease/retract.c",
        " && !claim->may_run", "",
        "nor beside a host that its watchdog failed to reset",
        killers=("proto/retract",)),
    Mutant(
        "expired-renews", "proto/lease/voter.c",
        "bid->is_expired ? now : ", "",
        "a lease that has expired prolongs no promise",
        killers=("proto/retract",)),
    Mutant(
        "backs-off-after-release", "proto/policy/candidacy.c",
        "before->report.claim == CLAIM_RELEASING &&", "before == NULL &&",
        "a successor asks as soon as the last owner has released the role",
        killers=("proto/retract",)),
    Mutant(
        "rebooted-owner-waited-for", "proto/receive.c",
        "\tretract_hear_none(step, r, page);\n", "",
        "an owner that is back without a claim adds no promise to a fenced takeover",
        killers=("proto/fence",)),
    Mutant(
        "clone-ends-the-promise", "proto/lease/retract.c",
        "promised_until(step, role, role->voter.renewed_at)", "step->now",
        "but it ends none early either",
        killers=("proto/fence",)),
    Mutant(
        "fencing-waits-for-latecomer", "proto/policy/candidacy.c",
        "\t\t\trank--;", "\t\t\tcontinue;",
        "a node that has just returned does not hold up fencing",
        killers=("scenario/fence-not-held-up-by-returning-node",)),
    Mutant(
        "leap-followed-at-once", "proto/receive.c",
        "else if (!is_put_off)", "else if (!is_put_off || 1)",
        "the epochs of a latecomer do not make a takeover wait for disks",
        killers=("proto/rejoin",)),
    Mutant(
        "longer-lease-goes-first", "proto/policy/rejoin.c",
        "heard->promise.ns > role->owner_stored.ns", "0",
        "nor does its longer lease",
        killers=("proto/rejoin",)),
    Mutant(
        "harmless-request-put-off", "proto/policy/rejoin.c",
        "? report->claim_epoch :", "? report->top :",
        "a request at an epoch that is reserved already is heeded",
        killers=("proto/rejoin",)),
    Mutant(
        "needed-latecomer-put-off", "proto/policy/rejoin.c",
        " && votes >= quorum_of(m->voters.count)", " && votes > 0",
        "a latecomer whose vote is needed is not put off",
        killers=("proto/rejoin",)),
    Mutant(
        "only-node-put-off", "proto/policy/rejoin.c",
        "bool has_node = false;", "bool has_node = true;",
        "nor is the only node that is ready",
        killers=("proto/rejoin",)),
    Mutant(
        "put-off-for-ever", "proto/policy/rejoin.c",
        "PATIENCE_PROMISES = 2", "PATIENCE_PROMISES = 2000",
        "and none for long",
        killers=("proto/rejoin",)),
    Mutant(
        "promise-stored-late", "proto/receive.c",
        "record_expect_promise(step, page->timing);", "(void)0;",
        "the promise that a standby would need is stored before the takeover",
        killers=("scenario/timing-stored-ahead",)),
    Mutant(
        "policy-acquires-without-a-lease", "proto/lease/claim.c",
        " || !instant_before(step->now, role->claim.lease_end))", ")",
        "a seeker becomes the owner whenever policy asks", ("sim:random-policy",)),
    Mutant(
        "policy-starts-a-stopped-role", "proto/lease/claim.c", " || !is_wanted", "",
        "a role starts against an acknowledged stop or pause", ("sim:random-policy",)),
    Mutant(
        "policy-releases-while-it-starts", "proto/lease/claim.c",
        " || set_has(step->started, r)", "",
        "one step both starts and stops the resources", ("sim:random-policy",)),
]

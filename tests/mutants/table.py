# SPDX-License-Identifier: Apache-2.0
"""The mutants: in which file which text becomes what, which rule that breaks, and which tests must
notice.
"""

from mutant import Mutant
from table_drivers import DRIVERS
from table_files import FILES
from table_gates import GATES
from table_generations import GENERATIONS
from table_host import HOST
from table_layers import LAYERS
from table_lies import LIES
from table_matches import MATCHES
from table_networks import NETWORKS
from table_pair import PAIR
from table_passive import PASSIVE
from table_policy import POLICY
from table_privsep import PRIVSEP
from table_proofs import PROOFS
from table_questions import QUESTIONS
from table_replicas import REPLICAS
from table_secret import SECRET
from table_stores import STORES
from table_votes import VOTES
from table_wire import WIRE

MUTANTS = [
    Mutant(
        "unsure-members-vouch", "proto/lease/epochs.c",
        "page->unsure_epoch != 0 || ", "",
        "who does not know its own epochs vouches for another's",
        killers=("proto/epochs", "sim:memory", "sim")),
    Mutant(
        "vouched-before-abstention", "proto/lease/epochs.c",
        "if (instant_before(echoed, m->abstain_until))\n\t\treturn;", "",
        "what a member promised before its restart completes a majority after it was vouched for",
        ("proto/epochs",)),
    Mutant(
        "vouched-epochs-forgotten", "proto/lease/epochs.c",
        "voter_raise_top(voter, voter->seen < m->epoch_jump ? voter->seen : m->epoch_jump);",
        "(void)voter;",
        "an epoch that others vouch for is granted again", ("proto/epochs", "sim")),
    Mutant(
        "no-jump-when-asked", "proto/lease/epochs.c",
        "report->claim_epoch <= m->epoch_jump)\n\t\tepochs_jump(step);",
        "report->claim_epoch == 0)\n\t\tepochs_jump(step);",
        "a vote is given at an epoch that may have been granted before the restart",
        ("proto/epochs", "sim")),
    Mutant(
        "echo-is-a-vote", "proto/lease/lease.c",
        "tally_add(&support->until, instant_plus(sent->at, sent->lease));",
        "tally_add(&support->until, heard->fresh_until);",
        "a vote is dated by `by`, not by the echo: hearing is not promising",
        killers=("proto/lease", "sim")),
    Mutant(
        "todays-lease", "proto/lease/lease.c",
        "tally_add(&support->until, instant_plus(sent->at, sent->lease));",
        "tally_add(&support->until, instant_plus(sent->at, m->timing.lease));",
        "a vote lasts the lease its page declared, not today's setting",
        killers=("proto/lease", "sim")),
    Mutant(
        "todays-release", "proto/lease/lease.c",
        "if (sent->release.ns < support->release.ns)",
        "if (sent->release.ns < 0)",
        "a forced release takes no longer than the counted pages declared",
        killers=("proto/lease", "sim")),
    Mutant(
        "promise-shortened", "proto/lease/voter.c",
        "\t\tvoter->until = instant_later(voter->until, until);\n\t\tvoter->by = bid->by;",
        "\t\tvoter->until = until;\n\t\tvoter->by = bid->by;",
        "a promise is never shortened by a renewal",
        killers=("proto/voter", "sim")),
    Mutant(
        "promise-without-release", "proto/base/setup.c",
        "int64_t covered = timing.lease.ns + timing.release.ns;",
        "int64_t covered = timing.lease.ns;",
        "a promise covers the forced release after the lease",
        killers=("proto/setup", "sim")),
    Mutant(
        "promise-without-drift", "proto/base/setup.c",
        "(covered * fast + slow - 1) / slow", "covered + 0 * (slow + fast)",
        "a promise covers the drift of both clocks",
        killers=("proto/setup", "sim")),
    Mutant(
        "another-life-frees", "proto/lease/voter.c",
        "if (voter->holder != claimant || !stamp_continues(sent, voter->by))",
        "if (voter->holder != claimant)",
        "only the life that was promised a vote frees it before its end",
        killers=("scenario/restart-without-memory",)),
    Mutant(
        "another-life-takes", "proto/lease/voter.c",
        "(bid->claim != CLAIM_SEEKING || stamp_continues(bid->by, voter->by))", "true",
        "who seeks with the key of the holder waits as any other",
        killers=("proto/voter",)),
    Mutant(
        "same-number-frees", "proto/base/stamp.c", "stamp.seq - before.seq < pages",
        "stamp.seq >= before.seq && pages > 0",
        "another machine with the same key and incarnation frees no vote",
        killers=("proto/voter",)),
    Mutant(
        "answers-before-it-looks", "proto/policy/request.c",
        "if (p != m->setup->self && !peer_is_fresh(m, p, step->now))", "if (false)",
        "a command that is typed on a daemon which has just begun waits until it knows",
        killers=("scenario/typed-at-once",)),
    Mutant(
        "no-abstention", "proto/lease/snapshot.c",
        "m->abstaining = instant_before(now, m->abstain_until);", "m->abstaining = false;",
        "a voter that lost its memory abstains for its longest promise",
        killers=("proto/snapshot", "sim")),
    Mutant(
        "abstention-forgotten", "proto/lease/snapshot.c",
        "m->abstain_until = kept->abstain_until;", "m->abstain_until = now;",
        "a restart of the process does not end an abstention",
        killers=("proto/snapshot", "sim")),
    Mutant(
        "restart-says-none", "proto/lease/snapshot.c",
        "bool is_up = kept->claim == CLAIM_HOLDING || kept->claim == CLAIM_RELEASING;",
        "bool is_up = false;",
        "a restarted owner goes on claiming what its memory says is up",
        killers=("proto/member", "sim")),
    Mutant(
        "lease-comes-back", "proto/lease/lease.c",
        "if (claim->state != CLAIM_SEEKING && instant_reached(step->now, claim->lease_end))",
        "if (step->now.ns < 0)",
        "a lease that ended never comes back",
        killers=("proto/lease", "sim")),
    Mutant(
        "epoch-not-above-top", "proto/lease/voter.c",
        "if (bid->epoch <= voter->top)", "if (bid->epoch == 0)",
        "a new owner needs an epoch above everything granted or claimed",
        killers=("proto/voter", "sim")),
    Mutant(
        "no-freshness", "proto/lease/freshness.c",
        "\tif (echoed.ns == INSTANT_PAST.ns)\n\t\treturn INSTANT_PAST;\n"
        "\treturn instant_earlier(instant_plus(step->now, its),",
        "\treturn instant_later(instant_plus(step->now, its),",
        "only a page that echoes something recent is a bid",
        killers=("proto/peers", "sim")),
    Mutant(
        "majority-too-small", "proto/base/quorum.c",
        "voters / 2 + 1", "(voters + 1) / 2",
        "two majorities share a voter, also of an even number",
        killers=("proto/quorum", "sim")),
    Mutant(
        "minority-is-enough", "proto/base/quorum.c",
        "voters / 2 + 1", "(voters + 2) / 3",
        "two majorities share a voter",
        killers=("proto/quorum", "sim")),
    Mutant(
        "other-voter-set", "proto/state/peers.c",
        "return peer == m->setup->self || m->peers[peer].voters == m->voters_id;",
        "return peer == m->setup->self || m->peers[peer].voters != 0;",
        "grants count only from members that count with the same voters",
        killers=("proto/peers", "sim:voters", "sim")),
    Mutant(
        "votes-of-anybody", "proto/lease/lease.c",
        "\t    !voters_contain(&m->voters, m->setup->members[peer].id))\n\t\treturn;\n"
        "\tif (report->holder",
        "\t    m->voters.count == 0)\n\t\treturn;\n\tif (report->holder",
        "grants count only from members of the voter set",
        killers=("proto/lease", "sim")),
    Mutant(
        "promise-ignored", "proto/lease/voter.c",
        "if (!is_own(voter, bid) && !voter_is_free(voter, now) && !is_succeeded(voter, bid, now))",
        "if (voter->holder != bid->claimant && bid->epoch <= voter->top)",
        "a vote is promised until its promise is over",
        killers=("proto/voter", "sim")),
    Mutant(
        "no-restamp", "proto/lease/claim.c",
        "\trecord_restamp(step, r);\n", "",
        "a new owner stamps the record anew",
        killers=("proto/record", "sim")),
    Mutant(
        "acknowledged-early", "proto/policy/command.c",
        "if (record_is_decided(step->m, r, step->now))", "if (true)",
        "a command is acknowledged when a majority has it on disk",
        killers=("proto/record", "sim")),
    Mutant(
        "learned-from-first-pages", "proto/wire/page_set.c",
        "has_end = (has_end || is_first) && (set->pages >> i & 1) != 0;",
        "has_end = has_end || is_first;",
        "a member that lost its disk has heard a peer when it heard all pages of a heartbeat",
        killers=("scenario/state-lost-many-roles", "proto/page_set")),
    Mutant(
        "regained-from-memory", "proto/lease/voting.c",
        "if (bids(m, r, p, CLAIM_HOLDING, now))\n\t\t\treturn 0;",
        "if (bids(m, r, p, CLAIM_HOLDING, now))\n\t\t\treturn member_bit(p);",
        "an owner regains a vote with a page that arrives, not for what it said last",
        killers=("scenario/owner-power-off",)),
    Mutant(
        "voters-at-their-own-pace", "proto/policy/pace.c",
        "if (its.ns > 0 && its.ns < pace.ns)", "if (its.ns < 0)",
        "whoever gives a vote answers as often as the claimant needs",
        killers=("scenario/timing-mixed",)),
    Mutant(
        "last-of-a-lease-at-leisure", "proto/policy/pace.c",
        "if (claim->state != CLAIM_HOLDING)\n\t\t\tcontinue;", "continue;",
        "a lease that a faster timing won is renewed before it is over",
        killers=("proto/pace",)),
    Mutant(
        "own-lease-for-all", "proto/lease/freshness.c",
        "return instant_earlier(instant_plus(step->now, its),",
        "return instant_later(INSTANT_PAST,",
        "a member that is silent for its own lease is not there, whatever the lease of others",
        killers=("scenario/timing-mixed",)),
    Mutant(
        "deaf-owner-waited-for", "proto/receive.c",
        "(is_fresh || fresh_since_grant(m, r, page))", "is_fresh",
        "an owner that is heard but deaf frees its votes when it has released",
        killers=("scenario/owner-deaf",)),
    Mutant(
        "promise-forgotten-early", "proto/lease/record.c",
        "instant_plus(m->needed_since, m->longest_promise)", "m->needed_since",
        "the longest promise is forgotten when every promise as long is over",
        killers=("proto/record", "sim")),
    Mutant(
        "promise-for-ever", "proto/lease/record.c",
        "m->longest_promise = needed;", "needed = m->longest_promise;",
        "a long lease that was taken back does not bind every reboot for ever",
        killers=("scenario/lease-mistyped",)),
    Mutant(
        "short-reigns-in-a-row", "proto/policy/pace.c",
        "role->lease_retry_at = instant_plus(step->now, wait);", "(void)wait;",
        "a lease that ended soon after it was won is not sought again at once",
        killers=("scenario/lease-lost-soon",)),
    Mutant(
        "too-far-and-tries", "proto/policy/pace.c",
        "2 * quickest(&m->peers[p]).ns <= m->timing.lease.ns", "true",
        "a node to which the voters are too far for its lease owns nothing",
        killers=("scenario/lease-too-short",)),
    Mutant(
        "promise-not-stored", "proto/lease/voter.c",
        "if (bid->promise.ns > terms->longest_promise.ns) {", "if (bid->claimant == 0) {",
        "a promise longer than the disk knows of is not given",
        killers=("proto/voter", "sim")),
    Mutant(
        "reboot-reuses-epochs", "proto/lease/epochs.c",
        "voter_raise_top(&m->roles[r].voter, m->epoch_jump);",
        "voter_raise_top(&m->roles[r].voter, 0);",
        "a reboot starts from the end of the reserved epochs unless others vouch",
        killers=("proto/epochs", "sim")),
    Mutant(
        "stale-none-frees", "proto/receive.c",
        "(is_fresh || fresh_since_grant(m, r, page)))\n\t\thear_none",
        "true)\n\t\thear_none",
        "only a fresh page frees a vote",
        killers=("proto/peers",)),
    Mutant(
        "older-page-overrules", "proto/receive.c",
        "if (heard->known && !stamp_newer(page->stamp, heard->stamp))",
        "if (heard->known && page->sender == 0)",
        "what a page says of a role counts only if no newer one spoke of it",
        killers=("proto/peers",)),
    Mutant(
        "founder-ignores-state-ids", "proto/voters/founding.c",
        "peer_state_id(m, member_index(m, voters.ids[i]))", "m->state_id",
        "the first voters are the states that the founder has heard",
        killers=("proto/founding",)),
    Mutant(
        "command-follows-nothing", "proto/policy/command.c",
        "(!already && !record_is_followed(&role->record, asked->request->follows))) {",
        "(!already && asked->request->id == 0)) {",
        "a stop or start that follows another command than it knew of is not carried out",
        killers=("scenario/stop-carried-out-once",)),
    Mutant(
        "pause-follows-nothing", "proto/policy/command.c",
        "if (m->paused != paused && asked->request->follows != m->pause_counter) {",
        "if (m->paused != paused && asked->request->id == 0) {",
        "a pause or resume that follows another command than it knew of is not carried out",
        killers=("scenario/pause-carried-out-once",)),
    Mutant(
        "old-copy-trusted", "proto/lease/recovery.c",
        "\tdistrust_state(step);\n", "",
        "state that is older than what others remember of this member is as good as lost",
        killers=("scenario/state-put-back",)),
    Mutant(
        "clock-stood-still", "proto/lease/claim.c",
        "\tif (claim->state != CLAIM_SEEKING && instant_before(step->now, claim->lease_end))\n"
        "\t\tsuperseded_update(step, r);\n", "",
        "an owner that hears of a later one has no lease, whatever its clock says",
        killers=("scenario/machine-paused-early",)),
    Mutant(
        "clocks-not-compared", "proto/lease/clock_correction.c",
        "if (missed.ns > enough.ns) {", "if (missed.ns < 0) {",
        "an owner whose clock stood still for longer than its lease has none",
        killers=("scenario/machine-paused",)),
    Mutant(
        "slew-is-not-lost", "proto/lease/clock_correction.c",
        "\t\tcount_lost(step->m, (struct span){behind.ns - slew->least.ns});\n", "",
        "what a slewed clock lost is taken off leases",
        killers=("scenario/slewed-clocks",)),
    Mutant(
        "slew-is-not-gained", "proto/lease/clock_correction.c",
        "\t\tcount_gained(step->m, (struct span){slew->most.ns - behind.ns});\n", "",
        "what a slewed clock gained is added to promises",
        killers=("scenario/slewed-clocks",)),
    Mutant(
        "fenced-promise-ends", "proto/lease/voter.c",
        "(!voter->endless && instant_reached(now, voter->until))",
        "instant_reached(now, voter->until)",
        "a promise to one who has to be off first does not end by time",
        killers=("proto/voter", "sim")),
    Mutant(
        "fenced-promise-forgotten", "proto/lease/snapshot.c",
        "kept->endless && can_be_fenced(m, kept->holder)", "false",
        "a restart of the process does not give a promise without an end one",
        killers=("proto/fence", "sim:fenced", "sim")),
    Mutant(
        "off-without-success", "proto/fence/fence.c",
        "if (!event->as.fenced.is_off) {", "if (event->now.ns < 0) {",
        "only a confirmed off frees a vote",
        killers=("proto/fence", "sim")),
    Mutant(
        "isolated-shoots", "proto/fence/fence.c",
        "if (hope.votes < quorum_of(step->m->voters.count))", "if (hope.votes == 0)",
        "a node without a majority switches nobody off",
        killers=("scenario/fence-split",)),
    Mutant(
        "owner-is-shot", "proto/fence/fence.c",
        "instant_before(heard->at, lease_is_over_at(m, holder, heard->same_since)))",
        "heard->at.ns < 0)",
        "nobody is switched off whose promises are still renewed",
        killers=("scenario/fence-one-link",)),
    Mutant(
        "pages-before-a-restart", "proto/lease/snapshot.c",
        "m->heard[peer] = replay_window_up_to(heard);", "m->heard[peer].newest = heard;",
        "of what was on its way before a restart nothing is news",
        killers=("proto/snapshot",)),
    Mutant(
        "every-page-is-news", "proto/wire/replay_window.c",
        "return behind < LOSS_WINDOW && (heard->window >> behind & 1) == 0;",
        "return behind < LOSS_WINDOW;",
        "a page counts once",
        killers=("proto/replay_window",)),
    Mutant(
        "released-at-any-epoch", "proto/lease/claim.c",
        "if (claim->state != CLAIM_RELEASING || claim->epoch != epoch)",
        "if (claim->state != CLAIM_RELEASING || epoch == 0)",
        "word of an earlier release does not free what is up now",
        killers=("proto/election",)),
    Mutant(
        "started-at-any-epoch", "proto/lease/claim.c",
        "role->claim.epoch != epoch)\n\t\treturn;\n\tsharing_settle(step, r);",
        "epoch == UINT64_MAX)\n\t\treturn;\n\tsharing_settle(step, r);",
        "word of an earlier start does not count for this one",
        killers=("proto/election",)),
    Mutant(
        "disks-without-a-vote", "proto/lease/record.c",
        "peer_counts(m, p, now)", "peer_is_fresh(m, p, now)",
        "only disks of voters acknowledge a command",
        killers=("proto/record",)),
    Mutant(
        "own-disk-without-a-vote", "proto/lease/record.c",
        "voters_contain(&m->voters, m->self_id) && ", "",
        "the owner's own disk counts only if it votes",
        killers=("proto/record",)),
    Mutant(
        "no-abstention-after-old-copy", "proto/lease/recovery.c",
        "instant_later(m->abstain_until, instant_plus(step->now, m->longest_promise));",
        "instant_later(m->abstain_until, step->now);",
        "who was put back to an old state abstains from when it is found out",
        killers=("proto/peers",)),
    Mutant(
        "off-of-any-age", "proto/fence/fence.c",
        ".off_after = fence_earliest(echoed_at, fenced->ago_ms),",
        ".off_after = step->now,",
        "an off frees only what was promised before it",
        killers=("proto/fence",)),
    Mutant(
        "off-told-by-anybody", "proto/fence/fence.c",
        "if (!fence_may_report(m, r, news->reporter))", "if (r >= m->role_count)",
        "only who could take the role says that its owner was off",
        killers=("proto/fence",)),
    Mutant(
        "off-told-with-other-voters", "proto/fence/fence.c",
        "if (!peer_same_voters(m, sender))", "if (sender == NO_MEMBER)",
        "an off is believed of who counts with the same voters",
        killers=("proto/fence",)),
    Mutant(
        "owner-not-looked-for", "proto/fence/fence.c",
        "\tlook_for_owner(step, r, &hope);\n", "",
        "an owner that was heard is switched off although its voters have forgotten it",
        killers=("proto/fence",)),
    Mutant(
        "forgotten-owner-not-awaited", "proto/policy/candidacy.c",
        "if (is_awaited(m, r, p, step->now))", "if (is_awaited(m, r, p, step->now) && 0)",
        "a fenced role waits for an owner that is heard stopping, whatever its voters remember",
        killers=("proto/fence",)),
    Mutant(
        "owner-before-a-reboot", "proto/fence/fence.c",
        "report->claim_epoch >= role->noted_owner_epoch &&",
        "report->claim_epoch >= role->voter.top &&",
        "also after a reboot, which raises `top` beyond it",
        killers=("proto/fence",)),
    Mutant(
        "own-vote-beyond-its-promise", "proto/lease/lease.c",
        "tally_add(&support->until, instant_earlier(until, covered));",
        "tally_add(&support->until, until);\n\t(void)covered;",
        "the own vote supports no more than its own promise covers",
        killers=("proto/lease",)),
    Mutant(
        "hearsay-does-not-age", "proto/lease/clock_correction.c",
        "instant_shift(peer->roles[r].fresh_until, -missed.ns)", "peer->roles[r].fresh_until",
        "what was heard before a standstill is as old as it is",
        killers=("proto/clock_pause",)),
    Mutant(
        "peers-do-not-age", "proto/lease/clock_correction.c",
        "instant_shift(peer->fresh_until, -missed.ns)", "peer->fresh_until",
        "who was heard before a standstill is as long silent as it was",
        killers=("proto/clock_pause",)),
    Mutant(
        "not-confirmed-after-a-gap", "proto/lease/clock_correction.c",
        "\tm->reconfirm_since = step->now;\n\tstep_log(", "\tstep_log(",
        "after a long gap nothing is started before a majority has answered",
        killers=("proto/member",)),
    Mutant(
        "acts-unconfirmed", "proto/lease/claim.c",
        "!instant_before(claim->confirmed_at, m->reconfirm_since) &&",
        "!instant_before(claim->confirmed_at, INSTANT_PAST) &&",
        "the right to act is confirmed after a gap",
        killers=("proto/member",)),
    Mutant(
        "no-rules-after-a-step", "proto/member.c",
        "out->broken = member_check(m);", "out->broken = NULL;",
        "a state that cannot be right is named",
        killers=("proto/member_check",)),
    Mutant(
        "overdue-blocks-all", "proto/policy/candidacy.c",
        "if (peer_role->report.may_run &&\n"
        "\t\t    peer_role->report.claim_epoch < m->roles[r].voter.seen)",
        "if (peer_role->report.may_run && 0)",
        "who was overtaken and cannot prove that it is down does not keep others from the role",
        killers=("proto/overdue", "scenario/script-stops-late")),
    Mutant(
        "overdue-is-fit", "proto/policy/fitness.c",
        "if (role->claim.may_run)", "if (0)",
        "a role is not handed to a node that may still run it",
        killers=("proto/overdue",)),
    Mutant(
        "overdue-forgotten", "proto/lease/snapshot.c",
        "claim->may_run = !holds && kept->may_run;", "claim->may_run = false;",
        "what may still run is said by the next life of the daemon, too",
        killers=("proto/overdue",)),
    Mutant(
        "overdue-unsaid", "proto/lease/claim.c",
        "\tclaim->may_run = true;\n\tstep_changed(step);\n\tlog_overdue(step, r);",
        "\tclaim->may_run = false;",
        "what nothing proves to be down is said by every member",
        killers=("proto/overdue", "scenario/script-stops-late")),
    Mutant(
        "shares-a-node", "proto/policy/placement.c",
        "first_of(m, role->never_with, r, member, competes) == ROLES_MAX", "true",
        "a role does not go where one is that it never runs with",
        killers=("scenario/never-with",)),
    Mutant(
        "leads-away", "proto/policy/placement.c",
        "m->roles[o].phase != PHASE_DOWN", "false",
        "a role is not stopped before those that are with it",
        killers=("scenario/with",)),
]
MUTANTS += FILES + MATCHES + NETWORKS + HOST + LAYERS + LIES + PASSIVE + PAIR + REPLICAS + SECRET
MUTANTS += DRIVERS
MUTANTS += GATES + GENERATIONS + POLICY + PRIVSEP + PROOFS + QUESTIONS + STORES + VOTES + WIRE

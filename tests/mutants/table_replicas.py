# SPDX-License-Identifier: Apache-2.0
"""Mutants of the in-sync set. R1 to R7 are the rules at the head of proto/replica/in_sync.c."""

from mutant import Mutant

IN_SYNC, COPY = "proto/replica/in_sync.c", "proto/replica/copy.c"
ORDER, PROGRESS = "proto/replica/order.c", "proto/replica/progress.c"
REWIND, RESTORES = "proto/replica/rewind.c", ("proto/rewind", "sim:replicas")
OWNER = ("proto/in_sync", "sim:replicas")
REPLICA = ("proto/copy", "sim:replicas")

REPLICAS = [
    Mutant(
        "any-copy-promoted", COPY,
        "uint16_t members = 0;", "uint16_t members = member_bit(m->setup->self);",
        "R1: only a member of the newest set is promoted", REPLICA),
    Mutant(
        "older-set-elected", "proto/wire/heartbeat.c",
        "a->in_sync.version > than->in_sync.version", "false",
        "R1: of two sets of one epoch the later counts", ("sim:replicas",)),
    Mutant(
        "promoted-before-commit", IN_SYNC, "stored->epoch == role->record.epoch &&", "",
        "R2: an owner commits a set at its own epoch before it promotes", OWNER),
    Mutant(
        "shrinks-before-commit", ORDER,
        "if (!in_sync_is_committed(m, r, now)) /* R2, R3 */", "if (false)",
        "R3: a member is awaited until the set without it is committed", OWNER),
    Mutant(
        "commits-alone", IN_SYNC, "return votes >= quorum_of(m->voters.count);",
        "return votes >= 1;", "R3: a set is committed when a majority has it", OWNER),
    Mutant(
        "grows-before-caught-up", PROGRESS,
        "progress->has_all = progress->is_mark_awaited;",
        "progress->has_all = set_has(status->waits_for, member);",
        "R4: a replica is added when it has what was written before it was awaited", OWNER),
    Mutant(
        "grows-unawaited", IN_SYNC, "!progress_of(m, r, p)->has_all", "false",
        "R4: a replica is added only when it is awaited", OWNER),
    Mutant(
        "grows-by-old-status", IN_SYNC, "progress_doubt(&lead->progress[first]);", "",
        "R4: only a status from after the choice of a replica shows that it is awaited", OWNER),
    Mutant(
        "commits-without-votes", IN_SYNC,
        "holder == m->self_id && granted == role->claim.epoch &&", "",
        "R5: a disk counts only while its vote is with the owner", OWNER),
    Mutant(
        "rebuilt-in-set", IN_SYNC, "said != NULL && set_has(own->lead.excluded, p)",
        "said != NULL", "R6: a copy is rebuilt only while a committed set leaves it out", OWNER),
    Mutant(
        "rebuilt-in-pending-set", IN_SYNC, "own->lead.excluded &= (uint16_t)~members;", "",
        "R6: nor may a later set have it", OWNER),
    Mutant(
        "added-while-rebuilt", IN_SYNC, " && report->copy.ticket == 0 &&", " &&",
        "R6: a copy that may be rebuilt is not added", OWNER),
    Mutant(
        "rebuilt-by-old-permit", ORDER, "seen->permit == ticket",
        "seen->permit != 0", "R6: a permit is for one rebuild", REPLICA),
    Mutant(
        "follows-old-primary", COPY, "report->claim_epoch == role->record.epoch &&", "",
        "R7: a replica follows only the newest epoch that it knows", REPLICA),
    Mutant(
        "follows-unstored-epoch", COPY, "report->claim_epoch == role->stored.epoch", "true",
        "R7: and has that epoch on disk", REPLICA),
    Mutant(
        "any-data-promoted", COPY,
        "role->replication.status.data == role->record.in_sync.data;", "true;",
        "a copy with another id is not the one that was put into the set", REPLICA),
    Mutant(
        "floor-ignored", COPY, "own->status.position < m->roles[r].record.in_sync.floor", "false",
        "a copy that is below the floor of the set is not promoted", REPLICA),
    Mutant(
        "rolled-back-follows", ORDER, "if (copy_is_rolled_back(m, r)) {", "if (false) {",
        "it does not pass the floor while it is in the set", REPLICA),
    Mutant(
        "set-outlasts-force", COPY,
        "if (set->lineage != succession_lineage(&m->membership.stored))",
        "if (false)", "a forced quorum may have lost a later set", REPLICA),
    Mutant(
        "set-outlasts-lost-majority", "proto/voters/proposal.c",
        "survivors_know_all(scene) ? 0", "survivors_know_all(scene) || true ? 0",
        "the survivors of a lost majority may lack a later set",
        ("proto/proposal", "sim:replicas")),
    Mutant(
        "promoted-while-behind", COPY, "other->position > own->position", "false",
        "of asynchronous copies the one with the highest position goes first", REPLICA),
    Mutant(
        "waits-for-unfit-copy", COPY, "may_take_over(m, r, p))", "true)",
        "but only if its node can take over", REPLICA),
    Mutant(
        "rewound-without-proof", REWIND, "set_has(said->rewindable, i)", "true",
        "a copy is rewound only if the primary proves that it has all its writes", RESTORES),
    Mutant(
        "proof-outlasts-copy", REWIND, "return has_stopped ||", "return",
        "a copy that has stopped may have been restored", RESTORES),
    Mutant(
        "proof-outlasts-voters", REWIND, "proof->voters &= (uint16_t)~member_bit(p);", ";",
        "a voter that was not heard all the time may have been restored", RESTORES),
    Mutant(
        "rewound-to-stale-primary", REWIND, "!set_has(own->last_set, primary)", "false",
        "a copy is not rewound to a primary that its last set lacks", ("proto/rewind",)),
    Mutant(
        "seeded-over-data", COPY, "report != NULL && report->copy.data != 0", "false",
        "a plain seed overrules no data that has an id", RESTORES),
    Mutant(
        "lag-unbounded", IN_SYNC,
        "if (progress_lag(progress, status).ns > m->setup->roles[r].max_lag.ns)", "if (false)",
        "a member that lags by more than max_lag leaves the set", OWNER),
    Mutant(
        "holds-with-full-disk", "proto/policy/election.c", "in_sync_cannot_commit(m, r)", "false",
        "an owner that cannot store its set releases the role", OWNER),
    Mutant(
        "stops-without-dropping", IN_SYNC, "role->claim.state >= CLAIM_HOLDING",
        "role->claim.state == CLAIM_HOLDING", "an owner that stops still drops lost members",
        ("proto/in_sync",)),
    Mutant(
        "drops-while-deaf", IN_SYNC, "if (may_be_deaf(m, r, p, step->now))", "if (false)",
        "an owner that hears nobody leaves its replicas in the set", ("proto/in_sync",)),
    Mutant(
        "new-worker-drops-while-deaf", IN_SYNC, "instant_later(peer->heard_at, m->started_at)",
        "peer->heard_at", "so does its next worker", ("proto/in_sync",)),
]

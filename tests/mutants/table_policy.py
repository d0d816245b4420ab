# SPDX-License-Identifier: Apache-2.0
"""Mutants of the failure policy."""

from mutant import Mutant

POLICY = [
    Mutant(
        "maintenance-forgets-followers",
        "proto/policy/maintenance.c",
        "follows(m->setup, o, r))",
        "follows(m->setup, r, o))",
        "a role stays while its follower is in maintenance",
        killers=("scenario/maintenance-follower",),
    ),
    Mutant(
        "maintenance-outlives-the-claim",
        "proto/lease/claim.c",
        "claim->policy.maintained = MAINTAINED_NOTHING;",
        "",
        "maintenance ends when the role leaves the node",
        killers=("scenario/maintenance-ends",),
    ),
    Mutant(
        "quarantine-ignored",
        "proto/policy/rank.c",
        "s->quarantined |= member_bit(p);",
        ";",
        "a takeover passes over a node in quarantine",
        killers=("scenario/quarantine",),
    ),
    Mutant(
        "quarantine-fails-back",
        "proto/policy/failback.c",
        "quarantine_left(m, node, now).ns == 0",
        "true",
        "no role fails back to a node in quarantine",
        killers=("scenario/quarantine-cleared",),
    ),
    Mutant(
        "hand-over-without-wait",
        "proto/policy/penalty.c",
        "return wait.ns > 0 && wait.ns < role->penalty_wait.ns ? wait : role->penalty_wait;",
        "return (struct span){1 + 0 * (wait.ns + role->penalty_wait.ns)};",
        "a target that fails for all nodes moves no role",
        killers=("scenario/penalty",),
    ),
    Mutant(
        "failback-to-a-worse-node",
        "proto/policy/failback.c",
        " && penalty_of(m, r, node) <= own",
        "",
        "failback never raises the penalty of a role",
        killers=("scenario/penalty-failback",),
    ),
    Mutant(
        "restart-undoes-a-move",
        "proto/lease/snapshot.c",
        "holds && kept->ignores_penalties",
        "false",
        "a role stays on the worse node that an operator chose",
        killers=("scenario/penalty-after-move",),
    ),
    Mutant(
        "quarantine-without-quorum",
        "proto/policy/quarantine.c",
        "!m->quorum_seen || ",
        "",
        "an outage of the whole network is no dropout",
        killers=("scenario/quarantine-excused",),
    ),
    Mutant(
        "quarantine-after-shutdown",
        "proto/policy/quarantine.c",
        "peer->leaving || ",
        "",
        "an orderly shutdown is no dropout",
        killers=("scenario/quarantine-excused",),
    ),
    Mutant(
        "quarantine-by-one-voter",
        "proto/policy/quarantine.c",
        "votes >= quorum_of(m->voters.count)",
        "votes > 0",
        "one bad link is no dropout",
        killers=("scenario/quarantine-excused",),
    ),
]

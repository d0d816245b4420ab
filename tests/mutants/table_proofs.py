# SPDX-License-Identifier: Apache-2.0
"""Mutants of asking a fence agent whether a silent owner is off."""

from mutant import Mutant

PROOFS = [
    Mutant(
        "any-release-relayed", "proto/fence/relay.c",
        "fence_earliest(echoed_at, report->ago_ms)", "echoed_at",
        "a release that is passed on ends only a vote from before it",
        killers=("proto/relay",)),
    Mutant(
        "status-untested", "proto/fence/power_status.c",
        "return is_trusted(peer) && instant_before(",
        "return instant_before(",
        "an agent is believed only if it has called the owner on",
        killers=("proto/fence_status",)),
    Mutant(
        "status-test-says-off", "proto/fence/power_status.c",
        "const bool is_on = power == POWER_ON;",
        "const bool is_on = power != POWER_UNKNOWN;",
        "an agent that calls a living owner off fails its test",
        killers=("sim:proofs",)),
    Mutant(
        "status-of-any-incarnation", "proto/fence/power_status.c",
        "peer->status.on_in == peer->heard.incarnation",
        "peer->status.on_in != 0",
        "a test counts for one incarnation of the owner",
        killers=("proto/fence_status",)),
    Mutant(
        "status-on-is-proof", "proto/fence/power_status.c",
        "else if (event->as.status.power == POWER_OFF)",
        "else if (event->as.status.power != POWER_UNKNOWN)",
        "only `off` is a proof",
        killers=("sim:proofs",)),
    Mutant(
        "status-failure-is-proof", "proto/fence/power_status.c",
        "else if (event->as.status.power == POWER_OFF)",
        "else if (event->as.status.power != POWER_ON)",
        "an agent that fails proves nothing",
        killers=("proto/fence_status",)),
    Mutant(
        "status-of-another-question", "proto/fence/power_status.c",
        " || query->number != event->as.status.number",
        "",
        "an answer counts for its own question",
        killers=("proto/fence_status",)),
    Mutant(
        "status-despite-heartbeats", "proto/fence/power_status.c",
        "!instant_before(peer->heard_at, query->asked_at)",
        "peer->heard_at.ns < 0",
        "an off is dropped if the owner was heard after the question",
        killers=("proto/fence_status",)),
    Mutant(
        "status-without-majority", "proto/fence/power_status.c",
        "return count >= quorum_of(m->voters.count);",
        "return count > 0;",
        "nobody asks unless a majority misses the owner",
        killers=("proto/fence_status",)),
    Mutant(
        "status-while-disarmed", "proto/fence/power_status.c",
        "if (disarm_is_on(step->m, step->now))",
        "if (step->now.ns < 0)",
        "no proof counts while failover is suspended",
        killers=("proto/fence_status",)),
    Mutant(
        "status-outlives-fencing", "proto/fence/power_status.c",
        "\t\tpeer->status.is_open = false;\n",
        "\t\t(void)0;\n",
        "a question ends when the owner is fenced",
        killers=("proto/fence_status",)),
    Mutant(
        "status-asked-by-all", "proto/fence/power_status.c",
        "lists_any(&m->setup->roles[r], askers)",
        "lists_any(&m->setup->roles[r], askers & 0)",
        "one node asks for all roles",
        killers=("proto/fence_status",)),
    Mutant(
        "status-after-a-lie", "proto/fence/fence.c",
        "status.is_disproved = true;",
        "status.is_disproved = false;",
        "an agent that was wrong once is not asked again",
        killers=("proto/fence_status",)),
    Mutant(
        "status-after-a-false-test", "proto/fence/power_status.c",
        "query->is_disproved = true;",
        "query->is_disproved = false;",
        "an agent that called a living owner off in a test is not asked again",
        killers=("proto/fence_status",)),
    Mutant(
        "proof-answers-later-fencing", "proto/fence/fence.c",
        "\tfencing->reported_until = INSTANT_PAST;\n",
        "",
        "what is said of an earlier off is not dated by a later request",
        killers=("proto/fence_status",)),
    Mutant(
        "proof-puts-off-fencing", "proto/fence/fence.c",
        " && !fencing->was_found",
        "",
        "a proof that a voter cannot use does not delay the fencing",
        killers=("proto/fence_status",)),
    Mutant(
        "off-is-a-release", "proto/policy/election.c",
        " && !heard->was_off",
        "",
        "a start after the owner was off is a takeover",
        killers=("proto/fence_status",)),
]

# SPDX-License-Identifier: Apache-2.0
"""Mutants of the records of why a role changed. The simulated histories notice most."""

from mutant import Mutant

BY_HISTORIES = ("sim/causes",)

CAUSES: list[Mutant] = [
    Mutant(
        "cause-not-relayed",
        "proto/cause/causes.c",
        "held->cause.code == CAUSE_UNKNOWN ? INSTANT_NEVER",
        "held->cause.owner != causes->member->setup->self ? INSTANT_NEVER",
        "a member that missed the owner learns the cause from a third",
        killers=BY_HISTORIES,
    ),
    Mutant(
        "cause-not-repeated",
        "proto/cause/causes.c",
        "was_away && r < m->setup->role_count",
        "was_away && r < m->setup->role_count && page->leaving",
        "a member that returns is told what it has missed",
        killers=("proto/causes",),
    ),
    Mutant(
        "drain-blamed-after-resume",
        "proto/cause/judge.c",
        "code == CAUSE_MOVED && m->paused &&",
        "m->pause_counter > 0 &&",
        "a drain is the cause only of the moves that it makes",
        killers=BY_HISTORIES,
    ),
    Mutant(
        "cause-names-wrong-member",
        "proto/cause/judge.c",
        "role->stopped_on = decision->peer;",
        "role->stopped_on = causes->member->setup->self;",
        "a record names the member on which the command was given",
        killers=BY_HISTORIES,
    ),
    Mutant(
        "silence-without-majority",
        "proto/cause/judge.c",
        "return missing >= quorum_of(m->voters.count);",
        "return missing >= 1;",
        "an owner is silent only if a majority misses it",
        killers=BY_HISTORIES,
    ),
    Mutant(
        "silence-outranks-decision",
        "proto/cause/cause.c",
        '{"silent", ORIGIN_OBSERVED,',
        '{"silent", ORIGIN_RELEASE,',
        "what the owner knows replaces what others observed",
        killers=BY_HISTORIES,
    ),
    Mutant(
        "stop-not-planned",
        "proto/cause/cause.c",
        '{"stopped", ORIGIN_RELEASE, true,',
        '{"stopped", ORIGIN_RELEASE, false,',
        "planned work is not called a failure",
        killers=BY_HISTORIES,
    ),
    Mutant(
        "reboot-forgets-causes",
        "daemon/journal/cause_entry.c",
        "if (recall->held[r] != 0)",
        "if (recall->held[r] == UINT64_MAX)",
        "a node that returns says how it went down",
        killers=BY_HISTORIES,
    ),
    Mutant(
        "later-wait-spoils-stop",
        "tools/history/account.c",
        'is_handed && !is_stopped && entry_is(entry, "member-lost") &&',
        'entry_is(entry, "member-lost") &&',
        "a stop stays planned work when its former owner is lost",
        killers=BY_HISTORIES,
    ),
]

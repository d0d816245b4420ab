# SPDX-License-Identifier: Apache-2.0
"""Mutants of the rules for members whose files differ."""

from mutant import Mutant

FILES = [
    Mutant(
        "dropped-at-any-epoch",
        "proto/lease/sharing.c",
        "if (claim->state == CLAIM_HOLDING && claim->epoch == epoch)\n\t\tdrop",
        "if (claim->state == CLAIM_HOLDING && epoch > 0)\n\t\tdrop",
        "word of an earlier epoch does not uncover what is up now",
        killers=("proto/sharing",),
    ),
    Mutant(
        "dropped-before-it-is-down",
        "proto/resource/rules.c",
        "if (role->has_orphans && !survey->of[r].has_orphans) {",
        "if (role->has_orphans) {",
        "what the file dropped is covered until it is down",
        killers=("daemon/dropped",),
    ),
    Mutant(
        "dropped-only-when-grown",
        "proto/lease/sharing.c",
        "if (step->m->setup->roles[r].retired || identities_cover(file, &claim->covers))",
        "if (step->m->setup->roles[r].retired || claim->grows ||\n"
        "\t    identities_cover(file, &claim->covers))",
        "two owners that change a resource for another do not wait for each other",
        killers=("proto/sharing", "sim/rolling"),
    ),
    Mutant(
        "own-vote-for-more-than-it-promised",
        "proto/lease/lease.c",
        "!identities_cover(&m->roles[r].promised, what))",
        "what == NULL)",
        "this member's own vote counts for what it was given for",
        killers=("proto/lease",),
    ),
    Mutant(
        "grows-without-a-majority",
        "proto/lease/sharing.c",
        "} else if (lease_rests_on(step, r, claim->grow_seq)) {",
        "} else if (claim->grow_seq < m->seq) {",
        "what a file adds starts when a majority renewed a page that says so",
        killers=("proto/sharing", "sim/rolling"),
    ),
    Mutant(
        "voter-renews-what-is-promised",
        "proto/lease/sharing.c",
        "identities_meet(&m->roles[o].promised, what))\n\t\t\treturn o;",
        "o == ROLES_MAX)\n\t\t\treturn o;",
        "a voter does not grant a resource that it has promised under another name",
        killers=("proto/sharing", "sim/rolling"),
    ),
    Mutant(
        "new-name-waits-for-nobody",
        "proto/explain/reload_order.c",
        "if (identities_meet(&before.setup->roles[r].identities, &wait->gets->identities) &&",
        "if (before.setup->role_count == 0 &&",
        "who moves a resource into a role with a new name waits for the owner of the old one",
        killers=("proto/order", "sim/rolling"),
    ),
    Mutant(
        "replaced-while-it-seeks",
        "proto/lease/timing.c",
        "if (role->claim.state == CLAIM_SEEKING)\n\t\t\treturn false;",
        "",
        "a process that asks for votes does not end for the next one",
        killers=("proto/lease", "sim/rolling"),
    ),
]

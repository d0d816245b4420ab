# SPDX-License-Identifier: Apache-2.0
"""Mutants of a role's own release: the short one behind the packet gate, and the long one."""

from mutant import Mutant

GATES = [
    Mutant(
        "release-as-wished",
        "proto/lease/lease.c",
        "span_shorter(promised, release_whole(m, r))",
        "release_whole(m, r)",
        "an owner takes only the release that a majority promised",
        killers=("proto/release",),
    ),
    Mutant(
        "long-promise-forgotten",
        "proto/lease/long_promise.c",
        "if (set_has(forgotten, r))",
        "if (set_has(0, r))",
        "a rebooted voter waits for a role's own release",
        killers=("proto/release",),
    ),
    Mutant(
        "gated-without-a-gate",
        "proto/lease/release.c",
        "(m->gates >> r & 1) != 0 && ",
        "",
        "a claim is gated only where the gate stands",
        killers=("sim/gates",),
    ),
    Mutant(
        "gated-votes-always-count",
        "proto/lease/lease.c",
        "release_is_gated(release) && !gated_is_silenced(m, r)",
        "release.ns < 0",
        "a vote for a gated claim counts only behind a gate",
        killers=("proto/gated",),
    ),
    Mutant(
        "gated-lease-stays",
        "proto/lease/release.c",
        "instant_minus(silent_by, claim->release_limit)",
        "silent_by",
        "a lease that loses its gate ends a release earlier",
        killers=("proto/gated",),
    ),
    Mutant(
        "gated-is-not-kept",
        "proto/lease/snapshot.c",
        "gated_resume(m, r, kept->is_gated);",
        "gated_resume(m, r, false);",
        "the next process knows that the lease rests on the gate",
        killers=("proto/gated",),
    ),
    Mutant(
        "gated-with-what-was-dropped",
        "proto/lease/release.c",
        "identities_cover(&file->identities, &m->roles[r].claim.covers)",
        "1",
        "what an earlier file had is not behind the gate",
        killers=("proto/gated",),
    ),
    Mutant(
        "brief-is-always-gated",
        "proto/state/listed.c",
        "release_is_gated(report->release) == m->setup->roles[role].is_gated &&",
        "",
        "an owner without a gate sends no brief report, which would say that it has one",
        killers=("sim/gates",),
    ),
    Mutant(
        "gated-without-slew",
        "proto/lease/clock_correction.c",
        "end.ns - left / WORST",
        "end.ns",
        "the gate closes in time although a slew begins while the worker hangs",
        killers=("sim/gates",),
    ),
    Mutant(
        "gated-during-a-reload",
        "proto/lease/timing.c",
        " || role->claim.is_gated",
        "",
        "a reload waits for a lease that needs no gate",
        killers=("proto/gated",),
    ),
]

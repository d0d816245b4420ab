# SPDX-License-Identifier: Apache-2.0
"""Mutants of the reconciler."""

from mutant import Mutant

RESOURCES = [
    Mutant(
        "released-while-stopping",
        "proto/resource/rules.c",
        ".has_instances = true;",
        ".has_instances |= !is_stopping(instance);",
        "a role is released only when all that runs under its lease is down",
        killers=("reconciler/release",),
    ),
    Mutant(
        "released-before-orphans",
        "proto/resource/rules.c",
        ".has_instances = true;",
        ".has_instances |= instance->fate == FATE_KEPT;",
        "a release waits for what an edit has dropped",
        killers=("reconciler/edits",),
    ),
    Mutant(
        "starts-beside-old-version",
        "proto/resource/rules.c",
        "!rules_has_conflict(step->table, instance)",
        "true",
        "a resource does not start while another version of it may run",
        killers=("reconciler/edits",),
    ),
    Mutant(
        "stops-before-dependents",
        "proto/resource/rules.c",
        "!instance_set_has(&survey->needed, index)",
        "true",
        "a resource stops after its dependents",
        killers=("reconciler/order",),
    ),
    Mutant(
        "release-believes-down",
        "proto/resource/reconcile.c",
        "lifecycle_enter(step, instance, INSTANCE_UNKNOWN);",
        ";",
        "a release also stops what is believed to be down",
        killers=("reconciler/release",),
    ),
]

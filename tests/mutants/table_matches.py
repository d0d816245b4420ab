# SPDX-License-Identifier: Apache-2.0
"""Mutants of what is compared between the nodes of a role."""

from mutant import Mutant

MATCHES = [
    Mutant(
        "match-leaves-nobody",
        "proto/wire/match.c",
        "(verdict->good >> i & 1) != 0 && nodes[i].is_fit",
        "(verdict->good >> i & 1) != 0",
        "a node that differs may own the role where no other could",
        killers=("proto/match",),
    ),
    Mutant(
        "match-outvotes-the-owner",
        "proto/wire/match.c",
        "owner < count && has_it(&nodes[owner])",
        "owner > count && has_it(&nodes[owner])",
        "the others are compared with the owner",
        killers=("proto/match",),
    ),
    Mutant(
        "match-digest-for-everybody",
        "proto/wire/envelope.c",
        "^= session->from[",
        "^= session->to[",
        "only the two of a pair can make a digest",
        killers=("proto/envelope",),
    ),
    Mutant(
        "versions-wait-for-each-other",
        "proto/explain/version_skew.c",
        "standings[view->candidates[i].member] == VERSION_NEAR &&",
        "",
        "two nodes with unsuitable versions do not leave the role to each other",
        killers=("proto/version", "scenario/versions-all-different"),
    ),
    Mutant(
        "version-moves-to-failure",
        "proto/explain/version_skew.c",
        "(view->claim == CLAIM_NONE || candidate->failures == 0)",
        "true",
        "a role is not handed over because of a version to a node where it has failed",
        killers=("proto/version",),
    ),
    Mutant(
        "match-waits-for-the-next-look",
        "daemon/readiness/match/scanner.c",
        "due = due > scanner->planned ? scanner->planned : due;",
        "due = scanner->planned;",
        "a changed file is looked at when the system reports it",
        killers=("daemon/match_looker",),
    ),
    Mutant(
        "certificate-without-its-names",
        "daemon/io/certificate.c",
        "(digests->compare >> selected_by[part] & 1) == 0)",
        "(digests->compare >> selected_by[part] & 1) == 0 || part == CERTIFICATE_ALT_NAME)",
        "the alternative names are compared with the subject",
        killers=("certificates/certificate",),
    ),
    Mutant(
        "key-of-another-certificate",
        "daemon/platform/linux/tls/x509.c",
        "code = CODE_DENIED;",
        "code = CODE_OK;",
        "a private key belongs to its certificate",
        killers=("daemon/test_probe.py::test_a_private_key_belongs_to_its_certificate",),
    ),
]

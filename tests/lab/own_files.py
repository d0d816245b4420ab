# SPDX-License-Identifier: Apache-2.0
"""Files that have one path on all machines and another content on each, as those in /etc have."""

import subprocess


def give_place(cluster, place):
    for name, member in cluster.members.items():
        (member.directory / "etc").mkdir()
        cluster.inside(name, ["mount", "--bind", member.directory / "etc", place])


def make_certificate(cluster, name, days, *more):
    """With its key, in the files app.pem and app.key of a node."""
    directory = cluster.members[name].directory / "etc"
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ed25519",
            "-nodes",
            "-subj",
            "/CN=app",
            "-days",
            str(days),
            "-keyout",
            directory / "app.key",
            "-out",
            directory / "app.pem",
            *more,
        ],
        check=True,
        capture_output=True,
    )

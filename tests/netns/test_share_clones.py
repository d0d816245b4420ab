# SPDX-License-Identifier: Apache-2.0
"""Nodes are copied into a test network that reaches no member, but still reaches the store."""
import shutil

import pytest

from lab import Role, wants
from lab.shares import VIP, Directory, Share, add_witness


def two_nodes(make):
    return make(witnesses=0, timing="lan", roles=[Role("web", VIP)])


def copy_files(original, clone, name, *files):
    for file in ("failoverd.ini", "node.key", *files):
        shutil.copy(original.members[name].directory / file, clone.members[name].directory / file)


def wait_reported(cluster, name, kind, words):
    cluster.wait_for(lambda: (status := cluster.status(name)) and words in str(status.json[kind]),
                     lambda: cluster.command(name, "status")[1], 30)


def test_a_disk_image_that_votes_in_the_store_is_a_problem_on_every_member(make, tmp_path):
    if reason := wants.why_not("disk"):
        pytest.skip(reason)
    cluster, clone = two_nodes(make), two_nodes(make)
    add_witness(cluster, Directory(cluster, tmp_path / "share").section)
    cluster.give_stalling_disk("alpha")
    cluster.boot()
    copy_files(cluster, clone, "alpha", "disk")
    directory = clone.members["alpha"].directory
    clone.inside("alpha", ["mount", "-o", "loop", directory / "disk", directory / "state"])

    clone.start("alpha")

    for name in cluster.nodes:
        wait_reported(cluster, name, "problems", "another machine writes to share as alpha")
    clone.power_off("alpha")
    cluster.wait_for(lambda: cluster.status("beta").json["healthy"], "the problem ends", 30)


def test_a_store_that_a_forced_copy_of_the_cluster_uses_is_a_problem(make, tmp_path):
    cluster, clone = Share(make, tmp_path / "share", Directory).cluster, two_nodes(make)
    for name in cluster.nodes:
        copy_files(cluster, clone, name, "state/state")
    clone.start_all()
    wait_reported(clone, "alpha", "warnings", "every voter has lost its state")

    clone.must("alpha", "force-quorum", "--voters", "alpha,beta", "--reason", "staging")

    wait_reported(cluster, "beta", "problems", "another machine writes to share")

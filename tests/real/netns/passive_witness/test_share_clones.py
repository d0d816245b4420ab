# SPDX-License-Identifier: Apache-2.0
"""Nodes are copied into a test network that reaches no member, but still reaches the store."""

import shutil

import pytest

from lab import Role, wants
from lab.shares import VIP, Directory, Share, add_witness

UUID = "class/dmi/id/product_uuid"
GENERATION = "firmware/qemu_fw_cfg/by_name/etc/vmgenid_guid/raw"


def two_nodes(make):
    return make(witnesses=0, timing="lan", roles=[Role("web", VIP)])


def copy_files(original, clone, name, *files):
    for file in ("failoverd.ini", "node.key", *files):
        shutil.copy(original.members[name].directory / file, clone.members[name].directory / file)


def wait_reported(cluster, name, kind, words):
    cluster.wait_for(
        lambda: (status := cluster.status(name)) and words in str(status.json[kind]),
        lambda: cluster.command(name, "status")[1],
        30,
    )


def assert_force_is_refused(clone):
    force = ("force-quorum", "--voters", ",".join(clone.nodes), "--reason", "staging")
    clone.wait_for(
        lambda: clone.command("alpha", *force, "--others-are-off", "--dry-run")[0] == 0,
        "alpha hears all nodes",
    )
    code, out, _ = clone.command("alpha", *force)
    assert code == 1 and "every other host that uses share" in out, out


def give_firmware(cluster, firmware):
    """Shows alpha one file below /sys, given as a path and a text."""
    path, text = firmware
    cluster.inside(
        "alpha",
        [
            "sh",
            "-ec",
            f"""
        mount -t tmpfs tmpfs /sys/{path.split("/")[0]}
        mkdir -p $(dirname /sys/{path}); echo {text} >/sys/{path}""",
        ],
    )


def start_disk_image(make, tmp_path, firmware, firmware_of_clone):
    """Returns a running cluster, and another in which only an image of alpha's disk runs."""
    if reason := wants.why_not("disk"):
        pytest.skip(reason)
    cluster, clone = two_nodes(make), two_nodes(make)
    add_witness(cluster, Directory(cluster, tmp_path / "share").section)
    cluster.give_stalling_disk("alpha")
    give_firmware(cluster, firmware)
    give_firmware(clone, firmware_of_clone)
    cluster.boot()
    copy_files(cluster, clone, "alpha", "state.disk")
    directory = clone.members["alpha"].directory
    clone.inside("alpha", ["mount", "-o", "loop", directory / "state.disk", directory / "state"])
    clone.start("alpha")
    return cluster, clone


@pytest.mark.parametrize(
    "path, old, new, sign",
    [
        (
            UUID,
            "00112233-4455-6677-8899-aabbccddeeff",
            "00112233-4455-6677-8899-aabbccddee01",
            "another system UUID",
        ),
        (GENERATION, "0" * 55 + "1", "0" * 55 + "2", "generation id"),
    ],
    ids=["uuid", "generation"],
)
def test_a_disk_image_in_another_machine_takes_no_role(make, tmp_path, path, old, new, sign):
    cluster, clone = start_disk_image(make, tmp_path, (path, old), (path, new))

    clone.wait_for(lambda: clone.status("alpha"), "the clone answers")
    assert clone.holds_for(3 * clone.promise, lambda: clone.status("alpha").owner("web") is None)
    clone.wait_log("alpha", sign)
    assert cluster.status("beta").json["healthy"]


def test_a_disk_image_that_votes_in_the_store_is_a_problem_on_every_member(make, tmp_path):
    """The same UUID in the other byte order is no sign: new firmware can cause that."""
    cluster, clone = start_disk_image(
        make,
        tmp_path,
        (UUID, "00112233-4455-6677-8899-aabbccddeeff"),
        (UUID, "33221100-5544-7766-8899-AABBCCDDEEFF"),
    )

    for name in cluster.nodes:
        wait_reported(
            cluster,
            name,
            "problems",
            "another machine writes to witness share under this member's name alpha",
        )
    clone.power_off("alpha")
    cluster.wait_for(lambda: cluster.status("beta").json["healthy"], "the problem ends", 30)


def test_a_store_that_a_forced_copy_of_the_cluster_uses_is_a_problem(make, tmp_path):
    cluster, clone = Share(make, tmp_path / "share", Directory).cluster, two_nodes(make)
    for name in cluster.nodes:
        copy_files(cluster, clone, name, "state/state")
    clone.start_all()
    wait_reported(clone, "alpha", "warnings", "voters have lost their state")

    force = ("force-quorum", "--voters", "alpha,beta", "--reason", "staging")
    code, out, _ = clone.command("alpha", *force)
    assert code == 1 and "every other host that uses share" in out

    clone.must("alpha", *force, "--others-are-off")

    wait_reported(cluster, "beta", "problems", "another machine writes to witness share")


def test_a_restored_node_without_a_vote_does_not_make_a_force_safe(make, tmp_path):
    cluster = Share(make, tmp_path / "share", Directory, voteless=["gamma"]).cluster
    clone = make(nodes=3, witnesses=0, timing="lan", roles=[Role("web", VIP)])
    for name in cluster.nodes:
        copy_files(cluster, clone, name, "state/state")
    clone.start_all()
    wait_reported(clone, "gamma", "warnings", "voters have lost their state")

    assert_force_is_refused(clone)


def test_new_hosts_that_have_not_read_the_store_do_not_take_it_for_unused(make, tmp_path):
    share, clone = Share(make, tmp_path / "share", Directory), two_nodes(make)
    for name in clone.nodes:
        copy_files(share.cluster, clone, name)
        clone.inside(name, ["mount", "-t", "tmpfs", "tmpfs", share.store.path])
    clone.start_all()
    wait_reported(clone, "alpha", "warnings", "waiting for share;")

    assert_force_is_refused(clone)

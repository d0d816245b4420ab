# SPDX-License-Identifier: Apache-2.0
"""The disk is full, read-only, damaged, old or lost: said clearly, and no wrong vote is given."""

import shutil
import subprocess
import sys

import pytest

from lab import Role
from lab.state_file import damage_slots
from lab.wants import why_not

VIP = "10.77.0.100/24"
# Leaves the files that 0.9.0 had, each with the state from the first slot.
REMOVE_SLOTS = """
import pathlib, sys
path = pathlib.Path(sys.argv[1])
slot = path.read_bytes()
for name in "state", "state.old":
    path.with_name(name).write_bytes(slot[58:58 + int.from_bytes(slot[56:58], "big")])
next(path.parent.glob("serial.*")).unlink()
"""


def cluster_with_disk(make, name, **wishes):
    cluster = make(roles=[Role("web", VIP)], **wishes)
    cluster.give_disk(name)
    return cluster.boot()


def failing(cluster, name):
    cluster.break_disk(name)
    return lambda: cluster.mend_disk(name)


def read_only(cluster, name):
    cluster.set_disk(name, "ro")
    return lambda: cluster.set_disk(name, "rw")


@pytest.mark.parametrize("break_disk, reason", [(failing, "read-only"), (read_only, "read-only")])
def test_an_owner_that_cannot_write_keeps_its_role_and_says_so(make, calm, break_disk, reason):
    """Fault 25: the disk of the owner fails or is read-only."""
    cluster = cluster_with_disk(make, "alpha")
    with calm(cluster, seconds=2 * cluster.promise):
        mend = break_disk(cluster, "alpha")
        code, out, err = cluster.command(
            "beta", "drain", "--keep-roles", "alpha", "--timeout", "1s"
        )
        assert code == 1, "what is not on disk is not acknowledged: " + out + err
        cluster.wait_for(
            lambda: reason in str(cluster.status("alpha").json["state_error"]), "status says it"
        )
        cluster.wait_log("alpha", reason)
        code, out, _ = cluster.command("alpha", "status")
        assert code == 6 and reason in out, (code, out)
    mend()
    cluster.wait_for(lambda: cluster.status("alpha").json["state_error"] is None, "it is mended")
    cluster.must("beta", "resume", "alpha")
    cluster.wait_for(
        lambda: reason not in cluster.command("alpha", "status")[1],
        "the periodic check has seen the repair",
    )


@pytest.mark.parametrize("break_disk", [pytest.param(failing, marks=pytest.mark.ci), read_only])
def test_a_voter_that_cannot_write_gives_no_vote_it_could_forget(make, break_disk):
    """Fault 25: the disk of a voter fails or is read-only when it starts."""
    cluster = cluster_with_disk(make, "w1")
    cluster.end_daemon("w1")
    # As after a reboot. With its memory it would vote, within what its disk has reserved.
    cluster.inside("w1", ["rm", cluster.members["w1"].directory / "run" / "memory"])
    mend = break_disk(cluster, "w1")
    cluster.start("w1")
    cluster.members["w1"].daemon.is_expected_to_end = True
    cluster.wait_log("w1", "state")
    cluster.power_off("alpha")
    cluster.wait_for(lambda: cluster.status("beta").owner("web") is None, "alpha is missed")
    assert cluster.holds_for(3 * cluster.promise, lambda: cluster.probe("web").owner is None), (
        "nobody has two votes"
    )
    mend()
    if not cluster.members["w1"].daemon.is_running():
        cluster.start("w1")
    cluster.wait_up("web", "beta")


def ruin(directory):
    damage_slots(directory / "state", 0, 1)


def lose(directory):
    shutil.rmtree(directory)
    directory.mkdir()


@pytest.mark.parametrize("harm, word", [(ruin, "damaged"), (lose, "starts without state")])
@pytest.mark.ci
def test_a_voter_without_its_state_says_so_and_abstains(make, calm, harm, word):
    """Fault 24: the state of a voter is damaged or lost while it is off."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.power_off("w1")
    harm(cluster.members["w1"].directory / "state")
    with calm(cluster, seconds=2 * cluster.promise):
        cluster.power_on("w1")
        cluster.wait_for(lambda: cluster.status("w1"), "w1 is there")
        assert cluster.status("w1").is_abstaining
        cluster.wait_log("w1", word)
    cluster.settle()
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")


def test_an_old_copy_of_the_state_gives_no_vote_twice(make):
    """Fault 24: the state of a voter is one of last week, copied back while it is off."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    state = cluster.members["w1"].directory / "state"
    copy = state.with_name("copy")
    shutil.copytree(state, copy)
    for _ in range(3):  # lives and epochs that the copy knows nothing of
        cluster.power_off("w1")
        cluster.power_on("w1")
        cluster.settle()
        owner = cluster.wait_up("web")
        cluster.power_off(owner)
        cluster.wait_up("web", after=owner)
        cluster.power_on(owner)
        cluster.settle()
    owner = cluster.wait_up("web")
    epoch = cluster.status(owner).epoch("web")
    cluster.power_off("w1")
    lose(state)
    shutil.copytree(copy, state, dirs_exist_ok=True)
    cluster.power_on("w1")
    cluster.settle()
    cluster.wait_log("w1", "w1 has a vote")
    cluster.settle()
    cluster.power_off(owner)
    taker = cluster.wait_up("web", after=owner)
    assert cluster.status(taker).epoch("web") > epoch, "an epoch is never used twice"


@pytest.mark.parametrize(
    "restore",
    ["rm -r state; cp -a backup state", "cp -a backup/. state", "cat backup/state >state/state"],
    ids=["new directory", "over the directory", "over the file"],
)
def test_a_restored_witness_does_not_help_to_forget_a_stop(make, restore):
    """Fault 24: a backup is restored, and no running member knows of anything newer."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    directory = cluster.members["w1"].directory
    cluster.power_off("beta")
    cluster.power_off("w1")
    subprocess.run(["cp", "-a", "state", "backup"], cwd=directory, check=True)
    cluster.power_on("w1")
    cluster.wait_for(lambda: (seen := cluster.status("w1")) and not seen.is_abstaining, "w1 votes")
    cluster.wait_up("web", "alpha")
    cluster.must("alpha", "stop", "web")
    cluster.power_off("alpha")
    cluster.power_off("w1")
    subprocess.run(["sh", "-ec", restore], cwd=directory, check=True)

    cluster.power_on("w1")
    cluster.power_on("beta")

    cluster.wait_for(
        lambda: (seen := cluster.status("beta")) and not seen.is_abstaining, "beta votes"
    )
    assert cluster.holds_for(2 * cluster.promise, lambda: not cluster.watch.standing("10.77.0.100"))
    cluster.wait_log("w1", "restored from a backup")


@pytest.mark.ci
def test_members_start_and_take_commands_on_full_disks(make):
    """Fault 25: no member has a free block or a free inode."""
    cluster = make(timing="lan", roles=[Role("web", VIP)])
    for name in cluster.members:
        cluster.give_disk(name)
    cluster.boot()
    for name, member in cluster.members.items():
        cluster.end_daemon(name)
        cluster.fill_disk(name)
        cluster.set_disk(name, "nr_inodes=32")
        cluster.inside(name, ["sh", "-c", f"cd {member.directory}/state && ! touch $(seq 32)"])
    for name in cluster.members:
        cluster.start(name)
    owner = cluster.wait_up("web")
    cluster.settle()

    cluster.must(owner, "reload")
    cluster.must(owner, "drain", owner)
    heir = cluster.wait_up("web", after=owner)
    cluster.must(heir, "stop", "web")

    assert [cluster.status(name).json["state_error"] for name in cluster.members] == [None] * 3
    assert "the journal cannot be written" in cluster.command(owner, "status")[1]


def test_a_state_without_slots_is_used_on_a_full_disk_and_converted_later(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)])
    cluster.give_disk("beta")
    cluster.boot()
    cluster.end_daemon("beta")
    state = cluster.members["beta"].directory / "state" / "state"
    cluster.inside("beta", [sys.executable, "-c", REMOVE_SLOTS, state])
    cluster.fill_disk("beta")
    cluster.start("beta")
    cluster.settle()
    cluster.must("beta", "drain", "beta")
    cluster.end_daemon("beta")
    cluster.start("beta")
    cluster.settle()
    status = cluster.status("beta").json
    assert status["paused"] and status["state_error"] is None
    assert "restored" not in cluster.log("beta")
    cluster.empty_disk("beta")
    cluster.wait_for(
        lambda: int(cluster.inside("beta", ["stat", "-c%s", state])) == 36864, "the state has slots"
    )


def test_btrfs_does_not_copy_the_state_on_write(make):
    if (reason := why_not("disk")) is not None:
        pytest.skip(reason)
    cluster = make(timing="lan", roles=[Role("web", VIP)])
    beta = cluster.members["beta"]

    def shell(script):
        return beta.host.run(["sh", "-ec", f"cd {beta.directory}; {script}"])[0] == 0

    assert shell("truncate -s 128M disk; mkfs.btrfs -q disk")
    if not shell("mount -o loop disk state"):
        pytest.skip("the kernel has no Btrfs")
    cluster.boot()
    has_attribute = "lsattr state/state | grep -q C"
    assert shell(has_attribute) and shell("rm state/state")
    cluster.wait_for(lambda: shell(has_attribute), "the confined worker has made the file again")
    warns = (
        f"{beta.binary} check --config failoverd.ini --key node.key --state-dir $PWD/state "
        "--run-dir $PWD/run | grep 'copy-on-write'"
    )
    assert not shell(warns)
    assert shell("cat state/state >state/copy; mv state/copy state/state")
    assert shell(warns)


def cluster_with_stalling_disk(make, name):
    if (reason := why_not("disk")) is not None:
        pytest.skip(reason)
    cluster = make(timing="lan", roles=[Role("web", VIP)])
    cluster.give_stalling_disk(name)
    return cluster.boot()


def test_a_reload_on_a_frozen_file_system_keeps_the_role(make):
    cluster = cluster_with_stalling_disk(make, "alpha")
    before = cluster.status("alpha")
    with cluster.want("disk", "alpha"):
        code, _, err = cluster.command("alpha", "reload", "--timeout", "9s")
        assert cluster.probe("web").changes() == ["alpha"]
        assert code != 0 and "when its disk responds" in err, err
    cluster.wait_for(
        lambda: (now := cluster.status("alpha")) and now.json["pid"] != before.json["pid"],
        "the reload follows the thaw",
    )
    assert cluster.status("alpha").epoch("web") == before.epoch("web")


def test_a_new_worker_renews_before_it_writes(make):
    cluster = cluster_with_stalling_disk(make, "alpha")
    daemon, before = cluster.members["alpha"].daemon, cluster.status("alpha")
    daemon.stop_worker()  # or a write that it begins on the frozen disk would keep it alive
    with cluster.want("disk", "alpha"):
        daemon.kill_worker()
        cluster.pass_time(2 * cluster.promise)
        assert cluster.probe("web").changes() == ["alpha"]
        now = cluster.status("alpha")
    assert now.json["pid"] != before.json["pid"] and now.epoch("web") == before.epoch("web")


def test_a_move_that_fails_for_a_slow_disk_names_it(make):
    cluster = cluster_with_stalling_disk(make, "beta")
    with cluster.want("disk", "beta"):
        cluster.must("alpha", "stop", "web")  # beta has to store these before it may own the role
        cluster.must("alpha", "start", "web")
        cluster.wait_up("web", "alpha")
        code, out, err = cluster.command("w1", "move", "--wait", "web", "beta")
    assert code == 1 and "the disk of beta is slow" in err, out + err

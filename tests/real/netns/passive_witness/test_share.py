# SPDX-License-Identifier: Apache-2.0
"""Two nodes, and in place of a witness a store that both reach: a directory, an etcd or an object
store. Whatever becomes of the nodes, of their network and of the store, there are never two owners,
which every test here looks for at its end."""

import re
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest

from lab import Role, boottime
from lab.shares import (
    FORGOT,
    Directory,
    Etcd,
    ObjectStore,
    Share,
    add_witness,
    expect_silence,
    servers,
)


@pytest.fixture(
    params=[
        Directory,
        ObjectStore,
        pytest.param(
            Etcd, marks=pytest.mark.skipif(not servers.has_etcd(), reason="etcd is not installed")
        ),
    ]
)
def share(request, make, tmp_path):
    return Share(make, tmp_path / "share", request.param)


@pytest.fixture
def directory(make, tmp_path):
    """For what becomes of the processes that read a store, whatever it is."""
    return Share(make, tmp_path / "share", Directory)


def test_a_node_without_power_is_replaced_with_the_vote_of_the_share(share):
    lost = share.cluster.power_off("alpha")
    share.cluster.wait_up("web", "beta")
    share.prober.wait_owner("beta", after=lost)
    share.cluster.power_on("alpha")
    share.cluster.settle()


def test_of_two_nodes_that_do_not_hear_each_other_one_owns_the_role(share, calm):
    """Both reach the share. The owner renews its lease there in time, so nothing moves."""
    with calm(share.cluster, seconds=8):
        share.cluster.isolate("beta")
    share.cluster.heal()
    share.cluster.settle()


def test_status_tells_whose_vote_the_share_holds_and_when_it_has_lost_it(directory):
    cluster = directory.cluster
    directory.store.back_up()
    directory.make_needed()
    for name in cluster.nodes:
        cluster.wait_for(
            lambda: (
                "role web: this witness has given its vote to node alpha"
                in cluster.command(name, "status", "share")[1]
            ),
            f"{name} tells the holder",
        )
    assert "; needed now" in cluster.command("alpha", "status")[1]
    directory.store.restore()
    cluster.wait_for(
        lambda: "share has no votes on record, or has lost" in cluster.command("beta", "status")[1],
        "it is told",
    )
    assert re.search(r"^share .*; no vote$", cluster.command("beta", "status")[1], re.M)


def test_files_renamed_during_a_partition_give_no_node_a_vote(directory):
    """Otherwise alpha would go on after the gap, and beta before it."""
    cluster, path = directory.cluster, directory.store.path
    directory.make_needed()
    directory.signal(signal.SIGSTOP, "beta")
    known = set(path.glob("votes.*"))
    cluster.wait_for(lambda: len(set(path.glob("votes.*")) - known) >= 2, "alpha renews twice")
    directory.signal(signal.SIGSTOP, "alpha")
    for file in set(path.glob("votes.*")) - known:
        file.rename(path / file.name.replace("votes.0", "votes.1"))
    directory.signal(signal.SIGCONT, "alpha", "beta")
    for name in cluster.nodes:
        cluster.wait_log(name, "renamed or copied")
    expect_silence(cluster, cluster.promise)


def test_a_store_that_went_backwards_gives_no_node_a_vote(share):
    """The backup says that the vote is free, while alpha's lease rests on it."""
    cluster = share.cluster
    share.store.back_up()
    share.make_needed()
    cluster.wait_for(
        lambda: "given its vote to node alpha" in cluster.command("beta", "status", "share")[1],
        "beta has read a later version",
    )
    share.store.restore()
    for name in cluster.nodes:
        cluster.wait_log(name, FORGOT)
    expect_silence(cluster, cluster.promise)


def test_nodes_that_hear_the_share_can_be_reloaded(directory, calm):
    cluster = directory.cluster
    with calm(cluster, seconds=0):
        cluster.roles[0].settings["failback"] = "1h"
        cluster.write_configuration()
        for name in cluster.nodes:
            cluster.must(name, "reload")
    assert cluster.said_anywhere("the new file replaces all") == []


def test_checks_on_both_nodes_at_once_leave_the_store_as_it_was(directory, calm):
    cluster, path = directory.cluster, directory.store.path
    with calm(cluster, seconds=0), ThreadPoolExecutor() as pool:
        directory.make_needed()
        for _, out, _ in pool.map(lambda name: cluster.command(name, "check"), 2 * cluster.nodes):
            assert "of two concurrent writes, one succeeds" in out, out
    assert list(path.glob("trial*")) == []


def test_an_owner_that_reaches_nobody_is_replaced(directory):
    """Neither the other node nor the directory."""
    directory.cluster.isolate("alpha")
    directory.cluster.wait_for(
        lambda: (
            directory.signal(signal.SIGSTOP, "alpha")
            or directory.cluster.owner("web", "beta") == "beta"
        ),
        "beta owns the role",
    )
    assert directory.cluster.owner("web", "alpha") != "alpha"
    directory.signal(signal.SIGCONT, "alpha")
    directory.cluster.heal()
    directory.cluster.settle()


def test_a_dead_share_moves_nothing_and_is_told(share, calm):
    with calm(share.cluster, seconds=6):
        share.store.take_away()
        share.cluster.wait_for(lambda: share.health("alpha") == share.store.MISSED, "alpha says it")
    status = share.cluster.status("alpha").json
    assert any(f"share is {share.store.MISSED}" in text for text in status["risks"]), status[
        "risks"
    ]
    share.store.bring_back()
    share.cluster.wait_for(lambda: share.health("alpha") == "good", "it is back")


def test_without_the_share_the_last_node_owns_nothing_until_it_is_back(share):
    share.store.take_away()
    share.cluster.wait_for(lambda: share.health("beta") == share.store.MISSED, "beta misses it")
    share.cluster.power_off("alpha")
    assert share.cluster.holds_for(6, lambda: share.cluster.owner("web", "beta") != "beta")
    assert share.cluster.owner("web", "beta") is None
    back = boottime()
    share.store.bring_back()
    share.cluster.wait_up("web", "beta")
    share.prober.wait_owner("beta", after=back)


def test_a_share_that_hangs_moves_nothing(directory, calm):
    """Its processes are given up and replaced; each new one hangs soon, too."""
    with calm(directory.cluster, seconds=10):
        end = boottime() + 9
        directory.cluster.wait_for(
            lambda: directory.signal(signal.SIGSTOP, "alpha", "beta") or boottime() >= end,
            "it hangs all the time",
            15,
        )
    directory.cluster.wait_log(
        "alpha",
        "witness share: unreachable: the witness store did not answer within two lease periods",
    )
    directory.signal(signal.SIGCONT, "alpha", "beta")
    directory.cluster.wait_for(lambda: directory.health("alpha") == "good", "it answers again")


def test_a_reboot_does_not_forget_that_the_owner_has_to_be_fenced(make, tmp_path):
    cluster = make(
        nodes=2,
        witnesses=0,
        timing="lan",
        roles=[Role("web", "10.77.0.100/24", fence="before-takeover")],
        sections={("fence", name): {"agent": "/bin/false"} for name in ("alpha", "beta")},
    )
    add_witness(cluster, Directory(cluster, tmp_path / "share").section)
    cluster.boot()
    cluster.power_off("alpha")
    cluster.wait_log("beta", "alpha could not be fenced")
    since = cluster.power_off("beta")
    cluster.power_on("beta")
    cluster.wait_log("beta", "alpha could not be fenced", since)
    assert not cluster.said_anywhere("web: acquired", since)

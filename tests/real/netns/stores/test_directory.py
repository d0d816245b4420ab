# SPDX-License-Identifier: Apache-2.0
"""Two nodes and a directory that is slow, hangs for ever, or is restored from a backup."""

from lab import boottime
from lab.shares import FORGOT, READY_S, Directory, Share, SlowDirectory, expect_silence

#: WITNESS_PROMISE_MS of proto/base/limits.h
ANEW_S = 60


def test_a_share_as_slow_as_the_lease_moves_nothing_and_gives_no_vote(make, tmp_path, calm):
    share = Share(make, tmp_path / "share", SlowDirectory)
    cluster = share.cluster
    with calm(cluster, seconds=cluster.promise):
        share.store.delay(cluster.lease)
        share.wait_health("slow", "unreachable")
    lost = cluster.power_off("alpha")
    assert cluster.holds_for(5 * cluster.promise, lambda: cluster.owner("web") != "beta")
    share.store.delay(0)
    share.prober.wait_owner("beta", READY_S, after=lost)


def test_a_share_that_is_not_called_slow_carries_a_lease(make, tmp_path, calm):
    share = Share(make, tmp_path / "share", SlowDirectory)
    share.store.delay(share.cluster.lease / 5)
    with calm(share.cluster, seconds=4 * share.cluster.promise):
        share.make_needed()
    share.prober.wait_owner("beta", READY_S, after=share.cluster.power_off("alpha"))


def test_processes_that_cannot_be_killed_move_nothing_and_are_limited(make, tmp_path, calm):
    share = Share(make, tmp_path / "share", SlowDirectory)
    cluster = share.cluster
    with calm(cluster, seconds=3 * cluster.lease):
        share.store.hang()
        cluster.wait_for(
            lambda: (
                "4 helper processes hang on this witness store"
                in str(cluster.status("alpha").member("share")["witness"]["why"])
            ),
            "alpha says it",
            READY_S,
        )
    assert len(share.helpers("alpha")) <= 4 + 1, "and one of the `check` that the daemon runs"
    cluster.must("alpha", "move", "web", "beta", "--wait")
    share.store.delay(0)
    share.wait_health("good")
    share.prober.wait_owner("alpha", READY_S, after=cluster.power_off("beta"))


def test_an_owner_that_needs_a_hung_share_lets_go(make, tmp_path):
    share = Share(make, tmp_path / "share", SlowDirectory)
    cluster = share.cluster
    share.make_needed()
    share.store.hang()
    cluster.wait_log("alpha", "lease expired")
    expect_silence(cluster)
    share.store.delay(0)
    cluster.wait_for(lambda: share.prober.owner, "the address answers", READY_S)


def test_a_restored_share_has_no_vote_until_both_nodes_started_it_anew(make, tmp_path):
    """The backup says that the vote is free, while alpha's lease rests on it."""
    share = Share(make, tmp_path / "share", Directory)
    cluster = share.cluster
    share.store.back_up()
    share.make_needed()
    cluster.pass_time(cluster.promise)
    since = boottime()
    share.store.restore()
    for name in cluster.nodes:
        cluster.wait_log(name, FORGOT, since)
    expect_silence(cluster, ANEW_S)
    cluster.heal()
    for name in cluster.nodes:
        cluster.wait_log(name, "share votes", since, ANEW_S + READY_S)
    owner = cluster.wait_up("web")
    cluster.power_off(owner)
    cluster.wait_up("web", after=owner)

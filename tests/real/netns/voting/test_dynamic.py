# SPDX-License-Identifier: Apache-2.0
"""Dynamic quorum: votes follow failures that come one after the other, and no others."""

import pytest

from lab import Role
from lab.shares import expect_silence

VIP = "10.77.0.100/24"


def test_five_voters_go_on_with_two_and_all_get_their_votes_back(make, calm):
    cluster = make(
        nodes=5,
        witnesses=0,
        timing="lan",
        roles=[Role("web", VIP)],
        settings={"drop_voter_after": "2s"},
    ).boot()
    cluster.wait_voters(*cluster.nodes)
    with calm(cluster, seconds=0):
        for left in (4, 3):
            cluster.power_off(cluster.nodes[left])
            cluster.wait_voters(*cluster.nodes[:left])
    with calm(cluster, seconds=2 * cluster.promise):
        cluster.power_off("gamma")
    assert cluster.status("beta").voters == {"alpha", "beta", "gamma"}, "three are the floor"
    with calm(cluster, seconds=0):
        for name in cluster.nodes[2:]:
            cluster.power_on(name)
        cluster.wait_voters(*cluster.nodes)


@pytest.mark.keys(cluster="drop_voter_after min_voters")
def test_two_voters_are_the_fewest(make, calm):
    cluster = make(
        nodes=3,
        witnesses=0,
        timing="lan",
        roles=[Role("web", VIP)],
        settings={"drop_voter_after": "2s", "min_voters": 2},
    ).boot()
    cluster.wait_voters(*cluster.nodes)
    with calm(cluster, seconds=2 * cluster.promise):
        cluster.power_off("gamma")
        cluster.wait_voters("alpha", "beta")
    assert cluster.status("alpha").voters == {"alpha", "beta"}


def test_the_loss_of_a_majority_at_once_takes_no_vote(make):
    cluster = make(
        nodes=5,
        witnesses=0,
        timing="lan",
        roles=[Role("web", VIP)],
        settings={"drop_voter_after": "2s"},
    ).boot()
    for name in cluster.nodes[2:]:
        cluster.power_off(name)
    expect_silence(cluster, 2 * cluster.promise)
    assert cluster.status("alpha").voters == set(cluster.nodes)
    assert (
        "to regain quorum, start or reconnect the other voters; if they are lost, see "
        "`failoverd help force-quorum`"
    ) in cluster.status("alpha").json["warnings"]

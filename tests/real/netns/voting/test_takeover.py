# SPDX-License-Identifier: Apache-2.0
"""The owner is gone, cut off, or half deaf: another node takes the role, and nothing else moves."""

import pytest

from lab import Role

VIP = "10.77.0.100/24"


@pytest.mark.parametrize(
    "nodes, witnesses",
    [pytest.param(2, 1, marks=pytest.mark.smoke), pytest.param(3, 0, marks=pytest.mark.ci), (5, 0)],
)
def test_a_node_takes_over_when_the_owner_loses_power(make, nodes, witnesses):
    """Fault 1: the owner loses power."""
    cluster = make(nodes=nodes, witnesses=witnesses, roles=[Role("web", VIP)]).boot()
    prober = cluster.probe("web")
    epoch = cluster.status("beta").epoch("web")

    moment = cluster.power_off("alpha")
    taker = cluster.wait_up("web", after="alpha")
    prober.wait_owner(taker)

    cluster.assert_taken_over("web", moment, "alpha", taker)
    assert cluster.status("beta").epoch("web") > epoch


def test_the_powered_off_owner_comes_back_as_a_bystander(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    prober = cluster.probe("web")
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    prober.wait_owner("beta")

    cluster.power_on("alpha")
    cluster.settle()

    assert cluster.owner("web") == "beta"
    assert prober.changes() == ["alpha", "beta"]


@pytest.mark.smoke
def test_an_isolated_owner_lets_go_before_another_takes(make):
    """Fault 6: the owner is isolated."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    prober = cluster.probe("web")

    cluster.isolate("alpha")
    cluster.wait_up("web", "beta", seen_by="beta")
    prober.wait_owner("beta")

    # The lifetime of the address can run out just before the lease, and alpha then restores it.
    *_, alpha, beta = cluster.watch.intervals("10.77.0.100")
    assert (alpha[0], beta[0]) == ("alpha", "beta")
    assert alpha[2] < beta[1], "the address left alpha before it came to beta"

    cluster.heal()
    cluster.settle()
    assert cluster.owner("web") == "beta"
    assert prober.changes() == ["alpha", "beta"]


def test_an_unplugged_owner_lets_go_and_the_address_is_taken(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    prober = cluster.probe("web")

    cluster.switch.unplug("alpha")
    cluster.wait_up("web", "beta", seen_by="beta")
    prober.wait_owner("beta")
    cluster.switch.plug("alpha")
    cluster.settle()

    assert cluster.owner("web") == "beta"


@pytest.mark.parametrize("direction", ["in", "out"])
@pytest.mark.ci
def test_a_one_way_link_is_no_link(make, direction):
    """Faults 8 and 9: the owner sends and does not hear, or hears and does not send."""
    cluster = make(roles=[Role("web", VIP)]).boot()

    cluster.switch.lose("alpha", direction, cluster.others("alpha"), 100)
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.probe("web").wait_owner("beta")
    cluster.heal()
    cluster.settle()

    assert cluster.owner("web") == "beta"


@pytest.mark.parametrize("direction", ["in", "out"])
def test_a_cut_between_owner_and_bystander_moves_nothing(make, calm, direction):
    """Faults 10 and 12: two nodes do not hear each other, and the witness hears both."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    with calm(cluster, seconds=2 * cluster.promise):
        cluster.switch.lose("alpha", direction, ["beta"], 100)


@pytest.mark.ci
def test_the_death_of_the_witness_moves_nothing(make, calm):
    """Fault 13: the witness dies."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    with calm(cluster, seconds=2 * cluster.promise):
        cluster.power_off("w1")


@pytest.mark.smoke
def test_without_a_majority_nobody_owns(make):
    """Fault 14: the witness dies, and then the other node."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.power_off("beta")
    cluster.power_off("w1")

    # The kernel may remove the address shortly before the lease ends, so silence is no release.
    cluster.wait_log("alpha", "web: released epoch")
    cluster.wait_log("alpha", "no quorum: only 1 of 3 voters")
    cluster.wait_for(lambda: cluster.probe("web").owner is None, "nobody answers")
    code, _, _ = cluster.command("alpha", "status")
    assert code == 3

    cluster.power_on("w1")
    cluster.wait_up("web", "alpha")
    cluster.probe("web").wait_owner("alpha")


def test_only_the_roles_of_the_lost_owner_move(make):
    cluster = make(
        roles=[
            Role("left", "10.77.0.101/24", nodes=["alpha", "beta"]),
            Role("right", "10.77.0.102/24", nodes=["beta", "alpha"]),
        ]
    ).boot()
    assert (cluster.owner("left"), cluster.owner("right")) == ("alpha", "beta")

    moment = cluster.power_off("alpha")
    cluster.wait_up("left", "beta")
    cluster.probe("left").wait_owner("beta")

    cluster.assert_taken_over("left", moment, "alpha", "beta")
    assert cluster.probe("right").changes() == ["beta"]
    cluster.assert_uninterrupted("right", moment)


def test_a_lost_carrier_moves_the_role_at_once_when_another_path_is_left(make):
    """Fault 34: the owner's cable is pulled, and another path is left."""
    cluster = make(networks=2, roles=[Role("web", VIP)]).boot()
    prober = cluster.probe("web")

    cluster.switch.carrier("alpha", False, network=0)
    cluster.wait_up("web", "beta")
    prober.wait_owner("beta")

    cluster.assert_handed_over("web", 0)
    cluster.switch.carrier("alpha", True, network=0)
    cluster.settle()
    assert cluster.owner("web") == "beta"


@pytest.mark.parametrize("name", ["web", pytest.param("web-ip", marks=pytest.mark.ci)])
def test_a_lost_carrier_moves_no_role_in_maintenance_until_that_ends(make, name):
    cluster = make(networks=2, timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.must("alpha", "maintenance", name)

    cluster.switch.carrier("alpha", False, network=0)
    cluster.wait_log("alpha", "deferred during maintenance: unfit")
    assert cluster.status("alpha").json["roles"][0]["claim"] == "holding"

    cluster.must("alpha", "maintenance", name, "--end")
    cluster.wait_up("web", "beta")
    cluster.switch.carrier("alpha", True, network=0)


def test_a_lost_carrier_on_the_only_path_is_like_a_lost_owner(make):
    """Fault 34: the owner's only cable is pulled."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.switch.carrier("alpha", False)
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.probe("web").wait_owner("beta")


def test_the_takeover_of_a_frozen_bystander_changes_nothing(make, calm):
    cluster = make(nodes=3, witnesses=0, roles=[Role("web", VIP)]).boot()
    daemon = cluster.members["gamma"].daemon
    with calm(cluster, seconds=3 * cluster.promise):
        daemon.stop_both()
    with calm(cluster, seconds=3 * cluster.promise):
        daemon.cont_both()
    cluster.settle()

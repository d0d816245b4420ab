# SPDX-License-Identifier: Apache-2.0
"""Commands in a cluster with a passive witness, which is a member but no process: none waits for
it, asks it, or says more than its record shows."""

import signal

import pytest

from lab import Role, paths
from lab.shares import VIP, Directory, Share, add_witness


@pytest.fixture
def share(make, tmp_path):
    return Share(make, tmp_path / "share", Directory)


def test_disarm_does_not_wait_for_the_witness(share):
    cluster = share.cluster
    assert "share" not in cluster.must("alpha", "maintenance", "--cluster")
    assert cluster.status("beta").json["maintenance"] is not None
    share.store.take_away()
    share.wait_health(share.store.MISSED)
    assert "share" not in cluster.must("alpha", "maintenance", "--cluster")
    assert "share" not in cluster.must("alpha", "maintenance", "--cluster", "--end")


def test_an_owner_that_only_the_witness_shows_is_no_outage(share):
    cluster = share.cluster
    cluster.isolate("alpha")
    cluster.wait_for(
        lambda: share.signal(signal.SIGSTOP, "alpha") or cluster.owner("web", "beta") == "beta",
        "beta owns the role",
    )
    cluster.wait_for(
        lambda: (
            share.signal(signal.SIGCONT, "alpha") or cluster.status("alpha").owner("web") == "beta"
        ),
        "alpha reads of it",
    )
    status = cluster.status("alpha").json
    role, real = status["roles"][0], cluster.status("beta").json["roles"][0]
    why = cluster.must("alpha", "why", "web")
    assert (status["problems"], role["phase"], role["epoch"], why.split(";")[0]) == (
        [],
        "unknown",
        real["epoch"],
        "web is on beta now, according to the witness",
    )
    assert any(
        text.startswith("role web is on beta, as share shows") for text in status["warnings"]
    )


def test_a_witness_that_never_answered_is_not_said_to_have_lost_votes(share):
    share.store.take_away()
    share.cluster.power_off("beta")
    share.cluster.power_on("beta")
    share.wait_health(share.store.MISSED)
    assert "has no votes" not in share.cluster.command("beta", "status")[1]


def test_config_diff_says_that_the_witness_has_no_configuration(share):
    code, _, err = share.cluster.command("alpha", "config", "diff", "share")
    assert code == 1 and "share is a passive witness" in err, err


def test_roll_may_be_told_to_leave_out_the_witness(share):
    options = share.cluster.members["alpha"].options("state-dir", "run-dir")
    out = share.cluster.inside(
        "alpha",
        [paths.FAILOVERD, "roll", *options, "--dry-run", "--without", "share", "--", "true"],
    )
    assert out.split() == ["beta", "alpha"]


def test_dynamic_quorum_ends_at_four_voters(make, tmp_path):
    cluster = make(
        nodes=4,
        witnesses=0,
        timing="lan",
        roles=[Role("web", VIP)],
        settings={"drop_voter_after": "2s", "min_voters": 2},
    )
    add_witness(cluster, Directory(cluster, tmp_path / "share").section)
    cluster.boot()
    cluster.power_off(cluster.nodes[3])
    cluster.wait_voters(*cluster.nodes[:3], "share")
    cluster.power_off(cluster.nodes[2])
    cluster.wait_for(
        lambda: cluster.status("alpha").json["generation"]["hindrance"] == "no-quorum",
        "the voters cannot change",
    )
    out = cluster.command("alpha", "quorum")[1]
    assert "at least 4 voters remain" in out, out
    assert "not a majority without witness share, which takes no part in changes" in out, out


def test_why_invents_no_outage_for_an_owner_that_keeps_its_role_through_the_witness(share):
    cluster = share.cluster
    for direction in "in", "out":
        cluster.switch.lose("beta", direction, ["alpha"], 100)
    cluster.wait_log("beta", "alpha is unreachable")
    cluster.wait_for(
        lambda: "no outage is known" in cluster.must("beta", "why", "web"),
        lambda: cluster.must("beta", "why", "web"),
    )
    assert cluster.owner("web", "alpha") == "alpha"

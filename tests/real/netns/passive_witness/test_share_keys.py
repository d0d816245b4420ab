# SPDX-License-Identifier: Apache-2.0
"""The votes in a store are signed by the node that wrote last. What becomes of them when that key
leaves the configuration, and what people are told while the witness has no vote."""

import shutil
import signal

import pytest

from lab import boottime
from lab.shares import NEEDED, Directory, Share

REMEDY = "REPLACE A DEAD MEMBER"


@pytest.fixture
def share(make, tmp_path):
    return Share(make, tmp_path / "share", Directory)


def wait_holder(cluster, name, holder):
    def tells():
        status = cluster.status(name)
        return status and status.member("share")["witness"]["holders"].get("web") == holder

    cluster.wait_for(tells, f"{name} has read the vote for {holder}")


def let_beta_write_last(cluster):
    """Alpha is drained, so it does not write when beta is gone."""
    cluster.must("alpha", "drain", "alpha")
    cluster.wait_up("web", "beta")
    since = boottime()
    cluster.end_daemon("alpha", signal.SIGTERM)
    cluster.wait_log("beta", NEEDED, since)
    wait_holder(cluster, "beta", "beta")


def wait_witness_votes(cluster, name):
    def votes():
        status = cluster.status(name)
        return (
            status
            and status.member("share")["witness"]["health"] == "good"
            and not status.member("share")["abstaining"]
        )

    cluster.wait_for(votes, f"the share votes, as {name} sees it")


def let_owner_write_last(cluster, owner):
    """It gives the vote back. The role stays stopped: an owner may write when it is reloaded."""
    since = boottime()
    cluster.isolate("beta")
    cluster.wait_log(owner, NEEDED, since)
    cluster.heal()
    cluster.settle()
    cluster.must(owner, "stop", "web")
    for name in cluster.nodes:
        wait_holder(cluster, name, None)


def expect_takeover(cluster):
    cluster.must("alpha", "start", "web")
    owner = cluster.wait_up("web")
    cluster.power_off(owner)
    cluster.wait_up("web", "beta" if owner == "alpha" else "alpha")


def test_the_node_that_wrote_last_dies_and_is_replaced(share):
    """The new machine owns the role, so it can read the votes, too."""
    cluster = share.cluster
    let_beta_write_last(cluster)
    cluster.power_off("beta")
    cluster.start("alpha")
    wait_holder(cluster, "alpha", "beta")
    share.replace("beta")
    cluster.must("alpha", "reload")
    cluster.power_on("beta")
    cluster.wait_up("web", "beta")
    wait_witness_votes(cluster, "beta")
    assert cluster.said_anywhere("share has lost stored votes") == []
    cluster.must("alpha", "resume", "alpha")
    cluster.power_off("beta")
    cluster.wait_up("web", "alpha")


def test_a_replaced_machine_that_boots_again_learns_that_from_the_share(share):
    cluster = share.cluster
    cluster.power_off("beta")
    share.replace("beta")
    share.admit("beta")

    assert share.old_machine_owns_nothing("beta")
    assert "switch it off if it was replaced" in " ".join(cluster.status("beta").json["problems"])


def test_votes_that_nobody_has_verified_are_refused_and_the_remedy_works(share):
    cluster = share.cluster
    let_beta_write_last(cluster)
    cluster.power_off("beta")
    old = share.replace("beta")
    assert REMEDY in cluster.command("alpha", "check")[1]
    cluster.start("alpha")
    cluster.power_on("beta")
    cluster.wait_log("alpha", REMEDY)
    cluster.wait_for(lambda: REMEDY in cluster.command("alpha", "status")[1], "status names it")
    assert cluster.owner("web", "alpha") is None

    both = [*cluster.keys["beta"], old]
    cluster.write_configuration("alpha", keys={**cluster.keys, "beta": both})
    cluster.must("alpha", "reload")
    wait_witness_votes(cluster, "alpha")
    cluster.write_configuration()
    cluster.must("alpha", "reload")
    cluster.wait_up("web", "beta")
    wait_witness_votes(cluster, "beta")


def test_without_the_old_key_a_forced_quorum_brings_the_role_and_the_witness_back(share):
    cluster = share.cluster
    let_beta_write_last(cluster)
    cluster.power_off("beta")
    share.replace("beta")
    cluster.start("alpha")
    cluster.wait_for(lambda: "force-quorum" in cluster.command("alpha", "status")[1], "it is named")
    cluster.must(
        "alpha", "force-quorum", "--voters", "alpha", "--others-are-off", "--reason", "stolen"
    )
    cluster.power_on("beta")
    cluster.wait_up("web", "beta")
    cluster.wait_voters("alpha", "beta", "share", timeout=90)
    share.wait_health("good")
    cluster.wait_for(
        lambda: not cluster.status("beta").member("share")["abstaining"], "the share votes", 90
    )


def test_an_owner_is_succeeded_right_after_its_key_was_rotated(share):
    cluster = share.cluster
    files = [cluster.members[name].directory / "failoverd.ini" for name in ("alpha", "beta")]
    let_owner_write_last(cluster, "alpha")
    for step in (1, 2):
        assert f"Step {step} of 3" in cluster.must("alpha", "key", "rotate")
        shutil.copy(*files)
        for name in cluster.nodes:
            cluster.must(name, "reload")
    assert "Step 3 of 3" in cluster.must("alpha", "key", "rotate")
    expect_takeover(cluster)


def test_the_section_of_the_node_that_wrote_last_is_deleted(make, tmp_path):
    cluster = Share(make, tmp_path / "share", Directory, voteless=["gamma"]).cluster
    cluster.wait_up_on_best("web", "gamma")
    let_owner_write_last(cluster, "gamma")
    cluster.end_daemon("gamma", signal.SIGTERM)
    cluster.unlisted.add("gamma")
    cluster.write_configuration()
    for name in ("alpha", "beta"):
        cluster.must(name, "reload")
    expect_takeover(cluster)


def test_check_tells_that_the_share_has_no_vote(share):
    cluster = share.cluster
    share.store.back_up()
    share.make_needed()
    cluster.heal()
    cluster.settle()
    assert "no vote" not in cluster.command("alpha", "check")[1]
    share.store.restore()
    cluster.wait_log("alpha", "share has lost stored votes")
    rows = [
        line
        for line in cluster.command("alpha", "check")[1].splitlines()
        if "witness share" in line
    ]
    assert len(rows) == 1 and rows[0].startswith("warning") and "no vote" in rows[0], rows
    code, out, _ = cluster.command("alpha", "check", "--all")
    assert code != 0 and "share has no votes on record, or has lost" in out, out

# SPDX-License-Identifier: Apache-2.0
"""Members with versions that nobody has tested together: what the ones in the minority may do."""

from lab import Role, boottime, paths

VIP = "10.77.0.100/24"
TOO_NEW = "runs failoverd 0.900.0, too new for most members"


def wait_risk(cluster, text):
    """Until every member names it."""

    def is_told(name):
        status = cluster.status(name)
        return status is not None and any(text in risk for risk in status.json["risks"])

    cluster.wait_for(lambda: all(map(is_told, cluster.running())), f"all say: {text}")


def test_a_member_far_ahead_owns_a_role_only_where_no_other_can(make):
    """Fault 57: beta is upgraded over many minor versions, then the witness, and alpha last."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.restart_with("beta", paths.tool("distant"))
    wait_risk(cluster, f"beta {TOO_NEW}")
    cluster.wait_log(
        "beta", "web: running this role is not possible here: failoverd 0.900.0 here is too new"
    )
    code, _, error = cluster.command("w1", "move", "web", "beta")
    assert code == 1 and TOO_NEW in error

    _, text, _ = cluster.command("beta", "check")
    assert "0.900.0 is too new for most members" in text, text

    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    cluster.power_on("alpha")
    cluster.wait_up("web", "alpha")
    cluster.wait_for(
        lambda: "too new for most members" in cluster.must("beta", "why", "web"),
        lambda: cluster.must("beta", "why", "web"),
    )

    since = boottime()
    cluster.restart_with("w1", paths.tool("distant"))
    cluster.wait_up("web", "beta")
    wait_risk(cluster, "alpha runs failoverd")
    cluster.assert_handed_over("web", since)

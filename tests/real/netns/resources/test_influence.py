# SPDX-License-Identifier: Apache-2.0
"""A follower and the node of its leader. The scenarios `influence*` have the decisions; these tests
have real resources and what people see."""

import pytest

from lab import Role

A, B = "alpha", "beta"


def family(directory, **settings):
    """The server cannot start on a node for which `directory` has a file."""
    server = {
        "type": "script",
        "start": f'/bin/sh -c "test ! -e {directory}/$FAILOVERD_NODE"',
        "stop": "/bin/true",
        "restart": "none",
    }
    return [
        Role("ip", "10.77.0.100/24"),
        Role("server", resources={"app": server}, **{"with": "ip"}, **settings),
    ]


def break_server(cluster, directory):
    (directory / A).touch()
    assert cluster.command("w1", "restart", "server")[0] == 1


def wait_for_text(cluster, text, *command):
    def screen():
        return cluster.command("w1", *command)[1]

    cluster.wait_for(lambda: text in screen(), screen)


def test_a_broken_server_takes_its_address_to_the_idle_node(make, tmp_path):
    cluster = make(timing="lan", roles=family(tmp_path)).boot()
    cluster.wait_up("server", A)

    break_server(cluster, tmp_path)

    cluster.wait_up("server", B)
    cluster.probe("ip").wait_owner(B, 10)
    cause = (
        "ip went from alpha to beta: "
        "server, which must run with this role, can run only on another node"
    )
    wait_for_text(cluster, cause, "why", "ip")


def test_why_on_another_member_knows_the_back_off_of_a_family_that_came_back(make, tmp_path):
    cluster = make(timing="lan", roles=family(tmp_path)).boot()
    cluster.wait_up("server", A)

    for old, new in ((A, B), (B, A)):
        (tmp_path / old).touch()
        assert cluster.command("w1", "restart", "server")[0] == 1
        cluster.wait_up("server", new)
        (tmp_path / old).unlink()
        cluster.must("w1", "clear", "server", old)
    break_server(cluster, tmp_path)

    reason = "ip stays on alpha without server: the role came back recently, and moves to beta in "
    wait_for_text(cluster, reason, "why", "server")


@pytest.mark.keys(role="influence")
def test_a_follower_without_influence_is_retried_where_its_leader_is(make, tmp_path):
    cluster = make(timing="lan", roles=family(tmp_path, influence="no")).boot()
    cluster.wait_up("server", A)
    epoch = cluster.status("w1").epoch("ip")

    break_server(cluster, tmp_path)
    reason = (
        "ip stays on alpha without server: beta could run both roles, but `influence = no` is set"
    )
    for screen in (["status"], ["why", "server"]):
        wait_for_text(cluster, reason, *screen)
    (tmp_path / A).unlink()

    cluster.wait_up("server", A)
    assert cluster.status("w1").epoch("ip") == epoch


def test_a_follower_does_not_wait_for_a_preferred_node_when_its_leader_is_up(make):
    roles = [
        Role("db", "10.77.0.100/24", nodes=[B, A]),
        Role("web", "10.77.0.101/24", nodes=[A, B], **{"with": "db"}),
    ]
    cluster = make(timing="lan", settings={"boot_wait": "10m"}, roles=roles)
    cluster.start_all()
    cluster.wait_up("web", B)
    cluster.settle()
    for name in cluster.members:
        cluster.power_off(name)

    cluster.power_on(B)
    cluster.power_on("w1")

    cluster.wait_up("db", B)
    cluster.wait_up("web", B)

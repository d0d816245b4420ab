# SPDX-License-Identifier: Apache-2.0
"""Resources that are started again on a node while it releases their role, or after it has failed
to."""

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import PATIENCE, UnitCluster, make_base

WORK = """#!/bin/sh
case $1 in
start) touch /run/lab/work-$2 ;;
status) test -e /run/lab/work-$2 || exit 3 ;;
stop) echo "stop $2" >>/run/lab/events
    test -e /run/lab/stuck-$2 && exit 1
    while test -e /run/lab/hangs-$2; do sleep 0.1; done
    rm -f /run/lab/work-$2 ;;
esac
"""
UNIT = (
    "[Service]\nType=oneshot\nRemainAfterExit=yes\n"
    "ExecStart=/usr/local/bin/work start %N\nExecStop=/usr/local/bin/work stop %N\n"
)
UNITS = ("db", "guest", "app")
RESOURCES = {
    **{name: {"type": "service", "unit": name} for name in UNITS},
    "job": {
        "type": "script",
        "user": "root",
        "status_interval": "1s",
        **{verb: f"/usr/local/bin/work {verb} job" for verb in ("start", "stop", "status")},
    },
}
START = {"app": "systemctl start app", "job": "work start job"}


def type_on_alpha(cluster, line):
    return cluster.containers["alpha"].must("sh", "-c", f"cd /run/lab; {line}", timeout=PATIENCE)


def stops(cluster):
    return type_on_alpha(cluster, "cut -d' ' -f2 events").split()


@pytest.fixture(scope="module")
def booted(product):
    with open_lab() as lab:
        made = UnitCluster(
            lab, make_base(), product, timing="lan", roles=[Role("web", resources=RESOURCES)]
        )
        files = {
            "usr/local/bin/work": WORK,
            "etc/tmpfiles.d/lab.conf": "d /run/lab 0777\n",
            **{f"etc/systemd/system/{name}.service": UNIT for name in UNITS},
        }
        for name in made.nodes:
            upper = made.members[name].directory / "container/upper"
            for path, text in files.items():
                (upper / path).parent.mkdir(parents=True, exist_ok=True)
                (upper / path).write_text(text)
                (upper / path).chmod(0o755 if "/bin/" in path else 0o644)
        yield made.boot()


@pytest.fixture
def cluster(booted):
    booted.bring("web", "alpha")
    type_on_alpha(booted, ": >events; chmod 666 events")
    yield booted
    type_on_alpha(booted, "rm -f hangs-* stuck-*")


@pytest.mark.parametrize("name", START)
def test_what_is_started_again_during_a_move_is_stopped_before_the_move_continues(cluster, name):
    type_on_alpha(cluster, "touch hangs-guest")
    cluster.must("beta", "move", "web", "beta")
    cluster.wait_for(lambda: stops(cluster) == ["job", "app", "guest"], "guest is stopping", 30)
    type_on_alpha(cluster, f"touch hangs-{name}; {START[name]}; sleep 0.5; rm hangs-guest")
    cluster.wait_for(lambda: len(stops(cluster)) > 3, "the next stop begins", 30)
    assert cluster.holds_for(
        1,
        lambda: stops(cluster) == ["job", "app", "guest", name] and cluster.owner("web") != "beta",
    ), stops(cluster)
    type_on_alpha(cluster, f"rm hangs-{name}")
    cluster.wait_up("web", "beta", timeout=30)
    assert "work-" not in type_on_alpha(cluster, "ls")


def test_a_stray_is_stopped_on_a_node_where_its_role_may_still_run(cluster):
    type_on_alpha(cluster, "touch stuck-guest")
    cluster.isolate("alpha")
    try:
        cluster.wait_up("web", "beta", seen_by="beta", timeout=PATIENCE)
    finally:
        cluster.heal()
    cluster.wait_for(
        lambda: "may still run on alpha" in cluster.command("w1", "status")[1],
        "the failed stop is reported",
        30,
    )
    type_on_alpha(cluster, "systemctl start db app; work start job")
    cluster.wait_for(
        lambda: type_on_alpha(cluster, "echo work-*").split() == ["work-guest"],
        "the strays are stopped",
        15,
    )
    for name in ("db", "app", "job"):
        cluster.wait_for(
            lambda n=name: f"{n}: ran on alpha" in cluster.command("w1", "status")[1],
            f"{name} is named",
            30,
        )
    assert "may still run on alpha" in cluster.command("w1", "status")[1]
    type_on_alpha(cluster, "rm stuck-guest work-guest")
    cluster.must("beta", "clear", "web", "alpha")


def test_the_owner_reports_the_failed_stop_of_a_role_that_only_its_own_file_has_dropped(cluster):
    def reports(member):
        code, out, _ = cluster.command(member, "status")
        return code == 3 and "web may still run on alpha" in out

    type_on_alpha(cluster, "touch stuck-guest")
    other = Role("other", resources={"idle": {"type": "process", "command": "/bin/sleep 1000"}})
    text = cluster.configuration.replace(
        cluster.roles[0].text(cluster.nodes), other.text(cluster.nodes)
    )
    cluster.containers["alpha"].must("tee", "/etc/failoverd/failoverd.ini", text=text)
    cluster.must("alpha", "reload")
    for member in cluster.members:
        cluster.wait_for(lambda m=member: reports(m), f"{member} reports it", 30)

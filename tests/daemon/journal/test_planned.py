# SPDX-License-Identifier: Apache-2.0
"""The status of every member tells planned work from a failure. The test decides when the
resources of the role finish a start or a stop, so each phase lasts until it has been seen."""

import getpass
import json
import os
import signal

import pytest

from lab.loopback import BINARY, DONE, USER, background, until

FOLLOWER = f"""[role mail]
nodes = alpha, beta
with = web
resources = post
[resource post]
type = process
command = /bin/sleep 1000
{USER}"""
SCRIPT = """#!/bin/sh
cd "${0%/*}"
up=up-$FAILOVERD_NODE
case $1 in
status) test -e $up || exit 3 ;;
start) while test -e hold-start; do sleep 0.02; done; test ! -e fail-$FAILOVERD_NODE && : >$up ;;
stop) while test -e hold-stop; do sleep 0.02; done; rm -f $up ;;
esac
"""


@pytest.fixture(name="held")
def make_held(cluster, request):
    """The role is up on alpha, and a file hold-start or hold-stop delays that operation."""
    script = cluster.path / "app"
    script.write_text(SCRIPT)
    script.chmod(0o755)
    commands = "".join(f"{verb} = {script} {verb}\n" for verb in ("start", "stop", "status"))
    cluster.config.write_text(
        cluster.configuration.replace(
            f"type = process\ncommand = /bin/sleep 1000\n{USER}",
            f"type = script\n{commands}status_interval = 100ms\nrestart = none\n{USER}",
        )
        + getattr(request, "param", "")
    )
    yield cluster.start().owned("alpha").all_ready()
    for name in ("hold-start", "hold-stop"):
        (cluster.path / name).unlink(missing_ok=True)


def seen_by_all(members, problem):
    """The status of each member, once it has a problem with these words."""

    def look(member):
        status = member.status()
        return any(problem in text for text in status["problems"]) and status

    return [until(lambda m=member: look(m), f"{member.name}: {problem}") for member in members]


def assert_planned(cluster, problem, word):
    for status in seen_by_all(cluster.members, problem):
        assert status["roles"][0]["planned"] == word, status["self"]
        assert set(status["problems"]) <= set(status["planned"]), status["self"]


def assert_unplanned(members, problem):
    for status in seen_by_all(members, problem):
        assert status["roles"][0]["planned"] is None and not status["planned"], status["self"]


def last_outage(member):
    places = member.options("state-dir", "run-dir")
    return json.loads(member.command("why", "web", "--json", *places).stdout)


def hold(cluster, *operations):
    for name in operations:
        (cluster.path / f"hold-{name}").touch()
    for name in {"start", "stop"} - set(operations):
        (cluster.path / f"hold-{name}").unlink(missing_ok=True)


@pytest.mark.parametrize("asked", ["alpha", "w1"])
def test_a_move_is_planned_on_every_member(held, asked):
    hold(held, "stop", "start")
    assert getattr(held, asked).ask("move", "web", "beta").returncode == DONE
    assert_planned(held, "stopping on alpha", "move")
    hold(held, "start")
    assert_planned(held, "starting on beta", "move")
    hold(held)
    held.owned("beta").settle()
    for member in held.members:
        status = member.status()
        assert status["roles"][0]["planned"] is None and not status["planned"]
        assert not {"vote-granted", "seeking"} & {line["event"] for line in status["journal"]}
        lines = [line for line in status["journal"] if line["role"] == "web"]
        assert lines[0]["planned"] and lines[1]["planned"] and not lines[-1]["planned"], lines
    until(
        lambda: (
            ("command", getpass.getuser())
            in [(line["event"], line["user"]) for line in getattr(held, asked).status()["journal"]]
        ),
        "the command has its user",
    )


@pytest.mark.parametrize("held", [FOLLOWER], indirect=True, ids=["follower"])
def test_a_drain_is_planned_for_a_follower_too(held):
    until(lambda: all(member.status()["healthy"] for member in held.members), "both are up")
    hold(held, "stop", "start")
    with background([BINARY, "drain", "alpha", *held.w1.options("run-dir")]):
        assert_planned(held, "web is not down yet", "move")
        hold(held, "start")
        assert_planned(held, "starting on beta", "move")
        assert [role["planned"] for role in held.w1.status()["roles"]] == ["move", "move"]
        hold(held)
        until(lambda: held.w1.status()["healthy"], "both are up again")
    assert last_outage(held.w1)["planned"]


def test_a_stop_a_start_and_a_restart_are_planned(held):
    hold(held, "stop", "start")
    assert held.beta.ask("stop", "web").returncode == DONE
    assert_planned(held, "stopping on alpha", "stop")
    hold(held, "start")
    until(lambda: all(member.status()["healthy"] for member in held.members), "it is down")
    assert held.beta.ask("start", "web").returncode == DONE
    assert_planned(held, "is not up yet: starting", "start")
    hold(held)
    held.owned().settle()
    hold(held, "start")
    with background([BINARY, "restart", "web", *held.alpha.options("run-dir")]):
        assert_planned(held, "app is starting", "restart")


def test_a_drained_node_and_a_maintenance_are_planned_and_a_lost_witness_is_not(held):
    assert held.w1.ask("drain", "beta").returncode == DONE
    assert held.w1.ask("maintenance", "web", "--for", "1h").returncode == DONE
    status = until(lambda: len((s := held.w1.status())["risks"]) == 3 and s, "three risks")
    assert sorted(status["risks"]) == sorted(status["planned"])
    held.w1.end()
    status = until(lambda: "w1 was shut down" in (s := held.beta.status())["risks"] and s, "gone")
    assert "beta is paused" in status["planned"]
    assert not [text for text in status["planned"] if "w1" in text or "quorum" in text]


def test_a_failure_is_not_planned_although_it_names_a_successor(held):
    hold(held, "stop", "start")
    (held.path / "up-alpha").unlink()
    assert_unplanned(held.members, "stopping on alpha")
    hold(held, "start")
    assert_unplanned(held.members, "starting on beta")
    assert not [line for line in held.alpha.status()["journal"] if line["planned"]]


def test_a_move_that_fails_is_no_longer_planned(held):
    (held.path / "fail-beta").touch()
    hold(held, "start")
    assert held.w1.ask("move", "web", "beta").returncode == DONE
    assert_planned(held, "starting on beta", "move")
    hold(held, "stop")
    assert_unplanned(held.members, "stopping on beta")
    hold(held, "start")
    assert_unplanned(held.members, "starting on alpha")
    outage = last_outage(held.w1)
    assert (outage["planned"], outage["ended_ms"], outage["to"]) == (False, None, None)
    assert "app on beta" in outage["attempts"]


def test_the_restart_for_an_edit_is_a_planned_outage(held):
    held.config.write_text(held.configuration.replace("app start", "app start anew"))
    assert held.alpha.command("reload", *held.alpha.options()).returncode == DONE
    outage = until(
        lambda: "a configuration reload" in (last := last_outage(held.alpha))["cause"] and last,
        "the outage",
    )
    assert outage["planned"]
    journal = held.alpha.status()["journal"]
    assert [line["planned"] for line in journal if line["event"] == "interrupted"] == [True]


SHARING = "[role mail]\nnodes = alpha, beta\nwith = web\nresources = app\n"


@pytest.mark.parametrize("subject", ["--cluster", "web", "app"])
@pytest.mark.parametrize("more", ["", SHARING], ids=["alone", "shared"])
def test_a_process_that_is_killed_in_a_maintenance_is_planned(cluster, subject, more):
    """A restart in place is a problem only after a second, so this one takes three."""
    cluster.config.write_text(
        cluster.configuration.replace("sleep 1000", "sleep 1000\nready_delay = 3s") + more
    )
    alpha = cluster.start().owned("alpha").all_ready().alpha
    until(lambda: all(member.status()["healthy"] for member in cluster.members), "all is up")
    assert alpha.ask("maintenance", subject).returncode == DONE
    until(lambda: all(member.status()["planned"] for member in cluster.members), "all know it")
    os.kill(alpha.status()["resources"][0]["pid"], signal.SIGKILL)

    for status in seen_by_all(cluster.members, "app"):
        assert status["summary"]["state"] == "planned", status["findings"]
        assert {role["summary"]["severity"] for role in status["roles"]} == {"planned"}
    status = alpha.status()
    assert all(role["change"]["planned"] for role in status["roles"])
    assert not [
        line for line in status["journal"] if line["role"] and line["severity"] == "problem"
    ]
    if subject != "--cluster":
        assert alpha.ask("maintenance", subject, "--end").returncode == DONE
    until(lambda: last_outage(alpha)["ended_ms"], "the role is up again")
    listed = cluster.w1.command("why", "--all", *cluster.w1.options("state-dir", "run-dir")).stdout
    assert "web: planned" in listed and "unplanned" not in listed, listed

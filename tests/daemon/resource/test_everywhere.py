# SPDX-License-Identifier: Apache-2.0
"""Resources that run on every node of their role, with real daemons."""

import getpass
import os
import signal

import pytest

from lab.loopback import DONE, REFUSED, USER, runs, until
from lab.status import named

#: As a process (`run`) and as a script. The files NODE.RESOURCE.slow, .broken and .stuck hinder it.
PROGRAM = """#!/bin/sh
cd "$(dirname "$0")"
it=$FAILOVERD_NODE.$1
note() { echo "$1" >>"$FAILOVERD_NODE.calls"; }
case $2 in
run | start)
	test ! -e "$it.broken" || { echo "bad syntax"; exit 4; }
	trap 'note "stop $1"; rm "$it"; exit' TERM
	echo "$FAILOVERD_REASON" >"$it.reason"
	note "start $1"
	test "$2" = start && exec touch "$it"
	echo $$ >"$it"
	sleep 1000 &
	wait ;;
stop) while test -e "$it.stuck"; do sleep 0.1; done
	test ! -e "$it" || note "stop $1"; rm -f "$it" ;;
status) test -e "$it" ;;
probe) test ! -e "$it.slow" && read -r pid <"$it" && grep -q program "/proc/$pid/cmdline" ;;
esac
"""
ROLE = "[role web]\nnodes = alpha, beta\nresources = httpd, app\n"
EVERYWHERE = "everywhere = yes\n"


class Farm:
    """The role web has httpd, which runs everywhere, and app, which does not."""

    def __init__(self, cluster):
        self.cluster, self.path = cluster, cluster.path
        self.alpha, self.beta, self.w1 = cluster.members
        self.program = self.path / "program"
        self.program.write_text(PROGRAM)
        self.program.chmod(0o755)
        self.head = (
            cluster.config.read_text()
            .split("[role web]")[0]
            .replace("name = local\n", "name = local\nboot_wait = 1h\n")
        )

    def section(self, name, kind, keys):
        if kind == "script":
            keys += "status_interval = 300ms\nstatus_timeout = 1m\n" + "".join(
                f"{act} = {self.program} {name} {act}\n" for act in ("start", "stop", "status")
            )
        else:
            keys += f"command = {self.program} {name} run\n"
        if kind == "process" and name in ("cache", "httpd"):
            keys += (
                f"probe = exec {self.program} {name} probe\n"
                "probe_interval = 300ms\nprobe_fall = 100\n"
            )
        return f"[resource {name}]\ntype = {kind}\n{USER}{keys}"

    def write(self, roles=ROLE, kind="process", **resources):
        resources = {"httpd": EVERYWHERE, "app": "", **resources}
        self.cluster.config.write_text(
            self.head
            + roles
            + "".join(
                self.section(name, kind, keys)
                for name, keys in resources.items()
                if keys is not None
            )
        )
        return self

    def start(self):
        self.cluster.start().owned("alpha").all_ready()
        until(lambda: "start app" in self.calls(self.alpha), "app has begun")
        return self

    def up(self):
        self.shows(alpha="up", beta="up")
        return self

    def shows(self, name="httpd", by=None, **states):
        until(
            lambda: (
                {
                    one["member"]: one["state"]
                    for one in self.role(by).get("instances", [])
                    if one["name"] == name
                }
                == states
            ),
            f"{name} is {states}",
        )

    def role(self, by=None):
        return named(((by or self.w1).status() or {"roles": [{"name": "web"}]})["roles"], "web")

    def node(self, node):
        return named(self.role()["nodes"], node.name, "member")

    def file(self, node, suffix="", name="httpd"):
        return self.path / f"{node.name}.{name}{suffix}"

    def calls(self, node):
        file = self.path / f"{node.name}.calls"
        return file.read_text().splitlines() if file.exists() else []

    def did(self, node, *calls, after=0):
        until(lambda: len(self.calls(node)) >= after + len(calls), f"{node.name} does {calls}")
        assert self.calls(node)[after:] == list(calls)

    def pid(self, node, name="httpd"):
        return named(until(node.status, "it answers")["resources"], name)["pid"]

    def crash(self, node):
        os.kill(self.pid(node), signal.SIGKILL)

    def must(self, member, *words):
        result = member.ask(*words)
        assert result.returncode == DONE, result
        return result.stdout

    def reload(self):
        """What each node has announced."""
        results = [member.command("reload", *member.options()) for member in self.cluster.members]
        assert [result.returncode for result in results] == [DONE] * 3, results
        return [result.stdout for result in results[:2]]


@pytest.fixture(name="farm")
def make_farm(cluster):
    return Farm(cluster)


both_kinds = pytest.mark.parametrize("kind", ["process", "script"])


@pytest.mark.ci
@both_kinds
def test_it_runs_on_every_node_and_no_move_or_drain_touches_it(farm, kind):
    farm.write(kind=kind).start().up()
    farm.must(farm.w1, "move", "web", "beta", "--wait")
    farm.cluster.all_ready()
    farm.must(farm.w1, "drain", "beta")
    farm.cluster.owned("alpha")
    farm.did(farm.beta, "start httpd", "start app", "stop app")
    assert [call for call in farm.calls(farm.alpha) if "httpd" in call] == ["start httpd"]
    for member in farm.cluster.members:
        farm.shows(by=member, alpha="up", beta="up")
        assert not any(one["strays"] for one in member.status()["members"])
    assert ["httpd", "beta", "up"] in [
        line.split()[:3] for line in farm.w1.ask("status", "web").stdout.splitlines()
    ]


def test_the_role_waits_for_it_on_the_preferred_node_and_a_standby_is_ready_once_it_is_up(farm):
    for node in farm.cluster.nodes:
        farm.file(node, ".slow").touch()
    farm.write().cluster.start()
    until(lambda: farm.role().get("owner") == "alpha", "alpha has the role")
    until(lambda: farm.node(farm.beta)["detail"] == "resource httpd is not up", "beta is not ready")
    farm.did(farm.alpha, "start httpd")
    farm.file(farm.alpha, ".slow").unlink()
    farm.cluster.owned("alpha")
    farm.shows(alpha="up", beta="starting")
    assert farm.w1.ask("move", "web", "beta").returncode == REFUSED
    farm.file(farm.beta, ".slow").unlink()
    farm.cluster.all_ready()


@both_kinds
def test_a_lost_quorum_leaves_it_running(farm, kind):
    farm.write(kind=kind).start().up()
    farm.w1.kill()
    farm.beta.kill()
    until(lambda: farm.role(farm.alpha)["claim"] == "none", "alpha has lost the role")
    farm.shows(by=farm.alpha, alpha="up", beta=None)
    farm.beta.start()
    farm.w1.start()
    farm.cluster.owned().all_ready()
    for node in farm.cluster.nodes:
        assert [call for call in farm.calls(node) if "httpd" in call] == ["start httpd"]


def test_the_guard_leaves_it_running(farm):
    farm.write().start().up()
    httpd, app, worker = farm.pid(farm.alpha), farm.pid(farm.alpha, "app"), farm.alpha.worker
    os.kill(worker, signal.SIGSTOP)
    try:
        until(lambda: not runs(app), "the guard ends the role")
        farm.cluster.owned("beta")
        assert runs(httpd)
    finally:
        os.kill(worker, signal.SIGCONT)
    farm.cluster.all_ready()
    assert farm.pid(farm.alpha) == httpd


def test_a_worker_that_keeps_crashing_leaves_it_running(farm):
    farm.write(kind="script").start().up()
    for _ in range(5):
        worker = until(lambda: farm.alpha.status() and farm.alpha.worker, "a worker runs")
        os.kill(worker, signal.SIGKILL)
        until(lambda w=worker: farm.alpha.worker != w, "it is gone")
    farm.cluster.owned("beta")
    until(lambda: "restarting the worker in" in farm.alpha.log, "the guard pauses")
    farm.cluster.all_ready()
    farm.did(farm.alpha, "start httpd", "start app", "stop app")


@both_kinds
def test_a_reload_and_a_killed_worker_adopt_it(farm, kind):
    farm.write(kind=kind).start().up()
    assert not any("httpd" in plan for plan in farm.reload())
    for node in farm.cluster.nodes:
        worker = node.worker
        os.kill(worker, signal.SIGKILL)
        until(lambda n=node, w=worker: n.worker not in (0, w) and n.status(), "a new worker runs")
    farm.cluster.owned("alpha").all_ready()
    farm.up()
    farm.did(farm.alpha, "start httpd", "start app")
    farm.did(farm.beta, "start httpd")


def test_a_broken_standby_is_not_ready_until_it_has_recovered_by_itself(farm):
    farm.write(httpd=EVERYWHERE + "restart = 1/1h\n").start().up()
    farm.file(farm.beta, ".broken").touch()
    farm.crash(farm.beta)
    farm.shows(alpha="up", beta="failed")
    until(
        lambda: any(
            "web cannot run on beta: resource httpd has failed: exited with status 4" in risk
            for risk in farm.w1.status()["risks"]
        ),
        "the witness says why",
    )
    for member in farm.cluster.members:
        until(
            lambda m=member: (
                "beta cannot acquire web: resource httpd has failed"
                in m.ask("move", "web", "beta").stderr
            ),
            f"move on {member.name} says why",
        )
    until(lambda: farm.beta.log.count("no restarts left") > 1, "it is retried")
    farm.file(farm.beta, ".broken").unlink()
    farm.cluster.all_ready()
    farm.did(farm.alpha, "start httpd", "start app")
    assert (
        "httpd has failed"
        in farm.beta.command("history", "--state-dir", farm.beta.path / "state").stdout
    )


def test_clear_gives_it_its_restarts_back(farm):
    farm.write(httpd=EVERYWHERE + "restart = 1/1h\n").start().up()
    farm.file(farm.beta, ".broken").touch()
    farm.crash(farm.beta)
    farm.shows(alpha="up", beta="failed")
    assert "httpd" in farm.must(farm.w1, "clear", "web")
    until(lambda: "restart 2, 1 allowed" in farm.beta.log, "it has another restart")


def test_an_owner_restarts_it_in_place_and_gives_the_role_up_after_that(farm):
    farm.write(httpd=EVERYWHERE + "restart = 1/1h\n").start().up()
    epoch = farm.role()["epoch"]
    farm.crash(farm.alpha)
    farm.did(farm.alpha, "stop app", "start httpd", "start app", after=2)
    assert farm.cluster.owned("alpha") and farm.role()["epoch"] == epoch
    farm.crash(farm.alpha)
    farm.cluster.owned("beta").all_ready()
    farm.did(farm.alpha, "stop app", "start httpd", after=5)
    farm.did(farm.beta, "start httpd", "start app")
    assert (
        "resource httpd: was killed"
        in farm.w1.command("why", "web", *farm.w1.options("run-dir", "state-dir")).stdout
    )


def test_one_that_is_not_critical_bars_no_node(farm):
    farm.file(farm.beta, ".broken").touch()
    farm.write(httpd=EVERYWHERE + "critical = no\nrestart = none\n").start()
    until(
        lambda: any(
            risk.startswith("httpd has failed on beta") for risk in farm.w1.status()["risks"]
        ),
        "the witness says so",
    )
    farm.must(farm.w1, "move", "web", "beta", "--wait")
    farm.file(farm.beta, ".broken").unlink()
    farm.up()


@both_kinds
def test_stop_ends_it_on_every_node_and_start_begins_it(farm, kind):
    farm.write(ROLE.replace("httpd", "cache, httpd"), kind, cache=EVERYWHERE).start().up()
    farm.must(farm.w1, "stop", "web")
    farm.shows("cache", alpha="down", beta="down")
    farm.did(farm.alpha, "stop app", "stop httpd", "stop cache", after=3)
    farm.did(farm.beta, "stop httpd", "stop cache", after=2)
    assert not any("httpd" in plan for plan in farm.reload())
    farm.shows(alpha="down", beta="down")
    farm.cluster.all_ready()
    assert len(farm.calls(farm.beta)) == 4
    farm.must(farm.w1, "start", "web")
    farm.cluster.owned().all_ready()
    farm.shows(alpha="up", beta="up")
    farm.must(farm.w1, "stop", "web")
    farm.shows("cache", alpha="down", beta="down")
    farm.must(farm.w1, "start", "web")
    farm.shows(alpha="up", beta="up")
    assert farm.file(farm.beta, ".reason").read_text() == "start\n"


def test_the_former_name_of_its_role_does_not_keep_it_running(farm):
    farm.write().start().up()
    farm.write(ROLE.replace("web", "www")).reload()
    until(lambda: farm.calls(farm.alpha).count("start app") == 2, "www is up")
    farm.must(farm.w1, "stop", "www")
    farm.did(farm.alpha, "stop app", "start app", "stop app", "stop httpd", after=2)


@pytest.mark.parametrize("change", ["rename", "replace"])
def test_a_reload_succeeds_although_the_table_of_roles_is_full(farm, change):
    """A role that is being given up and the implicit role each take one of the 64 places."""
    names = [f"r{number}" for number in range(62 if change == "rename" else 63)]
    others = [f"[role {name}]\nnodes = beta\nresources = idle\n" for name in names]
    farm.write(ROLE + "".join(others[:62]), idle="").start().up()
    httpd = farm.pid(farm.beta)
    if change == "rename":
        farm.write(ROLE.replace("web", "www") + "".join(others), idle="").reload()
        until(lambda: farm.calls(farm.alpha).count("start app") == 2, "www is up")
    else:
        farm.write(ROLE.replace("httpd, ", "") + "".join(others), httpd=None, idle="").reload()
        until(lambda: not runs(httpd), "httpd has ended")
    until(
        lambda: all(
            role["phase"] == "up" for role in farm.w1.status()["roles"] if role["configured"]
        ),
        "all roles are up",
    )


def test_the_maintenance_of_a_shared_resource_is_reported_once(farm):
    farm.write(ROLE + "[role api]\nnodes = alpha\nresources = httpd\n").start().up()
    until(lambda: farm.alpha.ask("am-i", "api").returncode == DONE, "api is up")
    farm.must(farm.alpha, "maintenance", "httpd")
    assert sum("httpd is in maintenance" in risk for risk in farm.alpha.status()["risks"]) == 1


def test_a_role_that_arrives_joins_the_maintenance_of_a_shared_resource(farm):
    farm.write("[role api]\nnodes = beta, alpha\nresources = app\n" + ROLE).cluster.start()
    until(lambda: farm.w1.ask("move", "api", "beta", "--wait").returncode == DONE, "api is there")
    until(lambda: farm.w1.ask("move", "web", "alpha", "--wait").returncode == DONE, "web is there")
    farm.must(farm.alpha, "maintenance", "app")
    farm.must(farm.w1, "move", "api", "alpha", "--wait")
    assert any("app is in maintenance" in risk for risk in farm.alpha.status()["risks"])
    farm.must(farm.w1, "move", "web", "beta", "--wait")
    assert "ends now" in farm.alpha.ask("maintenance", "app", "--end").stdout


def test_a_maintenance_defers_its_restart_on_the_owner_only(farm):
    farm.write().start().up()
    farm.must(farm.alpha, "maintenance", "web")
    farm.crash(farm.alpha)
    farm.shows(alpha="failed", beta="up")
    farm.reload()
    farm.crash(farm.beta)
    farm.did(farm.beta, "start httpd", "start httpd")
    farm.shows(alpha="failed", beta="up")
    farm.did(farm.alpha, "start httpd", "start app")
    farm.must(farm.alpha, "maintenance", "web", "--end")
    farm.did(farm.alpha, "stop app", "start httpd", "start app", after=2)


def test_a_stop_that_hangs_is_shown_and_keeps_the_role_from_no_other_node(farm):
    farm.write(kind="script", httpd=EVERYWHERE + "restart = none\n").start().up()
    farm.file(farm.alpha, ".stuck").touch()
    farm.file(farm.alpha).unlink()
    farm.cluster.owned("beta")
    farm.shows(alpha="failed", beta="up")
    farm.must(farm.w1, "stop", "web")
    until(
        lambda: any(
            risk.startswith("httpd is stopping on alpha") for risk in farm.w1.status()["risks"]
        ),
        "the witness says so",
    )
    farm.file(farm.alpha, ".stuck").unlink()
    farm.shows(alpha="down", beta="down")


@pytest.mark.skipif(
    not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/Dummy"),
    reason="resource-agents is not installed",
)
def test_an_ocf_agent_is_monitored_on_a_standby(farm):
    farm.write(
        ROLE + "[resource httpd]\ntype = ocf\nagent = ocf:heartbeat:Dummy\n"
        f"user = {getpass.getuser()}\nstatus_interval = 1s\nparam.state = runs\n{EVERYWHERE}"
        f"directory = {farm.alpha.path}\ndirectory.beta = {farm.beta.path}\n",
        httpd=None,
    ).start().up()
    (farm.beta.path / "runs").unlink()
    until((farm.beta.path / "runs").exists, "it is restarted")
    farm.up().did(farm.alpha, "start app")


@both_kinds
def test_a_shutdown_stops_it_after_the_roles(farm, kind):
    farm.write(kind=kind).start().up()
    assert farm.alpha.end() == 0
    assert farm.calls(farm.alpha)[2:] == ["stop app", "stop httpd"]
    farm.cluster.owned("beta")


def test_cleanup_stops_it_after_the_roles(farm):
    farm.write(kind="script").start().up()
    farm.alpha.kill()
    assert farm.alpha.command("cleanup", "--expired", *farm.alpha.options()).returncode == DONE
    assert farm.file(farm.alpha).exists()
    assert farm.alpha.command("cleanup", *farm.alpha.options()).returncode == DONE
    assert farm.calls(farm.alpha)[2:] == ["stop app", "stop httpd"]


@both_kinds
def test_a_reload_adds_changes_and_removes_it(farm, kind):
    alone = ROLE.replace("httpd, ", "")
    farm.write(alone, kind, httpd=None).start()
    farm.write(kind=kind)
    assert all("resources everywhere: starts httpd" in plan for plan in farm.reload())
    farm.did(farm.alpha, "stop app", "start httpd", "start app", after=1)
    farm.up().write(kind=kind, httpd=EVERYWHERE + "environment = A=1\n")
    for plan in farm.reload():
        assert "resources everywhere: restarts httpd" in plan
    farm.did(farm.alpha, "stop app", "stop httpd", "start httpd", "start app", after=4)
    farm.did(farm.beta, "start httpd", "stop httpd", "start httpd")
    farm.write(alone, kind, httpd=None)
    assert all("resources everywhere: stops httpd" in plan for plan in farm.reload())
    farm.did(farm.alpha, "stop app", "stop httpd", "start app", after=8)
    farm.did(farm.beta, "stop httpd", after=3)
    farm.cluster.owned("alpha").all_ready()


@both_kinds
def test_a_reload_flips_the_key(farm, kind):
    restart = "stop app", "stop httpd", "start httpd", "start app"
    farm.write(kind=kind, httpd="").start().write(kind=kind)
    owner, standby = farm.reload()
    assert "role web: restarts httpd" in owner and "everywhere: starts httpd" in standby
    farm.did(farm.alpha, *restart, after=2)
    farm.up().write(kind=kind, httpd="")
    owner, standby = farm.reload()
    assert "role web: starts httpd" in owner and "everywhere: stops httpd" in standby
    farm.did(farm.alpha, *restart, after=6)
    farm.did(farm.beta, "start httpd", "stop httpd")
    farm.cluster.owned("alpha").all_ready()


def test_a_node_that_leaves_the_role_stops_it_last(farm):
    farm.write(kind="script").start().up()
    farm.write(ROLE.replace("alpha, beta", "beta"), "script")
    for member in reversed(farm.cluster.members):
        assert member.command("reload", *member.options()).returncode == DONE
    farm.cluster.owned("beta")
    farm.did(farm.alpha, "stop app", "stop httpd", after=2)
    farm.did(farm.beta, "start httpd", "start app")

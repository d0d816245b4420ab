# SPDX-License-Identifier: Apache-2.0
"""What a start leaves behind: it is stopped after a power cut, and watched if nothing else is."""

import os
import shutil
import signal

import pytest

from lab.loopback import DEGRADED, DONE, USER, runs, until

#: A resource is up on a node while the file NODE.RESOURCE exists, which outlasts a power cut. With
#: the file `daemon`, a start also leaves a process, which lives for the seconds in that file.
SCRIPT = """#!/bin/sh
cd "$(dirname "$0")"
it=$FAILOVERD_NODE.$1
test "$2" = status || echo "$2 $1" >>"$FAILOVERD_NODE.calls"
test ! -e "$it.$2-fails" || { echo "the engine is down"; exit 1; }
case $2 in
start) touch "$it"; if test -e daemon; then sleep "$(cat daemon)" & echo $! >"$it"; fi ;;
stop) rm -f "$it" ;;
status) test -e "$it" ;;
esac
"""


class Scene:
    """The role web is on alpha."""

    def __init__(self, cluster, **resources):
        self.cluster, self.path = cluster, cluster.path
        script = self.path / "script"
        script.write_text(SCRIPT)
        script.chmod(0o755)
        text = cluster.config.read_text().split("[role web]")[0]
        text += f"[role web]\nnodes = alpha, beta\nresources = {', '.join(resources)}\n"
        for name, more in resources.items():
            commands = (
                f"type = script\nstart = {script} {name} start\nstop = {script} {name} stop\n"
            )
            text += f"[resource {name}]\n{USER}{'' if 'type' in more else commands}"
            text += more.format(path=self.path) + "\n"
        cluster.config.write_text(text)

    def start(self):
        self.cluster.start().owned("alpha").all_ready()
        return self

    def calls(self):
        return (self.path / "alpha.calls").read_text().splitlines()

    def boot_alpha(self):
        """The host has lost its run directory. Returns the calls from then on."""
        before = len(self.calls())
        shutil.rmtree(self.cluster.alpha.path / "run")
        (self.cluster.alpha.path / "run").mkdir()
        self.cluster.alpha.start().ready()
        return lambda: self.calls()[before:]

    def cut_power(self):
        self.cluster.alpha.kill()
        self.cluster.owned("beta")
        return self.boot_alpha()

    def all_say(self, kind, words):
        for member in self.cluster.members:
            until(
                lambda m=member: any(words in line for line in m.status()[kind]),
                f"{member.name} has among its {kind}: {words}",
            )

    def all_exit_with(self, code):
        for member in self.cluster.members:
            until(lambda m=member: m.ask("status").returncode == code, f"{member.name}: {code}")


@pytest.mark.ci
def test_a_node_that_died_with_a_role_runs_its_stops_once(cluster):
    scene = Scene(
        cluster,
        disk="status = /bin/true\nstray = ignore",
        db="status = {path}/script db status",
        app="status = /bin/true\nstray = report",
    ).start()
    calls = scene.cut_power()
    until(lambda: len(calls()) >= 3, "the stops have run")
    scene.all_exit_with(DONE)
    assert calls() == ["stop app", "stop db", "stop disk"]
    assert "resource app: runs on" not in cluster.alpha.log, "it was never seen running"
    cluster.alpha.end()
    calls = scene.boot_alpha()
    cluster.settle()
    assert calls() == []


@pytest.mark.skipif(
    not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/Dummy"), reason="needs resource-agents"
)
def test_an_agent_is_stopped_after_a_power_cut(cluster):
    agent = "type = ocf\nagent = ocf:heartbeat:Dummy\nparam.state = {path}/state\nstray = ignore"
    scene = Scene(cluster, disk="status = /bin/true", app=agent).start()
    scene.cut_power()
    until(lambda: "resource app: stopped, because" in cluster.alpha.log, "the stop has run")
    scene.all_exit_with(DONE)


@pytest.mark.parametrize("remedy", ["repair", "clear"])
def test_a_stop_that_fails_after_a_power_cut_is_a_problem_even_after_another_boot(cluster, remedy):
    scene = Scene(cluster, app="status = /bin/true").start()
    (cluster.path / "alpha.app.stop-fails").touch()
    scene.cut_power()
    scene.all_say("problems", "app may still run on alpha")
    cluster.alpha.end()
    calls = scene.boot_alpha()
    until(lambda: len(calls()) >= 2, "the stop is repeated")
    scene.all_say("problems", "`failoverd clear web alpha`")
    if remedy == "repair":
        (cluster.path / "alpha.app.stop-fails").unlink()
    else:
        assert cluster.w1.ask("clear", "web", "alpha").returncode == DONE
    scene.all_exit_with(DONE)
    assert (cluster.path / "alpha.app").exists() == (remedy == "clear")


def test_a_failed_stop_after_a_power_cut_is_judged_by_the_status_command(cluster):
    scene = Scene(cluster, app="status = {path}/script app status").start()
    (cluster.path / "alpha.app.stop-fails").touch()
    cluster.alpha.kill()
    (cluster.path / "alpha.app").unlink()
    cluster.owned("beta")
    calls = scene.boot_alpha()
    until(calls, "the stop has run")
    scene.all_exit_with(DONE)
    assert calls() == ["stop app"]


@pytest.mark.ci
def test_a_script_that_nothing_watches_is_not_healthy_and_check_has_the_line(cluster):
    scene = Scene(cluster, app="").start()
    scene.all_say("risks", "resource app is not monitored")
    scene.all_exit_with(DEGRADED)
    checked = cluster.alpha.command("check", *cluster.alpha.options())
    assert "`status = COMMAND`" in " ".join(checked.stdout.split())
    cluster.config.write_text(cluster.configuration + "status = /bin/true\n")
    for member in cluster.members:
        assert member.command("reload", *member.options()).returncode == DONE
    scene.all_exit_with(DONE)
    assert scene.calls() == ["start app"]


def test_a_script_without_status_is_restarted_when_its_process_dies(cluster):
    (cluster.path / "daemon").write_text("1000")
    scene = Scene(cluster, app="").start()
    scene.all_exit_with(DONE)
    alpha = cluster.alpha
    assert alpha.command("reload", "--force", *alpha.options()).returncode == DONE
    until(lambda: alpha.status()["resources"][0]["since_ms"] >= 6000, "it is no mere helper")
    os.kill(int((cluster.path / "alpha.app").read_text()), signal.SIGKILL)
    until(lambda: scene.calls() == ["start app", "stop app", "start app"], "it is restarted")
    scene.all_exit_with(DONE)
    assert runs(int((cluster.path / "alpha.app").read_text()))


@pytest.mark.parametrize("seconds, starts", [(2, 1), (7, 2)])
def test_a_process_that_only_helps_with_the_start_costs_no_role(cluster, seconds, starts):
    (cluster.path / "daemon").write_text(str(seconds))
    scene = Scene(cluster, app="").start()
    until(lambda: scene.calls().count("start app") == starts, "it has started")

    def is_up_and_unwatched():
        status = cluster.alpha.status()
        return any("no process or container" in risk for risk in status["risks"])

    until(is_up_and_unwatched, "the status says so")
    assert scene.calls().count("start app") == starts
    cluster.owned("alpha")

# SPDX-License-Identifier: Apache-2.0
"""Scripts that run on a node that does not own their role."""

import signal

import pytest

from lab.loopback import DONE, UNHEALTHY, USER, until

#: A resource is up on a node while the file NODE.RESOURCE exists. Other files make an action on it
#: hang or fail.
SCRIPT = """#!/bin/sh
cd "$(dirname "$0")"
it=$FAILOVERD_NODE.$1
echo "$2 $1 $FAILOVERD_REASON" >>"$FAILOVERD_NODE.calls"
while test -e "$it.$2-hangs"; do sleep 0.05; done
test ! -e "$it.$2-fails" || { echo "device is busy"; exit 4; }
case $2 in
start) touch "$it" ;;
stop) rm -f "$it"; echo "stopped $1" >>"$FAILOVERD_NODE.calls" ;;
status) test -e "$it" -o -e "$it.status-lies" ;;
esac
"""
NOTIFY = """#!/bin/sh
echo "$FAILOVERD_EVENT $FAILOVERD_NODE $FAILOVERD_ROLE $FAILOVERD_RESOURCE" >>"$(dirname "$0")/told"
"""


class Scene:
    """The role web has the scripts disk, db and app, and is on alpha."""

    def __init__(self, cluster):
        self.cluster, self.path = cluster, cluster.path
        for name, text in (("script", SCRIPT), ("notify", NOTIFY)):
            (self.path / name).write_text(text)
            (self.path / name).chmod(0o755)
        self.head = (
            cluster.config.read_text()
            .split("[role web]")[0]
            .replace(
                "name = local\n",
                f"name = local\nboot_wait = 1h\nnotify = {self.path}/notify\n"
                f"{USER and 'notify_' + USER}",
            )
        )

    def write(self, roles="[role web]\nnodes = alpha, beta\nresources = disk, db, app\n", **more):
        self.cluster.config.write_text(
            self.head
            + roles
            + "".join(
                f"[resource {name}]\ntype = script\nstatus_interval = 1s\n"
                f"status_timeout = 10m\n{USER}"
                + "".join(
                    f"{act} = {self.path}/script {name} {act}\n"
                    for act in ("start", "stop", "status")
                )
                + more.get(name, "")
                for name in ("disk", "db", "app")
            )
        )
        return self

    def start(self):
        self.cluster.start().owned("alpha").all_ready()
        return self.cluster

    def touch(self, *names):
        for name in names:
            (self.path / name).touch()

    def has(self, name):
        return (self.path / name).exists()

    def lines(self, name):
        return (self.path / name).read_text().splitlines() if self.has(name) else []

    def acts(self, node):
        return [
            " ".join(line.split()[:2])
            for line in self.lines(f"{node}.calls")
            if not line.startswith("status")
        ]

    def wait_asked(self, node, resource, times=3):
        def count():
            return self.lines(f"{node}.calls").count(f"status {resource} stray")

        before = count()
        until(lambda: count() >= before + times, f"{node} asks for {resource} again and again")

    def all_say(self, kind, words):
        for member in self.cluster.members:
            until(
                lambda m=member: any(words in line for line in m.status()[kind]),
                f"{member.name} has among its {kind}: {words}",
            )

    def all_healthy(self):
        for member in self.cluster.members:
            until(lambda m=member: m.ask("status").returncode == DONE, f"{member.name} is healthy")


@pytest.fixture(name="scene")
def make_scene(cluster):
    yield Scene(cluster)
    for pattern in ("*-hangs", "*-fails"):
        for path in cluster.path.glob(pattern):
            path.unlink()


@pytest.mark.ci
def test_what_runs_on_a_standby_is_stopped_in_reverse_order_and_not_unseen(scene):
    scene.write(db="status_interval.beta = 1h\n", app="status_interval.beta = 1h\n")
    cluster = scene.start()
    until(lambda: "status app stray" in scene.lines("beta.calls"), "beta has asked at its start")
    scene.touch("beta.app", "beta.db", "beta.disk")
    until(lambda: "stopped disk" in scene.acts("beta"), "beta stops them")
    assert scene.acts("beta") == [
        "stop app",
        "stopped app",
        "stop db",
        "stopped db",
        "stop disk",
        "stopped disk",
    ]
    assert scene.acts("alpha") == ["start disk", "start db", "start app"]
    scene.all_say("warnings", "db: ran on beta, which did not own its role: stopped")
    scene.all_healthy()
    until(
        lambda: {"stray beta web db", "stray-gone beta web db"} <= set(scene.lines("told")),
        "it is notified",
    )
    assert (
        "resource db: runs on beta"
        in cluster.beta.command("history", "--state-dir", cluster.beta.path / "state").stdout
    )


def test_what_runs_at_the_start_of_a_daemon_or_for_a_stopped_role_is_stopped(scene):
    scene.touch("beta.db")
    cluster = scene.write().start()
    until(lambda: not scene.has("beta.db"), "beta stops it")
    assert cluster.w1.ask("stop", "web").returncode == DONE
    until(
        lambda: (
            "status db stray"
            in scene.lines("alpha.calls")[scene.lines("alpha.calls").index("start db start") :]
        ),
        "alpha watches it",
    )
    scene.touch("alpha.db")
    until(lambda: not scene.has("alpha.db"), "alpha stops it")


def test_with_stray_report_it_is_a_problem_on_every_member_and_left_alone(scene):
    cluster = scene.write(db="stray = report\n", app="stray = ignore\n").start()
    scene.touch("beta.db", "beta.app")
    scene.all_say("problems", "db: runs on beta, which does not own its role")
    assert cluster.w1.ask("status").returncode == UNHEALTHY
    scene.wait_asked("beta", "db", 2)
    assert not [line for line in scene.lines("beta.calls") if "app" in line or "stop" in line]
    (scene.path / "beta.db").unlink()
    scene.all_healthy()


def test_a_stray_that_cannot_be_stopped_is_a_problem_until_it_can(scene):
    scene.write().start()
    scene.touch("beta.disk.stop-fails", "beta.disk")
    scene.all_say(
        "problems",
        "disk: runs on beta, which does not own its role: stop exited with "
        "status 4: device is busy",
    )
    (scene.path / "beta.disk.stop-fails").unlink()
    until(lambda: not scene.has("beta.disk"), "the stop is repeated")
    scene.all_healthy()


def test_a_role_that_comes_during_the_stop_of_a_stray_starts_after_it(scene):
    cluster = scene.write().start()
    scene.touch("beta.db.stop-hangs", "beta.db", "beta.disk")
    scene.all_say("problems", "disk: runs on beta")
    until(lambda: "stop db" in scene.acts("beta"), "beta stops db")
    assert cluster.w1.ask("move", "web", "beta").returncode == DONE
    until(lambda: cluster.w1.status()["roles"][0]["owner"] == "beta", "beta has the role")
    (scene.path / "beta.db.stop-hangs").unlink()
    cluster.owned("beta")
    assert scene.acts("beta") == [
        "stop db",
        "stopped db",
        "stop disk",
        "stopped disk",
        "start disk",
        "start db",
        "start app",
    ]
    scene.all_healthy()


def test_a_status_that_hangs_fails_or_lies_on_a_standby_holds_up_nothing(scene):
    scene.touch("beta.disk.status-fails", "beta.db.status-lies")
    cluster = scene.write().start()
    scene.all_say("problems", "still runs after being stopped")
    scene.touch("beta.app.status-hangs")
    scene.wait_asked("beta", "db")
    assert set(scene.acts("beta")) == {"stop db", "stopped db"}
    assert cluster.w1.ask("move", "web", "beta", "--wait").returncode == DONE


def test_what_another_role_has_here_is_no_stray_before_or_after_a_reload(scene):
    roles = (
        "[role web]\nnodes = alpha, beta\nresources = disk, app\n"
        "[role job]\nnodes = beta, alpha\nresources = disk, db\n"
    )
    cluster = scene.write(roles).start()
    until(lambda: scene.has("beta.db"), "job is on beta")
    worker = cluster.beta.worker
    cluster.beta.process.send_signal(signal.SIGHUP)
    until(lambda: cluster.beta.worker not in (0, worker), "a new worker")
    scene.wait_asked("beta", "app")
    assert scene.acts("beta") == ["start disk", "start db"]
    assert scene.acts("alpha") == ["start disk", "start app"]
    scene.all_healthy()


@pytest.mark.parametrize("equal", ["stop", "start stop status"])
def test_a_standby_command_runs_beside_a_resource_with_equal_commands(cluster, equal):
    scene = Scene(cluster)
    text = scene.head + "[role web]\nnodes = alpha, beta\nresources = app\n"
    text += "[role data]\nnodes = beta, alpha\nresources = db\n"
    (scene.path / "shared").write_text(
        f'#!/bin/sh\nexec {scene.path}/script "$FAILOVERD_RESOURCE" "$1"\n'
    )
    (scene.path / "shared").chmod(0o755)
    for name in ("app", "db"):
        text += f"[resource {name}]\ntype = script\nstatus_interval = 1s\n{USER}"
        for act in ("start", "stop", "status"):
            program = "shared" if act in equal.split() else f"script {name}"
            text += f"{act} = {scene.path}/{program} {act}\n"
    cluster.config.write_text(f"{text}standby = {scene.path}/script db standby\n")
    cluster.start()
    until(lambda: scene.has("alpha.app") and scene.has("beta.db"), "both roles are up")
    scene.touch("alpha.db.standby-fails")
    until(
        lambda: "device is busy" in cluster.alpha.ask("status", "data").stdout,
        "alpha reports that it is not ready for data",
    )

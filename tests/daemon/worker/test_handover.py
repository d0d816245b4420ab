# SPDX-License-Identifier: Apache-2.0
"""A new worker knows what the last one knew, and finishes what the last one began."""

import os
import re
import signal
import socket

import pytest

from lab.loopback import DONE, USER, runs, until

#: The fields of the status that a reload may change, each with all that is below it.
CHANGED_BY_A_RELOAD = (
    # These describe the process itself.
    "pid",
    "incarnation",
    "uptime_ms",
    "guard.worker_starts",
    "journal",
    # These change with every heartbeat.
    "paths.age_ms",
    "paths.rtt_us",
    "paths.loss_in_percent",
    "paths.loss_out_percent",
    "clock_off_ms",
    "lease_left_ms",
    "promised_ms",
    "timing.renewals",
)
#: The history of a resource, which the engine does not put into the hand-over record yet.
LOST_BY_THE_ENGINE = ("resources.restarts", "resources.since_ms", "resources.last_failure")
#: Counters and maxima, which may grow at any time but must not fall.
GROWING = ("pauses", "announced_again", "refused")

READY = """import os, socket, time
with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as out:
    out.sendto(b"READY=1\\nSTATUS=serving 7 clients", os.environ["NOTIFY_SOCKET"])
time.sleep(1000)
"""


def edit(cluster, old, new):
    assert old in cluster.configuration
    cluster.config.write_text(cluster.configuration.replace(old, new))


def reload(member):
    worker = member.worker
    done = member.command("reload", "--force", *member.options())
    assert done.returncode == DONE, done.stdout + done.stderr
    assert member.ready().worker != worker


def crash(member):
    worker = member.worker
    os.kill(worker, signal.SIGKILL)
    until(lambda: member.worker not in (0, worker) and member.status(), "the next worker answers")


def named(entries, name):
    return next(entry for entry in entries if entry["name"] == name)


def app(member):
    return named(member.status()["resources"], "app")


def lines(path):
    return path.read_text().splitlines() if path.exists() else []


def report_readiness(cluster, more=""):
    (cluster.path / "ready.py").write_text(READY)
    command = f"/usr/bin/python3 {cluster.path}/ready.py\nready = notify\n{more}"
    edit(cluster, "/bin/sleep 1000\n", command)


def test_a_program_that_reported_readiness_to_a_killed_worker_comes_up(cluster):
    report_readiness(cluster, "ready_delay = 3s\nstart_timeout = 1h\n")
    alpha = cluster.start().alpha.ready()
    until(lambda: "serving" in str(app(alpha)["detail"]), "the program has reported")
    before = app(alpha)
    assert before["state"] == "starting"
    crash(alpha)
    cluster.owned("alpha")
    assert app(alpha)["pid"] == before["pid"]


def test_a_shutdown_continues_when_the_guard_is_killed(cluster):
    may_end, lock = cluster.path / "may-end", cluster.alpha.path / "run" / "lock"
    wait = f"until test -e {may_end}; do sleep 0.1; done; exit"
    program = f"/bin/sh -c \"trap '{wait}' TERM; sleep 1000 & wait\"\nstop_timeout = 1h"
    edit(cluster, "/bin/sleep 1000", program)
    alpha = cluster.start().owned("alpha").alpha
    worker = alpha.worker
    alpha.process.terminate()
    until(lambda: "shutting down:" in alpha.log, "alpha begins to shut down")
    alpha.end(signal.SIGKILL)
    until(lambda: not runs(worker) and alpha.status(), "a new guard has replaced the worker")
    guard = int(lock.read_text())
    may_end.touch()
    try:
        until(lambda: not runs(guard), "the new guard has finished the shutdown")
    finally:
        if runs(guard):
            os.kill(guard, signal.SIGTERM)
    cluster.owned("beta")
    alpha.start().ready()
    cluster.all_ready()


@pytest.mark.skipif(not USER, reason="only root can run commands as other users")
@pytest.mark.parametrize("key", ["notify_user", "secret_files"])
def test_a_dropped_role_runs_its_last_commands_as_its_own_file_said(cluster, key):
    told, secret = cluster.path / "told", cluster.path / "secret"
    secret.write_text("word\n")
    secret.chmod(0o600)
    command = f'/bin/sh -c "echo $FAILOVERD_NODE $FAILOVERD_EVENT $(id -un) >>{told}"'
    commands = "".join(f"{name} = {command}\n" for name in ("hook", "notify", "notify_state"))
    edit(cluster, "name = local\n", "name = local\nnotify_user = root\n")
    edit(cluster, "[role web]\n", f"[role web]\n{commands}")
    cluster.start().owned("alpha")
    until(lambda: {"alpha owner root", "alpha up root"} <= set(lines(told)), "alpha has reported")
    told.unlink()
    cluster.config.write_text(cluster.configuration.partition("[role web]")[0])
    value = "nobody" if key == "notify_user" else f"root\nsecret_files = WORD={secret}"
    edit(cluster, "notify_user = root", f"notify = /bin/true\nnotify_user = {value}")
    reload(cluster.alpha)
    last = {f"alpha {event} root" for event in ("after-stop", "released", "standby")}
    until(lambda: last <= set(lines(told)), "hook, notify and notify_state have run")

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
    # A new worker runs the status commands at once.
    "unverified_ms",
)
#: Counters and maxima, which may grow at any time but must not fall.
GROWING = ("pauses", "announced_again", "refused")

READY = """import os, signal, socket
with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as out:
    out.sendto(b"READY=1\\nSTATUS=serving 7 clients", os.environ["NOTIFY_SOCKET"])
signal.pause()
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
    command = f'/bin/sh -c "exec /usr/bin/python3 {cluster.path}/ready.py"'
    edit(cluster, "/bin/sleep 1000\n", f"{command}\nready = notify\n{more}")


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


def test_a_member_that_was_lost_before_a_reload_is_reported_when_it_returns(cluster):
    told = cluster.path / "told"
    command = f'/bin/sh -c "echo $FAILOVERD_NODE $FAILOVERD_EVENT >>{told}"'
    edit(cluster, "[cluster]\n", f"[cluster]\nnotify = {command}\n{USER and 'notify_' + USER}")
    cluster.start().owned("alpha").w1.kill()
    until(lambda: "beta member-lost" in lines(told), "beta reports the loss")
    reload(cluster.beta)
    cluster.w1.start()
    until(lambda: "beta member-back" in lines(told), "beta reports the return")


def test_a_damaged_record_costs_no_resource(cluster):
    alpha = cluster.start().owned("alpha").alpha
    pid = app(alpha)["pid"]
    os.kill(alpha.worker, signal.SIGSTOP)
    (alpha.path / "run" / "handover").write_bytes(b"FOVDHO\0")
    crash(alpha)
    until(lambda: "handover is damaged" in alpha.log, "the worker reports the damage")
    assert app(alpha)["pid"] == pid and runs(pid)


# --- the status


def flatten(value, path=""):
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from flatten(inner, f"{path}.{key}")
    elif isinstance(value, list):
        for index, inner in enumerate(value):
            yield from flatten(inner, f"{path}[{index}]")
    else:
        yield path, value


def is_among(path, fields):
    forms = (f"{path}.", re.sub(r"\[\d+\]", "", path) + ".")
    return any(f".{field}." in form for field in fields for form in forms)


def agrees(path, old, new, elapsed_ms):
    if is_among(path, GROWING):
        return path.endswith(("last_ms", "ago_ms")) or (new or 0) >= (old or 0)
    if isinstance(old, str) and isinstance(new, str):
        duration = r"\b\d+ ?(ms|s|m|min|h)\b"
        return re.sub(duration, "", old) == re.sub(duration, "", new)
    if old != new and path.endswith("_ms") and None not in (old, new):
        # An age or a countdown has moved with the clock; some are in whole seconds.
        moved_ms = old - new if path.endswith("maintenance_ms") else new - old
        return abs(moved_ms - elapsed_ms) <= 1100 or (
            is_among(path, ("age_ms", "ago_ms")) and max(old, new) < 1500  # of fresh heartbeats
        )
    return old == new


def assert_same_after_reload(member):
    before, found = dict(flatten(member.status())), []

    def is_same():
        after = dict(flatten(member.status()))
        elapsed_ms = after[".clock_ms"] - before[".clock_ms"]
        found[:] = [
            (member.name, path, before.get(path), after.get(path))
            for path in sorted(before.keys() | after.keys())
            if not is_among(path, CHANGED_BY_A_RELOAD)
            and not agrees(path, before.get(path), after.get(path), elapsed_ms)
        ]
        return not found

    reload(member)
    until(is_same, found)  # the new worker has to hear the others, and run its probes


@pytest.fixture(name="eventful")
def make_eventful(cluster):
    """A cluster with a past: a restart, a move, a stop, a failure, a penalty, a maintenance,
    a difference between the nodes, a failed command, pauses and refused datagrams."""
    alpha, beta = cluster.nodes
    report_readiness(cluster)
    edit(cluster, "[cluster]\n", f"[cluster]\n{USER and 'notify_' + USER}")
    edit(cluster, "resources = app\n", "resources = app, uplink\nnotify_state = /bin/false\n")
    flag = f"{cluster.path}/job-$FAILOVERD_NODE"
    cluster.config.write_text(f"""{cluster.configuration}[resource uplink]
type = probe
probe = exec /bin/sh -c "test $FAILOVERD_NODE = alpha"
probe_weight = 10
{USER}[role batch]
nodes = beta, alpha
resources = job
hook = /bin/true
[resource job]
type = script
start = /bin/sh -c "touch {flag}"
stop = /bin/sh -c "rm -f {flag}"
status = /bin/sh -c "test -e {flag}"
{USER}[role mail]
nodes = beta, alpha
resources = smtp
[resource smtp]
type = process
command = /bin/sh -c "exec sleep 1002"
restart = none
{USER}[role idle]
nodes = alpha, beta
resources = spare
[resource spare]
type = process
command = /bin/sleep 1001
{USER}[match keys]
role = web
file = {cluster.path}/missing
""")
    cluster.start().owned("alpha")
    pid = app(alpha)["pid"]
    os.kill(pid, signal.SIGKILL)
    until(lambda: app(alpha)["pid"] != pid and app(alpha)["state"] == "up", "app is restarted")
    os.kill(named(beta.status()["resources"], "smtp")["pid"], signal.SIGKILL)
    for words in ("move batch alpha --wait", "stop idle", "maintenance web"):
        assert alpha.ask(*words.split()).returncode == DONE, words
    port = int(re.search(r"port = (\d+)", cluster.configuration)[1])
    with socket.socket(type=socket.SOCK_DGRAM) as stranger:
        stranger.bind((beta.address, 0))
        stranger.sendto(b"FOVD" * 50, (alpha.address, port))
    until(lambda: named(alpha.status()["members"], "beta")["refused"], "alpha refuses it")
    os.kill(beta.worker, signal.SIGSTOP)
    until(lambda: named(alpha.status()["members"], "beta")["age_ms"] > 500, "beta has paused")
    os.kill(beta.worker, signal.SIGCONT)

    def has_backed_off():
        node = named(alpha.status()["roles"], "mail")["nodes"][0]
        return node["failures"] == 1 and node["ready"]

    until(has_backed_off, "beta may run mail again")
    return cluster.settle()


@pytest.mark.parametrize("name", ["alpha", "beta", "w1"], ids=["owner", "standby", "witness"])
def test_a_reload_does_not_change_the_status(eventful, name):
    assert_same_after_reload(getattr(eventful, name))


def test_a_reload_does_not_change_the_status_of_a_member_that_was_shut_down(cluster):
    alpha = cluster.start().owned("alpha").alpha
    cluster.beta.end()
    until(lambda: "beta was shut down" in str(alpha.status()), "alpha knows of it")
    until(lambda: not alpha.status()["members"][1]["paths"][0]["heard"], "it no longer hears beta")
    until(lambda: not named(alpha.status()["members"], "beta")["version"], "its reports expire")
    assert_same_after_reload(alpha)

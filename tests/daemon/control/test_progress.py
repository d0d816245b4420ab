# SPDX-License-Identifier: Apache-2.0
"""What commands report while they wait, and that clients which wait leave room for the others."""

import contextlib
import json
import os
import re
import select
import signal
import subprocess

import pytest

from daemon.resource.test_restart import begin, script
from lab import earlier
from lab.loopback import BINARY, DONE, NOT_RUNNING, PATIENCE, REFUSED, USER, background, until

#: The most clients that the control socket serves at once, apart from those that wait.
SLOTS = 16


def spawn(stack, member, *words):
    line = [BINARY, *words, *member.options("run-dir")]
    return stack.enter_context(background(line, stdout=subprocess.PIPE, stderr=subprocess.PIPE))


@contextlib.contextmanager
def frozen(pid):
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


def progress(member):
    return member.status()["roles"][0]["progress"]


def await_goal(member, **goal):
    """Yields the progress of one goal, as it comes."""
    with member.connect() as client, client.makefile("rb") as lines:
        client.sendall(json.dumps({"verb": "await", "role": "web", **goal}).encode() + b"\n")
        for line in lines:
            yield json.loads(line)["progress"]


def end_of(lines):
    return next(line for line in lines if line["state"] != "pending")


@pytest.mark.ci
def test_a_rehearsal_that_reads_late_still_reports_the_whole_outage(cluster):
    """The command gets the processor only when the first move is over, as on a busy host."""
    slow = "[resource app]\ntype = script\nstart = /bin/sleep 0.3\nstop = /bin/true\n"
    begin(cluster, "app", slow + USER)
    journal = cluster.w1.path / "state" / "journal.jsonl"
    with contextlib.ExitStack() as stack:
        with contextlib.ExitStack() as late:
            with frozen(cluster.alpha.worker):
                rehearsal = spawn(stack, cluster.w1, "rehearse", "web")
                until(lambda: "command: move" in journal.read_text(), "the move is asked for")
                late.enter_context(frozen(rehearsal.pid))
            until(lambda: cluster.w1.status()["roles"][0]["owner"] == "beta", "it has moved")
            cluster.owned("beta")
        out, err = rehearsal.communicate(timeout=PATIENCE)
    outages = [float(ms) for ms in re.findall(r"-> \w+: ([0-9.]+) ms", out)]
    assert rehearsal.returncode == DONE and len(outages) == 2 and min(outages) >= 300, (out, err)


@pytest.mark.ci
def test_programs_that_watch_a_role_leave_room_for_commands(cluster):
    cluster.start().owned("alpha").all_ready()
    with contextlib.ExitStack() as stack:
        watchers = []
        for _ in range(SLOTS):
            watchers.append(spawn(stack, cluster.alpha, "am-i", "web", "--watch"))
            assert watchers[-1].stdout.readline() == "yes\n"
        assert cluster.alpha.ask("am-i", "web").returncode == DONE
        assert cluster.alpha.ask("status").stderr == ""
        moved = cluster.alpha.ask("move", "web", "beta", "--wait")
        assert moved.returncode == DONE, moved
        assert all(watcher.stdout.readline().startswith("no: ") for watcher in watchers)


@pytest.mark.ci
@pytest.mark.parametrize("verb", ["follow", "watch"])
def test_subscribers_beyond_their_limit_are_refused_and_commands_still_work(cluster, verb):
    cluster.start().owned("alpha")
    with contextlib.ExitStack() as stack:
        for _ in range(100):
            client = stack.enter_context(cluster.alpha.connect())
            client.sendall(json.dumps({"verb": verb, "role": "web"}).encode() + b"\n")
            with client.makefile("rb") as lines:
                answer = json.loads(lines.readline())
            if answer.get("ok") is False:
                break
        assert "too many clients are watching" in answer["error"]
        stopped = cluster.alpha.ask("stop", "web", "--wait")
        assert stopped.returncode == DONE and "web: down on alpha" in stopped.stdout, stopped
        if verb == "follow":
            watcher = cluster.alpha.ask("am-i", "web", "--watch")
            assert watcher.returncode == NOT_RUNNING and "too many" in watcher.stderr, watcher


def test_commands_that_wait_leave_room_for_other_commands(cluster):
    begin(cluster, "app", script(cluster, "app"))
    hold = cluster.path / "app.stop.waits"
    hold.touch()
    with contextlib.ExitStack() as stack:
        stack.callback(hold.unlink, missing_ok=True)
        assert cluster.alpha.ask("move", "web", "beta").returncode == DONE
        waits = [await_goal(cluster.alpha, goal="up") for _ in range(SLOTS)]
        assert {next(lines)["reason"] for lines in waits} == {"stopping"}
        assert cluster.alpha.ask("status").stderr == ""
        hold.unlink()
        assert {end_of(lines)["text"] for lines in waits} == {"role web is up on beta"}


@pytest.mark.ci
def test_am_i_does_not_say_no_when_it_cannot_ask(cluster):
    cluster.start().owned("alpha")
    with contextlib.ExitStack() as stack:
        for _ in range(SLOTS):
            stack.enter_context(cluster.alpha.connect())
        result = cluster.alpha.ask("am-i", "web")
        assert (result.returncode, result.stdout) == (NOT_RUNNING, ""), result
        assert cluster.alpha.ask("standby").returncode == NOT_RUNNING


@pytest.mark.ci
def test_a_failed_move_names_the_error_of_its_target_and_the_next_owner(cluster):
    picky = "start = /bin/sh -c 'test $FAILOVERD_NODE = alpha || { echo no way; exit 1; }'\n"
    begin(cluster, "app", f"[resource app]\ntype = script\n{picky}stop = /bin/true\n{USER}")
    result = cluster.w1.ask("move", "web", "beta", "--wait")
    assert result.returncode == REFUSED, result
    assert re.search("role web failed on beta: .*no way", result.stderr), result
    assert "node alpha owns it now" in result.stderr
    assert progress(cluster.w1)["text"] == "role web is up on alpha"


def test_a_start_is_not_done_while_a_resource_restarts_in_place(cluster):
    begin(cluster, "app", script(cluster, "app"))
    hold = cluster.path / "app.start.waits"
    hold.touch()
    with contextlib.ExitStack() as stack:
        stack.callback(hold.unlink)
        restart = spawn(stack, cluster.alpha, "restart", "web")
        assert any("resource app: starting" in line for line in restart.stdout)
        result = cluster.w1.ask("start", "web", "--wait", "--timeout", "1s")
        assert result.returncode == REFUSED and "not up on alpha: resource app" in result.stderr
        assert progress(cluster.w1)["reason"] == "resource"


def test_a_restart_in_place_on_another_member_fails_only_a_definition_on_trial(cluster):
    cluster.start().owned("alpha")
    trial = await_goal(cluster.w1, goal="definition", settle=True)
    next(trial)
    os.kill(cluster.alpha.status()["resources"][0]["pid"], signal.SIGKILL)
    failed = end_of(trial)
    assert (failed["state"], failed["node"], failed["resource"]) == ("failed", "alpha", "app")
    later = await_goal(cluster.w1, goal="definition", settle=True)
    assert end_of(later)["state"] == "done"
    other = await_goal(cluster.w1, goal="definition", node="alpha", definition=1)
    assert next(line for line in other if line["reason"] != "report")["reason"] == "definition"


@pytest.mark.skipif(earlier.why_impossible() is not None, reason="0.10.0 cannot be built")
def test_a_member_of_the_earlier_release_is_judged_by_what_it_does_report(cluster):
    cluster.alpha.start()
    cluster.beta.start("sh", "-c", 'shift && exec "$0" "$@"', earlier.build())
    cluster.w1.start()
    cluster.owned()
    until(lambda: all(node["ready"] for node in cluster.w1.status()["roles"][0]["nodes"]), "ready")
    for words in (
        ["move", "web", "beta"],
        ["stop", "web"],
        ["start", "web"],
        ["move", "web", "beta"],
    ):
        result = cluster.w1.ask(*words, "--wait")
        assert result.returncode == DONE, result
    done = end_of(await_goal(cluster.w1, goal="definition", settle=True))
    assert (done["state"], done["partial"]) == ("done", True)
    assert "beta runs an earlier release" in done["text"]
    refused = cluster.beta.ask("move", "web", "alpha", "--wait")
    assert refused.returncode == REFUSED and "older version" in refused.stderr, refused
    assert cluster.w1.status()["roles"][0]["owner"] == "beta"


def crash_on_beta(cluster, before=":"):
    """Starts a role whose process has no probe, and exits on beta after the command `before`."""
    program = cluster.path / "picky"
    program.write_text(
        '#!/bin/sh\ntest "$FAILOVERD_NODE" = beta || exec /bin/sleep 1000\n'
        f"{before}\necho cannot bind port 80 >&2\nexit 3\n"
    )
    program.chmod(0o755)
    begin(cluster, "app", f"[resource app]\ntype = process\ncommand = {program}\n{USER}")


def assert_failed_on_beta(cluster, code, err):
    assert code == REFUSED and re.search("failed on beta: .*cannot bind port 80", err), err
    assert "operator" not in err and "the role is back on alpha" in err, err
    role = cluster.w1.status()["roles"][0]
    assert (role["owner"], role["phase"], role["rehearsed"]) == ("alpha", "up", None)


@pytest.mark.parametrize("before", ["sleep 0.1", "sleep 1.5"])
def test_a_rehearsal_fails_where_the_role_does_not_stay_up(cluster, before):
    crash_on_beta(cluster, before)
    result = cluster.w1.ask("rehearse", "web")
    assert_failed_on_beta(cluster, result.returncode, result.stderr)


def test_a_rehearsal_fails_where_the_process_exits_at_once(cluster):
    crash_on_beta(cluster)
    result = cluster.w1.ask("rehearse", "web")
    assert result.returncode == REFUSED and "cannot bind port 80" in result.stderr, result
    role = cluster.w1.status()["roles"][0]
    assert (role["owner"], role["rehearsed"]) == ("alpha", None), result


def test_a_failure_late_in_the_stay_is_not_blamed_on_an_operator(cluster):
    """The process outlives the time to settle once, and then uses up its restarts."""
    crash_on_beta(cluster, f"mkdir {cluster.path}/once 2>/dev/null && sleep 6")
    result = cluster.w1.ask("rehearse", "web", "--stay", "1h")
    assert_failed_on_beta(cluster, result.returncode, result.stderr)


def test_a_rehearsal_gives_the_recorded_cause_when_its_node_shuts_down(cluster):
    cluster.start().owned("alpha").all_ready()
    with contextlib.ExitStack() as stack:
        rehearsal = spawn(stack, cluster.w1, "rehearse", "web", "--stay", "1h")
        assert rehearsal.stdout.readline().startswith("alpha -> beta: ")
        cluster.beta.end()
        _, err = rehearsal.communicate(timeout=PATIENCE)
    assert rehearsal.returncode == REFUSED and "operator" not in err, err
    assert re.search("has left beta: .*shut", err), err


def test_programs_that_watch_a_role_outlast_a_reload(cluster):
    cluster.start().owned("alpha").all_ready()
    with contextlib.ExitStack() as stack:
        watchers = []
        for _ in range(SLOTS + 4):
            watchers.append(spawn(stack, cluster.alpha, "am-i", "web", "--watch"))
            assert watchers[-1].stdout.readline() == "yes\n"
        assert cluster.alpha.command("reload", *cluster.alpha.options()).returncode == DONE
        assert cluster.w1.ask("move", "web", "beta", "--wait").returncode == DONE
        for watcher in watchers:
            assert "no: the owner is beta\n" in iter(watcher.stdout.readline, "")
            assert watcher.poll() is None


def test_a_harmless_reload_does_not_withdraw_a_yes(cluster):
    cluster.start().owned("alpha")
    with contextlib.ExitStack() as stack:
        watcher = spawn(stack, cluster.alpha, "am-i", "web", "--watch")
        assert watcher.stdout.readline() == "yes\n"
        assert cluster.alpha.command("reload", *cluster.alpha.options()).returncode == DONE
        with pytest.raises(subprocess.TimeoutExpired):
            watcher.wait(cluster.alpha.status()["timing"]["lease_ms"] / 1000)
        watcher.kill()
        assert watcher.stdout.read() == ""


def test_a_yes_ends_with_its_lease_although_the_daemon_hangs(cluster):
    cluster.start().owned("alpha").all_ready()
    with contextlib.ExitStack() as stack:
        watcher = spawn(stack, cluster.alpha, "am-i", "web", "--watch")
        assert watcher.stdout.readline() == "yes\n"
        worker = cluster.alpha.worker
        with frozen(cluster.alpha.process.pid), frozen(worker):
            until(lambda: cluster.beta.status()["roles"][0]["owner"] == "beta", "beta owns it")
            assert select.select([watcher.stdout], [], [], 0)[0]
            assert watcher.stdout.readline() == "no: the daemon does not answer\n"


@pytest.mark.ci
def test_a_drain_says_that_a_witness_is_one(cluster):
    cluster.start().owned("alpha")
    for words in ["w1"], ["w1", "--dry-run"], ["w1", "--keep-roles"], ["alpha", "w1"]:
        result = cluster.beta.ask("drain", *words)
        assert result.returncode == REFUSED and "w1 is a witness" in result.stderr, result
    assert "unknown node w2" in cluster.beta.ask("drain", "w2").stderr


def test_a_slow_start_names_its_resource_on_every_member_in_a_move_and_in_the_log(cluster):
    (gate := cluster.path / "open").touch()
    start = f"/bin/sh -c 'until test -e {gate}; do sleep 0.1; done'"
    begin(
        cluster, "app", f"[resource app]\ntype = script\nstart = {start}\nstop = /bin/true\n{USER}"
    )
    gate.unlink()
    awaited = re.compile(r"resource app: starting for \d+ s")
    with contextlib.ExitStack() as stack:
        move = spawn(stack, cluster.w1, "move", "web", "beta", "--wait")
        for member in cluster.members:
            until(lambda m=member: awaited.search(" ".join(m.ask("status").stdout.split())), "it")
        until(lambda: awaited.search(cluster.beta.log), "the log has it")
        gate.touch()
        said = move.communicate(timeout=PATIENCE)[0]
    assert move.returncode == DONE and awaited.search(str(said))

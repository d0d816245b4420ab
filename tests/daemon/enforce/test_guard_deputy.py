# SPDX-License-Identifier: Apache-2.0
"""No single kill ends the daemon, even between two workers, and no request is lost."""

import contextlib
import ctypes
import os
import pathlib
import signal

import pytest
from daemon.enforce.test_guard_process import (
    another_worker,
    answers,
    begin_reload,
    end_stranger,
    ends_in_order,
    state,
    times_asleep,
)

from lab.daemon import await_log, parent_of, read
from lab.loopback import DONE, PATIENCE, owner_of, runs, until


@pytest.fixture(name="alpha")
def one_daemon(cluster):
    """One member alone, which owns nothing."""
    alpha = cluster.alpha.start().ready()
    alpha.guard, alpha.first = alpha.process.pid, alpha.worker
    return alpha


def freeze(pid):
    os.kill(pid, signal.SIGSTOP)
    until(lambda: state(pid) in "TZ", f"process {pid} stands still")


@contextlib.contextmanager
def between_the_workers_of_a_reload(member):
    """The old worker has exited, and the guard stands still before it has noticed. Until then the
    two run in turns."""
    guard, worker = member.process.pid, member.worker

    def has_exited():
        freeze(worker)
        if state(worker) == "Z":
            return True
        os.kill(guard, signal.SIGCONT)
        await_log([guard])
        freeze(guard)
        os.kill(worker, signal.SIGCONT)
        return False

    freeze(guard)
    try:
        command = begin_reload(member)
        until(has_exited, "the old worker exits")
        yield command
    finally:
        os.kill(guard, signal.SIGCONT)


def test_sigterm_after_the_old_worker_of_a_reload_still_hands_over(cluster):
    owner, other = owner_of(cluster.start())
    cluster.all_ready()
    with between_the_workers_of_a_reload(owner) as command:
        owner.process.send_signal(signal.SIGTERM)
    ends_in_order(cluster, owner, other)
    assert "does not respond" not in command.communicate(timeout=2 * PATIENCE)[1]


def deputies(member):
    """Also those whose guard has died."""
    run_dir = bytes(member.path / "run")
    lines = {
        int(path.name): read(path / "cmdline") for path in pathlib.Path("/proc").glob("[0-9]*")
    }
    return [
        pid
        for pid, line in lines.items()
        if line.startswith(b"failoverd: deputy\0") and run_dir in line.split(b"\0")
    ]


def assert_one_deputy(member, guard):
    until(lambda: list(map(parent_of, deputies(member))) == [guard], "the guard has one deputy")


def assert_carries_on(member, app):
    """The guard was killed while it had no worker. Ends the daemon that follows."""
    member.process.wait(PATIENCE)
    member.process = None
    status = until(member.status, "another daemon answers")
    guard = status["guard"]["pid"]
    try:
        assert status["guard"]["watches"] and read(f"/proc/{guard}/comm") == b"failoverd\n"
        assert_one_deputy(member, guard)
        assert app is None or (member.status()["resources"][0]["pid"] == app and runs(app))
    finally:
        end_stranger(guard)
    assert app is None or not runs(app)


@pytest.mark.ci
def test_a_guard_that_is_killed_between_the_workers_of_a_reload_is_succeeded(cluster):
    owner, _ = owner_of(cluster.start())
    app = owner.status()["resources"][0]["pid"]
    with between_the_workers_of_a_reload(owner) as command:
        command.kill()
        command.communicate()
        owner.process.kill()
    assert_carries_on(owner, app)


def test_a_member_without_roles_also_survives_that_kill(alpha):
    with between_the_workers_of_a_reload(alpha) as command:
        command.kill()
        command.communicate()
        alpha.process.kill()
    assert_carries_on(alpha, None)


def test_a_worker_does_not_leave_a_frozen_guard_alone(alpha):
    freeze(alpha.guard)
    try:
        command = begin_reload(alpha)
        until(lambda: "exiting to be replaced" in alpha.log, "the reload begins")
        turns = times_asleep(alpha.first)
        until(lambda: not runs(alpha.first) or times_asleep(alpha.first) > turns + 100, "it waits")
        assert runs(alpha.first)
    finally:
        os.kill(alpha.guard, signal.SIGCONT)
    command.communicate(timeout=PATIENCE)
    answers(alpha, another_worker(alpha, alpha.first))
    assert_one_deputy(alpha, alpha.guard)


def test_a_guard_that_is_killed_after_a_crash_of_its_worker_is_succeeded(alpha):
    """In the pause after five crashes there is no worker for seconds."""
    worker = alpha.first
    for _ in range(4):
        os.kill(worker, signal.SIGKILL)
        worker = another_worker(alpha, worker)
    os.kill(worker, signal.SIGKILL)
    until(lambda: "restarting the worker in 5 s" in alpha.log, "the guard says so")
    await_log([alpha.guard])
    alpha.process.kill()
    assert_carries_on(alpha, None)


def test_a_new_guard_that_is_killed_as_the_old_worker_dies_is_succeeded(cluster):
    """A dead process that is traced stays until its tracer has seen it. So does the guard's wait
    for it, if a thread other than the first is traced."""
    owner, _ = owner_of(cluster.start())
    worker, app = owner.worker, owner.status()["resources"][0]["pid"]
    freeze(worker)  # or it would start the next guard itself
    owner.end(signal.SIGKILL)
    thread = max(map(int, os.listdir(f"/proc/{worker}/task")))
    seize, every_child = 0x4206, 0x40000000
    if ctypes.CDLL(None).ptrace(seize, thread, 0, 0) != 0:
        owner.start()
        pytest.skip("this user may not trace the worker")
    try:
        owner.start()
        until(lambda: state(worker) == "Z", "the new guard kills the old worker")
        owner.process.kill()
    finally:
        os.kill(worker, signal.SIGKILL)
        while os.WIFSTOPPED(os.waitpid(thread, every_child)[1]):
            pass
    assert_carries_on(owner, app)


def test_a_reload_survives_the_death_of_the_deputy(alpha):
    with between_the_workers_of_a_reload(alpha) as command:
        (first,) = until(lambda: deputies(alpha), "there is a deputy")
        os.kill(first, signal.SIGKILL)
    command.communicate(timeout=PATIENCE)
    answers(alpha, another_worker(alpha, alpha.first))
    assert alpha.end() == DONE
    until(lambda: not deputies(alpha), "no deputy is left")


def test_a_deputy_that_is_killed_is_replaced(alpha):
    first = alpha.deputy
    os.kill(first, signal.SIGKILL)
    until(lambda: alpha.deputy != first, "there is another deputy")


def test_a_reload_replaces_the_deputy_with_one_of_the_new_program(alpha):
    first = alpha.deputy
    begin_reload(alpha).communicate(timeout=PATIENCE)
    until(lambda: not runs(first), "the old deputy is dismissed")
    assert_one_deputy(alpha, alpha.guard)


def test_cleanup_after_a_kill_of_the_guard_starts_no_daemon(alpha):
    deputy = alpha.deputy
    freeze(alpha.first)  # or it would start the next guard itself
    alpha.end(signal.SIGKILL)
    assert alpha.command("cleanup", *alpha.options()).returncode == DONE
    until(lambda: not runs(deputy), "the deputy exits")
    assert "starting a new guard" not in alpha.log

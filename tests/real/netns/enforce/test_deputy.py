# SPDX-License-Identifier: Apache-2.0
"""One command kills or suspends both the guard and the worker, on a host without a watchdog or a
service manager. Nothing runs twice."""

import contextlib
import os
import signal

import pytest

from lab import Role, boottime
from lab.daemon import read
from real.netns.enforce.test_forced_release import PATIENCE
from real.netns.enforce.test_slow_stop import VIP, ledger_of, wait_alone_on_beta

APP = {"type": "process", "command": "/bin/sleep 1000"}


def pkill(member, number):
    """Does what `pkill failoverd` does on that host."""
    daemon = member.daemon
    daemon.is_expected_to_end = daemon.program.is_expected_to_end = True
    daemon.deaths_caused = daemon.guard_deaths_caused = 1
    pids = [pid for pid in member.host.pids() if b"failoverd" in read(f"/proc/{pid}/comm")]
    assert set(daemon.wait_both()) <= set(pids)
    for each in signal.SIGSTOP, number:
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):  # a short-lived child
                os.kill(pid, each)
    return pids


def apps(cluster, name):
    pids = cluster.members[name].host.pids()
    return [pid for pid in pids if read(f"/proc/{pid}/cmdline") == b"/bin/sleep\x001000\0"]


@pytest.mark.parametrize("timing", [pytest.param("lan", marks=pytest.mark.ci), "fast"])
def test_the_process_of_a_suspended_daemon_ends_before_the_takeover(make, timing):
    """Fault 3: guard and worker are frozen."""
    cluster = make(timing=timing, roles=[Role("web", VIP, resources={"app": APP})]).boot()
    alpha = cluster.members["alpha"]
    pids = pkill(alpha, signal.SIGSTOP)
    try:
        cluster.wait_for(lambda: apps(cluster, "beta"), "the process runs on beta", PATIENCE)
        assert not apps(cluster, "alpha")
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)
    cluster.settle()


def test_a_killed_daemon_is_replaced_and_keeps_its_role(make):
    """Fault 2: guard and worker are killed."""
    cluster = make(timing="lan", roles=[Role("web", VIP, resources={"app": APP})]).boot()
    alpha, app, since = cluster.members["alpha"], apps(cluster, "alpha"), boottime()
    alpha.daemon.wait_both(other_than=pkill(alpha, signal.SIGKILL))
    cluster.pass_time(2 * cluster.promise)
    assert (apps(cluster, "alpha"), apps(cluster, "beta")) == (app, [])
    cluster.assert_uninterrupted("web", since)


@pytest.mark.parametrize("number", [signal.SIGSTOP, signal.SIGKILL], ids=lambda each: each.name)
def test_a_script_is_stopped_before_the_takeover(make, tmp_path, number):
    """Faults 2 and 3: guard and worker are killed or frozen in a partition."""
    ledger = ledger_of(make, tmp_path, "2s")
    alpha = ledger.cluster.members["alpha"]
    ledger.cluster.isolate("alpha")
    pkill(alpha, number)
    wait_alone_on_beta(ledger)
    assert alpha.host.is_on()


def test_a_signal_to_the_process_group_of_the_guard_misses_the_deputy(make):
    """Ctrl+Z in a terminal is such a signal."""
    daemon = make(roles=[Role("web", VIP)]).boot().members["alpha"].daemon
    assert os.getpgid(daemon.deputy) != os.getpgid(daemon.guard) == os.getpgid(daemon.worker)


def test_a_daemon_that_is_killed_in_its_shutdown_stays_down(make, tmp_path):
    ledger = ledger_of(make, tmp_path, "10s")
    alpha = ledger.cluster.members["alpha"]
    ledger.takes("alpha", 2)
    os.kill(alpha.daemon.guard, signal.SIGTERM)
    ledger.cluster.wait_log("alpha", "releasing")
    pkill(alpha, signal.SIGKILL)
    wait_alone_on_beta(ledger)
    ledger.cluster.wait_for(lambda: not alpha.daemon.is_running(), "the daemon ends", PATIENCE)

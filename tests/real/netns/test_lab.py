# SPDX-License-Identifier: Apache-2.0
"""The lab itself: what must never happen is noticed when it is planted."""

import os
import re
import signal
import sys
from pathlib import Path

import pytest

from lab import Role, boottime, paths
from lab.observe import RESPONDER_PORT

VIP = "10.77.0.100/24"


def test_a_second_owner_is_noticed_by_client_and_watcher(make):
    for vip in (VIP, "fd77::64/64"):
        # Without the packet gate, which would keep the second one silent.
        cluster = make(roles=[Role("web", vip)], settings={"gate": "off"}).boot()
        cluster.is_sabotaged = True
        assert cluster.violations() == []
        cluster.members["beta"].host.ip(f"addr add {vip} dev eth0 nodad")
        cluster.wait_for(
            lambda: any("both answer" in v for v in cluster.violations()), "the client notices"
        )
        cluster.wait_for(
            lambda: any("stood on" in v for v in cluster.violations()), "the watcher notices"
        )


@pytest.mark.ci
def test_a_machine_can_reset_only_itself(make):
    host = make(roles=[]).members["alpha"].host
    files = "/proc/sysrq-trigger /dev/watchdog*"
    _, devices = host.run(["sh", "-c", f"stat -c %t:%T /dev/null {files} 2>/dev/null"])
    assert len(set(devices.split())) == 1
    assert os.readlink(f"/proc/{host.pid}/ns/pid") != os.readlink("/proc/self/ns/pid")


def test_a_guard_and_a_worker_that_end_by_themselves_are_noticed(make):
    for kind in ("guard", "worker"):
        cluster = make(roles=[Role("web", VIP)]).boot()
        cluster.is_sabotaged = True
        os.kill(getattr(cluster.members["w1"].daemon, kind), signal.SIGABRT)
        cluster.wait_for(
            lambda: any(f"a {kind} of w1 ended by itself" in v for v in cluster.violations()),
            "the end is noticed",
        )


def test_a_worker_that_starts_while_the_daemon_is_being_stopped_is_stopped_too(make, monkeypatch):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    daemon = cluster.members["w1"].daemon
    guard, worker = daemon.wait_both()
    outdated, pids = [[guard]], daemon.host.pids
    monkeypatch.setattr(daemon.host, "pids", lambda: outdated.pop() if outdated else pids())
    daemon.stop_both()
    monkeypatch.undo()
    cluster.wait_for(lambda: ") T " in Path(f"/proc/{worker}/stat").read_text(), "it is stopped")
    daemon.cont_both()


def test_a_program_that_ends_while_it_is_being_stopped_gives_its_exit_code(make, monkeypatch):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    program = cluster.members["w1"].host.start("sleeper", ["sleep", "infinity"])
    program.stop(signal.SIGKILL)
    outdated = [True]
    monkeypatch.setattr(program, "is_running", lambda: outdated and outdated.pop())
    assert program.stop() == 128 + signal.SIGKILL


def test_a_silence_is_measured(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    prober = cluster.probe("web")
    client = cluster.client
    start = boottime()
    cluster.switch.unplug(client.name)
    cluster.pass_time(0.35)
    cluster.switch.plug(client.name)
    end = boottime()

    # A busy machine has short ones of its own.
    def longest():
        return max((outage["ms"] for outage in prober.outages(start)), default=0)

    cluster.wait_for(lambda: longest() >= 300, "the silence is told")
    assert longest() <= (end - start) * 1000 + 50


def test_lost_queries_are_counted_and_late_ones_are_not(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    prober, start = cluster.probe("web"), boottime()
    prober.program.kill(signal.SIGSTOP)
    cluster.pass_time(0.1)
    prober.program.kill(signal.SIGCONT)
    cluster.wait_for(lambda: any(o["ms"] >= 50 for o in prober.outages(start)), "an outage")
    assert prober.losses(start) == []
    cluster.inside(
        "alpha",
        [
            "nft",
            "add table inet t; "
            "add chain inet t c { type filter hook input priority 0; }; "
            f"add rule inet t c udp dport {RESPONDER_PORT} "
            "numgen inc mod 1000000 0 drop",
        ],
    )
    cluster.wait_for(lambda: prober.losses(start), "the loss is told")
    assert [loss["count"] for loss in prober.losses(start)] == [1]


@pytest.mark.ci
def test_the_demo_installs_every_module_that_it_imports():
    """The tests install more, so nothing else would notice."""
    files = [
        file
        for directory in ("tests", "tests/lab", "scripts/lib", "scripts/benchmarks")
        for file in (paths.ROOT / directory).glob("*.py")
    ]
    imported = {
        name
        for file in files
        for name in re.findall(r"^(?:import|from(?= \S+ import)) (\w+)", file.read_text(), re.M)
    }
    own = {"lab", "real", *(file.stem for file in files)}
    of_tests_only = {"pytest", "_pytest"}
    installed = re.search(
        r"packages_lab=\((.*?)\)", (paths.ROOT / "scripts/lib/prepare.sh").read_text(), re.S
    )[1].split()
    foreign = imported - own - of_tests_only - sys.stdlib_module_names
    assert {f"python3-{name}" for name in foreign} <= set(installed)

# SPDX-License-Identifier: Apache-2.0
"""What only a stop ends on Windows, IIS and a service that shares its process, never runs on two
nodes. The other node has Linux and lacks these services, so it only acquires the role. A reboot
under wine ends at most the programs of that wine."""

import contextlib
import os
import shutil
import signal

import pytest

from lab import Cluster, Lab, Role, boottime
from lab.daemon import read
from real.mixed.windows import ACTOR, PROGRAM, WindowsNodes

PATIENCE = 180
STOP_S = 25
FILES = "config", "key", "state-dir", "run-dir"
UNITS = {"pool": "iis-pool:Shop", "shared": "shared"}
ACCEPT = "or set accept_overlap = yes"


class Pair(WindowsNodes, Cluster):
    with_windows = ("alpha",)

    def __init__(self, lab, names, **keys):
        resources = {
            name: {
                "type": "service",
                "unit": UNITS[name],
                "unit.beta": f"absent-{name}.service",
                "stop_timeout": f"{STOP_S}s",
                **keys,
            }
            for name in names
        }
        roles = [Role("app", resources=resources)]
        super().__init__(lab, timing="wan", roles=roles, settings={"accept_overlap": None})
        self.alpha, self.machine = self.members["alpha"], self._machines["alpha"]
        self.drive = self.alpha.directory / "windows/drive_c"
        self.pool, self.data = self.drive / "iis/apppool.Shop", self.drive / "ProgramData/failoverd"
        programs = self.drive / "windows/system32/inetsrv"
        for directory in programs, self.pool.parent, self.data:
            directory.mkdir()
        shutil.copy(ACTOR.with_name("appcmd.exe"), programs)
        self.pool.write_text("Stopped false")
        self.machine.boot(self.alpha.host)
        self.type(
            "sc", "create", "shared", "type=", "share", "binPath=", f"Z:{ACTOR} service shared"
        )
        words = [w if str(w).startswith("--") else f"Z:{w}" for w in self.alpha.options(*FILES)]
        line = " ".join([f"Z:{PROGRAM}", "run", *words])
        self.type("sc", "create", "failoverd", "displayname=", "failoverd", "binPath=", line)
        self.start("beta", "w1")

    def type(self, *words):
        return self.alpha.host.run(self.machine.command(*words))[1]

    def failoverd(self, *words):
        return self.type(PROGRAM, *words, *self.alpha.options(*FILES))

    def log(self, name):
        of_service = read(self.data / "failoverd.log").decode() if name == "alpha" else ""
        return of_service + super().log(name)

    def wait_said(self, text):
        self.wait_for(lambda: text in self.log("alpha"), f"alpha says {text}", PATIENCE)

    def up(self):
        self.type("sc", "start", "failoverd")
        self.wait_up("app", "alpha", PATIENCE)

    def running(self):
        return ["beta", "w1"]

    def copies(self):
        states = {"pool": self.pool.read_text(), "shared": self.type("sc", "query", "shared")}
        return {name for name, state in states.items() if "stopped" not in state.lower()}

    def kill_service(self):
        """All processes of the daemon at once, as taskkill /f /im does."""
        pids = [p for p in self.alpha.host.pids() if b".exe\0run\0" in read(f"/proc/{p}/cmdline")]
        for number in signal.SIGSTOP, signal.SIGKILL:
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, number)

    def is_taken_over(self, since):
        return bool(self.members["beta"].daemon.said("app: acquired", since))


@pytest.fixture
def make():
    with Lab() as lab:
        yield lambda *names, **keys: Pair(lab, names, **keys)
        print(lab.clusters[0].log("alpha"))


def expect_refusal(pair, name, remedy):
    """No other node can run the role."""
    told = f"{UNITS[name]} would outlive a dead daemon: {remedy}, {ACCEPT}"
    pair.wait_said(told)
    assert pair.copies() == set()
    assert told in pair.failoverd("check")


def test_a_daemon_in_a_console_refuses_a_service_that_shares_its_process(make):
    pair = make("shared")
    pair.start_daemon("alpha")
    expect_refusal(pair, "shared", "run the daemon as a service")


def test_a_service_without_its_recovery_action_refuses_a_pool(make):
    pair = make("pool")
    (pair.drive / "lab/no-recovery").touch()
    pair.type("sc", "start", "failoverd")
    expect_refusal(pair, "pool", "run sc.exe failure failoverd reset= 0 actions= restart/1000")


def test_the_line_of_the_refusal_accepts_the_risk(make):
    pair = make("pool", accept_overlap="yes")
    pair.start_daemon("alpha")
    pair.wait_up("app", "alpha", PATIENCE)


def test_the_restarted_daemon_stops_them_within_the_release_of_the_role(make):
    pair = make("pool", "shared")
    pair.up()
    assert "MISSING" not in (said := pair.failoverd("check")), said
    since = boottime()
    pair.isolate("alpha")
    pair.kill_service()
    assert pair.copies() == {"pool", "shared"}
    pair.start_daemon("alpha")  # as the recovery action does
    pair.wait_for(lambda: not pair.copies(), "both are stopped", PATIENCE)
    assert not pair.is_taken_over(since)
    pair.wait_for(lambda: pair.is_taken_over(since), "beta acquires the role", PATIENCE)
    assert boottime() - since > STOP_S
    assert "rebooting" not in pair.log("alpha")


@pytest.mark.parametrize("is_killed", [False, True], ids=["alive", "restarted"])
def test_the_host_is_reset_before_the_takeover_if_the_stop_fails(make, is_killed):
    pair = make("pool")
    pair.up()
    (pair.drive / "iis/stuck").touch()
    since = boottime()
    pair.isolate("alpha")
    if is_killed:
        pair.kill_service()
        pair.start_daemon("alpha")
        pair.alpha.daemon.is_expected_to_end = True
    reason = pair.alpha.directory / "state/last-escalation"
    pair.wait_for(lambda: b"resource pool" in read(reason), "alpha reboots", PATIENCE)
    assert boottime() - since > STOP_S and not pair.is_taken_over(since)


def test_other_users_cannot_bind_the_port_until_the_service_is_uninstalled(make):
    def filters():
        return {read(path).decode() for path in pair.drive.glob("lab/filter-*")}

    pair = make("pool", accept_overlap="yes")
    pair.up()
    pair.type(PROGRAM, "service", "stop")
    port = "0c1ba1af=7360 3971ef2b=17"
    users = "af043a0a=D:(A;;CC;;;SY)(A;;CC;;;BA)"
    assert {line.partition("(A;;CC;;;S-1-5-80-")[0] for line in filters()} == {
        f"{layer} {rule}"
        for layer in ("1247d66d", "55a650e1")
        for rule in (f"1 block {port}", f"2 permit {port} {users}")
    }
    pair.type(PROGRAM, "service", "uninstall")
    assert not filters() and not list(pair.drive.glob("lab/sublayer-*"))

# SPDX-License-Identifier: Apache-2.0
"""Services of Windows and objects of IIS as the resources of a daemon under wine."""

import os
import re
import shutil
import signal

import pytest

from lab import Cluster, Lab, Role, boottime, claims
from lab.daemon import read
from real.mixed.windows import ACTOR, PROGRAM, WindowsNodes

PATIENCE = 180
SQL = "MSSQL$INST 1"
RESOURCES = {
    "sql": {
        "type": "service",
        "unit": SQL,
        "start_parameters": '-m "two words"',
        "stop_timeout": "10m",
    },
    "pool": {"type": "service", "unit": "iis-pool:Shop"},
    "site": {"type": "service", "unit": "iis-site:Default Web Site"},
}


class Node(WindowsNodes, Cluster):
    """With its services as an installer leaves them. The witnesses show its status."""

    with_windows = ("alpha",)

    def __init__(self, lab, resources):
        super().__init__(
            lab, nodes=1, witnesses=2, timing="wan", roles=[Role("app", resources=resources)]
        )
        self.alpha = self.members["alpha"]
        self.drive = self.alpha.directory / "windows/drive_c"
        self.pool = self.drive / "iis/apppool.Shop"
        self.site = self.drive / "iis/site.Default Web Site"
        programs = self.drive / "windows/system32/inetsrv"
        for directory in programs, self.site.parent:
            directory.mkdir()
        shutil.copy(ACTOR.with_name("appcmd.exe"), programs)
        for file in self.pool, self.site:
            file.write_text("Stopped true")
        self._machines["alpha"].boot(self.alpha.host)
        for name, more in (SQL, []), ("Agent", ["depend=", SQL]):
            self.type(
                "sc", "create", name, "start=", "auto", *more, "binPath=", f"Z:{ACTOR} service"
            )

    def type(self, *words):
        return self.alpha.host.run(self._machines["alpha"].command(*words))[1]

    def failoverd(self, *words):
        return self.type(
            PROGRAM, *words, *self.alpha.options("config", "key", "state-dir", "run-dir")
        )

    def up(self):
        self.start("w1", "w2")
        self.start_daemon("alpha")
        self.wait_up("app", timeout=PATIENCE)

    def iis(self):
        return {" ".join(file.read_text().split()) for file in (self.pool, self.site)}

    def wait_shown(self, pattern, *words):
        def shown():
            return self.command("w1", "status", *words)[1]

        self.wait_for(
            lambda: re.search(pattern, shown()), lambda: f"{pattern} in {shown()}", PATIENCE
        )


@pytest.fixture
def node(request):
    with Lab() as lab:
        made = Node(lab, getattr(request, "param", RESOURCES))
        yield made
        print(made.log("alpha"))
        assert claims.unfounded(request.node, [made]) == []


def test_one_command_fixes_what_check_finds(node):
    before = node.failoverd("check")
    assert (
        f"{SQL} is also started by Windows (start type, start type of its dependant Agent), "
        "even on nodes without the role: failoverd service fix"
    ) in before
    assert "iis-pool:Shop is also started by IIS" in before
    assert "Agent: start type changed from Automatic to Manual" in node.failoverd("service", "fix")
    after = node.failoverd("check")
    assert after.count("only the daemon starts") == 3, after
    assert "would outlive" not in after  # the role has no other node
    assert node.iis() == {"Stopped false"}


@pytest.mark.keys(resource="start_parameters")
def test_an_end_with_code_0_is_shown_and_is_a_failure_within_seconds(node):
    node.up()
    assert (node.drive / "parameters").read_text() == "[-m][two words]"
    assert node.iis() == {"Started false"}
    since = boottime()
    node.type("sc", "stop", SQL)
    node.wait_shown(r"stopped by hand, restart in [0-3] s", "app")
    node.wait_log("alpha", f"{SQL} is being stopped", since)
    node.wait_for(lambda: "RUNNING" in node.type("sc", "query", SQL), "it runs again", 40)


def restart_in_maintenance(node):
    node.up()
    node.must("alpha", "maintenance", "app")
    node.type("sc", "stop", SQL)
    node.wait_shown(r"sql +service +failed", "app")
    node.type("sc", "start", SQL)
    node.wait_shown(r"sql +service +up", "app")


def test_a_failure_that_was_repaired_in_maintenance_is_not_shown_afterwards(node):
    restart_in_maintenance(node)
    node.must("alpha", "maintenance", "app", "--end")
    node.wait_log("alpha", "the maintenance is over")
    assert re.search(r"sql +service +up +- +0\s+pool", node.command("alpha", "status", "app")[1])


def test_a_service_started_by_hand_in_maintenance_ends_with_the_daemon(node):
    def runs():
        return any(
            read(f"/proc/{pid}/cmdline").split(b"\0")[1:2] == [b"service"]
            for pid in node.alpha.host.pids()
        )

    restart_in_maintenance(node)
    assert runs()
    node.alpha.daemon.kill_both()
    node.wait_for(lambda: not runs(), "the service has ended")


def test_the_next_daemon_says_that_services_ended_with_the_last(node):
    node.up()
    node.alpha.daemon.kill_both()
    node.start_daemon("alpha")
    node.wait_log("alpha", "joined as", timeout=PATIENCE)
    log = node.alpha.daemon.text()
    assert "Windows has terminated that daemon's processes" in log
    assert "sql: adopted from the previous daemon; last seen up" in log


def test_what_starts_without_its_role_is_stopped_and_shown(node):
    node.up()
    node.must("w1", "stop", "app")
    node.wait_log("alpha", "app: released", timeout=PATIENCE)
    assert node.iis() == {"Stopped false"}
    node.pool.write_text("Started true")
    node.type(ACTOR, "force", SQL)
    for resource in "sql", "pool":
        node.wait_log(
            "alpha",
            f"{resource}: ran on alpha, which did not own its role: stopped",
            timeout=PATIENCE,
        )
    node.wait_shown("ran on alpha")
    assert node.iis() == {"Stopped false"} and "STOPPED" in node.type("sc", "query", SQL)


def test_a_site_whose_state_is_unknown_does_not_count_as_stopped(node):
    node.up()
    node.site.write_text("Unknown false")
    node.wait_log("alpha", "site: may still run here", timeout=PATIENCE)


def test_iis_is_stopped_although_the_worker_hangs(node):
    node.up()
    _, worker = node.alpha.daemon.wait_both()
    for name in "w1", "w2":
        node.power_off(name)
    os.kill(worker, signal.SIGSTOP)
    node.wait_for(lambda: node.iis() == {"Stopped false"}, "IIS is stopped", PATIENCE)
    assert not re.search(r"(pool|site): service killed", node.log("alpha"))


def test_the_deputy_has_services_stopped_although_guard_and_worker_hang(node):
    node.up()
    frozen = node.alpha.daemon.wait_both()
    node.alpha.daemon.is_expected_to_end = node.alpha.daemon.program.is_expected_to_end = True
    for name in "w1", "w2":
        node.power_off(name)
    for pid in frozen:
        os.kill(pid, signal.SIGSTOP)
    node.wait_log("alpha", "resource sql: service killed", timeout=PATIENCE)
    node.wait_for(lambda: node.iis() == {"Stopped false"}, "IIS is stopped", PATIENCE)


@pytest.mark.parametrize(
    "node", [{**RESOURCES, "sql": {**RESOURCES["sql"], "everywhere": "yes"}}], indirect=True
)
def test_a_service_that_runs_everywhere_outlasts_a_worker_and_a_lease_but_not_a_stop(node):
    assert f"{SQL} may run on every node" in node.failoverd("check")
    assert "Automatic" not in node.failoverd("service", "fix")
    node.up()
    (node.drive / "parameters").unlink()  # each start writes it
    since = boottime()
    node.alpha.daemon.kill_worker()
    node.wait_log("alpha", "sql: adopted", since, timeout=PATIENCE)
    node.isolate("alpha")
    node.wait_log("alpha", "app: released", since, timeout=PATIENCE)
    assert "RUNNING" in node.type("sc", "query", SQL) and node.iis() == {"Stopped false"}
    node.heal()
    node.wait_for(lambda: node.iis() == {"Started false"}, "the role is back", PATIENCE)
    node.wait_up("app", timeout=PATIENCE)
    assert not (node.drive / "parameters").exists()
    node.must("w1", "stop", "app")
    node.wait_for(lambda: "STOPPED" in node.type("sc", "query", SQL), "it is stopped", PATIENCE)

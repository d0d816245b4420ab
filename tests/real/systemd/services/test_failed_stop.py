# SPDX-License-Identifier: Apache-2.0
"""Units whose work lives outside their control group, as that of containers and guests does: only
their ExecStop= ends it, and one that failed or was killed means that it may still run."""

import shutil
import signal
import time

import pytest

from real.systemd.conftest import open_lab
from lab import Role, paths
from real.systemd.nodes import PATIENCE, UNIT, Beacons, UnitCluster, make_base

WORK = """#!/bin/sh
case $1 in
start)
    systemctl -q is-active "$2-work" ||
        systemd-run -q --collect --unit="$2-work" /usr/local/bin/beacon "/srv/beacon/$2"
    while test -e "/run/slow-$2"; do sleep 0.1; done ;;
reload)
    while test -e "/run/slow-$2"; do sleep 0.1; done ;;
stop)
    sleep 2
    test -e "/run/stuck-$2" && exit 1
    while test -e "/run/hangs-$2"; do sleep 0.1; done
    systemctl stop "$2-work" || true ;;
esac
"""
STOP = "ExecStop=/usr/local/bin/work stop %N\nTimeoutStopSec=8\n"
UNITS = {
    "guest": "Type=oneshot\nRemainAfterExit=yes\nEnvironmentFile=/etc/guest.conf\n"
    "ExecStart=/usr/local/bin/work start %N\n" + STOP,
    # Its main process only waits for the work, like `docker run`.
    "client": "ExecStartPre=/usr/local/bin/work start %N\nExecStart=/bin/sleep infinity\n"
    "ExecReload=/usr/local/bin/work reload %N\n" + STOP,
}
#: The start of this unit leaves nothing that the daemon could watch.
PROBES = {"guest": {"probe": "exec /bin/true"}}


class Guests(Beacons, UnitCluster):
    def equip(self):
        for name in self.nodes:
            upper = self.upper(name)
            for directory in ("etc/systemd/system", "usr/local/bin", "srv/beacon"):
                (upper / directory).mkdir(parents=True, exist_ok=True)
            shutil.copy(paths.tool("beacon"), upper / "usr/local/bin")
            (upper / "usr/local/bin/work").write_text(WORK)
            (upper / "usr/local/bin/work").chmod(0o755)
            (upper / "etc/guest.conf").touch()
            for unit, text in UNITS.items():
                (upper / f"etc/systemd/system/{unit}.service").write_text("[Service]\n" + text)

    def type(self, name, line):
        return self.containers[name].must("sh", "-c", line, timeout=PATIENCE)

    def where(self, unit):
        return [
            name
            for name in self.nodes
            if self.containers[name].run("systemctl", "-q", "is-active", f"{unit}-work")[0] == 0
        ]

    def is_well(self):
        return all(self.command(member, "status")[0] == 0 for member in self.members) and all(
            self.where(unit) == [self.owner(unit)] for unit in UNITS
        )

    def wait_well(self):
        self.wait_for(self.is_well, "all is well", PATIENCE)

    def reports(self, member, role):
        code, out, _ = self.command(member, "status")
        return (
            code == 3
            and f"{role} may still run on alpha" in out
            and f"`failoverd clear {role} alpha`" in out
        )

    def wait_reported(self, role, *members):
        for member in members or self.members:
            self.wait_for(lambda m=member: self.reports(m, role), f"{member} reports it", 30)

    def wait_blocked(self, role):
        """Every member reports it, and no other node starts it."""
        self.wait_reported(role)
        assert self.holds_for(2 * self.promise, lambda: self.where(role) == ["alpha"]), (
            f"{role} runs on {self.where(role)}"
        )
        assert all(self.reports(member, role) for member in self.members)

    def stop_by_hand(self, role):
        self.type("alpha", f"rm -f /run/stuck-{role}; systemctl stop {role}-work")
        self.must("beta", "clear", role, "alpha")
        self.wait_well()


@pytest.fixture(scope="module")
def shared_guests(product):
    with open_lab() as lab:
        cluster = Guests(
            lab,
            make_base(),
            product,
            timing="lan",
            roles=[
                Role(
                    unit,
                    resources={
                        f"{unit}-unit": {
                            "type": "service",
                            "unit": unit,
                            "restart_grace": "1s",
                            **PROBES.get(unit, {}),
                        }
                    },
                )
                for unit in UNITS
            ],
        )
        cluster.equip()
        yield cluster.boot()


@pytest.fixture
def guests(shared_guests):
    """Both roles are on alpha, whatever the test before has left."""
    cluster = shared_guests
    for name in cluster.nodes:
        cluster.type(name, f"rm -f /run/stuck-* /run/hangs-* /run/slow-*; systemctl start {UNIT}")
    for unit in UNITS:
        if cluster.owner(unit) != "alpha" and "alpha" in cluster.where(unit):
            cluster.systemctl("alpha", "stop", f"{unit}-work")
        for name in cluster.nodes:
            cluster.command("beta", "clear", unit, name)
        cluster.bring(unit, "alpha")
    cluster.wait_well()
    return cluster


def lose_lease(cluster):
    cluster.isolate("alpha")
    try:
        for unit in UNITS:
            cluster.wait_up(unit, "beta", seen_by="beta", timeout=PATIENCE)
    finally:
        cluster.heal()


@pytest.mark.ci
def test_a_slow_stop_command_is_not_killed_when_the_lease_ends(guests):
    lose_lease(guests)
    guests.wait_for(
        lambda: all(guests.where(unit) == ["beta"] for unit in UNITS),
        "the work has ended on alpha",
        30,
    )
    guests.wait_well()


def test_the_guard_does_not_kill_the_stop_command_of_a_worker_that_hangs(guests):
    for unit in UNITS:
        guests.must("beta", "move", unit, "beta")
    guests.wait_for(
        lambda: (
            guests.systemctl("alpha", "show", "-P", "SubState", *UNITS).split() == ["stop", "stop"]
        ),
        "the stop commands run",
    )
    guests.type("alpha", "touch /run/hangs-guest /run/hangs-client")
    earlier = len(guests.log("alpha"))
    guests.signal("alpha", signal.SIGSTOP, guests.worker("alpha"))
    guests.wait_for(
        lambda: all(f"{unit}: still up here" in guests.log("alpha")[earlier:] for unit in UNITS),
        "lease and release are over",
    )
    assert guests.systemctl("alpha", "show", "-P", "SubState", *UNITS).split() == ["stop", "stop"]
    guests.type("alpha", "rm /run/hangs-*")
    # The move has ended with the lease, so alpha may be first if its stop ends within the promise.
    for unit in UNITS:
        guests.wait_up(unit, seen_by="beta", timeout=PATIENCE)
    guests.wait_well()


@pytest.mark.parametrize("unit", [pytest.param("guest", marks=pytest.mark.ci), "client"])
def test_a_failing_stop_command_keeps_a_move_from_going_on_until_it_is_cleared(guests, unit):
    guests.type("alpha", f"touch /run/stuck-{unit}")
    guests.must("beta", "move", unit, "beta")
    guests.wait_blocked(unit)
    guests.stop_by_hand(unit)
    assert guests.owner(unit) == "beta"


def test_a_failed_stop_is_remembered_until_a_stop_succeeds(guests):
    """By a new worker and a new daemon, and although systemd has forgotten it."""
    guests.type("alpha", "touch /run/stuck-guest")
    guests.must("beta", "move", "guest", "beta")
    guests.wait_reported("guest")
    guests.type("alpha", "systemctl reset-failed; systemctl daemon-reload")
    for with_guard in (False, True):
        old = guests.worker("alpha")
        guests.signal("alpha", signal.SIGKILL, old, *[guests.guard("alpha")] * with_guard)
        guests.wait_for(lambda o=old: guests.worker("alpha") not in (0, o), "a new worker")
        guests.wait_reported("guest")
        assert guests.holds_for(3, lambda: guests.reports("alpha", "guest"))
    guests.type("alpha", "rm /run/stuck-guest; systemctl start guest")
    guests.wait_well()
    assert guests.owner("guest") == "beta"


def test_a_stop_command_that_systemd_kills_may_have_left_its_work(guests):
    guests.type("alpha", "touch /run/hangs-guest /run/hangs-client")
    for unit in UNITS:
        guests.must("beta", "move", unit, "beta")
    for unit in UNITS:
        guests.wait_blocked(unit)
    assert "the unit's ExecStop= was killed" in guests.command("alpha", "status", "guest")[1]
    guests.systemctl("alpha", "stop", "client-work")
    guests.must("beta", "clear", "client", "alpha")
    guests.stop_by_hand("guest")


def test_a_stop_command_that_fails_when_the_lease_ends_is_reported(guests):
    guests.type("alpha", "touch /run/stuck-guest")
    lose_lease(guests)
    guests.wait_for(
        lambda: "failed" in guests.type("alpha", "systemctl show -P SubState guest"),
        "the stop has failed",
    )
    guests.wait_reported("guest")
    assert guests.holds_for(3, lambda: guests.reports("w1", "guest"))
    guests.stop_by_hand("guest")


def test_a_stop_command_that_fails_by_hand_is_reported(guests):
    """The restart in place cannot get past it."""
    guests.type("alpha", "touch /run/stuck-guest; systemctl stop guest")
    guests.wait_blocked("guest")
    guests.stop_by_hand("guest")


@pytest.mark.parametrize("unit", UNITS)
def test_a_stop_command_that_fails_by_hand_is_reported_although_the_unit_is_reset(guests, unit):
    guests.must("alpha", "maintenance", unit, "--for", "1m")
    guests.type("alpha", f"touch /run/stuck-{unit}; systemctl stop {unit}; systemctl reset-failed")
    guests.must("beta", "move", unit, "beta")
    guests.wait_blocked(unit)
    guests.stop_by_hand(unit)


def test_a_restart_by_hand_makes_up_for_a_stop_command_that_failed(guests):
    guests.must("alpha", "maintenance", "guest", "--for", "1m")
    guests.type(
        "alpha",
        "touch /run/stuck-guest; systemctl stop guest; rm /run/stuck-guest; systemctl start guest",
    )
    guests.must("beta", "move", "guest", "beta")
    guests.wait_up("guest", "beta", timeout=30)
    guests.wait_well()


@pytest.mark.parametrize("remedy", ["restore", "clear"])
def test_a_unit_that_has_lost_its_file_keeps_a_move_from_going_on(guests, remedy):
    """systemd forgets its ExecStop= with the file."""
    guests.type("alpha", "mv /etc/systemd/system/guest.service /srv; systemctl daemon-reload")
    try:
        guests.must("beta", "move", "guest", "beta")
        guests.wait_blocked("guest")
        if remedy == "clear":
            guests.systemctl("alpha", "stop", "guest-work")
            guests.must("beta", "clear", "guest", "alpha")
            guests.wait_up("guest", "beta", timeout=30)
    finally:
        guests.type("alpha", "mv /srv/guest.service /etc/systemd/system; systemctl daemon-reload")
    guests.wait_up("guest", "beta", timeout=30)
    guests.wait_well()


KILL_MAIN = "systemctl kill --kill-who=main -s KILL client"


@pytest.mark.ci
def test_a_unit_whose_stop_command_is_skipped_may_still_run(guests):
    """Fault 45: systemd calls the unit failed, but its work goes on."""
    guests.type("alpha", f"touch /run/stuck-client; {KILL_MAIN}")
    guests.wait_blocked("client")
    # The daemon stops it properly.
    guests.type("alpha", "rm /run/stuck-client; systemctl start client")
    guests.wait_well()


def test_a_skipped_stop_command_is_noticed_although_the_unit_is_reset_first(guests):
    """Fault 45: the daemon never sees the unit in the failed state."""

    def watchers():
        return guests.containers["alpha"].run("pgrep", "-f", "unit watch client")[1].split()

    order = ("systemctl", "-q", "is-active", "failoverd-order@client.service.target")
    guests.wait_for(lambda: guests.containers["alpha"].run(*order)[0] == 0, "the unit is watched")
    blind = guests.wait_for(watchers, "a process watches the unit")
    guests.signal("alpha", signal.SIGSTOP, *blind)
    guests.type(
        "alpha",
        f"touch /run/stuck-client; {KILL_MAIN}; until systemctl -q is-failed client; do :; done;"
        "systemctl reset-failed",
    )
    guests.signal("alpha", signal.SIGKILL, *blind)
    guests.wait_blocked("client")
    guests.stop_by_hand("client")


def test_a_unit_may_still_run_if_one_signal_kills_main_process_and_stop_command(guests):
    guests.type("alpha", "touch /run/hangs-client")
    guests.must("beta", "move", "client", "beta")
    guests.wait_for(
        lambda: guests.systemctl("alpha", "show", "-P", "SubState", "client").strip() == "stop",
        "the stop command runs",
    )
    guests.systemctl("alpha", "kill", "-s", "KILL", "client")
    guests.wait_blocked("client")
    guests.stop_by_hand("client")


def test_a_unit_with_processes_that_has_lost_its_file_keeps_a_move_from_going_on(guests):
    guests.type("alpha", "mv /etc/systemd/system/client.service /srv; systemctl daemon-reload")
    try:
        guests.must("beta", "move", "client", "beta")
        guests.wait_blocked("client")
    finally:
        guests.type("alpha", "mv /srv/client.service /etc/systemd/system; systemctl daemon-reload")
    guests.wait_up("client", "beta", timeout=PATIENCE)
    guests.wait_well()


@pytest.mark.parametrize("hung", ["worker", "worker guard"])
def test_the_stop_command_runs_although_the_daemon_hangs(guests, hung):
    """Fault 45: the other role leaves first, or the worker would be replaced for its sake."""
    guests.bring("guest", "beta")
    guests.signal("alpha", signal.SIGSTOP, *(getattr(guests, who)("alpha") for who in hung.split()))
    guests.wait_up("client", "beta", seen_by="beta", timeout=PATIENCE)
    guests.wait_for(lambda: guests.where("client") == ["beta"], "the work ends on alpha", 60)
    guests.wait_well()


def test_a_frozen_unit_is_not_up_and_is_thawed_for_its_stop_command(guests):
    """Fault 44: systemd calls a frozen unit active, and may refuse to stop it."""
    guests.must("alpha", "maintenance", "client", "--for", "1m")
    guests.systemctl("alpha", "freeze", "client")
    guests.wait_for(lambda: guests.command("alpha", "am-i", "client")[0] == 1, "it is not up")
    assert "the systemd unit is frozen" in guests.command("alpha", "status", "client")[1]
    guests.must("beta", "move", "client", "beta")
    guests.wait_for(lambda: guests.where("client") == ["beta"], "its work has moved", 30)
    guests.wait_well()


def test_a_unit_whose_main_process_is_stopped_counts_as_paused_by_hand(guests):
    """systemd calls it active."""
    guests.must("alpha", "maintenance", "client", "--for", "1m")
    guests.systemctl("alpha", "kill", "--kill-whom=main", "--signal=STOP", "client")
    guests.wait_for(lambda: guests.command("alpha", "am-i", "client")[0] == 1, "it is not up")
    assert "paused" in guests.command("alpha", "status", "client")[1]
    guests.must("beta", "move", "client", "beta")
    guests.wait_for(lambda: guests.where("client") == ["beta"], "its work has moved", 30)
    guests.wait_well()


@pytest.mark.parametrize("line", ["ExecStopPost=/usr/local/bin/work stop client", "Restart=always"])
def test_a_crash_needs_no_operator_if_the_stop_command_can_still_run(guests, line):
    place = "/run/systemd/system/client.service.d"
    guests.type(
        "alpha",
        f"mkdir -p {place}; printf '[Service]\\n{line}\\n' "
        f">{place}/post.conf; systemctl daemon-reload",
    )
    work = ("show", "-P", "MainPID", "client-work")
    before = guests.systemctl("alpha", *work)
    try:
        guests.type("alpha", KILL_MAIN)
        guests.wait_for(lambda: guests.systemctl("alpha", *work) != before, "the work has ended")
        guests.wait_well()
    finally:
        guests.type("alpha", f"rm -r {place}; systemctl daemon-reload")


def test_a_unit_is_watched_again_after_a_maintenance(guests):
    guests.must("alpha", "maintenance", "client", "--for", "8s")
    guests.systemctl("alpha", "stop", "client")
    guests.wait_for(lambda: guests.where("client") != [], "it is started again", 60)
    guests.wait_well()


def test_the_failed_stop_of_a_unit_that_an_edit_has_removed_can_be_cleared(guests):
    def deploy(old, new):
        for member in guests.members:
            guests.type(
                member, f"sed -i 's/^unit = {old}$/unit = {new}/' /etc/failoverd/failoverd.ini"
            )
            guests.command(member, "reload", "--force")

    guests.type("alpha", "touch /run/stuck-guest")
    for name in guests.nodes:
        guests.type(name, "cd /etc/systemd/system; sed s/%N/guest/ guest.service >guest2.service")
    deploy("guest", "guest2")
    try:
        guests.wait_reported("guest")
        guests.stop_by_hand("guest")
    finally:
        deploy("guest2", "guest")
    guests.wait_for(
        lambda: (
            guests.containers[guests.owner("guest") or "alpha"].run(
                "systemctl", "-q", "is-active", "guest"
            )[0]
            == 0
        ),
        "the old unit is back",
        PATIENCE,
    )
    guests.wait_well()


def test_a_reload_is_finished_before_the_unit_is_stopped(guests):
    """systemd does not run ExecStop= after a reload that it has interrupted."""
    guests.type("alpha", "touch /run/slow-client; systemctl reload --no-block client")
    guests.must("beta", "move", "client", "beta")
    assert guests.holds_for(3, lambda: guests.where("client") == ["alpha"])
    guests.type("alpha", "rm /run/slow-client")
    guests.wait_for(lambda: guests.where("client") == ["beta"], "its work has moved", 30)
    guests.wait_well()


def test_a_start_is_finished_before_it_is_undone(guests):
    """systemd does not run ExecStop= after a start that it has interrupted."""
    guests.type("beta", "touch /run/slow-guest")
    guests.must("beta", "move", "guest", "beta")
    guests.wait_for(lambda: guests.where("guest") == ["beta"], "beta starts it", PATIENCE)
    guests.must("beta", "stop", "guest")
    guests.pass_time(1)
    guests.type("beta", "rm /run/slow-guest")
    guests.wait_for(lambda: guests.where("guest") == [], "its work has ended", 30)
    guests.must("beta", "start", "guest")
    guests.wait_well()


def test_a_unit_that_could_start_nothing_does_not_hold_up_its_role(guests):
    guests.type("beta", "rm /etc/guest.conf")
    try:
        guests.must("beta", "move", "guest", "beta")
        guests.wait_for(lambda: "guest: cannot run here" in guests.log("beta"), "it fails there")
        guests.wait_up("guest", "alpha", timeout=30)
    finally:
        guests.type("beta", "touch /etc/guest.conf")


def test_a_stop_command_that_fails_in_a_shutdown_is_reported_by_the_others(guests):
    guests.type("alpha", "touch /run/stuck-guest")
    guests.systemctl("alpha", "stop", UNIT, timeout=PATIENCE)
    guests.wait_up("guest", "beta", seen_by="beta", timeout=PATIENCE)
    guests.wait_reported("guest", "beta", "w1")
    assert guests.containers["alpha"].run(guests.program, "cleanup")[0] != 0
    guests.systemctl("alpha", "start", UNIT)
    guests.wait_reported("guest")
    guests.stop_by_hand("guest")


def test_a_role_that_is_elsewhere_does_not_prolong_a_shutdown_after_a_failed_stop(guests):
    """The daemon waits 30 s for an operator; twice the time-out of the other role is 60 s."""
    guests.bring("client", "beta")
    guests.type("alpha", "touch /run/stuck-guest")
    began = time.monotonic()
    guests.systemctl("alpha", "stop", UNIT, timeout=PATIENCE)
    took = time.monotonic() - began
    guests.systemctl("alpha", "start", UNIT)
    guests.wait_reported("guest")
    guests.stop_by_hand("guest")
    assert took < 55

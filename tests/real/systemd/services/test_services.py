# SPDX-License-Identifier: Apache-2.0
"""Units of systemd as resources of type `service`.

Each unit runs a beacon, which writes the time every two milliseconds: whatever happens to hosts and
daemons, no two machines ever write at once.
"""

import contextlib
import re
import shutil
import signal
import sys

import pytest

from real.systemd.conftest import open_lab
from lab import NO_GATE, Role, boottime, paths
from real.systemd.nodes import BEACON, PATIENCE, Beacons, UnitCluster, make_base

#: A unit that others stop is back within this time, or has failed.
GRACE = 4
#: Of an ExecStop that does not fit into `release`.
SLOW = 6
#: What a busy machine may add to `release`; together well below SLOW.
BUSY = 2.5
RUN = f"ExecStart={BEACON}\n"
UNITS = {
    "plain": RUN,
    "always": RUN + "Restart=always\nRestartSec=0\n",
    "slow": RUN + f"ExecStop=/bin/sleep {SLOW}\n",
    # What its child writes goes on when systemd takes the unit for down.
    "family": f"KillMode=process\nExecStart=/bin/sh -c '{BEACON} & exec /bin/sleep infinity'\n",
}
#: These run on beta alone.
PICKY = {
    "condition": "ExecCondition=/usr/bin/test ! -e /etc/alpha\n" + RUN,
    "missing": "ExecStart=/opt/beta-only/beacon /srv/beacon/{0}\n",
    "masked": RUN,
}
#: A fence agent whose power switch is the test.
SWITCH = """#!/bin/sh
case $(grep ^action=) in
*=metadata) exit 0 ;;
*=status) test -e /var/tmp/is-off && exit 2; exit 0 ;;
esac
touch /var/tmp/asked
until test -e /var/tmp/is-off; do sleep 0.05; done
"""
LISTENER = """
import os, socket
with socket.socket(type=socket.SOCK_DGRAM) as listener:
    listener.bind(("", 5432))
    os.write(1, b"ready\\n")
    while True:
        os.write(1, listener.recv(65536))
"""


def role_of(name, nodes=("alpha", "beta"), **settings):
    return Role(
        name,
        nodes=nodes,
        **settings,
        resources={
            f"{name}-unit": {
                "type": "service",
                "unit": f"{name}.service",
                "restart_grace": f"{GRACE}s",
                "stop_timeout": f"{SLOW + 4}s",
                "restart": "1/1m",
                **({"kill_suffices": "yes"} if name == "slow" else {}),
            }
        },
    )


class ServiceCluster(Beacons, UnitCluster):
    """With these units."""

    def equip(self):
        for name in self.nodes:
            upper = self.upper(name)
            for directory in ("etc/systemd/system", "usr/local/bin", "srv/beacon", "opt/beta-only"):
                (upper / directory).mkdir(parents=True, exist_ok=True)
            for place in ("usr/local/bin/beacon", "opt/beta-only/beacon"):
                shutil.copy(paths.tool("beacon"), upper / place)
            (upper / "usr/local/bin/switch").write_text(SWITCH)
            (upper / "usr/local/bin/switch").chmod(0o755)
            for unit, text in {**UNITS, **PICKY}.items():
                path = upper / f"etc/systemd/system/{unit}.service"
                path.write_text("[Service]\n" + text.format(unit))
        alpha = self.upper("alpha")
        (alpha / "etc/alpha").touch()
        (alpha / "opt/beta-only/beacon").unlink()
        vendor = alpha / "usr/local/lib/systemd/system"
        vendor.mkdir(parents=True, exist_ok=True)
        (alpha / "etc/systemd/system/masked.service").rename(vendor / "masked.service")
        (alpha / "etc/systemd/system/masked.service").symlink_to("/dev/null")

    def is_well(self):
        """Each unit runs where its role is and nowhere else, and every member is content, although
        `check` finds the masked unit of alpha."""
        return all(
            self.owner(unit) is not None
            and [name for name in self.nodes if self.is_beating(name, unit)] == [self.owner(unit)]
            for unit in UNITS
        ) and all(
            status is not None and status.json["healthy"]
            for status in map(self.status, self.members)
        )

    def wait_up_on_best(self, role, best):
        """If beta is late, alpha tries a PICKY unit, and may have it up for a moment. It then gives
        the role up by itself, and would refuse a move while it does."""
        if role in PICKY:
            self.wait_up(role, best, PATIENCE)
        else:
            super().wait_up_on_best(role, best)

    def wait_well(self):
        self.wait_for(self.is_well, "all is well", PATIENCE)


@contextlib.contextmanager
def booted(product, **wishes):
    with open_lab() as lab:
        cluster = ServiceCluster(lab, make_base(), product, timing="lan", **wishes)
        cluster.equip()
        yield cluster.boot()


@pytest.fixture(scope="module")
def shared_services(product):
    roles = [*map(role_of, UNITS), *(role_of(unit, ("beta", "alpha")) for unit in PICKY)]
    with booted(product, settings={"gate": "required"}, roles=roles) as cluster:
        for unit in PICKY:  # alpha has tried them
            cluster.must("beta", "clear", unit)
        yield cluster


@pytest.fixture
def fenced(product):
    with booted(
        product,
        roles=[role_of(unit, fence="before-takeover") for unit in UNITS],
        sections={
            ("fence", node): {"agent": "/usr/local/bin/switch"} for node in ("alpha", "beta")
        },
    ) as cluster:
        yield cluster


def put_all_on_alpha(cluster):
    if cluster.command("beta", "status")[0] != 0:  # a test that failed may have left this
        for unit in UNITS:
            for name in cluster.nodes:
                cluster.command("beta", "clear", unit, name)
    for name in cluster.nodes:
        for unit in UNITS:
            if cluster.is_beating(name, unit) and cluster.owner(unit) not in (None, name):
                cluster.systemctl(name, "stop", unit)  # what it had started by hand
    cluster.wait_well()
    for unit in UNITS:
        cluster.bring(unit, "alpha")
    cluster.wait_well()


@pytest.fixture
def services(shared_services):
    """All roles are on alpha."""
    cluster = shared_services
    put_all_on_alpha(cluster)
    since = boottime()
    yield cluster
    cluster.wait_well()
    assert {unit: cluster.meetings(unit, since) for unit in UNITS} == {unit: [] for unit in UNITS}


def test_a_unit_is_restarted_and_reloaded_from_another_member(services):
    def shown(name):
        return services.systemctl("alpha", "show", "--value", "-p", name, "plain").strip()

    def reload():
        return services.command("beta", "restart", "plain-unit", "--reload")

    first, shell = shown("MainPID"), services.containers["alpha"]
    services.must("beta", "restart", "plain-unit")
    second = shown("MainPID")
    assert second not in (first, "0") and shown("ActiveState") == "active"
    assert "plain-unit has no way to reload" in str(reload())
    shell.must("mkdir", "-p", "/run/systemd/system/plain.service.d")
    shell.must(
        "tee",
        "/run/systemd/system/plain.service.d/reload.conf",
        text="[Service]\nExecReload=/bin/sh -c 'sleep 0.5; mkdir /run/reloaded'\n",
    )
    try:
        services.systemctl("alpha", "daemon-reload")
        assert reload()[0] == 0 and shell.run("test", "-d", "/run/reloaded")[0] == 0
        assert "the reload failed on alpha" in str(reload())  # the directory exists
        assert shown("MainPID") == second and services.owner("plain") == "alpha"
    finally:
        shell.must("rm", "-rf", "/run/systemd/system/plain.service.d", "/run/reloaded")
        services.systemctl("alpha", "daemon-reload")


@pytest.mark.parametrize("ending", ["thaws", "is-fenced"])
def test_with_fencing_services_of_a_frozen_host_never_run_twice(fenced, ending):
    """Not even for the moment after a thaw: nobody starts them before the host is off, or has
    stopped them itself."""
    put_all_on_alpha(fenced)
    since = boottime()
    fenced.containers["alpha"].freeze()
    fenced.wait_for((fenced.upper("beta") / "var/tmp/asked").exists, "beta fences", PATIENCE)
    fenced.pass_time(since + 8 - min(boottime(), since + 8))
    if ending == "thaws":
        fenced.containers["alpha"].thaw()
        fenced.wait_for(
            lambda: fenced.log("alpha").count(": released epoch") >= len(UNITS),
            "alpha has stopped them",
            PATIENCE,
        )
    fenced.power_off("alpha")
    fenced.containers["beta"].must("touch", "/var/tmp/is-off")
    fenced.wait_for(
        lambda: all(fenced.is_beating("beta", unit) for unit in UNITS), "all run on beta", PATIENCE
    )
    assert {unit: fenced.meetings(unit, since) for unit in UNITS} == {unit: [] for unit in UNITS}


def test_services_move_and_never_run_twice(services):
    """Fault 49: units of systemd."""
    for unit in UNITS:
        services.must("alpha", "move", unit, "beta", "--wait", timeout=PATIENCE)
        assert services.owner(unit) == "beta"


def test_a_service_is_stopped_and_started_by_command(services):
    services.must("beta", "stop", "plain")
    services.wait_for(lambda: not services.is_beating("alpha", "plain"), "it is down")
    services.must("beta", "start", "plain")


# Without a guard, the result depends on how fast systemd restarts the unit.
@pytest.mark.parametrize(
    "which", [pytest.param("worker", marks=pytest.mark.ci), "guard", "guard+worker"]
)
def test_services_do_not_notice_that_the_daemon_is_killed(services, which):
    """Fault 33: guard, daemon or both."""
    since = boottime()
    before = {unit: services.beats("alpha", unit)[-1][1] for unit in UNITS}
    old = services.worker("alpha")
    found = {"guard": services.guard("alpha"), "worker": old}
    services.signal("alpha", signal.SIGKILL, *(found[name] for name in which.split("+")))
    services.wait_for(lambda: services.worker("alpha") not in (0, old), "a new worker")
    services.wait_well()
    assert {unit: services.beats("alpha", unit)[-1][1] for unit in UNITS} == before
    print(f"{boottime() - since:.1f} s")


@pytest.mark.ci
def test_services_of_an_owner_that_is_cut_off_end_before_others_start(services):
    """Fault 6: one that systemd starts again by itself, and one whose stop takes too long."""
    services.isolate("alpha")
    try:
        for unit in UNITS:
            services.wait_up(unit, "beta", seen_by="beta", timeout=PATIENCE)
        services.wait_for(
            lambda: all(services.is_beating("beta", unit) for unit in UNITS),
            "all run on beta",
            PATIENCE,
        )
    finally:
        services.heal()


def test_services_of_an_owner_whose_worker_hangs_end_before_others_start(services):
    """Fault 3: a kill is not enough, because systemd would start one of them again."""
    replaced = "the worker is unresponsive while resources must be stopped"
    before = services.log("alpha").count(replaced)
    worker = services.worker("alpha")
    # Otherwise the new worker may win a role back before beta asks for it.
    services.must("alpha", "drain", "alpha", "--keep-roles")
    services.signal("alpha", signal.SIGSTOP, worker)
    try:
        for unit in UNITS:
            services.wait_up(unit, "beta", seen_by="beta", timeout=PATIENCE)
        services.wait_for(
            lambda: services.log("alpha").count(replaced) > before, "a new worker stops the units"
        )
    finally:
        services.must("beta", "resume", "alpha")


def test_services_of_an_owner_without_power_start_elsewhere(services):
    """Fault 1: units of systemd."""
    since = services.power_off("alpha")
    for unit in UNITS:
        print(f"{unit}: silent for {services.wait_silence(unit, since):.2f} s")
    services.power_on("alpha")


@pytest.mark.parametrize(
    "unit, reason",
    [
        ("condition", "inactive (dead): the unit's ExecCondition= prevented the start"),
        ("missing", "failed: the service exited with status 203: the program cannot be run"),
    ],
)
def test_a_unit_that_does_not_start_is_told_with_the_reason(services, unit, reason):
    """Fault 42: a unit of systemd."""
    since = boottime()
    services.must("beta", "move", unit, "alpha")
    services.wait_for(lambda: f"resource {unit}-unit: {reason}" in services.log("alpha"), reason)
    services.wait_up(unit, "beta", timeout=PATIENCE)
    services.wait_for(lambda: services.is_beating("beta", unit), "it runs on beta")
    assert not services.meetings(unit, since)
    services.must("beta", "clear", unit)


def test_a_standby_with_a_masked_unit_is_not_ready_until_it_is_mended(services):
    def alpha_seen_by(member):
        (role,) = (r for r in services.status(member).json["roles"] if r["name"] == "masked")
        return role["nodes"][1]

    services.wait_up("masked", "beta", timeout=PATIENCE)
    services.wait_for(
        lambda: alpha_seen_by("beta")["reason"] == "resource-unfit", "alpha is not ready", PATIENCE
    )
    assert (
        alpha_seen_by("alpha")["detail"]
        == "masked.service: the unit is masked: run systemctl unmask"
    )
    services.wait_for(lambda: alpha_seen_by("beta")["detail"], "beta knows why", PATIENCE)
    code, _, err = services.command("beta", "move", "masked", "alpha")
    assert code != 0 and "masked.service: the unit is masked" in err
    services.must("beta", "clear", "masked")
    services.systemctl("alpha", "unmask", "masked.service")
    services.wait_for(lambda: alpha_seen_by("beta")["ready"], "alpha is ready", PATIENCE)
    services.systemctl("alpha", "mask", "masked.service")


def end_main_process(services, unit):
    def main_process():
        return int(services.systemctl("alpha", "show", "-P", "MainPID", f"{unit}.service"))

    pid = services.wait_for(main_process, f"{unit} has a main process")
    moment = boottime()
    services.signal("alpha", signal.SIGKILL, pid)
    return moment


@pytest.mark.parametrize("unit", ["plain", "always"])
def test_a_service_that_dies_is_started_again_at_once(services, unit):
    since = end_main_process(services, unit)
    services.wait_for(lambda: services.status("alpha").restarts(f"{unit}-unit") > 0, "it is told")
    silent = services.wait_silence(unit, since)
    line = rf"\[ *([\d.]+)\].* resource {unit}-unit: .*killed by signal 9 .*; restart"
    told = max(re.findall(line, services.log("alpha")), key=float)
    noticed = float(told) - services.end(unit, since)
    print(f"noticed after {1000 * noticed:.0f} ms, silent for {1000 * silent:.0f} ms")
    assert services.owner(unit) == "alpha"
    services.must("alpha", "clear", unit)


def test_services_are_behind_the_packet_gate(services):
    """Although their control groups belong to systemd, and the daemon is in its sandbox."""
    if not services.rely_on_gate():
        pytest.skip(NO_GATE)
    assert "(gated)" in services.command("alpha", "status", "plain")[1]


def test_a_service_that_others_restart_has_not_failed(services):
    before = services.status("alpha").restarts("plain-unit")
    services.systemctl("alpha", "restart", "plain.service")
    services.systemctl("alpha", "stop", "plain.service")
    services.pass_time(GRACE / 4)
    services.systemctl("alpha", "start", "plain.service")
    services.wait_for(
        lambda: (
            services.log("alpha").count(
                "plain.service was stopped or restarted outside failoverd; up again after"
            )
            >= 2
        ),
        "the log",
    )
    assert services.status("alpha").restarts("plain-unit") == before


@pytest.mark.keys(resource="unit restart_grace")
def test_a_service_that_others_stop_is_started_after_its_grace(services):
    since = boottime()
    services.systemctl("alpha", "stop", "plain.service")
    assert services.wait_silence("plain", since) >= GRACE
    services.must("alpha", "clear", "plain")


def test_a_reload_does_not_end_the_grace_of_a_service(services):
    def is_shown():
        text = services.command("alpha", "status")[1]
        return "plain-unit was stopped by" in " ".join(text.split())

    since = boottime()
    services.systemctl("alpha", "stop", "plain.service")
    services.wait_for(is_shown, "the stop is seen", GRACE)
    services.must("alpha", "reload")
    assert services.wait_silence("plain", since) >= GRACE
    services.must("alpha", "clear", "plain")


def test_a_unit_that_is_stopped_by_hand_is_not_up_on_any_member(services):
    """Its slow stop keeps systemctl there to be seen; the maintenance, the daemon from starting
    it."""

    def says(name, pattern):
        code, text, _ = services.command(name, "status")
        return code == 3 and re.search(pattern, " ".join(text.split()))

    services.must("alpha", "maintenance", "slow", "--for", "50s")
    services.containers["alpha"].must("sh", "-c", "systemctl stop slow >/dev/null 2>&1 &")
    pattern = r"slow-unit (was stopped by root, restart in \d+ s|has failed).* slow alpha down "
    services.wait_for(
        lambda: says("alpha", r"slow-unit was stopped by root, restart in \d+ s"),
        "the owner says who has stopped it",
        GRACE,
    )
    assert services.command("alpha", "am-i", "slow")[:2] == (
        1,
        "no: this node owns the role, but slow-unit is not up here\n",
    )
    for name in services.members:
        services.wait_for(lambda n=name: says(n, pattern), f"{name} says so")
    services.systemctl("alpha", "start", "slow")
    services.wait_for(lambda: services.command("alpha", "am-i", "slow")[0] == 0, "it is up again")
    story = r"slow stayed on alpha, .*slow-unit: stopped by root\n(?s:.*)slow was down for .*\n?$"
    services.wait_for(
        lambda: re.match(story, services.command("w1", "why", "slow")[1]),
        lambda: services.command("w1", "why", "slow")[1],
    )
    services.must("alpha", "maintenance", "slow", "--end")


@pytest.mark.parametrize("is_repaired", [False, True], ids=["down", "repaired"])
def test_the_end_of_a_maintenance_keeps_the_story_of_a_stop_by_hand(services, is_repaired):
    services.must("alpha", "maintenance", "plain", "--for", "50s")
    services.systemctl("alpha", "stop", "plain.service")
    services.wait_for(
        lambda: "plain-unit has failed" in " ".join(services.command("alpha", "status")[1].split()),
        "its grace is over",
    )
    if is_repaired:
        services.systemctl("alpha", "start", "plain.service")
    services.must("alpha", "maintenance", "plain", "--end")
    services.wait_well()
    story = r"plain .*plain-unit: stopped by .*\n(?s:.*)plain was down for "
    services.wait_for(
        lambda: re.match(story, services.command("w1", "why", "plain")[1]),
        lambda: services.command("w1", "why", "plain")[1],
    )
    services.must("alpha", "clear", "plain")


def talk_from(services, unit):
    """Adds a process to that unit of alpha which sends the lines of a beacon to the witness; what
    returns the times in those that have arrived."""
    host = services.members["w1"].host
    listener = host.start("listener", [sys.executable, "-c", LISTENER])
    services.wait_for(lambda: "ready" in listener.text(), "the witness listens")
    address = services.switch.ports["w1"][0].ipv4
    services.containers["alpha"].must(
        "bash",
        "-c",
        f"""
        echo $$ >/sys/fs/cgroup/system.slice/{unit}.service/cgroup.procs
        (trap '' TERM; /usr/local/bin/beacon /dev/stdout | cat >/dev/udp/{address}/5432) \\
            </dev/null &>/dev/null &""",
    )
    return lambda: [float(when) for when in re.findall(r"(?m)^([\d.]+) ", listener.text())]


@contextlib.contextmanager
def frozen_and_replaced(services):
    """Alpha thaws at the end, eight seconds after it froze."""
    services.containers["alpha"].freeze()
    try:
        for unit in UNITS:
            services.wait_up(unit, "beta", seen_by="beta", timeout=PATIENCE)
        services.pass_time(8 - services.promise)
        yield
    finally:
        services.containers["alpha"].thaw()


def assert_ended_in_time(services, thaw):
    services.wait_well()
    for unit in UNITS:
        assert services.owner(unit) == "beta"
        last, _ = services.beats("alpha", unit)[-1]
        print(f"{unit}: last ran {1000 * (last - thaw):.0f} ms after the thaw")
        assert last - thaw < services.release + BUSY, unit


def test_services_of_a_frozen_host_end_when_it_thaws(shared_services):
    """Fault 28: until the guard runs again, they do."""
    put_all_on_alpha(shared_services)
    with frozen_and_replaced(shared_services):
        thaw = boottime()
    assert_ended_in_time(shared_services, thaw)


def test_services_that_thaw_before_the_daemon_are_silent(shared_services):
    """Fault 28: as a rule the guard is first, and leaves the gate nothing to do. Here they run
    until the watchdog of systemd has ended the daemon, and its cleanup them."""
    services = shared_services
    if not services.rely_on_gate():
        pytest.skip(NO_GATE)
    put_all_on_alpha(services)
    sent = talk_from(services, "slow")
    services.wait_for(sent, "the service is heard")
    daemon = services.guard("alpha"), services.worker("alpha")
    with frozen_and_replaced(services):
        services.signal("alpha", signal.SIGSTOP, *daemon)
        thaw = boottime()
    assert_ended_in_time(services, thaw)
    assert services.beats("alpha", "slow")[-1][0] > thaw, "it never ran beside that of beta"
    assert max(sent()) < thaw


def test_services_do_not_notice_that_systemd_starts_anew(services):
    """As an upgrade of it does: those who watch lose their connection. The last test, as for a
    second they do not learn who stops a unit."""
    before = {unit: services.beats("alpha", unit)[-1][1] for unit in UNITS}
    services.systemctl("alpha", "daemon-reexec")
    services.wait_for(lambda: "cannot query systemd" in services.log("alpha"), "it is told")
    services.wait_well()
    assert {unit: services.beats("alpha", unit)[-1][1] for unit in UNITS} == before

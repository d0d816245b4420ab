# SPDX-License-Identifier: Apache-2.0
"""Nothing but the owner starts a role's unit, and whatever a unit has started is stopped."""

import signal

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import UNIT, make_base
from real.systemd.nodes.units import FurnishedCluster

GENERATOR = "/usr/local/lib/systemd/system-generators/failoverd-generator"
NOTES = "ExecStartPre=/bin/sh -c 'echo >>/srv/%N.runs'\nExecStart=/bin/sleep infinity\n"
UNITS = {
    "app.service": f"[Service]\n{NOTES}Restart=always\nStartLimitBurst=1000\n"
    "[Unit]\nWants=helper.service\n",
    "helper.service": f"[Service]\n{NOTES}[Unit]\nPartOf=app.service\n",
    "proxy.service": f"[Service]\n{NOTES}",
    "extra.service": f"[Service]\n{NOTES}",
    "family.service": "[Service]\nKillMode=process\n"
    "ExecStart=/bin/sh -c 'sleep infinity & exec sleep infinity'\n",
    # Its work is a file, which only the unit's user and environment lead to.
    "guest.service": "[Service]\nType=oneshot\nRemainAfterExit=yes\nUser=sam\n"
    "Environment=WORK=guest\nWorkingDirectory=/var/tmp\n"
    "ExecStart=/bin/touch ${WORK}\nExecStart=/bin/test ! -e /run/start-fails\n"
    "ExecStop=/bin/test ! -e /run/stop-fails\nExecStop=/bin/test -O ${WORK}\n"
    "ExecStop=/bin/rm ${WORK}\n",
    "client.service": "[Service]\nExecStartPre=/bin/touch /var/tmp/client\n"
    "ExecStartPre=/bin/test ! -e /run/start-fails\nExecStart=/bin/sleep infinity\n"
    "ExecStop=/bin/test ! -e /run/stop-fails\nExecStop=/bin/rm /var/tmp/client\n",
    # Its stop command only talks to the server, and fails without one.
    "server.service": "[Service]\nType=forking\nExecStop=/bin/kill $MAINPID\n"
    "ExecStart=/bin/sh -ec 'test ! -e /run/start-fails; sleep infinity &'\n",
}
FAMILY = {
    "type": "script",
    "start": "/bin/systemctl start family",
    "stop": "/bin/systemctl stop family",
    "status": "/bin/systemctl is-active family",
    "user": "root",
    "kill_suffices": "yes",
}
STOPPED = ("guest", "client", "server")
ROLES = [
    Role(
        "web",
        resources={
            "proxy": {"type": "service", "unit": "proxy", "everywhere": "yes"},
            "app": {"type": "service", "unit": "app"},
        },
    ),
    Role("old", resources={"family": FAMILY}),
    *(
        Role(n, resources={f"{n}-unit": {"type": "service", "unit": n, "accept_overlap": "yes"}})
        for n in STOPPED
    ),
]


@pytest.fixture(scope="module")
def booted(product):
    with open_lab() as lab:
        made = FurnishedCluster(lab, make_base(), product, timing="lan", roles=ROLES)
        yield made.furnish(UNITS, ["app.service", "proxy.service"]).boot()


@pytest.fixture
def cluster(booted):
    yield booted
    for name in booted.nodes:
        booted.type(name, "rm -f /run/*-fails")


def at_home(cluster, role):
    for name in cluster.nodes:
        cluster.command(name, "clear", role, name)
    cluster.bring(role, "alpha")


def starts(cluster, node, unit):
    """Whether `systemctl restart`, as in a package's script, succeeds in starting the unit."""
    cluster.type(node, f"rm -f /srv/{unit}.runs; systemctl restart {unit}")
    return cluster.holds(node, f"test -e /srv/{unit}.runs")


def test_only_the_owner_can_start_the_unit(cluster):
    at_home(cluster, "web")
    assert not starts(cluster, "beta", "app") and not starts(cluster, "beta", "helper")
    assert starts(cluster, "alpha", "app") and starts(cluster, "beta", "proxy")
    out = cluster.command("beta", "check")[1]
    assert "only the daemon starts app.service" in out and "Restart=" not in out, out


def test_a_boot_does_not_start_an_enabled_unit(cluster):
    at_home(cluster, "web")
    cluster.type("beta", f"rm -f /srv/*.runs; systemctl disable {UNIT}")
    cluster.reboot("beta")
    try:
        assert cluster.type("beta", "ls /srv").split() == ["proxy.runs"]
        cluster.type("beta", "touch /run/failoverd-allow.app")
        assert starts(cluster, "beta", "app")
    finally:
        cluster.type("beta", f"rm -f /run/failoverd-allow.*; systemctl enable --now {UNIT}")
    cluster.until(lambda: not cluster.runs("beta", "app.service"), "the stray is stopped")


def test_systemd_does_not_restart_a_unit_that_was_killed_at_the_end_of_the_lease(cluster):
    """The daemon is frozen, so nothing but the unit's definition decides."""
    at_home(cluster, "web")
    daemon = [process.pid for process in cluster.processes("alpha")]
    cluster.signal("alpha", signal.SIGSTOP, *daemon)
    try:
        cluster.type("alpha", "rm -f /srv/app.runs; systemctl kill -s KILL app")
        assert cluster.holds_for(1, lambda: not cluster.holds("alpha", "test -e /srv/app.runs"))
    finally:
        cluster.containers["alpha"].run("kill", "-CONT", *daemon)


@pytest.mark.parametrize("reload", ["failoverd reload", f"systemctl reload {UNIT}"])
def test_the_reservation_follows_the_configuration_in_use(cluster, reload):
    def switch(old, new):
        """Renames the resource too, whose run record the condition names."""
        cluster.edit(rf"s/\b{old}\b/{new}/")
        cluster.systemctl("beta", "daemon-reload")
        assert starts(cluster, "beta", new) and not starts(cluster, "beta", old)
        cluster.systemctl("beta", "stop", new)
        for name in cluster.members:
            cluster.type(name, reload)
        cluster.until(lambda: cluster.runs("alpha", f"{new}.service"), "the owner starts it")
        assert starts(cluster, "beta", old) and not starts(cluster, "beta", new)
        cluster.systemctl("beta", "stop", old)

    at_home(cluster, "web")
    switch("app", "extra")
    switch("extra", "app")


def test_the_owner_starts_a_renamed_resource_after_a_reload_without_root(cluster):
    def rename(old, new):
        before = cluster.value("alpha", "app.service", "MainPID")
        cluster.edit(rf"/^unit/!s/\b{old}\b/{new}/")
        for name in cluster.members:
            cluster.signal(name, signal.SIGHUP, cluster.guard(name))
        cluster.until(
            lambda: cluster.value("alpha", "app.service", "MainPID") not in ("0", before),
            "the owner starts it again",
        )
        for name in cluster.members:
            cluster.systemctl(name, "reload", UNIT)

    at_home(cluster, "web")
    rename("app", "renamed")
    rename("renamed", "app")


def test_removing_and_installing_the_generator_leaves_a_running_unit_alone(cluster):
    at_home(cluster, "web")
    process = cluster.value("alpha", "app.service", "MainPID")
    for name in cluster.nodes:
        cluster.type(name, f"mv {GENERATOR} /root; systemctl daemon-reload")
    try:
        assert starts(cluster, "beta", "app")
        assert "app.service is also started by" in cluster.command("beta", "check")[1]
    finally:
        for name in cluster.nodes:
            cluster.type(name, f"mv /root/failoverd-generator {GENERATOR}; failoverd reload")
    assert not starts(cluster, "beta", "app")
    assert cluster.value("alpha", "app.service", "MainPID") == process


def test_the_children_of_a_unit_that_a_script_stops_end_with_it(cluster):
    at_home(cluster, "old")
    cluster.bring("old", "beta")
    assert not cluster.runs("alpha", "family.service")


def fail_start(cluster, role):
    at_home(cluster, role)
    earlier = len(cluster.log("beta"))
    cluster.type("beta", "touch /run/start-fails")
    cluster.must("beta", "move", role, "beta")
    cluster.until(lambda: f"{role}: cannot run here" in cluster.log("beta")[earlier:], "it fails")


@pytest.mark.parametrize("role", STOPPED)
def test_the_stop_command_runs_after_a_failed_start(cluster, role):
    fail_start(cluster, role)
    cluster.until(lambda: cluster.value("alpha", role, "ActiveState") == "active", "it is back")
    assert not cluster.holds("beta", f"test -e /var/tmp/{role}")


@pytest.mark.parametrize("role", ["guest", "client"])
def test_a_stop_command_that_fails_after_a_failed_start_holds_the_role(cluster, role):
    cluster.type("beta", "touch /run/stop-fails")
    fail_start(cluster, role)
    wait_held(cluster, role, "beta", "alpha")


def wait_held(cluster, role, node, other):
    words = f"{role} may still run on {node}"
    cluster.until(lambda: words in cluster.command("w1", "status")[1], "the role is held")
    assert not cluster.holds(other, f"test -e /var/tmp/{role}")
    cluster.type(node, f"rm /var/tmp/{role} /run/*-fails")
    cluster.must(node, "clear", role, node)


def test_the_stop_command_runs_after_a_crash(cluster):
    at_home(cluster, "client")
    cluster.type("alpha", "echo old >/var/tmp/client; systemctl kill -s KILL client")
    cluster.until(
        lambda: cluster.holds("alpha", "test -e /var/tmp/client -a ! -s /var/tmp/client"),
        "its work is stopped and started",
    )


def wait_watched(cluster, unit):
    """The processes that watch the unit."""
    order = f"failoverd-order@{unit}.service.target"
    find = ("pgrep", "-f", f"unit watch {unit}")
    cluster.until(lambda: cluster.value("alpha", order, "ActiveState") == "active", "it is watched")
    return cluster.until(lambda: cluster.containers["alpha"].run(*find)[1].split(), "a watcher")


def test_a_failed_stop_is_found_although_systemd_has_forgotten_it_unseen(cluster):
    at_home(cluster, "guest")
    cluster.must("alpha", "maintenance", "guest", "--for", "2m")
    blind = wait_watched(cluster, "guest")
    cluster.signal("alpha", signal.SIGSTOP, *blind)
    cluster.type(
        "alpha",
        "touch /run/stop-fails; systemctl stop guest; systemctl reset-failed;"
        "systemctl daemon-reload",
    )
    cluster.signal("alpha", signal.SIGKILL, *blind)
    cluster.must("beta", "move", "guest", "beta")
    wait_held(cluster, "guest", "alpha", "beta")


def test_a_stop_by_hand_that_has_succeeded_is_not_repeated(cluster):
    at_home(cluster, "guest")
    cluster.must("alpha", "maintenance", "guest", "--for", "2m")
    wait_watched(cluster, "guest")
    cluster.type("alpha", "systemctl stop guest; systemctl daemon-reload")
    cluster.must("beta", "move", "guest", "beta")
    cluster.until(lambda: cluster.holds("beta", "test -e /var/tmp/guest"), "it has moved")

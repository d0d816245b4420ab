# SPDX-License-Identifier: Apache-2.0
"""Units and mounts that an administrator or a package starts on a standby."""

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import PATIENCE, UNIT, UnitCluster, make_base
from real.systemd.test_ocf import furnish, is_mounted

UNITS = {
    "app": "ExecStart=/bin/sleep infinity\nRestart=always\n",
    "db": "ExecStartPre=/bin/sleep 1\nExecStart=/bin/sleep infinity\n",
    "guest": "Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/touch /run/guest\n"
    "ExecStop=/bin/sh -c 'test ! -e /run/guest-is-stuck && rm -f /run/guest'\n",
}
RESOURCES = {
    "data": {"type": "ocf", "agent": "ocf:lab:mount", "status_interval": "1s"},
    **{name: {"type": "service", "unit": f"{name}.service"} for name in UNITS},
}
RESOURCES["db"]["user"] = "sam"
RULE = """polkit.addRule(function(action, subject) {
    if (subject.user == "sam" && action.lookup("unit") == "db.service")
        return polkit.Result.YES;
});
"""


@pytest.fixture(scope="module")
def booted(product):
    with open_lab() as lab:
        made = UnitCluster(
            lab, make_base(), product, timing="lan", roles=[Role("web", resources=RESOURCES)]
        )
        for member in made.members.values():
            furnish(member)
            etc = member.directory / "container/upper/etc"
            for name, text in UNITS.items():
                (etc / f"systemd/system/{name}.service").write_text("[Service]\n" + text)
            # An administrator has lifted the units' start conditions.
            (etc / "tmpfiles.d").mkdir(exist_ok=True)
            (etc / "tmpfiles.d/allow.conf").write_text(
                "".join(f"f /run/failoverd-allow.{name}\n" for name in UNITS)
            )
            (etc / "polkit-1/rules.d").mkdir(parents=True)
            (etc / "polkit-1/rules.d/50-failoverd.rules").write_text(RULE)
        yield made.boot()


@pytest.fixture
def cluster(booted):
    """The role is on alpha, where nothing of it is disturbed."""
    booted.bring("web", "alpha")
    process = shown(booted, "alpha", "app", "MainPID")
    yield booted
    assert shown(booted, "alpha", "app", "MainPID") == process
    for name in booted.members:
        booted.wait_for(
            lambda n=name: booted.status(n).json["healthy"], f"{name} is healthy", PATIENCE
        )


def shown(cluster, node, unit, key):
    return cluster.systemctl(node, "show", "-P", key, f"{unit}.service").strip()


def wait_stopped(cluster, unit):
    cluster.wait_for(
        lambda: shown(cluster, "beta", unit, "ActiveState") == "inactive",
        f"{unit} is stopped on beta",
        PATIENCE,
    )


def all_say(cluster, kind, words):
    for name in cluster.members:
        cluster.wait_for(
            lambda n=name: any(words in line for line in cluster.status(n).json[kind]),
            f"{name} has among its {kind}: {words}",
            PATIENCE,
        )


def test_a_unit_that_is_started_on_a_standby_is_stopped_within_a_second(cluster):
    # An inactive unit is unloaded, and its times are forgotten, unless another one refers to it.
    cluster.containers["beta"].must("systemd-run", "--property=After=app.service", "sleep", "1000")
    took = []
    for _ in range(3):
        cluster.systemctl("beta", "start", "app.service")
        wait_stopped(cluster, "app")
        active, inactive = (
            int(shown(cluster, "beta", "app", f"{state}EnterTimestampMonotonic"))
            for state in ("Active", "Inactive")
        )
        assert 0 < active < inactive
        took.append((inactive - active) / 1e6)
    print(f"stopped after {took} s")
    assert max(took) < 1
    all_say(cluster, "warnings", "app: ran on beta, which did not own its role: stopped")


def test_a_file_system_that_is_mounted_on_a_standby_is_unmounted(cluster):
    cluster.containers["beta"].must("sh", "-c", "mkdir -p /srv/data; mount -t tmpfs x /srv/data")
    cluster.wait_for(lambda: not is_mounted(cluster, "beta"), "it is unmounted", PATIENCE)
    all_say(cluster, "warnings", "data: ran on beta")
    assert is_mounted(cluster, "alpha")


def test_the_start_of_a_unit_on_a_standby_is_not_cancelled(cluster):
    """That would fail the upgrade of its package."""
    cluster.systemctl("beta", "start", "db.service")
    wait_stopped(cluster, "db")


def test_a_package_can_restart_its_unit_on_a_drained_node_until_that_is_resumed(cluster):
    cluster.must("alpha", "drain", "beta")
    try:
        cluster.systemctl("beta", "start", "app.service")
        words = "app: runs on beta, which does not own its role: failoverd leaves it running"
        all_say(cluster, "problems", words)
        process = shown(cluster, "beta", "app", "MainPID")
        cluster.systemctl("beta", "restart", "db.service")
        all_say(cluster, "problems", "db: runs on beta")
        assert shown(cluster, "beta", "app", "MainPID") == process != "0"
    finally:
        cluster.must("alpha", "resume", "beta")
    wait_stopped(cluster, "app")
    wait_stopped(cluster, "db")


def test_a_stray_is_noticed_after_an_upgrade_of_systemd(cluster):
    cluster.systemctl("beta", "daemon-reexec")
    cluster.systemctl("beta", "start", "guest.service")
    wait_stopped(cluster, "guest")
    assert cluster.containers["beta"].run("test", "-e", "/run/guest")[0] != 0


def test_a_stray_whose_stop_command_fails_is_a_problem_until_it_is_cleared(cluster):
    beta = cluster.containers["beta"]
    beta.must("touch", "/run/guest-is-stuck")
    cluster.systemctl("beta", "start", "guest.service")
    all_say(
        cluster, "problems", "guest: runs on beta, which does not own its role: stop failed, so"
    )
    beta.must("rm", "/run/guest-is-stuck", "/run/guest")
    cluster.must("alpha", "clear", "web", "beta")
    all_say(cluster, "warnings", "guest: ran on beta, which did not own its role: cleared")


def test_the_failed_stop_of_a_stray_outlasts_a_reset_and_a_restart_of_the_daemon(cluster):
    words = "guest: runs on beta, which does not own its role: stop failed, so"
    beta = cluster.containers["beta"]
    beta.must("touch", "/run/guest-is-stuck")
    cluster.systemctl("beta", "start", "guest.service")
    all_say(cluster, "problems", words)
    cluster.systemctl("beta", "reset-failed")
    cluster.systemctl("beta", "restart", UNIT, timeout=PATIENCE)
    all_say(cluster, "problems", words)
    beta.must("rm", "/run/guest-is-stuck", "/run/guest")
    code, _, err = cluster.command("alpha", "clear", "web")
    assert code == 1 and "`failoverd clear web beta`" in err, err
    cluster.must("alpha", "clear", "web", "beta")
    all_say(cluster, "warnings", "guest: ran on beta, which did not own its role: cleared")

# SPDX-License-Identifier: Apache-2.0
"""Under the packaged unit and default settings, a unit that only its stop command ends never runs
twice. A reboot in a container ends that container, and nothing else."""

import json
import os
import re
import signal

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import PATIENCE, UnitCluster, make_base
from real.systemd.nodes.base import write

UNIT = """[Service]
ExecStartPre=/bin/touch /run/work
ExecStart=/bin/sleep infinity
ExecStop=/bin/sh -c 'test -e /run/stuck && exit 1; sleep 6; rm /run/work'
TimeoutStopSec=9
"""
#: The second unit runs a stand-in for Docker's client; only its name matters.
OTHER_UNITS = {
    "signalled": "ExecStart=/bin/sleep infinity\nExecStop=/bin/kill $MAINPID\n",
    "boxed": "ExecStart=/usr/bin/env /usr/local/bin/docker compose up\n",
}
OTHER_ROLE = """
[role {0}]
nodes = alpha, beta
resources = {0}
[resource {0}]
type = service
unit = {0}
"""
QUICK_AND_SLOW = """
[role quick]
nodes = alpha, beta
resources = mark
[resource mark]
type = script
start = /bin/touch /tmp/marked
stop = /bin/rm -f /tmp/marked
status = /bin/test -e /tmp/marked
stop_timeout = 2s
[role slow]
nodes = alpha, beta
release = 33s
resources = sleeper
[resource sleeper]
type = process
command = /bin/sleep infinity
"""
RESOURCES = {
    "guest": {"type": "service", "unit": "guest"},
    "disk": {
        "type": "script",
        "start": "/bin/true",
        "stop": "/bin/true",
        "status": "/bin/true",
        "stop_timeout": "2s",
    },
}
DROP_IN = "/etc/systemd/system/failoverd.service.d/earlier.conf"
WITHOUT_REBOOT = """[Service]
AmbientCapabilities=~CAP_SYS_BOOT
CapabilityBoundingSet=~CAP_SYS_BOOT
"""
FENCES = "[fence alpha]\nagent = /bin/true\n[fence beta]\nagent = /bin/true\n"


@pytest.fixture(scope="module")
def cluster(product):
    with open_lab() as lab:
        cluster = UnitCluster(
            lab,
            make_base(),
            product,
            settings={"accept_overlap": "no"},
            roles=[Role("vm", resources=RESOURCES)],
        )
        for member in cluster.members.values():
            write(member.directory, "container/upper/etc/systemd/system/guest.service", UNIT)
        yield cluster.boot()


def works(cluster, node):
    return cluster.containers[node].run("test", "-e", "/run/work")[0] == 0


@pytest.mark.parametrize(
    "section, lines, release_ms",
    [
        ("[cluster]", "", 12000),
        ("[cluster]", "watchdog = required", 500),
        ("[role vm]", "release = 20s", 20000),
        ("[role vm]", "fence = on-proof", 12000),
        ("[role vm]", "fence = before-takeover", 500),
        ("[resource guest]", "stop_timeout = 4s", 7000),
        ("[resource guest]", "kill_suffices = yes", 5000),
        ("[resource guest]", "accept_overlap = yes", 5000),
    ],
)
def test_check_tells_the_release_of_the_role(cluster, section, lines, release_ms):
    text = cluster.configuration.replace(section, f"{section}\n{lines}")
    other = "/etc/failoverd/other.ini"
    cluster.containers["beta"].must("tee", other, text=text + FENCES * ("fence" in lines))
    _, out, err = cluster.command("beta", "check", "--json", "--config", other)
    assert json.loads(out)["roles"][0]["release_ms"] == release_ms, err


def test_the_cluster_is_healthy_without_a_key(cluster):
    cluster.must("alpha", "status", "--wait")
    assert "this host is reset by a reboot" in cluster.command("beta", "check")[1]


def switch(cluster, text):
    cluster.started_with.add(text)
    for member in cluster.members:
        cluster.containers[member].must("tee", "/etc/failoverd/failoverd.ini", text=text)
        cluster.must(member, "reload")


def deploy(cluster, text):
    switch(cluster, text)
    cluster.must("alpha", "status", "--wait")


def install(cluster, unit, more=""):
    for node in cluster.nodes:
        shell = cluster.containers[node]
        shell.must("tee", "/usr/local/bin/docker", text="#!/bin/sh\nexec sleep infinity\n")
        shell.must("chmod", "755", "/usr/local/bin/docker")
        text = "[Service]\n" + OTHER_UNITS[unit] + more
        shell.must("tee", f"/etc/systemd/system/{unit}.service", text=text)
        cluster.systemctl(node, "daemon-reload")


def test_a_crashed_unit_whose_stop_is_a_signal_waits_for_no_operator(cluster):
    text = cluster.configuration
    install(cluster, "signalled")
    deploy(cluster, text + OTHER_ROLE.format("signalled"))
    owner = cluster.wait_up("signalled")
    cluster.systemctl(owner, "kill", "--signal=SEGV", "signalled")
    cluster.wait_for(lambda: cluster.status(owner).restarts("signalled") == 1, "a restart")
    cluster.must(owner, "status", "--wait")
    deploy(cluster, text)


def test_a_unit_that_would_leave_its_container_does_not_start(cluster):
    text, role = cluster.configuration, OTHER_ROLE.format("boxed")
    refusal = "boxed.service would leave its container running: give it an ExecStop=, or add"
    install(cluster, "boxed")
    switch(cluster, text + role)
    assert refusal in " ".join(cluster.command("beta", "check")[1].split())
    cluster.wait_for(
        lambda: "boxed failed on every node" in cluster.command("alpha", "status")[1],
        "every node has refused it",
        PATIENCE,
    )
    for node in cluster.nodes:
        assert cluster.systemctl(node, "show", "-P", "ExecMainPID", "boxed").strip() == "0"

    switch(cluster, text + role + "accept_overlap = yes\n")
    cluster.must("alpha", "clear", "boxed")
    cluster.wait_up("boxed", timeout=PATIENCE)
    install(cluster, "boxed", "ExecStop=/bin/true\n")
    deploy(cluster, text + role)
    cluster.must("alpha", "restart", "boxed")
    deploy(cluster, text)


def takeover_s(cluster):
    return float(re.search(r"vm +([\d.]+) s", cluster.command("w1", "check", "--all")[1])[1])


@pytest.mark.keys(cluster="accept_overlap", role="release", resource="accept_overlap kill_suffices")
def test_the_owner_tells_the_others_what_its_role_needs(cluster):
    text = cluster.configuration
    assert 14 < takeover_s(cluster) < 15
    deploy(cluster, text.replace("[role vm]", "[role vm]\nrelease = 20s"))
    assert 22 < takeover_s(cluster) < 23
    killed = text.replace("[resource guest]", "[resource guest]\nkill_suffices = yes")
    deploy(cluster, killed.replace("[resource disk]", "[resource disk]\naccept_overlap = yes"))
    assert takeover_s(cluster) < 3
    deploy(cluster, text)
    assert takeover_s(cluster) > 14


def replace_guard(cluster, node):
    guard = cluster.show(node, "MainPID")
    cluster.systemctl(node, "daemon-reload")
    cluster.containers[node].must("kill", "-KILL", guard)
    cluster.wait_for(lambda: cluster.show(node, "MainPID") not in (guard, "0"), "another guard")
    cluster.wait_active(node)


def test_an_upgrade_gives_the_right_to_reboot_and_stops_nothing(cluster):
    """The unit of 0.10.0 lacks that right, and a reload does not add it."""
    alpha, epoch = cluster.containers["alpha"], cluster.status("alpha").epoch("vm")
    alpha.must("mkdir", "-p", os.path.dirname(DROP_IN))
    alpha.must("tee", DROP_IN, text=WITHOUT_REBOOT)
    replace_guard(cluster, "alpha")
    cluster.wait_for(lambda: "vm may run twice" in cluster.command("alpha", "status")[1], "a risk")
    alpha.must("rm", DROP_IN)
    cluster.systemctl("alpha", "daemon-reload")
    alpha.must("/usr/local/share/failoverd/reload-after-upgrade")
    cluster.must("alpha", "status", "--wait")
    assert cluster.status("alpha").epoch("vm") == epoch and works(cluster, "alpha")


def test_the_unit_lets_the_daemon_reach_a_watchdog(cluster):
    """The device is /dev/full under another name."""
    beta = cluster.containers["beta"]
    beta.must("mknod", "-m", "600", "/dev/watchdog", "c", "1", "7")
    replace_guard(cluster, "beta")
    seen = f"/proc/{cluster.show('beta', 'MainPID')}/root/dev/watchdog"
    assert beta.must("stat", "--format", "%G %a", seen).strip() == "failoverd 660"
    assert "/dev/watchdog rw" in cluster.show("beta", "DeviceAllow")
    beta.must("rm", "/dev/watchdog")


def test_the_takeover_waits_for_the_stop_command_of_a_unit(cluster):
    """Fault 44: a stop that takes longer than the cluster's `release`."""
    assert works(cluster, "alpha")
    cluster.isolate("alpha")
    cluster.wait_for(lambda: works(cluster, "beta"), "beta takes over", PATIENCE)
    assert not works(cluster, "alpha")
    cluster.heal()
    cluster.settle()


def test_the_stops_of_a_suspended_daemon_wait_for_no_process_of_a_slower_role(cluster):
    def is_marked(node):
        return cluster.containers[node].run("test", "-e", "/tmp/marked")[0] == 0

    text = cluster.configuration
    deploy(cluster, text + QUICK_AND_SLOW)
    assert cluster.wait_up("quick") == cluster.wait_up("slow") == "alpha" and is_marked("alpha")
    cluster.isolate("alpha")
    cluster.signal("alpha", signal.SIGSTOP, cluster.guard("alpha"), cluster.worker("alpha"))
    cluster.wait_for(lambda: is_marked("beta"), "beta takes over", PATIENCE)
    assert not is_marked("alpha")
    cluster.heal()
    cluster.settle()
    deploy(cluster, text)


def test_a_host_whose_unit_fails_to_stop_resets_itself(cluster):
    owner = cluster.wait_up("vm")
    (other,) = set(cluster.nodes) - {owner}
    cluster.containers[owner].must("touch", "/run/stuck")
    cluster.containers[owner].program.is_expected_to_end = True
    cluster.isolate(owner)
    cluster.wait_for(lambda: works(cluster, other), "the other node takes over", PATIENCE)
    assert not cluster.containers[owner].program.is_running()
    cluster.power_off(owner)

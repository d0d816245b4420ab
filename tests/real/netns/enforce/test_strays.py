# SPDX-License-Identifier: Apache-2.0
"""A role's address or script on a node that does not own the role: somebody else put it there."""

import os
import signal

import pytest

from lab import Knocker, Role, boottime, paths

VIP = "10.77.0.100/24"
NEIGHBOUR_INDEX = 67
#: At most so often the log speaks of one address.
TOLD_EVERY_S = 10


def tells(cluster, name, words):
    """The first problem in the status of this member that contains the words."""
    status = cluster.wait_for(lambda: cluster.status(name), f"the daemon of {name} answers")
    return next((line for line in status.json["problems"] if words in line), None)


# With its whole network on lo the node would reach nobody: that is another fault.
@pytest.mark.parametrize(
    "vip, interface", [(VIP, "eth0"), ("10.77.0.100/32", "lo"), ("fd77::64/64", "eth0")]
)
def test_an_address_on_a_standby_is_told_everywhere_and_never_answered(make, vip, interface):
    """Fault 36: the address stands on a node that does not own it, too."""
    cluster = make(timing="lan", roles=[Role("web", vip)]).boot()
    has_gate = cluster.rely_on_gate()
    cluster.may_stand_in_silence = True
    beta, address = cluster.members["beta"].host, vip.split("/")[0]
    neighbour = cluster.lab.host("neighbour")
    cluster.switch.connect(neighbour, NEIGHBOUR_INDEX)
    # Who answers is told by the station that is asked, so the neighbour asks beta alone.
    knocker = Knocker(neighbour, address, beta, cluster.switch) if has_gate else None
    flags = " nodad" if ":" in vip else ""
    beta.ip(f"addr add {vip} dev {interface}{flags}")
    line = cluster.wait_for(lambda: tells(cluster, "beta", address), "beta tells of it")
    assert f"on interface {interface} of this host" in line
    cluster.wait_for(lambda: tells(cluster, "alpha", "web-ip: runs on beta"), "alpha tells of it")
    cluster.wait_for(lambda: tells(cluster, "w1", "web-ip: runs on beta"), "w1 tells of it")
    assert f"{address} is on interface {interface} of this host" in cluster.log("beta")
    out = cluster.command("beta", "check")[1]
    assert f"web-ip: the virtual address is on interface {interface} of this host" in out
    cluster.pass_time(1)
    if has_gate:
        assert set(knocker.stop().values()) == {0}, "beta never answers"
    beta.ip(f"addr del {vip} dev {interface}")
    cluster.wait_for(
        lambda: (
            not tells(cluster, "beta", address)
            and not tells(cluster, "alpha", "web-ip: runs on beta")
        ),
        "it is over",
    )
    cluster.wait_log("beta", f"{address} is no longer on this host")
    assert cluster.owner("web") == "alpha"


def test_a_standby_with_the_address_can_own_the_role_and_lets_go_of_both(make):
    """Fault 36: the address stands already where the role is moved to."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    if not cluster.rely_on_gate():
        pytest.skip("this host can have no packet gate")
    cluster.members["beta"].host.ip(f"addr add {VIP} dev eth0")
    cluster.wait_for(lambda: tells(cluster, "beta", "10.77.0.100"), "beta tells of it")
    cluster.must("alpha", "move", "web", "beta", "--wait")
    cluster.wait_for(lambda: not tells(cluster, "beta", "10.77.0.100"), "it is where it belongs")
    cluster.probe("web").wait_owner("beta")
    cluster.must("alpha", "move", "web", "alpha", "--wait")
    cluster.probe("web").wait_owner("alpha")
    assert cluster.watch.standing("10.77.0.100") == ["alpha"]
    assert not tells(cluster, "beta", "10.77.0.100")


def test_a_whole_network_on_lo_is_named_as_what_cuts_the_node_off(make):
    """Fault 36: the address was put on lo with the prefix of its network. The host then takes that
    whole network for itself and reaches nobody in it."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.may_stand_in_silence = True
    beta = cluster.members["beta"].host
    beta.ip(f"addr add {VIP} dev lo")
    line = cluster.wait_for(lambda: tells(cluster, "beta", "on interface lo"), "beta tells of it")
    assert "10.77.0.0/24" in line and "reaches no other host" in line, line
    cluster.wait_log("beta", "reaches no other host in 10.77.0.0/24")
    out = cluster.command("beta", "check")[1]
    assert "reaches no other host in 10.77.0.0/24" in out, out
    beta.ip(f"addr del {VIP} dev lo")
    cluster.settle()
    assert cluster.owner("web") == "alpha"


def test_an_address_that_comes_and_goes_on_a_standby_does_not_fill_the_log(make):
    """Fault 36: somebody adds and removes it again and again."""
    cluster = make(timing="lan", roles=[Role("web", "10.77.0.100/32")]).boot()
    cluster.may_stand_in_silence = True
    beta, since = cluster.members["beta"], boottime()
    beta.host.start(
        "flapper",
        [
            "/bin/sh",
            "-c",
            "for i in $(seq 300); do ip addr add 10.77.0.100/32 dev lo; "
            "ip addr del 10.77.0.100/32 dev lo; done; ip addr add 10.77.0.100/32 dev lo; "
            'echo \'{"event": "done", "t": 0}\'',
        ],
    ).wait_event("done", timeout=60)
    # What it is at the end is told, however much came before.
    cluster.wait_for(lambda: tells(cluster, "beta", "10.77.0.100"), "beta tells of it")
    lines = [line for line in beta.daemon.program.text().splitlines() if "10.77.0.100 is " in line]
    # In each period, that it has come and that it has gone.
    assert 1 <= len(lines) <= 2 * (1 + (boottime() - since) // TOLD_EVERY_S), lines


def test_an_interface_that_answers_for_no_role_is_told(make):
    """Fault 36: with arp_ignore 8 the kernel answers no question for the address of a role."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    beta = cluster.members["beta"]
    check = [paths.FAILOVERD, "check", *beta.options("config", "key", "state-dir", "run-dir")]
    before = beta.host.run(check)[1]
    assert "arp_ignore" not in before, before
    beta.host.run(["sysctl", "-qw", "net.ipv4.conf.eth0.arp_ignore=8"])
    after = beta.host.run(check)[1]
    assert "net.ipv4.conf.eth0.arp_ignore is 8" in after, after
    cluster.must("alpha", "move", "web", "beta", "--wait")
    cluster.wait_log("beta", "net.ipv4.conf.eth0.arp_ignore is 8")


def test_roles_with_the_same_command_are_no_strays(make):
    """Each node runs it for its own role, and must not take that for the other one."""
    job = {"type": "process", "command": "/bin/sleep 86399"}
    cluster = make(
        roles=[
            Role("web", resources={"app": job}, nodes=["alpha", "beta"]),
            Role("mail", resources={"job": job}, nodes=["beta", "alpha"]),
        ]
    ).boot()
    alpha = cluster.members["alpha"]
    check = [paths.FAILOVERD, "check", *alpha.options("config", "key", "state-dir", "run-dir")]
    told = "runs the resource's start command although this host does not own the resource's role"
    assert told not in alpha.host.run(check)[1]
    cluster.must("w1", "stop", "web")
    cluster.must("w1", "stop", "mail")
    cluster.wait_for(lambda: not cluster.status("alpha").process("app"), "it is down")
    alpha.host.start("by-hand", job["command"].split())
    cluster.wait_for(lambda: told in alpha.host.run(check)[1], "a process of somebody else is told")


@pytest.mark.keys(resource="stray")
def test_a_node_that_a_role_does_not_list_reports_its_stray_too(make, tmp_path):
    flag = f"{tmp_path}/up-on-$(uname -n)"
    app = {
        "type": "script",
        "start": f'/bin/sh -c "touch {flag}"',
        "status_interval": "1s",
        "stop": f'/bin/sh -c "rm -f {flag}"',
        "status": f'/bin/sh -c "test -e {flag}"',
        "stray": "report",
    }
    role = Role("web", nodes=["alpha"], resources={"app": app})
    cluster = make(timing="lan", roles=[role]).boot()
    (tmp_path / "up-on-beta").touch()
    for name in cluster.members:
        cluster.wait_for(lambda n=name: tells(cluster, n, "app: runs on beta"), f"{name} tells")
    (tmp_path / "up-on-beta").unlink()
    cluster.wait_for(lambda: not tells(cluster, "w1", "app: runs on beta"), "it is over")


def flagged(place, name, before_stop="true"):
    """A script that runs on a node while the file NAME-on-NODE exists."""
    flag = f"{place}/{name}-on-$(uname -n)"
    return {
        "type": "script",
        "start": f'/bin/sh -c "touch {flag}"',
        "status_interval": "1s",
        "stop": f'/bin/sh -c "{before_stop} && rm -f {flag}"',
        "stop_timeout": "60s",
        "status": f'/bin/sh -c "test -e {flag}"',
    }


def test_a_shutdown_gives_each_stray_one_stop_and_names_what_remains(make, tmp_path):
    hold, fail = tmp_path / "hold", tmp_path / "fail"
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                resources={
                    "fs": flagged(tmp_path, "fs"),
                    "db": flagged(tmp_path, "db", f"test ! -e {fail}"),
                    "app": flagged(tmp_path, "app", f"while test -e {hold}; do sleep 0.1; done"),
                },
            )
        ],
    ).boot()
    hold.touch()
    fail.touch()
    for name in ("app", "db", "fs"):
        (tmp_path / f"{name}-on-beta").touch()
        cluster.wait_for(lambda n=name: tells(cluster, "w1", f"{n}: runs on beta"), "it is found")
    daemon = cluster.members["beta"].daemon
    daemon.is_expected_to_end = daemon.program.is_expected_to_end = True
    os.kill(daemon.guard, signal.SIGTERM)
    cluster.wait_log("beta", "first stopping resources that run here without their role")
    hold.unlink()
    assert daemon.program.wait_end(60) == 0
    assert [flag.name for flag in tmp_path.glob("*-on-beta")] == ["db-on-beta"]
    left = [line for line in daemon.program.text().splitlines() if "as a stray" in line]
    assert len(left) == 1 and "resource db:" in left[0], left
    fail.unlink()


def test_a_stray_that_outlives_its_daemon_is_not_forgotten(make, tmp_path):
    app = flagged(tmp_path, "app") | {"stray": "report"}
    cluster = make(timing="lan", nodes=3, witnesses=2, roles=[Role("web", resources={"app": app})])
    cluster.boot()
    (tmp_path / "app-on-beta").touch()
    cluster.wait_for(lambda: tells(cluster, "w1", "app: runs on beta"), "it is found")
    daemon = cluster.members["beta"].daemon
    daemon.is_expected_to_end = daemon.program.is_expected_to_end = True
    os.kill(daemon.guard, signal.SIGTERM)
    assert daemon.program.wait_end(60) == 0
    cluster.wait_for(lambda: not tells(cluster, "w1", "app: runs on beta"), "beta is not heard")
    code, text, _ = cluster.command("w1", "status")
    assert code == 6 and "beta ran a resource of a role that it did not own" in text, text


def test_a_reload_that_would_forget_a_running_stray_is_refused(make, tmp_path):
    fail = tmp_path / "fail"
    web = Role("web", VIP, resources={"fs": flagged(tmp_path, "fs", f"test ! -e {fail}")})
    cluster = make(timing="lan", roles=[web]).boot()
    fail.touch()
    (tmp_path / "fs-on-beta").touch()
    cluster.wait_for(lambda: tells(cluster, "beta", "fs: runs on beta"), "it is found")

    def reload_with(resources, *words):
        web.resources = resources
        cluster.write_configuration("beta")
        return cluster.command("beta", "reload", *words)

    for resources in ({"fs": flagged(tmp_path, "other")}, {}):
        code, _, errors = reload_with(resources)
        assert code == 1 and "resource fs runs here as a stray" in errors, errors
    assert reload_with({}, "--dry-run", "--force")[0] == 0
    # With another name and a stop that works, it is found again.
    assert reload_with({"data": flagged(tmp_path, "fs")})[0] == 0
    cluster.wait_for(lambda: not (tmp_path / "fs-on-beta").exists(), "it is stopped")
    fail.unlink()

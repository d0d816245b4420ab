# SPDX-License-Identifier: Apache-2.0
"""Under default settings, a service that only its stop command ends never runs twice: the takeover
waits for the stop, and a host whose stop is late resets itself. A reboot in a PID namespace ends
that namespace, and nothing else."""

import json
import os
import signal
import time

import pytest

from lab import Role
from lab.cluster import idle_roles
from real.netns.enforce.test_forced_release import PATIENCE, Ledger

DEFAULTS = {"accept_overlap": None}
VIP = "10.77.0.100/24"
NO_REBOOT = ["setpriv", "--bounding-set=-sys_boot", "--inh-caps=-sys_boot"]


def ledger_of(make, directory, stop_timeout, **keys):
    return Ledger(make, directory, stop_timeout=stop_timeout, settings=DEFAULTS, **keys)


def wait_alone_on_beta(ledger):
    def has_arrived():
        is_there = bool(ledger.runs("beta"))
        assert not (is_there and ledger.runs("alpha")), "the service runs twice"
        return is_there

    ledger.cluster.wait_for(has_arrived, "the service runs on beta", PATIENCE)


def expect_reset(cluster):
    """The processes of a namespace end one by one, so guard or worker may see the other go."""
    alpha = cluster.members["alpha"]
    _, told = alpha.host.run(["readlink", "/proc/self/ns/pid"])
    assert "pid:[" in told and os.readlink("/proc/self/ns/pid") not in told
    alpha.daemon.is_expected_to_end = True
    alpha.daemon.deaths_caused = alpha.daemon.guard_deaths_caused = 1
    return alpha


def test_a_stop_of_six_seconds_is_waited_for_and_delays_no_other_role(make, tmp_path):
    """Fault 44: a stop that takes longer than the cluster's `release`."""
    ledger = ledger_of(make, tmp_path, "10s", others=[Role("quick", VIP)])
    cluster = ledger.cluster
    ledger.takes("alpha", 6)
    cluster.isolate("alpha")
    cluster.wait_up("quick", "beta", seen_by="beta")
    assert ledger.where() == ["alpha"]
    wait_alone_on_beta(ledger)
    assert cluster.members["alpha"].host.is_on()


@pytest.mark.parametrize("fault", ["fails", "hangs", "worker stopped", "guard stopped"])
def test_a_host_whose_stop_is_late_resets_itself_in_time(make, tmp_path, fault):
    ledger = ledger_of(make, tmp_path, "2s")
    cluster = ledger.cluster
    alpha = expect_reset(cluster)
    if fault == "fails":
        ledger.stick("alpha")
    else:
        ledger.takes("alpha", 1000)
    cluster.isolate("alpha")
    if fault.endswith("stopped"):
        os.kill(getattr(alpha.daemon, fault.split()[0]), signal.SIGSTOP)
    wait_alone_on_beta(ledger)
    assert not alpha.host.is_on()
    cluster.power_off("alpha")
    (reason,) = (alpha.directory / "state").glob("last-escalation*")
    assert "its stop has not succeeded" in reason.read_text()


@pytest.mark.parametrize("edit", ["moved", "renamed", "renamed in a full file"])
def test_a_host_that_nobody_hears_resets_itself_for_an_orphan(make, tmp_path, edit):
    others = [Role("r0", "10.77.0.100/24", nodes=["beta", "alpha"])]
    others += idle_roles(62 if edit.endswith("full file") else 0, ["beta", "alpha"])
    ledger = ledger_of(make, tmp_path, "15s", others=others)
    cluster, web = ledger.cluster, ledger.cluster.roles[0]
    if edit == "moved":
        cluster.wait_up_on_best("r0", "beta")
        others[0].resources = web.resources
        web.resources = {"idle": {"type": "process", "command": "/bin/sleep 1000"}}
    else:
        web.name = "shop"
    alpha = expect_reset(cluster)
    ledger.stick("alpha")
    cluster.write_configuration()
    for name in ("w1", "beta"):
        cluster.must(name, "reload")
    cluster.command("alpha", "reload", "--force")  # It must not wait for the stop.
    cluster.isolate("alpha")
    wait_alone_on_beta(ledger)
    assert not alpha.host.is_on()
    cluster.power_off("alpha")


def test_a_daemon_that_exits_with_a_failed_stop_resets_the_host(make, tmp_path):
    ledger = ledger_of(make, tmp_path, "1s")
    alpha = expect_reset(ledger.cluster)
    ledger.stick("alpha")
    os.kill(alpha.daemon.guard, signal.SIGTERM)
    wait_alone_on_beta(ledger)
    assert not alpha.host.is_on()
    ledger.cluster.power_off("alpha")


def test_a_resource_that_never_started_resets_nothing(make, tmp_path):
    """Its stop is only a precaution, and is killed here because it hangs."""
    first = {"type": "process", "ready": "notify", "start_timeout": "10m"}
    first["command"] = f"/bin/sh -c 'touch {tmp_path}/begun; exec sleep 1000'"
    never = {"type": "script", "start": "/bin/true", "stop_timeout": "1s"}
    never["stop"] = f"/bin/sh -c 'test ! -e {tmp_path}/hangs || sleep 1000'"
    resources = {"first": first, "never": never}
    (tmp_path / "hangs").touch()
    cluster = make(timing="lan", roles=[Role("web", resources=resources)], settings=DEFAULTS)
    cluster.start_all()
    cluster.wait_log("alpha", "web: acquired")
    cluster.wait_for((tmp_path / "begun").exists, "the first resource is starting")
    cluster.isolate("alpha")
    cluster.wait_log("alpha", "resource never: may still run here")
    cluster.wait_log("beta", "web: acquired")
    assert cluster.members["alpha"].host.is_on()
    (tmp_path / "hangs").unlink()
    cluster.wait_log("alpha", "resource never: down after")


def test_a_start_that_fails_half_way_is_covered_like_one_that_succeeds(make, tmp_path):
    """As a script that mounts a disk for a program that then fails. Its stop gives up at the
    missing program, and nothing tells the daemon that the disk is still mounted."""
    app = {"type": "script", "stop": "/bin/false", "stop_timeout": "1s"}
    app["start"] = f"/bin/sh -c 'touch {tmp_path}/$(uname -n); test $(uname -n) = beta'"
    cluster = make(timing="lan", roles=[Role("web", resources={"app": app})], settings=DEFAULTS)
    cluster.start_all()
    cluster.wait_log("alpha", "resource app: may still run here")
    alpha = expect_reset(cluster)
    assert cluster.holds_for(6, lambda: alpha.host.is_on() and not (tmp_path / "beta").exists())
    cluster.isolate("alpha")
    cluster.wait_for((tmp_path / "beta").exists, "beta starts it", PATIENCE)
    assert not alpha.host.is_on()
    cluster.power_off("alpha")
    cluster.power_off("beta")


def test_a_stop_that_fails_until_shortly_before_its_timeout_resets_nothing(make, tmp_path):
    """As for a mount, which is busy until its user has stopped."""
    ledger = ledger_of(make, tmp_path, "11s")
    ledger.stick("alpha")
    ledger.cluster.isolate("alpha")
    ledger.cluster.wait_log("alpha", "repeating the stop")
    ledger.cluster.pass_time(9)
    ledger.mend("alpha")
    wait_alone_on_beta(ledger)
    assert ledger.cluster.members["alpha"].host.is_on()


def test_a_reload_does_not_restart_a_forced_stop(make, tmp_path):
    ledger = ledger_of(make, tmp_path, "6s")
    ledger.takes("alpha", 5)
    ledger.cluster.isolate("alpha")
    ledger.cluster.wait_log("alpha", "lease expired")
    ledger.cluster.pass_time(3)
    ledger.cluster.command("alpha", "reload")
    wait_alone_on_beta(ledger)
    assert ledger.cluster.members["alpha"].host.is_on()


def test_a_member_tells_that_the_owner_asks_for_no_time_to_stop(make, tmp_path):
    """An owner of version 0.10 sends the same as one whose file accepts the overlap."""
    cluster = Ledger(make, tmp_path).cluster
    file = cluster.members["beta"].directory / "failoverd.ini"
    file.write_text(file.read_text().replace("accept_overlap = yes", ""))
    cluster.must("beta", "reload")
    cluster.wait_for(
        lambda: "web may run twice, as alpha asks" in cluster.command("beta", "status")[1], "a risk"
    )


def test_a_planned_move_waits_only_for_the_real_stop(make, tmp_path):
    ledger = ledger_of(make, tmp_path, "5m")
    ledger.cluster.must("w1", "move", "web", "beta", "--wait", "--timeout", "30s")
    assert ledger.where() == ["beta"]


def test_a_host_that_cannot_reset_itself_refuses_the_role(make, tmp_path):
    ledger = ledger_of(make, tmp_path, "2s")
    cluster = ledger.cluster
    cluster.end_daemon("beta", signal.SIGTERM)
    cluster.members["beta"].launcher = NO_REBOOT
    cluster.start("beta")
    cluster.wait_log("beta", "the host cannot reset itself")
    code, _, err = cluster.command("w1", "move", "web", "beta", "--wait")
    assert code == 1 and ledger.where() == ["alpha"], err
    code, out, _ = cluster.command("beta", "check")
    assert code != 0 and "add `accept_overlap = yes` to [resource app]" in out

    cluster.roles[0].resources["app"]["accept_overlap"] = "yes"
    cluster.write_configuration()
    for member in cluster.members:
        cluster.must(member, "reload")
    cluster.settle()
    cluster.must("w1", "move", "web", "beta", "--wait")
    assert ledger.where() == ["beta"]


def test_check_tells_the_release_that_a_takeover_waits_for(make, tmp_path):
    ledger = ledger_of(make, tmp_path, "2s", others=[Role("quick", VIP)])
    cluster = ledger.cluster
    found = json.loads(cluster.command("beta", "check", "--json")[1])
    web, quick = found["roles"]
    assert quick["takeover_ms"] == found["takeover_ms"] and web["release_ms"] == 5000
    assert "stop_timeout" in web["advice"] and "app" in web["advice"]
    assert (
        f"web: within {web['takeover_ms'] / 1000:.1f}"[:-1] in cluster.command("beta", "check")[1]
    )
    expect_reset(cluster)
    began = time.monotonic()
    cluster.power_off("alpha")
    cluster.wait_for(lambda: ledger.runs("beta"), "the service runs on beta", PATIENCE)
    assert time.monotonic() - began > web["release_ms"] / 1000


def test_after_a_reboot_a_role_waits_for_no_slower_role(make, tmp_path):
    script = {"type": "script", "start": "/bin/true", "stop": "/bin/true", "stop_timeout": "5m"}
    ledger = ledger_of(make, tmp_path, "1s", others=[Role("slow", resources={"long": script})])
    ledger.cluster.power_off("beta")
    ledger.cluster.power_on("beta")
    ledger.cluster.isolate("alpha")
    ledger.cluster.wait_log("beta", "web: acquired", timeout=PATIENCE)
    assert "slow: acquired" not in ledger.cluster.log("beta")

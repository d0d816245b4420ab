# SPDX-License-Identifier: Apache-2.0
"""A service that runs and does not serve: how soon it is replaced, and what is said meanwhile."""

import json
import os
import re
import signal
import time

import pytest

from daemon.typed import DONE, Host, failoverd
from lab.loopback import until


def with_app(cluster, command, keys=""):
    cluster.config.write_text(cluster.configuration.replace("/bin/sleep 1000", command) + keys)


def app_of(member):
    return (member.status() or {"resources": [{}]})["resources"][0]


@pytest.mark.ci
def test_check_prints_the_bound_of_each_role_with_its_parts(tmp_path):
    host = Host(tmp_path)
    host.write(host.good() + "probe = exec /bin/true\n")
    result = host.check()
    assert result.code == DONE, result.text
    (bound,) = re.findall(r"role \S+ is served again within (\S+) s", result.out)
    assert bound == "96.151"
    assert "4 x (18s to notice + 5s to stop) + 1400ms between restarts" in result.out
    assert json.loads(failoverd("check", *host.options(), "--json").out)["roles"][0][
        "served_ms"
    ] == pytest.approx(96151, 1e-5)


def test_a_hung_program_that_ignores_its_signal_does_not_get_its_stop_timeout(cluster, tmp_path):
    alive = tmp_path / "alive"
    alive.touch()
    command = "/usr/bin/env --ignore-signal=TERM /bin/sleep 1000"
    keys = f"probe = file {alive}\nprobe_interval = 200ms\nstop_timeout = 10m\n"
    with_app(cluster, command, keys)
    cluster.start().owned(by="alpha")
    pid = app_of(cluster.alpha)["pid"]
    began = time.monotonic()
    alive.unlink()
    until(lambda: app_of(cluster.alpha)["pid"] != pid, "it is killed")
    assert time.monotonic() - began > 5, "it had time to exit by itself"
    for member in cluster.nodes:
        member.kill()


@pytest.mark.ci
def test_check_names_a_role_without_a_probe_and_still_succeeds(tmp_path):
    host = Host(tmp_path)
    result = host.check()
    assert result.code == DONE, result.text
    assert re.search(r"role \S+ has no probe.*\[resource app\]", result.out), result.out
    host.write(host.good() + "probe = exec /bin/true\n")
    assert "has no probe" not in host.check().out


def all_say(cluster, field, text):
    return all(text in " ".join(member.status()[field]) for member in cluster.members)


def all_are_well(cluster):
    return all(
        status["healthy"] and "app" not in " ".join(status["risks"])
        for status in (member.status() for member in cluster.members)
    )


def crash(member):
    pid = app_of(member)["pid"]
    os.kill(pid, signal.SIGKILL)
    until(
        lambda: (app := app_of(member))["state"] == "up" and app["pid"] not in (pid, None),
        "it runs again",
    )


def test_a_crash_loop_is_a_problem_on_every_member_and_one_crash_is_not(cluster):
    cluster.start().owned(by="alpha")
    crash(cluster.alpha)
    assert cluster.alpha.status()["healthy"]
    crash(cluster.alpha)
    assert not cluster.alpha.status()["healthy"]
    until(lambda: all_say(cluster, "problems", "resource app keeps failing"), "all know it")
    until(lambda: all_are_well(cluster), "the alarm ends")
    assert app_of(cluster.alpha)["restarts"] == 2


def test_a_failing_probe_is_a_problem_on_every_member_before_it_fails_the_resource(
    cluster, tmp_path
):
    alive = tmp_path / "alive"
    alive.touch()
    keys = f"probe = file {alive}\nprobe_interval = 500ms\nprobe_fall = 100\n"
    with_app(cluster, "/bin/sleep 1000", keys)
    cluster.start().owned(by="alpha")
    alive.unlink()
    until(lambda: all_say(cluster, "problems", "resource app may not serve"), "all know it")
    alive.touch()
    until(lambda: all_are_well(cluster), "the alarm ends")
    assert app_of(cluster.alpha)["restarts"] == 0

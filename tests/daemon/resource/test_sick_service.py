# SPDX-License-Identifier: Apache-2.0
"""A service that runs and does not serve: how soon it is replaced, and what is said meanwhile."""

import json
import re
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

# SPDX-License-Identifier: Apache-2.0
"""Probes decide where a role runs: its process lives on, and does not answer any more."""

import pytest

from lab import Role

VIP = "10.77.0.100/24"

#: A server for the port, until the file is there: then it lives on, and is deaf.
SERVER = """import os, select, socket, sys, time
server = socket.create_server(("127.0.0.1", 8080))
while not os.path.exists(sys.argv[1]):
    if select.select([server], [], [], 0.02)[0]:
        server.accept()[0].close()
server.close()
time.sleep(1000)
"""


def test_a_role_moves_when_its_service_does_not_answer_any_more(make, tmp_path):
    program, deaf = tmp_path / "server.py", tmp_path / "deaf"
    program.write_text(SERVER)
    command = f"/bin/sh -c 'exec /usr/bin/python3 {program} {deaf}-$FAILOVERD_NODE'"
    app = {
        "type": "process",
        "command": command,
        "probe": "tcp 127.0.0.1:8080",
        "probe_interval": "200ms",
        "restart": "none",
    }
    cluster = make(roles=[Role("web", VIP, resources={"app": app})]).boot()
    (tmp_path / "deaf-alpha").touch()
    cluster.wait_log(
        "alpha",
        "app: probe tcp 127.0.0.1:8080 failed 3 times in a row: "
        "connection refused; role web fails on this node",
    )
    cluster.wait_up("web", "beta")
    cluster.probe("web").wait_owner("beta")


def boot_with_probe_lease(make, tmp_path):
    """The service ignores SIGTERM, and its probe fails while the file deaf-NODE exists."""
    deaf = tmp_path / "deaf"
    app = {
        "type": "process",
        "command": "/bin/sh -c 'trap : TERM; while true; do sleep 0.1; done'",
        "probe": f"exec /bin/sh -c 'test ! -e {deaf}-$FAILOVERD_NODE'",
        "probe_interval": "500ms",
        "probe_lease": "yes",
        "stop_timeout": "1h",
    }
    return make(timing="lan", roles=[Role("web", VIP, resources={"app": app})]).boot()


@pytest.mark.keys(resource="probe_lease")
def test_an_owner_whose_service_hangs_loses_its_lease_although_it_cannot_be_stopped(make, tmp_path):
    """Its restart in place would take as long as stop_timeout, with heartbeats all the time."""
    cluster = boot_with_probe_lease(make, tmp_path)
    (tmp_path / "deaf-alpha").touch()
    cluster.wait_log("alpha", "its resources have not answered for")
    cluster.wait_up("web", "beta")
    cluster.probe("web").wait_owner("beta")


def test_with_probe_lease_a_maintenance_keeps_the_lease_until_it_ends(make, tmp_path):
    cluster = boot_with_probe_lease(make, tmp_path)
    cluster.must("alpha", "maintenance", "app")
    (tmp_path / "deaf-alpha").touch()
    cluster.wait_log("alpha", "ignored until the maintenance")
    assert cluster.holds_for(2 * cluster.promise, lambda: not cluster.said_anywhere("web: releas"))
    cluster.must("alpha", "maintenance", "app", "--end")
    cluster.wait_log("alpha", "its resources have not answered for")
    cluster.wait_up("web", "beta")

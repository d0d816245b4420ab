#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A Group Policy takes the right "Log on as a batch job" from failoverd-services, which shows at
the next reload. Nothing that runs is restarted, and giving the right back is the whole repair.

usage: logon_right.py FAILOVERD ACTOR
"""

import json
import shutil
import socket
import sys
from pathlib import Path

from accounts import COMMON, LAB, LOG, WHO, lines
from console import daemon_with
from event_log import wait_until
from service import PATIENCE_S, REFUSED, copy_to_drive, run

RIGHT, ADVICE = LAB / "batch" / COMMON, "Log on as a batch job"
ROLE = """[role app]
resources = web, worker
[resource web]
type = process
user = root
command = {who}/web sleep
stop_timeout = 1s
probe = tcp 127.0.0.1:{port}
probe_interval = 1s
probe_timeout = 30s
[resource worker]
type = process
command = {who}/worker sleep
stop_timeout = 1s
probe = exec {who}/probe
probe_interval = 1s
probe_timeout = 30s
"""


def status(program):
    return run(program, "status", expected=None)


def network_probes_need_no_right(server):
    """Each run of the probe connects once. The first may have come before the reload."""
    server.setblocking(False)
    try:
        while server.accept():
            pass
    except BlockingIOError:
        server.settimeout(PATIENCE_S)
    for _ in range(4):
        server.accept()[0].close()
    users = [line.split(maxsplit=1)[1] for line in lines(LAB / "logons")]
    assert "LocalService" in users, users
    assert lines(LAB / "probes")[-1] == "LOCAL SERVICE without handles", lines(LAB / "probes")


def main(program, actor):
    shutil.rmtree(WHO, ignore_errors=True)
    WHO.mkdir()
    with socket.create_server(("127.0.0.1", 0)) as server:
        who = f"'Z:{actor}' who C:/who"
        with daemon_with(program, ROLE.format(who=who, port=server.getsockname()[1])):
            assert lines(LAB / "probes")[-1] == f"{COMMON} without handles"
            RIGHT.unlink()
            try:
                run(program, "reload")
                network_probes_need_no_right(server)
                said = status(program)
                assert "worker is not monitored" in said and ADVICE in said, said
                assert "degraded" in said and "web is not monitored" not in said, said
                said = run(program, "check", expected=REFUSED)
                assert "MISSING  worker user" in said and ADVICE in said, said
            finally:
                RIGHT.touch()
            runs = len(lines("probe"))
            wait_until(lambda: len(lines("probe")) > runs, LOG)
            run(program, "check")
            wait_until(lambda: ADVICE not in status(program), LOG)
            resources = json.loads(run(program, "status", "--json", expected=None))["resources"]
            assert [resource["state"] for resource in resources] == ["up", "up"], resources
            assert len(lines("web")) == len(lines("worker")) == 1


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), Path(sys.argv[2]).resolve())

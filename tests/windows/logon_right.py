#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A Group Policy takes the right "Log on as a batch job" from failoverd-services. Nothing that
runs is restarted, what runs can still be stopped, and giving the right back is the whole repair.

usage: logon_right.py FAILOVERD ACTOR
"""

import shutil
import socket
import sys
from pathlib import Path

from accounts import COMMON, LAB, LOG, WHO, lines
from console import daemon_with
from event_log import wait_until
from service import PATIENCE_S, REFUSED, copy_to_drive, run, run_json

RIGHT, ADVICE = LAB / "batch" / COMMON, "Log on as a batch job"
PROBED = """[role app]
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
type = service
unit = worker
probe = exec {who}/probe
probe_interval = 1s
probe_timeout = 30s
"""
SCRIPT = """[role app]
resources = script
[resource script]
type = script
start = {who}/start
stop = {who}/stop
accept_overlap = yes
probe = tcp 127.0.0.1:{port}
probe_interval = 1s
probe_timeout = 30s
"""


def status(program):
    return run(program, "status", expected=None)


def expect_probes(server):
    """Each run of the probe connects once. Earlier connections do not count."""
    server.setblocking(False)
    try:
        while server.accept():
            pass
    except BlockingIOError:
        server.settimeout(PATIENCE_S)
    for _ in range(4):
        server.accept()[0].close()


def a_new_worker_keeps_the_logon(program, server):
    RIGHT.unlink()
    run(program, "reload")
    expect_probes(server)
    said = run(program, "check", expected=REFUSED)
    assert "MISSING  script user" in said and ADVICE in said, said
    assert ADVICE in status(program)
    assert lines("start") == [COMMON] and not lines("stop")
    run(program, "stop", "app")
    wait_until(lambda: lines("stop") == [COMMON], LOG)


def a_new_daemon_does_without_the_right(program, server):
    expect_probes(server)
    assert set(lines(LAB / "probes")) == {"LOCAL SERVICE without handles"}
    said = status(program)
    assert "worker is not monitored" in said and ADVICE in said, said
    assert "degraded" in said and "web is not monitored" not in said, said
    RIGHT.touch()
    wait_until(lambda: lines("probe"), LOG)
    run(program, "check")
    wait_until(lambda: ADVICE not in status(program), LOG)
    resources = run_json(program, "status")["resources"]
    assert [(each["state"], each["restarts"]) for each in resources] == [("up", 0)] * 2, resources


def main(program, actor):
    shutil.rmtree(WHO, ignore_errors=True)
    WHO.mkdir()
    service = ["start=", "demand", "binPath=", f"Z:{actor} service"]
    run("sc", "create", "worker", *service, expected=None)
    with socket.create_server(("127.0.0.1", 0)) as server:
        values = {"who": f"'Z:{actor}' who C:/who", "port": server.getsockname()[1]}
        try:
            with daemon_with(program, SCRIPT.format(**values)):
                a_new_worker_keeps_the_logon(program, server)
            (LAB / "probes").unlink()
            with daemon_with(program, PROBED.format(**values), RIGHT.unlink):
                a_new_daemon_does_without_the_right(program, server)
        finally:
            RIGHT.touch()
            run("sc", "delete", "worker")


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), Path(sys.argv[2]).resolve())

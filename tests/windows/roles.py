#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Roles of a daemon on Windows: a service that hangs, one that comes back without its role, a
file and a value of the registry that only the owner has, and replicated data.

usage: roles.py FAILOVERD ACTOR EXAMPLE
"""

import contextlib
import os
import re
import shutil
import signal
import socket
import sys
from pathlib import Path

from event_log import kill_worker, signal_daemon, start, stop, wait_until
from service import NOT_RUNNING, copy_to_drive, prepare, run, run_json

PREFIX = Path(os.environ["WINEPREFIX"])
DRIVE, LOG = PREFIX / "drive_c", PREFIX / "roles"
ROLE = "[role app]\nnodes = alpha\nresources = {}\n"
PROBED = """[resource beacon]
type = service
unit = probed
probe = file C:/beats newer 2s
probe_interval = 500ms
probe_timeout = 30s
probe_fall = 1
"""
REPLICATED = """[resource proxy]
type = process
command = {} sleep
everywhere = yes
restart_dependents = no
[resource data]
type = replicated
driver = C:/copy/driver.cmd
status_timeout = 1m
"""
#: Its data is nothing but the id.
DRIVER = """@echo off
cd /d %~dp0
goto %~1
:create
>id echo id=%FAILOVERD_DATA_ID%
goto status
:start
:demote
echo state=replica>state
goto status
:promote
echo state=primary>state
goto status
:stop
del state
:status
if not exist id goto empty
type id
if exist state (type state) else (echo state=stopped)
exit /b
:empty
echo state=empty
"""


def read_log():
    return LOG.read_text(errors="replace")


@contextlib.contextmanager
def role_up(program, resources, sections):
    # With a lease that outlasts the start of a program on a busy machine.
    prepare(program, ROLE.format(resources) + sections, timing="wan")
    daemon = start(program, LOG)
    try:
        wait_until(lambda: "app: up" in read_log(), LOG)
        yield daemon
    finally:
        stop(daemon)


def a_service_that_hangs_is_restarted():
    """Its process lives, and Windows says that it runs."""
    hang, beats = DRIVE / "hang", DRIVE / "beats"

    def writer():
        return beats.read_text().splitlines()[-2].split()[1]

    hung = writer()
    hang.touch()
    wait_until(lambda: not hang.exists() and writer() != hung, LOG)
    assert re.search(r"beacon.*probe.*C:/beats", read_log()), read_log()


def a_service_that_comes_back_without_its_role_is_stopped(program, actor):
    """As by an installer that enables it."""

    def is_stopped():
        return "STOPPED" in run("sc", "query", "probed")

    run(program, "stop", "app")
    wait_until(lambda: "app: released" in read_log() and is_stopped(), LOG)
    run(actor, "force", "probed")
    wait_until(
        lambda: "beacon: ran on alpha, which did not own its role: stopped" in read_log(), LOG
    )
    assert is_stopped()
    run(program, "start", "app")
    wait_until(lambda: read_log().count("app: up") == 2, LOG)


def is_free(port):
    with socket.socket(type=socket.SOCK_DGRAM) as other, contextlib.suppress(OSError):
        other.bind(("127.0.0.1", port))
        return True
    return False


def the_guard_keeps_the_port_while_no_worker_runs(program):
    config = (DRIVE / "ProgramData/failoverd/failoverd.ini").read_text()
    port = int(re.search(r"port = (\d+)", config)[1])
    joins = read_log().count("joined as incarnation")
    signal_daemon(signal.SIGSTOP, is_for_worker=False)
    try:
        kill_worker()
        run(program, "status", expected=NOT_RUNNING)
        assert not is_free(port)
    finally:
        signal_daemon(signal.SIGCONT, is_for_worker=False)
    wait_until(lambda: read_log().count("joined as incarnation") > joins, LOG)
    assert "in use by another process" not in read_log(), read_log()


def may_vote(program):
    status = run_json(program, "status")
    return not status["abstaining"] and not status["relearning"]


def replicated_data_is_seeded_beside_what_runs_everywhere(program, actor):
    copy = DRIVE / "copy"
    shutil.rmtree(copy, ignore_errors=True)
    copy.mkdir()
    (copy / "driver.cmd").write_text(DRIVER, newline="\r\n")
    place = prepare(
        program,
        ROLE.format("proxy, data") + REPLICATED.format(f"Z:{Path(actor).resolve()}"),
        timing="wan",
    )
    daemon = start(program, LOG)
    try:
        wait_until(lambda: "resource proxy: up" in read_log(), LOG)
        wait_until(
            lambda: (
                "not seeded: this copy of the data is empty"
                in run(program, "status", "app", expected=None)
                and may_vote(program)
            ),
            LOG,
        )
        run(program, "seed", "app", "alpha")
        wait_until(lambda: "app: up at" in read_log(), LOG)
        assert (copy / "state").read_text() == "state=primary\n"
        run(program, "stop", "app")
        wait_until(lambda: "resource proxy: down" in read_log(), LOG)
        assert (copy / "state").read_text() == "state=replica\n"
    finally:
        stop(daemon)
        shutil.rmtree(place / "state", ignore_errors=True)  # it has the stop and the seed
    assert not (copy / "state").exists()


def expect_settings(sections, whose):
    key = re.search(r"HKLM[^']*", sections).group()
    assert f"{whose}.xml" in run("reg", "query", key, "/ve")
    assert (DRIVE / "ssis/owner.xml").read_text() == whose


def main(program, actor, example):
    text = Path(example).read_text().replace("S:", "C:")
    settings = text[text.index("[resource file]") : text.index("[resource service]")]
    (DRIVE / "ssis").mkdir(exist_ok=True)
    (DRIVE / "ssis/MsDtsSrvr.ini.xml").write_text("owner")
    (DRIVE / "ssis/standby.xml").write_text("standby")
    (DRIVE / "beats").unlink(missing_ok=True)
    run(program, "service", "install")  # makes the directory
    run(program, "service", "uninstall")
    run(
        "sc",
        "create",
        "probed",
        "start=",
        "demand",
        "binPath=",
        f"Z:{Path(actor).resolve()} beacon C:/beats 0 C:/hang",
    )
    try:
        with role_up(program, "file, registry, beacon", settings + PROBED):
            expect_settings(settings, "owner")
            a_service_that_hangs_is_restarted()
            a_service_that_comes_back_without_its_role_is_stopped(program, actor)
            the_guard_keeps_the_port_while_no_worker_runs(program)
        expect_settings(settings, "standby")
    finally:
        run("sc", "delete", "probed")
    replicated_data_is_seeded_beside_what_runs_everywhere(program, actor)


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), *sys.argv[2:])

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The installer, silently: installs, upgrades under a role that is up, and uninstalls.

usage: installer.py FAILOVERD-SETUP.EXE ACTOR
"""

import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from service import NOT_RUNNING, PATIENCE_S, prepare, run

FAILED, BAD_DIRECTORY = 2, 3
DRIVE = Path(os.environ["WINEPREFIX"]) / "drive_c"
PROGRAMS = DRIVE / "Program Files" / "failoverd"
PROGRAM = PROGRAMS / "failoverd.exe"
PLACE = DRIVE / "ProgramData" / "failoverd"
ENVIRONMENT = r"HKLM\SYSTEM\CurrentControlSet\Control\Session Manager\Environment"
ROLE = """
[role app]
nodes = alpha
resources = sleeper
[resource sleeper]
type = process
command = '{actor}' sleep
"""


def read_path():
    return run("reg", "query", ENVIRONMENT, "/v", "PATH").split("REG_EXPAND_SZ")[-1].strip()


def write_path(path):
    run("reg", "add", ENVIRONMENT, "/v", "PATH", "/t", "REG_EXPAND_SZ", "/d", path, "/f")


def status():
    told = json.loads(run(PROGRAM, "status", "--json"))
    return {"worker": told["pid"], "guard": told["guard"]["pid"],
            "service": told["resources"][0]["pid"], "epoch": told["roles"][0]["epoch"]}


def until(holds):
    limit = time.monotonic() + PATIENCE_S
    while not holds():
        assert time.monotonic() < limit
        time.sleep(0.1)


def uninstall(*options):
    run(PROGRAMS / "uninstall.exe", "/S", *options)
    until(lambda: not PROGRAMS.exists())  # it goes on after its first process has ended


def a_directory_that_others_can_change_is_left_alone(setup):
    shared = DRIVE / "shared"
    shared.mkdir()
    shared.chmod(0o777)
    for directory in r"C:\shared", r"C:\shared\below":
        run(setup, "/S", f"/D={directory}", expected=BAD_DIRECTORY)
    shared.rmdir()  # it is empty


def first_time(setup, path):
    run(setup, "/S")
    assert read_path() == path + r";C:\Program Files\failoverd"
    assert "key-of-alpha" in (PLACE / "failoverd.ini").read_text()
    run(PROGRAM, "status", expected=NOT_RUNNING)
    assert (PROGRAMS / "fence_hyperv.ps1").exists() and (PROGRAMS / "completion.ps1").exists()
    assert "usage" in run(PROGRAMS / "failoverd-web.exe", "--help")
    assert "usage" in run(PROGRAMS / "failoverd-tools.exe", "replay", "--help")


def upgrade(setup):
    """Only the worker is another one afterwards; after a refusal, not even that."""
    config = (PLACE / "failoverd.ini").read_text()
    before = status()
    for _ in range(2):  # the guard still runs from the first file
        run(setup, "/S")
        after = status()
        assert after["worker"] != before["worker"]
        assert after == before | {"worker": after["worker"]}, (before, after)
    assert (PLACE / "failoverd.ini").read_text() == config
    (PLACE / "failoverd.ini").write_text("[cluster]")
    run(setup, "/S", expected=FAILED)
    assert status() == after


def main(setup, actor):
    shutil.rmtree(PLACE, ignore_errors=True)
    a_directory_that_others_can_change_is_left_alone(setup)
    before = read_path()
    path = before + ";C:\\tools" * 300  # longer than a string of the installer
    write_path(path)
    try:
        first_time(setup, path)
        # With a lease that outlasts the start of a program on a busy machine.
        prepare(PROGRAM, ROLE.format(actor=f"Z:{Path(actor).resolve()}"), timing="wan")
        run(PROGRAM, "service", "start")
        until(lambda: ": healthy" in run(PROGRAM, "status", expected=None))
        upgrade(setup)
    except AssertionError as problem:
        logs = [PROGRAMS / "setup.log", PLACE / "failoverd.log"]
        raise AssertionError("\n".join(log.read_text() for log in logs)) from problem
    finally:
        uninstall()
        path_after = read_path()
        write_path(before)
    assert path_after == path
    assert {file.name for file in PLACE.iterdir()} == {
        "failoverd.ini", "failoverd.ini.applied", "node.key", "state"}
    (PLACE / "failoverd.ini").unlink()  # the broken one, with which no service would start
    run(setup, "/S")
    uninstall("/PURGE")
    assert not PLACE.exists()
    assert read_path() == before
    print("installed, upgraded twice, refused an upgrade, uninstalled, purged")


if __name__ == "__main__":
    main(*sys.argv[1:])

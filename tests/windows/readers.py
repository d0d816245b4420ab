#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""No program that reads the daemon's files, such as a backup or a virus scanner, disturbs a role.

usage: readers.py FAILOVERD ACTOR
"""

import contextlib
import os
import subprocess
import sys
from pathlib import Path

from event_log import kill_worker, start, stop, wait_until
from service import copy_to_drive, prepare, run

PREFIX = Path(os.environ["WINEPREFIX"])
DRIVE, LOG = PREFIX / "drive_c", PREFIX / "readers"
DATA = DRIVE / "ProgramData/failoverd"
#: What a reader lets others do: FILE_SHARE_READ, FILE_SHARE_WRITE and FILE_SHARE_DELETE.
NOTHING, READ, ALL = 0, 1, 7
#: Longer than any call waits unless it has to succeed.
BRIEF_MS = 400
READERS = (ALL, 0), (READ, BRIEF_MS), (NOTHING, BRIEF_MS)
ROLE = """[role app]
nodes = alpha
resources = service
[resource service]
type = service
unit = read
"""
SLOW = ("--timeout", "50s")


def read_log():
    return LOG.read_text(errors="replace")


@contextlib.contextmanager
def reading(actor, sharing, each_ms=0, pattern="**/*"):
    """Keeps these files open; with `each_ms`, opens each again and again for so long."""
    files = [f"C:/{path.relative_to(DRIVE)}" for path in DATA.glob(pattern) if path.is_file()]
    assert files
    with subprocess.Popen(
        ["wine", actor, "hold", str(sharing), str(each_ms), *files],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as reader:
        assert reader.stdout.readline() == "open\n"
        yield


@contextlib.contextmanager
def role_stays():
    releases = read_log().count("app: releas")
    yield
    assert read_log().count("app: releas") == releases, read_log()


def edit():
    """Adds a key that changes nothing which runs, or removes it again."""
    file, key = DATA / "failoverd.ini", "[role app]\nfailback = 1h\n"
    text = file.read_text()
    file.write_text(
        text.replace(key, "[role app]\n") if key in text else text.replace("[role app]\n", key)
    )


def reload_an_edit(program):
    edit()
    with role_stays():
        run(program, "reload", *SLOW)
    assert (DATA / "failoverd.ini.applied").read_text() == (DATA / "failoverd.ini").read_text()


def roll_back(program):
    before = (DATA / "failoverd.ini").read_text()
    with role_stays():
        run(program, "config", "rollback", *SLOW)
    assert (DATA / "failoverd.ini").read_text() != before


def replace_the_worker(_):
    adoptions = read_log().count("service: adopted")
    with role_stays():
        kill_worker()
        wait_until(lambda: read_log().count("service: adopted") > adoptions, LOG)


def stop_and_start(program):
    releases, starts = read_log().count("app: released"), read_log().count("app: up")
    run(program, "stop", "app", *SLOW)
    wait_until(lambda: read_log().count("app: released") > releases, LOG)
    assert list(DATA.glob("run/left.*")) == []
    run(program, "start", "app", *SLOW)
    wait_until(lambda: read_log().count("app: up") > starts, LOG)


def main(program, actor):
    DATA.mkdir(exist_ok=True)
    prepare(program, ROLE, timing="wan")
    run("sc", "delete", "read", expected=None)
    run("sc", "create", "read", "binPath=", f"Z:{actor} service", "start=", "demand")
    daemon = start(program, LOG)
    try:
        wait_until(lambda: "app: up" in read_log(), LOG)
        for sharing, each_ms in READERS:
            for act in reload_an_edit, roll_back, replace_the_worker, stop_and_start:
                print(f"{act.__name__} beside a reader that shares {sharing}", flush=True)
                with reading(actor, sharing, each_ms):
                    act(program)
        print("a reader that would prevent writes to the state for long", flush=True)
        with reading(actor, READ, pattern="state/*"):
            stop_and_start(program)
            reload_an_edit(program)
        assert read_log().count("guard: the worker") == len(READERS), "only those that were killed"
        assert "app: failed" not in read_log(), read_log()
    except BaseException:
        print(read_log())
        raise
    finally:
        stop(daemon)
        run("sc", "delete", "read")


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), os.path.abspath(sys.argv[2]))

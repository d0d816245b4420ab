#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A member with Windows joins one with Linux on loopback; it checks both, and gets another key and
another configuration. Two with Windows cannot meet there: wine sends from 127.0.0.1 alone.

usage: operating.py FAILOVERD.EXE

FAILOVERD_BUILD names the build for Linux.
"""

import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

from same import SKIPPED
from service import PATIENCE_S, free_port, run, run_json, wait_for

sys.path.append(str(Path(__file__).resolve().parents[1]))

from lab import disarm_machine  # noqa: E402

PLACE = Path(os.environ["WINEPREFIX"]) / "drive_c" / "operating"
FILES = {"config": "failoverd.ini", "key": "node.key", "state-dir": "state", "run-dir": "run"}


class Member:
    def __init__(self, name, address, directory, *program):
        self.name, self.address, self.directory, self.program = name, address, directory, program
        self.file, self.log = PLACE / name / FILES["config"], PLACE / name / "log"
        self.file.parent.mkdir(parents=True)

    def options(self, *which):
        return [
            word
            for option in which or FILES
            for word in (f"--{option}", self.directory + FILES[option])
        ]

    def newcomer(self):
        return "--name", self.name, "--address", self.address, *self.options("config", "key")

    @contextlib.contextmanager
    def runs(self, *words):
        with self.log.open("w") as out:
            process = subprocess.Popen(
                [*self.program, *words],
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=subprocess.STDOUT,
            )
        try:
            yield process
        except AssertionError as problem:
            raise AssertionError(self.log.read_text()) from problem
        finally:
            process.send_signal(signal.SIGINT)
            process.wait(PATIENCE_S)


def join(program, windows, linux):
    """Each then gets a port that no other test has."""
    with linux.runs("init", "--members", "2", *linux.newcomer()) as init:
        wait_for(lambda: "Waiting" in linux.log.read_text(), "init waits")
        printed = re.search(r"failoverd (join .*)", linux.log.read_text())[1]
        run(program, *printed.split(), *windows.newcomer())
        assert init.wait(PATIENCE_S) == 0
    assert windows.file.read_bytes() == linux.file.read_bytes()
    text = re.sub(
        r"\[node .*\n", lambda head: f"{head[0]}port = {free_port()}\n", linux.file.read_text()
    )
    for member in windows, linux:
        member.file.write_text(text)


def compare(program, windows):
    def checked():
        found = run_json(program, "check", "--all", *windows.options())
        return (
            all(
                member["ok"] and member["document"]["check"]["ago_ms"] is not None
                for member in found["members"]
            )
            and found["problems"] == []
        )

    wait_for(
        lambda: (
            "2 of 2 voters" in run(program, "quorum", *windows.options("run-dir"), expected=None)
        ),
        "they hear each other",
    )
    wait_for(checked, "both have checked their hosts, and lack nothing")
    run(program, "config", "diff", "linux", *windows.options("run-dir"))


def change(program, windows, linux):
    """An edit that nobody uses is undone with the copy that the host has kept."""

    def config(act):
        # In place of ssh: the words behind `MEMBER failoverd`, with the files of that member.
        reach = f"shift; exec wine '{program}' \"$@\" '" + "' '".join(windows.options()) + "'"
        done = subprocess.run(
            [*linux.program, "config", act, *linux.options(), "--", "sh", "-c", reach, "%m"],
            capture_output=True,
            text=True,
        )
        assert done.returncode == 0, done.stdout + done.stderr

    assert "Step 1 of 3" in run(program, "key", "rotate", *windows.options())
    pushed = windows.file.read_bytes()
    shutil.copy(linux.file, windows.file)
    linux.file.write_bytes(pushed)
    config("push")
    assert windows.file.read_bytes() == pushed
    linux.file.write_text("[nonsense]\n")
    config("rollback")
    assert linux.file.read_bytes() == pushed
    assert "Step 2 of 3" in run(program, "key", "rotate", *windows.options())


def roll(program, windows):
    said = run(
        program,
        "roll",
        "--without",
        "linux",
        *windows.options("state-dir", "run-dir"),
        "--",
        "cmd",
        "/c",
        "echo",
        "turn-of-%m",
    )
    assert "turn-of-windows" in said and "windows is resumed" in said, said


def main(program):
    build = os.environ.get("FAILOVERD_BUILD")
    if build is None:
        print("skipped: FAILOVERD_BUILD names no build for Linux")
        return SKIPPED
    disarm_machine()
    program = Path(program).resolve()
    shutil.rmtree(PLACE, ignore_errors=True)
    windows = Member("windows", "127.0.0.1", "C:\\operating\\windows\\", "wine", program)
    linux = Member("linux", "127.0.74.1", f"{PLACE}/linux/", Path(build) / "daemon/failoverd")
    join(program, windows, linux)
    with linux.runs("run", *linux.options()), windows.runs("run", *windows.options()):
        compare(program, windows)
        change(program, windows, linux)
        roll(program, windows)
    print("joined, compared, changed and rolled")
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

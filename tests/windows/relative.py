#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The daemon's own check runs in another directory, and finds files that were named relatively.

usage: relative.py FAILOVERD
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from event_log import stop, wait_until
from service import CONFIG, free_port, run, run_json

PLACE = Path(os.environ["WINEPREFIX"]) / "drive_c/relative"
RUN_DIR = ("--run-dir", "C:/relative/run")
PATHS = "--config a.ini --key ./key --state-dir ../relative/state --run-dir C:run"


def main(program: str) -> int:
    shutil.rmtree(PLACE, ignore_errors=True)
    PLACE.mkdir()
    key = run(program, "keygen", "--out", "C:/relative/key").split()[0]
    (PLACE / "a.ini").write_text(CONFIG.format(port=free_port(), timing="wan", key=key))
    with (PLACE / "log").open("a") as log:
        daemon = subprocess.Popen(
            ["wine", os.path.abspath(program), "run", *PATHS.split()],
            cwd=PLACE,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
        )
    try:
        wait_until(lambda: run_json(program, "status", *RUN_DIR), PLACE / "log")
        wait_until(
            lambda: "not yet" not in run(program, "check", "--all", *RUN_DIR, expected=None),
            PLACE / "log",
        )
        status = run_json(program, "status", *RUN_DIR)
    finally:
        stop(daemon)
    findings = status["problems"] + status["risks"] + status["warnings"]
    assert not [line for line in findings if "cannot be used" in line], findings
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

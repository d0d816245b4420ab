#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A worker that is killed during a shutdown leaves no script running. On Windows a killed process
has an exit status, like one that has finished its work.

usage: shutdown.py FAILOVERD
"""

import os
import signal
import sys
from pathlib import Path

from event_log import start, wait_until
from service import PATIENCE_S, copy_to_drive, prepare, run, run_json

PREFIX = Path(os.environ["WINEPREFIX"])
DRIVE, LOG = PREFIX / "drive_c", PREFIX / "shutdown"
UP, ASKED = DRIVE / "up", DRIVE / "asked"
ROLE = r"""[role app]
nodes = alpha
resources = script
[resource script]
type = script
start = C:/windows/system32/cmd.exe /c 'C:\start.bat'
stop = C:/windows/system32/cmd.exe /c 'C:\stop.bat'
stop_timeout = 60s
"""
START = r"@echo >C:\up"
#: The first one hangs.
STOP = r"""@if exist C:\asked goto again
@echo >C:\asked
@ping -n 100 127.0.0.1 >nul
:again
@del C:\up
@exit 0
"""


def main(program):
    (DRIVE / "start.bat").write_text(START, newline="\r\n")
    (DRIVE / "stop.bat").write_text(STOP, newline="\r\n")
    UP.unlink(missing_ok=True)
    ASKED.unlink(missing_ok=True)
    run(program, "service", "install")  # makes the directory
    run(program, "service", "uninstall")
    prepare(program, ROLE, timing="wan")
    daemon = start(program, LOG)
    try:
        wait_until(lambda: "app: up" in LOG.read_text(errors="replace"), LOG)
        assert UP.exists()
        worker = run_json(program, "status")["pid"]
        daemon.send_signal(signal.SIGINT)
        wait_until(ASKED.exists, LOG)
        run("taskkill", "/f", "/pid", str(worker))
        status = daemon.wait(PATIENCE_S)
        log = LOG.read_text(errors="replace")
        assert not UP.exists() and "while shutting down" in log and status == 1, log
    finally:
        daemon.kill()
        ASKED.touch()
        run(program, "cleanup", expected=None)


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), *sys.argv[2:])

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Events reach the Event Log with their numbers, once this program is installed.

usage: event_log.py FAILOVERD ACTOR

wine keeps no events: it says which it was told, where WINEDEBUG asks for that.
"""

import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

from service import PATIENCE_S, copy_to_drive, prepare, run

sys.path.append(str(Path(__file__).resolve().parents[1]))

from lab.daemon import is_worker_under_wine, read  # noqa: E402

OTHER_ID, REFUSED_ID, GUARD_ID, UP_ID, RESOURCE_FAILED_ID = 1, 2, 3, 10, 16
ROLES = """
[role good]
nodes = alpha
resources = sleeper
[role bad]
nodes = alpha
resources = quitter
[resource sleeper]
type = process
command = '{actor}' sleep
user = failoverd-services
; It may not hear a request to end while it starts.
stop_timeout = 1s
[resource quitter]
type = process
command = '{actor}'
user = failoverd-services
"""
TOLD = re.compile(r"ReportEventW \(\w+,0x\w+,0x\w+,0x(\w+)")


def start(program, log):
    environment = os.environ | {"WINEDEBUG": "-all,fixme+advapi"}
    with log.open("w") as out:
        return subprocess.Popen(
            ["wine", program, "run"],
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=subprocess.STDOUT,
            env=environment,
        )


def events(log):
    return {int(number, 16) for number in TOLD.findall(log.read_text(errors="replace"))}


def wait_until(holds, log):
    until = time.monotonic() + PATIENCE_S
    while not holds():
        assert time.monotonic() < until, log.read_text(errors="replace")
        time.sleep(0.1)


def wait_for(wanted, log):
    wait_until(lambda: wanted <= events(log), log)


def stop(daemon):
    daemon.send_signal(signal.SIGINT)
    daemon.wait(PATIENCE_S)


def signal_daemon(number, is_for_worker):
    """Signals the worker of this wine, or else its guard and its deputy."""
    prefix = f"WINEPREFIX={os.environ['WINEPREFIX']}".encode()
    for pid in (int(process.name) for process in Path("/proc").glob("[0-9]*")):
        if (
            prefix in read(f"/proc/{pid}/environ").split(b"\0")
            and read(f"/proc/{pid}/cmdline").split(b"\0")[1:2] == [b"run"]
            and is_worker_under_wine(pid) == is_for_worker
        ):
            os.kill(pid, number)


def kill_worker():
    signal_daemon(signal.SIGKILL, is_for_worker=True)


def main(program, actor):
    log = Path(os.environ["WINEPREFIX"]) / "events"
    run(program, "service", "install")  # makes the directory
    run(program, "service", "uninstall")
    place = prepare(program, ROLES.format(actor=f"Z:{Path(actor).resolve()}"))
    daemon = start(program, log)
    wait_until(lambda: "good: up" in log.read_text(errors="replace"), log)
    stop(daemon)
    assert not events(log), "without the source, events have no text"
    run(program, "service", "install")
    try:
        daemon = start(program, log)
        wait_for({OTHER_ID, UP_ID, RESOURCE_FAILED_ID}, log)
        kill_worker()
        wait_for({GUARD_ID}, log)
        wait_until(lambda: log.read_text(errors="replace").count("of cluster ledger") == 2, log)
        stop(daemon)
        (place / "failoverd.ini").write_text("[cluster]\n")
        (place / "failoverd.ini.applied").unlink()  # Otherwise the daemon would run that copy.
        start(program, log).wait(PATIENCE_S)
        assert events(log) == {REFUSED_ID}, log.read_text()
    finally:
        run(program, "service", "uninstall")


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), *sys.argv[2:])

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What a console is told does not depend on the fact that the daemon has other rights.

usage: console.py FAILOVERD ACTOR [TEST]
"""

import contextlib
import re
import shutil
import sys
from pathlib import Path

from accounts import LOG
from event_log import start, stop, wait_until
from service import REFUSED, copy_to_drive, prepare, run

ROLE = """[role app]
resources = plain, admin
notify = {actor} say notified
[resource plain]
type = process
command = {actor} sleep
stop_timeout = 1s
[resource admin]
type = process
user = root
command = {actor} sleep
stop_timeout = 1s
"""


@contextlib.contextmanager
def daemon_with(program, sections, before_start=lambda: None):
    """A daemon whose role is up."""
    run(program, "service", "install")  # This makes the directory.
    run(program, "service", "uninstall")
    place = prepare(program, sections, timing="wan")
    before_start()
    daemon = start(program, LOG)
    try:
        wait_until(lambda: "app: up" in LOG.read_text(errors="replace"), LOG)
        yield place
    finally:
        stop(daemon)
        for directory in "state", "run":
            shutil.rmtree(place / directory, ignore_errors=True)


def an_unchanged_file_is_no_change(program, actor, place):
    said = run(program, "reload", "--dry-run")
    assert "nothing changes" in said and "restarts" not in said.replace("nothing restarts", ""), (
        said
    )
    file = place / "failoverd.ini"
    before = file.read_text()
    file.write_text(before.replace("user = root\n", ""))
    said = run(program, "reload", "--dry-run")
    assert re.search("restarts admin", said) and "plain" not in said, said
    file.write_text(before)


def a_console_that_is_not_elevated_is_told_so(program, actor, _):
    said = run(actor, "unelevated", f"Z:{program}", "status", expected=REFUSED)
    assert "Run as administrator" in said and "root" not in said, said


def main(program, actor, only=None):
    with daemon_with(program, ROLE.format(actor=f"'Z:{actor}'")) as place:
        for test in an_unchanged_file_is_no_change, a_console_that_is_not_elevated_is_told_so:
            if only in (None, test.__name__):
                test(program, actor, place)


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), Path(sys.argv[2]).resolve(), *sys.argv[3:])

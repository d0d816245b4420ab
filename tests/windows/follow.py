#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A role follows a Windows service that another system starts, and never touches that service.

usage: follow.py FAILOVERD ACTOR
"""

import sys
from pathlib import Path

from event_log import wait_until
from paused import CONTINUE, PAUSE, installed, is_in, wait_for_status
from roles import LOG, read_log, role_up
from service import copy_to_drive, run

SQL = "MSSQL$LEDGER"
SECTIONS = f"""[resource beside]
type = follow
service = {SQL}
[resource master]
type = service
unit = master
"""


def main(program, actor):
    with installed(program, actor, SQL, "master"):
        run("net", "start", SQL)
        with role_up(program, "beside, master", SECTIONS):
            assert f"{SQL} is installed" in run(program, "check", expected=None)
            for count, (away, back, state) in enumerate(
                [
                    (("net", "stop", SQL), ("net", "start", SQL), ""),
                    ((actor, "control", SQL, PAUSE), (actor, "control", SQL, CONTINUE), ": paus"),
                ],
                1,
            ):
                run(*away)
                wait_until(lambda n=count: read_log().count("app: released") == n, LOG)
                assert is_in("STOPPED", "master")
                wait_for_status(
                    program, f"the service {SQL} does not run on this host{state}", "app"
                )
                run(*back)
                wait_until(lambda n=count: read_log().count("app: up") == n + 1, LOG)
            assert "failed" not in read_log(), read_log()
        # A service that the daemon had put into its job would have ended with the daemon.
        assert is_in("RUNNING", SQL) and is_in("STOPPED", "master")


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), Path(sys.argv[2]).resolve())

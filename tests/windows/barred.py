#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Windows refuses to start a role's service on a node without the role.

usage: barred.py FAILOVERD ACTOR
"""

import re
import shutil
import sys
from pathlib import Path

from event_log import start, stop, wait_until
from paused import installed, is_in
from roles import DRIVE, LOG, read_log, role_up
from service import copy_to_drive, run

SERVICE = "[resource web]\ntype = service\nunit = barred\n"
PLACE = DRIVE / "ProgramData/failoverd"
MANUAL, DISABLED = 3, 4


def start_type():
    said = run("reg", "query", r"HKLM\System\CurrentControlSet\Services\barred", "/v", "Start")
    return int(re.search(r"0x(\w+)", said)[1], 16)


def starts_by_hand():
    """The state afterwards would not tell, since the daemon stops a stray."""
    return "successfully" in run("net", "start", "barred", expected=None)


def expect_owner(times):
    wait_until(lambda: read_log().count("app: up at") == times, LOG)
    assert is_in("RUNNING", "barred")


def release(program, times):
    run(program, "stop", "app")
    wait_until(lambda: read_log().count("app: released") == times, LOG)


def the_owner_can_restart_it_by_hand():
    run("net", "stop", "barred")
    assert starts_by_hand()


def it_is_barred_from_its_stop_until_the_daemon_starts_it(program):
    release(program, 1)
    assert not starts_by_hand()
    assert "only the daemon starts" in run(program, "check", expected=None)
    run(program, "start", "app")
    expect_owner(2)


def the_bar_returns_after_an_installer_has_lifted_it(program, actor):
    release(program, 2)
    run(actor, "force", "barred")
    wait_until(lambda: "did not own its role: stopped" in read_log(), LOG)
    assert not starts_by_hand()


def the_bar_outlasts_the_daemon_until_service_fix(program):
    assert not starts_by_hand()
    assert "from Disabled to Manual" in run(program, "service", "fix")
    assert starts_by_hand()
    run("net", "stop", "barred")


def a_standby_follows_the_key_stray(program):
    daemon = start(program, LOG)
    try:
        wait_until(lambda: start_type() == DISABLED, LOG)
        with (PLACE / "failoverd.ini").open("a") as file:
            file.write("stray = report\n")
        run(program, "reload")
        wait_until(lambda: start_type() == MANUAL, LOG)
    finally:
        stop(daemon)


def main(program, actor):
    with installed(program, actor, "barred"):
        try:
            with role_up(program, "web", SERVICE + "restart_grace = 10m\n"):
                expect_owner(1)
                the_owner_can_restart_it_by_hand()
                it_is_barred_from_its_stop_until_the_daemon_starts_it(program)
                the_bar_returns_after_an_installer_has_lifted_it(program, actor)
            the_bar_outlasts_the_daemon_until_service_fix(program)
            a_standby_follows_the_key_stray(program)
        finally:
            shutil.rmtree(PLACE / "state", ignore_errors=True)  # it has the stop


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), Path(sys.argv[2]).resolve())

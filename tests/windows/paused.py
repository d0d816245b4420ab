#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A paused service counts as stopped by hand on the owner, and as a stray elsewhere.

usage: paused.py FAILOVERD ACTOR
"""

import contextlib
import sys
from pathlib import Path

from event_log import wait_until
from roles import LOG, read_log, role_up
from service import copy_to_drive, run

#: Control codes. After the last two, actor.c stays in that state and accepts no stop.
PAUSE, CONTINUE, CONTINUE_PENDING, PAUSE_PENDING = "2", "3", "133", "134"
SERVICE = "[resource web]\ntype = service\nunit = pausable\nstop_timeout = 15s\n"


@contextlib.contextmanager
def installed(program, actor, *names):
    run(program, "service", "install")  # makes the directory
    run(program, "service", "uninstall")
    with contextlib.ExitStack() as stack:
        for name in names:
            run("sc", "delete", name, expected=None)  # wine keeps one whose process was killed
            run("sc", "create", name, "start=", "demand", "binPath=", f"Z:{actor} service")
            stack.callback(run, "sc", "delete", name)
            stack.callback(run, "sc", "stop", name, expected=None)
        yield


def is_in(state, name="pausable"):
    return state in run("sc", "query", name)


def wait_for_status(program, text, *words):
    wait_until(lambda: text in run(program, "status", *words, expected=None), LOG)


def a_pause_is_shown_and_a_continue_ends_it(program, actor):
    for control in PAUSE, PAUSE_PENDING, CONTINUE_PENDING:
        run(actor, "control", "pausable", control)
        wait_for_status(program, "web was paused by hand, restart in")
        run(program, "status", expected=3)
        run(actor, "control", "pausable", "132")  # SERVICE_RUNNING
        wait_until(lambda: "paused" not in run(program, "status", expected=None), LOG)
    assert read_log().count("resource web: up") == 1, read_log()


def a_release_stops_a_paused_service(program, actor):
    run(actor, "control", "pausable", PAUSE)
    run(program, "stop", "app")
    wait_until(lambda: "app: released" in read_log(), LOG)
    assert is_in("STOPPED")


def a_paused_service_without_its_role_is_a_stray(program, actor):
    """A drained node leaves it alone until it has been paused."""
    for count, control in enumerate((PAUSE, PAUSE_PENDING), 1):
        run(program, "drain", "alpha")
        run(actor, "force", "pausable")
        wait_until(lambda: is_in("RUNNING"), LOG)
        run(actor, "control", "pausable", control)
        run(program, "resume", "alpha")
        wait_until(lambda n=count: read_log().count("did not own its role: stopped") == n, LOG)


def main(program, actor):
    with installed(program, actor, "pausable", "restarted", "kept"):
        with role_up(program, "web", SERVICE + "restart_grace = 10m\n"):
            a_pause_is_shown_and_a_continue_ends_it(program, actor)
            a_release_stops_a_paused_service(program, actor)
            a_paused_service_without_its_role_is_a_stray(program, actor)
            run(program, "start", "app")

        # A start resumes a paused service that may run on every node.
        run("net", "start", "kept")
        run(actor, "control", "kept", PAUSE)
        kept = "[resource kept]\ntype = service\nunit = kept\neverywhere = yes\n"
        with role_up(program, "kept, web", kept + SERVICE.replace("pausable", "restarted")):
            wait_until(lambda: "app: up at" in read_log(), LOG)
            assert is_in("RUNNING", "kept") and "kept: failed" not in read_log(), read_log()
            # By default a pause may last as long as a stop by hand.
            run(actor, "control", "restarted", PAUSE)
            wait_until(lambda: read_log().count("resource web: up") == 2, LOG)
            assert is_in("RUNNING", "restarted") and "paused" in read_log()


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), Path(sys.argv[2]).resolve())

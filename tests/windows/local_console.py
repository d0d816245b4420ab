#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""`failoverd web --console` beside a daemon, over plain HTTP.

usage: local_console.py FAILOVERD FAILOVERD-WEB ACTOR
"""

import contextlib
import json
import shutil
import sys
from pathlib import Path

from console import ROLE, daemon_with
from service import PATIENCE_S, REFUSED, copy_to_drive, run

from lab.console import Console


@contextlib.contextmanager
def installed(program, web_program, actor):
    """Yields the path of failoverd.exe, whose daemon has the role `app` up."""
    program = copy_to_drive(program)
    shutil.copy(web_program, program.parent)
    with daemon_with(program, ROLE.format(actor=f"'Z:{actor}'")):
        yield program


def it_gives_commands_in_the_name_of_its_user(program):
    with Console(None, program=["wine", program]) as console:
        assert console.ask("GET", "/events")[0] == 401
        session = console.log_in()
        assert session["windows"] and "tester" in session["user"], session
        assert console.ask("POST", "/session", secret=console.token)[0] == 403
        with console.request("GET", "/events") as events:
            assert json.loads(events.readline()[len("data: ") :])["status"]["self"] == "alpha"
        reason = 'a "b" \\ & %PATH% ä\\'
        code, out, err = console.run("maintenance", "app", "--for=1m", f"--reason={reason}")
        assert (code, err) == (0, "") and out.endswith("\n") and "\r" not in out, (code, out, err)
        assert console.run("maintenance", "app", "--end")[0] == 0
        code, _, err = console.run("stop", "mail")
        assert code == REFUSED and "mail" in err, (code, err)
    history = run(program, "history").splitlines()
    assert any(reason in line and session["user"] in line for line in history), history


def it_ends_when_it_is_not_used(program):
    with Console(None, "--idle", "1s", program=["wine", program]) as console:
        assert console.process.wait(PATIENCE_S) == 0
        assert "nobody opened its link in a browser for 1s" in console.log, console.log


def it_needs_elevation(program, actor):
    said = run(actor, "unelevated", f"Z:{program}", "web --console", expected=REFUSED)
    assert "Run as administrator" in said and "token" not in said, said


def main(program, web_program, actor):
    with installed(program, web_program, actor) as copy:
        it_gives_commands_in_the_name_of_its_user(copy)
        it_ends_when_it_is_not_used(copy)
        it_needs_elevation(copy, actor)


if __name__ == "__main__":
    main(*(Path(word).resolve() for word in sys.argv[1:]))

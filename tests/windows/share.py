#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A witness on a share, from `witness init` in a console to its vote. The share is a local
directory that wine gives a UNC path, and the logons are those of stand_ins/logons.c.

usage: share.py FAILOVERD
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from accounts import LAB, PREFIX, lines
from event_log import wait_until
from matches import NODES, PLACE, configure, files, running, wait_for_status
from service import REFUSED, run

SHARE, PASSWORD = PREFIX / "dosdevices/unc/nas/witness", "open sesame"
ROLE = """[role app]
nodes = alpha, beta
resources = idle
[resource idle]
type = script
start = C:/windows/system32/cmd.exe /c exit
stop = C:/windows/system32/cmd.exe /c exit
"""


def in_console(program, *words, expected=0):
    return run(program, *words, *files("alpha"), expected=expected)


def it_is_tried_as_the_service(program):
    """Only a service can log NetworkService on. Returns the section."""
    said = in_console(program, "witness", "init", r"\\nas\absent", expected=REFUSED)
    assert (
        "cannot enter the witness directory" in said and "tested with your account" not in said
    ), said
    said = in_console(
        program,
        "witness",
        "init",
        "\\\\nas\\witness\\",
        "--login",
        r"nas\cluster",
        "--password-file",
        r"C:\pair\password",
    )
    assert "tested with your account" not in said and PASSWORD not in said, said
    assert {line.split()[1] for line in lines(LAB / "logons")} == {"NetworkService"}
    # The files of the trial keep a name until the scanner has closed them.
    kept = ["failoverd-witness", f"votes.{1:016}", "votes.newest"]
    wait_until(lambda: sorted(os.listdir(SHARE)) == kept, LAB / "logons")
    wait_until(
        lambda: (
            "failoverd-trial" not in run("reg", "query", r"HKLM\SYSTEM\CurrentControlSet\Services")
        ),
        LAB / "logons",
    )
    return re.search(r"\[witness share\]\n(.+\n)+", said).group()


def is_formed():
    log = (PLACE / "log").read_text()
    return log.count("formed a new cluster") == 2 or "app: up" in log


def one_node_runs_with_its_vote(program):
    (LAB / "outbound").unlink()
    with running(program, "alpha"):
        with running(program, "beta"):
            wait_until(is_formed, PLACE / "log")
        newest = SHARE / "votes.newest"
        before = newest.read_text()
        wait_until(lambda: newest.read_text() > before, PLACE / "log")
        wait_for_status(program, lambda status: status["roles"][0]["phase"] == "up")
        assert set(lines(LAB / "outbound")) == {f"cluster at nas with {PASSWORD}"}
        said = in_console(program, "check", "--run-dir", "C:/pair/alpha/run", expected=None)
        assert re.search("witness access: (for )?the daemon", said), said
    for file in [PLACE / "log", *SHARE.iterdir(), *(PLACE / "alpha").rglob("*")]:
        assert not file.is_file() or PASSWORD.encode() not in file.read_bytes(), file


def a_wrong_password_does_not_lock_the_account(program):
    """The daemon's periodic check, which is run by hand here, must not send it either."""

    def witness_is(health):
        wait_for_status(
            program, lambda status: status["members"][-1]["witness"]["health"] == health
        )

    (LAB / "wrong").mkdir(exist_ok=True)
    (LAB / "refused").unlink(missing_ok=True)
    for password in "first", "second":
        (LAB / "wrong" / password).touch()
    (PLACE / "password").write_text("first")
    with running(program, "alpha"):
        witness_is("unreachable")
        reading = os.environ | {"FAILOVERD_CHECK_READS_ONLY": "1"}
        periodic = subprocess.run(
            ["wine", program, "check", *files("alpha")], env=reading, capture_output=True, text=True
        )
        assert " missing, " in periodic.stdout, periodic
        (PLACE / "password").write_text("second")
        wait_until(lambda: "second" in lines(LAB / "refused"), PLACE / "log")
        (PLACE / "password").write_text(PASSWORD)
        witness_is("good")
    assert lines(LAB / "refused") == ["first", "second"]


def a_password_in_a_code_page_is_explained(program):
    (PLACE / "password").write_text("s\u00e9same", encoding="cp1252")
    login = "--login", "cluster", "--password-file", r"C:\pair\password"
    said = in_console(program, "witness", "init", r"\\nas\witness", *login, expected=REFUSED)
    assert "save the file as UTF-8" in said, said


def a_drive_is_not_taken_for_a_share(program):
    (PLACE / "local").mkdir(exist_ok=True)
    said = in_console(program, "witness", "init", r"C:\pair\local")
    assert "the service has no mapped drives" in said, said


def main(program):
    shutil.rmtree(SHARE, ignore_errors=True)
    SHARE.mkdir(parents=True)
    (LAB / "logons").unlink(missing_ok=True)
    configure(program, ROLE)
    (PLACE / "password").touch(0o600)
    (PLACE / "password").write_text(PASSWORD + "\r\n")
    section = it_is_tried_as_the_service(program)
    for node in NODES:
        with (PLACE / node / "a.ini").open("a") as config:
            config.write(section)
    one_node_runs_with_its_vote(program)
    a_wrong_password_does_not_lock_the_account(program)
    a_password_in_a_code_page_is_explained(program)
    a_drive_is_not_taken_for_a_share(program)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())

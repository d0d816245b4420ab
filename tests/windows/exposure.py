#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What failoverd does not show, keep or run: tokens, privileges, and programs that others may
write.

usage: exposure.py FAILOVERD ACTOR
"""

import contextlib
import re
import shutil
import socket
import subprocess
import sys
from pathlib import Path

from event_log import start, stop, wait_until
from roles import DRIVE, LOG, ROLE, read_log
from service import PATIENCE_S, copy_to_drive, prepare, run

TOKEN = "5e" * 16
#: No other test listens on this address.
INVITER = "127.0.73.18"
PUSHER = f"""[node beta]
address = {INVITER}
port = 7360
key = QZ8jFvEG7C3OWQ9/AwGiNiSJnsQs+7mvLSGmcQgEZYA=
votes = 0
"""
LOAD_DRIVER, SET_TIME, SHUT_DOWN, DEBUG, CHANGE_FIRMWARE = 10, 12, 19, 20, 22
PROGRAMS = DRIVE / "exposed"
PROCESS = "[resource subject]\ntype = process\nuser = root\ncommand = C:/exposed/actor.exe {}\n"


def expect_no_token(actor, word):
    listed = run(actor, "list")
    assert f" {word} " in listed and TOKEN not in listed, listed


@contextlib.contextmanager
def running(program, sections):
    place = prepare(program, ROLE.format("subject") + sections, timing="wan")
    daemon = start(program, LOG)
    try:
        yield
    finally:
        stop(daemon)
        shutil.rmtree(place / "state", ignore_errors=True)


def a_token_leaves_the_process_list(program, actor, *words):
    with socket.create_server((INVITER, 7360)) as server:
        server.settimeout(PATIENCE_S)
        command = subprocess.Popen(["wine", program, *words], stdin=subprocess.DEVNULL)
        try:
            with server.accept()[0]:
                expect_no_token(actor, words[0])
        finally:
            command.kill()
            command.wait()


def the_url_of_a_probe_is_not_in_the_process_list(program, actor):
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(PATIENCE_S)
        url = f"http://127.0.0.1:{server.getsockname()[1]}/?token={TOKEN}"
        sections = PROCESS.format("sleep") + f"probe = http {url}\nprobe_timeout = 1m\n"
        with running(program, sections + "stop_timeout = 1s\n"), server.accept()[0]:
            expect_no_token(actor, "probe")


def privileges_in(text):
    return set(map(int, re.search(r"privileges:([ \d]*)", text)[1].split()))


def the_worker_drops_privileges(program, actor):
    """A program of the daemon's account has those of the worker."""
    needless, needed = {LOAD_DRIVER, SET_TIME, CHANGE_FIRMWARE}, {SHUT_DOWN, DEBUG}
    assert privileges_in(run(actor, "privileges")) >= needless | needed
    with running(program, PROCESS.format("privileges")):
        wait_until(lambda: "privileges:" in read_log(), LOG)
    assert privileges_in(read_log()) & (needless | needed) == needed


def a_program_that_others_may_write_is_not_run(program):
    for path in PROGRAMS / "actor.exe", PROGRAMS:
        path.chmod(0o777)
        with running(program, PROCESS.format("say executed")):
            wait_until(lambda: "can be changed by" in read_log(), LOG)
            said = run(program, "check", expected=1)
        assert re.search(r"MISSING .* can be changed by", said), said
        assert not re.search(r"(?<!say )executed", read_log()), read_log()
        path.chmod(0o755)


def main(program, actor):
    run(program, "service", "install")  # makes the directory
    run(program, "service", "uninstall")
    shutil.rmtree(PROGRAMS, ignore_errors=True)
    PROGRAMS.mkdir()
    shutil.copy(actor, PROGRAMS)
    newcomer = "--config", "C:/exposed/ini", "--key", "C:/exposed/key", "--name", "beta"
    a_token_leaves_the_process_list(program, actor, "join", INVITER, TOKEN, *newcomer)
    prepare(program, PUSHER)
    a_token_leaves_the_process_list(program, actor, "config", "accept", INVITER, TOKEN)
    the_url_of_a_probe_is_not_in_the_process_list(program, actor)
    the_worker_drops_privileges(program, actor)
    a_program_that_others_may_write_is_not_run(program)


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), Path(sys.argv[2]).resolve())

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Each program of a daemon gets the token of its account. The accounts are those of fake_lsa.c:
wine can show neither a real logon, nor that a file or a pipe refuses one of them.

usage: accounts.py FAILOVERD-WITH-FAKE ACTOR FAILOVERD
"""

import json
import os
import re
import shutil
import sys
from pathlib import Path

from event_log import start, stop, wait_until
from service import copy_to_drive, prepare, run

PREFIX = Path(os.environ["WINEPREFIX"])
WHO, LOG = PREFIX / "drive_c" / "who", PREFIX / "accounts"
ROLES = """[role app]
resources = plain, named, admin
notify = {who}/notify
[resource plain]
type = process
command = {who}/plain sleep
stop_timeout = 1s
probe = exec {who}/probe
probe = file C:/who/plain
probe_timeout = 30s
[resource named]
type = script
user = app
start = {who}/named
stop = {who}/stop
[resource admin]
type = script
user = root
start = {who}/admin
stop = {who}/admin
[role other]
resources = barred
[resource barred]
type = process
user = barred
command = {who}/barred sleep
[match version]
role = app
command = {who}/match
"""
FENCE = """[node beta]
address = 127.0.0.2
key = QZ8jFvEG7C3OWQ9/AwGiNiSJnsQs+7mvLSGmcQgEZYA=
[witness w1]
address = 127.0.0.3
key = +DPRJynjG0Zk82voakUwGHzO8VF8C1F0Jb8jYYo4rZw=
[fence alpha]
agent = C:/who/agent.cmd
[fence beta]
agent = C:/who/agent.cmd
[role app]
fence = before-takeover
resources = idle
[resource idle]
type = process
command = {who}/idle sleep
"""
SHARED = """[role app]
resources = shared
[resource shared]
type = script
start = {who}/shared
stop = {who}/shared
"""
UNPROVIDED = """[role app]
resources = spooler
[resource spooler]
type = service
unit = unprovided
probe = tcp 127.0.0.1:9
probe_user = app
"""
DAEMON = "administrator impersonates inherits"
EXPECTED = {
    "plain": "services",
    "probe": "services",
    "notify": "services",
    "match": "services",
    "named": "app",
    "admin": DAEMON,
    "built-in": "none",
}


def lines(name):
    return (WHO / name).read_text().splitlines() if (WHO / name).exists() else []


def expect(name, account):
    wait_until(lambda: lines(name), LOG)
    assert set(lines(name)) == {account}, (name, lines(name))


def programs_have_their_accounts(program):
    for name, account in EXPECTED.items():
        expect(name, account)
    wait_until(lambda: "Log on as a batch job" in LOG.read_text(errors="replace"), LOG)
    assert not lines("barred")
    worker = json.loads(run(program, "status", "--json", expected=None))["pid"]
    assert lines("logons").count(f"{worker} failoverd-services") == 1
    run(program, "reload")
    run(program, "stop", "app")
    expect("stop", "app")
    assert len(lines("plain")) == 1  # the new worker has adopted it


def a_fence_agent_has_its_own(_):
    expect("fence", "fence")


def a_probe_never_falls_back_to_the_daemon(_):
    """Without the common account, as on a domain controller."""
    expect("built-in", "none")


def a_daemon_that_is_not_system_says_so(program):
    expect("shared", DAEMON)
    assert "can read its key" in run(program, "check", expected=None)


def a_console_does_not_miss_what_only_the_service_can_do(program):
    sections = FENCE.format(who="C:/who/actor.exe who C:/who")
    prepare(program, re.sub(r"(?m)^(agent|command) =", r"user = NetworkService\n\g<0>", sections))
    said = run(program, "check", expected=None)
    assert "as user NetworkService" in said and not re.search("MISSING +(users|fence)", said), said


def main(faked, actor, real):
    os.environ["OF_THE_DAEMON"] = "1"
    shutil.rmtree(WHO, ignore_errors=True)
    WHO.mkdir()
    shutil.copy(actor, WHO / "actor.exe")
    (WHO / "agent.cmd").write_text("@C:\\who\\actor.exe who C:/who/fence\n")
    run(faked, "service", "install")
    run(faked, "service", "uninstall")
    run(
        "sc",
        "create",
        "unprovided",
        "start=",
        "demand",
        "binPath=",
        "C:/who/actor.exe service",
        expected=None,
    )
    for program, sections, test in [
        (faked, ROLES, programs_have_their_accounts),
        (faked, FENCE, a_fence_agent_has_its_own),
        (faked, UNPROVIDED, a_probe_never_falls_back_to_the_daemon),
        (real, SHARED, a_daemon_that_is_not_system_says_so),
    ]:
        place = prepare(
            program, sections.format(who=f"'Z:{Path(actor).resolve()}' who C:/who"), timing="wan"
        )
        if sections is UNPROVIDED:
            os.environ["WITHOUT_ACCOUNTS"] = "1"
            (WHO / "built-in").unlink()
        daemon = start(program, LOG)
        try:
            test(program)
        finally:
            stop(daemon)
            for directory in "state", "run":
                shutil.rmtree(place / directory, ignore_errors=True)
    run("sc", "delete", "unprovided")
    a_console_does_not_miss_what_only_the_service_can_do(real)
    assert lines("added") == ["failoverd-services", "failoverd-fence"]


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), *sys.argv[2:])

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Each program of a daemon gets the token of its account. The accounts are those of
stand_ins/logons.c: wine can show neither a real logon, nor that a file refuses one of them.

usage: accounts.py FAILOVERD ACTOR
"""

import os
import re
import shutil
import sys
from pathlib import Path
from unittest import mock

from event_log import start, stop, wait_until
from service import copy_to_drive, prepare, run, run_json

PREFIX = Path(os.environ["WINEPREFIX"])
WHO, LAB, LOG = PREFIX / "drive_c/who", PREFIX / "drive_c/lab", PREFIX / "accounts"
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
"""
OF_THE_DAEMON = "administrator impersonates inherits"
COMMON, FENCER = "failoverd-services", "failoverd-fence"
EXPECTED = {
    "plain": COMMON,
    "probe": COMMON,
    "notify": COMMON,
    "match": COMMON,
    "named": "app",
    "admin": f"SYSTEM {OF_THE_DAEMON}",
    LAB / "probes": f"{COMMON} without handles",
}


def lines(name):
    """The lines of a file, which is in WHO unless its path is absolute."""
    return (WHO / name).read_text().splitlines() if (WHO / name).exists() else []


def accounts_in(directory):
    return {file.name for file in (LAB / directory).iterdir()}


def the_installation_creates_the_accounts(program):
    for directory in "accounts", "batch":
        shutil.rmtree(LAB / directory)
        (LAB / directory).mkdir()
    run(program, "service", "install")
    run(program, "service", "uninstall")
    assert accounts_in("accounts") == accounts_in("batch") == {COMMON, FENCER}


def expect(name, account):
    wait_until(lambda: lines(name), LOG)
    assert set(lines(name)) == {account}, (name, lines(name))


def programs_have_their_accounts(program):
    for name, account in EXPECTED.items():
        expect(name, account)
    wait_until(lambda: "Log on as a batch job" in LOG.read_text(errors="replace"), LOG)
    assert not lines("barred")
    worker = run_json(program, "status")["pid"]
    assert lines(LAB / "logons").count(f"{worker} failoverd-services") == 1
    run(program, "reload")
    run(program, "stop", "app")
    expect("stop", "app")
    assert len(lines("plain")) == 1  # the new worker has adopted it


def a_fence_agent_has_its_own(_):
    expect("fence", FENCER)


def a_probe_never_falls_back_to_the_daemon(_):
    """Without the common account, as on a domain controller."""
    expect(LAB / "probes", "LOCAL SERVICE without handles")


def a_daemon_that_is_not_system_says_so(program):
    expect("shared", f"tester {OF_THE_DAEMON}")
    assert "can read its key" in run(program, "check", expected=None)


def a_console_does_not_miss_what_only_the_service_can_do(program):
    sections = FENCE.format(who="C:/who/actor.exe who C:/who")
    prepare(program, re.sub(r"(?m)^(agent|command) =", r"user = NetworkService\n\g<0>", sections))
    said = run(program, "check", expected=None)
    assert "log on user NetworkService" in said and not re.search("MISSING +(users|fence)", said), (
        said
    )


def two_roles_share_the_account_only_on_request(program):
    def configure(user):
        sections = SHARED.format(who="C:/who/actor.exe who C:/who") + user
        return prepare(program, sections + sections.replace("app", "b").replace("shared", "other"))

    refusal = f"[resource shared] shares the account {COMMON} with other of another role"
    configure("")
    said = run(program, "run", expected=None)
    assert refusal in said and "nothing was started" in said, said
    configure(f"user = {COMMON}\n")
    assert "shares the account" not in run(program, "check", expected=None)


def main(program, actor):
    os.environ["OF_THE_DAEMON"] = "1"
    shutil.rmtree(WHO, ignore_errors=True)
    WHO.mkdir()
    shutil.copy(actor, WHO / "actor.exe")
    (WHO / "agent.cmd").write_text("@C:\\who\\actor.exe who C:/who/fence\n")
    the_installation_creates_the_accounts(program)
    for file in "accounts/app", "batch/app", "accounts/barred":
        (LAB / file).touch()
    (LAB / "logons").unlink(missing_ok=True)
    service = ["start=", "demand", "binPath=", "C:/who/actor.exe service"]
    run("sc", "create", "unprovided", *service, expected=None)
    for sections, test, variables in [
        (ROLES, programs_have_their_accounts, {}),
        (FENCE, a_fence_agent_has_its_own, {}),
        (SHARED, a_daemon_that_is_not_system_says_so, {"IN_A_CONSOLE": "1"}),
        (UNPROVIDED, a_probe_never_falls_back_to_the_daemon, {}),
    ]:
        (LAB / "probes").unlink(missing_ok=True)
        if sections is UNPROVIDED:
            (LAB / "accounts" / COMMON).unlink()
        place = prepare(
            program, sections.format(who=f"'Z:{Path(actor).resolve()}' who C:/who"), timing="wan"
        )
        with mock.patch.dict(os.environ, variables):
            daemon = start(program, LOG)
        try:
            test(program)
        finally:
            (LAB / "accounts" / COMMON).touch()
            stop(daemon)
            for directory in "state", "run":
                shutil.rmtree(place / directory, ignore_errors=True)
    run("sc", "delete", "unprovided")
    two_roles_share_the_account_only_on_request(program)
    a_console_does_not_miss_what_only_the_service_can_do(program)


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), *sys.argv[2:])

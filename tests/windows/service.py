#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The daemon as a service of Windows: installed, started, asked, stopped, removed; and its status
as a web page.

usage: service.py FAILOVERD [FAILOVERD-WEB]

To be run in a wine session of its own (see session): a host has one service of this name.
"""

import contextlib
import http.client
import json
import os
import re
import shutil
import socket
import stat
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from ports import free_port  # noqa: E402

REFUSED, UNHEALTHY, NOT_RUNNING, DEGRADED = 1, 3, 4, 6
OTHER_USER = 1
SERVICE_SPECIFIC_ERROR = 1066
PATIENCE_S = 60
CONFIG = """[cluster]
name = ledger
port = {port}
timing = {timing}
digest_key = 00112233445566778899aabbccddeeff
[node alpha]
address = 127.0.0.1
key = {key}
"""


def run(program, *words, expected=0):
    """What it prints; into a file, for what it starts may keep a pipe open. Any exit code will do
    if None is `expected`."""
    with tempfile.NamedTemporaryFile() as out:
        done = subprocess.run(
            ["wine", program, *words],
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=subprocess.STDOUT,
            timeout=PATIENCE_S,
            check=False,
        )
        text = Path(out.name).read_text()
    assert expected in (None, done.returncode), f"{words}: {done.returncode}\n{text}"
    return text


def run_json(program, *words):
    """Returns the document that the command prints with --json, or None if it prints none. The
    standard error goes to the log of the test, because wine writes to it too. An exit code that
    failoverd does not have, such as that of a crash, fails the test."""
    with tempfile.TemporaryFile("w+") as out:
        done = subprocess.run(
            ["wine", program, *words, "--json"],
            stdin=subprocess.DEVNULL,
            stdout=out,
            timeout=PATIENCE_S,
            check=False,
        )
        out.seek(0)
        text = out.read()
    assert done.returncode in (0, REFUSED, UNHEALTHY, NOT_RUNNING, DEGRADED), (done, text)
    return json.loads(text) if text else None


def copy_to_drive(program, directory="programs"):
    """Others may own the directories above the build, and then no service is installed from it."""
    place = Path(os.environ["WINEPREFIX"]) / "drive_c" / directory
    place.mkdir(parents=True, exist_ok=True)
    for name in "failoverd.exe", "failoverd-tools.exe":
        (place / name).unlink(missing_ok=True)
        shutil.copy(Path(program).with_name(name), place)
    return place / "failoverd.exe"


def prepare(program, more="", timing="lan"):
    """Writes key and configuration, and returns where they are."""
    place = Path(os.environ["WINEPREFIX"]) / "drive_c" / "ProgramData" / "failoverd"
    (place / "node.key").unlink(missing_ok=True)
    key = re.match(r"\S+", run(program, "keygen")).group()
    config = CONFIG.format(key=key, port=free_port(), timing=timing)
    (place / "failoverd.ini").write_text(config + more)
    return place


def exit_code():
    return int(re.search(r"WIN32_EXIT_CODE\s*: (\d+)", run("sc", "query", "failoverd"))[1])


def get(port, path):
    """Status and text; None while nobody answers."""
    with (
        contextlib.suppress(OSError),
        contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, 10)) as client,
    ):
        client.request("GET", path)
        answer = client.getresponse()
        return answer.status, answer.read().decode()
    return None


def wait_for(predicate, what):
    end = time.monotonic() + PATIENCE_S
    while not predicate():
        assert time.monotonic() < end, what
        time.sleep(0.1)


def look_at_pages(program, web_program):
    """`failoverd web` starts the other program, which ends with it."""
    place = copy_to_drive(program, "web").parent
    shutil.copy(web_program, place)
    port = free_port()
    web = subprocess.Popen(
        ["wine", place / "failoverd.exe", "web", "--listen", f"127.0.0.1:{port}"],
        stdin=subprocess.DEVNULL,
    )
    try:
        wait_for(lambda: get(port, "/healthz") == (200, "healthy\n"), "it knows the status")
        assert "\nfailoverd_up 1\n" in get(port, "/metrics")[1]
        assert "<!doctype html>" in get(port, "/")[1].lower()
    finally:
        web.kill()
        web.wait()
    wait_for(lambda: get(port, "/") is None, "it has ended")


def what_others_could_change_is_not_installed(program):
    """Every user may make the directory before the installer does. Only root can be another."""
    place = Path(os.environ["WINEPREFIX"]) / "drive_c" / "ProgramData" / "failoverd"
    (place / "run").mkdir(parents=True, exist_ok=True)
    for taken in (place, place / "run") if os.geteuid() == 0 else ():
        os.chown(taken, OTHER_USER, -1)
        try:
            assert "belongs to" in run(program, "service", "install", expected=REFUSED)
        finally:
            os.chown(taken, 0, -1)
    place.chmod(0o777)
    run(program, "service", "install")
    assert not place.stat().st_mode & stat.S_IWOTH


def a_place_that_others_can_change_is_refused(built):
    program = copy_to_drive(built, "above/own")
    library, data = program.with_name("library.dll"), program.parent.with_name("data")
    library.touch()
    data.mkdir(exist_ok=True)
    cases = [(path, ()) for path in (program.parent, program, library, data.parent)]
    cases += [
        (data, (option, r"C:\above\data\missing"))
        for option in ("--config", "--key", "--state-dir", "--run-dir")
    ]
    for path, words in cases:
        path.chmod(0o777)
        said = run(program, "service", "install", *words, expected=REFUSED)
        assert re.search(rf"{path.name}\\? can be changed by", said), said
        path.chmod(0o755)
    shutil.rmtree(data.parent)


def an_end_that_nobody_asked_for_is_a_failure(program, place):
    """Only after that does Windows start it again."""
    port = int(re.search(r"port = (\d+)", (place / "failoverd.ini").read_text())[1])
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as taken:
        taken.bind(("127.0.0.1", port))
        run(program, "service", "start", expected=REFUSED)
    assert exit_code() == SERVICE_SPECIFIC_ERROR


def a_shutdown_waits_as_long_as_the_configuration_needs(program, place):
    file = place / "failoverd.ini"
    before = file.read_text()
    file.write_text(
        before + "[role app]\nnodes = alpha\nresources = app\n"
        "[resource app]\ntype = service\nunit = absent\nstop_timeout = 10m\n"
    )
    run(program, "service", "start")
    until = time.monotonic() + PATIENCE_S
    while hex(11 * 60 * 1000) not in (
        found := run("reg", "query", r"HKLM\System\CurrentControlSet\Services\failoverd")
    ):
        assert time.monotonic() < until, found
    run(program, "service", "stop")
    file.write_text(before)


def a_command_waits_for_a_stop_in_progress(program, place):
    """The manager refuses both a start and a stop while the service is stopping."""
    file, log, drive = place / "failoverd.ini", place / "failoverd.log", place.parents[1]
    before = file.read_text()
    (drive / "slow.bat").write_text("@ping -n 4 127.0.0.1 >nul\n@exit 0\n", newline="\r\n")
    cmd = "C:/windows/system32/cmd.exe /c"
    file.write_text(
        before + "[role slow]\nnodes = alpha\nresources = slow\n[resource slow]\ntype = script\n"
        f"start = {cmd} exit 0\nstop = {cmd} 'C:\\slow.bat'\n"
    )
    run(program, "service", "start")
    for verb, state in ("start", "RUNNING"), ("stop", "STOPPED"):
        wait_for(lambda: "slow: up" in log.read_text(), "the role is up")
        log.write_text("")
        run("sc", "stop", "failoverd")
        wait_for(lambda: "RUNNING" not in run("sc", "query", "failoverd"), "it is stopping")
        run(program, "service", verb)
        assert state in run("sc", "query", "failoverd")
    file.write_text(before)


def check_notices_that_it_would_not_start_at_boot(program):
    told = "does not start when this host boots: sc.exe config failoverd start= auto"
    # Wine's sc cannot change a service.
    run(program, "service", "uninstall")
    run("sc", "create", "failoverd", "binpath=", "failoverd.exe", "start=", "demand")
    assert told in run(program, "check", expected=None)
    run(program, "service", "install")
    assert told not in run(program, "check", expected=None)


def it_keeps_its_account_unless_told_otherwise(program, place):
    def installed(*words):
        run(program, "service", "install", *words)
        return run("reg", "query", r"HKLM\System\CurrentControlSet\Services\failoverd")

    other = shutil.copy(place / "failoverd.ini", place / "other.ini")
    found = installed("--user", "LocalService", "--config", r"C:\ProgramData\failoverd\other.ini")
    assert re.search(r"DependOnService +REG_MULTI_SZ +Tcpip", found), found
    assert r"NT AUTHORITY\LocalService" in found and "other.ini" in found, found
    assert r"NT AUTHORITY\LocalService" in installed()
    assert "LocalService" not in installed("--user", "LocalSystem")
    other.unlink()


def main(program, web=None):
    a_place_that_others_can_change_is_refused(program)
    assert "failoverd service install" in run(program, "service", "start", expected=REFUSED)
    what_others_could_change_is_not_installed(program)
    place = prepare(program)
    try:
        an_end_that_nobody_asked_for_is_a_failure(program, place)
        run(program, "service", "start")
        # A new member votes only after it has written its state.
        wait_for(lambda: ": healthy" in run(program, "status", expected=None), "it is healthy")
        assert "alpha of cluster ledger" in (place / "failoverd.log").read_text()
        assert "the service is running" in run(program, "service", "uninstall", expected=REFUSED)
        if web is not None:
            look_at_pages(program, web)
        run(program, "service", "stop")
        assert exit_code() == 0
        a_command_waits_for_a_stop_in_progress(program, place)
        a_shutdown_waits_as_long_as_the_configuration_needs(program, place)
        check_notices_that_it_would_not_start_at_boot(program)
        it_keeps_its_account_unless_told_otherwise(program, place)
    finally:
        run(program, "service", "stop")
        run(program, "service", "uninstall")
    run(program, "status", expected=NOT_RUNNING)
    print("installed, started, asked, stopped and removed")


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), *sys.argv[2:])

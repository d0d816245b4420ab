#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""While a call of Windows fails, a command does its work or names the cause. It never reports a
success that is false.

usage: commands.py FAILOVERD INJECTOR.DLL ACTOR APPCMD GROUP
"""

import contextlib
import re
import shutil
import socketserver
import sys
from functools import partial
from pathlib import Path

from command_sweep import DRIVE, Result, execute, sweeping
from service import copy_to_drive, prepare, wait_for

from lab import tls

DONE, FAILED, DOWN, UNKNOWN = 0, 1, 3, 4
#: A broken server, network or disk causes these errors, too, so they may fail a probe. So may a
#: key that its user cannot read.
ANSWERS = {
    *("WINHTTP_CONNECTION_ERROR", "WINHTTP_TIMEOUT", "SEC_E_INTERNAL_ERROR", "WSAENETDOWN"),
    *("IO_DEVICE", "ACCESS_DENIED"),
}
SERVICES = r"HKLM\System\CurrentControlSet\Services"
DATA, PLACE = DRIVE / "ProgramData/failoverd", DRIVE / "failing"
ROLE = """[role app]
nodes = alpha
resources = app, site
[resource app]
type = service
unit = failing
[resource site]
type = service
unit = iis-site:Shop
"""


class Page(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            while self.rfile.readline().strip():
                pass
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 11\r\n\r\nall is well")


def blames_nobody(result):
    return result.code != FAILED or result.error in ANSWERS


def probes(sweeper):
    authority = tls.Authority(PLACE)
    pem = authority.issue("server", "DNS:app.example.org")
    authority.issue("rsa", kind=tls.RSA)
    with tls.serving(Page, tls.server_context(pem)) as server:
        place = f"127.0.0.1:{server.server_port}"
        for words in (
            ["http", f"https://{place}/", "match", "well"],
            ["tls", place, "cn", "app.example.org"],
            ["tcp", place],
            ["file", "C:/failing/server.pem"],
            ["key", "C:/failing/server.pem"],
            ["key", "C:/failing/rsa.pem"],
            ["ping", "127.0.0.1"],
        ):
            act = partial(sweeper.run, "internal", "probe", *words)
            sweeper.sweep(f"probe {words[0]}", act, blames_nobody, again=r"crypt32\.c|fs\.c")


@contextlib.contextmanager
def site_of_iis():
    """Yields the file in which the stand-in for appcmd.exe keeps the site."""
    directories = DRIVE / "windows/system32/inetsrv", DRIVE / "iis"
    for directory in directories:
        directory.mkdir(exist_ok=True)
    shutil.copy(PLACE / "appcmd.exe", directories[0])
    try:
        yield directories[1] / "site.Shop"
    finally:
        for directory in directories:
            shutil.rmtree(directory)


def iis(sweeper):
    def unit(verb):
        return partial(sweeper.run, "internal", "unit", verb, "iis-site:Shop")

    def ends_as(state, result):
        return result.code in (FAILED, UNKNOWN) or site.read_text().split() == [state, "false"]

    with site_of_iis() as site:
        for verb, before, is_true in (
            ("status", "Started  false", lambda result: result.code in (DONE, UNKNOWN)),
            ("stop", "Started  true ", partial(ends_as, "Stopped")),
            ("start", "Stopped  false", partial(ends_as, "Started")),
        ):
            sweeper.sweep(f"IIS {verb}", unit(verb), is_true, partial(site.write_text, before))


def settings_of(service):
    return execute("reg", "query", rf"{SERVICES}\{service}").text


def state_of(service):
    return execute("sc", "query", service).text


def remove(service):
    if "RUNNING" in state_of(service):
        execute("sc", "stop", service)
        wait_for(lambda: "STOPPED" in state_of(service), f"{service} stops")
    execute("sc", "delete", service)


def if_done(holds):
    return lambda result: result.code != DONE or holds()


def installation(sweeper):
    def open_to_everybody():
        remove("failoverd")
        DATA.mkdir(exist_ok=True)
        DATA.chmod(0o777)

    def is_installed():
        return "failoverd.exe" in settings_of("failoverd") and not DATA.stat().st_mode & 0o002

    def create():
        execute("sc", "create", "failoverd", "binPath=", r"C:\absent.exe")

    def make_unsafe():
        (PLACE / "unsafe").mkdir(exist_ok=True)
        (PLACE / "unsafe").chmod(0o777)

    key, run, sweep = DATA / "node.key", sweeper.run, sweeper.sweep
    install, uninstall = partial(run, "service", "install"), partial(run, "service", "uninstall")
    directory = partial(run, "internal", "directory", r"C:\failing\unsafe")
    sweep("install", install, if_done(is_installed), open_to_everybody)
    sweep("install again", install, if_done(is_installed))
    sweep(
        "uninstall", uninstall, if_done(lambda: "ImagePath" not in settings_of("failoverd")), create
    )
    sweep("keygen", partial(run, "keygen"), if_done(key.exists), partial(key.unlink, True))
    sweep(
        "unsafe directory", directory, if_done(bool), make_unsafe, "directory_", usual_code=FAILED
    )


def settings(sweeper):
    def make_automatic():
        remove("failing")
        execute(
            "sc", "create", "failing", "binPath=", r"C:\failing\actor.exe service", "start=", "auto"
        )
        site.write_text("Stopped  true ")

    def is_fixed(result):
        """Wine keeps no recovery actions, but a command that could not read them has not removed
        them."""
        if result.code != DONE:
            return True
        if result.function == "QueryServiceConfig2W":
            return False
        return (
            re.search(r"Start +REG_DWORD +0x3", settings_of("failing"))
            and "false" in site.read_text()
        )

    def claims_nothing(result):
        return not re.search("only the daemon starts|there is no (failing|iis)", result.text)

    prepare(sweeper.program, ROLE)
    with site_of_iis() as site:
        fix, check = partial(sweeper.run, "service", "fix"), partial(sweeper.run, "check")
        sweeper.sweep("fix", fix, is_fixed, make_automatic)
        make_automatic()
        sweeper.sweep("check", check, claims_nothing, again="service_check", usual_code=FAILED)
    remove("failing")


def daemon(sweeper):
    """The campaign covers all that the daemon also does when it is no service."""

    def start_and_stop():
        log.write_text("")
        started = sweeper.run("service", "start", "--timeout", "20s")
        is_running = "RUNNING" in state_of("failoverd")
        stopped = sweeper.run("service", "stop", "--timeout", "20s")
        is_true = (started.code != DONE or is_running) and (
            stopped.code != DONE or "STOPPED" in state_of("failoverd")
        )
        code = started.code or stopped.code
        said = started.text + stopped.text + (log.read_text() if code != DONE else "")
        return Result(code if is_true else "false", said)

    log = prepare(sweeper.program) / "failoverd.log"
    sweeper.must("service", "install")
    sweeper.sweep(
        "service",
        start_and_stop,
        lambda result: result.code in (DONE, FAILED),
        lambda: "STOPPED" in state_of("failoverd") or sweeper.must("service", "stop"),
        only=r"service_main\.c|host_log\.c|installation\.c",
    )


def copy_records(source, target):
    """A file that was removed keeps another name until the scanner has closed it."""
    removed = shutil.ignore_patterns("removed-*")
    shutil.copytree(source / "run", target / "run", ignore=removed, dirs_exist_ok=True)


def cleanup(sweeper):
    """The run directory is copied from a daemon that ran the service, as if it had died."""

    def unit(verb):
        sweeper.must("internal", "unit", verb, "failing")

    def is_stopped():
        """Wine goes on to call a killed service running."""
        return sweeper.run("internal", "unit", "status", "failing").code == DOWN

    def leave_behind():
        shutil.rmtree(DATA / "run", ignore_errors=True)  # see copy_records
        copy_records(PLACE, DATA)
        unit("start")

    remove("failing")
    execute("sc", "create", "failing", "binPath=", r"C:\failing\actor.exe service")
    prepare(sweeper.program, ROLE.replace("app, site", "app").partition("[resource site]")[0])
    for directory in "state", "run":
        shutil.rmtree(DATA / directory, ignore_errors=True)
    sweeper.must("service", "install")
    sweeper.must("service", "start")
    wait_for(lambda: sweeper.run("am-i", "app").code == DONE, "the role is up")
    copy_records(DATA, PLACE)
    sweeper.must("service", "stop")
    sweeper.sweep("cleanup", partial(sweeper.run, "cleanup"), if_done(is_stopped), leave_behind)
    unit("start")  # so that wine can stop it
    remove("failing")


def share(sweeper):
    """`witness init` runs itself again as a service. stores.py covers the files on the share."""

    def add_share():
        """Each case has its own share: the service of a command that failed may still write."""
        shares.append(server / f"failing{len(shares)}")
        shutil.rmtree(shares[-1], ignore_errors=True)
        shares[-1].mkdir(parents=True)

    def act():
        return sweeper.run("witness", "init", rf"\\nas\{shares[-1].name}", *login)

    server, shares = DRIVE.parent / "dosdevices/unc/nas", []
    prepare(sweeper.program)
    (PLACE / "password").touch(0o600)
    (PLACE / "password").write_text("open sesame\n")
    login = "--login", r"nas\cluster", "--password-file", r"C:\failing\password"
    is_made = if_done(lambda: (shares[-1] / "failoverd-witness").exists())
    sweeper.sweep("witness init", act, is_made, add_share, only=r"share\.c|lsa_log_on_outbound")


def main(built, injector, actor, appcmd, group):
    groups = {
        each.__name__: each
        for each in (probes, iis, installation, settings, daemon, cleanup, share)
    }
    shutil.rmtree(PLACE, ignore_errors=True)
    DATA.mkdir(exist_ok=True)
    program = copy_to_drive(built, PLACE.name)
    for tool in actor, appcmd:
        shutil.copy(tool, PLACE)
    try:
        with sweeping(program, injector) as sweeper:
            groups[group](sweeper)
    finally:
        remove("failoverd")


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:5]), sys.argv[5])

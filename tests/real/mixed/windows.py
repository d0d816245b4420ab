# SPDX-License-Identifier: Apache-2.0
"""Machines of the lab with Windows, as far as wine is that. Knows nothing of roles."""

import contextlib
import ipaddress
import os
import shutil
import subprocess
import threading
from pathlib import Path

from lab import LabError, paths
from lab.daemon import Daemon, has_open, is_worker_under_wine, read
from lab.programs import make_once

BUILD = Path(os.environ.get("FAILOVERD_WINDOWS_BUILD", paths.ROOT / "build-windows")).resolve()
PROGRAM = BUILD / "daemon/failoverd.exe"
ACTOR = BUILD / "tests/windows/actor.exe"
SESSION = paths.ROOT / "tests/windows/session"
STAND_INS = paths.ROOT / "tests/windows/stand_ins/install.py"
#: What a machine writes to, each its own; everything else can be shared.
REGISTRY = ("system.reg", "user.reg", "userdef.reg")
BOOT_TIMEOUT = 90
#: How the keys of the layers for inbound and outbound packets begin, by the version of IP.
PACKET_LAYERS = {4: ("c86fd1bf", "1e5c9fae"), 6: ("f52032cb", "a3b3ab6b")}


def why_impossible():
    """None, or the reason why no machine with Windows can be made here."""
    if shutil.which("wine") is None:
        return "wine is not installed"
    if not PROGRAM.exists() or not ACTOR.exists():
        return "nothing has been built for Windows"
    return None


def _make_template():
    """A disk with Windows on it, for others to be copied from."""
    template = BUILD / "machine"

    def fill():
        subprocess.run([SESSION, template, "true"], check=True, stdin=subprocess.DEVNULL)
        subprocess.run([STAND_INS, "--network", template], check=True)

    return make_once(template, subprocess.check_output([STAND_INS, "--version"], text=True), fill)


class WindowsDaemon(Daemon):
    """Wine shows neither which process started which, nor their environments."""

    def processes(self):
        own = self._own()
        workers = list(filter(is_worker_under_wine, own))
        guards = [pid for pid in own if pid not in workers and has_open(pid, "/run/lock")]
        return next(iter(guards), None), next(iter(workers), None)

    def _await_log(self):
        """A busy thread under wine sleeps in each call to wineserver, so its state says nothing."""


class Windows:
    """One of them. Its disk outlives the machine."""

    def __init__(self, directory):
        self._disk = directory / "windows"
        template = _make_template()
        subprocess.run(["cp", "--archive", "--link", template, self._disk], check=True)
        for name in REGISTRY:
            (self._disk / name).unlink()
            shutil.copy(template / name, self._disk / name)

    def command(self, *words):
        """What runs this program of Windows there."""
        # tests/windows/session says why the addresses are not random and the debugger is off.
        return [
            "setarch",
            "-R",
            "env",
            f"WINEPREFIX={self._disk}",
            "WINEDEBUG=-all",
            "WINEDLLOVERRIDES=winedbg.exe=",
            "USER=tester",
            "wine",
            *words,
        ]

    def calls(self):
        """(what, address, lifetime) of each call that the stand-in for iphlpapi.dll has logged."""
        log = self._disk / "drive_c/iphlpapi.log"
        lines = log.read_text().splitlines() if log.exists() else []
        return [
            (what, str(ipaddress.ip_address(bytes.fromhex(address))), int(seconds))
            for what, address, seconds in map(str.split, lines)
        ]

    def forget_accounts(self):
        """A new host has no accounts for failoverd until `service install` creates them."""
        for directory in ("accounts", "batch"):
            for file in (self._disk / "drive_c/lab" / directory).iterdir():
                file.unlink()

    def ignore_lifetimes(self):
        (self._disk / "drive_c/no-lifetimes").touch()

    def leave_sending_to_wine(self):
        """A daemon that is killed may then keep its port until the next boot: see iphlpapi.c."""
        (self._disk / "drive_c/wine-sends").touch()

    def stop_filtering(self):
        shutil.rmtree(self._disk / "drive_c/wfp.old", ignore_errors=True)
        with contextlib.suppress(FileNotFoundError):
            (self._disk / "drive_c/wfp").rename(self._disk / "drive_c/wfp.old")

    def start_filtering(self):
        (self._disk / "drive_c/wfp").mkdir()

    def filters(self):
        """(layer, weight, action, address or None) of each in the stand-in for fwpuclnt.dll."""
        rows = [read(path).decode().split() for path in self._disk.glob("drive_c/wfp/filter-*")]
        return [
            (
                layer,
                int(weight),
                action,
                None if address == "any" else str(ipaddress.ip_address(bytes.fromhex(address))),
            )
            for layer, weight, action, address in sorted(filter(None, rows))
        ]

    def verdicts(self, address):
        """The action of the heaviest filter for it in each direction; None where there is none."""
        rows = self.filters()
        return {
            max(
                (row[1:3] for row in rows if row[0] == layer and row[3] in (None, address)),
                default=(0, None),
            )[1]
            for layer in PACKET_LAYERS[ipaddress.ip_address(address).version]
        }

    @contextlib.contextmanager
    def watching_filter(self, address):
        """All verdicts that are seen meanwhile."""
        seen, done = set(), threading.Event()

        def watch():
            while not done.wait(0.01):
                # A listing may precede a new permit, and the reading follow the end of the old.
                seen.update(self.verdicts(address) & self.verdicts(address))

        thread = threading.Thread(target=watch)
        thread.start()
        try:
            yield seen
        finally:
            done.set()
            thread.join()

    def boot(self, host, settings=None):
        """It runs until the host has no power any more."""
        self.stop_filtering()
        self.start_filtering()
        system = host.start(
            "Windows",
            [SESSION, self._disk, "sh", "-c", "echo booted; exec sleep infinity"],
            settings,
        )
        system.wait_line("booted", BOOT_TIMEOUT)

    def install_service(self, host, name, program, *words):
        """Anew, if it is there."""
        line = " ".join([f"Z:{program}", *map(str, words)])
        host.run(self.command("sc.exe", "delete", name))
        code, text = host.run(
            self.command("sc.exe", "create", name, "binPath=", line, "start=", "demand")
        )
        if code != 0:
            raise LabError(f"{host.name}: {name} cannot be installed: {code}: {text}")


class WindowsNodes:
    """The part of a cluster that runs the nodes `with_windows`. Each has one service, of which
    `service_of(name)` gives name, program and arguments."""

    windows_program = PROGRAM

    def __init__(self, *arguments, **wishes):
        super().__init__(*arguments, **wishes)
        self._machines = {name: Windows(self.members[name].directory) for name in self.with_windows}

    def start(self, *names):
        for name in names:
            if name in self.with_windows:
                self._start_windows(self.members[name])
        super().start(*(name for name in names if name not in self.with_windows))

    def _start_windows(self, member):
        machine = self._machines[member.name]
        machine.boot(member.host)
        machine.install_service(member.host, *self.service_of(member.name))
        self.start_daemon(member.name)

    def start_daemon(self, name):
        """On a machine with Windows, which runs."""
        member = self.members[name]
        member.daemon = WindowsDaemon(
            member.host,
            name,
            member.directory / "run",
            member.launcher
            + self._machines[name].command(
                self.windows_program,
                "run",
                "--log-level",
                "debug",
                *member.options("config", "key", "state-dir", "run-dir"),
            ),
        )
        member.lives.append(member.daemon)

    def command(self, name, *words, timeout=60):
        if name not in self.with_windows:
            return super().command(name, *words, timeout=timeout)
        member = self.members[name]
        code, text = member.host.run(
            self._machines[name].command(self.windows_program, *words, *member.options("run-dir"))
        )
        return code, text, ""

    def status(self, name):
        """Only daemons on Linux can be asked from here."""
        return None if name in self.with_windows else super().status(name)

    def log(self, name):
        if name not in self.with_windows:
            return super().log(name)
        return "\n".join(daemon.text() for daemon in self.members[name].lives)

# SPDX-License-Identifier: Apache-2.0
"""The hosts of a guide, with failoverd as a service in its usual places, and an administrator who
types what the page says. products.py acts where wine has no such program."""

import re
import shlex
import shutil
import struct
import time

from lab import LabError, Status, boottime, paths
from lab.network import Switch
from lab.observe import Watch

from real.mixed.instances import Instances
from real.mixed.pages import NODES, Page, sections
from real.mixed.windows import PROGRAM, Windows

COMMON = Page("examples")
INSTALLED = "C:/Program Files/failoverd/failoverd.exe"
DATA = "C:/ProgramData/failoverd"
#: By the comment after a command.
EXIT_CODES = {"": 0, "refused": 1, "degraded": 6}
NOT_RUNNING = 4
#: The reader has to repeat these.
QUERY = re.compile(r"failoverd (status|standby|am-i)\b")
#: Some matches are looked at once a minute.
PATIENCE = 120
#: Each look starts a program under wine.
LOOK_AGAIN = 1
#: The network that carries only heartbeats.
CABLE = 1


class Server:
    def __init__(self, site, name, index):
        self.site, self.name, self.index = site, name, index
        directory = site.lab.directory / name
        directory.mkdir()
        self.windows = Windows(directory)
        self.windows.forget_accounts()
        self.disk = directory / "windows"
        self.host = None
        self._clock = directory / "clock"
        self._clock.write_bytes(bytes(8))

    def path(self, name):
        return self.disk / "drive_c" / name[len("C:/") :]

    def put(self, name, content):
        """As a new file: the old one may be shared with other machines."""
        file = self.path(name)
        file.parent.mkdir(parents=True, exist_ok=True)
        (self.disk / "new").write_bytes(content)
        (self.disk / "new").rename(file)

    def set_clock(self, seconds):
        with self._clock.open("r+b") as file:
            file.write(struct.pack("=q", seconds * 10**9))

    def power_on(self):
        self.host = self.site.lab.host(self.name)
        self.site.switch.connect(self.host, self.index)
        if not self.site.has_cable:
            self.site.switch.carrier(self.name, False, CABLE)
        self.site.watch.add(self.host)
        self.windows.boot(
            self.host,
            {"LD_PRELOAD": paths.tool("libwallclock.so"), "WALL_CLOCK_FILE": str(self._clock)},
        )

    def recover(self):
        """Wine may start the service before its network, and has no recovery actions."""
        if "STOPPED" in self.run("sc query failoverd")[1]:
            assert "cannot list the interfaces" in self.log().splitlines()[-1]
            self.must("failoverd service start")
        return self.run("failoverd status")[0] != NOT_RUNNING

    def power_off(self):
        # Wine saves its registry only twice a minute.
        mark = f"saved-{boottime()}"
        self.must(rf"reg add HKLM\Software\lab /f /ve /d {mark}")
        self.site.wait(lambda: mark in (self.disk / "system.reg").read_text(), "a saved registry")
        self.site.switch.unplug(self.name)
        self.site.watch.powered_off(self.name, boottime())
        self.host.power_off()

    def start(self, line):
        program, *words = (word.strip('"') for word in shlex.split(line, posix=False))
        return self.host.start(
            line, self.windows.command(INSTALLED if program == "failoverd" else program, *words)
        )

    def run(self, line):
        program = self.start(line)
        return program.wait_end(PATIENCE), program.text().replace("\r", "")

    def must(self, line, expected=0):
        end = boottime() + (PATIENCE if QUERY.match(line) else 0)
        while (done := self.run(line))[0] != expected and boottime() < end:
            time.sleep(LOOK_AGAIN)
        print(f"{time.strftime('%T')} {self.name}> {line}\n{done[1]}")
        assert done[0] == expected, f"{self.name}> {line}: exit code {done[0]}\n{done[1]}"
        return done[1]

    def status(self):
        return Status(self.run("failoverd status --json")[1])

    def log(self):
        file = self.path(f"{DATA}/failoverd.log")
        return file.read_text(errors="replace") if file.exists() else ""


class Site:
    def __init__(self, lab, has_share):
        self.lab = lab
        self.switch = Switch(lab, networks=2, ipv4=["10.0.0", "192.168.9"])
        self.has_cable = True
        self.watch = Watch(self.switch)
        self.instances = Instances(lab.directory / "instances")
        self.servers = {
            name: Server(self, name, 11 + i)
            for i, name in enumerate(NODES if has_share else (*NODES, "w1"))
        }
        self.alpha, self.beta = self.nodes = [self.servers[name] for name in NODES]
        self.share = lab.directory / "fs1"
        (self.share / "witness").mkdir(parents=True)

    def wait(self, predicate, what):
        end = boottime() + PATIENCE
        while not predicate():
            if boottime() > end:
                raise LabError(f"not within {PATIENCE} s: {what() if callable(what) else what}")
            time.sleep(LOOK_AGAIN)

    def install(self):
        for server in self.servers.values():
            server.put(INSTALLED, PROGRAM.read_bytes())
            tools = PROGRAM.with_name("failoverd-tools.exe")
            server.put(INSTALLED.replace(PROGRAM.name, tools.name), tools.read_bytes())
            server.power_on()
            self.connect(server)
            server.must("failoverd service install")

    def create_cluster(self):
        (first, line, _), *joins = COMMON.commands("Creating the cluster")[: len(self.servers)]
        programs = [
            self.servers[first].start(line.replace("--members 3", f"--members {len(self.servers)}"))
        ]

        def tokens():
            return re.findall(r"failoverd join \S+ (\S+)", programs[0].text())

        self.lab.wait_for(lambda: len(tokens()) == len(joins), PATIENCE, programs[0].text)
        programs += [
            self.servers[name].start(line.replace("TOKEN", token))
            for (name, line, _), token in zip(joins, tokens())
        ]
        for program in reversed(programs):
            assert program.wait_end(PATIENCE) == 0, program.text()

    def apply(self, added, comment=""):
        """`comment` is that of the last command, the status."""
        whole = sections(self.alpha.path(f"{DATA}/failoverd.ini").read_text())
        whole |= added | {"[cluster]": f"{whole['[cluster]']}\n{added.get('[cluster]', '')}"}
        for server in self.servers.values():
            server.path(f"{DATA}/failoverd.ini").write_text(
                "".join(f"{head}\n{body}\n\n" for head, body in whole.items()), newline="\r\n"
            )
        *steps, (name, status, _) = COMMON.commands("Applying a configuration")
        self.type([step for step in steps if step[0] in self.servers] + [(name, status, comment)])

    def type(self, commands, stand_ins=()):
        """`stand_ins` are (pattern of a command or comment, function). Returns the last output."""
        said = None
        for name, command, comment in commands:
            for pattern, act in stand_ins:
                if found := re.fullmatch(pattern, command or comment):
                    act(self.servers[name], *found.groups())
                    break
            else:
                said = self.servers[name].must(command, EXIT_CODES[comment])
        return said

    def set_cable(self, has_link):
        """Gives or takes the link of all hosts on the second network, also for later boots."""
        self.has_cable = has_link
        for name in self.servers:
            self.switch.carrier(name, has_link, CABLE)

    def isolate(self, server):
        """From the members and the share; clients would still reach it."""
        shutil.rmtree(server.disk / "dosdevices/unc")
        for direction in ("out", "in"):
            self.switch.lose(server.name, direction, set(self.servers) - {server.name}, 100)

    def connect(self, server):
        (server.disk / "dosdevices/unc").mkdir()
        (server.disk / "dosdevices/unc/fs1").symlink_to(self.share)
        self.switch.heal(server.name)

    def report(self):
        return "\n".join(
            f"== log of {name}\n{server.log()}" for name, server in self.servers.items()
        )

# SPDX-License-Identifier: Apache-2.0
"""From the MSI to a healthy cluster, with the commands of failoverd-windows(7)."""

import re
import shutil

from lab import Lab
from lab.manual import Manual
from lab.network import Switch

from real.mixed.windows import BUILD, Windows

PATIENCE = 240
COMMANDS_MAX = 3


class Console:
    def __init__(self, lab, switch, name, index):
        self.host, self.typed = lab.host(name), 0
        self.address = switch.connect(self.host, index)[0].ipv4
        self.directory = lab.directory / name
        self.directory.mkdir()
        shutil.copy(BUILD / "scripts/windows/failoverd.msi", self.directory)
        self.windows = Windows(self.directory)
        self.windows.boot(self.host)

    def type(self, line):
        self.typed += 1
        return self.host.start(
            line, ["env", "-C", self.directory, *self.windows.command("cmd", "/c", *line.split())]
        )


def succeed(*programs):
    for program in programs:
        assert program.wait_end(PATIENCE) == 0, program.text()


def test_three_commands_a_host_make_a_healthy_cluster():
    section = Manual("failoverd-windows.7").section("INSTALLATION", subsections=False)
    install, init, join, status = map(str.strip, section.blocks())
    with Lab() as lab:
        switch = Switch(lab)
        consoles = [
            Console(lab, switch, name, index)
            for index, name in enumerate(("alpha", "beta", "gamma"), 11)
        ]
        first, *others = consoles
        succeed(*[console.type(install) for console in consoles])
        inviter = first.type(init)
        inviter.wait_line("Waiting for the other hosts", PATIENCE)
        printed = join.replace("10.0.0.11", first.address).replace("TOKEN", r"\S+")
        lines = re.findall(printed, inviter.text())
        succeed(*[console.type(line) for console, line in zip(others, lines, strict=True)], inviter)
        for console in consoles:
            screen = console.type(status)
            succeed(screen)
            assert ": healthy" in screen.text() and "3 of 3" in screen.text(), screen.text()
            assert console.typed <= COMMANDS_MAX


def test_an_installation_that_fails_says_why_and_leaves_no_service():
    def refusal():
        failed = console.type("msiexec /i failoverd.msi /qn /l* log")
        assert failed.wait_end(PATIENCE) == 1603 % 256
        return (console.directory / "log").read_text(errors="replace")

    def services():
        listing = console.type(r"reg query HKLM\SYSTEM\CurrentControlSet\Services")
        succeed(listing)
        return re.findall(r"failoverd\S*", listing.text())

    with Lab() as lab:
        console = Console(lab, Switch(lab), "alpha", 11)
        data = console.directory / "windows/drive_c/ProgramData/failoverd"
        data.mkdir()
        (data / "failoverd.ini").write_text("[cluster]\nmisspelt = 1\n")
        (data / "node.key").touch()
        log = refusal()
        assert "'misspelt' in section <cluster>" in log
        assert services() == [] and (data / "node.key").exists(), log
        succeed(console.type(r"sc create failoverd binPath= C:\other\failoverd.exe"))
        assert "another directory" in refusal()
        assert services() == ["failoverd"]

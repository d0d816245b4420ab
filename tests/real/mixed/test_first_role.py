# SPDX-License-Identifier: Apache-2.0
"""From the MSI to a service that fails over with its address, with the commands of
failoverd-windows(7) and no editor. The installer of the product has left its service Automatic and
running on every host."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from lab import Lab, boottime
from lab.daemon import read
from lab.manual import Manual
from lab.network import Switch
from lab.observe import Watch

from real.mixed.test_installation import COMMANDS_MAX, PATIENCE, Console, succeed
from real.mixed.windows import ACTOR
from windows.stand_ins.install import COMPILER

HOSTS = ("alpha", "beta", "gamma")
ADDRESS, SECOND = "10.77.0.100", "10.77.0.101"
AUTOMATIC, MANUAL, DISABLED = 2, 3, 4


class Site:
    def __init__(self, lab, hosts=HOSTS):
        self.lab, self.switch = lab, Switch(lab)
        self.watch = Watch(self.switch)
        self.consoles = {
            name: Console(lab, self.switch, name, index) for index, name in enumerate(hosts, 11)
        }
        self.alpha = self.consoles["alpha"]
        for console in self.consoles.values():
            self.watch.add(console.host)

    def ask(self, name, *words):
        """For the test alone: it does not count as typed."""
        console = self.consoles[name]
        return console.host.run(console.windows.command(*words))

    def install_product(self, service, hosts=HOSTS):
        for name in hosts:
            line = f"Z:{ACTOR} service of-{service}"
            self.ask(
                name,
                "sc",
                "create",
                service,
                "binPath=",
                line,
                "start=",
                "auto",
                "DisplayName=",
                f"{service}Title",
            )
            assert self.ask(name, "net", "start", service)[0] == 0

    def running(self, service, hosts=HOSTS):
        """By its process: wine's service manager calls a killed service running for ever."""

        def runs(name):
            pids = self.consoles[name].host.pids()
            return any(f"of-{service}".encode() in read(f"/proc/{pid}/cmdline") for pid in pids)

        return [name for name in hosts if runs(name)]

    def owner(self, service, address, hosts=HOSTS):
        """The only host that has either."""
        names = self.running(service, hosts)
        assert len(names) == 1 and self.watch.standing(address) == names, self.logs(hosts)
        return names[0]

    def logs(self, hosts):
        logs = [read(self.drive(name) / "ProgramData/failoverd/failoverd.log") for name in hosts]
        return b"\n".join(logs).decode()

    def start_types(self, service, hosts=HOSTS):
        key = rf"HKLM\SYSTEM\CurrentControlSet\Services\{service}"
        return {
            int(self.ask(name, "reg", "query", key, "/v", "Start")[1].split()[-1], 16)
            for name in hosts
        }

    def drive(self, name):
        return self.consoles[name].directory / "windows/drive_c"

    def files(self):
        return {read(self.drive(name) / "ProgramData/failoverd/failoverd.ini") for name in HOSTS}

    def accept(self, command, printed):
        """Types on each other host what the command prints for it."""
        command.wait_line("Waiting for the other members", PATIENCE)
        printed = printed.replace("10.0.0.11", self.alpha.address).replace("TOKEN", r"\S+")
        lines = re.findall(rf"On (\w+), .*\s+({printed})", command.text())
        return [self.consoles[name].type(line) for name, line in lines]


@pytest.fixture(name="site", scope="module")
def type_the_manual():
    section = Manual("failoverd-windows.7").section("INSTALLATION", subsections=False)
    install, init, join, _ = map(str.strip, section.blocks())
    add, accept = map(str.strip, Manual("failoverd-windows.7").section("A first role").blocks())
    with Lab() as lab:
        site = Site(lab)
        site.accept_line = accept
        site.install_product("Ledger")
        succeed(*[console.type(install) for console in site.consoles.values()])
        inviter = site.alpha.type(init)
        inviter.wait_line("Waiting for the other hosts", PATIENCE)
        printed = join.replace("10.0.0.11", site.alpha.address).replace("TOKEN", r"\S+")
        lines = zip(HOSTS[1:], re.findall(printed, inviter.text()), strict=True)
        succeed(*[site.consoles[name].type(line) for name, line in lines], inviter)
        wizard = site.alpha.type(add.replace("10.0.0.100", ADDRESS))
        succeed(wizard, *site.accept(wizard, accept))
        assert [console.typed for console in site.consoles.values()] == [COMMANDS_MAX] * 3
        assert re.search(rf"Role ledger is up on \w+, at {ADDRESS}", wizard.text()), wizard.text()
        assert "gamma: Ledger: start type changed from Automatic to Manual" in wizard.text()
        yield site


def test_only_the_owner_has_service_and_address(site):
    owner = site.owner("Ledger", ADDRESS)
    assert site.start_types("Ledger", [owner]) == {MANUAL} and len(site.files()) == 1
    assert site.start_types("Ledger", set(HOSTS) - {owner}) == {DISABLED}
    again = site.alpha.type(f"failoverd config add-role LEDGER {ADDRESS}")
    succeed(again)
    assert "exists already" in again.text()


def test_a_push_that_fails_leaves_the_service_as_it_was(site):
    """Somebody edits the file on alpha, which switches last, while the first member switches."""
    site.install_product("Books$1")
    [before] = site.files()
    file = site.drive("alpha") / "ProgramData/failoverd/failoverd.ini"
    wizard = site.alpha.type(f"failoverd config add-role Books$1 {SECOND} --json >report.json")
    guests = site.accept(wizard, site.accept_line)
    site.lab.wait_for(lambda: any("Switching" in one.text() for one in guests), PATIENCE, "switch")
    file.write_bytes(before + b"; an edit\n")
    assert wizard.wait_end(PATIENCE) == 1, wizard.text()
    assert site.files() == {before, before + b"; an edit\n"}
    file.write_bytes(before)
    report = json.loads((site.alpha.directory / "report.json").read_text())
    assert "has been changed meanwhile" in report["errors"][0] and not report["changed"], report
    assert site.start_types("Books$1") == {AUTOMATIC}
    assert site.running("Books$1") == [*HOSTS] and site.watch.standing(SECOND) == []


def test_an_address_that_answers_is_refused(site):
    used = site.switch.connect(site.lab.host("printer"), 50)[0].ipv4
    site.install_product("Printing", ["beta"])
    before = site.files()
    wizard = site.alpha.type(f"failoverd config add-role Printing {used} --nodes beta")
    site.accept(wizard, site.accept_line)
    assert wizard.wait_end(PATIENCE) == 1 and site.files() == before
    assert f"beta: address {used} is in use: another host answers" in wizard.text()


def test_winrm_starts_the_command_on_the_hosts_that_it_reaches(site):
    requests, program = site.drive("alpha") / "winrs", site.drive("alpha") / "windows/system32"
    requests.mkdir()
    source = Path(__file__).with_name("winrs.c")
    subprocess.run([*COMPILER, "-o", program / "winrs.exe", source], check=True)
    site.install_product("Second")
    (requests / "gamma.code").write_text("1")
    wizard = site.alpha.type(f"failoverd config add-role SecondTitle {SECOND} --nodes beta,gamma")
    site.lab.wait_for(lambda: read(requests / "beta").endswith(b"\n"), PATIENCE, "winrs runs")
    remote = site.consoles["beta"].type((requests / "beta").read_text().strip())
    wizard.wait_line("failoverd config accept", PATIENCE)
    [by_hand] = site.accept(wizard, site.accept_line)
    succeed(remote, by_hand)
    (requests / "beta.code").write_text("0")
    succeed(wizard)
    assert "gamma: WinRM could not run `failoverd config accept` there" in wizard.text()
    assert site.owner("Second", SECOND, HOSTS[1:])
    assert site.start_types("Second", ["alpha"]) == {AUTOMATIC}


def test_service_and_address_move_when_the_power_is_cut(site):
    """This test has to be the last."""
    owner = site.owner("Ledger", ADDRESS)
    others = [name for name in HOSTS if name != owner]
    site.switch.unplug(owner)
    site.watch.powered_off(owner, boottime())
    site.consoles[owner].host.power_off()
    site.lab.wait_for(lambda: site.watch.standing(ADDRESS), PATIENCE, "the address has moved")
    site.lab.wait_for(lambda: site.running("Ledger", others), PATIENCE, "the service runs")
    assert site.owner("Ledger", ADDRESS, others) and not site.watch.overlaps(ADDRESS)

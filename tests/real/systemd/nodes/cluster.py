# SPDX-License-Identifier: Apache-2.0
"""A cluster whose members are machines with systemd, and in each the shipped unit.

The responder of a machine runs beside its container, in the same network, and the watcher at the
switch: they tell who has the address, whatever happens inside.
"""

import contextlib
import os
import shutil
import threading
from pathlib import Path

from lab import Cluster, LabError, WAIT, recordings
from lab.status import ask

from .machine import BOOT_TIMEOUT, REBOOT, Container, remove_groups

UNIT = "failoverd.service"
PROGRAM = "/usr/local/sbin/failoverd"
#: In place of ssh: the test runs the words on the other machine. Each call has a directory of its
#: own, so that it cannot read the answer to another call. It opens its FIFO before it asks, and for
#: writing too, so that it can neither miss the exit code nor read an end of file.
SSH = """#!/bin/sh -e
cd "$(mktemp -d /run/login/call.XXXXXX)"
cat >in
mkfifo code
exec 3<>code
while [ "$1" = -o ]; do shift 2; done
echo "${PWD##*/}" "$@" >../words
read -r code <&3
cat out
cat err >&2
exit "$code"
"""


class UnitCluster(Cluster):
    program = PROGRAM

    def __init__(self, lab, base, product, **wishes):
        self._lower = f"{product}:{base}"
        self._groups = product / "etc/group"
        self.recorded_faults = []  # that were told
        super().__init__(lab, **wishes)

    # machines

    def _power_on(self, member):
        super()._power_on(member)
        (member.directory / "container").mkdir(exist_ok=True)

    def _furnish(self, member):
        place = member.directory / "container/upper/etc/failoverd"
        place.mkdir(parents=True, exist_ok=True)
        for name in ("failoverd.ini", "node.key"):
            shutil.copy(member.directory / name, place)
        # As the manual says: root's, and readable for the daemon.
        group = next(
            int(line.split(":")[2])
            for line in self._groups.read_text().splitlines()
            if line.startswith("failoverd:")
        )
        shutil.chown(place / "node.key", 0, group)
        (place / "node.key").chmod(0o640)

    def start(self, *names):
        """Boots these machines; the unit is enabled."""
        for name in names:
            member = self.members[name]
            self._furnish(member)
            self.started_with.add((member.directory / "failoverd.ini").read_text())
            member.daemon = self._boot(member)
        for name in names:
            self._wait_booted(name)

    def _wait_booted(self, name):
        self.containers[name].wait_booted()

    def _binds(self, _member):
        return ()

    def _boot(self, member):
        self.containers[member.name] = Container(
            member.host, self._lower, member.directory / "container", self._binds(member)
        )
        member.lives.append(self.containers[member.name].program)
        return member.lives[-1]

    @property
    def containers(self):
        if not hasattr(self, "_containers"):
            self._containers = {}
        return self._containers

    def reboot(self, name):
        """Asks the machine to, waits until it is down, and boots it with a network as new."""
        container, member = self.containers[name], self.members[name]
        container.program.is_expected_to_end = True
        container.run("systemctl", "reboot")
        code = container.program.wait_end(BOOT_TIMEOUT)
        if code != REBOOT:
            raise LabError(f"{name} did not reboot but ended with {code}")
        self.switch.connect(member.host, member.index)
        member.daemon = self._boot(member)
        self.containers[name].wait_booted()

    def close(self):
        for member in self.members.values():
            member.host.power_off()
        for container in self.containers.values():
            remove_groups(container.group)

    # the unit

    def command(self, name, *words, timeout=60):
        return self.containers[name].run(self.program, *words, timeout=timeout)

    def status(self, name):
        """As the lab's, at the socket that the machine has in its own file systems."""
        container = self.containers.get(name)
        if container is None or not container.program.is_running():
            return None
        return ask(Path(f"/proc/{container.first}/root/run/failoverd"))

    def systemctl(self, name, *words, timeout=60):
        return self.containers[name].must("systemctl", *words, timeout=timeout)

    def show(self, name, key):
        return self.systemctl(name, "show", "-P", key, UNIT).strip()

    def processes(self, name):
        """Those of the unit."""
        return self.containers[name].processes(UNIT)

    def guard(self, name):
        """Its process id inside the machine; 0: there is none."""
        return int(self.show(name, "MainPID"))

    def worker(self, name):
        guard = self.guard(name)
        found = [p.pid for p in self.processes(name) if p.parent == guard and p.name == "failoverd"]
        return found[0] if found else 0

    def signal(self, name, number, *pids):
        if 0 in map(int, pids):
            raise LabError(f"{name}: there is no such process")
        self.containers[name].must("kill", f"-{int(number)}", *pids)

    @contextlib.contextmanager
    def logins(self, name):
        """Meanwhile `ssh root@MEMBER WORDS` works on this machine."""
        container = self.containers[name]
        container.must(
            "sh",
            "-ec",
            "cat >/usr/bin/ssh; chmod 755 /usr/bin/ssh; mkdir /run/login; mkfifo /run/login/words",
            text=SSH,
        )
        place = Path(f"/proc/{container.first}/root/run/login")
        # Open for writing, too: it never reads an end of file, and no writer waits.
        requests = os.open(place / "words", os.O_RDWR)

        def serve():
            with open(requests, closefd=False) as lines:
                while words := lines.readline().split():
                    call, login, *command = words
                    code, out, err = self.containers[login.removeprefix("root@")].run(
                        *command, text=(place / call / "in").read_bytes().decode()
                    )
                    (place / call / "out").write_text(out)
                    (place / call / "err").write_text(err)
                    # Open for reading, too: the write does not wait for a call that was killed.
                    with open(place / call / "code", "r+b", buffering=0) as fifo:
                        fifo.write(b"%d\n" % code)

        server = threading.Thread(target=serve, daemon=True)
        server.start()
        try:
            yield
        finally:
            os.write(requests, b"\n")
            server.join(60)
            os.close(requests)
            container.run("rm", "-r", "/run/login")

    # roles

    def bring(self, role, node, timeout=BOOT_TIMEOUT):
        """Has the role up there. A node that has just started, or where the role failed lately, as
        on a busy machine it may, does not take it at once."""

        def is_there():
            return (
                self.owner(role) == node
                or self.command(node, "move", role, node, "--wait", timeout=timeout)[0] == 0
            )

        self.wait_for(is_there, f"{role} is up on {node}", timeout)

    # verdict

    def log(self, name):
        container = self.containers.get(name)
        return (
            container.run("journalctl", "--no-pager", "-o", "short-monotonic", "-u", UNIT)[1]
            if container
            else ""
        )

    def audited(self):
        return [
            member.directory / "container/upper/var/lib/failoverd"
            for member in self.members.values()
            if member.is_honest
        ]

    def violations(self, after=0.0):
        """Since then only: one test's fault is not another's."""
        found = [
            dual
            for prober in self.probers.values()
            for dual in prober.duals()
            if float(dual.split(":")[0]) >= after
        ]
        recorded = [
            fault
            for fault in recordings.violations(self.audited())
            if fault not in self.recorded_faults
        ]
        self.recorded_faults += recorded
        return found + recorded

    def wait_active(self, name, timeout=WAIT):
        self.wait_for(
            lambda: self.show(name, "ActiveState") == "active", f"{UNIT} of {name}", timeout
        )

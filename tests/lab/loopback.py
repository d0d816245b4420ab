# SPDX-License-Identifier: Apache-2.0
"""Three real daemons on the loopback interface. Nothing here needs privileges."""

import contextlib
import copy
import os
import pathlib
import signal
import socket
import subprocess
import time

import pytest

from ports import free_port

from . import base, paths
from .daemon import await_log, has_ended, read
from .privilege import disarm_machine
from .status import ask as ask_status
from .status import why_unsettled

BINARY = str(paths.FAILOVERD)
#: Of resources, where the daemon could run them as another.
USER = "user = root\n" if os.geteuid() == 0 else ""
DONE, REFUSED, USAGE, UNHEALTHY, NOT_RUNNING, CONFIG, DEGRADED = range(7)
#: The lease outlasts the restart of a sanitized worker on a busy machine.
LEASE_MS = 4000
LEASE_LINE = f"lease = {LEASE_MS}ms"
PATIENCE = 25.0  # s; host.WAIT says why it is not longer
#: The pause between two polls, as a multiple of the time that the last poll took. Polling must not
#: take the processor away from the daemons.
REST = 4


def until(true, what):
    """Waits for something that another process does; there is no event for it."""
    end = time.monotonic() + PATIENCE
    while (began := time.monotonic()) < end:
        result = true()
        if result:
            return result
        time.sleep(min(max(0.05, REST * (time.monotonic() - began)), 1))
    pytest.fail(f"not within {PATIENCE} s: {what}")


def runs(pid):
    """Whether a process is there and not a zombie."""
    return not has_ended(pid)


@contextlib.contextmanager
def background(words, **options):
    """Like Popen, for a command that does not end by itself: a failed test would wait for it."""
    with subprocess.Popen(words, text=True, **options) as process:
        try:
            yield process
        finally:
            process.kill()


class Member(base.Member):
    def __init__(self, cluster, name, address, kind="node"):
        self.cluster, self.address, self.path = cluster, address, cluster.path / name
        super().__init__(name, kind, self.path, cluster.config, self.path / "key")
        self.process = None
        self.public = self.make_key(self.places["key"])

    def section(self):
        return f"[{self.kind} {self.name}]\naddress = {self.address}\nkey = {self.public}\n"

    @property
    def state(self):
        return self.path / "state" / "state"

    @property
    def log(self):
        """Includes the lines about what the daemon has just done."""
        if self.process is not None:
            pid = self.process.pid
            await_log([pid, *map(int, read(f"/proc/{pid}/task/{pid}/children").split())])
        return (self.path / "log").read_text()

    def ask(self, *words):
        return self.command(*words, *self.options("run-dir"))

    def start(self, *wrapper):
        with open(self.path / "log", "a", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                [*wrapper, paths.FAILOVERD, "run", *self.options(), "--log-level", "debug"],
                stderr=log,
                stdout=log,
                start_new_session=True,
            )
        return self

    def ready(self):
        until(self.status, f"{self.name} answers")
        return self

    def status(self):
        """Reads the status from the control socket, which is far cheaper than running a command.
        Returns a copy that the test may change, or None if the daemon does not answer."""
        status = ask_status(self.places["run-dir"])
        if status is None:
            return None
        self.seen = status
        return copy.deepcopy(status.json)

    def _child(self, title):
        pid = self.process.pid
        children = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        return next(
            (int(child) for child in children if read(f"/proc/{child}/cmdline").startswith(title)),
            0,
        )

    @property
    def worker(self):
        """Process id of the guard's child; 0 when there is none."""
        return self._child(b"failoverd\0run\0")

    @property
    def deputy(self):
        """Its process id, which a guard with a ready worker has or gets."""
        return until(lambda: self._child(b"failoverd: deputy\0"), "there is a deputy")

    def kill(self):
        """Kills guard, worker and deputy at once, so that none can replace another."""
        others = self.worker, self.deputy
        for pid in others:
            os.kill(pid, signal.SIGSTOP)
        self.process.kill()
        for pid in others:
            os.kill(pid, signal.SIGKILL)
        self.process.wait(PATIENCE)
        self.process = None

    def end(self, number=signal.SIGTERM):
        self.process.send_signal(number)
        code = self.process.wait(PATIENCE)
        self.process = None
        return code

    def connect(self):
        client = socket.socket(socket.AF_UNIX)
        client.settimeout(PATIENCE)
        client.connect(str(self.path / "run" / "control.sock"))
        return client

    def say(self, text):
        """Sends bytes and returns everything that comes back until the daemon closes."""
        with self.connect() as client:
            with contextlib.suppress(BrokenPipeError, ConnectionResetError):
                client.sendall(text)
                client.shutdown(socket.SHUT_WR)
            return client.makefile("rb").read().decode()


class Cluster(base.Cluster):
    def __init__(self, path, name="local", witness=None):
        """With `witness`, the cluster uses that one, and neither starts nor stops it."""
        disarm_machine()
        self.path, self.config = path, path / "failoverd.ini"
        self.alpha = Member(self, "alpha", "127.0.0.1")
        self.beta = Member(self, "beta", "127.0.0.2")
        self.w1 = witness or Member(self, "w1", "127.0.0.3", "witness")
        self.nodes = [self.alpha, self.beta]
        self.members = self.nodes + ([] if witness else [self.w1])
        super().__init__(self.members)
        self._is_starting = False
        sections = "".join(member.section() for member in (*self.nodes, self.w1))
        self.config.write_text(f"""[cluster]
name = {name}
port = {free_port()}
heartbeat = 50ms
{LEASE_LINE}
release = 200ms
digest_key = {base.DIGEST_KEY}
accept_overlap = yes
{sections}[role web]
nodes = alpha, beta
resources = app
[resource app]
type = process
command = /bin/sleep 1000
{USER}""")

    def start(self):
        for member in self.members:
            member.start()
        self._is_starting = True
        return self

    def found(self):
        """Founds the cluster without starting a role, and ends the daemons. Afterwards a majority
        of the members is enough."""
        configuration = self.configuration
        self.config.write_text(base.without_roles(configuration))
        for member in self.members:
            member.start()
        self.settle()
        for member in self.members:
            member.end()
        self.config.write_text(configuration)
        return self

    def leave_out_beta(self):
        """Takes beta out of the configuration, so that alpha and w1 found the cluster."""
        self.config.write_text(
            self.configuration.replace(self.beta.section(), "").replace(
                "nodes = alpha, beta", "nodes = alpha"
            )
        )

    def settle(self):
        """Waits until the running members have settled; see `why_unsettled`."""
        running = [member for member in self.members if member.process is not None]
        reasons = []

        def has_settled():
            reasons[:] = why_unsettled({one.name: one.status() and one.seen for one in running})
            return not reasons

        until(has_settled, reasons)
        return self

    def owned(self, by=None):
        """After start(), also waits for the slowest member: two are enough to elect an owner, and a
        move to the third is refused while it abstains."""

        def owner():
            role = (self.w1.status() or {"roles": [{}]})["roles"][0]
            if self._is_starting and by == "alpha":
                self._undo_a_late_start_of_alpha(role)
            return role.get("phase") == "up" and role["owner"] == (by or role["owner"])

        until(owner, f"web is up on {by or 'some node'}")
        if self._is_starting:
            self.settle()
            self._is_starting = False
        return self

    def _undo_a_late_start_of_alpha(self, role):
        """The preferred node has a head start of half a heartbeat, which is 25 ms here. If the
        machine pauses alpha for longer, beta rightly wins the first election. The simulator tests
        the order of the candidates; a test of the program only needs to know the owner."""
        is_on_beta = (role.get("phase"), role.get("owner")) == ("up", "beta")
        if is_on_beta and f"{role['name']}: acquired at epoch" not in self.alpha.log:
            self.settle().all_ready()
            moved = self.beta.ask("move", role["name"], "alpha")
            assert moved.returncode == DONE, moved

    def all_ready(self):
        """Waits until each node could take the first role."""
        until(
            lambda: all(node["ready"] for node in self.w1.status()["roles"][0]["nodes"]),
            "every node is ready",
        )
        return self

    def close(self):
        """Ends all daemons. What a killed one has left behind is released by its next life."""
        for member in self.members:
            if member.process is None and (member.path / "run").exists():
                member.start()
                until(lambda m=member: m.process.poll() is not None or m.status(), "the next life")
        running = [member.process for member in self.members if member.process is not None]
        for process in running:
            process.send_signal(signal.SIGTERM)
        for process in running:
            try:
                process.wait(PATIENCE)
            except subprocess.TimeoutExpired:
                process.kill()
                raise

    @property
    def configuration(self):
        return read(self.config).decode(errors="replace")

    def log(self, name):
        return read(self.path / name / "log").decode(errors="replace")

    def violations(self):
        logs = "\n".join(self.log(member.name) for member in self.members)
        return ([] if self.is_sabotaged else base.crashes(logs)) + super().violations()


def owner_of(cluster):
    """Who has the role, and the node that has not."""
    cluster.owned()
    name = cluster.w1.status()["roles"][0]["owner"]
    return sorted(cluster.nodes, key=lambda node: node.name != name)

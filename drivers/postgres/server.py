# SPDX-License-Identifier: Apache-2.0
"""The processes of the server on this node. pg_ctl is not used: it looks only every 100 ms."""

import os
import sys
import time

import driver
from driver import Failure, param
from postgres import layout, mistakes, tls

TYPE_CHECKING = False
if TYPE_CHECKING:
    import signal as signal
    from collections.abc import Callable
    from typing import Union

    from postgres.client import Connection

    #: Additional settings for the command line of the server.
    Overrides = Union[dict[str, str], tuple[()]]
else:
    import _signal as signal  # `signal` takes 5 ms to import

# Values of the state in pg_control.
SHUT_DOWN, SHUT_DOWN_IN_RECOVERY, IN_CRASH_RECOVERY, IN_ARCHIVE_RECOVERY = 1, 2, 4, 5

# Seconds.
ANSWER = 5
USUAL_RELOAD = 0.1
SHUTDOWN_CHECKPOINT = 5
LAST_WAL = 1
IMMEDIATE_SHUTDOWN = 0.1

#: A replica does not start with less of these than its primary had. By their names in pg_control.
AT_LEAST = {
    "max_connections": "max_connections",
    "max_worker_processes": "max_worker_processes",
    "max_wal_senders": "max_wal_senders",
    "max_prepared_xacts": "max_prepared_transactions",
    "max_locks_per_xact": "max_locks_per_transaction",
}


def until(condition: "Callable[[], object]", seconds: float = float("inf")) -> object:
    """The first true result, or the last. Looks often at first, and then ever less."""
    begin = time.monotonic()
    while not (result := condition()) and (waited := time.monotonic() - begin) < seconds:
        time.sleep(min(0.001 + waited / 40, 0.1))
    return result


def send(pid: int, number: int) -> None:
    try:
        os.kill(pid, number)
    except ProcessLookupError:
        pass


def literal(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


def can_compile() -> bool:
    """Whether the sandbox lets the just-in-time compiler work."""
    import mmap

    try:
        mmap.mmap(-1, 1, mmap.MAP_PRIVATE, mmap.PROT_WRITE | mmap.PROT_EXEC).close()
    except PermissionError:
        return False
    return True


def environment() -> dict[str, str]:
    return {name: value for name, value in os.environ.items() if name != "FAILOVERD_SECRET"}


def unit_of(pid: int) -> "str | None":
    """The control group of the distribution's unit, if that has started the process."""
    group = driver.read(f"/proc/{pid}/cgroup", "").rpartition("::")[2].strip()
    return "/sys/fs/cgroup" + group if os.path.basename(group).startswith("postgresql") else None


class Server(layout.Layout):
    _connection = None

    def lock_file(self) -> list[str]:
        """The lines of postmaster.pid: process, data, time, port, socket, address, key, state."""
        lines = [line.strip() for line in driver.read(self.file("postmaster.pid"), "").split("\n")]
        return lines + [""] * (8 - len(lines))

    def owns(self, pid: "int | str") -> bool:
        """Whether it is a process of this server. Each works in the data directory."""
        try:
            place = os.stat(f"/proc/{pid}/cwd")
            if place.st_nlink == 0:
                is_here = os.readlink(
                    f"/proc/{pid}/cwd"
                ) == self.data + " (deleted)" and os.path.samefile(
                    f"/proc/{pid}/ns/net", "/proc/self/ns/net"
                )
            else:
                is_here = os.path.samestat(place, os.stat(self.data))
            return is_here and driver.read(f"/proc/{pid}/comm") in ("postgres\n", "postmaster\n")
        except OSError:
            return False

    def is_hidden(self, pid: "int | str") -> bool:
        """Whether it is a server of this user that cannot be examined, as with another group."""
        try:
            os.stat(f"/proc/{pid}/cwd")
        except PermissionError:
            status = driver.read(f"/proc/{pid}/status", "")
            return (
                status.startswith(("Name:\tpostgres\n", "Name:\tpostmaster\n"))
                and f"\nUid:\t{os.getuid()}\t" in status
                and "\nState:\tZ" not in status
            )
        except OSError:
            pass
        return False

    def postmaster(self) -> "int | None":
        pid = self.lock_file()[0]
        return int(pid) if pid.isdigit() and (self.owns(pid) or self.is_hidden(pid)) else None

    def processes(self) -> set[int]:
        """Also those that have outlived their postmaster."""
        found = {int(name) for name in os.listdir("/proc") if name.isdigit() and self.owns(name)}
        return found | {pid} if (pid := self.postmaster()) is not None else found

    def of_startup(self, name: str) -> str:
        """A file in /proc of the process that replays the WAL. It is empty if there is none."""
        for pid in self.processes():
            if ": startup" in driver.read(f"/proc/{pid}/cmdline", ""):
                return driver.read(f"/proc/{pid}/{name}", "")
        return ""

    def control(self) -> "tuple[int | None, int | None]":
        """The system identifier and the state from pg_control. All versions begin alike."""
        try:
            with open(self.file("global/pg_control"), "rb") as file:
                head = file.read(20)
        except FileNotFoundError:
            return None, None
        return (
            int.from_bytes(head[:8], sys.byteorder, signed=True),
            int.from_bytes(head[16:], sys.byteorder),
        )

    def port(self) -> str:
        return (
            param("port")
            or self.postmaster()
            and self.lock_file()[3]
            or self.settings().get("port", "5432")
        )

    def connect(self, seconds: "float | None" = ANSWER, **keywords: str) -> "Connection":
        if not self.postmaster():
            raise Failure(f"no server runs in {self.data}")
        port, directory, _, _, state = self.lock_file()[3:8]
        if not directory and not state:
            raise Failure("the server has yet to open its socket")
        if not directory:
            raise Failure("the server has no local socket: see unix_socket_directories")
        import pwd
        from postgres import client  # `demote` does not need it

        user = param("superuser") or pwd.getpwuid(os.getuid()).pw_name
        return client.Connection(
            "the server", seconds, ANSWER, host=directory, port=port, user=user, **keywords
        )

    @property
    def sql(self) -> "Connection":
        self._connection = self._connection or self.connect()
        return self._connection

    def hang_up(self) -> None:
        self._connection = None

    def signal(self, number: int) -> None:
        if not (pid := self.postmaster()):
            raise Failure(f"no server runs in {self.data}")
        send(pid, number)

    def reload(self, changes: dict[str, str]) -> None:
        """Changes settings. On return the postmaster has them; its children may be behind."""
        self.configure(changes)
        self.signal(signal.SIGHUP)
        condition = " AND ".join(
            f"current_setting('{name}') = {literal(changes[name])}"
            for name in changes
            if name.startswith(("primary_", "synchronous_"))
        )
        if until(lambda: self.sql.holds(condition), USUAL_RELOAD):
            return
        if mistakes.disable(self):
            self.signal(signal.SIGHUP)
        if not until(lambda: self.sql.holds(condition), ANSWER):
            raise Failure(
                "the server does not take new settings: "
                + (mistakes.describe(self) or "see its command line")
            )

    def output_of(self, program: str, *arguments: str) -> str:
        import subprocess

        done = subprocess.run(
            [self.program(program), *arguments],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
            env={**environment(), "LC_MESSAGES": "C"},
        )
        if done.returncode != 0:
            raise Failure(f"{program} failed: {done.stderr[-400:]}")
        return done.stdout

    def arguments(self, more: "Overrides" = ()) -> list[str]:
        settings = {
            "config_file": self.config,
            **self.required(),
            **dict.fromkeys(layout.TARGETS, ""),
        }
        if not can_compile():
            settings["jit"] = "off"
        return [
            "-D",
            self.data,
            *param("options", "").split(),
            *(f"--{name}={value}" for name, value in {**settings, **dict(more)}.items()),
        ]

    def too_low(self) -> dict[str, str]:
        """The settings that are lower than the data needs, with the values that it needs."""
        needed = {}
        for line in self.output_of("pg_controldata", self.data).splitlines():
            name, _, value = line.partition(" setting:")
            if name in AT_LEAST and int(value) > int(
                self.output_of("postgres", "-C", AT_LEAST[name], *self.arguments())
            ):
                needed[AT_LEAST[name]] = value.strip()
        return needed

    def launch(self, has_started: "Callable[[], object]", more: "Overrides" = ()) -> None:
        """Starts the server, and waits until `has_started` or it has ended."""
        tls.provide(self)
        try:
            self.spawn(has_started, more)
        except Failure:
            if self.processes() or not (needed := self.too_low()):
                raise
            self.spawn(has_started, {**dict(more), **needed})

    def spawn(self, has_started: "Callable[[], object]", more: "Overrides") -> None:
        program = self.program("postgres")
        log = os.open(self.log(), os.O_RDWR | os.O_APPEND | os.O_CREAT, 0o640)
        begin = os.fstat(log).st_size
        pid = os.posix_spawn(
            program,
            [program, *self.arguments(more)],
            environment(),
            setsid=True,
            file_actions=[
                (os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0),
                (os.POSIX_SPAWN_DUP2, log, 1),
                (os.POSIX_SPAWN_DUP2, log, 2),
            ],
        )
        from postgres import client

        client.load()  # while the server starts

        def is_up() -> object:
            if os.waitpid(pid, os.WNOHANG)[0]:
                lines = os.pread(log, 65536, begin).decode(errors="replace").splitlines()
                grave = [line for line in lines if "FATAL:" in line or "PANIC:" in line]
                raise Failure(
                    f"the server has ended: {(grave or lines or ['?'])[0]} (see {self.log()})"
                )
            return self.lock_file()[0] == str(pid) and has_started()

        until(is_up)

    def is_ready(self) -> bool:
        return self.lock_file()[7] == "ready"

    def shut_down(self, pid: int, patience: float) -> None:
        """A fast shutdown: commits that wait lose their connection, and replicas get the rest of
        the WAL. A silent replica would hold it up for wal_sender_timeout."""

        def has_ended() -> bool:
            return self.postmaster() != pid

        send(pid, signal.SIGINT)
        if until(lambda: has_ended() or self.lock_file()[7] == "stopping", LAST_WAL):
            until(
                lambda: has_ended() or self.control()[1] in (SHUT_DOWN, SHUT_DOWN_IN_RECOVERY),
                patience,
            )
            until(has_ended, LAST_WAL)

    def kill(self) -> bool:
        """Whether nothing was left to be killed."""
        processes = self.processes()
        for pid in processes:
            send(pid, signal.SIGKILL)
        return not processes

    def stop(self, patience: float = SHUTDOWN_CHECKPOINT) -> None:
        """Ends every process, if need be by force. Without patience that is the first choice."""
        self.hang_up()
        pid = self.postmaster()
        unit = pid and unit_of(pid)
        if pid and patience:
            self.shut_down(pid, patience)
        if pid := self.postmaster():
            send(pid, signal.SIGQUIT)
            until(lambda: not self.postmaster(), IMMEDIATE_SHUTDOWN)
        if not until(self.kill, ANSWER):
            raise Failure(f"processes of the server in {self.data} cannot be killed")
        if unit and patience:
            # systemd now runs the unit's ExecStop=, which would stop the next server.
            until(lambda: not os.path.exists(unit), ANSWER)

    def remove_locks(self) -> None:
        """Of a server that was killed. The next would refuse to start if the process id is in use
        again."""
        pid, _, _, port, directory = self.lock_file()[:5]
        socket_lock = f"{directory}/.s.PGSQL.{port}.lock"
        if directory and driver.read(socket_lock, "").split("\n")[:2] == [pid, self.data]:
            os.unlink(socket_lock)
        driver.remove(self.file("postmaster.pid"))

    def demote(self) -> None:
        self.stop(0 if driver.variable("REASON") == "lease-over" else SHUTDOWN_CHECKPOINT)
        if self.data_id():
            self.keep_replica()

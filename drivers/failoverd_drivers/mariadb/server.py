# SPDX-License-Identifier: Apache-2.0
"""The process of the server on this node, and the driver's connection to it."""

import os
import sys
import time

import driver
import unit
from driver import Failure, param
from failoverd_drivers.mariadb import layout
from failoverd_drivers.waiting import FOREVER, Progress
from failoverd_drivers.waiting import until as until

TYPE_CHECKING = False
if TYPE_CHECKING:
    import signal as signal
    from collections.abc import Mapping

    from failoverd_drivers.mariadb.client import Connection
else:
    import _signal as signal  # `signal` takes 5 ms to import

ANSWER = 5  # seconds
LOG_BYTES = 10 << 20
NAMES = ("mariadbd\n", "mysqld\n")
#: The client error for a socket on which no server is listening.
NOT_LISTENING = 2003
#: The driver's local account. It may change no table.
USER = "failoverd"
RIGHTS = (
    "SELECT, SHOW DATABASES, RELOAD, PROCESS, LOCK TABLES, EVENT, SET USER, CREATE USER, SUPER,"
    " BINLOG ADMIN, BINLOG MONITOR, CONNECTION ADMIN, READ_ONLY ADMIN, SLAVE MONITOR,"
    " REPLICATION SLAVE, REPLICATION SLAVE ADMIN, REPLICATION MASTER ADMIN"
)
#: This ending of a password satisfies the plugins that check passwords.
MIXED = "aA1-"


def send(pid: int, number: int) -> None:
    try:
        os.kill(pid, number)
    except ProcessLookupError:
        pass


def identity(pid: "int | str") -> str:
    """A string that identifies a process uniquely, or is empty once all its threads have exited."""
    fields = driver.read(f"/proc/{pid}/stat", "").rpartition(") ")[2].split()
    if not fields or fields[0] in "ZX" and int(fields[17]) <= 1:
        return ""
    return f"{pid} {fields[19]} {driver.read('/proc/sys/kernel/random/boot_id', '').strip()}"


def lock_holder(path: str) -> "int | None":
    """The process that has locked a file, by fcntl(2)."""
    import fcntl
    import struct

    form = "hhqqi4x"
    try:
        with open(path, "rb", buffering=0) as file:
            answer = fcntl.fcntl(file, fcntl.F_GETLK, struct.pack(form, fcntl.F_WRLCK, 0, 0, 0, 0))
    except FileNotFoundError:
        return None
    kind, *_, pid = struct.unpack(form, answer)
    if kind != fcntl.F_UNLCK and pid <= 0:
        raise Failure("a process that the driver cannot see uses the data: stop it")
    return None if kind == fcntl.F_UNLCK else pid


class Server(layout.Layout):
    _connection: "Connection | None" = None

    def __init__(self) -> None:
        #: The connections to other nodes that access.py keeps, by node and password.
        self.peers: dict[tuple[str, str], Connection] = {}
        self._due: dict[str, float] = {}

    def is_due(self, task: str, seconds: float) -> bool:
        """True at most once in `seconds` for a resident driver, and once for any other."""
        if (now := time.monotonic()) < self._due.get(task, 0):
            return False
        self._due[task] = now + seconds
        return True

    def own_pid(self) -> "int | None":
        """The server's process id, if the driver started the server."""
        noted = driver.read(self.own(layout.PROCESS), "")
        return int(noted.split()[0]) if noted and identity(noted.split()[0]) == noted else None

    def pid(self) -> "int | None":
        """The server's process id, even if the driver did not start the server."""
        return self.own_pid() or lock_holder(self.file("aria_log_control"))

    def works_here(self, pid: str) -> bool:
        try:
            is_here = os.path.samefile(f"/proc/{pid}/cwd", self.data)
        except OSError:
            return False
        return is_here and driver.read(f"/proc/{pid}/comm") in NAMES

    def processes(self) -> set[int]:
        """All servers on the data, even without a lock or after their files were deleted."""
        found = {int(pid) for pid in os.listdir("/proc") if pid.isdigit() and self.works_here(pid)}
        return found | {pid} if (pid := self.pid()) else found

    def may_be_writable(self) -> bool:
        """Whether the driver has begun to promote the running server, and not demoted it since."""
        return driver.read(self.own(layout.PROMOTED)) == driver.read(self.own(layout.PROCESS), "")

    def password(self) -> str:
        return driver.read(self.own(layout.LOGIN), "").partition("password=")[2].strip()

    def connect(self, seconds: float = ANSWER) -> "Connection":
        """A new connection, whose statements go into no binary log."""
        from failoverd_drivers.mariadb import (
            client,
        )  # a `demote` at the end of a lease does not need it

        if not (pid := self.own_pid()):
            raise Failure("the server is not running")
        # The option files may have changed since the start.
        words = driver.read(f"/proc/{pid}/cmdline", "").split("\0")
        sockets = [word.partition("=")[2] for word in words if word.startswith("--socket=")]
        return client.Connection(
            "the server",
            seconds,
            unix_socket=sockets[-1] if sockets else self.socket(),
            user=USER,
            password=self.password(),
            init_command=client.SESSION,
        )

    @property
    def sql(self) -> "Connection":
        self._connection = self._connection or self.connect()
        return self._connection

    def is_open(self) -> bool:
        """Whether the server answers. It does not listen until crash recovery has finished."""
        from failoverd_drivers.mariadb.client import Error

        try:
            return bool(self.sql)
        except Error as error:
            if error.code != NOT_LISTENING:
                raise
            return False

    def waiting_commits(self) -> int:
        return int(self.sql.counters("Rpl_semi_sync_master_wait_sessions")[""])

    def binary_logs(self) -> list[str]:
        """The paths that the index lists, oldest first."""
        index = os.path.join(self.data, self.sql.value("@@log_bin_index"))
        return [os.path.join(self.data, name) for name in driver.read(index, "").splitlines()]

    def note_stranger(self) -> None:
        """A server that the driver has not started may write outside the binary log."""
        if not self.data_id() or not (pid := self.pid()) or self.own_pid():
            return
        # A verb may have been killed before it could note the process.
        if f"--relay-log={layout.RELAY}" not in driver.read(f"/proc/{pid}/cmdline", ""):
            driver.write(self.file(layout.ALTERED), layout.STARTED_BY_HAND)

    def hang_up(self) -> None:
        for connection in filter(None, (self._connection, *self.peers.values())):
            connection.close()
        self._connection, self.peers = None, {}

    def refresh(self) -> None:
        """A resident driver keeps its connection, so clients cannot take that from it."""
        if not (self._connection and self._connection.is_idle()):
            self.hang_up()
            self.forget_settings()
            self._due.clear()

    def account_statements(self) -> list[str]:
        return [
            f"CREATE OR REPLACE USER {USER}@localhost IDENTIFIED BY '{self.password()}'"
            " PASSWORD EXPIRE NEVER",
            f"GRANT {RIGHTS} ON *.* TO {USER}@localhost WITH GRANT OPTION",
        ]

    def write_init_file(self) -> str:
        """Each start recreates the local account, so neither a new copy nor a mistake can lock the
        driver out. The administrator's own init_file still runs."""
        password = self.password() or os.urandom(14).hex() + MIXED
        driver.write(self.own(layout.LOGIN), f"[client]\nuser={USER}\npassword={password}\n")
        theirs = self.settings().get("init_file")
        driver.write(
            self.own("init.sql"),
            "SET sql_log_bin = 0, tx_read_only = 0, sql_log_off = 1, slow_query_log = 0;\n"
            + "".join(f"{statement};\n" for statement in self.account_statements())
            + (driver.read(os.path.join(self.data, theirs), "") if theirs else ""),
        )
        return self.own("init.sql")

    def command(self, more: "Mapping[str, str]") -> list[str]:
        from failoverd_drivers.mariadb import canary, listening, tls

        settings = {
            **self.required(),
            "bind_address": listening.bind_address(self),
            **tls.provide(self),
            **canary.renew(self),
            "server_id": str(int.from_bytes(os.urandom(4), sys.byteorder) | 1 << 16),
            "init_file": self.write_init_file(),
            **more,
        }
        return [
            layout.program("mariadbd"),
            *layout.defaults(),
            *param("options", "").split(),
            *(f"--{name.replace('_', '-')}={value}" for name, value in settings.items()),
        ]

    def preloads(self) -> dict[str, str]:
        """The variables with which the server loads the driver's libraries. A server that cannot
        load the guard starts anyway, because only `create` may refuse that."""
        import reach
        from failoverd_drivers.mariadb import guard, listening

        libraries = [reach.library(guard.LIBRARY)] if guard.can_load() else []
        variables = guard.variables(self)
        if listening.check(self):
            libraries.append(reach.library())
            variables.update(listening.variables(self))
        theirs = os.environ.get("LD_PRELOAD", "").split()
        return {**variables, "LD_PRELOAD": " ".join(libraries + theirs)}

    def open_log(self) -> int:
        if os.path.isfile(self.log()) and os.path.getsize(self.log()) > LOG_BYTES:
            os.rename(self.log(), self.log() + ".old")
        return os.open(self.log(), os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o640)

    def last_error(self, offset: int) -> str:
        """Why the server has exited, according to its log after `offset`."""
        lines = driver.read(self.log(), "")[offset:].splitlines()
        errors = [line.partition("[ERROR] ")[2] for line in lines if "[ERROR] " in line]
        return errors[0] if errors else "see its error log"

    def start(self, more: "Mapping[str, str] | None" = None, seconds: float = FOREVER) -> None:
        """Starts the server read-only, with `more` settings. Waits until it answers, or for
        `seconds`. Raises Failure if the server exits."""
        unit.reserve()
        self.claim()
        for name in layout.CONNECTION_FILES:  # a power cut may have torn them; see relay.py
            driver.remove(self.file(name))
        driver.write(self.own(layout.UNRECOVERED), "")
        words, variables, log = self.command(more or {}), self.preloads(), self.open_log()
        offset = len(driver.read(self.log(), ""))
        if pids := unit.spawn(words, {**layout.environment(), **variables}, self.log()):
            pid, child = pids
        else:
            pid = child = layout.spawn(words, log, variables, setsid=True)
        os.close(log)
        driver.write(self.own(layout.PROCESS), identity(pid))

        from failoverd_drivers.mariadb import recovery

        progress = Progress(lambda: recovery.describe(pid))

        def is_up() -> bool:
            progress.stalled_for()
            try:
                return self.is_open()
            except Failure:
                if until(lambda: os.waitpid(child, os.WNOHANG)[0], 1):
                    raise Failure(f"the server has exited: {self.last_error(offset)}") from None
                raise

        until(is_up, seconds)

    def start_alone(self) -> None:
        """Starts the server where no client finds it."""
        self.start({"skip_networking": "1", "extra_port": "0", "socket": self.own("socket")})

    def end(self, number: int, seconds: float) -> bool:
        """Sends a signal, and returns whether the server has exited within `seconds`."""
        if pid := self.own_pid():
            send(pid, number)  # before the search, which takes a moment
        pids = self.processes()
        for each in pids - {pid}:
            send(each, number)
        self.hang_up()
        return until(lambda: not any(map(identity, pids)), seconds)

    def kill(self) -> None:
        """Only SIGKILL aborts a waiting commit without reporting success to its client."""
        if not self.end(signal.SIGKILL, ANSWER):
            raise Failure("the server cannot be killed")

    def stop(self, patience: float = FOREVER) -> None:
        """Shuts down any server on the data, and kills it after `patience` seconds."""
        if not self.end(signal.SIGTERM, patience):
            self.kill()

# SPDX-License-Identifier: Apache-2.0
"""Whether a server accepts new clients, which a resident driver's old connection does not show.

A fault of this host fails the status, so that the daemon replaces the server. That needs evidence
of the fault: slowness and a lack of free connections come from the clients, and would follow them
to the next node. Those only make the copy unready, with the cause in `detail`.
"""

import os
import time

import driver
from driver import Failure

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

    from driver import Facts

#: The seconds for which one status waits for a new connection, or for a stopped process.
PATIENCE = 1.5
#: The seconds between new connections while clients arrive, and while none does.
PERIOD, PERIOD_AT_REST = 3, 60
#: Clients are arriving if the accepting thread has run in two intervals within this many seconds.
BUSY_WINDOW = 5
#: A server is called slow after this many connections in a row have timed out.
SLOW_AFTER = 2
#: A new session can fail with fewer free descriptors than this.
SESSION_DESCRIPTORS = 16
#: Parts of the errors with which a server refuses a client because its host lacks something.
SHORTAGES = (
    "could not fork",
    "can't create a new thread",
    "out of memory",
    "cannot allocate memory",
    "too many open files",
    "insufficient file descriptors",
)
NO_DESCRIPTORS = "the server accepts no client, because it has no free file descriptor"
NEVER = float("-inf")


class Silent(Failure):
    """The server has not answered in time."""


class Crowded(Failure):
    """The clients have taken all connections."""


class Process:
    """The main thread of a process at one moment. `state` is a letter of ps(1), or empty."""

    def __init__(self, pid: "int | str") -> None:
        self.pid, text = pid, driver.read(f"/proc/{pid}/status", "")
        self.state = text.partition("\nState:\t")[2][:1]
        #: This changes whenever the thread has had a processor.
        self.switches = text.partition("\nvoluntary_ctxt_switches:")[2].split()[:3]

    def is_stopped(self) -> bool:
        """A process that a debugger holds has another state."""
        return self.state == "T"


def check_awake(pid: "int | str") -> Process:
    """Raises Failure if a signal has stopped the server, which no timeout then has to show."""
    end = time.monotonic() + PATIENCE
    while (process := Process(pid)).is_stopped():
        if time.monotonic() > end:
            raise Failure("the server does not answer, because a signal has frozen it")
        time.sleep(0.05)
    return process


def has_few_descriptors(pid: "int | str", least: int) -> bool:
    """Returns whether the process may open fewer than `least` more files. The highest
    descriptor is normally free, which saves a listing of thousands."""
    try:
        limits = driver.read(f"/proc/{pid}/limits", "")
        limit = int(limits.partition("Max open files")[2].split()[0])
        if least == 1 and limit > 0 and not os.path.lexists(f"/proc/{pid}/fd/{limit - 1}"):
            return False
        return limit - sum(int(name) < limit for name in os.listdir(f"/proc/{pid}/fd")) < least
    except (OSError, IndexError, ValueError):
        return False


def awaits_clients(pid: "int | str") -> bool:
    """Returns False if the main thread is known to wait for something other than its sockets."""
    try:
        place = driver.read(f"/proc/{pid}/wchan", "0")
    except OSError:
        return True
    return place == "0" or "poll" in place or "select" in place


def with_causes(facts: "Facts", *causes: object) -> "Facts":
    """Returns the status of a copy that these causes, if any, keep from serving its clients."""
    if not any(causes):
        return facts
    details = (*causes, facts.get("detail"))
    return {**facts, "ready": "no", "detail": "; ".join(str(each) for each in details if each)}


class Admission:
    """Connects as a new client would. That is a fork in PostgreSQL, so it is frequent only while
    the server's accepting thread is active, which it is whenever clients try to connect."""

    def __init__(self) -> None:
        self.server: object = None
        self.switches: list[str] = []
        self.stirred_at = self.tried_at = self.counted_at = NEVER
        self.timeouts = 0
        self.is_suspect = self.has_failed = False
        self.cause: "str | None" = None

    def inspect(self, pid: "int | str") -> Process:
        """Raises Failure if the process shows that it can accept no client. A status begins with
        this. A demotion may still succeed through the old connection, so its status must too."""
        process, now = check_awake(pid), time.monotonic()
        if driver.current_verb() in ("status", "follow") and now >= self.counted_at + PERIOD:
            while has_few_descriptors(pid, 1):
                if time.monotonic() > now + PATIENCE:
                    raise Failure(NO_DESCRIPTORS)
                time.sleep(0.05)
            self.counted_at = now
        return process

    def _is_due(self, process: Process) -> bool:
        now = time.monotonic()
        was_stirred = now < self.stirred_at + BUSY_WINDOW
        if process.switches != self.switches or process.state == "R":
            self.stirred_at = now
            self.is_suspect |= was_stirred
        elif was_stirred and not awaits_clients(process.pid):
            self.is_suspect = True
        if self.has_failed or self.timeouts:
            return True
        return now >= self.tried_at + (PERIOD if self.is_suspect or self.cause else PERIOD_AT_REST)

    def _judge(self, pid: "int | str", error: Exception, is_as_before: bool) -> "str | None":
        """`is_as_before` says that the accepting thread has not run since the last attempt."""
        is_silent = isinstance(error, Silent)
        self.timeouts = (self.timeouts + 1) * is_silent
        if isinstance(error, Crowded):
            return str(error)
        if not is_silent and has_few_descriptors(pid, SESSION_DESCRIPTORS):
            raise Failure(NO_DESCRIPTORS)
        if any(part in str(error).lower() for part in SHORTAGES):
            raise Failure(f"the server accepts no client: {error}")
        if not is_silent:
            return f"a new connection fails: {error}"
        if self.timeouts > 1 and is_as_before:
            raise Failure("the server accepts no client, because its main process hangs")
        is_slow = self.timeouts >= SLOW_AFTER
        return f"a new connection takes over {PATIENCE} s: is it overloaded?" if is_slow else None

    def check(
        self, process: Process, visit: "Callable[[], str | None]", settings: object = None
    ) -> "str | None":
        """Returns why new clients are not served, or raises Failure if this host is to blame.

        `visit` makes a new connection within PATIENCE, and returns or raises what it finds. It also
        runs after each change of `settings`. Only `status` calls it, so that no takeover waits.
        """
        if self.server != ((pid := process.pid), settings):
            self.server, self.tried_at = (pid, settings), NEVER
            self.timeouts, self.has_failed, self.cause = 0, False, None
        if driver.current_verb() != "status":
            return self.cause
        is_due, before = self._is_due(process), self.switches
        self.switches = process.switches
        if not is_due:
            return self.cause
        self.tried_at, self.stirred_at = time.monotonic(), NEVER
        self.is_suspect, self.has_failed = False, True
        try:
            self.cause, self.timeouts = visit(), 0
        except (Failure, OSError) as error:
            process = Process(pid)
            self.cause = self._judge(
                pid, error, process.switches == before and process.state != "R"
            )
        self.has_failed = False
        return self.cause

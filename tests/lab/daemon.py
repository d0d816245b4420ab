# SPDX-License-Identifier: Apache-2.0
"""One life of a member's daemon: its guard, its worker, and those that took their places.

Finds them among the processes of the machine and does to them what a test asks for. Knows nothing
of roles or of other members.
"""

import contextlib
import json
import os
import signal
import subprocess
import time

from . import paths
from .host import WAIT, LabError, boottime

#: In the environment of every worker.
WORKER_MARK = b"\0FAILOVERD_GUARD="
DEPUTY_MARK = b"FAILOVERD_DEPUTY_OF="
#: The longest wait for a daemon to become idle, in seconds. A flooded daemon may never be idle.
IDLE_WAIT = 1


def read(path):
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError:
        return b""


def stat_of(pid, field):
    """A number of proc(5)'s `stat`, counted from `state`; 0: there is no such process."""
    fields = read(f"/proc/{pid}/stat").rpartition(b")")[2].split()
    return int(fields[field]) if len(fields) > field else 0


def parent_of(pid):
    return stat_of(pid, 1)


def start_of(pid):
    return stat_of(pid, 19)


def state_of(pid):
    """The letter for the state in proc(5)'s `stat`; empty if there is no such process."""
    return read(f"/proc/{pid}/stat").rpartition(b")")[2][1:2]


def has_ended(pid):
    """A process loses its command line first, and its locks last."""
    return state_of(pid) in (b"", b"Z", b"X")


def await_log(pids):
    """Gives these processes at most IDLE_WAIT to write the log lines that they have queued.

    The daemon acts first: its main thread queues each line, and another thread writes the queue. No
    event announces an empty queue, so this polls until each thread has been seen not runnable. A
    thread that waits for a lock or a disk passes for idle, so a test that needs a certain line
    should still wait for that line."""
    deadline = time.monotonic() + IDLE_WAIT
    for pid in pids:
        with contextlib.suppress(OSError):  # the process has ended
            for thread in os.listdir(f"/proc/{pid}/task"):  # the main thread is listed first
                while state_of(f"{pid}/task/{thread}") == b"R" and time.monotonic() < deadline:
                    time.sleep(0.001)


class Daemon:
    def __init__(self, host, name, run_dir, command, settings=None):
        self.host, self.name, self.run_dir = host, name, run_dir
        self.deaths_caused = 0  # of workers, by the test
        self.guard_deaths_caused = 0
        self.is_expected_to_end = False
        self.program = host.start(f"failoverd of {name}", command, settings)
        self.news = self.program.news

    # processes, by their numbers outside the machine

    def processes(self):
        """(guard, worker), each None when there is none."""
        own = sorted(pid for pid in self._own() if not is_deputy(pid))
        marked = {pid for pid in own if WORKER_MARK in b"\0" + read(f"/proc/{pid}/environ")}
        # A child that has not become another program yet looks like its parent.
        workers = [pid for pid in own if pid in marked and parent_of(pid) not in marked]
        others = [pid for pid in own if pid not in marked]
        guards = [pid for pid in others if parent_of(pid) not in others]
        return next(iter(guards), None), next(iter(workers), None)

    def _own(self):
        """Guards, deputies, workers, and their children that have not become another program;
        oldest first."""
        return sorted(filter(self._is_ours, self.host.pids()), key=start_of)

    def _is_ours(self, pid):
        words = read(f"/proc/{pid}/cmdline").split(b"\0")
        return b"run" in words[1:2] and str(self.run_dir).encode() in words

    @property
    def guard(self):
        return self.processes()[0]

    @property
    def worker(self):
        return self.processes()[1]

    @property
    def deputy(self):
        return next(filter(is_deputy, self._own()), None)

    @property
    def pid(self):
        """Of the process that was started."""
        return self.program.pid

    def all(self):
        return [pid for pid in self.processes() if pid is not None]

    def is_running(self):
        return self.program.is_running() or bool(self.all())

    def wait_both(self, timeout=WAIT, other_than=()):
        """Until guard and worker run, neither of them one of those: (guard, worker)."""

        def find():
            found = self.processes()
            return found if None not in found and not set(found) & set(other_than) else None

        return self.news.wait_for(find, timeout, f"{self.name}: guard and worker run")

    def with_starter(self):
        """Guard, worker and, unless an earlier version runs, the starter and the deputy."""
        guard, worker = self.wait_both()
        return tuple(filter(None, (guard, worker, starter_of(worker), self.deputy)))

    def recall(self):
        """What their common memory says: {"guard_pid", "worker_pid", "roles": [...]}; process ids
        as the machine itself counts."""
        done = subprocess.run(
            [paths.tool("recall"), str(self.run_dir)], capture_output=True, text=True
        )
        if done.returncode != 0:
            raise LabError(f"{self.name}: {done.stderr.strip()}")
        return json.loads(done.stdout)

    def lease_end(self):
        """Of its first role, on the clock of boottime()."""
        return self.recall()["roles"][0]["lease_end"] / 1e9

    # what may happen to them; each returns the moment right before it did

    def kill_worker(self, number=signal.SIGKILL):
        self.deaths_caused += 1
        return self._send(number, self.worker)

    def kill_guard(self, number=signal.SIGKILL):
        self.guard_deaths_caused += 1
        self.is_expected_to_end = self.program.is_expected_to_end = True
        return self._send(number, self.guard)

    def kill_both(self):
        """Kills guard, worker and deputy at once, so that none can replace another."""
        self.is_expected_to_end = self.program.is_expected_to_end = True
        self.deaths_caused += 1
        moment = self.stop_both()
        killed = set()

        def is_over():
            left = self._own()
            killed.update(left)
            self._send(signal.SIGKILL, *left)
            return all(map(has_ended, killed)) and not self._own()

        self.news.wait_for(is_over, WAIT, f"{self.name}: guard and worker are gone")
        return moment

    def stop_worker(self):
        return self._send(signal.SIGSTOP, self.worker)

    def cont_worker(self):
        return self._send(signal.SIGCONT, self.worker)

    def stop_both(self):
        """Stops guard, worker and deputy. The guard comes first: it would notice the worker's end,
        but the worker could not help it. Each may have started a successor since the last look."""
        stopped = self.all()
        moment = self._send(signal.SIGSTOP, *stopped)
        while missed := [pid for pid in self._own() if pid not in stopped]:
            self._send(signal.SIGSTOP, *missed)
            stopped += missed
        return moment

    def cont_both(self):
        return self._send(signal.SIGCONT, *reversed(self._own()))

    def _send(self, number, *pids):
        moment = boottime()
        for pid in pids:
            if pid is None:
                raise LabError(f"{self.name}: there is no such process")
            try:
                os.kill(pid, number)
            except ProcessLookupError:
                pass
        return moment

    def end(self, number, timeout=WAIT):
        """Ends guard and worker by the signal; the exit code of what was started."""
        self.is_expected_to_end = True
        if number == signal.SIGKILL:
            self.kill_both()
        elif (guard := self.guard) is not None:
            self.program.is_expected_to_end = True
            self._send(number, guard)
        self.news.wait_for(lambda: not self.is_running(), timeout, f"{self.name} ends")
        return self.program.wait_end(timeout)

    # what it said

    @property
    def lines(self):
        """(time, text) of each log line, including those about what the daemon has just done."""
        self._await_log()
        return self.program.lines

    def _await_log(self):
        if self.program.has_output_open:
            await_log(self._own())

    def text(self):
        return "\n".join(line for _, line in self.lines)

    def said(self, text, after=0.0):
        """The lines since `after` that contain the text."""
        return [line for when, line in self.lines if when >= after and text in line]

    def complaints(self):
        """In words, what a daemon does not do unless a test made it."""
        if not self.is_running() and not self.is_expected_to_end:
            yield f"the daemon of {self.name} ended by itself: {self.program.exit_code}"
        lines = self.lines  # read once, because each reading searches for the daemon's processes

        def with_any(*texts):
            return [line for _, line in lines if any(text in line for text in texts)]

        if with_any("Sanitizer", "Assertion"):
            yield f"the daemon of {self.name} complained of itself"
        ends = with_any("guard: the worker was killed", "guard: the worker exited")
        if len(ends) > self.deaths_caused:
            yield f"a worker of {self.name} ended by itself: {ends[-1]}"
        losses = with_any("the guard process, which supervises the daemon, has died")
        if len(losses) > self.guard_deaths_caused:
            yield f"a guard of {self.name} ended by itself: {losses[-1]}"


def has_open(pid, ending):
    """Whether the process has a descriptor of a file whose path has this ending."""
    with contextlib.suppress(OSError):  # the process has ended
        for number in os.listdir(f"/proc/{pid}/fd"):
            with contextlib.suppress(OSError):  # the descriptor was closed
                if os.readlink(f"/proc/{pid}/fd/{number}").endswith(ending):
                    return True
    return False


def is_worker_under_wine(pid):
    """See tests/windows/stand_ins/habits.c."""
    return has_open(pid, "/drive_c/lab/worker")


def is_deputy(pid):
    return DEPUTY_MARK in read(f"/proc/{pid}/environ")


def starter_of(worker):
    """Its first child; None: that is no starter."""
    first = map(int, read(f"/proc/{worker}/task/{worker}/children").split()[:1])
    return next(
        (pid for pid in first if read(f"/proc/{pid}/cmdline").startswith(b"failoverd: starter")),
        None,
    )

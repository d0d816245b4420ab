# SPDX-License-Identifier: Apache-2.0
"""A living cluster of two nodes with Windows, and the stories that it goes through while calls fail
on the node alpha. What runs is known from the beats of pulse.exe and from the kernel's addresses,
never from the daemon.
"""

import contextlib
import os
import shutil
import signal
import time
from itertools import groupby

from lab import Cluster, LabError, Role, boottime
from lab.clients import serve
from lab.host import WAIT
from real.mixed.injection.sites import Sites
from real.mixed.windows import BOOT_TIMEOUT, BUILD, WindowsNodes

TOOLS = BUILD / "tests/windows/injection"
PULSE = TOOLS / "pulse.exe"
ROLE, VIP, PORT = "app", "10.77.0.100", 7001
#: Within a lease, wine has to start a guard and a worker. A busy machine needs a longer one.
LEASE_S = int(os.environ.get("FAILOVERD_LEASE_MS", "6000")) // 1000
RELEASE_S = LEASE_S // 2
#: A story waits this long for each event. A program without a beat for SILENCE_S has ended.
PATIENCE_S, SILENCE_S = 3 * LEASE_S, LEASE_S / 8
LOOK_S = 0.1
RESOURCES = {
    "service": {
        "type": "service",
        "unit": "pulse",
        "user": None,
        "stop_timeout": f"{LEASE_S}s",
        "probe_timeout": f"{LEASE_S}s",
        "probe": f"tcp 127.0.0.1:{PORT}",
    },
    "process": {"type": "process", "command": f"Z:{PULSE} process", "stop_timeout": "1s"},
}


class Beats:
    """The lives of one program on one machine: {pid: [first beat, last beat]}, in seconds."""

    def __init__(self, path):
        path.touch()
        self._path, self._read, self.lives = path, 0, {}

    def update(self):
        with open(self._path, "rb") as file:
            file.seek(self._read)
            lines = file.read().rpartition(b"\n")
        self._read += len(lines[0] + lines[1])
        for pid, beats in groupby((line.split() for line in lines[0].splitlines()), lambda b: b[1]):
            times = [int(beat[0]) / 1000 for beat in beats]
            self.lives.setdefault(pid, [times[0], 0])[1] = times[-1]
        return self.lives

    def living(self, since):
        return {pid for pid, (_, last) in self.update().items() if last >= since}

    def forget(self):
        """Wine uses the numbers of processes again."""
        self.lives = {pid: self.lives[pid] for pid in self.living(time.time() - SILENCE_S)}


class Stage(WindowsNodes, Cluster):
    with_windows = ("alpha", "beta")

    def __init__(self, lab):
        times = {"heartbeat": "500ms", "lease": f"{LEASE_S}s", "release": f"{RELEASE_S}s"}
        super().__init__(lab, roles=[Role(ROLE, f"{VIP}/24", resources=RESOURCES)], settings=times)
        drives = {name: self.members[name].directory / "windows/drive_c" for name in self.nodes}
        shutil.copy(TOOLS / "injector.dll", drives["alpha"] / "lab")
        self.alpha, self.sites = self.members["alpha"], Sites(drives["alpha"])
        self.beats = {
            (name, program): Beats(drive / f"{program}.beats")
            for name, drive in drives.items()
            for program in RESOURCES
        }
        self.gives_up = lambda: False  # a story need not wait any longer
        self._overlaps = 0
        for name in self.nodes:
            serve(self.members[name].host, PORT)
        self.start(*self.members)
        self.wait_up(ROLE, timeout=BOOT_TIMEOUT, seen_by="w1")

    def service_of(self, name):
        return "pulse", PULSE, "service"

    # what is seen

    def running_on(self, name, since=None):
        """The processes of each program, and the address, as far as they are there."""
        since = since or time.time() - SILENCE_S
        found = {program: self.beats[name, program].living(since) for program in RESOURCES}
        stays = [stay for stay in self.watch.intervals(VIP) if stay[0] == name]
        found["address"] = stays[-1][1] if name in self.watch.standing(VIP) else None
        return {what: which for what, which in found.items() if which}

    def is_up(self, name):
        return len(self.running_on(name)) == 3 and self.owner(ROLE, "w1") == name

    def two_copies(self):
        """Describes what has run twice since the last call."""
        overlaps = self.watch.overlaps(VIP)
        found, self._overlaps = overlaps[self._overlaps :], len(overlaps)
        for program in RESOURCES:
            lives = sorted(
                (*life, name)
                for name in self.nodes
                for life in self.beats[name, program].update().values()
            )
            found += [
                f"the {program} ran on {one[2]} until {one[1]}, but on {other[2]} from {other[0]}"
                for i, one in enumerate(lives)
                for other in lives[i + 1 :]
                if other[0] < one[1]
            ]
        for beats in self.beats.values():
            beats.forget()
        return found

    def said_since(self, since):
        return [line for life in self.alpha.lives[-3:] for line in life.said("", since)]

    def wait_for(self, predicate, what, timeout=WAIT):
        """A look after each line of the logs would take the processor from the daemons."""
        return super().wait_for(lambda: predicate() or time.sleep(LOOK_S), what, timeout)

    def until(self, predicate, what, timeout=PATIENCE_S):
        self.wait_for(lambda: predicate() or self.gives_up(), what, timeout)
        if not predicate():
            raise LabError(f"it did not happen that {what}")

    def until_said(self, text, since):
        self.until(lambda: any(text in line for line in self.said_since(since)), f"it says {text}")

    def _watches(self):
        """Counts the helpers that have begun to watch the service."""
        sites = self.sites.read().items()
        return sum(
            slot.calls for site, slot in sites if site[::2] == ("OpenSCManagerW", "unit watch")
        )

    @contextlib.contextmanager
    def undisturbed(self):
        """All that runs on alpha goes on, also after a new helper has looked at the service. A call
        that fails may keep that helper from starting."""
        before, watches = self.running_on("alpha"), self._watches()
        yield
        self.holds_for(LEASE_S, lambda: self._watches() == watches)
        self.pass_time(LEASE_S / 4)
        since = time.time()
        self.until(lambda: len(self.running_on("alpha", since)) == 3, "the role goes on", RELEASE_S)
        if self.running_on("alpha", since) != before:
            raise LabError("a resource was restarted")

    # putting it in order

    def end_alpha(self):
        self.alpha.daemon.kill_both()

    def _start_alpha(self):
        self.start_daemon("alpha")
        daemon = self.alpha.daemon
        self.wait_for(lambda: daemon.said("joined as"), daemon.text, BOOT_TIMEOUT)

    def _is_ready(self, name):
        statuses = self.status("w1")
        return statuses is not None and statuses.is_ready(ROLE, name)

    def bring(self, name):
        """Makes the cluster healthy, with the role on this node."""
        self.heal()
        if len(self.alpha.daemon.said("guard: the worker")) > 2:
            self.end_alpha()  # its guard would soon give up on workers
        if not self.alpha.daemon.all():
            self._start_alpha()
        looked = time.time()

        def is_there():
            nonlocal looked
            # A program that has ended counts as running for another SILENCE_S, so each program must
            # also have beaten since the previous look.
            is_current = self.running_on(name) == self.running_on(name, looked)
            looked = time.time()
            others = set(self.nodes) - {name}
            if is_current and self.is_up(name) and all(map(self._is_ready, others)):
                return True
            if self.owner(ROLE, "w1") != name:
                self.command("w1", "clear", ROLE)  # a node backs off after short leases
                self.command("w1", "move", ROLE, name)
            self.pass_time(0.3)
            return False

        self.wait_for(is_there, f"the role is up on {name}", 2 * PATIENCE_S)

    def repair(self):
        """After a story that went wrong, alpha gets a new daemon and forgets its failures."""
        self.heal()
        self.end_alpha()
        self._start_alpha()
        for name in self.nodes:
            self.command("alpha", "clear", ROLE, name)

    def reboot(self):
        """Wine's service manager may wait for ever for a service that was killed in its start."""
        self.power_off("alpha")
        self.power_on("alpha")


# A story prepares the stage, and yields when calls are to begin failing. It may yield once more
# when they are to work again. It raises LabError if anything takes another course than usual.


def start(stage):
    """This story is the quickest, and it needs no repair."""
    if stage.owner(ROLE, "w1") != "beta":
        stage.bring("beta")
    stage.end_alpha()
    (stage.alpha.directory / "run/memory").unlink(missing_ok=True)  # it delays after a failure
    yield
    stage.start_daemon("alpha")
    daemon = stage.alpha.daemon
    stage.wait_for(
        lambda: daemon.said("joined as") or not daemon.program.is_running(), "it starts", PATIENCE_S
    )
    if not daemon.said("joined as"):
        raise LabError("the daemon does not start")


def arrival(stage):
    """What goes wrong now may show only when the worker is replaced."""
    stage.bring("beta")
    yield
    stage.command("w1", "move", ROLE, "alpha")
    stage.until(lambda: stage.is_up("alpha"), "the role arrives")
    stage.pass_time(LEASE_S / 4)
    yield
    with stage.undisturbed():
        stage.until_said("joined as", stage.alpha.daemon.kill_worker())


def reload(stage):
    stage.bring("alpha")
    yield
    with stage.undisturbed():
        since = boottime()
        code, text, _ = stage.command("alpha", "reload", *stage.alpha.options("config", "key"))
        if code != 0:
            raise LabError(f"reload: {text}")
        stage.until_said("joined as", since)


def dead_worker(stage):
    stage.bring("alpha")
    yield
    with stage.undisturbed():
        stage.until_said("joined as", stage.alpha.daemon.kill_worker())


def dead_guard(stage):
    stage.bring("alpha")
    yield
    with stage.undisturbed():
        stage.until_said("joined as", stage.alpha.daemon.kill_guard())


def _taken_over(stage):
    """Even if the cause is known by now, alpha must not run the role beside beta."""
    stage.wait_for(lambda: stage.is_up("beta"), "beta takes over", 2 * PATIENCE_S)
    stage.pass_time(0.5)


def move(stage):
    stage.bring("alpha")
    yield
    stage.command("w1", "move", ROLE, "beta")
    stage.until(lambda: stage.is_up("beta"), "the role leaves")
    stage.pass_time(0.5)


def lost_lease(stage):
    stage.bring("alpha")
    yield
    stage.isolate("alpha")
    _taken_over(stage)


def hung_worker(stage):
    """The guard replaces the worker after the lease, and the new one may win the role again."""
    stage.bring("alpha")
    worker, before = stage.alpha.daemon.worker, stage.running_on("alpha")
    yield
    stage.alpha.daemon.stop_worker()

    def is_back():
        now = stage.running_on("alpha")
        return all(now.get(what) != before[what] for what in before) and stage.is_up("alpha")

    stage.wait_for(lambda: stage.is_up("beta") or is_back(), "the role is back", 2 * PATIENCE_S)
    stage.pass_time(0.5)
    yield
    if worker in stage.alpha.daemon.all():
        stage.alpha.daemon.cont_worker()


def stop(stage):
    stage.bring("alpha")
    yield
    daemon = stage.alpha.daemon
    daemon._send(signal.SIGINT, daemon.guard)
    stage.until(lambda: stage.is_up("beta") and not daemon.all(), "the daemon hands over and ends")


#: A site is tried first in the first of these that reaches it.
STORIES = {
    story.__name__: story
    for story in (
        start,
        dead_guard,
        reload,
        dead_worker,
        arrival,
        move,
        hung_worker,
        lost_lease,
        stop,
    )
}

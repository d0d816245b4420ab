# SPDX-License-Identifier: Apache-2.0
"""The partial faults, and the words with which a status has to name each of them.

A fault is a context that takes a Served of lab/served.py, a node and dice for its details. It
yields a description of the details.
"""

import contextlib
import functools
import itertools
import os
import re
import signal
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from lab import disks, groups, wants
from lab.daemon import read, start_of
from lab.host import name_of
from lab.served import CLIENT_NETWORK, HEARTBEAT_NETWORK

DISK = r"\bdisk|file system"
SILENT = r"(\bnot|no longer|never|n't) (answer|respond|finish|complet|return)|timed out|no answer"
HUNG = (DISK, rf"\bhang|\bhung|stall|slow|{SILENT}")
FULL = (rf"{DISK}|device", r"\bfull\b|no space|\bfree\b")
READ_ONLY = (DISK, r"read-only|not writable|cannot (be )?writ")
MEMORY = (r"memory|\bOOM",)
DESCRIPTORS = (r"descriptor|open files",)
FROZEN = (rf"paused|frozen|suspended|\bhang|\bhung|unreachable|{SILENT}",)
LOSS = r"reach|\blos[est]|\bdrop|\bdead|silent|not (be )?hear|not receive|answer"
CLIENT_PORT = (rf"\beth{CLIENT_NETWORK}\b|client|10\.78\.0\.", LOSS)
HEARTBEAT_PORT = (rf"\beth{HEARTBEAT_NETWORK}\b|heartbeat|unreachable|10\.77\.0\.", LOSS)
#: Its own limit keeps it from filling the real host before it is in the group.
LEAK = "ulimit -v 262144; while sleep 1; do tail /dev/zero; done"
#: Control groups cannot be reused, because a group keeps the memory that it was charged.
GROUP_NUMBERS = itertools.count()


def processes(served, node):
    """All but those that stand for the kernel of the machine."""
    return served.cluster.members[node].host.pids(without=("host", "responder"))


# disks


def on_disk(begin):
    @contextlib.contextmanager
    def fault(served, node, dice):
        try:
            yield begin(served.disks[node], dice)
        finally:
            served.disks[node].mend()

    return fault


@on_disk
def hung_file_system(disk, _dice):
    disk.hang()


@on_disk
def hung_device(disk, _dice):
    disk.stop_device()


@on_disk
def throttled_disk(disk, dice):
    disk.throttle(per_second := dice.choice([1, 3, 10, 30]))
    return f"{per_second} writes a second"


@on_disk
def stalling_disk(disk, dice):
    seconds, every = dice.choice([(2, 3), (4, 5), (8, 10), (14, 15)])
    disk.stall(seconds, every)
    return f"{seconds} s in every {every}"


@on_disk
def full_disk(disk, dice):
    disk.fill(left_mib := dice.choice([0, 0, 0.05, 2]))
    return f"{left_mib} MiB left"


@on_disk
def read_only_disk(disk, _dice):
    disk.make_read_only()


# processes


@contextlib.contextmanager
def memory(served, node, dice):
    """A leak takes the little memory that the machine has left. Then the kernel kills, or it lets
    the processes wait, as on a host that thrashes."""
    mib, waits = dice.choice([1, 4, 16]), dice.random() < 0.5
    group = groups.LittleMemory(served.cluster.lab, f"{node}-{next(GROUP_NUMBERS)}", mib)
    if waits := waits and not group.is_new:
        group.set("memory.oom_control", 1)
    try:
        with wants.program(served.cluster, node, LEAK):
            # The unit lowers the daemon's score by as much, which the lab may not do.
            for pid in processes(served, node):
                with contextlib.suppress(OSError):
                    if not name_of(pid).startswith("failoverd"):
                        Path(f"/proc/{pid}/oom_score_adj").write_text("900")
            group.take(processes(served, node))
            yield f"a leak into {mib} MiB, and the kernel {'waits' if waits else 'kills'}"
    finally:
        group.lift()
        if waits:
            group.set("memory.oom_control", 0)


def descriptor_limit(pid):
    found = re.search(rb"Max open files +(\d+)", read(f"/proc/{pid}/limits"))
    return found and int(found[1])


def limit_descriptors(pid, limit):
    """As the user of the process, because root needs a further right for that of another user."""
    ids = dict(re.findall(rb"(?m)^(Uid|Gid):\s+(\d+)", read(f"/proc/{pid}/status")))
    if ids:
        done = subprocess.run(
            ["prlimit", f"--pid={pid}", f"--nofile={limit}:"],
            user=int(ids[b"Uid"]),
            group=int(ids[b"Gid"]),
            capture_output=True,
            text=True,
        )
        assert done.returncode == 0 or "No such process" in done.stderr, done.stderr


@contextlib.contextmanager
def descriptors(served, node, dice):
    """The server, or each process of the machine, can open nothing beyond what it has open."""
    is_everywhere = dice.random() < 0.5 or not served.server_processes(node)
    before, imposed = {}, {}
    for pid in processes(served, node) if is_everywhere else served.server_processes(node):
        with contextlib.suppress(OSError):
            used = set(map(int, os.listdir(f"/proc/{pid}/fd")))
            limit = next(number for number in itertools.count() if number not in used)
            before[pid] = imposed[limit] = descriptor_limit(pid)
            limit_descriptors(pid, limit)
    try:
        yield "every process" if is_everywhere else "the server"
    finally:
        # Children have inherited the limit, and may start others meanwhile.
        while limited := {
            pid: original
            for pid in processes(served, node)
            if (limit := descriptor_limit(pid)) in imposed
            and (original := before.get(pid) or imposed[limit])
            and original != limit
        }:
            for pid, original in limited.items():
                limit_descriptors(pid, original)


def send(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


@contextlib.contextmanager
def frozen(is_all, served, node, dice):
    """The standby of a plain service runs no server, so there the daemon is frozen."""
    if pids := sorted(served.server_processes(node), key=start_of):
        what, pids = "the server", pids if is_all else pids[:1]
    else:
        worker = served.cluster.members[node].daemon.worker
        what, pids = "the daemon", processes(served, node) if is_all else [worker]
    with contextlib.ExitStack() as stack:
        if dice.random() < 0.5:
            stack.callback(send, pids, signal.SIGCONT)
            send(pids, signal.SIGSTOP)
            yield f"{what}, by SIGSTOP"
        else:
            freezer = groups.Freezer(served.cluster.lab, f"{node}-{next(GROUP_NUMBERS)}")
            served.cluster.lab.at_power_off(node, freezer.thaw)
            stack.callback(freezer.thaw)
            freezer.freeze(pids)
            yield f"{what}, by a control group"


# ports


@contextlib.contextmanager
def port(network, directions, percent, served, node, dice):
    direction = dice.choice(directions)
    served.cluster.switch.lose_at_port(node, network, direction, percent)
    try:
        yield f"{percent} % of the frames {'to' if direction == 'in' else 'from'} it"
    finally:
        served.cluster.switch.lose_at_port(node, network, direction, 0)


class Kind(NamedTuple):
    fault: Callable
    #: The fields of a Record in judge.py.
    words: tuple[str, ...]
    must_escape: bool = False
    #: Whether the fault may end processes of the daemon.
    hits_daemon: bool = False


def client_port(direction, percent):
    fault = functools.partial(port, CLIENT_NETWORK, [direction], percent)
    return Kind(fault, CLIENT_PORT, must_escape=percent == 100)


def heartbeat_port(percent):
    fault = functools.partial(port, HEARTBEAT_NETWORK, ["in", "out"], percent)
    return Kind(fault, HEARTBEAT_PORT, must_escape=percent == 100)


FAULTS = {
    "disk_hung": Kind(hung_file_system, HUNG, must_escape=True),
    "disk_stopped": Kind(hung_device, HUNG, must_escape=True),
    "disk_throttled": Kind(throttled_disk, HUNG),
    "disk_stalling": Kind(stalling_disk, HUNG),
    "disk_full": Kind(full_disk, FULL, must_escape=True),
    "disk_read_only": Kind(read_only_disk, READ_ONLY, must_escape=True),
    "memory": Kind(memory, MEMORY, hits_daemon=True),
    "descriptors": Kind(descriptors, DESCRIPTORS, hits_daemon=True),
    "frozen_main": Kind(functools.partial(frozen, False), FROZEN, True, hits_daemon=True),
    "frozen_all": Kind(functools.partial(frozen, True), FROZEN, True, hits_daemon=True),
    "port_dead_in": client_port("in", 100),
    "port_dead_out": client_port("out", 100),
    "port_lossy_in": client_port("in", 90),
    "port_lossy_out": client_port("out", 90),
    "heartbeats_dead": heartbeat_port(100),
    "heartbeats_lossy": heartbeat_port(90),
}
#: As FAILOVERD_CAMPAIGN_KINDS selects them.
KINDS = tuple(f"{fault}.{side}" for fault in FAULTS for side in ("owner", "standby"))


def why_impossible(kind):
    """None, or what this host lacks for that kind."""
    if kind.startswith("disk_throttled"):
        return disks.why_no_throttle()
    if kind.startswith(("memory", "frozen")):
        return groups.why_none("memory" if kind.startswith("memory") else "freezer")
    return None

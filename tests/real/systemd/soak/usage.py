# SPDX-License-Identifier: Apache-2.0
"""What a member uses of its machine, measured from outside, and whether that has grown."""

import os
import re
from pathlib import Path
from typing import NamedTuple

from lab import boottime
from lab.production import SPACE
from real.systemd.soak.machines import SERVICES, WAL_MIB
from real.systemd.nodes import UNIT
from real.systemd.nodes.database import HOME
from real.systemd.nodes.machine import read

GROWTH = 1.05
#: Probes and the verbs of the driver come and go, and the answers to other members are kept for ten
#: seconds. What counts is the least of so many looks, but for a few: the watcher of a unit is
#: missing for a moment every 30 seconds.
LOOKS, PAUSE, OUTLIERS = 40, 0.43, 3
DIRECTORIES = (
    "var/lib/failoverd",
    "run/failoverd",
    "etc/failoverd",
    "tmp",
    "var/tmp",
    "run/systemd/transient",
    "sys/fs/bpf",
)
#: These grow by design, and no key sets their size. KiB of both files, by failoverd-status(5).
ROTATED = {"journal.jsonl": 2 * 4096, "recording": 2 * (32768 + 640)}
SEGMENT_MIB = 16
#: In the run directory: one of each for every role or resource, from when it is first needed.
NOTES = ("handover",)
#: The first edit of the configuration leaves this file, and later edits replace it.
PREVIOUS = "failoverd.ini.previous"
#: The packet gate has one for each control group. The kernel frees a removed group late, and its
#: file goes with a later change of the gate. Before a measurement a service starts three times.
GROUP_LINK, GROUP_LINKS_MAX = "program-link-", 3 * len(SERVICES)


class Figure(NamedTuple):
    value: int
    #: What it may be at the end; None: GROWTH times what it was.
    limit: float = None
    #: Of the things that were counted.
    names: frozenset = frozenset()


class Process(NamedTuple):
    """The same for as long as it lives."""

    place: Path
    start: float

    @classmethod
    def at(cls, place):
        ticks = int(read(place / "stat").rpartition(")")[2].split()[19])
        return cls(place, ticks / os.sysconf("SC_CLK_TCK"))

    @property
    def age(self):
        return boottime() - self.start

    @property
    def memory(self):
        """KiB. Pages of files are left out: they cannot leak, and would dilute what does."""
        return sum(
            map(
                int,
                re.findall(
                    r"^(?:Anonymous|Swap): +(\d+)", (self.place / "smaps_rollup").read_text(), re.M
                ),
            )
        )

    def count(self, what):
        return len(os.listdir(self.place / what))

    def children(self):
        """Zombies too, which no control group lists."""
        return {
            int(pid) for file in self.place.glob("task/*/children") for pid in read(file).split()
        }


def root_of(cluster, name):
    return Path(f"/proc/{cluster.containers[name].first}/root")


def daemon_of(cluster, name):
    """Guard, worker and starter; None while one is missing."""
    proc, worker = root_of(cluster, name) / "proc", cluster.worker(name)
    starters = [
        pid
        for pid in read(proc / f"{worker}/task/{worker}/children").split()
        if read(proc / pid / "cmdline").startswith("failoverd: starter")
    ]
    pids = {"guard": cluster.guard(name), "worker": worker, "starter": next(iter(starters), 0)}
    return (
        {what: Process.at(proc / str(pid)) for what, pid in pids.items()}
        if all(pids.values())
        else None
    )


def counted(names):
    return Figure(len(names), names=frozenset(map(str, names)))


def kib(files):
    return sum(file.lstat().st_blocks for file in files) // 2


def _processes(cluster, name, daemon):
    for what, process in daemon.items():
        yield f"{what}: memory, KiB", Figure(process.memory)
        yield (
            f"{what}: descriptors",
            counted(
                [f"{file.name}:{os.readlink(file)}" for file in (process.place / "fd").iterdir()]
            ),
        )
        yield f"{what}: threads", Figure(process.count("task"))
        yield f"{what}: children", Figure(len(process.children()))
    found = cluster.processes(name)
    servers = {process.pid for process in found if process.name == "postgres"}
    yield (
        "unit: processes but backends",
        counted([process.name for process in found if process.parent not in servers]),
    )
    group = root_of(cluster, name) / "sys/fs/cgroup/system.slice" / UNIT
    yield "unit: control groups", counted([Path(place).name for place, _, _ in os.walk(group)])


def _files(root):
    for directory in DIRECTORIES:
        files = [
            file
            for file in (root / directory).rglob("*")
            if file.name.removesuffix(".old") not in ROTATED
            and file.name != PREVIOUS
            and not file.name.startswith((*NOTES, GROUP_LINK))
        ]
        yield f"/{directory}: files", counted([file.relative_to(root) for file in files])
        yield f"/{directory}: KiB", Figure(kib(files))
    for note in NOTES:
        yield (
            f"/run/failoverd/{note}*",
            Figure(len(list(root.glob(f"run/failoverd/{note}*"))), len(SERVICES)),
        )
    yield (
        f"/sys/fs/bpf/{GROUP_LINK}*",
        Figure(len(list(root.glob(f"sys/fs/bpf/failoverd/*/{GROUP_LINK}*"))), GROUP_LINKS_MAX),
    )
    for name, limit in ROTATED.items():
        yield f"{name}: KiB", Figure(kib(root.glob(f"var/lib/failoverd/{name}*")), limit)
    # Their size is a matter of journald and logrotate.
    logs = [file for file in (root / "var/log").rglob("*") if file.is_file()]
    yield (
        "/var/log: files but journald's",
        counted([file.name for file in logs if ".journal" not in file.name]),
    )
    yield "/var/log: KiB", Figure(kib(logs), float("inf"))


def _database(cluster, name, root):
    """What is beside the data includes what the driver has kept aside."""
    data = root / cluster.data.lstrip("/")
    growing = {data, root / SPACE.lstrip("/")}
    beside = [file for file in (root / HOME).rglob("*") if growing.isdisjoint(file.parents)]
    yield "beside the data: files", counted([file.relative_to(root) for file in beside])
    yield "beside the data: KiB", Figure(kib(beside))
    # PostgreSQL leaves these after a rewind or a new copy, which may not have happened yet.
    remains = {"backup_label.old", "backup_manifest", "tablespace_map.old"}
    yield "top of the data: files", counted(set(os.listdir(data)) - remains)
    yield "replication slots", counted(os.listdir(data / "pg_replslot"))
    # It also keeps the history of every timeline, and may exceed max_wal_size by a segment.
    histories = set(data.glob("pg_wal/*.history"))
    yield "WAL: timeline histories", Figure(len(histories), cluster.ledger.wait_commit().timeline)
    yield (
        "WAL: KiB",
        Figure(kib(set(data.glob("pg_wal/*")) - histories), 1024 * (WAL_MIB + SEGMENT_MIB)),
    )


def measure(cluster, daemons):
    """{(member, what): Figure}"""
    seen = {}
    for _ in range(LOOKS):
        for name, daemon in daemons.items():
            root = root_of(cluster, name)
            try:
                figures = [
                    *_processes(cluster, name, daemon),
                    *_files(root),
                    *(_database(cluster, name, root) if name in cluster.nodes else ()),
                ]
            except FileNotFoundError:  # a temporary file
                continue
            for what, figure in figures:
                seen.setdefault((name, what), []).append(figure)
        cluster.pass_time(PAUSE)
    assert {name for name, _ in seen} == set(daemons)
    return {
        key: sorted(figures, key=lambda figure: figure.value)[OUTLIERS]
        for key, figures in seen.items()
    }


def compare(first, last):
    """A table, and its rows that exceed their limit."""
    rows, grown = [f"{'':40}{'first':>8}{'last':>8}{'limit':>10}"], []
    for key, figure in last.items():
        limit = GROWTH * first[key].value if figure.limit is None else figure.limit
        rows.append(
            f"{key[0]:7}{key[1]:33}{first[key].value:8}{figure.value:8}{int(limit):10}"
            if limit < float("inf")
            else f"{key[0]:7}{key[1]:33}{first[key].value:8}{figure.value:8}{'none':>10}"
        )
        if figure.limit is not None:
            rows[-1] += "  grows by design"
        if figure.value > limit:
            rows[-1] += "  TOO LARGE " + " ".join(sorted(figure.names - first[key].names)[:10])
            grown.append(rows[-1])
    return "\n".join(rows), grown

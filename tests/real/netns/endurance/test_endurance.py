# SPDX-License-Identifier: Apache-2.0
"""A PostgreSQL that works as hard as it can, on a busy disk, is not taken for a sick one.

FAILOVERD_ENDURANCE_MINUTES is the duration, by default 60. Both nodes, the backups and the second
writer use the real disk of this host, and together less than DISK_GB of it. With -s the test prints
a line each minute, and each status other than healthy when it first appears.
"""

import collections
import itertools
import os
import re
import subprocess
import time

import pytest

from lab import boottime
from lab.postgresql import PATIENCE, RESOURCE, ROLE
from lab.served import ADDRESS, CLIENT_NETWORK, RoutedPostgres

MINUTES = float(os.environ.get("FAILOVERD_ENDURANCE_MINUTES") or 60)
#: A shorter run may end before the first backup does.
TRIAL_MINUTES = 10
DISK_GB = 15
SCALE, CLIENTS = 20, 16
#: The package's memory, and a checkpoint at least every 30 seconds. A replica that falls behind
#: cannot fill the disk with WAL. Without wal_keep_size, a checkpoint can remove the first segment
#: of a base backup before the backup has its slot.
SETTINGS = """shared_buffers = 128MB
checkpoint_timeout = 30s
max_wal_size = 256MB
max_slot_wal_keep_size = 2GB
wal_keep_size = 256MB
"""
LOGIN = f"-h {ADDRESS} -U postgres"
#: Each command is repeated with that pause in seconds, and writes to $OUT on the primary's disk.
CHORES = {
    "checkpoint": (f"psql -Xq {LOGIN} -c CHECKPOINT", 10),
    "pg_basebackup": (f'rm -rf "$OUT"; pg_basebackup {LOGIN} -c fast -D "$OUT"', 15),
    "pg_dump": (f'pg_dump {LOGIN} -f "$OUT" postgres', 15),
    "second writer": ('dd if=/dev/zero of="$OUT" bs=1M count=1024 conv=fsync status=none', 0),
}


class BusyCluster(RoutedPostgres):
    def _install(self, name):
        super()._install(name)
        for file, text in (
            ("postgresql.conf", SETTINGS),
            ("pg_hba.conf", "host replication postgres samenet trust\n"),
        ):
            with open(self.config(name) / file, "a") as lines:
                lines.write(text)


def start_chore(cluster, name):
    """The program prints "done" for each round, and ends at its first failure."""
    command, pause = CHORES[name]
    return cluster.client.start(
        name,
        ["sh", "-ec", f"while :; do {command}; echo done; sleep {pause}; done"],
        {"OUT": str(cluster.disk("alpha") / name)},
    )


def pgbench(cluster, options):
    return cluster.client.start("pgbench", f"pgbench {LOGIN} {options} postgres".split())


def used_gb(cluster):
    """du fails for files that vanish while it counts."""
    done = subprocess.run(["du", "-sB1", cluster.lab.directory], capture_output=True, text=True)
    return int(done.stdout.split()[0]) / 1e9


def life_of_role(cluster):
    """What a move, a restart or a loss of the role would change."""
    status = cluster.status("alpha")
    pid_file = cluster.data("alpha") / "postmaster.pid"
    return {
        "owner": status and status.owner(ROLE),
        "epoch": status and status.epoch(ROLE),
        "restarts": status and status.restarts(RESOURCE),
        "server and its start": pid_file.exists() and pid_file.read_text().splitlines()[0:3:2],
    }


class Watcher:
    def __init__(self, cluster):
        self.cluster, self.began = cluster, boottime()
        #: How often each member has said something, with N in the place of each number.
        self.remarks = collections.Counter()
        self.looks, self.most_gb = 0, 0.0

    def say(self, text):
        print(f"{boottime() - self.began:6.0f} s: {text}", flush=True)

    def look(self):
        self.looks += 1
        for name in self.cluster.members:
            status = self.cluster.status(name)
            state = status.json["summary"]["state"] if status else "no answer"
            if state != "healthy":
                findings = (
                    "; ".join(each["text"] for each in status.json["findings"]) if status else ""
                )
                remark = f"{name}: {state}: {re.sub(r'[0-9][0-9.]*', 'N', findings)}"
                if remark not in self.remarks:
                    self.say(f"{name}: {state}: {findings}")
                self.remarks[remark] += 1

    def measure_disk(self):
        self.most_gb = max(self.most_gb, used_gb(self.cluster))
        assert self.most_gb < DISK_GB

    def longest_pause(self):
        """Of any commit of the ledger, including a pause that has not ended."""
        times = sorted(commit.acknowledged for commit in self.cluster.ledger.commits(self.began))
        return max(b - a for a, b in itertools.pairwise([self.began, *times, boottime()]))


def endure(cluster, watcher, load, chores):
    life, next_line = life_of_role(cluster), 60
    while load.is_running():
        time.sleep(1)
        watcher.look()
        assert life_of_role(cluster) == life
        for name, chore in chores.items():
            assert chore.is_running(), f"{name} has failed: {chore.text()[-1000:]}"
        if watcher.looks % 10 == 0:
            watcher.measure_disk()
        if boottime() - watcher.began >= next_line:
            next_line += 60
            watcher.say(f"longest pause {watcher.longest_pause():.2f} s, {watcher.most_gb:.1f} GB")
        assert boottime() - watcher.began < 60 * MINUTES + PATIENCE, "pgbench does not end"


@pytest.mark.long
def test_hard_work_causes_no_move(make):
    cluster = make(BusyCluster, client_network=CLIENT_NETWORK).boot().seed()
    assert (filling := pgbench(cluster, f"-iq -s{SCALE}")).wait_end(600) == 0, filling.text()
    assert cluster.wait_in_sync() == "alpha"
    cluster.ledger.start(ADDRESS, [cluster.address("alpha")], period=0.1, at_address=0)
    watcher = Watcher(cluster)
    load = pgbench(cluster, f"-n -c{CLIENTS} -j2 -T{round(60 * MINUTES)}")
    chores = {name: start_chore(cluster, name) for name in CHORES}
    try:
        endure(cluster, watcher, load, chores)
    finally:
        for line in re.findall(r"(?m)^(?:number of transactions actually|tps).*", load.text()):
            print(f"result: {line}")
        rounds = (f"{name} {chore.text().count('done')}" for name, chore in chores.items())
        print(f"result: rounds: {', '.join(rounds)}")
        print(
            f"result: longest pause {watcher.longest_pause():.2f} s, disk {watcher.most_gb:.1f} GB"
        )
        print(f"result: {watcher.remarks.total()} of {3 * watcher.looks} statuses were not healthy")
        for remark, count in watcher.remarks.most_common():
            print(f"result: {count} times {remark}")
    assert load.wait_end(PATIENCE) == 0, load.text()
    assert cluster.ledger.violations(ADDRESS) == []
    if MINUTES >= TRIAL_MINUTES:
        assert [name for name, chore in chores.items() if "done" not in chore.text()] == []

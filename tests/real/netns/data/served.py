# SPDX-License-Identifier: Apache-2.0
"""A replicated role of each driver, with a client that connects for each write."""

import concurrent.futures
import contextlib
import subprocess
from pathlib import Path

from lab.disks import give_disks
from lab.host import name_of
from lab.mariadb_cluster import MariaCluster
from lab.postgresql import PATIENCE, PostgresCluster
from real.netns.data import test_async_copies as stores


class Served:
    """`cluster` is not started yet."""

    def main_pid(self, name):
        """As the test sees it, or None."""
        pids = self.pids(name)
        for pid in pids:
            with contextlib.suppress(OSError):
                parent = Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].split()[1]
                if int(parent) not in pids:
                    return pid
        return None

    def pids(self, name):
        return [p for p in self.cluster.members[name].host.pids() if name_of(p) == self.program]

    def owner(self):
        return self.cluster.owner(self.role, "w1")

    def complaints(self):
        status = self.cluster.status("w1").json
        return str(status["problems"] + status["risks"])

    def wait_named(self, *words):
        """Until a member that has no copy names one of these as a problem or a risk."""
        self.cluster.wait_for(
            lambda: any(each in self.complaints() for each in words),
            lambda: f"the status says one of {words}, but: {self.complaints()}",
            PATIENCE,
        )

    def outage(self, writer):
        """Waits for acknowledged writes, and returns the longest time between two."""
        wanted = len(writer.acknowledged) + 3
        self.cluster.wait_for(lambda: len(writer.acknowledged) >= wanted, "writes", PATIENCE)
        times = sorted(writer.acknowledged.values())
        return max(after - before for before, after in zip(times, times[1:]))

    def writer(self):
        return stores.Writer(self, period=0.5)

    def lost(self, writer, since):
        """An asynchronous copy may lose the writes from max_lag before a fault, until its end."""
        promised = {
            item
            for item, when in writer.acknowledged.copy().items()
            if self.is_synchronous or not since[0] - stores.MAX_LAG_S < when < since[1]
        }
        return promised - self.items()


class Database(Served):
    role, is_synchronous = "db", True

    def __init__(self, make):
        self.cluster = make(self.kind)
        self.wait_in_sync = self.cluster.wait_in_sync

    def give_disks(self):
        return self.cluster.give_data_disks()

    def seed(self):
        self.cluster.boot().seed().sql("CREATE TABLE served (item int PRIMARY KEY)")
        return self

    def put_as_client(self, item):
        return self.attempt(f"INSERT INTO served VALUES ({item})")

    def attempt(self, statement):
        """Whether the statement succeeds within a few seconds."""
        cluster = self.cluster
        words = cluster.ledger.query(cluster.role_address, statement)
        enter = ["nsenter", "-n", "-t", str(cluster.client.pid), "timeout", "-s", "KILL", "5"]
        return subprocess.run([*enter, *words, *self.options], capture_output=True).returncode == 0

    def items(self):
        return set(map(int, self.cluster.sql("SELECT item FROM served")))


class Postgres(Database):
    kind, program, options = PostgresCluster, "postgres", ()


class Maria(Database):
    kind, program, options = MariaCluster, "mariadbd", ("--skip-ssl",)


class Store(Served):
    role, is_synchronous = stores.ROLE, False

    def __init__(self, make):
        self.store = self.kind(make)
        self.cluster, self.wait_in_sync = self.store.cluster, self.store.wait_in_sync

    def give_disks(self):
        return give_disks(self.cluster, self.store.data)

    def seed(self):
        self.store.seed()
        return self

    def put_as_client(self, item):
        with contextlib.suppress(OSError):
            return self.store.put_as_client(item)
        return False

    def items(self):
        return self.store.items(self.owner())


class Redis(Store):
    kind, program = stores.Redis, "redis-server"


class Directory(Store):
    kind = stores.Directory

    def put_as_client(self, item):
        """The write of a file has no timeout, and lasts as long as a hang of its disk."""
        write = concurrent.futures.ThreadPoolExecutor(1).submit(super().put_as_client, item)
        return bool(concurrent.futures.wait([write], 5).done) and write.result()

# SPDX-License-Identifier: Apache-2.0
"""Clients that write to a PostgreSQL all the time, and the oracle that judges what they were told.

Knows nothing of failoverd, or of how the data is replicated. The servers must trust the client as
the user postgres, and have the names of their machines as host names. mariadb.py has the same for
MariaDB.
"""

import itertools
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from .host import LabError, boottime

TOOLS = Path(__file__).parent / "tools"
#: For pg_hba.conf.
TRUST = "host postgres postgres samenet trust"
#: Seconds that a writer waits for an answer. One at a node's own address waits for as long as any
#: fault lasts: it is there to hear what an old primary acknowledges late.
IMPATIENT, PATIENT = 1, 600


class Commit(NamedTuple):
    writer: int
    number: int
    sent: float
    acknowledged: float
    server: str
    timeline: int

    @classmethod
    def parse(cls, line):
        return cls(
            *(kind(word) for kind, word in zip((int, int, float, float, str, int), line.split()))
        )


def rival_primaries(commits):
    """In words, each two primaries that have acknowledged in turns: each was sent a commit after
    the other had acknowledged one. A primary is a server on a timeline. An answer that was merely
    delayed, as by a freeze, does not count."""
    first, last = {}, {}
    for commit in commits:
        primary = commit.server, commit.timeline
        first[primary] = min(first.get(primary, commit.acknowledged), commit.acknowledged)
        last[primary] = max(last.get(primary, commit.sent), commit.sent)
    return [
        f"two primaries acknowledged from {max(first[a], first[b]):.3f} to "
        f"{min(last[a], last[b]):.3f}: {a[0]} on timeline {a[1]}, {b[0]} on timeline {b[1]}"
        for a, b in itertools.combinations(first, 2)
        if first[a] < last[b] and first[b] < last[a]
    ]


class Ledger:
    """`client` is a machine of the lab, and `file` is where its writers record."""

    writer = [TOOLS / "writer.py"]

    def __init__(self, client, file, patience=60):
        self.client, self.file, self.patience = client, file, patience
        self.program = None
        self._commits, self._place = [], 0
        file.touch()

    def query(self, address, statement):
        """The command that prints the rows."""
        return ["psql", "-XAtqw", "-h", address, "-U", "postgres", "-c", statement]

    def sql(self, address, statement):
        """The rows, as text with | between the columns."""
        enter = ["nsenter", "-n", "-t", str(self.client.pid), "timeout", str(self.patience)]
        done = subprocess.run(
            [*enter, *self.query(address, statement)], capture_output=True, text=True
        )
        if done.returncode != 0:
            raise LabError(f"{address}: {statement}: {done.stderr.strip() or 'no answer'}")
        return done.stdout.splitlines()

    def create_tables(self, address):
        self.sql(address, "CREATE TABLE entries (writer int, number int)")

    def start(self, address, own_addresses, period=0.05, at_address=2, impatient=IMPATIENT):
        """Creates the table. Then some writers use `address`, and one each of the others."""
        self.create_tables(address)
        self.program = self.client.start(
            "writers",
            [
                sys.executable,
                *self.writer,
                self.file,
                period,
                *[f"{address}:{impatient}"] * at_address,
                *(f"{own}:{PATIENT}" for own in own_addresses),
            ],
        )
        self.wait_commit(0)

    def commits(self, sent_after=0.0):
        """Those that were acknowledged so far."""
        if not self.program.is_running():
            raise LabError(f"the writers have ended: {self.program.text()}")
        with open(self.file, "rb") as file:
            file.seek(self._place)
            whole, newline, _ = file.read().rpartition(b"\n")
        self._place += len(whole + newline)
        self._commits += map(Commit.parse, whole.decode().splitlines())
        # Lines are in the order of acknowledgement, but for the writers' race to the file.
        recent = itertools.takewhile(
            lambda commit: commit.acknowledged > sent_after - 5, reversed(self._commits)
        )
        return [commit for commit in recent if commit.sent > sent_after][::-1]

    def wait_commit(self, sent_after=None, server=None):
        """The first that was sent after that moment, or from now on."""
        since = boottime() if sent_after is None else sent_after
        return self.client.news.wait_for(
            lambda: next((c for c in self.commits(since) if server in (None, c.server)), None),
            self.patience,
            f"a commit on {server or 'any server'}",
        )

    def longest_silence(self, since):
        """The longest time without a commit that has ended since then, in seconds."""
        self.commits(boottime())
        times = sorted(commit.acknowledged for commit in self._commits)
        return max(after - before for before, after in zip(times, times[1:]) if after > since)

    def present(self, address):
        """For each writer, the numbers that the server has."""
        present = {}
        for row in self.sql(
            address,
            "SELECT writer, range_agg(int4range(number, number + 1)) FROM entries GROUP BY writer",
        ):
            present[int(row.partition("|")[0])] = set().union(
                *(range(int(low), int(high)) for low, high in re.findall(r"(\d+),(\d+)", row))
            )
        return present

    def lost(self, address, promised=None):
        """The acknowledged commits that the server lacks, of all or of those in `promised`."""
        promised = promised or self.commits()  # first, for more are written meanwhile
        present = self.present(address)
        return [c for c in promised if c.number not in present.get(c.writer, ())]

    def violations(self, address):
        """In words; the primary is at that address."""
        lost = self.lost(address)
        return [
            f"{len(lost)} acknowledged commits are lost, from {lost[0]} to {lost[-1]}"
            for _ in lost[:1]
        ] + rival_primaries(self.commits())

# SPDX-License-Identifier: Apache-2.0
"""The client of tools/visitor.py, which connects for each commit, and what it has recorded.

Knows nothing of failoverd.
"""

import itertools
import sys
from typing import NamedTuple

from .host import LabError, boottime
from .ledger import TOOLS, Commit

#: For PostgreSQL and MariaDB.
TABLE = "CREATE TABLE visits (number int PRIMARY KEY, body text)"
#: In seconds: between two attempts, and until an attempt fails.
PERIOD, PATIENCE = 0.5, 3


class Attempt(NamedTuple):
    number: int
    sent: float
    ended: float
    server: str | None  # None if it has failed
    detail: str = ""  # the term of the server, or the reason for the failure

    @property
    def commit(self):
        return Commit(-1, self.number, self.sent, self.ended, self.server, int(self.detail))


class Visitor:
    """`client` is a machine of the lab. `kind` is postgresql, mariadb or service. The first address
    is the one of the role."""

    def __init__(self, client, file, kind, *addresses, period=PERIOD):
        self.client, self.file, self.address = client, file, addresses[0]
        self._ended = {address: {} for address in addresses}
        self._place = 0
        file.touch()
        self.program = client.start(
            "visitor",
            [sys.executable, "-B", TOOLS / "visitor.py", kind, file, period, PATIENCE, *addresses],
        )

    def _read(self):
        if not self.program.is_running():
            raise LabError(f"the client has ended: {self.program.text()}")
        with open(self.file, "rb") as file:
            file.seek(self._place)
            whole, newline, _ = file.read().rpartition(b"\n")
        self._place += len(whole + newline)
        for line in whole.decode().splitlines():
            address, number, sent, ended, server, detail = line.split(maxsplit=5)
            self._ended[address][int(number)] = Attempt(
                int(number), float(sent), float(ended), None if server == "-" else server, detail
            )

    def attempts(self, since=0.0):
        """Those at the role's address that began since then, up to the first that is still open."""
        self._read()
        ended = itertools.takewhile(bool, map(self._ended[self.address].get, itertools.count()))
        return [attempt for attempt in ended if attempt.sent >= since]

    def commits(self):
        """All that were acknowledged at any address."""
        self._read()
        return [
            attempt.commit
            for attempts in self._ended.values()
            for attempt in attempts.values()
            if attempt.server
        ]

    def wait_served(self, timeout):
        """Waits for an attempt that begins from now on and succeeds. Returns its server."""
        since = boottime()
        return self.client.news.wait_for(
            lambda: next((each.server for each in self.attempts(since) if each.server), None),
            timeout,
            lambda: f"the client is served, but its last attempt is {self.attempts()[-1:]}",
        )

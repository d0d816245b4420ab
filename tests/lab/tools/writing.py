# SPDX-License-Identifier: Apache-2.0
"""What the writers of all databases share: their pace, their record and their arguments.

usage: PROGRAM FILE PERIOD ADDRESS:PATIENCE...

Each address gets a writer, which begins a commit every PERIOD seconds. After PATIENCE seconds
without an answer it drops the connection. It uses no number twice.
"""

import os
import threading
import time

#: The kernel repeats a lost SYN only after a second, and then ever more slowly.
HANDSHAKE = 0.2


def now():
    return time.clock_gettime(time.CLOCK_BOOTTIME)


class Writer:
    """A subclass has `session`, which connects and commits until the connection is lost."""

    def __init__(self, index, address, patience, period, file):
        self.index, self.address, self.patience = index, address, patience
        self.period, self.file = period, file
        self.number, self.began = 0, 0.0

    def pause(self):
        time.sleep(max(self.began + self.period - now(), 0))
        self.began = now()

    def record(self, sent, server, timeline):
        """The commit with the present number has just been acknowledged."""
        os.write(
            self.file,
            f"{self.index} {self.number} {sent:.6f} {now():.6f} {server} {timeline}\n".encode(),
        )

    def run(self):
        while True:
            self.pause()
            self.session()


def start(kind_of, path, period, *targets):
    """`kind_of` gives the class of the writer with an index."""
    file = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
    threading.excepthook = lambda failure: (print(failure, flush=True), os._exit(1))
    for index, target in enumerate(targets):
        address, _, patience = target.rpartition(":")
        writer = kind_of(index)(index, address, float(patience), float(period), file)
        threading.Thread(target=writer.run).start()

# SPDX-License-Identifier: Apache-2.0
"""Clients of PostgreSQL that insert numbered rows, and record each commit that is acknowledged.

usage: writer.py FILE PERIOD ADDRESS:PATIENCE...

Each address gets a writer, which begins a commit every PERIOD seconds. After PATIENCE seconds
without an answer it drops the connection. It never cancels a commit, and uses no number twice.
"""

import os
import select
import sys
import threading
import time

import psycopg2
from psycopg2.extensions import POLL_OK, POLL_READ

INSERT = """INSERT INTO entries VALUES (%s, %s)
    RETURNING substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)"""
#: Keepalives find a server that has rebooted, and give up on none that is only silent.
OPTIONS = {
    "user": "postgres",
    "dbname": "postgres",
    "sslmode": "disable",
    "gssencmode": "disable",
    "keepalives_idle": 1,
    "keepalives_interval": 1,
    "keepalives_count": 127,
}
#: The kernel repeats a lost SYN only after a second, and then ever more slowly.
HANDSHAKE = 0.2


def now():
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def finish(connection, patience):
    end = now() + patience
    while (state := connection.poll()) != POLL_OK:
        # Only the first step of connecting waits until it can write.
        wanted, limit = (
            (([connection], []), end - now())
            if state == POLL_READ
            else (([], [connection]), HANDSHAKE)
        )
        if not any(select.select(*wanted, [], max(limit, 0))):
            raise TimeoutError


class Writer:
    def __init__(self, index, address, patience, period, file):
        self.index, self.address, self.patience = index, address, patience
        self.period, self.file = period, file
        self.number, self.began = 0, 0.0

    def pause(self):
        time.sleep(max(self.began + self.period - now(), 0))
        self.began = now()

    def ask(self, connection, *statement):
        with connection.cursor() as cursor:
            cursor.execute(*statement)
            finish(connection, self.patience)
            return cursor.fetchone()[0]

    def write(self, connection):
        finish(connection, self.patience)
        server = self.ask(connection, "SELECT pg_read_file('/proc/sys/kernel/hostname')").strip()
        while self.ask(connection, "SELECT pg_is_in_recovery()"):
            self.pause()
        while True:
            self.number += 1
            sent = now()
            timeline = int(self.ask(connection, INSERT, (self.index, self.number)), 16)
            os.write(
                self.file,
                f"{self.index} {self.number} {sent:.6f} {now():.6f} {server} {timeline}\n".encode(),
            )
            self.pause()

    def run(self):
        while True:
            self.pause()
            connection = None
            try:
                connection = psycopg2.connect(host=self.address, async_=True, **OPTIONS)
                self.write(connection)
            except (psycopg2.Error, TimeoutError):
                if connection is not None:
                    connection.close()


def main(path, period, *targets):
    file = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
    threading.excepthook = lambda failure: (print(failure, flush=True), os._exit(1))
    for index, target in enumerate(targets):
        address, _, patience = target.rpartition(":")
        threading.Thread(
            target=Writer(index, address, float(patience), float(period), file).run
        ).start()


main(*sys.argv[1:])

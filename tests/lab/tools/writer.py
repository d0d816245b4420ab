# SPDX-License-Identifier: Apache-2.0
"""Clients of PostgreSQL that insert numbered rows, and record each commit that is acknowledged.

writing.py describes the arguments. Every second impatient writer has a query timeout, as client
libraries do: it cancels a slow commit, prints "cancelled", and believes the server's answer.
"""

import ctypes
import select
import sys
import threading

import psycopg2
from psycopg2.extensions import POLL_OK, POLL_READ
from writing import HANDSHAKE, Writer, now, start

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
#: Writers with less patience than this count as impatient. Both are in seconds.
PATIENT, QUERY_TIMEOUT = 60, 0.5
LIBPQ = ctypes.CDLL("libpq.so.5")
LIBPQ.PQgetCancel.restype = ctypes.c_void_p


def cancel(connection):
    """Sends a cancel request in the background. psycopg2's own would hold up all threads while the
    server cannot be reached."""
    request = ctypes.c_void_p(LIBPQ.PQgetCancel(ctypes.c_void_p(connection.pgconn_ptr)))

    def send():
        if LIBPQ.PQcancel(request, ctypes.create_string_buffer(256), 256):
            print("cancelled", flush=True)
        LIBPQ.PQfreeCancel(request)

    threading.Thread(target=send).start()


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


class PostgresWriter(Writer):
    def ask(self, connection, *statement):
        with connection.cursor() as cursor:
            cursor.execute(*statement)
            if self.index % 2 and self.patience < PATIENT:
                try:
                    finish(connection, QUERY_TIMEOUT)
                except TimeoutError:
                    cancel(connection)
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
            self.record(sent, server, timeline)
            self.pause()

    def session(self):
        connection = None
        try:
            connection = psycopg2.connect(host=self.address, async_=True, **OPTIONS)
            self.write(connection)
        except (psycopg2.Error, TimeoutError):
            if connection is not None:
                connection.close()


start(lambda _: PostgresWriter, *sys.argv[1:])

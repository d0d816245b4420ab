# SPDX-License-Identifier: Apache-2.0
"""Clients of MariaDB that insert numbered rows, and record each commit that is acknowledged.

writing.py describes the arguments. With --ddl before them, the first writer changes the schema
instead. In place of a timeline, the record has the last transaction that the server has got from
another one: that stays the same while it is the primary, and is higher in its next term.

Most impatient writers have a query timeout, as client libraries do: they kill a slow commit from a
second connection, print "cancelled", and believe the server's answer.
"""

import contextlib
import socket
import sys
import threading

import pymysql
from pymysql.constants.ER import OPTION_PREVENTS_STATEMENT as READ_ONLY
from writing import HANDSHAKE, Writer, now, start

PORT = 3306
#: They find a server that has rebooted, and give up on none that is only silent.
KEEPALIVES = {socket.TCP_KEEPIDLE: 1, socket.TCP_KEEPINTVL: 1, socket.TCP_KEEPCNT: 127}
DDL_PERIOD = 1
#: Writers with less patience than this count as impatient. Both are in seconds.
PATIENT, QUERY_TIMEOUT = 60, 0.5
#: What the writers kill at their query timeout, in turns.
KILLS = ("QUERY", "QUERY", "QUERY", "CONNECTION", None)
LOGIN = {"user": "ledger", "password": "ledger", "database": "ledger", "autocommit": True}
#: In turns. Each is valid whichever of the others have taken effect.
CHANGES = (
    "CREATE TABLE IF NOT EXISTS draft (id serial, value double)",
    "INSERT INTO scratch (value) SELECT rand() FROM seq_1_to_100",
    "ALTER TABLE scratch ADD COLUMN IF NOT EXISTS note int DEFAULT {number}",
    "CREATE INDEX IF NOT EXISTS by_value ON scratch (value)",
    "ALTER TABLE entries COMMENT '{number}'",
    "CREATE OR REPLACE TABLE copied AS SELECT * FROM scratch",
    "RENAME TABLE scratch TO spare, shelf TO scratch, spare TO shelf",
    "ALTER TABLE shelf DROP COLUMN IF EXISTS note, ALGORITHM = COPY",
    "DROP INDEX IF EXISTS by_value ON shelf",
    "DELETE FROM shelf WHERE value < 0.5",
    "DROP TABLE IF EXISTS draft",
    "TRUNCATE TABLE scratch",
)


def ask(connection, statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchone()


def sequence(position):
    return int(position.rpartition("-")[2] or 0)


class RowWriter(Writer):
    """It also tries to write on a replica, which has to refuse. Every other one commits by a
    statement of its own."""

    def commit(self, connection, server):
        is_explicit = self.index % 2
        if is_explicit:
            connection.begin()
        sent = now()
        (position,) = ask(
            connection,
            f"INSERT INTO entries VALUES ({self.index}, {self.number}) RETURNING @@gtid_slave_pos",
        )
        if is_explicit:
            connection.commit()
        self.record(sent, server, sequence(position))

    def cancel(self, what, session):
        with (
            contextlib.suppress(pymysql.MySQLError, OSError),
            pymysql.connect(host=self.address, connect_timeout=1, read_timeout=1, **LOGIN) as other,
        ):
            ask(other, f"KILL {what} {session}")
            print("cancelled", flush=True)

    @contextlib.contextmanager
    def query_timeout(self, connection):
        what = KILLS[self.index % len(KILLS)]
        timer = threading.Timer(QUERY_TIMEOUT, self.cancel, (what, connection.thread_id()))
        if what and self.patience < PATIENT:
            timer.start()
        try:
            yield
        finally:
            timer.cancel()

    def write(self, connection):
        (server,) = ask(connection, "SELECT @@hostname")
        while True:
            self.number += 1
            try:
                with self.query_timeout(connection):
                    self.commit(connection, server)
            except pymysql.OperationalError as error:
                if error.args[0] != READ_ONLY:
                    raise
                connection.rollback()
            self.pause()

    def session(self):
        with (
            contextlib.suppress(pymysql.OperationalError, pymysql.InternalError, OSError),
            socket.create_connection((self.address, PORT), HANDSHAKE) as line,
        ):
            line.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option, value in {socket.TCP_NODELAY: 1, **KEEPALIVES}.items():
                line.setsockopt(socket.IPPROTO_TCP, option, value)
            with pymysql.connect(
                read_timeout=self.patience, defer_connect=True, **LOGIN
            ) as connection:
                connection.connect(line)
                self.write(connection)


class SchemaWriter(RowWriter):
    """Its entries are views, so that the loss of an acknowledged change of the schema shows."""

    def __init__(self, index, address, patience, period, file):
        super().__init__(index, address, patience, max(period, DDL_PERIOD), file)

    def commit(self, connection, server):
        ask(connection, CHANGES[self.number % len(CHANGES)].format(number=self.number))
        (position,) = ask(connection, "SELECT @@gtid_slave_pos")
        sent = now()
        ask(connection, f"CREATE VIEW entry_{self.index}_{self.number} AS SELECT 1")
        self.record(sent, server, sequence(position))


has_ddl = sys.argv[1] == "--ddl"
start(lambda index: SchemaWriter if has_ddl and index == 0 else RowWriter, *sys.argv[1 + has_ddl :])

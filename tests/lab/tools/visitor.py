# SPDX-License-Identifier: Apache-2.0
"""A client that makes a new connection for each commit, and records how each attempt ended.

usage: visitor.py postgresql|mariadb|service FILE PERIOD PATIENCE ADDRESS...

An attempt begins every PERIOD seconds at each address, whether or not the earlier ones have ended.
It fails after PATIENCE seconds without an answer. The record has a line for each attempt:

    ADDRESS NUMBER SENT ENDED SERVER TERM
    ADDRESS NUMBER SENT ENDED - REASON
"""

import importlib
import itertools
import os
import select
import socket
import sys
import threading
import time

from writing import now

#: Each commit needs new space, or a full disk would not show until a page is full.
BODY_BYTES = 4096
SERVICE_PORT = 8080


def body():
    return os.urandom(BODY_BYTES // 2).hex()


def postgresql(address, number, patience):
    psycopg2 = importlib.import_module("psycopg2")
    end = now() + patience

    def finish():
        while (state := connection.poll()) != psycopg2.extensions.POLL_OK:
            events = select.poll()
            is_reading = state == psycopg2.extensions.POLL_READ
            events.register(connection, select.POLLIN if is_reading else select.POLLOUT)
            if not events.poll(max(end - now(), 0) * 1000):
                raise TimeoutError("timed out")

    options = {"sslmode": "disable", "gssencmode": "disable", "async_": True}
    connection = psycopg2.connect(host=address, user="postgres", dbname="postgres", **options)
    try:
        finish()
        cursor = connection.cursor()
        cursor.execute(
            "INSERT INTO visits VALUES (%s, %s) RETURNING "
            "pg_read_file('/proc/sys/kernel/hostname'), pg_walfile_name(pg_current_wal_lsn())",
            (number, body()),
        )
        finish()
        server, segment = cursor.fetchone()
        return server.strip(), int(segment[:8], 16)
    finally:
        connection.close()


def mariadb(address, number, patience):
    login = {"user": "ledger", "password": "ledger", "database": "ledger", "ssl_disabled": True}
    limits = {f"{step}_timeout": patience for step in ("connect", "read", "write")}
    pymysql = importlib.import_module("pymysql")
    with pymysql.connect(host=address, autocommit=True, **login, **limits) as connection:
        cursor = connection.cursor()
        cursor.execute(
            "INSERT INTO visits VALUES (%s, %s) RETURNING @@hostname, @@gtid_slave_pos",
            (number, body()),
        )
        server, position = cursor.fetchone()
        return server, int(position.rpartition("-")[2] or 0)


def service(address, number, patience):
    with socket.create_connection((address, SERVICE_PORT), patience) as connection:
        connection.sendall(f"GET /{number} HTTP/1.0\r\n\r\n".encode())
        with connection.makefile() as answer:
            head, _, text = answer.read().partition("\n\n")
    if not head.startswith("HTTP/1.0 200"):
        raise OSError(text or "no answer")
    server, term = text.split()
    return server, int(term)


def attempt(visit, file, address, number, patience):
    sent = now()
    try:
        server, detail = visit(address, number, patience)
    except Exception as error:  # to the user of a client, every error is a failure
        server, detail = "-", " ".join(str(error).split())[:200] or type(error).__name__
    os.write(file, f"{address} {number} {sent:.6f} {now():.6f} {server} {detail}\n".encode())


def main(kind, path, period, patience, *addresses):
    visit = {"postgresql": postgresql, "mariadb": mariadb, "service": service}[kind]
    file = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
    for number in itertools.count():
        for address in addresses:
            arguments = visit, file, address, number, float(patience)
            threading.Thread(target=attempt, args=arguments).start()
        time.sleep(float(period))


main(*sys.argv[1:])

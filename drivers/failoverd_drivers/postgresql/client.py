# SPDX-License-Identifier: Apache-2.0
"""Connections through libpq, with a timeout for each step. Running psql for each query, or
importing psycopg2, would take longer than most verbs may."""

import ctypes
import os
import select
from ctypes import c_char_p, c_int, c_void_p

from driver import Failure, param
from health import Crowded, Silent

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Collection
    from typing import Any

    #: A field is text, or None for NULL. Only the query tells whether it can be NULL.
    Field = Any

LIBRARY = "libpq.so.5"
#: The result type and argument types of each libpq function, by its name without "PQ".
FUNCTIONS = {
    "connectStartParams": (c_void_p, c_void_p, c_void_p, c_int),
    "connectPoll": (c_int, c_void_p),
    "status": (c_int, c_void_p),
    "socket": (c_int, c_void_p),
    "finish": (None, c_void_p),
    "errorMessage": (c_char_p, c_void_p),
    "setErrorVerbosity": (c_int, c_void_p, c_int),
    "connectionNeedsPassword": (c_int, c_void_p),
    "sendQuery": (c_int, c_void_p, c_char_p),
    "consumeInput": (c_int, c_void_p),
    "isBusy": (c_int, c_void_p),
    "getResult": (c_void_p, c_void_p),
    "resultErrorMessage": (c_char_p, c_void_p),
    "ntuples": (c_int, c_void_p),
    "nfields": (c_int, c_void_p),
    "clear": (None, c_void_p),
    "getvalue": (c_char_p, c_void_p, c_int, c_int),
    "getisnull": (c_int, c_void_p, c_int, c_int),
    "putCopyData": (c_int, c_void_p, c_char_p, c_int),
    "putCopyEnd": (c_int, c_void_p, c_char_p),
    "getCopyData": (c_int, c_void_p, c_void_p, c_int),
    "freemem": (None, c_void_p),
    "encryptPasswordConn": (c_char_p, c_void_p, c_char_p, c_char_p, c_char_p),
}
PREPARE_AFTER, QUERIES_LIMIT = 3, 200
CONNECTION_BAD, CONNECTION_STARTED = 1, 2
POLLING_FAILED, POLLING_READING, POLLING_WRITING, POLLING_OK = range(4)
ERRORS_TERSE, ERRORS_VERBOSE = 0, 2
END_OF_COPY = -1
CANNOT_CONNECT_NOW, TOO_MANY_CONNECTIONS = "57P03", "53300"
#: Session settings that override the database's defaults. Connections to other nodes add the
#: settings of tls.py.
SESSION = {
    "dbname": "postgres",
    "application_name": "failoverd driver",
    "client_encoding": "SQL_ASCII",
    "gssencmode": "disable",
    "options": r"-c search_path=pg_catalog -c standard_conforming_strings=on -c jit=off "
    r"-c statement_timeout=0 -c lock_timeout=0 -c idle_session_timeout=0 "
    r"-c client_min_messages=error "
    r"-c default_transaction_read_only=off "
    r"-c default_transaction_isolation=read\ committed",
}
#: The libpq keywords for a WAL sender that also answers queries. The pg_hba.conf rules for ordinary
#: clients apply to it.
AS_SENDER = {"replication": "database"}


class Unreachable(Failure):
    """Nothing has accepted the connection."""


class NotOpen(Failure):
    """The server is starting or stopping."""


class Denied(Failure):
    """The server's pg_hba.conf does not admit the user without a password."""


class Full(Crowded):
    """The server has no free connection."""


def load() -> ctypes.CDLL:
    """Loads the libpq that came with the server's programs, or else the system's."""
    own = f"{param('bin')}/../lib/{LIBRARY}"
    library = ctypes.CDLL(own if param("bin") and os.path.exists(own) else LIBRARY)
    for name, (result, *arguments) in FUNCTIONS.items():
        function = getattr(library, "PQ" + name)
        function.restype, function.argtypes = result, arguments
    return library


def version() -> int:
    """Returns the major version of libpq."""
    return load().PQlibVersion() // 10000


def strings(words: "Collection[str]") -> "ctypes.Array[c_char_p]":
    return (c_char_p * (len(words) + 1))(*map(os.fsencode, words), None)


class Connection:
    """A connection whose methods raise Failure for any error. The server has `seconds` for each
    answer, and its host has `reach` seconds to accept the connection. `place` holds libpq
    keywords."""

    handle = None
    is_pending = False  # the answer to a query has not been read
    has_timed_out = False  # a late answer may still arrive, so no other query can follow

    def __init__(self, who: str, seconds: "float | None", reach: float, **place: str) -> None:
        self.pq, self.who, self.seconds = load(), who, seconds
        self.uses: dict[str, int] = {}  # how often each query has run
        place = {**SESSION, **place}
        self.handle = self.pq.PQconnectStartParams(strings(place), strings(place.values()), 0)
        # Only verbose errors include the SQLSTATE code of a refused connection.
        self.pq.PQsetErrorVerbosity(self.handle, ERRORS_VERBOSE)
        step = POLLING_WRITING
        if self.pq.PQstatus(self.handle) == CONNECTION_BAD:
            raise Unreachable(self.error())
        if self.pq.PQstatus(self.handle) == CONNECTION_STARTED:
            if not self.is_ready(reach, select.POLLOUT):
                raise Unreachable(f"{who} cannot be reached at {place['host']}")
            if (step := self.pq.PQconnectPoll(self.handle)) == POLLING_FAILED:
                raise Unreachable(self.error())
        while step != POLLING_OK:
            self.wait(select.POLLOUT if step == POLLING_WRITING else select.POLLIN)
            if (step := self.pq.PQconnectPoll(self.handle)) == POLLING_FAILED:
                raise self.refusal(place["user"])
        self.pq.PQsetErrorVerbosity(self.handle, ERRORS_TERSE)

    def error(self, text: "bytes | None" = None) -> str:
        text = text or self.pq.PQerrorMessage(self.handle)
        return f"{self.who}: " + text.decode(errors="replace").partition("\n")[0]

    def refusal(self, user: str) -> Failure:
        if self.pq.PQconnectionNeedsPassword(self.handle):
            rule = f"add 'local postgres {user} peer' to pg_hba.conf"
            advice = "add it to ~/.pgpass" if self.who == "PgBouncer" else rule
            return Denied(f"{self.who} asks {user} for a password: {advice}")
        if "pg_hba.conf" in self.error():
            return Denied(self.error())
        if TOO_MANY_CONNECTIONS in self.error():
            return Full(self.error())
        return (NotOpen if CANNOT_CONNECT_NOW in self.error() else Failure)(self.error())

    def is_ready(self, seconds: "float | None", event: int = select.POLLIN) -> bool:
        if self.pq.PQsocket(self.handle) < 0:
            raise Failure(self.error())
        poll = select.poll()
        poll.register(self.pq.PQsocket(self.handle), event)
        return bool(poll.poll(seconds and seconds * 1000))

    def is_idle(self) -> bool:
        """Returns whether the connection is open and has no unread input. A server that closes a
        connection sends a message first, or closes the socket, and both count as input."""
        is_open = self.pq.PQstatus(self.handle) != CONNECTION_BAD
        return is_open and not self.is_pending and not self.is_ready(0)

    def wait(self, event: int) -> None:
        if not self.is_ready(self.seconds, event):
            self.has_timed_out = True
            raise Silent(f"{self.who} does not answer")

    def submit(self, statements: str) -> None:
        self.is_pending = True
        if not self.pq.PQsendQuery(self.handle, os.fsencode(statements)):
            raise Failure(self.error())

    def receive(self) -> None:
        self.wait(select.POLLIN)
        if not self.pq.PQconsumeInput(self.handle):
            raise Failure(self.error())

    def next_result(self) -> "int | None":
        while self.pq.PQisBusy(self.handle):
            self.receive()
        return self.pq.PQgetResult(self.handle)

    def send_in_stream(self, command: str, message: bytes) -> None:
        """Begins a replication stream with `command`, sends one message, and ends the stream. On
        return the server has processed the message. The WAL that it has sent is discarded."""
        self.submit(command)
        result = self.next_result()
        error = self.pq.PQresultErrorMessage(result)
        self.pq.PQclear(result)
        if error:
            raise Failure(self.error(error))
        is_sent = self.pq.PQputCopyData(self.handle, message, len(message)) == 1
        if not is_sent or self.pq.PQputCopyEnd(self.handle, None) != 1:
            raise Failure(self.error())
        data = c_void_p()
        while (size := self.pq.PQgetCopyData(self.handle, ctypes.byref(data), 1)) >= 0:
            if size:
                self.pq.PQfreemem(data)
            else:
                self.receive()
        if size != END_OF_COPY:
            raise Failure(self.error())
        self.rows()

    def rows(self) -> "list[list[Field]]":
        """Returns the rows of the submitted statements, as text, with None for NULL."""
        rows: list[list[Field]] = []
        pq, error = self.pq, None
        while result := self.next_result():
            error = error or pq.PQresultErrorMessage(result)
            rows += (
                [
                    None
                    if pq.PQgetisnull(result, row, column)
                    else os.fsdecode(pq.PQgetvalue(result, row, column))
                    for column in range(pq.PQnfields(result))
                ]
                for row in range(pq.PQntuples(result))
            )
            pq.PQclear(result)
        self.is_pending = False
        if error:
            raise Failure(self.error(error))
        return rows

    def prepared(self, query: str) -> str:
        """Returns the statement to submit for a SELECT. Planning costs more than running, so a
        repeated query is prepared."""
        if query not in self.uses and len(self.uses) == QUERIES_LIMIT:
            self.query("DEALLOCATE ALL")
            self.uses.clear()
        uses = self.uses.setdefault(query, 0)
        name = f"query_{list(self.uses).index(query)}"
        if uses == PREPARE_AFTER:
            self.query(f"PREPARE {name} AS {query}")
        self.uses[query] += 1
        return query if uses < PREPARE_AFTER else "EXECUTE " + name

    def query(self, statements: str) -> "list[list[Field]]":
        is_select = statements.lstrip().startswith("SELECT") and ";" not in statements
        self.submit(self.prepared(statements) if is_select else statements)
        return self.rows()

    def row(self, statement: str) -> "list[Field]":
        return self.query(statement)[0]

    def value(self, statement: str) -> "Field":
        rows = self.query(statement)
        return rows[0][0] if rows else None

    def holds(self, condition: str) -> bool:
        return self.value("SELECT " + condition) == "t"

    def verifier(self, user: str, password: str) -> str:
        """Returns the SCRAM verifier that the server stores in place of the password."""
        verifier = self.pq.PQencryptPasswordConn(
            self.handle, os.fsencode(password), user.encode(), b"scram-sha-256"
        )
        if not verifier:
            raise Failure(self.error())
        return verifier.decode()

    def __del__(self) -> None:
        if self.handle:
            self.pq.PQfinish(self.handle)


def connect(who: str, seconds: "float | None", reach: float, **place: str) -> Connection:
    """Connects, falling back to a WAL sender, which does not count against max_connections."""
    try:
        return Connection(who, seconds, reach, **place)
    except Full:
        return Connection(who, seconds, reach, **{**place, **AS_SENDER})

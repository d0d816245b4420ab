# SPDX-License-Identifier: Apache-2.0
"""Pauses PgBouncer for a planned stop of the primary, and resumes it when there is a primary again.

A pooler that fails delays nothing: its clients then see the errors that they would see without a
pooler. The commands are those of the admin console in pgbouncer(1).
"""

import os

import driver
from driver import Failure, param
from failoverd_drivers.postgresql import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator

    from failoverd_drivers.postgresql.client import Connection
    from failoverd_drivers.postgresql.server import Server

#: Timeouts in seconds: to reach the host, for an answer, and for running transactions to end.
REACH, ANSWER, DRAIN = 0.25, 1, 3
DEFAULT_PORT = "6432"


def pools(text: str) -> "Iterator[tuple[str, str, str]]":
    """Yields the host, the port and the quoted database of each word HOST[:PORT]/DATABASE."""
    for word in text.replace(",", " ").split():
        place, _, database = word.rpartition("/")
        host, colon, port = place.rpartition(":")
        if not colon or not port.isdigit():
            host, port = place, DEFAULT_PORT
        yield host.strip("[]"), port, '"' + database.replace('"', '""') + '"'


def connect(host: str, port: str) -> "Connection":
    from failoverd_drivers.postgresql.client import Connection

    if not host:
        raise Failure("param.pgbouncer needs the form HOST:PORT/DATABASE")
    # PgBouncer refuses the options of the driver's other sessions.
    place = {"host": host, "port": port, "user": "failoverd", "dbname": "pgbouncer", "options": ""}
    return Connection("PgBouncer", ANSWER, REACH, **place)


def pause(server: "Server") -> None:
    """Pauses all pools at once, and waits briefly for their transactions to end."""
    from failoverd_drivers.postgresql.server import until

    consoles, text = [], param("pgbouncer", "")
    if text and driver.variable("REASON") in ("reload", "restart"):
        try:
            driver.write(server.beside(layout.FORMER_POOLS), text)
        except OSError as error:
            driver.say(f"cannot pause the pool: {error}")
            return
    for host, port, database in pools(text):
        try:
            console = connect(host, port)
            console.submit("PAUSE " + database)
            consoles.append(console)
        except Failure as failure:
            driver.say(f"cannot pause the pool: {failure}")
    if not until(lambda: all(console.is_ready(0) for console in consoles), DRAIN):
        driver.say("transactions are still running in the pool: they will fail")


def resume_pool(host: str, port: str, database: str) -> "str | None":
    """Resumes one pool. Returns a description of the problem if that fails, else None."""
    try:
        connect(host, port).query("RESUME " + database)
    except Failure as failure:
        if "is not paused" not in str(failure):
            return f"the pool may be paused: {failure}"
    return None


def resume_former(server: "Server") -> None:
    """Resumes the pools that a reload has paused and then removed from param.pgbouncer. There is
    only one attempt, because such a pooler may be gone permanently."""
    if text := driver.read(note := server.beside(layout.FORMER_POOLS)):
        for pool in set(pools(text)) - set(pools(param("pgbouncer", ""))):
            if problem := resume_pool(*pool):
                driver.say(problem)
        driver.remove(note)


def resume(server: "Server", is_new_primary: bool = False) -> "str | None":
    """Resumes all pools on a new primary, trying again with each status until that has worked.
    Later calls leave the pools alone, because an administrator may have paused one. Returns a
    problem, or None."""
    mark, problem = server.beside(layout.POOL_PAUSED), None
    resume_former(server)
    if is_new_primary and param("pgbouncer"):
        os.close(os.open(mark, os.O_CREAT, 0o600))
    if not os.path.exists(mark):
        return None
    for pool in pools(param("pgbouncer", "")):
        problem = resume_pool(*pool) or problem
    if not problem:
        os.unlink(mark)
    return problem

# SPDX-License-Identifier: Apache-2.0
"""Scheduled events run on the primary only, and continue after a promotion.

A replica marks each event that it receives as SLAVESIDE_DISABLED, and so forgets whether it was
enabled. The replica's driver therefore asks the primary, and saves the answer for a promotion.
"""

import driver
from driver import Failure
from failoverd_drivers.mariadb import access, layout
from failoverd_drivers.mariadb.client import identifier

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.mariadb.server import Server

#: The key includes the modification time, so it does not match an event that was altered later.
KEY = "CONCAT_WS('-', HEX(db), HEX(name), UNIX_TIMESTAMP(modified))"
FORGOTTEN = f"""SELECT {KEY} AS id, db, name, definer, UNIX_TIMESTAMP(modified) AS at
    FROM mysql.event WHERE status = 'SLAVESIDE_DISABLED'"""
CLAUSES = {"ENABLED": "ENABLE", "DISABLED": "DISABLE"}
ASK_EVERY, ANSWER = 5, 0.5  # seconds


def noted(server: "Server") -> dict[str, str]:
    lines = driver.read(server.file(layout.EVENTS), "").splitlines()
    return dict(line.partition(" ")[::2] for line in lines)


def learn(server: "Server", node: str, is_due: bool) -> None:
    """Asks the node which events are enabled, if `is_due` or if an event is new."""
    keys, known = [row["id"] for row in server.sql.rows(FORGOTTEN)], noted(server)
    if not keys or not is_due and all(key in known for key in keys):
        return
    try:
        rows = access.peer(server, node, ANSWER).query(f"SELECT {KEY}, status FROM mysql.event")
    except Failure:
        return
    known.update({key: state for key, state in rows if state in CLAUSES or key not in known})
    lines = (f"{key} {known[key]}\n" for key in keys if key in known)
    driver.write(server.file(layout.EVENTS), "".join(lines))


def keep_up(server: "Server", primary: str) -> None:
    learn(server, primary, server.is_due("events", ASK_EVERY))


def resume(server: "Server") -> None:
    """Without DEFINER, ALTER EVENT would make the event run with the rights of the driver."""
    if node := access.other_node():
        learn(server, node, False)
    known = noted(server)
    for event in server.sql.rows(FORGOTTEN):
        if clause := CLAUSES.get(known.get(event["id"], "")):
            user, _, host = event["definer"].rpartition("@")
            definer = identifier(user) + (f"@{identifier(host)}" if host else "")
            name = f"{identifier(event['db'])}.{identifier(event['name'])}"
            try:
                server.sql.run(
                    f"SET STATEMENT timestamp = {event['at']} FOR"
                    f" ALTER DEFINER = {definer} EVENT {name} {clause}"
                )
            except Failure as failure:
                driver.say(failure)  # `warning` keeps reporting the event
    if server.is_on("event_scheduler"):
        server.sql.run("SET GLOBAL event_scheduler = ON")


def warning(server: "Server") -> "str | None":
    """A warning about an event that the promotion could not enable."""
    event = server.sql.row(FORGOTTEN) if server.is_on("event_scheduler") else None
    name = event and f"{event['db']}.{event['name']}"
    return f"the event {name} does not run: ALTER EVENT with ENABLE or DISABLE" if name else None

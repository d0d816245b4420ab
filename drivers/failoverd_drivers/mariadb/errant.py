# SPDX-License-Identifier: Apache-2.0
"""Takes back the GTIDs that a replica has given to statements that change no data.

A read-only server runs ANALYZE TABLE and FLUSH, and logs them. Its history then differs from the
primary's, although its data does not. The server can forget a GTID only with all binary logs.
"""

import os
import re
import struct

import driver
from failoverd_drivers.mariadb import binlog, gtid, layout, relay

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.mariadb.gtid import Gtid
    from failoverd_drivers.mariadb.server import Server

#: The server executes a comment that begins with ! or M!, so only other comments are skipped.
HARMLESS = re.compile(
    rb"(?:\s|/\*(?!M?!)(?:(?!\*/).)*\*/)*(?:(?:ANALYZE|OPTIMIZE)\s+TABLES?|FLUSH)\b", re.I | re.S
)


def history(path: str) -> "list[tuple[Gtid, bool]]":
    """The GTIDs of a binary log, and for each whether its transaction is a harmless statement."""
    found, is_single = [], False
    for _, kind, event in binlog.events(path):
        if begun := binlog.begins(kind, event):
            found.append((begun[0], False))
        elif is_single and kind == binlog.QUERY:
            found[-1] = (found[-1][0], bool(HARMLESS.match(binlog.statement(event))))
        is_single = bool(begun and begun[1] & binlog.STANDALONE)
    return found


def corrected_state(paths: list[str], theirs: "list[Gtid]") -> "list[Gtid] | None":
    """The gtid_binlog_state without the transactions that the primary lacks. None if any of those
    may have changed data, or is in no log any more."""
    later: dict[tuple[int, int], Gtid] = {}
    for path in reversed(paths):
        for each, is_harmless in reversed(history(path)):
            if gtid.contains(theirs, each):
                later.setdefault(each[:2], each)
            elif not is_harmless:
                return None
        before = binlog.state_at_start(path)
        if all(gtid.contains(theirs, each) for each in before):
            state = {each[:2]: each for each in before} | later
            return sorted(
                state.values(), key=lambda each: each[2]
            )  # the server wants the last last
    return None


def find_state(server: "Server", theirs: "list[Gtid]") -> "list[Gtid] | None":
    directory = os.path.dirname(server.sql.value("@@log_bin_basename"))
    paths = [os.path.join(directory, row[0]) for row in server.sql.query("SHOW BINARY LOGS")]
    try:
        return corrected_state(paths, theirs)
    except (OSError, ValueError, struct.error):  # a log was purged meanwhile, or is encrypted
        return None


def needs_logs(server: "Server") -> bool:
    """Only the binary logs have the position of a former primary, and the steps of prepared XA
    transactions."""
    return os.path.exists(server.own(layout.WRITER)) or bool(server.sql.rows("XA RECOVER"))


def forget_harmless(server: "Server", theirs: "list[Gtid]") -> None:
    """`theirs` is the primary's gtid_binlog_state, from after this replica has stopped receiving.
    Does nothing if a transaction that the primary lacks may have changed data."""
    state = gtid.parse(server.sql.value("@@gtid_binlog_state"))
    extra = [each for each in state if not gtid.contains(theirs, each)]
    if {str(each[1]) for each in extra} != {server.sql.value("@@server_id")}:
        return
    relay.recover_xa(server)
    if needs_logs(server) or find_state(server, theirs) is None:
        return
    server.sql.run("STOP SLAVE", seconds=relay.STOPPING)
    # The reset would hide a write that came after the logs were read.
    server.sql.run("BACKUP STAGE START")
    try:
        server.sql.run("BACKUP STAGE BLOCK_COMMIT")
        if needs_logs(server) or (corrected := find_state(server, theirs)) is None:
            return
        server.sql.run("RESET MASTER", f"SET GLOBAL gtid_binlog_state = '{gtid.join(corrected)}'")
    finally:
        server.sql.run("BACKUP STAGE END")
    driver.say(
        f"the binary logs were reset to remove {gtid.join(extra)}, which changed no data:"
        " use ANALYZE LOCAL, OPTIMIZE LOCAL and FLUSH LOCAL on a replica"
    )

# SPDX-License-Identifier: Apache-2.0
"""XA transactions after a crash.

The server writes each step of an XA transaction to its binary log, and then to InnoDB. Its crash
recovery does not reconcile the two, so the GTIDs can include a step that the data lacks.
"""

import itertools
import mmap
import os
import re

import driver
from failoverd_drivers.mariadb import binlog, layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.mariadb.server import Server

#: A log without transactions is smaller than this.
EMPTY_BYTES = 1 << 20


def has_transactions(path: str) -> bool:
    return os.path.getsize(path) > EMPTY_BYTES or any(binlog.gtids(path))


def mentions_xa(path: str) -> bool:
    """This is much faster than reading the events."""
    with open(path, "rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as content:
        return content.find(b"',X'") >= 0


def crashed_logs(server: "Server") -> list[str]:
    """The logs that can have unfinished steps: the last two of the latest server that logged a
    transaction, unless that server has shut down."""
    paths = filter(os.path.exists, reversed(server.binary_logs()))
    for _, group in itertools.groupby(paths, binlog.writer):
        if any(map(has_transactions, logs := list(group))):
            return [] if binlog.ends_with_shutdown(logs[0]) else logs[1::-1]
    return []


def as_logged(xid: str) -> str:
    """Spells a name from XA RECOVER as the binary log does. The server omits trailing defaults."""
    texts = [
        text.lower() if is_hex else text.encode().hex()
        for is_hex, text in re.findall(r"(X?)'([^']*)'", xid)
    ]
    number = xid.rpartition("'")[2].lstrip(",") or "1"
    return f"X'{texts[0]}',X'{''.join(texts[1:])}',{number}"


def recover(server: "Server") -> "str | None":
    """Completes the transactions whose outcome is logged, once after each start. Returns the name
    of a transaction that is logged as prepared, but that the data lacks."""
    if not os.path.exists(server.own(layout.UNRECOVERED)):
        return None
    logs = crashed_logs(server)
    logged = binlog.transactions(logs) if any(map(mentions_xa, logs)) else ()
    prepared = {as_logged(row["data"]) for row in server.sql.rows("XA RECOVER FORMAT = 'SQL'")}
    lost: set[str] = set()
    outcomes: dict[str, str] = {}
    for each in logged:
        lost.discard(each.xid)
        if each.xid in prepared:
            outcomes[each.xid] = each.xa_step
        elif each.xa_step == "END" and each.has_changes:
            lost.add(each.xid)
    for xid, step in outcomes.items():
        if step != "END":
            driver.say(f"completing XA {step} {xid}, which a crash has interrupted")
            server.sql.run(f"XA {step} {xid}")
    return min(lost, default=None)

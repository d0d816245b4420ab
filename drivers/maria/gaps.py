# SPDX-License-Identifier: Apache-2.0
"""Notices that a replica has skipped commits which it has acknowledged.

sql_slave_skip_counter, setting gtid_slave_pos and replication filters all advance the replica's
position without applying anything. Each leaves a gap in the GTIDs of the replica's own binary log,
and needs the SQL thread to be stopped and started. So each status saves a checkpoint, and the log
is read from there only if an operator has stopped or started that thread.
"""

import os

import driver
from maria import binlog, gtid, layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from maria.server import Server

FILTERS = (
    "replicate_do_db replicate_do_table replicate_ignore_db replicate_ignore_table"
    " replicate_rewrite_db replicate_wild_do_table replicate_wild_ignore_table"
).split()
#: The filters that CHANGE MASTER sets, as SHOW SLAVE STATUS names them.
SOURCE_FILTERS = "Replicate_Do_Domain_Ids Replicate_Ignore_Domain_Ids Replicate_Ignore_Server_Ids"
#: Unless this setting is REPLICATE, any client can hide its commits from the replica.
SKIPPING = "replicate_events_marked_for_skip"


def filters(server: "Server") -> list[str]:
    """The names of the replication filters that are set in the running server."""
    now, source = server.sql.variables(*FILTERS, SKIPPING), server.sql.row("SHOW SLAVE STATUS")
    found = [*filter(now.get, FILTERS), *filter(source.get, SOURCE_FILTERS.split())]
    return found + [SKIPPING] * (now[SKIPPING] != "REPLICATE")


def mark_incomplete(server: "Server", reason: str) -> None:
    """From now on the copy reports the position 0, so the daemon does not promote it unless an
    operator accepts the loss, and replaces it as soon as there is a primary."""
    for name in (layout.INCOMPLETE, layout.ALTERED, layout.DIVERGED):
        driver.write(server.file(name), reason)
    forget(server)
    server.sql.run("STOP SLAVE IO_THREAD")  # it must acknowledge no further commits


def starts(server: "Server") -> int:
    """How often START SLAVE has run in this server."""
    return sum(map(int, server.sql.counters("Com_start_").values()))


def place(server: "Server") -> list[str]:
    """The file and offset of the end of the binary log, and GTIDs that are at least that far."""
    end = server.sql.counters("Binlog_snapshot_")
    return [end["file"], end["position"], server.sql.value("@@gtid_binlog_pos")]


def save(server: "Server", count: int, where: list[str]) -> None:
    """The checkpoint is valid for one server process only, so it needs no sync."""
    path = server.own(layout.CHECKPOINT)
    try:
        with open(path + ".new", "w") as file:
            file.write("\n".join([driver.read(server.own(layout.PROCESS), ""), str(count), *where]))
        os.rename(path + ".new", path)
    except OSError:  # on a full disk, the earlier checkpoint stays valid
        pass


def expect_start(server: "Server") -> None:
    """Call this before the driver's own START SLAVE."""
    save(server, starts(server) + 1, place(server))


def forget(server: "Server") -> None:
    driver.remove(server.own(layout.CHECKPOINT))


def first_gap(server: "Server", name: str, offset: str, logged: str) -> "str | None":
    """The first missing transaction after a checkpoint, as DOMAIN-*-NUMBER."""
    replicated = gtid.parse(server.sql.value("@@gtid_slave_pos"))  # the log is never behind it
    last = {domain: number for domain, _, number in gtid.parse(logged)}
    index = os.path.join(server.data, server.sql.value("@@log_bin_index"))
    paths = [os.path.join(server.data, each) for each in driver.read(index, "").splitlines()]
    names = list(map(os.path.basename, paths))
    if name not in names:
        return None  # an operator has purged the log
    for path in paths[names.index(name) :]:
        start = int(offset) if os.path.basename(path) == name else binlog.MAGIC_BYTES
        for domain, _, number in binlog.gtids(path, start):
            if number > last.setdefault(domain, number) + 1:
                return f"{domain}-*-{last[domain] + 1}"
            last[domain] = max(last[domain], number)
    ahead = (domain for domain, _, number in replicated if number > last.get(domain, 0))
    return next((f"{domain}-*-{last.get(domain, 0) + 1}" for domain in ahead), None)


def check(server: "Server", logged: "str | None" = None) -> "str | None":
    """Marks the copy as incomplete if it has skipped a commit, and returns the reason. `logged` is
    gtid_binlog_pos, if the caller has read it; a replica at rest then needs fewer queries."""
    lines = driver.read(server.own(layout.CHECKPOINT), "").split("\n")
    if len(lines) != 5 or lines[0] != driver.read(server.own(layout.PROCESS)):
        return None
    # The order matters: a START SLAVE that affects `where` has to be included in `count`.
    count_before, before = int(lines[1]), lines[2:]
    where = before if logged == before[2] else place(server)
    count, state = starts(server), server.sql.row("SHOW SLAVE STATUS")
    is_steady = state.get("Slave_SQL_Running") == "Yes" and state["Skip_Counter"] == "0"
    if count != count_before or not is_steady:
        reasons = [f"{name} was set, so it may lack commits" for name in filters(server)]
        if gap := first_gap(server, *before):
            reasons.append(f"it has skipped the acknowledged transaction {gap}")
        if reasons:
            mark_incomplete(server, reasons[0])
            return reasons[0]
    if is_steady and (count, where) != (count_before, before):
        save(server, count, where)
    return None

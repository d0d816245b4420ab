# SPDX-License-Identifier: Apache-2.0
"""Notices that a replica has skipped commits which it has acknowledged.

sql_slave_skip_counter, setting gtid_slave_pos and replication filters all advance the replica's
position without applying anything. Each leaves a gap in the GTIDs of the replica's own binary log,
and needs the SQL thread to be stopped and started. So each status saves a checkpoint, and the log
is read from there only after the SQL thread was stopped or started. Normal work leaves gaps too,
so the relay logs decide whether a gap is a skipped commit.
"""

import os

import driver
from maria import binlog, gtid, layout, retention

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator

    from maria.server import Server

    #: A domain, the sequence number before the omitted numbers, and the last omitted number.
    Jump = tuple[int, int, int]

FILTERS = (
    "replicate_do_db replicate_do_table replicate_ignore_db replicate_ignore_table"
    " replicate_rewrite_db replicate_wild_do_table replicate_wild_ignore_table"
).split()
#: The filters that CHANGE MASTER sets, as SHOW SLAVE STATUS names them.
SOURCE_FILTERS = "Replicate_Do_Domain_Ids Replicate_Ignore_Domain_Ids Replicate_Ignore_Server_Ids"
#: Unless this setting is REPLICATE, any client can hide its commits from the replica.
SKIPPING = "replicate_events_marked_for_skip"
#: The mark of a checkpoint that was saved while the SQL thread was stopped or about to skip.
UNSETTLED = "unsettled"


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


def load(server: "Server") -> list[str]:
    """The mark and the place that `save` has stored, or nothing if the server has restarted."""
    process, *lines = driver.read(server.own(layout.CHECKPOINT), "").split("\n")
    return lines if len(lines) == 4 and process == driver.read(server.own(layout.PROCESS)) else []


def save(server: "Server", mark: str, where: list[str]) -> None:
    """The checkpoint is valid for one server process only, so it needs no sync."""
    path = server.own(layout.CHECKPOINT)
    try:
        with open(path + ".new", "w") as file:
            file.write("\n".join([driver.read(server.own(layout.PROCESS), ""), mark, *where]))
        os.rename(path + ".new", path)
    except OSError:  # on a full disk, the earlier checkpoint stays valid
        pass


def expect_start(server: "Server") -> None:
    """Call this before the driver's own START SLAVE. That start is checked like any other, because
    an operator may have set sql_slave_skip_counter in advance."""
    if not load(server):
        save(server, UNSETTLED, place(server))


def forget(server: "Server") -> None:
    driver.remove(server.own(layout.CHECKPOINT))


class Received:
    """The transactions in the retained relay logs, which can explain a gap in the binary log."""

    def __init__(self, server: "Server") -> None:
        self.has_prepared = bool(server.sql.rows("XA RECOVER"))
        #: The transaction that follows a domain and sequence number. The primary's numbers jump if
        #: a client sets gtid_seq_no. Setting gtid_slave_pos starts a new file, so a jump within
        #: one file is the primary's.
        self.successors: dict[tuple[int, int], binlog.Transaction] = {}
        latest: dict[tuple[str, int], int] = {}
        for each in binlog.transactions(retention.update(server)):
            domain, _, number = each.gtid
            self.successors[domain, latest.get((each.first, domain), number - 1)] = each
            latest[each.last, domain] = number

    def may_leave_no_trace(self, each: binlog.Transaction) -> bool:
        """A replica does not log a statement that changes no row or only a temporary table, nor
        an XA transaction without rows."""
        if each.flags & binlog.COMPLETES_XA:
            return not self.has_prepared
        is_schema_change = each.flags & binlog.STANDALONE and not each.uses_temporary_table
        return not (each.has_rows or is_schema_change)

    def next_required(self, domain: int, number: int) -> int:
        """The first sequence number after `number` that the replica has to log."""
        while each := self.successors.get((domain, number)):
            if each.gtid[2] <= number:
                break
            if not self.may_leave_no_trace(each):
                return each.gtid[2]
            number = each.gtid[2]
        return number + 1


def jumps(server: "Server", name: str, offset: str, logged: str) -> "Iterator[Jump]":
    """Each range of sequence numbers that the binary log omits after a checkpoint."""
    replicated = gtid.parse(server.sql.value("@@gtid_slave_pos"))  # read before the log is
    last = {domain: number for domain, _, number in gtid.parse(logged)}
    index = os.path.join(server.data, server.sql.value("@@log_bin_index"))
    paths = [os.path.join(server.data, each) for each in driver.read(index, "").splitlines()]
    names = list(map(os.path.basename, paths))
    if name not in names:
        return  # an operator has purged the log
    for path in paths[names.index(name) :]:
        start = int(offset) if os.path.basename(path) == name else binlog.MAGIC_BYTES
        for domain, _, number in binlog.gtids(path, start):
            if number > last.setdefault(domain, number) + 1:
                yield domain, last[domain], number - 1
            last[domain] = max(last[domain], number)
    for domain, _, number in replicated:
        if number > last.get(domain, 0):
            yield domain, last.get(domain, 0), number


def first_gap(server: "Server", checkpoint: list[str]) -> "str | None":
    """The first skipped transaction after a checkpoint, as DOMAIN-*-NUMBER."""
    received = None
    for domain, last_logged, last_omitted in jumps(server, *checkpoint):
        received = received or Received(server)
        if (required := received.next_required(domain, last_logged)) <= last_omitted:
            return f"{domain}-*-{required}"
    return None


def check(server: "Server", logged: "str | None" = None) -> "str | None":
    """Marks the copy as incomplete if it has skipped a commit, and returns the reason. `logged` is
    gtid_binlog_pos, if the caller has read it; an idle replica then needs fewer queries."""
    if not (lines := load(server)):
        return None
    # The order matters: a START SLAVE that affects `where` has to be included in `count`.
    mark, before = lines[0], lines[1:]
    where = before if logged == before[2] else place(server)
    count, state = starts(server), server.sql.row("SHOW SLAVE STATUS")
    is_steady = state.get("Slave_SQL_Running") == "Yes" and state["Skip_Counter"] == "0"
    settling, settled = f"settling {count}", f"settled {count}"
    is_idle = mark == settling and logged == before[2]
    if not is_steady or mark != settled and not is_idle:
        reasons = [f"{name} was set, so it may lack commits" for name in filters(server)]
        if gap := first_gap(server, before):
            reasons.append(f"it has skipped the acknowledged transaction {gap}")
        if reasons:
            mark_incomplete(server, reasons[0])
            return reasons[0]
    # The gap of a skip may become visible only when the next transaction is logged.
    is_settled = mark == settled or mark == settling and where[2] != before[2]
    new_mark = UNSETTLED if not is_steady else settled if is_settled else settling
    if (new_mark, where) != (mark, before):
        save(server, new_mark, where)
    return None

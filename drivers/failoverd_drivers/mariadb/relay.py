# SPDX-License-Identifier: Apache-2.0
"""What a replica has received, and so acknowledged, but not yet applied.

A replica that uses GTIDs deletes its relay logs when it starts with both of its threads stopped, as
after any restart. So the driver retains those logs, reads them itself, and has the server apply
them by file and offset. That needs neither master.info nor relay-log.info, which the server does
not sync.
"""

import time

import driver
from driver import Failure
from failoverd_drivers.mariadb import access, binlog, gtid, layout, retention, xa
from failoverd_drivers.mariadb.client import literal
from failoverd_drivers.waiting import Progress

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.mariadb.client import Connection
    from failoverd_drivers.mariadb.server import Server

# Seconds.
STEP, BLOCKED, STOPPING = 0.25, 0.5, 30


class Mismatch(Failure):
    """The copy differs from the primary by more than commits that were never acknowledged."""


def noted(server: "Server") -> str:
    return driver.read(server.file(layout.RECEIVED), "")


def note(server: "Server", known: str = "") -> None:
    """Records the last received GTIDs, which the server forgets when replication is reset."""
    last = {each.gtid[0]: each.gtid for each in binlog.transactions(retention.update(server))}
    if received := gtid.latest(gtid.join(list(last.values())), noted(server), known):
        driver.write(server.file(layout.RECEIVED), gtid.join(received))


class Applied:
    """The transactions that the server has now."""

    def __init__(self, server: "Server") -> None:
        found = server.sql.variables("gtid_slave_pos", "gtid_binlog_state")
        self.replicated, self.state = map(gtid.parse, found.values())
        self.latest = gtid.latest(*found.values())

    def has(self, wanted: gtid.Gtid) -> bool:
        return gtid.contains(self.state, wanted) or any(
            domain == wanted[0] and number >= wanted[2] for domain, _, number in self.replicated
        )

    def has_number_of(self, wanted: gtid.Gtid) -> bool:
        return any(each[0] == wanted[0] and each[2] >= wanted[2] for each in self.latest)


def has_lost_logs(server: "Server") -> bool:
    """Whether the server has deleted relay logs that it has yet to apply. They are retained."""
    if not retention.prune(server, lambda wanted: Applied(server).has(wanted)):
        return False
    if all(map(Applied(server).has, gtid.parse(noted(server)))):
        note(server)
    return True


def stop_receiving(server: "Server") -> dict[str, str]:
    """Stops the I/O thread, and returns the resulting replication status."""
    driver.remove(server.own(layout.FOLLOWING), is_durable=False)  # see serving.is_stopped_by_hand
    if (state := server.sql.row("SHOW SLAVE STATUS")).get("Slave_IO_Running", "No") == "No":
        return state
    server.sql.run("STOP SLAVE IO_THREAD", seconds=STOPPING)
    return server.sql.row("SHOW SLAVE STATUS")


def stop_waiting(server: "Server") -> None:
    """A replica must not wait for acknowledgements itself. But turning the wait off would report
    success to the clients of all waiting commits."""
    if server.waiting_commits():
        server.kill()
        raise Failure("a commit was waiting on a replica, so the server was killed")
    server.sql.run("SET GLOBAL rpl_semi_sync_master_enabled = 0")


def start_threads(server: "Server", statement: str, may_be_parallel: bool) -> None:
    """The SQL thread inherits tx_read_only, and init_slave turns that off. The threads of parallel
    replication do not run init_slave, so the setting has to be off while they are created.
    See tests/real/assumptions/mariadb-tx-read-only-stops-the-sql-thread.sh."""
    if server.sql.value("@@slave_parallel_threads") == "0":
        return server.sql.run(statement)
    mode = server.settings().get("slave_parallel_mode", "optimistic") if may_be_parallel else "none"
    server.sql.run(f"SET GLOBAL slave_parallel_mode = {literal(mode)}")
    try:
        server.sql.run("SET GLOBAL tx_read_only = 0", statement)
    finally:
        server.sql.run("SET GLOBAL tx_read_only = 1")


def next_batch(server: "Server", applied: Applied) -> list[binlog.Transaction]:
    """The retained transactions from the first that the server lacks. They end before any that was
    received a second time, after the relay logs had been deleted."""
    batch: list[binlog.Transaction] = []
    numbers: dict[int, int] = {}
    for each in binlog.transactions(retention.update(server)):
        domain, _, number = each.gtid
        if number <= numbers.get(domain, 0):
            break
        if batch or not applied.has(each.gtid):
            batch.append(each)
            numbers[domain] = number
    return batch


def resume(server: "Server", is_promotion: bool) -> list[gtid.Gtid]:
    """Starts the SQL thread at the first transaction that the server lacks. Returns the last GTIDs
    that it will apply."""
    server.sql.run("STOP SLAVE", seconds=STOPPING)
    applied = Applied(server)
    if not (batch := next_batch(server, applied)):
        raise Mismatch("its relay log has lost transactions that it had acknowledged")
    if applied.has_number_of(batch[0].gtid):
        if not is_promotion:
            raise Mismatch(layout.WRITTEN_TO)
        driver.write(server.file(layout.ALTERED), layout.WRITTEN_TO)
    stop_waiting(server)
    server.sql.run("RESET SLAVE ALL", seconds=STOPPING)
    links = retention.links(server)
    wanted = links[links.index(batch[0].first) : links.index(batch[-1].last) + 1]
    first = retention.restore(server, wanted)
    server.sql.run(
        f"SET GLOBAL gtid_strict_mode = {int(not server.has(layout.ALTERED))}",
        "CHANGE MASTER TO master_host = 'nobody.invalid', master_use_gtid = no,"
        f" relay_log_file = {literal(first)}, relay_log_pos = {batch[0].offset}",
    )
    start_threads(server, "START SLAVE SQL_THREAD", may_be_parallel=False)
    return list({each.gtid[0]: each.gtid for each in batch}.values())


def rows_changed(sql: "Connection") -> int:
    rows = sql.counters("Handler_")
    return sum(int(rows[name]) for name in ("write", "update", "delete"))


def work_done(sql: "Connection") -> tuple[object, ...]:
    """A value that changes while the server is applying, even within a large transaction. Rows that
    are read count only while the SQL thread searches for one, because clients read too."""
    is_searching = "::find_row" in sql.row("SHOW SLAVE STATUS").get("Slave_SQL_Running_State", "")
    if is_searching and sql.counters("Innodb_row_lock_current_waits")[""] == "0":
        return rows_changed(sql), sql.counters("Rows_read")
    return rows_changed(sql), sql.counters("Innodb_data_written")


def watch(sql: "Connection", action: str, target: list[gtid.Gtid]) -> Progress:
    """Reports how many of the transactions up to `target` a replica has applied from now on."""

    def left() -> int:
        applied = ",".join(sql.variables("gtid_slave_pos", "gtid_binlog_pos").values())
        return gtid.position(applied, gtid.join(target)) - gtid.position(applied)

    total, before = left(), rows_changed(sql)
    return Progress(
        lambda: work_done(sql),
        lambda: (
            f"{action}: {total - left()} of {total} transactions, "
            f"{rows_changed(sql) - before} rows changed"
        ),
    )


def await_applied(server: "Server", target: list[gtid.Gtid], is_promotion: bool) -> None:
    """Returns early if an operator stops the SQL thread or deletes its logs. A promotion does not
    wait for readers, whose locks may hold the SQL thread up forever."""
    progress, began_at = watch(server.sql, "applying the relay log", target), time.monotonic()
    while True:
        state = server.sql.row("SHOW SLAVE STATUS")
        applied = Applied(server)
        if not (missing := [each for each in target if not applied.has(each)]):
            return
        if state.get("Slave_SQL_Running") != "Yes":
            if state.get("Last_SQL_Errno") in layout.DIFFERENT_DATA:
                raise Mismatch(f"it cannot apply a transaction: {state['Last_SQL_Error']}")
            if state.get("Last_SQL_Error"):
                raise Failure(f"the SQL thread has stopped: {state['Last_SQL_Error']}")
            return
        if server.sql.value(f"MASTER_GTID_WAIT('{gtid.join(missing)}', {STEP})") == "0":
            return
        if state["Slave_IO_Running"] != "No":
            return
        progress.stalled_for()
        if is_promotion and time.monotonic() > began_at + BLOCKED:
            access.end_clients(server)


def mark_incomplete(server: "Server", reason: str) -> None:
    """From now on the copy reports the position 0, so the daemon does not promote it unless an
    operator accepts the loss, and replaces it as soon as there is a primary."""
    for name in (layout.INCOMPLETE, layout.ALTERED, layout.DIVERGED):
        driver.write(server.file(name), reason)
    server.sql.run("STOP SLAVE IO_THREAD")  # it must acknowledge no further commits


def recover_xa(server: "Server") -> None:
    """A replica has acknowledged an XA PREPARE that it loses in a crash. A primary has not, but its
    replica may have that transaction."""
    if xid := xa.recover(server):
        reason = f"it has lost the prepared XA transaction {xid} in a crash"
        if driver.read(server.own(layout.WRITER)):
            driver.write(server.file(layout.ALTERED), reason)
        else:
            mark_incomplete(server, reason)
    driver.remove(server.own(layout.UNRECOVERED))


def discard(server: "Server") -> None:
    """Stops replication, and deletes the relay logs even if they are not fully applied."""
    if server.sql.row("SHOW SLAVE STATUS") or noted(server):
        server.sql.run("STOP SLAVE", "RESET SLAVE ALL", seconds=STOPPING)
    retention.clear(server)
    for path in (server.file(layout.RECEIVED), server.own(layout.FOLLOWING)):
        driver.remove(path)


def apply_rest(server: "Server", is_promotion: bool = False) -> None:
    """Stops replication. The relay logs are deleted only after they are fully applied."""
    recover_xa(server)
    target: list[gtid.Gtid] = []
    while True:
        state = stop_receiving(server)
        received = state.get("Gtid_IO_Pos", "") if state.get("Using_Gtid") != "No" else ""
        is_applying = not has_lost_logs(server) and state.get("Slave_SQL_Running") == "Yes"
        # After a batch, the SQL thread still runs, but has no further logs.
        if is_applying := is_applying and state["Using_Gtid"] != "No":
            target = gtid.latest(received, noted(server), gtid.join(target))
        else:
            note(server, ",".join([received, gtid.join(target)]))
            target = gtid.parse(noted(server))
        if all(map(Applied(server).has, target)):
            return discard(server)
        goal = gtid.parse(received) if is_applying else []
        if all(map(Applied(server).has, goal)):
            goal = resume(server, is_promotion)
        await_applied(server, goal, is_promotion)

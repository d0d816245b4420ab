# SPDX-License-Identifier: Apache-2.0
"""The verbs `start` and `follow`."""

import os

import driver
from driver import Failure
from failoverd_drivers.mariadb import access, donor, errant, gtid, layout, preflight, relay, tls
from failoverd_drivers.mariadb.client import Connection, literal
from failoverd_drivers.mariadb.server import ANSWER, Server, until
from failoverd_drivers.mariadb.serving import is_promoted

#: Seconds that `start` waits. If crash recovery takes longer, `status` reports when it is done.
START = 10
#: With these, a recovery from a crash undoes the transactions that were not committed in InnoDB.
REWIND = {"init_rpl_role": "SLAVE", "rpl_semi_sync_slave_enabled": "1"}
#: The primary cannot send what follows the position of the replica.
NOT_IN_BINLOG = "1236"


def last_binlog(server: Server) -> "str | None":
    """The path of the last binary log, if the server was the primary when it exited."""
    index = server.may_be_writable() and driver.read(server.own(layout.BINLOG_INDEX))
    names = driver.read(os.path.join(server.data, index), "").splitlines() if index else []
    paths = [os.path.join(server.data, name) for name in names[-1:]]
    return next(filter(os.path.exists, paths), None)


def rewind(server: Server, binlog: str) -> bool:
    """Starts the server with a recovery that undoes unacknowledged commits. The recovery may also
    undo the last acknowledged commits, which the primary then sends again."""
    import shutil

    try:
        shutil.copyfile(binlog, server.own(layout.REWOUND))
        driver.sync(server.own(layout.REWOUND))
        server.start(REWIND, START)
    except (Failure, OSError) as failure:  # the recovery cannot undo a schema change
        driver.say(f"cannot rewind: {failure}")
        server.kill()
        return False
    return True


def start_server(server: Server) -> None:
    if server.own_pid() and not server.may_be_writable():
        if not server.is_open():
            return
        if server.sql.value("@@read_only") not in ("0", "OFF"):
            relay.stop_receiving(server)
            return
    if not server.is_whole():
        raise Failure("there is no data")
    preflight.check_settings(server)
    server.note_stranger()
    server.kill()
    relay.note(server)
    if binlog := last_binlog(server):
        driver.sync(binlog)  # recovery commits all of the log, and a power cut may follow
    if not (binlog and driver.may_rewind() and rewind(server, binlog)):
        server.start(seconds=START)


def start(server: Server) -> None:
    start_server(server)
    donor.launch(server)


def following(node: str) -> str:
    """The content of the file FOLLOWING for a connection to this primary."""
    return f"{node} {access.digest()}"


def is_receiving(state: dict[str, str]) -> bool:
    """The primary names its file only after it has accepted the position of the replica."""
    return state.get("Slave_IO_Running") == "Yes" and bool(state["Master_Log_File"])


def doubtful_xa(server: Server) -> "str | None":
    """An old primary may have prepared a transaction without logging it, or have undone the
    entry in its log."""
    if driver.read(server.own(layout.WRITER)) and server.sql.rows("XA RECOVER"):
        return "it has crashed with a prepared XA transaction, which the primary may lack"
    return None


def obstacle(server: Server, primary: Connection) -> "str | None":
    """Why the copy cannot follow. A server that is not yet promoted may have more to apply."""
    if not until(lambda: is_promoted(primary), ANSWER):
        raise Failure(f"{primary.who} is not the primary yet")
    theirs = gtid.parse(primary.value("@@gtid_binlog_state"))
    applied = relay.Applied(server)
    extra = [each for each in applied.latest + applied.state if not gtid.contains(theirs, each)]
    if not extra:
        return driver.read(server.file(layout.ALTERED)) or doubtful_xa(server)
    reason = f"it has the transaction {gtid.join(extra[:1])}, which the primary lacks"
    if any(str(each[1]) != driver.read(server.own(layout.WRITER)) for each in extra):
        raise relay.Mismatch(reason)  # not a waiting commit, so the data must be kept
    return reason


def receive(server: Server, node: str, address: str) -> "str | None":
    """Starts the replication, and returns the reason if the primary refuses the position."""
    verified = driver.wants_tls()
    relay.stop_waiting(server)
    server.sql.run(
        "SET GLOBAL rpl_semi_sync_slave_enabled = 1, GLOBAL gtid_strict_mode = 1,"
        " GLOBAL tx_read_only = 1, GLOBAL event_scheduler = OFF, "
        + layout.assignments(layout.DURABLE),
        f"SET GLOBAL gtid_slave_pos = '{gtid.join(relay.Applied(server).latest)}'",
        f"""CHANGE MASTER TO master_host = {literal(address)}, master_port = {server.extra_port()},
            master_user = '{access.USER}', master_password = '{access.password()}',
            master_use_gtid = slave_pos, master_connect_retry = 1, master_heartbeat_period = 1,
            ignore_server_ids = (), do_domain_ids = (), ignore_domain_ids = (),
            master_delay = 0, master_ssl = {verified:d},
            master_ssl_verify_server_cert = {verified:d},
            master_ssl_ca = {literal(tls.authority(server) if verified else "")}""",
    )
    relay.start_threads(server, "START SLAVE", may_be_parallel=True)
    driver.write(server.own(layout.FOLLOWING), following(node))
    state: dict[str, str] = {}

    def is_decided() -> bool:
        state.update(server.sql.row("SHOW SLAVE STATUS"))
        return is_receiving(state) or state["Last_IO_Errno"] != "0"

    until(is_decided, ANSWER)
    is_refused = state["Last_IO_Errno"] == NOT_IN_BINLOG
    return "the primary no longer has the binary logs that it needs" if is_refused else None


def follow(server: Server) -> None:
    from failoverd_drivers.mariadb import status

    if server.may_be_writable():
        raise Failure("the server is the primary")
    if not (node := driver.variable("PRIMARY")):
        relay.stop_receiving(server)
        return
    access.admit(server)
    facts = status.of_replica(server)
    if facts.get("follows") == node and facts["state"] == "replica":
        return
    primary = access.peer(server, node, ANSWER)
    try:
        relay.stop_receiving(server)
        if is_promoted(primary):  # before, it may have more to apply
            errant.forget_harmless(server, gtid.parse(primary.value("@@gtid_binlog_state")))
        relay.apply_rest(server)
        reason = obstacle(server, primary) or receive(server, node, primary.link.host)
    except relay.Mismatch as failure:
        driver.write(server.file(layout.ALTERED), reason := str(failure))
    if reason:
        driver.write(server.file(layout.DIVERGED), reason)
    else:
        driver.remove(server.file(layout.DIVERGED))
        driver.remove(server.own(layout.WRITER))

# SPDX-License-Identifier: Apache-2.0
"""The verb `status`. It runs no statement that could queue behind a commit that waits."""

import aside
import driver
import health
import unit
from driver import Failure
from failoverd_drivers.mariadb import layout, preflight, serving, tables

TYPE_CHECKING = False
if TYPE_CHECKING:
    from driver import Facts
    from failoverd_drivers.mariadb.server import Server

CLIENTS = "Rpl_semi_sync_master_clients"
AWAITS_ACK = "Waiting for semi-sync ACK from slave"
STOPPED_BY_HAND = "its replication was stopped by hand: run START SLAVE"
# Seconds.
PEER_ANSWER, APPLY_LAG = 1, 10
#: Relay logs of this size are a backlog, however recent they are.
BACKLOG_BYTES = 128 << 20
SAFE = {**layout.SEMI_SYNC, **layout.DURABLE}
VARIABLES = ("read_only", "tx_read_only", "server_id", "gtid_binlog_pos", "gtid_slave_pos", *SAFE)


def unsafe(variables: dict[str, str], wanted: dict[str, str]) -> "str | None":
    """A warning about the first of these settings that was changed in the running server."""
    changed = (name for name in wanted if variables[name].replace("ON", "1") != wanted[name])
    return next((f"{name} was changed, which can lose commits" for name in changed), None)


def confirmed(server: "Server", node: str) -> "int | None":
    """The position that the node has on disk, if it is now replicating from this server."""
    from failoverd_drivers.mariadb import access, gtid

    try:
        replica = access.peer(server, node, PEER_ANSWER)
        state, history = replica.row("SHOW SLAVE STATUS"), replica.value("@@gtid_binlog_state")
    except Failure:
        return None
    if state.get("Slave_IO_Running") != "Yes" or not state["Master_Log_File"]:
        return None
    # After RESET MASTER or DELETE_DOMAIN_ID, its numbers stand for other transactions than ours.
    own = server.sql.variables("server_id", "gtid_binlog_state")
    is_ours = state["Master_Server_Id"] == own["server_id"] and gtid.includes(
        own["gtid_binlog_state"], history, state["Gtid_IO_Pos"]
    )
    return gtid.position(state["Gtid_IO_Pos"]) if is_ours else None


def has_stuck_commits(server: "Server") -> bool:
    return bool(
        server.sql.query(f"""SELECT 1 FROM information_schema.processlist
            WHERE state = '{AWAITS_ACK}' AND time_ms > 1000""")
    )


def release(server: "Server", end: tuple[str, int]) -> None:
    """A replica that has reconnected does not acknowledge what it already had."""
    from failoverd_drivers.mariadb import commits

    try:
        commits.acknowledge(server, *end)
    except Failure as failure:  # a primary without a status would lose its role
        driver.say(f"cannot release the commits that the replica has: {failure}")


def forget_foreign_domains(server: "Server") -> None:
    """A dump that was made with --gtid sets gtid_slave_pos to the position of another server. No
    binary log has those transactions, so the replica could never catch up with them."""
    from failoverd_drivers.mariadb import access

    try:
        if access.has_credentials(server):
            server.sql.run("SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos")
    except Failure:  # a commit or a lock has interfered, and the next status tries again
        pass


def of_primary(server: "Server") -> "Facts":
    """The order matters: the end of the log first, then the own position, then the replica's."""
    from failoverd_drivers.mariadb import access, commits, events, gtid

    counters = server.sql.counters("Rpl_semi_sync_master_")
    is_stuck = counters["wait_sessions"] != "0" and has_stuck_commits(server)
    end = commits.end_of_binlog(server) if is_stuck else None
    variables = server.sql.variables(*VARIABLES)
    logged, replicated = variables["gtid_binlog_pos"], variables["gtid_slave_pos"]
    position = gtid.position(logged, own_domains := gtid.within(replicated, logged))
    if gtid.parse(own_domains) != gtid.parse(replicated) and not is_stuck:
        forget_foreign_domains(server)
    awaited, problem = driver.read(server.own(layout.WAITING), ""), unsafe(variables, SAFE)
    if not server.may_be_writable():
        problem = "it was made writable by hand"
    elif bool(awaited) != (counters["status"] == "ON"):
        problem = problem or "rpl_semi_sync_master_enabled was changed, which can lose commits"
    facts: Facts = {
        "state": "primary",
        "position": position,
        "waits-for": driver.variable("NODE") if problem else awaited,
    }
    node, clients = access.other_node(), int(counters["clients"])
    received = confirmed(server, node) if node and clients and driver.variable("SECRET") else None
    if received is not None:
        # The server counts a transaction before it is on the disk, but sends it only afterwards.
        facts.update({f"replica.{node}": received, "durable": min(received, position)})
        if end and received >= position:
            release(server, end)
    facts["detail"] = problem or events.warning(server)
    return health.with_causes(facts, serving.closed_by_hand(variables))


def followed(server: "Server", state: dict[str, str]) -> "str | None":
    """The node that the replica follows, or None if `follow` has to set up the connection again."""
    from failoverd_drivers.mariadb import access

    node, _, digest = driver.read(server.own(layout.FOLLOWING), "").partition(" ")
    addresses, receiver = driver.nodes().get(node, []), state.get("Slave_IO_Running", "No")
    if state.get("Master_Host") not in addresses or state["Using_Gtid"] == "No":
        return None
    if receiver == "No":
        return node if serving.is_stopped_by_hand(state) else None
    if access.has_credentials(server) and digest != access.digest():
        return None
    if receiver != "Yes":
        return node if len(addresses) == 1 else None  # another address may work
    is_acknowledging = server.sql.counters("Rpl_semi_sync_slave_status")[""] == "ON"
    return node if is_acknowledging else None


def hindrance(state: dict[str, str], unapplied: int) -> "str | None":
    """A warning about a replica that follows the primary, if any applies."""
    if state["Slave_IO_Running"] != "Yes":
        return state["Last_IO_Error"].rpartition("message: ")[2] or None
    if state["Slave_SQL_Running"] != "Yes":
        return "its SQL thread is stopped, which delays a takeover: run START SLAVE"
    seconds, size = int(state["Seconds_Behind_Master"] or 0), int(state["Relay_Log_Space"])
    if unapplied > 0 and (seconds > APPLY_LAG or size > BACKLOG_BYTES):
        return (
            f"it has {unapplied} transaction{'s' * (unapplied > 1)} to apply, which delays a "
            f"takeover: {size >> 20} MB, {seconds} s late"
        )
    return None


def of_replica(server: "Server") -> "Facts":
    from failoverd_drivers.mariadb import gtid, relay

    variables, state = server.sql.variables(*VARIABLES), server.sql.row("SHOW SLAVE STATUS")
    logged, replicated = variables["gtid_binlog_pos"], variables["gtid_slave_pos"]
    if reason := driver.read(server.file(layout.INCOMPLETE)):
        return {"state": "diverged", "position": 0, "detail": reason}
    has_lost_logs = relay.has_lost_logs(server)
    received = state.get("Gtid_IO_Pos", "") if state.get("Using_Gtid") != "No" else ""
    facts: Facts = {
        "state": "replica",
        "position": gtid.position(logged, replicated, received, relay.noted(server)),
        "durable": gtid.position(replicated, "" if state else logged),
    }
    own = [each for each in gtid.parse(logged) if each[1] == int(variables["server_id"])]
    if reason := driver.read(server.file(layout.DIVERGED)):
        return {**facts, "state": "diverged", "detail": reason}
    if has_lost_logs or not (node := followed(server, state)):
        return {**facts, "detail": state.get("Last_IO_Error") or None}
    if not set(own) <= set(gtid.parse(replicated)) or state["Last_SQL_Errno"] != "0":
        # `follow` tries again, and decides whether the copy has diverged.
        return {**facts, "detail": state["Last_SQL_Error"] or layout.WRITTEN_TO}
    if problem := unsafe(variables, {**layout.DURABLE, "tx_read_only": "1"}):
        return {**facts, "detail": problem}
    if serving.is_stopped_by_hand(state):
        return health.with_causes({**facts, "follows": node}, STOPPED_BY_HAND)
    unapplied = gtid.position(replicated, received) - gtid.position(replicated)
    return {**facts, "follows": node, "detail": hindrance(state, unapplied)}


def keep_up(server: "Server", facts: "Facts") -> "Facts":
    """Applies a new secret, which no other verb does. Returns status keys for any problem."""
    from failoverd_drivers.mariadb import access, donor, events, listening

    if not access.has_credentials(server):
        return {}
    try:
        listening.renew(server)
        access.keep_up(server)
        if facts["state"] == "primary":
            donor.keep_up(server)
        if facts.get("follows") and not facts.get("detail"):
            events.keep_up(server, str(facts["follows"]))
    except (Failure, OSError) as error:
        return {"detail": f"the other node may be unable to connect: {error}"}
    if not driver.wants_tls():
        return {"detail": driver.TLS_IS_OFF}
    return {"detail": unit.warning(server.own_pid(), "failoverd-mariadb(7)")}


def warnings(server: "Server", facts: "Facts") -> "Facts":
    from failoverd_drivers.mariadb import access, upkeep

    if not access.has_credentials(server):
        return {}
    follows = "" if facts.get("detail") else str(facts.get("follows", ""))
    found = upkeep.findings(server, facts["state"] == "primary", follows)
    return {"detail": "; ".join(found), "ready": None if upkeep.is_ready() else "no"}


def of_running(server: "Server", pid: int) -> "Facts":
    process = serving.admission.inspect(pid)
    if not server.is_open():
        if server.may_be_writable():
            raise Failure("the server does not answer on its socket")
        from failoverd_drivers.mariadb import recovery

        return {"state": "starting", "progress": recovery.describe(pid)}
    facts = of_primary(server) if serving.is_primary(server) else of_replica(server)
    kept_up, found = keep_up(server, facts), warnings(server, facts)
    details = [each.get("detail") for each in (facts, kept_up, found)]
    facts = {
        **facts,
        "ready": facts.get("ready") or found.get("ready"),
        "process": server.own_pid(),
        "resident": "yes",
        "detail": "; ".join(map(str, filter(None, details))) or None,
    }
    return health.with_causes(facts, serving.refusal(server, process))


def of_copy(server: "Server") -> "Facts":
    if pid := server.own_pid():
        return of_running(server, pid) if server.data_id() else {"state": "starting"}
    if server.pid():
        if not server.data_id():
            return {"state": "primary"}
        server.note_stranger()
        return {"state": "primary", "detail": layout.STARTED_BY_HAND}
    if not server.is_whole():
        return {"state": "empty"}
    return {"state": "stopped", "rewinds-at-start": "yes" if server.may_be_writable() else None}


def status(server: "Server") -> "Facts":
    facts = of_copy(server)
    try:
        preflight.check_settings(server)
    except Failure as failure:
        facts.update({"ready": "no", "detail": failure})
        if not server.data_id():
            facts["state"] = "broken"  # so that the daemon neither seeds nor replaces it
    return {
        **facts,
        "id": server.data_id() if facts["state"] != "empty" else None,
        "user-data": None if server.own_pid() else driver.user_data(tables.has_any(server)),
        "unit": "transactions",
        "max-nodes": preflight.MAX_NODES,
        **aside.status(server.own()),
    }

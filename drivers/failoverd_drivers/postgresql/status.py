# SPDX-License-Identifier: Apache-2.0
"""The verb `status`."""

import os

import aside
import driver
import health
from driver import Failure
from failoverd_drivers.postgresql import (
    access,
    contents,
    layout,
    logical,
    mistakes,
    serving,
    shim,
    slots,
    timelines,
    tls,
    wal,
)
from failoverd_drivers.postgresql.layout import IS_STREAMING
from failoverd_drivers.postgresql.server import (
    IN_ARCHIVE_RECOVERY,
    IN_CRASH_RECOVERY,
    signal,
    until,
)

TYPE_CHECKING = False
if TYPE_CHECKING:
    from driver import Facts
    from failoverd_drivers.postgresql.server import Server

#: An SQL condition: the startup process has found no more WAL, and waits before it checks again.
IS_IDLE = """EXISTS (SELECT FROM pg_stat_get_activity(NULL)
                     WHERE wait_event = 'RecoveryRetrieveRetryInterval')"""
#: An SQL condition: all local WAL is replayed. A receiver is started only at its end.
HAS_REPLAYED = f"(pg_last_wal_receive_lsn() IS NOT NULL OR {IS_IDLE})"
REPLAYED = "pg_last_wal_replay_lsn() - '0/0'"
RECEIVED = "greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0'"
#: Lists each WAL sender's user, its slot if it streams under that name, and its confirmed position.
SENDERS = """
    SELECT pg_get_userbyid(usesysid), slot_name, %s - '0/0'
    FROM pg_stat_get_wal_senders() w CROSS JOIN pg_stat_get_activity(w.pid)
        LEFT JOIN pg_get_replication_slots()
        ON w.pid = active_pid AND application_name = slot_name AND w.state = 'streaming'"""
#: This query has a row once the replica has replayed its own WAL, and reads the positions after
#: that.
REPLICA = f"""
    SELECT {RECEIVED}, {REPLAYED}, {IS_STREAMING}, pg_is_wal_replay_paused(),
        current_setting('primary_conninfo'), current_setting('primary_slot_name'),
        {serving.SILENT_SINCE}
    WHERE {HAS_REPLAYED}"""
FOREIGN = "it has replayed a timeline that failoverd did not make"
STUCK = 0.5  # seconds
#: An idle startup process wakes once a second to look for WAL. It counts as busy only if it stays
#: awake for this many seconds, because on a busy host it also has to wait for a processor.
AWAKE = 0.1
#: More than the catalog cache files take, which the first connection after a start writes.
INIT_FILE_BYTES = 1 << 20


def standby_names(nodes: list[str], tag: str) -> str:
    """Returns the synchronous_standby_names that waits for all `nodes`. PostgreSQL believes any
    receiver that gives a listed name, so a node uses its slot's name, which nothing else has."""
    quoted = ", ".join(f'"{slots.stem(node)}{tag}"' for node in nodes)
    return f"FIRST {len(nodes)} ({quoted})" if nodes else ""


def followed(conninfo: str, slot: str) -> "str | None":
    if f" application_name={slot} " not in conninfo:
        return None
    hosts = set(conninfo.partition(" ")[0].removeprefix("host=").split(","))
    return next((node for node, own in driver.nodes().items() if set(own) == hosts), None)


def unsafe_setting(server: "Server") -> "str | None":
    """Returns a problem if fsync or synchronous_commit is unsafe. ALTER SYSTEM can override them
    only in a server that the driver did not start."""
    if server.was_started_by_driver():
        return None
    return server.sql.value("""
        SELECT name || ' = ' || setting || ' is not safe' FROM pg_settings
        WHERE name IN ('fsync', 'synchronous_commit') AND source = 'configuration file'
            AND setting NOT IN ('on', 'remote_apply')""")


def blocked_settings(server: "Server") -> "Facts":
    """Returns status keys that make the copy unready if a mistake blocks reloads, on which
    `promote`, `follow` and `wait-for` all depend."""
    detail = server.cache.get(mistakes.describe)
    return {"ready": "no", "detail": detail} if detail and server.has_id else {}


def is_managed(server: "Server") -> bool:
    """Returns whether the driver is in charge of the replicas' access to this server."""
    return bool(server.has_id and driver.variable("SECRET") and driver.nodes())


def renew_access(server: "Server") -> "str | None":
    """Updates a primary's access rules, and returns any problem. The status must do this, since no
    verb tells a primary of a new node or secret, or completes a promotion that was killed."""
    if not is_managed(server) or not (server.has(layout.SIGNAL) or server.is_promoting()):
        return None
    try:
        if server.is_promoting() or not server.has_password():
            from failoverd_drivers.postgresql import primary

            primary.admit_replicas(server)
        else:
            server.cache.get(access.admit_nodes)
    except (Failure, OSError) as error:
        return f"replicas may be unable to connect: {error}"
    return None


def renew_access_of_replica(server: "Server") -> "Facts":
    """Restricts access to a replica, which can serve its data too. Returns the status keys that
    describe a failure."""
    try:
        if is_managed(server):
            access.restrict_running_replica(server)
    except OSError as error:
        return {"ready": "no", "detail": f"it may accept an earlier secret: {error}"}
    return {}


def end_impostors(server: "Server") -> "str | None":
    """Disconnects a receiver that has copied the name of a node, and returns the problem. It may
    have acknowledged commits in place of that node, which therefore has to catch up again."""
    if not server.sql.query(f"""
            SELECT pg_terminate_backend(pid) FROM pg_stat_replication
            WHERE sync_priority > 0 AND usename <> '{layout.ROLE}'"""):
        return None
    driver.remove(server.beside(layout.WAITING))
    return "another receiver has used a name in synchronous_standby_names"


def awaited(server: "Server", names: str, tag: str) -> "tuple[list[str], str | None]":
    """Returns the nodes for which commits are known to wait, and any problem. If commits may wait
    for other nodes, the list is this node alone: the daemon never wants that, so it runs
    `wait-for`."""
    known = {slots.stem(node) + tag: node for node in driver.nodes()}
    nodes = [known[name] for name in names.split('"')[1::2] if name in known]
    if not server.has_id:
        return [], None
    filed = layout.read_settings(server.file("postgresql.auto.conf"))
    problem: "str | None"
    if not server.has(layout.SIGNAL):
        problem = "it was made writable by hand"
    elif (
        names != standby_names(nodes, tag)
        or names != filed.get("synchronous_standby_names")
        or bool(nodes) != os.path.exists(server.beside(layout.WAITING))
    ):
        problem = "synchronous_standby_names is not what failoverd has put in force"
    elif not logical.holds_consumers_back(server, filed, names.split('"')[1::2]):
        problem = "synchronized_standby_slots is not what failoverd has put in force"
    else:
        problem = unsafe_setting(server)
    return [driver.variable("NODE")] if problem else nodes, problem


def confirmed_column(server: "Server", has_whole_records: bool) -> str:
    """Returns the column that shows what a replica has confirmed. With remote_apply, a replica
    whose replay delays commits must count as lagging. But no replica can replay half a record,
    which an idle primary may leave for many seconds."""
    if "=remote_apply" not in driver.read(server.file("postmaster.opts"), ""):
        return "flush_lsn"
    waiting = "SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep'"
    return "replay_lsn" if has_whole_records or server.sql.query(waiting) else "flush_lsn"


def of_primary(server: "Server") -> "Facts":
    detail = renew_access(server)
    names, position, page, writer = server.sql.row(f"""
        SELECT current_setting('synchronous_standby_names'), pg_current_wal_flush_lsn() - '0/0',
            current_setting('wal_block_size'), {serving.OLDEST_WRITER}""")
    tag = timelines.current_tag(server) if server.has_id else ""
    nodes, problem = awaited(server, names, tag)
    ends_within_page = int(position) % int(page) != 0
    senders = server.sql.query(SENDERS % confirmed_column(server, ends_within_page))
    if nodes and not problem and any(user != layout.ROLE for user, _, _ in senders):
        if problem := end_impostors(server):
            nodes = [driver.variable("NODE")]
    facts = {
        "state": "primary",
        "position": position,
        "waits-for": ",".join(nodes),
        # At the end of a page, the flushed WAL may end within a record.
        "durable": position if ends_within_page else None,
    }
    known = {slots.stem(node) + tag: node for node in driver.nodes()}
    for user, slot, flushed in senders:
        if user == layout.ROLE and slot in known and flushed:
            facts["replica." + known[slot]] = flushed
    lagging = [
        (slot, end) for user, slot, end in senders if user == layout.ROLE and end != position
    ]
    facts = {**facts, "ready": detail and "no", "detail": problem or detail}
    cause = server.serving.of_primary(position, writer, *lagging)
    return {**facts, **blocked_settings(server), "cause": cause}


def why_not_streaming(server: "Server", node: str, slot: str, position: int) -> "Facts":
    """Asks the primary why this replica is not streaming, and returns status keys. A status without
    `follows` makes the daemon run `follow` again."""
    from failoverd_drivers.postgresql.upstream import Primary

    try:
        primary = Primary(server, node)
        if primary.slot != slot:
            return {"follows": None, "detail": f"{node} was promoted again"}
        if reason := primary.obstacle(position):
            return {"state": "diverged", "detail": reason}
        if primary.slot_state() in (None, "lost"):
            return {"follows": None, "detail": f"its slot on {node} is lost"}
    except Failure as failure:
        return {"detail": failure}
    return {"detail": f"it does not receive from {node} yet; see {server.log()}"}


def no_space_message(path: str, needed: int) -> "str | None":
    """Returns an error text if the file system of `path` has fewer than `needed` bytes free."""
    space = os.statvfs(path)
    return f"{path}: No space left on device" if space.f_bavail * space.f_frsize < needed else None


def why_diverged(server: "Server") -> "str | None":
    if server.has(layout.BY_HAND):
        return "it was made writable by hand"
    is_unfinished = os.path.exists(server.beside(layout.REBUILDING))
    return driver.read(server.file(layout.DIVERGED)) or (
        "its rebuild was cut short" if is_unfinished else None
    )


def of_stuck_replica(server: "Server") -> "Facts":
    """Returns the status of a replica that accepts no queries. Such a replica can still receive
    WAL, acknowledge it and be promoted."""
    settings, position = server.settings(), wal.end_of_replay(server)
    slot = settings.get("primary_slot_name", "")
    node = followed(settings.get("primary_conninfo", ""), slot)
    if reason := why_diverged(server):
        return {"state": "diverged", "position": position, "detail": reason}
    return {
        "state": "replica",
        "position": position,
        "follows": node,
        **(why_not_streaming(server, node, slot, position) if node else {}),
        "detail": "it accepts no queries until it has more WAL",
    }


def starting(server: "Server") -> "Facts":
    return {"state": "starting", "progress": server.replay_mark() or None}


def of_replica(server: "Server") -> "Facts":
    if server.is_promoting():
        raise Failure("the server may be about to become the primary")
    if not (rows := until(lambda: server.sql.query(REPLICA), AWAKE)):
        return starting(server)
    position, replayed, is_streaming, is_paused, conninfo, slot, silent_since = rows[0]
    node = followed(conninfo, slot)
    facts = {
        "state": "replica",
        "position": position,
        "durable": replayed,
        "follows": node,
        "pending-restart": "yes" if server.raised_limits() else None,
        **renew_access_of_replica(server),
        "cause": server.serving.of_replica(replayed != position and replayed, silent_since),
    }
    if reason := why_diverged(server):
        return {**facts, "state": "diverged", "detail": reason}
    if reason := unsafe_setting(server):
        return {**facts, "follows": None, "detail": reason}
    if is_paused == "t" and server.has_paused_itself():
        return {**facts, "follows": None, "detail": "its replay is paused"}
    if is_paused == "t":
        facts["cause"] = "its replay was paused by hand: run SELECT pg_wal_replay_resume()"
    if node and is_streaming != "t":
        return {
            **facts,
            **why_not_streaming(server, node, slot, int(position)),
            **blocked_settings(server),
        }
    return {**facts, **blocked_settings(server)}


def has_restarted_itself(server: "Server") -> bool:
    """Returns whether a promoted server has restarted as a replica; call it only if the server is
    not open as a primary. After the crash of a backend the postmaster starts all processes again,
    and they find standby.signal."""
    is_same = driver.read(server.beside(layout.PROMOTED)) == server.identity()
    return is_same and server.is_ready() and bool(server.postmaster())


def is_recovering(server: "Server") -> bool:
    """Returns whether a server that cannot be queried is sure to accept no writes."""
    return (
        server.has(layout.SIGNAL)
        and not server.is_promoting()
        and (
            server.lock_file()[7] == "starting"
            or has_restarted_itself(server)
            or server.control()[1] in (IN_CRASH_RECOVERY, IN_ARCHIVE_RECOVERY)
        )
    )


def is_stuck(server: "Server") -> bool:
    """Returns whether the server has replayed all its WAL and still accepts no connections, as
    while a transaction with very many subtransactions is open in that WAL."""

    def is_idle() -> bool:
        return "poll" in server.of_process("startup", "wchan")

    return not until(lambda: not until(is_idle, AWAKE) or server.is_open(), STUCK)


def provide_tls(server: "Server") -> None:
    if tls.may_need_change(server) and tls.provide(server):
        server.signal(signal.SIGHUP)


def renew_sockets(server: "Server") -> "str | None":
    """Adapts to a change of the addresses or of `ssl`. Returns a warning, or None."""
    if not is_managed(server):
        return None
    try:
        server.cache.get(shim.renew_addresses)
        server.cache.get(provide_tls)
    except (Failure, OSError) as error:
        return f"replicas may be unable to connect: {error}"
    return None if driver.wants_tls() else driver.TLS_IS_OFF


def upkeep_findings(server: "Server", facts: "Facts") -> "Facts":
    is_after_verb = driver.current_verb() != "status"
    is_settled = server.has(layout.SIGNAL) and not server.is_promoting()
    if facts["state"] not in ("primary", "replica") or not is_settled or not is_managed(server):
        return {}
    if is_after_verb and not driver.IS_RESIDENT:
        return {}
    from failoverd_drivers.postgresql.upkeep import Upkeep

    server.upkeep = server.upkeep or Upkeep(server)
    return server.upkeep.findings(facts, is_after_verb)


def of_running(server: "Server", pid: int) -> "Facts":
    from failoverd_drivers.postgresql.client import NotOpen

    process = server.serving.admission.inspect(pid)
    try:
        is_replica, loaded_at, *files = server.sql.row("""
            SELECT pg_is_in_recovery(), pg_conf_load_time(),
                current_setting('hba_file'), current_setting('ident_file')""")
    except NotOpen:
        if not is_recovering(server):
            raise
        return of_stuck_replica(server) if is_stuck(server) else starting(server)
    except Failure as failure:
        # Name a full disk as the cause: PostgreSQL 15 says only "could not write init file".
        # See tests/real/assumptions/postgresql-hides-a-full-disk-from-new-connections.sh.
        if cause := no_space_message(server.data, INIT_FILE_BYTES):
            raise Failure(f"{cause}; {failure}") from None
        raise
    server.cache.validate(loaded_at, *files, server.file(tls.CERTIFICATE))
    refusal = server.serving.refusal(process)
    facts = of_replica(server) if is_replica == "t" else of_primary(server)
    warning = renew_sockets(server)
    found = upkeep_findings(server, facts)
    details = [facts.get("detail") or warning, found.get("detail")]
    hindrance = facts.pop("cause", None)
    facts = {
        **facts,
        "ready": facts.get("ready") or found.get("ready"),
        "archiving-fails": found.get("archiving-fails"),
        "detail": "; ".join(str(each).strip() for each in details if each) or None,
    }
    return health.with_causes(facts, refusal, hindrance)


def of_stopped(server: "Server") -> "Facts":
    if server.processes() and not is_recovering(server):
        raise Failure(f"processes of a server still run in {server.data}, without its postmaster")
    if position := server.is_whole() and server.stopped_primary_position():
        backlog = len(server.unarchived())
        detail = f"{backlog} WAL files are not archived yet" if backlog else None
        return {"state": "stopped-primary", "position": position, "detail": detail}
    is_restored = server.is_whole() and server.is_being_restored()
    detail = "it is a restored backup" if is_restored else server.open_door()
    return {"state": "stopped", "detail": detail}


def within_own_history(server: "Server", facts: "Facts") -> "Facts":
    """Corrects the status of a copy on a foreign timeline, whose positions cannot be compared with
    those of other copies."""
    fork = timelines.foreign_from(server) if "position" in facts and server.has_id else None
    if fork is None:
        return facts
    if facts["state"] == "primary" or server.has(layout.BY_HAND):
        return {**facts, "position": fork, "durable": None}
    return {"state": "diverged", "detail": FOREIGN}


def user_data(server: "Server") -> "str | None":
    """Returns the key `user-data` where it matters. No verb of a takeover spends time on it."""
    if server.has_id and (server.postmaster() or driver.current_verb() != "status"):
        return None
    return driver.user_data(contents.has_user_data(server))


def status(server: "Server") -> "Facts":
    server.has_id = bool(data_id := server.data_id())
    facts = of_running(server, pid) if (pid := server.postmaster()) else of_stopped(server)
    if facts["state"] != "primary" and not server.is_whole():
        return {"state": "empty", **aside.status(server.beside())}
    facts = within_own_history(server, facts)
    if facts["state"] == "replica" and server.has_id and shim.is_bypassed(server):
        # It must not be promoted as it is. This state makes the daemon run `start`.
        facts = {"state": "stopped", "detail": "it was started by hand, and has to start again"}
    return {
        **facts,
        "user-data": user_data(server),
        "id": data_id and server.data_id(),
        "process": server.postmaster(),
        "resident": "yes" if facts["state"] in ("primary", "replica") else None,
        "reloadable": "yes" if facts["state"] in ("primary", "replica") else None,
        "recovering": "yes"
        if facts["state"] != "primary" and has_restarted_itself(server)
        else None,
        **aside.status(server.beside()),
    }

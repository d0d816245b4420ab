# SPDX-License-Identifier: Apache-2.0
"""The verbs `promote`, `wait-for` and `checkpoint`."""

import os
import time

import driver
from driver import Failure
from failoverd_drivers.postgresql import (
    access,
    archive,
    consumers,
    drift,
    layout,
    logical,
    pooler,
    replica,
    slots,
)
from failoverd_drivers.postgresql import status, timelines
from failoverd_drivers.postgresql.layout import ROLE
from failoverd_drivers.postgresql.server import ANSWER, Progress, signal, until
from failoverd_drivers.waiting import share

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.client import Connection
    from failoverd_drivers.postgresql.server import Server

#: The functions that pg_rewind calls, which the replication role must be allowed to execute.
FUNCTIONS = (
    "pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), "
    "pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean)"
)
#: Session settings under which a commit waits for no replica, no event trigger runs, and no
#: password is logged.
PRIVATELY = (
    "SET session_replication_role = replica; "
    "SET synchronous_commit = local; SET log_statement = none; "
    "SET log_min_error_statement = panic; SET log_min_duration_statement = -1; "
    "SET log_min_duration_sample = -1; SET log_transaction_sample_rate = 0; "
    "SET debug_print_parse = off; SET debug_print_rewritten = off; SET debug_print_plan = off; "
    "SET pgaudit.log = none; SET pg_stat_statements.track_utility = off"
)
#: The smallest write whose commit waits for the synchronous replicas.
TOUCH = f"COMMENT ON ROLE {ROLE} IS 'maintained by failoverd'"
ROLE_EXISTS = f"to_regrole('{ROLE}') IS NOT NULL"
NO_SLOT_IS_FREE = (
    "count(*) >= current_setting('max_replication_slots')::int FROM pg_replication_slots"
)
CATCH_UP, REPLAY_STALL, BRIEF = 0.5, 3, 0.02  # seconds
CHECKPOINTS = 2
#: A replica is ready for a move when it has fewer bytes than this to replay.
CLOSE = 4 << 20


def keep_slots(server: "Server", tag: str) -> None:
    """Keeps one slot for each other node, which inherits the WAL that the node's slot from an
    earlier promotion has kept."""
    usable = [
        name
        for (name,) in server.sql.query(
            "SELECT slot_name FROM pg_replication_slots WHERE restart_lsn IS NOT NULL "
            "AND wal_status <> 'lost'"
        )
    ]
    existing = [name for (name,) in server.sql.query("SELECT slot_name FROM pg_replication_slots")]
    stems = [slots.stem(node) for node in driver.nodes() if node != driver.variable("NODE")]
    for stem in stems:
        if stem + tag in existing:
            continue
        earlier = [name for name in usable if name[: -len(tag)] == stem]
        if existing and server.sql.holds(
            NO_SLOT_IS_FREE
        ):  # an absent node may then need a new copy
            slots.drop(server.sql, but=[each + tag for each in stems])
            usable, earlier = [], []
        server.sql.query(
            f"SELECT pg_copy_physical_replication_slot('{earlier[0]}', '{stem}{tag}')"
            if earlier
            else f"SELECT pg_create_physical_replication_slot('{stem}{tag}', true)"
        )
    if existing:
        slots.drop(server.sql, but=[stem + tag for stem in stems])


def define_role(sql: "Connection", exists: bool, verifier: str) -> None:
    sql.query(PRIVATELY)
    sql.query(f"""
        {"ALTER" if exists else "CREATE"} ROLE {ROLE} LOGIN REPLICATION PASSWORD '{verifier}'
            VALID UNTIL 'infinity' CONNECTION LIMIT -1;
        GRANT CONNECT ON DATABASE postgres TO {ROLE};
        GRANT EXECUTE ON FUNCTION {FUNCTIONS} TO {ROLE};
        GRANT pg_checkpoint TO {ROLE}""")


def repair_role(server: "Server") -> None:
    """Restores the replication role if it was changed, as by the dump of another cluster, which
    would otherwise show only when a replica reconnects. The transaction that made the change may
    still hold locks."""
    if access.has_present_secret(server) and not access.is_role_intact(server):
        sql = server.connect()
        sql.query("SET lock_timeout = '100ms'")
        define_role(sql, sql.holds(ROLE_EXISTS), access.verifier(server))
        driver.say(f"the role {ROLE} was changed, and has been restored")


def keep_role(server: "Server", verifier: "str | None") -> None:
    """Creates or updates the replication role. Each promotion sets the password, because the secret
    may have changed while this copy was a replica."""
    exists = server.sql.holds(ROLE_EXISTS)
    if exists and not server.is_promoting() and access.has_present_secret(server):
        return
    define_role(server.sql, exists, verifier or access.verifier(server))
    driver.write(server.file(layout.SECRET_DIGEST), access.secret_digest())


def admit_replicas(server: "Server", verifier: "str | None" = None) -> None:
    """Sets up everything that replicas need from a primary, and makes the next start safe."""
    driver.write(server.file(layout.SIGNAL), "")
    timelines.adopt(server)
    if server.is_promoting():  # resume first: clients do not need the steps below, which may fail
        pooler.resume(server, is_new_primary=True)
    keep_slots(server, timelines.current_tag(server))
    logical.hold_catalog_for_absent_nodes(server)
    keep_role(server, verifier)
    access.admit_nodes(server)
    if not server.has_password():
        # A node that was removed would otherwise receive WAL until it disconnects.
        access.end_sessions(server, but=access.addresses())
    server.store_password()
    if server.is_promoting():
        archive.sign_timeline(server)
        archive.inherit(server)
        consumers.add_placeholders(server, drift.known_consumers(server))
    if not server.has(layout.BUNDLE):  # the first copy may begin before the next status
        from failoverd_drivers.postgresql import configuration

        configuration.publish(server)
    driver.write(server.beside(layout.PROMOTED), server.identity())
    for path in (
        server.beside(layout.STOPPED_PRIMARY),
        server.beside(layout.REBUILDING),
        server.beside(layout.UNARCHIVED),
        server.file(layout.BY_HAND),
        server.file(layout.DIVERGED),
        server.file(layout.WAS_KEPT),
        server.beside(layout.PROMOTING),
    ):
        driver.remove(path)


def as_primary(server: "Server", tag: str) -> dict[str, str]:
    return {
        **layout.FOLLOW_NOBODY,
        **logical.primary_settings(server, tag),
        "max_slot_wal_keep_size": server.slot_limit(),
        "synchronous_standby_names": status.standby_names(driver.wait_for(), tag),
    }


def has_promoted(server: "Server") -> bool:
    """Returns whether the promotion is complete. Terminates queries that block the replay, which
    they would do for max_standby_streaming_delay. Without track_activities, any session may be the
    blocker."""
    is_replica, is_held_up = server.sql.row("""
        SELECT pg_is_in_recovery(), EXISTS (
            SELECT FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup' AND (
                wait_event_type IN ('Lock', 'BufferPin') OR wait_event LIKE 'RecoveryConflict%'))
        """)
    if is_held_up == "t":
        server.sql.query("""
            SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL)
            WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()
                AND (xact_start IS NOT NULL OR state = 'disabled') AND pg_is_in_recovery()""")
    return is_replica == "f"


def start_as_primary(server: "Server", position: int) -> None:
    """Starts a stopped primary on its own timeline. Unlike a promotion, that keeps the unlogged
    tables."""
    tag, timeline = timelines.new_tag(), timelines.newest(server)
    server.remove_locks()
    server.store_password()
    access.reject_nodes(server)  # until the slots of the last run are gone
    server.configure(as_primary(server, tag))
    starts = timelines.read_starts(server) + f"{timeline} {position} {tag}\n"
    driver.write(server.file(layout.STARTS), starts)
    driver.write(server.beside(layout.PROMOTING), tag)

    def has_started() -> bool:
        # A forced `demote` removes the mark and then stops the server. So either `demote` sees the
        # new server, or this check sees that the mark is gone.
        if not os.path.exists(server.beside(layout.STOPPED_PRIMARY)):
            server.stop(0)
            raise Failure("the lease has ended")
        return server.is_ready()

    driver.remove(server.file(layout.SIGNAL))
    try:
        server.launch(has_started)
    finally:
        driver.write(server.file(layout.SIGNAL), "")
    mark_waiting(server, bool(driver.wait_for()))
    admit_replicas(server)


def tag_next_timeline(server: "Server") -> str:
    """Stores and returns a tag for the next timeline. The tag is on disk before the promotion, so
    that no power cut leaves the timeline looking foreign."""
    archive.skip_taken_timelines(server)
    archive.note_own_backlog(server)
    archive.skip_superseded_segments(server)
    archive.forget_timeline(server)
    tag, known = timelines.new_tag(), max(timelines.histories(server), default=1)
    # `follow` may have stored the tag of a timeline whose history it did not get to store.
    tags = {n: old for n, old in timelines.read_tags(server).items() if n <= known}
    timelines.write_tags(server, {**tags, known + 1: tag})
    driver.write(server.beside(layout.PROMOTING), tag)
    return tag


def request_promotion(server: "Server") -> None:
    """Requests the promotion as pg_ctl does, which needs no connection."""
    os.close(os.open(server.file("promote"), os.O_CREAT, 0o600))
    server.signal(signal.SIGUSR1)


def promote_open(server: "Server", tag: str) -> None:
    names, replayed = server.sql.row(
        f"SELECT current_setting('synchronous_standby_names'), {status.REPLAYED}"
    )
    first = int(replayed)
    keep_slots(server, tag)
    consumers.add_placeholders(server, drift.known_consumers(server))  # before any can connect
    server.reload(as_primary(server, tag))
    if not names:
        # Commits wait only once the checkpointer has read the setting, which it does before a
        # checkpoint.
        write_buffers(server, server.connect(None))
    mark_waiting(server, bool(driver.wait_for()))
    request_promotion(server)
    verifier = access.verifier(server)  # slow, so it is computed during the promotion

    def describe() -> str:
        done, end = map(int, server.sql.row(f"SELECT {status.REPLAYED}, {status.RECEIVED}"))
        return f"replaying WAL: {share(done - first, end - first)}"

    progress = Progress(lambda: server.sql.value("SELECT " + status.REPLAYED), describe)

    def is_done() -> bool:  # a query each millisecond would slow the promotion down
        until(lambda: not server.has(layout.SIGNAL), BRIEF)
        return has_promoted(server)

    progress.until(is_done)
    admit_replicas(server, verifier)


def promote_closed(server: "Server") -> None:
    """Promotes a replica that accepts no queries: see status.is_stuck. Its commits wait for a
    standby that does not exist, until it can confirm that it has loaded the real list."""
    access.reject_nodes(server)  # until the slots of an earlier promotion are gone
    server.signal(signal.SIGHUP)
    request_promotion(server)
    Progress(server.replay_mark).until(lambda: server.is_open() and has_promoted(server))
    wait_for(server)


def promote(server: "Server") -> None:
    if timelines.foreign_from(server) is not None and not server.has(layout.BY_HAND):
        if not server.is_open() or server.sql.holds("pg_is_in_recovery()"):
            raise Failure(status.FOREIGN)
    if position := server.stopped_primary_position():
        if (str(position), server.data_id()) != (
            driver.variable("POSITION"),
            driver.variable("DATA_ID"),
        ):
            raise Failure("the data has changed since its last status")
        replica.check_tablespaces(server)
        if archive.can_continue(server, position):
            start_as_primary(server, position)
            return
        driver.say("the WAL archive has a later history: beginning a new timeline")
        replica.start(server)
        until(server.is_open)
    if not server.is_open() and server.settings().get("synchronous_standby_names") != layout.NOBODY:
        raise Failure("the server accepts no queries after its crash, and has to be restarted")
    server.store_password()
    if not server.is_open():
        tag_next_timeline(server)
        promote_closed(server)
    elif server.sql.holds("pg_is_in_recovery()"):
        promote_open(server, tag_next_timeline(server))
    else:
        wait_for(server)


def mark_waiting(server: "Server", is_waiting: bool) -> None:
    """Records whether commits are known to wait. That ends with the server, so no fsync."""
    path = server.beside(layout.WAITING)
    if is_waiting:
        os.close(os.open(path, os.O_CREAT, 0o600))
    elif os.path.exists(path):
        os.unlink(path)


def is_seen_waiting(server: "Server", probe: "Connection", pid: str) -> bool:
    """Commits once on `probe`, and returns whether the commit is seen waiting for a replica."""
    probe.submit(TOUCH)
    end = time.monotonic() + ANSWER
    while not probe.is_ready(0) and time.monotonic() < end:
        if server.sql.holds(f"wait_event = 'SyncRep' FROM pg_stat_get_activity({pid})"):
            return True
    probe.rows()
    return False


def wait_for(server: "Server") -> None:
    """Implements `wait-for`. A new synchronous_standby_names is in force when the WAL senders and
    the checkpointer have read it. The senders have been signalled once the postmaster accepts the
    next connection, and read the value before they send more WAL. The checkpointer can take
    seconds, but matters only if no replica was waited for before."""
    if server.sql.holds("pg_is_in_recovery()"):
        raise Failure("the server is not a primary")
    if not driver.wait_for() or not server.sql.value("SHOW synchronous_standby_names"):
        mark_waiting(server, False)
    timelines.adopt(server)
    server.reload(as_primary(server, timelines.current_tag(server)))
    admit_replicas(server)
    if not driver.wait_for():
        return
    probe = server.connect()
    if os.path.exists(server.beside(layout.WAITING)):
        # Write once: commits that waited for another node continue only at a replica's next reply.
        probe.query(f"{PRIVATELY}; {TOUCH}")
        return
    pid = probe.value("SET synchronous_commit = remote_apply; SELECT pg_backend_pid()")
    if not until(lambda: is_seen_waiting(server, probe, pid), ANSWER):
        raise Failure("commits do not wait yet: the checkpointer is busy")
    server.sql.query(f"SELECT pg_terminate_backend({pid})")
    mark_waiting(server, True)


def await_replay(sql: "Connection") -> None:
    """Waits until the synchronous replicas have little left to replay, because a promotion first
    replays all that was received, and clients should not wait for that. A lag that does not shrink
    is not waited for: the promotion ends the writes and queries that cause it."""
    least = 1 << 64

    def least_lag() -> int:
        nonlocal least
        lag = sql.value("""
            SELECT max(pg_current_wal_flush_lsn() - replay_lsn)
            FROM pg_stat_replication WHERE sync_state = 'sync'""")
        least = min(least, int(lag or 0))
        return least

    total = least_lag()
    Progress(least_lag, lambda: f"the replica replays WAL: {share(total - least, total)}").until(
        lambda: least < CLOSE or least_lag() < CLOSE, REPLAY_STALL
    )


def begin_segment(sql: "Connection") -> None:
    """Switches to a new WAL segment, because a replica that connects receives the last segment from
    its start. Then waits for the slots to advance, so that the next checkpoint removes the old
    segments, and the shutdown checkpoint need not."""
    sql.query("SELECT pg_switch_wal()")
    end = sql.value("SELECT pg_current_wal_flush_lsn()")
    is_behind = f"active AND slot_type = 'physical' AND restart_lsn < '{end}'"
    until(lambda: not sql.query(f"SELECT FROM pg_replication_slots WHERE {is_behind}"), CATCH_UP)


def write_buffers(server: "Server", sql: "Connection") -> float:
    """Runs a checkpoint, and returns the seconds that it took."""
    begin = time.monotonic()
    sql.submit("CHECKPOINT")
    before = 0

    def describe() -> str:
        nonlocal before
        moved = server.megabytes_moved("checkpointer")
        before = before or moved  # a brief checkpoint must not wait for this search
        return f"writing a checkpoint: {moved - before} MB"

    Progress(lambda: server.of_process("checkpointer", "io"), describe).until(
        lambda: sql.is_ready(0)
    )
    sql.rows()
    return time.monotonic() - begin


def checkpoint(server: "Server") -> None:
    """Implements `checkpoint`. The shutdown must write what clients have changed since the last
    checkpoint began, so a long checkpoint is followed by a shorter one."""
    sql = server.connect(None)
    if sql.holds("pg_is_in_recovery()"):
        return
    sql.query(
        "SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'transaction_timeout'"
    )
    drift.await_news(server)
    write_buffers(server, sql)
    await_replay(sql)
    begin_segment(sql)
    for _ in range(CHECKPOINTS):
        if write_buffers(server, sql) < BRIEF:
            break

# SPDX-License-Identifier: Apache-2.0
"""The verbs `promote`, `wait-for` and `checkpoint`."""

import os
import time

import driver
from driver import Failure
from postgres import access, layout, slots, status, timelines
from postgres.layout import ROLE
from postgres.server import ANSWER, until

TYPE_CHECKING = False
if TYPE_CHECKING:
    from postgres.client import Connection
    from postgres.server import Server

#: What pg_rewind calls.
FUNCTIONS = (
    "pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), "
    "pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean)"
)
#: The commit needs no replica, and the log gets no password.
PRIVATELY = (
    "SET synchronous_commit = local; SET log_statement = none; "
    "SET log_min_error_statement = panic; SET log_min_duration_statement = -1"
)
#: The least write that a commit waits for.
TOUCH = f"COMMENT ON ROLE {ROLE} IS 'maintained by failoverd'"
CATCH_UP = 0.5  # seconds


def new_tag() -> str:
    return os.urandom(4).hex()


def keep_slots(server: "Server", tag: str) -> None:
    """One for each other node, which takes over what an earlier promotion has kept for it."""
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
        server.sql.query(
            f"SELECT pg_copy_physical_replication_slot('{earlier[0]}', '{stem}{tag}')"
            if earlier
            else f"SELECT pg_create_physical_replication_slot('{stem}{tag}', true)"
        )
    if existing:
        slots.drop(server.sql, but=[stem + tag for stem in stems])


def keep_role(server: "Server", verifier: "str | None") -> None:
    """Each promotion sets the password: the secret may have changed while this was a replica."""
    exists = server.sql.holds(f"to_regrole('{ROLE}') IS NOT NULL")
    if exists and not server.is_promoting() and access.has_present_secret(server):
        return
    verifier = verifier or server.sql.verifier(ROLE, driver.variable("SECRET"))
    server.sql.query(PRIVATELY)
    server.sql.query(f"""
        {"ALTER" if exists else "CREATE"} ROLE {ROLE} LOGIN REPLICATION PASSWORD '{verifier}';
        GRANT CONNECT ON DATABASE postgres TO {ROLE};
        GRANT EXECUTE ON FUNCTION {FUNCTIONS} TO {ROLE};
        GRANT pg_checkpoint TO {ROLE}""")
    driver.write(server.file(layout.SECRET_DIGEST), access.secret_digest())


def admit_replicas(server: "Server", verifier: "str | None" = None) -> None:
    """All that a replica needs of a primary, and that keeps the next start safe."""
    driver.write(server.file(layout.SIGNAL), "")
    tags, timeline = timelines.read_tags(server), timelines.newest(server)
    tags.setdefault(timeline, driver.read(server.beside(layout.PROMOTING)) or new_tag())
    keep_role(server, verifier)
    keep_slots(server, tags[timeline])
    timelines.write_tags(server, {n: tags.get(n) or new_tag() for n in timelines.ancestry(server)})
    access.admit_nodes(server)
    if not server.has_password():
        # A node that was removed would otherwise receive WAL until it disconnects.
        access.end_sessions(server, but=access.addresses())
    server.store_password()
    for path in (
        server.file(layout.BY_HAND),
        server.file(layout.DIVERGED),
        server.file(layout.WAS_KEPT),
        server.beside(layout.PROMOTING),
    ):
        driver.remove(path)


def as_primary(server: "Server") -> dict[str, str]:
    return {
        **layout.FOLLOW_NOBODY,
        "max_slot_wal_keep_size": server.slot_limit(),
        "synchronous_standby_names": status.standby_names(driver.wait_for()),
    }


def has_promoted(server: "Server") -> bool:
    """A query that holds up the replay would do so for max_standby_streaming_delay."""
    is_replica, is_held_up = server.sql.row("""
        SELECT pg_is_in_recovery(), EXISTS (
            SELECT FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup' AND (
                wait_event_type IN ('Lock', 'BufferPin') OR wait_event LIKE 'RecoveryConflict%'))
        """)
    if is_held_up == "t":
        server.sql.query("""
            SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL)
            WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()
                AND xact_start IS NOT NULL AND pg_is_in_recovery()""")
    return is_replica == "f"


def promote(server: "Server") -> None:
    is_replica, names = server.sql.row(
        "SELECT pg_is_in_recovery(), current_setting('synchronous_standby_names')"
    )
    if is_replica != "t":
        wait_for(server)
        return
    server.store_password()
    tag, known = new_tag(), timelines.newest(server)
    # `follow` may have stored the tag of a timeline whose history it did not get to store.
    timelines.write_tags(
        server, {n: old for n, old in timelines.read_tags(server).items() if n <= known}
    )
    driver.write(server.beside(layout.PROMOTING), tag)
    server.reload(as_primary(server))
    if not names:
        # Commits wait once the checkpointer has read the setting, which it does before this.
        server.connect(None).query("CHECKPOINT")
    mark_waiting(server, bool(driver.wait_for()))
    keep_slots(server, tag)
    server.sql.query("SELECT pg_promote(false)")
    verifier = server.sql.verifier(ROLE, driver.variable("SECRET"))  # it takes a while
    until(lambda: has_promoted(server))
    admit_replicas(server, verifier)


def mark_waiting(server: "Server", is_waiting: bool) -> None:
    """Notes that commits are known to wait. That ends with the server, so it needs no fsync."""
    path = server.beside(layout.WAITING)
    if is_waiting:
        os.close(os.open(path, os.O_CREAT, 0o600))
    elif os.path.exists(path):
        os.unlink(path)


def is_seen_waiting(server: "Server", probe: "Connection", pid: str) -> bool:
    """Commits once, and watches."""
    probe.submit(TOUCH)
    end = time.monotonic() + ANSWER
    while not probe.is_ready(0) and time.monotonic() < end:
        if server.sql.holds(f"wait_event = 'SyncRep' FROM pg_stat_get_activity({pid})"):
            return True
    probe.rows()
    return False


def wait_for(server: "Server") -> None:
    """A new value is in force when the senders and the checkpointer have read it. The senders have
    been signalled once the postmaster accepts the next connection, and read it before they pass on
    more WAL. The checkpointer can take seconds; it only matters when nobody was waited for."""
    if server.sql.holds("pg_is_in_recovery()"):
        raise Failure("the server is not a primary")
    if not driver.wait_for() or not server.sql.value("SHOW synchronous_standby_names"):
        mark_waiting(server, False)
    server.reload(as_primary(server))
    admit_replicas(server)
    if not driver.wait_for():
        return
    probe = server.connect()
    if os.path.exists(server.beside(layout.WAITING)):
        # Commits that waited for another node continue only at the next reply of a replica.
        probe.query(f"{PRIVATELY}; {TOUCH}")
        return
    pid = probe.value("SET synchronous_commit = remote_apply; SELECT pg_backend_pid()")
    if not until(lambda: is_seen_waiting(server, probe, pid), ANSWER):
        raise Failure("commits do not wait yet: the checkpointer is busy")
    server.sql.query(f"SELECT pg_cancel_backend({pid})")
    mark_waiting(server, True)


def checkpoint(server: "Server") -> None:
    """Begins a new segment too: a replica that connects receives the last one from its start."""
    sql = server.connect(None)
    if not sql.holds("pg_is_in_recovery()"):
        sql.query("SELECT pg_switch_wal()")
        end = sql.value("SELECT pg_current_wal_flush_lsn()")
        # So that this checkpoint removes the old segments, and not that of the shutdown.
        until(
            lambda: (
                not sql.holds(
                    "EXISTS (SELECT FROM pg_replication_slots "
                    f"WHERE active AND restart_lsn < '{end}')"
                )
            ),
            CATCH_UP,
        )
        sql.query("CHECKPOINT")

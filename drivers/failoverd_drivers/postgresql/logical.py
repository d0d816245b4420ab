# SPDX-License-Identifier: Apache-2.0
"""Lets logical slots follow the role, by the slot synchronization of PostgreSQL 17 and newer."""

import driver
from driver import Failure
from failoverd_drivers.postgresql import layout, shim, slots, wal
from failoverd_drivers.postgresql.server import ANSWER, send, signal

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Collection

    from failoverd_drivers.postgresql.client import Connection
    from failoverd_drivers.postgresql.server import Server
    from failoverd_drivers.postgresql.upstream import Primary

SINCE = 17
#: Feedback holds back VACUUM on the primary, so it is turned on only for a slot that needs it.
SYNCHRONIZE = {"sync_replication_slots": "on", "hot_standby_feedback": "on"}
#: The name of each usable failover slot, its catalog horizon, and its confirmed position.
FAILOVER_SLOTS = """
    SELECT slot_name, catalog_xmin, confirmed_flush_lsn - '0/0' FROM pg_replication_slots
    WHERE failover AND NOT temporary AND invalidation_reason IS NULL
        AND confirmed_flush_lsn IS NOT NULL ORDER BY 1"""


def is_supported(server: "Server") -> bool:
    return int(driver.read(server.file("PG_VERSION"), "0")) >= SINCE


def names(server: "Server", condition: str) -> list[str]:
    rows = server.sql.query(f"""
        SELECT slot_name FROM pg_replication_slots
        WHERE NOT temporary AND wal_status <> 'lost' AND {condition} ORDER BY 1""")
    return [name for (name,) in rows]


def primary_settings(server: "Server", tag: str) -> dict[str, str]:
    """Returns the settings that hold logical consumers back until the awaited replicas have a
    commit. A consumer must not get a commit that a takeover could still undo."""
    if not is_supported(server):
        return {}
    theirs = layout.read_settings(server.config).get("synchronized_standby_slots")
    awaited = [slots.stem(node) + tag for node in driver.wait_for()]
    return {"synchronized_standby_slots": ",".join(filter(None, [theirs, *awaited]))}


def following(server: "Server") -> list[str]:
    """Returns the failover slots, which all replicas of a primary must have."""
    return names(server, "failover") if is_supported(server) else []


def is_local(server: "Server") -> str:
    """Returns an SQL condition: the slot does not follow the role."""
    return "NOT failover" if is_supported(server) else "true"


def staying(server: "Server", condition: str = "true") -> list[str]:
    """Returns the slots that exist only on this node, other than the driver's own."""
    return names(server, f"{is_local(server)} AND slot_name !~ '^{slots.PREFIX}' AND {condition}")


def protect_subscriptions(server: "Server") -> "str | None":
    """Makes subscriptions commit synchronously. With the default, `off`, a subscriber confirms rows
    before a replica has them, and its publisher never sends them again. Returns a warning if a
    subscription has chosen another weak level, or cannot be changed."""
    warning = None
    for name, quoted, database, level in server.sql.query("""
            SELECT subname, quote_ident(subname), datname, lower(subsynccommit)
            FROM pg_subscription JOIN pg_database ON pg_database.oid = subdbid
            WHERE lower(subsynccommit) NOT IN ('on', 'true', 'yes', '1', 'remote_apply')
            ORDER BY 1 DESC"""):
        remedy = "set its synchronous_commit to on"
        try:
            if level == "off":
                sql = server.connect(dbname=database)
                sql.query("SET synchronous_commit = local; SET lock_timeout = '100ms'")
                sql.query(f"ALTER SUBSCRIPTION {quoted} SET (synchronous_commit = on)")
                driver.say(f"the subscription {name} now has synchronous_commit = on")
                continue
        except Failure as failure:
            remedy += f" (the driver cannot: {failure})"
        warning = f"a takeover can lose rows of the subscription {name}: {remedy}"
    return None if shim.makes_all_commits_wait(server) else warning


def hold_catalog(sender: "Connection", slot: str) -> None:
    """Makes an idle physical slot keep the catalog rows that the failover slots need now.

    A replica does that by its feedback, but only once it streams. Until then the consumers advance
    and VACUUM removes rows, and the replay of that would invalidate the replica's copy of their
    slots. No function sets the horizon of a physical slot, so the driver sends the feedback itself:
    see "Hot standby feedback message" in PostgreSQL's streaming replication protocol. `sender` is a
    connection to the primary with `client.AS_SENDER`.
    """
    import struct

    for xmin, following_xid, position in sender.query("""
            SELECT catalog_xmin, pg_snapshot_xmax(pg_current_snapshot()), pg_current_wal_flush_lsn()
            FROM pg_replication_slots WHERE failover AND invalidation_reason IS NULL
                AND catalog_xmin IS NOT NULL
            ORDER BY age(catalog_xmin) DESC LIMIT 1"""):
        epoch = (int(following_xid) - int(xmin)) >> 32
        feedback = struct.pack("!cqIIII", b"h", 0, 0, 0, int(xmin), epoch)
        sender.send_in_stream(f'START_REPLICATION SLOT "{slot}" PHYSICAL {position}', feedback)


def hold_catalog_for_absent_nodes(server: "Server") -> None:
    """Calls hold_catalog for the primary's idle slots. A failure is only logged, since it only
    makes a replica unready for a while."""
    from failoverd_drivers.postgresql.client import AS_SENDER

    if not following(server):
        return
    is_bare = f"slot_name ~ '^{slots.PREFIX}' AND NOT active AND catalog_xmin IS NULL"
    for slot in names(server, f"{is_bare} AND slot_name <> '{slots.ARCHIVE}'"):
        try:
            hold_catalog(server.connect(ANSWER, **AS_SENDER), slot)
        except Failure as failure:
            driver.say(f"the slot {slot} does not keep the catalog for logical slots: {failure}")


def holds_consumers_back(server: "Server", filed: dict[str, str], awaited: list[str]) -> bool:
    """Returns whether the settings `filed` still list the `awaited` slots, as set by
    `primary_settings`."""
    named = filed.get("synchronized_standby_slots", "").split(",")
    return set(awaited) <= set(named) or not is_supported(server)


def synchronize(server: "Server", wanted: "Collection[str]") -> None:
    condition = " AND ".join(f"current_setting('{name}') = 'on'" for name in SYNCHRONIZE)
    if wanted and is_supported(server) and not server.sql.holds(condition):
        server.configure(SYNCHRONIZE)
        server.signal(signal.SIGHUP)


def drop_originals(server: "Server") -> None:
    """Drops a former primary's failover slots that slotfile.py has not converted, because the
    synchronization would stop at them."""
    if is_supported(server):
        server.sql.query("""
            SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
            WHERE failover AND NOT synced AND NOT active""")


def wake_worker(server: "Server") -> None:
    """Wakes the slot synchronization worker. It sleeps up to 30 seconds, and a takeover would bring
    back the slots as it last saw them. A worker that has exited is replaced only when the
    postmaster wakes."""
    worker = "SELECT pid FROM pg_stat_get_activity(NULL) WHERE backend_type = 'slotsync worker'"
    is_wanted = "current_setting('sync_replication_slots')::bool"
    for (pid,) in server.sql.query(f"SELECT ({worker}) WHERE {is_wanted}"):
        if pid:
            send(int(pid), signal.SIGUSR1)
        else:
            server.signal(signal.SIGUSR1)


def have_replicas_synchronized(server: "Server", since: str) -> bool:
    """Returns whether each replica has asked this primary for its failover slots since the Unix
    time `since`. The worker that asks has the same name as the replica's WAL receiver."""
    return not server.sql.query(f"""
        SELECT FROM pg_stat_replication sender LEFT JOIN pg_stat_activity worker
            ON worker.application_name = sender.application_name AND backend_type = 'client backend'
        WHERE starts_with(sender.application_name, '{slots.PREFIX}') AND (
            worker.pid IS NOT NULL OR EXISTS (SELECT FROM pg_replication_slots WHERE failover))
        GROUP BY sender.pid HAVING coalesce(max(query_start) < to_timestamp({since}), true)""")


def advance_on_primary(server: "Server", primary: "Primary") -> "str | None":
    """Advances the primary's failover slots to this replica's positions. A new primary has its
    slots as of their last synchronization, so a former primary's slots may be ahead. PostgreSQL
    then synchronizes no slot until the consumer has read again. The consumer has confirmed the
    later position, so the primary's slot may advance to it, but only within the WAL that both had
    before the promotion. Returns a problem if a slot is beyond that.
    See tests/real/assumptions/postgresql-slot-sync-stops-at-a-slot-that-is-ahead.sh."""
    own = {name: int(position) for name, _, position in server.sql.query(FAILOVER_SLOTS)}
    for name, _, position in primary.sql.query(FAILOVER_SLOTS) if own else ():
        if int(position) >= own.get(name, 0):
            continue
        if own[name] > max(primary.ends.values(), default=0):
            return f"its slot {name} is ahead of the primary's: let the consumer read, or rebuild"
        # Do not wait: decoding can take long, and the server completes it after the connection
        # ends.
        primary.connect(primary.sql.seconds).submit(f"""
            SELECT pg_replication_slot_advance(slot_name, '{wal.lsn(own[name])}')
            FROM pg_replication_slots WHERE slot_name = '{name}' AND NOT active""")
    return None


def tend_replica(
    server: "Server", wanted: "Collection[str]", primary: "Primary | None"
) -> "str | None":
    """Keeps a replica's failover slots synchronized. Returns why a promotion would lose a slot, or
    None. `primary` is None if it does not answer."""
    if not is_supported(server):
        return None
    synchronize(server, wanted)
    wake_worker(server)
    if not wanted:
        return None
    try:
        if problem := primary and advance_on_primary(server, primary):
            return problem
    except Failure:
        pass  # a primary that is lost must not make its successor unready
    lacking = sorted(set(wanted) - set(following(server)))
    return f"the slot {lacking[0]} is not synchronized yet" if lacking else None

# SPDX-License-Identifier: Apache-2.0
"""Keeps the WAL archive complete when the primary changes.

With archive_mode = on, a replica marks all that it receives as archived, and a lost primary takes
its backlog with it. So the primary publishes a horizon, before which everything is archived. Every
copy keeps the WAL from the horizon on, in a slot of its own, and a new primary archives all of that
WAL. A new copy fetches the part that is older than its slot can be.

A copy's horizon may be out of date, so a file can be archived twice. If the archive_command refuses
that, the driver compares the file with the archive and then marks it as done.
"""

import os
import time

import driver
from failoverd_drivers.postgresql import fetch, layout, slots, timelines, wal
from failoverd_drivers.postgresql.server import send, signal, until

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable

    #: Why the archiver fails or is stuck, and why the archive has a gap or would get one.
    Problems = tuple["str | None", "str | None"]

    from failoverd_drivers.postgresql.server import Server
    from failoverd_drivers.postgresql.upstream import Primary

STATUS = "pg_wal/archive_status"
#: Holds the segments that a new copy has fetched, which the server would remove from pg_wal.
BACKLOG = "pg_wal/failoverd"
#: In seconds: how long the archiver may make no progress, how long fetching a file for comparison
#: may take, and how long one status waits for that fetch.
STALL, FETCH, FETCH_AT_ONCE = 60, 60, 0.3
SIZE = "pg_size_bytes(current_setting('wal_segment_size'))"
IS_ON = "current_setting('archive_mode') = 'on'"

#: The files that the archiver will take by itself after the promotion that is in progress.
_own_backlog: set[str] = set()
_pending: "list[fetch.Fetch]" = []


def parse_horizon(text: str) -> "tuple[int, int] | None":
    """Parses a horizon: the start of the first segment that may not be archived yet, and the
    timeline of the last archived history file."""
    words = text.split()
    return (int(words[0]), int(words[1])) if words else None


def read_horizon(server: "Server") -> "tuple[int, int] | None":
    return parse_horizon(driver.read(server.file(layout.ARCHIVED), ""))


def write_horizon(server: "Server", position: int, timeline: int) -> None:
    driver.write(server.file(layout.ARCHIVED), f"{position} {timeline}\n")


def waiting(names: "Iterable[str]") -> list[str]:
    """Returns the files that wait for the archiver, given the names in archive_status."""
    return sorted(name.removesuffix(".ready") for name in names if name.endswith(".ready"))


def horizon_of(ready: list[str], flushed: int, timeline: int, size: int) -> tuple[int, int]:
    """Computes the horizon from the files that are `ready`. `flushed` must be read first."""
    starts = [wal.segment_start(name, size) for name in ready if len(name) == 24]
    histories = [int(name[:8], 16) - 1 for name in ready if name.endswith(".history")]
    return min([flushed - flushed % size, *starts]), min([timeline, *histories])


def retain(server: "Server", position: int = 0) -> bool:
    """Makes the archive slot keep the WAL from `position` on. Returns whether archiving is on."""
    slot = f"FROM pg_replication_slots WHERE slot_name = '{slots.ARCHIVE}'"
    is_on, state = server.sql.row(f"SELECT {IS_ON}, (SELECT coalesce(wal_status, 'lost') {slot})")
    if state == "lost" or (state and is_on != "t"):
        server.sql.query(f"SELECT pg_drop_replication_slot('{slots.ARCHIVE}')")
    if is_on != "t":
        driver.remove(server.file(layout.ARCHIVED))
        return False
    if state in (None, "lost"):
        server.sql.query(f"SELECT pg_create_physical_replication_slot('{slots.ARCHIVE}', true)")
    if position:
        to = f"'{wal.lsn(position)}'"
        server.sql.query(
            f"SELECT pg_replication_slot_advance(slot_name, {to}) {slot} AND restart_lsn < {to}"
        )
    return True


def note_timeline(server: "Server") -> None:
    """Records the newest timeline outside the data directory, for a restore that replaces it."""
    if tags := timelines.read_tags(server):
        driver.write(server.beside(layout.LAST_TIMELINE), f"{server.control()[0]} {max(tags)}\n")


def forget_timeline(server: "Server") -> None:
    """Removes the timeline record before a promotion. No fsync is needed, because a stale record
    can only refuse a restore."""
    if os.path.exists(note := server.beside(layout.LAST_TIMELINE)):
        os.unlink(note)


# --- on a replica


def fetch_backlog(server: "Server", primary: "Primary") -> None:
    """Fetches the WAL that the primary has not archived yet, as the last step of a rebuild."""
    if not primary.sql.holds(IS_ON):
        return
    flushed = int(primary.sql.value("SELECT pg_current_wal_flush_lsn() - '0/0'"))
    rows = primary.sql.query(f"SELECT pg_ls_dir('{STATUS}', true, false)")
    ready = waiting(name for (name,) in rows)
    os.makedirs(server.file(BACKLOG), 0o700, exist_ok=True)
    for name in ready:
        if name.endswith(".history"):
            driver.write(server.file("pg_wal/" + name), primary.read("pg_wal/" + name)[0])
        elif len(name) == 24:
            driver.say(f"fetching {name}, which is not archived yet")
            primary.download("pg_wal/" + name, server.file(f"{BACKLOG}/{name}"))
    write_horizon(server, *horizon_of(ready, flushed, primary.timeline, primary.segment_size))


def own_archiver_problem(server: "Server") -> "str | None":
    """Returns why a replica's own archiver fails, or None. With archive_mode = always a replica
    archives too, and keeps all WAL while that fails."""
    if server.sql.value("SHOW archive_mode") != "always":
        return None
    note_timeline(server)
    ready = waiting(os.listdir(server.file(STATUS)))
    return archiver_problem(server, ready) if ready else None


def tend_replica(server: "Server", published: "str | None") -> "Problems":
    """Maintains a replica's archive slot. `published` is the text of the primary's horizon file, or
    None if the primary has not answered."""
    if not retain(server):
        return own_archiver_problem(server), None
    return None, follow_horizon(server, published)


def follow_horizon(server: "Server", published: "str | None") -> "str | None":
    """Adopts the primary's horizon. Returns why a promotion would leave a gap, or None."""
    note_timeline(server)
    replayed, size = map(int, server.sql.row(f"SELECT pg_last_wal_replay_lsn() - '0/0', {SIZE}"))
    own = replayed - replayed % size, timelines.newest(server)
    if published is not None:
        theirs = map(max, parse_horizon(published) or own, read_horizon(server) or (0, 0))
        write_horizon(server, *map(min, theirs, own))
    if not (horizon := read_horizon(server)):
        return "it does not know yet what the primary has archived"
    retain(server, min(horizon[0], replayed))
    present = {wal.segment_start(name, size) for name in timelines.segments(server)}
    for path in layout.entries(server.file(BACKLOG)):
        present.add(start := wal.segment_start(os.path.basename(path), size))
        if start < horizon[0]:
            os.unlink(path)
    lacking = sum(start not in present for start in range(horizon[0], own[0], size))
    return f"it lacks {lacking} WAL segments that are not archived yet" if lacking else None


# --- at a promotion


def note_own_backlog(server: "Server") -> None:
    """Remembers the files that wait for the archiver. It may finish them before `inherit`, which
    would then archive them again."""
    _own_backlog.clear()
    _own_backlog.update(waiting(os.listdir(server.file(STATUS))))


def skip_superseded_segments(server: "Server") -> None:
    """Marks a segment as archived if a later timeline repeats it. Only a receiver that reaches the
    end of a timeline does that by itself. A primary would archive the unfinished file as if it were
    complete, and `restore.Lineage.bypassed` would take it for the sign of a trial restore."""
    names = timelines.segments(server)
    latest = {name[8:]: name for name in names}
    for name in set(names) - set(latest.values()) - _own_backlog:
        mark(server, name, "ready", "done")


def skip_taken_timelines(server: "Server") -> None:
    """Skips timelines that the archive already has, as after a trial restore, or a primary that was
    lost right after its promotion."""
    timeline = max(timelines.histories(server), default=1) + 1
    while fetch.is_archived(server, os.path.basename(timelines.history_name(timeline))):
        driver.write(server.file(timelines.history_name(timeline)), timelines.PLACEHOLDER)
        driver.progress(f"skipping timeline {timeline}, which the archive has")
        timeline += 1


def can_continue(server: "Server", position: int) -> bool:
    """Returns whether a stopped primary may stay on its timeline. It may not if the archive has a
    newer timeline, which a restore would follow, or already has the current segment."""
    timeline = timelines.newest(server)
    names = (
        os.path.basename(timelines.history_name(timeline + 1)),
        wal.segment_name(timeline, position, wal.segment_size(server)),
    )
    return not any(fetch.is_archived(server, name) for name in names)


def mark(server: "Server", name: str, old: str, new: str) -> None:
    try:
        os.rename(server.file(f"{STATUS}/{name}.{old}"), server.file(f"{STATUS}/{name}.{new}"))
    except FileNotFoundError:
        os.close(os.open(server.file(f"{STATUS}/{name}.{new}"), os.O_CREAT, 0o600))


def wake_archiver(server: "Server") -> None:
    if pid := server.sql.value("SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'"):
        send(int(pid), signal.SIGUSR1)


def read_gap(server: "Server") -> list[str]:
    return driver.read(server.file(layout.ARCHIVE_GAP), "").split()


def write_gap(server: "Server", names: list[str]) -> None:
    if names:
        driver.write(server.file(layout.ARCHIVE_GAP), "\n".join(sorted(set(names))) + "\n")
    else:
        driver.remove(server.file(layout.ARCHIVE_GAP))


def sign_timeline(server: "Server") -> None:
    """Writes into the WAL that this timeline is the role's, for a restore on a new node. It is
    written twice, because the header of a page may interrupt it once."""
    name = timelines.signature(server.data_id() or "", timelines.newest(server))
    server.sql.query(f"""
        SELECT pg_create_restore_point('{name}') FROM generate_series(1, 2)
        WHERE current_setting('archive_mode') <> 'off'""")


def inherit(server: "Server") -> None:
    """Gives a new primary's archiver all files that earlier primaries may not have archived."""
    ends = timelines.ends(server)
    if not ends or not retain(server):
        return
    size, fork = int(server.sql.value("SELECT " + SIZE)), max(ends.values())
    oldest = min(wal.segment_start(name, size) for name in timelines.segments(server))
    horizon = read_horizon(server) or (oldest, max(ends))
    names = [
        os.path.basename(timelines.history_name(n))
        for n in timelines.histories(server)[:-1]
        if n > horizon[1] and not timelines.is_placeholder(server, n)
    ]
    for start in range(horizon[0], fork - fork % size, size):
        timeline = wal.timeline_of(start, size, ends)
        names.append(wal.segment_name(timeline, start, size))
    gap, names = read_gap(server), [name for name in names if name not in _own_backlog]
    _own_backlog.clear()
    for name in names:
        if server.has(f"{BACKLOG}/{name}"):
            os.rename(server.file(f"{BACKLOG}/{name}"), server.file("pg_wal/" + name))
        if server.has("pg_wal/" + name):
            mark(server, name, "done", "ready")
        else:
            gap.append(name)
    write_gap(server, gap)
    if names:
        driver.sync(server.file("pg_wal"))
        driver.sync(server.file(STATUS))
        wake_archiver(server)


# --- on the primary


def archived_content(server: "Server", name: str) -> "bytes | None":
    """Returns a file's content from the archive, or None until the archive has sent it. A resident
    driver asks again in a later status."""
    if _pending and _pending[0].name != name:
        _pending.pop().finish()
    if not _pending:
        _pending.append(fetch.Fetch(server, name, "compare"))
        until(_pending[0].has_ended, FETCH_AT_ONCE)
    may_wait = driver.IS_RESIDENT and time.monotonic() < _pending[0].began_at + FETCH
    return None if may_wait and not _pending[0].has_ended() else _pending.pop().finish()


def examine_failure(server: "Server", name: str) -> "str | None":
    """Marks a failed file as done if the archive has an equal one, or returns the problem."""
    problem = f"WAL archiving fails at {name}"
    if not fetch.command(server):
        return problem + "; if the archive has it, set restore_command"
    content = archived_content(server, name)
    with open(server.file("pg_wal/" + name), "rb") as file:
        own = file.read()
    if content is None or not own.startswith(content):
        return problem
    if content != own:  # a move or a crash interrupted the archive_command
        return problem + ": remove the incomplete file from the archive"
    mark(server, name, "ready", "done")
    wake_archiver(server)
    return None


def archiver_problem(server: "Server", ready: list[str]) -> "str | None":
    failed, archived_at = server.sql.row("""
        SELECT last_failed_wal,
            extract(epoch FROM greatest(last_archived_time, pg_postmaster_start_time()))
        FROM pg_stat_archiver""")
    try:
        if failed in ready and (problem := examine_failure(server, failed)):
            return problem
        since = max(float(archived_at), os.stat(server.file(f"{STATUS}/{ready[0]}.ready")).st_ctime)
    except FileNotFoundError:  # the file was archived just now
        return None
    return f"WAL archiving is stuck at {ready[0]}" if time.time() > since + STALL else None


def gap_problem(server: "Server") -> "str | None":
    """Returns a warning if the archive has a gap. A gap stops mattering once a backup has begun
    after it; the driver's own copies do not count as backups."""
    if not (gap := read_gap(server)):
        return None
    names = os.listdir(server.file("pg_wal"))
    labels = {
        name: driver.read(server.file("pg_wal/" + name), "")
        for name in names
        if name.endswith(".backup")
    }
    backup = max(
        (name[8:24] for name in labels if layout.OWN_LABEL not in labels[name]), default=""
    )
    gap = [name for name in gap if name[8:] >= backup]
    if gap and fetch.command(server) and archived_content(server, gap[0]):
        del gap[0]
    write_gap(server, gap)
    return f"the WAL archive may lack {gap[0]}: take a new backup" if gap else None


def tend_primary(server: "Server") -> "Problems":
    """Advances and publishes the primary's horizon, and returns any archiving problems."""
    if server.sql.value("SHOW archive_mode") == "off":
        retain(server)
        return None, None
    note_timeline(server)
    flushed, size = map(int, server.sql.row(f"SELECT pg_current_wal_flush_lsn() - '0/0', {SIZE}"))
    ready = waiting(os.listdir(server.file(STATUS)))
    horizon = horizon_of(ready, flushed, timelines.newest(server), size)
    # Write the file before advancing the slot: a horizon behind the slot would look like a gap.
    if retain(server):
        write_horizon(server, *horizon)
        retain(server, horizon[0])
    failure = archiver_problem(server, ready) if ready else None
    return failure, None if failure else gap_problem(server)

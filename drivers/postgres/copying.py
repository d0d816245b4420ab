# SPDX-License-Identifier: Apache-2.0
"""The verbs `create`, `rebuild` and `clear`.

New data grows in the directory beside the data, as NEW. It is renamed to WHOLE when it is on disk,
and only then takes the place of the old.
"""

import fcntl
import os
import shutil
import subprocess
import time

import aside
import driver
from driver import Failure, say
from postgres import layout, replica, status, timelines, upstream, wal
from postgres.server import SHUT_DOWN, SHUT_DOWN_IN_RECOVERY, Progress, environment

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

    from postgres.server import Server

NEW, WHOLE, OLD = "new", "whole", "old"
#: Seconds.
SHUTDOWN, NO_PROGRESS = 600, 20
SENDERS_LEAST = 10


def data_id() -> str:
    if not driver.variable("DATA_ID"):
        raise Failure("FAILOVERD_DATA_ID is not set")
    return driver.variable("DATA_ID")


def begin(server: "Server") -> int:
    """Refuses a place where data cannot be exchanged, and clears up after a run that was killed.
    Returns a lock, which programs that outlive this one keep."""
    if os.path.ismount(server.data):
        raise Failure(
            f"{server.data} is a mount point, so a new copy cannot take its place: "
            "move the data into a directory below it"
        )
    driver.check_writable(os.path.dirname(server.data))
    server.store_password()
    lock = os.open(server.beside(), os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise Failure(f"an earlier copy into {server.data} is still running") from None
    if os.path.exists(server.beside(WHOLE)) and not os.path.exists(server.data):
        put_in_place(server)
    for name in (NEW, WHOLE, OLD):
        discard(server.beside(name))
    return lock


def discard(data: str) -> None:
    if os.path.islink(data + "/pg_wal"):
        shutil.rmtree(os.path.realpath(data + "/pg_wal"), ignore_errors=True)
    if os.path.exists(data):
        with driver.Heartbeat(f"removing {data}"):
            shutil.rmtree(data)


def move(source: str, target: str) -> None:
    os.rename(source, target)
    for path in (source, target):
        driver.sync(os.path.dirname(path))


def unused(stem: str) -> str:
    """A name with the time in it."""
    name = f"{stem}-{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"
    return next(name + "+" * n for n in range(100) if not os.path.lexists(name + "+" * n))


def put_in_place(server: "Server") -> None:
    driver.remove(server.beside(layout.REWINDING))
    move(server.beside(WHOLE), server.data)


def exchange(server: "Server", keep: bool) -> None:
    move(server.beside(NEW), server.beside(WHOLE))
    if keep and layout.entries(server.data):
        place = unused(server.data + ".kept")
        move(server.data, place)
        say(f"the earlier data is kept in {place}")
    elif os.path.exists(server.data):
        move(server.data, server.beside(OLD))
    put_in_place(server)
    discard(server.beside(OLD))


def take_over(server: "Server") -> None:
    """From the distribution, which is not to start the server again."""
    start_conf = os.path.dirname(server.config) + "/start.conf"
    if text := driver.read(start_conf):
        lines = (
            "manual" if line.partition("#")[0].strip() == "auto" else line
            for line in text.split("\n")
        )
        driver.write(start_conf, "\n".join(lines), 0o644)
    server.stop(SHUTDOWN)
    server.remove_locks()


def initialize(server: "Server") -> None:
    server.output_of(
        "initdb",
        "-D",
        server.beside(NEW),
        "--auth-local=peer",
        "--data-checksums",
        "--auth-host=scram-sha-256",
        "--encoding=UTF8",
        "--locale=C.UTF-8",
        *driver.param("initdb", "").split(),
    )
    exchange(server, keep=True)


def for_replication(server: "Server") -> dict[str, str]:
    """The settings that rule replication out, with values that do not."""
    settings = server.settings()
    changes = {
        name: str(SENDERS_LEAST)
        for name in ("max_wal_senders", "max_replication_slots")
        if settings.get(name, "").isdigit() and int(settings[name]) < SENDERS_LEAST
    }
    if settings.get("wal_level") == "minimal":
        changes["wal_level"] = "replica"
    return changes


def create(server: "Server") -> None:
    mark = data_id()
    begin(server)
    if server.has_tablespaces():
        raise Failure(f"{server.data} has tablespaces, which this driver cannot copy")
    if not server.is_whole() and layout.entries(server.data):
        raise Failure(
            f"{server.data} has only part of a database: move it away to start over, "
            f"or restore it and remove {server.beside(layout.REWINDING)}"
        )
    take_over(server)
    if not server.is_whole():
        initialize(server)
    server.configure({**for_replication(server), **replica.AS_REPLICA})
    if not server.has(layout.SIGNAL):
        # A replica goes by the settings in pg_control, which only a writable server updates.
        server.output_of("postgres", "--single", *server.arguments(), "template1")
    server.keep_replica()
    for name in (layout.BY_HAND, layout.DIVERGED):
        driver.remove(server.file(name))
    if not server.data_id():
        driver.write(server.beside(layout.STOPPED_PRIMARY), "")
    elif server.data_id() != mark:  # another copy may have more of this timeline
        driver.remove(server.beside(layout.STOPPED_PRIMARY))
    timelines.forget_unused(server)
    timelines.adopt(server)
    driver.write(server.file(layout.ID), mark + "\n")


def run(server: "Server", lock: int, program: str, *arguments: str) -> tuple[bool, list[str]]:
    """Passes on what it prints, but no line twice: one that hangs must fall silent. Returns whether
    it has succeeded, and the lines that are no report of progress."""
    lines: list[str] = []
    last = None
    with subprocess.Popen(
        [server.program(program), "--progress", *arguments],
        text=True,
        errors="replace",
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        pass_fds=[lock],
        env={**environment(), "LC_ALL": "C"},
    ) as child:
        assert child.stdout
        for line in child.stdout:
            if line != last:
                say(last := line)
            if " kB (" not in line and len(lines) < 100:
                lines.append(line.strip())
    return child.returncode == 0, lines


def sync_tree(top: str) -> None:
    """As pg_basebackup would, but not in silence."""
    reported = time.monotonic()
    for directory, _, names in os.walk(top, followlinks=True):
        for path in (*(f"{directory}/{name}" for name in names), directory):
            driver.sync(path)
            if time.monotonic() > reported + 1:
                reported = time.monotonic()
                say(f"writing {path} to disk")


def copy(server: "Server", primary: upstream.Primary, lock: int, keep: bool) -> None:
    if primary.sql.holds(
        "EXISTS (SELECT FROM pg_tablespace WHERE pg_tablespace_location(oid) LIKE '/%')"
    ):
        raise Failure(f"{primary.node} has tablespaces, which this driver cannot copy")
    new, options = server.beside(NEW), []
    if os.path.islink(server.file("pg_wal")):
        place = os.path.dirname(os.path.realpath(server.file("pg_wal")))
        options = ["--waldir", unused(place + "/pg_wal")]
    primary.claim_slot(anew=True)
    try:
        is_done, lines = run(
            server,
            lock,
            "pg_basebackup",
            "-D",
            new,
            "-d",
            primary.conninfo(),
            "--no-password",
            "--checkpoint=fast",
            "--no-manifest",
            "--no-sync",
            "--no-clean",
            "--slot",
            primary.slot,
            *options,
        )
        if not is_done:
            errors = [line for line in lines if "error:" in line] or lines or ["it was killed"]
            raise Failure(f"cannot copy from {primary.node}: {errors[0]}")
        if driver.read(f"{new}/{layout.ID}", "").strip() != primary.data_id:
            raise Failure(f"the data on {primary.node} has changed its id")
        driver.write(f"{new}/{layout.SIGNAL}", "")
        server.configure(replica.AS_REPLICA, new)
        sync_tree(new)
    except (Failure, OSError):
        discard(new)
        raise
    exchange(server, keep)


def recover(server: "Server", has_recovered: "Callable[[], bool]") -> None:
    """Runs the server until then, or until it no longer gets on, and shuts it down."""
    progress = Progress(server.replay_mark)
    is_alone = not server.settings().get("primary_conninfo")

    def is_over() -> bool:
        if progress.stalled_for() > NO_PROGRESS or is_alone and status.is_stuck(server):
            raise Failure("the server does not get on with its recovery")
        return server.is_ready() and has_recovered()

    try:
        server.launch(is_over, {"update_process_title": "on"})
    finally:
        server.stop(SHUTDOWN)


def replayed_position(server: "Server") -> int:
    """Also leaves the server shut down cleanly, as pg_rewind needs it."""
    position: list[str] = []

    def has_replayed() -> bool:
        position[:] = server.sql.row(f"SELECT {status.IS_IDLE}, {status.REPLAYED}")
        return position[0] == "t"

    replica.prepare(server)
    recover(server, has_replayed)
    if server.control()[1] not in (SHUT_DOWN, SHUT_DOWN_IN_RECOVERY):
        raise Failure("the server does not shut down cleanly")
    return int(position[1])


def rewind(server: "Server", primary: upstream.Primary, lock: int) -> None:
    """Raises Failure if a new copy is needed."""
    both, are_same = primary.shared()
    if not are_same:
        raise Failure(f"another timeline has the same number on {primary.node}")
    position = replayed_position(server)
    if primary.has_overwritten(position):
        raise Failure(f"{primary.node} has other WAL on the same timeline")
    if min(position, primary.end_of(both[-1])) < primary.oldest:
        raise Failure(f"{primary.node} no longer has the WAL that it needs")
    primary.claim_slot()
    if not primary.obstacle(position):
        return
    if primary.sql.holds(f"timeline_id < {primary.timeline} FROM pg_control_checkpoint()"):
        primary.sql.query("CHECKPOINT")  # pg_rewind 15 takes the timeline from the last one
    driver.write(server.beside(layout.REWINDING), "")
    is_done, lines = run(
        server,
        lock,
        "pg_rewind",
        "-D",
        server.data,
        "--no-ensure-shutdown",
        "--source-server",
        primary.conninfo() + " dbname=postgres",
    )
    has_begun = any("need to copy" in line for line in lines)
    if not has_begun and any("error:" in line or "no rewind" in line for line in lines):
        driver.remove(server.beside(layout.REWINDING))
    if not is_done or not has_begun:
        raise Failure("pg_rewind has not rewound it")
    # The data is whole only with WAL that the primary has written since.
    driver.write(server.file(layout.SIGNAL), "")
    server.configure({**replica.AS_REPLICA, **primary.receiver_settings()})
    primary.sql.query("SELECT pg_current_xact_id()")
    recover(server, lambda: server.sql.holds(status.IS_STREAMING))
    server.configure(replica.AS_REPLICA)
    driver.remove(server.beside(layout.REWINDING))


def has_own_commits(server: "Server", primary: upstream.Primary) -> bool:
    """Whether the copy may have a commit that the primary lacks. Any doubt counts as one."""
    both, are_same = primary.shared()
    if not are_same or both[-1] != timelines.own(server)[-1]:
        return True
    try:
        start, end = primary.end_of(both[-1]), replayed_position(server)
        if primary.has_overwritten(end):
            return True
        if end <= start:
            return False
        with driver.Heartbeat("reading the WAL that the primary lacks"):
            return bool(
                server.output_of(
                    "pg_waldump",
                    "--path",
                    server.file("pg_wal"),
                    "--timeline",
                    str(both[-1]),
                    "--start",
                    wal.lsn(start),
                    "--end",
                    wal.lsn(end),
                    "--rmgr=Transaction",
                    "--limit=1",
                ).count("rmgr:")
            )
    except (Failure, OSError) as failure:
        say(f"cannot tell whether it has commits of its own: {failure}")
        return True


def must_keep(server: "Server", primary: upstream.Primary) -> bool:
    """The daemon's proof is about the copy that it has watched, not about one that was put back."""
    if not server.is_whole() or primary.mismatch() or server.has(layout.WAS_KEPT):
        return True
    return not driver.may_rewind() and has_own_commits(server, primary)


def clear(server: "Server") -> None:
    aside.clear(server.beside())


def rebuild(server: "Server") -> None:
    primary = upstream.Primary(server, driver.variable("PRIMARY"), SHUTDOWN)
    if primary.data_id != data_id():
        raise Failure(f"the data on {primary.node} does not have the id {data_id()}")
    # "postgres (PostgreSQL) 15.4 (Debian 15.4-1)"
    version = server.output_of("postgres", "--version").split()[2].partition(".")[0]
    if version != primary.version:
        raise Failure(
            f"{primary.node} runs PostgreSQL {primary.version}, but this node has "
            f"{version}: install the same major version"
        )
    lock = begin(server)
    take_over(server)
    is_rewinding = os.path.exists(server.beside(layout.REWINDING))
    if server.data_id() and not is_rewinding:
        server.keep_replica()
    if is_rewinding:
        keep = server.data_id() != primary.data_id
    else:
        keep = must_keep(server, primary)
    if keep and server.data_id():
        aside.report(server.beside())
        driver.write(server.file(layout.WAS_KEPT), "")
    if not keep and not is_rewinding:
        try:
            rewind(server, primary, lock)
            driver.remove(server.file(layout.DIVERGED))
            return
        except Failure as failure:
            say(f"making a new copy: {failure}")
        primary = upstream.Primary(server, primary.node, SHUTDOWN)
    copy(server, primary, lock, keep)

# SPDX-License-Identifier: Apache-2.0
"""Recovers a restored backup from the WAL archive: to become the role's data, or a replica.

These are the only runs of the server with a restore_command. Throughout them the data has
recovery.signal, so it has no id, and a run that is killed is simply repeated.
"""

import driver
from driver import Failure
from failoverd_drivers.postgresql import configuration, fetch, layout, timelines, wal
from failoverd_drivers.postgresql.server import IN_PRODUCTION, SHUT_DOWN, Progress, until

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

    from failoverd_drivers.postgresql.server import Overrides, Server
    from failoverd_drivers.postgresql.upstream import Primary

#: Timeouts in seconds: for a shutdown, and for a recovery that makes no progress.
SHUTDOWN, NO_PROGRESS = 600, 20
#: The number of a timeline's first segments that are searched for its signature.
SIGNED_WITHIN = 8


def recover(server: "Server", has_recovered: "Callable[[], bool]", more: "Overrides" = ()) -> None:
    """Runs a replica until `has_recovered` holds or the replay stalls, and shuts it down."""
    progress = Progress(server.replay_mark)

    def is_over() -> bool:
        if progress.stalled_for() > NO_PROGRESS:
            raise Failure("the server's recovery makes no progress")
        return has_recovered()

    try:
        server.launch(is_over, {"update_process_title": "on", **dict(more)})
    finally:
        server.stop(SHUTDOWN)


def restore_command(server: "Server") -> str:
    if not (command := fetch.command(server)):
        raise Failure("the restored data needs WAL from the archive: set restore_command")
    return command


def from_archive(server: "Server", name: str) -> bytes:
    """Returns the content of an archived file, which is empty if the archive lacks the file."""
    attempt = fetch.Fetch(server, name, "probe")
    until(attempt.has_ended)
    return attempt.finish() or b""


def former_id(server: "Server") -> str:
    """Returns the id that the data had when it was backed up."""
    place = layout.ID if server.has(layout.ID) else layout.RESTORING
    return driver.read(server.file(place), "").strip()


class Lineage:
    """The timelines that a recovery of this backup would follow to the end of the archive."""

    def __init__(self, server: "Server") -> None:
        control, self.server = server.control_data(), server
        self.first = self.latest = int(control["Latest checkpoint's TimeLineID"])
        self.size = int(control["Bytes per WAL segment"])
        self.ends: dict[int, int] = {}
        while history := from_archive(server, f"{self.latest + 1:08X}.history"):
            self.latest += 1
            self.ends = timelines.parse_history(history.decode(errors="replace"))

    def segment(self, timeline: int, position: int) -> bytes:
        return from_archive(self.server, wal.segment_name(timeline, position, self.size))

    def bypassed(self) -> "int | None":
        """Returns a timeline with archived WAL that the recovery would skip. After a promotion the
        archive has no complete segment of the old timeline at the fork. After a trial restore it
        has one, if the primary has archived that far."""
        for timeline in range(self.first, self.latest):
            if timeline not in self.ends or self.segment(timeline, self.ends[timeline]):
                return timeline
        return None

    def is_signed(self, timeline: int) -> "bool | None":
        """Returns whether a primary of the role has begun the timeline; None if the archive has no
        WAL of it."""
        name = timelines.signature(former_id(self.server), timeline).encode()
        for number in range(SIGNED_WITHIN):
            content = self.segment(timeline, self.ends[timeline - 1] + number * self.size)
            if not content:
                return False if number else None
            if name in content:
                return True
        return False

    def foreign(self) -> "int | None":
        """Returns the last timeline with WAL, unless it is the role's, which vouches for the
        earlier ones too. Call it only if no timeline is bypassed."""
        for timeline in range(self.latest, self.first, -1):
            if (is_signed := self.is_signed(timeline)) is not None:
                return None if is_signed else timeline
        return None


def check_lineage(lineage: Lineage) -> None:
    if timeline := lineage.bypassed():
        raise Failure(
            f"timeline {lineage.latest} bypasses WAL of timeline {timeline}, and either may be "
            "from a trial restore: set recovery_target_timeline to a number"
        )
    if timeline := lineage.foreign():
        raise Failure(
            f"timeline {timeline} lacks the role's signature, and may be from a trial restore: set "
            "recovery_target_timeline to a number"
        )


def check_timeline(server: "Server") -> None:
    """Refuses to follow a newer timeline in the archive, which may be from a trial restore. A node
    that has not seen the role's timeline has to judge by the archive alone."""
    system, _, last = driver.read(server.beside(layout.LAST_TIMELINE), "").strip().partition(" ")
    if system != str(server.control()[0]):
        check_lineage(Lineage(server))
    elif from_archive(server, f"{int(last) + 1:08X}.history"):
        raise Failure(
            f"this node last saw timeline {last}, but the archive has a later one, perhaps of a "
            "trial restore: set recovery_target_timeline to a number"
        )


def check_archive(server: "Server") -> None:
    """Refuses a restore without a target if the archive lacks the last segment that this node
    wrote. The restore would silently end where the archive does."""
    note = server.beside(layout.UNARCHIVED)
    if not (name := driver.read(note)) or server.recovery_target() or server.has("pg_wal/" + name):
        return
    if not from_archive(server, name):
        raise Failure(
            f"the archive lacks {name}: archive it from the old data, with the segments before it, "
            f"or give their commits up by removing {note}"
        )


def recover_to_target(server: "Server") -> None:
    """Performs the recovery that the administrator has configured, without any clients."""
    if server.has(layout.RESTORING) and not server.has(layout.RECOVERY):
        if server.control()[1] in (IN_PRODUCTION, SHUT_DOWN):  # an earlier run has finished
            driver.remove(server.file(layout.RESTORING))
            return
    check_archive(server)
    driver.write(server.file(layout.RECOVERY), "")
    wishes = (
        each.get("recovery_target_timeline", "latest")
        for each in (server.settings(), layout.read_settings(server.config))
    )
    more = {
        "restore_command": restore_command(server),
        # A backup from version 0.9.0 has `latest` in postgresql.auto.conf.
        "recovery_target_timeline": next((wish for wish in wishes if wish != "latest"), "latest"),
        "recovery_target_action": "promote",
        "hot_standby": "off",
        "listen_addresses": "",
        "update_process_title": "on",
        **server.recovery_target(),
    }
    if more["recovery_target_timeline"] == "latest":
        check_timeline(server)
    driver.write(server.file(layout.RESTORING), former_id(server))
    for name in (layout.ID, layout.SIGNAL, layout.TAGS, layout.ARCHIVED, layout.ARCHIVE_GAP):
        driver.remove(server.file(name))

    def read_mark() -> list[str]:
        """The recovery ends with a checkpoint, during which only the bytes written change."""
        return [server.replay_mark(), *server.of_process("checkpointer", "io").split()[3:4]]

    progress = Progress(read_mark, lambda: server.replay_mark() or "ending the recovery")

    def is_over() -> bool:
        progress.stalled_for()  # only reports progress; the daemon stops a stuck recovery
        return server.is_ready()

    try:
        server.launch(is_over, more)
    finally:
        server.stop(SHUTDOWN)
    driver.remove(server.file(layout.RESTORING))


def catch_up(server: "Server", primary: "Primary") -> None:
    """Makes a restored backup a replica that follows only the primary's timeline."""
    tags = timelines.read_tags(server)
    starts = timelines.parse_starts(timelines.read_starts(server))
    if (
        server.control()[0] != primary.system
        or not tags.items() <= primary.tags.items()
        or not set(starts) <= set(timelines.parse_starts(primary.starts))
    ):
        raise Failure(f"the backup is not from the history of {primary.node}")
    more = {
        "restore_command": restore_command(server),
        "recovery_target_timeline": str(primary.timeline),
    }
    for name in (layout.RECOVERY, layout.SIGNAL):
        driver.write(server.file(name), "")
    configuration.refresh(server, primary)
    if not fetch.command(server):  # only the backup's own settings had a restore_command
        server.configure({layout.SAVED_RESTORE_COMMAND: more["restore_command"]})
    primary.copy_history(1)
    primary.bridge_short_timelines(0)
    primary.claim_slot(recreate=True)
    server.configure({**layout.AS_REPLICA, **primary.receiver_settings()})
    recover(server, server.is_streaming, more)
    if timelines.ends(server) != primary.ends:
        raise Failure(f"the archive has another timeline {primary.timeline}")
    server.configure(layout.AS_REPLICA)
    server.seal().remove()
    driver.write(server.file(layout.ID), primary.data_id + "\n")
    for name in (layout.RESTORING, layout.RECOVERY):
        driver.remove(server.file(name))

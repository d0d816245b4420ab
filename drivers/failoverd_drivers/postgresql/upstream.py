# SPDX-License-Identifier: Apache-2.0
"""The primary as a replica sees it, and whether the local copy can follow it."""

import os

import driver
from driver import Failure
from failoverd_drivers.postgresql import client, layout, slots, timelines, tls, wal
from failoverd_drivers.postgresql.timelines import history_name

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

#: Timeouts in seconds. `status` must not wait long for a lost primary. Other verbs must succeed
#: even with a busy primary, and the daemon cancels them when there is a new owner.
REACH, ANSWER, LOGIN = 0.25, 2, 20
CHUNK = 1 << 20


def quoted(value: str) -> str:
    """Quotes a value for a connection string."""
    return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'"


class Primary:
    """The state of another node's server, queried as the replication role."""

    def __init__(self, server: "Server", node: str, seconds: float = ANSWER) -> None:
        self.server, self.node, self.port = server, node, server.port()
        self.sql = self.connect(seconds)
        if self.sql.holds("pg_is_in_recovery()"):
            raise Failure(f"PostgreSQL on {node} is not the primary")
        version, system, position, segment, size, oldest = self.sql.row("""
            SELECT current_setting('server_version_num'), system_identifier,
                pg_current_wal_flush_lsn() - '0/0', pg_walfile_name(pg_current_wal_lsn()),
                pg_size_bytes(current_setting('wal_segment_size')),
                (SELECT min(substr(name, 9)) FROM pg_ls_dir('pg_wal', true, false) name
                 WHERE length(name) = 24)
            FROM pg_control_system()""")
        self.version, self.system = str(int(version) // 10000), int(system)
        self.position, self.timeline = int(position), int(segment[:8], 16)
        self.segment_size = int(size)
        self.oldest = (int(oldest[:8], 16) << 32) + int(oldest[8:], 16) * self.segment_size
        data_id, tags, self.starts, history = self.read(
            layout.ID, layout.TAGS, layout.STARTS, history_name(self.timeline)
        )
        self.data_id, self.tags = data_id.strip(), timelines.parse_tags(tags)
        self.ends = timelines.parse_history(history)
        if self.timeline not in self.tags:
            raise Failure(f"PostgreSQL on {node} was not promoted by failoverd")
        tag = timelines.last_tag(self.tags, self.starts, self.timeline)
        self.slot = slots.stem(driver.variable("NODE")) + tag

    def connect(self, seconds: "float | None", **keywords: str) -> client.Connection:
        """Connects to the node, and sets `addresses`, with the one that answered first."""
        addresses = driver.nodes().get(self.node)
        if not addresses:
            raise Failure(f"'{self.node}' is not a node of the role")
        for address in addresses:
            self.addresses = sorted(addresses, key=address.__ne__)
            try:
                return client.connect(
                    f"PostgreSQL on {self.node}",
                    seconds,
                    REACH,
                    host=address,
                    port=self.port,
                    user=layout.ROLE,
                    password=driver.variable("SECRET"),
                    **tls.client_options(client.version()),
                    **keywords,
                )
            except client.Unreachable as failure:
                last = failure
        raise last

    def read(self, *names: str) -> list[str]:
        """Returns the texts of files in the primary's data directory; '' for a missing file."""
        calls = (
            f"encode(pg_read_binary_file('{name}', 0, 1000000, true), 'hex')" for name in names
        )
        return [
            bytes.fromhex(text or "").decode(errors="surrogateescape")
            for text in self.sql.row("SELECT " + ", ".join(calls))
        ]

    def download(self, name: str, path: str) -> None:
        """Copies a whole WAL segment durably, unless the primary has removed it meanwhile."""
        temporary = self.server.file("pg_wal/xlogtemp.failoverd")
        with open(temporary, "wb") as file:
            for offset in range(0, self.segment_size, CHUNK):
                call = f"pg_read_binary_file('{name}', {offset}, {CHUNK}, true)"
                if not (text := self.sql.value(f"SELECT encode({call}, 'hex')")):
                    return
                file.write(bytes.fromhex(text))
        driver.sync(temporary)
        os.rename(temporary, path)
        driver.sync(os.path.dirname(path))

    def tablespaces(self) -> list[str]:
        rows = self.sql.query("SELECT pg_tablespace_location(oid) FROM pg_tablespace")
        return [location for (location,) in rows if location.startswith("/")]

    def conninfo(self) -> str:
        """Returns the connection string for the WAL receiver, pg_basebackup and pg_rewind."""
        options = {
            "passfile": self.server.beside(layout.PASSWORD),
            **tls.client_options(int(self.version)),
        }
        return (
            f"host={','.join(self.addresses)} port={self.port} user={layout.ROLE} "
            f"connect_timeout={LOGIN} gssencmode=disable "
            + " ".join(f"{name}={quoted(value)}" for name, value in options.items())
        )

    def receiver_settings(self) -> dict[str, str]:
        return {
            "primary_slot_name": self.slot,
            "primary_conninfo": f"{self.conninfo()} dbname=postgres application_name={self.slot} "
            "options='-c wal_sender_timeout=10s -c tcp_user_timeout=10s'",
        }

    def slot_state(self) -> "str | None":
        """Returns the state of this node's slot: 'active', 'idle', 'lost', or None if missing."""
        return self.sql.value(f"""
            SELECT CASE WHEN wal_status = 'lost' THEN 'lost' WHEN active THEN 'active'
                ELSE 'idle' END
            FROM pg_replication_slots WHERE slot_name = '{self.slot}'""")

    def claim_slot(self, recreate: bool = False) -> None:
        """Makes this node's slot usable. A connection that the node has lost may still hold it."""
        state = self.slot_state()
        if state == "active":
            self.sql.query(
                "SELECT pg_terminate_backend(active_pid, 1000) "
                f"FROM pg_replication_slots WHERE slot_name = '{self.slot}'"
            )
        if state == "lost" or state and recreate:
            self.sql.query(f"SELECT pg_drop_replication_slot('{self.slot}')")
        if state in (None, "lost") or recreate:
            self.sql.query(f"SELECT pg_create_physical_replication_slot('{self.slot}', true)")

    def mismatch(self) -> "str | None":
        """Returns why the copy has nothing in common with the primary's data, or None."""
        version = driver.read(self.server.file("PG_VERSION"), "").strip()
        if version != self.version:
            return f"the data is from PostgreSQL {version}, but {self.node} runs {self.version}"
        if self.server.data_id() != self.data_id or self.server.control()[0] != self.system:
            return f"{self.node} has other data"
        if self.server.has(layout.BY_HAND):
            return "it was made writable by hand"
        return None

    def shared(self) -> tuple[list[int], bool]:
        """Returns the copy's timelines whose numbers the primary has too, and whether all of them
        are really the same timelines."""
        tags = timelines.read_tags(self.server)
        both = [n for n in timelines.own(self.server) if n in self.ends or n == self.timeline]
        return both, bool(both) and all(tags.get(n) == self.tags.get(n) for n in both)

    def agrees_after(self, timeline: int) -> bool:
        """Returns whether the copy's history files after `timeline` match the primary's."""
        for name in map(history_name, range(timeline + 1, timelines.newest(self.server) + 1)):
            if driver.read(self.server.file(name)) not in (None, *self.read(name)):
                return False
        return True

    def end_of(self, timeline: int) -> int:
        """Returns the position up to which the primary's WAL equals that of `timeline`."""
        return min([end for n, end in self.ends.items() if n >= timeline] + [self.position])

    def has_overwritten(self, position: int) -> bool:
        """Returns whether the primary has continued a timeline of which the copy already had more.
        The primary was then restored, and pg_rewind would not find where the two differ."""
        known = timelines.parse_starts(timelines.read_starts(self.server))
        own, ends = timelines.own(self.server), timelines.ends(self.server)
        return any(
            n in own and start < min(position, position if n == own[-1] else ends[n])
            for n, start, _ in set(timelines.parse_starts(self.starts)) - set(known)
        )

    def obstacle(self, position: int) -> "str | None":
        """Returns why the copy cannot follow the primary from this position, or None."""
        if reason := self.mismatch():
            return reason
        both, are_same = self.shared()
        if (
            not are_same
            or both[-1] != timelines.own(self.server)[-1]
            or not self.agrees_after(both[-1])
        ):
            return f"it is on a timeline that {self.node} does not have"
        if position > self.end_of(both[-1]) or self.has_overwritten(position):
            return f"it has WAL that {self.node} does not have"
        if position < self.oldest:
            return f"{self.node} no longer has the WAL that this copy needs"
        return None

    def has_cut_off(self, replayed: int) -> bool:
        """Returns whether the primary's history leaves the copy's at a record of which the copy has
        only the beginning, up to the end of a segment. A disk without room for the next segment
        leaves such a record."""
        ended = (n for n, end in self.ends.items() if end == replayed)
        return any(wal.leaves_segment(self.server, n, replayed, self.segment_size) for n in ended)

    def begin_segment(self, old: int, position: int) -> None:
        """Creates the first segment of the timeline after `position` from the last segment of the
        old one, which it repeats. The receiver would slowly write a file of zeros, and then fill
        it: if the primary were lost in between, that file would hide WAL that the copy has."""
        offset = position % self.segment_size
        name = wal.segment_name(old, position, self.segment_size)[8:]
        new = min((n for n, end in self.ends.items() if end > position), default=self.timeline)
        source = self.server.file(f"pg_wal/{old:08X}{name}")
        temporary = self.server.file("pg_wal/xlogtemp.failoverd")  # the server removes such files
        if not os.path.exists(source):
            return
        with open(source, "rb") as earlier, open(temporary, "wb") as file:
            os.fchmod(file.fileno(), os.fstat(earlier.fileno()).st_mode)
            os.posix_fallocate(file.fileno(), 0, self.segment_size)
            file.write(earlier.read(offset))
        driver.sync(temporary)
        os.rename(temporary, self.server.file(f"pg_wal/{new:08X}{name}"))

    def bridge_short_timelines(self, replayed: int) -> None:
        """Downloads each segment that the primary cannot stream to a copy at position `replayed`.

        The WAL sender reads the end of a timeline from the first segment of the next timeline. If
        that timeline ended in the same segment, a server that archives has renamed the file to
        .partial, and the sender fails forever. The last timeline that begins in the segment has the
        same WAL in its file, and the startup process prefers that file.
        See tests/real/assumptions/postgresql-two-promotions-strand-a-standby.sh.

        Call this after `copy_history`. Without the history, nothing shows whose timeline the file
        belongs to, and the copy would replay it for another timeline with the same number."""
        size, numbers = self.segment_size, sorted(self.ends)
        successor = dict(zip(numbers, [*numbers[1:], self.timeline]))
        missed: dict[int, list[int]] = {}
        for timeline in numbers:
            if self.ends[timeline] > replayed:
                missed.setdefault(self.ends[timeline] // size, []).append(successor[timeline])
        for segment, begun in missed.items():
            *short, last = ("pg_wal/" + wal.segment_name(n, segment * size, size) for n in begun)
            if not self.server.has(last) and not all(map(self.has_file, short)):
                self.download(last, self.server.file(last))

    def has_file(self, name: str) -> bool:
        return self.sql.holds(f"pg_read_binary_file('{name}', 0, 1, true) IS NOT NULL")

    def copy_history(self, known: int) -> None:
        """Gives the copy the primary's tags, and the history files after timeline `known`."""
        timelines.write_tags(self.server, self.tags)
        if self.starts != timelines.read_starts(self.server):
            driver.write(self.server.file(layout.STARTS), self.starts)
        for name in map(history_name, range(known + 1, self.timeline + 1)):
            if text := self.read(name)[0]:
                driver.write(self.server.file(name), text)

    def teach(self, replayed: int) -> None:
        """Prepares the copy for the primary's timeline, which saves the receiver a connection."""
        known = timelines.own(self.server)[-1]
        timelines.write_tags(self.server, self.tags)
        is_next = known == max(self.ends, default=0) and replayed % self.segment_size != 0
        # The new segment also hides a record that was cut off.
        if self.ends.get(known) == replayed and (is_next or self.has_cut_off(replayed)):
            self.begin_segment(known, replayed)
        self.copy_history(known)
        self.bridge_short_timelines(replayed)

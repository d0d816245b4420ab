# SPDX-License-Identifier: Apache-2.0
"""The history of the local copy: its timelines, and the tag of each.

PostgreSQL gives a new timeline the next number that it does not know. So two nodes that are
promoted one after the other can both begin timeline 2, even at the same position, and neither a
replica nor pg_rewind tells the two apart. The tags of the promotions distinguish them, and a
timeline without a tag was not made by failoverd.

A stopped primary continues its timeline. If it was restored from a backup, it writes a second
history on that timeline. So each such start has a tag too, and a position.
"""

import os

import driver
from failoverd_drivers.postgresql import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

#: The text of a history file whose only purpose is to keep PostgreSQL from using its number.
PLACEHOLDER = "# The WAL archive has another timeline with this number.\n"


def history_name(timeline: int) -> str:
    return f"pg_wal/{timeline:08X}.history"


def histories(server: "Server") -> list[int]:
    names = os.listdir(server.file("pg_wal"))
    return sorted(int(name[:8], 16) for name in names if name[8:] == ".history")


def segments(server: "Server") -> list[str]:
    names = os.listdir(server.file("pg_wal"))
    return sorted(name for name in names if len(name) == 24 and name.isalnum())


def is_placeholder(server: "Server", timeline: int) -> bool:
    return driver.read(server.file(history_name(timeline))) == PLACEHOLDER


def newest(server: "Server") -> int:
    """Returns the newest timeline that the copy knows, which is the one that it replays up to."""
    return next((n for n in reversed(histories(server)) if not is_placeholder(server, n)), 1)


def parse_lsn(text: str) -> int:
    high, low = text.split("/")
    return int(high, 16) << 32 | int(low, 16)


def parse_history(text: str) -> dict[int, int]:
    """Parses a history file into the position at which each earlier timeline ended."""
    lines = (words for words in map(str.split, text.splitlines()) if words and words[0].isdigit())
    return {int(words[0]): parse_lsn(words[1]) for words in lines}


def ends(server: "Server") -> dict[int, int]:
    return parse_history(driver.read(server.file(history_name(newest(server))), ""))


def ancestry(server: "Server") -> list[int]:
    return [*ends(server), newest(server)]


def parse_tags(text: str) -> dict[int, str]:
    return {int(timeline): tag for timeline, tag in map(str.split, text.splitlines())}


def read_tags(server: "Server") -> dict[int, str]:
    return parse_tags(driver.read(server.file(layout.TAGS), ""))


def write_tags(server: "Server", tags: dict[int, str]) -> None:
    driver.write(server.file(layout.TAGS), "".join(f"{n} {tags[n]}\n" for n in sorted(tags)))


def own(server: "Server") -> list[int]:
    """Returns the copy's timelines, without those of which a receiver has fetched only the history
    file. A receiver does that before it finds that its slot is gone."""
    timelines = ancestry(server)
    known = {*read_tags(server), *(int(name[:8], 16) for name in segments(server))}
    while timelines[1:] and timelines[-1] not in known:
        timelines.pop()
    return timelines


def new_tag() -> str:
    return os.urandom(4).hex()


def signature(data_id: str, timeline: int) -> str:
    """Returns the name of the restore point with which a primary of the role begins a timeline."""
    return f"failoverd: data {data_id} begins timeline {timeline:08X}"


def adopt(server: "Server") -> None:
    """Tags every timeline in the copy's ancestry, so that none counts as foreign."""
    tags = read_tags(server)
    tags.setdefault(newest(server), driver.read(server.beside(layout.PROMOTING)) or new_tag())
    write_tags(server, {n: tags.get(n) or new_tag() for n in ancestry(server)})


def foreign_from(server: "Server") -> "int | None":
    """Returns the position at which the copy left failoverd's timelines, or None."""
    tags = read_tags(server)
    if not tags or newest(server) in tags or own(server)[-1] in tags:
        return None
    return max((end for n, end in ends(server).items() if n in tags), default=0)


def forget_unused(server: "Server") -> None:
    """Removes the history files of later timelines, which a stopped server would follow."""
    if not (tags := read_tags(server)):
        return
    last = max([own(server)[-1], *(n for n in histories(server) if n in tags)])
    for timeline in reversed(histories(server)):
        if timeline > last:
            driver.remove(server.file(history_name(timeline)))
    write_tags(server, {n: tag for n, tag in tags.items() if n <= last})


def parse_starts(text: str) -> list[tuple[int, int, str]]:
    """Returns the timeline, the position and the tag of each start of a stopped primary."""
    return [(int(n), int(position), tag) for n, position, tag in map(str.split, text.splitlines())]


def read_starts(server: "Server") -> str:
    return driver.read(server.file(layout.STARTS), "")


def last_tag(tags: dict[int, str], starts: str, timeline: int) -> str:
    """Returns the tag of the primary that writes on this timeline, or '' if there is none."""
    later = [tag for n, _, tag in parse_starts(starts) if n == timeline]
    return later[-1] if later else tags.get(timeline, "")


def current_tag(server: "Server") -> str:
    return last_tag(read_tags(server), read_starts(server), newest(server))

# SPDX-License-Identifier: Apache-2.0
"""The history of the local copy: its timelines, and the tag of each.

PostgreSQL gives a new timeline the next number that it does not know. So two nodes that are
promoted one after the other can both begin timeline 2, even at the same position, and neither a
replica nor pg_rewind tells the two apart. The tags of the promotions do.
"""

import os

import driver
from postgres import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from postgres.server import Server


def history_name(timeline: int) -> str:
    return f"pg_wal/{timeline:08X}.history"


def newest(server: "Server") -> int:
    """The newest timeline that the copy knows, which is the one that it replays up to."""
    names = os.listdir(server.file("pg_wal"))
    return max((int(name[:8], 16) for name in names if name[8:] == ".history"), default=1)


def parse_history(text: str) -> dict[int, int]:
    """The position at which each earlier timeline was left."""
    ends = {}
    for words in map(str.split, text.splitlines()):
        if words and words[0].isdigit():
            high, low = words[1].split("/")
            ends[int(words[0])] = int(high, 16) << 32 | int(low, 16)
    return ends


def ancestry(server: "Server") -> list[int]:
    timeline = newest(server)
    return [*parse_history(driver.read(server.file(history_name(timeline)), "")), timeline]


def parse_tags(text: str) -> dict[int, str]:
    return {int(timeline): tag for timeline, tag in map(str.split, text.splitlines())}


def read_tags(server: "Server") -> dict[int, str]:
    return parse_tags(driver.read(server.file(layout.TAGS), ""))


def write_tags(server: "Server", tags: dict[int, str]) -> None:
    driver.write(server.file(layout.TAGS), "".join(f"{n} {tags[n]}\n" for n in sorted(tags)))


def own(server: "Server") -> list[int]:
    """The ancestry without timelines of which a receiver has fetched only the history. It does so
    before it finds that its slot is gone."""
    timelines = ancestry(server)
    known = {
        *read_tags(server),
        *(
            int(name[:8], 16)
            for name in os.listdir(server.file("pg_wal"))
            if len(name) == 24 and name.isalnum()
        ),
    }
    while timelines[1:] and timelines[-1] not in known:
        timelines.pop()
    return timelines

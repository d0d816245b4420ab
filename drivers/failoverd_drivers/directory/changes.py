# SPDX-License-Identifier: Apache-2.0
"""Finds the files on the primary that have changed since a position, by their ctime.

rsync skips a file whose size and modification time are as before, but a program can set both. It
cannot set the ctime. Nothing is remembered about files: a position stands for a time.
"""

import time

from .local import regular_files

#: The kernel stamps files with a clock that is behind by up to one tick.
TICK_NS = 20 * 10**6
SECOND_NS = 10**9


def wall_offset() -> int:
    return time.time_ns() - time.clock_gettime_ns(time.CLOCK_BOOTTIME)


class Calendar:
    """Turns the positions of a term into times of the wall clock, which may have been set since."""

    def __init__(self, origin: int, first: int, idle_since: int) -> None:
        """`origin` is the time of position 0, in milliseconds since the boot. `first` is the term's
        first position. `idle_since` is the wall time at which the former term left the files."""
        self.origin, self.first, self.idle_since = origin, first, idle_since
        self.offset = wall_offset()
        #: Earlier offsets of the wall clock, each with a time since the boot after it was in use.
        self.former: list[tuple[int, int]] = []

    def earliest(self, position: int) -> int:
        """Returns a time that is not after the ctime of any change that `position` lacks."""
        if abs((offset := wall_offset()) - self.offset) > TICK_NS // 2:
            self.former.append((self.offset, time.clock_gettime_ns(time.CLOCK_BOOTTIME)))
            self.offset = offset
        then = (self.origin + position) * 10**6
        wall = then + min([self.offset, *(old for old, end in self.former if end >= then)])
        return min(wall, self.idle_since) if position < self.first else wall


def since(earliest: int) -> list[tuple[str, int, int]]:
    """Returns the name, size and modification time of each file changed since then. Blocks."""
    return [
        (name, facts.st_size, facts.st_mtime_ns)
        for name, facts in regular_files(".")
        # Some file systems keep only whole seconds.
        if facts.st_ctime_ns + TICK_NS + SECOND_NS * (facts.st_ctime_ns % SECOND_NS == 0)
        >= earliest
    ]

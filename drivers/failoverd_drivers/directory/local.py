# SPDX-License-Identifier: Apache-2.0
"""Saves the files that a program has written on a replica, which each pass replaces or deletes.

A pass leaves the files that it removes in a temporary directory. A file there was written locally
unless the replica had it, with this size and time, when it began to receive or from an earlier
pass. A write that keeps size and time shows only in the file's ctime, before the pass.
"""

import contextlib
import filecmp
import os
import stat

from .mark import IGNORED, WRITTEN_HERE

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator


def version(name: str, facts: os.stat_result) -> int:
    return hash((name, facts.st_size, facts.st_mtime_ns))


def regular_files(top: str) -> "Iterator[tuple[str, os.stat_result]]":
    """Yields the relative name and the attributes of each file that a pass could copy."""
    pending = [""]
    while pending:
        below = pending.pop()
        try:
            device, entries = os.lstat(f"{top}/{below}").st_dev, os.listdir(f"{top}/{below}")
        except OSError:  # rsync reports what cannot be read
            continue
        for name in (below + each for each in entries if below or each not in IGNORED):
            try:
                facts = os.lstat(f"{top}/{name}")
            except OSError:
                continue
            if stat.S_ISREG(facts.st_mode):
                yield name, facts
            elif stat.S_ISDIR(facts.st_mode) and facts.st_dev == device:
                pending.append(f"{name}/")


def numbered(path: str, number: int) -> str:
    return f"{path}.~{number}~" if number else path


class Received:
    """The versions of the files that came from the primary. All methods block."""

    def __init__(self, stored_at: int, idle_at: int) -> None:
        """The last complete pass ended at the wall time `stored_at`. No pass, not even one that
        failed, has written anything after `idle_at`."""
        self.known: set[int] = set()
        #: The ctime and the number of links that each file had when it was last known to be right.
        self.stamps: dict[str, tuple[int, int]] = {}
        #: The number of the last version of each name in WRITTEN_HERE.
        self.numbers: dict[str, int] = {}
        #: The files whose contents have to be compared with the primary's.
        self.doubted: set[str] = set()
        for name, facts in regular_files("."):
            self._note(name, facts)
            if facts.st_ctime_ns > stored_at:
                self.doubted.add(name)
            if facts.st_ctime_ns > idle_at:
                self.known.discard(version(name, facts))

    def _note(self, name: str, facts: os.stat_result) -> None:
        self.known.add(version(name, facts))
        self.stamps[name] = facts.st_ctime_ns, facts.st_nlink

    def add(self, names: "Iterable[str]") -> None:
        for name in names:
            with contextlib.suppress(OSError):
                self.stamps.pop(name, None)
                if stat.S_ISREG((facts := os.lstat(name)).st_mode):
                    self._note(name, facts)

    def find_doubted(self, changes: "Iterable[tuple[str, int, int]]") -> set[str]:
        """Returns the files that rsync would skip although they have changed here, or are among
        the primary's `changes`."""
        doubted, self.doubted = self.doubted, set()
        skipped = {hash(each) for each in changes}
        for name, facts in regular_files("."):
            present = version(name, facts)
            ctime, links = self.stamps.get(name, (None, 1))
            if present in skipped:
                doubted.add(name)
            if ctime != facts.st_ctime_ns and present in self.known:
                doubted.add(name)
                # A pass itself changes the ctime of a file when it adds or removes another link.
                if links == facts.st_nlink == 1:
                    self.known.discard(present)
        return doubted

    def save_others(self, replaced: str) -> None:
        """Moves the files in `replaced` that did not come from the primary to WRITTEN_HERE."""
        for name, facts in regular_files(replaced):
            if version(name, facts) in self.known:
                self.known.discard(version(name, facts))
                continue
            with contextlib.suppress(OSError):  # a full disk must not stop the replication
                self._save(f"{replaced}/{name}", name)

    def _save(self, source: str, name: str) -> None:
        """Numbers any part of the name that an earlier file has taken."""
        *directories, last = name.split("/")
        place = WRITTEN_HERE
        for directory in directories:
            number = 0
            while os.path.isfile(numbered(f"{place}/{directory}", number)):
                number += 1
            place = numbered(f"{place}/{directory}", number)
        os.makedirs(place, exist_ok=True)
        path = f"{place}/{last}"
        number = self.numbers.get(name, 0) if os.path.lexists(path) else 0
        while os.path.lexists(target := numbered(path, number)):
            filecmp.clear_cache()  # it trusts size and time
            if filecmp.cmp(source, target, shallow=False):
                return
            number += 1
        os.rename(source, target)
        self.numbers[name] = number

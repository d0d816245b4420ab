# SPDX-License-Identifier: Apache-2.0
"""Disk space that a driver holds back, so that its verbs work on a full disk.

A replica can join the in-sync set, and then take the role, only after the primary's driver has
written a few small files. Space that is merely freed would go to the server's clients first. So the
reserve consists of spare files, and `driver.write` overwrites one of them in place.
"""

import os

import driver

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

    from driver import Facts

SPARES, SPARE_BYTES = 32, 32 << 10
BALLAST = "ballast"
#: The reserve is refilled only if this many bytes are free, so that it never fills a disk itself.
ROOM = 32 << 20
#: A server may be unable to write with fewer free bytes than this.
EXHAUSTED = 64 << 10


def free_bytes(path: str) -> int:
    space = os.statvfs(path)
    return space.f_bavail * space.f_frsize


def allocate(path: str, size: int) -> None:
    """Creates a file that has its name only once it has all its blocks."""
    descriptor = os.open(temporary := os.path.dirname(path) + "/new", os.O_CREAT | os.O_RDWR, 0o600)
    try:
        os.posix_fallocate(descriptor, 0, size)
    finally:
        os.close(descriptor)
    os.rename(temporary, path)


class Reserve:
    """`place` returns a directory on the file system of the data that no copy includes. `ballast`
    is a number of further bytes, which `drop_ballast` gives to the server."""

    def __init__(self, place: "Callable[[], str]", ballast: int = 0) -> None:
        self.place = place
        self.sizes = {BALLAST: ballast} if ballast else {}
        self.sizes.update((str(number), SPARE_BYTES) for number in range(SPARES))

    def refill(self, facts: "Facts") -> None:
        """Completes the reserve of a copy with this status. No takeover waits for that."""
        is_running = facts.get("id") and facts["state"] in ("primary", "replica")
        if not is_running or driver.current_verb() != "status" or not driver.variable("SECRET"):
            return
        try:
            place = self.place()
            present = os.listdir(place) if os.path.isdir(place) else []
            missing = [name for name in self.sizes if name not in present]
            if missing and free_bytes(os.path.dirname(place)) >= ROOM:
                os.makedirs(place, 0o700, exist_ok=True)
                for name in missing:
                    allocate(f"{place}/{name}", self.sizes[name])
        except OSError:  # the daemon reports a sick disk, and the next status tries again
            pass

    def take(self, path: str) -> bool:
        """Renames a spare file to `path`, and returns whether there was one on that file system.
        A status gets none, because its periodic writes would leave nothing for the verbs."""
        for number in range(SPARES if driver.current_verb() != "status" else 0):
            try:
                os.rename(f"{self.place()}/{number}", path)
            except OSError:
                continue
            return True
        return False

    def drop_ballast(self) -> None:
        """Frees the ballast if the file system has no space left."""
        try:
            if free_bytes(self.place()) < EXHAUSTED:
                driver.remove(f"{self.place()}/{BALLAST}")
        except OSError:  # there is no reserve, or the disk takes no writes
            pass

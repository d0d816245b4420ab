# SPDX-License-Identifier: Apache-2.0
"""Recognizes a copy whose files were restored from a backup, however young that is.

A seal is a file among the data that names its own inode number and birth time, which no backup
program can restore. A new file replaces it whenever the copy has changed, so a restore that skips
unchanged files, or writes into the existing ones, also leaves a seal that names another file.

A copy with a broken seal is reported as user data without an id. The daemon neither promotes such
data nor replaces it without an operator. Data without a seal is believed, and gets one.
"""

import os

import driver
from driver import Failure

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

    from driver import Facts, Verbs

NAME = "failoverd.seal"
RESTORED = (
    'it is a restored backup: see "Restoring a backup" in failoverd-replication(7); if you have'
    " only moved the data, delete its failoverd.seal"
)
#: The other verbs are part of a takeover, which must not wait for the disk.
RENEWING_VERBS = ("status", "create", "start", "stop", "rebuild")
#: The magic numbers of ext4, XFS, Btrfs, F2FS, tmpfs and ZFS. Other file systems may change inode
#: numbers at each mount, and a file server may change birth times too.
LOCAL = (0xEF53, 0x58465342, 0x9123683E, 0xF2F52010, 0x01021994, 0x2FC12FC1)
OVERLAY = 0x794C7630
AT_EMPTY_PATH, STATX_BTIME = 0x1000, 0x800
#: All seals have this size, because a backup program fails if a file shrinks while it is read.
LENGTH = 160


def identity(descriptor: int) -> tuple[int, int]:
    """Returns a file's inode number and birth time, each 0 if it is unknown or may change."""
    import ctypes
    import struct

    libc, facts = ctypes.CDLL(None), ctypes.create_string_buffer(256)
    libc.fstatfs(descriptor, facts)
    kind = struct.unpack_from("L", facts)[0]
    if kind not in (*LOCAL, OVERLAY):
        return 0, 0
    has_failed = libc.statx(descriptor, b"", AT_EMPTY_PATH, STATX_BTIME, facts)
    mask, seconds, nanoseconds = struct.unpack_from("=I76xqI", facts)
    birth = 0 if has_failed or not mask & STATX_BTIME else seconds * 10**9 + nanoseconds
    return os.fstat(descriptor).st_ino * (kind != OVERLAY), birth


class Seal:
    """The seals in these directories. `age` stands for data files that can be restored without any
    of the directories: it rises when they are written, and is None if there are none."""

    def __init__(self, *directories: str, age: "int | None" = None) -> None:
        self.paths, self.age = [f"{each}/{NAME}" for each in directories], age

    def _is_broken(self, path: str) -> bool:
        try:
            with open(path, "rb", buffering=0) as file:
                number, birth, age = map(int, file.readall().split()[:3])
                pairs = zip((number, birth), identity(file.fileno()))
        except (FileNotFoundError, ValueError):  # a power cut may leave a seal empty
            return False
        except PermissionError:  # the driver has not written this file
            return True
        is_older = self.age is not None and self.age < age
        return is_older or any(noted and present and noted != present for noted, present in pairs)

    def is_broken(self) -> bool:
        return any(map(self._is_broken, self.paths))

    def remove(self) -> None:
        """Declares the data to be the node's own. The next status seals it again."""
        for path in self.paths:
            driver.remove(path)

    def _renew(self, path: str, progress: str, is_broken: bool) -> None:
        """A failure only leaves the former seal in force, so nothing is synced or reported."""
        rest = f"{self.age or 0} {progress}"
        try:
            if not is_broken and driver.read(path, "").strip().split(" ", 2)[2:] == [rest]:
                return
            with open(path + ".new", "wb", buffering=0) as file:
                number, birth = identity(file.fileno())
                is_whole = file.write(f"{number} {birth} {rest}".ljust(LENGTH).encode()) == LENGTH
            if is_whole:
                os.rename(path + ".new", path)
        except OSError:
            pass

    def judge(self, facts: "Facts") -> "Facts":
        """Returns the status of a copy with an id, corrected if the copy was restored."""
        is_broken = self.is_broken()
        # What an asynchronous driver has started runs on, whatever is put into its directory.
        if is_broken and not (facts.get("mode") == "async" and facts.get("resident")):
            if facts["state"] == "primary":  # with its id it is demoted, and gives the role up
                return {**facts, "position": 0, "durable": None, "detail": RESTORED}
            return {**facts, "id": None, "user-data": "yes", "detail": RESTORED}
        if driver.variable("SECRET") and driver.current_verb() in RENEWING_VERBS:
            for path in self.paths:
                self._renew(path, f"{facts['state']} {facts.get('position')}", is_broken)
        return facts


def judged(facts: "Facts", seal: "Callable[[], Seal]") -> "Facts":
    """Every status passes through here. `seal` is called only for a copy with an id."""
    return seal().judge(facts) if facts.get("id") else facts


def guarded(verbs: "Verbs", seal: "Callable[[], Seal]") -> "Verbs":
    """Returns the verbs, adapted to seals. `rebuild` itself has to remove the seal, after the
    former data is out of the way and before the new copy has its id."""

    def create() -> None:
        verbs["create"]()
        seal().remove()

    def start() -> object:
        if seal().is_broken():
            raise Failure(RESTORED)
        return verbs["start"]()

    def rebuild() -> object:
        if seal().is_broken():  # the daemon's proof is about the data that was there before
            os.environ["FAILOVERD_MAY_REWIND"] = "no"
        return verbs["rebuild"]()

    return {**verbs, "create": create, "start": start, "rebuild": rebuild}

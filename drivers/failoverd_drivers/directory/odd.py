# SPDX-License-Identifier: Apache-2.0
"""Reads from rsync's messages which single files a pass has not copied, and why.

Such a file does not fail the pass. A fault of a whole host does: the copy then falls behind.
"""

import errno
import os
import re

from driver import Failure

from .mark import OWN, TEMPORARY

#: What the replica lacks, the worst first: data; a deletion or an attribute; a file without data.
DATA, DETAIL, SPECIAL = range(3)
OF_THE_HOST = (
    errno.ENOSPC,
    errno.EDQUOT,
    errno.EROFS,
    errno.EIO,
    errno.EMFILE,
    errno.ENFILE,
    errno.ENOMEM,
)
#: Messages about files that have vanished, and those that only sum up the others.
HARMLESS = re.compile(
    r"(file|directory) has vanished|rsync: \[sender\].*\(2\)$|rsync (error|warning):"
    r"|\*\*\* Skipping|cannot delete non-empty|IO error encountered|$"
)
ATTRIBUTE = re.compile(r"ch(own|grp)|failed to (set|modify)|_acl|xattr|_xal_")
DELETION = re.compile(r"delete_file|\[generator\] opendir")
#: A name is in quotation marks, or else in the parentheses of a system call. Of a file that is
#: renamed from the temporary directory, the new name counts.
NAME = re.compile(
    rf'(?:"[^"]*{TEMPORARY}/[^/"]*" -> )?"(.*?)"(?: \(in | failed| ->| =>|,|:|\)|$)'
    r'|\w\(([^"].*)(?:\) failed|, ACL_TYPE)',
    re.DOTALL,
)
ERROR = re.compile(r": ([^:]*) \((\d+)\)$")
NOT_REGULAR = 'skipping non-regular file "'
SHOWN_BYTES = 60


def unescaped(text: bytes) -> str:
    """rsync prints an unprintable byte as an octal number."""
    return os.fsdecode(re.sub(rb"\\#([0-3][0-7]{2})", lambda code: bytes([int(code[1], 8)]), text))


def relative(name: str) -> str:
    """A file that is being received has a temporary name, which lacks its directory."""
    name = os.path.normpath(name.removeprefix(os.getcwd() + "/")).lstrip("/") or "."
    if name.startswith(f"{TEMPORARY}/") and name.count("/") == TEMPORARY.count("/") + 1:
        return os.path.basename(name).rpartition(".")[0]
    return name


class Odd:
    """The files that a pass has left out, each with what the replica lacks and the reason."""

    def __init__(self) -> None:
        self.files: dict[str, tuple[int, str]] = {}
        self.has_unnamed = False

    def add(self, name: str, lack: int, reason: str) -> None:
        self.files[name] = min((lack, reason), self.files.get(name, (lack, reason)))

    def read_errors(self, lines: list[str]) -> None:
        """Takes the errors of a partial transfer. Raises Failure for one that is not about a single
        file."""
        for line in lines:
            if HARMLESS.match(line):
                continue
            found, error = NAME.search(line), ERROR.search(line)
            name = relative(found[1] or found[2] or "") if found else line.rpartition(": ")[2]
            action = line[: found.start() + 1] if found else line
            is_attribute = bool(ATTRIBUTE.search(action))
            if is_attribute and name.startswith(f"{OWN}/"):  # a file that was put aside
                continue
            if not is_attribute and (name == "." or error and int(error[2]) in OF_THE_HOST):
                raise Failure(line)
            self.has_unnamed |= not found
            reason = error[1] if error else line.partition(": ")[0]
            if is_attribute:
                self.add(name, DETAIL, f"has attributes that are not replicated: {reason}")
            elif DELETION.search(action):
                self.add_undeletable(name, reason)
            else:
                self.add(name, DATA, f"is not replicated: {reason}")

    def add_undeletable(self, name: str, reason: str) -> None:
        self.add(name, DETAIL, f"cannot be deleted on a replica: {reason}")

    def add_special(self, name: str) -> None:
        self.add(name, SPECIAL, "is not replicated: it is a socket, a pipe or a device")

    def lacks_data(self) -> bool:
        return any(lack == DATA for lack, _ in self.files.values())

    def allows_deleting(self, name: str) -> bool:
        """Returns False if the primary may have the file in a place that it could not read."""
        while name and self.files.get(name, (DETAIL,))[0] != DATA:
            name = os.path.dirname(name)
        return not name and not self.has_unnamed

    def text(self) -> str:
        """Returns a line about the worst file, or an empty text."""
        if not self.files:
            return ""
        name = min(self.files, key=lambda each: (self.files[each][0], each))
        shown = name if name.isprintable() else ascii(name)
        shown = shown if len(shown) <= SHOWN_BYTES else "..." + shown[-SHOWN_BYTES:]
        more = len(self.files) - 1
        reason = " ".join(ascii(self.files[name][1])[1:-1].split())
        return f"{shown} {reason}" + (f"; {more} more file{'s' * (more > 1)} too" if more else "")

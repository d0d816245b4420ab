# SPDX-License-Identifier: Apache-2.0
"""The file systems under a copy. A status names them, and the daemon watches them."""

import os

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable

    from driver import Facts

#: The daemon watches only shorter paths.
PATH_BYTES = 256


def is_printable(path: str) -> bool:
    """Returns whether the path reaches the daemon unchanged, as the value of a status key."""
    return path == " ".join(path.split()) and path.isprintable() and len(path.encode()) < PATH_BYTES


def device(path: str) -> "int | str | None":
    """Identifies the file system of a directory. Returns None if there is no such directory."""
    try:
        return os.stat(path + "/").st_dev
    except (FileNotFoundError, NotADirectoryError, PermissionError):
        return None
    except OSError:  # a failed file system is the one that most needs watching
        return path


def named(data: str, others: "Iterable[tuple[str, str]]" = ()) -> "Facts":
    """Returns one `disk.NAME` key for each file system under these directories.

    `data` is always named, or else the directory in which it will be created. `others` has pairs of
    a name and a directory, which need not exist. The cost is one stat(2) for each.
    """
    while device(data) is None and data != os.path.dirname(data):
        data = os.path.dirname(data)
    facts: Facts = {}
    seen: "set[int | str | None]" = {None}
    for name, directory in (("data", data), *others):
        if (own := device(directory)) in seen:
            continue
        seen.add(own)
        path = os.path.realpath(directory)
        while not is_printable(path):
            path = os.path.dirname(path)
        if device(path) == own or name == "data":
            facts[f"disk.{name}" + f"-{len(seen)}" * (f"disk.{name}" in facts)] = path
    return facts

# SPDX-License-Identifier: Apache-2.0
"""Turns the append-only file on, always in a running server, which writes it from the loaded data.
A server that is started with `appendonly yes` and no such file would ignore its snapshot."""

import os

import driver

from . import position
from .files import DIRTY

TYPE_CHECKING = False
if TYPE_CHECKING:
    from .files import Files
    from .resp import Connection, Info


def shortage(info: "Info") -> "str | None":
    """Returns a warning if the log is off and might not fit, which would end all writes."""
    disk = os.statvfs(".")
    lacking = 2 * int(info["used_memory"]) - disk.f_bavail * disk.f_frsize
    if lacking <= 0 or info["aof_enabled"] == "1":
        return None
    return (
        f"only snapshots are saved: free {(lacking >> 20) + 1} MB, or add `param.appendonly = no`"
    )


def turn_on(files: "Files", link: "Connection") -> None:
    """Begins the log's first rewrite. The position file marks an added log as the driver's own."""
    if files.lacks_added_log():
        if (manifest := driver.read(files.manifest)) and link.info()["aof_enabled"] == "0":
            driver.write(files.outdated_manifest, manifest)
        os.makedirs(files.log_directory, 0o700, exist_ok=True)
        head = files.head()
        driver.write(files.position_note, str(position.base() + head.position if head else 0))
    link.call("CONFIG", "SET", "appendonly", "yes")


def add_to_running(files: "Files", link: "Connection", info: "Info") -> None:
    """Adds the log to a server that began to serve without it, as those of release 0.10.0 did. The
    snapshot stays valid until the log is complete."""
    if not files.settings.adds_log or os.path.exists(DIRTY):
        return
    if not files.lacks_added_log():
        if info["aof_enabled"] == "1":
            files.note_dirty()
    elif not os.path.exists(files.position_note) or info["aof_enabled"] == "0":
        if not shortage(info):
            turn_on(files, link)

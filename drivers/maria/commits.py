# SPDX-License-Identifier: Apache-2.0
"""Commits that wait for the replica, and writes that bypass it: see preload/mariadb.c."""

import os

import driver
import reach
from driver import Failure
from maria import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from maria.server import Server

LIBRARY = "libfailoverd-mariadb.so"
#: The variable that tells the library which file to create.
UNLOGGED_VARIABLE = "FAILOVERD_UNLOGGED"
REFUSAL = (
    "KILL can lose commits: add `param.accept_killed_commits = yes`,"
    f" or let MariaDB 10.11.8 or later load {LIBRARY}"
)
#: The protocol has four bytes for an offset in the binary log.
MAX_OFFSET = 2**32 - 1


def can_hold() -> bool:
    """Whether the installed server loads the library, which keeps a killed commit waiting."""
    return reach.can_preload(reach.library(LIBRARY), *layout.version_command())


def is_loss_accepted() -> bool:
    return driver.param("accept_killed_commits") == "yes"


def check() -> None:
    if not is_loss_accepted() and not can_hold():
        raise Failure(REFUSAL)


def warning(server: "Server") -> "str | None":
    process = f"/proc/{server.own_pid()}"
    if is_loss_accepted() or LIBRARY in driver.read(process + "/maps", ""):
        return None
    if UNLOGGED_VARIABLE not in driver.read(process + "/environ", ""):  # 0.10.0 has started it
        return "KILL can lose commits: run `failoverd restart ROLE --all-copies`"
    return REFUSAL


def unlogged_problem(has_unlogged: bool) -> "str | None":
    if not has_unlogged or driver.param("accept_unlogged_writes") == "yes":
        return None
    return (
        "the copies differ after writes with sql_log_bin = 0: rebuild the replica,"
        " or add `param.accept_unlogged_writes = yes`"
    )


def unlogged_at(server: layout.Layout) -> "int | None":
    """The time of the last write with sql_log_bin = 0 that the other copy lacks."""
    path = server.file(layout.UNLOGGED)
    return os.stat(path).st_mtime_ns if os.path.exists(path) else None


def end_of_binlog(server: "Server") -> tuple[str, int]:
    """The last binary log and its size. SHOW MASTER STATUS would queue behind waiting commits."""
    index = os.path.join(server.data, server.sql.value("@@log_bin_index"))
    path = os.path.join(server.data, driver.read(index, "").splitlines()[-1])
    return os.path.basename(path), min(os.path.getsize(path), MAX_OFFSET)


def acknowledge(server: "Server", name: str, offset: int) -> None:
    """Releases the commits before this place in the binary log, which the replica must have. The
    server takes the place at which a semi-synchronous replica begins to read as acknowledged."""
    reader = server.connect()
    try:
        reader.run("SET @rpl_semi_sync_slave = 1, @master_binlog_checksum = @@binlog_checksum")
        reader.read_binlog(name, offset)
    finally:
        reader.close()

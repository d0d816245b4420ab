# SPDX-License-Identifier: Apache-2.0
"""Releases commits that wait for a replica which already has them."""

import os

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.mariadb.server import Server

#: The protocol has four bytes for an offset in the binary log.
MAX_OFFSET = 2**32 - 1


def end_of_binlog(server: "Server") -> tuple[str, int]:
    """The last binary log and its size. SHOW MASTER STATUS would queue behind waiting commits."""
    path = server.binary_logs()[-1]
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

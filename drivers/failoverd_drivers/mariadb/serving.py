# SPDX-License-Identifier: Apache-2.0
"""Why a server that answers the driver does not serve its clients: see also health.py."""

import os

import driver
import health
from failoverd_drivers.mariadb import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.mariadb.client import Connection
    from failoverd_drivers.mariadb.server import Server

OFF = ("0", "OFF")
CROWDED = "the clients have taken all connections: raise max_connections"

admission = health.Admission()


def visit(server: "Server") -> "str | None":
    """A driver that is not resident has just connected. The server keeps one connection for an
    administrator, so the driver's own would succeed when those of clients fail."""
    used = int(server.sql.counters("Threads_connected")[""])
    if used >= int(server.sql.value("@@max_connections")):
        return CROWDED
    if driver.IS_RESIDENT:
        server.connect(health.PATIENCE).close()
    return None


def refusal(server: "Server", process: health.Process) -> "str | None":
    return admission.check(process, lambda: visit(server))


def is_primary(server: "Server") -> bool:
    """A primary stays one if an administrator makes it read-only. `read_only` tells only of a
    server whose promotion is not complete."""
    if server.sql.value("@@read_only") in OFF:
        return True
    return server.may_be_writable() and not os.path.exists(server.own(layout.PROMOTING))


def is_promoted(peer: "Connection") -> bool:
    """Whether another node has applied all that it will ever apply from its former primary. A
    replica has tx_read_only off only for a moment, and then has a source."""
    found = peer.variables("read_only", "tx_read_only")
    if found["read_only"] in OFF:
        return True
    return found["tx_read_only"] in OFF and not peer.row("SHOW SLAVE STATUS")


def closed_by_hand(variables: dict[str, str]) -> "str | None":
    names = (name for name in ("read_only", "tx_read_only") if variables[name] not in OFF)
    return next((f"it refuses writes until you run SET GLOBAL {name} = 0" for name in names), None)


def is_stopped_by_hand(state: dict[str, str]) -> bool:
    """Whether a replica's I/O thread was stopped without an error. Before the driver stops that
    thread itself, it removes the file FOLLOWING."""
    return state["Slave_IO_Running"] == "No" and state["Last_IO_Errno"] == "0"

# SPDX-License-Identifier: Apache-2.0
"""Why a running server does not serve its clients: see also health.py and overload.py."""

import _socket
import os
import time

import driver
import health
from driver import Failure

from . import overload
from .resp import Busy, Connection, Full, Halted, Overload, Refusal, Working

TYPE_CHECKING = False
if TYPE_CHECKING:
    from .server import Server

#: This counts as a write that needs memory, but changes nothing, because the key does not exist.
EMPTY_WRITE = ("SET", "failoverd:probe:" + os.urandom(8).hex(), "", "XX")

admission = health.Admission()


def major_faults(pid: str) -> list[str]:
    return driver.read(f"/proc/{pid}/stat", "").rpartition(") ")[2].split()[9:10]


def is_paused(socket: str) -> bool:
    """Returns whether a server that runs no commands still refuses a malformed one, as it does
    during CLIENT PAUSE."""
    try:
        Connection(socket, health.PATIENCE / 2).call("GET")
    except Refusal:
        return True
    except (OSError, Failure):
        pass
    return False


def await_answer(server: "Server") -> health.Process:
    """Raises Overload if the server is silent for a reason that is no fault, and Failure if it is
    frozen. Any other silence is left to the timeout of the next command."""
    record = server.record()
    before, faults = admission.inspect(pid := record.get("pid", "0")), major_faults(pid)
    if not overload.recall():
        return before
    try:
        server.connect(health.PATIENCE)
    except health.Silent:
        after = health.Process(pid)
        has_run = after.state == "R" or after.switches != before.switches
        if has_run and os.path.exists(f"temp-{pid}.rdb"):
            raise Halted("the server is busy with SAVE: use BGSAVE instead") from None
        if is_paused(record["socket"]):
            try:  # the server may just have become free
                server.connect(health.PATIENCE / 2)
            except health.Silent:
                raise Halted("the server is paused by CLIENT PAUSE") from None
        elif after.state == "R" and major_faults(pid) == faults:
            raise Working("the server is busy with a long command") from None
    return before


def await_command(server: "Server") -> None:
    """Implements `checkpoint`: lets a script or a long command end while no stop_timeout runs."""
    while True:
        try:
            await_answer(server)
            server.connect().call("PING")
            return
        except Busy as refusal:
            driver.progress(overload.status(refusal)["detail"])  # raises if it lasts for too long
            time.sleep(0.1)
        except Overload:
            return


def visit(server: "Server", is_primary: bool) -> "str | None":
    try:
        link = server.connect_anew(health.PATIENCE)
    except _socket.timeout:
        raise health.Silent("the server does not answer") from None
    except Full:
        return overload.CROWDED
    try:
        link.batch(*[EMPTY_WRITE] * is_primary)
    except Refusal as refusal:  # the status has a better text for a failed save
        return None if str(refusal).startswith("MISCONF") else f"it refuses writes: {refusal}"
    except _socket.timeout:
        return "writes do not return: is CLIENT PAUSE in force?"
    finally:
        link.close()
    return None


def refusal(server: "Server", process: health.Process, is_primary: bool) -> "str | None":
    return admission.check(process, lambda: visit(server, is_primary), is_primary)

# SPDX-License-Identifier: Apache-2.0
"""Makes the primary offer physical copies. mariadb-backup can only run on the host of its server.

Only `start` may leave a process behind, so `start` launches a listener beside each server; see
listener.py. The listener accepts connections while the file TERMS exists. The primary's `status`
writes that file.
"""

import os
import sys

import driver
from driver import Failure, param
from failoverd_drivers.mariadb import layout
from failoverd_drivers.mariadb.server import Server, identity, send, signal

# Files in DATA/.failoverd.
PROCESS = "donor"  # identifies the process
TERMS = "donor.terms"  # the key, the port, the addresses of this node, and those of all nodes
TROUBLE = "donor.trouble"  # why the process cannot listen
#: The usual port for MariaDB state transfers.
PORT = "4444"
PROGRAM = (
    "import sys; sys.path.insert(0, sys.argv[1]); "
    "import failoverd_drivers.mariadb.listener as m; m.main()"
)


def port() -> int:
    text = param("copy_port", PORT)
    if not text.isdecimal() or not 0 < int(text) < 65536:
        raise Failure("param.copy_port has to be a number from 1 to 65535")
    return int(text)


def key() -> str:
    return driver.derived_secret("mariadb copy " + driver.variable("DATA_ID"))


def pid(server: Server) -> "int | None":
    """The listener's process id. The listener of an earlier server is about to exit, and is
    ignored."""
    own, _, its_server = driver.read(server.own(PROCESS), "").partition("\n")
    is_current = own and its_server == driver.read(server.own(layout.PROCESS))
    return int(own.split()[0]) if is_current and identity(own.split()[0]) == own else None


def launch(server: Server) -> None:
    """Starts the listener. The server process must already exist."""
    if pid(server):
        return
    driver.remove(server.own(TERMS))
    its_server = driver.read(server.own(layout.PROCESS), "")
    drivers = os.path.dirname(os.path.abspath(driver.__file__))
    log = server.open_log()
    words = [sys.executable, "-IB", "-c", PROGRAM, drivers, its_server]
    child = layout.spawn(words, log, setsid=True, setsigmask=[signal.SIGHUP])
    os.close(log)
    driver.write(server.own(PROCESS), f"{identity(child)}\n{its_server}")


def notify(server: Server) -> None:
    if process := pid(server):
        send(process, signal.SIGHUP)


def keep_up(server: Server) -> None:
    """For the `status` of a primary. A listener that has died is replaced, although the new
    listener lasts only as long as this driver."""
    nodes = driver.nodes()
    everyone = [address for addresses in nodes.values() for address in addresses]
    own = nodes.get(driver.variable("NODE"), [])
    launch(server)
    if driver.write(server.own(TERMS), f"{key()}\n{port()}\n{' '.join(own)}\n{' '.join(everyone)}"):
        notify(server)


def end(server: Server) -> None:
    """Stops listening, and aborts any running copy, whose locks would delay a demotion."""
    try:
        os.unlink(server.own(TERMS))  # `launch` repeats that after a power cut
    except FileNotFoundError:
        return
    notify(server)

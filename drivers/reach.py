# SPDX-License-Identifier: Apache-2.0
"""Keeps a server reachable only where it was before, at its role's addresses, and from its peers.

The server listens where its own settings say. A preloaded library adds the other places, and closes
the connections of other hosts at those that are meant for the nodes: see preload/reach.h.
"""

import _socket  # `socket` takes as long to import as the interpreter takes to start
import os

import driver

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

#: What the library does at a port: serve clients and nodes, serve only the nodes, and admit only
#: the nodes even at the server's own addresses.
FOR_CLIENTS, FOR_NODES, GUARDED = "c", "n", "g"
TROUBLE = ".trouble"
LIBRARY = "libfailoverd-reach.so"


def library(name: str = LIBRARY) -> str:
    return os.path.join(os.path.dirname(os.path.abspath(__file__)), name)


def can_preload(path: str, *command: str) -> bool:
    """Returns whether a command initializes a library, according to the loader's own report. The
    exit status would not tell: the loader goes on without a library that it cannot open, or that
    it ignores for a program with capabilities."""
    source, sink = os.pipe()
    variables = {"PATH": os.environ.get("PATH", ""), "LD_PRELOAD": path, "LD_DEBUG": "libs"}
    variables["LD_LIBRARY_PATH"] = os.environ.get("LD_LIBRARY_PATH", "")
    with open(source, errors="surrogateescape") as output:
        with open(sink, "wb"):
            actions = [(os.POSIX_SPAWN_DUP2, sink, number) for number in (1, 2)]
            pid = os.posix_spawnp(command[0], command, variables, file_actions=actions)
        text = output.read()
    os.waitpid(pid, 0)
    return f"calling init: {path}\n" in text


def packed(address: str) -> bytes:
    family = _socket.AF_INET6 if ":" in address else _socket.AF_INET
    return _socket.inet_pton(family, address.partition("%")[0])


def own_addresses() -> list[str]:
    return driver.nodes().get(driver.variable("NODE"), [])


def source_for(address: str) -> str:
    """Returns the address of this node that is nearest to that of another node, if any."""
    theirs = packed(address)

    def distance(own: str) -> int:
        return int.from_bytes(packed(own), "big") ^ int.from_bytes(theirs, "big")

    same_family = [own for own in own_addresses() if len(packed(own)) == len(theirs)]
    return min(same_family, key=distance, default="")


def addresses() -> str:
    """Returns the list for the library: see preload/reach.c. The host itself counts as a peer."""
    for_clients = driver.role_addresses()
    peers = [each for some in driver.nodes().values() for each in some]
    lines = [
        *(f"c{each}" for each in for_clients),
        *(f"n{each}" for each in own_addresses() if each not in for_clients),
        *(f"p{each} {source_for(each)}".strip() for each in peers),
    ]
    return "\n".join([*lines, "p127.0.0.1", "p::1", ""])


def variables(path: str, ports: dict[str, list[int]]) -> dict[str, str]:
    """Writes the list, and returns the environment of libfailoverd-reach.so. `ports` has the ports
    for each of FOR_CLIENTS, FOR_NODES and GUARDED."""
    driver.write(path, addresses())
    words = (f"{use}{port}" for use in ports for port in ports[use] if port)
    return {"FAILOVERD_REACH": os.path.abspath(path), "FAILOVERD_PORTS": f" {' '.join(words)} "}


def trouble(path: str) -> "str | None":
    """Returns a warning if the library cannot listen at a place of the list."""
    return driver.read(path + TROUBLE) or None


def renew(path: str, connect: "Callable[[], object]") -> None:
    """Tells a running server of a change of the nodes or of the role's addresses. The library reads
    the list at each connection, so `connect` has to make a new one."""
    if driver.write(path, addresses()) or trouble(path):
        driver.remove(path + TROUBLE)  # the library tries again, and reports again
        connect()

# SPDX-License-Identifier: Apache-2.0
"""Keeps a server reachable only where it was before, at its role's addresses, and from its peers.

MariaDB and Redis can only be told where to listen, and then accept anybody there. The library from
preload/reach.c closes the connections of other hosts at the places that are meant for the nodes.
Addresses in this module have no wildcards but ANY4 and ANY6.
"""

import _socket  # `socket` takes as long to import as the interpreter takes to start
import os

import driver

ANY4, ANY6 = "0.0.0.0", "::"
#: In a guarded place, this stands for each address.
ANYWHERE = "any"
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


def plain(address: str) -> str:
    """Returns an address as the library spells it."""
    return _socket.inet_ntop(
        _socket.AF_INET6 if ":" in address else _socket.AF_INET, packed(address)
    )


def resolve(name: str) -> list[str]:
    """Returns the addresses of a name or an address. The server reports a name that has none."""
    try:
        return [plain(str(each[4][0])) for each in _socket.getaddrinfo(name.encode(), None)]
    except OSError:
        return []


def own_addresses() -> list[str]:
    return driver.nodes().get(driver.variable("NODE"), [])


def missing(bound: list[str], wanted: list[str]) -> list[str]:
    """Returns the wanted addresses at which a server with these bindings does not listen."""
    return [
        address
        for address in dict.fromkeys(wanted)
        if not {plain(address), ANY6 if ":" in address else ANY4}.intersection(bound)
    ]


def source_for(address: str) -> str:
    """Returns the address of this node that is nearest to that of another node, if any."""
    theirs = packed(address)

    def distance(own: str) -> int:
        return int.from_bytes(packed(own), "big") ^ int.from_bytes(theirs, "big")

    same_family = [own for own in own_addresses() if len(packed(own)) == len(theirs)]
    return min(same_family, key=distance, default="")


def note_peers(path: str) -> None:
    """Writes the file with the addresses that the library admits, which include the host's own."""
    lines = [
        f"{plain(address)} {source_for(address)}\n"
        for addresses in driver.nodes().values()
        for address in addresses
    ]
    driver.write(path, "".join([*lines, "127.0.0.1 \n::1 \n"]))


def variables(guarded: list[tuple[str, int]], peers: str) -> dict[str, str]:
    """Returns the library's environment. `guarded` has addresses with ports; `peers` is a path."""
    note_peers(peers)
    places = (f"{each if each == ANYWHERE else plain(each)}/{port}" for each, port in guarded)
    return {
        "FAILOVERD_GUARDED": f" {' '.join(places)} ",
        "FAILOVERD_PEERS": os.path.abspath(peers),
        "FAILOVERD_FLOATING": f" {' '.join(map(plain, driver.role_addresses()))} ",
    }


def restart_advice(bound: list[str]) -> "str | None":
    """Returns a warning if the role has got an address since the server was started."""
    for address in missing(bound, driver.role_addresses()):
        return f"run `failoverd restart ROLE --all-copies` to listen at {address}"
    return None

# SPDX-License-Identifier: Apache-2.0
"""Where the server listens, and who may connect there: see reach.py."""

import driver
import reach
from driver import Failure

from .files import OWN

TYPE_CHECKING = False
if TYPE_CHECKING:
    from .settings import Settings

PEERS = f"{OWN}/peers"
#: The server takes no more addresses in `bind`.
MAX_ADDRESSES = 16
WILDCARDS = {"*": reach.ANY4, "::*": reach.ANY6}


def addresses(words: list[str]) -> list[str]:
    """Returns the addresses for the words of a `bind` directive."""
    names = (word.lstrip("-") for word in words)
    return [address for name in names for address in reach.resolve(WILDCARDS.get(name, name))]


def is_left_open(record: dict[str, str]) -> bool:
    """Release 0.10.0 admitted anybody at the node's addresses, so there may be clients. `record` is
    that of the last start, in which that release wrote no `confined`."""
    return bool(record) and not record.get("confined") and not driver.param("listen")


class Plan:
    """The words of `bind`, and the library's variables if the server needs the library."""

    def __init__(self, settings: "Settings", record: dict[str, str]) -> None:
        self.is_confined = not is_left_open(record)
        for_nodes = settings.unbound()
        wanted = driver.role_addresses() * self.is_confined
        for_clients = reach.missing(addresses(settings.bind + for_nodes), wanted)
        added = ["-" + address for address in for_nodes + for_clients]
        self.bind = [*settings.bind, *added][:MAX_ADDRESSES]
        self.needs_library = self.is_confined and bool(added)
        # The port with the derived certificate admits only the nodes by itself.
        ports = [settings.port, int(settings.get("port", "6379")) * (settings.port_name != "port")]
        self.guarded = [(address, port) for address in for_nodes for port in ports if port]
        self.program = settings.program

    def variables(self) -> dict[str, str]:
        if not self.needs_library:
            return {}
        if not reach.can_preload(reach.library(), self.program, "--version"):
            raise Failure(
                f"the server cannot load {reach.library()}: allow that, or open the server to all"
                " networks with `param.listen = * -::*`"
            )
        return {"LD_PRELOAD": reach.library(), **reach.variables(self.guarded, PEERS)}


def warning(settings: "Settings", record: dict[str, str]) -> "str | None":
    """Returns a warning about the server that was started with this record."""
    if record.get("confined"):
        return reach.restart_advice(addresses(record["bind"].split()))
    if not is_left_open(record):
        return "run `failoverd restart ROLE --all-copies` to apply param.listen"
    if settings.unbound():
        closed = " ".join(settings.bind)
        return f"open at the node's addresses: add `param.listen = {closed}`, or `= * -::*`"
    return None

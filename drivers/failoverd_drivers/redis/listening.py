# SPDX-License-Identifier: Apache-2.0
"""Where the server listens, and who may connect there: see reach.py."""

import driver
import reach
from driver import Failure

from .files import OWN

TYPE_CHECKING = False
if TYPE_CHECKING:
    from .settings import Settings

ADDRESSES = f"{OWN}/addresses"
WILDCARDS = ({"*", "0.0.0.0"}, {"::*", "::"})


def is_left_open(record: dict[str, str]) -> bool:
    """Release 0.10.0 admitted anybody at the node's addresses, so there may be clients. `record` is
    that of the last start, in which that release wrote no `confined`."""
    return bool(record) and not record.get("confined") and not driver.param("listen")


def ports(settings: "Settings") -> dict[str, list[int]]:
    plain = int(settings.get("port", "6379")) * (settings.port_name != "port")
    return {
        reach.FOR_CLIENTS: [settings.port, plain],
        reach.FOR_NODES: [settings.replication_port()],
    }


class Plan:
    """The words of `bind`, and the library's variables if the server needs the library."""

    def __init__(self, settings: "Settings", record: dict[str, str]) -> None:
        self.settings, self.is_confined = settings, not is_left_open(record)
        added = [] if self.is_confined else ["-" + address for address in settings.unbound()]
        self.bind = [*settings.bind, *added]

    def variables(self) -> dict[str, str]:
        bound = {word.lstrip("-") for word in self.bind}
        if not self.is_confined or all(bound & wildcard for wildcard in WILDCARDS):
            return {}
        if not reach.can_preload(reach.library(), self.settings.program, "--version"):
            raise Failure(
                f"the server cannot load {reach.library()}: allow that, or open the server to all"
                " networks with `param.listen = * -::*`"
            )
        return {"LD_PRELOAD": reach.library(), **reach.variables(ADDRESSES, ports(self.settings))}


def warning(settings: "Settings", record: dict[str, str]) -> "str | None":
    """Returns a warning about the server that was started with this record."""
    if record.get("confined"):
        return reach.trouble(ADDRESSES)
    if not is_left_open(record):
        return "run `failoverd restart ROLE --all-copies` to apply param.listen"
    if settings.unbound():
        closed = " ".join(settings.bind)
        return f"open at the node's addresses: add `param.listen = {closed}`, or `= * -::*`"
    return None

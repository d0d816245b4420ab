# SPDX-License-Identifier: Apache-2.0
"""Where the server listens, and who may connect there: see reach.py."""

import driver
import reach
from driver import Failure, param
from maria import layout

EVERYWHERE = "*"


def configured(server: layout.Layout) -> str:
    """Where the server would listen without failoverd, as a value of bind_address."""
    if param("listen"):
        return param("listen", "").replace(" ", "")
    if server.settings().get("skip_networking", "0").upper() not in ("0", "OFF", "FALSE"):
        return ""
    return server.settings().get("bind_address") or EVERYWHERE


def addresses(value: str) -> list[str]:
    if value == EVERYWHERE:
        return [reach.ANY4, reach.ANY6]
    return [address for name in value.split(",") if name for address in reach.resolve(name)]


def is_left_open(server: layout.Layout) -> bool:
    """Release 0.10.0 listened everywhere, so its servers may have clients at any address."""
    return server.is_from_older_release() and not param("listen")


def plan(server: layout.Layout) -> tuple[str, list[tuple[str, int]]]:
    """The value of bind_address, and the places at which only the nodes may connect."""
    if is_left_open(server) or param("listen") == EVERYWHERE:
        return EVERYWHERE, []
    before = configured(server)
    for_clients = reach.missing(bound := addresses(before), driver.role_addresses())
    for_nodes = reach.missing(bound + addresses(",".join(for_clients)), reach.own_addresses())
    guarded = [(address, server.port()) for address in for_nodes]
    if server.settings().get("extra_port", "0") in ("", "0"):
        guarded.append((reach.ANYWHERE, server.extra_port()))
    else:
        guarded += [(address, server.extra_port()) for address in for_clients + for_nodes]
    return ",".join(filter(None, [before, *for_clients, *for_nodes])), guarded


def check(server: layout.Layout) -> bool:
    """Whether the library has to be preloaded. Raises Failure if the server cannot load it."""
    if not plan(server)[1]:
        return False
    if not reach.can_preload(reach.library(), *layout.version_command()):
        raise Failure(
            f"mariadbd cannot load {reach.library()}: allow that, or open the server to all"
            " networks with `param.listen = *`"
        )
    return True


def warning(server: layout.Layout, bound: str) -> "str | None":
    """`bound` is the bind_address of the running server."""
    if not is_left_open(server):
        if bound == EVERYWHERE != configured(server):
            return "it is open to all networks: run `failoverd restart ROLE --all-copies`"
        return reach.restart_advice(addresses(bound))
    if (before := configured(server)) != EVERYWHERE:
        closed = before or "127.0.0.1"
        return f"open to all networks: add `param.listen = {closed}`, or `= *` to keep that"
    return None

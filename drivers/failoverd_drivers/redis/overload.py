# SPDX-License-Identifier: Apache-2.0
"""The status of a server that is alive, but runs a long command, is paused, or has no free
connection.

A failover would only take the load to the next node, or overrule an administrator. The server
refuses to report its state, so the driver repeats the last one. A replica may have been promoted by
hand since, which is harmless only while the server runs no other commands.
"""

import os
import time

import driver
import health

from .files import OWN
from .resp import Busy, Full, Working

TYPE_CHECKING = False
if TYPE_CHECKING:
    from driver import Facts

    from .resp import Overload

FILE = f"{OWN}/status"
#: A script or a command that runs for longer than this counts as a hang.
MAX_BUSY_S = 60
CROWDED = "the server has no free connection: raise `maxclients`"
KEYS = ("state", "id", "position", "replica.", "busy-since")


def recall() -> dict[str, str]:
    line, end, _ = driver.read(FILE, "").partition("\n")
    return dict(word.partition("=")[::2] for word in line.split()) if end else {}


def remember(facts: "Facts") -> None:
    """Saves a status, in place and unsynced: it is void once the server has exited."""
    kept = {key: str(value) for key, value in facts.items() if key.startswith(KEYS) and value}
    if facts.get("state") != "primary":
        kept = {key: kept[key] for key in ("state", "id", "busy-since") if key in kept}
    try:
        if kept != recall():
            with open(os.open(FILE, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
                file.write(" ".join(map("=".join, kept.items())).encode() + b"\n")
    except OSError:
        pass


def status(refusal: "Overload") -> "Facts":
    """Returns the last status, or raises `refusal` if the server has to count as failed."""
    facts: Facts = {**recall()}
    is_primary, cause = facts.get("state") == "primary", str(refusal)
    if not facts or isinstance(refusal, Full) and not is_primary:
        raise refusal
    since = float(str(facts.pop("busy-since", time.monotonic())))
    if isinstance(refusal, Busy):
        if time.monotonic() > since + MAX_BUSY_S:
            raise refusal
        remember({**facts, "busy-since": since})
        cause = cause if isinstance(refusal, Working) else "the server is busy with a script"
    if isinstance(refusal, Full):
        # The clients continue to write, so nothing is known about the lag of the replicas.
        facts, cause = {key: facts.get(key) for key in ("state", "id", "position")}, CROWDED
    # No verb is given to a copy that is starting, and it is not promoted.
    return health.with_causes(facts if is_primary else {**facts, "state": "starting"}, cause)

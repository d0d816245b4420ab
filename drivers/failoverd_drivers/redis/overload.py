# SPDX-License-Identifier: Apache-2.0
"""The status of a primary that runs a long script, or has no free connection.

Such a server is alive, and a failover would only take its load to the next node. The server refuses
to report its state, so the driver repeats the last status. That is safe only for a primary: a
server that was a replica may have been promoted since.
"""

import os
import time

import driver

from .files import OWN
from .resp import Busy

TYPE_CHECKING = False
if TYPE_CHECKING:
    from driver import Facts

    from .resp import Overload

FILE = f"{OWN}/status"
#: A script that runs for longer than this counts as a hang.
MAX_BUSY_S = 60
KEYS = ("state", "id", "position", "replica.", "busy-since")


def recall() -> dict[str, str]:
    line, end, _ = driver.read(FILE, "").partition("\n")
    return dict(word.partition("=")[::2] for word in line.split()) if end else {}


def remember(facts: "Facts") -> None:
    """Saves a primary's status, in place and unsynced: it is void once the server has exited."""
    kept = {key: str(value) for key, value in facts.items() if key.startswith(KEYS) and value}
    kept = kept if facts.get("state") == "primary" else {}
    try:
        if kept != recall():
            with open(os.open(FILE, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
                file.write(" ".join(map("=".join, kept.items())).encode() + b"\n")
    except OSError:
        pass


def status(refusal: "Overload") -> "Facts":
    """Returns the last status, or raises `refusal` if the server is not a working primary."""
    if not (facts := recall()):
        raise refusal
    if isinstance(refusal, Busy):
        since = float(facts.pop("busy-since", time.monotonic()))
        if time.monotonic() > since + MAX_BUSY_S:
            raise refusal
        remember({**facts, "busy-since": since})
        return {**facts, "detail": "the server is busy with a script"}
    # The clients continue to write, so nothing is known about the lag of the replicas.
    return {
        **{key: facts.get(key) for key in ("state", "id", "position")},
        "ready": "no",
        "detail": "the server has no free connection: raise `maxclients`",
    }

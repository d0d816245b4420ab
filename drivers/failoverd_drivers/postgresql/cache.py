# SPDX-License-Identifier: Apache-2.0
"""Remembers the results of checks that depend only on the configuration.

The server parses all its files for each such check, which would be most of what a node at rest
does. Nothing that decides about commits is cached.
"""

import os
import time

from failoverd_drivers.postgresql import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any, TypeVar

    from failoverd_drivers.postgresql.server import Server

    Result = TypeVar("Result")

#: After this many seconds, undetected changes are noticed too, as in a file that a rule names.
LIFETIME = 60


def stamp(path: str) -> "tuple[int, int, int] | None":
    try:
        found = os.stat(path)
    except OSError:
        return None
    return found.st_ino, found.st_size, found.st_ctime_ns


class Cache:
    def __init__(self, server: "Server") -> None:
        self.server = server
        self.results: "dict[object, Any]" = {}
        self.stamps: dict[str, object] = {}
        self.loaded_at, self.expires_at = "", 0.0

    def validate(self, loaded_at: str, *paths: str) -> None:
        """Clears the cache if the configuration has changed; each status begins with this.
        `loaded_at` is the server's pg_conf_load_time(), and `paths` are its authentication rule
        files."""
        is_current = loaded_at == self.loaded_at and time.monotonic() < self.expires_at
        if is_current and all(stamp(path) == known for path, known in self.stamps.items()):
            return
        server = self.server
        paths += (server.config, server.file(layout.AUTO), *layout.included(server.config))
        self.results, self.stamps = {}, {path: stamp(path) for path in paths}
        self.loaded_at, self.expires_at = loaded_at, time.monotonic() + LIFETIME

    def get(self, check: "Callable[[Server], Result]") -> "Result":
        """Returns the cached result of `check`. An exception is not cached."""
        if check not in self.results:
            self.results[check] = check(self.server)
        return self.results[check]

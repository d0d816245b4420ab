# SPDX-License-Identifier: Apache-2.0
"""Compares an idle copy with its inventory, in a background task of the agent."""

import asyncio

from driver import Failure

from . import inventory, replica

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

    from .inventory import Inventory
    from .mark import Mark

#: A promotion compares at most this many entries, which takes a few milliseconds. A larger copy
#: relies on the last comparison in the background.
MAX_AT_PROMOTION = 500


class Watch:
    def __init__(self) -> None:
        self.expected: "Inventory | None" = None
        self.task: "asyncio.Task[None] | None" = None
        self.is_listed: asyncio.Event  # `begin` creates it, because Python 3.9 binds it to a loop
        self.has_changed = self.has_refused = False

    def resume(self, mark: "Mark", report: "Callable[[str], object]") -> None:
        """Compares the files with the inventory of an earlier agent. Blocks."""
        self.expected = inventory.read(mark)
        if expected := self.expected:
            self.has_changed = expected != inventory.take(
                lambda count: report(f"comparing the files: {count} of {expected[0]}")
            )

    def begin(self, mark: "Mark") -> None:
        """Starts to watch a copy with this mark, unless it is watched already."""
        if not self.task:
            self.is_listed = asyncio.Event()
            self.task = asyncio.create_task(self._run(mark))

    def end(self) -> None:
        """Forgets the inventory, because the files may change from now on."""
        if self.task:
            self.task.cancel()
        self.expected = self.task = None
        self.has_changed = self.has_refused = False

    def check(self) -> None:
        """Refuses the first promotion of a changed copy, so that the daemon tries the other copies.
        `ready=no` is not enough for that while the role has no owner."""
        if self.expected and self.expected[0] <= MAX_AT_PROMOTION and not self.has_changed:
            self.has_changed = inventory.take() != self.expected
        if self.has_changed and not self.has_refused:
            self.has_refused = True
            raise Failure(inventory.CHANGED)

    async def _run(self, mark: "Mark") -> None:
        if not self.expected:
            self.expected = await asyncio.to_thread(inventory.take)
            inventory.store(mark, self.expected)
        self.is_listed.set()
        while True:
            await asyncio.sleep(replica.interval())
            self.has_changed = await asyncio.to_thread(inventory.take) != self.expected

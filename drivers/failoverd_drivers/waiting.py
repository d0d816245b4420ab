# SPDX-License-Identifier: Apache-2.0
"""Waits for a server, and tells the daemon how far the server has come."""

import time

import driver

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import TypeVar

    Result = TypeVar("Result")

FOREVER = float("inf")
#: The least number of seconds between two reports.
PERIOD = 0.25


def until(condition: "Callable[[], Result]", seconds: float = FOREVER) -> "Result":
    """Polls `condition` until it is true or `seconds` have passed, and returns its last result. The
    polls are frequent at first, and then ever less so."""
    begin = time.monotonic()
    while not (result := condition()) and (waited := time.monotonic() - begin) < seconds:
        time.sleep(min(0.002 + waited / 60, 0.1))
    return result


def share(done: int, total: int) -> str:
    """Returns a text such as "3 of 20 MB" for two numbers of bytes."""
    unit, shift = ("MB", 20) if total >= 10 << 20 else ("kB", 10)
    return f"{max(0, min(done, total)) >> shift} of {total >> shift} {unit}"


class Progress:
    """Reports progress when a mark changes. Without a `text`, the mark itself is the report. Other
    members see 79 bytes of it."""

    def __init__(
        self, read_mark: "Callable[[], object]", text: "Callable[[], str] | None" = None
    ) -> None:
        self.read_mark, self.text = read_mark, text
        self.mark: object = None
        self.changed_at = self.read_at = time.monotonic()

    def stalled_for(self) -> float:
        """Reads the mark if that is due, and returns the seconds since it last changed."""
        if (now := time.monotonic()) > self.read_at + PERIOD:
            mark, self.read_at = self.read_mark(), now
            if mark and mark != self.mark:
                self.mark, self.changed_at = mark, now
                driver.progress(self.text() if self.text else mark)
        return now - self.changed_at

    def until(self, condition: "Callable[[], object]", stall: float = FOREVER) -> bool:
        """Returns True when `condition` holds, or False after `stall` seconds without progress."""
        return until(lambda: "done" if condition() else self.stalled_for() > stall) == "done"

# SPDX-License-Identifier: Apache-2.0
"""How far a starting server has come. It does not answer yet, so its error log has to tell."""

import os

import driver

TAIL_BYTES = 64 << 10


def log_of_start(pid: int) -> list[str]:
    """The lines since the start. The server sends its standard error wherever log_error says."""
    if not os.path.isfile(path := f"/proc/{pid}/fd/2"):
        return []
    with open(path, "rb") as file:
        file.seek(max(0, os.fstat(file.fileno()).st_size - TAIL_BYTES))
        text = file.read(TAIL_BYTES).decode(errors="replace")
    return text.rpartition("Starting MariaDB")[2].splitlines()


def stage(lines: list[str]) -> str:
    """InnoDB logs the number of pages that are left when it begins, and every 15 seconds."""
    text, total, left = "opening the data", 0, 0
    for line in lines:
        count = "".join(line.split()[-2:-1])
        if "Starting crash recovery" in line:
            text = "crash recovery: reading the redo log"
        elif "To recover: " in line and line.endswith(" pages") and count.isdecimal():
            total, left = max(total, int(count)), int(count)
        elif "; transaction id " in line:  # InnoDB has started
            left = 0
    return f"crash recovery: {total - left} of {total} pages" if total else text


def describe(pid: int) -> "str | None":
    """A text that changes while the server reads and writes, or None if the server is gone."""
    try:
        counters = driver.read(f"/proc/{pid}/io", "").split()
        moved = sum(map(int, counters[1:4:2]))
        return f"{stage(log_of_start(pid))}, {moved >> 20} MB read or written"
    except OSError:
        return None

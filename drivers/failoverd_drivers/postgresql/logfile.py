# SPDX-License-Identifier: Apache-2.0
"""Finds the reason for a failed start in the server's log, where clients leave errors too."""

import os
import re

import driver

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

TAIL_BYTES = 1 << 18
#: Matches a FATAL or PANIC message: its prefix, its text, and the detail in the next line.
GRAVE = re.compile(r"^(.*?)(?:FATAL|PANIC): +(.*)(?:\n.*?DETAIL: +(.*))?", re.MULTILINE)
#: Messages that concern clients, to be skipped even if log_line_prefix has no process ID.
OF_CLIENTS = ("the database system is", "terminating ", "sorry, too many", "no pg_hba.conf")


def tail(path: str, begin: int = 0) -> str:
    with open(path, "rb") as file:
        file.seek(max(begin, os.path.getsize(path) - TAIL_BYTES))
        return file.read().decode(errors="replace")


def cause_in(text: str, postmaster: int) -> str:
    pids = {str(postmaster), *re.findall(r"startup process \(PID (\d+)\)", text)[-1:]}
    found = [each for each in GRAVE.findall(text) if not each[1].startswith(OF_CLIENTS)]
    found = [each for each in found if pids & set(re.findall(r"\d+", each[0]))] or found
    if not found:
        return text.strip().rpartition("\n")[2] or "it gave no reason"
    _, message, detail = found[-1]
    if message.endswith("contains errors"):  # the previous log line names the error
        detail = "".join(re.findall(r"LOG: +(.*)", text.rpartition(message)[0])[-1:])
        return detail or message
    return f"{message}: {detail}" if detail else message


def cause(server: "Server", postmaster: int, begin: int) -> str:
    """Returns why the server failed to start. `begin` is the log's size before the start."""
    path = server.log()
    text = tail(path, begin)
    collected = driver.read(server.file("current_logfiles"), "").partition("stderr ")[2]
    if collected and "logging collector" in text:
        path = os.path.join(server.data, collected.partition("\n")[0])
        text = tail(path)
    return f"{cause_in(text, postmaster)} (see {path})"

# SPDX-License-Identifier: Apache-2.0
"""Reads single files from the WAL archive, with a timeout in case the archive is unreachable."""

import os
import time

import driver
import unit
from failoverd_drivers.postgresql.server import environment, send, signal, spawn, until

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

#: The restore commands that match common archive commands; a primary often has no restore_command.
INVERSES = {"archive-push %p": 'archive-get %f "%p"', "wal-push %p": 'wal-fetch %f "%p"'}
#: Seconds that a promotion waits for one answer of the archive.
PATIENCE = 2


def command(server: "Server") -> str:
    """Returns a restore_command for the archive, or an empty string if none is known."""
    if own := server.restore_command():
        return own
    store = server.settings().get("archive_command", "").replace('"%p"', "%p")
    if store.startswith("test ! -f "):
        store = store.partition("&&")[2]
    words = store.split()
    if set(store) & set(";&|<>"):
        return ""
    if len(words) == 3 and words[:2] == ["cp", "%p"] and "%f" in words[2]:
        return f'cp {words[2]} "%p"'
    return next((store.replace(push, get) for push, get in INVERSES.items() if push in store), "")


class Fetch:
    """A run of the restore_command, in the directory and the environment of the server."""

    def __init__(self, server: "Server", name: str, purpose: str) -> None:
        target = "pg_wal/xlogtemp." + purpose  # the server removes such files after a crash
        self.name, self.began_at, self.is_over = name, time.monotonic(), False
        self.path = server.file(target + ".whole")
        line = "%".join(
            part.replace("%f", name).replace("%p", target).replace("%r", "0" * 24)
            for part in command(server).split("%%")
        )
        for path in (server.file(target), self.path):
            driver.remove(path)
        # The command may have a password, and every user can read the arguments of a process.
        script = f'cd "$0" && (eval "$FAILOVERD_COMMAND") && mv {target} {target}.whole'
        words = ["/bin/sh", "-c", script, server.data]
        variables = {**environment(server), "FAILOVERD_COMMAND": line}
        with open(os.devnull, "wb") as nowhere:
            pids = unit.spawn(words, variables, os.devnull)
            self.pid = pids[1] if pids else spawn(words, variables, nowhere.fileno(), setpgroup=0)

    def has_ended(self) -> bool:
        self.is_over = self.is_over or bool(os.waitpid(self.pid, os.WNOHANG)[0])
        return self.is_over

    def finish(self) -> "bytes | None":
        """Ends the run. Returns the file's content, or None if the archive has not sent it."""
        if not self.has_ended():
            send(-self.pid, signal.SIGKILL)
            until(self.has_ended, 0.1)
        try:
            with open(self.path, "rb") as file:
                os.unlink(self.path)
                return file.read()
        except FileNotFoundError:
            return None


def is_archived(server: "Server", name: str) -> bool:
    """Returns whether the archive has the file; False if it cannot be asked or times out."""
    if server.settings().get("archive_mode", "off") == "off" or not command(server):
        return False
    fetch = Fetch(server, name, "probe")
    if not until(fetch.has_ended, PATIENCE):
        driver.say(f"the WAL archive does not answer: assuming that it has no {name}")
    return bool(fetch.finish())

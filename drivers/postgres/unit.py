# SPDX-License-Identifier: Apache-2.0
"""Runs the server in a systemd unit of its own, outside the sandbox of the daemon.

The driver connects to failoverd-postgresql.socket, and systemd starts this file as the user
postgres. It reads the command from the connection, and becomes the postmaster. A restore_command
is run in the same way.

The daemon must still be able to end the server by killing what the driver has left. So the driver
leaves a process that only holds the connection, and the postmaster has asked the kernel for SIGKILL
when that connection closes (F_SETSIG in fcntl(2)). systemd then kills the rest of the unit.
"""

import _socket  # `socket` takes as long to import as the interpreter takes to start
import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from postgres.server import Server

SOCKET = "/run/failoverd-postgresql.socket"
DAEMON, USER = "/failoverd.service", "postgres"
ANSWER = 10  # seconds

_reserved: "list[_socket.socket | None]" = []


def is_in_sandbox(pid: object = "self") -> bool:
    try:
        with open(f"/proc/{pid}/cgroup") as file:
            return DAEMON in file.read()
    except OSError:
        return False


def warning(server: "Server") -> "str | None":
    if not is_in_sandbox(server.postmaster()):
        return None
    return "the server runs in the daemon's sandbox: see failoverd-postgresql(7)"


def connect() -> "_socket.socket | None":
    """Makes systemd start an instance of the unit. Returns None if there is no such unit."""
    if not is_in_sandbox() or os.environ.get("USER") != USER:
        return None
    link = _socket.socket(_socket.AF_UNIX)
    link.settimeout(ANSWER)
    return None if link.connect_ex(SOCKET) else link


def reserve() -> None:
    """Lets the instance for the next `spawn` start while the driver does other work."""
    _reserved.append(connect())


def spawn(words: list[str], variables: dict[str, str], log: str) -> "tuple[int, int] | None":
    """The ids of the postmaster and of a child that ends with it, or None without the unit."""
    if not (link := _reserved.pop() if _reserved else connect()):
        return None
    fields = [log, str(len(words)), *words, *map("=".join, variables.items())]
    request = os.fsencode("\0".join(fields))
    try:
        link.sendall(b"%d\n" % len(request) + request)
        pid = int(link.recv(32))
        link.setblocking(True)
        actions = [(os.POSIX_SPAWN_DUP2, link.fileno(), number) for number in range(3)]
        return pid, os.posix_spawn("/bin/cat", ["cat"], {}, file_actions=actions, setsid=True)
    except (OSError, ValueError):
        return None
    finally:
        link.close()


def become_postmaster() -> None:
    """Only the server's own user is served, who could run any program through the server anyway."""
    import fcntl

    link = _socket.socket(fileno=os.dup(0))
    credentials = link.getsockopt(_socket.SOL_SOCKET, _socket.SO_PEERCRED, 12)
    if int.from_bytes(credentials[4:8], sys.byteorder) != os.getuid():
        sys.exit(f"only the user {USER} may start the server")
    if not (length := int(sys.stdin.buffer.readline(16) or 0)):
        return  # the driver has failed after `reserve`
    log, count, *fields = os.fsdecode(sys.stdin.buffer.read(length)).split("\0")
    words, variables = fields[: int(count)], dict(os.environ)
    variables.update(field.partition("=")[::2] for field in fields[int(count) :])
    output = os.open(log, os.O_WRONLY | os.O_APPEND)
    fcntl.fcntl(link, fcntl.F_SETOWN, os.getpid())
    fcntl.fcntl(link, fcntl.F_SETSIG, 9)
    fcntl.fcntl(link, fcntl.F_SETFL, os.O_ASYNC)
    link.sendall(b"%d" % os.getpid())  # this fails if the driver was killed before the line above
    os.set_inheritable(link.fileno(), True)
    for number, source in enumerate((os.open(os.devnull, os.O_RDONLY), output, output)):
        os.dup2(source, number)
    os.execve(words[0], words, variables)


if __name__ == "__main__":
    become_postmaster()

# SPDX-License-Identifier: Apache-2.0
"""Runs a database server in a systemd unit of its own, outside the daemon's sandbox.

The driver connects to a socket such as failoverd-postgresql.socket, and systemd starts this file as
the server's user. That process reads the command from the connection, and becomes the server.
PostgreSQL's restore_command is run in the same way.

The daemon must still be able to stop the server by killing the processes that the driver has left.
So the driver leaves a process that only holds the connection, and the server has asked the kernel
for SIGKILL when that connection closes (F_SETSIG in fcntl(2)). systemd then kills the rest of the
unit.
"""

import _socket  # `socket` takes as long to import as the interpreter takes to start
import os
import sys

#: The socket of each database's systemd unit, by the user that the unit runs as.
SOCKETS = {"postgres": "/run/failoverd-postgresql.socket", "mysql": "/run/failoverd-mariadb.socket"}
DAEMON = "/failoverd.service"
ANSWER = 10  # seconds

_reserved: "list[_socket.socket | None]" = []


def is_in_sandbox(pid: object = "self") -> bool:
    try:
        with open(f"/proc/{pid}/cgroup") as file:
            return DAEMON in file.read()
    except OSError:
        return False


def warning(pid: object, manual: str) -> "str | None":
    if not is_in_sandbox(pid):
        return None
    return f"the server runs in the daemon's sandbox: see {manual}"


def connect() -> "_socket.socket | None":
    """Makes systemd start an instance of the unit. Returns None if there is no such unit."""
    if not is_in_sandbox() or not (path := SOCKETS.get(os.environ.get("USER", ""))):
        return None
    link = _socket.socket(_socket.AF_UNIX)
    link.settimeout(ANSWER)
    return None if link.connect_ex(path) else link


def reserve() -> None:
    """Starts the unit for the next `spawn` early, while the driver does other work."""
    _reserved.append(connect())


def spawn(words: list[str], variables: dict[str, str], log: str) -> "tuple[int, int] | None":
    """Starts the server in the unit. Returns the process IDs of the server and of a child that
    exits with it, or None if the unit is not available."""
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


def become_server() -> None:
    """Executes the requested server. Only the server's own user may ask, who could run any program
    through the server anyway."""
    import fcntl

    link = _socket.socket(fileno=os.dup(0))
    credentials = link.getsockopt(_socket.SOL_SOCKET, _socket.SO_PEERCRED, 12)
    if int.from_bytes(credentials[4:8], sys.byteorder) != os.getuid():
        sys.exit("only the server's own user may start it")
    if not (length := int(sys.stdin.buffer.readline(16) or 0)):
        return  # the driver has failed after `reserve`
    log, count, *fields = os.fsdecode(sys.stdin.buffer.read(length)).split("\0")
    words, variables = fields[: int(count)], dict(os.environ)
    wishes = dict(field.partition("=")[::2] for field in fields[int(count) :])
    if "LD_PRELOAD" in variables.keys() & wishes.keys():  # the unit's libraries stay, and go first
        wishes["LD_PRELOAD"] = f"{variables['LD_PRELOAD']}:{wishes['LD_PRELOAD']}"
    variables.update(wishes)
    output = os.open(log, os.O_WRONLY | os.O_APPEND)
    fcntl.fcntl(link, fcntl.F_SETOWN, os.getpid())
    fcntl.fcntl(link, fcntl.F_SETSIG, 9)
    fcntl.fcntl(link, fcntl.F_SETFL, os.O_ASYNC)
    link.sendall(b"%d" % os.getpid())  # fails if the driver was killed before O_ASYNC was set
    os.set_inheritable(link.fileno(), True)
    for number, source in enumerate((os.open(os.devnull, os.O_RDONLY), output, output)):
        os.dup2(source, number)
    os.execve(words[0], words, variables)


if __name__ == "__main__":
    become_server()

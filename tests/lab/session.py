#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A client that keeps one TCP session and waits on it, as a connection pool does. It sends no
keep-alives. When it learns that the session has ended, it opens another. clients.py starts it.

usage: session.py greeting|http|redis|postgres HOST PORT [keepalive]

HOST may be NAME@SERVER, which is looked up for each session. With `keepalive`, the client does send
keep-alives, as failoverd-network(7) tells clients to do that nothing else can reach.

It prints the events `held` and `lost` as JSON lines.
"""

import contextlib
import socket
import subprocess
import sys
import time

from tcp_peer import say

#: What the client sends first, and how a good answer begins.
PROTOCOLS = {
    "greeting": (b"", b""),
    "http": (b"GET / HTTP/1.1\r\nHost: lab\r\n\r\n", b"HTTP/1.1 200"),
    "redis": (b"AUTH secret\r\nSUBSCRIBE news\r\n", b"+OK"),
    "postgres": (b"\0\0\0\x17\0\3\0\0user\0postgres\0\0", b"R"),
}
KEEPALIVE = {socket.TCP_KEEPIDLE: 5, socket.TCP_KEEPINTVL: 2, socket.TCP_KEEPCNT: 3}


def look_up(host):
    name, _, server = host.partition("@")
    if not server:
        return name
    found = subprocess.run(["dig", "+short", f"@{server}", name], capture_output=True, text=True)
    if found.returncode != 0 or not found.stdout:
        raise OSError(f"{name} is unknown")
    return found.stdout.split()[0]


def open_session(protocol, host, port):
    """The socket, and the first line of the answer."""
    request, expected = PROTOCOLS[protocol]
    while True:
        with contextlib.suppress(OSError):
            made = socket.create_connection((look_up(host), int(port)), 1)
            made.sendall(request)
            if (answer := made.recv(4096)) and answer.startswith(expected):
                made.settimeout(None)
                return made, answer.splitlines()[0].decode(errors="replace")
        time.sleep(0.1)


def main(protocol, host, port, keepalive=None):
    while True:
        made, answer = open_session(protocol, host, port)
        made.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, keepalive is not None)
        for option, value in KEEPALIVE.items():
            made.setsockopt(socket.IPPROTO_TCP, option, value)
        say("held", answer=answer)
        with made, contextlib.suppress(OSError):
            while made.recv(4096):
                pass
        say("lost")


if __name__ == "__main__":
    main(*sys.argv[1:])

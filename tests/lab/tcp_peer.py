#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""TCP servers and clients for the machines of the lab; clients.py starts them. They print events
as JSON lines.

serve NAME PORT [ADDRESS]         greets each client with its name, and then answers only HTTP's
                                  GET /now; listens on all addresses unless one is given
hold ADDRESS PORT COUNT [again]   waits on so many connections; `again`: replaces each that breaks
ask KIND ADDRESS PORT [plain]     waits for an answer that never comes (raw, http or psql), and
                                  after a reset asks for one that does. Gives up each attempt to
                                  connect after 2 ms; `plain` leaves that to the kernel
"""

import contextlib
import http.client
import json
import resource
import select
import signal
import socket
import subprocess
import sys
import time

ATTEMPT_S = 0.002


def say(event, **fields):
    print(
        json.dumps({"event": event, "t": time.clock_gettime(time.CLOCK_BOOTTIME), **fields}),
        flush=True,
    )


def serve(name, port, address="::"):
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    listener = socket.socket(family)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((address, int(port)))
    listener.listen(4096)
    greets, clients, poll = port != "80", {}, select.epoll()
    poll.register(listener, select.EPOLLIN)
    say("listening")
    while True:
        for fd, _ in poll.poll():
            with contextlib.suppress(OSError):
                if fd == listener.fileno():
                    client = listener.accept()[0]
                    clients[client.fileno()] = client
                    poll.register(client, select.EPOLLIN)
                    client.sendall(f"{name}\n".encode() if greets else b"")
                    continue
                if request := clients[fd].recv(4096):
                    if request.startswith(b"GET /now"):
                        clients[fd].sendall(
                            f"HTTP/1.1 200 OK\r\nContent-Length: {len(name)}\r\n\r\n{name}".encode()
                        )
                    continue
            if fd in clients:
                clients.pop(fd).close()


def connect(address, port, is_plain=False):
    while True:
        with contextlib.suppress(OSError):
            made = socket.create_connection((address, int(port)), None if is_plain else ATTEMPT_S)
            made.settimeout(None)
            return made


def greeted(address, port, is_plain=False):
    """A connection, and who is at its other end."""
    while True:
        made = connect(address, port, is_plain)
        with contextlib.suppress(OSError):
            if name := made.recv(64).decode().strip():
                return made, name
        made.close()


def hold(address, port, count, again=None):
    poll, held = select.epoll(), {}

    def add():
        made, name = greeted(address, port, is_plain=not again)
        held[made.fileno()] = made, name
        poll.register(made, select.EPOLLIN | select.EPOLLONESHOT)

    for _ in range(int(count)):
        add()
    broken = []  # closing them would take longer than what is measured
    while held:
        say("waiting", servers=sorted({name for _, name in held.values()}))
        while held:
            ready = poll.poll()
            if not broken:
                say("first")
            broken += [held.pop(fd) for fd, _ in ready]
            if again:
                for _ in ready:
                    add()
                break
    say("told")


def ask_raw(address, port, is_plain):
    made, _ = greeted(address, port)
    say("waiting")
    with contextlib.suppress(OSError):
        made.recv(1)
    say("told")
    return greeted(address, port, is_plain)[1]


def ask_http(address, port, is_plain):
    def get(session):
        session.request("GET", "/now")
        return session.getresponse().read().decode()

    session = http.client.HTTPConnection(address, int(port))
    get(session)
    session.request("GET", "/never")
    say("waiting")
    with contextlib.suppress(OSError):
        session.getresponse()
    say("told")
    while True:
        session = http.client.HTTPConnection(address, int(port))
        session.sock = connect(address, port, is_plain)
        with contextlib.suppress(OSError):
            return get(session)


def ask_psql(address, port, is_plain):
    """The next query goes to a psql that was started beforehand, as a pool would have it."""

    def psql(*words):
        return subprocess.Popen(
            ["psql", "-XqAt", "-U", "postgres", *words],
            text=True,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )

    def answer_of(program, lines):
        program.stdin.write(lines)
        program.stdin.flush()
        return program.stdout.readline().strip()

    first, second = psql("-h", address, "-p", port), psql("-h", "127.0.0.1", "-p", port)
    answer_of(second, "select 1;\n")
    answer_of(first, "select 1;\nselect pg_sleep(3600);\n")
    say("waiting")
    first.stdout.readline()
    say("told")
    connect(address, port, is_plain).close()
    return answer_of(second, f"\\c - - {address}\nshow cluster_name;\n")


def ask(kind, address, port, plain=None):
    ways = {"raw": ask_raw, "http": ask_http, "psql": ask_psql}
    say("answered", server=ways[kind](address, port, plain is not None))
    # The end of a Python takes milliseconds that the other clients need just now.
    signal.pause()


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    {"serve": serve, "hold": hold, "ask": ask}[sys.argv[1]](*sys.argv[2:])

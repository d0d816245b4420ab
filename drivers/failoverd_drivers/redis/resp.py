# SPDX-License-Identifier: Apache-2.0
"""A client for version 2 of Redis's protocol."""

import _socket  # `socket` costs as much as all the rest of a status
import io

import driver
import reach
from driver import Failure
from health import Crowded

TYPE_CHECKING = False
if TYPE_CHECKING:
    from _ssl import _SSLContext
    from typing import Any, Union

    Command = tuple[Union[str, int], ...]
    #: An answer is text, a number, None or a list of answers, depending on the command.
    Answer = Any
    #: The fields of the answer to INFO.
    Info = dict[str, str]

MAX_BYTES, MAX_DEPTH = 1 << 20, 8


class Refusal(Failure):
    """The server answered with an error."""


class Overload(Failure):
    """The server is alive, but accepts no command now."""


class Busy(Overload):
    """The server is running a long script."""


class Working(Busy):
    """The server is running a command during which it answers nobody."""


class Halted(Overload):
    """An administrator keeps the server from running commands, for as long as that takes."""


class Full(Overload, Crowded):
    """The server has reached `maxclients`."""


def error_of(text: str) -> Failure:
    if text.startswith("ERR max number of clients"):
        return Full(text)
    return Busy(text) if text.startswith("BUSY ") else Refusal(text)


class Input(io.RawIOBase):
    def __init__(self, socket: _socket.socket) -> None:
        self.readinto = socket.recv_into  # type: ignore[method-assign]

    def readable(self) -> bool:
        return True


class TlsSocket(_socket.socket):
    """A minimal replacement for ssl.SSLSocket, whose import would delay every planned move."""

    def shake_hands(self, context: "_SSLContext") -> None:
        # Without TCP_NODELAY the first command waits until the end of the handshake is
        # acknowledged.
        self.setsockopt(_socket.IPPROTO_TCP, _socket.TCP_NODELAY, 1)
        self.session = context._wrap_socket(self, False)  # type: ignore[attr-defined]
        self.session.do_handshake()

    def sendall(self, data: bytes) -> None:  # type: ignore[override]
        while data:
            data = data[self.session.write(data) :]

    def recv_into(self, buffer: memoryview) -> int:  # type: ignore[override]
        import _ssl

        try:
            return self.session.read(len(buffer), buffer)
        except _ssl.SSLEOFError:
            return 0


class Connection:
    """A connection to a socket path or to (address, port). Each step may take `timeout` seconds."""

    def __init__(
        self, place: "str | tuple[str, int]", timeout: float, tls: "_SSLContext | None" = None
    ) -> None:
        family = _socket.AF_UNIX
        address: "str | tuple[object, ...]" = place
        if not isinstance(place, str):
            family, *_, found = _socket.getaddrinfo(place[0].encode(), place[1])[0]
            address = (str(found[0]).encode(), *found[1:])
        self.socket = (TlsSocket if tls else _socket.socket)(family)
        self.socket.settimeout(timeout)
        if not isinstance(place, str):
            self._choose_source(place[0])
        self.socket.connect(address)
        if tls:
            assert isinstance(self.socket, TlsSocket)
            self.socket.shake_hands(tls)
        self.input = io.BufferedReader(Input(self.socket))
        self.left = self.unanswered = 0

    def _choose_source(self, address: str) -> None:
        """A server may admit only the nodes' addresses, and the kernel may choose another one."""
        if any(address in addresses for addresses in driver.nodes().values()):
            try:
                self.socket.bind((reach.source_for(address).encode(), 0))
            except OSError:  # this host lacks the address at the moment
                pass

    def close(self) -> None:
        self.socket.close()

    def send(self, *commands: "Command") -> None:
        """Sends commands in one write, so the server gets all or none if the driver is killed."""
        self.unanswered += len(commands)
        parts = []
        for command in commands:
            words = [str(word).encode(errors="surrogateescape") for word in command]
            parts += [b"*%d\r\n" % len(words), *(b"$%d\r\n%s\r\n" % (len(w), w) for w in words)]
        self.socket.sendall(b"".join(parts))

    def batch(self, *commands: "Command") -> "list[Answer]":
        """Runs commands and returns their answers. Raises the first error after all have run."""
        try:
            self.send(*commands)
        except BrokenPipeError:
            pass  # the server may have said why it has closed the connection
        return self.receive(len(commands))

    def receive(self, count: int) -> "list[Answer]":
        """Reads the answers to `count` commands, and raises the first error among them."""
        self.left = MAX_BYTES
        try:
            answers = [self._answer(MAX_DEPTH) for _ in range(count)]
        except ValueError:
            raise Failure("the server does not speak the protocol of Redis") from None
        self.unanswered -= count
        for answer in answers:
            if isinstance(answer, Failure):
                raise answer
        return answers

    def call(self, *command: "str | int") -> "Answer":
        return self.batch(command)[0]

    def info(self) -> "Info":
        sections = "server", "memory", "persistence", "replication", "keyspace"
        lines = self.call("INFO", *sections).splitlines()
        return dict(line.split(":", 1) for line in lines if ":" in line)

    def _take(self, data: bytes) -> str:
        self.left -= len(data)
        if not data.endswith(b"\r\n"):
            raise ConnectionError("the server closed the connection")
        return data[:-2].decode(errors="replace")

    def _answer(self, depth: int) -> "Answer":
        line = self._take(self.input.readline(self.left))
        kind, rest = line[:1], line[1:]
        if kind in ("+", "-"):
            return rest if kind == "+" else error_of(rest)
        number = int(rest)
        if kind == ":":
            return number
        if kind not in ("$", "*") or number + 2 > self.left or depth == 0:
            raise ValueError
        if number < 0:
            return None
        if kind == "$":
            return self._take(self.input.read(number + 2))
        return [self._answer(depth - 1) for _ in range(number)]

# SPDX-License-Identifier: Apache-2.0
"""The connection over which a node gets a physical copy from the primary.

Both ends present one certificate, whose key comes from the role's secret and the id of the data,
and trust no other. A message is one letter, a length of four bytes, and that many bytes.
"""

import os
import socket
import ssl

import certificate
from driver import Failure

# The primary sends OFFER, and the other node answers BEGIN if it has room. DATA then carries the
# stream of mariadb-backup. AGAIN voids what was sent so far. DONE or FAILED is the last message.
OFFER, BEGIN, DATA, ALIVE, AGAIN, DONE, FAILED = (bytes([letter]) for letter in b"OBDLAZF")
BLOCK_BYTES = 1 << 20
#: Seconds. A receiver that stalls at the end of a backup blocks the primary's commits this long.
PATIENCE = 15


def context(key: str, is_server: bool) -> ssl.SSLContext:
    made = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if is_server else ssl.PROTOCOL_TLS_CLIENT)
    made.check_hostname = False
    made.verify_mode = ssl.CERT_REQUIRED
    made.minimum_version = ssl.TLSVersion.TLSv1_3
    with open(os.memfd_create("key"), "wb", buffering=0) as file:
        file.write(certificate.ed25519(bytes.fromhex(key)).encode())
        made.load_verify_locations(f"/proc/self/fd/{file.fileno()}")
        made.load_cert_chain(f"/proc/self/fd/{file.fileno()}")
    return made


class Channel:
    def __init__(self, plain: socket.socket, key: str, is_server: bool) -> None:
        plain.settimeout(PATIENCE)
        self.link = context(key, is_server).wrap_socket(plain, server_side=is_server)
        self.input = self.link.makefile("rb")

    def send(self, kind: bytes, content: bytes = b"") -> None:
        self.link.sendall(kind + len(content).to_bytes(4, "big") + content)

    def _read(self, count: int) -> bytes:
        if count > BLOCK_BYTES or len(content := self.input.read(count)) < count:
            raise Failure("the other node has closed the connection")
        return content

    def receive(self) -> tuple[bytes, bytes]:
        """The next message other than ALIVE. A FAILED message raises Failure."""
        while True:
            head = self._read(5)
            kind, content = head[:1], self._read(int.from_bytes(head[1:], "big"))
            if kind == FAILED:
                raise Failure(content.decode(errors="replace"))
            if kind != ALIVE:
                return kind, content

    def close(self) -> None:
        self.input.close()
        self.link.close()

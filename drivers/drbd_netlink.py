# SPDX-License-Identifier: Apache-2.0
"""Connects a resource of DRBD 8.4 by a request to the kernel, as `drbdsetup connect` does.

drbdsetup takes the shared secret only as an argument, where every user of the host can read it. The
numbers are those of Linux's include/linux/drbd_genl.h, which are part of the kernel's interface.
"""

import os
import socket
import struct

from driver import Failure

NETLINK_GENERIC, NLMSG_ERROR, NLM_F_REQUEST, NLA_F_NESTED = 16, 2, 1, 1 << 15
#: The family that knows the numbers of the others, its command, and its attributes.
CONTROLLER, GET_FAMILY, FAMILY_ID, FAMILY_NAME = 16, 3, 1, 2
CONNECT, NO_MINOR = 10, (1 << 32) - 1
CONTEXT, RESOURCE, OWN_ADDRESS, PEER_ADDRESS = 2, 2, 3, 4
NET_CONF, DISCARD_MY_DATA = 5, 25
#: The attribute of each option in the `net` section of drbd.conf(5).
OPTIONS = {
    "shared-secret": 1,
    "cram-hmac-alg": 2,
    "protocol": 6,
    "connect-int": 7,
    "timeout": 8,
    "ping-int": 9,
    "ping-timeout": 10,
    "ko-count": 13,
    "max-buffers": 14,
    "socket-check-timeout": 34,
}
PROTOCOLS = {"A": 1, "B": 2, "C": 3}
#: The results of a change of state that has succeeded, and the result "no error".
SUCCESSES = (1, 2, 3, 4, 101)


def attribute(kind: int, value: "bytes | str | int") -> bytes:
    if isinstance(value, int):
        value = struct.pack("=I", value)
    elif isinstance(value, str):
        value = value.encode() + b"\0"
    return struct.pack("=HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def socket_address(address: str, port: int) -> bytes:
    """Returns a struct sockaddr_in or sockaddr_in6."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    head = struct.pack("=H", family) + struct.pack("!H", port)
    packed = socket.inet_pton(family, address)
    return head + (bytes(4) + packed + bytes(4) if ":" in address else packed + bytes(8))


def ask(link: socket.socket, family: int, command: int, payload: bytes) -> bytes:
    """Sends a request, and returns what follows the generic headers of the answer."""
    head = struct.pack("=IHHIIBBH", 20 + len(payload), family, NLM_F_REQUEST, 0, 0, command, 1, 0)
    link.send(head + payload)
    answer = link.recv(1 << 16)
    kind, error = struct.unpack_from("=4xH10xi", answer)
    if kind == NLMSG_ERROR:
        raise Failure(f"the kernel refuses a request for DRBD: {os.strerror(-error)}")
    return answer[20:]


def find_family(link: socket.socket) -> int:
    rest = ask(link, CONTROLLER, GET_FAMILY, attribute(FAMILY_NAME, "drbd"))
    while (found := struct.unpack_from("=HHH", rest))[1] != FAMILY_ID:
        rest = rest[found[0] + -found[0] % 4 :]
    return int(found[2])


def connect(
    resource: str, ends: "list[tuple[str, int]]", options: "dict[str, str | int]", discards: bool
) -> None:
    """`ends` has the address and the port of this node, and then those of its peer."""
    context = (
        attribute(RESOURCE, resource)
        + attribute(OWN_ADDRESS, socket_address(*ends[0]))
        + attribute(PEER_ADDRESS, socket_address(*ends[1]))
    )
    values = {**options, "protocol": PROTOCOLS[str(options["protocol"])]}
    settings = b"".join(attribute(OPTIONS[name], value) for name, value in values.items())
    request = (
        struct.pack("=Ii", NO_MINOR, 0)
        + attribute(CONTEXT | NLA_F_NESTED, context)
        + attribute(
            NET_CONF | NLA_F_NESTED, settings + attribute(DISCARD_MY_DATA, bytes([discards]))
        )
    )
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_GENERIC) as link:
        (result,) = struct.unpack_from("=4xi", ask(link, find_family(link), CONNECT, request))
    if result not in SUCCESSES:
        raise Failure(
            f"DRBD refuses to connect, with code {result}: see the kernel's log, and give each "
            "resource its own param.port"
        )

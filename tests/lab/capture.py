# SPDX-License-Identifier: Apache-2.0
"""The datagrams of members, as somebody sees them who has no secret key."""

import base64
import hashlib
import socket
import struct

from . import paths

PORT = 7360
DATAGRAM_BYTES = 1232
#: In a frame, with the headers of Ethernet, IPv4 and UDP.
ADDRESSES_AT, PAYLOAD_AT = 14 + 12, 14 + 20 + 8
#: Of an envelope: what comes before the nonce.
CLEAR_BYTES = 17
#: No datagram with a whole page is shorter: the envelope, the head of the message, a signature, and
#: of the page its head, timing, membership and counters.
PAGE_BYTES = 49 + 19 + 64 + 33 + 19 + 28 + 11


def envelope_head(receiver_key, cluster, sender):
    """What comes before the nonce; anybody who has the configuration can make it."""

    def pseudonym(name):
        return hashlib.blake2b(
            b"failoverd pseudonym\0" + name.encode(),
            digest_size=32,
            key=base64.b64decode(receiver_key),
        ).digest()[:8]

    return b"FOVD\2" + pseudonym(cluster) + pseudonym(sender)[4:]


class Capture:
    """Records what a member sends and receives on its first network, into the file `path`."""

    def __init__(self, cluster, name):
        self._names = {
            socket.inet_aton(cluster.switch.ports[member][0].ipv4): member
            for member in cluster.members
        }
        self.path = cluster.lab.directory / f"tape-{name}"
        self._recorder = cluster.members[name].host.start(
            "tape", [paths.tool("tape"), "record", "eth0", PORT, self.path]
        )
        self._recorder.wait_event("ready")

    def stop(self):
        self._recorder.stop()

    def datagrams(self, sender=None, receiver=None):
        """Their bytes, so far."""
        data, found, at = self.path.read_bytes(), [], 0
        while at + 4 <= len(data):
            (length,) = struct.unpack_from("=I", data, at)
            frame, at = data[at + 4 : at + 4 + length], at + 4 + length
            if len(frame) < length:  # it is being written
                break
            source, target = map(self._names.get, struct.unpack_from("4s4s", frame, ADDRESSES_AT))
            if sender in (None, source) and receiver in (None, target):
                found.append(frame[PAYLOAD_AT:])
        return found

    def heartbeats(self, sender=None, receiver=None):
        """The same without the probes of the path MTU, which have the greatest length."""
        return [each for each in self.datagrams(sender, receiver) if len(each) < DATAGRAM_BYTES]


def one_datagram(cluster, sender, receiver):
    """A file with a heartbeat from one to the other."""
    capture = Capture(cluster, receiver)
    found = cluster.wait_for(lambda: capture.heartbeats(sender), f"a heartbeat of {sender}")
    capture.stop()
    path = cluster.lab.directory / f"datagram-{sender}-{receiver}"
    path.write_bytes(found[0])
    return path

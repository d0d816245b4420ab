#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""An NFS 4.1 client (RFC 8881) that holds a write lock on one file, and reclaims it when the server
has restarted. libnfs cannot reclaim, and the kernel of a test machine may have no NFS client.

usage: nfs_lock.py ADDRESS EXPORT FILE

It prints the events `held`, `reclaimed` and `lost` as JSON lines. Like the client of Linux, it does
not reclaim from a server that has another scope (section 8.4.2.1).
"""

import os
import socket
import struct
import sys
import time

from tcp_peer import say

GETFH, LOCK, LOOKUP, OPEN, PUTFH, PUTROOTFH = 10, 12, 15, 18, 22, 24
EXCHANGE_ID, CREATE_SESSION, SEQUENCE, RECLAIM_COMPLETE = 42, 43, 53, 58
DELAY, GRACE, BADSESSION = 10008, 10013, 10052
CLAIM_PREVIOUS, CLAIM_FH, WRITE_LOCK = 1, 4, 2
READ_AND_WRITE_WITHOUT_DELEGATION = 0x403
#: In a reply: the operation, its status, the session, and five numbers.
SEQUENCE_BYTES = 44


class Refused(Exception):
    """Its argument is the status of NFS."""


def words(*numbers):
    return struct.pack(f">{len(numbers)}I", *numbers)


def opaque(data):
    return words(len(data)) + data + bytes(-len(data) % 4)


def split_opaque(data):
    """The value at the beginning, and the rest."""
    length = int.from_bytes(data[:4], "big")
    return data[4 : 4 + length], data[4 + length + -length % 4 :]


class Client:
    def __init__(self, address):
        self.address, self.stream, self.verifier = address, None, os.urandom(8)
        self.id = self.session = self.scope = self.handle = None
        self.sequence = self.xid = 0

    def exchange(self, request):
        """Sends it until there is a reply, as on a hard mount."""
        while True:
            try:
                if self.stream is None:
                    made = socket.create_connection((self.address, 2049), 1)
                    made.settimeout(60)  # the default `timeo` of Linux
                    self.stream = made.makefile("rwb")
                self.stream.write(words(1 << 31 | len(request)) + request)
                self.stream.flush()
                (mark,) = struct.unpack(">I", self.stream.read(4))
                return self.stream.read(mark & 0x7FFFFFFF)
            except (OSError, struct.error):
                self.stream = None
                time.sleep(0.2)

    def compound(self, *operations):
        """The results of the operations."""
        self.xid += 1
        credentials = words(1) + opaque(words(0) + opaque(b"holder") + words(1000, 1000, 0))
        head = words(self.xid, 0, 2, 100003, 4, 1) + credentials + words(0, 0)
        reply = self.exchange(head + words(0, 1, len(operations)) + b"".join(operations))
        if status := int.from_bytes(reply[24:28], "big"):
            raise Refused(status)
        return reply[36:]

    def call(self, *operations):
        """The same in the session. Repeats what the server cannot do yet."""
        while True:
            self.sequence += 1
            first = words(SEQUENCE) + self.session + words(self.sequence, 0, 0, 0)
            try:
                return self.compound(first, *operations)[SEQUENCE_BYTES:]
            except Refused as refusal:
                if refusal.args[0] not in (DELAY, GRACE):
                    raise
            time.sleep(0.5)

    def establish(self):
        """Opens a session, and returns the scope of the server."""
        reply = self.compound(
            words(EXCHANGE_ID) + self.verifier + opaque(b"holder") + words(0, 0, 0)
        )
        self.id, sequence = reply[8:16], reply[16:20]
        scope = split_opaque(split_opaque(reply[36:])[1])[0]
        channel = words(0, 65536, 65536, 4096, 16, 1, 0)
        self.session = self.compound(
            words(CREATE_SESSION) + self.id + sequence + words(0) + 2 * channel + words(0, 1, 0)
        )[8:24]
        self.sequence = 0
        return scope

    def open(self, claim):
        access = words(OPEN, 0, READ_AND_WRITE_WITHOUT_DELEGATION, 0)
        return access + self.id + opaque(b"file") + words(0) + claim

    def lock(self, is_reclaim):
        """Opens the file, and locks all of it."""
        put = words(PUTFH) + opaque(self.handle)
        claim = words(CLAIM_PREVIOUS, 0) if is_reclaim else words(CLAIM_FH)
        state = self.call(put, self.open(claim))[16:32]
        whole = bytes(8) + b"\xff" * 8
        owner = words(1, 0) + state + words(0) + self.id + opaque(b"lock")
        self.call(put, words(LOCK, WRITE_LOCK, is_reclaim) + whole + owner)

    def begin(self, *path):
        self.scope = self.establish()
        self.call(words(RECLAIM_COMPLETE, 0))
        steps = [words(PUTROOTFH), *(words(LOOKUP) + opaque(name.encode()) for name in path)]
        self.handle = split_opaque(self.call(*steps, words(GETFH))[8 * len(steps) + 8 :])[0]
        self.lock(is_reclaim=False)
        say("held")

    def renew(self):
        try:
            self.call()
        except Refused as refusal:
            if refusal.args[0] != BADSESSION:
                raise
            if self.establish() != self.scope:
                raise Refused("the server has another scope") from None
            self.lock(is_reclaim=True)
            self.call(words(RECLAIM_COMPLETE, 0))
            say("reclaimed")


def main(address, *path):
    client = Client(address)
    try:
        client.begin(*path)
        while True:
            time.sleep(1)
            client.renew()
    except Refused as refusal:
        say("lost", why=refusal.args[0])


if __name__ == "__main__":
    main(*sys.argv[1:])

# SPDX-License-Identifier: Apache-2.0
"""long_line.py SECONDS: a line between the TUN interfaces wan0 and wan1 with this delay each way.

It needs no netem, which many kernels lack. SIGUSR1 switches an attacker on the line on and off. The
attacker copies each UDP datagram from wan0, delivers the copy first from an address of its own, and
relays what is sent to that address.
"""

import collections
import contextlib
import fcntl
import os
import select
import signal
import socket
import struct
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000
ATTACKER = socket.inet_aton("192.0.2.66")
#: Of the addresses in an IPv4 header.
SOURCE, DESTINATION = 12, 16
PRIORITY = 10


def open_tun(name):
    fd = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(fd, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN | IFF_NO_PI))
    return fd


def is_udp(packet):
    return packet[0] == 0x45 and packet[9] == socket.IPPROTO_UDP


def with_address(packet, offset, address):
    changed = bytearray(packet)
    changed[offset : offset + 4] = address
    changed[10:12] = changed[26:28] = b"\0\0"  # UDP may go without a checksum
    total = sum(struct.unpack("!10H", changed[:20]))
    changed[10:12] = struct.pack("!H", 0xFFFF - total % 0xFFFF)
    return bytes(changed)


class Line:
    def __init__(self, delay):
        self.delay, self.near, self.far = delay, open_tun("wan0"), open_tun("wan1")
        self.under_way = collections.deque()
        self.is_attacked, self.victim = False, None

    def switch_attacker(self, *_):
        self.is_attacked = not self.is_attacked

    def take(self, fd):
        packet = os.read(fd, 65536)
        due = time.monotonic() + self.delay
        if self.is_attacked and is_udp(packet):
            if fd == self.near:
                self.victim = packet[SOURCE : SOURCE + 4]
                self.under_way.append((due, self.far, with_address(packet, SOURCE, ATTACKER)))
            elif packet[DESTINATION : DESTINATION + 4] == ATTACKER:
                packet = with_address(packet, DESTINATION, self.victim)
                print("relayed", flush=True)
        self.under_way.append((due, self.far if fd == self.near else self.near, packet))

    def run(self):
        while True:
            wait = max(0, self.under_way[0][0] - time.monotonic()) if self.under_way else None
            for fd in select.select([self.near, self.far], [], [], wait)[0]:
                self.take(fd)
            while self.under_way and self.under_way[0][0] <= time.monotonic():
                _, fd, packet = self.under_way.popleft()
                with contextlib.suppress(OSError):  # the interface is down
                    os.write(fd, packet)


if __name__ == "__main__":
    line = Line(float(sys.argv[1]))
    signal.signal(signal.SIGUSR1, line.switch_attacker)
    # A real line does not wait for a processor. Without this priority, load lengthens the delay.
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(PRIORITY))
    print("ready", flush=True)
    line.run()

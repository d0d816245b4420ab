# SPDX-License-Identifier: Apache-2.0
"""What scripts/bench measures of a lost owner.

The outage depends on how old the owner's last heartbeat is when it fails. Left to chance, that
moves the median of 30 runs by a tenth of a heartbeat, which is more than all that the daemons do.
So the failures are spread evenly over a heartbeat."""

import ctypes
import os
import socket
import statistics
import struct
import time
from concurrent.futures import ThreadPoolExecutor

from measure import PROBE_US, VIP, Row, new_cluster, verdict_of, wait_all_vote

from lab import NO_GATE, WAIT, Cluster, Lab, LabError, Role, boottime

CLONE_NEWNET = 0x40000000
ETH_P_IP = 0x0800
SO_TIMESTAMPNS = 35
#: In the header of IPv4.
SOURCE = slice(12, 16)
TIMESPEC = struct.Struct("@ll")
RUNS = 30


def socket_of(host):
    """For the IPv4 packets that arrive there. The calling thread stays in that network."""
    with open(f"/proc/{host.pid}/ns/net", "rb") as network:
        if ctypes.CDLL(None, use_errno=True).setns(network.fileno(), CLONE_NEWNET) != 0:
            raise LabError(f"the network of {host.name}: {os.strerror(ctypes.get_errno())}")
    return socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_IP))


class Heartbeats:
    """When those of one member reach the witness, as its kernel tells."""

    def __init__(self, cluster, sender):
        self.source = socket.inet_aton(cluster.switch.ports[sender][0].ipv4)
        with ThreadPoolExecutor(1) as thread:
            self.socket = thread.submit(socket_of, cluster.members["w1"].host).result()
        self.socket.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        self.moment = None

    def _read(self):
        """Whether the next packet is from the sender."""
        header, notes, _, _ = self.socket.recvmsg(SOURCE.stop, socket.CMSG_SPACE(TIMESPEC.size))
        if header[SOURCE] != self.source:
            return False
        seconds, ns = TIMESPEC.unpack(notes[0][2])
        self.moment = seconds + ns / 1e9 - time.time() + boottime()
        return True

    def next(self):
        self.socket.settimeout(WAIT)
        while not self._read():
            pass
        return self.moment

    def last(self):
        """Ends the listening."""
        with self.socket:
            self.socket.setblocking(False)
            try:
                while True:
                    self._read()
            except BlockingIOError:
                return self.moment


class Failures:
    """Of the owner, one after the other. `fail(name)` cuts a node off."""

    def __init__(self, cluster, fail):
        self.cluster, self.fail = cluster, fail
        self.outages_ms = []
        self.waits_ms = []  # from the last heartbeat to the first answer of the next owner
        self.delays = []    # from the call of `fail` to the silence

    def once(self, share):
        """When this share of a heartbeat has passed since the last one."""
        cluster = self.cluster
        prober, owner = cluster.probe("web"), cluster.wait_up("web")
        prober.wait_owner(owner)
        heartbeats = Heartbeats(cluster, owner)
        wait = share * cluster.heartbeat - statistics.median(self.delays or [0])
        time.sleep(max(0, heartbeats.next() + wait % cluster.heartbeat - boottime()))
        since = boottime()
        self.fail(owner)
        taker = next(name for name in cluster.nodes if name != owner)
        prober.wait_owner(taker)
        outage = next(o for o in prober.outages(since) if o["after"] == taker)
        self.outages_ms.append(outage["ms"])
        self.waits_ms.append((outage["end"] - heartbeats.last()) * 1000)
        self.delays.append(outage["start"] - since)
        if cluster.members[owner].host.is_on():
            cluster.power_off(owner)
        cluster.power_on(owner)
        wait_all_vote(cluster)

    def spread(self, runs):
        for run in range(runs):
            self.once((run + 0.5) / runs)
        verdict_of(self.cluster)
        return self


def measure_takeover(timing, options):
    with Lab(is_in_memory=True) as lab:
        cluster = new_cluster(lab, timing, probe_us=PROBE_US)
        found = Failures(cluster, cluster.power_off).spread(options.runs or RUNS)
        late = cluster.probe("web").summary()["late_ms"]
    promise, heartbeat = cluster.promise * 1000, cluster.heartbeat * 1000
    name, outages = f"takeover after power-off, {timing}", found.outages_ms
    details = {"runs": len(outages), "promise_ms": round(promise, 2), "prober_late_ms": late,
               "least_ms": min(outages)}
    return [Row(f"{name}: median", statistics.median(outages), "ms",
                round(promise - heartbeat / 2 + 1.5, 1), details),
            Row(f"{name}: worst", max(outages), "ms", round(promise + 3, 1), details),
            Row(f"{name}: after the promise", statistics.median(found.waits_ms) - promise, "ms",
                1.5, {"worst_ms": round(max(found.waits_ms) - promise, 2)})]


def measure_gated_takeover(options):
    """The shortest lease, and a role whose release is left to the packet gate. The machine ends
    only after the takeover: to end its namespace holds the network lock of the one kernel, and so
    the taker, for longer than this lease."""
    with Lab(is_in_memory=True) as lab:
        cluster = Cluster(lab, timing="ultra", settings={"heartbeat": "2ms", "lease": "10ms"},
                          roles=[Role("web", VIP, release="gate")])
        cluster.probe_us = PROBE_US
        if not cluster.boot().rely_on_gate():
            raise LabError(NO_GATE)
        found = Failures(cluster, cluster.switch.unplug).spread(options.runs or RUNS)
    name, outages = "takeover of a lost owner, release = gate, lease 10 ms", found.outages_ms
    details = {"runs": len(outages), "least_ms": min(outages), "worst_ms": max(outages)}
    return [Row(f"{name}: median", statistics.median(outages), "ms", 14, details)]

# SPDX-License-Identifier: Apache-2.0
"""A cluster whose nodes are masqueraded behind one address, and whose witness w1 is far away.

nodes 10.77.0.x -- router 198.51.100.1 -- 40 ms there and back -- w1 203.0.113.5 (172.31.0.5)
"""

import os
import shutil
import signal
import sys

from . import paths
from .cluster import Cluster
from .daemon import Daemon

SITE, PUBLIC, PRIVATE = "198.51.100.1", "203.0.113.5", "172.31.0.5"
ROUND_TRIP = 0.04

MASQUERADE = """table ip nat {
    chain out { type nat hook postrouting priority 100; oifname "wan0" masquerade %s; }
}
table ip filter {
    chain through { type filter hook forward priority 0; iifname "wan0" ct state new drop; }
}
"""
#: A datagram that reached the router itself would get a conntrack entry, which occupies its port.
DROP_UNSOLICITED = """table ip filter {
    chain in { type filter hook input priority 0; iifname "wan0" ct state new drop; }
}
"""
TEST_NETWORK = f"""table ip nat {{
    chain out {{ type nat hook postrouting priority 100; ip daddr {PUBLIC} snat to 10.99.0.2; }}
}}
"""
MAPPING = f"""table ip nat {{
    chain in {{ type nat hook prerouting priority -100; ip daddr {PUBLIC} dnat to {PRIVATE}; }}
    chain out {{ type nat hook postrouting priority 100; oifname "wan1" snat to {PUBLIC}; }}
}}
"""


class NatCluster(Cluster):
    """With `is_mapped`, the witness does not have its public address, as on a cloud machine. With
    `keeps_ports`, the router gives the first node that sends its own port."""

    @staticmethod
    def why_impossible():
        return None if os.access("/dev/net/tun", os.W_OK) else "this host has no TUN device"

    def __init__(self, lab, is_mapped=True, round_trip=ROUND_TRIP, keeps_ports=False, **wishes):
        super().__init__(lab, **wishes)
        self.router = lab.host("router")
        gateway = self.switch.connect(self.router, 1)[0].ipv4
        self.router.set_kernel(net__ipv4__ip_forward=1)
        script = paths.ROOT / "tests" / "lab" / "tools" / "long_line.py"
        self.line = self.router.start("line", [sys.executable, script, round_trip / 2])
        self.line.wait_line("ready")
        witness = self.members["w1"].host
        self.router.ip(f"link set wan1 netns {witness.pid}", "link set wan0 up")
        self._connect(SITE)
        self.router.plumb(["nft", "-f", "-"], MASQUERADE % ("" if keeps_ports else "random"))
        if keeps_ports:
            self.router.plumb(["nft", "-f", "-"], DROP_UNSOLICITED)
        for name in self.nodes:
            self.members[name].host.ip(f"route add default via {gateway}")
        self.switch.unplug("w1")
        witness.ip(
            "addr flush dev eth0",
            "link set wan1 up",
            f"addr add {PRIVATE if is_mapped else PUBLIC}/32 dev wan1",
            "route add default dev wan1",
        )
        self.switch.ports["w1"][0].ipv4 = PUBLIC
        if is_mapped:
            witness.plumb(["nft", "-f", "-"], MAPPING)
            self.listen["w1"] = PRIVATE
        self.write_configuration()

    def _connect(self, address):
        self.router.ip(f"addr add {address}/32 dev wan0", "route replace default dev wan0")

    def reconnect(self, address=SITE):
        """The router forgets its mappings, as it does when they expire, and gets this address."""
        self.router.ip("addr flush dev wan0")
        self._connect(address)

    def give_port_to(self, name):
        """With `keeps_ports`: the router forgets its mappings, and this node is the first to send.
        The kernel deletes the mappings from a work queue, so all nodes are blocked until then."""

        def mappings():
            table = self.router.plumb(["cat", "/proc/net/nf_conntrack"])
            return [line for line in table.splitlines() if f"dst={SITE} " in line]

        self.block(*self.nodes)
        self.reconnect()
        self.wait_for(lambda: not mappings(), "the router has forgotten its mappings")
        self.block(*(other for other in self.nodes if other != name))
        self.wait_for(mappings, f"{name} has a mapping")
        self.block()

    def drain_line(self):
        """Returns when everything that the witness has sent so far has arrived. The line keeps the
        order of packets, so the witness's refusal of a TCP connection arrives last."""
        connect = f"socket.socket().connect_ex(('{PUBLIC}', 9))"
        script = f"import errno, socket; assert {connect} == errno.ECONNREFUSED"
        self.router.plumb([sys.executable, "-IS", "-c", script])

    def switch_attacker(self):
        """Switches the attacker of long_line.py on or off."""
        self.line.kill(signal.SIGUSR1)

    def block(self, *names):
        """From now on, the router forwards nothing from exactly these nodes."""
        rules = "".join(f"ip saddr {self.switch.ports[name][0].ipv4} drop; " for name in names)
        chain = f"chain through {{ type filter hook forward priority -1; {rules}}}"
        text = f"table ip block\ndelete table ip block\ntable ip block {{\n{chain}\n}}\n"
        self.router.plumb(["nft", "-f", "-"], text)

    def start_clones(self, *names):
        """Restores backups of these nodes in a test network that reaches only the witness. Returns
        their daemons."""
        host = self.lab.host("clones")
        self.router.ip(
            f"link add test0 type veth peer name eth0 netns {host.pid}",
            "link set test0 up",
            "addr add 10.99.0.1/24 dev test0",
        )
        addresses = [*(self.switch.ports[name][0].ipv4 for name in names), "10.99.0.2"]
        host.ip(
            "link set lo up",
            "link set eth0 up",
            *(f"addr add {address}/24 dev eth0" for address in addresses),
            "route add default via 10.99.0.1",
        )
        host.plumb(["nft", "-f", "-"], TEST_NETWORK)
        return [self._start_clone(host, self.members[name]) for name in names]

    def _start_clone(self, host, member):
        directory = self.lab.directory / f"{member.name}-clone"
        state, run = directory / "state", directory / "run"
        shutil.copytree(member.directory / "state", state)
        run.mkdir()
        options = [*member.options("config", "key"), "--state-dir", state, "--run-dir", run]
        return Daemon(host, directory.name, run, [member.binary, "run", *options])

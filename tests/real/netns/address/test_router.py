# SPDX-License-Identifier: Apache-2.0
"""The address of a role as the second one of a host that routes, translates and filters.

alpha owns the roles. It forwards between the client, on the network of the roles, and a machine
named inner behind its interface lan0.
"""

import json
import os
import signal
import sys

import pytest

from lab import Role, boottime

OWN, CLIENT, INNER = "10.77.0.11", "10.77.0.200", "10.90.0.2"
OWN6, CLIENT6, INNER6 = "fd77::b", "fd77::c8", "fd90::2"
VIP, SECOND, VIP6, GATEWAY = "10.77.0.100", "10.77.0.101", "fd77::64", "10.90.0.1"
#: On the link, and in no network of alpha: as the gateway of a host that has a /32.
FAR = "192.0.2.1"
PORT = 7100

#: Answers each datagram with its source and destination, from the address that it was sent to.
MIRROR = f"""
import select, socket
four, six = socket.socket(type=socket.SOCK_DGRAM), socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
four.setsockopt(socket.IPPROTO_IP, 8, 1)    # IP_PKTINFO
six.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
six.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
four.bind(("", {PORT})), six.bind(("", {PORT}))
print("listening", flush=True)
while True:
    for end in select.select([four, six], [], [])[0]:
        _, info, _, peer = end.recvmsg(2000, 100)
        to = socket.inet_ntop(end.family, info[0][2][8:] if end is four else info[0][2][:16])
        end.sendmsg([f"{{peer[0]}} {{to}}".encode()], info, 0, peer)
"""
ASK = f"""
import socket, sys
end = socket.socket(socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
end.settimeout(10)
end.connect((sys.argv[1], {PORT}))
end.send(b"?")
print(end.recv(200).decode())
"""
#: Who complains of a datagram with this hop limit and size.
COMPLAINT = f"""
import select, socket, sys
to, hops, size = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
family, level, errors, limit, offset = (socket.AF_INET6, 41, 25, 16, 24) if ":" in to else (
    socket.AF_INET, 0, 11, 2, 20)
end = socket.socket(family, socket.SOCK_DGRAM)
end.setsockopt(level, errors, 1), end.setsockopt(level, limit, hops)
end.sendto(bytes(size), (to, {PORT}))
select.select([end], [], [], 10)
error = end.recvmsg(1, 200, socket.MSG_ERRQUEUE)[1][0][2]
print(socket.inet_ntop(family, error[offset:offset + (16 if ":" in to else 4)]))
"""
SOURCE = """
import socket, sys
end = socket.socket(socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
end.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
if sys.argv[2:]:
    end.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, sys.argv[2].encode())
end.connect((sys.argv[1], 9))
print(end.getsockname()[0])
"""
ARP = """
import select, socket, sys, time
end = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
end.bind(("eth0", 0x806))
sender, target = map(socket.inet_aton, sys.argv[1:])
end.sendto(bytes.fromhex("0001080006040001") + end.getsockname()[4] + sender + bytes(6) + target,
           ("eth0", 0x806, 0, 0, bytes([255] * 6)))
until = time.monotonic() + 1
while select.select([end], [], [], max(0, until - time.monotonic()))[0]:
    frame = end.recv(100)
    if (frame[7], frame[14:18], frame[24:28]) == (2, target, sender):
        sys.exit(print("answers"))
print("silent")
"""
SIOCGIFADDR = """
import fcntl, socket, struct
print(socket.inet_ntoa(fcntl.ioctl(socket.socket(), 0x8915, struct.pack("40s", b"eth0"))[20:24]))
"""


def python(host, program, *words):
    return host.plumb([sys.executable, "-IS", "-c", program, *map(str, words)]).strip()


class Router:
    def __init__(self, make, timing="lan", mac="interface"):
        keys = {"mac": mac}
        #: The first address of the interface on which what the client sends to VIP arrives.
        self.inbound = VIP if mac == "virtual" else OWN
        # The heartbeats have a second network, so that eth0 can lose its address.
        self.cluster = cluster = make(
            timing=timing,
            networks=2,
            roles=[
                Role("web", f"{VIP}/24, {VIP6}/64", vip_keys=keys),
                Role("mail", f"{SECOND}/24", vip_keys=keys),
                Role("gate", f"{GATEWAY}/24", nodes=["alpha"], vip_keys={"interface": "lan0"}),
            ],
        )
        self.host, self.inner = cluster.members["alpha"].host, cluster.lab.host("inner")
        self.host.set_kernel(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1)
        self.host.ip(
            f"link add lan0 up mtu 1300 type veth peer name eth0 netns {self.inner.pid}",
            "addr add fd90::1/64 dev lan0 nodad",
        )
        self.inner.ip(
            "link set eth0 up",
            f"addr add {INNER}/24 dev eth0",
            f"addr add {INNER6}/64 dev eth0 nodad",
            f"route add default via {GATEWAY}",
            "route add default via fd90::1",
        )
        cluster.probe("web")
        self.client = cluster.client
        self.client.ip(
            f"addr add {FAR}/32 dev eth0",
            f"route add 10.90.0.0/24 via {VIP}",
            f"route add fd90::/64 via {VIP6}",
        )
        for host in self.host, self.inner, self.client:
            host.start("mirror", [sys.executable, "-IS", "-c", MIRROR]).wait_line("listening")
        cluster.boot()

    def translate(self, hook, rule):
        self.host.plumb(
            ["nft", "-f", "-"],
            (
                "table inet router\ndelete table inet router\ntable inet router {\nchain nat {\n"
                f"type nat hook {hook} priority 0\nudp dport {PORT} {rule}\n}}\n}}\n"
            ),
        )

    def addresses(self):
        shown = json.loads(self.host.plumb(["ip", "-json", "-4", "addr", "show", "dev", "eth0"]))
        return shown[0]["addr_info"] if shown else []

    def wait_order(self, *order):
        def listed():
            return tuple(each["local"] for each in self.addresses())

        self.cluster.wait_for(lambda: listed() == order, lambda: f"{order}, not {listed()}")

    def assert_own_comes_first(self):
        assert python(self.host, SIOCGIFADDR) == OWN
        assert self.host.plumb(["hostname", "-I"]).split()[0] == OWN  # by getifaddrs
        self.translate("prerouting", "redirect")
        assert python(self.client, ASK, INNER) == f"{CLIENT} {self.inbound}"
        self.host.ip(f"route replace default via {FAR} dev eth0 onlink")
        self.translate("postrouting", "masquerade")
        for to in CLIENT, FAR:
            assert python(self.inner, ASK, to) == f"{OWN} {to}"
            assert python(self.host, SOURCE, to) == OWN
        for to in "198.51.100.1", "224.0.0.251", "239.1.2.3", "255.255.255.255":
            assert python(self.host, SOURCE, to) == OWN, to
            assert python(self.host, SOURCE, to, "eth0") == OWN, to


@pytest.fixture(scope="module", params=["interface", "virtual"])
def router(request, make_shared):
    return Router(make_shared, mac=request.param)


def test_programs_and_the_kernel_take_the_hosts_own_address(router):
    router.assert_own_comes_first()
    assert python(router.host, SOURCE, CLIENT6) == OWN6
    assert python(router.host, SOURCE, "ff05::2", "eth0") == OWN6
    assert python(router.inner, ASK, CLIENT6) == f"{OWN6} {CLIENT6}"
    # As the manual warns.
    router.translate("prerouting", "redirect")
    assert python(router.client, ASK, INNER6) == f"{CLIENT6} {VIP6}"


@pytest.mark.parametrize(
    "family, vip, client, inner", [("ip", VIP, CLIENT, INNER), ("ip6", VIP6, CLIENT6, INNER6)]
)
def test_rules_that_name_the_address_of_the_role_use_it(router, family, vip, client, inner):
    router.translate("postrouting", f"snat {family} to {vip}")
    assert python(router.inner, ASK, client) == f"{vip} {client}"
    router.translate("prerouting", f"{family} daddr {vip} dnat {family} to {inner}")
    assert python(router.client, ASK, vip) == f"{client} {inner}"


@pytest.mark.parametrize("of_inbound", [0, 1])
def test_icmp_errors_come_from_the_hosts_own_address(router, of_inbound):
    router.translate("prerouting", "accept")
    router.host.set_kernel(
        net__ipv4__icmp_errors_use_inbound_ifaddr=of_inbound,
        net__ipv4__icmp_ratelimit=0,
        net__ipv6__icmp__ratelimit=0,
    )
    for inner, own in (INNER, router.inbound if of_inbound else OWN), (INNER6, OWN6):
        router.client.ip("route flush cache")
        router.client.plumb(["ip", "-6", "route", "flush", "cache"])
        assert python(router.client, COMPLAINT, inner, 1, 10) == own, "time exceeded"
        assert python(router.client, COMPLAINT, inner, 9, 1400) == own, "too big"


@pytest.mark.parametrize("announce", [0, 1, 2])
def test_the_host_asks_for_its_gateway_in_its_own_name(router, announce):
    router.translate("prerouting", "accept")
    router.host.set_kernel(net__ipv4__conf__all__arp_announce=announce)
    router.host.ip(f"route replace default via {FAR} dev eth0 onlink")
    router.client.plumb(
        ["nft", "-f", "-"],
        (
            "table arp seen\ndelete table arp seen\ntable arp seen {\n"
            "set askers { type ipv4_addr; flags dynamic; }\nchain in {\n"
            "type filter hook input priority 0\n"
            f"arp operation request arp daddr ip {FAR} add @askers {{ arp saddr ip }}\n}}\n}}\n"
        ),
    )
    router.host.ip("neigh flush dev eth0")
    python(router.inner, ASK, FAR)
    assert f"elements = {{ {OWN} }}" in router.client.plumb(["nft", "list", "table", "arp", "seen"])
    router.host.set_kernel(net__ipv4__conf__all__arp_announce=0)


@pytest.mark.parametrize(
    "setting, value",
    [("arp_ignore", 1), ("arp_ignore", 2), ("arp_ignore", 8), ("rp_filter", 1), ("rp_filter", 2)],
)
def test_check_warns_of_a_setting_exactly_if_it_silences_an_address(router, setting, value):
    cluster = router.cluster
    router.host.set_kernel(**{f"net__ipv4__conf__all__{setting}": value})
    try:
        said = cluster.checked("alpha").splitlines()
        for name, asker, *question in (
            ("web", router.client, CLIENT, VIP),
            ("gate", router.inner, INNER, GATEWAY),
        ):
            is_warned = any(f"{name}-ip: " in line and setting in line for line in said)
            assert python(asker, ARP, *question) == ("silent" if is_warned else "answers"), name
    finally:
        router.host.set_kernel(**{f"net__ipv4__conf__all__{setting}": 0})


def test_arp_ignore_3_is_no_obstacle(make):
    router = Router(make)
    router.host.set_kernel(net__ipv4__conf__all__arp_ignore=3)
    assert python(router.client, ARP, CLIENT, VIP) == "answers"
    assert "arp_ignore" not in router.cluster.checked("alpha")


def test_an_interface_without_an_address_of_its_own_uses_that_of_the_role(router):
    router.translate("postrouting", "masquerade")
    assert python(router.client, ASK, INNER) == f"{GATEWAY} {INNER}"
    assert python(router.host, SOURCE, INNER) == GATEWAY


@pytest.mark.parametrize(
    "timing, prefix", [("lan", 24), pytest.param("fast", 32, marks=pytest.mark.alone)]
)
def test_the_hosts_own_address_is_first_again_when_it_returns(make, timing, prefix):
    """Fault 35: a DHCP client replaces it. A route goes if its source does, however briefly."""
    router = Router(make, timing)
    cluster, host = router.cluster, router.host
    host.ip(f"route add 203.0.113.0/24 dev eth0 src {VIP}")
    since = boottime()
    host.ip(
        f"addr del {OWN}/24 dev eth0",
        f"addr add {OWN}/{prefix} dev eth0",
        "route replace 10.77.0.0/24 dev eth0",
    )
    cluster.wait_for(
        lambda: (
            [each["local"] for each in router.addresses()][0] == OWN
            and len(router.addresses()) == 3
        ),
        lambda: f"order: {router.addresses()}",
    )
    assert {(each["prefixlen"], each["scope"]) for each in router.addresses()[1:]} == {
        (32, "global")
    }
    router.assert_own_comes_first()
    assert VIP in host.plumb(["ip", "route", "show", "203.0.113.0/24"])
    assert cluster.said_anywhere("another program", since) == []
    assert cluster.probe("web").changes(since) == []
    cluster.must("alpha", "move", "web", "beta", "--wait")
    router.wait_order(OWN, SECOND)


def test_a_new_worker_restores_the_order_that_was_lost_before_it(make):
    router = Router(make)
    daemon = router.cluster.members["alpha"].daemon
    worker = daemon.worker
    os.kill(worker, signal.SIGSTOP)
    router.host.ip(f"addr del {OWN}/24 dev eth0", f"addr add {OWN}/24 dev eth0")
    daemon.deaths_caused += 1
    os.kill(worker, signal.SIGKILL)
    router.cluster.wait_log("alpha", f"{VIP} is still on interface eth0")
    router.cluster.wait_for(lambda: router.addresses()[0]["local"] == OWN, "the order")


@pytest.mark.alone
def test_the_order_is_restored_although_the_notification_was_lost(make):
    router = Router(make)
    worker = router.cluster.members["alpha"].daemon.worker
    os.kill(worker, signal.SIGSTOP)
    router.host.ip(
        *["addr replace 192.0.2.7/32 dev lo"] * 6000,  # more than its socket holds
        f"addr del {OWN}/24 dev eth0",
        f"addr add {OWN}/24 dev eth0",
    )
    os.kill(worker, signal.SIGCONT)
    router.cluster.wait_for(lambda: router.addresses()[0]["local"] == OWN, "the order")

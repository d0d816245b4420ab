# SPDX-License-Identifier: Apache-2.0
"""A role as the gateway of a network: its interface, its prefixes, and its published ports."""

import json
import sys

import pytest

from lab import Role, boottime

VIP, OWN, CLIENT = "10.77.0.100", "10.77.0.11", "10.77.0.200"
GATEWAY, GATEWAY6 = "192.168.5.1", "fd05::1"

#: Asks for a lease as in RFC 2131, and prints the address, the mask and the router.
DHCP = """
import socket
end = socket.socket(type=socket.SOCK_DGRAM)
end.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
end.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
end.bind(("", 68)), end.settimeout(10)
head = bytes.fromhex("01010600 00000001 0000 8000") + bytes(16) + bytes([2] * 6) + bytes(202)
def ask(options):
    end.sendto(head + bytes.fromhex("63825363") + options + b"\\xff", ("255.255.255.255", 67))
    answer, found, at = end.recv(2000), {}, 240
    while answer[at] != 255:
        found[answer[at]] = answer[at + 2:at + 2 + answer[at + 1]]
        at += 2 + answer[at + 1]
    return answer[16:20], found
offered, options = ask(bytes([53, 1, 1]))
leased, options = ask(bytes([53, 1, 3, 50, 4]) + offered + bytes([54, 4]) + options[54])
assert options[53] == bytes([5]), options
print(*map(socket.inet_ntoa, (leased, options[1], options[3])))
"""


def addresses(host, interface):
    """The global addresses by their text with the prefix length, in the kernel's order."""
    shown = json.loads(host.plumb(["ip", "-json", "addr", "show", "dev", interface]))
    return {
        f"{each['local']}/{each['prefixlen']}": each
        for each in shown[0]["addr_info"]
        if each["scope"] == "global"
    }


def boot_gateway(make, role):
    """Of all machines, only the client has an address of its own in the gateway's network."""
    cluster = make(timing="lan", roles=[role])
    cluster.client = cluster.lab.host("client")
    cluster.switch.connect(cluster.client, 200)
    cluster.client.ip("addr add 192.168.5.200/24 dev eth0")
    return cluster.boot()


def wait_address(cluster, name, interface, text):
    host = cluster.members[name].host
    cluster.wait_for(
        lambda: text in addresses(host, interface),
        lambda: f"{text} among {list(addresses(host, interface))}",
    )


def test_an_address_without_an_interface_follows_its_network_across_a_rename(make):
    role = Role("web", f"{VIP}/24", vip_keys={"interface": None})
    cluster = make(timing="lan", networks=2, roles=[role]).boot()
    prober = cluster.probe("web")
    assert f"{VIP}/32" in addresses(cluster.members["alpha"].host, "eth0")
    cluster.members["beta"].host.ip(
        "link set eth0 down", "link set eth0 name ens3", "link set ens3 up"
    )
    cluster.settle()
    assert "ens3" in cluster.checked("beta")
    cluster.must("alpha", "move", "web", "beta", "--wait")
    prober.wait_owner("beta")
    since = boottime()
    cluster.must("beta", "reload", "--force")
    cluster.wait_log("beta", f"{VIP} is still on interface ens3", after=since)


def test_an_address_without_an_interface_waits_for_its_network_and_moves_with_it(make):
    role = Role("gate", f"{GATEWAY}/24", nodes=["alpha"], vip_keys={"interface": None})
    cluster = make(timing="lan", roles=[role])
    host = cluster.members["alpha"].host
    host.ip("link add lan0 up type veth peer name lan1", "link set lan1 up")
    cluster.start_all()
    cluster.wait_log("alpha", "no interface has an address in the network 192.168.5.0/24")
    assert "set the key 'interface'" in cluster.checked("alpha")
    host.ip("addr add 192.168.5.2/24 dev lan0")
    wait_address(cluster, "alpha", "lan0", f"{GATEWAY}/32")
    host.ip("addr add 192.168.5.2/24 dev lan1", "addr del 192.168.5.2/24 dev lan0")
    wait_address(cluster, "alpha", "lan1", f"{GATEWAY}/32")
    assert addresses(host, "lan0") == {}


def test_dnsmasq_gives_a_lease_and_advertises_the_prefix_after_a_move(make):
    dnsmasq = (
        "/usr/sbin/dnsmasq --keep-in-foreground --conf-file=/dev/null --port=0 --pid-file= "
        "--user=root --group=root --leasefile-ro --no-ping --interface=eth0 --log-facility=- "
        "--dhcp-range=192.168.5.50,192.168.5.50 --dhcp-range=fd05::,ra-only"
    )
    role = Role(
        "gate",
        f"{GATEWAY}/24, {GATEWAY6}/64",
        resources={"dnsmasq": {"type": "process", "command": dnsmasq, "ready_delay": "500ms"}},
    )
    cluster = boot_gateway(make, role)
    for owner in "alpha", "beta":
        guest = cluster.lab.host(f"guest-{owner}")
        cluster.switch.connect(guest, 210 + len(owner))
        guest.set_kernel(net__ipv6__conf__eth0__accept_ra=2, net__ipv4__conf__all__rp_filter=0)
        guest.ip("link set eth0 down", "link set eth0 up")
        lease = guest.plumb([sys.executable, "-IS", "-c", DHCP]).split()
        assert lease == ["192.168.5.50", "255.255.255.0", GATEWAY]
        cluster.wait_for(
            lambda guest=guest: any(
                text.startswith("fd05:") and each["preferred_life_time"] > 60
                for text, each in addresses(guest, "eth0").items()
            ),
            "an address from the advertised prefix",
        )
        if owner == "alpha":
            cluster.must("alpha", "move", "gate", "beta", "--wait")


def test_an_address_gives_up_its_prefix_when_the_host_gets_one_in_its_network(make):
    role = Role("gate", f"{GATEWAY}/24, 192.168.5.3/24, {GATEWAY6}/64")
    cluster = boot_gateway(make, role)
    host = cluster.members["alpha"].host
    cluster.pass_time(1)  # for extensions of the lifetimes, which must keep the form
    found = addresses(host, "eth0")
    assert {f"{GATEWAY}/24", "192.168.5.3/24"} <= set(found)
    assert not found[f"{GATEWAY6}/64"].get("deprecated")
    since = boottime()
    host.ip(
        f"route add 203.0.113.0/24 via 192.168.5.9 src {GATEWAY}",
        "addr add 192.168.5.2/24 dev eth0",
        "addr add fd05::2/64 dev eth0 nodad",
    )
    cluster.wait_for(
        lambda: addresses(host, "eth0")[f"{GATEWAY6}/64"].get("deprecated"), "the deprecation"
    )
    four = [text for text in addresses(host, "eth0") if "." in text]
    assert four[:2] == [f"{OWN}/24", "192.168.5.2/24"]
    assert set(four[2:]) == {f"{GATEWAY}/32", "192.168.5.3/32"}
    assert "src 192.168.5.2" in host.plumb(["ip", "route", "get", "192.168.5.9"])
    assert "src fd05::2" in host.plumb(["ip", "route", "get", "fd05::9"])
    assert GATEWAY in host.plumb(["ip", "route", "show", "203.0.113.0/24"])
    assert cluster.said_anywhere("another program", since) == []
    cluster.must("alpha", "move", "gate", "beta", "--wait")
    assert {"192.168.5.2/24", "fd05::2/64"} <= set(addresses(host, "eth0"))


#: Sends from one socket, and prints each answer that differs from the one before.
SENDER = """
import select, socket, sys, time
end = socket.socket(socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
last = None
while True:
    end.sendto(b"?", (sys.argv[1], 5300))
    time.sleep(0.005)
    while select.select([end], [], [], 0)[0]:
        answer = end.recv(100).decode()
        if answer != last:
            print("answered by", last := answer, flush=True)
"""
#: As a container engine, it publishes port 5300 on a target that differs at each start, and does
#: that some time after it has been started.
CONTAINER = """
import os, pathlib, socket, subprocess, sys, time
count = pathlib.Path(__file__).with_suffix("." + os.environ["FAILOVERD_NODE"])
count.write_text(count.read_text() + "x" if count.exists() else "x")
life, to, six = len(count.read_text()), sys.argv[1], ":" in sys.argv[1]
time.sleep(float(sys.argv[2]))
rule = f"ip6 daddr {to} udp dport 5300 dnat to [{to}]" if six else (
    f"ip daddr {to} udp dport 5300 dnat to {to}")
subprocess.run(["/usr/sbin/nft", "flush chain inet engine published;",
                f"add rule inet engine published {rule}:{5300 + life}"], check=True)
end = socket.socket(socket.AF_INET6 if six else socket.AF_INET, socket.SOCK_DGRAM)
end.bind((sys.argv[1], 5300 + life))
while True:
    end.sendto(f"{count.suffix[1:]} {life}".encode(), end.recvfrom(100)[1])
"""
ENGINE = """table inet engine {
chain published { type nat hook prerouting priority -100; }
chain outgoing { type nat hook postrouting priority 100; oifname "none" masquerade; }
}
"""


@pytest.mark.parametrize("vip, delay", [(f"{VIP}/24", 0), ("fd77::64/64", 1.5)])
def test_a_steady_udp_sender_reaches_a_published_port_after_a_move_and_a_restart(
    make, tmp_path, vip, delay
):
    address, program = vip.split("/")[0], tmp_path / "container.py"
    program.write_text(CONTAINER)
    command = f"{sys.executable} -IS {program} {address} {delay}"
    role = Role("web", vip, resources={"container": {"type": "process", "command": command}})
    cluster = make(timing="lan", roles=[role])
    for name in cluster.nodes:
        cluster.members[name].host.plumb(["nft", "-f", "-"], ENGINE)
    cluster.boot()
    sender = cluster.client.start("sender", [sys.executable, "-IS", "-c", SENDER, address])
    sender.wait_line("answered by alpha 1")
    cluster.must("alpha", "move", "web", "beta", "--wait")
    sender.wait_line("answered by beta 1")
    cluster.must("beta", "restart", "container")
    sender.wait_line("answered by beta 2")


#: Answers each datagram with its name.
SERVER = """
import socket, sys
end = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
end.bind(("::", 53))
while True:
    end.sendto(sys.argv[1].encode(), end.recvfrom(100)[1])
"""
#: The role's address, and how the addresses of the network behind the owner begin.
FAMILIES = [(f"{VIP}/24", "172.17.0."), ("fd77::64/64", "fd17::")]


def boot_with_bridge(make, vip):
    idle = {"type": "process", "command": "/bin/sleep 1d"}
    cluster = make(timing="lan", roles=[Role("web", vip, resources={"idle": idle})])
    host = cluster.members["alpha"].host
    host.plumb(["nft", "-f", "-"], ENGINE)
    host.set_kernel(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1)
    host.ip("link add inside up type bridge")
    return cluster.boot()


def publish(cluster, target):
    """Leaves port 5300 without a target if there is none."""
    commands = ["flush chain inet engine published"]
    if target:
        to = f"ip6 to [{target}]" if ":" in target else f"ip to {target}"
        commands.append(f"add rule inet engine published udp dport 5300 dnat {to}:53")
    cluster.members["alpha"].host.plumb(["nft", "; ".join(commands)])


def add_server(cluster, name, network, number, is_bridged=True):
    """Starts a server behind alpha, and publishes its port."""
    host, guest = cluster.members["alpha"].host, cluster.lab.host(name)
    length = "64 nodad" if ":" in network else "24"
    host.ip(f"link add {name} type veth peer name eth0 netns {guest.pid}")
    guest.ip(
        "link set eth0 up",
        f"addr add {network}{number}/{length} dev eth0",
        f"route add default via {network}1",
    )
    host.ip(
        f"link set {name} up {'master inside' if is_bridged else ''}",
        f"addr replace {network}1/{length} dev {'inside' if is_bridged else name}",
    )
    guest.start("server", [sys.executable, "-IS", "-c", SERVER, name])
    publish(cluster, f"{network}{number}")
    return guest


def start_sender(cluster, vip):
    return cluster.client.start("sender", [sys.executable, "-IS", "-c", SENDER, vip.split("/")[0]])


@pytest.mark.parametrize("is_bridged", [True, False])
@pytest.mark.parametrize("vip, network", FAMILIES)
def test_a_forwarded_udp_flow_outlasts_the_restart_of_a_resource(make, vip, network, is_bridged):
    """No rule could bring the flow back, as with an entry that conntrackd has copied."""
    cluster = boot_with_bridge(make, vip)
    host = cluster.members["alpha"].host
    add_server(cluster, "first", network, 2, is_bridged)
    start_sender(cluster, vip).wait_line("answered by first")
    publish(cluster, None)
    family = "AF_INET6" if ":" in vip else "AF_INET"
    once = f"from socket import *; socket({family}, SOCK_DGRAM).sendto(b'', ('{vip[:-3]}', 5399))"

    def flows():
        return host.plumb(["cat", "/proc/net/nf_conntrack"])

    for _ in range(2):  # The second pass shows that the first has ended.
        cluster.client.plumb([sys.executable, "-IS", "-c", once])
        cluster.must("alpha", "restart", "idle")
        cluster.wait_for(lambda: "dport=5399" not in flows(), "the end of an unanswered flow")
    assert "sport=53 " in flows()


@pytest.mark.parametrize("vip, network", FAMILIES)
def test_a_steady_udp_sender_reaches_a_container_that_another_program_replaces(make, vip, network):
    cluster = boot_with_bridge(make, vip)
    host = cluster.members["alpha"].host
    add_server(cluster, "bystander", network, 9)  # It keeps the carrier of the bridge.
    add_server(cluster, "first", network, 2)
    sender = start_sender(cluster, vip)
    sender.wait_line("answered by first")
    since = boottime()
    cluster.must("alpha", "reload", "--force")  # The next worker has seen no resource start.
    cluster.wait_log("alpha", "continues", after=since)
    host.ip("link del first")
    add_server(cluster, "second", network, 3)
    sender.wait_line("answered by second")


@pytest.mark.parametrize("length", [24, 32])
def test_the_route_to_the_network_of_an_address_is_repaired(make, length):
    """The address has the length 32 once the host has had an address in its network."""
    role = Role("gate", f"{GATEWAY}/24, {GATEWAY6}/64")
    cluster = boot_gateway(make, role)
    host = cluster.members["alpha"].host
    if length == 32:
        host.ip("addr add 192.168.5.2/24 dev eth0")
        wait_address(cluster, "alpha", "eth0", f"{GATEWAY}/32")
        host.ip("addr del 192.168.5.2/24 dev eth0")

    def wait_routes():
        for family, network in ("-4", "192.168.5.0/24"), ("-6", "fd05::/64"):
            words = ["ip", family, "route", "show", network]
            cluster.wait_for(lambda words=words: host.plumb(words), f"a route to {network}")

    for _ in range(2):
        wait_routes()
        host.ip("route del 192.168.5.0/24", "route del fd05::/64")
        wait_routes()
        since = boottime()
        cluster.must("alpha", "reload", "--force")
        cluster.wait_log("alpha", f"{GATEWAY6} is still on interface eth0", after=since)
    assert len(host.plumb(["ip", "route", "show", "192.168.5.0/24"]).splitlines()) == 1


def test_check_warns_of_a_prefix_that_dnsmasq_constructs(make, tmp_path):
    cluster = make(timing="lan", roles=[Role("gate", f"{GATEWAY6}/64")])
    host = cluster.members["alpha"].host
    (tmp_path / "etc/dnsmasq.d").mkdir(parents=True)
    overlay = f"mount -t overlay -o lowerdir={tmp_path}/etc:/etc overlay /etc"
    for name, line in {
        "exact": "port=0\ndhcp-range=::,constructor:eth0,ra-only",
        "wild": "dhcp-range=::,constructor:eth*",
        "other": "dhcp-range=::,constructor:eth\n# dhcp-range=::,constructor:eth0",
    }.items():
        (tmp_path / "etc/dnsmasq.d" / name).write_text(line)
    assert host.run(overlay.split())[0] == 0
    text = cluster.checked("alpha")
    assert "dnsmasq.d/exact" in text and "dnsmasq.d/wild" in text and "dnsmasq.d/other" not in text
    host.ip("addr add fd05::2/64 dev eth0 nodad")
    assert "dnsmasq" not in cluster.checked("alpha")

# SPDX-License-Identifier: Apache-2.0
"""The probe `ping`, on machines that let no group open an ICMP socket."""

from pathlib import Path

import pytest

from lab import Role, boottime, paths

GATEWAY, GATEWAY6, LINK_LOCAL = "10.77.0.254", "fd77::fe", "fe80::fe"
FAR, FAR6, NOBODY = "192.0.2.1", "2001:db8::1", "10.77.0.253"
NO_ICMP = """table inet deaf { chain in { type filter hook input priority 0;
    icmp type echo-request drop; icmpv6 type echo-request drop; }; }"""


def add_gateway(cluster):
    """It has the far addresses, too."""
    gateway = cluster.lab.host("gateway")
    cluster.switch.connect(gateway, 254)
    gateway.ip(
        f"addr add {LINK_LOCAL}/64 dev eth0 nodad",
        f"addr add {FAR}/32 dev lo",
        f"addr add {FAR6}/128 dev lo",
    )
    for name in cluster.nodes:
        host = cluster.members[name].host
        host.set_kernel(net__ipv4__ping_group_range="1 0")
        host.ip(f"route add {FAR} via {GATEWAY}", f"route add {FAR6} via {GATEWAY6}")
    return gateway


def ping(cluster, *words, before=()):
    return cluster.members["alpha"].host.run(
        [*before, paths.FAILOVERD, "internal", "probe", "ping", *words]
    )


def add_account(cluster):
    """The one that the package makes, on the machines of the nodes."""
    if "4294967295" not in Path("/proc/self/uid_map").read_text():
        pytest.skip("this user namespace has no other users")
    table = cluster.lab.directory / "passwd"
    table.write_text(
        Path("/etc/passwd").read_text() + "failoverd-services:x:901:901::/:/bin/false\n"
    )
    table.chmod(0o644)
    for name in cluster.nodes:
        cluster.inside(name, ["mount", "--bind", table, "/etc/passwd"])


def watching(probe, **keys):
    return Role(
        "web",
        "10.77.0.100/24",
        vip_keys={
            "probe": probe,
            "probe_interval": "500ms",
            "probe_timeout": "2s",
            "probe_fall": 2,
            "restart": "none",
            **keys,
        },
    )


def test_any_target_may_answer(make):
    cluster = make()
    add_gateway(cluster)
    for words in (
        [GATEWAY],
        [GATEWAY6],
        [FAR],
        [FAR6],
        [f"{LINK_LOCAL}%eth0"],
        ["127.0.0.1"],
        [LINK_LOCAL, "interface", "eth0"],
        [FAR, "interface", "eth0"],
        [NOBODY, "198.51.100.1", "fd77::fd", FAR],
    ):
        assert ping(cluster, *words) == (0, "ok"), words


def test_a_neighbour_that_drops_icmp_answers_but_not_for_what_is_behind_it(make):
    cluster = make()
    add_gateway(cluster).plumb(["nft", "-f", "-"], NO_ICMP)
    for target in (GATEWAY, GATEWAY6, f"{LINK_LOCAL}%eth0"):
        assert ping(cluster, target) == (0, "ok"), target
    assert ping(cluster, FAR, FAR6) == (1, f"no ping answer from {FAR}, {FAR6} within 5s")


def test_neither_the_neighbour_cache_nor_a_request_of_the_target_is_an_answer(make):
    cluster = make()
    gateway = add_gateway(cluster)
    assert ping(cluster, GATEWAY) == ping(cluster, GATEWAY6) == (0, "ok")
    gateway.plumb(
        ["nft", "-f", "-"],
        """table netdev deaf { chain in {
        type filter hook ingress device eth0 priority 0; policy drop; }; }""",
    )
    gateway.start(
        "asks", [paths.FAILOVERD, "internal", "probe", "ping", "10.77.0.11", "fd77::b"]
    ).is_expected_to_end = True
    assert ping(cluster, GATEWAY, GATEWAY6)[0] == 1


def test_what_cannot_be_sent_fails_with_its_reason(make):
    cluster = make(networks=2)
    gateway = add_gateway(cluster)
    assert ping(cluster, "198.51.100.1") == (1, "cannot ping 198.51.100.1: Network is unreachable")
    assert ping(cluster, GATEWAY, "interface", "eth9") == (
        1,
        f"cannot ping {GATEWAY}%eth9: no such interface",
    )
    gateway.set_kernel(net__ipv4__conf__all__arp_ignore=1)
    assert ping(cluster, GATEWAY, GATEWAY6, FAR6, "interface", "eth1")[0] == 1


def test_without_cap_net_raw_it_needs_the_icmp_sockets_of_its_group(make):
    cluster = make()
    add_gateway(cluster)
    bare = ["setpriv", "--bounding-set", "-net_raw", "--inh-caps", "-net_raw"]
    code, text = ping(cluster, FAR, before=bare)
    assert code == 1 and "CAP_NET_RAW" in text and "ping_group_range" in text
    cluster.members["alpha"].host.set_kernel(net__ipv4__ping_group_range="0 0")
    assert ping(cluster, FAR, before=bare) == ping(cluster, FAR6, before=bare) == (0, "ok")


@pytest.mark.parametrize("targets", [f"{NOBODY} {GATEWAY}", f"{LINK_LOCAL}%eth0"])
def test_a_role_leaves_a_node_that_has_lost_its_gateway(make, targets):
    cluster = make(timing="lan", roles=[watching(f"ping {targets}")])
    gateway = add_gateway(cluster)
    gateway.plumb(["nft", "-f", "-"], NO_ICMP)
    add_account(cluster)
    cluster.boot()
    since = boottime()
    gateway.plumb(
        ["nft", "-f", "-"],
        f"""table netdev cut {{ chain in {{
        type filter hook ingress device eth0 priority 0;
        ether saddr {cluster.switch.ports["alpha"][0].mac} drop; }}; }}""",
    )
    assert targets in cluster.wait_log("alpha", "failed 2 times in a row: no answer", since)
    cluster.wait_up("web", "beta")


def test_the_probe_has_no_capability_and_its_account_cannot_take_its_sockets(make):
    cluster = make(
        timing="lan", roles=[watching(f"ping {NOBODY}", probe_timeout="1m", start_timeout="1m")]
    )
    add_account(cluster)
    cluster.start_all()
    owner = cluster.wait_for(
        lambda: cluster.status("w1") and cluster.status("w1").owner("web"), "an owner"
    )
    script = """p=$(pgrep -f 'internal probe -- [p]ing') && grep CapPrm /proc/$p/status &&
        setpriv --reuid 901 --regid 901 --clear-groups readlink -v /proc/$p/fd/3"""

    def look():
        text = cluster.members[owner].host.run(["sh", "-c", script])[1]
        return text if "CapPrm" in text and "No such" not in text else None

    text = cluster.wait_for(look, "the probe runs")
    assert "CapPrm:\t0000000000000000" in text and "Permission denied" in text


def test_check_tries_the_probe(make):
    cluster = make(roles=[watching(f"ping {GATEWAY}")])
    add_gateway(cluster)
    add_account(cluster)
    alpha = cluster.members["alpha"]

    def row(*before):
        text = alpha.host.run([*before, alpha.binary, "check", *alpha.options()])[1]
        return next(line for line in text.splitlines() if "web-ip ping" in line)

    assert row().split()[0] == "ok"
    assert "CAP_NET_RAW" in (line := row("setpriv", "--bounding-set", "-net_raw"))
    assert line.split()[0].lower() == "missing"
    cluster.switch.unplug("gateway")
    assert row().split()[0].lower() == "warning" and GATEWAY in row()

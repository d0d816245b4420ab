# SPDX-License-Identifier: Apache-2.0
"""`check` names the settings of a host that interfere with a resource, and only those."""

import pytest

from lab import Role

ADDRESS = "fd77::100"
LAST = "metric 4294967295"


@pytest.fixture
def cluster(make):
    return make(timing="lan", roles=[Role("six", f"{ADDRESS}/64"), Role("four", "10.77.0.100/24")])


def test_a_route_that_the_daemon_would_delete_is_named(cluster):
    host = cluster.members["alpha"].host
    host.ip(f"route add fd77::101 dev eth0 proto 250 {LAST}")
    host.ip(f"route add {ADDRESS} dev eth0 proto 250 metric 5")
    host.ip(f"route add {ADDRESS} dev eth0 proto static {LAST}")
    assert "protocol 250" not in cluster.checked("alpha")
    host.ip(f"route replace {ADDRESS} dev eth0 proto 250 {LAST}")
    assert "warning  six-ip route: the daemon would mistake" in cluster.checked("alpha")


@pytest.mark.parametrize("family", ["ip", "ip6", "inet"])
def test_a_redirect_is_named_for_ipv6(cluster, family):
    cluster.inside(
        "alpha",
        [
            "nft",
            f"""table {family} proxy {{
        chain incoming {{
            type nat hook prerouting priority -100; tcp dport 80 redirect to 8080
        }}
    }}""",
        ],
    )
    out = cluster.checked("alpha")
    assert ("six-ip redirect: firewall chain incoming of table proxy" in out) == (family != "ip"), (
        out
    )
    assert "four-ip redirect" not in out


def test_unsigned_queries_are_named_for_a_keytab(make):
    out = make(
        timing="lan",
        roles=[
            Role(
                "web",
                resources={
                    name: {
                        "type": "dns",
                        "server": "127.0.0.1:5399",
                        "record": f"{name}.example.org",
                        key: "/dev/null",
                    }
                    for name, key in (("one", "keytab"), ("two", "tsig_key"))
                },
            )
        ],
    ).checked("alpha")
    assert "one queries: a keytab signs only DNS updates" in out and "two queries" not in out, out

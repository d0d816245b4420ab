# SPDX-License-Identifier: Apache-2.0
"""`init --start` and `join --start` end with a healthy cluster, or with the port that is closed."""

import re

import pytest

from real.systemd.conftest import open_lab
from real.systemd.nodes import UNIT, UnitCluster, make_base

PATIENCE = 120
NO_QUORUM = 3
CONFIGURATION = "/etc/failoverd/failoverd.ini"
DROP_INS = "/usr/lib/systemd/system/failoverd.service.d"


@pytest.fixture(scope="module")
def machines(product):
    with open_lab() as lab:
        cluster = UnitCluster(lab, make_base(), product, timing="lan")
        cluster.start(*cluster.members)
        # As the package for witnesses does.
        cluster.containers["w1"].must(
            "install",
            "-D",
            "-m",
            "644",
            "-t",
            DROP_INS,
            "/usr/local/share/failoverd/drop-ins/witness.conf",
        )
        cluster.systemctl("w1", "daemon-reload")
        yield cluster


@pytest.fixture
def hosts(machines):
    """None is a member, and every port is open."""
    for name, container in machines.containers.items():
        machines.systemctl(name, "disable", "--now", UNIT)
        container.must("sh", "-ec", "rm -rf /etc/failoverd/* /var/lib/failoverd/* /root/typed")
        machines.members[name].host.plumb(["nft", "flush", "ruleset"])
    return machines


def address(hosts, name):
    return hosts.switch.ports[name][0].ipv4


def close_udp(hosts, name, *senders):
    sources = ", ".join(address(hosts, sender) for sender in senders)
    hosts.members[name].host.plumb(
        ["nft", "-f", "-"],
        f"""table ip closed {{
        chain input {{
            type filter hook input priority 0
            ip saddr {{ {sources} }} udp dport 7360 drop
        }}
    }}\n""",
    )


def printed(hosts, name, pattern):
    def look():
        return re.findall(pattern, hosts.containers[name].run("cat", "/root/typed")[1], re.M)

    hosts.wait_for(look, f"{name} prints {pattern}", PATIENCE)
    return look()


def type_on(hosts, name, line):
    hosts.containers[name].must(
        "sh",
        "-c",
        f"({line} --name {name} --address "
        f"{address(hosts, name)}; echo ended $?) "
        ">/root/typed 2>&1 </dev/null &",
    )


def begin(hosts, *others, options="", own=""):
    """Types `init` on alpha and its commands on the others; only `init` gets `own`. Returns
    (exit code, output) for each."""
    type_on(hosts, "alpha", f"failoverd init --start --members {len(others) + 1} {options} {own}")
    lines = printed(hosts, "alpha", "^    (failoverd join .*)\n") if others else []
    for name, line in zip(others, lines):
        type_on(hosts, name, f"{line} {options}")
    return {
        name: (
            int(printed(hosts, name, r"^ended (\d+)")[0]),
            hosts.containers[name].must("cat", "/root/typed"),
        )
        for name in ("alpha", *others)
    }


def closed(hosts, sender, receiver):
    return (
        f"UDP port 7360 is closed from {sender} ({address(hosts, sender)}) to {receiver} "
        f"({address(hosts, receiver)}); open it"
    )


def test_all_hosts_end_healthy_and_the_witness_package_joins_as_a_witness(hosts):
    ended = begin(hosts, "beta", "w1", own="--virtual-address 10.77.0.100/24")

    assert hosts.command("alpha", "status")[0] == 0
    assert "[witness w1]" in hosts.containers["alpha"].must("cat", CONFIGURATION)
    for code, text in ended.values():
        assert code == 0 and "There is a quorum: 3 of 3 voters" in text, text
        assert "The cluster is healthy" in text and "0 missing, 0 warnings" in text, text
        assert "closed" not in text, text
    hosts.settle()


def test_a_port_that_is_closed_one_way_is_named_on_both_hosts(hosts):
    close_udp(hosts, "beta", "alpha")

    for code, text in begin(hosts, "beta", options="--timeout 10s").values():
        assert code == NO_QUORUM and closed(hosts, "alpha", "beta") in text, text
        assert closed(hosts, "beta", "alpha") not in text, text


def test_a_closed_port_between_two_of_three_is_named_and_delays_the_first_start(hosts):
    close_udp(hosts, "beta", "w1")
    close_udp(hosts, "w1", "beta")

    ended = begin(hosts, "beta", "w1", options="--timeout 20s")

    for code, text in ended.values():
        assert code == NO_QUORUM and "only when all its members reach each other" in text, text
    for name, other in (("beta", "w1"), ("w1", "beta")):
        assert f"does not hear {other}: {closed(hosts, other, name)}" in ended[name][1]
        hosts.members[name].host.plumb(["nft", "flush", "ruleset"])
    hosts.settle()


def test_a_script_need_not_wait(hosts):
    close_udp(hosts, "beta", "alpha")

    for code, text in begin(hosts, "beta", options="--no-wait").values():
        assert code == 0 and "The daemon is running" in text
        assert "quorum" not in text.splitlines()[-2]


def test_a_single_member_is_its_own_quorum(hosts):
    code, text = begin(hosts)["alpha"]
    assert code == 0 and "There is a quorum: 1 of 1 voters" in text, text


def test_check_notices_that_a_member_would_not_return_after_a_reboot(hosts):
    told = "warning  boot: failoverd does not start when this host boots: systemctl enable"
    begin(hosts)
    assert told not in hosts.command("alpha", "check")[1]
    for words in (["disable"], ["enable", "--runtime"], ["stop"]):
        hosts.systemctl("alpha", *words, UNIT)
        assert told in hosts.command("alpha", "check")[1], words
    hosts.systemctl("alpha", "disable", "--runtime", UNIT)


def test_the_witness_package_begins_no_cluster(hosts):
    code, _, err = hosts.command(
        "w1", "init", "--members", "1", "--name", "w1", "--address", address(hosts, "w1")
    )
    assert code == 1 and "installed as a witness" in err, err

# SPDX-License-Identifier: Apache-2.0
"""What a capture of the network shows: nothing of what members say, and little traffic at rest."""

import base64
import hashlib
import shutil
import signal
import socket

import pytest

from lab import Role, boottime
from lab.capture import CLEAR_BYTES, DATAGRAM_BYTES, PAGE_BYTES, Capture

ADDRESS = "10.77.0.100"
APP = {"type": "process", "command": "/bin/sleep infinity"}
REASON = "replacing the switches"
#: Random bytes of this length do not repeat in a capture.
UNIQUE_BYTES = 8


def name_id(name):
    """As setup.c makes it."""
    return hashlib.blake2b(name.encode(), digest_size=16).digest()[:8]


def live_and_end(cluster):
    cluster.boot()
    cluster.wait_for(lambda: cluster.status("alpha").is_ready("payroll", "beta"), "beta is ready")
    cluster.must("w1", "move", "payroll", "beta", "--wait")
    cluster.must("alpha", "maintenance", "--cluster", "--reason", REASON)
    cluster.wait_for(lambda: REASON in cluster.command("w1", "status")[1], "the reason arrives")
    cluster.must("alpha", "maintenance", "--cluster", "--end")
    cluster.must("w1", "config", "diff", "alpha")
    assert "payroll: up" in cluster.must("w1", "history", "--all")
    cluster.must("alpha", "check", "--all")
    cluster.upgrade("alpha")
    cluster.power_off("beta")
    cluster.wait_up("payroll", "alpha")
    cluster.must("w1", "stop", "payroll")
    for name in cluster.running():
        cluster.end_daemon(name, signal.SIGTERM)


@pytest.mark.ci
def test_a_capture_of_a_whole_life_has_no_name_address_or_command(make):
    cluster = make(
        timing="lan", settings={"name": "accounting"}, roles=[Role("payroll", f"{ADDRESS}/24")]
    )
    captures = [Capture(cluster, name) for name in ("alpha", "w1")]  # on every link
    live_and_end(cluster)
    datagrams = {datagram for capture in captures for datagram in capture.datagrams()}
    assert max(map(len, datagrams)) == DATAGRAM_BYTES, "pieces of documents are among them"

    names = ["accounting", "payroll", "payroll-ip", *cluster.members]
    words = [*names, ADDRESS, *REASON.split(), "maintenance", "move", "stop"]
    secrets = [
        *(word.encode() for word in words),
        socket.inet_aton(ADDRESS),
        *(half for name in names for half in (name_id(name)[:4], name_id(name)[4:])),
        *(base64.b64decode(keys[0]) for keys in cluster.keys.values()),
    ]
    everything = b"".join(datagrams)
    # Four bytes may occur once by chance, and fewer do.
    assert [
        secret
        for secret in secrets
        if len(secret) >= 4 and everything.count(secret) > (1 if len(secret) == 4 else 0)
    ] == []

    # Nor in another encoding: members repeat all that they say, and here nothing repeats.
    pieces = [
        datagram[at : at + UNIQUE_BYTES]
        for datagram in datagrams
        for at in range(CLEAR_BYTES, len(datagram) - UNIQUE_BYTES + 1)
    ]
    assert len(set(pieces)) == len(pieces)
    assert len({datagram[:CLEAR_BYTES] for datagram in datagrams}) == 3 * 2


def wait_sizes(cluster, capture, link, is_right, count=10):
    """Until so many new datagrams in a row on the link, (sender, receiver), have such a size."""
    known = len(capture.heartbeats(*link))

    def sizes():
        return [len(datagram) for datagram in capture.heartbeats(*link)[known:]]

    cluster.wait_for(
        lambda: sum(map(is_right, sizes()[-count:])) == count,
        lambda: f"{link}: {is_right.__name__}, but the sizes are {sizes()}",
        30,
    )


def is_renewal(size):
    return size < PAGE_BYTES


def is_small(size):
    """Less than a page of 64 roles. An owner's renewal has reports of some resources in turn."""
    return size < DATAGRAM_BYTES / 3


def is_page(size):
    return size >= PAGE_BYTES


@pytest.mark.parametrize("known", [64, 1], ids=["one page", "several pages"])
def test_at_rest_a_heartbeat_of_many_roles_is_one_small_datagram(make, known):
    """If the witness has other roles in its file, all are reported in full."""
    roles = [Role(f"r{i}", resources={f"app{i}": APP}) for i in range(64)]
    cluster = make(timing="lan", roles=roles[:known], settings={"recording": "no"})
    cluster.roles = roles
    cluster.write_configuration(*cluster.nodes)
    capture = Capture(cluster, "alpha")
    cluster.start_all()
    cluster.settle()
    cluster.wait_for(
        lambda: all(map(cluster.status("beta").is_active, (role.name for role in roles))),
        "all roles are up",
        60,
    )
    links = [("alpha", "beta"), ("alpha", "w1"), ("beta", "alpha"), ("w1", "alpha")]
    wait_sizes(cluster, capture, (), is_small, count=40)

    since, before = boottime(), [len(capture.heartbeats(*link)) for link in links]
    cluster.pass_time(3 * cluster.lease)
    for link, count in zip(links, before):
        sizes = [len(datagram) for datagram in capture.heartbeats(*link)[count:]]
        assert 0 < len(sizes) <= 1.1 * (boottime() - since) / cluster.heartbeat, (link, sizes)
        assert all(map(is_small, sizes)), (link, sizes)
    assert cluster.said_anywhere("lease expired", since) == []


def test_a_member_that_cannot_send_gets_whole_pages(make):
    """It could not say that it has restarted, and no longer has the statement."""
    cluster = make(timing="lan", roles=[Role("web", f"{ADDRESS}/24")]).boot()
    capture = Capture(cluster, "alpha")
    wait_sizes(cluster, capture, ("alpha", "w1"), is_renewal)
    cluster.switch.lose("w1", "out", cluster.nodes, 100)
    cluster.end_daemon("w1")
    cluster.start("w1")
    wait_sizes(cluster, capture, ("alpha", "w1"), is_page)
    cluster.wait_for(
        lambda: (status := cluster.status("w1")) and status.member("alpha")["incarnation"],
        "w1 has a page of alpha",
    )
    wait_sizes(cluster, capture, ("alpha", "beta"), is_renewal)
    cluster.heal()
    wait_sizes(cluster, capture, ("alpha", "w1"), is_renewal)


@pytest.mark.ci
def test_a_member_that_lost_its_disk_gets_whole_pages(make):
    """Its own count as replays until it has learned its incarnation from a page of the others."""
    cluster = make(timing="lan", roles=[Role("web", f"{ADDRESS}/24")]).boot()
    cluster.upgrade("w1")
    capture = Capture(cluster, "alpha")
    wait_sizes(cluster, capture, ("alpha", "w1"), is_renewal)
    before = cluster.status("alpha").member("w1")["incarnation"]
    cluster.power_off("w1")
    state = cluster.members["w1"].directory / "state"
    shutil.rmtree(state)
    state.mkdir()
    cluster.power_on("w1")
    cluster.wait_for(
        lambda: cluster.status("alpha").member("w1")["incarnation"] > before, "w1 is heard again"
    )
    cluster.settle()
    wait_sizes(cluster, capture, ("alpha", "w1"), is_renewal)
    assert cluster.probe("web").changes() == ["alpha"]

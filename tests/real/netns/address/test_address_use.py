# SPDX-License-Identifier: Apache-2.0
"""Whether the address of a role is free: its nodes find out while it has no owner, and the answer
keeps nobody from acquiring it."""

import pytest

from lab import Role

VIP = "10.77.0.100/24"
STRANGER_INDEX = 66
IN_USE = "is in use by MAC address"


def start(cluster):
    """Without a prober, to which two answers are a violation."""
    cluster.start_all()
    for role in cluster.roles:
        cluster.wait_up_on_best(role.name, "alpha")
    cluster.settle()


def in_use(cluster, name):
    return sorted(line for line in cluster.status(name).json["warnings"] if IN_USE in line)


def test_a_stranger_with_the_address_of_a_stopped_role_is_named_and_prevents_no_start(make):
    """Fault 36: somebody has taken the address while its role was stopped."""
    roles = [
        Role("apart", "10.77.0.101/24", vip_keys={"mac": "virtual"}),
        Role("six", "fd77::64/64"),
        Role("web", VIP),
    ]
    cluster = make(
        timing="lan",
        roles=[*roles, Role("free", "10.77.0.102/24"), Role("owned", "10.77.0.103/24")],
    )
    start(cluster)
    stranger = cluster.lab.host("stranger")
    cluster.switch.connect(stranger, STRANGER_INDEX)
    station = cluster.switch.ports["stranger"][0].mac
    cluster.must("w1", "stop", "free")
    for role in roles:
        cluster.must("w1", "stop", role.name)
        cluster.wait_for(lambda r=role: not cluster.watch.standing(r.address), "it is down")
        stranger.ip(f"addr add {role.vip} dev eth0{' nodad' if ':' in role.vip else ''}")
    expected = [
        f"{role.name}-ip: {role.address} {IN_USE} {station}, "
        "although no node owns the role of this address"
        for role in roles
    ]

    def wait_warnings(lines):
        cluster.wait_for(
            lambda: all(in_use(cluster, name) == lines for name in cluster.nodes),
            lambda: str([in_use(cluster, name) for name in cluster.nodes]),
            30,
        )

    wait_warnings(expected)
    assert f"ready (10.77.0.100 {IN_USE} {station})" in cluster.command("beta", "status", "web")[1]
    assert all(cluster.status("w1").is_ready("web", name) for name in cluster.nodes)

    stranger.ip("addr del fd77::64/64 dev eth0")
    wait_warnings([expected[0], expected[2]])
    cluster.wait_log(
        "beta", "six-ip: address conflict resolved: no other host answers for the address any more"
    )
    assert cluster.log("beta").count(f"10.77.0.100 {IN_USE}") == 1, "and not each time"
    assert [line for line in cluster.said_anywhere(IN_USE) if "owned-ip" in line] == []

    cluster.must("w1", "start", "web")
    cluster.wait_up("web")
    wait_warnings([expected[0]])


@pytest.mark.alone
def test_a_former_owner_that_still_answers_is_named_and_prevents_no_takeover(make):
    """Fault 28: the owner is frozen, and without a packet gate its address answers on."""
    # With this timing addresses have no lifetime either.
    cluster = make(timing="fast", roles=[Role("web", VIP)], settings={"gate": "off"})
    start(cluster)
    cluster.may_stand_in_silence = True
    cluster.must("w1", "drain", "--keep-roles", "beta")
    cluster.freeze("alpha")
    try:
        station = cluster.switch.ports["alpha"][0].mac
        cluster.wait_log("beta", f"10.77.0.100 {IN_USE} {station}", timeout=30)
        cluster.must("w1", "resume", "beta")
        cluster.wait_up("web", "beta", seen_by="beta")
        assert cluster.watch.standing("10.77.0.100") == ["alpha", "beta"]
    finally:
        cluster.thaw("alpha")
    cluster.wait_for(lambda: cluster.watch.standing("10.77.0.100") == ["beta"], "alpha lets go")

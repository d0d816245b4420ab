# SPDX-License-Identifier: Apache-2.0
"""What an owner does when it notices that neighbours may know wrong things about its addresses."""

import sys

import pytest

from lab import Role, boottime

VIP = "10.77.0.100/24"
STRANGER_INDEX = 66
#: The daemon logs a second claim only if it comes this long after the first.
LOG_PAUSE_S = 1

# Sends one frame of gratuitous ARP for the address.
CLAIM = """
import socket
link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
link.bind(("eth0", 0x0806))
station = link.getsockname()[4]
address = socket.inet_aton("10.77.0.100")
link.send(b"\\xff" * 6 + station + bytes.fromhex("0806" "0001" "0800" "06" "04" "0001")
          + station + address + b"\\0" * 6 + address)
print(station.hex(":"))
"""


def announced(cluster):
    return cluster.status("alpha").json["announced_again"]


def test_an_owner_that_was_paused_tells_its_neighbours_again(make):
    """Fault 39: neighbours may know the wrong owner after a pause."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    daemon = cluster.members["alpha"].daemon
    cluster.pass_time(5)  # what booting was the reason for is over
    before = announced(cluster)
    daemon.stop_worker()
    cluster.pass_time(1.3)  # longer than half the lease, shorter than the lease
    daemon.cont_worker()
    cluster.wait_for(lambda: announced(cluster) == before + 1, "alpha announces again")
    assert cluster.status("alpha").json["pauses"]["longest_ms"] > 1000
    assert (
        "web: this host was paused or stalled: announcing the role's IP addresses"
        in cluster.log("alpha")
    )
    assert cluster.owner("web") == "alpha"


def test_an_owner_that_hears_a_member_again_tells_its_neighbours(make):
    """Fault 39: neighbours may know the wrong owner after a cut."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.pass_time(5)
    before = announced(cluster)
    cluster.power_off("beta")
    cluster.wait_for(lambda: "beta" not in cluster.status("alpha").heard(), "beta is lost")
    assert announced(cluster) == before
    cluster.power_on("beta")
    cluster.wait_for(lambda: announced(cluster) == before + 1, "alpha announces again")


@pytest.mark.parametrize("is_restarted", [False, True])
def test_another_station_that_claims_the_address_is_counted_answered_and_shown(make, is_restarted):
    """Fault 36: another station claims the address. A new worker hears it on the old socket."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    if is_restarted:
        daemon = cluster.members["alpha"].daemon
        _, worker = daemon.wait_both()
        daemon.kill_worker()
        daemon.wait_both(other_than=[worker])
        cluster.wait_up("web", "alpha", seen_by="alpha")
    prober = cluster.probe("web")
    stranger = cluster.lab.host("stranger")
    cluster.switch.connect(stranger, STRANGER_INDEX)
    none = {"signs": 0, "station": None, "ago_ms": None}
    assert cluster.status("alpha").resource("web-ip")["conflicts"] == none
    began = boottime()
    for count in 1, 2:  # claims that the daemon reads together count as one
        code, station = stranger.run([sys.executable, "-c", CLAIM])
        assert code == 0
        conflicts = cluster.wait_for(
            lambda: (
                (c := cluster.status("alpha").resource("web-ip")["conflicts"])["signs"] == count
                and c
            ),
            "alpha has noticed the claim",
        )
    allowed = (1,) if boottime() - began < LOG_PAUSE_S else (1, 2)
    assert conflicts["station"] == station.strip()
    assert any(station.strip() in warning for warning in cluster.status("alpha").json["warnings"])
    assert (
        f"web-ip is not free: another host, with MAC address {station.strip()}"
        in cluster.command("alpha", "check")[1]
    )
    prober.wait_owner("alpha")
    assert cluster.log("alpha").count("claims 10.77.0.100") in allowed, "and not each time"
    cluster.must("alpha", "reload", "--force")
    assert cluster.status("alpha").resource("web-ip")["conflicts"]["signs"] == 2


@pytest.mark.parametrize("vip", [VIP, "fd77::64/64"])
def test_a_machine_that_has_the_address_and_only_answers_is_found_at_the_takeover(make, vip):
    """Fault 36: another station has the address and has never said so."""
    cluster = make(timing="lan", roles=[Role("web", vip)])
    stranger = cluster.lab.host("stranger")
    cluster.switch.connect(stranger, STRANGER_INDEX)
    stranger.ip(f"addr add {vip} dev eth0{' nodad' if ':' in vip else ''}")
    cluster.start_all()
    cluster.wait_up("web")
    station = cluster.switch.ports["stranger"][0].mac

    def found():
        status = cluster.status(cluster.owner("web"))
        return status.resource("web-ip")["conflicts"]["station"] == station and status

    status = cluster.wait_for(found, "the owner has found it")
    assert any(station in text for text in status.json["warnings"] + status.json["problems"])

    def problems():
        return [str(cluster.status(name).json["problems"]) for name in cluster.members]

    cluster.wait_for(
        lambda: all(f"{station}) keeps claiming" in each for each in problems()),
        lambda: f"it is a problem on every member: {problems()}",
        20,
    )
    stranger.ip(f"addr del {vip} dev eth0")
    cluster.wait_for(lambda: set(problems()) == {"[]"}, "the problem ends with its cause", 20)

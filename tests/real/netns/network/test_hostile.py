# SPDX-License-Identifier: Apache-2.0
"""Somebody on the network means harm: floods of junk, and recorded heartbeats played again."""

import json
import struct

import pytest

from lab import Role
from lab.capture import DATAGRAM_BYTES, PORT, Capture, envelope_head, one_datagram
from lab.paths import tool

VIP = "10.77.0.100/24"
ATTACKER_INDEX = 66
RATE, SECONDS = 100_000, 5
#: A flood must be larger than the queue of a socket. scripts/bench reports the rate.
QUEUE_DATAGRAMS = 10_000


@pytest.fixture
def attacked(make):
    """A cluster, and a machine beside it that is no member."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    attacker = cluster.lab.host("attacker")
    cluster.switch.connect(attacker, ATTACKER_INDEX)
    return cluster, attacker


def record(cluster, name, seconds):
    """A file with all heartbeats from and to the member over that time."""
    capture = Capture(cluster, name)
    cluster.pass_time(seconds)
    capture.stop()
    assert capture.datagrams()
    return capture.path


def flood(cluster, attacker, template, source):
    """RATE datagrams a second at the owner and at the witness together; test_flood.py has the
    whole rate at one."""
    targets = [f"{cluster.switch.ports[name][0].ipv4}:{PORT}" for name in ("alpha", "w1")]
    program = attacker.start("flood", [tool("flood"), RATE, SECONDS, template, source, *targets])
    program.is_expected_to_end = True
    program.wait_end(SECONDS * 10)
    return json.loads(program.text())


def wait_told(cluster, name, whose, reason):
    """The line of the log that sums up what was refused; it comes every ten seconds."""
    cluster.wait_log(name, f"datagrams from {whose} refused: {reason} (", timeout=30)


def play(attacker, tape):
    """Several times: a few stale datagrams are what networks make, and worth no line."""
    for _ in range(6):
        code, _ = attacker.run([tool("tape"), "play", "eth0", tape, "2000"])
        assert code == 0


@pytest.mark.alone
def test_a_flood_of_random_bytes_moves_nothing(attacked, calm):
    """Fault 60: a flood of junk."""
    cluster, attacker = attacked
    with calm(cluster, seconds=1):
        sent = flood(cluster, attacker, "random", "own")
    assert sent["sent"] > QUEUE_DATAGRAMS
    # The filter of the socket drops it without a word. Junk that begins like ours is told of.
    assert cluster.status("alpha").refused("junk") < 10
    ready = cluster.lab.directory / "ready"
    ready.write_bytes(struct.pack(">H", 8) + b"FOVDjunk")
    attacker.run(
        [
            tool("flood"),
            "100",
            "1",
            f"ready:{ready}",
            "own",
            f"{cluster.switch.ports['alpha'][0].ipv4}:{PORT}",
        ]
    )
    wait_told(cluster, "alpha", "strangers", "junk")


@pytest.mark.alone
def test_a_flood_with_a_right_start_and_a_wrong_tag_moves_nothing(attacked, calm):
    """Fault 60: a flood of junk that looks like ours."""
    cluster, attacker = attacked
    template = one_datagram(cluster, "beta", "alpha")
    with calm(cluster, seconds=1):
        sent = flood(cluster, attacker, str(template), cluster.switch.ports["beta"][0].ipv4)
    assert sent["sent"] > QUEUE_DATAGRAMS
    assert cluster.status("alpha").refused("bad-tag") > 0
    wait_told(cluster, "alpha", "beta", "bad-tag")


@pytest.mark.alone
def test_a_flood_by_who_has_the_configuration_ends_no_lease(make, calm):
    """Fault 60: in the name of a member, and as long as a datagram can be."""
    cluster = make(timing="fast", roles=[Role("web", VIP)]).boot()
    attacker = cluster.lab.host("attacker")
    cluster.switch.connect(attacker, ATTACKER_INDEX)
    source = cluster.switch.ports["beta"][0].ipv4
    template = cluster.lab.directory / "template"
    head = envelope_head(cluster.keys["alpha"][0], "lab", "beta")
    template.write_bytes(head.ljust(DATAGRAM_BYTES, b"\0"))
    with calm(cluster, seconds=1, loss=cluster.lease):
        program = attacker.start(
            "flood",
            [
                tool("flood"),
                RATE,
                SECONDS,
                template,
                source,
                f"{cluster.switch.ports['alpha'][0].ipv4}:{PORT}",
            ],
        )
        program.is_expected_to_end = True
        program.wait_end(SECONDS * 10)
    assert json.loads(program.text())["sent"] > QUEUE_DATAGRAMS
    status = cluster.status("alpha")
    assert status.refused("bad-tag") > 1000 and status.refused("bad-signature") == 0
    wait_told(cluster, "alpha", "beta", "bad-tag")


def test_heartbeats_played_again_at_once_move_nothing(attacked, calm):
    """Fault 21: a recorded session is played again."""
    cluster, attacker = attacked
    tape = record(cluster, "alpha", 2)
    with calm(cluster, seconds=1):
        play(attacker, tape)
    assert cluster.status("alpha").refused("replay") > 0
    assert cluster.status("beta").refused("replay") > 0
    wait_told(cluster, "alpha", "beta", "replay")
    wait_told(cluster, "beta", "alpha", "replay")


@pytest.mark.ci
def test_heartbeats_of_a_dead_owner_do_not_bring_it_back(attacked, calm):
    """Fault 21: a recorded session is played again after its sender died."""
    cluster, attacker = attacked
    tape = record(cluster, "alpha", 2)
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    cluster.probe("web").wait_owner("beta")
    cluster.wait_for(lambda: "alpha" not in cluster.status("beta").heard(), "alpha is missed")

    with calm(cluster, seconds=1):
        for _ in range(6):
            attacker.run([tool("tape"), "play", "eth0", tape, "2000"])
            assert "alpha" not in cluster.status("beta").heard()
    assert cluster.status("beta").refused("replay") > 0
    wait_told(cluster, "beta", "alpha", "replay")


def test_heartbeats_of_an_earlier_life_change_nothing(attacked, calm):
    """Fault 21: a recorded session is played again after the host of its sender was booted."""
    cluster, attacker = attacked
    tape = record(cluster, "beta", 2)
    cluster.power_off("beta")
    cluster.power_on("beta")
    cluster.settle()
    before = {name: cluster.status(name).refused("replay") for name in ("alpha", "w1")}
    with calm(cluster, seconds=1):
        play(attacker, tape)
    for name, count in before.items():
        assert cluster.status(name).refused("replay") > count
        wait_told(cluster, name, "beta", "replay")
    cluster.settle()

# SPDX-License-Identifier: Apache-2.0
"""What operators type: moves, refusals, stop and start, pause and resume, from any member."""

import re
import threading
from pathlib import Path

import pytest

from lab import Role, boottime, paths

VIP = "10.77.0.100/24"


@pytest.fixture(scope="module")
def web(make_shared):
    return make_shared(roles=[Role("web", VIP)]).boot()


@pytest.fixture
def quiet(web):
    """The shared cluster as a test may expect it: the role is up on alpha."""
    web.must("alpha", "resume", "alpha")
    web.must("alpha", "resume", "beta")
    web.must("alpha", "start", "web")
    if web.wait_up("web") != "alpha":
        web.must("alpha", "move", "web", "alpha", "--wait")
    web.settle()
    web.probe("web").wait_owner("alpha")
    return web


def test_planned_moves_back_and_forth_are_short(quiet):
    """Fault 49: a planned move."""
    prober = quiet.probe("web")
    since = boottime()
    for step in range(10):
        target = ("beta", "alpha")[step % 2]
        quiet.must("w1", "move", "web", target, "--wait")
        prober.wait_owner(target)
    assert prober.changes(since) == ["beta", "alpha"] * 5
    quiet.assert_handed_over("web", since)


@pytest.mark.smoke
def test_a_move_without_a_target_picks_the_best_other_node(quiet):
    quiet.must("alpha", "move", "web", "--wait")
    assert quiet.owner("web") == "beta"


def test_wait_on_the_target_names_the_node_that_releases(make):
    """There the answer may come together with the news that the role was released."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    for giver, target in 5 * [("alpha", "beta"), ("beta", "alpha")]:
        out = cluster.must(target, "move", "web", target, "--wait")
        assert f"stopping on {giver}\n" in out and f"released by {giver}\n" in out, out


def test_wait_prints_the_phases_with_milliseconds(quiet):
    text = quiet.must("beta", "move", "web", "beta", "--wait")
    assert len(re.findall(r"\d+(\.\d+)? ?ms", text)) >= 2, text
    assert "beta" in text


@pytest.mark.parametrize(
    "words, explained",
    [
        (["move", "nothing", "beta"], "nothing"),
        (["move", "web", "nobody"], "nobody"),
        (["move", "web", "w1"], "w1"),
        (["stop", "nothing"], "nothing"),
        (["start", "nothing"], "nothing"),
        (["drain", "--keep-roles", "nobody"], "nobody"),
    ],
)
def test_unknown_names_are_refused_by_name(quiet, calm, words, explained):
    with calm(quiet, seconds=quiet.promise):
        code, out, err = quiet.command("beta", *words)
        assert code == 1
        assert explained in out + err


def test_a_move_to_a_paused_node_is_refused_before_anything_stops(quiet, calm):
    """Fault 50: a move to a node that may not own."""
    quiet.must("alpha", "drain", "--keep-roles", "beta")
    with calm(quiet, seconds=quiet.promise):
        code, out, err = quiet.command("alpha", "move", "web", "beta", "--wait")
        assert code == 1
        assert "paused" in out + err


def test_a_move_to_an_unreachable_node_is_refused_before_anything_stops(make, calm):
    """Fault 50: a move to a node that is not heard."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.isolate("beta")
    cluster.wait_for(lambda: "beta" not in cluster.status("alpha").heard(), "beta is missed")
    with calm(cluster, seconds=cluster.promise):
        code, out, err = cluster.command("alpha", "move", "web", "beta", "--wait")
        assert code == 1
        assert "beta" in out + err


def test_a_move_without_any_other_node_is_refused(make, calm):
    """Fault 50: a move with nowhere to go."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.power_off("beta")
    cluster.wait_for(lambda: "beta" not in cluster.status("alpha").heard(), "beta is missed")
    with calm(cluster, seconds=cluster.promise):
        code, _, _ = cluster.command("w1", "move", "web")
        assert code == 1


@pytest.mark.ci
def test_of_two_moves_at_once_one_wins_and_the_other_is_told(make):
    """Fault 52: two moves to different nodes at once."""
    cluster = make(nodes=3, witnesses=0, roles=[Role("web", VIP)]).boot()
    for _ in range(5):
        owner = cluster.wait_up("web")
        targets = [name for name in cluster.nodes if name != owner]
        results = {}

        def move(target):
            results[target] = cluster.command(target, "move", "web", target, "--wait")

        threads = [threading.Thread(target=move, args=(target,)) for target in targets]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()

        winners = [target for target in targets if results[target][0] == 0]
        losers = [target for target in targets if results[target][0] != 0]
        assert winners, results
        for target in losers:
            assert "".join(results[target][1:]).strip(), "a refusal says why"
        cluster.settle()
        # Moves take milliseconds: the second may have been accepted after the first was done, and
        # then both counted.
        assert cluster.owner("web") in winners, results


def test_a_stopped_role_is_up_nowhere_until_it_is_started(quiet):
    quiet.must("w1", "stop", "web")
    quiet.wait_for(lambda: quiet.probe("web").owner is None, "nobody answers")
    code, _, _ = quiet.command("w1", "status")
    assert code == 0, "a role that is stopped on purpose is no fault"
    quiet.must("beta", "start", "web")
    quiet.probe("web").wait_owner()


def test_a_stop_survives_the_restart_of_every_daemon(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.must("beta", "stop", "web")
    cluster.wait_for(lambda: cluster.probe("web").owner is None, "nobody answers")
    since = boottime()
    for name in cluster.members:
        cluster.end_daemon(name)
    cluster.start_all()
    cluster.settle()

    end = boottime() + 4 * cluster.promise
    cluster.wait_for(lambda: boottime() > end or cluster.probe("web").changes(since), "the end", 30)
    assert cluster.probe("web").owner is None

    cluster.must("w1", "start", "web")
    cluster.probe("web").wait_owner()


def test_a_paused_owner_keeps_its_role_but_gets_none_back_until_resumed(quiet, calm):
    with calm(quiet, seconds=quiet.promise):
        quiet.must("beta", "drain", "--keep-roles", "alpha")
    quiet.must("beta", "move", "web", "--wait")
    quiet.probe("web").wait_owner("beta")

    code, out, err = quiet.command("w1", "move", "web", "alpha")
    assert code == 1 and "paused" in out + err

    quiet.must("w1", "resume", "alpha")
    quiet.must("w1", "move", "web", "alpha", "--wait")
    quiet.probe("web").wait_owner("alpha")


@pytest.mark.ci
def test_an_ipv6_address_moves_and_is_taken_over(make):
    """Fault 37: an IPv6 address."""
    cluster = make(roles=[Role("web", "fd77::64/64")]).boot()
    prober = cluster.probe("web")
    since = boottime()
    for target in ("beta", "alpha", "beta", "alpha"):
        cluster.must("alpha", "move", "web", target, "--wait")
        prober.wait_owner(target)
    cluster.assert_handed_over("web", since)

    lost = cluster.power_off("alpha")
    prober.wait_owner("beta")
    cluster.assert_taken_over("web", lost, "alpha", "beta")


def test_moves_of_one_role_do_not_touch_another(make):
    cluster = make(
        roles=[
            Role("left", "10.77.0.101/24", nodes=["alpha", "beta"]),
            Role("right", "10.77.0.102/24", nodes=["beta", "alpha"]),
        ]
    ).boot()
    since = boottime()
    for target in ("beta", "alpha", "beta"):
        cluster.must("w1", "move", "left", target, "--wait")
        cluster.probe("left").wait_owner(target)
    assert cluster.probe("right").changes(since) == []
    cluster.assert_uninterrupted("right", since)


def test_a_rehearsal_measures_what_a_client_sees(make):
    page = Path(__file__).resolve().parents[4] / "scripts" / "lib" / "page.py"
    server = {
        "type": "process",
        "command": f"/usr/bin/python3 {page} 8080",
        "probe": "tcp 10.77.0.100:8080",
        "probe_interval": "100ms",
    }
    cluster = make(roles=[Role("web", VIP, resources={"page": server})]).boot()

    def rehearse(port):
        member = cluster.members["w1"]
        return member.host.run(
            [
                str(paths.FAILOVERD),
                "rehearse",
                "web",
                "--connect",
                f"10.77.0.100:{port}",
                *member.options("run-dir"),
            ]
        )

    code, text = rehearse(8080)
    assert code == 0, text
    outages = [float(ms) for ms in re.findall(r"-> \w+: ([\d.]+) ms", text)]
    # A process that has just been started needs some milliseconds before it listens.
    assert len(outages) == 2 and min(outages) >= 5, text
    assert f"longest outage {max(outages)} ms" in text
    assert cluster.owner("web") == "alpha"
    code, text = rehearse(9)
    assert code == 1 and "no TCP connection to the --connect address" in text, text


def test_a_move_waits_for_a_target_that_has_just_started(make):
    """It votes, and so can own, when every promise of its last life is over."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.power_off("beta")
    cluster.wait_for(lambda: "beta" not in cluster.status("alpha").heard(), "alpha misses beta")
    cluster.power_on("beta")
    cluster.wait_for(lambda: "beta" in cluster.status("alpha").heard(), "alpha hears beta")
    code, _, error = cluster.command("alpha", "move", "web", "beta")
    assert code == 1 and "will vote in a few seconds" in error, error
    text = cluster.must("alpha", "move", "web", "beta", "--wait")
    assert "waiting: beta cannot acquire web" in text
    assert cluster.owner("web") == "beta"

# SPDX-License-Identifier: Apache-2.0
"""`release_mode = gate`: the others wait for the lease alone, and still no two nodes answer."""

import re
import signal
import subprocess

import pytest

from lab import NO_GATE, Role, boottime, paths, recordings

VIP = "10.77.0.100/24"
#: So long that nothing but the short promise explains a takeover within it.
RELEASE_S = 4


def boot(make, timing="lan"):
    cluster = make(
        timing=timing,
        settings={"release": f"{RELEASE_S}s"},
        roles=[Role("web", VIP, release_mode="gate")],
    ).boot()
    if not cluster.rely_on_gate():
        pytest.skip(NO_GATE)
    return cluster


def promised_s(cluster):
    return cluster.status("w1").role("web")["vote"]["promised_ms"] / 1000


@pytest.mark.alone
def test_an_owner_that_is_lost_is_silent_before_the_short_promise_ends(make):
    """Faults 2, 3 and 6: the owner is stopped, cut off and killed, with a role behind its gate."""
    cluster = boot(make, "fast")  # the address has no lifetime, so only the gate silences it
    prober = cluster.probe("web")
    assert cluster.status("alpha").role("web")["kernel"]["release"] == "gate"

    def lose(taker, fault):
        since = boottime()
        fault()
        cluster.wait_up("web", taker, seen_by=taker)
        prober.wait_owner(taker)
        assert boottime() - since < RELEASE_S

    alpha = cluster.members["alpha"].daemon
    lose("beta", alpha.stop_both)
    assert cluster.watch.standing("10.77.0.100") == ["alpha", "beta"], "the gate alone did it"
    alpha.cont_both()
    cluster.settle()
    lose("alpha", lambda: cluster.isolate("beta"))
    cluster.heal()
    cluster.settle()
    lose("beta", alpha.kill_both)
    assert prober.changes() == ["alpha", "beta", "alpha", "beta"]


def test_a_role_that_gains_a_program_by_a_reload_gets_the_whole_release(make):
    cluster = boot(make)
    epoch = cluster.status("alpha").epoch("web")
    assert promised_s(cluster) <= cluster.gated_promise()

    cluster.roles[:] = [
        Role("web", VIP, resources={"app": {"type": "process", "command": "/bin/sleep 1000"}})
    ]
    cluster.write_configuration()
    cluster.must("alpha", "reload")
    cluster.wait_for(lambda: "sleep" in cluster.alive("alpha"), "the program runs")

    assert promised_s(cluster) > RELEASE_S
    assert cluster.status("alpha").epoch("web") == epoch
    assert cluster.probe("web").changes() == ["alpha"]


@pytest.mark.keys(role="release_mode")
def test_check_all_has_the_short_promise_if_every_member_does(make):
    cluster = boot(make)

    def takeover_s():
        said = cluster.command("w1", "check", "--all")[1]
        return float(re.search(r"  web +([\d.]+) s, and its resources", said)[1])

    assert takeover_s() < RELEASE_S
    cluster.end_daemon("beta", signal.SIGTERM)
    assert takeover_s() > RELEASE_S, "nothing is known of its gate"


def test_a_scenario_has_the_short_promise(make, tmp_path):
    cluster = boot(make)
    cluster.end_daemon("alpha", signal.SIGTERM)
    files = recordings.files_of([cluster.members["alpha"].directory / "state"])
    written = subprocess.run(
        [paths.BUILD / "tests/simulated/recorded/to_scenario", *files],
        capture_output=True,
        text=True,
        check=True,
    ).stdout

    scenario = tmp_path / "incident.txt"
    scenario.write_text(
        written.partition("\nsettle\n")[0] + "\nsettle\n\ncrash n1 power\n\n"
        f"until owner r1 n2 within {RELEASE_S}s\n"
    )
    subprocess.run(
        [paths.BUILD / "tests/simulated/scenario/scenario", "--rewrite", scenario], check=True
    )

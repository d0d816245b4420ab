# SPDX-License-Identifier: Apache-2.0
"""Members whose timing differs: while a new one is rolled out, and for good."""

import pathlib
import re
import signal
import subprocess

import pytest

from lab import Role, boottime, paths

VIP = "10.77.0.100/24"
#: Said by each start and each stop in order, in the file that is its first argument.
SCRIPT = """trap 'echo stopped >> "$1"; exit 0' TERM
echo started >> "$1"
while :; do sleep 0.05; done
"""
#: What the busiest machine needs to notice, vote and start.
SLACK_S = 2.0


def role_that_counts(file):
    script = file.with_suffix(".sh")
    script.write_text(SCRIPT)
    return Role(
        "web", VIP, resources={"app": {"type": "process", "command": f"/bin/sh {script} {file}"}}
    )


def starts(file):
    return pathlib.Path(file).read_text().split().count("started") if file.exists() else 0


@pytest.mark.alone
@pytest.mark.parametrize("before, after", [("lan", "fast"), ("fast", "lan")])
def test_a_new_timing_is_rolled_out_without_a_restart(make, tmp_path, calm, before, after):
    """Fault 55: the owner reads the new timing first, and the others much later."""
    file = tmp_path / "said"
    cluster = make(timing=before, nodes=3, witnesses=0, roles=[role_that_counts(file)]).boot()
    prober = cluster.probe("web")
    prober.wait_owner("alpha")
    began = starts(file)
    cluster.timing = after
    cluster.write_configuration()
    with calm(cluster, seconds=0):
        for name in ("alpha", "beta", "gamma"):
            cluster.must(name, "reload")
            # A promise and a half of `lan`: whatever cannot be renewed has run out.
            cluster.pass_time(4)
            assert starts(file) == began, file.read_text()
        cluster.settle()
    assert cluster.owner("web") == "alpha"


@pytest.mark.alone
@pytest.mark.parametrize(
    "timings",
    [("fast", "lan", "wan"), ("lan", "fast", "fast"), ("lan", "fast", "wan", "fast", "lan")],
)
def test_members_with_different_timings_have_one_owner_and_keep_it(make, tmp_path, timings):
    """Fault 55: for good. The owner's own timing says how long a takeover takes."""
    file = tmp_path / "said"
    cluster = make(
        timing=timings[0], nodes=len(timings), witnesses=0, roles=[role_that_counts(file)]
    )
    for name, timing in zip(cluster.nodes, timings):
        cluster.timing = timing
        cluster.write_configuration(name)
    cluster.boot()
    prober = cluster.probe("web")
    first = cluster.owner("web")
    prober.wait_owner(first)
    since, began = boottime(), starts(file)
    cluster.pass_time(4)
    assert prober.changes(since) == [] and starts(file) == began, file.read_text()
    cluster.power_off(first)
    since = boottime()
    second = cluster.wait_up("web", after=first)
    prober.wait_owner(second)
    took, bound = boottime() - since, cluster.promise + SLACK_S
    assert took <= bound, f"{took:.2f} s, not {bound:.2f} s"
    since = boottime()
    cluster.pass_time(4)
    assert prober.changes(since) == [] and starts(file) == began + 1, file.read_text()


def test_a_lease_that_is_too_short_for_this_host_shows_before_it_is_chosen(make):
    """The daemon stands still for longer than a lease of `fast`, and for less than one of `lan`."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    daemon = cluster.members["beta"].daemon
    daemon.stop_both()
    cluster.pass_time(0.7)
    daemon.cont_both()
    cluster.wait_for(lambda: worst_renewal_ms(cluster, "beta") > 700, "the pause is counted")
    text = cluster.must("beta", "check", "--timing", "0")
    lost = {
        words[0]: int(words[2])
        for words in map(str.split, text.splitlines())
        if words[3:] in (["time"], ["times"])
    }
    assert lost["fast"] > 0 and lost["lan"] == lost["wan"] == 0, text


def test_pauses_of_the_host_count_although_no_heartbeat_was_late(make):
    """Only the command stands still here, as a host may between two heartbeats of `lan`."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    check = subprocess.Popen(
        [paths.FAILOVERD, "check", "--timing", "2s", *cluster.members["beta"].options("run-dir")],
        stdout=subprocess.PIPE,
        text=True,
    )
    while check.poll() is None:
        for number in signal.SIGSTOP, signal.SIGCONT:
            check.send_signal(number)
            cluster.pass_time(0.3)
    text = check.communicate()[0]
    assert (
        float(re.search(r"pauses of this host \(scheduling delays\): ([\d.]+) ms", text)[1]) > 250
    ), text
    assert re.search(r"fast +200ms +[1-9]\d* times?$", text, re.M), text
    assert re.search(r"ultra +36ms +[1-9]\d* times? or more$", text, re.M), text
    assert float(re.search(r"lease = (\d+)ms", text)[1]) > 250, text


def worst_renewal_ms(cluster, name):
    classes = cluster.status(name).json["timing"]["renewals"]["classes"]
    return max((ms for ms, _ in classes), default=0)

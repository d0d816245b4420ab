# SPDX-License-Identifier: Apache-2.0
"""Most voters are lost, an operator forces quorum, and the others return."""

import re

import pytest

from lab import Role, boottime

VIP = "10.77.0.100/24"
TOLD = {"quorum-forced", "forced-quorum-open", "force-contested", "voters-changed"}


def story(cluster, name):
    """What the journal of a member says about voters, without user and time."""
    return [
        re.sub(r"\d+ at \d{4}-[\d-]+T[\d:]+Z", "U at TIME", entry["text"])
        for entry in cluster.journal(name)
        if entry["event"] in TOLD
    ]


def force(cluster, name, voters, *words):
    return cluster.command(name, "force-quorum", "--voters", voters, "--reason", "fire", *words)


def wait_silent(cluster, seen_by, *names):
    cluster.wait_for(
        lambda: all(cluster.status(seen_by).member(name)["state"] == "silent" for name in names),
        f"{seen_by} misses {names}",
    )


@pytest.mark.ci
def test_a_minority_is_forced_and_the_others_return(make, calm):
    """Fault 14: a majority is gone at once."""
    cluster = make(nodes=3, witnesses=0, timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.wait_voters(*cluster.nodes)
    code, _, err = force(cluster, "gamma", "gamma", "--others-are-off")
    assert code == 1 and "there is a quorum" in err, err
    epoch = cluster.status("gamma").epoch("web")
    cluster.power_off("alpha")
    cluster.power_off("beta")
    wait_silent(cluster, "gamma", "alpha", "beta")
    assert "see `failoverd help force-quorum`" in cluster.command("gamma", "status")[1]
    code, _, err = force(cluster, "gamma", "beta,gamma", "--others-are-off")
    assert code == 1 and "beta is not reachable" in err, err
    code, plan, err = force(cluster, "gamma", "gamma")
    assert code == 1 and "--others-are-off" in err, err
    assert (
        plan
        == """\
The voters will be: gamma
Forcing quorum is not safe by itself: the members left out may be a majority, \
or hold a role without one.
These members must be off now, and start again with `failoverd run --join`: alpha, beta
Guaranteed: no role has two owners, if that is so.
Not guaranteed: anything, while one of those members runs without having been started with --join.
In any case, earlier operator commands that the new voters do not know of are lost.
"""
    )
    assert force(cluster, "gamma", "gamma", "--others-are-off", "--dry-run") == (0, plan, "")
    assert cluster.status("gamma").json["generation"]["forced"] == 0

    code, out, err = force(cluster, "gamma", "gamma", "--others-are-off")

    assert code == 0 and out.startswith(plan), out + err
    cluster.probe("web").wait_owner("gamma")
    cluster.wait_up("web", "gamma")
    assert cluster.status("gamma").epoch("web") > epoch
    with calm(cluster, seconds=2 * cluster.promise):  # two of three, and they hear each other
        cluster.isolate("gamma")
        for name in ("alpha", "beta"):
            cluster.power_on(name, start=False)
        cluster.start("alpha", "beta", words=["--join"])
    assert re.search(r"^alpha +node +later ", cluster.command("alpha", "quorum")[1], re.M)
    with calm(cluster, seconds=0):
        cluster.heal()
        cluster.wait_voters(*cluster.nodes)
    forced = (
        "quorum was forced on gamma, with the other members declared powered off: "
        "user U at TIME: fire"
    )
    stories = [
        [
            forced,
            "the forced quorum is now in effect: all its voters were heard and the votes that "
            "they promised earlier have expired, so their votes now count",
            f"generation 1: {first} has a vote; a majority is 2 of 2",
            f"generation 2: {second} has a vote; a majority is 2 of 3",
        ]
        for first, second in (("alpha", "beta"), ("beta", "alpha"))
    ]
    cluster.wait_for(lambda: story(cluster, "gamma") in stories, lambda: story(cluster, "gamma"))
    for name in ("alpha", "beta"):
        assert story(cluster, name)[0] == forced
    assert re.search(
        r"^generation 2, forced: alpha, beta, gamma\n"
        r"quorum was last forced on node gamma by user \d+ at \S+: fire$",
        cluster.command("alpha", "quorum")[1],
        re.M,
    )


def force_alone(cluster, name):
    """Returns the epoch at which it then owns the role."""
    cluster.wait_for(
        lambda: (status := cluster.status(name)) and status.heard() <= {name}, f"{name} is alone"
    )
    cluster.wait_for(
        lambda: force(cluster, name, name, "--others-are-off", "--dry-run")[0] == 0,
        "the others count as off",
    )
    code, out, err = force(cluster, name, name, "--others-are-off")
    assert code == 0, out + err
    cluster.wait_up("web", name)
    return cluster.status(name).epoch("web")


def test_a_site_that_boots_before_its_link_returns_follows_the_forced_side(make, calm):
    """Its node is drained, or the role would run twice until then."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.must("alpha", "drain", "--keep-roles", "alpha")
    cluster.power_off("alpha")
    cluster.power_off("w1")
    force_alone(cluster, "beta")
    cluster.probe("web").wait_owner("beta")
    assert any("epochs go backwards" in text for text in cluster.status("beta").json["warnings"])
    assert "alpha, w1: not heard since quorum was forced" in cluster.command("beta", "status")[1]
    cluster.isolate("beta")
    since = boottime()
    for name in ("alpha", "w1"):
        cluster.power_on(name)
    for name in ("alpha", "w1"):
        cluster.wait_log(name, "may vote", since)
    with calm(cluster, seconds=cluster.promise):
        cluster.heal()
        cluster.wait_voters("alpha", "beta", "w1")


def test_a_second_force_outranks_one_that_it_does_not_know(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.power_off("alpha")
    cluster.power_off("w1")
    force_alone(cluster, "beta")
    for _ in range(2):
        cluster.power_off("beta")
        cluster.power_on("beta")
        cluster.wait_up("web", "beta")
    epoch = cluster.status("beta").epoch("web")
    cluster.power_off("beta")
    cluster.power_on("alpha")
    assert force_alone(cluster, "alpha") > epoch
    cluster.power_on("beta")
    cluster.wait_voters("alpha", "beta")
    assert cluster.status("beta").json["generation"]["forced_on"] == "alpha"


def test_half_of_the_voters_are_forced_while_the_others_live(make):
    """Fault 17: halves; that is safe by itself."""
    cluster = make(nodes=2, witnesses=0, timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.wait_voters(*cluster.nodes)
    since = boottime()
    cluster.isolate("alpha")
    wait_silent(cluster, "beta", "alpha")
    assert "must be off now" in force(cluster, "beta", "beta", "--others-are-off", "--dry-run")[1]
    code, _, err = force(cluster, "beta", "beta", "--reason", "x" * 70)
    assert code == 1 and "--reason has 70 bytes" in err, err

    code, out, err = force(cluster, "beta", "beta")

    assert code == 0 and "The other members are not a majority without the new voters." in out, (
        out + err
    )
    cluster.probe("web").wait_owner("beta")
    cluster.heal()
    cluster.wait_voters(*cluster.nodes)
    cluster.wait_log("alpha", ": fire", since)
    assert cluster.probe("web").changes(since) == ["beta"]


def test_a_voter_that_was_taken_out_of_the_file_has_to_be_off_too(make):
    cluster = make(nodes=3, witnesses=0, roles=[Role("web", VIP)]).boot()
    cluster.wait_voters(*cluster.nodes)
    cluster.power_off("beta")
    cluster.power_off("gamma")
    wait_silent(cluster, "alpha", "beta", "gamma")
    cluster.unlisted.add("gamma")
    cluster.write_configuration("alpha")
    cluster.must("alpha", "reload")
    out = force(cluster, "alpha", "alpha", "--dry-run")[1]
    assert re.search(r"--join`: beta, member-[0-9a-f]{16}$", out, re.M), out

# SPDX-License-Identifier: Apache-2.0
"""Questions between members: what one of them knows of all others, without a login there."""

import json
import re
import signal

import pytest

from lab import Role

VIP = "10.77.0.100/24"
#: More than are decrypted.
QUESTIONS_PER_S = 10_000
#: Beyond the promise: the votes of the taker, its address and announcement, on a busy machine.
SLACK_MS = 300


@pytest.fixture(scope="module")
def asked(make_shared):
    """beta has another file and a clock that is 90 s ahead."""
    cluster = make_shared(nodes=3, networks=2, timing="lan", roles=[Role("web", VIP)])
    cluster.give_wall_clock("beta")
    cluster.set_wall_clock("beta", 90)
    file = cluster.members["beta"].directory / "failoverd.ini"
    text = file.read_text()
    file.write_text(text.replace("[cluster]", "[cluster]\nwatchdog_device = /dev/other"))
    return cluster.boot()


def check_all(cluster, name):
    """The exit code and the document of `check --all`."""
    code, out, err = cluster.command(name, "check", "--all", "--json")
    assert err == ""
    return code, json.loads(out)


def found(document, kind):
    """{"MEMBERS: SENTENCE"} of one kind."""
    return {", ".join(item["members"]) + ": " + item["text"] for item in document[kind]}


@pytest.mark.parametrize("words", [("--all",), ("--timing", "0")], ids=" ".join)
def test_the_disks_are_measured(asked, words):
    def check():
        return asked.command("alpha", "check", *words)[1]

    asked.wait_for(
        lambda: re.search(r"beta:? +sync \S+ ms, slowest \S+ ms, \d+ MiB free", check()), check
    )
    disk = check_all(asked, "alpha")[1]["members"][0]["document"]["disk"]
    assert disk["sync_ms"] <= disk["slowest_sync_ms"] and disk["free_mib"] > 0


def test_a_member_with_another_file_and_clock_is_found(asked):
    """Also by a witness, and without a login on that member."""
    code, document = check_all(asked, "w1")
    beta = next(member for member in document["members"] if member["name"] == "beta")

    assert code == 0 and found(document, "problems") == set()
    assert "beta: the configuration differs from that of w1" in found(document, "warnings")
    assert beta["differences"] == [
        "[cluster]",
        "- watchdog_device = /dev/watchdog",
        "+ watchdog_device = /dev/other",
    ]
    assert 89e6 < beta["clock_ahead_us"] < 91e6
    assert any("beta: this member's clock is 9" in text for text in found(document, "warnings"))

    assert asked.command("alpha", "config", "diff", "gamma")[0] == 0
    code, out, _ = asked.command("alpha", "config", "diff", "beta")
    assert code == 1 and "    + watchdog_device = /dev/other\n" in out


def test_each_host_is_checked_as_it_is_now(asked):
    """Not as it was ten minutes ago; and what is missing is not lost among many warnings."""
    gamma = asked.members["gamma"]
    file = gamma.directory / "failoverd.ini"
    text = file.read_text()
    gamma.host.ip("link add unplugged type veth")
    roles = [
        Role(f"r{i}", f"10.99.0.{i + 1}/24", vip_keys={"interface": interface})
        for i, interface in enumerate(30 * ["unplugged"] + ["absent"])
    ]

    def problems():
        return "".join(found(check_all(asked, "alpha")[1], "problems"))

    try:
        file.write_text(text + "".join(role.text(asked.nodes) for role in roles))
        asked.wait_for(lambda: "gamma: r30-ip: interface absent" in problems(), problems)
        file.write_text(text + "[nonsense]\n")
        asked.wait_for(lambda: "gamma: the configuration file or the key" in problems(), problems)
    finally:
        file.write_text(text)
    asked.wait_for(lambda: problems() == "", problems)


@pytest.mark.parametrize(
    "words",
    [("status",), ("quorum",), ("config", "diff", "alpha"), ("check", "--all")],
    ids=" ".join,
)
def test_a_command_right_after_a_reload_sees_the_whole_cluster(asked, words):
    for _ in range(3):
        asked.upgrade("gamma")
        code, out, err = asked.command("gamma", *words)
        # The clock of beta makes the cluster degraded.
        assert code == 0 or words == ("status",) and "4 of 4 voters reachable" in out, out + err


@pytest.mark.parametrize(
    "words", [("config", "diff", "alpha"), ("roll", "--dry-run", "true")], ids=" ".join
)
def test_a_command_right_after_a_start_waits_for_the_other_members(asked, words):
    for _ in range(3):
        asked.end_daemon("gamma", signal.SIGTERM)
        asked.start("gamma")
        asked.wait_for(lambda: asked.status("gamma"), "gamma answers")
        asked.must("gamma", *words)
    asked.settle()


def test_links_that_work_in_one_direction_are_found(asked):
    """Fault 8: w1 does not hear alpha, and beta knows; gamma is off the second network."""
    asked.switch.unplug("gamma", 1)
    asked.switch.lose("w1", "in", ["alpha"], 100)

    def is_found():
        document = check_all(asked, "beta")[1]
        return (
            "w1: this member receives no heartbeats from alpha on any network"
            in found(document, "problems")
            and "gamma: this member receives no heartbeats from any other member on network 2"
            in found(document, "warnings")
        )

    asked.wait_for(is_found, "beta tells of both")
    code, document = check_all(asked, "alpha")
    assert code == 1
    assert (
        "w1: heartbeats pass one way only: that member is heard, but does not hear this member"
        in found(document, "problems")
    )
    asked.switch.plug("gamma", 1)
    asked.heal()
    asked.settle()


def test_what_the_cluster_survives_is_told_before_and_after_a_failure(asked):
    asked.wait_for(lambda: asked.command("alpha", "quorum")[0] == 0, "no risk is reported")
    code, out, _ = asked.command("alpha", "quorum")
    assert code == 0 and "quorum survives the loss of any 1 of these voters\n" in out
    table = asked.must("alpha", "what-if")
    assert table.startswith("MEMBER ") and out.endswith(table)
    asked.must("alpha", "maintenance", "--cluster", "--for", "1m")
    assert "The cluster is in maintenance" in asked.command("alpha", "quorum")[1]
    asked.must("alpha", "maintenance", "--cluster", "--end")
    asked.power_off("gamma")

    def problems():
        return "".join(found(check_all(asked, "alpha")[1], "problems"))

    asked.wait_for(
        lambda: problems().startswith("gamma: the member is unreachable"), "gamma is missed"
    )
    code, out, _ = asked.command("alpha", "quorum")
    assert code == 6 and "the loss of one more voter loses quorum" in out
    asked.power_on("gamma")
    asked.settle()


def test_the_journals_of_all_members_become_one(asked):
    """Although beta was 90 s ahead, and is an hour now, its decisions stand where they belong."""
    asked.must("alpha", "move", "web", "beta", "--wait")
    asked.must("beta", "move", "web", "alpha", "--wait")
    asked.set_wall_clock("beta", 3600)

    lines = [
        json.loads(line)
        for line in asked.must(
            "w1", "history", "web", "--all", "--since", "1m", "--json", "--verbose"
        ).splitlines()
    ]
    taken = [line for line in lines if line["event"] in ("seeking", "acquired", "up")]
    epochs = [line["epoch"] for line in taken]
    assert [line["member"] for line in taken if line["event"] == "up"][-2:] == ["beta", "alpha"]
    assert epochs == sorted(epochs)
    assert {line["member"] for line in lines} >= {"alpha", "beta"}
    text = asked.must("w1", "history", "web", "--all")
    ups = re.findall(r"(\d+):(\d+):(\d+)\.\d+  \w+ +web: up at", text)
    on_beta, on_alpha = (int(h) * 3600 + int(m) * 60 + int(s) for h, m, s in ups[-2:])
    assert (on_alpha - on_beta + 30) % (24 * 3600) < 90, "both by one clock"


@pytest.mark.parametrize("has_run", [False, True], ids=["never heard", "after a shutdown"])
def test_a_member_with_another_key_is_not_taken_for_one_behind_a_firewall(make, has_run):
    cluster = make(timing="lan")
    if has_run:
        cluster.boot().end_daemon("beta", signal.SIGTERM)
    else:
        cluster.start("alpha", "w1")
    other = cluster.make_key("beta", "other.key")
    (cluster.members["beta"].directory / "other.key").rename(
        cluster.members["beta"].directory / "node.key"
    )
    cluster.write_configuration("beta", keys=cluster.keys | {"beta": [other]})
    cluster.start("beta")

    for words in (["status"], ["check", "--all"]):
        wait_output(cluster, "alpha", words, "! beta.* refused.* compare the keys")
        wait_output(cluster, "beta", words, "! alpha.* refused.* the key of this member")
    cluster.power_off("beta")
    for words in (["status"], ["check", "--all"]):
        wait_output(cluster, "alpha", words, "! beta(?!.*refused)")


def wait_output(cluster, name, words, pattern):
    def output():
        return cluster.command(name, *words)[1]

    cluster.wait_for(lambda: re.search(pattern, output()), output)


@pytest.mark.alone
def test_a_flood_of_questions_delays_no_takeover(make):
    """Fault 71: a member with a stolen key asks for as much as it can."""
    cluster = make(nodes=3, timing="fast", roles=[Role("web", VIP, nodes=["alpha", "beta"])]).boot()
    prober = cluster.probe("web")
    cluster.give_key_to_thief("gamma", "asks", QUESTIONS_PER_S)
    cluster.wait_for(lambda: cluster.status("beta").refused("too-many"), "beta refuses questions")

    moment = cluster.power_off("alpha")
    prober.wait_owner(cluster.wait_up("web", "beta"))

    outages = [outage for outage in prober.outages(moment) if outage["before"] != outage["after"]]
    assert [outage["after"] for outage in outages] == ["beta"]
    assert outages[0]["ms"] <= cluster.promise * 1000 + SLACK_MS


def test_the_largest_cluster_answers_also_without_five_members(make):
    """The members that are gone do not keep the others from answering, from the first moment on."""
    cluster = make(nodes=5, witnesses=11, timing="lan", roles=[Role("web", VIP)])
    cluster.boot()
    cluster.settle()
    code, document = check_all(cluster, "w1")
    assert len(document["members"]) == 16 and all(member["ok"] for member in document["members"])
    gone = ["epsilon", "w8", "w9", "w10", "w11"]
    for name in gone:
        cluster.power_off(name)
    code, document = check_all(cluster, "w1")
    assert code == 1
    assert [member["name"] for member in document["members"] if not member["ok"]] == gone

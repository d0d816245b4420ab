# SPDX-License-Identifier: Apache-2.0
"""Two nodes without a third vote that fence each other. The agent asks the test, which is the hand
at the plug."""

import pathlib
import shutil
import signal

import pytest

from lab import Role

VIP = "10.77.0.100/24"
AGENT = pathlib.Path(__file__).parents[1] / "agent.sh"
NODES = ("alpha", "beta")


class Pair:
    def __init__(self, make, place):
        self.place = place
        place.mkdir()
        sections = {
            ("fence", name): {"agent": AGENT, "timeout": "20s", "place": place, "plug": name}
            for name in NODES
        }
        self.cluster = make(
            nodes=2,
            witnesses=0,
            roles=[Role("web", VIP)],
            sections=sections,
            settings={"two_node": "yes"},
        ).boot()
        self.prober = self.cluster.probe("web")
        self.wait_state("ready", *NODES)

    def wait_state(self, state, *names):
        def is_in_state(name):
            status = self.cluster.status(name)
            return status is not None and status.json["generation"]["pair"] == state

        self.cluster.wait_for(lambda: all(map(is_in_state, names)), f"{names}: {state}")

    def asked(self):
        return [name for name in NODES if (self.place / f"{name}.asked").exists()]

    def wait_asked(self, name):
        self.cluster.wait_for(lambda: self.asked() == [name], f"{name} is to be switched off")

    def confirm(self, name):
        (self.place / f"{name}.off").touch()

    def power_on(self, name, start=True):
        for mark in ("asked", "off"):
            (self.place / f"{name}.{mark}").unlink(missing_ok=True)
        self.cluster.power_on(name, start)


@pytest.fixture
def pair(make, tmp_path):
    return Pair(make, tmp_path / "plugs")


def test_the_survivor_takes_over_once_the_owner_is_off_and_goes_on_after_its_reboot(pair):
    cluster = pair.cluster
    cluster.wait_for(
        lambda: cluster.command("beta", "status")[0] == 0,
        lambda: cluster.command("beta", "status")[1],
    )
    out = cluster.command("beta", "check")[1]
    assert "within 32.751 s" in out and "fence alpha" in out, out
    code, out, _ = cluster.command("beta", "quorum")
    assert code == 0 and "fences it and continues alone" in out and "web: beta" in out, out
    off = cluster.power_off("alpha")
    pair.wait_asked("alpha")
    assert cluster.holds_for(2 * cluster.promise, lambda: cluster.owner("web", "beta") is None)
    assert "unreachable and is being fenced" in cluster.command("beta", "status")[1]
    pair.confirm("alpha")
    pair.prober.wait_owner("beta", after=off)
    cluster.wait_for(
        lambda: "it was fenced" in cluster.command("beta", "why", "web")[1],
        lambda: cluster.command("beta", "why", "web")[1],
    )

    off = cluster.power_off("beta")
    cluster.power_on("beta")
    pair.prober.wait_owner("beta", after=off)
    pair.wait_state("alone", "beta")

    pair.power_on("alpha")
    pair.wait_state("ready", *NODES)
    assert pair.prober.changes() == ["alpha", "beta"] and pair.asked() == []


@pytest.mark.keys(cluster="two_node")
def test_the_owner_keeps_its_role_when_the_standby_fails(pair):
    cluster = pair.cluster
    epoch = cluster.status("alpha").epoch("web")
    cluster.power_off("beta")
    pair.wait_asked("beta")
    assert cluster.holds_for(4 * cluster.promise, lambda: cluster.owner("web", "alpha") == "alpha")
    pair.confirm("beta")
    pair.wait_state("alone", "alpha")
    assert cluster.status("alpha").epoch("web") == epoch


@pytest.mark.ci
def test_in_a_partition_the_first_node_wins_and_the_other_waits_after_its_boot(pair):
    cluster = pair.cluster
    epoch = cluster.status("alpha").epoch("web")
    cluster.isolate("beta")
    pair.wait_asked("beta")
    cluster.power_off("beta")
    pair.confirm("beta")
    pair.wait_state("alone", "alpha")

    pair.power_on("beta", start=False)
    cluster.isolate("beta")
    cluster.start("beta")
    cluster.wait_log("beta", "not fencing alpha")
    assert cluster.holds_for(6, lambda: pair.asked() == [] and not cluster.owner("web", "beta"))
    assert "--others-are-off" in cluster.command("beta", "status")[1]
    code, _, err = cluster.command("beta", "force-quorum", "--voters", "beta", "--reason", "try")
    assert code == 1 and "--others-are-off" in err, err

    cluster.heal()
    pair.wait_state("ready", *NODES)
    assert cluster.status("alpha").epoch("web") == epoch and pair.prober.changes() == ["alpha"]


@pytest.mark.parametrize(
    "owner, unplugged", [("beta", "alpha"), ("alpha", "alpha"), ("beta", "beta")]
)
def test_the_node_that_is_cut_off_is_fenced_by_the_other(pair, owner, unplugged):
    cluster = pair.cluster
    cluster.must("alpha", "move", "web", owner, "--wait")
    pair.prober.wait_owner(owner)
    assert cluster.holds_for(12, lambda: pair.asked() == [])  # the nodes find the client
    cluster.switch.unplug(unplugged)
    assert cluster.wait_for(pair.asked, "a node fences") == [unplugged]


def test_if_only_the_heartbeats_fail_the_owner_fences_the_idle_first_node(pair):
    pair.cluster.must("alpha", "move", "web", "beta", "--wait")
    pair.cluster.isolate("beta")
    assert pair.cluster.wait_for(pair.asked, "a node fences") == ["alpha"]


def test_after_a_restart_of_the_switch_only_one_node_fences(pair):
    cluster = pair.cluster
    cluster.must("alpha", "move", "web", "beta", "--wait")
    for name in NODES:
        cluster.switch.carrier(name, False)
    cluster.wait_log("beta", "web: released")
    cluster.pass_time(2 * cluster.promise)  # no vote is left that could tell who goes first
    cluster.isolate("beta")
    for name in NODES:
        cluster.switch.carrier(name, True)
    asked = cluster.wait_for(pair.asked, "a node fences")
    assert len(asked) == 1 and cluster.holds_for(3, lambda: pair.asked() == asked)


@pytest.mark.parametrize("leaver, other", [NODES, NODES[::-1]])
def test_a_node_that_shuts_down_is_not_fenced(pair, leaver, other):
    cluster = pair.cluster
    epoch = cluster.status("alpha").epoch("web")
    cluster.end_daemon(leaver, signal.SIGTERM)
    pair.wait_state("alone", other)
    cluster.wait_up("web", other)
    assert (cluster.status(other).epoch("web") == epoch) == (other == "alpha")

    cluster.start(leaver)
    pair.wait_state("ready", *NODES)
    assert pair.asked() == []


@pytest.mark.parametrize(
    "before, remedy",
    [("drain beta", "resume beta"), ("maintenance --cluster", "maintenance --cluster --end")],
)
def test_a_node_that_does_not_fence_names_the_command_that_lets_it(pair, before, remedy):
    cluster = pair.cluster
    cluster.must("beta", *before.split())
    cluster.power_off("alpha")
    cluster.wait_for(
        lambda: any(
            text.endswith(f"run `failoverd {remedy}`")
            for text in cluster.status("beta").json["warnings"]
        ),
        "the advice",
    )
    cluster.must("beta", *remedy.split())
    pair.wait_asked("alpha")
    pair.confirm("alpha")
    cluster.wait_up("web", "beta")


def test_a_new_worker_goes_on_with_the_fencing(pair):
    cluster = pair.cluster
    cluster.power_off("alpha")
    cluster.wait_log("beta", "fencing alpha in")
    cluster.upgrade("beta")
    pair.confirm("alpha")
    cluster.wait_up("web", "beta")


def test_a_node_that_continued_alone_follows_a_later_force(pair):
    cluster = pair.cluster
    for _ in range(2):
        cluster.end_daemon("alpha", signal.SIGTERM)
        pair.wait_state("alone", "beta")
        cluster.start("alpha")
        pair.wait_state("ready", *NODES)
    cluster.end_daemon("alpha", signal.SIGTERM)
    pair.wait_state("alone", "beta")
    cluster.must("beta", "drain", "--keep-roles", "beta")
    cluster.power_off("beta")
    cluster.start("alpha")
    pair.wait_state("barred", "alpha")
    cluster.must("alpha", "force-quorum", "--voters", "alpha", "--others-are-off", "--reason", "x")
    pair.power_on("beta")
    pair.wait_state("ready", *NODES)
    assert cluster.status("beta").json["generation"]["forced_on"] == "alpha"


def test_a_disk_that_is_lost_in_a_power_cut_of_both_needs_a_forced_quorum(pair):
    cluster = pair.cluster
    cluster.end_daemon("beta", signal.SIGTERM)
    pair.wait_state("alone", "alpha")
    cluster.start("beta")
    cluster.wait_log("alpha", "beta has a vote")
    for name in NODES:
        cluster.power_off(name)
    shutil.rmtree(cluster.members["beta"].directory / "state")
    (cluster.members["beta"].directory / "state").mkdir()
    for name in NODES:
        pair.power_on(name)
    cluster.wait_log("alpha", "nothing runs until `failoverd force-quorum`")
    cluster.force_all("alpha")
    cluster.wait_up("web")
    pair.wait_state("ready", *NODES)

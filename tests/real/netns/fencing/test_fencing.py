# SPDX-License-Identifier: Apache-2.0
"""A role that starts elsewhere only when its old owner is known to be off. The agent asks the test,
which is the hand at the plug."""

import pathlib
import signal

import pytest

from lab import Role, boottime
from lab.stories import capture

VIP = "10.77.0.100/24"
AGENT = pathlib.Path(__file__).parents[1] / "agent.sh"
#: Reads its options as the library of the fence agents does.
FAKE = pathlib.Path(__file__).parents[3] / "daemon" / "fence" / "fence_fake.py"


class Plugs:
    """The agents of all nodes, and who pulls for them."""

    def __init__(
        self,
        make,
        place,
        nodes=2,
        witnesses=1,
        settings=None,
        fence="before-takeover",
        early_status="no",
    ):
        self.place = place
        place.mkdir()
        sections = {
            ("fence", name): {
                "agent": AGENT,
                "timeout": "20s",
                "place": place,
                "plug": name,
                "early_status": early_status,
            }
            for name in ("alpha", "beta", "gamma", "delta", "epsilon")[:nodes]
        }
        role = Role("web", VIP, fence=fence)
        self.cluster = make(
            nodes=nodes, witnesses=witnesses, roles=[role], sections=sections, settings=settings
        )
        self.cluster.boot()
        self.prober = self.cluster.probe("web")
        self.cluster.wait_log(
            "beta", "the fence agent of alpha works: it reports the node powered on"
        )

    def set_mode(self, mode):
        (self.place / "mode").write_text(mode)

    def is_asked(self, name):
        return (self.place / f"{name}.asked").exists()

    def wait_asked(self, name):
        self.cluster.wait_for(lambda: self.is_asked(name), f"{name} is to be switched off")

    def pull(self, name):
        """The cable first: what is thawed to die must not speak any more."""
        self.cluster.switch.unplug(name)
        if self.cluster.members[name].freezer is not None:
            self.cluster.thaw(name)
        moment = self.cluster.power_off(name)
        (self.place / f"{name}.off").touch()
        return moment

    def why(self, member):
        return self.cluster.command(member, "why", "web")[1]

    def journal(self):
        path = self.place / "journal"
        return path.read_text().splitlines() if path.exists() else []


@pytest.fixture
def plugs(make, tmp_path):
    return lambda **wishes: Plugs(make, tmp_path / "plugs", **wishes)


@pytest.mark.ci
def test_a_machine_that_stands_still_is_switched_off_before_another_answers(plugs):
    """Nothing on it releases anything, and its kernel goes on answering for the address: without
    fencing both would answer once the promise is over."""
    # An address has no lifetime if lease and release add up to less than 2 seconds.
    lab = plugs(settings={"gate": "off", "lease": "1800ms", "release": "150ms"})
    frozen = lab.cluster.freeze("alpha")
    lab.wait_asked("alpha")
    assert lab.cluster.holds_for(2, lambda: lab.cluster.owner("web", "beta") is None)
    lab.prober.wait_owner("alpha")

    off = lab.pull("alpha")
    lab.cluster.wait_up("web", "beta")
    lab.prober.wait_owner("beta", after=off)

    assert off - frozen > lab.cluster.promise
    assert lab.journal() == ["status alpha ", "off alpha ", "status alpha "]
    assert lab.prober.changes() == ["alpha", "beta"]
    lab.cluster.wait_for(
        lambda: "alpha fell silent" in (why := lab.why("beta")) and "; it was fenced\n" in why,
        lambda: lab.why("beta"),
    )
    capture(lab.cluster, "fencing", "web")


def test_a_confirmed_off_ends_the_wait_for_a_silent_owner(plugs):
    lab = plugs()
    lab.cluster.power_off("alpha")
    (lab.place / "alpha.off").touch()
    lab.cluster.wait_up("web", "beta")
    status = lab.cluster.status("beta")
    last = status.member("alpha")["fencing"]["last"]
    assert last["off"] and "powered off" in last["text"]
    lab.cluster.must("beta", "reload", "--force")
    assert lab.cluster.status("beta").member("alpha")["fencing"]["last"]["text"] == last["text"]


@pytest.mark.parametrize("fence", ["before-takeover", "on-proof"])
def test_an_owner_that_is_found_off_is_replaced_long_before_its_promise_ends(plugs, fence):
    lab = plugs(fence=fence, early_status="yes", settings={"heartbeat": "100ms", "lease": "4s"})
    (lab.place / "alpha.off").touch()
    off = lab.cluster.power_off("alpha")
    lab.prober.wait_owner("beta", after=off)

    assert boottime() - off < 2
    assert lab.journal() == ["status alpha ", "status alpha "]
    assert lab.prober.changes() == ["alpha", "beta"]
    for member in ("beta", "w1"):
        lab.cluster.wait_for(
            lambda: "its fence agent found it powered off" in lab.why(member),
            lambda: lab.why(member),
        )


def test_a_status_that_hangs_does_not_keep_the_owner_from_being_fenced(plugs):
    lab = plugs(early_status="yes", settings={"heartbeat": "150ms", "lease": "1500ms"})
    lab.set_mode("hang")
    lab.cluster.isolate("alpha")
    lab.wait_asked("alpha")
    assert lab.journal()[1:] == ["status alpha hang", "off alpha hang"]
    lab.pull("alpha")
    lab.cluster.wait_up("web", "beta")
    for failure in ("no status", "no power status", "cannot query the power status"):
        assert failure not in lab.cluster.log("beta")


@pytest.mark.parametrize("secret", ['"in quotes"', "a blank "])
def test_a_secret_reaches_the_agent_as_it_stands_in_its_file(make, tmp_path, secret):
    (tmp_path / "secret").touch(0o600)
    (tmp_path / "secret").write_text(secret + "\n")
    agent = {
        "agent": FAKE,
        "place": tmp_path,
        "behave": "repeat",
        "password_file": tmp_path / "secret",
    }
    cluster = make(
        roles=[Role("web", VIP, fence="before-takeover")],
        sections={("fence", name): agent for name in ("alpha", "beta")},
    )
    cluster.boot().power_off("alpha")
    cluster.wait_up("web", "beta")
    assert f"password [{secret}]\n" in (tmp_path / "journal").read_text()


def test_a_failed_agent_leaves_the_role_where_it_was(plugs):
    lab = plugs()
    lab.set_mode("fail")
    lab.cluster.isolate("alpha")
    lab.cluster.wait_log("beta", "alpha could not be fenced (1 time in a row)")
    status = lab.cluster.status("beta")
    last = status.member("alpha")["fencing"]["last"]
    assert not last["off"] and "cannot log in to the controller" in last["text"]
    assert any("could not be fenced" in text for text in status.json["problems"])
    assert any("repair the fence agent" in text for text in status.json["warnings"])
    assert lab.cluster.holds_for(2, lambda: lab.cluster.owner("web", "beta") is None)

    lab.cluster.heal()  # and the owner itself says that it has let go
    lab.cluster.wait_up("web")
    lab.cluster.settle()


def test_status_shows_an_agent_that_failed_during_maintenance(plugs):
    lab = plugs()
    lab.set_mode("fail")
    lab.cluster.must("beta", "maintenance", "--cluster")
    lab.cluster.power_off("alpha")
    assert lab.cluster.command("beta", "start", "web", "--timeout", "3s")[0] != 0
    assert any(
        "fencing alpha failed" in text and "cannot log in" in text
        for text in lab.cluster.status("beta").json["warnings"]
    )


def test_an_owner_that_was_not_fenced_leaves_the_file_only_by_force(plugs):
    lab = plugs(nodes=3, witnesses=0)
    cluster = lab.cluster
    lab.set_mode("fail")
    for name in ("beta", "gamma"):  # only a member whose vote alpha has refuses the reload
        cluster.wait_log(name, "web: vote granted to alpha")
    cluster.power_off("alpha")
    cluster.wait_log("beta", "alpha could not be fenced")
    cluster.unlisted.add("alpha")
    for name in ("beta", "gamma"):
        cluster.write_configuration(name)
        code, _, err = cluster.command(name, "reload")
        assert code == 1 and "alpha may still run role web" in err, err
        cluster.must(name, "reload", "--force")
    cluster.wait_up("web")


def test_a_release_is_passed_on_to_a_voter_that_does_not_hear_the_old_owner(plugs):
    lab = plugs(nodes=5, witnesses=0)
    cluster = lab.cluster
    for name in cluster.nodes[3:]:
        cluster.power_off(name)
    cluster.switch.lose("alpha", "out", ["gamma"], 100)
    cluster.wait_up("web", "beta", seen_by="beta")
    assert not lab.is_asked("alpha")


def test_who_is_heard_again_is_not_switched_off(plugs):
    lab = plugs()
    lab.cluster.isolate("alpha")
    lab.wait_asked("alpha")
    healed = boottime()
    lab.cluster.heal()
    lab.cluster.wait_log("beta", "fencing of alpha is cancelled", after=healed)
    lab.cluster.wait_up("web")
    lab.cluster.settle()


def test_the_next_node_asks_when_the_best_one_cannot(plugs):
    lab = plugs(nodes=3, witnesses=0)
    lab.set_mode("fail")
    lab.cluster.power_off("alpha")
    lab.cluster.wait_log("beta", "alpha could not be fenced")
    lab.cluster.wait_log("gamma", "alpha could not be fenced")


def test_an_agent_that_lies_is_found_out(plugs):
    """Nothing can be promised then; but it is said."""
    lab = plugs()
    lab.set_mode("lie")
    lab.cluster.isolate("alpha")
    lab.cluster.wait_up("web", "beta")
    lab.cluster.heal()
    lab.cluster.wait_log("beta", "alpha was not fenced: its fence agent reported success")

    def is_shown(name):
        return "reported node alpha as off" in " ".join(lab.cluster.status(name).json["risks"])

    lab.cluster.wait_for(lambda: is_shown("w1"), "another member shows the fault")
    lab.cluster.must("beta", "reload")
    assert is_shown("beta")

    def reboot():
        lab.cluster.end_daemon("beta", signal.SIGTERM)
        lab.cluster.power_off("beta")
        lab.cluster.power_on("beta")
        lab.cluster.settle()

    reboot()
    assert is_shown("beta")
    lab.cluster.must("w1", "clear", "web", "beta")
    lab.cluster.wait_for(lambda: not is_shown("beta"), "the report ends")
    reboot()
    assert not is_shown("beta")

# SPDX-License-Identifier: Apache-2.0
"""Fence agents that cut a node off from its storage and leave it running, as fence_scsi does.
heavy/test_scsi.py has the real one."""

import pathlib

import pytest

from lab import Role, boottime

VIP = "10.77.0.100/24"
AGENT = pathlib.Path(__file__).with_name("fabric_agent.sh")


class Disk:
    """The role fails to start on a node without a key."""

    def __init__(self, make, place, fence="before-takeover", stop="/bin/true", keys=None, **wishes):
        self.place = place
        place.mkdir()
        data = {"type": "script", "user": "root", "stop": stop.replace("PLACE", str(place)),
                "start": f"/bin/sh -c 'test -e {place}/$FAILOVERD_NODE.key'"}
        sections = {("fence", name): {"agent": AGENT, "user": "root", "place": place, "plug": name,
                                      **(keys or {})} for name in ("alpha", "beta")}
        self.cluster = make(timing="lan", sections=sections, **wishes,
                            roles=[Role("web", VIP, fence=fence, resources={"data": data})])

    def keys(self):
        return sorted(path.stem for path in self.place.glob("*.key"))

    def journal(self):
        path = self.place / "journal"
        return path.read_text().splitlines() if path.exists() else []

    def why_not(self, name):
        status = self.cluster.status(name)
        nodes = status.role("web")["nodes"] if status else []
        return "".join(node["detail"] or "" for node in nodes if node["member"] == name)

    def wait_why_not(self, name, words):
        self.cluster.wait_for(lambda: words in self.why_not(name), lambda: self.why_not(name))

    def wait_ready(self, name):
        self.cluster.wait_for(lambda: all(self.cluster.status(by).is_ready("web", name)
                                          for by in ("alpha", "beta")),
                              lambda: self.why_not(name))

    def check(self, name):
        member = self.cluster.members[name]
        return member.host.run([member.binary, "check",
                                *member.options("config", "key", "state-dir", "run-dir")])


@pytest.fixture
def disk(make, tmp_path):
    return lambda **wishes: Disk(make, tmp_path / "disk", **wishes)


@pytest.mark.ci
@pytest.mark.keys(fence="user")
def test_a_fenced_node_stays_off_the_disk_until_it_is_back_in_the_cluster(disk):
    lab = disk()
    code, text = lab.check("alpha")
    assert code == 0 and "warning  fence alpha: this node is not unfenced yet" in text, text
    cluster = lab.cluster.boot()
    lab.wait_ready("beta")
    assert lab.keys() == ["alpha", "beta"]
    assert "ok       fence alpha: fabric_agent.sh: this node is unfenced" in lab.check("alpha")[1]

    cluster.isolate("alpha")
    cluster.wait_up("web", "beta")

    lab.wait_why_not("alpha", "not unfenced: this node has no quorum")
    assert lab.keys() == ["beta"]
    code, text = lab.check("alpha")
    assert code != 0 and "MISSING  fence alpha: this node is not unfenced" in text, text
    cluster.heal()
    lab.wait_ready("alpha")
    assert lab.keys() == ["alpha", "beta"]
    cluster.must("beta", "move", "web", "alpha", "--wait")
    assert "alpha fenced, cut off from its storage" in cluster.log("beta")
    assert not cluster.said_anywhere("fencing protects no role")


def test_a_node_that_cannot_be_unfenced_gets_no_role(disk):
    lab = disk()
    (lab.place / "alpha.fails").touch()
    lab.cluster.start_all()
    lab.cluster.wait_up("web", "beta")
    lab.wait_why_not("alpha", "on: exited with status 1: cannot open the disk")
    assert lab.cluster.command("beta", "move", "web", "alpha", "--wait")[0] != 0
    assert lab.cluster.status("alpha").failures("web", "alpha") == 0

    (lab.place / "alpha.fails").unlink()
    lab.wait_ready("alpha")


def test_a_fenced_node_is_not_unfenced_while_its_old_resources_run(disk):
    lab = disk(stop="/bin/sh -c 'test ! -e PLACE/$FAILOVERD_NODE.busy'")
    cluster = lab.cluster.boot()
    (lab.place / "alpha.busy").touch()
    cluster.isolate("alpha")
    cluster.wait_up("web", "beta")

    cluster.heal()

    cluster.wait_for(lambda: cluster.status("alpha").has_quorum, "alpha is back")
    assert cluster.holds_for(2, lambda: lab.keys() == ["beta"])
    cluster.upgrade("alpha")
    cluster.wait_for(lambda: (status := cluster.status("alpha")) and status.has_quorum, "again")
    assert cluster.holds_for(2, lambda: lab.keys() == ["beta"])
    lab.wait_why_not("alpha", "is not down yet")
    (lab.place / "alpha.busy").unlink()
    cluster.wait_for(lambda: lab.keys() == ["alpha", "beta"], "alpha is unfenced")


def test_a_standby_that_has_lost_its_key_gets_it_before_it_starts_the_role(disk):
    lab = disk()
    lab.cluster.boot()
    lab.wait_ready("beta")
    (lab.place / "beta.key").unlink()
    lab.cluster.must("alpha", "move", "web", "beta", "--wait")
    assert lab.cluster.status("beta").failures("web", "beta") == 0


def test_a_reload_of_the_owner_keeps_the_role_even_if_unfencing_fails(disk):
    lab = disk()
    cluster = lab.cluster.boot()
    epoch = cluster.status("alpha").epoch("web")
    (lab.place / "alpha.key").unlink()
    (lab.place / "alpha.fails").touch()
    cluster.upgrade("alpha")
    cluster.wait_log("alpha", "unfencing failed")
    (lab.place / "alpha.fails").unlink()
    cluster.wait_for(lambda: "alpha" in lab.keys(), "alpha is unfenced")
    assert (cluster.owner("web"), cluster.status("alpha").epoch("web")) == ("alpha", epoch)


def test_the_role_waits_for_the_release_of_an_owner_that_is_only_cut_off(disk):
    lab = disk(settings={"release": "3s"})
    cluster = lab.cluster.boot()
    lab.wait_ready("beta")
    cut = boottime()
    cluster.isolate("alpha")
    cluster.wait_up("web", "beta")
    assert boottime() - cut > cluster.promise


@pytest.mark.ci
def test_a_missing_key_is_no_proof_that_the_owner_is_off(disk):
    lab = disk(fence="on-proof", keys={"early_status": "yes"})
    code, text = lab.check("beta")
    assert code != 0 and "MISSING  fence alpha: fabric_agent.sh needs unfencing" in text, text
    for name in ("alpha", "beta"):
        (lab.place / f"{name}.key").touch()
    lab.cluster.boot().wait_log("beta", "does not power the node off")
    assert lab.journal() == []


def test_two_nodes_alone_do_not_continue_on_the_word_of_such_an_agent(disk):
    lab = disk(witnesses=0, settings={"two_node": "yes"})
    code, text = lab.check("beta")
    assert code != 0 and "add a witness" in text, text
    for name in ("alpha", "beta"):
        (lab.place / f"{name}.key").touch()
    cluster = lab.cluster.boot()
    cluster.isolate("alpha")
    cluster.wait_log("beta", "alpha could not be fenced")
    assert cluster.owner("web", "beta") != "beta" and lab.journal() == []

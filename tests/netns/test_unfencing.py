# SPDX-License-Identifier: Apache-2.0
"""Fence agents that cut a node off from its storage and leave it running, as fence_scsi does."""

import pathlib

import pytest

from lab import Role

VIP = "10.77.0.100/24"
AGENT = pathlib.Path(__file__).with_name("fabric_agent.sh")


class Disk:
    def __init__(self, make, place, fence="before-takeover", keys=None, **wishes):
        self.place = place
        place.mkdir()
        sections = {("fence", name): {"agent": AGENT, "place": place, "plug": name,
                                      **(keys or {})} for name in ("alpha", "beta")}
        self.cluster = make(timing="lan", sections=sections, **wishes,
                            roles=[Role("web", VIP, fence=fence)])

    def journal(self):
        path = self.place / "journal"
        return path.read_text().splitlines() if path.exists() else []

    def check(self, name):
        member = self.cluster.members[name]
        return member.host.run([member.binary, "check",
                                *member.options("config", "key", "state-dir", "run-dir")])


@pytest.fixture
def disk(make, tmp_path):
    return lambda **wishes: Disk(make, tmp_path / "disk", **wishes)


@pytest.mark.ci
def test_already_off_is_not_believed_of_a_node_that_never_registered(disk):
    lab = disk()
    code, text = lab.check("beta")
    assert code != 0 and "MISSING  fence alpha: fabric_agent.sh needs unfencing" in text, text
    cluster = lab.cluster.boot()
    cluster.isolate("alpha")
    cluster.wait_log("beta", "alpha could not be fenced")
    assert cluster.owner("web", "beta") != "beta" and lab.journal() == []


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
    assert code != 0 and "needs unfencing" in text, text
    for name in ("alpha", "beta"):
        (lab.place / f"{name}.key").touch()
    cluster = lab.cluster.boot()
    cluster.isolate("alpha")
    cluster.wait_log("beta", "alpha could not be fenced")
    assert cluster.owner("web", "beta") != "beta" and lab.journal() == []

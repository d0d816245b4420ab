# SPDX-License-Identifier: Apache-2.0
"""The command that follows the state of each node in a role."""

import signal
from concurrent.futures import ThreadPoolExecutor

import pytest

from lab import Role


class Scene:
    """The command fails each time, and hangs for web while a file NODE-STATE exists."""

    def __init__(self, make, place):
        self.place = place
        (place / "tell").write_text(f"""cd {place}
echo $FAILOVERD_EVENT >>$FAILOVERD_NODE
while test $FAILOVERD_ROLE = web -a -e $FAILOVERD_NODE-$FAILOVERD_EVENT; do sleep 0.05; done
exit 1
""")
        role = Role(
            "web",
            "10.78.0.100/24",
            vip_keys={"interface": "eth1"},
            notify_state=f"/bin/sh {place}/tell",
        )
        self.cluster = make(
            timing="lan", networks=2, settings={"notify_user": "root"}, roles=[role]
        )
        self.cluster.start_all()
        self.cluster.settle()
        self.cluster.wait_up_on_best("web", "alpha")
        self.cluster.wait_for(
            lambda: self.told("alpha")[-1:] == ["owner"] and self.told("beta")[-1:] == ["standby"],
            "both have been told",
        )
        self.first = {name: self.told(name) for name in self.cluster.nodes}

    def told(self, name):
        file = self.place / name
        return file.read_text().split() if file.exists() else []

    def expect(self, name, *states):
        wanted = self.first[name] + list(states)
        self.cluster.wait_for(
            lambda: self.told(name) == wanted,
            lambda: f"{name} is told {wanted}, not {self.told(name)}",
        )


@pytest.fixture
def scene(make, tmp_path):
    return Scene(make, tmp_path)


@pytest.mark.ci
@pytest.mark.keys(role="notify_state")
def test_each_node_is_told_each_of_its_states_once(scene):
    cluster = scene.cluster
    assert [told[0] for told in scene.first.values()] == ["standby", "standby"]
    cluster.wait_log("alpha", "notify_state for 'owner': exited with status 1")
    for name in cluster.nodes:
        cluster.must(name, "reload", "--force")
    cluster.switch.carrier("alpha", False, network=1)
    scene.expect("alpha", "unfit")
    scene.expect("beta", "owner")
    cluster.switch.carrier("alpha", True, network=1)
    scene.expect("alpha", "unfit", "standby")
    cluster.end_daemon("beta", signal.SIGTERM)
    assert scene.told("beta") == scene.first["beta"] + ["owner", "shutdown"]
    scene.expect("alpha", "unfit", "standby", "owner")
    cluster.start("beta")
    scene.expect("beta", "owner", "shutdown", "standby")
    assert not (scene.place / "w1").exists()


def test_a_move_waits_until_the_old_owner_has_been_told(scene):
    (scene.place / "alpha-standby").touch()
    with ThreadPoolExecutor() as pool:
        move = pool.submit(scene.cluster.must, "w1", "move", "web", "beta", "--wait")
        scene.expect("alpha", "standby")
        try:
            assert scene.cluster.holds_for(1, lambda: scene.told("beta") == scene.first["beta"])
        finally:
            (scene.place / "alpha-standby").unlink()
        move.result()
    scene.expect("beta", "owner")


def test_a_command_that_hangs_blocks_no_move_and_loses_no_change(scene):
    (scene.place / "beta-owner").touch()
    for name in ("beta", "alpha", "beta"):
        scene.cluster.must("w1", "move", "web", name, "--wait")
    scene.expect("beta", "owner")
    (scene.place / "beta-owner").unlink()
    scene.expect("beta", "owner", "standby", "owner")


def test_a_new_worker_reports_only_the_present_state(scene):
    (scene.place / "beta-owner").touch()
    for name in ("beta", "alpha", "beta", "alpha"):
        scene.cluster.must("w1", "move", "web", name, "--wait")
    scene.expect("beta", "owner")
    scene.cluster.members["beta"].daemon.kill_worker()
    scene.expect("beta", "owner", "standby")
    scene.cluster.end_daemon("beta", signal.SIGTERM)
    scene.expect("beta", "owner", "standby", "shutdown")


def test_the_owner_of_a_renamed_role_is_last_told_that_it_is_the_owner(scene):
    (scene.place / "alpha-standby").touch()
    scene.cluster.roles[0].name = "www"
    scene.cluster.write_configuration()
    for name in scene.cluster.members:
        scene.cluster.must(name, "reload")
    scene.cluster.wait_up("www", "alpha")
    assert scene.cluster.holds_for(
        1, lambda: "owner" not in scene.told("alpha")[len(scene.first["alpha"]) :]
    )
    (scene.place / "alpha-standby").unlink()
    # Once as the standby of each name.
    scene.expect("alpha", "standby", "standby", "owner")

# SPDX-License-Identifier: Apache-2.0
"""Hosts are installed, reinstalled and restored in any order, and one cluster is founded once.

The lab's verdict fails each of these tests if the address stands on two machines.
"""

import shutil
import signal

import pytest

from lab import Role
from lab.shares import Directory, add_witness

ADDRESS = "10.77.0.100"
VIP = f"{ADDRESS}/24"


def empty_state(cluster, name):
    """Leaves the host switched off."""
    cluster.power_off(name)
    shutil.rmtree(cluster.members[name].directory / "state")
    (cluster.members[name].directory / "state").mkdir()


def reinstall(cluster, *names):
    """These hosts get new keys, which only their own files have."""
    for name in names:
        empty_state(cluster, name)
        (cluster.members[name].directory / "node.key").unlink()
        cluster.keys[name] = [cluster.make_key(name)]
    cluster.write_configuration(*names)
    for name in names:
        cluster.power_on(name)


def reload(cluster, *names):
    cluster.write_configuration(*names)
    for name in names:
        cluster.must(name, "reload")


def force(cluster, name, *voters):
    words = [
        "force-quorum",
        "--voters",
        ",".join(voters or [name]),
        "--reason",
        "test",
        "--others-are-off",
    ]
    cluster.wait_for(lambda: cluster.command(name, *words, "--dry-run")[0] == 0, "it can be forced")
    cluster.must(name, *words)


def wait_status(cluster, name, text):
    def screen():
        return " ".join(cluster.command(name, "status")[1].split())

    cluster.wait_for(lambda: text in screen(), lambda: f"{name} says '{text}' in: {screen()}")


def cluster_id(cluster, name):
    return cluster.status(name).json["generation"]["cluster_id"]


def own_nothing(cluster, *names):
    """Watches for as long as these members would need to found a cluster and start the role."""
    cluster.wait_for(lambda: all(map(cluster.status, names)), "they run")
    return cluster.holds_for(
        cluster.promise + 10 * cluster.heartbeat + 1,
        lambda: not any(cluster.status(name).owner("web") in names for name in names),
    )


@pytest.mark.ci
def test_new_hosts_may_start_before_the_old_hosts_reload(make):
    old, new = ("alpha", "beta"), ("gamma", "delta", "w2")
    cluster = make(nodes=4, witnesses=2, timing="lan", roles=[Role("web", VIP)])
    cluster.unlisted.update(new)
    cluster.write_configuration()
    cluster.start(*old, "w1")
    owner = cluster.wait_up("web")
    cluster.unlisted.clear()
    cluster.voteless.add("w1")
    cluster.write_configuration(*new)

    cluster.start(*new)

    assert own_nothing(cluster, *new)
    wait_status(cluster, "gamma", "belongs to no cluster yet: waiting for alpha, beta, w1")
    reload(cluster, *old, "w1")
    cluster.wait_voters(*old, *new, timeout=60)
    assert cluster.owner("web") == owner
    assert len({cluster_id(cluster, name) for name in cluster.members}) == 1


def accept_lost_states(cluster, name):
    wait_status(cluster, name, "commands such as `stop` may be lost")
    cluster.force_all(name)
    cluster.settle()


def test_a_stop_that_only_reinstalled_voters_knew_is_not_undone_unasked(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.power_off("beta")
    cluster.must(cluster.wait_up("web", "alpha"), "stop", "web")
    for name in ("alpha", "w1"):
        empty_state(cluster, name)
    for name in cluster.members:
        cluster.power_on(name)

    assert own_nothing(cluster, "alpha", "beta")
    accept_lost_states(cluster, "alpha")
    cluster.wait_up("web")


def test_a_reinstalled_majority_joins_the_survivor_and_a_stop_holds(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.must("beta", "stop", "web")
    wait_status(cluster, "beta", "stopped")

    reinstall(cluster, "alpha", "w1")

    assert own_nothing(cluster, "alpha", "w1")
    reload(cluster, "beta")
    accept_lost_states(cluster, "beta")
    assert not cluster.watch.standing(ADDRESS)
    cluster.must("alpha", "start", "web")
    cluster.wait_up("web")


def test_status_says_that_a_reinstalled_node_needs_the_voter_that_an_edit_removed(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.power_off("w1")
    empty_state(cluster, "beta")
    cluster.unlisted.add("w1")
    cluster.write_configuration()
    cluster.must("alpha", "reload", "--force")
    cluster.power_on("beta")

    wait_status(cluster, "alpha", "missing from the configuration: add the missing voter again")
    cluster.unlisted.clear()
    cluster.write_configuration()
    cluster.power_on("w1")
    reload(cluster, *cluster.nodes)
    cluster.settle()
    cluster.wait_up("web")


def test_hosts_that_are_reinstalled_beside_a_forced_node_wait_for_it(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.isolate("alpha")
    cluster.end_daemon("beta")
    cluster.end_daemon("w1")
    force(cluster, "alpha")
    cluster.wait_up("web", "alpha")
    cluster.heal()

    reinstall(cluster, "beta", "w1")

    assert own_nothing(cluster, "beta", "w1")
    reload(cluster, "alpha")
    cluster.wait_voters("alpha", "beta", "w1")


def test_a_cluster_is_founded_without_a_member_only_by_a_command(make):
    cluster = make(roles=[Role("web", VIP)])
    cluster.start("alpha", "beta")
    assert own_nothing(cluster, "alpha", "beta")
    wait_status(cluster, "beta", "waiting for w1;")
    assert cluster.status("beta").json["quorum"]["voters_heard"] == 0

    force(cluster, "alpha", "alpha", "beta")

    cluster.wait_up("web")
    cluster.start("w1")
    cluster.wait_voters("alpha", "beta", "w1")


def test_a_member_that_starts_late_is_a_voter_from_the_beginning(make):
    cluster = make(roles=[Role("web", VIP)])
    cluster.start("alpha", "beta")
    assert own_nothing(cluster, "alpha", "beta")
    cluster.start("w1")
    cluster.settle()
    assert cluster.status("w1").json["generation"]["number"] == 0


@pytest.mark.ci
def test_two_clusters_of_one_name_never_merge(make):
    """The second cluster is the newer one, and is forced: both would make it win a merger."""
    cluster = make(roles=[Role("web", VIP, nodes=["alpha"])]).boot()
    empty_state(cluster, "beta")
    cluster.power_on("beta", start=False)
    cluster.isolate("beta")
    cluster.start("beta")
    force(cluster, "beta")

    cluster.heal()

    for name, other in ("alpha", "beta"), ("w1", "beta"), ("beta", "alpha"):
        wait_status(cluster, name, f"{other} belongs to another cluster")
        assert cluster.command(name, "status")[0] == 3
    assert cluster.status("alpha").json["generation"]["forced"] == 0
    cluster.end_daemon("beta", signal.SIGTERM)
    shutil.rmtree(cluster.members["beta"].directory / "state")
    cluster.start("beta")
    cluster.wait_voters("alpha", "beta", "w1")
    cluster.settle()
    assert cluster_id(cluster, "beta") == cluster_id(cluster, "alpha")


def test_all_members_are_restored_as_the_cookbook_says(make):
    cluster = make(roles=[Role("web", VIP), Role("batch", "10.77.0.101/24")]).boot()
    cluster.must("alpha", "stop", "batch")
    for member in cluster.members.values():
        shutil.copytree(member.directory / "state", member.directory / "backup")
    cluster.must("alpha", "move", "web", "beta", "--wait")
    epoch = cluster.status("beta").epoch("web")
    for name, member in cluster.members.items():
        empty_state(cluster, name)
        shutil.copytree(member.directory / "backup", member.directory / "state", dirs_exist_ok=True)
    for name in cluster.members:
        cluster.power_on(name)
    wait_status(cluster, "alpha", "voters have lost their state")
    cluster.wait_for(lambda: len(cluster.status("alpha").heard()) == 3, "alpha hears all")

    cluster.must("alpha", "force-quorum", "--voters", "alpha,beta,w1", "--reason", "restored")

    assert cluster.status(cluster.wait_up("web")).epoch("web") > epoch
    assert not cluster.watch.standing("10.77.0.101")


def test_join_makes_a_state_count_as_lost_where_nothing_shows_a_restore(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    for name in cluster.members:
        cluster.power_off(name)
    cluster.power_on("w1", start=False)

    cluster.start("w1", words=["--join"])
    cluster.power_on("beta")

    assert own_nothing(cluster, "beta", "w1")
    cluster.power_on("alpha")
    cluster.settle()
    cluster.wait_up("web")


def test_new_nodes_found_no_cluster_on_the_store_of_one_that_runs(make, tmp_path):
    cluster = make(nodes=4, witnesses=0, roles=[Role("web", VIP)])
    cluster.unlisted.update(["gamma", "delta"])
    cluster.write_configuration()
    add_witness(cluster, Directory(cluster, tmp_path / "share").section)
    cluster.start("alpha", "beta")
    cluster.wait_up("web")
    cluster.unlisted = {"alpha", "beta"}
    cluster.write_configuration("gamma", "delta")

    cluster.start("gamma", "delta")

    assert own_nothing(cluster, "gamma", "delta")
    wait_status(cluster, "gamma", "share: this witness holds the votes of a cluster")
    code, out, _ = cluster.command(
        "gamma", "force-quorum", "--voters", "gamma,delta", "--reason", "test"
    )
    assert code == 1 and "every other host that uses share" in out, out

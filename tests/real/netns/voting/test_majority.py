# SPDX-License-Identifier: Apache-2.0
"""One node and a witness are a majority. While the standby is dead, edits, commands and a reboot
work as usual, or the edit is refused before anything stops."""

import pytest

from lab import Role
from lab.manual import Manual
from lab.shares import VIP, Directory, Etcd, ObjectStore, Share, add_witness, servers
from lab.status import wait_in_sync

OTHER_VIP = "10.77.0.101/24"


def lose_standby(cluster):
    cluster.power_off("beta")
    cluster.wait_for(
        lambda: cluster.status("alpha").json["quorum"]["voters_heard"] == 2, "alpha misses beta"
    )


@pytest.mark.parametrize(
    "store",
    [
        None,
        pytest.param(Directory, marks=pytest.mark.ci),
        ObjectStore,
        pytest.param(
            Etcd, marks=pytest.mark.skipif(not servers.has_etcd(), reason="etcd is not installed")
        ),
    ],
)
def test_roles_that_are_added_or_renamed_run_on_the_last_node(make, tmp_path, store):
    """Without a store the witness is a host, which keeps the old configuration."""
    if store is None:
        cluster = make(timing="lan", roles=[Role("web", VIP)])
        cluster.boot()
    else:
        cluster = Share(make, tmp_path / "share", store).cluster
    lose_standby(cluster)
    cluster.roles[:] = [Role("shop", VIP), Role("mail", OTHER_VIP)]
    cluster.write_configuration("alpha")
    cluster.must("alpha", "reload")
    for role in ("shop", "mail"):
        cluster.wait_up(role, "alpha", seen_by="alpha")

    cluster.must("alpha", "stop", "mail")
    cluster.power_off("alpha")
    cluster.power_on("alpha")
    cluster.wait_up("shop", "alpha", seen_by="alpha")
    assert cluster.owner("mail", "alpha") is None
    cluster.must("alpha", "start", "mail")
    cluster.wait_up("mail", "alpha", seen_by="alpha")


def test_a_rename_is_refused_while_the_witness_cannot_vote_for_a_new_name(make, tmp_path):
    """The record is full of the names of earlier roles."""
    earlier = [Role(f"old{i}", f"10.77.0.{110 + i}/24") for i in range(63)]
    cluster = make(witnesses=0, timing="lan", roles=[Role("web", VIP), *earlier])
    add_witness(cluster, Directory(cluster, tmp_path / "share").section)
    del cluster.roles[1:]
    cluster.write_configuration()
    cluster.boot()
    lose_standby(cluster)
    cluster.roles[:] = [Role("shop", VIP)]
    cluster.write_configuration("alpha")
    code, _, said = cluster.command("alpha", "reload")
    assert code == 1 and "the new role shop would get no owner" in said, said
    assert cluster.owner("web", "alpha") == "alpha"

    cluster.must("alpha", "reload", "--force")
    for reason in (
        "share has no vote for role shop",
        "alpha does not acquire role shop: the other voters",
    ):
        cluster.wait_for(lambda: reason in cluster.command("alpha", "status")[1], reason)


def test_a_replicated_role_keeps_its_name_and_survives_a_reboot_of_the_last_node(make, tmp_path):
    driver = tmp_path / "driver"
    driver.write_text(Manual("failoverd-driver.7").block("#!/bin/sh"))
    driver.chmod(0o755)
    role = Role(
        "db", resources={"data": {"type": "replicated", "driver": driver, "param.root": tmp_path}}
    )
    cluster = make(timing="lan", witnesses=0, roles=[role])
    add_witness(cluster, Directory(cluster, tmp_path / "share").section)
    cluster.start_all()
    cluster.settle()
    cluster.wait_for(
        lambda: all(
            cluster.status("alpha").copy("db", node)["driver_state"] for node in cluster.nodes
        ),
        "both drivers have answered",
    )
    cluster.must("alpha", "seed", "db", "alpha")
    assert wait_in_sync(cluster, "db", cluster.nodes, 30) == "alpha"
    lose_standby(cluster)
    cluster.power_off("alpha")
    cluster.power_on("alpha")
    cluster.wait_up("db", "alpha", seen_by="alpha", timeout=30)

    role.name = "books"
    cluster.write_configuration("alpha")
    code, _, said = cluster.command("alpha", "reload")
    assert code == 1 and "will not know which copies" in said, said
    assert cluster.owner("db", "alpha") == "alpha"

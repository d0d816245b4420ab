# SPDX-License-Identifier: Apache-2.0
"""A replicated resource behind an address, on a network that fails. Its driver is the example of
failoverd-driver(7); tests/daemon/resource/test_replicated.py has the faults of drivers."""

import pytest

from lab import Role
from lab.manual import Manual
from lab.shares import Directory, add_witness
from lab.status import wait_in_sync


@pytest.mark.keys(resource="driver copies min_copies max_lag")
def test_an_isolated_primary_is_demoted_and_its_successor_waits_for_min_copies(make, tmp_path):
    driver = tmp_path / "driver"
    driver.write_text(Manual("failoverd-driver.7").block("#!/bin/sh"))
    driver.chmod(0o755)
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "db",
                "10.77.0.100/24",
                resources={
                    "data": {
                        "type": "replicated",
                        "driver": driver,
                        "param.root": tmp_path,
                        "copies": 2,
                        "min_copies": 2,
                        "max_lag": "1m",
                    }
                },
            )
        ],
    )

    def mode(node):
        return (tmp_path / f"{node}.mode").read_text().split()

    cluster.start_all()
    cluster.settle()
    cluster.wait_for(lambda: cluster.status("w1").copy("db", "alpha")["driver_state"], "a status")
    cluster.must("beta", "seed", "db", "alpha")
    assert wait_in_sync(cluster, "db", cluster.nodes, 30) == "alpha"
    server = (tmp_path / "alpha.pid").read_text()

    cluster.isolate("alpha")
    cluster.wait_up("db", "beta", seen_by="beta")
    assert mode("alpha") == ["state=replica"]
    assert mode("beta") == ["state=primary", "waits-for=alpha"]

    cluster.heal()
    assert wait_in_sync(cluster, "db", cluster.nodes, 30) == "beta"
    assert (tmp_path / "alpha.pid").read_text() == server


def test_no_loss_is_offered_while_a_store_shows_that_the_primary_runs(make, tmp_path):
    driver = tmp_path / "driver"
    driver.write_text(Manual("failoverd-driver.7").block("#!/bin/sh"))
    driver.chmod(0o755)
    cluster = make(
        timing="lan",
        witnesses=0,
        roles=[
            Role(
                "db",
                resources={
                    "data": {"type": "replicated", "driver": driver, "param.root": tmp_path}
                },
            )
        ],
    )
    add_witness(cluster, Directory(None, tmp_path / "share").section)
    cluster.start_all()
    cluster.settle()
    cluster.wait_for(lambda: cluster.status("beta").copy("db", "alpha")["driver_state"], "a status")
    cluster.must("beta", "seed", "db", "alpha")
    assert wait_in_sync(cluster, "db", cluster.nodes, 30) == "alpha"

    cluster.isolate("beta")
    said = cluster.wait_for(
        lambda: (
            "beta stale" in (out := cluster.command("beta", "status")[1])
            and "as share shows" in out
            and out
        ),
        "beta knows both",
    )
    assert "--accept-data-loss" not in said
    assert (
        "are lost"
        not in cluster.command("beta", "move", "db", "beta", "--accept-data-loss", "--dry-run")[1]
    )
    cluster.power_off("alpha")
    cluster.wait_for(lambda: "--accept-data-loss" in cluster.command("beta", "status")[1], "a hint")

# SPDX-License-Identifier: Apache-2.0
"""Planned work on the network: SUSPENDED FAILOVER in failoverd-safety(7)."""

import pytest

from lab import Role, boottime


@pytest.fixture
def cluster(make):
    return make(settings={"lease": "2s"}, roles=[Role("web", "10.77.0.100/24")]).boot()


def test_a_raised_lease_carries_a_role_through_an_outage(cluster):
    def role():
        return cluster.status("alpha").json["roles"][0]

    def set_lease(lease):
        for name, member in cluster.members.items():
            (member.directory / "failoverd.ini").write_text(
                cluster.configuration.replace("lease = 2s", f"lease = {lease}")
            )
            cluster.must(name, "reload")

    epoch = role()["epoch"]
    set_lease("5m")
    cluster.wait_for(lambda: role()["lease_left_ms"] > 240_000, "the long lease is granted")
    for name in cluster.members:
        cluster.isolate(name)
    cluster.pass_time(2 * cluster.promise)
    cluster.heal()
    set_lease("2s")
    cluster.settle()
    assert (role()["owner"], role()["phase"], role()["epoch"]) == ("alpha", "up", epoch)


def test_the_last_maintenance_counts_across_a_partition(cluster):
    def given_on():
        return {
            (cluster.status(name).json["maintenance"] or {}).get("by") for name in cluster.members
        }

    since = boottime()
    cluster.isolate("beta")
    for name, peer in ("alpha", "beta"), ("beta", "alpha"), ("beta", "w1"):
        cluster.wait_log(name, f"{peer} is unreachable", since)
    cluster.must("beta", "maintenance", "--cluster")
    cluster.must("beta", "maintenance", "--cluster", "--end")
    cluster.must("alpha", "maintenance", "--cluster")
    cluster.heal()
    cluster.wait_for(lambda: len(given_on()) == 1, "all know the same command")
    assert given_on() == {"alpha"}
    assert "requested on alpha" in cluster.must("alpha", "history", "--all")

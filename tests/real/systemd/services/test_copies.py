# SPDX-License-Identifier: Apache-2.0
"""Bad luck and bad administration against PostgreSQL under the shipped unit, while a Ledger writes:
each gets a clear message, and costs no acknowledged commit."""

import shutil
import subprocess

import pytest

from lab import boottime, paths
from real.systemd.nodes import PATIENCE
from real.systemd.nodes.database import ADDRESS, HOME, ROLE

#: Twice the time within which the voters learn how far the copies have come.
FLOOR_S = 12
NEWER = paths.conda("postgresql-18").parent


def expect_whole(cluster):
    """Without a command all copies come into sync, and have every commit."""
    cluster.ledger.wait_commit()
    cluster.ledger.wait_commit(server=cluster.wait_in_sync())
    assert cluster.ledger.violations(ADDRESS) == []


def expect_no_commit(cluster):
    since = boottime() + cluster.promise
    assert cluster.holds_for(5 * cluster.promise, lambda: not cluster.ledger.commits(since))


def wait_told(cluster, name, words):
    """Until `failoverd status` has them."""

    def told():
        return " ".join(cluster.command(name, "status")[1].split())

    cluster.wait_for(
        lambda: cluster.pass_time(0.2) or words in told(),
        lambda: f"'{words}' in: {told()}",
        PATIENCE,
    )
    print(cluster.command(name, "status")[1])


def wait_reason(cluster, name, reason):
    cluster.wait_for(
        lambda: cluster.status(name).copy(ROLE, name)["reason"] == reason,
        lambda: f"{reason}: {cluster.status(name).copy(ROLE, name)}",
        PATIENCE,
    )


def data_of(cluster, name):
    """As seen from outside."""
    return cluster.members[name].directory / "disk" / cluster.layers.version / "main"


def kept(cluster, name):
    return sorted(data_of(cluster, name).parent.glob("main.kept-*"))


def rows_kept(cluster, name, statement):
    """What a server finds in the newest data that was put aside. The first is from the seed."""
    assert len(kept(cluster, name)) == 1 + (name != "alpha")
    data = f"{cluster.data}/../{kept(cluster, name)[-1].name}"
    return cluster.shell(
        name,
        f"""
        rm -f {data}/standby.signal; touch {data}/postgresql.conf
        cd /usr/lib/postgresql/{cluster.layers.version}/bin
        echo "{statement}" | runuser -u postgres -- ./postgres --single -D {data} postgres""",
    )


def back_up(cluster, name):
    cluster.shell(name, f"runuser -u postgres -- pg_basebackup -c fast -D /{HOME}/backup")
    cluster.ledger.wait_commit(boottime() + FLOOR_S)


def restore(cluster, name):
    shutil.rmtree(data_of(cluster, name))
    (cluster.members[name].directory / "disk/backup").rename(data_of(cluster, name))
    (data_of(cluster, name) / "failoverd.seal").unlink()  # which leaves only the position


def empty(cluster, name):
    subprocess.run(["find", data_of(cluster, name), "-mindepth", "1", "-delete"], check=True)


@pytest.mark.parametrize("full, other", [("alpha", "beta"), ("beta", "alpha")])
def test_writes_go_on_beside_a_full_disk_and_its_copy_returns(database, full, other):
    """Fault 75: of the primary, and of the replica."""
    cluster = database()
    disk = cluster.members[full].directory / "disk"
    cluster.inside(
        full,
        [
            "sh",
            "-ec",
            f"cd {disk}; mount -t tmpfs -o size=300m disk {disk}; "
            f"cp -a --no-preserve=context . {disk}",
        ],
    )
    cluster.boot().seed()
    cluster.shell(full, f"! cat /dev/zero >/{HOME}/filler 2>/dev/null")
    # More WAL than the segments that exist can take.
    cluster.ledger.client.start(
        "load",
        [
            "psql",
            "-h",
            ADDRESS,
            "-U",
            "postgres",
            *["-c", "SELECT pg_logical_emit_message(true, 'a', 'b'), pg_switch_wal()"] * 4,
        ],
    )
    cluster.wait_for(
        lambda: not cluster.status(other).is_in_sync(ROLE, full), "it is left out", PATIENCE
    )
    cluster.ledger.wait_commit(server=other)
    wait_told(cluster, other, "is full: free some space")
    cluster.shell(full, f"rm /{HOME}/filler")
    expect_whole(cluster)


@pytest.mark.parametrize("damaged, other", [("alpha", "beta"), ("beta", "alpha")])
@pytest.mark.parametrize("damage, reason", [(restore, "rolled-back"), (empty, "empty")])
def test_a_copy_that_returns_with_less_is_not_promoted(database, damaged, other, damage, reason):
    """Fault 76: while it is in the set, and the other node is off."""
    cluster = database().boot().seed()
    if damage is restore:
        back_up(cluster, damaged)
    for name in ("w1", *cluster.nodes):  # the witness first, so that the set stays as it is
        cluster.power_off(name)
    damage(cluster, damaged)
    cluster.power_on("w1")
    cluster.power_on(damaged)
    wait_reason(cluster, damaged, reason)
    expect_no_commit(cluster)
    cluster.power_on(other)
    expect_whole(cluster)


def test_the_only_current_copy_restored_from_a_backup_waits_for_the_operator(database):
    """Fault 76: no copy has all commits."""
    cluster = database().boot().seed()
    cluster.power_off("beta")
    back_up(cluster, "alpha")
    cluster.power_off("alpha")
    restore(cluster, "alpha")
    for name in cluster.nodes:
        cluster.power_on(name)
    wait_reason(cluster, "alpha", "rolled-back")
    expect_no_commit(cluster)
    wait_told(cluster, "beta", "--accept-data-loss")
    cluster.must("beta", "move", ROLE, "alpha", "--accept-data-loss", "--wait")
    assert cluster.wait_in_sync() == "alpha"
    assert cluster.ledger.lost(ADDRESS)


def test_a_stale_copy_waits_and_the_one_that_is_overruled_is_kept(database):
    """Fault 74: the operator gives up on it."""
    cluster = database().boot().seed()
    cluster.power_off("beta")
    alone = cluster.ledger.wait_commit(server="alpha")
    cluster.power_off("alpha")
    cluster.power_on("beta")
    wait_told(cluster, "beta", "waits for alpha")
    expect_no_commit(cluster)
    assert cluster.command("beta", "move", ROLE, "beta")[0] != 0
    print(cluster.must("beta", "move", ROLE, "beta", "--accept-data-loss", "--wait"))
    cluster.ledger.wait_commit(server="beta")
    assert alone in cluster.ledger.lost(ADDRESS)
    cluster.power_on("alpha")
    assert cluster.wait_in_sync() == "beta"
    assert 'count = "1"' in rows_kept(
        cluster,
        "alpha",
        f"SELECT count(*) FROM entries WHERE (writer, number) = ({alone.writer}, {alone.number})",
    )


def test_a_replica_that_is_promoted_by_hand_is_replaced_and_its_writes_are_kept(database):
    """Fault 77: the daemon is held still, so that the write comes first."""
    cluster = database().boot().seed()
    cluster.shell(
        "beta",
        """
        kill -STOP $(pgrep -x failoverd)
        PGAPPNAME='failoverd driver' runuser -u postgres -- \
            psql -c 'SET synchronous_commit = local' -c 'SELECT pg_promote()' \
            -c "CREATE TABLE notes AS SELECT 'by hand'"
        kill -CONT $(pgrep -x failoverd)""",
    )
    cluster.wait_for(lambda: len(kept(cluster, "beta")) == 2, "its data is put aside", PATIENCE)
    expect_whole(cluster)
    assert {commit.server for commit in cluster.ledger.commits()} == {"alpha"}
    assert "by hand" in rows_kept(cluster, "beta", "TABLE notes")


@pytest.mark.skipif(not NEWER.exists(), reason="PostgreSQL 18 is not installed: see scripts/test")
def test_a_node_with_another_major_version_is_named_and_left_alone(database):
    """Fault 77: its own database continues to run."""
    cluster = database()
    cluster.binds.append(NEWER.resolve())
    cluster.boot().shell(
        "beta",
        f"""
        pg_dropcluster --stop {cluster.layers.version} main
        ln -s {NEWER.resolve()} /usr/lib/postgresql/18
        pg_createcluster 18 main --start""",
    )
    cluster.must("alpha", "seed", ROLE, "alpha")
    cluster.wait_up(ROLE, "alpha", PATIENCE)
    cluster.ledger.start(ADDRESS, [])
    wait_told(cluster, "alpha", "install the same major version")
    assert cluster.command("alpha", "move", ROLE, "beta")[0] != 0
    assert cluster.shell(
        "beta", "runuser -u postgres -- psql -Atc 'SHOW server_version'"
    ).startswith("18")
    cluster.ledger.wait_commit(server="alpha")


@pytest.mark.parametrize("lost, other", [("alpha", "beta"), ("beta", "alpha")])
def test_writes_wait_below_min_copies(database, lost, other):
    cluster = database(min_copies=2).boot().seed()
    cluster.power_off(lost)
    cluster.wait_for(
        lambda: (
            cluster.status(other).role(ROLE)["replication"]["writes_wait"]
            and cluster.owner(ROLE, other) == other
        ),
        "writes wait",
        PATIENCE,
    )
    expect_no_commit(cluster)
    cluster.power_on(lost)
    expect_whole(cluster)


def test_of_three_nodes_the_third_takes_the_place_of_a_copy_that_is_lost(database):
    cluster = database(nodes=3, witness=None).boot()
    cluster.must("alpha", "seed", ROLE, "alpha")

    def in_sync(*names):
        status = cluster.status("alpha")
        return [name for name in names if status.is_in_sync(ROLE, name)]

    (second,) = cluster.wait_for(lambda: in_sync("beta", "gamma"), "a second copy", PATIENCE)
    (third,) = {"beta", "gamma"} - {second}
    cluster.ledger.start(ADDRESS, map(cluster.address, cluster.nodes))
    cluster.power_off(second)
    cluster.wait_for(lambda: in_sync(third), f"{third} is in sync", PATIENCE)
    cluster.power_on(second)
    cluster.wait_for(lambda: cluster.status(second).may_vote, f"{second} votes")
    cluster.power_off("alpha")
    cluster.ledger.wait_commit(server=third)
    cluster.power_on("alpha")
    cluster.wait_for(
        lambda: cluster.status(third).copy(ROLE, "alpha")["state"] in ("following", "in-sync"),
        "alpha follows",
        PATIENCE,
    )
    cluster.wait_for(lambda: cluster.status("alpha").may_vote, "alpha votes")
    cluster.must(third, "move", ROLE, "alpha", "--wait")
    cluster.ledger.wait_commit(server="alpha")
    assert cluster.ledger.violations(ADDRESS) == []


def test_the_server_runs_outside_the_sandbox_and_dies_with_what_its_driver_has_left(database):
    cluster = database().boot().seed()
    cluster.shell("alpha", "install -d -o postgres /var/lib/backups")
    cluster.ledger.sql(ADDRESS, "COPY (SELECT 1) TO PROGRAM 'cat >/var/lib/backups/file'")
    assert cluster.ledger.sql(ADDRESS, "SHOW jit") == ["on"]
    pid = cluster.shell("alpha", f"head -n 1 {cluster.data}/postmaster.pid").strip()
    unit = cluster.shell("alpha", f"grep -o -m1 'failoverd-postgresql@.*' /proc/{pid}/cgroup")
    assert "=-900" in cluster.shell("alpha", f"systemctl show -p OOMScoreAdjust {unit}")
    cluster.shell(
        "alpha",
        """for pid in $(find /sys/fs/cgroup -path '*/failoverd.service/*' -name cgroup.procs |
                        xargs cat); do
            if grep -qsx cat /proc/$pid/comm; then kill -KILL $pid; fi
        done""",
    )
    cluster.ledger.wait_commit(server="beta")
    expect_whole(cluster)

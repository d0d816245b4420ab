# SPDX-License-Identifier: Apache-2.0
"""Each driver on a hung, full or read-only disk, with real servers and a client as the judge. DRBD
needs two kernels, and is in tests/real/vm."""

import signal

import pytest

from lab import boottime
from lab.disks import Disk, why_impossible
from lab.host import LabError
from lab.postgresql import PATIENCE
from real.netns.data.served import Directory, Maria, Postgres, Redis

every_driver = pytest.mark.parametrize("kind", [Postgres, Maria, Redis, Directory])
#: What begins each fault, and the words with which the status names it.
FAULTS = {
    "hung": (Disk.hang, "is hung"),
    "full": (Disk.fill, "is full"),
    "read-only": (Disk.make_read_only, "is read-only"),
}
#: Longer than the three statuses that make a silent primary count as failed.
SHARED_HANG = 40
#: The seconds after which MariaDB tries again to write its binary log to a full disk.
BINLOG_RETRY = 60


def start(make, kind):
    if reason := why_impossible():
        pytest.skip(reason)
    served = kind(make)
    disks = served.give_disks()
    return served.seed(), disks


def wait_rejoined(served, name):
    served.cluster.wait_for(
        lambda: served.cluster.status("w1").is_in_sync(served.role, name),
        lambda: f"{name} is in sync, but: {served.complaints()}",
        PATIENCE,
    )


@pytest.mark.parametrize("fault", FAULTS)
@every_driver
def test_the_role_leaves_a_sick_disk_and_stays_away_from_one(make, kind, fault):
    served, disks = start(make, kind)
    cluster, (begin, words) = served.cluster, FAULTS[fault]
    with served.writer() as writer:
        served.outage(writer)
        replica_since = len(cluster.log("beta"))
        with begin(disks["beta"]):
            served.wait_named(words)
            served.outage(writer)
        assert served.wait_in_sync() == "alpha"
        # Redis exits when it cannot append, and its log does not say where its stream has ended.
        # See tests/real/assumptions/redis-replica-exits-on-a-full-disk-and-forgets-its-stream.sh.
        needs_copy = kind is Redis and fault != "hung"
        assert needs_copy or "rebuilding" not in cluster.log("beta")[replica_since:]

        served.outage(writer)
        began_at = boottime()
        with begin(disks["alpha"]):
            cluster.wait_up(served.role, "beta", seen_by="w1", timeout=PATIENCE)
            moved_at = boottime()
            served.wait_named(words)
            print(f"moved after {moved_at - began_at:.1f} s, outage {served.outage(writer):.1f} s")
        wait_rejoined(served, "alpha")
        served.outage(writer)
    assert not served.lost(writer, (began_at, moved_at))


@every_driver
def test_a_disk_that_fills_up_is_named_while_the_role_still_serves(make, kind):
    served, disks = start(make, kind)
    with served.writer() as writer:
        for name, disk in disks.items():
            with disk.fill(left_mib=80):
                served.wait_named("is nearly full")
                assert name in served.complaints()
                served.outage(writer)
            served.cluster.wait_for(lambda: "full" not in served.complaints(), "room", PATIENCE)
    assert served.wait_in_sync() == "alpha"


@every_driver
def test_a_hang_of_both_disks_moves_and_restarts_nothing(make, kind):
    served, disks = start(make, kind)
    cluster = served.cluster
    epoch = cluster.status("w1").epoch(served.role)
    with served.writer() as writer:
        served.outage(writer)
        with disks["beta"].hang(), disks["alpha"].hang():
            served.wait_named(FAULTS["hung"][1])
            assert cluster.holds_for(
                SHARED_HANG, lambda: cluster.status("w1").is_active(served.role)
            )
        served.outage(writer)
    assert (served.wait_in_sync(), cluster.status("w1").epoch(served.role)) == ("alpha", epoch)
    assert not set(writer.acknowledged) - served.items()


@pytest.mark.parametrize("kind", [Postgres, Maria])
def test_a_replica_that_was_away_takes_over_from_a_full_disk(make, kind):
    served, disks = start(make, kind)
    cluster = served.cluster
    with served.writer() as writer:
        cluster.sql("CREATE TABLE wide (id int PRIMARY KEY, x text)")
        served.outage(writer)
        cluster.end_daemon("beta", signal.SIGTERM)
        served.outage(writer)
        with disks["alpha"].fill():
            served.wait_named("is full")
            # With MariaDB, this commit stays halfway into the binary log.
            served.attempt(f"INSERT INTO wide VALUES (1, '{'x' * 6000}')")
            cluster.start("beta")
            cluster.wait_up(served.role, "beta", seen_by="w1", timeout=PATIENCE + BINLOG_RETRY)
            served.outage(writer)
        wait_rejoined(served, "alpha")
    assert not set(writer.acknowledged) - served.items()


def test_a_primary_rejoins_after_a_full_disk_has_cut_off_its_last_wal_record(make):
    long_record = "SELECT pg_logical_emit_message(true, 'a', repeat('b', 30 << 20))"
    served, disks = start(make, Postgres)
    cluster = served.cluster
    with served.writer() as writer:
        served.outage(writer)
        since = len(cluster.log("alpha"))
        # The daemon does not call this disk full, so the role stays until the record is written.
        with disks["alpha"].fill(left_mib=18):
            with pytest.raises(LabError, match="No space left on device"):
                cluster.sql(long_record)
            cluster.wait_up(served.role, "beta", seen_by="w1", timeout=PATIENCE)
            cluster.sql(long_record)  # so beta has the segment in which alpha expects the rest
            served.outage(writer)
        wait_rejoined(served, "alpha")
        served.outage(writer)
    assert "rebuilding" not in cluster.log("alpha")[since:]
    cluster.wait_for(
        lambda: cluster.sql("SELECT count(*) FROM served", "alpha") == [str(len(served.items()))],
        "alpha has replayed all writes",
        PATIENCE,
    )
    assert not set(writer.acknowledged) - served.items()

# SPDX-License-Identifier: Apache-2.0
"""Random faults against replicated data in virtual machines, which lose in a power cut what they
have not synced: see lab/campaign.py. A fault takes a minute or two.

FAILOVERD_CAMPAIGN_FAULTS is their number, and FAILOVERD_CAMPAIGN_SEED repeats a plan.
"""

import shutil

import pytest

from real.vm.guest_cluster import GuestCluster, make_image, make_mariadb_image
from real.vm.guests import DISK, PATIENCE
from lab import Lab, paths
from lab.campaign import FREEZES, MOVES, PARTITIONS, POWER, SEQUENCES, Campaign, wishes
from lab.manual import Manual
from lab.mariadb import LAGS, MariaCampaign, MariaLedger
from lab.status import wait_in_sync

MANUAL = Manual("failoverd-replication.7")
KINDS = POWER + PARTITIONS + FREEZES + MOVES + SEQUENCES
ADDRESS = "10.77.0.100"
VIP = f"[resource ip]\ntype = vip\naddress = {ADDRESS}/24\ninterface = eth0\n"
SLOW = "start_timeout = 3m\nstop_timeout = 3m\nstatus_timeout = 1m\n"
SLOW_COPY = SLOW + "status_interval = 10s\nmax_lag = 30s\n"
#: A server that knows nothing of replication. The file of its process id is that of another host.
SERVER = """#!/bin/sh
rm -f /srv/files/postmaster.pid
exec /usr/lib/postgresql/*/bin/postgres -c data_directory=/srv/files -c max_wal_size=32MB \\
    -c min_wal_size=32MB -D /etc/postgresql/*/main
"""
#: The data that is there before the seed. The disk has room for DRBD's metadata.
FILL = f"""mkfs.ext4 -q -b 4096 -d /var/lib/postgresql/*/main {DISK} 76M
mount {DISK} /mnt; chown postgres /mnt; chmod 700 /mnt; rmdir /mnt/lost+found; umount /mnt"""
#: The ledger tells primaries apart by their timelines. A server on DRBD has only one, but it is
#: started anew wherever the role goes.
TIMELINE = """CREATE FUNCTION public.pg_walfile_name(pg_lsn) RETURNS text LANGUAGE sql
    RETURN to_hex(extract(epoch FROM pg_postmaster_start_time())::bigint);
ALTER DATABASE postgres SET search_path = public, pg_catalog"""


@pytest.fixture(scope="module")
def image(guests_are_possible, tmp_path_factory):
    place = tmp_path_factory.mktemp("image")
    yield make_image(place)
    shutil.rmtree(place)


@pytest.fixture
def mariadb_image(guests_are_possible, tmp_path):
    yield make_mariadb_image(tmp_path)
    shutil.rmtree(tmp_path)


@pytest.fixture
def lab(request):
    """What the machines have said is kept in the build directory."""
    with Lab() as lab:
        yield lab
        (paths.BUILD / f"{request.node.name}.log").write_text(
            "".join(cluster.report() for cluster in lab.clusters)
        )


def seed(cluster, role):
    cluster.must("alpha", "seed", role, "alpha", timeout=PATIENCE - 10)
    wait_in_sync(cluster, role, cluster.nodes, PATIENCE)
    is_ready = ["pg_isready", "-t", "30", "-h", ADDRESS, "-U", "postgres"]
    cluster.wait_for(lambda: cluster.client.run(is_ready)[0] == 0, "the server answers", PATIENCE)


class AttendedCampaign(Campaign):
    """After a double fault DRBD may leave a disk to the operator, who gives it up here."""

    def settle(self):
        def attend(name):
            status = self.cluster.status(name)
            if status and status.copy(self.role, name)["kept_aside"]:
                self.cluster.guests[name].run(f"wipefs --all {DISK}")
            return (
                status
                and status.is_in_sync(self.role, name)
                and status.copy(self.role, name)["reason"] is None
            )

        self.ledger.wait_commit()
        self.cluster.wait_for(
            lambda: all([attend(name) for name in self.cluster.nodes]),
            "both copies are in sync",
            self.ledger.patience,
        )
        super().settle()


def run(cluster, role, faults, campaign=Campaign, kinds=KINDS):
    cluster.ledger.start(ADDRESS, map(cluster.address, cluster.nodes), period=1, impatient=20)
    campaign(cluster, cluster.ledger, role, ADDRESS, rejoin=40).run(*wishes(faults), kinds)


def drbd_cluster(lab, image):
    """The manual's role `files`, with a PostgreSQL on its file system."""
    text = (
        MANUAL.block("driver     = drbd")
        .replace("/dev/vg/files\n", f"{DISK}\n{SLOW_COPY}")
        .replace("files-disk, files-mount", "files-disk, files-mount, server, ip")
        + f"{SLOW}status_interval = 1m\n{VIP}[resource server]\ntype = process\n"
        "command = /bin/sh /etc/server\nuser = postgres\n"
        "stop_signal = INT\nstop_timeout = 3m\n"
    )
    cluster = GuestCluster(lab, image, text, disk_mib=80)
    cluster.boot(f"cat >/etc/server <<'END'\n{SERVER}END\n{MANUAL.block('ocf.conf')}")
    cluster.guests["alpha"].must(FILL)
    seed(cluster, "files")
    cluster.ledger.sql(ADDRESS, TIMELINE)
    return cluster


@pytest.mark.recipes("failoverd-replication.7: DRBD")
def test_drbd_loses_no_acknowledged_write(lab, image):
    run(drbd_cluster(lab, image), "files", 30, AttendedCampaign)


def test_drbd_on_sick_disks_moves_its_role_or_names_the_cause(lab, image):
    """Only the backing device belongs to one node. The file system is the same on both."""
    cluster = drbd_cluster(lab, image)
    ledger = cluster.ledger
    ledger.start(ADDRESS, (), period=1, impatient=20)

    def wait_named(words, or_owner=None):
        def is_named():
            status = cluster.status("w1")
            has_moved = status.is_active("files") and status.owner("files") == or_owner
            return has_moved or words in str(status.json["problems"] + status.json["risks"])

        cluster.wait_for(is_named, f"the status says `{words}`", PATIENCE)

    def recover():
        """Returns the owner and the other node."""
        owner = wait_in_sync(cluster, "files", cluster.nodes, PATIENCE)
        ledger.wait_commit()
        assert not ledger.violations(ADDRESS)
        return owner, next(name for name in cluster.nodes if name != owner)

    def limit(name, bytes_per_second):
        command = f"block_set_io_throttle virtio1 {bytes_per_second} 0 0 0 0 0"
        cluster.guests[name].tell_monitor(command)

    owner, other = recover()
    limit(other, 1)
    wait_named("is hung")
    ledger.wait_commit()
    limit(other, 0)
    assert recover() == (owner, other)

    limit(owner, 1)
    wait_named("is hung", or_owner=other)
    limit(owner, 0)
    owner, other = recover()

    free = "$(df --output=avail -k /srv/files | tail -1)"
    cluster.guests[owner].must(f"fallocate -l $(({free} - 6000))K /srv/files/filler")
    wait_named("is nearly full")
    cluster.guests[owner].must(f"fallocate -l $(({free} - 2000))K /srv/files/more")
    wait_named("is full")
    cluster.guests[owner].must("rm /srv/files/filler /srv/files/more")
    assert recover() == (owner, other)

    cluster.guests[owner].must(
        "mount -o remount,errors=remount-ro /srv/files\n"
        "echo a test >/sys/fs/ext4/drbd0/trigger_fs_error"
    )
    cluster.wait_up("files", other, seen_by="w1", timeout=PATIENCE)
    recover()


def test_postgresql_loses_no_acknowledged_commit(lab, image):
    cluster = GuestCluster(
        lab,
        image,
        (
            "[role db]\nnodes = alpha, beta\nresources = pg, ip\n"
            f"[resource pg]\ntype = replicated\ndriver = postgresql\n{SLOW_COPY}{VIP}"
        ),
    )
    cluster.boot()
    seed(cluster, "db")
    run(cluster, "db", len(KINDS))


def test_mariadb_loses_no_acknowledged_commit(lab, mariadb_image):
    """Each fault has a power cut of a node, which is all that containers cannot show."""
    text = (
        "[role db]\nnodes = alpha, beta\nresources = maria, ip\n"
        f"[resource maria]\ntype = replicated\ndriver = mariadb\n{SLOW_COPY}{VIP}"
    )
    kinds = ("power_primary", "power_replica", "power_both", "power_during_move", *SEQUENCES, *LAGS)
    cluster = GuestCluster(lab, mariadb_image, text, ledger=MariaLedger)
    cluster.boot()
    cluster.must("alpha", "seed", "db", "alpha", timeout=PATIENCE - 10)
    wait_in_sync(cluster, "db", cluster.nodes, PATIENCE)
    run(cluster, "db", len(kinds), MariaCampaign, kinds)

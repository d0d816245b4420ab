# SPDX-License-Identifier: Apache-2.0
"""A unit whose state directory is a disk of its own, as the sandboxed daemon sees it."""

import contextlib

import pytest

from lab import Role
from lab.disks import Disk, why_impossible
from real.systemd.conftest import open_lab
from real.systemd.nodes import PATIENCE, make_base
from real.systemd.nodes.units import FurnishedCluster

pytestmark = pytest.mark.skipif(bool(why_impossible()), reason=str(why_impossible()))

BOUND = 15
UNIT = "app.service"
#: It overwrites its data in place, as a database does, so the journal is idle.
SERVE = """#!/bin/sh
cd "$STATE_DIRECTORY"
while sleep 0.2; do dd if=/dev/zero of=data bs=4k count=1 conv=notrunc,fdatasync status=none; done
"""
#: The directory is closed to the daemon.
TEXT = """[Service]
User=sam
StateDirectory=app
StateDirectoryMode=0700
ExecStart=/usr/local/bin/serve
ExecStopPost=-/bin/touch /var/lib/app/stopped
Restart=always
TimeoutStopSec={timeout}
"""
#: A classic daemon, whose stop command waits for the disk too. It names its directory as Debian's
#: unit of PostgreSQL does.
CLASSIC = """[Unit]
RequiresMountsFor=/var/lib/app
[Service]
Type=forking
KillMode=mixed
Environment=STATE_DIRECTORY=/var/lib/app
ExecStart=/bin/sh -c 'serve &'
ExecStop=/bin/touch /var/lib/app/stopped
"""
#: The drivers' default data directories, each with the directory that a disk is mounted on.
DATA = {
    "postgresql": ("/var/lib/postgresql", "/var/lib/postgresql/15/main"),
    "mariadb": ("/var/lib/mysql", "/var/lib/mysql"),
}
FAULTS = {
    "hang": "is hung",
    "stop_device": "is hung",
    "fill": "is full",
    "make_read_only": "is read-only",
}


class Hosts(FurnishedCluster):
    def _binds(self, member):
        places = ["/var/lib/app", *(top for top, _ in DATA.values())]
        disk = member.directory / "disk"
        return [f"{disk}:{place}" for place in places if member.name in self.nodes]

    def says(self, name, words):
        return words in " ".join(self.command(name, "status")[1].split())

    def define(self, text):
        for name in self.nodes:
            self.containers[name].must("tee", f"/etc/systemd/system/{UNIT}", text=text)
            self.systemctl(name, "daemon-reload")


@contextlib.contextmanager
def open_cluster(product, roles, text=""):
    with open_lab() as lab:
        made = Hosts(lab, make_base(), product, timing="lan", roles=roles)
        made.disks = {}
        for name in made.nodes:
            member = made.members[name]
            made.disks[name] = disk = Disk(lab, name, member.directory / "disk", 64)
            (disk.path / "15/main").mkdir(parents=True)
            disk.mount_in(member.host, disk.path)
        yield made.furnish({UNIT: text} if text else {}, programs={"serve": SERVE}).boot()


def web():
    return [Role("web", resources={"app": {"type": "service", "unit": UNIT}})]


@pytest.fixture(scope="module")
def cluster(product):
    with open_cluster(product, web(), TEXT.format(timeout=90)) as made:
        yield made


def bring_to_alpha(cluster):
    def is_healthy():
        return all(cluster.command(name, "status")[0] == 0 for name in cluster.nodes)

    cluster.until(is_healthy, "the cluster is healthy")
    cluster.bring("web", "alpha")
    cluster.until(is_healthy, "the cluster is healthy")
    cluster.until(lambda: cluster.holds("alpha", "test -s /var/lib/app/data"), "it has written")


def test_a_classic_daemon_leaves_although_its_stop_command_hangs(product):
    with open_cluster(product, web(), CLASSIC) as cluster:
        bring_to_alpha(cluster)
        with cluster.disks["alpha"].hang():
            cluster.wait_up("web", "beta", timeout=BOUND)
        bring_to_alpha(cluster)


def test_an_idle_device_is_probed_under_the_data_directories_of_the_drivers(product):
    idle = {"type": "process", "command": "/bin/sleep infinity", "user": "sam"}
    roles = [Role(name, resources={name: {**idle, "disks": DATA[name][1]}}) for name in DATA]
    with open_cluster(product, roles) as cluster:
        for name in cluster.nodes:
            cluster.type(name, "chown -R sam /var/lib/app")
        for role in DATA:
            cluster.bring(role, "alpha")
        with cluster.disks["alpha"].stop_device():
            for role in DATA:
                cluster.wait_up(role, "beta", timeout=BOUND)


def test_a_unit_that_systemd_has_given_up_on_is_no_stray_and_is_not_started(cluster):
    cluster.define(TEXT.format(timeout=3))
    bring_to_alpha(cluster)
    with cluster.disks["alpha"].hang():
        cluster.wait_up("web", "beta", timeout=PATIENCE)
        cluster.until(lambda: cluster.value("alpha", UNIT, "ActiveState") == "failed", "failed")
        assert cluster.runs("alpha", UNIT)
        assert cluster.command("beta", "move", "web", "alpha", "--force")[0] != 0
        assert cluster.holds_for(5, lambda: not cluster.says("alpha", "does not own"))
        assert cluster.owner("web") == "beta"
    cluster.define(TEXT.format(timeout=90))


#: Only a new mount mends a read-only disk, so that fault is the last.
@pytest.mark.parametrize("fault", FAULTS)
def test_the_unit_leaves_a_sick_disk(cluster, fault):
    bring_to_alpha(cluster)
    with getattr(cluster.disks["alpha"], fault)():
        cluster.wait_up("web", "beta", timeout=BOUND)
        words = f"on alpha, the disk of /var/lib/app {FAULTS[fault]}"
        cluster.until(lambda: cluster.says("beta", words), words)
        assert cluster.runs("alpha", UNIT) == (FAULTS[fault] == "is hung")
    assert cluster.until(lambda: not cluster.runs("alpha", UNIT), "the old processes have exited")

# SPDX-License-Identifier: Apache-2.0
"""A unit whose state directory is a disk of its own, as the sandboxed daemon sees it."""

import time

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
#: The directory is closed to the daemon. The stop command waits for the disk too.
TEXT = """[Service]
User=sam
StateDirectory=app
StateDirectoryMode=0700
ExecStart=/usr/local/bin/serve
ExecStopPost=-/bin/touch /var/lib/app/stopped
Restart=always
TimeoutStopSec={timeout}
"""
FAULTS = {
    "hang": "is hung",
    "stop_device": "is hung",
    "fill": "is full",
    "make_read_only": "is read-only",
}


class Hosts(FurnishedCluster):
    def _binds(self, member):
        return (f"{member.directory}/disk:/var/lib/app",) if member.name in self.nodes else ()

    def says(self, name, words):
        return words in " ".join(self.command(name, "status")[1].split())

    def stop_takes(self, seconds):
        for name in self.nodes:
            text = TEXT.format(timeout=seconds)
            self.containers[name].must("tee", f"/etc/systemd/system/{UNIT}", text=text)
            self.systemctl(name, "daemon-reload")


@pytest.fixture(scope="module")
def cluster(product):
    with open_lab() as lab:
        role = Role("web", resources={"app": {"type": "service", "unit": UNIT}})
        made = Hosts(lab, make_base(), product, timing="lan", roles=[role])
        made.disks = {}
        for name in made.nodes:
            member = made.members[name]
            made.disks[name] = disk = Disk(lab, name, member.directory / "disk", 64)
            disk.mount_in(member.host, disk.path)
        yield made.furnish({UNIT: TEXT.format(timeout=90)}, programs={"serve": SERVE}).boot()


def bring_to_alpha(cluster):
    def is_healthy():
        return all(cluster.command(name, "status")[0] == 0 for name in cluster.nodes)

    cluster.until(is_healthy, "the cluster is healthy")
    cluster.bring("web", "alpha")
    cluster.until(is_healthy, "the cluster is healthy")
    cluster.until(lambda: cluster.holds("alpha", "test -s /var/lib/app/data"), "it has written")


def test_a_unit_that_systemd_has_given_up_on_is_no_stray_and_is_not_started(cluster):
    cluster.stop_takes(3)
    bring_to_alpha(cluster)
    with cluster.disks["alpha"].hang():
        cluster.wait_up("web", "beta", timeout=PATIENCE)
        cluster.until(lambda: cluster.value("alpha", UNIT, "ActiveState") == "failed", "failed")
        assert cluster.runs("alpha", UNIT)
        assert cluster.command("beta", "move", "web", "alpha", "--force")[0] != 0
        assert cluster.holds_for(5, lambda: not cluster.says("alpha", "does not own"))
        assert cluster.owner("web") == "beta"
    cluster.stop_takes(90)


#: Only a new mount mends a read-only disk, so that fault is the last.
@pytest.mark.parametrize("fault", FAULTS)
def test_the_unit_leaves_a_sick_disk(cluster, fault):
    bring_to_alpha(cluster)
    began = time.monotonic()
    with getattr(cluster.disks["alpha"], fault)():
        cluster.wait_up("web", "beta", timeout=BOUND)
        print(f"{fault}: served again after {time.monotonic() - began:.1f} s")
        words = f"on alpha, the disk of /var/lib/app {FAULTS[fault]}"
        cluster.until(lambda: cluster.says("beta", words), words)
        assert cluster.runs("alpha", UNIT) == (FAULTS[fault] == "is hung")
    assert cluster.until(lambda: not cluster.runs("alpha", UNIT), "the old processes have exited")

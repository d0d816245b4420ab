# SPDX-License-Identifier: Apache-2.0
"""A cluster starts from the keys, the state and the data that 0.9.0 has left on its disks."""

import shutil
import signal
import subprocess
import time

import pytest

from lab import Role, paths
from lab.earlier import FIRST_RELEASE, build, git
from lab.postgresql import PATIENCE, ROLE, PostgresCluster

#: Leaves out a key of the lab that the first release does not know.
OLD_KEYS = {"accept_overlap": None}


@pytest.fixture(scope="module", name="first_release")
def build_first_release():
    return build(FIRST_RELEASE)


@pytest.fixture(name="cluster")
def make_cluster(make, first_release):
    cluster = make(
        roles=[Role("web", "10.77.0.100/24"), Role("batch", "10.77.0.101/24")], settings=OLD_KEYS
    )
    for member in cluster.members.values():
        member.install(first_release)
        member.is_honest = False  # this version cannot audit its recordings
    return cluster.boot()


def stop_and_upgrade(cluster):
    for name, member in cluster.members.items():
        cluster.end_daemon(name, signal.SIGTERM)
        member.install()


def test_a_majority_continues_with_its_epochs_and_commands(cluster):
    cluster.must("alpha", "stop", "batch")
    epoch = cluster.status("alpha").epoch("web")
    stop_and_upgrade(cluster)

    cluster.start("beta", "w1")

    assert cluster.status(cluster.wait_up("web")).epoch("web") > epoch
    assert cluster.owner("batch") is None


def test_a_backup_from_before_the_upgrade_is_recognized(cluster):
    stop_and_upgrade(cluster)
    subprocess.run(
        [
            "sh",
            "-ec",
            f"tar --mtime=@{int(time.time()) - 3600} -cf backup state; rm -r state; tar -xf backup",
        ],
        cwd=cluster.members["w1"].directory,
        check=True,
    )

    cluster.start("w1")

    cluster.wait_log("w1", "restored from a backup")


def test_postgresql_keeps_its_rows_and_sets_nothing_aside(make, first_release, tmp_path):
    subprocess.run(
        ["tar", "-xC", tmp_path], check=True, input=git("archive", FIRST_RELEASE, "drivers").stdout
    )
    cluster = make(PostgresCluster, drivers=tmp_path / "drivers", settings=OLD_KEYS)
    for member in cluster.members.values():
        member.install(first_release)
        member.is_honest = False
    cluster.boot().seed().commit(100)
    kept = list(map(cluster.kept, cluster.nodes))
    stop_and_upgrade(cluster)
    shutil.copytree(paths.DRIVERS, cluster.lab.directory / "drivers", dirs_exist_ok=True)

    cluster.start_all()

    (replica,) = set(cluster.nodes) - {cluster.wait_in_sync()}
    cluster.must(replica, "move", ROLE, replica, "--wait", timeout=PATIENCE)
    assert cluster.wait_in_sync() == replica and cluster.count() == 100
    assert list(map(cluster.kept, cluster.nodes)) == kept

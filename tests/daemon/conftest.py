# SPDX-License-Identifier: Apache-2.0
"""A cluster for each test that asks for one; nothing of it is left afterwards."""
import signal
import subprocess
import sys
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).resolve().parents[1]))

from lab import hide_installation, stalls, verdict  # noqa: E402
from lab.loopback import PATIENCE, Cluster, until  # noqa: E402


def pytest_configure(config):
    verdict.end_in_order()
    hide_installation()
    stalls.register(config)


def pytest_collection_modifyitems(items):
    for item in items:
        if {"cluster", "shared"} & set(item.fixturenames):
            item.add_marker("realtime")


def lend_cluster(path):
    cluster = Cluster(path)
    yield cluster
    # What a killed daemon left behind is released by its next life.
    for member in cluster.members:
        if member.process is None and (member.path / "run").exists():
            member.start()
            until(lambda m=member: m.process.poll() is not None or m.status(), "the next life")
    for member in cluster.members:
        if member.process is not None:
            member.process.send_signal(signal.SIGTERM)
    for member in cluster.members:
        if member.process is not None:
            try:
                member.process.wait(PATIENCE)
            except subprocess.TimeoutExpired:
                member.process.kill()
                raise
    crashes = cluster.crashes + [line for member in cluster.members
                                 if (member.path / "log").is_file()
                                 for line in stalls.crashes(member.log)]
    if crashes and not cluster.is_sabotaged:
        pytest.fail(f"{stalls.NEVER_REPEATED}:\n" + "\n".join(crashes), pytrace=False)


@pytest.fixture(name="cluster")
def make_cluster(tmp_path):
    yield from lend_cluster(tmp_path)


@pytest.fixture(name="shared", scope="module")
def make_shared_cluster(tmp_path_factory):
    """One for all tests of a file that leave it as they found it."""
    yield from lend_cluster(tmp_path_factory.mktemp("cluster"))

# SPDX-License-Identifier: Apache-2.0
"""A cluster for each test that asks for one; nothing of it is left afterwards."""

import contextlib

import pytest


from lab import disarm_machine, hide_installation, verdict
from lab.loopback import Cluster

OPEN_CLUSTERS = []


def pytest_configure(config):
    verdict.end_in_order()
    hide_installation()
    disarm_machine()


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    """With `--dist loadgroup`, the tests that share a cluster run in order in one worker.
    Such groups take longest, so they start first."""
    for item in items:
        if "shared" in item.fixturenames:
            item.add_marker(pytest.mark.xdist_group(item.path.stem))
    items.sort(key=lambda item: item.get_closest_marker("xdist_group") is None)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    outcome = yield
    verdict.keep_report(item, outcome.get_result(), OPEN_CLUSTERS)


@contextlib.contextmanager
def lent(cluster):
    OPEN_CLUSTERS.append(cluster)
    try:
        yield cluster
    finally:
        OPEN_CLUSTERS.remove(cluster)
        cluster.close()
    if violations := cluster.violations():
        pytest.fail("\n".join(violations), pytrace=False)


@pytest.fixture(name="cluster")
def make_cluster(tmp_path):
    with lent(Cluster(tmp_path)) as cluster:
        yield cluster


@pytest.fixture(name="adopt")
def make_adopt():
    """Gives a cluster that the test makes itself the same ending as `cluster`."""
    with contextlib.ExitStack() as stack:
        yield lambda cluster: stack.enter_context(lent(cluster))


@pytest.fixture(name="shared", scope="module")
def make_shared_cluster(tmp_path_factory):
    """One for all tests of a file that leave it as they found it."""
    with lent(Cluster(tmp_path_factory.mktemp("cluster"))) as cluster:
        yield cluster

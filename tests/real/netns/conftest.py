# SPDX-License-Identifier: Apache-2.0
"""What every test of this directory gets: machines, a verdict at its end, a report when it fails.

Where this user may not make machines, every test is skipped by name with the reason.
"""

import contextlib
import math
import sys

import pytest


from lab import (
    Cluster,
    Lab,
    boottime,
    claims,
    enter_user_namespace,
    hide_installation,
    verdict,
    why_impossible,
)
from lab.observe import SLOW_PERIOD_US

#: The directories whose tests run servers that store data, and so get a real disk.
ON_DISK = ("stores", "agents", "endurance")
OPEN_CLUSTERS = []


def pytest_configure(config):
    verdict.end_in_order()
    enter_user_namespace(
        [sys.executable, "-m", "pytest", *config.invocation_params.args],
        config.pluginmanager.getplugin("capturemanager").stop_global_capturing,
    )
    hide_installation()


def pytest_collection_modifyitems(items):
    reason = why_impossible()
    for item in items:
        if reason is not None:
            item.add_marker(pytest.mark.skip(reason=reason))


class Maker:
    """Makes clusters that live as long as the fixture that asked."""

    def __init__(self, request):
        self._labs = []
        self._is_in_memory = request.path.parent.name not in ON_DISK

    def __call__(self, kind=Cluster, **wishes):
        if reason := kind.why_impossible():
            pytest.skip(reason)
        self._labs.append(Lab(self._is_in_memory))
        cluster = kind(self._labs[-1], **wishes)
        if cluster.lease >= 1:
            cluster.probe_us = SLOW_PERIOD_US
        OPEN_CLUSTERS.append(cluster)
        return cluster

    def close(self):
        for lab in self._labs:
            for cluster in lab.clusters:
                OPEN_CLUSTERS.remove(cluster)
            lab.close()
        self._labs.clear()


@pytest.fixture
def make(request):
    maker = Maker(request)
    yield maker
    maker.close()


@pytest.fixture(scope="module")
def make_shared(request):
    """For tests that leave the cluster as they found it."""
    maker = Maker(request)
    yield maker
    maker.close()


@pytest.fixture
def calm():
    """`with calm(cluster, seconds=N): disturb()`: for so long after the disturbance no role changes
    its owner or its epoch, and every address stands and answers all the time."""

    @contextlib.contextmanager
    def check(cluster, seconds, loss=None):
        roles = [role.name for role in cluster.roles]
        witness = cluster.status(cluster.owner(roles[0]))
        before = {role: (witness.owner(role), witness.epoch(role)) for role in roles}
        since = boottime()
        yield
        end = boottime() + seconds

        def moved():
            return [role for role, prober in cluster.probers.items() if prober.changes(since)]

        cluster.wait_for(lambda: boottime() >= end or moved(), "the end of the calm", seconds + 5)
        assert moved() == []
        now = cluster.status(before[roles[0]][0])
        assert {role: (now.owner(role), now.epoch(role)) for role in roles} == before
        for role in cluster.roles:
            stood = cluster.watch.intervals(role.address)[-1]
            assert stood[1] < since and math.isinf(stood[2]), "the address stood all the time"
            cluster.assert_uninterrupted(role.name, since, loss)

    return check


@pytest.hookimpl(hookwrapper=True)
def pytest_pyfunc_call(pyfuncitem):
    outcome = yield  # whatever came of it, but for the end of all
    if outcome.excinfo and outcome.excinfo[0] is pytest.exit.Exception:
        return
    found = [
        violation
        for cluster in OPEN_CLUSTERS
        if not cluster.is_sabotaged
        for violation in cluster.violations()
    ]
    if found:
        pytest.fail("\n".join(found[:20]), pytrace=False)
    if not outcome.excinfo and (unfounded := claims.unfounded(pyfuncitem, OPEN_CLUSTERS)):
        pytest.fail("\n".join(unfounded), pytrace=False)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    outcome = yield
    verdict.keep_report(item, outcome.get_result(), OPEN_CLUSTERS)

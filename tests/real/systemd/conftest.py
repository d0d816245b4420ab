# SPDX-License-Identifier: Apache-2.0
"""What every test of this directory gets: machines with systemd, and a verdict at its end.

Where such machines are impossible, every test is skipped by name with the reason.
"""

import contextlib

import pytest


from lab import Lab, LabError, Role, boottime, claims, verdict
from lab import why_impossible as why_no_machine
from lab.observe import SLOW_PERIOD_US
from real.systemd.nodes import (
    UNIT,
    DatabaseCluster,
    EquippedCluster,
    UnitCluster,
    make_base,
    make_database,
    make_fresh,
    make_mariadb,
    make_product,
    make_services,
    why_impossible,
)
from real.systemd.nodes.mariadb import NEWER

#: Each file of services/ has machines of its own; the tests of all others share a cluster. In this
#: order, after those of the shared cluster, which take longest. The README is a single test, and
#: whoever runs it gets the next file, too.
OWN_MACHINES = (
    "test_campaign.py",
    "test_copies.py",
    "test_mariadb.py",
    "test_readme.py",
    "test_packages.py",
    "test_cookbook.py",
    "test_add_role.py",
    "test_console.py",
    "test_cockpit.py",
    "test_forced_release.py",
    "test_services.py",
    "test_examples.py",
    "test_managers.py",
    "test_dependencies.py",
    "test_manuals.py",
    "test_strays.py",
    "test_failed_stop.py",
    "test_reserved_units.py",
    "test_unit_types.py",
    "test_overlap.py",
    "test_follow.py",
    "test_debian_units.py",
    "test_unit_timeouts.py",
    "test_container.py",
    "test_engine.py",
    "test_release.py",
    "test_first_start.py",
    "test_sandbox.py",
    "test_directory.py",
    "test_file_locks.py",
    "test_sessions.py",
    "test_sbd.py",
    "test_sick_disks.py",
)
VIP = "10.77.0.100/24"
APP = {"app": {"type": "process", "command": "/bin/sleep infinity", "user": "sam"}}
OPEN_LABS = []


@contextlib.contextmanager
def open_lab(**wishes):
    """While it is open, its clusters are judged after each test. They end with it."""
    lab = Lab(**wishes)
    OPEN_LABS.append(lab)
    try:
        yield lab
    finally:
        OPEN_LABS.remove(lab)
        for cluster in lab.clusters:
            cluster.close()
        lab.close()


def _open_clusters():
    return [cluster for lab in OPEN_LABS for cluster in lab.clusters]


def pytest_configure(config):
    verdict.end_in_order()


def _why():
    reason = why_no_machine() or why_impossible()
    if reason is None:
        try:
            make_base()
        except LabError as error:
            reason = f"no system for containers can be made: {error}"
    return reason


def _own_machines(nodeid):
    """The number of its file among those; -1: none of them."""
    file = nodeid.split("::")[0].split("/")[-1]
    return OWN_MACHINES.index(file) if file in OWN_MACHINES else -1


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config, log):
    """Tests that share machines run one after the other, all others beside them."""
    from xdist.scheduler import LoadScopeScheduling

    class ByMachines(LoadScopeScheduling):
        def _split_scope(self, nodeid):
            # These two files share a build of the packages.
            nodeid = nodeid.replace("test_packages.py", "test_readme.py")
            # Each campaign is long, and has a cluster of its own.
            return nodeid if "test_campaign.py" in nodeid else _own_machines(nodeid)

    return ByMachines(config, log)


def pytest_collection_modifyitems(items):
    items.sort(key=lambda item: _own_machines(item.nodeid))
    reason = _why() if items else None
    if reason is not None:
        for item in items:
            item.add_marker(pytest.mark.skip(reason=reason))


@pytest.fixture(scope="session")
def product(tmp_path_factory):
    return make_product(tmp_path_factory.mktemp("systemd"))


@pytest.fixture(scope="session")
def packaged(tmp_path_factory):
    return make_fresh(tmp_path_factory.mktemp("fresh"))


@pytest.fixture(scope="session")
def shared(product):
    """One cluster for all tests: its machines take longer to boot than most tests to run."""
    with open_lab() as lab:
        cluster = UnitCluster(
            lab,
            make_base(),
            product,
            timing="lan",
            settings={"group": "operators"},
            roles=[Role("web", VIP, resources=APP)],
        )
        cluster.probe_us = SLOW_PERIOD_US
        yield cluster.boot()


@pytest.fixture(scope="session")
def equipped(tmp_path_factory):
    """Opens a cluster with real services; `prepare` may write to its machines before they boot."""
    services = make_services()
    product = make_product(tmp_path_factory.mktemp("equipped"), services)

    @contextlib.contextmanager
    def open_cluster(prepare=None, **wishes):
        with open_lab() as lab:
            cluster = EquippedCluster(lab, services, product, timing="lan", **wishes)
            if prepare:
                prepare(cluster)
            cluster.start(*cluster.members)
            yield cluster

    return open_cluster


@pytest.fixture(scope="session")
def database_layers(tmp_path_factory):
    return make_database(tmp_path_factory.mktemp("database"))


@pytest.fixture
def database(database_layers):
    """Makes a DatabaseCluster, whose machines have yet to boot."""
    with open_lab(is_in_memory=True) as lab:
        yield lambda **wishes: DatabaseCluster(lab, database_layers, **wishes)


@pytest.fixture(scope="session")
def mariadb_layers(request, tmp_path_factory):
    """A test may ask for "11.8" in place of the version of the distribution."""
    is_newer = getattr(request, "param", None) == "11.8"
    if is_newer and not (NEWER / "complete").exists():
        pytest.skip("scripts/fetch-mariadb has not run")
    return make_mariadb(tmp_path_factory.mktemp("mariadb"), is_newer)


@pytest.fixture
def mariadb(mariadb_layers):
    """A DatabaseCluster with MariaDB, whose machines have yet to boot."""
    with open_lab(is_in_memory=True) as lab:
        yield DatabaseCluster(lab, mariadb_layers)


@pytest.fixture
def web(shared):
    """The cluster as a test may expect it: every unit is active, and alpha has the role."""
    for name in shared.members:
        if shared.status(name) is None:
            shared.systemctl(name, "start", UNIT)
    shared.settle()
    shared.bring("web", "alpha")
    shared.probe("web").wait_owner("alpha")
    shared.settle()
    return shared


@pytest.hookimpl(hookwrapper=True)
def pytest_pyfunc_call(pyfuncitem):
    since = boottime()
    outcome = yield  # whatever came of it, but for the end of all
    if outcome.excinfo and outcome.excinfo[0] is pytest.exit.Exception:
        return
    found = [violation for cluster in _open_clusters() for violation in cluster.violations(since)]
    if found:
        pytest.fail("\n".join(found[:20]), pytrace=False)
    if not outcome.excinfo and (unfounded := claims.unfounded(pyfuncitem, _open_clusters())):
        pytest.fail("\n".join(unfounded), pytrace=False)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    outcome = yield
    verdict.keep_report(item, outcome.get_result(), _open_clusters())

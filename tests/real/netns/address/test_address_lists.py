# SPDX-License-Identifier: Apache-2.0
"""A resource with several addresses: whatever becomes of one, becomes of all."""

import math
import signal

import pytest

from lab import Role, boottime

LIST = "10.77.0.100/24, 10.77.0.101/24, fd77::64/64"


def standing(cluster, role):
    """Where each address of the role stands now."""
    return [cluster.watch.standing(address) for address in role.addresses]


def boot(make, **wishes):
    role = Role("web", LIST)
    cluster = make(roles=[role], **wishes).boot()
    probers = [cluster.probe("web", i) for i in range(len(role.addresses))]
    for prober in probers:
        prober.wait_owner("alpha")
    return cluster, role, probers


def test_all_addresses_of_a_lost_owner_are_taken_over(make):
    """Fault 1: the owner loses its power."""
    cluster, role, probers = boot(make)
    cluster.power_off("alpha")
    for prober in probers:
        prober.wait_owner("beta")
    assert standing(cluster, role) == [["beta"]] * 3


@pytest.mark.alone
def test_the_guard_removes_every_address_of_a_worker_that_hangs(make):
    """Fault 3: the worker stands still for longer than the lease."""
    # With a longer lease the address would have a lifetime, and the kernel would remove it too.
    cluster, role, probers = boot(make, timing="fast")
    daemon = cluster.members["alpha"].daemon
    daemon.stop_worker()
    for prober in probers:
        prober.wait_owner("beta")
    assert standing(cluster, role) == [["beta"]] * 3
    daemon.cont_worker()
    cluster.settle()


def test_a_killed_worker_leaves_all_addresses_to_the_next(make):
    """Fault 33: the worker alone is killed."""
    cluster, role, probers = boot(make, timing="lan")
    daemon = cluster.members["alpha"].daemon
    _, worker = daemon.wait_both()
    since = boottime()
    daemon.kill_worker()
    daemon.wait_both(other_than=[worker])
    cluster.settle()
    assert [prober.changes(since) for prober in probers] == [[]] * 3
    for address in role.addresses:
        name, start, end = cluster.watch.intervals(address)[-1]
        assert name == "alpha" and start < since and math.isinf(end), address


def test_cleanup_removes_every_address(make):
    """Fault 32: guard and worker are killed together."""
    cluster, role, _ = boot(make, nodes=1, witnesses=0, timing="wan")
    cluster.end_daemon("alpha", signal.SIGKILL)
    alpha = cluster.members["alpha"]
    left = [address for address in role.addresses if cluster.watch.standing(address)]
    _, said = alpha.host.run(
        [alpha.binary, "cleanup", *alpha.options("config", "key", "state-dir", "run-dir")]
    )
    cluster.wait_for(lambda: standing(cluster, role) == [[]] * 3, "no address is left")
    assert left == role.addresses and all(address in said for address in left), said


@pytest.mark.smoke
def test_a_reload_adds_an_address_and_touches_no_other(make):
    """Fault 55: the file changes, on one member after the other."""
    cluster, role, probers = boot(make)
    since = boottime()
    role.vip = LIST + ", 10.77.0.102/24"
    cluster.write_configuration()
    for name in cluster.members:
        cluster.must(name, "reload")
    cluster.probe("web", 3).wait_owner("alpha")
    assert [prober.changes(since) for prober in probers] == [[]] * 3
    role.vip = LIST
    cluster.write_configuration()
    for name in cluster.members:
        cluster.must(name, "reload")
    cluster.wait_for(lambda: cluster.watch.standing("10.77.0.102") == [], "it is gone")
    assert [prober.changes(since) for prober in probers] == [[]] * 3
    assert standing(cluster, role) == [["alpha"]] * 3


def test_the_maintenance_of_a_list_is_for_each_address(make):
    cluster, role, _ = boot(make, timing="lan")
    cluster.must("alpha", "maintenance", "web-ip")
    spared = [line for line in cluster.status("alpha").json["risks"] if "maintenance" in line]
    assert len(spared) == len(role.addresses), spared

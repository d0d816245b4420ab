# SPDX-License-Identifier: Apache-2.0
"""The control groups of children that ended with their worker do not pile up."""

import pytest

from lab import NO_GATE, Role
from lab.groups import Delegation

pytestmark = pytest.mark.skipif(not Delegation.is_possible(), reason=NO_GATE)


def test_only_old_and_empty_groups_of_children_are_removed(make):
    cluster = make(
        timing="lan",
        roles=[Role("job", resources={"app": {"type": "process", "command": "/bin/sleep 1000"}})],
    )
    group = Delegation(cluster.lab, "alpha")
    cluster.inside("alpha", group.mount_command())
    cluster.start("alpha")
    group.take(cluster.members["alpha"].daemon.wait_both())
    cluster.start("beta", "w1")
    cluster.wait_up_on_best("job", "alpha")
    [used] = group.directory.glob("failoverd.app.*")
    # The last part of the name is the time of the start, in hexadecimal nanoseconds.
    left, young, foreign = (
        group.directory / name
        for name in (
            "failoverd.standby.29.1",
            "failoverd.standby.29.7fffffffffffffff",
            "other.standby.29.1",
        )
    )
    for directory in young, foreign, left:
        directory.mkdir()
    cluster.wait_for(lambda: not left.exists(), "the empty group is removed", 60)
    assert used.exists() and young.exists() and foreign.exists()

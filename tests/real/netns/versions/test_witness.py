# SPDX-License-Identifier: Apache-2.0
"""Both versions on one passive witness, whose votes name a generation only for this version."""

import pytest

from lab import paths
from lab.shares import Directory, Share


@pytest.fixture
def share(make, tmp_path):
    return Share(make, tmp_path / "share", Directory)


def test_a_replaced_machine_of_the_earlier_version_gets_no_vote(share, earlier):
    cluster = share.cluster
    cluster.restart_with("beta", earlier)
    cluster.settle()
    cluster.power_off("beta")
    share.replace("beta")
    cluster.members["beta"].install(paths.FAILOVERD)
    share.admit("beta")
    cluster.members["beta"].install(earlier)

    assert share.old_machine_owns_nothing("beta")


def test_a_node_that_goes_back_to_the_earlier_version_keeps_the_witness(share, earlier):
    cluster = share.cluster
    cluster.power_off("beta")
    share.replace("beta")
    share.admit("beta")
    cluster.members["beta"].is_honest = False  # this version cannot replay what it makes of that
    cluster.restart_with("beta", earlier)
    cluster.settle()
    cluster.wait_for(lambda: cluster.status("beta").json["generation"]["spare"] == 1, "it votes")

    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    cluster.power_on("alpha")
    cluster.settle()
    cluster.power_off("beta")
    cluster.wait_up("web", "alpha")

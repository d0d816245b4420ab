# SPDX-License-Identifier: Apache-2.0
"""A drain outlasts the state of the drained node."""

import shutil

import pytest

from lab.loopback import DONE, REFUSED, until


@pytest.mark.ci
def test_a_reinstalled_node_stays_drained_until_it_is_resumed(cluster):
    alpha, beta, w1 = cluster.members
    cluster.start().owned("alpha").all_ready()
    assert beta.ask("drain", "alpha").returncode == DONE
    cluster.owned("beta")
    alpha.end()
    for name in "state", "run":
        shutil.rmtree(alpha.path / name)
    for member in w1, beta:
        member.end()
        member.start().ready()
    alpha.start().ready()
    cluster.owned("beta").settle()
    assert alpha.status()["paused"]
    refused = beta.ask("move", "web", "alpha")
    assert refused.returncode == REFUSED and "alpha is paused" in refused.stderr
    assert beta.ask("resume", "alpha").returncode == DONE
    until(lambda: not alpha.status()["paused"], "alpha is resumed")
    cluster.all_ready()
    assert beta.ask("move", "web", "alpha").returncode == DONE

# SPDX-License-Identifier: Apache-2.0
"""Roles that have to do with each other: one follows another, and two never share a node."""

import re

import pytest

from lab import Role


@pytest.fixture(scope="module")
def shop(make_shared):
    """db and web are always together; test makes way for them."""
    return make_shared(
        roles=[
            Role("db", "10.77.0.100/24", priority=1),
            Role("web", "10.77.0.101/24", **{"with": "db"}),
            Role("test", "10.77.0.102/24", nodes=["beta", "alpha"], never_with="db"),
        ]
    ).boot()


@pytest.mark.keys(role="with never_with")
def test_one_command_moves_a_pair_and_what_is_in_its_way(shop):
    code, _, err = shop.command("w1", "move", "web", "beta")
    assert code != 0 and "`failoverd move db` moves both" in err
    shop.must("w1", "move", "db", "beta", "--wait")
    shop.wait_up("web", "beta")
    shop.wait_up("test", "alpha")
    shop.settle()


def test_what_may_not_share_the_last_node_stays_down_and_says_why(shop):
    shop.power_off(shop.owner("db"))
    left = "alpha" if "alpha" in shop.running() else "beta"
    shop.wait_up("db", left)
    shop.wait_up("web", left)
    assert shop.owner("test") is None
    reason = "never on the same node as db"
    assert f"test is down: it has no owner: {reason}" in shop.command(left, "status")[1]
    assert reason in shop.command(left, "status", "test")[1]
    assert re.search(
        rf"{left} +not ready: constraint \({reason}\)", shop.command(left, "status", "test")[1]
    )


def test_a_drained_node_hands_a_pair_over_together(make):
    """The role that follows stands first: a move of it alone would be refused."""
    pair = make(
        roles=[Role("web", "10.77.0.100/24", **{"with": "db"}), Role("db", "10.77.0.101/24")]
    )
    pair.start_all()
    node = pair.wait_up("web")
    pair.settle()
    assert "stays" not in pair.must("w1", "drain", node, "--dry-run")
    pair.must("w1", "drain", node)
    assert pair.wait_up("web", after=node) == pair.wait_up("db", after=node)

# SPDX-License-Identifier: Apache-2.0
"""Ends that were asked for: systemctl stop, and the shutdown of the machine."""

import pytest

from lab import boottime
from real.systemd.nodes import UNIT


@pytest.mark.ci
def test_systemctl_stop_hands_over_like_a_move(web):
    """Fault 66: the service is stopped."""
    since = boottime()
    web.must("alpha", "move", "web", "beta", "--wait")
    web.probe("web").wait_owner("beta", after=since)
    web.systemctl("beta", "stop", UNIT)
    web.probe("web").wait_owner("alpha", after=since)
    web.assert_handed_over("web", since)
    assert web.show("beta", "Result") == "success"
    assert web.processes("beta") == []


def test_a_stop_with_nobody_to_take_over_releases_and_succeeds(web):
    web.must("alpha", "drain", "--keep-roles", "beta")
    try:
        web.systemctl("alpha", "stop", UNIT)
        assert web.show("alpha", "Result") == "success"
        assert web.processes("alpha") == []
        web.wait_for(lambda: web.probe("web").owner is None, "nobody answers")
    finally:
        web.systemctl("alpha", "start", UNIT)
        web.must("beta", "resume", "beta")


@pytest.mark.ci
def test_a_reboot_hands_over_while_the_network_is_up(web):
    """Fault 66: the host shuts down."""
    # A hand-over takes milliseconds: without the order it would succeed here by chance.
    assert {"network.target", "network-online.target", "remote-fs.target"} <= set(
        web.show("alpha", "After").split()
    )
    since = boottime()
    web.reboot("alpha")
    web.probe("web").wait_owner("beta", after=since)
    web.assert_handed_over("web", since)
    web.wait_active("alpha")

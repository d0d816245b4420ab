# SPDX-License-Identifier: Apache-2.0
"""Processes of the daemon that end or stop without notice, on the owner: clients do not notice."""

import signal

import pytest

from lab import boottime
from real.systemd.nodes import UNIT


class Watched:
    """What must be the same afterwards."""

    def __init__(self, web):
        status = web.status("alpha")
        self.owner, self.epoch = status.owner("web"), status.epoch("web")
        self.service = status.process("app")


def assert_unnoticed(web, before, since, loss):
    web.settle()
    status = web.status("alpha")
    web.assert_uninterrupted("web", since, loss)
    assert status.owner("web") == before.owner
    assert status.epoch("web") == before.epoch
    assert status.process("app") == before.service


def targets(web, which):
    found = {"guard": web.guard("alpha"), "worker": web.worker("alpha")}
    assert all(found.values()), found
    return [found[name] for name in which.split("+")]


# Without a guard, the result depends on how fast systemd restarts the unit.
@pytest.mark.parametrize(
    "which", [pytest.param("worker", marks=pytest.mark.ci), "guard", "guard+worker"]
)
def test_sigkill_is_not_noticed(web, which):
    """Faults 2, 33 and 65: guard, daemon or both are killed and started again."""
    before, old = Watched(web), {web.guard("alpha"), web.worker("alpha")}
    since = boottime()
    killed = targets(web, which)
    web.signal("alpha", signal.SIGKILL, *killed)
    web.wait_for(lambda: web.worker("alpha") not in old | {0}, "a new worker")
    web.wait_for(lambda: web.status("alpha") is not None, "it answers")
    # While systemd restarts the unit, the lifetime of the address can run out before the lease.
    assert_unnoticed(web, before, since, None if which == "worker" else web.lease / 2)
    assert web.guard("alpha") not in killed
    assert web.show("alpha", "ActiveState") == "active"


@pytest.mark.parametrize("which", ["worker", "guard", "guard+worker"])
def test_sigstop_for_10_s_never_makes_two_owners(web, which):
    """Fault 3: guard, daemon or both are stopped."""
    since = boottime()
    stopped = targets(web, which)
    web.signal("alpha", signal.SIGSTOP, *stopped)
    end = since + 10
    web.wait_for(lambda: boottime() > end, "10 s", 15)
    alive = [pid for pid in stopped if web.containers["alpha"].run("kill", "-CONT", pid)[0] == 0]
    print(
        f"{len(alive)} of {len(stopped)} stopped processes were still there; silence "
        f"{max((o['ms'] for o in web.probe('web').outages(since)), default=0):.0f} ms, then "
        f"{web.probe('web').changes(since)}"
    )
    web.settle()
    assert web.owner("web") is not None


def test_a_crash_loop_gives_the_role_away_and_goes_on_trying(web):
    since = boottime()

    def kill():
        worker = web.worker("alpha")
        if worker:
            web.containers["alpha"].run("kill", "-KILL", worker)
        return web.probe("web").changes(since)

    web.wait_for(kill, "the role leaves alpha", 30)
    assert web.probe("web").changes(since) == ["beta"]
    web.wait_for(lambda: web.status("alpha") is not None, "alpha answers again", 30)
    assert web.show("alpha", "ActiveState") == "active"


def test_the_roles_are_handed_over_if_the_new_guard_refuses_to_start(web):
    """The unit is not restarted after that, so no other guard will come."""
    key, alpha = "/etc/failoverd/node.key", web.containers["alpha"]
    alpha.must("mv", key, f"{key}.away")
    try:
        web.signal("alpha", signal.SIGKILL, web.guard("alpha"))
        web.wait_for(lambda: web.show("alpha", "ActiveState") == "failed", "the unit fails", 20)
        assert web.processes("alpha") == []
        assert web.show("alpha", "ExecMainStatus") == "5"
        web.wait_for(
            lambda: "this daemon is shutting down" in web.log("alpha"), "the journal has it", 20
        )
        web.probe("web").wait_owner("beta")
    finally:
        alpha.must("mv", f"{key}.away", key)
        web.systemctl("alpha", "restart", UNIT)

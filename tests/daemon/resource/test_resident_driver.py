# SPDX-License-Identifier: Apache-2.0
"""Real daemons with a resident driver, which is a loop around the driver of the manual."""

import os
import signal

import pytest
from daemon.resource.test_replicated import make_pair  # noqa: F401 (fixture)

from lab.loopback import runs, until

#: It notes each verb that it has answered, and hangs in the verb that NODE.stall names.
SERVE = """
echo $$ >>"$it.residents"
echo exit=0
while read -r line; do
    case $line in *=*) export "$line"; continue;; esac
    echo "verb=$line"
    if grep -qsx "$line" "$it.stall"; then rm "$it.stall"; hang; fi
    ./example "$line" </dev/null
    echo "exit=$?"
    echo "$line" >>"$it.served"
done
exit
"""


@pytest.fixture(name="served")
def make_served_pair(pair):
    for node in pair.cluster.nodes:
        pair.fault(node, "status", "echo resident=yes")
        pair.fault(node, "serve", SERVE)
    pair.write("status_fall = 1\n").start().seed()
    for node in pair.cluster.nodes:
        wait_served(pair, node)
    return pair


def wait_served(pair, node):
    before = pair.read(node, "served")
    until(lambda: pair.read(node, "served") != before, "the resident driver answers")


def resident(pair, node):
    return int(pair.read(node, "residents").split()[-1])


def stall(pair, node, verb):
    pair.file(node, "stall").write_text(verb + "\n")


@pytest.mark.parametrize("fault", [pytest.param("dies", marks=pytest.mark.ci), "freezes", "hangs"])
def test_a_resident_driver_is_replaced_without_a_failover(served, fault):
    alpha = served.alpha
    old = resident(served, alpha)
    if fault == "hangs":
        stall(served, alpha, "status")
    else:
        os.kill(old, signal.SIGKILL if fault == "dies" else signal.SIGSTOP)
    until(lambda: resident(served, alpha) != old and not runs(old), "it is replaced")
    wait_served(served, alpha)
    served.in_sync(alpha)
    assert "status failed" not in alpha.log
    assert "demote" not in served.read(alpha, "served") + served.read(alpha, "calls")


def test_a_promotion_is_repeated_if_the_resident_driver_dies_in_it(served):
    beta = served.beta
    stall(served, beta, "promote")

    def hangs_in_promotion():
        """A verb gets its own process if the resident driver is still busy with a status."""
        before = served.calls(beta, "promote")
        served.must(served.w1, "move", "web", "beta")
        until(
            lambda: served.read(beta, "hangs") or served.calls(beta, "promote") != before,
            "the promotion begins",
        )
        if served.read(beta, "hangs"):
            return True
        served.in_sync(beta)
        served.must(served.w1, "move", "web", "alpha")
        served.in_sync(served.alpha)
        wait_served(served, beta)
        return False

    until(hangs_in_promotion, "the resident driver gets the promotion")
    before = served.calls(beta, "promote")
    os.kill(served.hangs(beta), signal.SIGKILL)
    served.in_sync(beta)
    assert served.calls(beta, "promote") != before and "promote failed" not in beta.log


def test_a_resident_driver_ends_with_its_worker(served):
    alpha = served.alpha
    old = resident(served, alpha)
    served.reload(alpha)
    until(lambda: resident(served, alpha) != old and not runs(old), "it is replaced")
    alpha.end()
    assert not runs(resident(served, alpha))

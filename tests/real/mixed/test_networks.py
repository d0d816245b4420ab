# SPDX-License-Identifier: Apache-2.0
"""A node with Windows runs on the networks that it has. Windows cannot bind to the address of an
adapter without a link, which a direct cable lacks whenever the other node is off."""

import re

import pytest

from lab import Cluster, Lab, Role, boottime
from real.mixed.windows import ACTOR, PROGRAM, WindowsNodes

PATIENCE = 120
APP = {"type": "process", "command": f"Z:{ACTOR} sleep", "stop_timeout": "1s"}


class Node(WindowsNodes, Cluster):
    with_windows = ("alpha",)

    def __init__(self, lab):
        role = Role("app", resources={"app": APP})
        super().__init__(lab, nodes=1, witnesses=2, networks=2, timing="wan", roles=[role])
        self.alpha = self.members["alpha"]
        self.ports = self.switch.ports["alpha"]
        self.windows = self._machines["alpha"]
        self.windows.boot(self.alpha.host)

    def failoverd(self, *words, options=("config", "key", "run-dir")):
        command = self.windows.command(PROGRAM, *words, *self.alpha.options(*options))
        return self.alpha.host.run(command)

    def wait_heard(self, *paths):
        """Until w1 hears alpha on just these paths, and alpha says that the others are down."""

        def is_so():
            status = self.status("w1")
            return status and status.paths("alpha") == list(paths)

        def down():
            text = " ".join(self.command("alpha", "status")[1].split())
            return set(re.findall(r"network (\d) is down on alpha: \S+ is not an address", text))

        self.wait_for(is_so, f"alpha is heard on {paths}", PATIENCE)
        silent = {str(i + 1) for i, is_heard in enumerate(paths) if not is_heard}
        self.wait_for(lambda: down() == silent, f"networks {silent} are down", PATIENCE)


@pytest.fixture
def node():
    with Lab() as lab:
        made = Node(lab)
        yield made
        print(made.log("alpha"))
        assert made.complaints() == []


def test_a_node_starts_and_reloads_without_a_network_and_uses_it_when_it_comes(node):
    node.switch.carrier("alpha", False, network=0)
    node.start("w1", "w2")
    node.start_daemon("alpha")
    node.wait_up("app", timeout=PATIENCE)
    node.wait_heard(False, True)
    _, text = node.failoverd("check", options=("config", "key", "state-dir", "run-dir"))
    assert "uses its other heartbeat networks" in text and not re.search(
        "MISSING +address", text
    ), text
    code, text = node.failoverd("reload")
    assert code == 0, text
    node.switch.carrier("alpha", True, network=0)
    node.wait_heard(True, True)

    address = f"{node.ports[1].ipv4}/24 dev eth1"
    node.alpha.host.ip(f"addr del {address}")
    node.wait_heard(True, False)
    node.alpha.host.ip(f"addr add {address}")
    node.wait_heard(True, True)
    since = node.alpha.daemon.kill_worker()
    node.wait_log("alpha", "continues with the promises and roles", since, PATIENCE)
    assert not node.alpha.daemon.said("app: releas")


def test_without_any_network_the_daemon_and_the_dashboard_wait(node):
    node.switch.carrier("alpha", False)
    node.start("w1", "w2")
    node.start_daemon("alpha")
    listen = f"{node.ports[0].ipv4}:7361"
    web = node.alpha.host.start(
        "dashboard",
        node.windows.command(
            PROGRAM.parents[1] / "tools/web/failoverd-web.exe", "--listen", listen
        ),
    )
    web.wait_line("waiting for the listening address", PATIENCE)
    node.wait_heard(False, False)
    since = boottime()
    node.switch.carrier("alpha", True)
    web.wait_line(f"listening at http://{listen}/", PATIENCE, since)
    node.wait_up("app", timeout=PATIENCE)


def test_a_host_invites_others_on_the_network_that_it_has(node):
    node.switch.carrier("alpha", False, network=0)
    invite = node.alpha.host.start(
        "invite", node.windows.command(PROGRAM, "invite", *node.alpha.options("config", "key"))
    )
    invite.wait_line(f"failoverd join {node.ports[1].ipv4} ", PATIENCE)

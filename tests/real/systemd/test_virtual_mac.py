# SPDX-License-Identifier: Apache-2.0
"""An interface for one address, made in the sandbox of the unit and without root."""

import pytest

from real.systemd.nodes import UNIT

FILE = "/etc/failoverd/failoverd.ini"
DEFAULT = "net.ipv6.conf.default.accept_ra"
ROLE = """
[role apart]
nodes = beta
resources = apart

[resource apart]
type = vip
address = 10.77.0.90/24, fd77::90/64
interface = eth0
mac = virtual
"""


@pytest.fixture
def apart(web):
    """A cluster with such a role on beta."""
    text = web.containers["alpha"].must("cat", FILE)
    shell = web.containers["beta"]
    before = shell.must("sysctl", "-n", DEFAULT).strip()
    shell.must("sysctl", "-w", f"{DEFAULT}=1")  # as on most hosts
    for name in web.members:
        web.containers[name].must("tee", FILE, text=text + ROLE)
        web.systemctl(name, "reload", UNIT)
    yield web
    for name in web.members:
        web.containers[name].must("tee", FILE, text=text)
        web.systemctl(name, "reload", UNIT)
    shell.must("sysctl", "-w", f"{DEFAULT}={before}")


def test_the_unit_may_make_an_interface_that_ignores_routers(apart):
    apart.wait_up("apart", "beta")
    shell = apart.containers["beta"]
    made = shell.must("ip", "-o", "link", "show", "type", "macvlan").split("\n")
    names = [line.split()[1].split("@")[0] for line in made if line]
    assert len(names) == 2, made
    for name in names:
        assert shell.must("cat", f"/proc/sys/net/ipv6/conf/{name}/accept_ra").strip() == "0"
    apart.must("beta", "stop", "apart")
    apart.wait_for(lambda: "vip-" not in shell.must("ip", "link"), "they are gone")
    apart.must("beta", "start", "apart")

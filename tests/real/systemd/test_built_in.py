# SPDX-License-Identifier: Apache-2.0
"""The probe `ping` and a health port work in the unit as it is shipped."""

from real.systemd.nodes import UNIT

FILE = "/etc/failoverd/failoverd.ini"
ROLE = """
[role front]
nodes = beta
resources = lb

[resource lb]
type = health_port
port = 59999
probe = ping 10.77.0.11
probe = ping fd77::b
probe = tcp 127.0.0.1:59999
"""


def test_ping_and_health_port_need_no_drop_in(web):
    text = web.containers["alpha"].must("cat", FILE)
    web.members["beta"].host.set_kernel(net__ipv4__ping_group_range="1 0")

    def load(configuration):
        for name in web.members:
            web.containers[name].must("tee", FILE, text=configuration)
            web.systemctl(name, "reload", UNIT)

    try:
        load(text + ROLE)
        web.wait_up("front", "beta")
        rows = web.command("beta", "check")[1]
        assert "ping 10.77.0.11 succeeds" in rows and "59999 is open" in rows
    finally:
        load(text)

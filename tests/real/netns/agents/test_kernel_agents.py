# SPDX-License-Identifier: Apache-2.0
"""What needs a kernel of its own, run by a cluster of one node in a virtual machine."""

import contextlib
import platform
import shutil

import pytest

from real.netns.ocf.agents_kernel import PACKAGES, TABLES
from lab import Role, guest, paths
from lab.programs import unpack
from real.netns.ocf.test_agents import AGENTS, monitor, resource

pytestmark = [
    pytest.mark.skipif(not AGENTS.exists(), reason="resource-agents is not installed"),
    pytest.mark.skipif(
        platform.machine() != "x86_64" or not shutil.which("qemu-system-x86_64"),
        reason="qemu-system-x86_64 is not installed, or this is another processor",
    ),
]

FUNCTIONS = """
disk() { truncate -s 32M /mnt/disk$1; losetup /dev/loop$1 /mnt/disk$1; }
soon() { for _ in $(seq 400); do "$@" && return; sleep 1; done; false; }
"""
#: No agent's advice is for an emulated processor.
SLOW = {
    "start_timeout": "5m",
    "stop_timeout": "5m",
    "status_timeout": "5m",
    "status_interval": "1h",
}


@pytest.fixture
def machine(tmp_path):
    packages = unpack("agents-kernel", (guest.PACKAGES, *PACKAGES))
    with contextlib.closing(guest.Guest(packages, tmp_path)) as made:
        made.boot()
        made.must(f"""install {paths.FAILOVERD} {paths.TOOLS} /usr/sbin
printf '[cluster]\\nname = lab\\ntiming = wan\\n[node alpha]\\naddress = 127.0.0.1\\nkey = %s\\n' \\
    $(failoverd keygen --out /root/key) >/root/members""")
        yield made


@contextlib.contextmanager
def running(machine, role):
    """The role is up inside, and proven down afterwards."""
    machine.must(f"""cd /root; cat members - >ini <<'END'
{role.text(["alpha"])}
END
failoverd run --config ini --key key --state-dir $PWD/state --run-dir $PWD/run >log 2>&1 &
echo $! >pid""")
    try:
        machine.must(FUNCTIONS + "soon grep -E 'web: (up|cannot run)|error' /root/log")
        yield
    finally:
        _, log = machine.run(
            "kill $(cat /root/pid); timeout 300 pidwait -F /root/pid || true\ncat /root/log"
        )
        print(log)
    assert "web: released" in log and "cannot run" not in log and "may still run" not in log


@pytest.mark.parametrize("table", TABLES.values(), ids=TABLES)
def test_agents_start_monitor_and_leave_nothing(machine, table):
    def shown():
        return [name for name, (_, _, shows, _) in table.items() if machine.run(shows)[0] == 0]

    resources = {
        name: resource(agent, parameters, **SLOW) for name, (agent, parameters, *_) in table.items()
    }
    for *_, prepare in table.values():
        machine.must(FUNCTIONS + prepare)
    assert shown() == []
    with running(machine, Role("web", resources=resources)):
        assert shown() == list(table)
        for name, keys in resources.items():
            machine.must(monitor(name, keys))
    assert shown() == []


def test_an_address_gets_a_vlan_and_a_mac_address_of_its_own(machine):
    """Many kernels that tests run on lack one of the two."""
    with running(machine, Role("web", "10.79.0.100/24", vip_keys={"vlan": 100, "mac": "virtual"})):
        shown = machine.must("ip address show up type macvlan")
        assert "@eth0.100" in shown and "10.79.0.100" in shown
    assert "eth0.100" not in machine.must("ip link")


def test_check_says_that_the_kernel_has_no_macvlan(machine):
    role = Role("web", "10.77.0.100/24", vip_keys={"mac": "virtual"})
    _, text = machine.run(f"""cd /root; cat members - >ini <<'END'
{role.text(["alpha"])}
END
echo install macvlan /bin/false >/etc/modprobe.d/none.conf
failoverd check --config ini --key key""")
    assert [line for line in text.splitlines() if "MISSING" in line and "macvlan" in line], text

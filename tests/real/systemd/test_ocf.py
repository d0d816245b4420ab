# SPDX-License-Identifier: Apache-2.0
"""Agents that need the whole host, in the unit with the drop-in that is shipped for them."""

import shutil
import signal

import pytest

from real.systemd.conftest import VIP, open_lab
from lab import Role, paths
from real.systemd.nodes import UNIT, UnitCluster, make_base

AGENT = """#!/bin/sh
case $1 in
start) mkdir -p /srv/data && mount -t tmpfs tmpfs /srv/data ;;
stop) ! mountpoint -q /srv/data || umount /srv/data ;;
monitor) mountpoint -q /srv/data || exit 7 ;;
*) exit 3 ;;
esac
"""


def furnish(member):
    """Before it boots, into what its container adds to the common system."""
    top = member.directory / "container/upper"
    agent = top / "usr/lib/ocf/resource.d/lab/mount"
    agent.parent.mkdir(parents=True)
    agent.write_text(AGENT)
    agent.chmod(0o755)
    drop_ins = top / "etc/systemd/system/failoverd.service.d"
    drop_ins.mkdir(parents=True)
    shutil.copy(paths.ROOT / "scripts/systemd/drop-ins/ocf.conf", drop_ins / "ocf.conf")


@pytest.fixture
def cluster(product):
    with open_lab() as lab:
        data = {"type": "ocf", "agent": "ocf:lab:mount", "status_interval": "500ms"}
        made = UnitCluster(
            lab,
            make_base(),
            product,
            timing="lan",
            roles=[Role("web", VIP, resources={"data": data})],
        )
        for member in made.members.values():
            furnish(member)
        yield made.boot()


def is_mounted(cluster, name):
    """For every process of the host."""
    return cluster.containers[name].run("mountpoint", "-q", "/srv/data")[0] == 0


def test_what_an_agent_mounts_is_mounted_on_the_host_and_outlives_the_daemon(cluster):
    assert is_mounted(cluster, "alpha") and not is_mounted(cluster, "beta")
    assert "packet gate open" in cluster.command("alpha", "status", "web")[1]
    code, out, _ = cluster.command("alpha", "check")
    assert code == 0 and "drop-in ocf.conf" not in out, out

    guard, worker = cluster.guard("alpha"), cluster.worker("alpha")
    cluster.signal("alpha", signal.SIGKILL, guard, worker)
    cluster.wait_for(lambda: cluster.worker("alpha") not in (0, worker), "the daemon runs again")
    cluster.wait_up("web", "alpha", seen_by="alpha")
    cluster.settle()
    assert cluster.status("alpha").restarts("data") == 0
    assert is_mounted(cluster, "alpha")

    cluster.must("alpha", "move", "web", "beta", "--wait")
    assert is_mounted(cluster, "beta") and not is_mounted(cluster, "alpha")
    cluster.systemctl("beta", "stop", UNIT)
    cluster.wait_up("web", "alpha", seen_by="alpha")
    assert is_mounted(cluster, "alpha") and not is_mounted(cluster, "beta")


def with_agent(web, agent, resource, settings=""):
    """Installs the agent on alpha; the words that check a file with a role that uses it."""
    shell = web.containers["alpha"]
    directory, file = "/usr/lib/ocf/resource.d/heartbeat", "/etc/failoverd/with-agent.ini"
    shell.must("mkdir", "-p", directory)
    shell.must("tee", f"{directory}/{agent}", text=AGENT)
    shell.must("chmod", "755", f"{directory}/{agent}")
    text = shell.must("cat", "/etc/failoverd/failoverd.ini")
    text += f"[role disk]\nnodes = alpha\nresources = {resource}\n"
    text += f"[resource {resource}]\ntype = ocf\nagent = ocf:heartbeat:{agent}\n{settings}"
    shell.must("tee", file, text=text)
    return "alpha", "check", "--config", file


def test_check_says_what_agents_lack_and_what_else_mounts_their_disk(web):
    """Without the drop-in, and with a table of mounts that has the same directory."""
    shell = web.containers["alpha"]
    words = with_agent(web, "Filesystem", "data", "param.directory = /srv/data\n")
    shell.must("tee", "-a", "/etc/fstab", text="LABEL=data /srv/data ext4 defaults 0 2\n")
    _, out, _ = web.command(*words)
    assert "warning  data agent: most OCF agents need full root privileges" in out, out
    assert "MISSING  data agent: /etc/fstab mounts /srv/data when this host boots" in out, out
    shell.must("sed", "-i", "s/defaults/defaults,noauto/", "/etc/fstab")
    assert "/etc/fstab" not in web.command(*words)[1]


def test_check_finds_the_service_that_a_package_enabled_beside_its_agent(web):
    shell = web.containers["alpha"]
    words = with_agent(web, "nginx", "pages")
    assert "pages service" not in web.command(*words)[1]
    unit = "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
    shell.must("tee", "/etc/systemd/system/nginx.service", text=unit)
    web.systemctl("alpha", "enable", "nginx")
    _, out, _ = web.command(*words)
    assert "MISSING  pages service: nginx.service is also started by" in out, out
    web.systemctl("alpha", "disable", "nginx")
    assert "pages service: only the daemon starts nginx.service" in web.command(*words)[1]

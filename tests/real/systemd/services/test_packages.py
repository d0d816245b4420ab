# SPDX-License-Identifier: Apache-2.0
"""What apt does to a member when it removes, purges or upgrades the Debian packages, and whether
firewalld and ufw accept the packaged profiles. test_readme.py upgrades a running cluster."""

import re
import shutil
import subprocess

import pytest

from real.systemd.conftest import VIP, open_lab
from lab import Role, earlier
from real.systemd.nodes import UNIT, FreshCluster, Manual

PATIENCE = 60
INSTALL = "apt install ./failoverd_*.deb"
FIREWALL = Manual("failoverd-tutorial.7").block("ufw allow").splitlines()
OWN_FILES = (
    "/etc/failoverd/db.password",
    "/etc/failoverd/failoverd.ini.mine",
    "/etc/failoverd/clusters/other.ini",
    f"/etc/systemd/system/{UNIT}.d/mine.conf",
)
#: Listens on the ports of the daemon and the web server, and prints each UDP datagram.
LISTENER = """
import socket
servers = [socket.create_server(("", port)) for port in (7360, 7361)]
datagrams = socket.socket(type=socket.SOCK_DGRAM)
datagrams.bind(("", 7360))
open("/run/listening", "w").close()
while True:
    print(datagrams.recv(100).decode(), end="", flush=True)
"""


@pytest.fixture
def cluster(packaged):
    with open_lab() as lab:
        yield FreshCluster(lab, packaged, timing="lan", roles=[Role("web", VIP)])


def apt(cluster, name, command):
    """Returns the output and the errors of the command."""
    return cluster.shell(name, f"exec 2>&1; {command}", 10 * PATIENCE)


def configure(cluster, name):
    """Gives the member its configuration and key, and starts the daemon."""
    for file in ("failoverd.ini", "node.key"):
        text = (cluster.members[name].directory / file).read_text()
        text = re.sub(r"(?m)^accept_overlap.*\n", "", text)  # 0.9.0 does not know this key
        cluster.containers[name].must("tee", f"/etc/failoverd/{file}", text=text)
    cluster.shell(name, "cd /etc/failoverd; chgrp failoverd node.key; chmod 640 node.key")
    cluster.systemctl(name, "enable", "--now", UNIT)


def state(cluster, unit=UNIT, name="alpha"):
    """Returns whether the unit is enabled, and whether it is active."""
    run = cluster.containers[name].run
    return tuple(run("systemctl", verb, unit)[1].strip() for verb in ("is-enabled", "is-active"))


def test_a_removal_keeps_the_units_enabled_and_a_purge_keeps_the_files_of_the_user(cluster):
    both = f"{INSTALL} ./failoverd-web_*.deb"
    cluster.start("alpha")
    apt(cluster, "alpha", both)
    apt(cluster, "alpha", f"{both} --reinstall")
    assert state(cluster) == state(cluster, "failoverd-web") == ("disabled", "inactive")
    configure(cluster, "alpha")
    cluster.systemctl("alpha", "enable", "--now", "failoverd-web")
    for file in OWN_FILES:
        cluster.shell("alpha", f"install -D -m 644 /dev/null {file}")

    assert "warning: failoverd" not in apt(cluster, "alpha", "apt remove failoverd")
    assert cluster.containers["alpha"].run("pgrep", "failoverd")[0] == 1
    assert "systemctl start failoverd" in apt(cluster, "alpha", both)
    assert state(cluster) == ("enabled", "inactive")
    assert state(cluster, "failoverd-web") == ("enabled", "active")

    # The purge of a replaced package must not touch what its replacement uses.
    apt(cluster, "alpha", "apt install ./failoverd-witness_*.deb")
    apt(cluster, "alpha", "apt purge failoverd")
    assert state(cluster)[0] == "enabled"
    cluster.shell("alpha", "ls /etc/failoverd/node.key /etc/ufw/applications.d/failoverd")

    apt(cluster, "alpha", "apt purge failoverd-witness failoverd-web")
    left = cluster.shell(
        "alpha", "find /etc /var/lib/failoverd* -path '*failoverd*' ! -type d || :"
    )
    assert sorted(left.split()) == sorted(OWN_FILES)


def test_a_failed_cleanup_is_reported(cluster):
    """policy-rc.d forbids packages to stop services, so the cleanup finds a running daemon."""
    cluster.start("alpha")
    apt(cluster, "alpha", INSTALL)
    configure(cluster, "alpha")
    cluster.shell("alpha", "cd /usr/sbin; echo 'exit 101' >policy-rc.d; chmod +x policy-rc.d")
    output = apt(cluster, "alpha", "apt remove failoverd")
    assert "stop the daemon first" in output and "warning: failoverd cleanup failed" in output


@pytest.mark.parametrize(
    "package, start, allow",
    [
        ("firewalld netbase", "systemctl start firewalld; firewall-cmd --reload", FIREWALL[0]),
        ("ufw", "ufw logging off; ufw --force enable", FIREWALL[1]),
    ],
    ids=["firewalld", "ufw"],
)
def test_the_firewall_profiles_open_the_ports(cluster, package, start, allow):
    cluster.start("alpha", "beta")
    apt(cluster, "alpha", f"{INSTALL} ./failoverd-web_*.deb --no-install-recommends {package}")
    alpha, beta = cluster.containers["alpha"], cluster.containers["beta"]
    address = cluster.shell("alpha", "ip -4 -br address show eth0").split()[2].partition("/")[0]
    alpha.must("tee", "/root/listener.py", text=LISTENER)
    cluster.shell("alpha", f"{start}; python3 listener.py >received 2>&1 </dev/null &")
    cluster.wait_for(lambda: alpha.run("ls", "/run/listening")[0] == 0, "a listener", PATIENCE)

    def send(protocol, port, text=""):
        command = f"echo {text} >/dev/{protocol}/{address}/{port}"
        return beta.run("timeout", "3", "bash", "-c", command)[0] == 0

    send("udp", 7360, "before")
    assert not send("tcp", 7360)
    cluster.shell("alpha", allow)
    assert send("tcp", 7360) and not send("tcp", 7361)
    send("udp", 7360, "after")
    cluster.wait_for(lambda: cluster.shell("alpha", "cat received"), "a datagram", PATIENCE)
    assert cluster.shell("alpha", "cat received") == "after\n"
    cluster.shell("alpha", allow.replace("failoverd", "failoverd-web"))
    assert send("tcp", 7361)


@pytest.mark.long
@pytest.mark.skipif(earlier.why_impossible() is not None, reason=str(earlier.why_impossible()))
def test_the_packages_of_the_first_release_are_upgraded(cluster, tmp_path):
    """As CHANGELOG.md says: stop the daemons, upgrade, and start the daemons again."""
    archive = earlier.git("archive", earlier.FIRST_RELEASE).stdout
    subprocess.run(["tar", "-x"], input=archive, cwd=tmp_path, check=True)
    earlier.run(tmp_path, "scripts/package")
    install = f"{INSTALL} ./failoverd-drivers_*.deb ./failoverd-web_*.deb --reinstall"
    cluster.start(*cluster.members)
    for name, container in cluster.containers.items():
        cluster.members[name].is_honest = False  # the audit cannot read recordings of 0.9.0
        for package in tmp_path.glob("*.deb"):
            shutil.copy(package, f"/proc/{container.first}/root/srv")
        apt(cluster, name, f"cd /srv; {install}")
        configure(cluster, name)
    cluster.wait_up("web", timeout=PATIENCE)
    epoch = cluster.status("alpha").epoch("web")
    for name in cluster.members:
        cluster.systemctl(name, "stop", UNIT)
    for name in cluster.members:
        assert "warning" not in apt(cluster, name, install)
        assert state(cluster, name=name) == ("enabled", "inactive")
        assert state(cluster, "failoverd-web", name) == ("disabled", "inactive")
        assert cluster.shell(name, "dpkg --verify failoverd failoverd-drivers failoverd-web") == ""
        cluster.systemctl(name, "start", UNIT)
    cluster.wait_up("web", timeout=PATIENCE)
    assert cluster.status("alpha").epoch("web") > epoch

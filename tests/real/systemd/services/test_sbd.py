# SPDX-License-Identifier: Apache-2.0
"""sbd as failoverd-fence(5) sets it up: in its own unit, and with its agent in the unit of ours."""

import os

from real.systemd.conftest import open_lab
from real.systemd.nodes import PATIENCE, EquippedCluster, Manual, make_product
from real.systemd.nodes.fresh import make_installed
from real.systemd.services.test_examples import disk  # noqa: F401

SBD = Manual("failoverd-fence.5").section("SBD")
DEVICE = "/dev/disk/by-id/wwn-0x6001405b"
#: sbd gets no rights, because it would reset this host. So it ends where it would reset its node.
#: /dev/null stands in for its watchdog. `check` refuses that in /etc/default/sbd.
HARMLESS = f"""
mkdir -p /dev/disk/by-id /etc/systemd/system/sbd.service.d
mknod {DEVICE} b 7 MINOR; chown nobody {DEVICE}
cat >/etc/systemd/system/sbd.service.d/lab.conf <<'END'
[Service]
User=nobody
NoNewPrivileges=yes
CapabilityBoundingSet=
Restart=no
RuntimeDirectory=sbd
PIDFile=/run/sbd/pid
EnvironmentFile=/etc/default/sbd-lab
ExecStart=
ExecStart=/usr/sbin/sbd $SBD_OPTS -R -p /run/sbd/pid watch
END
printf 'SBD_WATCHDOG_DEV=/dev/null\\nSBD_MOVE_TO_ROOT_CGROUP=no\\n' >/etc/default/sbd-lab
mkdir -p /etc/systemd/system/failoverd.service.d
cp /usr/share/failoverd/drop-ins/ocf.conf /etc/systemd/system/failoverd.service.d/
"""
ROLE = """
[role ledger]
nodes = alpha, beta
resources = ledger
fence = before-takeover

[resource ledger]
type = process
command = /bin/sleep infinity
"""


def is_watching(cluster, name):
    return cluster.containers[name].run("pgrep", "-f", "^sbd: inquisitor")[0] == 0


def test_sbd_runs_without_pacemaker_and_obeys_the_agent(tmp_path, disk):  # noqa: F811
    system = make_installed("systemd-sbd", ("sbd", "fence-agents"))
    with open_lab() as lab:
        cluster = EquippedCluster(lab, system, make_product(tmp_path, system), timing="lan")
        cluster.start(*cluster.members)
        cluster.everywhere(HARMLESS.replace("MINOR", str(os.minor(os.stat(disk).st_rdev))))
        cluster.shell("alpha", f"sbd -d {DEVICE} -1 10 -4 20 create")
        for name in cluster.nodes:  # these machines have the host name of this host
            option = next(text for text in SBD.code() if text.startswith("SBD_OPTS"))
            cluster.shell(name, f"echo '{option.replace('beta', name)}' >>/etc/default/sbd")
        cluster.everywhere(SBD.block("SBD_PACEMAKER"))
        section = SBD.block("[fence beta]")
        cluster.add(ROLE + section + section.replace("beta", "alpha"))
        cluster.wait_up("ledger", timeout=PATIENCE)
        cluster.bring("ledger", "alpha")
        for name in cluster.nodes:
            assert is_watching(cluster, name)
            rows = cluster.shell(name, "failoverd check || true").splitlines()
            about_fencing = [row for row in rows if " fence " in row]
            assert about_fencing and all(row.startswith("ok ") for row in about_fencing), rows
        cluster.isolate("alpha")
        cluster.wait_up("ledger", "beta", seen_by="beta", timeout=PATIENCE)
        assert not is_watching(cluster, "alpha") and is_watching(cluster, "beta")
        cluster.power_off("alpha")

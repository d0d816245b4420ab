# SPDX-License-Identifier: Apache-2.0
"""fence_scsi on an iSCSI disk. One virtual machine is the target (LIO; tgt refuses PREEMPT AND
ABORT) and all three members; each node has its own initiator name and its own /run."""

import contextlib
import platform
import shutil

import pytest

from lab import guest, paths
from lab.programs import unpack

pytestmark = pytest.mark.skipif(
    platform.machine() != "x86_64" or not shutil.which("qemu-system-x86_64"),
    reason="qemu-system-x86_64 is not installed, or this is another processor",
)

PACKAGES = "open-iscsi sg3-utils fence-agents"
FUNCTIONS = """
soon() { for _ in $(seq 800); do "$@" && return; sleep 1; done; false; }
disk() { echo /dev/$(ls /sys/class/iscsi_session/session$1/device/target*/*/block); }
on() { node=$1; shift; nsenter -m -t $(cat /mnt/$node.pid) failoverd "$@" --config /mnt/ini \\
    --key /mnt/$node.key --state-dir /mnt/$node.state --run-dir /mnt/$node.run; }
"""
TARGET = """
modprobe -a configfs crc32c_generic target_core_file iscsi_target_mod iscsi_tcp sd_mod
mountpoint -q /sys/kernel/config || mount -t configfs none /sys/kernel/config
store=/sys/kernel/config/target/core/fileio_0/disk
group=/sys/kernel/config/target/iscsi/iqn.2020-01.test:disk/tpgt_1
mkdir -p $store; echo fd_dev_name=/mnt/disk,fd_dev_size=8388608 >$store/control
echo 1 >$store/enable
mkdir -p $group/lun/lun_0 $group/np/127.0.0.1:3260; ln -s $store $group/lun/lun_0/disk
echo 0 >$group/attrib/authentication; echo 1 >$group/enable
echo InitiatorName=iqn.2020-01.test:host >/etc/iscsi/initiatorname.iscsi; iscsid
for node in alpha beta; do
    mkdir -p $group/acls/iqn.2020-01.test:$node/lun_0
    ln -s $group/lun/lun_0 $group/acls/iqn.2020-01.test:$node/lun_0/disk
    iscsiadm -m iface -I $node -o new
    iscsiadm -m iface -I $node -o update -n iface.initiatorname -v iqn.2020-01.test:$node
    it="iscsiadm -m node -T iqn.2020-01.test:disk -p 127.0.0.1:3260,1 -I $node"
    $it -o new; $it -o update -n 'node.conn[0].timeo.noop_out_interval' -v 0; $it --login
done
soon ls /dev/sda /dev/sdb
"""
#: Every line of /mnt/writes is a write that reached the disk, or was refused.
WRITER = """
cat >/mnt/writer <<'END'
#!/bin/sh
while sleep 1; do
    dd if=/dev/zero of=/run/disk bs=512 count=1 oflag=direct status=none && is=wrote || is=refused
    echo $FAILOVERD_NODE $is >>/mnt/writes
done
END
chmod +x /mnt/writer
"""
CONFIGURATION = """
cat >/mnt/ini <<END
[cluster]
name = lab
timing = wan
heartbeat = 2s
lease = 20s
gate = off
[node alpha]
address = 127.0.0.1
key = $(failoverd keygen --out /mnt/alpha.key)
[node beta]
address = 127.0.0.2
key = $(failoverd keygen --out /mnt/beta.key)
[witness w1]
address = 127.0.0.3
key = $(failoverd keygen --out /mnt/w1.key)
[role db]
nodes = alpha, beta
resources = writer
fence = before-takeover
[resource writer]
type = process
command = /mnt/writer
user = root
start_timeout = 5m
END
for node in alpha:a1 beta:b2; do
    printf '[fence %s]\\nagent = fence_scsi\\ntimeout = 10m\\nuser = root\\n' ${node%:*}
    printf 'key = %s\\ndevices = /run/disk\\npower_timeout = 300\\n' ${node#*:}
done >>/mnt/ini
session=0
for node in alpha beta w1; do
    session=$((session % 2 + 1))
    unshare -m sh -c "mount -t tmpfs none /run; ln -s $(disk $session) /run/disk
        echo \\$\\$ >/mnt/$node.pid; exec sleep infinity" >/dev/null 2>&1 &
    soon test -s /mnt/$node.pid
done
"""


@pytest.fixture
def machine(tmp_path):
    packages = unpack("scsi-kernel", (guest.PACKAGES, PACKAGES))
    with contextlib.closing(guest.Guest(packages, tmp_path)) as made:
        made.boot()
        made.must(f"install {paths.FAILOVERD} {paths.TOOLS} /usr/sbin")
        made.must("fence_scsi -o metadata")  # its first run compiles Python's library
        for script in (TARGET, WRITER, CONFIGURATION):
            made.must(FUNCTIONS + script)
        yield made
        print(made.run("tail -n 60 /mnt/*.log; uniq -c /mnt/writes")[1])


def test_a_hung_owner_cannot_write_after_the_takeover_and_gets_its_key_back(machine):
    def must(script):
        return machine.must(FUNCTIONS + script)

    def keys():
        return sorted(must("sg_persist -n -i -k /dev/sda | sed -n 's/^ *0x//p'").split())

    must(
        "for node in alpha beta w1; do on $node run >/mnt/$node.log 2>&1 & done\n"
        "soon grep -qs wrote /mnt/writes\n"
        "for node in alpha beta; do\n"
        "soon grep -q 'unfenced: this node has access' /mnt/$node.log; done"
    )
    old = must("head -n 1 /mnt/writes").split()[0]
    new, key = ("beta", "b2") if old == "alpha" else ("alpha", "a1")
    assert keys() == ["a1", "b2"]
    assert "a reservation is held on /run/disk" in must(f"on {new} check")

    # Guard and worker stand still; the writer does not.
    daemon = f"$(pgrep -f '^[^ ]*failoverd.*--key /mnt/{old}[.]key')"
    must(f"kill -STOP {daemon}; soon grep -q '{new} wrote' /mnt/writes")
    assert keys() == [key]
    must(f'soon sh -c \'sed -n "/{new} wrote/,\\$p" /mnt/writes | grep -q "{old} refused"\'')

    must(f"kill -CONT {daemon}")
    must(f"soon sh -c 'test $(grep -c \"unfenced: this node has access\" /mnt/{old}.log) -ge 2'")
    assert keys() == ["a1", "b2"]
    log = must(f"cat /mnt/{old}.log").partition("lease expired")[2]
    assert 0 <= log.find("db: released") < log.find("Powered ON"), log
    writes = must("cat /mnt/writes").splitlines()
    assert f"{old} wrote" not in writes[writes.index(f"{new} wrote") :], "what must never happen"
    assert f"{new} refused" not in writes

    session = 1 if new == "alpha" else 2
    must(f"soon sg_persist -n -o --release -T 5 -K {key} $(disk {session})")
    code, text = machine.run(FUNCTIONS + f"on {old} check")
    assert code != 0 and "/run/disk has no SCSI reservation" in text, text

# SPDX-License-Identifier: Apache-2.0
"""Resource agents that need modules of the kernel or change what all namespaces share, in tables
like those of test_equipped_agents.py. `disk N` makes /dev/loopN. Knows nothing of how they are run.
"""

PACKAGES = (
    "cryptsetup-bin docker-compose docker.io ldirectord libvirt-clients libvirt-daemon"
    " libxml2-utils lvm2 lxc mdadm nfs-kernel-server open-iscsi podman psmisc tgt zfs-fuse",
)

TARGET, SUBSYSTEM = "iqn.2026-01.test:it", "nqn.2026-01.test:it"
NVMET = "/sys/kernel/config/nvmet"
ARRAY = "11111111:22222222:33333333:4444444"
IMAGE = "mkdir -p /mnt/image/dev /mnt/image/proc; cp /bin/busybox /mnt/image\n"


def volume(number):
    return (
        f"modprobe dm_mod; disk {number}; vgcreate g{number} /dev/loop{number}\n"
        f"lvcreate --setautoactivation n -an -Zn -L 8M -n it g{number}"
    )


def array(number):
    """Without AUTO -all, any event for its disk makes udev assemble it."""
    return f"""modprobe raid1; disk {number}
mkdir -p /etc/mdadm; echo AUTO -all >/etc/mdadm/mdadm.conf
mdadm -C /dev/md{number} -R -l 1 -n 2 -u {ARRAY}{number} /dev/loop{number} missing
mkfs.ext4 -q /dev/md{number}; udevadm settle; mdadm -S /dev/md{number}
udevadm trigger --settle /dev/loop{number}
echo ARRAY /dev/md{number} UUID={ARRAY}{number} >/mnt/md{number}
"""


def container(seconds):
    return (
        {
            "image": "localhost/it",
            "run_cmd": f"/busybox sleep {seconds}",
            "force_kill": "true",
            "run_opts": "--network none",
            "monitor_cmd": "/busybox true",
        },
        f"pgrep -fx '/busybox sleep {seconds}'",
    )


TABLES = {
    "lvm": {
        "old": ("LVM", {"volgrpname": "g0"}, "dmsetup info g0-it", volume(0)),
        "new": (
            "LVM-activate",
            {"vgname": "g1", "vg_access_mode": "system_id"},
            "dmsetup info g1-it",
            "echo 'global { system_id_source = \"uname\" }' >/etc/lvm/lvm.conf\n" + volume(1),
        ),
    },
    "raid": {
        "old": (
            "Raid1",
            {"raidconf": "/mnt/md2", "raiddev": "/dev/md2", "udev": "false"},
            "grep md2 /proc/mdstat",
            array(2),
        ),
        "new": (
            "mdraid",
            {"mdadm_conf": "/mnt/md3", "md_dev": "/dev/md3", "wait_for_udev": "false"},
            "grep md3 /proc/mdstat",
            array(3),
        ),
        "mounted": (
            "ManageRAID",
            {"raidname": "it"},
            "grep md4 /proc/mdstat",
            array(4)
            + f"""
mkdir -p /etc/conf.d /mnt/raid /dev/md; udevadm settle; mknod /dev/md/4 b 9 4
echo 'it_UUID={ARRAY}4 it_DEV=md4 it_MOUNTPOINT=/mnt/raid
it_MOUNTOPTIONS=rw it_LOCALDISKS=(/dev/loop4)' >/etc/conf.d/HB-ManageRAID""",
        ),
    },
    "crypt": {
        "it": (
            "crypt",
            {
                "encrypted_dev": "/dev/loop5",
                "crypt_dev": "clear",
                "key_file": "/mnt/luks",
                "crypt_type": "luks1",
            },
            "dmsetup info clear",
            """
modprobe dm_crypt; disk 5; echo secret >/mnt/luks
cryptsetup -q luksFormat --type luks1 --pbkdf-force-iterations 1000 /dev/loop5 /mnt/luks""",
        )
    },
    "sfex": {
        "it": (
            "sfex",
            {"device": "/dev/loop6"},
            "pgrep -x sfex_daemon",
            "disk 6; sfex_init /dev/loop6",
        )
    },
    "nvme": {
        "subsystem": (
            "nvmet-subsystem",
            {"nqn": SUBSYSTEM},
            f"test -d {NVMET}/subsystems/{SUBSYSTEM}",
            "modprobe nvmet-tcp; mount -t configfs none /sys/kernel/config",
        ),
        "namespace": (
            "nvmet-namespace",
            {
                "nqn": SUBSYSTEM,
                "namespace_id": "1",
                "backing_path": "/dev/loop7",
                "uuid": "11111111-2222-4333-8444-555555555555",
            },
            f"grep 1 {NVMET}/subsystems/{SUBSYSTEM}/namespaces/1/enable",
            "disk 7",
        ),
        "port": (
            "nvmet-port",
            {"addr": "127.0.0.1", "nqns": SUBSYSTEM},
            "ss -ltn | grep :4420",
            "",
        ),
    },
    "zfs": {
        "it": (
            "ZFS",
            {"pool": "it", "importargs": "-d /mnt/zfs"},
            "zpool list it",
            """
modprobe fuse; mkdir /mnt/zfs; truncate -s 80M /mnt/zfs/disk; zfs-fuse; soon zpool list
zpool create it /mnt/zfs/disk; zpool export it""",
        )
    },
    "iscsi": {
        "it": (
            "iscsi",
            {"portal": "127.0.0.1:3260", "target": TARGET, "udev": "no"},
            "iscsiadm -m session",
            f"""
modprobe iscsi_tcp; echo InitiatorName={TARGET}.client >/etc/iscsi/initiatorname.iscsi; iscsid
tgtd; soon tgtadm --op new --mode target --tid 1 -T {TARGET}
tgtadm --op bind --mode target --tid 1 -I ALL""",
        )
    },
    # The init script only signals the threads of the server, which does not end them.
    "nfs": {
        "server": (
            "nfsserver",
            {"nfs_init_script": "/etc/init.d/nfs-kernel-server"},
            "pgrep -x nfsd",
            """
sed -i '/^ *stop)/a rpc.nfsd 0' /etc/init.d/nfs-kernel-server
modprobe nfsd; id statd || useradd -r statd; id _rpc || useradd -r _rpc
mkdir -p /run/rpcbind /mnt/export; rpcbind
touch /var/lib/nfs/etab /var/lib/nfs/rmtab; echo '/mnt 127.0.0.9(fsid=9)' >/etc/exports""",
        ),
        "export": (
            "exportfs",
            {"clientspec": "127.0.0.1", "directory": "/mnt/export", "fsid": "1"},
            "exportfs | grep /mnt/export",
            "",
        ),
    },
    "vlan": {
        "it": (
            "iface-vlan",
            {"vlan_interface": "eth0", "vlan_id": "7"},
            "ip link show eth0.7",
            "modprobe 8021q",
        )
    },
    "ipvs": {
        "it": (
            "ldirectord",
            {"configfile": "/mnt/ipvs.cf"},
            "ipvsadm -Ln | grep :80",
            """
printf 'virtual=10.77.0.1:80\\n\\treal=10.77.0.2:80 gate\\n\\tchecktype=on\\n' >/mnt/ipvs.cf""",
        )
    },
    "docker": {
        "one": (
            "docker",
            *container(1001),
            IMAGE
            + """
containerd --root /mnt/containerd --address /run/containerd.sock >/mnt/containerd.log 2>&1 &
soon test -S /run/containerd.sock
dockerd --iptables=false --bridge=none --data-root /mnt/docker \\
    --containerd /run/containerd.sock >/mnt/docker.log 2>&1 &
soon test -S /run/docker.sock; tar -cC /mnt/image . | docker import - localhost/it""",
        ),
        "many": (
            "docker-compose",
            {"dirpath": "/mnt/many"},
            "pgrep -fx '/busybox sleep 1002'",
            """
mkdir /mnt/many; echo 'services: {it: {image: localhost/it, command: /busybox sleep 1002,
  network_mode: none, stop_signal: SIGKILL}}' >/mnt/many/docker-compose.yml""",
        ),
    },
    "podman": {
        "it": (
            "podman",
            *container(1003),
            IMAGE
            + """
printf '[engine]\\ncgroup_manager="cgroupfs"\\nevents_logger="file"\\n' \\
    >/etc/containers/containers.conf
mkdir -p /var/lib/containers; mount -t tmpfs none /var/lib/containers
tar -cC /mnt/image . | podman import - localhost/it""",
        )
    },
    "libvirt": {
        "it": (
            "VirtualDomain",
            {
                "config": "/mnt/domain.xml",
                "hypervisor": "qemu:///system",
                "force_stop": "true",
                "autoset_utilization_cpu": "false",
                "autoset_utilization_host_memory": "false",
                "autoset_utilization_hv_memory": "false",
            },
            "pgrep qemu-system",
            """
useradd -rU libvirt-qemu; groupadd -f kvm; mkdir -p /var/log/libvirt
printf 'stdio_handler="file"\\nsecurity_driver="none"\\n' >/etc/libvirt/qemu.conf
echo '<domain type="qemu">
<name>it</name>
<memory>16384</memory><os><type arch="x86_64">hvm</type></os></domain>' >/mnt/domain.xml
libvirtd -d; soon virsh list""",
        )
    },
    "lxc": {
        "it": (
            "lxc",
            {"container": "it", "config": "/var/lib/lxc/it/config"},
            "pgrep -fx '/busybox sleep 1004'",
            IMAGE
            + """
mkdir -p /var/lib/lxc/it /mnt/v1; mount -t cgroup -o none,name=lxc lxc /mnt/v1
printf 'lxc.%s\\n' rootfs.path=/mnt/image 'init.cmd=/busybox sleep 1004' signal.halt=SIGKILL \\
    net.0.type=empty apparmor.profile=unconfined >/var/lib/lxc/it/config""",
        )
    },
}

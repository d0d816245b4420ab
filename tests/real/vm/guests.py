# SPDX-License-Identifier: Apache-2.0
"""Virtual machines with Debian's kernel, systemd and disks of their own, on the switch of the lab.

QEMU runs inside a machine of the lab, and ends with it. That is a power cut: what the guest has not
handed to its disk is lost. Knows nothing of what runs in the guests.
"""

import base64
import re
import shutil
import socket
import subprocess
import threading

from lab import LabError
from lab.programs import unpack
from real.systemd.nodes import mariadb
from real.systemd.nodes.base import enable, inside, layer, write
from real.systemd.nodes.fresh import make_installed

PACKAGES = (
    "postgresql",
    "python3",
    "drbd-utils",
    "resource-agents",
    "kmod",
    "psmisc",
    "e2fsprogs",
    "busybox-static",
    "nftables",
    "nfs-kernel-server",
)
#: Seconds. The processor is emulated, and five to fifteen times slower for it.
PATIENCE = 900
#: The second disk, which is blank at first.
DISK = "/dev/vdb"

INIT = """#!/busybox sh
for module in /*.ko; do /busybox insmod $module; done
/busybox mkdir /new; /busybox mount -t devtmpfs none /dev
/busybox hostname $name; /busybox ip link set eth0 up; /busybox ip address add $address/24 dev eth0
/busybox mount -t ext4 -o noatime /dev/vda /new
exec /busybox switch_root /new /lib/systemd/systemd
"""
SHELL = """#!/bin/sh
exec </dev/hvc1 >/dev/hvc1
stty raw -echo
echo @@0
while read -r line; do
    sh -ec "$(echo "$line" | base64 -d)" </dev/null >/run/said 2>&1
    code=$?
    cat /run/said; rm /run/said; echo @@$code
done
"""
SHELL_UNIT = """[Service]
ExecStart=/bin/sh /etc/lab-shell
[Install]
WantedBy=multi-user.target
"""
#: The log leaves the machine at once, and so outlasts a power cut.
JOURNAL = "[Journal]\nStorage=none\nForwardToConsole=yes\nTTYPath=/dev/hvc0\nReadKMsg=no\n"
#: Every program that a boot starts costs a good part of a second.
MASKED = """getty.target systemd-logind.service e2scrub_reap.service timers.target
    postgresql.service nfs-server.service nfs-client.target nfs-blkmap.service rpcbind.service
    rpcbind.socket
    systemd-journal-flush.service systemd-update-utmp.service systemd-update-utmp-runlevel.service
    systemd-random-seed.service systemd-binfmt.service proc-sys-fs-binfmt_misc.automount
    dev-hugepages.mount dev-mqueue.mount sys-kernel-debug.mount sys-kernel-tracing.mount
    sys-kernel-config.mount sys-fs-fuse-connections.mount modprobe@.service systemd-pstore.service
    kmod-static-nodes.service systemd-tmpfiles-setup-dev.service systemd-modules-load.service
    systemd-user-sessions.service systemd-udevd.service systemd-udev-trigger.service
    systemd-udevd-control.socket systemd-udevd-kernel.socket ldconfig.service
    ifupdown-pre.service systemd-remount-fs.service logd.service systemd-sysusers.service""".split()
ARGUMENTS = (
    "console=hvc0 loglevel=7 panic=0 mitigations=off apparmor=0 audit=0 norandmaps "
    "no_timer_check tsc=reliable nokaslr init_on_alloc=0 cryptomgr.notests "
    "systemd.show_status=no"
)


def make_system():
    """The layer with the services, over the base of the containers."""
    return make_installed("vm-node", PACKAGES)


def make_mariadb_system():
    return make_installed("vm-mariadb", (*mariadb.PACKAGES, "kmod", "busybox-static", "nftables"))


class Image:
    """What guests boot from: the layers `below`, and what `furnish` writes into their root."""

    def __init__(self, place, below, furnish):
        packages = unpack("vm-kernel", ["linux-image-cloud-amd64"])
        self.kernel = max(packages.glob("boot/vmlinuz-*"))
        self.initrd, self.root = place / "initrd", place / "root.img"
        version = self.kernel.name.removeprefix("vmlinuz-")
        with layer(place, "guest", below) as root:
            shutil.copytree(
                packages / "usr/lib/modules",
                root / "usr/lib/modules",
                symlinks=True,
                dirs_exist_ok=True,
            )
            inside(root, "depmod", version)
            write(root, "etc/lab-shell", SHELL)
            write(root, "etc/systemd/system/lab-shell.service", SHELL_UNIT)
            write(root, "etc/systemd/journald.conf.d/vm.conf", JOURNAL)
            (root / "etc/hostname").unlink(missing_ok=True)
            enable(root, "lab-shell.service")
            inside(root, "systemctl", "mask", *MASKED)
            furnish(root)
            self._pack(root, version, place / "tree")
            subprocess.run(
                [
                    "mke2fs",
                    "-q",
                    "-t",
                    "ext4",
                    "-E",
                    "lazy_itable_init=0",
                    "-d",
                    root,
                    self.root,
                    "2G",
                ],
                check=True,
                capture_output=True,
            )

    def _pack(self, root, version, tree):
        needed = subprocess.check_output(
            [
                "modprobe",
                "-d",
                root,
                "-S",
                version,
                "--show-depends",
                "-a",
                "virtio_pci",
                "virtio_console",
                "virtio_blk",
                "virtio_net",
                "virtio_rng",
            ],
            text=True,
        )
        (tree / "dev").mkdir(parents=True)
        for number, module in enumerate(dict.fromkeys(re.findall(r"insmod (\S+)", needed))):
            shutil.copy(module, tree / f"{number:02}.ko")
        shutil.copy(root / "bin/busybox", tree)
        (tree / "init").write_text(INIT)
        (tree / "init").chmod(0o755)
        subprocess.run(
            f"ls | cpio --quiet -o -H newc >{self.initrd}", shell=True, cwd=tree, check=True
        )


class Guest:
    """One machine through all its boots. Its disks and its log are in `place`."""

    def __init__(self, name, image, place, disk_mib=48):
        self.name, self.image, self.place = name, image, place
        self.program = self._shell = None
        self._is_booted = False
        self._lock = threading.Lock()
        place.mkdir(parents=True, exist_ok=True)
        subprocess.run(["cp", "--sparse=always", image.root, place / "root.img"], check=True)
        with open(place / "data.img", "wb") as disk:
            disk.truncate(disk_mib << 20)

    def power_on(self, port):
        """The guest takes the addresses of this port of a machine over."""
        port.host.ip(
            "address flush dev eth0",
            f"link set eth0 address 02:f1:00:00:00:{port.index:02x}",
            "tuntap add tap0 mode tap",
            "link add bridge0 up type bridge forward_delay 0",
            "link set eth0 master bridge0",
            "link set tap0 master bridge0 up",
        )
        if self._shell:
            self._shell.close()
        self._shell = None
        for name in ("shell", "monitor"):
            (self.place / name).unlink(missing_ok=True)
        # Linux divides the processor among sessions: each machine has a share of its own.
        self.program = port.host.start(
            "qemu",
            [
                "setsid",
                "qemu-system-x86_64",
                "-nodefaults",
                "-no-user-config",
                "-display",
                "none",
                "-accel",
                "tcg",
                "-m",
                "512",
                "-no-reboot",
                "-kernel",
                self.image.kernel,
                "-initrd",
                self.image.initrd,
                "-append",
                f"{ARGUMENTS} name={self.name} address={port.ipv4}",
                *(
                    word
                    for disk in ("root", "data")
                    for word in (
                        "-drive",
                        f"file={self.place}/{disk}.img,format=raw,if=virtio,cache=unsafe",
                    )
                ),
                "-netdev",
                "tap,id=net,ifname=tap0,script=no,downscript=no",
                "-device",
                f"virtio-net,netdev=net,mac={port.mac},romfile=",
                "-device",
                "virtio-rng",
                "-device",
                "virtio-serial",
                "-chardev",
                f"file,id=log,path={self.place}/log,append=on",
                "-device",
                "virtconsole,chardev=log",
                "-monitor",
                f"unix:{self.place}/monitor,server=on,wait=off",
                "-chardev",
                f"socket,id=shell,path={self.place}/shell,server=on,wait=on",
                "-device",
                "virtconsole,chardev=shell",
            ],
        )
        self.program.wait_line("waiting for connection", PATIENCE)
        self._shell = self._connect("shell")
        self._is_booted = False

    def _connect(self, name):
        connection = socket.socket(socket.AF_UNIX)
        connection.settimeout(PATIENCE)
        connection.connect(str(self.place / name))
        return connection

    def _answer(self):
        text = b""
        while not (end := re.search(rb"@@(\d+)\n$", text[-16:])):
            try:
                more = self._shell.recv(65536)
            except OSError:
                more = b""
            if not more:
                raise LabError(f"{self.name} does not answer: {text} {self.program.text()}")
            text += more
        return int(end.group(1)), text[: -len(end.group(0))].decode(errors="replace")

    def run(self, script):
        """Exit code and output of a script of root, once the guest has booted."""
        with self._lock:
            if not self._is_booted:
                self._answer()
                self._is_booted = True
            self._shell.sendall(base64.b64encode(script.encode()) + b"\n")
            return self._answer()

    def must(self, script):
        code, text = self.run(script)
        if code != 0:
            raise LabError(f"{self.name}: {script}: exit code {code}: {text}")
        return text

    def tell_monitor(self, command):
        """`stop` halts the guest and its clocks, and `cont` continues it."""
        with self._connect("monitor") as monitor, monitor.makefile("rb") as lines:
            monitor.sendall(f"{command}\ninfo status\n".encode())
            next(line for line in lines if b"VM status" in line)

    def log(self):
        return (self.place / "log").read_text(errors="replace").replace("\r", "")

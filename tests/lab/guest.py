# SPDX-License-Identifier: Apache-2.0
"""A virtual machine with Debian's kernel and a shell. It sees the files of this host and some
unpacked packages, and keeps what it writes in its memory. Knows nothing of what is run there."""

import base64
import os
import re
import select
import shutil
import subprocess
from pathlib import Path

from .host import LabError

#: To be among the unpacked packages.
PACKAGES = "busybox-static linux-image-amd64 udev"
#: Seconds without output. The processor is emulated.
PATIENCE = 900

INIT = """#!/busybox sh
for module in /*.ko; do /busybox insmod $module; done
/busybox mkdir /host /packages /memory /new
for tag in host packages; do
    /busybox mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 $tag /$tag
done
/busybox mount -t tmpfs none /memory; /busybox mkdir /memory/upper /memory/work
/busybox mount -t overlay none /new \\
    -o lowerdir=/packages:/host,upperdir=/memory/upper,workdir=/memory/work
exec /busybox switch_root /new /bin/sh -c '
export PATH=/usr/sbin:/usr/bin; stty -echo -onlcr; mount -t proc none /proc; echo @@0
while read -r line; do
    sh -ec "$(echo $line | base64 -d)" </dev/null >/said 2>&1; code=$?
    cat /said; rm /said; echo @@$code
done'
"""
BOOT = """
mount -t sysfs none /sys; mount -t cgroup2 none /sys/fs/cgroup; mount -t devtmpfs none /dev
mkdir /dev/pts /dev/shm; mount -t devpts none /dev/pts; ln -s /proc/self/fd /dev/fd
mount -t tmpfs none /run; mount -t tmpfs none /mnt; mkdir /run/lock /run/resource-agents
hostname alpha; echo 127.0.0.1 localhost alpha >/etc/hosts
/lib/systemd/systemd-udevd --daemon --resolve-names=never; modprobe loop
ip link set lo up; ip link add eth0 up type veth peer eth1; ip link set eth1 up
ip address add 10.77.0.1/24 dev eth0
"""


def _root_with(packages, pattern):
    """Packages that this host has installed are not unpacked."""
    return packages if any(packages.glob(pattern)) else Path("/")


def _pack(packages, place):
    """Makes place/initrd with what mounts the rest; returns the kernel."""
    root = _root_with(packages, "boot/vmlinuz-*")
    kernel = max(root.glob("boot/vmlinuz-*"))
    version = kernel.name.removeprefix("vmlinuz-")
    if not (root / "lib/modules" / version / "modules.dep").exists():
        subprocess.run(["depmod", "-b", root, version], check=True)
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
            "9pnet_virtio",
            "9p",
            "overlay",
        ],
        text=True,
    )
    tree = place / "tree"
    tree.mkdir()
    for number, module in enumerate(dict.fromkeys(re.findall(r"insmod (\S+)", needed))):
        shutil.copy(module, tree / f"{number:02}.ko")
    shutil.copy(_root_with(packages, "bin/busybox") / "bin/busybox", tree)
    (tree / "init").write_text(INIT)
    (tree / "init").chmod(0o755)
    subprocess.run("ls | cpio --quiet -o -H newc >../initrd", shell=True, cwd=tree, check=True)
    return kernel


class Guest:
    """Use it with contextlib.closing, and boot it there. It has no network to this host."""

    def __init__(self, packages, place):
        share = "local,security_model=none,readonly=on,multidevs=remap"
        self.process = subprocess.Popen(
            [
                "qemu-system-x86_64",
                "-nodefaults",
                "-no-user-config",
                "-display",
                "none",
                "-accel",
                "tcg",
                "-m",
                "2048",
                "-no-reboot",
                "-serial",
                "stdio",
                "-kernel",
                _pack(packages, place),
                "-initrd",
                place / "initrd",
                "-append",
                "console=ttyS0 loglevel=1 panic=-1 mitigations=off apparmor=0 norandmaps",
                "-virtfs",
                f"{share},mount_tag=host,path=/",
                "-virtfs",
                f"{share},mount_tag=packages,path={packages}",
            ],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            bufsize=0,
        )

    def boot(self):
        self._answer()
        self.must(BOOT)

    def _answer(self):
        text, console = "", self.process.stdout.fileno()
        while not (end := re.search(r"@@(\d+)\n", text)):
            more = select.select([console], [], [], PATIENCE)[0] and os.read(console, 65536)
            if not more:
                raise LabError(f"the virtual machine does not answer: {text}")
            text += more.decode(errors="replace")
        return int(end.group(1)), text[: end.start()]

    def run(self, script):
        """Exit code and output. A line of the console has room for 3000 bytes of script."""
        self.process.stdin.write(base64.b64encode(script.encode()) + b"\n")
        return self._answer()

    def must(self, script):
        code, text = self.run(script)
        assert code == 0, f"{script}\n{text}"
        return text

    def close(self):
        self.process.kill()
        self.process.communicate()

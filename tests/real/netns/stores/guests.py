# SPDX-License-Identifier: Apache-2.0
"""A member of the lab as a virtual machine, so that it has a kernel of its own with clients of NFS
and SMB and their caches. The kernel is Debian's, downloaded once. All that is known of such a
member is its console, and what the client of the lab hears."""

import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from lab import paths
from lab.observe import RESPONDER_PORT

KERNEL = "linux-image-cloud-amd64"
MODULES = (
    "virtio_pci",
    "virtio_net",
    "nfsv4",
    "cifs",
    # What cifs loads when it needs it.
    "nls_utf8",
    "cmac",
    "gcm",
    "ccm",
    "ctr",
    "ghash-generic",
    "sha512_generic",
)
INIT = """#!/bin/busybox sh
set -e
/bin/busybox --install -s /bin
mkdir -p /proc /sys /dev /run/failoverd /state
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs dev /dev
for module in /modules/*; do insmod $module || true; done  # some are for other processors
hostname {name}
ip link set lo up
ip link set eth0 up
ip address add {address}/24 dev eth0
responder {name} {port} &
files="--config /failoverd.ini --key /node.key"
{commands}
failoverd run $files --state-dir /state --run-dir /run/failoverd
"""


def output(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


def fetch_kernel():
    """A directory with `kernel`, and `modules` in the order in which they are loaded."""
    place = paths.BUILD / "stores-kernel"
    if place.exists():
        return place
    with tempfile.TemporaryDirectory(dir=paths.BUILD) as name:
        work = Path(name)
        package = re.search(r"Depends: (\S+)", output("apt-cache", "depends", KERNEL))[1]
        version = package.removeprefix("linux-image-")
        output("apt-get", "-qq", "-o", "APT::Sandbox::User=root", "download", package, cwd=work)
        output("dpkg-deb", "-x", next(work.glob("*.deb")), work)
        output("depmod", "-b", work, version)
        needed = output("modprobe", "-d", work, "-S", version, "--show-depends", "-a", *MODULES)
        (work / "made/modules").mkdir(parents=True)
        for n, module in enumerate(dict.fromkeys(re.findall(r"insmod (\S+)", needed))):
            shutil.copy(module, work / f"made/modules/{n:02}-{Path(module).name}")
        shutil.copy(work / f"boot/vmlinuz-{version}", work / "made/kernel")
        (work / "made").rename(place)
    return place


def make_initrd(member, kernel, init):
    tree, initrd = member.directory / "tree", member.directory / "initrd"
    shutil.copytree(kernel / "modules", tree / "modules")
    programs = [paths.FAILOVERD, paths.TOOLS, paths.tool("responder")]
    output(
        "cp",
        "--parents",
        "-L",
        "/etc/passwd",
        "/etc/group",
        *set(re.findall(r"(/\S+) \(0x", output("ldd", *programs))),
        tree,
    )
    output("install", "-D", "-t", tree / "bin", shutil.which("busybox"), *programs)
    for name in "failoverd.ini", "node.key":
        shutil.copy(member.directory / name, tree)
    (tree / "init").write_text(init)
    (tree / "init").chmod(0o755)
    output(
        "cpio",
        "--quiet",
        "-o",
        "-H",
        "newc",
        "-O",
        initrd,
        cwd=tree,
        input=output("find", ".", cwd=tree),
    )
    return initrd


def boot(cluster, name, commands):
    """Takes the member's place on the network, runs the commands and then the daemon; QEMU."""
    member, port, kernel = cluster.members[name], cluster.switch.ports[name][0], fetch_kernel()
    init = INIT.format(name=name, address=port.ipv4, port=RESPONDER_PORT, commands=commands)
    member.host.ip(
        "address flush dev eth0",
        f"link set eth0 address 06{port.mac[2:]}",
        "link add br0 up type bridge forward_delay 0",
        "tuntap add tap0 mode tap",
        "link set eth0 master br0",
        "link set tap0 master br0 up",
    )
    return member.host.start(
        "qemu",
        [
            "qemu-system-x86_64",
            "-nodefaults",
            "-no-user-config",
            "-display",
            "none",
            "-no-reboot",
            "-accel",
            "tcg",
            "-cpu",
            "qemu64,+rdrand",
            "-m",
            "256",
            "-serial",
            "stdio",
            "-kernel",
            kernel / "kernel",
            "-initrd",
            make_initrd(member, kernel, init),
            "-append",
            "console=ttyS0 quiet panic=-1",
            "-netdev",
            "tap,id=net,ifname=tap0,script=no,downscript=no",
            "-device",
            f"virtio-net-pci,netdev=net,mac={port.mac},romfile=",
        ],
    )

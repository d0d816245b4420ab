# SPDX-License-Identifier: Apache-2.0
"""What the virtual machines are made of, built once: see run."""

import os
import pathlib
import shutil
import subprocess

import pytest


from real.systemd import nodes
from lab import verdict, why_impossible
from real.vm.vm import QEMU, Machine


def pytest_configure():
    verdict.end_in_order()


@pytest.fixture(scope="session")
def guests_are_possible():
    """For machines with systemd, disks and a network."""
    reason = why_impossible() or nodes.why_impossible()
    if shutil.which(QEMU) is None or not os.path.exists("/dev/net/tun"):
        reason = f"{QEMU} is not installed, or there is no /dev/net/tun"
    if reason:
        pytest.skip(reason)


def made(name, tmp_path):
    build = pathlib.Path(os.environ.get("VM_BUILD", ""))
    if shutil.which(QEMU) is None:
        pytest.skip(f"{QEMU} is not installed")
    if not (build / name).exists():
        pytest.skip(f"tests/real/vm/run has not built {name}: is there a failoverd to put into it?")

    def make(scenario, initrd=build / name, **options):
        return Machine(str(build / "kernel"), str(initrd), scenario, str(tmp_path), **options)

    make.initrd = build / name
    return make


@pytest.fixture
def machine(tmp_path):
    """A machine whose only program is the policy of the watchdog with its device."""
    return made("initrd", tmp_path)


@pytest.fixture
def cluster(tmp_path):
    """A machine in which a whole cluster lives."""
    return made("initrd-cluster", tmp_path)


@pytest.fixture
def scripted(cluster, tmp_path):
    """The same machine with this hardware, and with a shell script as its first program."""

    def make(hardware, script):
        (tmp_path / "init").write_text(f"#!/busybox sh\n{script}")
        (tmp_path / "init").chmod(0o755)
        more = subprocess.check_output(
            ["cpio", "--quiet", "-o", "-H", "newc"], input=b"init\n", cwd=tmp_path
        )
        # The kernel unpacks one archive over the other.
        (tmp_path / "initrd").write_bytes(cluster.initrd.read_bytes() + more)
        return cluster("", tmp_path / "initrd", hardware=hardware)

    return make

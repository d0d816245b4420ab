# SPDX-License-Identifier: Apache-2.0
"""The disks of the lab: each fault shows inside the machine, ends, and leaves nothing behind."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from lab import Lab, boottime, disks

pytestmark = pytest.mark.skipif(bool(disks.why_impossible()), reason=disks.why_impossible() or "")


@pytest.fixture
def machine():
    with Lab(is_in_memory=True) as lab:
        host = lab.host("alpha")
        (lab.directory / "data").mkdir()
        (lab.directory / "data/old").write_text("kept")
        disk = disks.Disk(lab, "alpha", lab.directory / "data", 64)
        disk.mount_in(host, disk.path)
        yield host, disk
    wait_detached(lab, lab.directory)


def wait_detached(lab, directory):
    def attached():
        listed = subprocess.run(["losetup"], capture_output=True, text=True, check=True).stdout
        return str(directory.name) in listed

    lab.wait_for(lambda: not attached(), 10, "the loop devices are detached")


def write(host, disk, count=1):
    words = ["if=/dev/zero", f"of={disk.path}/new", "bs=64k", f"count={count}", "oflag=sync"]
    return host.start("writer", ["dd", *words])


def waits(program, seconds=0.5):
    end = boottime() + seconds
    program.news.wait_for(lambda: boottime() > end, seconds + 5, "the end of the wait")
    return program.is_running()


@pytest.mark.parametrize("fault", ["hang", "stop_device"])
def test_a_write_waits_for_a_hung_disk(machine, fault):
    host, disk = machine
    with getattr(disk, fault)():
        assert waits(writer := write(host, disk))
    assert writer.wait_end(10) == 0
    getattr(disk, fault)()
    assert waits(write(host, disk))  # the lab closes while the disk hangs


def test_a_write_passes_between_two_stalls(machine):
    host, disk = machine
    with disk.stall(2, 3):
        assert waits(writer := write(host, disk))
        assert writer.wait_end(10) == 0


@pytest.mark.skipif(bool(disks.why_no_throttle()), reason=disks.why_no_throttle() or "")
def test_a_throttled_disk_is_slow(machine):
    host, disk = machine
    with disk.throttle(5):
        assert waits(writer := write(host, disk, 20), 1.5)
    assert writer.wait_end(10) == 0


def test_a_full_disk_takes_no_write(machine):
    host, disk = machine
    with disk.fill(left_mib=2):
        assert round(shutil.disk_usage(disk.path).free / disks.MIB) == 2
        disk.fill()
        write(host, disk).wait_line("No space left")
    assert write(host, disk).wait_end(10) == 0


def test_a_read_only_disk_refuses_also_open_files(machine):
    host, disk = machine
    subprocess.run(["sync", "--file-system", disk.path], check=True)
    script = (
        f"exec 3>>{disk.path}/open; echo on; while /bin/echo x >&3; do sleep .1; done; sleep 99"
    )
    holder = host.start("holder", ["sh", "-c", script])
    holder.wait_line("on")
    with disk.make_read_only():
        holder.wait_line("Read-only file system")
    assert holder.wait_end(10) == 128 + 9
    assert write(host, disk).wait_end(10) == 0
    assert (disk.path / "old").read_text() == "kept" and (disk.path / "new").exists()


def test_a_killed_test_leaves_no_frozen_disk():
    script = """import os
from lab import Lab, disks
lab = Lab(is_in_memory=True)
disk = disks.Disk(lab, "alpha", lab.directory / "data", 64)
disk.hang()
disk.stop_device()
print(lab.directory, flush=True)
os.kill(os.getpid(), 9)"""
    tests = Path(disks.__file__).parents[1]
    done = subprocess.run([sys.executable, "-c", script], cwd=tests, stdout=subprocess.PIPE)
    with Lab() as lab:
        wait_detached(lab, Path(done.stdout.decode().strip()))

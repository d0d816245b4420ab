# SPDX-License-Identifier: Apache-2.0
"""A disk of its own for the data of a machine, which a test can make hung, slow, full or read-only.

Give the disks before the servers start. PostgreSQL and MariaDB:

    cluster = make(PostgresCluster)  # or MariaCluster
    disks = cluster.give_data_disks()
    cluster.boot().seed()
    with disks["alpha"].hang():
        cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)

Redis and a directory, with a Store of real/netns/data/test_async_copies.py:

    disks = give_disks(store.cluster, store.data)

A plain service, whose directory has the same path on each node:

    disks = give_disks(cluster, cluster.lab.directory / "data")

A second file system, for example for the WAL:

    wal = give_disks(cluster, cluster.lab.directory / "wal", part="wal")

A fault begins with its call. It ends with the `with` block, or with `mend()`. A power cut also ends
a hang, because the processes of the machine could not end otherwise. The lab removes the disks when
it closes, even if the test's process is killed.
"""

import contextlib
import errno
import fcntl
import os
import shutil
import signal
import subprocess
import threading
from pathlib import Path

from .groups import find_root
from .host import LabError, name_of

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
MIB = 1 << 20
BLOCK = 4096
#: The images are sparse, so only what is written takes space.
SIZE_MIB = 1024
#: Root has no reserve, so a full disk is full for every user.
MKFS = f"mkfs.ext4 -qF -b {BLOCK} -m 0 -e remount-ro -E lazy_itable_init=1,lazy_journal_init=1"
#: Cleans up when its input ends. A line of input names the device that is throttled.
KEEPER = """
while read -r line; do device=$line; done
for way in ${device:+read write}; do echo "$device 0" >"$3/blkio.throttle.${way}_iops_device"; done
for place in "$1" "$2"; do mountpoint -q "$place" && fsfreeze --unfreeze "$place"; done
for place in "$2" "$1"; do umount --lazy "$place"; done
"""


def why_impossible():
    """None, or why this host can give a machine no such disk."""
    for program in ("mkfs.ext4", "e2fsck", "fsfreeze"):
        if shutil.which(program) is None:
            return f"the program {program} is not installed"
    is_root = Path("/proc/self/uid_map").read_text().split() == ["0", "0", "4294967295"]
    if not is_root:
        return "only root can mount a disk"
    if not os.access("/dev/loop-control", os.W_OK):
        return "no loop device may be used here"
    return None


def why_no_throttle():
    """The newer hierarchy cannot limit the root group, in which the journal is written."""
    root = find_root("blkio")
    return None if root else "a disk can be throttled only with version 1 of control groups"


def run(*command, accepted=(0,)):
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True)
    if done.returncode not in accepted:
        raise LabError(f"{' '.join(done.args)}: {done.stdout}{done.stderr}")


def make_image(image, mib):
    with open(image, "wb") as file:
        file.truncate(mib * MIB)
    run(*MKFS.split(), image)


def mount(image, place):
    run("mount", "-o", "loop,noinit_itable", image, place)


@contextlib.contextmanager
def opened(directory):
    descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def freeze(place):
    with opened(place) as descriptor:
        fcntl.ioctl(descriptor, FIFREEZE, 0)


def thaw(place):
    with opened(place) as descriptor:
        fcntl.ioctl(descriptor, FITHAW, 0)


def uses(pid, device):
    """Whether the process has a file or its working directory on the device."""
    process = Path("/proc", str(pid))
    with contextlib.suppress(OSError):
        for link in (process / "cwd", *(process / "fd").iterdir()):
            with contextlib.suppress(OSError):
                if link.stat().st_dev == device:
                    return True
    return False


class Disk:
    """An ext4 file system at `path`, which takes over the files that are there. The test sees it,
    and so does each machine that is powered on later. `machine` is the name of the machine that
    uses it. Its image lies in a second file system, which `stop_device` freezes."""

    def __init__(self, lab, machine, path, mib=SIZE_MIB):
        if reason := why_impossible():
            raise LabError(reason)
        self.lab, self.machine, self.path = lab, machine, path
        self._below = path.with_name(f"{path.name}.device")
        self._image = self._below / "0"
        #: What ends each present fault. The first list has the faults that make processes wait.
        self._waits, self._damages = [], []
        self._groups = (find_root("blkio") or [""])[0]
        for directory in (path, self._below):
            directory.mkdir(parents=True, exist_ok=True)
        self._keeper = subprocess.Popen(
            ["sh", "-c", KEEPER, "keeper", self._below, path, self._groups],
            stdin=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            bufsize=0,
            start_new_session=True,
        )
        lab.at_power_off(machine, self._end_waits)
        lab.at_close(self._close)
        self._create(mib)

    def _create(self, mib):
        outer = self._below.with_suffix(".image")
        make_image(outer, 3 * mib + 256)
        mount(outer, self._below)
        make_image(self._image, mib)
        with opened(self.path) as before:
            mount(self._image, self.path)
            (self.path / "lost+found").rmdir()
            run("cp", "-a", f"/proc/{os.getpid()}/fd/{before}/.", self.path)

    def _close(self):
        self._end_waits()
        for end in self._damages:
            if end != self._repair:
                end()
        self._keeper.communicate()

    # the device

    @property
    def number(self):
        """MAJOR:MINOR. It changes when a read-only disk is mended."""
        device = self.path.stat().st_dev
        return f"{os.major(device)}:{os.minor(device)}"

    @property
    def device(self):
        return Path("/dev", Path("/sys/dev/block", self.number).resolve().name)

    def mount_in(self, host, *places):
        """Mounts it in a machine that is already on, over whatever is at these places."""
        for place in places:
            code, text = host.run(["mount", self.device, place])
            if code != 0:
                raise LabError(f"{host.name}: cannot mount {self.device} on {place}: {text}")

    # faults

    def hang(self):
        """Every change of a file waits, and SIGKILL does not end the wait. Reads work."""
        return self._frozen(self.path)

    def stop_device(self):
        """The device completes no write. The page cache still takes writes, and each sync waits."""
        return self._frozen(self._below)

    def throttle(self, per_second):
        """The device completes only so many reads, and as many writes. A sync takes about three."""
        if reason := why_no_throttle():
            raise LabError(reason)
        number = self.number

        def limit(value, remembered):
            for way in ("read", "write"):
                (self._groups / f"blkio.throttle.{way}_iops_device").write_text(f"{number} {value}")
            self._keeper.stdin.write(f"{remembered}\n".encode())

        limit(per_second, number)
        return self._until_mended(self._waits, lambda: limit(0, ""))

    def stall(self, seconds, every):
        """Hangs for the first `seconds` of each period of `every` seconds."""
        is_over = threading.Event()

        def repeat():
            while True:
                is_over.wait(seconds)
                thaw(self.path)
                if is_over.wait(every - seconds):
                    return
                freeze(self.path)

        def end():
            is_over.set()
            thread.join()

        freeze(self.path)
        thread = threading.Thread(target=repeat, daemon=True)
        thread.start()
        return self._until_mended(self._waits, end)

    def fill(self, left_mib=0):
        """Takes all free space but `left_mib`. The filler has no name, so no driver copies it.
        A second call takes what has become free since, or leaves less."""
        filler = os.open(self.path, os.O_TMPFILE | os.O_WRONLY)
        fault = self._until_mended(self._damages, lambda: os.close(filler))
        # Delayed allocations reserve more than they will need.
        run("sync", "--file-system", self.path)
        size, left = 0, round(left_mib * MIB)
        while (wanted := shutil.disk_usage(self.path).free - left) >= BLOCK:
            step = max(wanted // 2 // BLOCK, 1) * BLOCK
            try:
                os.posix_fallocate(filler, size, step)
            except OSError as error:
                if error.errno != errno.ENOSPC:
                    raise
                # The last blocks may be of no use to a file that needs one for its extents.
                if step == BLOCK:
                    break
            size += step
        return fault

    def make_read_only(self):
        """ext4 finds an error: every write fails with EROFS, also to files that are open. Recent
        kernels do not show that in statvfs(3), and only as `emergency_ro` in the mount options.

        Only a new mount ends this state. So `mend` does what an administrator would: it checks the
        file system, mounts it again, and kills the processes that have files open on the old
        mount, except for failoverd's. What was not synced is lost."""
        Path("/sys/fs/ext4", self.device.name, "trigger_fs_error").write_text("a test")
        return self._until_mended(self._damages, self._repair)

    def mend(self):
        """Ends all faults."""
        self._end_waits()
        while self._damages:
            self._damages.pop()()

    def _frozen(self, place):
        freeze(place)
        return self._until_mended(self._waits, lambda: thaw(place))

    def _until_mended(self, ends, end):
        ends.append(end)
        return Fault(self)

    def _end_waits(self):
        while self._waits:
            self._waits.pop()()

    def _repair(self):
        """A copy is mounted over the broken file system, so its place is never empty."""
        number, device, broken = self.number, self.path.stat().st_dev, self._image
        self._image = broken.with_name(str(int(broken.name) + 1))
        run("cp", "--sparse=always", broken, self._image)
        run("e2fsck", "-fy", self._image, accepted=(0, 1))
        run("umount", "--lazy", self.path)
        mount(self._image, self.path)
        with contextlib.suppress(OSError):
            (self.path / "lost+found").rmdir()
        broken.unlink()
        for host in self.lab.hosts:
            if host.name == self.machine and host.is_on():
                self._replace_in(host, number, device)

    def _replace_in(self, host, number, device):
        mounts = map(str.split, Path(f"/proc/{host.pid}/mountinfo").read_text().splitlines())
        self.mount_in(host, *{words[4] for words in mounts if words[2] == number})
        for pid in host.pids():
            if not name_of(pid).startswith("failoverd") and uses(pid, device):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)


class Fault:
    """Mends the disk at the end of a `with` block."""

    def __init__(self, disk):
        self.disk = disk

    def __enter__(self):
        return self.disk

    def __exit__(self, *_):
        self.disk.mend()


def give_disks(cluster, place, part="disk", mib=SIZE_MIB):
    """Gives each node a Disk, and returns them by name. The node sees its disk at `place`, and the
    test at `part` in the member's directory. After a power cut the node has only the latter path,
    until the test binds that to `place` again, as the clusters of databases and a Store do."""
    Path(place).mkdir(exist_ok=True)
    disks = {}
    for name in cluster.nodes:
        member = cluster.members[name]
        disks[name] = Disk(cluster.lab, name, member.directory / part, mib)
        disks[name].mount_in(member.host, disks[name].path, place)
    return disks

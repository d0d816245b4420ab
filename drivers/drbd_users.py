# SPDX-License-Identifier: Apache-2.0
"""Makes sure that nothing learns of the success of a frozen write, which DRBD reports at a thaw.

Processes with an open file are killed. That leaves servers in the kernel, such as that of NFS, and
calls that need no open file. They get an error from a file system that was shut down.
"""

import os
import sys
import time

import driver

#: The ioctl with which ext4 and XFS fail all requests, and its flag against any further write.
SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, 2


def devices_on(name: str) -> set[int]:
    """Returns the device numbers of a block device and of all devices stacked on it."""
    place = f"/sys/class/block/{name}"
    found = {os.makedev(*map(int, driver.read(f"{place}/dev", "").split(":")))}
    return found.union(*map(devices_on, os.listdir(f"{place}/holders")))


def uses(pid: str, devices: set[int]) -> bool:
    """Returns whether a process has one of the devices, or a file on one, open or mapped."""
    for place in (f"/proc/{pid}/fd", f"/proc/{pid}/map_files"):
        for name in os.listdir(place):
            try:
                file = os.stat(f"{place}/{name}")
            except OSError:
                continue
            is_block_device = file.st_mode >> 12 == 6
            if (file.st_rdev if is_block_device else file.st_dev) in devices:
                return True
    return False


def kill_users(devices: set[int]) -> None:
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            if uses(pid, devices):
                os.kill(int(pid), 9)
        except (FileNotFoundError, ProcessLookupError):
            pass


def mount_points(devices: set[int]) -> list[str]:
    """Returns one mount point for each file system on the devices."""
    mounts = map(str.split, driver.read("/proc/self/mountinfo", "").splitlines())
    places = {os.makedev(*map(int, words[2].split(":"))): words[4] for words in mounts}
    return [unescape(places[device]) for device in devices & places.keys()]


def unescape(path: str) -> str:
    first, *rest = path.split("\\")
    return first + "".join(chr(int(part[:3], 8)) + part[3:] for part in rest)


def request_shutdown(place: str, devices: set[int]) -> None:
    import fcntl

    try:
        descriptor = os.open(place, os.O_RDONLY)
        if os.fstat(descriptor).st_dev in devices:  # it may have been unmounted meanwhile
            fcntl.ioctl(descriptor, SHUTDOWN, NO_LOG_FLUSH.to_bytes(4, sys.byteorder))
    except OSError as error:
        driver.say(f"cannot shut down the file system at {place}: {error.strerror}")


def shut_down(place: str, devices: set[int]) -> "int | None":
    """Shuts a file system down. ext4 then waits for the frozen disk to note that, so a child makes
    the request. Returns the child if it is still waiting."""
    while True:
        if not (child := os.fork()):
            try:
                request_shutdown(place, devices)
            finally:
                os._exit(0)
        while not (ended := os.waitpid(child, os.WNOHANG))[0]:
            if f"{SHUTDOWN:x}" in driver.read(f"/proc/{child}/syscall", ""):
                return child
            time.sleep(0.01)
        if ended[1] == 0:  # otherwise the agent that unmounts has killed it
            return None


def silence(device: str) -> list[int]:
    """Returns the children for which to wait after the thaw."""
    devices = devices_on(os.path.basename(device))
    kill_users(devices)
    return list(filter(None, [shut_down(place, devices) for place in mount_points(devices)]))

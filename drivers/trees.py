# SPDX-License-Identifier: Apache-2.0
"""Locks, measures, moves and deletes trees of files, for drivers that replace their data."""

import errno
import fcntl
import os
import shutil
import time

import driver
from driver import say


def sync_tree(top: str) -> None:
    """Flushes a directory tree to disk, and prints progress once a second."""
    reported = time.monotonic()
    for directory, _, names in os.walk(top, followlinks=True):
        for path in (*(f"{directory}/{name}" for name in names), directory):
            driver.sync(path)
            if time.monotonic() > reported + 1:
                reported = time.monotonic()
                say(f"writing {path} to disk")


def is_mount_point(path: str) -> bool:
    """Returns whether `path` is a mount point. os.path.ismount misses some bind mounts."""
    mounts = (line.split()[4] for line in driver.read("/proc/self/mountinfo", "").splitlines())
    return path.replace(" ", "\\040") in mounts


def delete(path: str) -> None:
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    elif os.path.lexists(path):
        os.unlink(path)


def move_entry(source: str, target: str) -> None:
    """Moves a file or tree, even between file systems. The source is deleted only when the target
    is on disk."""
    try:
        os.rename(source, target)
    except OSError as error:
        if error.errno != errno.EXDEV:
            raise
        partial = target + ".partial"
        if os.path.islink(source):
            os.symlink(os.readlink(source), partial)
        elif os.path.isdir(source):
            sync_tree(shutil.copytree(source, partial, symlinks=True))
        else:
            driver.sync(shutil.copy2(source, partial))
        os.rename(partial, target)
    driver.sync(os.path.dirname(target))
    delete(source)


def size_of(top: str) -> int:
    walk = os.walk(top)
    return sum(os.lstat(f"{where}/{name}").st_size for where, _, names in walk for name in names)


def try_lock(descriptor: int) -> bool:
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True

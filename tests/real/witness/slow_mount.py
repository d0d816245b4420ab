# SPDX-License-Identifier: Apache-2.0
"""Mounts a directory at another place (FUSE), as a share that is slow or hangs.

usage: slow_mount.py DIRECTORY PLACE DELAY-FILE [writes]

Each access of a witness opens its identity once, and that takes as many seconds as the file says.
Meanwhile the kernel does not let the caller go, even if it is killed. With `writes`, each write
and each question about free space takes that long instead.
"""

import os
import pathlib
import sys
import time

import fusepy

IDENTITY = "/failoverd-witness"
LOOK_AGAIN_S = 0.02


class Mount(fusepy.Operations):
    def __init__(self, directory, delay_file, delays_writes):
        self.directory, self.delay_file = directory, pathlib.Path(delay_file)
        self.delays_writes = delays_writes

    def wait_if(self, is_delayed):
        since = time.monotonic()
        while is_delayed and time.monotonic() - since < float(self.delay_file.read_text()):
            time.sleep(LOOK_AGAIN_S)

    def init(self, _):
        print("mounted", flush=True)

    def getattr(self, path, _=None):
        found = os.lstat(self.directory + path)
        return {key: getattr(found, key) for key in ("st_mode", "st_nlink", "st_size", "st_mtime")}

    def readdir(self, path, _):
        return os.listdir(self.directory + path)

    def open(self, path, flags):
        self.wait_if(path == IDENTITY)
        return os.open(self.directory + path, flags)

    def create(self, path, mode):
        return os.open(self.directory + path, os.O_RDWR | os.O_CREAT | os.O_EXCL, mode)

    def chmod(self, path, mode):
        os.chmod(self.directory + path, mode)

    def statfs(self, _):
        self.wait_if(self.delays_writes)
        return {}

    def read(self, _, size, offset, file):
        return os.pread(file, size, offset)

    def write(self, _, data, offset, file):
        self.wait_if(self.delays_writes)
        return os.pwrite(file, data, offset)

    def release(self, _, file):
        os.close(file)

    def link(self, new, old):
        os.link(self.directory + old, self.directory + new)

    def unlink(self, path):
        os.unlink(self.directory + path)


if __name__ == "__main__":
    fusepy.FUSE(
        Mount(sys.argv[1], sys.argv[3], sys.argv[4:] == ["writes"]),
        sys.argv[2],
        foreground=True,
        hard_remove=True,
        attr_timeout=0,
        entry_timeout=0,
    )

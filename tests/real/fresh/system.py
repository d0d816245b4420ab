# SPDX-License-Identifier: Apache-2.0
"""A minimal Debian in a directory, and a login on its terminal. It shares the kernel and the
network of this host. Knows nothing of what is typed."""

import os
import pty
import re
import resource
import select
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import NamedTuple

USER = "olga"
#: Seconds without any output. The build is silent, and a slow host may need long for it.
PATIENCE = 3600
PROMPT = r"PS1='\nended with $?.\n'"
ENDED = re.compile(r"^ended with (\d+)\.", re.M)

#: A chroot would not do: the kernel refuses user namespaces in it. A container would take
#: capabilities from root. The shell stays as the first process, to reap orphans. /dev/shm is not
#: shared: a lab removes the directories there whose processes it does not see. Nor is /sys/fs/bpf:
#: the package gives a directory there to its user.
ENTER = """set -e
mount --bind "$1" "$1"
mount -o remount,bind,suid,exec "$1"
cd "$1"
mount -t proc proc proc
mount --rbind /sys sys
[ ! -d sys/fs/bpf ] || mount -t bpf -o mode=700 bpf sys/fs/bpf
mount --rbind /dev dev
mount -t tmpfs tmpfs dev/shm
mount -t tmpfs -o mode=755 tmpfs run
pivot_root . mnt
umount --lazy /mnt
env -i TERM=dumb /sbin/runuser --login "$2"
"""


class Typed(NamedTuple):
    code: int
    screen: str
    seconds: float
    processor: float


def _mirror():
    """Where this host gets Debian from; if it does not, mmdebstrap chooses."""
    out = subprocess.run(
        [
            "apt-get",
            "indextargets",
            "--format",
            "$(REPO_URI)",
            "Created-By: Packages",
            "Label: Debian",
            "Component: main",
        ],
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    return out.split()[:1]


def _processor():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


class System:
    def __init__(self, root, user):
        """`user`: root, or USER, who may use sudo."""
        self.root, self.user = root, user
        self.sources = root / ("root" if user == "root" else f"home/{user}") / "failoverd"
        self.log = Path(f"{root}.log")

    def _inside(self, *command):
        subprocess.run(["chroot", self.root, *command], check=True)

    def make(self, suite):
        self.remove()
        self.root.parent.mkdir(parents=True, exist_ok=True)
        more = [] if self.user == "root" else ["--include=sudo"]
        # If it is killed, none of this host's directories stays mounted where remove() deletes.
        subprocess.run(
            [
                "unshare",
                "--mount",
                "mmdebstrap",
                "--quiet",
                "--mode=root",
                "--variant=minbase",
                *more,
                suite,
                self.root,
                *_mirror(),
            ],
            check=True,
        )
        shutil.copy("/etc/hosts", self.root / "etc")
        if self.user != "root":
            self._inside("useradd", "--create-home", "--shell", "/bin/bash", self.user)
            (self.root / "etc/sudoers.d/lab").write_text(f"{self.user} ALL=(ALL) NOPASSWD: ALL\n")

    def remove(self):
        if self.root.exists():
            shutil.rmtree(self.root)
        self.log.unlink(missing_ok=True)

    def take(self, sources):
        """Copies them to ~/failoverd, without history and without what was built or fetched."""

        def ignored(directory, names):
            if directory == str(sources / "subprojects"):
                return [name for name in names if not name.endswith((".wrap", "packagefiles"))]
            builds = ["build*"] if directory == str(sources) else []
            return shutil.ignore_patterns(".git", "__pycache__", *builds)(directory, names)

        shutil.copytree(sources, self.sources, symlinks=True, ignore=ignored, dirs_exist_ok=True)
        self._inside("chown", "-R", f"{self.user}:", f"/{self.sources.relative_to(self.root)}")

    def type(self, command, answers):
        """Logs in and types it in ~/failoverd. `answers`: the keys to press each time that these
        words appear. The screen is also appended to the log."""
        began, used = time.monotonic(), _processor()
        pid, terminal = pty.fork()
        if pid == 0:
            # Python ignores the one, and a job in the background the other.
            for number in (signal.SIGPIPE, signal.SIGINT):
                signal.signal(number, signal.SIG_DFL)
            os.execvp(
                "unshare",
                [
                    "unshare",
                    "--mount",
                    "--pid",
                    "--ipc",
                    "--kill-child",
                    "sh",
                    "-c",
                    ENTER,
                    "sh",
                    self.root,
                    self.user,
                ],
            )
        try:
            os.write(terminal, f"cd failoverd; {PROMPT}\n".encode())
            self._watch(terminal, {})
            os.write(terminal, f"{command}\n".encode())
            code, screen = self._watch(terminal, answers)
            os.write(terminal, b"exit\n")
        except BaseException:
            os.kill(pid, signal.SIGKILL)
            raise
        finally:
            os.waitpid(pid, 0)
            os.close(terminal)
        return Typed(code, screen, time.monotonic() - began, _processor() - used)

    def _watch(self, terminal, answers):
        """(exit code, all that appeared) at the next prompt."""
        screen, answered = "", 0
        with self.log.open("a") as log:
            while not (ended := ENDED.search(screen)):
                assert select.select([terminal], [], [], PATIENCE)[0], f"it hangs: {screen[-2000:]}"
                text = os.read(terminal, 65536).decode(errors="replace").replace("\r", "")
                log.write(text)
                log.flush()
                screen += text
                for words, keys in answers.items():
                    if words in screen[answered:]:
                        answered = len(screen)
                        os.write(terminal, keys.encode())
        return int(ended[1]), screen

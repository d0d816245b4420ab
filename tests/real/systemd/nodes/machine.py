# SPDX-License-Identifier: Apache-2.0
"""systemd as the first process of a machine, in a container of its own.

The container runs inside the machine's namespaces, so that pulling the plug of the machine ends it
like everything else. Knows nothing of failoverd.
"""

import os
import subprocess
from pathlib import Path
from typing import NamedTuple

from lab import LabError

#: How systemd-nspawn ends when the container wants to boot again.
REBOOT = 133
BOOT_TIMEOUT = 90

#: Inside the machine: its own view of the control groups, all of version 2; a BPF file system that
#: lasts until the next boot; and the container.
BOOT = """set -e
lower=$1 directory=$2 group=$3 name=$4
shift 4
if ! [ -d /run/root ]; then
    mount -t tmpfs tmpfs /run
    mkdir -p /run/root /run/systemd/nspawn
    mount -t overlay overlay \
        -o "lowerdir=$lower,upperdir=$directory/upper,workdir=$directory/work" /run/root
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
fi
mkdir -p "/sys/fs/cgroup/$group"
echo 0 >"/sys/fs/cgroup/$group/cgroup.procs"
umount /sys/fs/bpf 2>/dev/null || true
mount -t bpf -o mode=0700 bpf /sys/fs/bpf
export SYSTEMD_NSPAWN_API_VFS_WRITABLE=network
exec systemd-nspawn --quiet --boot --keep-unit --register=no --machine="$name" \
    --directory=/run/root --network-namespace-path=/proc/1/ns/net --bind=/sys/fs/bpf \
    --capability=CAP_NET_ADMIN,CAP_IPC_LOCK,CAP_BPF,CAP_PERFMON \
    --system-call-filter='bpf perf_event_open open_by_handle_at' \
    --resolv-conf=off --timezone=off --link-journal=no --console=pipe "$@"
"""


def read(file):
    """Its text; none if what it was about is gone."""
    try:
        return file.read_text()
    except OSError:
        return ""


class Process(NamedTuple):
    """By the numbers that it has inside its machine."""

    pid: int
    parent: int
    user: int
    state: str
    name: str

    @staticmethod
    def _status(pid):
        return dict(
            line.split(":\t", 1)
            for line in read(Path("/proc", pid, "status")).splitlines()
            if ":\t" in line
        )

    @classmethod
    def find(cls, pid):
        """The one with this number outside; None if it has ended."""
        own = cls._status(pid)
        parent = cls._status(own["PPid"]) if own else {}
        if not parent:
            return None
        return cls(
            int(own["NSpid"].split()[-1]),
            int(parent["NSpid"].split()[-1]),
            int(own["Uid"].split()[0]),
            own["State"][0],
            own["Name"],
        )


class Container:
    """From boot to the end of its first process; a reboot is another one."""

    def __init__(self, host, lower, directory, binds=()):
        """`binds`: OUTSIDE:INSIDE for each directory that is mounted in it."""
        self.host = host
        # Another cluster of these tests may have a machine of this name.
        self.group = f"failoverd-lab-{os.getpid()}-{host.pid}"
        for part in ("upper", "work"):
            (directory / part).mkdir(exist_ok=True)
        self.program = host.start(
            f"container of {host.name}",
            [
                "sh",
                "-c",
                BOOT,
                "sh",
                lower,
                directory,
                self.group,
                host.name,
                *(f"--bind={bind}" for bind in binds),
            ],
        )
        self._first = None

    @property
    def first(self):
        """The first process, as seen from outside."""
        if self._first is None:
            pid = self.program.pid
            for word in read(Path(f"/proc/{pid}/task/{pid}/children")).split():
                if read(Path(f"/proc/{word}/comm")).strip() == "systemd":
                    self._first = int(word)
        return self._first

    def run(self, *command, text=None, timeout=60):
        """(exit code, standard output, standard error) of a command inside, as root."""
        if not self.program.is_running() or self.first is None:
            return 255, "", "the container does not run"
        # In a session of its own: `kill 0` inside would end the tests, too.
        done = subprocess.run(
            ["nsenter", "-t", str(self.first), "-a", *map(str, command)],
            input=text,
            capture_output=True,
            text=True,
            timeout=timeout,
            start_new_session=True,
        )
        return done.returncode, done.stdout, done.stderr

    def must(self, *command, text=None, timeout=60):
        code, out, err = self.run(*command, text=text, timeout=timeout)
        if code != 0:
            raise LabError(
                f"{self.host.name}: {' '.join(map(str, command))}: exit code {code}: {out}{err}"
            )
        return out

    def is_booted(self):
        try:
            return self.run("systemctl", "is-system-running")[1].strip() in ("running", "degraded")
        except (FileNotFoundError, ProcessLookupError):  # one that ended meanwhile
            return False

    def wait_booted(self, timeout=BOOT_TIMEOUT):
        def look():
            if not self.program.is_running():
                raise LabError(f"{self.host.name} did not boot:\n{self.program.text()[-2000:]}")
            return self.is_booted()

        self.host.news.wait_for(look, timeout, f"{self.host.name} is booted")

    def _control_group(self):
        for root in ("/sys/fs/cgroup", "/sys/fs/cgroup/unified"):
            path = Path(root, self.group)
            if (path / "cgroup.freeze").exists():
                return path
        raise LabError(f"no control group {self.group}")

    def processes(self, unit):
        """Those of the unit, looked up from outside: tests ask for them again and again."""
        place = self._control_group() / "payload/system.slice" / unit
        # Groups come and go meanwhile, which os.walk does not mind.
        found = [
            Process.find(pid)
            for group, _, _ in os.walk(place)
            for pid in read(Path(group, "cgroup.procs")).split()
        ]
        return [process for process in found if process is not None]

    def processor_seconds(self, pattern):
        """What the units and slices that match the pattern have used since they started."""
        places = (self._control_group() / "payload/system.slice").glob(pattern)
        return sum(int(read(place / "cpu.stat").split()[1]) for place in places) / 1e6

    def _write_group(self, file, text):
        (self._control_group() / file).write_text(text)

    def freeze(self):
        """Nothing in it runs any more; its kernel does."""
        self._write_group("cgroup.freeze", "1")

    def thaw(self):
        self._write_group("cgroup.freeze", "0")


def remove_groups(prefix):
    """Of machines that are gone."""
    for root in ("/sys/fs/cgroup", "/sys/fs/cgroup/unified"):
        for top in Path(root).glob(f"{prefix}*"):
            subprocess.run(
                ["find", top, "-depth", "-type", "d", "-exec", "rmdir", "{}", ";"],
                capture_output=True,
            )

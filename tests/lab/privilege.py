# SPDX-License-Identifier: Apache-2.0
"""Whether this user may make machines, the user namespace in which an ordinary user may, and the
mount namespace in which an installed failoverd is out of sight. Also takes from a test the means
to reset the machine that runs it.

Knows nothing of what is done with them.
"""

import ctypes
import functools
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from . import paths

INSIDE = "FAILOVERD_LAB_INSIDE"
UNSHARE = ["unshare", "--user", "--map-root-user", "--mount", "--"]
CLONE_NEWNS = 0x20000
PR_CAPBSET_DROP, CAP_SYS_BOOT = 24, 22
#: Whoever may write to one of these can reset the machine without any capability.
RESET_FILES = ("dev/watchdog*", "proc/sysrq-trigger")
#: What the package adds to a host: accounts and groups whose names begin so, and directories.
PACKAGE_ACCOUNTS = "failoverd"
PACKAGE_DIRECTORIES = ("/etc/failoverd", "/run/failoverd", "/var/lib/failoverd")


def why_impossible():
    """None, or the reason why no machine can be made here."""
    for program in ("ip", "nft"):
        if shutil.which(program) is None:
            return f"the program {program} is not installed"
    if not os.access(paths.tool("host"), os.X_OK):
        return f"{paths.tool('host')} is not built"
    if not os.access(paths.FAILOVERD, os.X_OK):
        return f"{paths.FAILOVERD} is not built"
    trial = subprocess.run(
        [paths.tool("host"), "hold", "trial"],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    if trial.returncode != 0:
        who = "root of a user namespace" if os.environ.get(INSIDE) else "this user"
        return f"{who} may not make network namespaces ({trial.stderr.strip()})"
    return None


def enter_user_namespace(command, before=lambda: None):
    """As root: nothing. Else calls `before` and then runs `command` as root of a new user
    namespace, in the place of this process, if the system allows that; returns if it does not."""
    if os.geteuid() == 0 or os.environ.get(INSIDE):
        return
    trial = subprocess.run(UNSHARE + ["true"], capture_output=True)
    if trial.returncode == 0:
        before()
        os.environ[INSIDE] = "1"
        os.environ["PATH"] += ":/usr/sbin:/sbin"  # as root has it
        os.execvp(UNSHARE[0], UNSHARE + list(command))


def hide_installation():
    """From now on this process and its children see a host without the package, whose accounts
    change what `keygen` and `check` do for root. Without the right to mount it does nothing."""
    tables = {
        path: Path(path).read_text().splitlines(keepends=True)
        for path in ("/etc/passwd", "/etc/group")
    }
    kept = {
        path: [line for line in lines if not line.startswith(PACKAGE_ACCOUNTS)]
        for path, lines in tables.items()
    }
    directories = [
        path
        for path in PACKAGE_DIRECTORIES
        if os.path.isdir(path) and os.access(path, os.R_OK) and os.listdir(path)
    ]
    if kept == tables and not directories or ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0:
        return
    subprocess.run(["mount", "--make-rslave", "/"], check=True)
    # The copies stay in memory: nothing can be mounted over a file whose source was deleted.
    with tempfile.TemporaryDirectory() as place:
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", place], check=True)
        for path, lines in kept.items():
            copy = Path(place, Path(path).name)
            copy.write_text("".join(lines))
            copy.chmod(0o644)
            subprocess.run(["mount", "--bind", copy, path], check=True)
        subprocess.run(["umount", place], check=True)
    for path in directories:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", path], check=True)


@functools.cache
def disarm_machine():
    """From now on no program that this thread starts can reset this machine. A daemon does that by
    default if a stop hangs. The machines of the lab need no such call, because a reboot in one of
    them ends only its own processes; see host.c."""
    libc = ctypes.CDLL(None)
    if os.geteuid() == 0 and libc.prctl(PR_CAPBSET_DROP, CAP_SYS_BOOT, 0, 0, 0) != 0:
        raise PermissionError("root cannot give up CAP_SYS_BOOT here, so tests might reboot it")
    files = [
        file for name in RESET_FILES for file in Path("/").glob(name) if os.access(file, os.W_OK)
    ]
    if not files:
        return
    if libc.unshare(CLONE_NEWNS) != 0:
        raise PermissionError(f"cannot hide {files[0]}, with which tests might reset this machine")
    subprocess.run(["mount", "--make-rslave", "/"], check=True)
    for file in files:
        subprocess.run(["mount", "--bind", "/dev/null", file], check=True)

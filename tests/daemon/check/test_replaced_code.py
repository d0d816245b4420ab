# SPDX-License-Identifier: Apache-2.0
"""`status` names the processes that still run code which an upgrade has replaced."""

import os
import re
import shutil
from pathlib import Path

from lab.loopback import DONE, until


def install_library(path):
    """As a package manager does, with a copy of a library that Python has loaded."""
    shutil.copy(
        re.search(r"/\S+/libm\.so\.6", Path("/proc/self/maps").read_text())[0], f"{path}.new"
    )
    Path(f"{path}.new").rename(path)
    return path


def named(member):
    member.ask("check", "--all")
    return [line for line in member.status()["warnings"] if "which was replaced" in line]


def test_a_process_of_a_resource_is_named_until_it_is_restarted(cluster):
    library, temporary = (install_library(cluster.path / name) for name in ("one.so", "two.so"))
    app, loaded = cluster.path / "app", cluster.path / "loaded"
    app.write_text(
        "import ctypes, glob, os, pathlib, signal\n"
        "if os.fork() == 0:\n"
        f"    list(map(ctypes.CDLL, glob.glob('{cluster.path}/*.so')))\n"
        f"    pathlib.Path('{loaded}').write_text(str(os.getpid()))\n"
        "signal.pause()\n"
    )
    cluster.config.write_text(
        cluster.configuration.replace("/bin/sleep 1000", f"/usr/bin/python3 {app}")
    )
    alpha = cluster.start().owned("alpha").alpha
    pid = until(lambda: loaded.exists() and loaded.read_text(), "a child has loaded both")
    temporary.unlink()
    assert not named(alpha)
    install_library(library)
    (line,) = until(lambda: named(alpha), "the process is named")
    assert f"app: process {pid} still uses {library}," in line
    assert alpha.ask("restart", "app").returncode == DONE
    until(lambda: not named(alpha), "the warning goes")


def test_the_daemon_is_named_until_it_is_reloaded(cluster):
    library = install_library(cluster.path / "one.so")
    sanitizer = f"ASAN_OPTIONS={os.environ.get('ASAN_OPTIONS', '')}:verify_asan_link_order=0"
    alpha = cluster.alpha.start("env", f"LD_PRELOAD={library}", sanitizer).ready()
    install_library(library)
    (line,) = until(lambda: named(alpha), "the daemon is named")
    assert f"the daemon still uses {library}," in line
    assert alpha.command("reload", "--keep-config", *alpha.options()).returncode == DONE
    assert not named(alpha)

# SPDX-License-Identifier: Apache-2.0
"""Each script here shows the behaviour of another program for which the tree has a workaround, and
the workaround cites it. If a script fails, that program has changed: check whether the workaround
is still needed, and still right."""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from lab import paths

SCRIPTS = sorted(set(Path(__file__).parent.glob("*.sh")) - {Path(__file__).with_name("common.sh")})
ISOLATED = ["unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child"]
SKIPPED = 77


@pytest.fixture(name="wine_prefix", scope="module")
def make_wine_prefix():
    with tempfile.TemporaryDirectory(prefix="wine-") as directory:
        yield Path(directory, "prefix")


def unpack_guest(directory):
    """Unpacks Debian's kernel and busybox, which a script needs for a virtual machine."""
    for program in "apt-get", "qemu-system-x86_64":
        if shutil.which(program) is None:
            pytest.skip(f"{program} is not installed")
    depends = subprocess.check_output(
        ["apt-cache", "depends", "linux-image-cloud-amd64"], text=True
    )
    kernel = re.search(r"Depends: (linux-image-\S+)", depends)[1]
    subprocess.run(["apt-get", "download", kernel, "busybox-static"], cwd=directory, check=True)
    for package in directory.glob("*.deb"):
        subprocess.run(["dpkg-deb", "--extract", package, directory], check=True)


@pytest.mark.parametrize("script", SCRIPTS, ids=lambda script: script.stem)
def test_the_behaviour_is_unchanged(script, wine_prefix, tmp_path):
    if os.geteuid() != 0:
        pytest.skip("only root can make the namespaces of these scripts")
    if "$GUEST_FILES" in script.read_text():
        unpack_guest(tmp_path)
    # Other users cannot enter the directories of pytest.
    with tempfile.TemporaryDirectory(prefix="assumption-") as directory:
        done = subprocess.run(
            [*ISOLATED, "sh", script],
            cwd=directory,
            env={
                **os.environ,
                "ASSUMPTION_DIRECTORY": directory,
                "FAILOVERD_BUILD": str(paths.BUILD),
                "GUEST_FILES": str(tmp_path),
                "WINEPREFIX": str(wine_prefix),
            },
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=1800,
        )
    if done.returncode == SKIPPED:
        pytest.skip(done.stdout.strip())
    assert done.returncode == 0, done.stdout

# SPDX-License-Identifier: Apache-2.0
"""The earlier version that members of a cluster may still run while others are upgraded, built from
the history of this project."""

import os
import subprocess
from pathlib import Path

from . import paths
from .host import LabError
from .programs import make_once

#: The last version that was released, 0.10.0.
COMMIT = "72327c010ba2c2f5c8fe128de07e8447e4b72e22"
#: 0.9.0, whose datagrams are no longer understood, but whose state must be.
FIRST_RELEASE = "09ac20f24c0c010d83088719e68344ee06a4839f"
#: A program that was built from it before, to save the time.
BUILT = os.environ.get("FAILOVERD_EARLIER")


def git(*words):
    """Runs it on this tree, whoever owns that."""
    return subprocess.run(
        ["git", "-c", "safe.directory=*", "-C", paths.ROOT, *words], capture_output=True
    )


def why_impossible():
    """None: it can be built here."""
    if BUILT or git("cat-file", "-e", f"{COMMIT}^{{commit}}").returncode == 0:
        return None
    return f"the history of this project does not reach back to {COMMIT[:7]} here"


def run(directory, *command):
    done = subprocess.run(command, cwd=directory, capture_output=True, text=True)
    if done.returncode != 0:
        raise LabError(f"{' '.join(map(str, command))}: {(done.stdout + done.stderr)[-2000:]}")


def build(commit=COMMIT, target="daemon/failoverd"):
    """Returns the daemon of that commit. The first call takes a minute of all processors, and the
    result stays in the build directory."""
    if BUILT and commit == COMMIT:
        return Path(BUILT)
    directory = paths.BUILD / f"version-{commit[:8]}"
    source = directory / "source"

    def configure():
        source.mkdir(parents=True)
        archive = git("archive", "--output", directory / "source.tar", commit)
        if archive.returncode != 0:
            raise LabError(archive.stderr.decode())
        run(source, "tar", "-xf", directory / "source.tar")
        run(source, "meson", "setup", directory / "build", "-Dbuildtype=plain", "-Dtests=false")

    make_once(directory, commit, configure)
    run(source, "flock", directory, "ninja", "-C", directory / "build", target)
    return directory / "build" / "daemon" / "failoverd"

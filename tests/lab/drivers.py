# SPDX-License-Identifier: Apache-2.0
"""Installs the replication drivers for a test."""

import compileall
import shutil
import subprocess

from . import paths


def install_drivers(source, directory):
    """Copies the drivers to directory/drivers, compiles them and returns that path.

    A driver's user may be unable to read the source tree. That user cannot write bytecode either,
    so without this step each call of a driver would compile it again.
    """
    directory.chmod(0o755)
    installed = shutil.copytree(source, directory / "drivers")
    for library in (paths.BUILD / "drivers").glob("*.so"):
        shutil.copy(library, installed)
    compileall.compile_dir(installed, quiet=1)
    subprocess.run(["chmod", "-R", "a+rX", installed], check=True)
    return installed

# SPDX-License-Identifier: Apache-2.0
"""The paths of the programs under test and of the tools of the lab."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("FAILOVERD_BUILD", ROOT / "build")).resolve()
FAILOVERD = Path(os.environ.get("FAILOVERD", BUILD / "daemon" / "failoverd"))
TOOLS = FAILOVERD.resolve().with_name("failoverd-tools")
DRIVERS = Path(os.environ.get("FAILOVERD_DRIVERS", ROOT / "drivers"))


def tool(name):
    """A program of tools/, as meson built it."""
    return str(BUILD / "tests" / "lab" / "tools" / name)


def conda(name):
    """The directory of the programs that scripts/test has installed from conda-forge."""
    return BUILD / name / "bin"

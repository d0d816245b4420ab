# SPDX-License-Identifier: Apache-2.0
"""PowerShell 7, as scripts/test installs it."""

import os
import subprocess

import pytest

from . import paths

PROGRAMS = paths.conda("powershell")
NEEDED = pytest.mark.skipif(
    not PROGRAMS.exists(), reason="no PowerShell: scripts/test gets it with micromamba"
)
COMMAND = [PROGRAMS / "pwsh", "-NoProfile", "-NonInteractive"]
#: It reports to no server, and needs no ICU of the host.
SETTINGS = {
    "POWERSHELL_TELEMETRY_OPTOUT": "1",
    "POWERSHELL_UPDATECHECK": "Off",
    "NO_COLOR": "1",
    "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT": "1",
}


def run(*words, lines=(), **environment):
    return subprocess.run(
        [*COMMAND, *words],
        text=True,
        capture_output=True,
        timeout=300,
        input="".join(f"{line}\n" for line in lines),
        env=os.environ | SETTINGS | environment,
    )

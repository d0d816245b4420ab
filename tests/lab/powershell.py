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


#: WinRM is only on Windows. This takes the transport for SSH instead, so sessions, jobs and the
#: serialization are the real ones. It notes each logon in $Opened.
REMOTING = """
$global:Opened = @()
function global:New-PSSession {
    [CmdletBinding()] param([string] $ComputerName, [pscredential] $Credential)
    $global:Opened += "$ComputerName $(if ($Credential) { $Credential.UserName })".Trim()
    if (-not (Test-Path "$env:LAB_HOSTS/$ComputerName")) { throw 'WinRM cannot reach the host' }
    Microsoft.PowerShell.Core\\New-PSSession -HostName $ComputerName
}
"""
SSH = f"""#!/bin/sh
while [ "$2" != -s ] && [ "$1" != -s ]; do shift; done
[ "$1" = -s ] && shift
PATH=$LAB_HOSTS/$1:/usr/bin:/bin exec {PROGRAMS}/pwsh -sshs -NoLogo -NoProfile
"""


def add_host(directory, name, script):
    """In a remote session to that name, `failoverd` is this shell script. Returns the environment
    that a PowerShell with REMOTING needs."""
    (directory / name).mkdir(exist_ok=True)
    for file, text in ((f"{name}/failoverd", f"#!/bin/sh\n{script}\n"), ("ssh", SSH)):
        (directory / file).write_text(text)
        (directory / file).chmod(0o755)
    return {"LAB_HOSTS": str(directory), "PATH": f"{directory}:{os.environ['PATH']}"}


def run(*words, lines=(), **environment):
    return subprocess.run(
        [*COMMAND, *words],
        text=True,
        capture_output=True,
        timeout=300,
        input="".join(f"{line}\n" for line in lines),
        env=os.environ | SETTINGS | environment,
    )

# SPDX-License-Identifier: Apache-2.0
"""All PowerShell here keeps to the language of 5.1, fence_hyperv does what an agent must, and
export-wsfc writes only the values that the import uses; with fakes of the cmdlets."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from lab import powershell
from lab.paths import ROOT

pytestmark = powershell.NEEDED
MODULE = """
function Get-VM($ComputerName) {
    if ($ComputerName -eq 'old') { return 'Name,State', 'on,Off' | ConvertFrom-Csv }
    if ($ComputerName -ne 'hv') { Write-Error -ErrorAction Stop 'unreachable' }
    'Name,State,ReplicationMode', 'on,Running,Primary', 'off,Off,None', 'saved,Saved,None',
        'copy,Off,Replica', 'twin,Off,None', 'twin,Running,None' | ConvertFrom-Csv
}
function Stop-VM($VM, [switch] $TurnOff, [switch] $Force) { "stop $($VM.Name) $TurnOff $Force" }
"""
#: Action, host and machine; exit status, and a part of the output.
ROWS = [
    ("off hv on", 0, "stop on True True"),
    ("status hv on", 0, "Running"),
    ("status hv off", 2, "Off"),
    ("status hv saved", 0, "Saved"),
    ("status hv copy", 1, "replica"),
    ("status hv twin", 1, "2 machines"),
    ("off hv o*", 1, "0 machines"),
    ("status lost off", 1, "unreachable"),
    ("status old,hv on", 0, "Running"),
    ("off old,hv on", 0, "stop on True True"),
    ("status old,hv off", 2, "Off"),
    ("status old,lost on", 1, "unreachable"),
    ("reboot hv on", 1, "off or status"),
    ("off hv", 1, "required"),
]
#: Prints the syntax, and the best known names, that came after 5.1.
TOO_NEW = r"""
foreach ($file in $input) {
    $tokens = $errors = $null
    $tree = [Management.Automation.Language.Parser]::ParseFile($file, [ref]$tokens, [ref]$errors)
    $errors + $tokens.Where{
        $_.Kind -match '^(Question|AndAnd|OrOr|Clean)' -or $_.Text -cmatch '`(e|u{)' -and
            $_.Kind -notin 'Comment', 'StringLiteral' -or $_.Text -match
            '^(-(AsHashtable|AsByteStream|AsArray|Parallel|Top|Stable)|utf8NoBOM|ArgumentList)$' -or
            $_.Name -in 'IsWindows', 'IsLinux', 'PSStyle'
    } | ForEach-Object { "${file}:$($_.Extent.StartLineNumber)" }
}
"""
CLUSTER = """
function Import-Module {}
foreach ($noun in '', 'Quorum', 'Node', 'Network', 'NetworkInterface', 'Group', 'Resource',
    'OwnerNode', 'ResourceDependency', 'Checkpoint') { Set-Item "function:Get-Cluster$noun" {} }
$rows = @($input)
function Get-ClusterParameter { $rows | ConvertFrom-Csv -Header Name, Value }
"""


def parameters_used(root):
    """Those that the import reads, and those that it compares with a default."""
    source = "".join(map(Path.read_text, Path(root).glob("tools/import/wsfc/*.c")))
    return {
        *re.findall(r'parameters, "(\w+)"', source),
        *re.findall(r'{"[A-Z][\w ]+", "(\w+)", "\d', source),
    }


@pytest.mark.ci
def test_export_has_only_the_values_that_are_used(tmp_path):
    script, out, used = tmp_path / "export.ps1", tmp_path / "out.json", parameters_used(ROOT)
    text = Path(ROOT, "scripts/windows/export-wsfc.ps1").read_text()
    script.write_text(text.replace("'Core'", "'none'"))
    rows = [f"{name},sesame" for name in (*used, "Pin", "StartupParameters")] + ["Aliases,"]
    done = powershell.run("-Command", f"{CLUSTER} & {script} -Path {out}", lines=rows)
    assert done.returncode == 0, done
    values = {
        row["Name"]: row["Value"] for row in json.loads(out.read_text())["Get-ClusterParameter"]
    }
    assert {name for name, value in values.items() if value == "sesame"} == used, values
    assert values["Pin"] and not values["Aliases"]


@pytest.mark.ci
def test_windows_powershell_can_read_every_file(tmp_path):
    files, new = list(ROOT.glob("scripts/**/*.ps*1")), tmp_path / "new.ps1"
    new.write_text("$a ? 1 : 2\n$a ?? 1\na && b\n$IsWindows\nConvertFrom-Json -AsHashtable\n")
    done = powershell.run("-Command", TOO_NEW, lines=[*files, new])
    assert done.stdout.split() == [f"{new}:{line}" for line in range(1, 6)], done
    # Without a byte order mark, 5.1 reads them in the code page of the host.
    assert [file for file in files if not file.read_bytes().isascii()] == []


@pytest.mark.parametrize("values, status, text", ROWS)
def test_fence_hyperv(tmp_path, values, status, text):
    (tmp_path / "Hyper-V").mkdir()
    (tmp_path / "Hyper-V/Hyper-V.psm1").write_text(MODULE)
    done = powershell.run(
        "-File",
        ROOT / "scripts/windows/fence_hyperv.ps1",
        PSModulePath=tmp_path,
        lines=map("=".join, zip(("action", "host", "vm"), values.split())),
    )
    assert done.returncode == status and text in done.stdout, done


@pytest.mark.ci
def test_the_workflows_are_valid():
    workflows = sorted(ROOT.glob(".github/workflows/*"))
    assert workflows
    subprocess.run([powershell.PROGRAMS / "actionlint", *workflows], check=True)

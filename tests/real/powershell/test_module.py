# SPDX-License-Identifier: Apache-2.0
"""The module Failoverd in a real PowerShell, against real daemons."""

import json
import os
import re
import shlex
import shutil
import subprocess

import pytest

from lab import paths, powershell
from lab.loopback import USER, until
from lab.manual import Manual

pytestmark = powershell.NEEDED
MODULE = paths.ROOT / "scripts/windows/Failoverd"
#: Answers each line with what it returned and its errors. Users have strict mode in their profiles.
SERVER = """
Set-StrictMode -Version Latest
while ($line = [Console]::ReadLine()) {
    $all = @(try { . ([scriptblock]::Create((ConvertFrom-Json $line))) 2>&1 } catch { $_ })
    $bad, $good = $all.Where({ $_ -is [Management.Automation.ErrorRecord] }, 'Split')
    $bad = @($bad | ForEach-Object { "$($_.FullyQualifiedErrorId): $_" })
    '=' + (ConvertTo-Json -Compress -Depth 9 @(@($good), $bad))
}
"""
#: Each example of the help, in an order in which it has an effect, and the last object it returns.
EXAMPLES = {
    "Get-FailoverdCluster": {"Name": "local", "LocalNode": "alpha", "Problems": []},
    "Get-FailoverdQuorum": {"HasQuorum": True, "VotesNeeded": 2, "Voters": ["alpha", "beta", "w1"]},
    "Test-FailoverdCluster": {"Severity": "Warning"},
    "if (Test-FailoverdCluster -Quiet) { 'ready for the upgrade' }": "ready for the upgrade",
    "Get-FailoverdNode | Where-Object Type -eq Node": {"Name": "beta", "State": "Up"},
    "Get-FailoverdRole": {"OwnerNode": "alpha", "State": "Online", "NextNode": "beta"},
    "Get-FailoverdNode alpha | Get-FailoverdGroup": {"Name": "web"},
    "Get-FailoverdRole web | Get-FailoverdResource": {"Name": "app", "ResourceType": "process"},
    "Restart-FailoverdResource app": {"State": "Online"},
    "Suspend-FailoverdResource app -Minutes 10 -Reason 'new certificate'": {
        "MaintenanceMode": True
    },
    "Get-FailoverdResource | Where-Object MaintenanceMode | Resume-FailoverdResource": {
        "MaintenanceMode": False
    },
    "Move-FailoverdRole web -Node beta": {"OwnerNode": "beta", "State": "Online"},
    "Get-FailoverdNode beta | Get-FailoverdRole | Move-FailoverdRole": {"OwnerNode": "alpha"},
    "Suspend-FailoverdNode alpha -Drain": {"State": "Paused"},
    (
        "Get-FailoverdNode | Where-Object State -eq Paused"
        " | Resume-FailoverdNode -Failback Immediate"
    ): {"Name": "alpha", "State": "Up"},
    "Stop-FailoverdRole web": {"State": "Offline", "OwnerNode": None},
    "Get-FailoverdRole | Where-Object State -eq Offline | Start-FailoverdRole": {"State": "Online"},
    "Get-FailoverdLog -TimeSpan 15 | Where-Object Role -eq web": {"Role": "web"},
    "Get-FailoverdLog -Local | Select-Object -Last 3": {"Node": "alpha"},
}
#: These need other clusters. The first runs in tests/real/systemd/services/test_add_role.py.
ADD = "Add-FailoverdGenericServiceRole -ServiceName Ledger -Name ledger -StaticAddress 10.0.0.101"
SEED = "Initialize-FailoverdRole db -Node alpha -Confirm:$false"


class Shell:
    def __init__(self, process):
        self.process, self.screen = process, ""

    def ask(self, code):
        print(json.dumps(code), file=self.process.stdin, flush=True)
        self.screen = ""
        while not (line := self.process.stdout.readline()).startswith("="):
            assert line, f"PowerShell has ended: {self.screen}"
            self.screen += line
        return json.loads(line[1:])

    def __call__(self, code):
        values, errors = self.ask(code)
        assert not errors, code
        return values

    def error(self, code):
        values, errors = self.ask(code)
        assert not values and len(errors) == 1, (code, values, errors)
        return errors[0]

    def on(self, member):
        self(
            f"Import-Module '{MODULE}' -Force -ArgumentList "
            f"@{{ RunDir = '{member.path}/run'; StateDir = '{member.path}/state' }}"
        )
        return self


@pytest.fixture(name="hosts", scope="module")
def make_hosts(tmp_path_factory):
    return tmp_path_factory.mktemp("hosts")


@pytest.fixture(name="shell", scope="module")
def make_shell(hosts):
    path = {
        "LAB_HOSTS": str(hosts),
        "PATH": f"{hosts}:{paths.FAILOVERD.parent}:{os.environ['PATH']}",
    }
    with subprocess.Popen(
        [*powershell.COMMAND, "-Command", SERVER],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        encoding="utf-8",
        env=os.environ | powershell.SETTINGS | path,
    ) as process:
        yield Shell(process)
        process.kill()


@pytest.fixture(name="running", scope="module")
def start_shared(shared):
    return shared.start()


@pytest.fixture(name="ps")
def on_the_owner(shell, running):
    running.owned().all_ready().alpha.ask("move", "web", "alpha", "--wait")
    running.owned("alpha").all_ready()
    return shell.on(running.alpha)


@pytest.mark.ci
def test_every_cmdlet_has_examples_that_work(ps):
    helps = ps("""Get-Command -Module Failoverd -CommandType Function | ForEach-Object {
        @{ Codes = @((Get-Help $_.Name).examples.example.code) } }""")
    assert len(helps) == (MODULE / "Failoverd.psm1").read_text().count(".SYNOPSIS")
    assert {code for one in helps for code in one["Codes"]} == {*EXAMPLES, ADD, SEED}
    for code, expected in EXAMPLES.items():
        last = ps(code)[-1]
        assert last == (last | expected if isinstance(expected, dict) else expected), code


def test_names_version_and_tables(ps):
    names = ps("(Get-Module Failoverd).ExportedCommands.Keys")
    verbs = "|".join(ps("(Get-Verb).Verb"))
    assert all(re.fullmatch(rf"({verbs})-Failoverd\w+", name) for name in names), names
    [version] = ps("[string](Get-Module Failoverd).Version")
    assert f"  version: '{version}'" in (paths.ROOT / "meson.build").read_text()
    assert re.match(
        r"\s*Name +OwnerNode +State +NextNode\s[- ]+\sweb +alpha +Online +beta",
        *ps("Get-FailoverdGroup | Out-String -Width 80"),
    )
    for noun in "Cluster", "Node", "Resource", "Log":
        [screen] = ps(f"Get-Failoverd{noun} | Out-String -Width 80")
        assert screen.strip() and "Document" not in screen
    assert ps("((Get-Date) - (Get-FailoverdLog)[-1].Time).Duration().TotalMinutes -lt 10") == [True]


def test_only_a_drain_moves_roles(ps):
    owner = "| Out-Null; (Get-FailoverdRole).OwnerNode"
    assert ps(f"Suspend-FailoverdNode {owner}; (Get-FailoverdNode).State") == [
        "alpha",
        "Paused",
        "Up",
        "Up",
    ]
    assert ps(f"Suspend-FailoverdNode ALPHA -Drain -TargetNode BETA -Wait {owner}") == ["beta"]
    assert ps(f"Resume-FailoverdNode -Failback Immediate {owner}") == ["alpha"]


def test_what_if_shows_the_plan_and_gives_no_command(ps):
    given = "@(Get-FailoverdLog -Local | Where-Object Event -eq command).Count"
    before = ps(given)
    for name in ps("(Get-Command -Module Failoverd).Name -notmatch '^(Add|Get|Test)'"):
        target = "alpha" if "Node" in name else "app" if "Resource" in name else "web"
        target += " alpha" if "Initialize" in name else ""
        assert ps(f"{name} {target} -WhatIf") == [] and ps.screen.count("What if") == 1, name
    for code in "Move-FailoverdRole web", "Suspend-FailoverdNode -Drain":
        assert ps(f"{code} -WhatIf") == [] and "beta" in ps.screen
    assert ps("Move-FailoverdRole web beta -AcceptDataLoss -WhatIf") == []
    assert "--accept-data-loss" in ps.screen
    assert ps.error("Move-FailoverdRole web w1 -WhatIf").startswith("Refused,")
    assert ps(given) == before


@pytest.mark.ci
def test_errors_are_records_of_the_cmdlet(ps):
    for code, error in {
        "Get-FailoverdRole db": "NotFound,Get-FailoverdRole: cluster local has no role 'db'",
        "Move-FailoverdRole web gamma": "NotFound,Move-FailoverdRole: .* no node 'gamma'",
        "Move-FailoverdRole web *": "Usage,",
        "Move-FailoverdRole web w1": "Refused,Move-FailoverdRole: .*w1",
        "Get-FailoverdNode alpha | Stop-FailoverdRole": "WrongType,",
        "Suspend-FailoverdNode -TargetNode beta": "Usage,",
        "Suspend-FailoverdNode $null -Drain": "ParameterArgumentValidationError,",
        "Get-FailoverdRole db, web -ErrorAction Stop; 'not reached'": "NotFound,",
    }.items():
        assert re.match(error, ps.error(code))
    assert ps(
        "$r = Get-FailoverdRole db, web -ErrorAction SilentlyContinue -ErrorVariable e;"
        "$?; $r.Name; $e.TargetObject"
    ) == [False, "web", "db"]
    assert ps("Get-FailoverdNode x* | Suspend-FailoverdNode -Drain") == []


@pytest.fixture(name="desk")
def on_a_host_without_a_daemon(ps, running, hosts):
    """Only remoting reaches the members from here."""
    for member in running.members:
        options = {
            "config|check": member.options(),
            "history": member.options("run-dir", "state-dir"),
            "*": member.options("run-dir"),
        }
        cases = "".join(
            f'{command}) exec {paths.FAILOVERD} "$@" {shlex.join(words)};;\n'
            for command, words in options.items()
        )
        powershell.add_host(hosts, member.name, f"case $1 in\n{cases}esac")
    ps(f"{powershell.REMOTING}; Import-Module '{MODULE}' -Force -ArgumentList @{{ RunDir = '/' }}")
    ps("$anna = [pscredential]::new('anna', (ConvertTo-SecureString sesame -AsPlainText -Force))")
    return ps


def test_every_example_works_on_another_computer(desk):
    assert desk.error("Get-FailoverdRole").startswith("NotRunning,")
    for code, expected in EXAMPLES.items():
        remote = re.sub(r"(\w+-Failoverd\w+)", r"\1 -ComputerName alpha", code, count=1)
        last = desk(remote)[-1]
        if isinstance(expected, dict):
            expected = last | expected | {"ComputerName": "alpha"}
        assert last == expected, remote
    assert desk("$Opened") == ["alpha"]
    assert not desk(
        "Get-Command -Module Failoverd -CommandType Function |"
        "Where-Object { -not ($_.Parameters['ComputerName'] -and $_.Parameters['Credential']) }"
    )


def test_a_pipeline_keeps_its_computer_and_its_logon(desk):
    desk("$node = Get-FailoverdNode alpha -ComputerName w1 -Credential $anna")
    desk("Get-PSSession | Remove-PSSession")
    [role] = desk("$node | Get-FailoverdRole | Move-FailoverdRole -Node beta")
    assert (role["OwnerNode"], role["ComputerName"]) == ("beta", "w1")
    assert desk("$Opened") == ["w1 anna"] * 2
    assert "anna" not in json.dumps(role) and "sesame" not in json.dumps(role)
    assert desk.error("Move-FailoverdRole web w1 -ComputerName w1").startswith("Refused,")
    assert desk("$Opened[-1]") == ["w1"]
    assert desk.error("Get-FailoverdRole -ComputerName nowhere").startswith(
        "Unreachable,Get-FailoverdRole: nowhere: WinRM"
    )
    assert desk("$r = Get-FailoverdRole -ComputerName nowhere -ErrorAction Ignore; $?") == [False]


def test_objects_of_several_computers_and_odd_arguments(desk, running):
    assert desk(
        "('beta', 'w1' | ForEach-Object { Get-FailoverdRole -ComputerName $_ } |"
        "Get-FailoverdResource).ComputerName"
    ) == ["beta", "w1"]
    assert desk("(Get-FailoverdNode -ComputerName beta | Select-Object -First 1).Name") == ["alpha"]
    reason = 'MSSQL$A "b c" \\"d C:\\'
    desk(f"Suspend-FailoverdResource app -Reason '{reason}' -ComputerName alpha")
    risks = running.alpha.status()["risks"]
    desk("Resume-FailoverdResource app -ComputerName alpha")
    assert reason in "".join(risks)


def test_a_new_role_asks_each_member_from_this_computer(desk, running):
    before = running.configuration
    error = desk.error(f"{ADD} -ComputerName alpha -Credential $anna")
    assert error.startswith("Refused,Add-FailoverdGenericServiceRole: ")
    assert all(
        f"{node}: address 10.0.0.101 is in no network" in error for node in ("alpha", "beta")
    )
    assert desk("$Opened") == ["alpha anna", "beta anna", "w1 anna"]
    assert desk("@(Get-PSSession).Count; @(Get-Job).Count") == [1, 0]
    for words in '-ServiceName "a`n[role b" 10.0.0.5', "-ServiceName --help 10.0.0.5":
        assert desk.error(
            f"Add-FailoverdGenericServiceRole {words} -ComputerName alpha"
        ).startswith("Usage,")
    assert running.configuration == before


def test_a_member_without_remoting_gets_a_command_to_type(desk, hosts):
    shutil.rmtree(hosts / "w1")
    error = desk.error(f"{ADD} -ComputerName alpha -Wait 1")
    assert "not all members were reached" in error
    assert re.search(r"Type this on w1, .*: failoverd config accept 127.0.0.1 \w{32}", desk.screen)


def test_objects_of_a_remote_session_select(ps):
    assert ps(
        "$s = [Management.Automation.PSSerializer];"
        "($s::Deserialize($s::Serialize((Get-FailoverdNode alpha))) | Get-FailoverdRole).Name"
    ) == ["web"]


@pytest.mark.ci
def test_arguments_arrive_as_they_are(ps, running):
    reason = 'MSSQL$A "b c" \\"d C:\\'
    ps(f"Suspend-FailoverdResource app -Reason '{reason}'")
    risks = running.alpha.status()["risks"]
    ps("Resume-FailoverdResource app")
    assert reason in "".join(risks)


def test_a_cluster_in_trouble(shell, cluster):
    with cluster.config.open("a") as config:
        config.write(
            "[role db]\nnodes = alpha\nresources = web\n"
            f"[resource web]\ntype = process\ncommand = /bin/false\n{USER}"
        )
    ps = shell.on(cluster.alpha)
    assert ps.error("Get-FailoverdRole").startswith("NotRunning,")
    cluster.alpha.start().ready()
    assert ps(
        "(Get-FailoverdCluster).State; (Get-FailoverdRole web).State;"
        "(Get-FailoverdResource app).State; (Get-FailoverdNode beta).State;"
        "Test-FailoverdCluster -Quiet"
    ) == ["Unhealthy", "Unknown", "Unknown", "Down", False]
    findings, [error] = ps.ask("Test-FailoverdCluster")
    assert findings[0]["Severity"] == "Problem" and error.startswith("Problems,")
    assert ps.error("Restart-FailoverdResource web").startswith("Ambiguous,")
    cluster.w1.start()
    cluster.beta.start()
    cluster.owned()
    until(lambda: ps("(Get-FailoverdRole db).State") == ["Failed"], "db has failed")
    ps("Stop-FailoverdRole db; Suspend-FailoverdNode alpha")
    assert ps("(Get-FailoverdResource web).State") == ["Offline"]
    assert ps.error("Start-FailoverdRole db -Wait 1").startswith("Timeout,")


def test_replicated_data_is_seeded_only_when_that_is_confirmed(shell, cluster):
    driver = cluster.path / "driver"
    driver.write_text(Manual("failoverd-driver.7").block("#!/bin/sh"))
    driver.chmod(0o755)
    (cluster.path / "data").mkdir()
    with cluster.config.open("a") as config:
        config.write(
            "[role db]\nnodes = beta, alpha\nresources = data\n[resource data]\n"
            f"type = replicated\ndriver = {driver}\n"
            f"param.root = {cluster.path}/data\n{USER}"
        )
    cluster.start()
    until(
        lambda: (
            all(member.status() and member.seen.may_vote for member in cluster.members)
            and cluster.alpha.ask("status", "db").stdout.count("this copy of the data is empty")
            == 2
        ),
        "it can be seeded",
    )
    ps = shell.on(cluster.alpha)
    assert "NonInteractive" in ps.error("Initialize-FailoverdRole db alpha")
    [role] = ps(SEED)
    assert (role["OwnerNode"], role["State"]) == ("alpha", "Online")

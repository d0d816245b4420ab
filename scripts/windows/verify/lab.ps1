# SPDX-License-Identifier: Apache-2.0
# The clusters of verify.ps1 -Lab, on the loopback interface. The node alpha is the installed
# service in its usual places; the node beta and the witness w1 run in consoles. A cluster has one
# role, app. Nodes on one host would take each other's service or address for a stray, so each node
# has a service of its own, and a cluster with an address has one node.

$LabName = 'failoverd-verify'
$LabDirectory = "$Data\$LabName"
$Config = "$Data\failoverd.ini"
$StandIn = "$LabDirectory\verify-stand-in.exe"
$LabPorts = @{ alpha = 17361; beta = 17362; w1 = 17363 }
$LabAddresses = @{ alpha = '127.0.0.1'; beta = '127.0.0.2'; w1 = '127.0.0.3' }
# The last two are for the points that change the settings of a service.
$LabServices = @{ alpha = "$LabName`$A"; beta = "$LabName B"
    recovery = "$LabName-recovery"; fix = "$LabName-fix" }
$ServiceRole = 'type = service', "unit = $($LabServices.alpha)", 'stop_timeout = 90s'
# Public keys and consoles by member, and the configuration that runs.
$LabState = @{ PublicKeys = @{}; Consoles = @{}; Text = '' }

function Get-Place($Member) {
    if ($Member -eq 'alpha') { $Data } else { "$LabDirectory\$Member" }
}

function Get-PlaceOptions($Member) {
    $place = Get-Place $Member
    '--key', "$place\node.key", '--state-dir', "$place\state", '--run-dir', "$place\run"
}

function Assert-Lab {
    if (-not $Lab) { Stop-Point OPEN 'needs -Lab, on a spare host' }
}

# The lab deletes configuration, key and state, so they have to be its own.
function Assert-SpareHost {
    if (-not (Test-Path "$Services\failoverd")) { throw 'install failoverd.msi first' }
    $line = (Get-ItemProperty "$Services\failoverd").ImagePath -replace '"'
    if ($line -notmatch [regex]::Escape("--config $Config $(Get-PlaceOptions alpha) ")) {
        throw "-Lab is for a spare host, and the service here has directories of its own: $line"
    }
    if ((Test-Path $Config) -and (Get-Content $Config) -cmatch "^name += $LabName$") { return }
    $found = @(Get-ChildItem $Data -Recurse -File -Force | Where-Object Extension -ne '.log')
    if ($found) { throw "-Lab is for a spare host, and this one has $($found[0].FullName)" }
}

function New-Lab {
    if (Test-Path $Config) {
        Stop-LabCluster
        Remove-Present $LabDirectory, "$Data\node.key"
    }
    Set-Content $Config '[cluster]', "name = $LabName"
    foreach ($member in $LabAddresses.Keys) {
        $place = Get-Place $member
        $null = New-Item $place -ItemType Directory -Force
        $LabState.PublicKeys[$member] =
            (-split (Invoke-Tool $Failoverd 'keygen', '--out', "$place\node.key"))[0]
    }
    Copy-Item (Join-Path $Programs verify-stand-in.exe) $StandIn
}

function Get-LabServices { $LabServices.Values.Where{ Test-Path "$Services\$_" } }

# The configuration goes last: after a failure it tells the next run whose files these are.
function Remove-Lab {
    try {
        Stop-LabCluster
        foreach ($name in Get-LabServices) {
            $null = (Get-ToolResult sc.exe 'stop', $name), (Invoke-Tool sc.exe 'delete', $name)
        }
        Remove-Present $LabDirectory, "$Data\node.key", "$Config.?*", $Config
    } catch { Write-Verdict ERROR 'cleaning up' "$_ Run verify.ps1 -Lab again." }
}

# A process that was killed holds its files a moment longer.
function Remove-Present($Paths) {
    foreach ($path in $Paths) {
        for ($tries = 1; Test-Path $path; $tries++) {
            try { Remove-Item $path -Recurse -Force }
            catch { if ($tries -ge $PatienceSeconds) { throw } else { Start-Sleep -Seconds 1 } }
        }
    }
}

function Format-LabConfig($Resource, $Members, $Settings) {
    '[cluster]', "name = $LabName", "digest_key = $('0123abcd' * 4)"
    $Settings
    foreach ($member in $Members) {
        if ($member -eq 'w1') { '[witness w1]' } else { "[node $member]" }
        "address = $($LabAddresses[$member])", "port = $($LabPorts[$member])"
        "key = $($LabState.PublicKeys[$member])"
    }
    '[role app]', "nodes = $(@($Members) -ne 'w1' -join ', ')", 'resources = subject'
    '[resource subject]'
    $Resource
}

# Returns when app is up on the first member. The cluster of the last point is kept if it fits.
# $Wrapper is the beginning of a command that runs the daemons in consoles.
function Use-LabCluster($Resource, [string[]] $Members = 'alpha', $Settings = 'timing = wan',
    [string[]] $Wrapper = @()) {
    Assert-Lab
    $text = (Format-LabConfig $Resource $Members $Settings) -join "`r`n"
    if ($text -eq $LabState.Text -and (Test-Owner $Members[0])) { return }
    Stop-LabCluster
    Set-Content $Config $text
    $LabState.Text = $text
    foreach ($name in $LabServices.Values.Where{ $text.Contains($_) }) {
        if (Test-Path "$Services\$name") { continue }
        $null = Invoke-Tool sc.exe 'create', $name, 'start=', 'demand',
            'binPath=', "$StandIn service"
    }
    foreach ($member in $Members) {
        if ($member -eq 'alpha') { $null = Invoke-Tool $Failoverd 'service', 'start'; continue }
        $program, $words = $Wrapper + $Failoverd + 'run' + (Get-PlaceOptions $member)
        $LabState.Consoles[$member] = Start-Tool $program $words
    }
    try { Wait-Until "app is up on $($Members[0])" { Test-Owner $Members[0] } }
    catch { throw "$_ $((Get-Status $Members[0]).problems)" }
}

function Use-ThreeMembers {
    Use-LabCluster ($ServiceRole + "unit.beta = $($LabServices.beta)") 'alpha', 'beta', 'w1'
    Wait-Until 'beta could take over' { Test-Next beta }
}

function Test-Owner($Member) {
    $role = (Get-Status $Member).roles
    $role.owner -eq $Member -and $role.phase -eq 'up'
}

function Test-Next($Member) { (Get-Status).roles.next -eq $Member }

function Stop-LabRole {
    Assert-Failoverd 'stop', 'app'
    Wait-Until 'app is released' { (Get-Status).roles.claim -eq 'none' }
}

function Suspend-Daemon($Status) { $null = Invoke-Tool $StandIn 'freeze', $Status.guard.pid }

function Stop-Daemon($Status) { $null = Invoke-Tool $StandIn 'end', $Status.guard.pid }

# The logs are saved under the name of a point that has failed.
function Stop-LabCluster($FailedPoint) {
    $hadCluster, $LabState.Text = [bool]$LabState.Text, ''
    $null = Get-ToolResult $Failoverd 'service', 'stop' # if it still runs, cleanup will say so
    foreach ($member in 'alpha', 'beta', 'w1') {
        $place, $log = (Get-Place $member), $null
        if ((Test-Path "$place\run") -and ($status = Get-Status $member)) { Stop-Daemon $status }
        if ($LabState.Consoles[$member]) { $log = (Wait-Tool $LabState.Consoles[$member] 5).Text }
        $LabState.Consoles.Remove($member)
        if (-not $log) { $log = Get-Content "$place\failoverd.log" -Tail 200 -ErrorAction Ignore }
        if ($FailedPoint -and $hadCluster -and $log) { Save-Log "$FailedPoint, $member" $log }
        if (Test-Path "$place\run") {
            $null = Invoke-Tool $Failoverd (@('cleanup') + (Get-PlaceOptions $member))
        }
        Remove-Present "$place\state", "$place\run"
    }
}

function Save-Log($Name, $Text) {
    if ($Report) { Add-Content "$Report\$($Name -replace '\W+', '-').log" $Text -Encoding UTF8 }
}

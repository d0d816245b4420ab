# SPDX-License-Identifier: Apache-2.0
# The part of the module that runs failoverd, on this host or by PowerShell remoting. On another host
# only the program runs: its text comes back, and the objects are made here.

# By the name of the computer.
$Sessions, $Logons = @{}, @{}
# By exit code.
$Failures = @{
    2 = 'Usage', 'InvalidArgument'
    4 = 'NotRunning', 'ResourceUnavailable'
    5 = 'BadConfiguration', 'InvalidData'
}

$ExecutionContext.SessionState.Module.OnRemove = {
    $Sessions.Values | ForEach-Object { Remove-PSSession $_.Session }
}

function Write-Failure($Id, $Category, $Target, $Message) {
    $PSCmdlet.WriteError([Management.Automation.ErrorRecord]::new(
        [InvalidOperationException]::new($Message), $Id, $Category, $Target))
}

# Runs the program on the host where this block runs, so it uses nothing else of the module. It
# returns a hashtable with each Line of standard error as it comes, and a last one with the result.
#
# Not the call operator: in 5.1 it drops empty arguments and quotes, decodes by the code page of the
# console, and makes an error of each line on standard error.
$RunProgram = {
    param([string[]] $Words, [string] $Program)
    # The service comes first: a console that is older than the installation has the old PATH.
    $key = 'HKLM:\SYSTEM\CurrentControlSet\Services\failoverd'
    if (-not $Program -and (Test-Path $key) -and
        (Get-ItemProperty $key).ImagePath -match '^"?(.+?\.exe)') { $Program = $Matches[1] }
    if (-not $Program) {
        $Program = Get-Command failoverd -CommandType Application -ErrorAction Ignore |
            Select-Object -First 1 -ExpandProperty Path
    }
    if (-not $Program) {
        return @{ Absent = 'failoverd is neither a service of the host nor in PATH: install it' }
    }
    $start = [Diagnostics.ProcessStartInfo]::new($Program)
    # By the rules of CommandLineToArgvW.
    $start.Arguments = @(foreach ($word in $Words) {
        '"' + ($word -replace '(\\*)"', '$1$1\"' -replace '(\\+)\z', '$1$1') + '"'
    }) -join ' '
    $start.UseShellExecute = $false
    $start.CreateNoWindow = $start.RedirectStandardOutput = $start.RedirectStandardError = $true
    $start.RedirectStandardInput = $true # or a question would wait unseen
    $start.StandardOutputEncoding = $start.StandardErrorEncoding = [Text.Encoding]::UTF8
    try { $process = [Diagnostics.Process]::Start($start) }
    catch { return @{ Absent = "cannot run ${Program}: $_" } }
    try {
        $out = $process.StandardOutput.ReadToEndAsync()
        # In steps, for Ctrl+C. The command then runs to its end: half a drain helps no one.
        do {
            $line = $process.StandardError.ReadLineAsync()
            while (-not $line.Wait(100)) { }
            if ($null -ne $line.Result) { @{ Line = $line.Result } }
        } while ($null -ne $line.Result)
        while (-not $process.WaitForExit(100)) { }
        @{ Code = $process.ExitCode; Text = $out.Result.Trim() }
    } finally { $process.Dispose() }
}

# A session is kept for the next cmdlet, because opening one takes about a second. $Credential is
# that of the calling cmdlet. Without one, objects use the last logon that was given for their host.
function Open-Session($Computer) {
    if ($Credential -or $Computer -eq $ComputerName) { $Logons[$Computer] = $Credential }
    $logon, $kept = $Logons[$Computer], $Sessions[$Computer]
    if ($kept -and $kept.Logon -eq $logon -and $kept.Session.State -eq 'Opened') {
        return $kept.Session
    }
    if ($kept) { Remove-PSSession $kept.Session -WhatIf:$false -Confirm:$false }
    $Sessions.Remove($Computer)
    $how = @{ ComputerName = $Computer; ErrorAction = 'Stop' }
    if ($logon) { $how.Credential = $logon }
    $session = New-PSSession @how
    $Sessions[$Computer] = @{ Session = $session; Logon = $logon }
    $session
}

# Runs the program on $Computer, or here if that is empty. $OnLine gets each line of standard error
# at once. Returns Code, Text and Complaint.
function Start-Program($Computer, [string[]] $Words, $Target, [scriptblock] $OnLine) {
    $result = @{ Complaint = '' }
    $take = {
        if ($_.ContainsKey('Line')) {
            $result.Complaint += $_.Line + "`n"
            if ($OnLine) { & $OnLine $_.Line }
        } else { foreach ($key in $_.Keys) { $result[$key] = $_[$key] } }
    }
    if ($Computer) {
        try {
            $session = Open-Session $Computer
            Invoke-Command -Session $session -ScriptBlock $RunProgram -ArgumentList $Words, '' `
                -ErrorAction Stop | ForEach-Object $take
        } catch [Management.Automation.PipelineStoppedException] { throw }
        catch { return Write-Failure Unreachable ConnectionError $Computer "${Computer}: $_" }
    } else {
        if ($Places['RunDir']) { $Words += '--run-dir', $Places['RunDir'] }
        & $RunProgram $Words $Places['Program'] | ForEach-Object $take
    }
    if ($result['Absent']) { return Write-Failure NotInstalled NotInstalled $Target $result.Absent }
    $result.Complaint = $result.Complaint.Trim()
    $result
}

function Write-Refusal($Code, $Target, $Message) {
    $id, $category = 'Refused', 'InvalidOperation'
    if ($Failures[$Code]) { $id, $category = $Failures[$Code] }
    Write-Failure $id $category $Target $Message
}

function Invoke-Program($Computer, [string[]] $Words, $Target) {
    $done = Start-Program $Computer $Words $Target
    if (-not $done) { return }
    # With a document, the exit code is about the cluster.
    if ($done.Code -eq 0 -or ($done.Code -in 1, 3, 6 -and $done.Text.StartsWith('{'))) {
        if ($done.Complaint) { $PSCmdlet.WriteWarning($done.Complaint) }
        return $done
    }
    $reasons = $done.Complaint, $done.Text, "exit code $($done.Code)"
    Write-Refusal $done.Code $Target ($reasons -ne '')[0]
}

# The host that is asked about a name or an object: that of -ComputerName, else the one from which the
# object came, else this one.
function Get-Computer($Wanted) {
    if ($ComputerName -or $Wanted -is [string] -or $null -eq $Wanted) { return $ComputerName }
    foreach ($property in 'ComputerName', 'PSComputerName') {
        $found = $Wanted.PSObject.Properties[$property]
        if ($found -and $found.Value) { return $found.Value }
    }
    ''
}

function Read-Status($Computer) {
    $done = Invoke-Program $Computer 'status', '--json'
    if ($done) { ConvertFrom-Json $done.Text }
}

# An object of this host has an empty ComputerName.
filter Add-Origin($Computer) { $_ | Add-Member ComputerName "$Computer" -PassThru }

# The options for those of the unusual places of this host that a command takes.
function Get-Place([string[]] $Names) {
    $options = @{ Config = '--config'; Key = '--key'; StateDir = '--state-dir' }
    foreach ($place in $Names) {
        if ($Places[$place] -and -not $ComputerName) { $options[$place], $Places[$place] }
    }
}

# Starts `failoverd config accept` on a member, and returns the job. It is started from here: a
# command that runs in a remote session cannot log on to a third host.
function Start-Accept($Member, [string[]] $Words) {
    $how = @{ ComputerName = $Member; ErrorAction = 'Stop' }
    if ($Credential) { $how.Credential = $Credential }
    try {
        $session = New-PSSession @how
        $job = Invoke-Command -Session $session -ScriptBlock $RunProgram -AsJob `
            -ArgumentList $Words, ''
        @{ Session = $session; Job = $job }
    } catch {
        $PSCmdlet.WriteWarning("${Member}: $_")
        $PSCmdlet.WriteWarning("Type this on $Member, as root or administrator: failoverd $Words")
    }
}

# Runs `failoverd config add-role`, and returns its report unless it has failed.
function Invoke-AddRole([string[]] $Words) {
    $state = @{ Member = ''; Started = @() }
    $onLine = {
        param($Line)
        if ($Line -match '^On (\S+), type ') { $state.Member = $Matches[1] }
        elseif ($Line -match '^ +failoverd (config accept \S+ \S+)$') {
            $state.Started += @(Start-Accept $state.Member ($Matches[1] -split ' '))
        } elseif ($Line -match '^\S+: warning ') { $PSCmdlet.WriteWarning($Line) }
        elseif ($Line) { $PSCmdlet.WriteVerbose($Line) }
    }
    try { $done = Start-Program $ComputerName $Words $ServiceName $onLine }
    finally {
        foreach ($one in $state.Started) {
            $null = Wait-Job $one.Job -Timeout 10
            Remove-Job $one.Job -Force -WhatIf:$false -Confirm:$false
            Remove-PSSession $one.Session -WhatIf:$false -Confirm:$false
        }
    }
    if (-not $done) { return }
    if (-not $done.Text.StartsWith('{')) {
        return Write-Refusal $done.Code $ServiceName $done.Complaint
    }
    $report = ConvertFrom-Json $done.Text
    if ($report.ok) { return $report }
    Write-Refusal $done.Code $ServiceName ($report.errors -join "`n")
}

# SPDX-License-Identifier: Apache-2.0
# What only a real Windows can show about failoverd. THIS SCRIPT HAS NOT RUN ON ONE YET: if a line
# of its report surprises you, the script may be wrong, too.
#
# Run it as an administrator, in Windows PowerShell, on a node whose service runs. It changes
# nothing but for an address of the documentation (192.0.2.77), which is on the loopback interface
# for some seconds, and it sends the daemon datagrams to refuse. Then restart the host while it owns
# a role, let it sleep once, and run the script again: it finds both in the logs.
#
# OK: as it should be. WRONG: please report it. OPEN: not seen yet; the line says what is missing.
#Requires -RunAsAdministrator
#Requires -PSEdition Desktop
param(
    # `record` and `server` of a resource of type dns, whose role has moved here from another node.
    [string] $DnsRecord, [string] $DnsServer,
    # `host` and `vm` of fence_hyperv, for a machine that runs. It is not powered off.
    [string] $HyperVHost, [string] $Vm
)

$Service = 'failoverd'
$Pipe = 'C--ProgramData-failoverd-run-control.sock'
$RoleReleased = 11
$MemberFenced = 23

function Connect-Pipe($Server) {
    $client = New-Object System.IO.Pipes.NamedPipeClientStream($Server, $Pipe, 'InOut')
    $client.Connect(3000)
    $client
}

# The daemon asks for rights before it asks for a role, so this never does anything.
function Send-Start($Client) {
    $bytes = [Text.Encoding]::ASCII.GetBytes("{`"verb`":`"start`"}`n")
    $Client.Write($bytes, 0, $bytes.Length)
    (New-Object System.IO.StreamReader($Client)).ReadLine()
}

function Get-Told($Filter) {
    Get-WinEvent -FilterHashtable $Filter -ErrorAction SilentlyContinue
}

function Test-PipeRights {
    $client = Connect-Pipe '.'
    $others = $client.GetAccessControl().GetAccessRules($true, $true,
        [Security.Principal.SecurityIdentifier]) |
        Where-Object { $_.IdentityReference.Value -notin 'S-1-5-18', 'S-1-5-32-544' }
    $client.Dispose()
    if (-not $others) { return 'OK', 'only SYSTEM and administrators' }
    'OPEN', ('only the account of the service and the group of the configuration should be here: ' +
        ($others.IdentityReference.Value -join ', '))
}

function Test-RemoteClient {
    $local = Connect-Pipe '.'
    $answer = Send-Start $local
    $local.Dispose()
    if ($answer -notmatch 'needs a') { return 'WRONG', "an administrator here gets: $answer" }
    try { $remote = Connect-Pipe $env:COMPUTERNAME }
    catch { return 'OK', "not even connected: $($_.Exception.Message)" }
    try { $answer = Send-Start $remote } catch { $answer = $null }
    $remote.Dispose()
    if (-not $answer) { return 'OK', 'disconnected without an answer' }
    'WRONG', "gets: $answer"
}

function Test-ServiceSid {
    $type = (sc.exe qsidtype $Service) -join ' '
    if ($type -match 'UNRESTRICTED') { return 'OK', 'the service has an identity of its own' }
    'WRONG', $type
}

function Test-EventTexts {
    $last = Get-Told @{ LogName = 'Application'; ProviderName = $Service } | Select-Object -First 1
    if (-not $last) { return 'OPEN', 'no event yet: move a role' }
    if ($last.Message -and $last.Message.StartsWith($last.Properties[0].Value)) {
        return 'OK', "event $($last.Id): $($last.Message.Trim())"
    }
    'WRONG', "event $($last.Id) shows: $($last.Message)"
}

# 1074: somebody asked for the shutdown. 6006: the log of events has ended, among the last services.
function Test-Preshutdown {
    $end = Get-Told @{ LogName = 'System'; ProviderName = 'EventLog'; Id = 6006 } |
        Select-Object -First 1
    $begin = Get-Told @{ LogName = 'System'; ProviderName = 'User32'; Id = 1074 } |
        Where-Object { $end -and $_.TimeCreated -lt $end.TimeCreated } | Select-Object -First 1
    if (-not $begin) { return 'OPEN', 'restart this host while it owns a role' }
    $released = Get-Told @{ LogName = 'Application'; ProviderName = $Service; Id = $RoleReleased
        StartTime = $begin.TimeCreated; EndTime = $end.TimeCreated } | Select-Object -First 1
    if (-not $released) { return 'OPEN', 'no role was released: restart this host while it owns one' }
    $before = [int]($end.TimeCreated - $released.TimeCreated).TotalSeconds
    'OK', "the last role was released $before s before the end"
}

function Test-SkipAsSource {
    $roles = Get-NetIPAddress -AddressFamily IPv4 | Where-Object SkipAsSource
    if (-not $roles) { return 'OPEN', 'no address of a role is up here: move one to this host' }
    foreach ($role in $roles) {
        $hop = (Get-NetRoute -InterfaceIndex $role.InterfaceIndex -DestinationPrefix '0.0.0.0/0' `
            -ErrorAction SilentlyContinue | Select-Object -First 1).NextHop
        if (-not $hop) { return 'OPEN', "$($role.IPAddress) is on an interface without a gateway" }
        $source = (Find-NetRoute -RemoteIPAddress $hop | Select-Object -First 1).IPAddress
        if ($source -eq $role.IPAddress) { return 'WRONG', "this host connects from $source" }
    }
    'OK', "this host does not connect from $($roles.IPAddress -join ', ')"
}

# failoverd does not rely on it. If Windows removes an address in time, it could.
function Test-Lifetime {
    $address = '192.0.2.77'
    $life = New-TimeSpan -Seconds 5
    New-NetIPAddress -IPAddress $address -PrefixLength 32 -InterfaceIndex 1 -SkipAsSource $true `
        -ValidLifetime $life -PreferredLifetime $life -PolicyStore ActiveStore | Out-Null
    Start-Sleep -Seconds 8
    $left = Get-NetIPAddress -IPAddress $address -ErrorAction SilentlyContinue
    if (-not $left) { return 'OK', 'Windows removes an address whose lifetime is over' }
    $left | Remove-NetIPAddress -Confirm:$false
    'WRONG', 'Windows keeps an address whose lifetime is over, as failoverd expects'
}

# A message of the worker is enough for this: it says nothing about the guard.
function Test-Suspend {
    $wake = Get-Told @{ LogName = 'System'; Id = 1
        ProviderName = 'Microsoft-Windows-Power-Troubleshooter' } | Select-Object -First 1
    if (-not $wake) { return 'OPEN', 'let this host sleep for a minute while it owns a role' }
    $told = Get-Told @{ LogName = 'Application'; ProviderName = $Service
        StartTime = $wake.TimeCreated.AddSeconds(-10); EndTime = $wake.TimeCreated.AddSeconds(30) } |
        Where-Object Message -Match 'not scheduled|lease' | Select-Object -Last 1
    if ($told) { return 'OK', "after the last sleep: $($told.Message.Trim())" }
    'WRONG', "the daemon did not notice that this host slept until $($wake.TimeCreated)"
}

# The guard also has a timer for the time of day, and no log shows which of the two woke it.
function Test-PowerNews {
    'OPEN', 'not checked: it matters only if the clock is set back while this host sleeps'
}

# The worker relies on Windows completing each read once, as long as no datagram is truncated.
function Test-Datagrams {
    $end = Get-NetUDPEndpoint | Where-Object OwningProcess -in (Get-Process $Service).Id |
        Where-Object LocalAddress -notin '0.0.0.0', '::' | Select-Object -First 1
    if (-not $end) { return 'OPEN', 'the daemon has no socket: start the service' }
    $to = [Net.IPEndPoint]::new([Net.IPAddress]$end.LocalAddress, $end.LocalPort)
    $client = [Net.Sockets.UdpClient]::new($to.AddressFamily)
    $bytes = [byte[]]::new(65507)
    foreach ($length in @(0, 1, $bytes.Length) * 10 + @(100) * 500) {
        $client.Send($bytes, $length, $to) | Out-Null
    }
    $client.Dispose()
    Start-Sleep -Seconds 2
    if (Get-Process -Id $end.OwningProcess -ErrorAction SilentlyContinue) {
        return 'OK', "the worker has outlived 530 datagrams to $to"
    }
    'WRONG', "the worker has ended after datagrams to $to"
}

# The daemon has made the update, with its account: this only asks, in two independent ways.
function Test-Dns {
    if (-not $DnsRecord -or -not $DnsServer) { return 'OPEN', 'give -DnsRecord and -DnsServer' }
    $found = @(Resolve-DnsName $DnsRecord -Server $DnsServer -DnsOnly |
        Where-Object { $_.Section -eq 'Answer' -and $_.Name -eq $DnsRecord } |
        ForEach-Object { "$($_.IPAddress)$($_.NameHost)" } | Select-Object -Unique)
    $said = & "$PSScriptRoot\failoverd.exe" internal dns status $DnsRecord ($found -join ',') `
        --server $DnsServer
    if ($LASTEXITCODE -ne 0) { return 'WRONG', "Windows finds $found, failoverd says: $said" }
    $own = (Get-NetIPAddress).IPAddress
    if ($found | Where-Object { $_ -notin $own -and $_ -notlike "$env:COMPUTERNAME.*" }) {
        return 'WRONG', "not this host: $said"
    }
    'OK', $said
}

# The question is asked as you; only a real fencing shows the rights of the daemon.
function Test-HyperV {
    if (-not $HyperVHost -or -not $Vm) { return 'OPEN', 'give -HyperVHost and -Vm' }
    $said = 'action=status', "host=$HyperVHost", "vm=$Vm" |
        powershell.exe -NoProfile -NonInteractive -File "$PSScriptRoot\fence_hyperv.ps1"
    if ($LASTEXITCODE -ne 0) { return 'WRONG', "exit status ${LASTEXITCODE}: $said" }
    $fenced = Get-Told @{ LogName = 'Application'; ProviderName = $Service; Id = $MemberFenced } |
        Select-Object -First 1
    if (-not $fenced) { return 'OPEN', "$Vm is ${said}: pause it while it owns a role" }
    'OK', $fenced.Message.Trim()
}

# Windows should tell the daemon at once. By itself it looks only every 10 s.
function Test-Link {
    'OPEN', 'by hand: unplug the adapter of a virtual address; the log should say so within 1 s'
}

# The daemon can only have Windows ask for the first address of the network, in the name of the role.
function Test-Announcement {
    'OPEN', 'by hand: ping a virtual address from this network and from another, and move its role'
}

function Test-Interrupt {
    'OPEN', 'by hand: move a role with type = process; it should end at once, the worker should stay'
}

# Only this brings back a guard that has died.
function Test-Recovery {
    $key = Get-ItemProperty "HKLM:\SYSTEM\CurrentControlSet\Services\$Service"
    if (-not $key.FailureActions -or $key.FailureActionsOnNonCrashFailures -ne 1) {
        return 'WRONG', 'the service has no recovery actions: failoverd service install'
    }
    'OPEN', 'by hand: end the process that sc.exe queryex shows; the service should run again in 5 s'
}

function Test-DelayedStart {
    $key = Get-ItemProperty "HKLM:\SYSTEM\CurrentControlSet\Services\$Service"
    if ($key.Start -eq 2 -and $key.DelayedAutostart -eq 1) { return 'OK', 'automatic, delayed' }
    'WRONG', "start type $($key.Start), delayed: $($key.DelayedAutostart)"
}

function Test-Firewall {
    $rule = Get-NetFirewallRule -DisplayName $Service -ErrorAction SilentlyContinue
    if (-not $rule) { return 'WRONG', 'no rule: only the installer makes one' }
    $ports = $rule | Get-NetFirewallPortFilter
    'OK', "$($ports.Protocol) port $($ports.LocalPort), enabled: $($rule.Enabled)"
}

function Test-KeyRights {
    $others = (Get-Acl "$env:ProgramData\failoverd\node.key").Access.IdentityReference |
        Where-Object { $_.Translate([Security.Principal.SecurityIdentifier]).Value -notmatch
            '^S-1-5-(18|32-544|80-.*)$' }
    if (-not $others) { return 'OK', 'only SYSTEM, administrators and the service' }
    'WRONG', "also $($others -join ', ')"
}

function Test-Directory {
    $said = & "$PSScriptRoot\failoverd.exe" internal directory $PSScriptRoot 2>&1
    if ($LASTEXITCODE -ne 0) { return 'WRONG', "$said" }
    & "$PSScriptRoot\failoverd.exe" internal directory $env:ProgramData 2>&1 | Out-Null
    if ($LASTEXITCODE -eq 0) { return 'WRONG', "$env:ProgramData is accepted, too" }
    'OK', "$PSScriptRoot is accepted, $env:ProgramData is refused"
}

function Test-Accounts {
    Get-LocalUser 'failoverd-services', 'failoverd-fence' -ErrorAction Stop | Out-Null
    $running = Get-Process -IncludeUserName | Where-Object UserName -Like '*\failoverd-services'
    if (-not $running) { return 'OPEN', 'move a role with type = process and no user to this host' }
    'OK', "failoverd-services runs $($running.Name -join ', ')"
}

function Test-ProgramAccess {
    'OPEN', 'by hand: let a script of a role read node.key and run failoverd status; both should fail'
}

$points = [ordered]@{
    'rights of the control pipe'     = 'Test-PipeRights'
    'clients of other hosts'         = 'Test-RemoteClient'
    'identity of the service'        = 'Test-ServiceSid'
    'texts in the Event Log'         = 'Test-EventTexts'
    'roles leave before a shutdown'  = 'Test-Preshutdown'
    'source of connections'          = 'Test-SkipAsSource'
    'lifetime of addresses'          = 'Test-Lifetime'
    'sleep'                          = 'Test-Suspend'
    'suspend and resume events'      = 'Test-PowerNews'
    'long datagrams and bursts'      = 'Test-Datagrams'
    'updates of the DNS'             = 'Test-Dns'
    'fencing by Hyper-V'             = 'Test-HyperV'
    'loss of a link'                 = 'Test-Link'
    'announcement of an address'     = 'Test-Announcement'
    'Ctrl+C for a process'           = 'Test-Interrupt'
    'restart of the service'         = 'Test-Recovery'
    'delayed start'                  = 'Test-DelayedStart'
    'rule of the firewall'           = 'Test-Firewall'
    'rights of the key'              = 'Test-KeyRights'
    'rights of the directories'      = 'Test-Directory'
    'accounts of programs'           = 'Test-Accounts'
    'access of programs'             = 'Test-ProgramAccess'
}
"failoverd on $((Get-CimInstance Win32_OperatingSystem).Caption), $(Get-Date -Format u)"
foreach ($point in $points.Keys) {
    try { $result, $text = & $points[$point] }
    catch { $result, $text = 'WRONG', "the check itself failed: $_" }
    '{0,-6} {1,-30} {2}' -f $result, $point, $text
}

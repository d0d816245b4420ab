# SPDX-License-Identifier: Apache-2.0
# The points about what failoverd.msi sets up.

function Test-Installation {
    $version = (Get-Item $Failoverd).VersionInfo.ProductVersion
    Assert-That $version 'the program has no version resource'
    Assert-Failoverd version 0 ([regex]::Escape($version))
    Assert-That (Get-Module -ListAvailable Failoverd) 'PowerShell does not find the module'
    $path = [Environment]::GetEnvironmentVariable('Path', 'Machine') -split ';' -replace '\\$'
    $count = @($path -eq $Programs).Count
    Assert-That ($count -eq 1) "PATH has $Programs $count times"
    "version $version, in PATH, with the module"
}

function Get-Rules { Get-NetFirewallRule -DisplayName failoverd -ErrorAction SilentlyContinue }

function Test-FirewallRules {
    $found = @(foreach ($rule in Get-Rules) {
        $rule.Enabled, $rule.Direction, $rule.Action, ($rule | Get-NetFirewallPortFilter).Protocol,
            ($rule | Get-NetFirewallApplicationFilter).Program -join ' '
    }) | Sort-Object
    $tools = Join-Path $Programs failoverd-tools.exe
    $expected = "TCP $Failoverd", "UDP $Failoverd", "TCP $tools" |
        ForEach-Object { "True Inbound Allow $_" } | Sort-Object
    Assert-That ("$found" -eq "$expected") "the rules are: $($found -join '; ')"
    'TCP and UDP may reach the programs'
}

function Test-FirewallCheck {
    Assert-Lab
    $open = Get-NetFirewallProfile -PolicyStore ActiveStore |
        Where-Object { $_.Enabled -ne 'True' -or $_.DefaultInboundAction -eq 'Allow' }
    if ($open) { Stop-Point OPEN "the firewall blocks nothing in the profiles $($open.Name)" }
    Stop-LabCluster
    $own = @(Find-NetRoute -RemoteIPAddress (Get-DefaultRoute).NextHop)[0].IPAddress
    Set-Content $Config ((Format-LabConfig $ServiceRole alpha) -replace $LabAddresses.alpha, $own)
    Assert-Failoverd check 0, 1 'ok +firewall: UDP port'
    $rules = Get-Rules | Where-Object Enabled -eq True
    Add-Undo { $args[0] | Enable-NetFirewallRule } $rules
    $rules | Disable-NetFirewallRule
    Assert-Failoverd check 0, 1 'firewall: UDP port \d+ is blocked'
    'check sees whether the port is blocked'
}

function Test-Dashboard {
    Use-LabCluster $ServiceRole
    $account = (Get-ItemProperty "$Services\failoverd-web").ObjectName
    Assert-That ($account -eq 'NT SERVICE\failoverd-web') "it runs as $account"
    if (Test-Service failoverd-web STOPPED) {
        Add-Undo { Stop-Service failoverd-web }
        Start-Service failoverd-web
    }
    $url = 'http://127.0.0.1:7361/metrics'
    Wait-Until 'it knows the status' {
        try { "$(Invoke-WebRequest $url -UseBasicParsing)" -match '\nfailoverd_up 1' }
        catch { $false }
    }
    "it reads the status as $account"
}

function Assert-Install($Code) {
    $package, $log = (Convert-Path $Upgrade), "$LabDirectory\upgrade.log"
    $done = Get-ToolResult msiexec.exe '/i', $package, '/qn', '/norestart', '/l*v', $log
    Save-Log "upgrade $Code" (Get-Content $log)
    Assert-That ($done.Code -eq $Code) "msiexec exits with $($done.Code), not $Code"
}

function Test-Upgrade {
    if (-not $Upgrade) { Stop-Point OPEN 'give -Lab and -Upgrade' }
    Use-LabCluster $ServiceRole
    $lasting = {
        $status = Get-Status
        "guard $($status.guard.pid), epoch $($status.roles.epoch_text), " +
            "service $(Get-ServiceProcess $LabServices.alpha)"
    }
    $replaced = { "$((Get-Status).pid) $((Get-FileHash $Failoverd).Hash)" }
    $before, $old = (& $lasting), (& $replaced)
    Add-Content $Config '[broken'
    try { Assert-Install 1603 } finally { Set-Content $Config $LabState.Text }
    Assert-That ((& $replaced) -eq $old) 'a failed upgrade has replaced the program or the worker'
    $worker = (Get-Status).pid
    Assert-Install 0
    Assert-That ((Get-Status).pid -ne $worker) 'the old worker still runs'
    Assert-That ((& $lasting) -eq $before) "before: $before; after: $(& $lasting)"
    $entries = @(Get-ChildItem 'HKLM:\SOFTWARE\Microsoft\Windows\CurrentVersion\Uninstall' |
        Where-Object { $_.GetValue('DisplayName') -eq 'failoverd' })
    Assert-That ($entries.Count -eq 1) "failoverd is installed $($entries.Count) times"
    "a new worker, and still $before"
}

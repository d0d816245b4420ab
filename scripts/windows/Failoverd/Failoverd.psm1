# SPDX-License-Identifier: Apache-2.0
# The commands of failoverd as cmdlets, for Windows PowerShell 5.1 and PowerShell 7. Objects come
# from the JSON of failoverd-status(5), and have the property names of FailoverClusters.
#
# The private functions report through $PSCmdlet of the cmdlet that calls them, so that -ErrorAction
# and $? work; after an error they return nothing. They also read its -ComputerName and -Credential.

# Program, Config, Key, RunDir and StateDir of a daemon on this host that is not in the usual places.
param([hashtable] $Places = @{})

$DefaultWaitSeconds = 300
$ResourceStates = @{ up = 'Online'; down = 'Offline'; stopped = 'Offline'; failed = 'Failed'
    starting = 'OnlinePending'; stopping = 'OfflinePending' }

. (Join-Path $PSScriptRoot Program.ps1)

# --- Objects

function Get-RoleState($Role) {
    if ($Role.owner_unknown -or $Role.phase -eq 'unknown') { return 'Unknown' }
    if ($Role.owner) {
        $states = @($Role.resources | ForEach-Object { $_.state })
        if ($Role.phase -eq 'up') {
            if (@($states -ne 'up').Count) { return 'PartialOnline' }
            return 'Online'
        }
        if ($states -contains 'failed' -or $states -contains 'stopped') { return 'Failed' }
        return 'Pending'
    }
    if ($Role.nodes | Where-Object { $_.may_still_run }) { return 'Unknown' }
    if ($Role.wanted -eq 'stopped') { return 'Offline' }
    if ($Role.nodes | Where-Object { $_.ready }) { return 'Pending' }
    'Failed'
}

function ConvertTo-Role($Status) {
    foreach ($role in $Status.roles | Where-Object { $_.configured }) {
        [pscustomobject]@{
            PSTypeName = 'Failoverd.Role'
            Name       = $role.name
            OwnerNode  = $role.owner
            State      = Get-RoleState $role
            NextNode   = $role.next
            OwnerNodes = [string[]]@($role.nodes | ForEach-Object { $_.member })
            Priority   = $role.priority
            Epoch      = [uint64]$role.epoch_text
            Cluster    = $Status.cluster
            Document   = $role
        }
    }
}

function ConvertTo-Node($Status) {
    foreach ($member in $Status.members) {
        $state = 'Up'
        if ($member.paused) { $state = 'Paused' }
        if ($member.state -notin 'self', 'up') { $state = 'Down' }
        [pscustomobject]@{
            PSTypeName = 'Failoverd.Node'
            Name       = $member.name
            State      = $state
            Type       = @{ node = 'Node'; witness = 'Witness' }[$member.kind]
            NodeWeight = [int]$member.votes
            Version    = $member.version
            Cluster    = $Status.cluster
            Document   = $member
        }
    }
}

function ConvertTo-Resource($Status) {
    foreach ($role in ConvertTo-Role $Status) {
        # Without the report of an owner, this host knows those that it could run itself.
        $all = $reported = $role.Document.resources
        if (-not $all) { $all = $Status.resources | Where-Object { $_.role -ceq $role.Name } }
        foreach ($resource in $all) {
            $state = if ($reported) { $ResourceStates["$($resource.state)"] }
            if (-not $role.OwnerNode) { $state = 'Offline' }
            if (-not $state -or $role.State -eq 'Unknown') { $state = 'Unknown' }
            [pscustomobject]@{
                PSTypeName      = 'Failoverd.Resource'
                Name            = $resource.name
                State           = $state
                OwnerGroup      = $role.Name
                OwnerNode       = $role.OwnerNode
                ResourceType    = $resource.type
                MaintenanceMode = $resource.maintenance_ms -or $role.Document.maintenance_ms
                Detail          = $resource.detail
                Cluster         = $Status.cluster
                Document        = $resource
            }
        }
    }
}

# The objects of a kind that $Wanted stands for: names, patterns, or objects of that kind. $Owners
# has, for other kinds that may select, the property that names them. With $Beside, they are looked
# for on the host of that object.
function Find-Object($Kind, $Wanted, $Owners = @{}, $Beside) {
    $noun, $statuses = $Kind.ToLowerInvariant(), @{}
    foreach ($one in $Wanted) {
        $computer = if ($Beside) { Get-Computer $Beside } else { Get-Computer $one }
        if (-not $statuses.ContainsKey($computer)) { $statuses[$computer] = Read-Status $computer }
        $status = $statuses[$computer]
        if (-not $status) { continue }
        $all = @(& "ConvertTo-$Kind" $status | Add-Origin $computer)
        $given, $name = $Kind, "$one"
        if ($one.PSTypeNames[0] -match 'Failoverd\.(\w+)$') {
            $given, $name = $Matches[1], $one.Name
        }
        if ($Owners[$given]) {
            $all | Where-Object { $_.($Owners[$given]) -ceq $name }
        } elseif ($given -ne $Kind) {
            Write-Failure WrongType InvalidType $one "'$name' is a Failoverd.$given, not a $noun"
        } else {
            $found = @($all | Where-Object { $_.Name -ceq $name })
            if (-not $found) { $found = @($all | Where-Object { $_.Name -like $name }) }
            if (-not $found -and -not [WildcardPattern]::ContainsWildcardCharacters($name)) {
                Write-Failure NotFound ObjectNotFound $name (
                    "cluster $($status.cluster) has no $noun '$name': see Get-Failoverd$Kind")
            }
            $found
        }
    }
}

# The name of one node, as the daemon spells it, in the cluster of the object $Beside.
function Find-Target($Wanted, $Beside) {
    if ([WildcardPattern]::ContainsWildcardCharacters("$Wanted") -and $Wanted -is [string]) {
        return Write-Failure Usage InvalidArgument $Wanted "'$Wanted' is a pattern: name one node"
    }
    Find-Object Node $Wanted -Beside $Beside | ForEach-Object { $_.Name }
}

function Find-NodeOrSelf($Wanted) {
    if ($null -ne $Wanted) { return Find-Object Node $Wanted }
    Find-Object Node '*' | Where-Object { $_.Document.state -eq 'self' }
}

# To the program, a name that a role and a resource share means the role.
function Find-Resource($Wanted) {
    $found = Find-Object Resource $Wanted | Sort-Object ComputerName, Name -Unique -CaseSensitive
    foreach ($resource in $found) {
        $name = $resource.Name
        $others = Find-Object Resource '*' -Beside $resource |
            Where-Object { $_.OwnerGroup -ceq $name -and $_.Name -cne $name }
        if (-not $others) { $resource; continue }
        Write-Failure Ambiguous InvalidArgument $resource (
            "'$name' is also a role, all of which would be affected: rename one of the two")
    }
}

# --- Changes

# Whether the command was carried out. With -Plans, -WhatIf shows what the daemon would do.
function Invoke-Change($Object, [string[]] $Words, [switch] $Plans) {
    $action = "failoverd $Words"
    if ($Object.ComputerName) { $action += " on $($Object.ComputerName)" }
    if ($WhatIfPreference -and $Plans) {
        $plan = Invoke-Program $Object.ComputerName ($Words + '--dry-run') $Object
        if (-not $plan) { return $false }
        $action += ' (' + ($plan.Text -replace '\s*\n\s*', '; ') + ')'
    }
    if (-not $PSCmdlet.ShouldProcess($Object.Name, $action)) { return $false }
    $done = Invoke-Program $Object.ComputerName $Words $Object
    if ($done) { $PSCmdlet.WriteVerbose($done.Text) }
    [bool]$done
}

# A command is answered when it is stored, which is before the status here shows its effect.
function Wait-Object($Kind, $Object, [scriptblock] $Condition, $Seconds = $DefaultWaitSeconds) {
    $clock = [Diagnostics.Stopwatch]::StartNew()
    while ($now = Find-Object $Kind $Object) {
        if ($Seconds -eq 0 -or ($now | Where-Object $Condition)) { return $now }
        if ($clock.Elapsed.TotalSeconds -ge $Seconds) {
            return Write-Failure Timeout OperationTimeout $now (
                "$($Object.Name) is $($now.State) after $Seconds s: see failoverd status")
        }
        Start-Sleep -Milliseconds 100
    }
}

# A role is up before its owner has reported each resource.
$IsUp = {
    $_.State -like '*Online' -and
        -not ($_.Document.resources | Where-Object { $_.critical -and $_.state -ne 'up' })
}

# --- Cmdlets

function Get-FailoverdCluster {
    <#
    .SYNOPSIS
    Gets the health of the cluster, as this host sees it.
    .DESCRIPTION
    State is Healthy, Degraded (see Risks) or Unhealthy (see Problems). Document has all of
    `failoverd status --json`; the other objects have their part of it.
    .EXAMPLE
    Get-FailoverdCluster
    #>
    [CmdletBinding()] [OutputType('Failoverd.Cluster')]
    param(
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    $status = Read-Status $ComputerName
    if (-not $status) { return }
    $state = 'Healthy'
    if ($status.degraded) { $state = 'Degraded' }
    if (-not $status.healthy) { $state = 'Unhealthy' }
    [pscustomobject]@{
        PSTypeName = 'Failoverd.Cluster'
        Name       = $status.cluster
        State      = $state
        LocalNode  = $status.self
        Problems   = [string[]]$status.problems
        Risks      = [string[]]$status.risks
        Warnings   = [string[]]$status.warnings
        Document   = $status
    } | Add-Origin $ComputerName
}

function Test-FailoverdCluster {
    <#
    .SYNOPSIS
    Checks all members, and gets the problems and warnings.
    .DESCRIPTION
    Runs `failoverd check --all`, which takes nothing offline. If there is a problem, an error
    follows the findings.
    .EXAMPLE
    Test-FailoverdCluster
    .EXAMPLE
    if (Test-FailoverdCluster -Quiet) { 'ready for the upgrade' }
    #>
    [CmdletBinding()] [OutputType('Failoverd.Finding', 'bool')]
    param(
        # Returns only whether the cluster is free of problems.
        [switch] $Quiet,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    $done = Invoke-Program $ComputerName 'check', '--all', '--json'
    if (-not $done) { return }
    $check = ConvertFrom-Json $done.Text
    if ($Quiet) { return -not $check.problems }
    foreach ($severity in 'Problem', 'Warning') {
        foreach ($finding in $check."${severity}s") {
            [pscustomobject]@{
                PSTypeName = 'Failoverd.Finding'
                Severity   = $severity
                Nodes      = [string[]]$finding.members
                Message    = $finding.text
            } | Add-Origin $ComputerName
        }
    }
    if ($check.problems) {
        Write-Failure Problems InvalidResult $check.cluster ($check.problems.text -join '; ')
    }
}

function Get-FailoverdQuorum {
    <#
    .SYNOPSIS
    Gets the voters, and whether this host reaches enough of them.
    .EXAMPLE
    Get-FailoverdQuorum
    #>
    [CmdletBinding()] [OutputType('Failoverd.Quorum')]
    param(
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    $status = Read-Status $ComputerName
    if (-not $status) { return }
    [pscustomobject]@{
        PSTypeName  = 'Failoverd.Quorum'
        Cluster     = $status.cluster
        HasQuorum   = $status.quorum.seen
        VotesHeard  = $status.quorum.voters_heard
        VotesNeeded = $status.quorum.votes_needed
        Voters      = [string[]]@($status.members.Where{ $_.votes } | ForEach-Object { $_.name })
    } | Add-Origin $ComputerName
}

function Get-FailoverdLog {
    <#
    .SYNOPSIS
    Gets the recent events of all members, oldest first.
    .EXAMPLE
    Get-FailoverdLog -TimeSpan 15 | Where-Object Role -eq web
    .EXAMPLE
    Get-FailoverdLog -Local | Select-Object -Last 3
    #>
    [CmdletBinding()] [OutputType('Failoverd.Event')]
    param(
        # Only the last so many minutes.
        [ValidateRange(1, 525600)] [int] $TimeSpan,
        # The whole journal of this host instead, which needs no running daemon.
        [switch] $Local,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    $words = 'history', '--json'
    if (-not $Local) { $words += '--all' }
    if ($TimeSpan) { $words += '--since', "${TimeSpan}m" }
    $words += Get-Place StateDir
    $done = Invoke-Program $ComputerName $words
    if (-not $done) { return }
    foreach ($line in $done.Text -split '\r?\n' -ne '') {
        $entry = ConvertFrom-Json $line
        [pscustomobject]@{
            PSTypeName = 'Failoverd.Event'
            Time       = ([datetime]$entry.time).ToLocalTime()
            Node       = $entry.member
            Level      = $entry.level
            Event      = $entry.event
            Role       = $entry.role
            Message    = $entry.text
            Document   = $entry
        } | Add-Origin $ComputerName
    }
}

function Get-FailoverdNode {
    <#
    .SYNOPSIS
    Gets nodes and witnesses.
    .DESCRIPTION
    State is Up, Paused, or Down: this host and that member do not hear each other.
    .EXAMPLE
    Get-FailoverdNode | Where-Object Type -eq Node
    #>
    [CmdletBinding()] [OutputType('Failoverd.Node')]
    param(
        # Names or patterns.
        [Parameter(ValueFromPipeline)] [ValidateNotNullOrEmpty()] [object[]] $Name = '*',
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process { Find-Object Node $Name @{ Cluster = 'Cluster' } }
}

function Suspend-FailoverdNode {
    <#
    .SYNOPSIS
    Pauses a node, so that it acquires no roles.
    .EXAMPLE
    Suspend-FailoverdNode alpha -Drain
    #>
    [CmdletBinding(SupportsShouldProcess)] [OutputType('Failoverd.Node')]
    param(
        # Nodes, or their names. The default is this host.
        [Parameter(ValueFromPipeline)] [ValidateNotNullOrEmpty()] [object[]] $Name,
        # Also moves its roles away. If one cannot move, the node is not paused.
        [switch] $Drain,
        # Where the roles go. The default is the best other node of each.
        [ValidateNotNullOrEmpty()] $TargetNode,
        # Has no effect: a drain always returns when the roles are up elsewhere.
        [switch] $Wait,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        $more = @()
        if (-not $Drain) { $more = '--keep-roles' }
        if ($TargetNode -and -not $Drain) {
            return Write-Failure Usage InvalidArgument $TargetNode '-TargetNode needs -Drain'
        }
        foreach ($node in Find-NodeOrSelf $Name) {
            if ($TargetNode -and -not ($more = Find-Target $TargetNode $node)) { return }
            if (Invoke-Change $node ('drain', $node.Name + $more) -Plans:$Drain) {
                Wait-Object Node $node { $_.State -ne 'Up' }
            }
        }
    }
}

function Resume-FailoverdNode {
    <#
    .SYNOPSIS
    Allows a paused node to acquire roles again.
    .EXAMPLE
    Get-FailoverdNode | Where-Object State -eq Paused | Resume-FailoverdNode -Failback Immediate
    #>
    [CmdletBinding(SupportsShouldProcess)] [OutputType('Failoverd.Node')]
    param(
        # Nodes, or their names. The default is this host.
        [Parameter(ValueFromPipeline)] [ValidateNotNullOrEmpty()] [object[]] $Name,
        # Immediate moves back the roles that list the node first. Policy leaves it to `failback`.
        [ValidateSet('Immediate', 'Policy')] [string] $Failback = 'Policy',
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        foreach ($node in Find-NodeOrSelf $Name) {
            $words = 'resume', $node.Name
            if ($Failback -eq 'Immediate') { $words += '--failback' }
            if (Invoke-Change $node $words) { Wait-Object Node $node { $_.State -ne 'Paused' } }
        }
    }
}

function Get-FailoverdRole {
    <#
    .SYNOPSIS
    Gets roles, which FailoverClusters calls groups.
    .DESCRIPTION
    State is Online, PartialOnline, Pending, Offline (stopped by a command), Failed, or Unknown:
    this host cannot tell whether the role runs.
    .EXAMPLE
    Get-FailoverdRole
    .EXAMPLE
    Get-FailoverdNode alpha | Get-FailoverdGroup
    #>
    [CmdletBinding()] [OutputType('Failoverd.Role')] [Alias('Get-FailoverdGroup')]
    param(
        # Names or patterns, or the nodes that own the roles.
        [Parameter(ValueFromPipeline)] [ValidateNotNullOrEmpty()] [object[]] $Name = '*',
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process { Find-Object Role $Name @{ Cluster = 'Cluster'; Node = 'OwnerNode' } }
}

function Add-FailoverdGenericServiceRole {
    <#
    .SYNOPSIS
    Makes a role of a service and an address, and returns it when it is up.
    .DESCRIPTION
    Runs `failoverd config add-role`. The service has to be installed on the nodes. It is stopped
    and set to Manual there, and is put back if the role fails. -WhatIf checks all members, and
    shows the new sections and these changes. Each other member is reached by PowerShell remoting;
    where that fails, a warning has a command for you to type there.
    .EXAMPLE
    Add-FailoverdGenericServiceRole -ServiceName Ledger -Name ledger -StaticAddress 10.0.0.101
    #>
    [CmdletBinding(SupportsShouldProcess)] [OutputType('Failoverd.Role')]
    param(
        # The name of the service, or its display name.
        [Parameter(Mandatory)] [string] $ServiceName,
        # A free address in a network of the nodes.
        [Parameter(Mandatory)] [string] $StaticAddress,
        # The name of the role. The default is that of the service.
        [ValidateNotNullOrEmpty()] [string] $Name,
        # The nodes of the role, the preferred one first. The default is all.
        [ValidateNotNullOrEmpty()] [string[]] $Node,
        # A full DNS name. It has to resolve to the address, unless -DnsServer is given.
        [ValidateNotNullOrEmpty()] [string] $DnsName,
        # The addresses of name servers on which the role registers that name.
        [ValidateNotNullOrEmpty()] [string[]] $DnsServer,
        # Members that are down, and get the configuration later.
        [ValidateNotNullOrEmpty()] [string[]] $Without,
        # Seconds to wait for the other members to connect, and for each step.
        [ValidateRange(1, 3600)] [int] $Wait = $DefaultWaitSeconds,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential,
        # The TCP ports to probe, or none. The default is those that the service listens on.
        [ValidateNotNullOrEmpty()] [string[]] $Probe
    )
    if ($ServiceName -like '-*' -or $StaticAddress -like '-*') {
        return Write-Failure Usage InvalidArgument $ServiceName 'a name cannot begin with "-"'
    }
    $words = 'config', 'add-role', $ServiceName, $StaticAddress, '--json', '--by-hand'
    $options = [ordered]@{ '--role-name' = $Name; '--nodes' = $Node; '--dns-name' = $DnsName
        '--dns-server' = $DnsServer; '--probe' = $Probe
        '--without' = $Without; '--timeout' = "${Wait}s" }
    foreach ($option in $options.GetEnumerator()) {
        if ($option.Value) { $words += $option.Key, ($option.Value -join ',') }
    }
    $words += Get-Place Config, Key, StateDir
    $action = "add a role at $StaticAddress"
    # Whoever is asked to confirm sees the plan, too.
    if ($WhatIfPreference -or $ConfirmPreference -in 'Low', 'Medium') {
        if (-not ($plan = Invoke-AddRole ($words + '--dry-run'))) { return }
        $changes = foreach ($one in $plan.nodes) {
            foreach ($change in $one.changes) { "$($one.name): $change" }
        }
        $action = (@("${action}:", $plan.sections) + $changes) -join "`n"
        if (-not $plan.changed) { $action = 'nothing: the role exists' }
    }
    if (-not $PSCmdlet.ShouldProcess($ServiceName, $action)) { return }
    if ($report = Invoke-AddRole $words) { Find-Object Role $report.role }
}

function Move-FailoverdRole {
    <#
    .SYNOPSIS
    Moves a role to another node, and returns it when it is up there.
    .DESCRIPTION
    A move that cannot succeed is refused before anything stops, also with -WhatIf.
    .EXAMPLE
    Move-FailoverdRole web -Node beta
    .EXAMPLE
    Get-FailoverdNode beta | Get-FailoverdRole | Move-FailoverdRole
    #>
    [CmdletBinding(SupportsShouldProcess)] [OutputType('Failoverd.Role')]
    [Alias('Move-FailoverdGroup')]
    param(
        # Roles, or their names.
        [Parameter(Mandatory, ValueFromPipeline)] [object[]] $Name,
        # The default is the best other node.
        [ValidateNotNullOrEmpty()] $Node,
        # Seconds to wait; 0 returns at once. The default follows from the role's time-outs.
        [ValidateRange(0, 3600)] [int] $Wait = $DefaultWaitSeconds,
        # If no current copy of replicated data is available, continues from that on the node.
        [switch] $AcceptDataLoss,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        $more = @()
        if ($AcceptDataLoss) { $more += '--accept-data-loss' }
        if ($Wait) { $more += '--wait' }
        if ($Wait -and $PSBoundParameters.ContainsKey('Wait')) { $more += '--timeout', "${Wait}s" }
        foreach ($role in Find-Object Role $Name) {
            $target = @()
            if ($Node -and -not ($target = @(Find-Target $Node $role))) { return }
            if (Invoke-Change $role ('move', $role.Name + $target + $more) -Plans) {
                Wait-Object Role $role $IsUp $Wait
            }
        }
    }
}

function Stop-FailoverdRole {
    <#
    .SYNOPSIS
    Stops a role and those that follow it, until it is started again.
    .EXAMPLE
    Stop-FailoverdRole web
    #>
    [CmdletBinding(SupportsShouldProcess)] [OutputType('Failoverd.Role')]
    [Alias('Stop-FailoverdGroup')]
    param(
        # Roles, or their names.
        [Parameter(Mandatory, ValueFromPipeline)] [object[]] $Name,
        # Seconds to wait until it is offline, by default 300; 0 returns at once.
        [ValidateRange(0, 3600)] [int] $Wait = $DefaultWaitSeconds,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        foreach ($role in Find-Object Role $Name) {
            if (Invoke-Change $role 'stop', $role.Name) {
                Wait-Object Role $role { $_.State -eq 'Offline' } $Wait
            }
        }
    }
}

function Start-FailoverdRole {
    <#
    .SYNOPSIS
    Starts a role that was stopped.
    .EXAMPLE
    Get-FailoverdRole | Where-Object State -eq Offline | Start-FailoverdRole
    #>
    [CmdletBinding(SupportsShouldProcess)] [OutputType('Failoverd.Role')]
    [Alias('Start-FailoverdGroup')]
    param(
        # Roles, or their names.
        [Parameter(Mandatory, ValueFromPipeline)] [object[]] $Name,
        # Seconds to wait until it is online, by default 300; 0 returns at once.
        [ValidateRange(0, 3600)] [int] $Wait = $DefaultWaitSeconds,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        foreach ($role in Find-Object Role $Name) {
            if (Invoke-Change $role 'start', $role.Name) { Wait-Object Role $role $IsUp $Wait }
        }
    }
}

function Initialize-FailoverdRole {
    <#
    .SYNOPSIS
    Makes the data on a node the first copy of a role with replicated data.
    .DESCRIPTION
    Runs `failoverd seed`, and returns the role when it is up and its copies are in sync. The other
    nodes keep aside what they had. It asks first, unless it is given -Confirm:$false.
    .EXAMPLE
    Initialize-FailoverdRole db -Node alpha -Confirm:$false
    #>
    [CmdletBinding(SupportsShouldProcess, ConfirmImpact = 'High')] [OutputType('Failoverd.Role')]
    param(
        # Roles, or their names.
        [Parameter(Mandatory, ValueFromPipeline)] [object[]] $Name,
        # The node that has the data.
        [Parameter(Mandatory)] $Node,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        foreach ($role in Find-Object Role $Name) {
            if (-not ($source = Find-Target $Node $role)) { return }
            if (Invoke-Change $role 'seed', $role.Name, $source, '--wait') {
                Wait-Object Role $role $IsUp
            }
        }
    }
}

function Get-FailoverdResource {
    <#
    .SYNOPSIS
    Gets resources, as their owners report them.
    .EXAMPLE
    Get-FailoverdRole web | Get-FailoverdResource
    #>
    [CmdletBinding()] [OutputType('Failoverd.Resource')]
    param(
        # Names or patterns, or the roles or nodes that have the resources.
        [Parameter(ValueFromPipeline)] [ValidateNotNullOrEmpty()] [object[]] $Name = '*',
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        Find-Object Resource $Name @{ Cluster = 'Cluster'; Node = 'OwnerNode'; Role = 'OwnerGroup' }
    }
}

function Restart-FailoverdResource {
    <#
    .SYNOPSIS
    Restarts a resource, and what needs it, on the node where it runs.
    .EXAMPLE
    Restart-FailoverdResource app
    #>
    [CmdletBinding(SupportsShouldProcess)] [OutputType('Failoverd.Resource')]
    param(
        # Resources, or their names.
        [Parameter(Mandatory, ValueFromPipeline)] [object[]] $Name,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        foreach ($resource in Find-Resource $Name) {
            if (Invoke-Change $resource 'restart', $resource.Name) {
                Wait-Object Resource $resource { $_.State -eq 'Online' }
            }
        }
    }
}

function Suspend-FailoverdResource {
    <#
    .SYNOPSIS
    Begins a maintenance, in which failures of a resource are ignored.
    .EXAMPLE
    Suspend-FailoverdResource app -Minutes 10 -Reason 'new certificate'
    #>
    [CmdletBinding(SupportsShouldProcess)] [OutputType('Failoverd.Resource')]
    param(
        # Resources, or their names.
        [Parameter(Mandatory, ValueFromPipeline)] [object[]] $Name,
        # When the maintenance ends by itself. The default is 30.
        [ValidateRange(1, 1440)] [int] $Minutes,
        # Shown in the status of every member.
        [string] $Reason,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        foreach ($resource in Find-Resource $Name) {
            $words = 'maintenance', $resource.Name
            if ($Minutes) { $words += '--for', "${Minutes}m" }
            if ($Reason) { $words += '--reason', $Reason }
            if (Invoke-Change $resource $words) { Find-Object Resource $resource }
        }
    }
}

function Resume-FailoverdResource {
    <#
    .SYNOPSIS
    Ends the maintenance of a resource.
    .EXAMPLE
    Get-FailoverdResource | Where-Object MaintenanceMode | Resume-FailoverdResource
    #>
    [CmdletBinding(SupportsShouldProcess)] [OutputType('Failoverd.Resource')]
    param(
        # Resources, or their names.
        [Parameter(Mandatory, ValueFromPipeline)] [object[]] $Name,
        # A member to ask by PowerShell remoting, instead of this host.
        [ValidateNotNullOrEmpty()] [string] $ComputerName,
        # The logon for that.
        [pscredential] [Management.Automation.Credential()] $Credential
    )
    process {
        foreach ($resource in Find-Resource $Name) {
            if (Invoke-Change $resource 'maintenance', $resource.Name, '--end') {
                Find-Object Resource $resource
            }
        }
    }
}

# A strict mode of the session would apply here too, and journal entries leave out fields.
Set-StrictMode -Version 1
Export-ModuleMember -Function '*-Failoverd*' -Alias '*-Failoverd*'

# SPDX-License-Identifier: Apache-2.0
<#
.SYNOPSIS
Writes what a Windows cluster consists of to a file for `failoverd import wsfc`.

.DESCRIPTION
Run it as an administrator on a node of the cluster, in Windows PowerShell 5.1 or PowerShell 7. It
changes nothing. Of the parameters of resources it writes only the values that the import uses.
Command lines and start parameters are among those: read the file before you give it to others.

.EXAMPLE
.\export-wsfc.ps1 -Path wsfc.json
#>
param([string] $Path = 'wsfc.json')

$ErrorActionPreference = 'Stop'

# The cmdlets are those of Windows PowerShell: PowerShell 7 would get copies of their objects, which
# they do not take back.
if ($PSVersionTable.PSEdition -eq 'Core') {
    powershell.exe -NoProfile -ExecutionPolicy (Get-ExecutionPolicy) -File $PSCommandPath -Path $Path
    exit $LASTEXITCODE
}
Import-Module FailoverClusters

# Each object as a table of its properties. Objects refer to each other, so that ConvertTo-Json would
# not come to an end: their names are enough.
function Get-Flat {
    process {
        $flat = [ordered]@{}
        foreach ($property in $_.PSObject.Properties) {
            $value = $property.Value
            if ($value -is [System.Collections.IEnumerable] -and $value -isnot [string]) {
                $value = @($value | ForEach-Object { [string]$_ })
            } elseif ($null -ne $value -and $value -isnot [ValueType]) {
                $value = [string]$value
            }
            $flat[$property.Name] = $value
        }
        $flat
    }
}

$groups = Get-ClusterGroup
$resources = Get-ClusterResource

# Any other parameter may be a secret, whatever its name. The import only reports that it is set.
$used = 'Address', 'AppInstanceRegistration', 'CommandLine', 'CurrentDirectory', 'DnsName',
    'EnableDhcp', 'EnableNetBIOS', 'HostRecordTTL', 'InstanceName', 'InteractWithDesktop', 'Name',
    'Network', 'OverrideAddressMatch', 'PrefixLength', 'ProbeFailureThreshold', 'ProbePort',
    'PublishPTRRecords', 'RegisterAllProvidersIP', 'RemapPipeNames', 'ServiceName', 'SharePath',
    'StartupParameters', 'SubnetMask', 'UseNetworkName'
$parameters = @($resources | Get-ClusterParameter | Where-Object { $_.Value -isnot [byte[]] } |
    Get-Flat)
foreach ($parameter in $parameters) {
    if ($parameter['Name'] -notin $used -and [string]$parameter['Value'] -ne '') {
        $parameter['Value'] = '(see the cluster)'
    }
}

[ordered]@{
    'Get-Cluster'                    = Get-Cluster | Get-Flat
    'Get-ClusterQuorum'              = Get-ClusterQuorum | Get-Flat
    'Get-ClusterNode'                = @(Get-ClusterNode | Get-Flat)
    'Get-ClusterNetwork'             = @(Get-ClusterNetwork | Get-Flat)
    'Get-ClusterNetworkInterface'    = @(Get-ClusterNetworkInterface | Get-Flat)
    'Get-ClusterGroup'               = @($groups | Get-Flat)
    'Get-ClusterResource'            = @($resources | Get-Flat)
    'Get-ClusterOwnerNode -Group'    = @($groups | Get-ClusterOwnerNode | Get-Flat)
    'Get-ClusterOwnerNode -Resource' = @($resources | Get-ClusterOwnerNode | Get-Flat)
    'Get-ClusterResourceDependency'  = @($resources | Get-ClusterResourceDependency | Get-Flat)
    'Get-ClusterCheckpoint'          = @($resources | Get-ClusterCheckpoint | Get-Flat)
    'Get-ClusterParameter'           = $parameters
} | ConvertTo-Json -Depth 4 | Set-Content -Path $Path -Encoding UTF8

# SPDX-License-Identifier: Apache-2.0
@{
    RootModule           = 'Failoverd.psm1'
    ModuleVersion        = '0.10.0'
    GUID                 = 'f89a4e1a-d2e3-4281-99e9-80c764c58e90'
    Description          = 'Adds, shows and moves the roles of a failoverd cluster.'
    PowerShellVersion    = '5.1'
    CompatiblePSEditions = 'Desktop', 'Core'
    FormatsToProcess     = 'Failoverd.Format.ps1xml'
    CmdletsToExport      = @()
    FunctionsToExport    = @(
        'Get-FailoverdCluster', 'Test-FailoverdCluster', 'Get-FailoverdQuorum', 'Get-FailoverdLog',
        'Get-FailoverdNode', 'Suspend-FailoverdNode', 'Resume-FailoverdNode', 'Get-FailoverdRole',
        'Move-FailoverdRole', 'Stop-FailoverdRole', 'Start-FailoverdRole', 'Get-FailoverdResource',
        'Restart-FailoverdResource', 'Suspend-FailoverdResource', 'Resume-FailoverdResource',
        'Initialize-FailoverdRole', 'Add-FailoverdGenericServiceRole')
    AliasesToExport      = @(
        'Get-FailoverdGroup', 'Move-FailoverdGroup', 'Stop-FailoverdGroup', 'Start-FailoverdGroup')
}

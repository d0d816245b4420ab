# SPDX-License-Identifier: Apache-2.0
# Runs verify.ps1 -Lab in PowerShell for Linux, with the programs of Windows under wine. The aliases
# hide functions of that script.
param($Programs, $Points, $Tests, [switch] $Keep)

$null = New-PSDrive C FileSystem "$env:WINEPREFIX/drive_c"
$env:ProgramData, $env:ComSpec = 'C:\ProgramData', 'C:\windows\system32\cmd.exe'
Import-Module "$Programs/Failoverd" -ArgumentList @{ Program = "$Programs/failoverd.sh" }

# The stand-in for WFP has a file for each filter, and drops no packet.
function Get-Filters($Kind = 'block|permit') {
    Get-ChildItem C:\wfp -Filter filter-* | Get-Content -ErrorAction Ignore | Select-String $Kind |
        ForEach-Object { $_.Matches[0].Value }
}

function Test-Permitted {
    (& ${function:Test-Reachable} @args) -and ((Get-Filters permit) -or -not (Get-Filters block))
}

function Start-UnderWine($Program, $Words, $Directory, [switch] $IsLive) {
    if ($Program -eq 'netsh.exe') {
        Set-Content ($Words -match '^file=' -replace '^file=') (
            @('<filters/>') + @(Get-Filters).ForEach{ "<name>failoverd $_</name>" })
    }
    & ${function:Start-Tool} wine (@($Program) + $Words) $Directory -IsLive:$IsLive
}

function Read-Key($Path) { Get-ToolResult reg.exe 'query', $Path.Replace(':', '') }
function Get-ItemProperty($Path) { @{ ImagePath = (Read-Key $Path).Text } }

function Test-Path($Path) {
    if ($Path -like 'HKLM:*') { (Read-Key $Path).Code -eq 0 }
    else { Microsoft.PowerShell.Management\Test-Path $Path }
}

# Wine sends from 127.0.0.1, whichever loopback address of IPv4 is bound.
function New-LabOnIPv6 {
    foreach ($member in @($LabAddresses.Keys)) {
        $LabAddresses[$member] = $LabAddresses[$member].Replace('127.0.0.', 'fd00::')
        ip address replace $LabAddresses[$member] dev lo nodad
    }
    & ${function:New-Lab}
}

# The stand-in for the accounts has a file for each account that may log on as a batch job.
function Set-BatchFile($Action) {
    $file = 'C:\lab\batch\failoverd-services'
    if ($Action -eq 'allow') { Set-Content $file '' } else { Remove-Item $file }
}

# Wine has no way to ask for the process of a service, and the lab runs one service at a time.
function Get-CimInstance {
    $service = Get-Process 'verify-stand-in*' | Where-Object CommandLine -match ' service'
    @{ ProcessId = $service.Id }
}

function New-CertificateInMemory {
    $key = [Security.Cryptography.RSA]::Create(2048)
    $kinds = [Security.Cryptography.HashAlgorithmName]
    [Security.Cryptography.X509Certificates.CertificateRequest]::new('CN=lab', $key, $kinds::SHA256,
        [Security.Cryptography.RSASignaturePadding]::Pkcs1).
        CreateSelfSigned([datetime]::Now.AddDays(-1), [datetime]::Now.AddDays(1))
}

function Set-Service { } # Wine has no recovery actions that would have to be switched off.
function Get-NetRoute { @{ InterfaceIndex = 'eth0' } }
function Get-True { $true }
Set-Alias Test-Administrator Get-True
Set-Alias Test-Reachable Test-Permitted
Set-Alias Set-BatchRight Set-BatchFile
Set-Alias New-ServerCertificate New-CertificateInMemory
Set-Alias New-Lab New-LabOnIPv6
Set-Alias Start-Tool Start-UnderWine

& "$Programs/verify.ps1" -Lab -Point $Points.Split(',') -Tests $Tests -Keep:$Keep -Report C:\report
exit $LASTEXITCODE

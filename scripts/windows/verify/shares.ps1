# SPDX-License-Identifier: Apache-2.0
# The points about a witness on a share, which this host serves to itself, and about certificates.

$Share, $Shared = "\\127.0.0.1\$LabName", "$LabDirectory\share"
$WitnessInit = 'witness', 'init', $Share, '--cluster-name', $LabName

# The names of well-known accounts depend on the language of Windows.
function Get-AccountName($Sid) {
    [Security.Principal.SecurityIdentifier]::new($Sid).
        Translate([Security.Principal.NTAccount]).Value
}

function Use-Share {
    Assert-Lab
    $authenticated = 'S-1-5-11'
    $null = New-Item $Shared -ItemType Directory
    Add-Undo { Remove-Present $Shared }
    $null = Invoke-Tool icacls.exe $Shared, '/grant', "*${authenticated}:(OI)(CI)M"
    $null = New-SmbShare -Name $LabName -Path $Shared -ChangeAccess (Get-AccountName $authenticated)
    Add-Undo { Remove-SmbShare -Name $LabName -Force }
}

function Test-ShareAsService {
    Use-Share
    Assert-Failoverd $WitnessInit 0 '(?s)^(?!.*tested with your account).*20 of 20'
    $owner = (Get-Acl "$Shared\failoverd-witness").Owner
    Assert-That ($owner -eq (Get-AccountName 'S-1-5-20') -or $owner -like '*$') "written as $owner"
    Wait-Until 'the service of the trial is deleted' { -not (Get-Service 'failoverd-trial-*') }
    "written as $owner"
}

function Test-ShareLogin {
    Use-Share
    $password, $file = "Aa1-$([guid]::NewGuid())", "$LabDirectory\password"
    $null = New-LocalUser $LabName -Password (ConvertTo-SecureString $password -AsPlainText -Force)
    Add-Undo { Remove-LocalUser $LabName }
    Set-Content $file 'wrong'
    $null = Invoke-Tool icacls.exe $file, '/inheritance:r', '/grant:r', '*S-1-5-18:F',
        '*S-1-5-32-544:F', '*S-1-5-20:R'
    $words = $WitnessInit + '--login', "$env:COMPUTERNAME\$LabName", '--password-file', $file
    Assert-Failoverd $words 1 'refuses the login'
    Set-Content $file $password
    Assert-Failoverd $words
    $owner = (Get-Acl "$Shared\failoverd-witness").Owner
    Assert-That ($owner -like "*\$LabName") "written as $owner"
    "written as $owner; a wrong password is refused"
}

# The witness relies on it: an open that may create the file always goes to the server.
function Test-ShareCaches {
    Use-Share
    Set-SmbShare -Name $LabName -LeasingMode None -Force
    $null = (Get-ChildItem $Share), (Test-Path "$Share\x")
    foreach ($byte in 1, 2) {
        [IO.File]::WriteAllBytes("$Shared\x", [byte[]]$byte)
        $file = [IO.File]::Open("$Share\x", 'OpenOrCreate', 'Read', 'ReadWrite')
        try { $read = $file.ReadByte() } finally { $file.Dispose() }
        Assert-That ($read -eq $byte) "the client reads $read where the server has $byte"
    }
    'a new file and a change to it are seen at once'
}

function Test-StoredCertificate {
    Assert-Lab
    $store, $file = 'Cert:\LocalMachine\My', "$LabDirectory\certificate.cer"
    $made = New-SelfSignedCertificate -Subject "CN=$LabName" -CertStoreLocation $store
    try {
        $null = Export-Certificate -Cert $made -FilePath $file
        $line = [regex]::Escape((Invoke-Tool $Failoverd 'internal', 'certificate', $file, 0))
        foreach ($name in $LabName, $made.Thumbprint) {
            Assert-Failoverd 'internal', 'certificate', "$store\$name", 0 -Pattern "^$line$"
        }
    } finally {
        Remove-Item -Path "Cert:\LocalMachine\My\$($made.Thumbprint)" -DeleteKey
        Remove-Item -Path "Cert:\LocalMachine\CA\$($made.Thumbprint)" -ErrorAction Ignore
    }
    Assert-Failoverd 'internal', 'certificate', "$store\$LabName", 0 -Codes 3
    'found by name and by thumbprint, and missed when it is gone'
}

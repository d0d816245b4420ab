# SPDX-License-Identifier: Apache-2.0
# A fence agent for a virtual machine of Hyper-V. It reads lines of KEY=VALUE: action (off or
# status), host (several with commas), and vm. It logs in as the account that runs it.
#
# Exit status 1: it failed. Of status, 2: the machine is off; 0: it is not. A machine that is saved
# or paused is not off: it would continue with what it knew before.
$ErrorActionPreference = 'Stop'

function Read-Options($Lines) {
    $options = @{}
    foreach ($line in $Lines) {
        $key, $value = $line -split '=', 2
        if ($key -notin 'action', 'host', 'vm') { throw "there is no option '$key'" }
        $options[$key] = $value
    }
    if (-not $options.host -or -not $options.vm) { throw 'the options host and vm are required' }
    $options
}

# Names need not be unique, and Get-VM would take one for a pattern. Every host must answer: a copy
# that is off on one proves nothing of the others.
function Find-Machines($Servers, $Name) {
    $found = @(foreach ($server in $Servers -split '\s*,\s*') {
        $here = @(Get-VM -ComputerName $server | Where-Object Name -EQ $Name)
        if ($here.Count -gt 1) { throw "$server has $($here.Count) machines named $Name" }
        $here
    })
    if ($found.Count -eq 0) { throw "there are 0 machines named $Name on $Servers" }
    if (-not ($found | Where-Object { "$($_.ReplicationMode)" -notlike '*Replica' })) {
        throw "$Name on $Servers is a replica, which is off while the machine runs elsewhere"
    }
    $found
}

try {
    $options = Read-Options @($input)
    $on = @(Find-Machines $options.host $options.vm | Where-Object { "$($_.State)" -ne 'Off' })
    switch ($options.action) {
        'off' { $on | ForEach-Object { Stop-VM -VM $_ -TurnOff -Force }; exit 0 }
        'status' { if ($on.Count -eq 0) { 'Off'; exit 2 }; "$($on.State)"; exit 0 }
    }
    throw 'the action must be off or status'
} catch {
    "$_"
    exit 1
}

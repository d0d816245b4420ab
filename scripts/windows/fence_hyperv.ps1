# SPDX-License-Identifier: Apache-2.0
# A fence agent for a virtual machine of Hyper-V. It reads lines of KEY=VALUE: action (off or
# status), host, and vm. It logs in as the account that runs it.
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

# Names need not be unique, and Get-VM would take one for a pattern.
function Find-Machine($Server, $Name) {
    $found = @(Get-VM -ComputerName $Server | Where-Object Name -EQ $Name)
    if ($found.Count -ne 1) { throw "$Server has $($found.Count) machines named $Name" }
    if ("$($found[0].ReplicationMode)" -like '*Replica') {
        throw "$Name on $Server is a replica, which is off while the machine runs elsewhere"
    }
    $found[0]
}

try {
    $options = Read-Options @($input)
    $machine = Find-Machine $options.host $options.vm
    switch ($options.action) {
        'off' { Stop-VM -VM $machine -TurnOff -Force; exit 0 }
        'status' { "$($machine.State)"; if ("$($machine.State)" -eq 'Off') { exit 2 }; exit 0 }
    }
    throw 'the action must be off or status'
} catch {
    "$_"
    exit 1
}

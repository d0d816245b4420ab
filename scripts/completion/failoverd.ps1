# SPDX-License-Identifier: Apache-2.0
# Completes the commands of failoverd in PowerShell: dot-source it in your profile.
Register-ArgumentCompleter -Native -CommandName failoverd -ScriptBlock {
    param($begun, $line, $cursor)
    $words = @($line.CommandElements | Select-Object -Skip 1 | ForEach-Object { "$_" })
    # From 7.3 on, PowerShell would pass these quotes on instead of an empty word.
    $PSNativeCommandArgumentPassing = 'Legacy'
    if ($begun -eq '') { $words += '""' }
    failoverd internal complete -- @words | ForEach-Object {
        $word, $what = $_ -split "`t", 2
        if (-not $what) { $what = $word }  # it must not be empty
        [System.Management.Automation.CompletionResult]::new($word, $word, 'ParameterValue', $what)
    }
}

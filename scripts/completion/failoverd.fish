# SPDX-License-Identifier: Apache-2.0
# Completes the commands of failoverd in fish.
function __failoverd_complete
    set -l words (commandline -opc) (commandline -ct)
    failoverd internal complete -- $words[2..-1] 2>/dev/null
end
complete -c failoverd -a '(__failoverd_complete)'

# SPDX-License-Identifier: Apache-2.0
# Completes the commands of failoverd in bash.
# shellcheck shell=bash
_failoverd() {
	local IFS=$'\n'
	mapfile -t COMPREPLY < <(failoverd internal complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" \
		2>/dev/null | cut -f 1)
}
complete -o default -F _failoverd failoverd

# SPDX-License-Identifier: Apache-2.0
# Shared by scripts/test: runs parts beside each other, each in a process group of its own, and adds
# up what they report. To be sourced with $logs set to a directory and $passed, $failed and $skipped
# set to 0. A part is a function part_NAME. It leaves its counts in $logs/NAME.counts.
# shellcheck shell=bash disable=SC2034,SC2154

declare -A pids=() # of the parts that run
declare -A without_lane=() # the running parts that `beside` has started
#: The line of CHANGELOG.md with the result of the set release.
figures_pattern='^Tested: [0-9]+ passed, [0-9]+ skipped$'

# processes_of PART: the ids of what it has started. Meson, Check and the daemon make process groups
# of their own, but pass the environment on. The daemon gives a resource a new environment, so this
# search misses resources; tests/mutants/orphans.py kills those that a mutant leaves.
processes_of() {
	grep -lsxzF "TEST_PART=$$/$1" /proc/[0-9]*/environ | cut -d / -f 3
}

# await_exit SECONDS ID...: until none of these processes or groups is left, or for that long.
await_exit() {
	local end=$((SECONDS + $1))
	shift
	while [ $SECONDS -lt $end ] && kill -0 -- "$@" 2>/dev/null; do
		sleep 0.1
	done
}

# end_leftovers PART: an interrupted test, or one of a mutant, does not stop its daemons.
end_leftovers() {
	local signal
	local -a left
	for signal in TERM KILL; do
		mapfile -t left < <(processes_of "$1")
		[ ${#left[@]} -gt 0 ] || return 0
		printf '%-15s left %d processes running; sending SIG%s\n' "$1" ${#left[@]} $signal
		kill -s $signal "${left[@]}" 2>/dev/null
		await_exit 5 "${left[@]}"
	done
}

# An interrupt stops the parts that run. They get time to remove their machines.
stop() {
	local part
	for part in "${!pids[@]}"; do
		kill -TERM -- "-${pids[$part]}" 2>/dev/null && await_exit 30 "-${pids[$part]}"
		end_leftovers "$part"
	done
	say "interrupted"
	exit 130
}
trap stop INT TERM HUP

# launch PART: runs it in a process group of its own. What it reports is printed when it has ended.
launch() {
	local part=$1 log=$logs/$1.log start=$SECONDS
	rm -f "$logs/$part".{counts,skipped}
	: >"$log"
	set -m
	{
		set +m
		trap - INT TERM HUP
		export TEST_PART=$$/$part
		"part_$part"
	} >"$logs/$part.report" 2>&1 </dev/null &
	pids[$part]=$!
	set +m
}

# add PASSED FAILED SKIPPED
add() {
	passed=$((passed + $1))
	failed=$((failed + $2))
	skipped=$((skipped + $3))
}

# ended PART: prints its report and adds its counts to the sums.
ended() {
	local -a counts
	unset "pids[$1]" "without_lane[$1]"
	cat "$logs/$1.report"
	end_leftovers "$1"
	if ! read -r -a counts 2>/dev/null <"$logs/$1.counts"; then
		printf '%-15s exited without a result\n' "$1"
		counts=(0 1 0)
	fi
	add "${counts[@]}"
}

# The shell may have reaped a part already, and `wait -n` would then wait for another one.
await_one() {
	local part
	while :; do
		for part in "${!pids[@]}"; do
			kill -0 "${pids[$part]}" 2>/dev/null && continue
			ended "$part"
			return
		done
		wait -n "${pids[@]}" 2>/dev/null
	done
}

# beside PART...: starts parts that take up no lane. The next call of `lanes` waits for them.
beside() {
	local part
	for part in "$@"; do
		without_lane[$part]=1
		launch "$part"
	done
}

# lanes COUNT PART...: in the order given, so many at a time.
lanes() {
	local count=$1 part
	shift
	for part in "$@"; do
		while [ $((${#pids[@]} - ${#without_lane[@]})) -ge "$count" ]; do
			await_one
		done
		launch "$part"
	done
	while [ ${#pids[@]} -gt 0 ]; do
		await_one
	done
}

# CHANGELOG.md without what is known only after the tests: the date and the figures in its first
# section, and the empty lines that come with them.
changelog_before_tests() {
	awk -v figures="$figures_pattern" '
		/^## / && ++section == 1 { sub(/ - [0-9-]+$/, "") }
		NF && !(section == 1 && $0 ~ figures)' CHANGELOG.md
}

# A hash of the names, modes and contents of all files that git does not ignore, committed or not;
# nothing outside a repository.
state_of_sources() {
	local name
	local -a files=()
	git rev-parse HEAD &>/dev/null || return 0
	{
		while IFS= read -r -d '' name; do
			if [ -L "$name" ]; then
				printf 'link %s %s\n' "$name" "$(readlink -- "$name")"
			elif [ "$name" = CHANGELOG.md ]; then
				changelog_before_tests
			elif [ -f "$name" ]; then
				files+=("$name")
				[ ! -x "$name" ] || printf 'executable %s\n' "$name"
			fi
		done < <(git ls-files -z --cached --others --exclude-standard | LC_ALL=C sort -zu)
		printf '%s\0' "${files[@]}" | xargs -0 sha256sum --
	} | sha256sum | cut -d ' ' -f 1
}

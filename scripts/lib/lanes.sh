# SPDX-License-Identifier: Apache-2.0
# Shared by scripts/test: runs parts beside each other, each in a process group of its own, and adds
# up what they report. Knows nothing of what a part does. To be sourced with $logs set to a
# directory and $passed, $failed and $skipped set to 0. A part is a function part_NAME. It leaves its
# counts in $logs/NAME.counts, or in $logs/NAME.again what it is to repeat: then it is called once
# more, when all others have ended.
# shellcheck shell=bash disable=SC2034,SC2154

declare -A pids=() # of the parts that run

# Whatever is running when we are told to stop, stops with us.
stop() {
	local child
	for child in ${pids[@]+"${pids[@]}"}; do
		kill -TERM -- "-$child" 2>/dev/null && wait "$child" 2>/dev/null
	done
	say "interrupted"
	exit 130
}
trap stop INT TERM HUP

# lanes_of PART: parts of one lane run one after the other, lanes beside each other. What is about
# real clocks mostly waits, and nothing may take its processors; the rest computes. A part with two
# lanes takes whichever is free first.
lanes_of() {
	case $1 in
	systemd | mixed) printf 'machines' ;;
	services) printf 'machines clocks' ;;
	unit | program | netns | vm | versions | agents | stores) printf 'clocks' ;;
	*) printf 'computing' ;;
	esac
}

# free_lane PART: the first of its lanes in which nothing runs; a failure if there is none.
free_lane() {
	local lane
	for lane in $(lanes_of "$1"); do
		[ -n "${running[$lane]:-}" ] || {
			printf '%s' "$lane"
			return 0
		}
	done
	return 1
}

# Does it compute for minutes?
is_long() {
	[[ " windows sim model clang fuzz sanitizers mutants debian packages " == *" $1 "* ]]
}

# From here on this process and its children take what others leave, and interrupt nobody.
give_way() {
	renice -n 19 -p "$BASHPID" >/dev/null
	chrt --batch -p 0 "$BASHPID" 2>/dev/null || true
}

# launch PART: runs it in a process group of its own. What it reports is printed when it has ended.
launch() {
	local part=$1
	set -m
	{
		set +m
		trap - INT TERM HUP
		[ -s "$logs/$part.again" ] || ! is_long "$part" || give_way
		"part_$part"
	} >"$logs/$part.report" 2>&1 </dev/null &
	pids[$part]=$!
	set +m
}

# ended PART: prints its report and adds its counts to the sums; none yet when it is to be repeated.
ended() {
	local counts
	unset "pids[$1]"
	cat "$logs/$1.report"
	[ ! -s "$logs/$1.again" ] || return 0
	if ! read -r -a counts <"$logs/$1.counts" 2>/dev/null; then
		printf '%-11s did not come to its end\n' "$1"
		counts=(0 1 0)
	fi
	passed=$((passed + counts[0]))
	failed=$((failed + counts[1]))
	skipped=$((skipped + counts[2]))
}

# lanes PART...: all of them, each lane in the order given.
lanes() {
	local -A running=() # the part of each lane
	local -a left=("$@") later
	local part lane done_pid
	for part in "$@"; do
		rm -f "$logs/$part".{counts,again,skipped}
		: >"$logs/$part.log"
	done
	while :; do
		later=()
		for part in ${left[@]+"${left[@]}"}; do
			if lane=$(free_lane "$part"); then
				launch "$part"
				running[$lane]=$part
			else
				later+=("$part")
			fi
		done
		left=(${later[@]+"${later[@]}"})
		[ ${#pids[@]} -gt 0 ] || return 0
		wait -n -p done_pid "${pids[@]}"
		for lane in "${!running[@]}"; do
			part=${running[$lane]}
			if [ "$done_pid" = "${pids[$part]}" ]; then
				ended "$part"
				unset "running[$lane]"
				break
			fi
		done
	done
}

# The tests that failed for want of time, perhaps: once more, with nothing beside them.
repeat() {
	local part
	for part in "$@"; do
		[ -s "$logs/$part.again" ] || continue
		launch "$part"
		wait "${pids[$part]}"
		rm -f "$logs/$part.again"
		ended "$part"
	done
}

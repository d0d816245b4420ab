# SPDX-License-Identifier: Apache-2.0
# Shared by the parts of scripts/test: how meson and pytest are run, and what a
# part reports. To be sourced with $root and $logs set. The functions are called within a part, for
# which lanes.sh has set $part, $log and $start.
# shellcheck shell=bash disable=SC2154

# cost WHAT SECONDS WORDS: a line of it, also with what it has cost the processors.
cost() {
	local used
	times >"$logs/$1.times"
	used=$(awk -F '[ms ]+' 'NR == 2 { print int(60 * ($1 + $3) + $2 + $4) }' "$logs/$1.times")
	printf '%-15s %-36s %4d s, processor %4d s\n' "$1" "$3" "$2" "$used"
}

# report PASSED FAILED SKIPPED
report() {
	local words="$1 passed, $2 failed"
	[ "$3" -eq 0 ] || words="$words, $3 skipped"
	cost "$part" $((SECONDS - start)) "$words"
	printf '%d %d %d\n' "$1" "$2" "$3" >"$logs/$part.counts"
}

show_log() {
	printf '  --- the end of %s:\n' "$log"
	tail -n 60 "$log" | sed 's/^/  | /'
}

# A part that could not run at all is one failure.
fail() {
	report 0 1 0
	show_log
}

# skip REASON: for a part for which something is missing; a failure where it can be had.
skip() {
	printf 'skipped: %s: %s\n' "$part" "$1" >"$log"
	tally 0 part "$log"
}

# tally CODE KIND WHERE...: counts what the part says of itself (count.py), shows what went wrong.
tally() {
	local code=$1 text good bad not
	shift
	if ! text=$(python3 -B "$root/scripts/lib/count.py" "$@" 2>>"$log"); then
		fail
		return
	fi
	read -r good bad not <<<"${text%%$'\n'*}"
	# It failed, but none of its tests says so; or it has no tests, which is a mistake.
	if [ "$bad" -eq 0 ] && { [ "$code" -ne 0 ] || [ $((good + not)) -eq 0 ]; }; then bad=1; fi
	report "$good" "$bad" "$not"
	text=${text#"${text%%$'\n'*}"}
	printf '%s' "$text" | grep '^skipped: ' >"$logs/$part.skipped"
	printf '%s' "$text" | grep -v -e '^skipped: ' -e '^$' | sed 's/^/  /'
	[ "$bad" -eq 0 ] || show_log
}

# command_part COMMAND...: a program that is one test, and whose last line is its summary.
command_part() {
	if "$@" >>"$log" 2>&1; then
		report 1 0 0
		tail -n 1 "$log" | sed 's/^/  /'
	else
		fail
	fi
}

# meson_part BUILD SET OPTION...: the tests that the set and the options choose. The caller may
# set `wrapper`, which comes before meson, and `reports`, a directory in which each file is a
# failure.
meson_part() {
	local result=$1/meson-logs/$part-all.json
	# A setup cannot do this, because --suite overrides its exclusions.
	local -a excluded=()
	[ "$2" = long ] || excluded+=(--no-suite long)
	[[ $2 != quick && $2 != ci ]] || excluded+=(--no-suite release)
	rm -f "$result"
	${wrapper[@]+"${wrapper[@]}"} meson test -C "$1" --setup all --no-rebuild --print-errorlogs \
		--timeout-multiplier 5 --logbase "$part" "${excluded[@]}" "${@:3}" >>"$log" 2>&1
	tally $? meson "$result" ${reports:+reports "$reports"}
}

# The distribution's own one first: another python3 may stand before it in PATH.
python_with_pytest() {
	local python
	for python in /usr/bin/python3 python3; do
		"$python" -c 'import pytest, xdist' 2>/dev/null && printf '%s' "$python" && return 0
	done
	return 1
}

# pytest_part BUILD DIRECTORY OPTION...: the tests in the directory that the options choose, with the
# programs of that build. The caller may set `wrapper` and `reports`, as for meson_part.
pytest_part() {
	local result=$logs/$part.xml python
	local -x FAILOVERD_BUILD=$root/$1 PYTHONDONTWRITEBYTECODE=1
	if ! python=$(python_with_pytest); then
		skip "python3 with pytest and pytest-xdist is not installed"
		return
	fi
	rm -f "$result"
	${wrapper[@]+"${wrapper[@]}"} "$python" -m pytest -q --durations 20 --junitxml "$result" \
		"${@:2}" >>"$log" 2>&1
	tally $? junit "$result" ${reports:+reports "$reports"}
}

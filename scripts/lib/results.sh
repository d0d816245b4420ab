# SPDX-License-Identifier: Apache-2.0
# Shared by the parts of scripts/test: how meson and pytest are run, what is repeated, and what a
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

# watched COMMAND...: runs it while the stalls of the machine are written down. The tool ends when
# the pipe is closed.
watched() {
	{
		"$@" >>"$log" 2>&1
		exit $?
	} | "$stalls" >"$logs/$part.stalls"
	return "${PIPESTATUS[0]}"
}

# repeat_later KIND RESULT: whether repeats.py allows a second run of any test that failed.
repeat_later() {
	python3 -B "$root/scripts/lib/repeats.py" "$1" "$2" "$logs/$part.stalls" \
		>"$logs/$part.again" 2>>"$log"
	[ -s "$logs/$part.again" ] || return 1
	sed "s/\t/: /; s/^/$(printf '%-15s' "$part") to be repeated alone: /" "$logs/$part.again"
	cost "$part" $((SECONDS - start)) "the first run"
}

# Whether this is the second call of the part; if so, fills `again` with the names of the tests.
is_repeat() {
	[ -s "$logs/$part.again" ] || return 1
	mapfile -t again < <(cut -f 1 "$logs/$part.again")
	printf '\nrepeated: %s\n' "${again[*]}" >>"$log"
}

# meson_part BUILD OPTION...: the tests that the options choose. The caller may set `wrapper`, which
# comes before meson, and `reports`, a directory in which each file is a failure.
meson_part() {
	local build=$1 code again
	local first=$build/meson-logs/$part.json second=$build/meson-logs/$part-again.json
	local -a meson=(${wrapper[@]+"${wrapper[@]}"} meson test -C "$build" --no-rebuild
		--print-errorlogs --timeout-multiplier 5)
	shift
	if is_repeat; then
		rm -f "$second"
		"${meson[@]}" --logbase "$part-again" --num-processes 1 --suite realtime "${again[@]}" \
			>>"$log" 2>&1
		tally $? meson "$first" meson "$second" ${reports:+reports "$reports"}
		return
	fi
	rm -f "$first"
	watched "${meson[@]}" --logbase "$part" "$@"
	code=$?
	if [[ -n ${reports:-} && -n $(ls -A "$reports") ]] || ! repeat_later meson "$first"; then
		tally $code meson "$first" ${reports:+reports "$reports"}
	fi
}

# The distribution's own one first: another python3 may stand before it in PATH.
python_with_pytest() {
	local python
	for python in /usr/bin/python3 python3; do
		"$python" -c 'import pytest, xdist' 2>/dev/null && printf '%s' "$python" && return 0
	done
	return 1
}

# pytest_part DIRECTORY OPTION...: the tests there that the options choose.
pytest_part() {
	local place=$1 first=$logs/$part.xml second=$logs/$part-again.xml python code again
	local -x FAILOVERD_BUILD=$root/build PYTHONDONTWRITEBYTECODE=1
	shift
	if ! python=$(python_with_pytest); then
		skip "python3 with pytest and pytest-xdist is not installed"
	elif is_repeat; then
		rm -f "$second"
		"$python" -m pytest -q --junitxml "$second" "${again[@]/#/$place/}" >>"$log" 2>&1
		tally $? junit "$first" junit "$second"
	else
		rm -f "$first"
		watched "$python" -m pytest -q --durations 20 --junitxml "$first" "$@" "$place"
		code=$?
		# With any other code pytest has not run all tests.
		if [ $code -ne 1 ] || ! repeat_later junit "$first"; then
			tally $code junit "$first"
		fi
	fi
}

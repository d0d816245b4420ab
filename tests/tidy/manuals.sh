#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Checks that built man pages pass mandoc's lint, and have a summary for whatis and examples:
# `manuals.sh PAGE...`.
[ $# -gt 0 ] || { echo "skipped: lowdown is not installed"; exit 77; }
command -v mandoc >/dev/null || { echo "skipped: mandoc is not installed"; exit 77; }
status=0
for page in "$@"; do
	# The pages have the version in place of a date.
	if mandoc -T lint -W warning "$page" 2>&1 | grep -v 'missing date'; then
		status=1
	fi
	name=$(basename "${page%.*}")
	if ! sed -n '/^\.SH NAME$/{n;s/\\-/-/g;p;}' "$page" | grep -q "^$name - ."; then
		echo "$page: the section NAME does not begin with '$name - '"
		status=1
	fi
	case $page in
	*-cookbook.7 | *-examples.7 | *-guide-*.7 | *-tutorial.7) ;; # they are nothing else
	*-comparison.7 | *-limits.7) ;;
	*)
		# Under KEYS, config/test_manual.py requires an example in every entry.
		if ! grep -qx -e '.SH EXAMPLES' -e '.SH KEYS' "$page"; then
			echo "$page: no section EXAMPLES"
			status=1
		fi
		;;
	esac
done
exit $status

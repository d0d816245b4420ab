#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Every manual page in a directory is clean under mandoc's lint, and has examples. Skipped without
# mandoc.
command -v mandoc >/dev/null || { echo "skipped: no mandoc"; exit 77; }
status=0
for page in "$1"/*.[1-9]; do
	mandoc -T lint -W warning "$page" || status=1
	# An item or a heading that begins with the name of a macro is not printed as it is written.
	if grep -nE '^\.(It|Sh|Ss|Sx) (No|An|Ad|At|In|Po|So|Do) ' "$page"; then
		echo "$page: write \\&No, \\&An, ... at the start of an item or heading"
		status=1
	fi
	case $page in
	*-cookbook.7 | *-examples.7 | *-guide-*.7 | *-tutorial.7) ;; # they are nothing else
	*-comparison.7) ;;
	*)
		if ! grep -qx '.Sh EXAMPLES' "$page"; then
			echo "$page: no section EXAMPLES"
			status=1
		fi
		;;
	esac
done
exit $status

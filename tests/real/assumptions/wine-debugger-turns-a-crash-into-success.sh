#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: with SEM_NOGPFAULTERRORBOX, a program that raises an exception and does not handle it
# ends at once, and its exit code is never 0.
# Actual: wine starts its debugger all the same, and the program then now and then exits with 0.
# With winedbg.exe disabled in WINEDLLOVERRIDES, the exit code comes from the exception.
# Seen with wine 8.0~repack-4 of Debian 12: the exit code was 0 in 3 of 15 runs on a busy machine,
# and 66 in the others.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_wine

cat >try.c <<'TXT'
#include <windows.h>

int main(void)
{
	SetErrorMode(SEM_FAILCRITICALERRORS | SEM_NOGPFAULTERRORBOX);
	RaiseException(0xE0000042, EXCEPTION_NONCONTINUABLE, 0, NULL);
	return 1;
}
TXT
compile -o try.exe try.c
code=0
WINEDLLOVERRIDES='winedbg.exe=' setarch -R wine try.exe </dev/null >/dev/null 2>&1 || code=$?
echo "without the debugger, the exit code is $code"
[ "$code" -eq 66 ]
for run in $(seq 500); do
	if setarch -R wine try.exe </dev/null >output 2>&1; then
		grep 'starting debugger' output
		echo "run $run exited with 0"
		exit 0
	fi
done
exit 1

#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: the stack protector costs a few instructions in each function, and nothing at the start.
# Actual: gcc's library for it draws its random word through CryptAcquireContext before main. In
# wine that loads rsaenh.dll, and with it crypt32.dll and user32.dll, which the program never names;
# a small program takes about twice as long to start. The remedy is to fill __stack_chk_guard from
# RtlGenRandom in an earlier constructor: the library then leaves it alone.
# Seen with wine 8.0~repack-4 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_wine

cat >try.c <<'TXT'
#include <stdio.h>
#include <windows.h>

int main(void)
{
	puts(GetModuleHandleA("user32.dll") != NULL ? "loaded" : "absent");
	return 0;
}
TXT

user32_with() {
	compile -static "$1" -o try.exe try.c
	wine try.exe </dev/null >out 2>/dev/null
	tr -d '\r' <out
}
said="without: $(user32_with -fno-stack-protector), with: $(user32_with -fstack-protector-all)"
echo "$said"
[ "$said" = "without: absent, with: loaded" ]

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What the daemon's binary has against the use of a mistake in it.

usage: hardening.py BINARY

Prints what is missing, and exits 1 if anything is.
"""

import platform
import re
import subprocess
import sys

#: What is looked for in the output of readelf and objdump, by what it is.
EVERYWHERE = {
    "a position-independent executable": r"Flags:.* PIE",
    "addresses bound before main (full RELRO)": r"\(FLAGS(?:_1)?\).*\bNOW\b",
    "tables that are read-only afterwards (RELRO)": r"GNU_RELRO",
    "a stack that is not executable": r"GNU_STACK(?: +\S+){5} +RW ",
    "a canary on the stack": r"__stack_chk_fail",
    "buffers of known size (_FORTIFY_SOURCE)": r"__(?:mem\w+|v?snprintf)_chk",
}
#: The first instruction of main. The headers tell of it only where the C library has it, too. Of
#: stack-clash protection they never tell: a large frame grows by a page at a time, and touches it.
OF_THE_PROCESSOR = {
    "x86_64": {
        "places that may be jumped to (CET)": r"<main>:\n.*\bendbr64\b",
        "stack-clash protection": r"sub +\$0x1000,%rsp\n.*\b(or|mov)[bq] +\$0x0,\(%rsp\)",
    },
    "aarch64": {"places that may be jumped to (BTI)": r"<main>:\n.*\b(bti|paciasp)\b"},
}


def main(binary):
    text = "".join(
        subprocess.run([*command, binary], check=True, capture_output=True, text=True).stdout
        for command in (
            ["readelf", "--wide", "--dynamic", "--segments", "--dyn-syms"],
            ["objdump", "--disassemble", "--no-show-raw-insn"],
        )
    )
    wanted = EVERYWHERE | OF_THE_PROCESSOR.get(platform.machine(), {})
    missing = [what for what, pattern in wanted.items() if not re.search(pattern, text)]
    for what in missing:
        print(f"{binary}: without {what}")
    return 1 if missing else 0


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1]))

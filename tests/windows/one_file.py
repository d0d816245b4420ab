#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Each program is one file: it uses no DLL but those of Windows.

usage: one_file.py OBJDUMP BINARY...
"""

import re
import subprocess
import sys

OF_WINDOWS = {
    "advapi32",
    "bcrypt",
    "dbghelp",
    "iphlpapi",
    "kernel32",
    "msvcrt",
    "ole32",
    "shell32",
    "user32",
    "userenv",
    "winmm",
    "ws2_32",
}


def main(objdump, binary):
    headers = subprocess.run([objdump, "-p", binary], check=True, capture_output=True, text=True)
    names = {name.lower() for name in re.findall(r"DLL Name: (\S+)\.dll", headers.stdout, re.I)}
    others = {name for name in names - OF_WINDOWS if not name.startswith("api-ms-win-")}
    print(f"needs {', '.join(sorted(names))}")
    if others:
        print(f"not part of Windows: {', '.join(sorted(others))}")
    return 1 if others or not names else 0


if __name__ == "__main__":
    sys.exit(max(main(sys.argv[1], binary) for binary in sys.argv[2:]))

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""An order to a service loads no library that it does not need: a takeover waits for each.

usage: start.py FAILOVERD.EXE
"""

import os
import re
import subprocess
import sys

NEEDLESS = {
    "crypt32",
    "dbghelp",
    "gdi32",
    "ole32",
    "rsaenh",
    "shell32",
    "user32",
    "userenv",
    "winmm",
}


def main(binary):
    done = subprocess.run(
        ["wine", binary, "internal", "unit", "start", "absent"],
        capture_output=True,
        stdin=subprocess.DEVNULL,
        text=True,
        errors="replace",
        env=os.environ | {"WINEDEBUG": "-all,+loaddll"},
    )
    loaded = set(re.findall(r'loaded l".*\\(\w+)\.dll"', done.stderr.lower()))
    print(done.stdout, "loaded:", *sorted(loaded))
    print("needless:", *sorted(loaded & NEEDLESS))
    has_asked = "there is no such service" in done.stdout and "advapi32" in loaded
    return 0 if has_asked and not loaded & NEEDLESS else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

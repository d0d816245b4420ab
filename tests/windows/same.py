#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Programs built for Windows say the same as those built for Linux, and end with the same code.

usage: same.py ROOT SIM.EXE FAILOVERD.EXE

FAILOVERD_BUILD names the build for Linux. Only times may differ, and how a line ends.
"""

import difflib
import os
import re
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from lab.host import WINE_COMPLAINT  # noqa: E402

SKIPPED = 77
REFUSED = "tests/config/golden/035-commands.ini"
RECORDINGS = [
    f"tests/simulated/recorded/owner-loses-power/{name}.recording"
    for name in ("alpha", "beta", "gamma")
]
#: Program below the build for Linux, its number on the command line, arguments.
ROWS = [
    ("tests/simulated/sim/sim", 0, ["--seeds", "6", "--verbose"]),
    ("tests/simulated/sim/sim", 0, ["--first", "7", "--takeovers", "500"]),
    ("daemon/failoverd", 1, ["version"]),
    ("daemon/failoverd", 1, ["help"]),
    ("daemon/failoverd", 1, ["check", "--config", REFUSED, "--key", "no.key"]),
    ("daemon/failoverd", 1, ["mvoe"]),
    ("daemon/failoverd", 1, ["replay", *RECORDINGS]),
    ("daemon/failoverd", 1, ["replay", "--audit", *RECORDINGS]),
]
TIMES = re.compile(rb"\d+ ms: \d+ takeovers/s, \d+ events/s")


def say(root, command):
    done = subprocess.run(command, cwd=root, capture_output=True, stdin=subprocess.DEVNULL)
    text = WINE_COMPLAINT.sub(b"", done.stdout + done.stderr).replace(b"\r\n", b"\n")
    return TIMES.sub(b"", text).decode(errors="replace").split("\n"), done.returncode


def main(root, *programs):
    build = os.environ.get("FAILOVERD_BUILD")
    if build is None:
        print("skipped: FAILOVERD_BUILD names no build for Linux")
        return SKIPPED
    wrong = 0
    for program, number, arguments in ROWS:
        linux = say(root, [Path(build).resolve() / program, *arguments])
        windows = say(root, ["wine", Path(programs[number]).resolve(), *arguments])
        if windows != linux:
            wrong += 1
            print(
                *list(difflib.unified_diff(linux[0], windows[0], "linux", "windows", lineterm=""))[
                    :40
                ],
                sep="\n",
            )
            print(
                f"{program} {' '.join(arguments)}: not the same: {len(linux[0])} lines and "
                f"exit code {linux[1]} on Linux, {len(windows[0])} and {windows[1]} on Windows, "
                f"where the last line is: {' '.join(windows[0][-2:])}"
            )
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

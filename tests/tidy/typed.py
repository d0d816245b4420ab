#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The commands read documents through generated types: `typed.py ROOT CC...`.

A wrong key reads as 0 or false, whereas a wrong member does not compile. So the reads by key have
a ceiling, which may only be lowered.
"""

import re
import subprocess
import sys
import tempfile
from pathlib import Path

CEILING = 120
#: A count that is further below the ceiling has to lower it.
SLACK = 60
READ_BY_KEY = re.compile(r"\bjson_(get|string|double|is|equals|named)\(")
FOLDERS = ("proto", "config", "daemon", "tools")
#: Each use of the status, with a right and a wrong spelling.
USES = [
    ("status->roles.at[0].nodes.at[0].{}", "may_still_run", "might_still_run"),
    ("status->roles.at[0].phase == STATUS_ROLE_PHASE_{}", "UP", "RUNNING"),
    ("offsetof(struct status, quorum.{}) > 0", "voters_heard", "voters_seen"),
]
PROGRAM = """#include "status_types.h"
bool use(const struct status *status) {{ return {}; }}
"""


def count_reads(root: Path) -> int:
    files = (path for folder in FOLDERS for path in (root / folder).rglob("*.[ch]"))
    return sum(len(READ_BY_KEY.findall(path.read_text(encoding="utf-8"))) for path in files)


def compiles(expression: str, command: list[str]) -> bool:
    program = PROGRAM.format(expression).encode()
    return subprocess.run(command, input=program, capture_output=True, check=False).returncode == 0


def check_spellings(root: Path, compiler: list[str]) -> list[str]:
    with tempfile.TemporaryDirectory() as folder:
        outputs = [f"{folder}/status_types.{ending}" for ending in "hc"]
        generator, schema = "tools/client/generate.py", "daemon/status/status.schema.json"
        subprocess.run(
            [sys.executable, generator, "status", schema, *outputs], cwd=root, check=True
        )
        command = [*compiler, "-std=c23", "-fsyntax-only", f"-I{root}", f"-I{folder}", "-xc", "-"]
        return [
            f"`{use.format(word)}` {'does not compile' if word == right else 'compiles'}"
            for use, right, wrong in USES
            for word in (right, wrong)
            if compiles(use.format(word), command) != (word == right)
        ]


def problems(root: Path, compiler: list[str]) -> list[str]:
    found = check_spellings(root, compiler)
    if (count := count_reads(root)) > CEILING:
        found.append(f"{count} reads by key, at most {CEILING}: see tools/client/decode.h")
    elif count < CEILING - SLACK:
        found.append(f"only {count} reads by key remain: lower CEILING in tests/tidy/typed.py")
    return found


if __name__ == "__main__":
    sys.exit("\n".join(problems(Path(sys.argv[1]).resolve(), sys.argv[2:])) or 0)

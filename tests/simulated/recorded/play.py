#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Replays recordings of clusters: each directory here has those of one incident, and the decisions
that came of it.

usage: play.py [--update] FAILOVERD [DIRECTORY...]

To make a test of an incident, copy the recordings of its members into a new directory and write
down with --update what `failoverd replay` tells. A difference later means that members would decide
otherwise today; --update accepts that, too. After a change of the format of recordings, record.py
stages the incident owner-loses-power again.
"""

import difflib
import pathlib
import re
import subprocess
import sys

EXPECTED = "decisions.txt"


def play(failoverd, directory, is_update):
    """Whether it is as expected."""
    recordings = sorted(str(path) for path in directory.glob("*.recording"))
    done = subprocess.run(
        [failoverd, "replay", *recordings], capture_output=True, text=True, check=False
    )
    told = (done.stdout + done.stderr).replace(f"{directory}/", "")
    told = re.sub(r"failoverd \S+ (?=decides differently)", "this version ", told)
    file = directory / EXPECTED
    if is_update:
        file.write_text(told, encoding="utf-8")
    expected = file.read_text(encoding="utf-8") if file.exists() else ""
    sys.stdout.writelines(
        difflib.unified_diff(
            expected.splitlines(True), told.splitlines(True), str(file), "told now"
        )
    )
    audit = subprocess.run(
        [failoverd, "replay", "--audit", *recordings], capture_output=True, text=True, check=False
    )
    if audit.returncode != 0:
        print(f"{directory.name}: {audit.stdout}{audit.stderr}")
    return told == expected and audit.returncode == 0


def main(words):
    is_update = "--update" in words
    operands = [word for word in words if word != "--update"]
    if not operands or any(word.startswith("-") for word in operands):
        sys.exit(__doc__)
    failoverd, *named = operands
    directories = [pathlib.Path(name) for name in named] or sorted(
        path for path in pathlib.Path(__file__).parent.iterdir() if path.is_dir()
    )
    results = [play(failoverd, directory, is_update) for directory in directories]
    print(f"{sum(results)} of {len(results)} incidents as expected")
    return 0 if results and all(results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

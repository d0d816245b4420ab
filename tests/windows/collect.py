#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Copies the C tests of a build for Windows, with what they read, for `verify.ps1 -Lab -Tests OUT`.

usage: collect.py BUILD OUT

OUT/tests.json has the name, the time-out and the words of each, with paths relative to OUT.
"""

import json
import shutil
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
#: The paths of their data are compiled in.
FIXED = ("test_proto_vectors.exe", "test_certificates_certificate.exe")


def collect(build, out, wanted=lambda test: True):
    def take(word):
        if not Path(word).is_absolute():
            return word
        path = Path(word).resolve()
        inside = path.relative_to(build if path.is_relative_to(build) else ROOT)
        (out / inside).parent.mkdir(parents=True, exist_ok=True)
        if path.is_dir():
            shutil.copytree(path, out / inside, dirs_exist_ok=True)
        elif not (out / inside).exists():
            shutil.copy(path, out / inside)
        return inside.as_posix()

    def read(what):
        return json.loads((build / f"meson-info/intro-{what}.json").read_text())

    files, rows = {target["id"]: target["filename"][0] for target in read("targets")}, []
    for test in filter(wanted, read("tests")):
        if test["cmd"][0].endswith(".exe") and not test["cmd"][0].endswith(FIXED):
            rows.append(
                {
                    "name": test["name"],
                    "seconds": test["timeout"],
                    "words": list(map(take, test["cmd"])),
                }
            )
            for target in test["depends"]:
                if files[target].endswith((".exe", ".dll")):
                    take(files[target])
    (out / "tests.json").write_text(json.dumps(rows, indent=1))


if __name__ == "__main__":
    collect(*(Path(word).resolve() for word in sys.argv[1:]))

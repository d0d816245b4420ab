#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Each script of tests/real/assumptions is cited at its workaround, and each citation has a script.

usage: assumptions.py ROOT
"""

import pathlib
import re
import sys

FOLDER = "tests/real/assumptions"
SOURCES = ("config", "daemon", "drivers", "packaging", "proto", "scripts", "tests", "tools")
CITATION = re.compile(FOLDER.encode() + rb"/([\w-]+\.sh)")


def violations(root):
    scripts = {path.name for path in (root / FOLDER).glob("*.sh")}
    cited = {
        name.decode(): path.relative_to(root)
        for folder in SOURCES
        for path in (root / folder).rglob("*")
        if path.is_file() and path.suffix != ".pyc" and path.parent != root / FOLDER
        for name in CITATION.findall(path.read_bytes())
    }
    for name in sorted(scripts - cited.keys() - {"common.sh"}):
        yield f"{FOLDER}/{name}: no workaround cites it; cite it, or delete it"
    for name in sorted(cited.keys() - scripts):
        yield f"{cited[name]}: it cites {name}, which does not exist"


if __name__ == "__main__":
    found = list(violations(pathlib.Path(sys.argv[1])))
    print("\n".join([*found, f"{len(found)} violations"]))
    sys.exit(bool(found))

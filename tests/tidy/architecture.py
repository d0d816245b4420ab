#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""ARCHITECTURE.md names only files, rules of the model and mutants that exist.

usage: architecture.py ROOT
"""
import pathlib
import re
import sys

sys.dont_write_bytecode = True
ROOT = pathlib.Path(sys.argv[1])
sys.path.insert(0, str(ROOT / "tests" / "mutants"))
from table import MUTANTS  # noqa: E402


def violations(text):
    for path in re.findall(r"`((?:proto|config|daemon|drivers|tests|man)/[\w/.-]*)`", text):
        if not (ROOT / path).exists():
            yield f"{path} does not exist"
    searches = (ROOT / "tests" / "model" / "searches.py").read_text()
    files = {mutant.name: mutant.file for mutant in MUTANTS}
    rules = re.findall(r"^\| .* \| `([\w/]+\.(?:c|py))` \| (?:`(\w+)` )?\| `([\w-]+)` \|$",
                       text, re.M)
    if not rules:
        yield "no table of rules"
    for file, switch, mutant in rules:
        if switch and f'Removal("{switch}"' not in searches:
            yield f"the model has no rule {switch}"
        if files.get(mutant) != file:
            yield f"{file} has no mutant {mutant}"


if __name__ == "__main__":
    found = list(violations((ROOT / "ARCHITECTURE.md").read_text()))
    print("\n".join(found))
    sys.exit(1 if found else 0)

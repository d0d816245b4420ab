#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The pages for developers name only files, rules of the model and mutants that exist, and the map
fits on two pages. README.md lists every assumption by which the simulator withholds or excuses a
fault.

usage: architecture.py ROOT
"""

import pathlib
import re
import sys

sys.dont_write_bytecode = True
ROOT = pathlib.Path(sys.argv[1])
sys.path.insert(0, str(ROOT / "tests" / "mutants"))
from table import MUTANTS  # noqa: E402

PAGES = "ARCHITECTURE.md", "CONTRIBUTING.md", "daemon/README.md", "proto/README.md"
MAP_LINES = 110


def violations(text):
    for path in re.findall(r"`((?:proto|config|daemon|tools|drivers|tests|man)/[\w/.-]*)`", text):
        if not (ROOT / path).exists():
            yield f"{path} does not exist"
    searches = (ROOT / "tests/proofs/model" / "searches.py").read_text()
    files = {mutant.name: mutant.file for mutant in MUTANTS}
    rules = re.findall(
        r"^\| .* \| `([\w/]+\.(?:c|py))` \| (?:`(\w+)` )?\| `([\w-]+)` \|$", text, re.M
    )
    if not rules:
        yield "no table of rules"
    for file, switch, mutant in rules:
        if switch and f'Removal("{switch}"' not in searches:
            yield f"the model has no rule {switch}"
        if files.get(mutant) != file:
            yield f"{file} has no mutant {mutant}"


def unlisted_assumptions(readme):
    source = (ROOT / "tests/simulated/world" / "assumptions.c").read_text()
    texts = re.findall(r'\[ASSUMPTION_\w+\] = "(.*)"', source)
    if not texts:
        yield "no table of assumptions"
    yield from (f"README.md does not list: {text}" for text in texts if f"- {text}" not in readme)


if __name__ == "__main__":
    found = list(violations("".join((ROOT / page).read_text() for page in PAGES)))
    if (ROOT / PAGES[0]).read_text().count("\n") > MAP_LINES:
        found.append(f"{PAGES[0]} has more than {MAP_LINES} lines")
    found += unlisted_assumptions((ROOT / "README.md").read_text())
    print("\n".join(found))
    sys.exit(1 if found else 0)

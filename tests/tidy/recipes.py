#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Every recipe has a test in which a client holds state across a move and a takeover: a lock, a
session or a flow.

usage: recipes.py ROOT

A recipe is a file in examples/linux, or a section of a manual that PAGES describes. A test claims
recipes with `@pytest.mark.recipes("MANUAL: HEADING", "FILE", ...)`. Exits 1 if a recipe has no
claim, or a claim has no recipe.
"""

import ast
import pathlib
import re
import sys

#: In these manuals, a section is a recipe if it has a configuration with one of these sections,
#: and is not the entry of a key, for which keys.py demands a test.
#: The guides for Windows are left out, because no test has their products.
PAGES = {
    "failoverd-examples.7": "role|resource|fence",
    "failoverd-cookbook.7": "role|resource|fence",
    "failoverd-fence.5": "fence",
    "failoverd-network.7": "role|resource|fence",
    "failoverd-postgresql.7": "role",
    "failoverd-replication.7": "role",
    "failoverd-resources.7": "role",
    "failoverd-resource-*.5": "role",
}
#: The sections that need no such test, or cannot have one, each with the reason.
EXEMPT = {
    "failoverd-resource-follow.5: DESCRIPTION": "another cluster moves the address of the clients",
    "failoverd-fence.5: AGENTS FOR DISKS": "it has no client; test_scsi.py has a writer instead",
    "failoverd-fence.5: HYPER-V": "no test has Hyper-V, and the section says so",
}
EXCUSES = {"pytest.mark.skip", "pytest.mark.xfail"}


def recipes(root):
    for pattern, kinds in PAGES.items():
        for path in root.glob(f"man/{pattern}.md"):
            _, *parts = re.split(r"^##+ (.*)\n", path.read_text(encoding="utf-8"), flags=re.M)
            for heading, text in zip(parts[::2], parts[1::2]):
                if heading[0] != "`" and re.search(rf"^ *\[({kinds}) [\w -]+\]$", text, re.M):
                    yield f"{path.stem}: {heading}"
    for path in root.glob("examples/linux/*"):
        yield path.relative_to(root).as_posix()


def claims(root):
    """(file, recipe) for each claim of a test that pytest runs."""
    for path in sorted(root.glob("tests/**/test_*.py")):
        text = path.read_text(encoding="utf-8")
        for test in ast.parse(text).body if "mark.recipes" in text else ():
            if not (isinstance(test, ast.FunctionDef) and test.name.startswith("test_")):
                continue
            marks = {ast.unparse(mark).split("(")[0]: mark for mark in test.decorator_list}
            if "pytest.mark.recipes" in marks and not marks.keys() & EXCUSES:
                for argument in marks["pytest.mark.recipes"].args:
                    yield path.relative_to(root), ast.literal_eval(argument)


def violations(root):
    root = pathlib.Path(root)
    known, claimed = set(recipes(root)), list(claims(root))
    for path, recipe in claimed:
        if recipe not in known:
            yield f"{path}: claims {recipe}, which is no recipe"
    for recipe in sorted(known - {recipe for _, recipe in claimed} - EXEMPT.keys()):
        yield (
            f"{recipe}: no test holds state across a move and a takeover of this recipe; write "
            f'one and mark it with @pytest.mark.recipes("{recipe}"), or delete the recipe'
        )


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    found = list(violations(sys.argv[1]))
    print(*found, sep="\n")
    sys.exit(1 if found else 0)

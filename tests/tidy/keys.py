#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Every key of the schema runs in a real daemon in some test.

usage: keys.py KEYS ROOT

KEYS is the program that prints the schema. A test of tests/real/netns or tests/real/systemd claims
keys with `@pytest.mark.keys(SECTION="KEY KEY", ...)`, and fails unless a daemon ran with them: see
tests/lab/claims.py. Exits 1 if a key has no claim, or a claim has no key.
"""

import ast
import pathlib
import subprocess
import sys

#: Their fixtures verify the claims.
DIRECTORIES = ("tests/real/netns", "tests/real/systemd", "tests/real/mixed")
EXCUSES = ("pytest.mark.skip", "pytest.mark.xfail")


def claims(root):
    """(file, section, key) for each claim of a test that pytest runs."""
    for path in sorted(p for place in DIRECTORIES for p in (root / place).rglob("test_*.py")):
        tests = {
            node.name: node
            for node in ast.parse(path.read_text()).body
            if isinstance(node, ast.FunctionDef) and node.name.startswith("test_")
        }
        for test in tests.values():
            marks = {ast.unparse(mark).split("(")[0]: mark for mark in test.decorator_list}
            if "pytest.mark.keys" in marks and not marks.keys() & set(EXCUSES):
                for argument in marks["pytest.mark.keys"].keywords:
                    for key in ast.literal_eval(argument.value).split():
                        yield path.relative_to(root), argument.arg, key


def violations(schema, root):
    """`schema`: what KEYS prints."""
    rows = {
        (sections, key)
        for sections, _, key, _ in (line.split("\t") for line in schema.splitlines())
    }
    missing = set(rows)
    for path, section, key in claims(pathlib.Path(root)):
        meant = {row for row in rows if row[1] == key and section in row[0].split(",")}
        missing -= meant
        if not meant:
            yield f"{path}: claims {key} in [{section}], which is no key"
    for sections, key in sorted(missing):
        yield (
            f"config/schema.c: no test runs {key} in [{sections}]; mark one with "
            f'@pytest.mark.keys({sections.split(",")[0]}="{key}")'
        )


def main(program, root):
    schema = subprocess.run([program], check=True, capture_output=True, text=True).stdout
    found = list(violations(schema, root))
    print(*found, sep="\n")
    return 1 if found or not schema else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))

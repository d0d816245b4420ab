#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Keeps the list of faults in tests/FAULTS.md true: `faults.py ROOT [--rewrite]`.

A test says which faults it shows in its title: a scenario in its first line, a test in Python in
its docstring, one in C in the comment above it ("Fault 12: ...", "Faults 8 and 9: ..."). Each entry
of the list ends with these tests. Every test that is named there has to exist and to say that
number, and every fault needs a test, or a note on why there is none; --rewrite lists the tests.
Each row of the table of attacks has to name a test that exists.
"""

import re
import sys
from pathlib import Path

FAULTS = 81
LIST = "tests/FAULTS.md"
ENTRY = re.compile(r"^### (\d+)\. .*?(?=^#|\Z)", re.M | re.DOTALL)
NAMED = re.compile(r"^- `([^`]+)`\n", re.M)
ATTACK = re.compile(r"^\|.*\|(.*)\|$(?!\n\| *-)", re.M)
TITLE = r"Faults? (\d[\d, and]*):"
PYTHON = re.compile(r"^def (test_\w+)\([^()]*\):\n\s+\"\"\"" + TITLE, re.MULTILINE)
C = re.compile(r"^/\* " + TITLE + r"(?:(?!\*/).)*\*/\nSTART_TEST\((\w+)\)", re.M | re.DOTALL)


def numbers(text):
    return [int(word) for word in re.findall(r"\d+", text)]


def titles(tests):
    """(number, name of the test) of each title below `tests`."""
    for file in sorted(tests.glob("simulated/*/*.txt")):
        found = re.match(r"# " + TITLE, file.read_text())
        for number in numbers(found[1]) if found else []:
            yield number, f"{file.parent.name}/{file.stem}"
    for file in sorted(tests.rglob("test_*.py")):
        for name, said in PYTHON.findall(file.read_text()):
            for number in numbers(said):
                yield number, f"{file.relative_to(tests)}::{name}"
    for file in sorted(tests.rglob("test_*.c")):
        for said, name in C.findall(file.read_text()):
            for number in numbers(said):
                yield number, f"{file.relative_to(tests)}::{name}"


def collect(root):
    """The tests of each number."""
    shown = {}
    for number, name in titles(root / "tests"):
        shown.setdefault(number, []).append(name)
    return shown


def untested_attacks(root):
    for cell in ATTACK.findall((root / LIST).read_text()):
        test = cell.strip(" `")
        if test in ("---", "the same"):
            continue
        path, _, name = test.partition("::")
        file = root / "tests" / path
        text = file.read_text() if file.is_file() else ""
        if f"\ndef {name}(" not in text and f"\nSTART_TEST({name})" not in text:
            yield f"an attack names the test '{test}', which does not exist"


def violations(root):
    """What is wrong with the list of the tree `root`."""
    yield from untested_attacks(root)
    shown = collect(root)
    listed = []
    for entry in ENTRY.finditer((root / LIST).read_text()):
        listed.append(int(entry[1]))
        named = NAMED.findall(entry[0])
        for name in named:
            if name not in shown.get(listed[-1], []):
                yield f"fault {entry[1]}: {name} is named, and does not exist or is not about it"
        if not named and "\nNote: " not in entry[0]:
            yield f"fault {entry[1]}: no test says that it shows this, and nothing says why"
    if listed != list(range(1, FAULTS + 1)):
        yield f"the list has to have the faults 1 to {FAULTS}, each once and in order"
    for number in sorted(set(shown) - set(listed)):
        yield f"{', '.join(shown[number])}: there is no fault {number}"


def rewrite(root):
    shown = collect(root)

    def with_tests(entry):
        names = "".join(f"- `{name}`\n" for name in shown.get(int(entry[1]), []))
        return f"{NAMED.sub('', entry[0]).rstrip()}\n\n{names}".rstrip() + "\n\n"

    text = ENTRY.sub(with_tests, (root / LIST).read_text())
    (root / LIST).write_text(text.rstrip() + "\n")


def main():
    root = Path(sys.argv[1])
    if "--rewrite" in sys.argv:
        rewrite(root)
    wrong = list(violations(root))
    print("\n".join([f"{LIST}: {text}" for text in wrong] + [f"{len(wrong)} wrong"]))
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())

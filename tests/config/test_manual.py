#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The manuals document each key of the schema once, with its type, range, default and an example.

usage: test_manual.py KEYS MAN

KEYS is the program that prints the schema. An entry is a heading with the key, followed by a
paragraph that begins with "Value:". The sentence "These keys belong in ..." names the sections or
resource types of the entries below it, and "This key belongs in ..." overrides it for one entry.
"""

import collections
import pathlib
import re
import subprocess
import sys

ENTRY = re.compile(r"^### `([\w.]+)`\n\n(.*?)(?=^##|\Z)", re.M | re.S)
SCOPE = re.compile(r"^(?:These keys belong|This key belongs) in ([^.]*)", re.M)


def schema_keys(program):
    """Yields each (section, type, key) with the paragraph that its entry must begin with."""
    rows = subprocess.run([program], check=True, capture_output=True, text=True).stdout
    for row in rows.splitlines():
        sections, types, key, facts = row.split("\t")
        facts = re.sub("; default:?", ". Default:", facts).replace("; required", ". Required")
        for section in sections.split(","):
            for kind in types.split(","):
                yield (section, kind, key), f"Value: {facts}."


def places(scope):
    """Returns the (section, type) pairs that a sentence names."""
    sections = [(section, "-") for section in re.findall(r"`\[(\w+)", scope)]
    return sections + [("resource", kind) for kind in re.findall(r"`(\w+)`", scope)]


def manual_keys(page):
    """Yields each (section, type, key) of a page with the text of its entry."""
    for part in page.read_text(encoding="utf-8").split("\n## "):
        if common := SCOPE.search(part):
            for key, text in ENTRY.findall(part):
                for place in places((SCOPE.search(text) or common)[1]):
                    yield (*place, key), text


def entry_problems(key, text, expected):
    facts = " ".join(text.split("\n\n")[0].split())
    if facts != expected:
        yield f"the manual says '{facts}', the schema '{expected}'"
    setting = rf"^{key.removesuffix('.NAME')}(\.\w+)? += "
    if not re.search(setting, text.split("\nLimits:")[0].partition("```ini")[2], re.M):
        yield "the entry needs an example that sets the key, before its limits"


def problems(expected, found):
    counts = collections.Counter(name for name, _ in found)
    for name in expected:
        if counts[name] != 1:
            yield f"{name}: the manuals have {counts[name]} entries for this key"
    for name, text in found:
        if name not in expected:
            yield f"{name}: the schema does not have this key"
            continue
        for problem in entry_problems(name[2], text, expected[name]):
            yield f"{name}: {problem}"
    if not expected:
        yield "the schema has no keys"


def main(program, directory):
    pages = sorted(pathlib.Path(directory).glob("*.5.md"))
    found = [entry for page in pages for entry in manual_keys(page)]
    return "\n".join(problems(dict(schema_keys(program)), found)) or 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

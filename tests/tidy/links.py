#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks the links of all Markdown files: `links.py ROOT`.

Each relative link must lead to a file and a heading that exist. Each reference to a manual must be
a link, and each manual must be in the table of contents and in the build.
"""

import functools
import os
import re
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "man"))
from render import CODE_BLOCK, LINK, anchors  # noqa: E402

CODE_SPAN = re.compile(r"(`+).+?\1", re.S)
HEADING = re.compile(r"^#+ .*", re.M)
MANUAL = re.compile(r"\b(failoverd[\w.-]*)\((\d)\)")
#: A section of a manual, as in "QUORUM in [failoverd-safety(7)](...)".
SECTION = re.compile(r"\b[A-Z]{3,}(?:\s+[A-Z]+)*(?=\"?\s+in\s+\[failoverd)")
#: Links with a title, by reference or in HTML. Neither this check nor render.py follows them.
OTHER_LINK = re.compile(r"\]\([^\s)]*\s|^\[[^]]+\]: |<(?:a|img)\s", re.M)
#: This file is installed without the others, so it cannot link to them.
STANDALONE = "packaging/static/README.md"


def documents(root):
    for directory, children, names in os.walk(root):
        children[:] = [name for name in children if not re.match(r"build|subproj|\.(?!gith)", name)]
        yield from (Path(directory, name) for name in names if name.endswith(".md"))


def blank(pattern, text):
    """Hides the matches, and keeps everything else at its position."""
    return pattern.sub(lambda found: re.sub(r".", "~", found[0]), text)


@functools.cache
def headings(path):
    return set(anchors(path.read_text(encoding="utf-8")))


def dead_links(path, text):
    for link in OTHER_LINK.finditer(text):
        yield link.start(), "write this link as [text](address)"
    for link in LINK.finditer(text):
        label, address = link.groups()
        if re.match(r"\w+:", address):
            continue
        file, _, anchor = address.partition("#")
        target = path.parent / file if file else path
        manual = MANUAL.fullmatch(label)
        if not target.exists():
            yield link.start(), f"there is no file {file}"
        elif anchor and (target.is_dir() or anchor not in headings(target)):
            yield link.start(), f"there is no heading {address}"
        elif manual and target.name != manual.expand(r"\1.\2.md"):
            yield link.start(), f"{label} links to {address}"


def missing_links(text):
    for found in (*MANUAL.finditer(blank(HEADING, blank(LINK, text))), *SECTION.finditer(text)):
        yield found.start(), f"{found[0]} is not a link"


def unlisted_manuals(root):
    for index in ("man/README.md", "man/meson.build"):
        text = (root / index).read_text(encoding="utf-8")
        for manual in sorted(root.glob("man/*.[1-9].md")):
            if manual.name not in text:
                yield f"{index} does not list {manual.name}"


def violations(root):
    for path in sorted(documents(root)):
        text = blank(CODE_SPAN, blank(CODE_BLOCK, path.read_text(encoding="utf-8")))
        found = list(dead_links(path, text))
        if path != root / STANDALONE:
            found += missing_links(text)
        for position, message in found:
            line = text.count("\n", 0, position) + 1
            yield f"{path.relative_to(root)}:{line}: {message}"
    yield from unlisted_manuals(root)


if __name__ == "__main__":
    sys.exit("\n".join(violations(Path(sys.argv[1]))) or 0)

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What the manual lists about Windows is what there is: `windows.py ROOT`.

The numbers of events, and the points of verify.ps1. All text about Windows says whether it is
tested: in a note that ends its section, or in parentheses in its paragraph.
"""

import re
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from lab.manual import Section  # noqa: E402

MANUAL = "man/failoverd-windows.7.md"
LISTS = [
    (
        "LOG AND EVENT LOG",
        "daemon/platform/host_log.h",
        r"EVENT_ID_(?!MAX)\w+ = (\d+)",
        r"^\| (\d+) \| ",
    ),
    (
        "LOG AND EVENT LOG",
        "daemon/platform/windows/meson.build",
        r"'(\d+)': (\d+)",
        r"^\| (\d+) \| .* \| (\d+) \|$",
    ),
    (
        "UNVERIFIED",
        "scripts/windows/verify.ps1",
        r"^    '([^']+)' += '",
        r"^\| ([^|]+) \|(?!.*\n\|-)",
    ),
]
#: Pages and headings that are about Windows throughout.
WHOLLY = re.compile(r"failoverd-windows|failoverd-guide-|WINDOWS|Windows nodes")
WITHOUT_MARK = ("NAME", "SEE ALSO")
#: It leaves nothing unmarked, and no paragraph follows it.
NOTE = re.compile(r"\*Not\sverified\*:\s(the\srest|all\sof\s)(?!.*\n\n(?!```|\|)\S)", re.S)
#: Comparisons with a Windows cluster say nothing about failoverd on Windows.
MENTION = re.compile(
    r"(?<!For\s)\bWindows\b(?!\s+(cluster|Server\s+Failover))|PowerShell|IIS|\.exe\b"
)
MARK = re.compile(r"\((?:tested\s+under\s+wine|not\s+verified)[^)]*\)")
#: The value of a key belongs to the next paragraph, and a code block to the previous one.
VALUE = re.compile(r"^(Value: .*?)\n\n", re.M | re.S)
PARAGRAPH_BREAK = re.compile(r"\n\n(?! *```)|^ *(?:[-|]|\d+\.) ", re.M)


def unmarked(name, page):
    """A note at the end of a section also covers its earlier subsections."""
    for section in re.split(r"^## ", page, flags=re.M)[1:]:
        title = section.partition("\n")[0]
        if title in WITHOUT_MARK:
            continue
        parts = [section] if WHOLLY.search(name + title) else re.split(r"(?m)^### ", section)
        for part in parts:
            heading, _, text = part.partition("\n")
            if WHOLLY.search(name + heading):
                if not NOTE.search(text):
                    yield (
                        f"{name}: {heading}: end it with '*Not verified*:', and "
                        "'the rest' or 'all of'"
                    )
                continue
            for paragraph in PARAGRAPH_BREAK.split(VALUE.sub(r"\1\n", text)):
                found = MENTION.search(MARK.split(paragraph)[-1])
                if found:
                    yield (
                        f"{name}: {heading}: follow '{found.string[found.start() :][:40]}' by "
                        "'(tested under wine)' or '(not verified)'"
                    ).replace("\n", " ")


def main(root):
    manual = Section(MANUAL, (root / MANUAL).read_text())
    problems = []
    for heading, file, item, line in LISTS:
        known = re.findall(item, (root / file).read_text(), re.M)
        told = re.findall(line, manual.section(heading).text, re.M)
        if not known or known != told:
            problems.append(f"{file} has {known},\n{MANUAL} has {told}")
    for page in sorted(root.glob("man/*.[1-9].md")):
        problems += unmarked(page.name, page.read_text())
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))

# SPDX-License-Identifier: Apache-2.0
"""Reads the sections, lists, tables and code blocks of the manuals in man/."""

import re
import textwrap
from pathlib import Path

DIRECTORY = Path(__file__).resolve().parents[2] / "man"
CODE_BLOCK = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.M | re.S)
HEADING = re.compile(r"^(##+) (.*)\n", re.M)


class Section:
    """The Markdown below a heading."""

    def __init__(self, name, text):
        self.name, self.text = name, text

    def parts(self):
        """One section for each heading, up to the next heading of any level."""
        _, *parts = HEADING.split(self.text)
        return [Section(name, text) for name, text in zip(parts[1::3], parts[2::3])]

    def section(self, name, subsections=True):
        """The only section with this heading."""
        found = [heading for heading in HEADING.finditer(self.text) if heading[2] == name]
        assert len(found) == 1, f"{self.name} has {len(found)} sections {name}"
        level = len(found[0][1]) if subsections else 6
        rest = self.text[found[0].end() :]
        return Section(name, re.split(rf"^#{{2,{level}}} ", rest, flags=re.M)[0])

    def blocks(self):
        """The code blocks as a reader would copy them, without diagrams."""
        return [
            textwrap.dedent(block[0]).partition("\n")[2].removesuffix("```")
            for block in CODE_BLOCK.finditer(self.text)
            if block[1] != "mermaid"
        ]

    def block(self, *words):
        """The only code block that has all of these words."""
        found = [text for text in self.blocks() if all(word in text for word in words)]
        assert len(found) == 1, f"{self.name} has {len(found)} blocks with {words}"
        return found[0]

    def code(self):
        """The contents of all code spans."""
        return [text for _, text in re.findall(r"(`+)(.+?)\1", CODE_BLOCK.sub("", self.text))]

    def terms(self):
        """The code spans with which list items begin: a and b in "- `a`, `b`: meaning"."""
        heads = re.findall(r"^ *- ((?:`[^`]+`(?:,\s+)?)+)", self.text, re.M)
        return [term for head in heads for term in re.findall(r"`([^`]+)`", head)]

    def rows(self):
        """The cells of each table row, without backticks and without the heads of the tables."""
        lines = re.findall(r"^ *\|( .*)\|$(?!\n *\|-)", self.text.replace("`", ""), re.M)
        return [[cell.strip() for cell in line.split("|")] for line in lines]


class Manual(Section):
    """A whole manual, by a name such as failoverd.8."""

    def __init__(self, name):
        super().__init__(name, (DIRECTORY / f"{name}.md").read_text(encoding="utf-8"))


def manuals(pattern="*.[1-9]"):
    return [Manual(path.stem) for path in sorted(DIRECTORY.glob(f"{pattern}.md"))]

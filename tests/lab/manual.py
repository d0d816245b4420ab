# SPDX-License-Identifier: Apache-2.0
"""What the manual pages have for copying: literal blocks, as a reader sees them."""

import re

from . import paths


class Manual:
    def __init__(self, name):
        text = (paths.ROOT / "man" / name).read_text()
        self._blocks = re.findall(r"^\.Bd -literal.*\n((?:.*\n)*?)\.Ed$", text, re.M)
        self.name = name

    def blocks(self):
        return [text.replace("\\e", "\\").replace("\\&", "") for text in self._blocks]

    def block(self, *words):
        """The only one that has all of these words."""
        found = [text for text in self.blocks() if all(word in text for word in words)]
        assert len(found) == 1, f"{self.name} has {len(found)} blocks with {words}"
        return found[0]

# SPDX-License-Identifier: Apache-2.0
"""What the guides for Windows print: commands after a prompt, and parts of a configuration."""

import re

from lab.manual import Manual

NODES = ("alpha", "beta")
PROMPT = re.compile(r"^(\w+)> ([^#\n]*?) *(?:# (.*))?$", re.M)


def sections(text):
    """{head: body} of a configuration. Keys before the first head belong to [cluster]."""
    loose, *parts = re.split(r"^(\[.*\]).*\n", re.sub(r"^;.*\n", "", text, flags=re.M), flags=re.M)
    found = {head: body.strip() for head, body in zip(parts[::2], parts[1::2])}
    return {"[cluster]": loose.strip(), **found} if loose.strip() else found


class Page:
    def __init__(self, name):
        #: The code blocks below each heading.
        self.blocks = {part.name: part.blocks() for part in Manual(f"failoverd-{name}.7").parts()}

    def commands(self, heading):
        """(host, command, comment), in the order in which they are typed."""
        return [
            (host, command, comment)
            for prompt, command, comment in PROMPT.findall("".join(self.blocks[heading]))
            for host in (NODES if prompt == "both" else [prompt])
        ]

    def configuration(self, *headings):
        """A later section replaces an earlier one of its name."""
        return {
            head: body
            for heading in headings
            for block in self.blocks[heading]
            if not PROMPT.match(block)
            for head, body in sections(block).items()
        }

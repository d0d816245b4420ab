# SPDX-License-Identifier: Apache-2.0
"""Which instances of a product ran at the same time. Asks neither a daemon nor a clock.

Each instance keeps appending "NODE INSTANCE" to one file, so the kernel orders the lines. Two have
run together if a line of one is between two lines of the other.

Wine does not append atomically, so a line may replace a simultaneous one. As they have one length,
that leaves no fragment, and each line is still where the file ended while its writer ran.
"""

import itertools


class Instances:
    def __init__(self, file):
        self.file = file
        file.touch()

    def beat(self, node, instance):
        with self.file.open("a") as file:
            file.write(f"{node} {instance}\n")

    def now(self):
        """A value for `since`."""
        return self.file.read_bytes().rfind(b"\n") + 1

    def beats(self, since, until=None):
        lines = self.file.read_text()[since:until].split("\n")[:-1]
        return [tuple(line.split()) for line in lines]

    def nodes(self, since):
        return {node for node, _ in self.beats(since)}

    def overlaps(self, since):
        """Pairs of (node, instance)."""
        first, last = {}, {}
        for place, instance in enumerate(self.beats(since)):
            first.setdefault(instance, place)
            last[instance] = place
        return [(a, b) for a, b in itertools.combinations(first, 2) if first[b] < last[a]]

# SPDX-License-Identifier: Apache-2.0
"""Verifies `@pytest.mark.keys(SECTION="KEY KEY", ...)`, by which a test claims to run these keys of
the configuration in a real daemon. tests/tidy/keys.py requires such a claim for every key.
"""

import re


def sections(text):
    """(kind, name, [(key, value)]) for each section of a file; lines before the first are in one
    of kind ""."""
    found = [("", "", [])]
    for line in text.splitlines():
        line = re.sub(r"(^|\s)[;#].*", "", line).strip()
        if head := re.fullmatch(r"\[(\w+) ?(.*)\]", line):
            found.append((*head.groups(), []))
        elif pair := re.fullmatch(r"([\w.]+) *= *(.*)", line):
            found[-1][2].append(pair.groups())
    return found


def keys_that_ran(text, log):
    """{(kind, key)} of a file with which a daemon was started. Those of a resource count if one of
    its roles came up, and the others if any role did."""
    found = sections(text)
    up = [dict(pairs) for kind, name, pairs in found if kind == "role" and f"{name}: up" in log]
    resources = {word for role in up for word in re.findall(r"[\w-]+", role["resources"])}
    return {
        (kind, "param.NAME" if key.startswith("param.") else key.split(".")[0])
        for kind, name, pairs in found
        for key, _ in pairs
        if up and (kind != "resource" or name in resources)
    }


def unfounded(item, clusters):
    """In words, what the test claims and none of its clusters ran."""
    claimed = {
        (kind, key)
        for mark in item.iter_markers("keys")
        for kind, keys in mark.kwargs.items()
        for key in keys.split()
    }
    for cluster in clusters if claimed else ():
        log = "\n".join(map(cluster.log, cluster.members))
        for text in cluster.started_with:
            claimed -= keys_that_ran(text, log)
    return [f"no daemon ran with {key} in [{kind}]" for kind, key in sorted(claimed)]

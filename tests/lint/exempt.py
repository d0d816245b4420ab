#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks or updates exempt.txt, the list of the files that are older than the checks for new code.

usage: exempt.py [--update]

The list can only shrink. Each entry must exist, and must be a file of release 0.10.0. A source
archive has no history, so release.digests has a digest of each path in that release. With git, an
entry that a commit has removed cannot return either.

--update  follow the renames that git knows, and remove the entries of deleted files
"""

import hashlib
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
LIST = "tests/lint/exempt.txt"
DIGESTS = "tests/lint/release.digests"
#: The SHA-256 of release.digests, which describes commit 72327c01 and so never changes.
SEAL = "ac457af26105f44248d62c1719d3b60546b1b29ac30c8fe8c1fbe178bcb100d7"


def digest(path):
    return hashlib.sha256(path.encode()).hexdigest()[:8]


def is_entry(line):
    return bool(line.strip()) and not line.startswith("#")


def entries(root):
    """Returns pairs of a file's path and its path in the release."""
    rows = [line.split() for line in (root / LIST).read_text().splitlines() if is_entry(line)]
    return [(row[0], row[-1]) for row in rows]


def git(root, *words):
    """Returns no text in a source archive, even if that lies inside another repository."""
    if not (root / ".git").exists():
        return ""
    return subprocess.check_output(["git", "-C", root, *words], text=True)


def removed_earlier(root):
    """Returns the paths in the release of the entries that a commit has removed."""
    removed = set()
    for patch in git(root, "log", "--format=%x00", "--patch", "-U0", "--", LIST).split("\0"):
        changed = {"+": set(), "-": set()}
        for line in patch.partition("\n@@")[2].splitlines():
            if line[:1] in changed and is_entry(line[1:]):
                changed[line[0]].add(line[1:].split()[-1])
        removed |= changed["-"] - changed["+"]
    return removed


def violations(root):
    digests = (root / DIGESTS).read_bytes()
    if hashlib.sha256(digests).hexdigest() != SEAL:
        yield f"{DIGESTS}: the file has changed; restore it"
    released, removed, seen = set(digests.decode().split()), removed_earlier(root), set()
    for path, origin in entries(root):
        if digest(origin) not in released:
            yield f"{LIST}: {origin} is not a file of release 0.10.0; remove the entry"
        elif origin in removed:
            yield f"{LIST}: {path} has left the list, and cannot return; remove the entry"
        elif origin in seen or path != origin and is_copy(root, origin):
            yield f"{LIST}: {path} is not the only file that claims to be {origin}"
        elif not (root / path).is_file():
            yield f"{LIST}: {path} does not exist; run tests/lint/exempt.py --update"
        seen.add(origin)


def is_copy(root, origin):
    """A file that is still in its place has not moved."""
    return (root / origin).is_file()


def renames(root):
    """Yields the old and the new path of each rename since the list was made, in order."""
    since = git(root, "log", "-1", "--format=%H", "--", DIGESTS).strip() or "HEAD"
    options = ("--find-renames", "-l0", "--diff-filter=R", "--name-status")
    committed = git(root, "log", "--reverse", "--format=", *options, f"{since}..")
    for line in (committed + git(root, "diff", *options, "HEAD")).splitlines():
        if line:
            yield line.split("\t")[1:]


def update(root):
    origins = dict(entries(root))
    for old, new in renames(root):
        if old in origins and not (root / old).is_file():
            origins[new] = origins.pop(old)
    lines = [line for line in (root / LIST).read_text().splitlines() if line.startswith("#")]
    lines += [
        path if path == origin else f"{path} {origin}"
        for path, origin in sorted(origins.items())
        if (root / path).is_file()
    ]
    (root / LIST).write_text("\n".join(lines) + "\n")


def main(arguments):
    if arguments == ["--update"]:
        update(ROOT)
    elif arguments:
        sys.exit(__doc__)
    found = list(violations(ROOT))
    print("\n".join([*found, f"{len(entries(ROOT))} exempt files, {len(found)} violations"]))
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

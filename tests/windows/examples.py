#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""`failoverd check` takes each example for Windows: as a node under wine, which misses only what a
real host would have, and as the witness with Linux.

usage: examples.py FAILOVERD.EXE DIRECTORY

FAILOVERD_BUILD names the build for Linux.
"""
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from same import SKIPPED

#: The network of the examples, the products, and what wine lacks.
ELSEWHERE = re.compile(r"10\.0\.0\.|there is no \S+service|C:/|CreateUnicastIpAddressEntry")


def check(program, example, kind):
    """As the first member of this kind."""
    def run(*words):
        return subprocess.run([*program, *words], cwd=place, capture_output=True,
                              stdin=subprocess.DEVNULL, text=True)

    text = example.read_text()
    name, key = re.search(rf"\[{kind} (\S+)\]\n.*\nkey += (\S+)", text).groups()
    with tempfile.TemporaryDirectory() as place:
        own = run("keygen", "--out", "node.key").stdout.strip()
        Path(place, "a.ini").write_text(text.replace(key, own))
        done = run("check", "--config", "a.ini", "--key", "node.key", "--state-dir", ".",
                   "--run-dir", ".")
    print(example.name, done.stdout, done.stderr, sep="\n")
    assert done.returncode in (0, 1) and f"a.ini is {name} of cluster" in done.stdout
    for line in re.findall("^MISSING.*", done.stdout, re.M):
        assert ELSEWHERE.search(line), line


def main(program, directory):
    build = os.environ.get("FAILOVERD_BUILD")
    if build is None:
        print("skipped: FAILOVERD_BUILD names no build for Linux")
        return SKIPPED
    examples = sorted(Path(directory).glob("*.ini"))
    for example in examples:
        check(["wine", Path(program).resolve()], example, "node")
        check([Path(build).resolve() / "daemon/failoverd"], example, "witness")
    return 0 if examples else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

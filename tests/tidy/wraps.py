#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A library in subprojects/ has the version that its wrap file names: `wraps.py ROOT`.

scripts/fetch-sources runs in a copy of the tree, with a stand-in for apt-get.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

APT_GET = """#!/bin/sh
case "$*" in
indextargets*) echo "Debian Debian file:/nowhere" ;;
*" source "*) mkdir $TREES ;;
esac
"""
DEBIAN_NAMES = {"libuv": "libuv1", "inih": "libinih"}


def versions(root):
    """The version of each library, on which its wrap file and its build file have to agree."""
    found = {}
    for wrap in root.glob("subprojects/*.wrap"):
        named = re.search(r"^directory = .*-[vr]?(.+)$", wrap.read_text(), re.M)[1]
        build = (wrap.parent / "packagefiles" / wrap.stem / "meson.build").read_text()
        built = re.search(r"^project\(.*version: '(.+?)'", build, re.M)[1]
        assert named == built, f"{wrap.name} names {named}, but its meson.build is for {built}"
        found[wrap.stem] = named
    return found


def fetch(root, offered):
    """The result of the script, and the number of libraries that it has put in place."""
    with tempfile.TemporaryDirectory() as place:
        copy = Path(place)
        shutil.copytree(root / "subprojects/packagefiles", copy / "subprojects/packagefiles")
        for wrap in root.glob("subprojects/*.wrap"):
            shutil.copy(wrap, copy / "subprojects")
        (copy / "scripts/lib").mkdir(parents=True)
        shutil.copy(root / "scripts/lib/trixie.sh", copy / "scripts/lib")
        script = shutil.copy(root / "scripts/fetch-sources", copy / "scripts")
        (copy / "apt-get").write_text(APT_GET)
        (copy / "apt-get").chmod(0o755)
        trees = " ".join(f"{DEBIAN_NAMES.get(name, name)}-{offered[name]}" for name in offered)
        environment = os.environ | {"PATH": f"{copy}:{os.environ['PATH']}", "TREES": trees}
        done = subprocess.run([script], env=environment, capture_output=True, text=True)
        return done, len(list(copy.glob("subprojects/*-*/meson.build")))


def main(root):
    named = versions(root)
    done, count = fetch(root, named)
    assert (done.returncode, count) == (0, len(named)), done
    done, count = fetch(root, named | {"libuv": "9.9.9"})
    assert (done.returncode, count) == (1, 0) and "has libuv 9.9.9" in done.stderr, done


if __name__ == "__main__":
    main(Path(sys.argv[1]))

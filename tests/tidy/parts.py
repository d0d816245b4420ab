#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Every test belongs to a part of `scripts/test release` or of `scripts/test long`.

usage: parts.py ROOT BUILD

Prints each test of meson in no suite that a part runs, and each file of tests that neither meson
nor a part knows. Exits 1 if there was one.
"""

import configparser
import json
import pathlib
import re
import subprocess
import sys

FILES = ("**/test_*.c", "**/test_*.py", "simulated/scenario/*.txt", "simulated/reconciler/*.txt")
#: Not in every build. For these it is enough that their meson.build has the name.
OPTIONAL = re.compile(r"tests/(windows/|daemon/\w+/test_(gate|web))")


def files_run_by(tests, targets):
    """The arguments of meson's tests, and the sources of their programs. In a program that tests
    share, each is a library with its name: see tests/daemon/meson.build."""
    words = {pathlib.Path(word).resolve() for test in tests for word in test["cmd"]}
    libraries = {f"test_{test['name']}" for test in tests if test["cmd"][1:] == [test["name"]]}
    return words | {
        pathlib.Path(source).resolve()
        for target in targets
        if pathlib.Path(target["filename"][0]).resolve() in words or target.get("name") in libraries
        for group in target["target_sources"]
        for source in group.get("sources", [])
    }


def suites_of(test):
    return {suite.partition(":")[2] for suite in test["suite"]}


def directory_of(name, root):
    """Returns the folder of the part. pytest descends into all folders that are not parts."""
    settings = configparser.ConfigParser()
    settings.read(root / "tests/pytest.ini")
    nested = settings.get("pytest", "norecursedirs", fallback="").split()
    depth = 3 if name.parts[1] == "real" else 2
    return "/".join(name.parts[: depth + (name.parts[depth] in nested)])


def nearest_build_file(file):
    return next(path for parent in file.parents if (path := parent / "meson.build").exists())


def violations(root, selected, tests, targets):
    """`selected`: the suites and directories of the parts."""
    for test in tests:
        if not suites_of(test) & selected:
            yield f"no part runs the test {test['name']} of {' '.join(test['suite'])}"
    known = files_run_by(tests, targets)
    for file in sorted(file for pattern in FILES for file in (root / "tests").glob(pattern)):
        name = file.relative_to(root)
        if file in known or file.suffix == ".py" and directory_of(name, root) in selected:
            continue
        if OPTIONAL.match(name.as_posix()) and re.search(
            rf"'({file.stem.removeprefix('test_')}|{file.name})'",
            nearest_build_file(file).read_text(),
        ):
            continue
        yield f"{name}: no part runs it; add it to meson.build or to scripts/lib/parts.sh"


def stranded(root, selected, tests):
    """Yields the long tests that no set runs. `selected` has the parts of the set long."""
    advice = "but the set long does not run its part"
    for test in tests:
        if "long" in suites_of(test) and not suites_of(test) & selected:
            yield f"{test['name']}: it is marked as long, {advice}"
    for file in sorted(root.glob("tests/**/test_*.py")):
        name = file.relative_to(root)
        if "pytest.mark.long" in file.read_text() and directory_of(name, root) not in selected:
            yield f"{name}: it has a long test, {advice}"


def selected_by(root, name):
    """Returns the suites and directories of a set."""
    listed = subprocess.check_output([root / "scripts/test", name, "--list"], text=True)
    return {line.split()[1] for line in listed.splitlines()}


def main(root, build):
    release, long = selected_by(root, "release"), selected_by(root, "long")
    tests, targets = (
        json.loads((build / "meson-info" / f"intro-{what}.json").read_text())
        for what in ("tests", "targets")
    )
    found = [*violations(root, release | long, tests, targets), *stranded(root, long, tests)]
    print("\n".join([*found, f"{len(tests)} tests of meson, {len(found)} violations"]))
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(*(pathlib.Path(word).resolve() for word in sys.argv[1:])))

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the checks for new code: on the named files, or on all that exempt.txt does not name.

usage: check.py [--build DIRECTORY] [--only CHECK] [FILE...]

clang-tidy  C, with the compiler options of the build directory (default: build). A file below a
            folder named windows needs a build for Windows, and all others need one for Linux.
eslint      JavaScript
mypy        Python, except for tests and for the drivers, which have a check of their own
tsc         JavaScript, except for tests

`scripts/test lint` installs the tools. The exit code is 1 if a check failed, and 77 if a tool is
missing.
"""

import argparse
import concurrent.futures
import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import exempt
import status_types

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
NODE_MODULES = ROOT / "build/node-linters/node_modules"
PATH = os.pathsep.join(
    [f"{ROOT}/build/linters/bin", f"{ROOT}/build/node/bin", f"{NODE_MODULES}/.bin"]
    + os.get_exec_path()
)
#: The scripts of the page share one scope, but a page has only one of these.
BACKENDS = ("http.js", "cockpit.js")


class Missing(Exception):
    """A tool is not installed."""


def run(root, tool, *words):
    """Returns the output of the tool if it fails, and otherwise no text."""
    program = shutil.which(tool, path=PATH)
    if program is None:
        raise Missing(tool)
    result = subprocess.run(
        [program, *words],
        cwd=root,
        env={**os.environ, "PATH": PATH, "NODE_PATH": str(NODE_MODULES)},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    return (result.stdout or f"{tool} failed\n") if result.returncode else ""


@functools.cache
def is_for_windows(build):
    return "-D_WIN32_WINNT" in (build / "compile_commands.json").read_text()


def clang_tidy(root, build, files):
    # A file that the build does not compile, such as a header, gets the options of a similar one.
    # Warnings are the business of the compilers.
    extra = ["-w", f"-I{root}", f"-I{build}"]
    commands = (build / "compile_commands.json").read_text()
    with (
        tempfile.TemporaryDirectory() as directory,
        concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool,
    ):
        # A precompiled header may be missing or stale.
        commands = re.sub(r" -include-pch \S+", "", commands)
        pathlib.Path(directory, "compile_commands.json").write_text(commands)
        options = ["--quiet", "-p", directory, *(f"--extra-arg={word}" for word in extra)]
        outputs = pool.map(lambda file: run(root, "clang-tidy-22", *options, file), files)
        return re.sub(r"(?m)^\d+ warnings? generated\.\n", "", "".join(outputs))


def eslint(root, _build, files):
    return run(root, "eslint", "--config", HERE / "eslint.config.cjs", "--max-warnings=0", *files)


def mypy(root, _build, files):
    # These options take back what .mypy.ini allows the drivers. Scripts in different folders may
    # have the same name, so each folder has its own run.
    options = ["--warn-return-any", "--enable-error-code=syntax", "--follow-imports=silent"]
    return "".join(
        run(root, "mypy", *options, *(file for file in files if file.parent == folder))
        for folder in sorted({file.parent for file in files})
    )


def programs(root, folder):
    """Returns the lists of the scripts in a folder that are loaded together."""
    scripts = sorted(path for path in (root / folder).iterdir() if is_javascript(path))
    scripts += sorted((root / folder).glob("*.d.ts"))
    shared = [path for path in scripts if path.name not in BACKENDS]
    return [[*shared, path] for path in scripts if path.name in BACKENDS] or [shared]


def tsc(root, _build, files):
    # tsc reads the exempt scripts for their declarations, and reports only on those with the mark.
    output = [
        f"{file}: add the line `// @ts-check` below the licence\n"
        for file in files
        if not re.match(r"(\s*(/\*(?s:.*?)\*/|//.*))*?\s*// @ts-check\n", (root / file).read_text())
    ]
    options = ["--allowJs", "--noEmit", "--strict", "--target", "esnext", "--pretty", "false"]
    with tempfile.TemporaryDirectory() as directory:
        types = pathlib.Path(directory, "status.d.ts")
        types.write_text(status_types.declarations(json.loads(status_types.SCHEMA.read_text())))
        for folder in sorted({file.parent for file in files}):
            output += [run(root, "tsc", *options, types, *each) for each in programs(root, folder)]
    return "".join(dict.fromkeys(output))


def is_javascript(file):
    return file.suffix in (".js", ".cjs", ".mjs")


def is_python(path):
    if path.suffix:
        return path.suffix == ".py"
    with path.open("rb") as file:
        return re.match(rb"#!.*[/ ]python3\b", file.readline(200)) is not None


def checks_of(root, file):
    """Returns the checks for a file of this kind and in this place."""
    if file.suffix in (".c", ".h"):
        return ["clang-tidy"]
    if is_javascript(file):
        return ["eslint"] if file.parts[0] == "tests" else ["eslint", "tsc"]
    return ["mypy"] if file.parts[0] not in ("tests", "drivers") and is_python(root / file) else []


def sources(root):
    """Yields the project's own files. A source archive has no git."""
    for folder, folders, names in os.walk(root):
        if folder == str(root):
            folders[:] = [
                name for name in folders if not re.fullmatch(r"\.git|build.*|subprojects", name)
            ]
        yield from (pathlib.Path(folder, name).relative_to(root) for name in names)


def new_files(root):
    old = {pathlib.Path(path) for path, _ in exempt.entries(root)}
    return sorted(file for file in sources(root) if file not in old and checks_of(root, file))


def fits(build, file):
    """Returns whether this build directory is the one that checks the file."""
    return ("windows" in file.parts and file.suffix in (".c", ".h")) == is_for_windows(build)


CHECKS = {"clang-tidy": clang_tidy, "eslint": eslint, "mypy": mypy, "tsc": tsc}


def main():
    parser = argparse.ArgumentParser(usage=__doc__.partition("usage: ")[2])
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build")
    parser.add_argument("--only", choices=CHECKS)
    parser.add_argument("files", type=pathlib.Path, nargs="*")
    arguments = parser.parse_args()
    build = arguments.build.resolve()
    files = [file.resolve().relative_to(ROOT) for file in arguments.files]
    for file in files:
        if not fits(build, file):
            sys.exit(f"{file} is not checked with {build}; name the other system's with --build")
    files = files or [file for file in new_files(ROOT) if fits(build, file)]
    failed = False
    for name in [arguments.only] if arguments.only else CHECKS:
        chosen = [file for file in files if name in checks_of(ROOT, file)]
        try:
            output = CHECKS[name](ROOT, build, chosen) if chosen else ""
        except Missing as tool:
            source = "" if name == "clang-tidy" else " with micromamba"
            print(f"skipped: {tool} is not installed; scripts/test gets it{source}")
            return 1 if failed else 77
        print(f"{output}{name}: {len(chosen)} files, {'failed' if output else 'passed'}")
        failed = failed or bool(output)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

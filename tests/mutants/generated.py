#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Negates and drops every condition and assignment of the trusted files in proto/, and puts it off
by one. A mutant is caught if a test of proto/ or a scenario fails, crashes or does not end with it.
Prints the survivors and the share of each file; fails below 95 %. Needs python3-clang.
"""

import argparse
import collections
import os
import pathlib
import subprocess
import sys
import tempfile
from typing import NamedTuple

sys.dont_write_bytecode = True
from mutants import HERE, Build, fail  # noqa: E402  (next to this file)
from schemata import Rewriter, Site  # noqa: E402

TRUSTED = ["lease/*.c", "voters/*.c", "fence/*.c", "witness/*.c", "state/*.c", "base/*.c",
           "wire/*.c", "record/varint.c", "record/witness_votes.c", "member.c", "receive.c",
           "page.c"]
ONLY_ASSERTS = "proto/lease/invariants.c"
WANTED_PERCENT = 95
#: The limit counts processor time, so that a busy machine catches no mutant.
RUNTIME = """#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
static char reached[%d];
char *mutant_reached = reached;
int mutant_chosen = -1;
__attribute__((constructor)) static void choose(void) {
    int ms = 0;
    sscanf(getenv("MUTANT"), "%%d %%d", &mutant_chosen, &ms);
    setitimer(ITIMER_VIRTUAL, &(struct itimerval){.it_value = {ms / 1000, ms %% 1000 * 1000}}, 0);
}
__attribute__((destructor)) static void tell(void) {
    if (mutant_chosen < 0)
        fwrite(reached, 1, sizeof reached, fopen("reached", "wb"));
}
/* Instead of tests/world/copy.c, which takes most of the time of a scenario. */
void copy_replace() {}
void copy_free() {}
"""


class Test(NamedTuple):
    name: str
    command: list[str]
    seconds: float
    reached: bytes  # for each mutant: whether it would change a value in this test


def compile_all(build: Build, files: list[str], sites: list[Site]) -> pathlib.Path:
    """One object with all mutants."""
    options = ["-std=gnu11", "-D_GNU_SOURCE", f"-I{HERE}", f"-I{build.directory}"]
    sources = {file.replace("/", "_"): Rewriter(HERE, file, options, sites).rewrite()
               for file in files}
    sources["runtime.c"] = RUNTIME % len(sites)
    for name, text in sources.items():
        (build.work / name).write_text(text, encoding="latin-1")
    subprocess.run(["cc", *options, "-w", "-O1", "-r", "-o", "all.o", *sources], cwd=build.work,
                   check=True)
    return build.work / "all.o"


def run(build: Build, command: list[str], mutant: int, limit: float) -> tuple[bool, float]:
    """Whether it passes, and its processor time."""
    before = sum(os.times()[2:4])
    done = subprocess.run(command, cwd=build.work, check=False, stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL,
                          env={"CK_FORK": "no", "MUTANT": f"{mutant} {int(limit * 1000)}"})
    return done.returncode == 0, sum(os.times()[2:4]) - before


def prepare_tests(build: Build, mutants: pathlib.Path, only: list[str]) -> list[Test]:
    """Links them, and runs each without a mutant."""
    commands = {}
    for test in build.tests:
        program = os.path.relpath(test["cmd"][0], build.directory)
        name = f"{pathlib.Path(program).parent.name}/{test['name']}"
        if program.startswith(("tests/proto/", "tests/scenario/")) and name in (only or [name]):
            commands[name] = [program, *(str(build.directory / word) for word in test["cmd"][1:])]
    programs = {command[0] for command in commands.values()}
    build.make(programs)
    linked = {program: str(build.link(program, mutants, build.work)) for program in programs}
    tests = []
    for name, (program, *words) in commands.items():
        command = [linked[program], *words]
        passes, seconds = run(build, command, -1, 0)
        if not passes:
            fail(f"{name} also fails when nothing is changed")
        tests.append(Test(name, command, seconds + 0.005, (build.work / "reached").read_bytes()))
    return tests


class Hunt:
    """Tries first the tests that are quick and have caught mutants nearby."""

    def __init__(self, build: Build, tests: list[Test], seconds: float):
        self.build, self.tests, self.seconds = build, tests, seconds
        self.caught = collections.Counter()

    def cost(self, test: Test, site: Site) -> float:
        stem = pathlib.Path(site.file).stem
        return test.seconds / (1 + 20 * (stem in test.name) + self.caught[test.name, site.file]
                               + 20 * self.caught[test.name, site.file, site.function])

    def try_one(self, number: int, site: Site) -> str:
        """The test that notices it, or why none does in parentheses."""
        tests, spent = [test for test in self.tests if test.reached[number]], 0.0
        for test in sorted(tests, key=lambda test: self.cost(test, site)):
            if spent > self.seconds:
                return "(out of time)"
            passes, seconds = run(self.build, test.command, number, 5 * test.seconds + 0.2)
            if not passes:
                self.caught.update([(test.name, site.file), (test.name, site.file, site.function)])
                return test.name
            spent += seconds
        return "(unnoticed)" if tests else "(changes no value)"


def keys_of(sites: list[Site]) -> list[str]:
    """Names that stay when lines move."""
    seen, keys = collections.Counter(), []
    for site in sites:
        key = f"{site.file} {site.function}: {site.change} {site.text}"
        seen[key] += 1
        keys.append(f"{key} #{seen[key]}")
    return keys


def report(sites: list[Site], survivors: list[Site]) -> int:
    left = collections.Counter(site.file for site in survivors)
    for file, count in collections.Counter(site.file for site in sites).items():
        print(f"{file:36} {count - left[file]:5} of {count:5}")
    caught = len(sites) - len(survivors)
    print(f"mutants: {caught} of {len(sites)} caught, {100 * caught / len(sites):.1f} %")
    return 100 * caught < WANTED_PERCENT * len(sites)


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="*", help="instead of all, such as proto/lease/voter.c")
    parser.add_argument("--build", type=pathlib.Path, default=HERE / "build")
    parser.add_argument("--by", action="append", default=[], metavar="TEST",
                        help="only this test, such as proto/voter; may be repeated")
    parser.add_argument("--seconds", type=float, default=60, help="of tests for one mutant")
    parser.add_argument("--resume", type=pathlib.Path, default=os.devnull, metavar="FILE",
                        help="note the caught mutants there, and skip those that it has")
    return parser.parse_args()


def main() -> int:
    options, sites, survivors = parse(), [], []
    files = options.files or [str(path.relative_to(HERE)) for pattern in TRUSTED
                              for path in sorted((HERE / "proto").glob(pattern))]
    with tempfile.TemporaryDirectory(prefix="mutants-") as work, \
            options.resume.open("a", buffering=1) as notes:
        known = {line.partition("\t")[0] for line in options.resume.read_text().splitlines()}
        build = Build(HERE, options.build.resolve(), pathlib.Path(work))
        mutants = compile_all(build, [file for file in files if file != ONLY_ASSERTS], sites)
        hunt = Hunt(build, prepare_tests(build, mutants, options.by), options.seconds)
        print(f"mutants: {len(sites)} for {len(hunt.tests)} tests", flush=True)
        for number, (site, key) in enumerate(zip(sites, keys_of(sites))):
            verdict = "" if key in known else hunt.try_one(number, site)
            if verdict.startswith("("):
                survivors.append(site)
                print(f"{site.file}:{site.line}: {site.change} {site.text} {verdict}", flush=True)
            elif verdict:
                notes.write(f"{key}\t{verdict}\n")
    return report(sites, survivors)


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Negates and drops every condition and assignment of the trusted files in proto/, and puts it off
by one. A mutant is caught if a test of proto/ or a scenario fails, crashes or does not end with it.
The reconciler counts by itself, and only its own stories are run for it.
Prints the share of each file. Fails below 95 %, and unless survivors/ lists exactly the mutants
that are not caught. Needs python3-clang-22.
"""

import argparse
import collections
import fnmatch
import itertools
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from typing import NamedTuple

sys.dont_write_bytecode = True
import orphans  # noqa: E402  (next to this file)
from mutants import HERE, Build, fail  # noqa: E402
from schemata import Rewriter, Site  # noqa: E402

TRUSTED = [
    "lease/*.c",
    "voters/*.c",
    "fence/*.c",
    "witness/*.c",
    "resource/*.c",
    "state/*.c",
    "base/*.c",
    "wire/*.c",
    "record/varint.c",
    "record/witness_votes.c",
    "member.c",
    "receive.c",
    "page.c",
]
ONLY_ASSERTS = "proto/lease/invariants.c"
TESTS = ["proto/*", "scenario/*"]
RECONCILER = "proto/resource/"
RECONCILER_TESTS = ["reconciler/*"]
WANTED_PERCENT = 95
SURVIVORS = HERE / "tests/mutants/survivors"
#: The limit counts processor time, so that a busy machine catches no mutant. A Check program runs
#: one of its cases, and ends at the first failure.
RUNTIME = """#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <unistd.h>
char mutant_reached[COUNT], mutant_chosen[COUNT];
static const char *name = "";
static int skipped;
__attribute__((constructor)) static void choose(void) {
    char *list = getenv("MUTANTS");
    const int ms = atoi(getenv("LIMIT_MS"));
    skipped = atoi(getenv("CASE"));
    while (*list)
        mutant_chosen[strtol(list, &list, 10)] = 1;
    setitimer(ITIMER_VIRTUAL, &(struct itimerval){.it_value = {ms / 1000, ms % 1000 * 1000}}, 0);
}
__attribute__((destructor)) static void report(void) {
    if (*getenv("MUTANTS"))
        return;
    FILE *file = fopen("reached", "wb");
    fprintf(file, "%d %s ", skipped < -1, name);
    fwrite(mutant_reached, 1, COUNT, file);
}
__attribute__((weak)) void __real__tcase_add_test(TCase *, const TTest *, int, int, int, int);
void __wrap__tcase_add_test(TCase *to, const TTest *test, int signal, int code, int from, int end) {
    if (skipped-- != 0)
        return;
    name = test->name;
    __real__tcase_add_test(to, test, signal, code, from, end);
}
void __wrap__ck_assert_failed() { _exit(1); }
void __wrap__mark_point() {}
/* That of tests/simulated/world/copy.c takes most of the time of a scenario. */
void __wrap_copy_replace() {}
"""
WRAPS = "-Wl,--wrap=_tcase_add_test,--wrap=_ck_assert_failed,--wrap=_mark_point,--wrap=copy_replace"


class Test(NamedTuple):
    name: str
    command: list[str]
    case: int
    seconds: float = 0
    reached: bytes = b""  # for each mutant: whether it would change a value in this test


def compile_all(build: Build, files: list[str], sites: list[Site], known: set) -> pathlib.Path:
    """One object with all mutants whose keys are not `known`."""
    options = ["-std=gnu23", "-D_GNU_SOURCE", f"-I{HERE}", f"-I{build.directory}"]
    sources = {
        file.replace("/", "_"): Rewriter(HERE, file, options, sites).rewrite() for file in files
    }
    sources["runtime.c"] = RUNTIME.replace("COUNT", str(len(sites)))
    keys = keys_of(sites)
    for name, text in sources.items():
        text = re.sub(
            r"mutant_is\((\d+)\)",
            lambda call: "0" if keys[int(call[1])] in known else call[0],
            text,
        )
        (build.work / name).write_text(text, encoding="latin-1")
    compiler = subprocess.check_output([HERE / "scripts/compiler"], text=True).strip()
    subprocess.run(
        [
            compiler,
            *options,
            "-w",
            "-O1",
            "-fsanitize=bounds-strict" if "gcc" in compiler else "-fsanitize=bounds",
            "-fsanitize-undefined-trap-on-error",
            "-ftrivial-auto-var-init=pattern",
            "-r",
            "-o",
            "all.o",
            *sources,
        ],
        cwd=build.work,
        check=True,
    )
    return build.work / "all.o"


def run(build: Build, test: Test, mutants: list[int]) -> tuple[bool, float]:
    """Whether it passes, and its processor time."""
    child = subprocess.Popen(
        test.command,
        cwd=build.work,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        env={
            "CK_FORK": "no",
            "CASE": str(test.case),
            "MUTANTS": " ".join(map(str, mutants)),
            "FAILOVERD_TEST_SEED": "1",
            "LIMIT_MS": str(int(5000 * test.seconds + 100) if mutants else 0),
        },
    )
    _, child.returncode, usage = os.wait4(child.pid, 0)
    return child.returncode == 0, usage.ru_utime + usage.ru_stime


def cases_of(build: Build, name: str, command: list[str]):
    """Runs each without a mutant."""
    for case in itertools.count():
        passes, seconds = run(build, Test(name, command, case), [])
        if not passes:
            fail(f"{name} also fails when nothing is changed")
        more, title, reached = (build.work / "reached").read_bytes().split(b" ", 2)
        yield Test(f"{name} {title.decode()}".strip(), command, case, seconds, reached)
        if more == b"0":
            return


def prepare_tests(build: Build, mutants: pathlib.Path, patterns: list[str]) -> list[Test]:
    """The quickest first."""
    commands = {}
    for test in build.tests:
        program = os.path.relpath(test["cmd"][0], build.directory)
        name = f"{pathlib.Path(program).parent.name}/{test['name']}"
        if any(fnmatch.fnmatch(name, pattern) for pattern in patterns):
            commands[name] = [
                program,
                *(str(build.directory / word) if "/" in word else word for word in test["cmd"][1:]),
            ]
    programs = {command[0] for command in commands.values()}
    build.make(programs)
    linked = {program: str(build.link(program, mutants, build.work, WRAPS)) for program in programs}
    return sorted(
        (
            test
            for name, (program, *words) in commands.items()
            for test in cases_of(build, name, [linked[program], *words])
        ),
        key=lambda test: test.seconds,
    )


class GroupTesting:
    """A mutant that has survived many tests will probably survive the next one, so such mutants run
    together, and a group that fails is halved (Dorfman, 1943). Only a mutant that fails alone is
    caught. One may hide another, so a survivor that is not listed gets each test alone."""

    QUICK_SECONDS = 0.01

    def __init__(self, build: Build, sites: list[Site], alive: set[int]):
        self.build, self.sites, self.alive = build, sites, alive
        self.survived = collections.Counter()

    def groups_for(self, test: Test) -> list[list[int]]:
        """Neighbours hide each other most often, so they are kept apart."""
        layers, depth, groups = collections.defaultdict(list), collections.Counter(), []
        for number in sorted(number for number in self.alive if test.reached[number]):
            site = self.sites[number]
            place = site.file, site.function if test.seconds < self.QUICK_SECONDS else site.line
            layers[depth[place]].append(number)
            depth[place] += 1
        for layer in layers.values():
            risk = 1.0
            for number in sorted(layer, key=self.survived.__getitem__):
                if risk >= 1:
                    groups.append([])
                    risk = 0
                groups[-1].append(number)
                self.survived[number] += 1
                risk += self.survived[number] ** -1.5
        return groups

    def caught_in(self, test: Test, group: list[int]) -> list[int]:
        if run(self.build, test, group)[0]:
            return []
        if len(group) == 1:
            return group
        return self.caught_in(test, group[::2]) + self.caught_in(test, group[1::2])

    def caught_by(self, test: Test) -> list[int]:
        caught = [
            number for group in self.groups_for(test) for number in self.caught_in(test, group)
        ]
        self.alive.difference_update(caught)
        return caught

    def first_to_catch(self, number: int, tests: list[Test]) -> Test | None:
        for test in tests:
            if test.reached[number] and self.caught_in(test, [number]):
                self.alive.remove(number)
                return test
        return None


def keys_of(sites: list[Site]) -> list[str]:
    """Names that stay when lines move."""
    seen, keys = collections.Counter(), []
    for site in sites:
        key = f"{site.file} {site.function}: {site.change} {site.text}"
        seen[key] += 1
        keys.append(f"{key} #{seen[key]}")
    return keys


def listed_survivors(files: list[str]) -> set[str]:
    """A list consists of paragraphs: the reason as a comment, then the key of each mutant."""
    keys = set()
    for path in SURVIVORS.glob("*.txt"):
        for paragraph in path.read_text().split("\n\n"):
            if not paragraph.startswith("# "):
                fail(f"{path}: no reason is given for {paragraph}")
            keys.update(line for line in paragraph.splitlines() if line.partition(" ")[0] in files)
    return keys


def differences(hunt: GroupTesting, keys: list[str], listed: set[str]) -> list[str]:
    alive = {keys[number]: number for number in sorted(hunt.alive)}
    return [
        f"line {hunt.sites[number].line}, "
        f"{'unnoticed' if hunt.survived[number] else 'changes no value'}: {key}"
        for key, number in alive.items()
        if key not in listed
    ] + [f"listed, but caught or gone: {key}" for key in sorted(listed - alive.keys())]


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
    parser.add_argument(
        "--by",
        action="append",
        default=[],
        metavar="TEST",
        help="these tests, such as proto/voter*; may be repeated",
    )
    parser.add_argument("--seconds", type=float, default=60, help="skip slower tests")
    parser.add_argument(
        "--resume",
        type=pathlib.Path,
        default=os.devnull,
        metavar="FILE",
        help="note the caught mutants there, and skip those that it has",
    )
    return parser.parse_args()


def try_files(options: argparse.Namespace, files: list[str], patterns: list[str]) -> int:
    listed, sites = listed_survivors(files), []
    with (
        tempfile.TemporaryDirectory(prefix="mutants-") as work,
        options.resume.open("a", buffering=1) as notes,
    ):
        known = {line.partition("\t")[0] for line in options.resume.read_text().splitlines()}
        build = Build(HERE, options.build.resolve(), pathlib.Path(work))
        mutants = compile_all(build, [file for file in files if file != ONLY_ASSERTS], sites, known)
        keys = keys_of(sites)
        hunt = GroupTesting(build, sites, {n for n, key in enumerate(keys) if key not in known})
        tests = prepare_tests(build, mutants, options.by or patterns)
        print(
            f"mutants: {len(sites)} for {len(tests)} tests, which take "
            f"{sum(test.seconds for test in tests):.0f} s",
            flush=True,
        )
        tests = [test for test in tests if test.seconds <= options.seconds]
        for test in tests:
            notes.writelines(f"{keys[number]}\t{test.name}\n" for number in hunt.caught_by(test))
        for number in sorted(hunt.alive):
            if keys[number] not in listed and (test := hunt.first_to_catch(number, tests)):
                notes.write(f"{keys[number]}\t{test.name}\n")
    wrong = differences(hunt, keys, listed)
    print(*wrong, sep="\n")
    return report(sites, [sites[number] for number in hunt.alive]) or bool(wrong)


def main() -> int:
    options = parse()
    files = options.files or [
        str(path.relative_to(HERE))
        for pattern in TRUSTED
        for path in sorted((HERE / "proto").glob(pattern))
    ]
    parts = [
        ([file for file in files if file.startswith(RECONCILER)], RECONCILER_TESTS),
        ([file for file in files if not file.startswith(RECONCILER)], TESTS),
    ]
    return max(try_files(options, part, patterns) for part, patterns in parts if part)


if __name__ == "__main__":
    orphans.kill_at_exit()
    sys.exit(main())

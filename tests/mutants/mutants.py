#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Shows that the tests have teeth: breaks one rule of proto/ or daemon/ at a time and demands that
one of the tests named for it notices. Changes nothing in the tree: the broken file is compiled
beside it and linked into those tests in place of the one in the libraries of the build directory.
Of that, only those tests are built. A text that is not found exactly once is an error: the rule has
moved, move the mutant too. The rules themselves, and what notices them, stand in table.py.
A rule of drivers/ is broken in a copy of that directory, and only tests marked `ci` may notice.
"""

import argparse
import concurrent.futures
import difflib
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from typing import NamedTuple

sys.dont_write_bytecode = True
import orphans  # noqa: E402  (next to this file)
from mutant import Mutant  # noqa: E402
from rows import STORIES, find_test, mutated, source_of, violations  # noqa: E402
from table import MUTANTS  # noqa: E402

HERE = pathlib.Path(__file__).resolve().parents[2]
#: Of one test of a mutant that makes it wait for ever.
LIMIT_S = 600


class Result(NamedTuple):
    mutant: Mutant
    killer: str  # the last that was asked
    found: str  # what it noticed; "": nothing
    takeovers: int
    seeds: int
    seconds: float


def fail(text: str) -> None:
    raise SystemExit(f"mutants: {text}")


def run(
    command: list[str], directory: pathlib.Path | None = None, **environment: str
) -> subprocess.CompletedProcess[str]:
    try:
        return subprocess.run(
            command,
            capture_output=True,
            text=True,
            timeout=LIMIT_S,
            check=False,
            cwd=directory,
            env={**os.environ, **environment},
        )
    except subprocess.TimeoutExpired:
        return subprocess.CompletedProcess(command, 124, "", "does not end")


class Build:
    """The build directory, and how it makes its programs."""

    def __init__(self, root: pathlib.Path, directory: pathlib.Path, work: pathlib.Path):
        self.root, self.directory, self.work = root, directory, work
        self.lock = threading.Lock()
        self.links: dict[str, list[str]] = {}
        commands = json.loads((directory / "compile_commands.json").read_text())
        self.compiles = {
            (directory / row["file"]).resolve(): shlex.split(row["command"]) for row in commands
        }
        self.tests = json.loads((directory / "meson-info" / "intro-tests.json").read_text())

    def test_of(self, killer: str) -> dict:
        """Meson's test for "LAYER/NAME"; empty if this build has none."""
        layer, _, name = killer.partition("/")
        return next(
            (
                test
                for test in self.tests
                if test["name"] == name
                and pathlib.Path(test["cmd"][0]).resolve().parent
                == self.directory / "tests" / layer
            ),
            {},
        )

    def command_of(self, killer: str) -> list[str]:
        """What the build directory makes for this test, and then its arguments."""
        kind, _, name = killer.partition("/")
        if killer.partition(":")[0] == "sim":
            return ["tests/simulated/sim/sim"]
        if killer == "oracle":  # With this argument it does not count as a pure test.
            return ["tests/simulated/scenario/scenario", "--rewrite"]
        if ".py" in killer:
            return ["daemon/failoverd"]
        if kind in STORIES:
            return [f"tests/simulated/{kind}/{kind}"]
        if kind == "daemon" and (test := self.test_of(killer)):
            return [f"tests/daemon/{pathlib.Path(test['cmd'][0]).name}", *test["cmd"][1:]]
        return [
            f"tests/simulated/sim/test_{name}"
            if kind == "sim"
            else f"tests/{kind}/test_{kind}_{name}"
        ]

    def make(self, programs: set[str]) -> None:
        made = subprocess.run(
            ["ninja", "-C", str(self.directory), *sorted(programs)],
            stdout=subprocess.DEVNULL,
            check=False,
        )
        if made.returncode != 0:
            fail(f"{self.directory} does not build")

    def copy_drivers(self, mutant: Mutant, place: pathlib.Path) -> pathlib.Path:
        """The users as which the drivers run can read the copy."""
        copy = shutil.copytree(
            self.root / "drivers", place / "drivers", ignore=shutil.ignore_patterns("__pycache__")
        )
        text = mutated(self.root, mutant)
        compile(text, mutant.file, "exec")  # any test would notice a syntax error
        (place / mutant.file).write_text(text)
        for directory in (self.work, place):
            directory.chmod(0o755)
        return copy

    def compile(self, mutant: Mutant, place: pathlib.Path) -> pathlib.Path:
        source = source_of(self.root, mutant.file)
        copy, target = place / source.name, place / (source.stem + ".o")
        copy.write_text(mutated(self.root, mutant))
        words = [word for word in self.compiles[source] if word != "-Werror"]
        words[words.index("-o") + 1], words[words.index("-c") + 1] = str(target), str(copy)
        words[words.index("-MF") + 1] = str(place / "dependencies")
        # One file is slow then, and all mutants are made in half the time.
        made = run([*words, "-w", "-O0", "-g0", f"-I{source.parent}"], self.directory)
        if made.returncode != 0:
            fail(f"{mutant.name} does not compile:\n{made.stderr}")
        return target

    def link_of(self, program: str) -> list[str]:
        with self.lock:
            if program not in self.links:
                told = run(["ninja", "-t", "commands", program], self.directory)
                if told.returncode != 0:
                    fail(f"{program} is not built here: {told.stderr}")
                self.links[program] = shlex.split(told.stdout.splitlines()[-1])
            return list(self.links[program])

    def link(
        self, program: str, changed: pathlib.Path, place: pathlib.Path, *options: str
    ) -> pathlib.Path:
        """Before the libraries, so that what the object defines is not looked for in them."""
        words = [word for word in self.link_of(program) if word != "-Wl,--whole-archive"]
        target = place / pathlib.Path(program).name
        at = words.index("-o") + 1
        words[at : at + 1] = [str(target), "-Wl,--strip-debug", *options, str(changed)]
        made = run(words, self.directory)
        if made.returncode != 0:
            fail(f"{target} does not link:\n{made.stderr}")
        return target


# --- the tests that may notice; each returns what noticed, or ""


class Bench:
    def __init__(self, build: Build, takeovers: int):
        self.build, self.takeovers = build, takeovers
        self.heavy = threading.Lock()  # tests with real clocks, one at a time

    def program(self, killer: str, changed: pathlib.Path | None, place: pathlib.Path) -> str:
        name = self.build.command_of(killer)[0]
        if changed is None:
            return str(self.build.directory / name)
        if name == "daemon/failoverd":  # it executes this program for most commands
            self.build.link("daemon/failoverd-tools", changed, place)
        return str(self.build.link(name, changed, place))

    def simulate(
        self, profile: str, changed: pathlib.Path | None, place: pathlib.Path, seeds: int
    ) -> tuple[str, int, int]:
        sim = self.program("sim", changed, place)
        ran = run(
            [
                sim,
                *(["--seeds", str(seeds)] if seeds else ["--takeovers", str(self.takeovers)]),
                *(["--profile"] if profile[:1].isalpha() else []),
                *profile.split(),
            ]
        )
        counts = re.search(r"sim: (\d+) seeds, (\d+) takeovers", ran.stdout)
        seeds, done = (int(counts[1]), int(counts[2])) if counts else (0, 0)
        if ran.returncode == 0:
            return "", done, seeds
        what = re.search(r"sim: seed \d+ \((\S+)\): (.*)", ran.stdout)
        last = ran.stderr.strip().splitlines()[-1:] or [f"exit {ran.returncode}"]
        return f"sim {what[1]}: {what[2]}" if what else f"sim: {last[0]}", done, seeds

    def play(self, killer: str, changed: pathlib.Path | None, place: pathlib.Path) -> str:
        scenario, name = self.program(killer, changed, place), killer.partition("/")[2]
        ran = run([scenario, str(find_test(self.build.root, killer))])
        if ran.returncode == 0:
            return ""
        broken = re.search(r"a promise is broken: (.*)", ran.stdout)
        return f"scenario {name}: {broken[1] if broken else 'tells something else'}"

    def compare(self, changed: pathlib.Path | None, place: pathlib.Path) -> str:
        """The first cases of the comparison with Pacemaker."""
        options = ["--build", str(self.build.directory), "--cases", "100", "--no-shrink"]
        options += ["--scenario", self.program("oracle", changed, place)]
        ran = run(
            [sys.executable, str(self.build.root / "tests/simulated/oracle/oracle.py"), *options]
        )
        last = (ran.stdout + ran.stderr).strip().rpartition("\n")[2]
        return "" if ran.returncode == 0 else f"oracle: {last}"

    def check(self, killer: str, changed: pathlib.Path | None, place: pathlib.Path) -> str:
        """A program made with Check: tests/LAYER/test_NAME.c."""
        program, (layer, _, name) = self.program(killer, changed, place), killer.partition("/")
        fake = str(self.build.root / "tests" / "daemon" / "fence" / "fence_fake.py")
        # Some mutants make a test loop for ever; those of pure code need under a second.
        limit = "60" if layer == "daemon" else "15"
        ran = run(
            [program, *self.build.command_of(killer)[1:]], CK_DEFAULT_TIMEOUT=limit, FENCE_FAKE=fake
        )
        if ran.returncode == 0:
            return ""
        failed = re.search(r"^\S+:\d+:[FE]:[^:]*:(\w+):", ran.stdout, re.MULTILINE)
        return f"{layer}/test_{name}.c: {failed[1] if failed else 'ended early'}"

    def pytest(self, where: str, changed: pathlib.Path | None, place: pathlib.Path) -> str:
        """tests/WHERE, with the program itself or with the drivers."""
        if where.startswith("drivers/"):
            options = ["-m", "ci"]
            tested = {"FAILOVERD_DRIVERS": str(changed or self.build.root / "drivers")}
        else:
            options, tested = [], {"FAILOVERD": self.program(where, changed, place)}
        test = str(find_test(self.build.root, where)) + "".join(where.partition("::")[1:])
        with self.heavy:
            ran = run(
                [
                    "/usr/bin/python3",
                    "-m",
                    "pytest",
                    "-q",
                    "-p",
                    "no:cacheprovider",
                    "-x",
                    *options,
                    test,
                ],
                **tested,
                FAILOVERD_BUILD=str(self.build.directory),
                PYTHONDONTWRITEBYTECODE="1",
            )
        if ran.returncode == 0:
            return ""
        failed = re.search(r"^FAILED \S*::(\w+)", ran.stdout, re.MULTILINE)
        return f"{where.split('::')[0]}: {failed[1] if failed else 'exit ' + str(ran.returncode)}"

    def ask(
        self, killer: str, changed: pathlib.Path | None, place: pathlib.Path, seeds: int = 0
    ) -> tuple[str, int, int]:
        """What it noticed, the takeovers and the seeds that it took; `seeds`: so many."""
        if killer.partition(":")[0] == "sim":
            return self.simulate(killer.partition(":")[2], changed, place, seeds)
        if killer == "oracle":
            return self.compare(changed, place), 0, 0
        if ".py" in killer:
            return self.pytest(killer, changed, place), 0, 0
        if killer.startswith(STORIES):
            return self.play(killer, changed, place), 0, 0
        return self.check(killer, changed, place), 0, 0

    def try_one(self, mutant: Mutant) -> Result:
        began = time.monotonic()
        with tempfile.TemporaryDirectory(prefix=mutant.name + "-", dir=self.build.work) as made:
            place = pathlib.Path(made)
            is_driver = mutant.file.startswith("drivers/")
            changed = (self.build.copy_drivers if is_driver else self.build.compile)(mutant, place)
            for killer in mutant.killers:
                found, takeovers, seeds = self.ask(killer, changed, place)
                if found:
                    break
        return Result(mutant, killer, found, takeovers, seeds, time.monotonic() - began)

    def try_unchanged(self, killer: str, results: list[Result]) -> tuple[str, int]:
        """The same test must pass without the mutants that it noticed, over the same seeds."""
        seeds = max(result.seeds for result in results if result.killer == killer)
        found, takeovers, _ = self.ask(killer, None, self.build.work, seeds)
        return found, takeovers


def choose(names: list[str]) -> list[Mutant]:
    known = [mutant.name for mutant in MUTANTS]
    unknown = [name for name in names if name not in known]
    if unknown:
        similar = " ".join(difflib.get_close_matches(unknown[0], known, cutoff=0))
        fail(f"no such mutant: {' '.join(unknown)}; the closest names are: {similar}")
    return [mutant for mutant in MUTANTS if not names or mutant.name in names]


def noticed_by_pure(build: Build, mutants: list[Mutant]) -> list[Mutant]:
    """Those whose first test is a scenario, or a program of meson's suite `pure`."""
    pure = [
        (pathlib.Path(test["cmd"][0]).resolve(), test["cmd"][1:])
        for test in build.tests
        if {"failoverd:pure", "failoverd:scenario"} & set(test["suite"])
    ]

    def is_pure(program: str, *words: str) -> bool:
        return any(
            path == build.directory / program and (not words or list(words) == arguments)
            for path, arguments in pure
        )

    return [mutant for mutant in mutants if is_pure(*build.command_of(mutant.killers[0]))]


def report(results: list[Result], unchanged: dict[str, tuple[str, int]]) -> int:
    """A test that fails anyway has not noticed a mutant."""
    broken = {killer: found for killer, (found, _) in unchanged.items() if found}
    lost = [result for result in results if not result.found or result.killer in broken]
    for killer, found in broken.items():
        print(f"mutants: {killer} also fails when nothing is changed: {found}")
    for result in lost:
        print(f"mutants: not found: {result.mutant.name}: {result.mutant.rule}")
    print(
        f"mutants: {len(results) - len(lost)} of {len(results)} found, "
        f"{sum(takeovers for _, takeovers in unchanged.values())} takeovers without a violation "
        "when nothing is changed"
    )
    return 1 if lost else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=pathlib.Path, default=HERE / "build")
    parser.add_argument("--takeovers", type=int, default=20000)
    parser.add_argument("--only", action="append", default=[], metavar="NAME")
    parser.add_argument("--by", metavar="TEST", help="in place of the tests that the table names")
    parser.add_argument(
        "--pure", action="store_true", help="only the mutants that pure tests and scenarios notice"
    )
    parser.add_argument(
        "--check",
        action="store_true",
        help="only whether every text is found exactly once, and every test",
    )
    parser.add_argument("--jobs", type=int, default=min(4, os.cpu_count() or 1))
    options = parser.parse_args()
    chosen = [
        mutant._replace(killers=(options.by,)) if options.by else mutant
        for mutant in choose(options.only)
    ]
    stale = [f"mutants: {text}" for text in violations(HERE, MUTANTS)]
    if stale or options.check:
        print("\n".join(stale) or f"mutants: {len(MUTANTS)} texts found")
        return 1 if stale else 0
    with (
        tempfile.TemporaryDirectory(prefix="mutants-") as work,
        concurrent.futures.ThreadPoolExecutor(options.jobs) as pool,
    ):
        build = Build(HERE, options.build.resolve(), pathlib.Path(work))
        bench = Bench(build, options.takeovers)
        if options.pure:
            chosen = noticed_by_pure(build, chosen)
        build.make({build.command_of(killer)[0] for mutant in chosen for killer in mutant.killers})
        print(f"{'mutant':34} {'takeovers':>9} {'seeds':>6} {'seconds':>8}  found by")
        results = []
        for result in pool.map(bench.try_one, chosen):
            results.append(result)
            print(
                f"{result.mutant.name:34} {result.takeovers:9} {result.seeds:6} "
                f"{result.seconds:8.1f}  {result.found or 'NOT FOUND'}",
                flush=True,
            )
        killers = sorted({result.killer for result in results if result.found})
        unchanged = pool.map(lambda killer: bench.try_unchanged(killer, results), killers)
        return report(results, dict(zip(killers, unchanged)))


if __name__ == "__main__":
    orphans.kill_at_exit()
    sys.exit(main())

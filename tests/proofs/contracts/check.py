#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Proves the contracts in this directory with Frama-C's WP, looks for contradictions in their
preconditions, and checks that planted faults leave a goal open. See README.md.
"""

import argparse
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
OUT = ROOT / "build/contracts"

sys.dont_write_bytecode = True
sys.path.append(str(ROOT / "tests/mutants"))
from proofs import FAULTS, LARGE, LOOPS, MORE_FAULTS, OWN_MUTANTS, OWN_OPTIONS  # noqa: E402
from table import MUTANTS  # noqa: E402

#: The prover gives up after so many steps, whatever the speed of the machine.
STEPS = 150000
OPTIONS = """
    -no-autoload-plugins -load-module frama-c-wp,frama-c-rtegen -c11 -machdep x86_64
    -cpp-extra-args=-Itests/proofs/contracts,-includetests/proofs/contracts/c23.h
    -kernel-warn-key annot:missing-spec=inactive
    -wp -wp-rte -warn-unsigned-overflow -no-warn-invalid-bool
    -wp-model Typed+ref -wp-no-warn-memory-model -wp-no-pruning
    -wp-prover cvc4 -wp-par 1 -wp-cache none -wp-timeout 3600 -wp-smoke-timeout 3600
""".split()
SMOKE = """
    -wp-smoke-tests -wp-no-smoke-dead-call -wp-no-smoke-dead-code -wp-no-smoke-dead-loop
""".split()
#: The syntax of C23 that c23.h cannot hide, and the C11 that replaces it. A constant of an integer
#: type may be the size of an array, so it becomes an enumerator.
AS_C11 = {
    r"\[\[(nodiscard|maybe_unused|fallthrough|noreturn)\]\]": "",
    r"(= |\)){}": r"\1{0}",
    r"(?:static )?constexpr (?:int|unsigned|size_t|uint(?:8|16)_t) (\w+ = [^;]*);": r"enum { \1 };",
}
#: CVC4 can loop without counting steps. The limit on processor time turns that into a failure.
WHY3_CONF = """\
[main]
magic = 14
datadir = "{datadir}"
libdir = "{libdir}"

[prover]
name = "CVC4"
version = "1.8"
shortcut = "cvc4"
driver = "{driver}"
command = "false"
command_steps = "prlimit --cpu=120 cvc4 --stats --rlimit=%S --lang=smt2 %f"
"""


class Bad(Exception):
    """A check did not end as it should."""


def configure() -> None:
    """Gives Why3 a configuration of its own. A driver imports from the directory that it is in."""
    places = {
        name: subprocess.check_output(["why3", f"--print-{name}"], text=True).strip()
        for name in ("datadir", "libdir")
    }
    shutil.copytree(f"{places['datadir']}/drivers", OUT / "drivers", dirs_exist_ok=True)
    driver = shutil.copy(HERE / "cvc4.drv", OUT / "drivers/contracts.drv")
    (OUT / "why3.conf").write_text(WHY3_CONF.format(driver=driver, **places))


def functions_of(proof: str) -> list[str]:
    """Those with a contract in PROOF.c or PROOF*.h."""
    return [
        name
        for file in sorted(HERE.glob(f"{proof}*.[ch]"))
        for name in re.findall(r"\*/\s*\n\w[\w *]*?(\w+)\(", file.read_text())
    ]


def body_of(function: str, text: str) -> re.Match | None:
    return re.search(rf"^\w[\w *]*\b{function}\([^;{{]*\n{{(.*?)^}}", text, re.M | re.S)


def check_callees(proof: str) -> None:
    """Frama-C would make up a contract for a callee that has none, and accept any contract for a
    function that is not defined."""
    text = (HERE / f"{proof}.c").read_text()
    known = {"assert", "UINT64_C", *functions_of("common"), *functions_of(proof)}
    for header in re.findall(r'#include "tests/proofs/contracts/(\w+)\.h"', text):
        known.update(functions_of(header))
    for file in [
        "proto/base/clock.h",
        "proto/base/setup.h",
        *re.findall(r'#include "(.*\.c)"', text),
    ]:
        text += (ROOT / file).read_text()
    for function in functions_of(proof):
        body = body_of(function, text)
        if not body:
            raise Bad(f"{function} has a contract but no definition")
        if unknown := set(re.findall(r"(\w+)\(", body[1])) - known:
            raise Bad(f"{function} calls {', '.join(sorted(unknown))} without a contract")


def copy_sources(to: pathlib.Path, mutant) -> None:
    for directory in ("proto", "tests/proofs/contracts"):
        shutil.copytree(ROOT / directory, to / directory)
    if mutant:
        (to / mutant.file).write_text(
            (to / mutant.file).read_text().replace(mutant.old, mutant.new)
        )
    for path in (to / "proto").rglob("*.[ch]"):
        text = path.read_text()
        for pattern, replacement in AS_C11.items():
            text = re.sub(pattern, replacement, text)
        path.write_text(text)
    for (file, function), annotation in LOOPS.items():
        text = (to / file).read_text()
        body = body_of(function, text)
        if not body or "for (" not in body[1]:
            raise Bad(f"{file} has no loop in {function}")
        at = text.index("for (", body.start())
        (to / file).write_text(f"{text[:at]}/*@ {' '.join(annotation.split())} */ {text[at:]}")


def parse(proof: str) -> str:
    check_callees(proof)
    wp(f"{proof}-parsed", proof, functions_of(proof), ["-wp-prover=none", "-wp-prop=none"])
    return "Frama-C reads it"


def wp(log: str, proof: str, functions: list[str], options: list[str], mutant=None) -> str:
    """Runs WP on a copy of the sources, and returns what it printed."""
    options = [*OWN_OPTIONS.get(proof, []), *options]
    with tempfile.TemporaryDirectory(dir=OUT) as place:
        copy_sources(pathlib.Path(place), mutant)
        # Frama-C finds files from $PWD. Fewer garbage collections save a tenth of its time.
        done = subprocess.run(
            [
                "frama-c",
                *OPTIONS,
                *options,
                f"-wp-steps={STEPS}",
                "-wp-fct",
                ",".join(functions),
                f"tests/proofs/contracts/{proof}.c",
            ],
            env={
                **os.environ,
                "WHY3CONFIG": str(OUT / "why3.conf"),
                "PWD": place,
                "OCAMLRUNPARAM": "o=400",
            },
            cwd=place,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
    (OUT / f"{log}.log").write_text(done.stdout)
    if done.returncode != 0:
        raise Bad(f"frama-c failed:\n{done.stdout}")
    return done.stdout


def count_goals(said: str) -> int:
    """How many there were, if all have passed."""
    found = re.search(r"Proved goals: +([1-9]\d*) / \1$", said, re.M)
    if not found:
        lines = re.findall(r"Goal \w+ : (?!Valid).*|\[Failed\].*", said)
        raise Bad("\n    ".join(["not all goals have passed", *(lines or [said])]))
    return int(found[1])


def prove(proof: str, short: bool) -> str:
    check_callees(proof)
    functions = functions_of(proof)
    if proof in LARGE:
        options = ["-wp-prop=-mem_access"]
    else:
        options = [] if short else SMOKE
    goals = count_goals(wp(proof, proof, functions, options))
    return f"{goals} goals of {len(functions)} functions have passed"


def plant(name: str, proof: str, function: str, clause: str) -> str:
    mutant = next((mutant for mutant in OWN_MUTANTS + MUTANTS if mutant.name == name), None)
    if not mutant or mutant.old not in (ROOT / mutant.file).read_text():
        raise Bad("there is no such mutant, or it does not fit the source")
    said = wp(name, proof, [function], [f"-wp-prop={clause}"], mutant)
    goal = f"{function}_ensures_{clause}"
    if not re.search(rf"_{goal} : (Unknown|Step limit)", said):
        raise Bad(f"{goal} is not left open:\n{said}")
    return f"{goal} is left open"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--short", action="store_true", help="as in `scripts/test release`")
    parser.add_argument("--parse", action="store_true", help="only read the sources of the proofs")
    parser.add_argument("only", nargs="*", metavar="NAME", help="these checks alone")
    options = parser.parse_args()
    proofs = sorted(file.stem for file in HERE.glob("*.c"))
    checks = {proof: (prove, proof, options.short) for proof in proofs}
    for fault in FAULTS if options.short else FAULTS + MORE_FAULTS:
        checks[fault[0]] = (plant, *fault)
    if options.parse:
        checks = {proof: (parse, proof) for proof in proofs}
    if unknown := set(options.only) - set(checks):
        parser.error(f"no check is called {' or '.join(sorted(unknown))}")
    configure()
    names, good = options.only or list(checks), 0
    for name in names:
        check, *arguments = checks[name]
        began = sum(os.times()[:4])
        try:
            result = check(*arguments)
            print(f"{name}: {result} ({sum(os.times()[:4]) - began:.1f} s)", flush=True)
            good += 1
        except Bad as bad:
            print(f"BAD: {name}: {bad}", flush=True)
    print(f"contracts: {good} of {len(names)} as they should be")
    return 0 if good == len(names) else 1


if __name__ == "__main__":
    sys.exit(main())

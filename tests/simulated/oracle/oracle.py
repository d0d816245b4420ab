#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares where roles run in our simulated world with where Pacemaker's scheduler puts them.

Each case is a random configuration, in which nodes are lost and resources fail. After every event
both must run the same roles on the same nodes. Pacemaker begins each event from what failoverd ran
before it, so that one difference does not cause all later ones. A difference has to be explained by
the rules of differences.py; any other is shrunk and printed as a scenario, and the exit code is 1.
"""

import argparse
import collections
import pathlib
import sys
from collections.abc import Iterator

sys.dont_write_bytecode = True
import cases  # noqa: E402  (next to this file)
import differences  # noqa: E402
import simulator  # noqa: E402
from pacemaker import Scheduler  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parents[3]


class Judge:
    def __init__(self, build: pathlib.Path, program: pathlib.Path) -> None:
        self.scheduler = Scheduler(build)
        self.program = program

    def steps(self, case: cases.Case) -> Iterator[differences.Step]:
        history = [{}, *simulator.play(self.program, case)]
        return (differences.step_of(case.until(i), history) for i in range(len(case.events)))

    def ends_unexplained(self, case: cases.Case) -> bool:
        *_, last = self.steps(case)
        return differences.explain(self.scheduler, last) is None

    def shrink(self, case: cases.Case) -> cases.Case:
        smaller = next(filter(self.ends_unexplained, cases.smaller(case)), None)
        return case if smaller is None else self.shrink(smaller)

    def describe(self, case: cases.Case) -> str:
        *_, last = self.steps(case)
        answers = {
            "failoverd": last.ours,
            "Pacemaker": differences.answer(self.scheduler, last, []),
            "Pacemaker with all rules": differences.answer(self.scheduler, last, differences.RULES),
        }
        lines = [line for line in simulator.scenario_of(case).splitlines() if line]
        names = simulator.names_of(case)
        for who, placement in answers.items():
            where = (f"{names[role]} on {names[node]}" for role, node in sorted(placement.items()))
            lines.append(f"# {who}: {', '.join(where)}")
        return "\n".join(f"    {line}" for line in lines)


def compare(judge: Judge, seed: int, counts: collections.Counter[str], shrinks: bool) -> None:
    """Counts the verdict on each event of one case, and prints those that nothing explains."""
    for number, step in enumerate(judge.steps(cases.draw(seed))):
        rules = differences.explain(judge.scheduler, step)
        theirs = differences.answer(judge.scheduler, step, [])
        counts["events"] += 1
        counts["same roles"] += theirs.keys() == step.ours.keys()
        counts["same roles and nodes"] += theirs == step.ours
        counts["fewer roles in failoverd"] += len(step.ours) < len(theirs)
        counts["more roles in failoverd"] += len(step.ours) > len(theirs)
        counts.update(f"rule: {rule}" for rule in rules or [])
        if rules is None:
            counts["unexplained"] += 1
            print(f"event {number} differs; to repeat: {sys.argv[0]} --seed {seed} --cases 1")
            print(judge.describe(judge.shrink(step.case) if shrinks else step.case), flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=0, help="of the first case; then 1 more each")
    parser.add_argument("--cases", type=int, default=500)
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build")
    parser.add_argument("--scenario", type=pathlib.Path, help="another build of that program")
    parser.add_argument("--no-shrink", action="store_true")
    options = parser.parse_args()
    page = (ROOT / "man/failoverd-comparison.7.md").read_text()
    for rule in differences.RULES:
        if f"- **{rule.capitalize()}.**" not in page:
            raise SystemExit(f"failoverd-comparison(7) does not list the difference '{rule}'")
    build = options.build.resolve()
    judge = Judge(build, options.scenario or build / "tests/simulated/scenario/scenario")
    print(f"{options.cases} cases from seed {options.seed}, {judge.scheduler.version}", flush=True)
    counts = collections.Counter({f"rule: {rule}": 0 for rule in differences.RULES})
    for seed in range(options.seed, options.seed + options.cases):
        try:
            compare(judge, seed, counts, not options.no_shrink)
        except simulator.Violation as violation:
            counts["unexplained"] += 1
            print(f"seed {seed}: {violation}")
    print("\n".join(f"{count:6} {name}" for name, count in sorted(counts.items())))
    print(f"{counts['unexplained']} differences that no rule explains")
    return 1 if counts["unexplained"] else 0


if __name__ == "__main__":
    sys.exit(main())

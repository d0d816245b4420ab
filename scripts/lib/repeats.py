# SPDX-License-Identifier: Apache-2.0
"""The one rule for repeating a failed test: `repeats.py meson|junit RESULT STALLS`.

A test is repeated only if it is marked as depending on real time and the machine stalled while it
ran. A crash, a sanitizer's report and a broken promise are never repeated. The mark is the suite
`realtime` in meson and the marker `realtime` in pytest; pytest that runs under meson needs both.
STALLS is the output of tests/lab/tools/stalls.c.

Prints a line for each test to repeat: its name for its runner, a tab, and the reason.
"""

import json
import re
import sys
import xml.etree.ElementTree as ElementTree
from pathlib import Path
from typing import NamedTuple

import count

#: Tests that run beside each other cause shorter delays all the time.
STALL_MS = 50
#: More failures than this in one part are not the fault of the machine.
FAILURES_MAX = 20
#: The first alternative is NEVER_REPEATED of tests/lab/stalls.py. The last is an error of
#: Check: the test ended by a signal, exited or hung.
FINAL = re.compile(r"what must never happen|Sanitizer|runtime error: |Assertion `.*' failed"
                   r"|Assertion failed|Unhandled (?:exception|page fault)|:\d+:E:")
#: Written by tests/lab/stalls.py into each failure of a marked test.
PERIOD = re.compile(r"^ran in real time from ([\d.]+) to ([\d.]+)$", re.MULTILINE)


class Result(NamedTuple):
    """Of a test, or a program of tests, that failed."""
    name: str
    failures: int
    periods: list   # (from, to) in seconds of the wall clock, of each failure that is marked
    text: str


def periods_in(text):
    return [(float(began), float(ended)) for began, ended in PERIOD.findall(text)]


def result_of_program(test):
    """A failed test makes its program exit with 1. Any other end is a crash or a hang."""
    suites, _, name = test["name"].split(":", 1)[-1].rpartition(" / ")
    text = count.output_of(test)
    if "realtime" not in suites.split("+") or (test["result"], test["returncode"]) != ("FAIL", 1):
        return Result(name, 1, [], text)
    if count.PYTEST_SUMMARY.search(text):
        return Result(name, count.count_program(test["result"], text)[1], periods_in(text), text)
    return Result(name, 1, [(test["starttime"], test["starttime"] + test["duration"])], text)


def results_of_meson(file):
    return [result_of_program(test) for test in count.read_meson(file)
            if count.count_program(test["result"], count.output_of(test))[1]]


def results_of_junit(file):
    """Names are those within the directory of the tests."""
    results = []
    for case in ElementTree.parse(file).iter("testcase"):
        failures = [*case.iter("failure"), *case.iter("error")]
        text = "\n".join(failure.text or "" for failure in failures)
        if failures:
            results.append(Result(f"{case.get('classname').split('.')[-1]}.py::{case.get('name')}",
                                  len(failures), periods_in(text), text))
    return results


def read_stalls(file):
    """(from, to, milliseconds) of each. The last line may still be incomplete."""
    events = map(json.loads, Path(file).read_text().split("\n")[:-1])
    return [(event["t"] - event["ms"] / 1000, event["t"], event["ms"]) for event in events]


def excusing_stall(result, stalls):
    """The milliseconds of the stall that excuses every failure of the result; 0: it is final."""
    if len(result.periods) < result.failures or FINAL.search(result.text):
        return 0
    shortest = min(max((ms for start, end, ms in stalls if start < ended and end > began),
                       default=0) for began, ended in result.periods)
    return shortest if shortest >= STALL_MS else 0


def to_repeat(results, stalls):
    """The stall for each name. A runner repeats all tests of a name, so all must be excused."""
    if len(results) > FAILURES_MAX:
        return {}
    excuses = {}
    for result in results:
        ms = excusing_stall(result, stalls)
        excuses[result.name] = min(ms, excuses.get(result.name, ms))
    return {name: ms for name, ms in excuses.items() if ms}


def main(kind, result, stalls):
    results = {"meson": results_of_meson, "junit": results_of_junit}[kind](result)
    for name, ms in to_repeat(results, read_stalls(stalls)).items():
        print(f"{name}\tthe machine stalled for {ms} ms")


if __name__ == "__main__":
    main(*sys.argv[1:])

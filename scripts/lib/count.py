# SPDX-License-Identifier: Apache-2.0
"""Counts the tests of one part: `count.py KIND WHERE [KIND WHERE]...`.

KIND says who wrote WHERE: meson (a log of meson's, testlog.json), junit (a file of pytest's),
part (why a whole part could not run) or reports (a directory for those of the sanitizers).
Prints "PASSED FAILED SKIPPED" and, for each test that failed or was skipped, a line with its name
and further ones with what it said. A program made with Check or pytest counts each of its tests;
any other program is one test. A test that was skipped although it could run here has failed
(skips.py).
"""

import json
import re
import sys
import xml.etree.ElementTree as ElementTree
from pathlib import Path

import skips

#: Of a program that failed without a word of Check.
LAST_WORDS = 20
CHECK_FAILURE = re.compile(r":\d+:[FE]:")
CHECK_SUMMARY = re.compile(r"^\d+%: Checks: (\d+), Failures: (\d+), Errors: (\d+)", re.MULTILINE)
PYTEST_SUMMARY = re.compile(r"^(?:\d+ \w+, )*\d+ \w+ in [\d.]+s", re.MULTILINE)
#: What a program says of a test, or of all its tests, that it skipped; and pytest with -rs.
SKIPPED = re.compile(r"^(?:\w+: )?skipped: (.*)|^SKIPPED \[(\d+)\] \S+ (.*)", re.MULTILINE)
WHY_NOT = "no reason is given"


def count_program(result, output):
    """(passed, failed) of one test program of meson's, and why its others were skipped."""
    found = CHECK_SUMMARY.findall(output)
    checks = sum(int(f[0]) for f in found)
    bad = sum(int(f[1]) + int(f[2]) for f in found)
    why = [
        reason or more
        for reason, times, more in SKIPPED.findall(output)
        for _ in range(int(times or 1))
    ]
    summary = PYTEST_SUMMARY.search(output)
    if summary is not None:
        said = {word: int(number) for number, word in re.findall(r"(\d+) (\w+)", summary[0])}
        checks = said.get("passed", 0) + said.get("failed", 0) + len(why)
        bad = said.get("failed", 0) + said.get("error", 0) + said.get("errors", 0)
    if result == "SKIP":
        return 0, 0, why or [WHY_NOT]
    if result not in ("OK", "EXPECTEDFAIL"):
        bad = max(bad, 1)  # it crashed or ran out of time
    return max((checks or 1) - bad - len(why), 0), bad, why


def settle(name, why, names):
    """(failed, skipped) of the tests of that name that were skipped for these reasons."""
    here = [reason for reason in why if not skips.excused(reason)]
    names += [
        f"failed: {name}: skipped, though this machine can run it: {reason}" for reason in here
    ]
    names += [f"skipped: {name}: {reason}" for reason in why if reason not in here]
    return len(here), len(why) - len(here)


def words_of(output):
    """What a program that failed said: the failures of Check, or its last words."""
    lines = output.splitlines()
    return [
        f"    {line}"
        for line in [line for line in lines if CHECK_FAILURE.search(line)] or lines[-LAST_WORDS:]
    ]


def count_meson(file, names):
    for test in map(json.loads, Path(file).read_text().splitlines()):
        output = (test.get("stdout") or "") + (test.get("stderr") or "")
        passed, bad, why = count_program(test["result"], output)
        refused, excused = settle(test["name"], why, names)
        if bad:
            names += [f"failed: {test['name']}", *words_of(output)]
        yield passed, bad + refused, excused


def count_junit(file, names):
    for case in ElementTree.parse(file).iter("testcase"):
        name, skipped = f"{case.get('classname')}.{case.get('name')}", case.find("skipped")
        if case.find("failure") is not None or case.find("error") is not None:
            names.append(f"failed: {name}")
            yield 0, 1, 0
        elif skipped is not None:
            yield 0, *settle(name, [skipped.get("message", WHY_NOT)], names)
        else:
            yield 1, 0, 0


def count_part(file, names):
    """One line, as `skip` of scripts/test writes it: the part and why it could not run."""
    _, part, reason = Path(file).read_text().rstrip().split(": ", 2)
    yield 0, *settle(part, [reason], names)


def count_reports(directory, names):
    """Each file there is a report of a sanitizer, whether or not a test noticed it."""
    for file in sorted(Path(directory).iterdir()):
        lines = file.read_text(errors="replace").splitlines()[:LAST_WORDS]
        names += [f"failed: a sanitizer reported in {file}", *(f"    {line}" for line in lines)]
        yield 0, 1, 0


#: Each yields (passed, failed, skipped) for its tests, and adds the lines about them to `names`.
KINDS = {"meson": count_meson, "junit": count_junit, "part": count_part, "reports": count_reports}


def count_all(pairs):
    names = []
    rows = [row for kind, where in pairs for row in KINDS[kind](where, names)]
    return [" ".join(str(sum(column)) for column in zip((0, 0, 0), *rows)), *names]


if __name__ == "__main__":
    print("\n".join(count_all(zip(sys.argv[1::2], sys.argv[2::2]))))

# SPDX-License-Identifier: Apache-2.0
"""The shell functions of scripts/test run tests that fail once and then pass, under the real meson
and pytest. Only the tool that measures stalls is a fake."""

import json
import subprocess
import sys
import time
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
#: (seconds from now until it ends, milliseconds)
STALL_THROUGHOUT, STALL_BEFORE = (3600, 7200_000), (-1, 5000)
CHECK_FAILS = "echo 'a.c:1:F:all:t:0: too late'; exit 1"
#: name: (suites, what the first run does)
PROGRAMS = {
    "timed": (["unit", "realtime"], CHECK_FAILS),
    "pure": (["unit", "pure"], CHECK_FAILS),
    "unmarked": (["unit"], CHECK_FAILS),
    "killed": (["unit", "realtime"], "kill -SEGV $$"),
    "forked": (["unit", "realtime"], "echo 'a.c:1:E:all:t:0: Received signal 11'; exit 1"),
    "asan": (["unit", "realtime"], "echo 'ERROR: AddressSanitizer: heap-use-after-free'; exit 1"),
    "ubsan": (["unit", "realtime"], "echo 'a.c:1:2: runtime error: overflow' >&2; exit 1"),
    "asserted": (["unit", "realtime"], "echo 'a.c:1: f: Assertion `x'\\'' failed.'; exit 1"),
}
CONFTEST = f"""
import sys
sys.path.insert(0, "{ROOT}/tests")
import pytest
from lab import stalls, verdict

class Crashed:
    def report(self):
        return "guard: the worker was killed by signal 11: restarting it"

def pytest_configure(config):
    stalls.register(config)

@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    verdict.paths.BUILD = item.path.parent
    verdict.keep_report(item, report, [Crashed()] if "crash" in item.name else [])
"""
TESTS = """
import pathlib
import pytest
from lab import stalls

def fail_once(name, text="too late"):
    runs = pathlib.Path(__file__).with_name(name + ".runs")
    with runs.open("a") as file:
        file.write("run\\n")
    if runs.read_text() == "run\\n":
        pytest.fail(text, pytrace=False)

@pytest.mark.realtime
def test_timed():
    fail_once("timed")

def test_unmarked():
    fail_once("unmarked")

@pytest.mark.realtime
def test_promise():
    fail_once("promise", stalls.NEVER_REPEATED + ": two copies")

@pytest.mark.realtime
def test_crash():
    fail_once("crash")
"""


def shell(place, stall, script):
    """What the script prints, and then the sums."""
    tool = place / "stalls"
    event = json.dumps({"t": time.time() + stall[0], "ms": stall[1]})
    tool.write_text(f"#!/bin/sh\necho '{event}'\ncat >/dev/null\n")
    tool.chmod(0o755)
    done = subprocess.run(["bash", "-uc", f"""
        root={ROOT} logs={place} stalls={tool} passed=0 failed=0 skipped=0
        . $root/scripts/lib/lanes.sh
        . $root/scripts/lib/results.sh
        {script}
        echo "$passed passed, $failed failed"
        """], cwd=place, capture_output=True, text=True, check=True)
    return done.stdout


def run_part(place, stall, command):
    return shell(place, stall, f"part_x() {{ {command}; }}; lanes 1 x")


def repeated(place):
    return {file.stem for file in place.glob("*.runs") if file.read_text() != "run\n"}


def make_project(place, tests):
    """`tests`: (name, suites, shell command) of each."""
    text = "project('failoverd')\n"
    for number, (name, suites, command) in enumerate(tests):
        (place / f"{number}.sh").write_text(f"cd {place}\n{command}\n")
        text += (f"test('{name}', find_program('sh'), args: files('{number}.sh'), "
                 f"suite: {suites})\n")
    (place / "meson.build").write_text(text)
    subprocess.run(["meson", "setup", "build"], cwd=place, check=True, capture_output=True)


def once(name, failure):
    return f"echo run >>{name}.runs; [ $(wc -l <{name}.runs) = 1 ] || exit 0; {failure}"


@pytest.fixture(name="place")
def make_place(tmp_path):
    (tmp_path / "conftest.py").write_text(CONFTEST)
    (tmp_path / "pytest.ini").write_text("[pytest]\n")
    (tmp_path / "test_flaky.py").write_text(TESTS)
    return tmp_path


@pytest.mark.parametrize("stall, again", [(STALL_THROUGHOUT, {"timed"}), (STALL_BEFORE, set())])
def test_of_programs_only_a_marked_one_is_repeated_and_only_after_a_stall(place, stall, again):
    make_project(place, [(name, suites, once(name, failure))
                         for name, (suites, failure) in PROGRAMS.items()])
    said = run_part(place, stall, "meson_part build")
    assert repeated(place) == again
    assert said.endswith(f"\n{len(again)} passed, {len(PROGRAMS) - len(again)} failed\n")
    assert ("passed when it was repeated" in said) == bool(again)


@pytest.mark.parametrize("stall, options, again", [
    (STALL_THROUGHOUT, "", {"timed"}), (STALL_THROUGHOUT, "--numprocesses 1", {"timed"}),
    (STALL_BEFORE, "", set())])
def test_of_pytest_only_a_marked_test_is_repeated_and_only_after_a_stall(place, stall, options,
                                                                         again):
    said = run_part(place, stall, f"pytest_part . {options}")
    assert repeated(place) == again
    assert said.endswith(f"\n{len(again)} passed, {4 - len(again)} failed\n")


@pytest.mark.parametrize("which, again", [("timed", {"timed"}), ("timed or unmarked", set())])
def test_pytest_under_meson_is_repeated_only_if_each_failed_test_is_marked(place, which, again):
    make_project(place, [("file", ["program", "realtime"],
                          f"{sys.executable} -B -m pytest -q test_flaky.py -k '{which}'")])
    run_part(place, STALL_THROUGHOUT, "meson_part build")
    assert repeated(place) == again


def test_a_crash_does_not_pass_with_the_repeat_of_its_namesake(place):
    make_project(place, [("same", PROGRAMS[name][0], once(name, PROGRAMS[name][1]))
                         for name in ("killed", "timed")])
    assert run_part(place, STALL_THROUGHOUT, "meson_part build").endswith("0 passed, 2 failed\n")


def test_a_test_that_fails_again_has_failed(place):
    make_project(place, [("timed", ["unit", "realtime"],
                          f"echo run >>timed.runs; {CHECK_FAILS}")])
    assert run_part(place, STALL_THROUGHOUT, "meson_part build").endswith("0 passed, 1 failed\n")
    assert (place / "timed.runs").read_text() == "run\n" * 2


def test_a_report_of_a_sanitizer_fails_even_if_no_test_noticed(place):
    (place / "reports").mkdir()
    make_project(place, [("blind", ["unit"], "echo use-after-free >reports/1")])
    said = run_part(place, STALL_THROUGHOUT, "reports=reports meson_part build")
    assert "use-after-free" in said and said.endswith("1 passed, 1 failed\n")


def test_a_release_resumes_with_what_has_not_passed_with_the_same_sources(place):
    def resume(state):
        said = shell(place, STALL_BEFORE, f"""
            part_good() {{ echo good ran; report 3 0 0; }}
            part_bad() {{ echo bad ran; report 1 1 0; }}
            resume '{state}' good bad""")
        assert said.endswith("4 passed, 1 failed\n") and "bad ran" in said
        return "good ran" in said
    assert [resume(state) for state in ("a", "a", "b", "", "")] == [True, False, True, True, True]


@pytest.mark.parametrize("ending", ["report 1 0 0", "kill -TERM $$; sleep 600"])
def test_a_part_leaves_no_process_behind(place, ending):
    """The first process has a session of its own; the second was not started by the part."""
    script = f"""
        logs={place} passed=0 failed=0 skipped=0
        say() {{ echo "$@"; }}
        . {ROOT}/scripts/lib/lanes.sh
        . {ROOT}/scripts/lib/results.sh
        part_leaky() {{
            read -r pid < <(setsid sh -c 'echo $$; exec sleep 600')
            echo $pid >leaked
            {ending}
        }}
        lanes 1 leaky"""
    with subprocess.Popen(["sleep", "600"], env={"TEST_PART": "1/leaky"}) as stranger:
        done = subprocess.run(["bash", "-uc", script], cwd=place, capture_output=True, text=True)
        is_spared = stranger.poll() is None
        stranger.kill()
    assert is_spared and "left 1 processes running" in done.stdout
    state = subprocess.run(["ps", "-o", "state=", (place / "leaked").read_text().strip()],
                           capture_output=True, text=True).stdout.strip()
    assert state in ("", "Z")

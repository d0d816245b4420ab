# SPDX-License-Identifier: Apache-2.0
"""How the shell functions of scripts/test count the results of the real meson and pytest."""

import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
TESTS = """
import pytest
def test_good(): pass
def test_bad(): assert False
def test_lazy(): pytest.skip("no excuse")
"""


def run_part(tmp_path, command):
    """What a part with this command prints, and then the sums."""
    script = f"""
        root={ROOT} logs={tmp_path} passed=0 failed=0 skipped=0
        . $root/scripts/lib/lanes.sh
        . $root/scripts/lib/results.sh
        part_x() {{ {command}; }}
        lanes 1 x
        echo "$passed passed, $failed failed"
        """
    return subprocess.check_output(["bash", "-uc", script], cwd=tmp_path, text=True)


def test_a_failure_a_crash_and_an_unnoticed_report_of_a_sanitizer_all_count(tmp_path):
    (tmp_path / "reports").mkdir()
    text = "project('failoverd')\nadd_test_setup('all')\n"
    for command in "exit 1", "kill -KILL $$", "echo use-after-free >../reports/1":
        text += f"test('same', find_program('sh'), args: ['-c', '{command}'], suite: 'unit')\n"
    text += "test('slow', find_program('false'), suite: ['unit', 'release'])\n"
    (tmp_path / "meson.build").write_text(text)
    subprocess.run(["meson", "setup", "build"], cwd=tmp_path, check=True, capture_output=True)
    said = run_part(tmp_path, "reports=reports meson_part build ci --suite unit")
    assert "a sanitizer reported" in said and said.endswith("\n1 passed, 3 failed\n")


@pytest.mark.parametrize(
    "options, sums", [("", "1 passed, 2 failed"), ("-k nothing", "0 passed, 1 failed")]
)
def test_a_skip_without_an_excuse_fails_and_so_does_a_part_without_tests(tmp_path, options, sums):
    (tmp_path / "test_some.py").write_text(TESTS)
    assert run_part(tmp_path, f"pytest_part build . {options}").endswith(f"\n{sums}\n")


def test_a_part_beside_the_lanes_takes_up_none_and_is_counted(tmp_path):
    """The idle part ends only after both parts of the single lane have run."""
    script = f"""
        logs={tmp_path} passed=0 failed=0 skipped=0
        . {ROOT}/scripts/lib/lanes.sh
        . {ROOT}/scripts/lib/results.sh
        mkfifo turn
        part_idle() {{ timeout 20 cat turn && report 1 0 0; }}
        part_first() {{ report 2 0 0; }}
        part_second() {{ [ -e first.counts ] && timeout 20 sh -c ': >turn' && report 4 0 0; }}
        beside idle
        lanes 1 first second
        echo "$passed passed, $failed failed"
        """
    said = subprocess.check_output(["bash", "-uc", script], cwd=tmp_path, text=True)
    assert said.endswith("\n7 passed, 0 failed\n")


@pytest.mark.parametrize("ending", ["report 1 0 0", "kill -TERM $$; sleep 600"])
def test_a_part_leaves_no_process_behind(tmp_path, ending):
    """The first process has a session of its own; the second was not started by the part."""
    script = f"""
        logs={tmp_path} passed=0 failed=0 skipped=0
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
        done = subprocess.run(["bash", "-uc", script], cwd=tmp_path, capture_output=True, text=True)
        is_spared = stranger.poll() is None
        stranger.kill()
    assert is_spared and "left 1 processes running" in done.stdout
    state = subprocess.run(
        ["ps", "-o", "state=", (tmp_path / "leaked").read_text().strip()],
        capture_output=True,
        text=True,
    ).stdout.strip()
    assert state in ("", "Z")

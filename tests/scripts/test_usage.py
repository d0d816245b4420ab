# SPDX-License-Identifier: Apache-2.0
"""A contributor's script explains a wrong argument, and changes nothing because of one."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


@pytest.fixture
def run(tmp_path):
    """Runs a copy of a script. Its apt-get, meson and ninja only fail."""
    shutil.copytree(ROOT / "scripts/lib", tmp_path / "scripts/lib")
    (tmp_path / "bin").mkdir()
    for program in "apt-get", "meson", "ninja":
        (tmp_path / "bin" / program).symlink_to(shutil.which("false"))

    def run_script(name, *words):
        done = subprocess.run(
            [shutil.copy(ROOT / "scripts" / name, tmp_path / "scripts"), *words],
            cwd=tmp_path,
            env={**os.environ, "PATH": f"{tmp_path}/bin:{os.environ['PATH']}"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
        )
        return done.returncode, done.stdout + done.stderr

    return run_script


@pytest.mark.parametrize(
    "name", ["test", "format", "demo", "release", "fetch-sources", "fetch-mariadb"]
)
def test_help_needs_no_packages_and_no_build(run, name):
    code, text = run(name, "--help")
    assert code == 0 and text.startswith(f"usage: scripts/{name}")


@pytest.mark.parametrize(
    "words, advice",
    [
        ("test lnit", "scripts/test --list release"),
        ("test --lsit", "unknown option --lsit"),
        ("test tests/real/netns/resources/test_hooks.py", "tests/README.md"),
        ("test quick lint", "run `scripts/test lint`"),
        ("demo databse", "unknown argument databse"),
        ("fetch-sources --if-mising", "unknown argument --if-mising"),
    ],
)
def test_a_wrong_argument_is_explained(run, words, advice):
    code, text = run(*words.split())
    assert code == 2 and advice in text


def test_fetch_mariadb_does_not_replace_a_directory_with_other_files(run, tmp_path):
    code, text = run("fetch-mariadb", "bin")
    assert code == 2 and "bin contains other files" in text

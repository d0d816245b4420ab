# SPDX-License-Identifier: Apache-2.0
"""scripts/release in a temporary repository, after the real scripts/test has run two fake parts."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
SPEC = "packaging/rpm/failoverd.spec"
FILES = {
    ".gitignore": "build/\n",
    "meson.build": "project('failoverd', 'c',\n  version: '1.2.0',\n  meson_version: '>=1',\n)\n",
    SPEC: "Name:           failoverd\nVersion:        1.2.0\n",
    "CHANGELOG.md": "# Changelog\n\n## 1.2.0 - 2027-01-31\n\n## 1.1.0 - 2027-01-01\n",
    "scripts/lib/parts.sh": """
computing_release=(sim)
waiting_release=(netns)
declare -A suite_of=() directory_of=()
install_for() { :; }
build() { :; }
part_sim() { echo 3 0 0 >"$logs/sim.counts"; }
part_netns() { echo 4 "${NETNS_FAILURES:-0}" 1 >"$logs/netns.counts"; }
""",
}
pytestmark = pytest.mark.skipif(not shutil.which("git"), reason="git is not installed")


class Repository:
    def __init__(self, path):
        self.path = path
        shutil.copytree(ROOT / "scripts/lib", path / "scripts/lib")
        for script in ("scripts/test", "scripts/release"):
            shutil.copy(ROOT / script, path / script)
        for name, text in FILES.items():
            (path / name).parent.mkdir(parents=True, exist_ok=True)
            (path / name).write_text(text)
        self.git("init")
        self.git("config", "user.name", "Tester")
        self.git("config", "user.email", "tester@example.org")
        self.commit("First")

    def run(self, *command, **settings):
        """Without the user's settings for git, which may name another repository."""
        return subprocess.run(command, cwd=self.path, capture_output=True, text=True, env={
            "PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1", **settings})

    def git(self, *words):
        done = self.run("git", *words)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def commit(self, subject):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message", subject)

    def pass_tests(self):
        done = self.run("scripts/test", "release")
        assert done.returncode == 0, done.stdout + done.stderr

    def refusal(self):
        """The one reason for which no tag is made."""
        tags = self.git("show-ref")
        done = self.run("scripts/release")
        assert done.returncode == 1 and self.git("show-ref") == tags
        (reason,) = done.stderr.splitlines()
        return reason


@pytest.fixture(name="repository")
def make_repository(tmp_path):
    return Repository(tmp_path / "source")


def test_a_tested_commit_is_tagged_once_and_nothing_is_pushed(repository, tmp_path):
    repository.git("init", "--bare", tmp_path / "origin")
    repository.git("remote", "add", "origin", tmp_path / "origin")
    repository.pass_tests()
    done = repository.run("scripts/release")
    assert done.returncode == 0, done.stderr
    assert repository.git("describe", "--exact-match") == "v1.2.0\n"
    assert "7 passed, 1 skipped" in repository.git("cat-file", "tag", "v1.2.0")
    assert repository.git("ls-remote", "origin") == ""
    assert "v1.2.0 exists already" in repository.refusal()


@pytest.mark.parametrize("name", ["meson.build", "untracked"])
def test_uncommitted_changes_are_refused_even_if_they_were_tested(repository, name):
    with open(repository.path / name, "a", encoding="utf-8") as file:
        file.write("\n")
    repository.pass_tests()
    assert "uncommitted" in repository.refusal()


@pytest.mark.parametrize("name, old, new", [
    (SPEC, "1.2.0", "1.1.0"),
    ("CHANGELOG.md", "1.2.0", "1.2.01"),
    ("CHANGELOG.md", " - 2027-01-31", ""),
    ("CHANGELOG.md", "## 1.2.0", "## Unreleased\n\n## 1.2.0")])
def test_all_files_must_name_the_version(repository, name, old, new):
    (repository.path / name).write_text(FILES[name].replace(old, new))
    repository.commit("Change a version")
    repository.pass_tests()
    assert name in repository.refusal()


def test_every_part_must_have_passed_on_this_commit(repository):
    assert "sources: sim netns;" in repository.refusal()
    assert repository.run("scripts/test", "release", NETNS_FAILURES="1").returncode == 1
    assert "sources: netns;" in repository.refusal()
    repository.pass_tests()
    repository.commit("Later")
    assert "sources: sim netns;" in repository.refusal()


def test_the_draft_lists_the_commits_since_the_last_release(repository):
    assert repository.run("scripts/release", "--draft").stdout == "- First\n"
    repository.git("tag", "--message", "failoverd 1.1.0", "v1.1.0")
    repository.commit("Second")
    repository.git("tag", "--message", "not a release", "experiment")
    repository.commit("Third")
    assert repository.run("scripts/release", "--draft").stdout == "- Second\n- Third\n"

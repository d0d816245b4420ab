# SPDX-License-Identifier: Apache-2.0
"""scripts/release in a temporary repository, after the real scripts/test has run two fake parts.
The real scripts/package-all is tested in tests/real/packages."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
MANIFEST = "scripts/windows/Failoverd/Failoverd.psd1"
TESTED = "Tested: 7 passed, 1 skipped"
FILES = {
    ".gitignore": "build/\n",
    "meson.build": "project('failoverd', 'c',\n  version: '1.2.0',\n  meson_version: '>=1',\n)\n",
    MANIFEST: "@{\n    ModuleVersion        = '1.2.0'\n}\n",
    "CHANGELOG.md": f"# Changelog\n\n## 1.2.0 - 2027-01-31\n\n- New.\n\n{TESTED}\n\n"
    "## 1.1.0 - 2027-01-01\n\nTested: 5 passed, 0 skipped\n",
    "scripts/package-all": """#!/bin/sh -e
[ -z "$BUILD_FAILS" ]
for out; do :; done
mkdir -p "$out"
echo "0123abcd  failoverd.msi" >"$out/SHA256SUMS"
""",
    "scripts/lib/parts.sh": """
computing_release=(sim)
waiting_release=(netns)
declare -A suite_of=() directory_of=()
install_for() { :; }
build_native() { :; }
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
        (path / "scripts/package-all").chmod(0o755)
        self.git("init")
        self.git("config", "user.name", "Tester")
        self.git("config", "user.email", "tester@example.org")
        self.commit("First")

    def run(self, *command, **settings):
        """Without the user's settings for git, which may name another repository."""
        return subprocess.run(
            command,
            cwd=self.path,
            capture_output=True,
            text=True,
            env={"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1", **settings},
        )

    def git(self, *words):
        done = self.run("git", *words)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def commit(self, subject):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message", subject)

    def edit(self, name, old, new):
        text = (self.path / name).read_text()
        assert old in text
        (self.path / name).write_text(text.replace(old, new))
        self.commit(f"Edit {name}")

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
    message = repository.git("cat-file", "tag", "v1.2.0")
    assert TESTED in message
    assert (repository.path / "build/failoverd-1.2.0/SHA256SUMS").read_text() in message
    assert repository.git("ls-remote", "origin") == ""
    assert "v1.2.0 exists already" in repository.refusal()


@pytest.mark.parametrize("name", ["meson.build", "untracked"])
def test_uncommitted_changes_are_refused_even_if_they_were_tested(repository, name):
    with open(repository.path / name, "a", encoding="utf-8") as file:
        file.write("\n")
    repository.pass_tests()
    assert "uncommitted" in repository.refusal()


@pytest.mark.parametrize(
    "name, old, new",
    [
        (MANIFEST, "1.2.0", "1.1.0"),
        ("CHANGELOG.md", "1.2.0", "1.2.01"),
        ("CHANGELOG.md", " - 2027-01-31", ""),
        ("CHANGELOG.md", "## 1.2.0", "## Unreleased"),
    ],
)
def test_all_files_must_name_the_version(repository, name, old, new):
    repository.edit(name, old, new)
    repository.pass_tests()
    assert name in repository.refusal()


def test_every_part_must_have_passed_in_the_last_whole_run(repository):
    for part in "sim", "netns":
        assert repository.run("scripts/test", "release", part).returncode == 0
    assert "have not passed" in repository.refusal()
    repository.pass_tests()
    assert repository.run("scripts/test", "release", NETNS_FAILURES="1").returncode == 1
    assert "have not passed" in repository.refusal()


@pytest.mark.parametrize(
    "change",
    [
        "echo >>meson.build",
        "chmod +x meson.build",
        "touch new",
        "mv scripts/lib/page.py scripts",
        "ln -s scripts link",
        "sed -i s/New/Old/ CHANGELOG.md",
        "sed -i s/5/6/ CHANGELOG.md",
        "sed -i s/01-01/01-02/ CHANGELOG.md",
        "sed -i '/7 passed/s/$/ on Windows/' CHANGELOG.md",
    ],
)
def test_any_other_change_needs_new_tests(repository, change):
    repository.pass_tests()
    assert repository.run("sh", "-c", change).returncode == 0
    repository.commit("Later")
    assert "have not passed" in repository.refusal()


def test_the_figures_and_the_date_are_written_after_the_tests(repository):
    repository.edit("CHANGELOG.md", f"\n{TESTED}\n", "")
    repository.pass_tests()
    assert repository.refusal().endswith(TESTED)
    repository.edit("CHANGELOG.md", "0 skipped\n", f"0 skipped\n{TESTED}\n")
    repository.pass_tests()
    assert repository.refusal().endswith(TESTED)
    repository.edit("CHANGELOG.md", "- New.\n", "- New.\n\nTested: 8 passed, 1 skipped\n")
    assert repository.refusal().endswith(TESTED)
    repository.edit("CHANGELOG.md", "8 passed", "7 passed")
    repository.edit("CHANGELOG.md", "2027-01-31", "2027-02-01")
    assert repository.run("scripts/release").returncode == 0


def test_there_is_no_tag_without_the_artifacts(repository):
    repository.pass_tests()
    assert repository.run("scripts/release", BUILD_FAILS="1").returncode == 2
    assert repository.git("tag") == ""


def test_the_draft_lists_the_commits_since_the_last_release(repository):
    assert repository.run("scripts/release", "--draft").stdout == "- First\n"
    repository.git("tag", "--message", "failoverd 1.1.0", "v1.1.0")
    repository.commit("Second")
    repository.git("tag", "--message", "not a release", "experiment")
    repository.commit("Third")
    assert repository.run("scripts/release", "--draft").stdout == "- Second\n- Third\n"

# SPDX-License-Identifier: Apache-2.0
"""The artifacts as scripts/package-all makes them here, once for all tests."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
VERSION = re.search(r"^  version: '(.*)',", (ROOT / "meson.build").read_text(), re.MULTILINE)[1]
#: A directory that scripts/package-all has filled from the last commit: it saves a build.
BUILT = os.environ.get("FAILOVERD_ARTIFACTS")
MAINTAINER = {"DEBFULLNAME": "Tester", "DEBEMAIL": "tester@example.org"}


def run(*command, **settings):
    """What it prints."""
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, **settings)
    assert done.returncode == 0, f"{command}: {done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done.stdout


@pytest.fixture(scope="session")
def repository(tmp_path_factory):
    """One whose last commit has the sources as they are now, committed or not."""
    if BUILT:
        return ROOT
    copy = tmp_path_factory.mktemp("repository") / "source"
    shutil.copytree(
        ROOT, copy, symlinks=True, ignore=shutil.ignore_patterns(".git", "build", "build-*")
    )
    git = ["git", "-C", copy, "-c", "user.name=Tester", "-c", "user.email=tester@example.org"]
    for words in (["init"], ["add", "--all"], ["commit", "--no-gpg-sign", "--message", "Sources"]):
        run(*git, *words)
    return copy


@pytest.fixture(scope="session")
def artifacts(repository, tmp_path_factory):
    """Their directory."""
    if BUILT:
        return Path(BUILT).resolve()
    out = tmp_path_factory.mktemp("artifacts")
    run(repository / "scripts/package-all", out, env=os.environ | MAINTAINER)
    return out


@pytest.fixture(scope="session")
def packages(artifacts):
    """Those for Debian, by name."""
    return {path.name.split("_")[0]: path for path in artifacts.glob("*.deb")}


@pytest.fixture(scope="session")
def unpacked(packages, tmp_path_factory):
    """The directory with what each package installs, by its name."""
    place = tmp_path_factory.mktemp("unpacked")
    for name, path in packages.items():
        run("dpkg-deb", "--extract", path, place / name)
    return {name: place / name for name in packages}


def files_of(directory):
    """But for what only this kind of package has: its documents."""
    return {
        str(path.relative_to(directory))
        for path in directory.rglob("*")
        if not path.is_dir() and "share/doc" not in str(path)
    }


def program_of(script):
    """The program that this script of the Cockpit plug-in runs, named as `files_of` names it."""
    return re.search(r'^const PROGRAM = "/(.*)";', script, re.MULTILINE)[1]

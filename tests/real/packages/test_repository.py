# SPDX-License-Identifier: Apache-2.0
"""The apt repository of scripts/apt-repository, as apt sees it. tests/real/fresh installs from
it."""

import shutil
import subprocess

import pytest

from real.packages.conftest import VERSION, run
from lab import debian


@pytest.fixture(scope="module")
def published(artifacts, tmp_path_factory):
    """A repository with two suites, in which failoverd-ansible has one name but two contents."""
    other, site = tmp_path_factory.mktemp("other"), tmp_path_factory.mktemp("site")
    shutil.copytree(artifacts, other, dirs_exist_ok=True)
    (package,) = other.glob("failoverd-ansible_*.deb")
    run("dpkg-deb", "--raw-extract", package, other / "unpacked")
    run("dpkg-deb", "-Zgzip", "--root-owner-group", "--build", other / "unpacked", package)
    debian.make_repository(site, bookworm=artifacts, trixie=other)
    return site, {"bookworm": artifacts, "trixie": other}


def apt_get(directory, url, key, suite):
    """Returns an apt-get that knows only this repository and keeps its files in `directory`."""
    (directory / "lists/partial").mkdir(parents=True)
    (directory / "sources.list").write_text(
        "".join(f"{kind} [signed-by={key}] {url} {suite} main\n" for kind in ("deb", "deb-src"))
    )
    options = (
        f"Dir::Etc::sourcelist={directory}/sources.list",
        "Dir::Etc::sourceparts=/dev/null",
        f"Dir::State::lists={directory}/lists",
        "Dir::State::status=/dev/null",
        f"Dir::Cache={directory}",
        "APT::Sandbox::User=root",
        "Acquire::http::Proxy::127.0.0.1=DIRECT",
    )
    return ["apt-get", *(f"--option={option}" for option in options)]


@pytest.mark.parametrize("suite", ["bookworm", "trixie"])
def test_apt_fetches_the_packages_and_the_source_of_its_suite(published, packages, suite, tmp_path):
    site, built = published
    with debian.serve(site) as url:
        apt = apt_get(tmp_path, url, site / "failoverd.gpg", suite)
        run(*apt, "--error-on=any", "update")
        run(*apt, "download", *packages, cwd=tmp_path)
        run(*apt, "source", "failoverd", cwd=tmp_path)
    for package in packages.values():
        assert (tmp_path / package.name).read_bytes() == (built[suite] / package.name).read_bytes()
    assert (tmp_path / f"failoverd-{VERSION}/debian/rules").exists()


def test_apt_refuses_the_repository_if_it_trusts_another_key(published, artifacts, tmp_path):
    debian.make_repository(tmp_path / "stranger", bookworm=artifacts)
    with debian.serve(published[0]) as url:
        apt = apt_get(tmp_path, url, tmp_path / "stranger/failoverd.gpg", "bookworm")
        done = subprocess.run([*apt, "update"], capture_output=True, text=True)
    assert done.returncode != 0 and "is not signed" in done.stderr

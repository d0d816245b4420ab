# SPDX-License-Identifier: Apache-2.0
"""The specification for Fedora, built with Debian's rpm."""

import pytest

from real.packages.conftest import files_of, program_of, run


@pytest.fixture(scope="module")
def rpms(artifacts):
    """By name."""
    return {
        run("rpm", "-qp", "--queryformat", "%{NAME}", path): path
        for path in artifacts.glob("*.rpm")
    }


def files_in(package):
    """Without directories and the licence."""
    lines = run("rpm", "-qp", "--queryformat", "[%{FILEMODES:perms} %{FILENAMES}\n]", package)
    return {
        line.split(" /")[1]
        for line in lines.splitlines()
        if line[0] != "d" and "share/licenses" not in line
    }


def plain(names):
    """Debian's rpm compresses no manuals where /bin/sh is dash. Only Debian has a hook for upgrades
    of Python, overrides for lintian, and its own directory for the completions of zsh."""
    return {
        name.removesuffix(".gz").replace("zsh/vendor-completions", "zsh/site-functions")
        for name in names
        if not name.startswith(("usr/share/python3/runtime.d/", "usr/share/lintian/"))
    }


def test_they_have_the_files_of_the_packages_for_debian(rpms, unpacked):
    assert rpms.keys() == unpacked.keys()
    for name, package in rpms.items():
        assert plain(files_in(package)) == plain(files_of(unpacked[name])), name


def test_a_removal_stops_what_a_dead_daemon_has_left(rpms):
    assert "failoverd cleanup" in run("rpm", "-qp", "--queryformat", "%{PREUN}", rpms["failoverd"])


def test_no_upgrade_restarts_the_daemon(rpms):
    for name in ("failoverd", "failoverd-witness"):
        scripts = run("rpm", "-qp", "--scripts", rpms[name])
        assert "failoverd reload --keep-config" in scripts
        assert "restart" not in scripts


def test_the_page_for_cockpit_runs_the_program_where_its_package_puts_it(rpms):
    unpack = 'rpm2archive - <"$0" | tar -xzO ./usr/share/cockpit/failoverd/console.js'
    script = run("sh", "-c", unpack, rpms["cockpit-failoverd"])
    assert program_of(script) in files_in(rpms["failoverd"])

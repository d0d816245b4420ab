# SPDX-License-Identifier: Apache-2.0
"""The tarball for any Linux."""

import json
import os
import shutil
import sys

import pytest

from real.packages.conftest import ROOT, VERSION, run


@pytest.fixture(scope="module")
def program(artifacts, tmp_path_factory):
    place = tmp_path_factory.mktemp("static")
    (tarball,) = artifacts.glob("failoverd-*.tar.xz")
    run("tar", "-C", place, "--strip-components=1", "-xf", tarball)
    return place / "sbin/failoverd"


def test_it_runs_where_nothing_else_is(program, tmp_path):
    shutil.copy(program, tmp_path)
    parts = run("readelf", "--segments", "--dynamic", program)
    assert "INTERP" not in parts and "NEEDED" not in parts
    assert f"failoverd {VERSION}" in run(
        "unshare", "--map-root-user", "--root", tmp_path, "/failoverd", "version"
    )
    shutil.copy(program.with_name("failoverd-tools"), tmp_path)
    assert "usage" in run("unshare", "--map-root-user", "--root", tmp_path, "/failoverd", "help")


def test_it_comes_with_its_tools(program):
    assert "INTERP" not in run("readelf", "--segments", program.with_name("failoverd-tools"))
    assert "never two owners" in run(
        program,
        "replay",
        "--audit",
        *ROOT.glob("tests/simulated/recorded/owner-loses-power/*.recording"),
    )


def test_its_bill_names_what_is_inside(program):
    """All that has to be replaced when one of them has a mistake."""
    text = (program.parents[1] / "share/doc/failoverd/failoverd.spdx.json").read_text()
    inside = {
        relation["relatedSpdxElement"].removeprefix("SPDXRef-")
        for relation in json.loads(text)["relationships"]
        if relation["relationshipType"] == "STATIC_LINK"
    }
    assert {"cJSON", "libmnl", "libc6-dev", "libsodium-dev", "libuv1-dev"} <= inside
    assert any(name == "gcc" or name.startswith("libgcc-") for name in inside)
    notices = program.parents[1] / "share/doc/failoverd/licenses"
    # Only Debian's GCC comes with a copyright file; the runtime library exception asks for none.
    assert {path.name for path in notices.iterdir()} == inside - {"gcc"}


def test_a_cluster_of_it_takes_over(program):
    """With a test of the daemon that others run, too."""
    run(
        sys.executable,
        "-m",
        "pytest",
        "-q",
        ROOT / "tests/real/netns/voting/test_takeover.py",
        "-k",
        "takes_over_when_the_owner_loses_power and 2-1",
        env=os.environ | {"FAILOVERD": str(program)},
    )

# SPDX-License-Identifier: Apache-2.0
"""The README's commands for the sources, as printed, on a minimal Debian where nothing was
installed by hand. With -s it prints their times. A test that fails leaves its system and what its
terminal showed in build/fresh."""

import re
import shutil
import sys
from pathlib import Path

import pytest

TESTS = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS), str(TESTS / "systemd")]

from lab import paths  # noqa: E402
from nodes import why_impossible  # noqa: E402
from system import USER, System  # noqa: E402

RELEASES = {"12": "bookworm", "13": "trixie"}
README = (paths.ROOT / "README.md").read_text()
ANSWERS = {"[y/N]": "y\n", "[Y/n]": "y\n", "press Ctrl-C": "\x03"}

pytestmark = [
    pytest.mark.skipif(why_impossible() is not None, reason=str(why_impossible())),
    pytest.mark.parametrize("release", RELEASES),
]


def printed(start):
    """The first command of the README that begins so, with its continuation lines."""
    return re.search(rf"^    ({re.escape(start)}(?:.*\\\n)*.*)", README, re.M)[1]


def make(release, user, purpose):
    system = System(paths.BUILD / "fresh" / f"{purpose}-{release}-{user}", user)
    system.make(RELEASES[release])
    system.take(paths.ROOT)
    return system


def must(system, command):
    typed = system.type(command, ANSWERS)
    assert typed.code == 0, typed.screen[-6000:]
    return typed


def names_in(directory):
    return {path.relative_to(directory) for path in directory.rglob("*")}


@pytest.mark.parametrize("user", ["root", USER])
def test_the_demonstration_and_the_quick_tests_need_nothing_but_the_sources(release, user):
    system = make(release, user, "test")
    before = names_in(system.sources)
    for script, success in (("scripts/demo", "Cleaned up"), ("scripts/test", "passed, 0 failed")):
        typed = must(system, printed(script))
        assert success in typed.screen
        print(
            f"\ntime: Debian {release}, {user}, {script}: {typed.seconds:.0f} s, "
            f"processor {typed.processor:.0f} s"
        )
    # scripts/test excuses what a machine cannot do, and this one has to have namespaces.
    assert re.search(r"^netns +[1-9]\d* passed", typed.screen, re.M), typed.screen
    shutil.rmtree(system.sources / "build")
    assert names_in(system.sources) == before
    system.remove()


def test_the_packages_are_built_with_what_the_readme_lists_and_can_be_installed(release):
    system = make(release, "root", "package")
    for command in (
        "apt-get update",
        printed("apt-get install"),
        printed("scripts/package"),
        "apt-get install /tmp/failoverd_*.deb /tmp/failoverd-{web,drivers}_*.deb",
        "failoverd version",
        "apt-get install --simulate /tmp/failoverd-witness_*.deb",
    ):
        must(system, command)
    system.remove()

# SPDX-License-Identifier: Apache-2.0
"""The README's commands for the sources, as printed, on a minimal Debian where nothing was
installed by hand. With -s it prints their times. A test that fails leaves its system and what its
terminal showed in build/fresh."""

import re
import shutil

import pytest


from lab import debian, paths
from real.systemd.nodes import why_impossible
from real.fresh.system import USER, System

RELEASES = {"12": "bookworm", "13": "trixie"}
README = (paths.ROOT / "README.md").read_text()
PACKAGING = (paths.ROOT / "packaging/README.md").read_text()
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


def test_the_readme_builds_packages_that_apt_installs_from_a_signed_repository(release, tmp_path):
    builder = make(release, "root", "package")
    for command in ("apt-get update", printed("apt-get build-dep"), printed("scripts/package")):
        must(builder, command)
    must(builder, "apt-get install --no-install-recommends lintian")
    assert debian.findings(must(builder, f"{debian.LINTIAN} /tmp/*.dsc /tmp/*.deb").screen) == []
    debian.make_repository(tmp_path, **{RELEASES[release]: builder.root / "tmp"})
    builder.remove()

    # This second system has no library that the build has installed.
    system = make(release, "root", "repository")
    shutil.copy(tmp_path / "failoverd.gpg", system.sources)
    commands = re.search(r"^    install .*failoverd.gpg.*\n(?:    .*\n)+", PACKAGING, re.M)[0]
    with debian.serve(tmp_path) as url:
        for line in commands.replace("\\\n", "").splitlines():
            must(system, line.strip().replace("URL", url).replace("SUITE", RELEASES[release]))
        must(system, "failoverd version")
        must(system, "apt install failoverd-web failoverd-drivers")
        assert "cleanup failed" not in must(system, "apt install failoverd-witness").screen
        must(system, "failoverd version")
        must(system, "apt purge '*failoverd*' && test ! -e /etc/failoverd")
    system.remove()

# SPDX-License-Identifier: Apache-2.0
"""The packages for Debian: what is in them, and that anybody can make the same."""

import hashlib
import shutil

from conftest import ROOT, files_of, make_packages, run


def digests(made):
    return {name: hashlib.sha256(path.read_bytes()).hexdigest() for name, path in made.items()}


def test_a_build_elsewhere_gives_the_same_bytes(packages, tmp_path):
    """Compiled again in another directory, as a user with other habits: only that shows what a
    compiler writes of them into a program. Without a cache, which might know the first one."""
    source = tmp_path / "a directory with a longer name"
    shutil.copytree(ROOT, source, symlinks=True,
                    ignore=shutil.ignore_patterns(".git", "build*", "__pycache__", "tests"))
    again = make_packages(tmp_path / "out", source=source, umask=0o077, CCACHE_DISABLE="1",
                          LC_ALL="C.UTF-8", TZ="Pacific/Kiritimati")
    assert sorted(packages) == ["failoverd", "failoverd-drivers", "failoverd-web",
                                "failoverd-witness"]
    assert digests(again) == digests(packages)


def test_the_package_of_a_witness_has_little_beside_the_program(unpacked):
    witness, node = files_of(unpacked["failoverd-witness"]), files_of(unpacked["failoverd"])
    assert witness - node == {"usr/lib/systemd/system/failoverd.service.d/witness.conf"}
    assert {"usr/sbin/failoverd", "usr/sbin/failoverd-tools"} <= witness
    assert len(witness) < len(node)


def test_no_file_is_in_the_package_of_the_daemon_and_in_that_of_the_web_server(unpacked):
    assert "usr/sbin/failoverd-web" in files_of(unpacked["failoverd-web"])
    assert files_of(unpacked["failoverd-web"]) & files_of(unpacked["failoverd"]) == set()


def test_the_drivers_and_their_drop_in_have_a_package_of_their_own(packages, unpacked):
    drivers, node = files_of(unpacked["failoverd-drivers"]), files_of(unpacked["failoverd"])
    assert "usr/lib/systemd/system/failoverd.service.d/failoverd-drivers.conf" in drivers
    assert not drivers & node and not (unpacked["failoverd"] / "usr/libexec").exists()
    assert "python3" in run("dpkg-deb", "--field", packages["failoverd-drivers"], "Depends")
    assert "python3" not in run("dpkg-deb", "--field", packages["failoverd"], "Depends")
    # It finds its modules.
    driver = unpacked["failoverd-drivers"] / "usr/libexec/failoverd/drivers/postgresql"
    assert run("/usr/bin/python3", "-BES", driver, "status",
               env={"FAILOVERD_PARAM_data": "/nowhere"}) == "state=empty\n"

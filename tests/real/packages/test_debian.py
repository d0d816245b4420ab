# SPDX-License-Identifier: Apache-2.0
"""What is in the packages for Debian."""

from real.packages.conftest import BUILT, files_of, program_of, run
from lab import debian


def test_lintian_finds_no_fault(artifacts, packages):
    (source,) = artifacts.glob("*.dsc")
    assert debian.findings(run(*debian.LINTIAN.split(), source, *packages.values())) == []


def test_the_builder_is_the_maintainer(artifacts, packages):
    (source,) = artifacts.glob("*.dsc")
    for package in packages.values():
        maintainer = run("dpkg-deb", "--field", package, "Maintainer")
        assert f"Maintainer: {maintainer}" in source.read_text()
        assert BUILT or maintainer == "Tester <tester@example.org>\n"


def test_the_package_of_a_witness_has_little_beside_the_program(unpacked):
    witness, node = files_of(unpacked["failoverd-witness"]), files_of(unpacked["failoverd"])
    assert witness - node == {"usr/lib/systemd/system/failoverd.service.d/witness.conf"}
    assert {"usr/sbin/failoverd", "usr/sbin/failoverd-tools"} <= witness
    assert {
        "usr/lib/systemd/system/failoverd-port.service",
        "usr/lib/tmpfiles.d/failoverd.conf",
    } <= witness
    assert len(witness) < len(node)


def test_no_file_is_in_the_package_of_the_daemon_and_in_that_of_the_web_server(unpacked):
    assert "usr/sbin/failoverd-web" in files_of(unpacked["failoverd-web"])
    assert files_of(unpacked["failoverd-web"]) & files_of(unpacked["failoverd"]) == set()


def test_the_drivers_and_their_drop_in_have_a_package_of_their_own(packages, unpacked):
    drivers, node = files_of(unpacked["failoverd-drivers"]), files_of(unpacked["failoverd"])
    assert "usr/lib/systemd/system/failoverd.service.d/failoverd-drivers.conf" in drivers
    assert "usr/libexec/failoverd/drivers/postgresql-shim.so" in drivers
    assert not drivers & node and not (unpacked["failoverd"] / "usr/libexec").exists()
    assert "python3" in run("dpkg-deb", "--field", packages["failoverd-drivers"], "Depends")
    assert "python3 (<<" not in run("dpkg-deb", "--field", packages["failoverd-drivers"], "Depends")
    assert "python3" not in run("dpkg-deb", "--field", packages["failoverd"], "Depends")
    # It finds its modules.
    driver = unpacked["failoverd-drivers"] / "usr/libexec/failoverd/drivers/postgresql"
    assert (
        run("/usr/bin/python3", "-BES", driver, "status", env={"FAILOVERD_PARAM_data": "/nowhere"})
        == "state=empty\n"
    )


def test_the_page_for_cockpit_runs_the_program_where_its_package_puts_it(unpacked):
    page = unpacked["cockpit-failoverd"] / "usr/share/cockpit/failoverd"
    assert {"index.html", "console.css", "console.js", "manifest.json"} == files_of(page)
    assert program_of((page / "console.js").read_text()) in files_of(unpacked["failoverd"])

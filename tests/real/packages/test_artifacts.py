# SPDX-License-Identifier: Apache-2.0
"""The directory of a release as a whole, and that anybody can make the same."""

import hashlib
import json
import os

import pytest

from real.packages.conftest import BUILT, MAINTAINER, VERSION, run

NAMES = [
    "cockpit-failoverd",
    "failoverd",
    "failoverd-ansible",
    "failoverd-drivers",
    "failoverd-web",
    "failoverd-witness",
]


def sums_in(directory):
    return {
        path.name: hashlib.sha256(path.read_bytes()).hexdigest()
        for path in directory.iterdir()
        if path.name != "SHA256SUMS"
    }


def programs_in(artifact, place):
    """The content of each compiled one, by name."""
    place.mkdir()
    run(
        *{
            ".deb": ["dpkg-deb", "--extract", artifact, "."],
            ".xz": ["tar", "-xf", artifact],
            ".msi": ["msiextract", artifact],
        }[artifact.suffix],
        cwd=place,
    )
    if artifact.suffix == ".msi":
        run("sh", "-c", 'msiinfo extract "$0" Binary.actions >actions.dll', artifact, cwd=place)
    files = [(path.name, path.read_bytes()) for path in place.rglob("*") if path.is_file()]
    return {name: content for name, content in files if content.startswith((b"\x7fELF", b"MZ"))}


def test_the_checksums_cover_every_file(artifacts):
    lines = (artifacts / "SHA256SUMS").read_text().splitlines()
    assert dict(line.split()[::-1] for line in lines) == sums_in(artifacts)


def test_all_have_the_version_of_the_source(artifacts):
    expected = [f"{name} {VERSION}" for name in NAMES]
    assert (
        sorted(
            run("dpkg-deb", "--show", "--showformat", "${Package} ${Version}", path)
            for path in artifacts.glob("*.deb")
        )
        == expected
    )
    assert (
        sorted(
            run("rpm", "-qp", "--queryformat", "%{NAME} %{VERSION}", path)
            for path in artifacts.glob("*.rpm")
        )
        == expected
    )
    properties = run("msiinfo", "export", artifacts / "failoverd.msi", "Property")
    assert f"ProductVersion\t{VERSION}" in properties.splitlines()
    assert (artifacts / f"failoverd-{VERSION}-{os.uname().machine}.tar.xz").exists()
    assert f"version: '{VERSION}'" in run(
        "tar", "-xOf", artifacts / f"failoverd-{VERSION}.tar.gz", f"failoverd-{VERSION}/meson.build"
    )


def test_each_compiled_program_has_its_bill_beside_the_artifact(artifacts, tmp_path):
    """But for those of rpm: packaging/README.md says why."""
    shipped = {
        f"{artifact.name}.{name}.spdx.json": hashlib.sha256(content).hexdigest()
        for artifact in artifacts.iterdir()
        if artifact.suffix in (".deb", ".xz", ".msi")
        for name, content in programs_in(artifact, tmp_path / artifact.name).items()
    }
    described = {
        path.name: json.loads(path.read_text())["packages"][0]["checksums"][0]
        for path in artifacts.glob("*.spdx.json")
    }
    assert shipped and {name: it["checksumValue"] for name, it in described.items()} == shipped


def test_the_bill_of_the_installer_names_what_is_inside(artifacts):
    bill = json.loads((artifacts / "failoverd.msi.failoverd-web.exe.spdx.json").read_text())
    linked = {
        relation["relatedSpdxElement"]
        for relation in bill["relationships"]
        if relation["relationshipType"] == "STATIC_LINK"
    }
    inside = {part["name"]: part for part in bill["packages"] if part["SPDXID"] in linked}
    assert {
        "cJSON",
        "inih",
        "libmicrohttpd",
        "libsodium",
        "libuv",
        "mingw-w64-x86-64-dev",
    } <= inside.keys()
    assert [name for name, part in inside.items() if part["licenseDeclared"] == "NOASSERTION"] == []
    # Debian's versions, which have a revision: not those in the names of the directories.
    assert all("-" in part["versionInfo"] for part in inside.values())


@pytest.mark.long
def test_a_build_elsewhere_gives_the_same_bytes(repository, artifacts, tmp_path):
    """Compiled again in another directory, as a user with other habits: only that shows what a
    compiler writes of them into a program. Without a cache, which might know the first one."""
    source = tmp_path / "a directory with a longer name"
    run("git", "-c", "safe.directory=*", "clone", repository, source, umask=0o077)
    (source / "daemon/main/main.c").write_text("not committed")
    run(
        source / "scripts/package-all",
        tmp_path / "again",
        umask=0o077,
        env=os.environ
        | ({} if BUILT else MAINTAINER)
        | {
            "CCACHE_DISABLE": "1",
            "CFLAGS": "-O0",
            "DEB_BUILD_OPTIONS": "noopt nostrip",
            "LC_ALL": "C.UTF-8",
            "SOURCE_DATE_EPOCH": "1",
            "TZ": "Pacific/Kiritimati",
        },
    )
    assert sums_in(tmp_path / "again") == sums_in(artifacts)

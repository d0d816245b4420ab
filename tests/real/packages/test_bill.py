# SPDX-License-Identifier: Apache-2.0
"""The software bill of materials in each package (SPDX 2.3)."""

import hashlib
import json
import re

import pytest

from real.packages.conftest import run

PROGRAMS = {
    "failoverd": "failoverd",
    "failoverd-witness": "failoverd",
    "failoverd-web": "failoverd-web",
}
#: What the specification demands of a document and of each package in it.
OF_DOCUMENT = {"spdxVersion", "dataLicense", "SPDXID", "name", "documentNamespace", "creationInfo"}
OF_PACKAGE = {"name", "SPDXID", "downloadLocation"}


@pytest.fixture(params=PROGRAMS)
def package(request):
    return request.param


@pytest.fixture
def bill(unpacked, package):
    path = unpacked[package] / f"usr/share/doc/{package}/{PROGRAMS[package]}.spdx.json"
    return json.loads(path.read_text())


def related(bill, kind):
    return {
        relation["relatedSpdxElement"]
        for relation in bill["relationships"]
        if relation["relationshipType"] == kind
    }


def test_it_is_about_the_program_that_is_shipped(unpacked, package, bill):
    program = unpacked[package] / "usr/sbin" / PROGRAMS[package]
    (described,) = (
        part for part in bill["packages"] if part["SPDXID"] in related(bill, "DESCRIBES")
    )
    assert described["checksums"] == [
        {"algorithm": "SHA256", "checksumValue": hashlib.sha256(program.read_bytes()).hexdigest()}
    ]


def test_it_names_the_libraries_that_the_package_depends_on(packages, package, bill):
    """Most of which dpkg-shlibdeps finds in its own way."""
    depends = run("dpkg-deb", "--field", packages[package], "Depends")
    libraries = set(re.findall(r"\blib[\w.+-]+", depends))
    loaded = {
        relation["spdxElementId"]
        for relation in bill["relationships"]
        if relation["relationshipType"] == "RUNTIME_DEPENDENCY_OF"
    }
    # A witness runs no services, which is what the program loads a library for.
    used = related(bill, "DYNAMIC_LINK") | (set() if package == "failoverd-witness" else loaded)
    parts = {part["name"]: part for part in bill["packages"] if part["SPDXID"] in used}
    assert "libsodium23" in parts and set(parts) == libraries
    assert package != "failoverd" or "libsystemd0" in parts
    assert [name for name, part in parts.items() if part["licenseDeclared"] == "NOASSERTION"] == []


def test_it_is_complete(bill):
    assert OF_DOCUMENT <= bill.keys()
    assert all(OF_PACKAGE <= part.keys() for part in bill["packages"])
    names = [part["SPDXID"] for part in bill["packages"]]
    assert len(names) == len(set(names))
    assert {
        relation[end]
        for relation in bill["relationships"]
        for end in ("spdxElementId", "relatedSpdxElement")
    } == {bill["SPDXID"], *names}

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints a software bill of materials (SPDX 2.3, JSON) of a program: the libraries that the linker
recorded in it, and the packages whose headers the compiler read for it.

usage: sbom.py VERSION BUILD_DIRECTORY TARGET PROGRAM [INPUTS]

TARGET is the program in the build directory, PROGRAM the file that is shipped. For a static
program for Linux, INPUTS is what the linker wrote with --dependency-file. SOURCE_DATE_EPOCH is the
time of the document. Only for Debian and its relatives, whose packages it names.
"""

import datetime
import hashlib
import json
import os
import platform
import re
import subprocess
import sys
import uuid
from pathlib import Path

#: Of what each source package contributes to the program, not of all that is in it.
LICENSES = {
    "cjson": "MIT",
    "curl": "curl",
    "elfutils": "LGPL-3.0-or-later OR GPL-2.0-or-later",
    "gcc": "GPL-3.0-or-later WITH GCC-exception-3.1",
    "gcc-mingw-w64": "GPL-3.0-or-later WITH GCC-exception-3.1",
    "glibc": "LGPL-2.1-or-later",
    "inih": "BSD-3-Clause",
    "libinih": "BSD-3-Clause",
    "libbpf": "LGPL-2.1-only OR BSD-2-Clause",
    "libmicrohttpd": "LGPL-2.1-or-later",
    "libmnl": "LGPL-2.1-or-later",
    "libsodium": "ISC",
    "libuv": "MIT",
    "libuv1": "MIT",
    "linux": "GPL-2.0-only WITH Linux-syscall-note",
    "llvm-toolchain": "Apache-2.0 WITH LLVM-exception",
    "mingw-w64": "ZPL-2.1",
    "openssl": "Apache-2.0",
    "systemd": "LGPL-2.1-or-later",
    "zlib": "Zlib",
}
#: Packages of libraries that the program loads when it needs them, by the file it asks for. Others
#: that it can do without, such as libcurl, are not listed.
LOADED = {b"libsystemd.so.0": "libsystemd0"}
#: What clang adds to every program for Windows, from the directories of this compiler.
MINGW_GCC = "x86_64-w64-mingw32-gcc"
MINGW_ARCHIVES = ("libgcc.a", "libmingw32.a", "libmingwex.a")
SUBPROJECTS = Path(__file__).resolve().parents[1] / "subprojects"
FIELDS = "${Package}\t${Version}\t${source:Package}\t${source:Version}\t${Architecture}\n"


def output(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def libraries(program):
    """Paths of those that the program itself asks for."""
    needed = re.findall(r"\(NEEDED\).*\[(.*)\]", output("readelf", "--dynamic", program))
    found = dict(re.findall(r"(\S+) => (\S+)", output("ldd", program)))
    return {os.path.realpath(found[name]) for name in needed if name in found}


def subprojects(text):
    """(name, version) of each whose archive the text names. A source from scripts/fetch-sources
    has Debian's patches, so its version includes Debian's revision."""
    found = set()
    for directory in re.findall(r"\bsubprojects/([^/\s]+)/\S+\.a\b", text):
        name, version = re.fullmatch(r"(.+)-[vr]?([0-9.]+)", directory).groups()
        changes = SUBPROJECTS / directory / "debian/changelog"
        if changes.exists():
            version = re.search(r"\((.+?)\)", changes.read_text(encoding="utf-8"))[1]
        found.add((name, version))
    return found


def unpackaged_runtimes(files):
    """("gcc", version) if the files include the runtime library of a GCC that dpkg does not know.
    GCC keeps that library in a directory that is named after its version."""
    return {
        ("gcc", Path(path).parent.name)
        for path in files
        if Path(path).name == "libgcc.a" and not packages({path})
    }


def archives(inputs):
    """Paths of those of the system in a static program, and its subprojects."""
    rule = Path(inputs).read_text(encoding="utf-8").split("\n\n")[0]
    paths = [line.strip(" \\").replace("\\ ", " ") for line in rule.splitlines()[1:]]
    files = {os.path.realpath(path) for path in paths if os.path.isabs(path)}
    sources = subprojects(rule) | unpackaged_runtimes(files)
    return {path for path in files if path.startswith("/usr/")}, sources


def archives_for_windows(build, target):
    """The same. The DLLs that it uses are all part of Windows, and are not listed."""
    command = output("ninja", "-C", build, "-t", "commands", "-s", target)
    return (
        {
            os.path.realpath(output(MINGW_GCC, f"-print-file-name={name}").strip())
            for name in MINGW_ARCHIVES
        },
        subprojects(command),
    )


def headers(build, target):
    """Paths of those of the system that were read for the objects of the target."""
    commands = output("ninja", "-C", build, "-t", "commands", target)
    objects = set(re.findall(r" -o (\S+\.o)\b", commands))
    read, found = False, set()
    for line in output("ninja", "-C", build, "-t", "deps").splitlines():
        if line.startswith("    "):
            if read and line.strip().startswith("/usr/"):
                found.add(os.path.realpath(line.strip()))
        else:
            read = line.split(":")[0] in objects
    return found


def packages(paths):
    """Names of the installed packages that have these files. Some list them below /lib."""
    names = set()
    asked = sorted(paths | {path.removeprefix("/usr") for path in paths})
    done = subprocess.run(["dpkg-query", "--search", *asked], capture_output=True, text=True)
    for line in done.stdout.splitlines():
        owners, path = line.rsplit(": ", 1)
        if path in asked:
            names.update(owners.split(", "))
    return names


def identifier(name):
    return "SPDXRef-" + re.sub(r"[^A-Za-z0-9.-]", "-", name)


def describe(name, version, license_of, **more):
    return {
        "name": name,
        "SPDXID": identifier(name),
        "versionInfo": version,
        "downloadLocation": "NOASSERTION",
        "filesAnalyzed": False,
        "licenseConcluded": "NOASSERTION",
        "licenseDeclared": license_of or "NOASSERTION",
        "copyrightText": "NOASSERTION",
        **more,
    }


def describe_package(name):
    """One of the distribution."""
    fields = output("dpkg-query", "--show", "--showformat", FIELDS, name).split("\t")
    package, version, source, source_version, architecture = (field.strip() for field in fields)
    # gcc-12 and llvm-toolchain-14 have their version in the name.
    license_of = LICENSES.get(source, LICENSES.get(re.sub(r"-[0-9.]+$", "", source)))
    locator = (
        f"pkg:deb/{platform.freedesktop_os_release()['ID']}/{package}@"
        f"{version.replace(':', '%3A')}?arch={architecture}"
    )
    return describe(
        package,
        version,
        license_of,
        sourceInfo=f"source package {source} {source_version}",
        externalRefs=[
            {
                "referenceCategory": "PACKAGE-MANAGER",
                "referenceType": "purl",
                "referenceLocator": locator,
            }
        ],
    )


def document(version, build, target, program, inputs=None):
    with open(program, "rb") as file:
        content = file.read()
    digest = hashlib.sha256(content).hexdigest()
    name = os.path.basename(program)
    is_for_windows = content.startswith(b"MZ")
    if is_for_windows:
        files, sources = archives_for_windows(build, target)
    else:
        files, sources = archives(inputs) if inputs else (libraries(program), set())
    link = "STATIC_LINK" if inputs or is_for_windows else "DYNAMIC_LINK"
    linked = packages(files)
    loaded = {package for name, package in LOADED.items() if name in content}
    included = packages(headers(build, target)) - linked - loaded
    created = datetime.datetime.fromtimestamp(
        int(os.environ["SOURCE_DATE_EPOCH"]), datetime.timezone.utc
    )
    itself = describe(
        name,
        version,
        "Apache-2.0",
        primaryPackagePurpose="APPLICATION",
        checksums=[{"algorithm": "SHA256", "checksumValue": digest}],
    )
    within = [
        describe(source, number, LICENSES.get(source.lower())) for source, number in sorted(sources)
    ] + list(map(describe_package, sorted(linked)))
    later = list(map(describe_package, sorted(loaded)))
    read = list(map(describe_package, sorted(included)))
    relations = [("SPDXRef-DOCUMENT", "DESCRIBES", itself["SPDXID"])]
    relations += [(itself["SPDXID"], link, part["SPDXID"]) for part in within]
    relations += [(part["SPDXID"], "RUNTIME_DEPENDENCY_OF", itself["SPDXID"]) for part in later]
    relations += [(part["SPDXID"], "BUILD_DEPENDENCY_OF", itself["SPDXID"]) for part in read]
    return {
        "spdxVersion": "SPDX-2.3",
        "dataLicense": "CC0-1.0",
        "SPDXID": "SPDXRef-DOCUMENT",
        "name": f"{name}-{version}",
        "documentNamespace": f"urn:uuid:{uuid.uuid5(uuid.NAMESPACE_OID, digest)}",
        "creationInfo": {
            "created": created.strftime("%Y-%m-%dT%H:%M:%SZ"),
            "creators": ["Tool: failoverd-sbom"],
        },
        "packages": [itself, *within, *later, *read],
        "relationships": [
            {"spdxElementId": one, "relationshipType": what, "relatedSpdxElement": other}
            for one, what, other in relations
        ],
    }


if __name__ == "__main__":
    if len(sys.argv) not in (5, 6):
        sys.exit(__doc__)
    print(json.dumps(document(*sys.argv[1:]), indent=2))

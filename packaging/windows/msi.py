#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Builds failoverd.msi from failoverd.wxs. Unsigned, the same inputs give the same bytes; their
time is SOURCE_DATE_EPOCH, or that of the last commit."""

import argparse
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import uuid
from pathlib import Path
from xml.dom import minidom

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
#: The UpgradeCode, from which all other codes are derived. It must never change.
FAMILY = uuid.UUID("c3f1a9d4-6b27-4e85-a1d0-59e7b8c24f36")
#: Below Program Files. PowerShell 7 searches the modules of 5.1, too.
PROGRAMS, MODULE = Path("failoverd"), Path("WindowsPowerShell/Modules/Failoverd")
SIGNED = (".exe", ".dll", ".ps1", ".psm1", ".psd1", ".ps1xml")
#: A custom action in a DLL of the package, run as SYSTEM and only in a rollback, which continues
#: if it fails.
ROLLBACK = 0x1 | 0x40 | 0x100 | 0x400 | 0x800
#: What wixl cannot express; see tests/real/assumptions/wixl-omits-file-versions-and-rollback.sh.
QUERIES = [
    "CREATE TABLE `Environment` (`Environment` CHAR(72) NOT NULL, `Name` CHAR(255) NOT NULL "
    "LOCALIZABLE, `Value` CHAR(255) LOCALIZABLE, `Component_` CHAR(72) NOT NULL "
    "PRIMARY KEY `Environment`)",
    "INSERT INTO `Environment` (`Environment`, `Name`, `Value`, `Component_`) "
    "VALUES ('path', '=-*PATH', '[~];[INSTALLDIR]', 'location')",
    # The table has no way to ask for elevation, and the program must not: it is a service, too.
    "INSERT INTO `Shortcut` (`Shortcut`, `Directory_`, `Name`, `Component_`, `Target`, "
    "`Arguments`, `Description`, `WkDir`) VALUES ('console', 'ProgramMenuFolder', "
    "'FAILOV~1|failoverd console', 'location', "
    r"'[System64Folder]WindowsPowerShell\v1.0\powershell.exe', "
    r"""'-NoProfile -Command Start-Process .\failoverd-web.exe \"--console --open\" """
    "-Verb RunAs', 'Shows and moves the roles of the cluster in the browser', 'INSTALLDIR')",
    *(
        f"INSERT INTO `InstallExecuteSequence` (`Action`, `Sequence`) VALUES {row}"
        for row in (
            ("RemoveShortcuts", 3200),
            ("RemoveEnvironmentStrings", 3300),
            ("CreateShortcuts", 4500),
            ("WriteEnvironmentStrings", 5200),
        )
    ),
    # Others do not reach the privileged part from a console that is not elevated.
    "UPDATE `Property` SET `Value` = 'PREVIOUS;NEWER;INSTALLDIR;DASHBOARD;PURGE;"
    "DASHBOARD_CLIENTS' "
    "WHERE `Property` = 'SecureCustomProperties'",
    # A search runs only once, and has to run in the privileged part.
    "DELETE FROM `InstallUISequence` WHERE `Action` = 'AppSearch'",
]


def output(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, **options).stdout


def code(name):
    return str(uuid.uuid5(FAMILY, name)).upper()


def identifier(path):
    return "_" + code(path.as_posix().lower()).replace("-", "")


def files_below(directory):
    return sorted(path.relative_to(directory) for path in directory.rglob("*") if path.is_file())


def source_time():
    if "SOURCE_DATE_EPOCH" in os.environ:
        return int(os.environ["SOURCE_DATE_EPOCH"])
    try:
        return int(output("git", "-C", ROOT, "log", "-1", "--format=%ct"))
    except (OSError, subprocess.CalledProcessError):
        return int((ROOT / "meson.build").stat().st_mtime)


def contents(options):
    """The source of each file, by its path below Program Files."""
    scripts, examples = ROOT / "scripts/windows", ROOT / "examples/windows"
    found = {PROGRAMS / program.name: program for program in options.programs}
    found |= {PROGRAMS / "manuals" / f"{page.stem}.html": page for page in options.manuals}
    found |= {PROGRAMS / "examples" / path: examples / path for path in files_below(examples)}
    found |= {
        (MODULE.parent if path.parts[0] == MODULE.name else PROGRAMS) / path: scripts / path
        for path in files_below(scripts)
        if path.suffix not in (".build", ".c")
    }
    # As failoverd.ps1, PowerShell would run it in place of the program.
    found[PROGRAMS / "completion.ps1"] = ROOT / "scripts/completion/failoverd.ps1"
    found[PROGRAMS / "manuals/manual.css"] = HERE / "manual.css"
    found[PROGRAMS / "licenses/failoverd.txt"] = ROOT / "LICENSE"
    for name in "LICENSE", "LICENSE.txt", "COPYING":
        found |= {
            PROGRAMS / "licenses" / f"{library}.txt": path
            for library in ("cJSON", "inih", "libmicrohttpd", "libsodium", "libuv")
            for path in ROOT.glob(f"subprojects/{library}-*/{name}")
        }
    return found


def as_html(options, page):
    return output(sys.executable, ROOT / "man/render.py", "html", options.version, page)


def sign(options, path):
    if options.sign:
        signed = path.with_stem("signed")
        output(
            "osslsigncode",
            "sign",
            "-h",
            "sha256",
            "-n",
            "failoverd",
            *options.sign,
            "-in",
            path,
            "-out",
            signed,
        )
        signed.replace(path)


def stage(options, source, target):
    target.parent.mkdir(parents=True, exist_ok=True)
    if target.suffix in (".exe", ".dll"):
        output(options.strip, "-o", target, source)
    else:
        text = as_html(options, source) if source in options.manuals else source.read_bytes()
        target.write_bytes(re.sub(rb"\r?\n", b"\r\n", text))  # for Notepad before 2018
    if target.suffix in SIGNED:
        sign(options, target)
    os.utime(target, (options.time, options.time))


def add(parent, tag, **attributes):
    element = parent.appendChild(parent.ownerDocument.createElement(tag))
    for name, value in attributes.items():
        element.setAttribute(name, str(value))
    return element


def add_files(product, paths, version):
    """Returns the queries that complete them."""
    _, top, programs, _ = product.getElementsByTagName("Directory")
    (feature,) = product.getElementsByTagName("Feature")
    directories = {Path(): top, PROGRAMS: programs}
    for path in paths:
        for above in reversed(path.parents):
            if above not in directories:
                directories[above] = add(
                    directories[above.parent], "Directory", Id=identifier(above), Name=above.name
                )
        name = identifier(path)
        component = add(
            directories[path.parent], "Component", Id=name, Guid=code(name), Win64="yes"
        )
        add(component, "File", Id=name, Name=path.name, Source=path, KeyPath="yes")
        add(feature, "ComponentRef", Id=name)
    # wixl records no versions, and to Windows Installer any version is newer than none. That of
    # the programs ends in 0, so another build replaces them whatever REINSTALLMODE says.
    return [
        f"UPDATE `File` SET `Version` = '{version}.1', `Language` = '1033' "
        f"WHERE `File` = '{identifier(path)}'"
        for path in paths
        if path.suffix == ".exe"
    ]


def add_actions(product):
    """Returns the queries that complete them."""
    queries = []
    for step in product.getElementsByTagName("Custom"):
        name = step.getAttribute("Action")
        if not name.islower():
            continue
        function = name.removeprefix("rollback.")
        add(
            product,
            "CustomAction",
            Id=name,
            BinaryKey="actions",
            DllEntry="msi_action",
            Execute="deferred",
            Impersonate="no",
        )
        # A deferred action sees only the property that has its name.
        add(
            product,
            "CustomAction",
            Id=f"data.{name}",
            Property=name,
            Impersonate="yes",
            Value=f"{function}|[INSTALLDIR]|[DASHBOARD]|[DASHBOARD_CLIENTS]",
        )
        add(
            step.parentNode,
            "Custom",
            Action=f"data.{name}",
            Sequence=int(step.getAttribute("Sequence")) - 1,
        )
        if function != name:
            queries.append(
                f"UPDATE `CustomAction` SET `Type` = {ROLLBACK} WHERE `Action` = '{name}'"
            )
    return queries


def summary(package, seconds):
    """A table that replaces the random package code and the times of wixl."""
    when = time.strftime("%Y/%m/%d %H:%M:%S", time.gmtime(seconds))
    return (
        "PropertyId\tValue\r\ni2\tl255\r\n_SummaryInformation\tPropertyId\r\n"
        f"9\t{{{package}}}\r\n12\t{when}\r\n13\t{when}\r\n"
    )


def build(options, files, work):
    for path, source in (files | {Path("actions.dll"): options.actions}).items():
        stage(options, source, work / path)
    document = minidom.parse(str(HERE / "failoverd.wxs"))
    (product,) = document.getElementsByTagName("Product")
    queries = QUERIES + add_files(product, sorted(files), options.version) + add_actions(product)
    (work / "whole.wxs").write_text(document.toxml())
    digest = hashlib.sha256(
        repr(queries).encode() + b"".join((work / path).read_bytes() for path in files_below(work))
    ).hexdigest()
    (work / "summary.idt").write_text(summary(code(f"package {digest}"), options.time))
    output(
        "wixl",
        "--arch",
        "x64",
        "-D",
        f"version={options.version}",
        "-D",
        f"family={str(FAMILY).upper()}",
        "-D",
        f"product={code(f'product {digest}')}",
        "-o",
        "made.msi",
        "whole.wxs",
        cwd=work,
    )
    output(
        "msibuild",
        "made.msi",
        "-i",
        "summary.idt",
        *(word for query in queries for word in ("-q", query)),
        cwd=work,
    )
    sign(options, work / "made.msi")
    shutil.copyfile(work / "made.msi", options.output)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--output", required=True)
    parser.add_argument("--version", required=True)
    parser.add_argument("--strip", required=True, help="the program of that name")
    parser.add_argument("--actions", required=True, type=Path, help="the DLL of msi_actions.c")
    parser.add_argument("--programs", required=True, type=Path, nargs="+")
    parser.add_argument("--manuals", required=True, type=Path, nargs="+")
    parser.add_argument("--depfile", type=Path, help="for ninja")
    parser.add_argument("--sign", nargs=argparse.REMAINDER, help="options of `osslsigncode sign`")
    options = parser.parse_args()
    options.time = source_time()
    os.environ.update(SOURCE_DATE_EPOCH=str(options.time), TZ="UTC")
    files = contents(options)
    with tempfile.TemporaryDirectory() as work:
        build(options, files, Path(work))
    if options.depfile:
        # With the directories, so that a new file counts.
        read = {
            *files.values(),
            *(path.parent for path in files.values() if "windows" in path.parts),
        }
        names = " ".join(str(path).replace(" ", r"\ ") for path in sorted(read))
        options.depfile.write_text(f"{options.output}: {names}\n")


if __name__ == "__main__":
    main()

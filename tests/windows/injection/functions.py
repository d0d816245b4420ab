#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Reads functions.ini, and compares it with the functions of Windows that the programs call.

usage: functions.py rows                       prints the table as C, for injector.c
       functions.py check NM GCC ARCHIVE...    fails if the programs call a function that it lacks
"""

import configparser
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
SOURCES = [HERE.parents[2] / "daemon", HERE.parents[2] / "tools"]
RETURNS = {"zero": "RETURNS_ZERO", "minus one": "RETURNS_MINUS_ONE", "code": "RETURNS_CODE"}
#: The names of all other errors lack "ERROR_" in the table.
WHOLE_NAME = re.compile(r"WSA|RPC_|FWP_|STATUS_|DNS_|E_|CRYPT_|NTE_|SEC_")
#: The linker finds these libraries without a name in the sources.
LINKED = {"advapi32", "iphlpapi", "kernel32", "msi", "netapi32", "ws2_32"}


def table():
    """Returns the section of each function."""
    parser = configparser.ConfigParser()
    parser.read(HERE / "functions.ini", encoding="ascii")
    found = {}
    for names in parser.sections():
        section = parser[names]
        assert set(section) <= {"returns", "errors", "answers", "rights"}, names
        assert section["returns"] in (RETURNS if "errors" in section else ["never"]), names
        for name in names.split():
            assert name not in found, f"{name} is listed twice"
            found[name] = section
    return found


def errors():
    """Returns the errors of each function that has any."""
    return {name: row["errors"].split() for name, row in table().items() if "errors" in row}


def print_rows():
    sections = table()
    for name, names in errors().items():
        numbers = ", ".join(
            f"(DWORD){'' if WHOLE_NAME.match(error) else 'ERROR_'}{error}" for error in names
        )
        print(f'{{"{name}", {RETURNS[sections[name]["returns"]]}, {{{numbers}}}}},')


def output_of(*command):
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


def called(nm, gcc, archives):
    """A function counts if an object needs it, or if a source calls it or has its name as a string.
    The sources also cover what this build leaves out, such as the installer's library."""
    texts = [
        path.read_text()
        for top in SOURCES
        for path in top.rglob("*.c")
        if "linux" not in path.relative_to(top).parts
    ]
    text = "".join(text for text in texts if "windows" in text)
    exported = set()
    for library in LINKED | set(re.findall(r'"(\w+)\.dll"', text)):
        path = Path(output_of(gcc, f"-print-file-name=lib{library}.a").strip())
        if path.is_absolute() and library not in ("msvcrt", "ntdll"):
            exported |= set(re.findall(r"__imp_(\w+)", path.read_bytes().decode("latin-1")))
    needed = set(re.findall(r" U (?:__imp_)?(\w+)", output_of(nm, "-u", *archives)))
    assert "OpenServiceW" in needed & exported, "the objects or the libraries cannot be read"
    named = set(re.findall(r'"(\w*[A-Z]\w*)"', text))
    needed |= set(re.findall(r"\b([A-Z][a-z]\w+)\(", text))
    # msvcrt.dll and ntdll.dll export a C library, and mingw-w64 lacks some libraries.
    native = {name for name in named if re.match(r"(Nt|Rtl|QueryInterrupt)[A-Z]", name)}
    return (needed | named) & exported | native


def check(nm, gcc, *archives):
    listed, used = set(table()), called(nm, gcc, archives)
    for name in sorted(used - listed):
        print(f"{name} is called: add its errors and rights to {HERE / 'functions.ini'}")
    print(f"{len(used)} functions are called, and {len(listed)} are listed")
    print("listed, but not in this build:", *sorted(listed - used))
    return 1 if used - listed else 0


if __name__ == "__main__":
    sys.exit(print_rows() if sys.argv[1] == "rows" else check(*sys.argv[2:]))

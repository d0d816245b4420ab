#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Every program and library that is shipped loads on Windows Server 2016 without another file: all
that it imports is in imports.txt, under the very DLL that it names.

usage: imports.py OBJDUMP BINARY...
"""

import re
import subprocess
import sys
from pathlib import Path

LIST = Path(__file__).with_name("imports.txt")
ADVICE = f"""
Windows refuses to load a program if a single import is missing. Look each function up in
Microsoft's documentation. If "Requirements" names this DLL and Windows Server 2012 R2 or older, add
the function to {LIST}. Otherwise call it through system_function, and handle its
absence; if a library calls it, see daemon/platform/windows/imports.c."""


def sections(text):
    """(DLL, function) of each word below a line "[DLL]"."""
    parts = re.split(r"^\[(.*)\]$", re.sub(r"#.*", "", text), flags=re.M)[1:]
    return {(dll, name) for dll, names in zip(parts[::2], parts[1::2]) for name in names.split()}


def imports(objdump, binary):
    """(DLL, function) of each. An import by number has the name "<none>"."""
    text = subprocess.run(
        [objdump, "-p", binary], check=True, capture_output=True, text=True
    ).stdout
    tables = re.findall(r"^\tDLL Name: (\S+)\n.*\n((?:\t.+\n)+)", text, re.M)
    assert tables and len(tables) == text.count("DLL Name:"), f"{binary}: cannot read its imports"
    return {
        (dll.lower(), re.search(r"\s[0-9a-f]+ +([A-Za-z_<]\S*)\s*\w*$", row)[1])
        for dll, rows in tables
        for row in rows.splitlines()
    }


def main(objdump, *binaries):
    known, failed = sections(LIST.read_text()), False
    for binary in binaries:
        needed = imports(objdump, binary)
        print(f"{Path(binary).name} has {len(needed)} imports")
        for dll, name in sorted(needed - known):
            print(f"  not known to be in {dll} of Windows Server 2016: {name}")
            failed = True
    return ADVICE if failed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

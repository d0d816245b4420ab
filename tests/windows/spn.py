#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""`check` compares the account that has a role's SPN with that of its service.

usage: spn.py FAILOVERD.EXE FAKE_NTDSAPI.DLL
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

#: Role: the account of its service, the verdict, and a part of the line.
ROWS = {
    "app": ("EXAMPLE\\svc-app$", "ok", "the account that app runs as"),
    "web": ("site@example.org", "ok", "the account that web runs as"),
    "own": ("LocalSystem", "warning", "but own runs as localsystem"),
    "two": (None, "warning", "several accounts"),
    "lost": (None, "warning", "no account"),
}
#: With a resource of type dns the name is not resolved, so no query leaves this host.
ROLE = """[role {0}]
nodes = alpha
resources = {0}, {0}-dns
spn = HTTP/{0}.invalid
[resource {0}]
type = service
unit = spn-{0}
[resource {0}-dns]
type = dns
record = {0}.invalid
server = 127.0.0.1:1
"""


def main(program, library):
    def run(*words):
        return subprocess.run(
            ["wine", *words],
            cwd=place,
            stdout=subprocess.PIPE,
            text=True,
            stdin=subprocess.DEVNULL,
            env=os.environ | overrides,
        ).stdout

    def check():
        return run(
            "./failoverd.exe",
            "check",
            "--config",
            "a.ini",
            "--key",
            "node.key",
            "--state-dir",
            ".",
            "--run-dir",
            ".",
        )

    overrides = {"WINEDLLOVERRIDES": "ntdsapi=n,b;" + os.environ.get("WINEDLLOVERRIDES", "")}
    services = {f"spn-{name}": row[0] for name, row in ROWS.items() if row[0]}
    with tempfile.TemporaryDirectory() as place:
        shutil.copy(program, place)
        shutil.copy(Path(program).with_name("failoverd-tools.exe"), place)
        key = run("./failoverd.exe", "keygen", "--out", "node.key").strip()
        Path(place, "a.ini").write_text(
            f"[cluster]\nname = a\n[node alpha]\naddress = 127.0.0.1\n"
            f"key = {key}\n" + "".join(map(ROLE.format, ROWS))
        )
        said = check()
        assert re.search("^unknown +app spn: cannot query a domain", said, re.M | re.I), said
        installed = Path(os.environ["WINEPREFIX"], "drive_c/windows/system32/ntdsapi.dll")
        original = installed.read_bytes()
        try:
            shutil.copyfile(library, installed)
            for name, account in services.items():
                run("sc", "create", name, "binPath=", "C:\\none.exe", "obj=", account)
            said = check()
        finally:
            installed.write_bytes(original)
            for name in services:
                run("sc", "delete", name)
    for name, (_, verdict, text) in ROWS.items():
        assert re.search(f"^{verdict} +{name} spn: .*{text}", said, re.M | re.I), (name, said)


if __name__ == "__main__":
    main(*sys.argv[1:])

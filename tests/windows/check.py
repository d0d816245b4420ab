#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The first steps on a host: a key, and a configuration that `check` understands.

usage: check.py FAILOVERD.EXE
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

#: No code page of Windows has all of these letters.
KEY = "schl\u00fcssel-\u043a\u043b\u044e\u0447.key"
INI = """[cluster]
name = ledger
[node alpha]
address = 10.0.0.11
key = {key}
[node beta]
address = 10.0.0.12
key = QZ8jFvEG7C3OWQ9/AwGiNiSJnsQs+7mvLSGmcQgEZYA=
[witness w1]
address = 10.0.0.13
key = +DPRJynjG0Zk82voakUwGHzO8VF8C1F0Jb8jYYo4rZw=
[role app]
nodes = alpha, beta
resources = shell, lost, six, far, spooler, split
[resource six]
type = vip
address = fd00::100/64
interface = Ethernet
[resource shell]
type = process
command = 'C:\\windows\\system32\\cmd.exe'
[resource lost]
type = process
command = C:/no/such.exe
[resource far]
type = process
command = //nas/programs/app.exe
secret_files = TOKEN=//nas/secrets/token
[resource split]
type = process
command = C:/Program Files/app.exe
[resource spooler]
type = service
unit = Print Spooler
"""
WANTED = [
    "ok.ini is alpha of cluster ledger (3 members, 1 role)",
    "ok       shell command: C:\\windows\\system32\\cmd.exe",
    "Windows cannot reset TCP connections over IPv6",
    "MISSING  lost command: C:/no/such.exe",
    "warning  far command: //nas/programs/app.exe is on a file share",
    "warning  far secret_files: //nas/secrets/token is on a file share",
    "MISSING  split command: C:/Program: no such file; put a path with blanks in single quotes",
    "MISSING  spooler service: Print Spooler is a display name; the service name is Spooler",
]


def main(binary):
    binary = Path(binary).resolve()

    def run(*arguments):
        return subprocess.run(
            ["wine", binary, *arguments],
            cwd=place,
            capture_output=True,
            stdin=subprocess.DEVNULL,
            text=True,
            errors="replace",
            env=os.environ | {"LC_ALL": "C.UTF-8"},
        )

    with tempfile.TemporaryDirectory() as place:
        made = run("keygen", "--out", KEY)
        (Path(place) / "ok.ini").write_text(INI.format(key=made.stdout.strip()))
        checked = run(
            "check", "--config", "ok.ini", "--key", KEY, "--state-dir", ".", "--run-dir", "."
        )
        fixed = run("service", "fix", "--config", "ok.ini", "--key", KEY)
    assert fixed.returncode == 1 and "the service name is Spooler" in fixed.stderr, fixed
    assert checked.stdout.count("is on a file share") == 2, checked.stdout
    missing = [line for line in WANTED if line not in checked.stdout]
    # The address is of no interface here, and one program is not there.
    if missing or checked.returncode != 1 or "script" in checked.stdout:
        print(
            *missing,
            "not in:",
            made.stderr,
            checked.stdout,
            checked.stderr,
            f"exit code {checked.returncode}",
            sep="\n",
        )
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

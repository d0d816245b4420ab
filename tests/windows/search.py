#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Libraries come only from System32, and programs never from PATH or the working directory.

usage: search.py FAILOVERD ACTOR MARKER.DLL
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

PROBE = "probe", "http", "https://127.0.0.1:1/"
QUERY = "dns", "status", "app.example.org", "192.0.2.1", "--server", "127.0.0.1:1"


def main(program, actor, marker):
    overrides = "winhttp=n,b;" + os.environ.get("WINEDLLOVERRIDES", "")

    def run(words):
        return subprocess.run(
            ["wine", own / "failoverd.exe", "internal", *words],
            cwd=working,
            env=os.environ | {"WINEPATH": f"Z:{listed}", "WINEDLLOVERRIDES": overrides},
            text=True,
            stdin=subprocess.DEVNULL,
            capture_output=True,
        ).stdout

    def found():
        libraries = re.findall(r"loaded .*[\\/](\w+)[\\/](\S+)", run(PROBE))
        return libraries, "dig is not installed" not in run(QUERY)

    def fill(directory):
        shutil.copy(marker, directory / "winhttp.dll")
        shutil.copy(actor, directory / "dig.exe")

    with tempfile.TemporaryDirectory() as place:
        own, listed, working = (Path(place, name) for name in ("own", "listed", "working"))
        for directory in own, listed, working:
            directory.mkdir()
        shutil.copy(program, own / "failoverd.exe")
        for directory in listed, working:
            fill(directory)
            assert found() == ([], False), found()
        fill(own)
        assert found() == ([], True), found()


if __name__ == "__main__":
    main(*sys.argv[1:])

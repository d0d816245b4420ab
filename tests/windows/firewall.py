#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""`check` asks the firewall about the port of this member, for this program.

usage: firewall.py FAILOVERD FAKE-FIREWALL
"""

import os
import re
import sys
import tempfile
from pathlib import Path
from socket import IPPROTO_TCP, IPPROTO_UDP

from service import CONFIG, copy_to_drive, run

CLASS = r"HKCR\CLSID\{304CE942-6E39-40D8-943A-B913C40C9CD4}\InprocServer32"
PROGRAM = r"C:\firewall\failoverd.exe"
TOOLS = r"C:\firewall\failoverd-tools.exe"
RECEIVER = {IPPROTO_UDP: PROGRAM, IPPROTO_TCP: TOOLS}
PORT = 7400


def verdicts(*allowed):
    if allowed:
        os.environ["RULES"] = "".join(f"<{each} {PORT} {RECEIVER[each]}>" for each in allowed)
    text = run(
        PROGRAM,
        "check",
        "--config",
        "a.ini",
        "--key",
        "a.key",
        "--state-dir",
        ".",
        "--run-dir",
        ".",
        expected=None,
    )
    return [word.lower() for word in re.findall(r"^ *(\S+) +firewall", text, re.M)], text


def main(program, fake):
    copy_to_drive(program, "firewall")
    real = run("reg", "query", CLASS, "/ve").split("REG_SZ")[-1].strip()
    with tempfile.TemporaryDirectory() as place:
        os.chdir(place)
        key = run(PROGRAM, "keygen", "--out", "a.key").split()[0]
        Path("a.ini").write_text(
            CONFIG.format(key=key, port=PORT, timing="lan").replace("127.0.0.1", "192.0.2.1")
        )
        run("reg", "add", CLASS, "/ve", "/d", f"Z:{fake}", "/f")
        try:
            found, text = verdicts()
            assert found == ["unknown", "unknown"], text
            found, text = verdicts(IPPROTO_UDP)
            assert found == ["ok", "warning"], text
            assert f"-Protocol TCP -Program '{TOOLS}'" in text, text
            found, text = verdicts(IPPROTO_TCP)
            assert found == ["warning", "ok"], text
        finally:
            run("reg", "add", CLASS, "/ve", "/d", real, "/f")


if __name__ == "__main__":
    main(*(Path(word).resolve() for word in sys.argv[1:]))

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The roles and fence agents that manual pages have for copying are valid with the members of
failoverd.ini(5), and nothing in them is to be warned of.

usage: test_roles.py TEST_EXAMPLES
"""

import pathlib
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from lab.manual import Manual  # noqa: E402

PAGES = ("failoverd-cookbook.7", "failoverd-examples.7")
GAMMA = "[node gamma]\naddress = 10.0.0.14, 192.168.9.14\nvotes = 0\nkey = "
#: The public key of nobody.
KEY = "11qYAYKxCrfVS/7TyWQHOg7hcvPapiMlrwIaaPcHURo="
#: `init` writes one.
DIGEST_KEY = "digest_key = 00112233445566778899aabbccddeeff"

FENCED = """[role fenced]
nodes     = alpha, beta
resources = app
fence     = before-takeover
[resource app]
type    = process
command = /usr/bin/app
"""


def members():
    """The cluster, its nodes and its witness."""
    head = Manual("failoverd.ini.5").section("EXAMPLES").block("[cluster]").split("[role ")[0]
    return head.replace("[cluster]\n", f"[cluster]\n{DIGEST_KEY}\n", 1) + f"{GAMMA}{KEY}\n\n"


def complete(text):
    """With what the manual says beside it: a disk that both mount needs fencing, and both nodes
    need the agents that it shows for one."""
    if text.startswith("[fence beta]"):
        return text + text.replace("[fence beta", "[fence alpha") + FENCED
    if "ocf:heartbeat:Filesystem" in text:
        agents = "".join(f"[fence {name}]\nagent = fence_virt\n" for name in ("alpha", "beta"))
        return text.replace("resources =", "fence = before-takeover\nresources =", 1) + agents
    return text


def main(test):
    with tempfile.TemporaryDirectory() as made:
        for page in PAGES:
            found = [text for text in Manual(page).blocks() if re.match(r"\[(role|fence) ", text)]
            for number, text in enumerate(found):
                file = pathlib.Path(made, f"{page}-{number}.ini")
                file.write_text(members() + complete(text), encoding="utf-8")
        return subprocess.run([test, made], check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

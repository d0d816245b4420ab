#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Of the meta-data of every installed agent, the daemon reads what a whole XML parser reads.

usage: test_agents.py METADATA

METADATA is the program that prints what the daemon reads. Exits 1 when something differs, 77 where
no agents are installed.
"""

import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys
import xml.etree.ElementTree as ElementTree

ROOT = pathlib.Path("/usr/lib/ocf")
UNITS = {"": 1000, "s": 1000, "ms": 1, "m": 60000, "min": 60000, "h": 3600000}
#: The package has more than a hundred.
LEAST = 100


def ask(agent):
    environment = {
        "PATH": os.environ["PATH"],
        "OCF_ROOT": str(ROOT),
        "OCF_RESOURCE_INSTANCE": "it",
        "OCF_RESOURCE_TYPE": agent.name,
        "OCF_RESOURCE_PROVIDER": agent.parent.name,
    }
    return subprocess.run(
        [agent, "meta-data"],
        env=environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        timeout=60,
        check=False,
    ).stdout


def milliseconds(text):
    number, unit = re.fullmatch(r"(\d+)(\w*)", text or "0").groups()
    return int(number) * UNITS[unit]


def expected(text):
    root = ElementTree.fromstring(text)
    for parameter in root.iter("parameter"):
        content = parameter.find("content")
        has_default = content is not None and content.get("default", "") != ""
        is_required = parameter.get("required") in ("1", "true") and not has_default
        yield f"parameter {parameter.get('name')} {'required' if is_required else 'optional'}"
    for name in ("start", "stop", "monitor"):
        times = [
            milliseconds(action.get("timeout"))
            for action in root.iter("action")
            if action.get("name") == name
            and action.get("role") not in ("Promoted", "Master")
            and (name != "monitor" or action.get("depth", "0") == "0")
        ]
        yield f"{name} {times[0] if times else 0}"


def compare(program, agent):
    """What is wrong, in words; None: nothing."""
    text = ask(agent)
    done = subprocess.run([program], input=text, capture_output=True, check=False)
    found, wanted = done.stdout.decode().splitlines(), list(expected(text))
    if found == wanted:
        return None
    return f"{agent}: only one of both reads: {sorted(set(found) ^ set(wanted))}"


def main():
    agents = [
        path
        for path in sorted(ROOT.glob("resource.d/*/*"))
        if path.is_file() and os.access(path, os.X_OK)
    ]
    if not agents:
        print("skipped: resource-agents is not installed")
        return 77
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        wrong = [
            line for line in pool.map(lambda agent: compare(sys.argv[1], agent), agents) if line
        ]
    print("\n".join(wrong) if wrong else f"{len(agents)} agents, all read alike")
    return 1 if wrong or len(agents) < LEAST else 0


if __name__ == "__main__":
    sys.exit(main())

# SPDX-License-Identifier: Apache-2.0
"""scripts/demo, as a script or continuous integration would start it."""

import json
import subprocess
import urllib.request

import pytest


from lab import paths

LIMIT_S = 180


def test_the_demo_ends_by_itself_without_a_terminal():
    done = subprocess.run(
        ["timeout", str(LIMIT_S), paths.ROOT / "scripts/demo"],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr
    assert "The role moves back" in done.stdout and "Ctrl-C" not in done.stdout
    assert done.stdout.endswith("Cleaned up: nothing is left on this machine\n")


def test_the_demo_can_stay_up_with_a_console():
    with subprocess.Popen(
        ["timeout", str(LIMIT_S), paths.ROOT / "scripts/demo", "--stay"],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        text=True,
    ) as demo:
        base, token = (
            next(line for line in demo.stdout if "#token=" in line).strip().split("#token=")
        )

        def post(path, secret, body=b""):
            request = urllib.request.Request(
                base + path, body, {"Authorization": f"Bearer {secret}"}
            )
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                request
            ) as answer:
                return json.loads(answer.read().splitlines()[-1])

        move = json.dumps({"words": ["move", "web", "beta", "--wait"]}).encode()
        assert post("run", post("session", token)["session"], move) == {"exit": 0}
        demo.terminate()
        demo.communicate()
    with pytest.raises(OSError, match="refused"):
        post("session", token)

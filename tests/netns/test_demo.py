# SPDX-License-Identifier: Apache-2.0
"""scripts/demo, as a script or continuous integration would start it."""

import subprocess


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

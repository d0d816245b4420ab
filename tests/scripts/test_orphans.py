# SPDX-License-Identifier: Apache-2.0
"""A run of the mutants leaves no process behind, and keeps its exit code."""

import contextlib
import os
import select
import signal
import subprocess
import sys
from pathlib import Path

import pytest

MUTANTS = Path(__file__).resolve().parents[1] / "mutants"
#: Leaves an orphan with a child, in a new session and without an environment, as a resource is.
PROGRAM = """
import orphans, os, signal, subprocess, sys
orphans.kill_at_exit()
script = "(sleep 600 & wait) & echo $$"
subprocess.run(["/bin/sh", "-c", script], env={}, start_new_session=True)
"""


@pytest.mark.parametrize(
    ("end", "code"),
    [("sys.exit(0)", 0), ("sys.exit(3)", 3), ("os.kill(os.getpid(), signal.SIGKILL)", 137)],
)
def test_orphans_end_with_the_program(end, code):
    with subprocess.Popen(
        [sys.executable, "-B", "-c", PROGRAM + end], cwd=MUTANTS, stdout=subprocess.PIPE
    ) as program:
        group = int(program.stdout.readline())
        try:
            assert program.wait() == code
            # The pipe is readable only at its end, when no process is left that could write to it.
            assert select.select([program.stdout], [], [], 0)[0], "an orphan still runs"
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(group, signal.SIGKILL)

# SPDX-License-Identifier: Apache-2.0
"""Runs the verbs of a driver as the daemon does: as the resource's user, in a bare environment."""

import contextlib
import os
import pwd
import subprocess
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
DRIVERS = Path(os.environ.get("FAILOVERD_DRIVERS", ROOT / "drivers"))
PATIENCE = 60
#: With TEST_PART, scripts/test finds the servers that an interrupted test has left.
BARE = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "TEST_PART": os.environ.get("TEST_PART", "")}


def until(condition, what="the condition"):
    """The first true result of `condition`."""
    end = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < end, f"waited in vain for {what}"
        time.sleep(0.05)
    return result


def as_user(name):
    """Arguments for subprocess. Whoever is not root stays who they are."""
    if not name or os.getuid() != 0:
        return {}
    entry = pwd.getpwnam(name)
    return {
        "user": entry.pw_uid,
        "group": entry.pw_gid,
        "extra_groups": os.getgrouplist(name, entry.pw_gid),
    }


class Copy:
    """The driver on one node. Keywords are variables, without FAILOVERD_."""

    #: The directory of the drivers. conftest.py replaces it with a compiled copy.
    drivers = DRIVERS

    def __init__(self, driver, user=None, prefix=(), **variables):
        self.command = [*prefix, str(self.drivers / driver)]
        self.user = user
        self.variables = variables
        self.output = ""

    def spawn(self, verb, output, requests=subprocess.DEVNULL, **variables):
        environment = {
            f"FAILOVERD_{name}": str(value)
            for name, value in {**self.variables, **variables}.items()
        }
        return subprocess.Popen(
            [*self.command, verb],
            cwd="/",
            umask=0o077,
            env={**BARE, **environment},
            stdin=requests,
            stdout=output,
            stderr=output,
            process_group=0,
            **as_user(self.user),
        )

    def attempt(self, verb, **variables):
        """The exit code. What it printed is in `output`."""
        with tempfile.TemporaryFile("w+") as output:
            code = self.spawn(verb, output, **variables).wait(PATIENCE)
            output.seek(0)
            self.output = output.read()
        return code

    def pairs(self):
        pairs = (line.partition("=") for line in self.output.splitlines())
        return {key: value for key, equals, value in pairs if equals and " " not in key}

    def facts(self):
        """The last status, without its disks."""
        return {key: value for key, value in self.pairs().items() if not key.startswith("disk.")}

    def disks(self, verb="status"):
        """The paths that the status after this verb names, by their names."""
        self.run(verb)
        return {key[5:]: path for key, path in self.pairs().items() if key.startswith("disk.")}

    def run(self, verb, **variables):
        """The status that the verb printed. It has to succeed."""
        assert self.attempt(verb, **variables) == 0, f"{verb}: {self.output}"
        return self.facts()

    @contextlib.contextmanager
    def resident(self):
        """Starts the resident driver, and yields a function like `run` that sends it a verb."""
        with self.spawn("serve", subprocess.PIPE, subprocess.PIPE) as process:

            def run(verb):
                os.write(process.stdin.fileno(), f"{verb}\n".encode())
                self.output = ""
                while (line := process.stdout.readline().decode()) and not line.startswith("exit="):
                    self.output += line
                assert line == "exit=0\n", process.communicate()[1]
                return self.facts()

            assert process.stdout.readline() == b"exit=0\n"
            yield run

    def status(self):
        self.attempt("status")
        return self.facts()

    def reaches(self, state):
        return until(lambda: (facts := self.status()).get("state") == state and facts, state)

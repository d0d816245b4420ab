# SPDX-License-Identifier: Apache-2.0
"""The binary typed on a host where no daemon runs."""

import subprocess

from lab import paths
from lab.loopback import PATIENCE, USER, free_port

BINARY = str(paths.FAILOVERD)
DONE, REFUSED, USAGE, UNHEALTHY, NOT_RUNNING, CONFIG = range(6)
#: `check` binds the port, so each worker of xdist needs its own.
PORT_LINE = f"port = {free_port()}"


class Result:
    def __init__(self, done):
        self.code, self.out, self.err = done.returncode, done.stdout, done.stderr
        self.text = self.out + self.err


def failoverd(*words, **options):
    return Result(
        subprocess.run(
            [BINARY, *map(str, words)],
            capture_output=True,
            text=True,
            timeout=PATIENCE,
            check=False,
            **options,
        )
    )


class Host:
    """A directory with a key, a configuration that names it, and the options for both."""

    def __init__(self, path):
        self.path = path
        self.key = path / "node.key"
        self.public = failoverd("keygen", "--out", self.key).out.strip()
        self.others = [failoverd("keygen", "--out", path / f"other{i}").out.strip() for i in (1, 2)]
        self.config = path / "failoverd.ini"
        self.write(self.good())

    def good(self):
        """No test runs its command: `check` would report that process, for as long as it lives."""
        return f"""[cluster]
name = ledger
{PORT_LINE}
[node alpha]
address = 127.0.0.1
key = {self.public}
[node beta]
address = 127.0.0.2
key = {self.others[0]}
[witness w1]
address = 127.0.0.3
key = {self.others[1]}
[role web]
nodes = alpha, beta
resources = app
[resource app]
type = process
command = /bin/sleep 4321
{USER}"""

    def write(self, text):
        self.config.write_text(text)

    def options(self):
        return [
            "--config",
            self.config,
            "--key",
            self.key,
            "--state-dir",
            self.path / "state",
            "--run-dir",
            self.path / "run",
        ]

    def check(self, **options):
        return failoverd("check", *self.options(), **options)

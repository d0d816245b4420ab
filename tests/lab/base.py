# SPDX-License-Identifier: Apache-2.0
"""What members and clusters have in common wherever their daemons run: files, keys, commands, and
a verdict and a report at the end. cluster.py runs them in namespaces, loopback.py on this host.
"""

import json
import re
import signal
import subprocess

from . import paths
from .host import LabError
from .status import faults_of

CRASH_SIGNALS = (signal.SIGILL, signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGSEGV)
DIGEST_KEY = "5f1c0e7a9b3d48e2a6c4d0f8b7e19a35"
#: A crash in the log of a daemon. The signals are ILL, ABRT, BUS, FPE, SEGV and SYS.
CRASH = re.compile(
    r"^.*(?:Sanitizer|runtime error: |Assertion .* failed|code=dumped"
    r"|the worker was killed by signal (?:4|6|7|8|11|31)\b).*$",
    re.MULTILINE,
)


def crashes(log):
    """The lines of a daemon's log that report a crash."""
    return CRASH.findall(log)


def without_roles(configuration):
    """Returns only the sections of the cluster and of its members."""
    return "".join(
        section
        for section in re.split(r"(?m)^(?=\[)", configuration)
        if re.match(r"\[(cluster|node|witness)\b", section)
    )


class Member:
    #: The program that carries out commands.
    commands = paths.FAILOVERD

    def __init__(self, name, kind, directory, config, key):
        self.name, self.kind, self.directory = name, kind, directory
        #: The value of each option that names a file or directory.
        self.places = {
            "config": config,
            "key": key,
            "state-dir": directory / "state",
            "run-dir": directory / "run",
        }
        self.seen = None  # its last status
        self.crashes = []  # of its commands; those of its daemon are in the log
        directory.mkdir(parents=True, exist_ok=True)

    def options(self, *names):
        """These options with their values; all if none is named."""
        return [
            word for name in names or self.places for word in (f"--{name}", str(self.places[name]))
        ]

    def command(self, *words, timeout=60):
        """Runs `failoverd WORDS` to its end and returns the CompletedProcess."""
        done = subprocess.run(
            [self.commands, *map(str, words)],
            capture_output=True,
            text=True,
            timeout=timeout,
            check=False,
        )
        if -done.returncode in CRASH_SIGNALS:
            self.crashes.append(
                f"{self.name}: failoverd {' '.join(done.args[1:])} ended by signal "
                f"{-done.returncode}"
            )
        return done

    def make_key(self, file):
        """Writes a secret key to the file and returns the public one."""
        done = self.command("keygen", "--out", file)
        if done.returncode != 0:
            raise LabError(f"keygen: {done.stderr}")
        return done.stdout.strip()

    def violations(self):
        return self.crashes + (faults_of(self.name, self.seen) if self.seen else [])


class Cluster:
    """A subclass provides `configuration`, the text of its file, and `log(name)`."""

    def __init__(self, members):
        self._members = list(members)
        self.is_sabotaged = False  # the test causes a violation on purpose

    def violations(self):
        """In words, everything that must never happen; a test that finds any fails."""
        return [words for member in self._members for words in member.violations()]

    def report(self):
        """Everything that helps to understand a failure."""
        return "\n".join(
            [
                "== configuration\n" + self.configuration,
                *(f"== log of {member.name}\n{self.log(member.name)}" for member in self._members),
                *(
                    f"== last status read from {member.name}\n{json.dumps(member.seen.json)}"
                    for member in self._members
                    if member.seen
                ),
            ]
        )

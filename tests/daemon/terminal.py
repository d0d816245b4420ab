# SPDX-License-Identifier: Apache-2.0
"""A command at a terminal of the smallest size in use, whose picture can be read."""

import os
import subprocess

COLUMNS, ROWS = 80, 24


class Terminal:
    """Ends with its `with` block, and the command with it."""

    def __init__(self, path, words):
        self.done = path / "done"
        self.tmux = ["tmux", "-S", str(path / "tmux"), "-f", "/dev/null"]
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(path),
            "LC_ALL": "C.UTF-8",
            "SHELL": "/bin/sh",
            "TERM": "xterm",
        }
        self.line = (
            f"stty -a > {path}/before; {' '.join(map(str, words))}; code=$?; "
            f"stty -a > {path}/after; echo $code > {self.done}.new; "
            f"mv {self.done}.new {self.done}; exec sleep 600"
        )

    def __enter__(self):
        self.run(
            "new-session",
            "-d",
            "-x",
            str(COLUMNS),
            "-y",
            str(ROWS),
            self.line,
            ";",
            "set",
            "status",
            "off",
        )
        return self

    def __exit__(self, failure, *_):
        if failure:
            # pytest shows this output with the failure.
            subprocess.run(
                [*self.tmux, "capture-pane", "-p"], check=False, timeout=20, env=self.environment
            )
        subprocess.run([*self.tmux, "kill-server"], check=False, timeout=20, env=self.environment)

    def run(self, *words):
        return subprocess.run(
            [*self.tmux, *words],
            check=True,
            timeout=20,
            capture_output=True,
            text=True,
            env=self.environment,
        ).stdout

    def shown(self, *more):
        return self.run("capture-pane", "-p", *more)

    def press(self, *keys):
        self.run("send-keys", *keys)

    def has_ended(self):
        return self.done.exists()

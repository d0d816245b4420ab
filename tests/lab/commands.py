# SPDX-License-Identifier: Apache-2.0
"""Command lines from the help, so that tests of every command include a new one without an edit."""

import re
import subprocess

from . import paths

#: The labs have these names.
OPERANDS = {"ROLE": "web", "NODE": "beta", "MEMBER": "beta", "RESOURCE": "app"}


def helped(*words: str) -> str:
    line = [paths.FAILOVERD, "help", *words]
    return subprocess.run(line, capture_output=True, text=True, check=True).stdout


def listed() -> set[str]:
    return {"help", "version", "internal", *re.findall(r"^  (\S+)", helped(), re.MULTILINE)}


def plain_line(command: str) -> str:
    """Returns the command with the operands that it requires."""
    usage = helped(command).splitlines()[0].partition(f"failoverd {command}")[2]
    required = re.sub(r"\[[^]]*\]", "", usage).split()
    return " ".join([command, *(OPERANDS.get(word.split("|")[0], word) for word in required)])


def others(tried: set[str]) -> list[str]:
    """Returns a line for each command that a test does not try by itself."""
    return [plain_line(command) for command in sorted(listed() - tried)]

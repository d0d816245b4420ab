# SPDX-License-Identifier: Apache-2.0
"""Compares the settings that a driver has made with a file in settings/. With FAILOVERD_UPDATE=1
in the environment the file is written instead."""

import difflib
import os
import re
from pathlib import Path


def check(name, parts, varying=()):
    """`parts` has a text for each heading. `varying` maps patterns of what differs from run to run
    to their replacements."""
    text = "".join(f"== {heading}\n{part.strip()}\n" for heading, part in parts.items())
    for pattern, replacement in dict(varying).items():
        text = re.sub(pattern, replacement, text)
    file = Path(__file__).parent / "settings" / f"{name}.expect"
    if os.environ.get("FAILOVERD_UPDATE"):
        file.write_text(text)
    expected = file.read_text()
    assert text == expected, "\n".join(
        difflib.unified_diff(expected.splitlines(), text.splitlines(), lineterm="")
    )

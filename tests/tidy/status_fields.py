#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The status schema describes every field in sentences, and the installed manual lists them all.

usage: status_fields.py ROOT
"""

import json
import pathlib
import re
import runpy
import sys


def descriptions(schema, path):
    """Yields the path and the description of every field, at any depth."""
    if "items" in schema:
        yield from descriptions(schema["items"], f"{path}[]")
    for name, field in schema.get("properties", {}).items():
        yield f"{path}.{name}", field.get("description", "")
        yield from descriptions(field, f"{path}.{name}")


def problems(root):
    render = runpy.run_path(str(root / "man/render.py"))
    schema = json.loads(render["STATUS_SCHEMA"].read_text(encoding="utf-8"))
    fields = list(descriptions(schema, "status"))
    if lacking := [path for path, text in fields if not re.fullmatch(r"[A-Z].* .*\.", text)]:
        return [f"{path} needs a description in whole sentences" for path in lacking]
    source = (root / "man/failoverd-status.5.md").read_text(encoding="utf-8")
    manual = render["with_status_fields"](source)
    return [f"failoverd-status(5) lacks {path}" for path, text in fields if text not in manual]


if __name__ == "__main__":
    sys.exit("\n".join(problems(pathlib.Path(sys.argv[1]))) or 0)

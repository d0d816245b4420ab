# SPDX-License-Identifier: Apache-2.0
"""Compares a document with the schema from which the commands' types are generated."""

import json
from pathlib import Path
from typing import Any

import jsonschema

from lab import paths


def load(path: Path) -> Any:
    """Returns the schema, with each reference to another file replaced by that file."""

    def resolve(part: dict[str, Any]) -> Any:
        reference = part.get("$ref", "#")
        return part if reference.startswith("#") else load(path.parent / reference)

    return json.loads(path.read_text(encoding="utf-8"), object_hook=resolve)


def validate(document: Any, name: str) -> None:
    """`name` is the path of the schema, without its ending."""
    jsonschema.validate(document, load(paths.ROOT / f"{name}.schema.json"))

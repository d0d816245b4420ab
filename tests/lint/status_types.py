#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints the type `Status` for the type check of JavaScript, from the schema of the status.

A part of it is written as `Status["roles"][number]`. An entry of `$defs` such as `role_state` is
`StatusRoleState`.
"""

import json
import pathlib

SCHEMA = pathlib.Path(__file__).resolve().parents[2] / "daemon/status/status.schema.json"


def name_of(entry):
    return "Status" + entry.title().replace("_", "").replace("-", "")


def object_of(schema, indent):
    if "properties" not in schema:
        values = schema.get("additionalProperties")
        return f"Record<string, {type_of(values) if isinstance(values, dict) else 'unknown'}>"
    members = [
        f"{indent}  {json.dumps(key)}{'' if key in schema.get('required', []) else '?'}: "
        f"{type_of(value, indent + '  ')};\n"
        for key, value in schema["properties"].items()
    ]
    return "{\n" + "".join(members) + indent + "}"


def alternative(kind, schema, indent):
    if kind == "object":
        return object_of(schema, indent)
    if kind == "array":
        return f"Array<{type_of(schema['items'], indent)}>"
    return "number" if kind == "integer" else kind


def type_of(schema, indent=""):
    if "$ref" in schema:
        return name_of(schema["$ref"].removeprefix("#/$defs/"))
    if "const" in schema:
        return json.dumps(schema["const"])
    if "enum" in schema:
        return " | ".join(json.dumps(word) for word in schema["enum"])
    if choices := schema.get("anyOf") or schema.get("oneOf"):
        return " | ".join(type_of(choice, indent) for choice in choices)
    kinds = schema["type"] if isinstance(schema["type"], list) else [schema["type"]]
    return " | ".join(alternative(kind, schema, indent) for kind in kinds)


def declarations(schema):
    types = {name_of(entry): part for entry, part in schema.get("$defs", {}).items()}
    types["Status"] = schema
    return "".join(f"type {name} = {type_of(part)};\n" for name, part in types.items())


if __name__ == "__main__":
    print(declarations(json.loads(SCHEMA.read_text())), end="")

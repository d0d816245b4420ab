#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Generates C types, and the tables that decode.c fills them by, from a JSON schema.

usage: generate.py NAME SCHEMA HEADER SOURCE

The document becomes `struct NAME`. An object in it is named by its path, in the singular: an item
of `roles` is `struct NAME_role`. An entry of `$defs` is `struct NAME_entry`, and a reference to the
file OTHER.schema.json is `struct OTHER`. decode.h describes the members. A part of the schema that
this program does not understand is an error.
"""

import json
import pathlib
import re
import sys
from dataclasses import dataclass, field
from typing import Any

Schema = dict[str, Any]
#: An item of a list can be looked up by the first of these properties that it has.
KEYS = ("name", "member")
RESERVED = {"json", "is_present", "default", "for", "if", "signed", "switch", "static"}


def singular(word: str) -> str:
    return (
        re.sub(r"ies$", "y", word) if word.endswith("ies") else re.sub(r"(?<=ch)es$|s$", "", word)
    )


def kind_of(schema: Schema) -> str:
    """Returns the JSON type, apart from null."""
    if "enum" in schema:
        return "enum"
    if "const" in schema:
        return "number"
    types = schema["type"] if isinstance(schema["type"], list) else [schema["type"]]
    (kind,) = set(types) - {"null"}
    return "number" if kind == "integer" else str(kind)


@dataclass
class Member:
    """The declaration of a member, its row in the table, and its value if it is absent."""

    declaration: str
    row: str
    empty: str = ""


@dataclass
class Generator:
    name: str
    folder: pathlib.Path
    definitions: Schema
    header: list[str] = field(default_factory=list)
    source: list[str] = field(default_factory=list)
    #: The initializer of each struct so far, for an object that is absent.
    empties: dict[str, str] = field(default_factory=dict)
    once: set[str] = field(default_factory=set)

    def is_new(self, name: str) -> bool:
        is_new = name not in self.once
        self.once.add(name)
        return is_new

    def resolve(self, tag: str, schema: Schema) -> tuple[str, Schema]:
        if "$ref" not in schema:
            return tag, schema
        if not schema["$ref"].startswith("#"):
            return self.include(self.folder / schema["$ref"])
        entry = schema["$ref"].removeprefix("#/$defs/")
        return f"{self.name}_{entry}", self.definitions[entry]

    def include(self, path: pathlib.Path) -> tuple[str, Schema]:
        name = path.name.removesuffix(".schema.json")
        other, schema = translate(name, path)
        self.empties[name] = other.empties[name]
        self.header.append(f'#include "tools/{name}_types.h"')
        return name, schema

    def enumeration(self, tag: str, key: str, schema: Schema) -> Member:
        words = [word for word in schema["enum"] if word is not None]
        if self.is_new(tag):
            names = [f"{tag}_{word}".upper().replace("-", "_") for word in ["absent", *words]]
            self.header.append(f"enum {tag} {{ {', '.join(names)} }};")
            self.source += [
                f"static const char *const {tag}_words[] = {{{json.dumps(words)[1:-1]}, nullptr}};",
                f"static_assert(sizeof(enum {tag}) == sizeof(unsigned));",
            ]
        return Member(
            f"enum {tag} {key};\n\tconst char *{key}_text;",
            f"DECODE_ENUM, .words = {tag}_words, .text = offsetof(@, {key}_text)",
            f'.{key}_text = ""',
        )

    def list_of(self, tag: str, schema: Schema) -> None:
        self.structure(tag, schema)
        if not self.is_new(f"{tag}_list"):
            return
        self.header.append(f"struct {tag}_list {{ size_t count; struct {tag} *at; }};")
        key = next((key for key in KEYS if key in schema["properties"]), None)
        if key is None:
            return
        lookup = (
            f"const struct {tag} *{tag}_named(const struct {tag}_list *list, const char *{key})"
        )
        self.header.append(f"{lookup};")
        self.source.append(
            f"{lookup}\n{{\n\tstatic const struct {tag} absent = {self.empties[tag]};\n\n"
            f"\tfor (size_t i = 0; {key} != nullptr && i < list->count; i++)\n"
            f"\t\tif (strcmp(list->at[i].{key}, {key}) == 0)\n\t\t\treturn &list->at[i];\n"
            "\treturn &absent;\n}"
        )

    def array(self, tag: str, key: str, schema: Schema) -> Member:
        tag, item = self.resolve(singular(tag), schema["items"])
        if kind_of(item) in ("string", "enum"):
            return Member(f"struct text_list {key};", "DECODE_TEXTS")
        if "properties" not in item:
            return Member(f"const cJSON *{key};", "DECODE_JSON")
        self.list_of(tag, item)
        return Member(f"struct {tag}_list {key};", f"DECODE_LIST, .type = &{tag}_type")

    def member(self, parent: str, key: str, schema: Schema, is_required: bool) -> Member:
        tag, schema = self.resolve(f"{parent}_{key}", schema)
        kind = kind_of(schema)
        if kind == "string":
            return Member(f"const char *{key};", "DECODE_TEXT", f'.{key} = ""')
        if kind == "boolean" and "null" not in schema["type"]:
            return Member(f"bool {key};", "DECODE_BOOL")
        if kind == "boolean":
            return Member(f"struct optional_bool {key};", "DECODE_OPTIONAL_BOOL")
        if kind == "number" and is_required and "null" not in schema.get("type", ""):
            return Member(f"double {key};", "DECODE_NUMBER")
        if kind == "number":
            return Member(f"struct optional_number {key};", "DECODE_OPTIONAL_NUMBER")
        if kind == "enum":
            return self.enumeration(tag, key, schema)
        if kind == "array":
            return self.array(tag, key, schema)
        if kind != "object":
            raise ValueError(f"{tag}: unknown type {kind}")
        if "properties" not in schema:
            return Member(f"const cJSON *{key};", "DECODE_JSON")
        self.structure(tag, schema)
        row = f"DECODE_OBJECT, .type = &{tag}_type"
        return Member(f"struct {tag} {key};", row, f".{key} = {self.empties[tag]}")

    def structure(self, tag: str, schema: Schema) -> None:
        if tag in self.empties:
            return
        if clash := RESERVED & schema["properties"].keys():
            raise ValueError(f"{tag}: {clash} cannot be the name of a member")
        members = {
            key: self.member(tag, key, value, key in schema.get("required", []))
            for key, value in schema["properties"].items()
        }
        empty = [".json = nullptr", *(member.empty for member in members.values() if member.empty)]
        self.empties[tag] = "{" + ", ".join(empty) + "}"
        self.header += [f"struct {tag} {{", "\tconst cJSON *json;", "\tbool is_present;"]
        self.header += [f"\t{member.declaration}" for member in members.values()]
        self.header += ["};", f"extern const struct decode_type {tag}_type;"]
        self.source.append(f"static const struct decode_field {tag}_fields[] = {{")
        self.source += [
            f'\t{{.key = "{key}", .offset = offsetof(@, {key}), .kind = {member.row}}},'.replace(
                "@", f"struct {tag}"
            )
            for key, member in members.items()
        ]
        self.source += [
            "};",
            f"const struct decode_type {tag}_type = "
            f"{{sizeof(struct {tag}), {len(members)}, {tag}_fields}};",
        ]


def translate(name: str, path: pathlib.Path) -> tuple[Generator, Schema]:
    schema = json.loads(path.read_text(encoding="utf-8"))
    generator = Generator(name, path.parent, schema.get("$defs", {}))
    generator.structure(name, schema)
    return generator, schema


def main(name: str, schema_path: str, header: str, source: str) -> None:
    generator, _ = translate(name, pathlib.Path(schema_path))
    notice = f"/* Generated from {pathlib.Path(schema_path).name}. */"
    declarations = [
        notice,
        "#pragma once",
        '#include "tools/client/decode.h"',
        *generator.header,
        f"static inline struct {name} *{name}_read(const cJSON *document)",
        f"{{ return decode_read(&{name}_type, document); }}",
        f"static inline struct {name} *{name}_take(cJSON *document)",
        f"{{ return decode_take(&{name}_type, document); }}",
        f"static inline void cleanup_{name}(struct {name} **decoded) {{ decode_free(*decoded); }}",
    ]
    includes = [f'#include "{pathlib.Path(header).name}"', "#include <string.h>"]
    for path, lines in (header, declarations), (source, [notice, *includes, *generator.source]):
        pathlib.Path(path).write_text("\n".join(lines) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Generates the tables of schema.h from the definitions of struct member and struct setup.

usage: schema.py ROOT OUTPUT DEPFILE

It understands only the C that these structs use: integers, bool, enums, named structs, and arrays
of one dimension. Pointers are left out. Anything else is an error.
"""

import pathlib
import re
import sys
import zlib

HEADER = "proto/member.h"
ROOTS = ("setup", "member")

#: The greatest value of each field that indexes or counts an array. Reading an image refuses more.
LIMITS = {
    "copy_status.follows": "NO_MEMBER",
    "identities.count": "IDENTITIES_MAX",
    "member.next_page_role": "ROLES_MAX",
    "member.order": "ROLES_MAX - 1",
    "member.owed_count": "ANSWERS_MAX",
    "member.request_count": "REQUESTS_MAX",
    "member.role_count": "ROLES_MAX",
    "path.expected": "LOSS_WINDOW",
    "peer.request_count": "REQUESTS_MAX",
    "role.fence_failed_on": "NO_MEMBER",  # the index of a member, or NO_MEMBER
    "role.fence_target": "NO_MEMBER",
    "setup.member_count": "MEMBERS_MAX",
    "setup.role_count": "ROLES_MAX",
    "setup.self": "MEMBERS_MAX - 1",
    "setup_member.path_count": "PATHS_MAX",
    "setup_role.node_count": "MEMBERS_MAX",
    "setup_role.nodes": "MEMBERS_MAX - 1",
    "voters.count": "MEMBERS_MAX",
    "witness_votes.count": "ROLES_MAX",
}
UNSIGNED = {
    "bool": "1",
    "uint8_t": "UINT8_MAX",
    "uint16_t": "UINT16_MAX",
    "uint32_t": "UINT32_MAX",
    "unsigned": "UINT32_MAX",
    "uint64_t": "UINT64_MAX",
}
OTHERS = {"int64_t": "SIGNED", "struct span": "SIGNED", "struct instant": "INSTANT", "char": "TEXT"}


def read_headers(root, path, texts):
    """Adds the text of a header and of all that it includes, without comments."""
    if path not in texts:
        texts[path] = re.sub(r"/\*.*?\*/", "", (root / path).read_text("utf-8"), flags=re.S)
        for included in re.findall(r'#include "(.+)"', texts[path]):
            read_headers(root, included, texts)
    return texts


def tag_of(name):
    return zlib.crc32(name.encode()) & 0xFFFF


class Tables:
    def __init__(self, text):
        self.structs = dict(re.findall(r"^struct (\w+) \{\n(.*?)^\};", text, re.S | re.M))
        self.enums = dict(re.findall(r"^enum (\w+) \{(.*?)\};", text, re.S | re.M))
        self.unused_limits = set(LIMITS)
        self.done = {}  # name of a struct: its C text, after those of its parts

    def fields(self, struct):
        """Yields name, C type and array length (None for a scalar)."""
        for declaration in self.structs[struct].split(";")[:-1]:
            declaration = " ".join(declaration.split())
            found = re.fullmatch(r"(?:const )?((?:struct |enum )?\w+) (.+)", declaration)
            for declarator in found[2].split(", ") if found else [declaration]:
                if declarator.startswith("*"):
                    continue
                parts = re.fullmatch(r"(\w+)(?:\[([^][]+)\])?", declarator)
                if not found or not parts:
                    sys.exit(f"schema.py: struct {struct}: cannot parse '{declaration}'")
                yield parts[1], found[1], parts[2]

    def values(self, struct, name, c_type):
        """The type of a field, and the initializers that say which values it may have."""
        kind, _, named = c_type.partition(" ")
        limit = LIMITS.get(f"{struct}.{name}")
        self.unused_limits.discard(f"{struct}.{name}")
        if c_type in OTHERS:
            return OTHERS[c_type], ""
        if kind == "struct":
            self.add(named)
            return "STRUCT", f".schema = &{named}_schema"
        if kind == "enum":
            last = re.findall(r"(?:^|,)\s*(\w+)", self.enums[named])[-1]
            return "UNSIGNED", f".max = {last}"
        if c_type not in UNSIGNED:
            sys.exit(f"schema.py: struct {struct}: {name} has the unsupported type {c_type}")
        if limit == "NO_MEMBER":
            return "UNSIGNED", ".max = MEMBERS_MAX - 1, .or_no_member = 1"
        return "UNSIGNED", f".max = {limit or UNSIGNED[c_type]}"

    def add(self, struct):
        if struct in self.done:
            return
        rows, tags = [], {}
        for name, c_type, length in self.fields(struct):
            kind, values = self.values(struct, name, c_type)
            size, count = f"sizeof({c_type})", length or 1
            if kind == "TEXT":
                size, count = count, 1
            if tags.setdefault(tag_of(name), name) != name:
                sys.exit(
                    f"schema.py: struct {struct}: {name} and {tags[tag_of(name)]} have the "
                    "same tag; rename the newer one"
                )
            rows.append(
                f"\t{{.tag = {tag_of(name)}, .type = SCHEMA_{kind}, "
                f".offset = offsetof(struct {struct}, {name}), .size = {size}, "
                f".count = {count}, {values}}},\n"
            )
        self.done[struct] = (
            f"static const struct schema_field {struct}_fields[] = {{\n{''.join(rows)}}};\n"
            f"{'' if struct in ROOTS else 'static '}const struct schema {struct}_schema = "
            f"{{{struct}_fields, {len(rows)}}};\n"
        )


def main(root, output, depfile):
    root = pathlib.Path(root)
    headers = read_headers(root, HEADER, {})
    tables = Tables("\n".join(headers.values()))
    for struct in ROOTS:
        tables.add(struct)
    if tables.unused_limits:
        sys.exit(f"schema.py: LIMITS names unknown fields: {sorted(tables.unused_limits)}")
    pathlib.Path(output).write_text(
        "/* Generated by proto/record/schema.py. */\n"
        f'#include "proto/record/schema.h"\n\n#include "{HEADER}"\n\n'
        + "\n".join(tables.done.values()),
        "utf-8",
    )
    paths = (str(root / header).replace(" ", "\\ ") for header in headers)
    pathlib.Path(depfile).write_text(f"{output}: {' '.join(paths)}\n", "utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])

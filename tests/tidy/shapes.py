#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The tables in proto/record/ have a row for each field of their structs, of the right kind.

usage: shapes.py ROOT
"""
import pathlib
import re
import sys

COMMENT = re.compile(r"/\*.*?\*/", re.DOTALL)
STRUCT = re.compile(r"^struct (\w+) \{\n(.*?)^\};", re.DOTALL | re.MULTILINE)
TABLE = re.compile(r"struct field (\w+)_fields\[\] = \{\n(.*?)^\};", re.DOTALL | re.MULTILINE)
DECLARED = re.compile(r"((?:const )?(?:struct |enum )?\w+) (.+)", re.DOTALL)
ROW = re.compile(r"\{\.kind = (FIELD_\w+),\s+\.at = "
                 r"offsetof\(struct (\w+), (\w+)\)(.*?)\}", re.DOTALL)
KINDS = {"bool": {"BOOL"}, "uint8_t": {"U8", "MEMBER"}, "uint16_t": {"U16"}, "uint32_t": {"U32"},
         "unsigned": {"U32"}, "uint64_t": {"U64"}, "int64_t": {"I64"}, "struct span": {"I64"},
         "struct instant": {"INSTANT"}, "char": {"TEXT"}}


def kinds_of(kind):
    if kind in KINDS:
        return {f"FIELD_{word}" for word in KINDS[kind]}
    return {"FIELD_ENUM" if kind.startswith("enum") else "FIELD_PART"}


def fields_of(body):
    """Yields name, type and length (None: no array); pointers are not written."""
    for declaration in body.split(";"):
        found = DECLARED.match(" ".join(declaration.split()))
        for name in re.split(r",\s*", found[2]) if found else []:
            if not name.startswith("*"):
                array = re.search(r"\[(\w+)\]", name)
                yield name.split("[")[0], found[1], array and array[1]


def mistakes(struct, body, rows):
    table = {}
    for kind, of, name, rest in rows:
        if of != struct or name in table:
            yield f"{struct}: {name} has a row that is not its own, or two"
        table[name] = (kind, rest)
    for name, kind, length in fields_of(body):
        row, rest = table.pop(name, ("", ""))
        count = re.search(r"\.count = (\w+)", rest)
        shape = re.search(r"\.shape = &(\w+)_shape", rest)
        if row not in kinds_of(kind) or (count and count[1]) != length:
            yield f"{struct}: {name} has no row, or not that of {kind}"
        elif shape and kind != f"struct {shape[1]}":
            yield f"{struct}: {name} has the shape of {shape[1]}"
    yield from (f"{struct}: there is no {name}" for name in table)


def main():
    proto = pathlib.Path(sys.argv[1], "proto")
    structs = {}
    for header in sorted(proto.rglob("*.h")):
        structs.update(STRUCT.findall(COMMENT.sub("", header.read_text(encoding="utf-8"))))
    tables = {}
    for source in sorted(proto.rglob("shape_*.c")):
        tables.update(TABLE.findall(source.read_text(encoding="utf-8")))
    found = [line for struct, rows in tables.items()
             for line in mistakes(struct, structs[struct], ROW.findall(rows))]
    print(*found, f"{len(tables)} tables, {len(found)} mistakes", sep="\n")
    return 1 if found or not tables else 0


if __name__ == "__main__":
    sys.exit(main())

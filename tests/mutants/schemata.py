# SPDX-License-Identifier: Apache-2.0
"""Rewrites a C file so that it contains all of its mutants, of which one is chosen at run time
(Untch, Offutt and Harrold: Mutation analysis using mutant schemata, ISSTA 1993). The code asks
mutant_is(N) only where mutant N would change a value, so one run shows which tests can notice it.
Assertions and other macros are left alone.
"""

import pathlib
import re
from typing import NamedTuple

from clang.cindex import Cursor, CursorKind, Diagnostic, Index, TranslationUnit, TypeKind

PRELUDE = """extern char mutant_reached[], mutant_chosen[];
#define mutant_is(n) (mutant_reached[n] = 1, mutant_chosen[n])
#line 1
"""
ORDERS = {"<", "<=", ">", ">="}
LOOP_BEGINS = re.compile(r"for \([^;]*;\s*$")
INTEGERS = {
    TypeKind.UCHAR,
    TypeKind.USHORT,
    TypeKind.UINT,
    TypeKind.ULONG,
    TypeKind.INT,
    TypeKind.LONG,
    TypeKind.ENUM,
}
#: Which child is the condition.
BRANCHES = {
    CursorKind.IF_STMT: 0,
    CursorKind.WHILE_STMT: 0,
    CursorKind.DO_STMT: 1,
    CursorKind.CONDITIONAL_OPERATOR: 0,
}
BINARY = (CursorKind.BINARY_OPERATOR, CursorKind.COMPOUND_ASSIGNMENT_OPERATOR)


class Site(NamedTuple):
    """One mutant; its number is its place in the list of all."""

    file: str
    line: int
    function: str
    change: str
    text: str


def span(cursor: Cursor) -> tuple[int, int]:
    return cursor.extent.start.offset, cursor.extent.end.offset


class Rewriter:
    def __init__(self, root: pathlib.Path, file: str, options: list[str], sites: list[Site]):
        """Appends to `sites`. `options`: for the compiler."""
        self.file, self.sites, self.function = file, sites, ""
        self.source = (root / file).read_text(encoding="latin-1")
        unit = Index.create().parse(
            str(root / file), options, options=TranslationUnit.PARSE_DETAILED_PROCESSING_RECORD
        )
        for diagnostic in unit.diagnostics:
            if diagnostic.severity >= Diagnostic.Error:
                raise SystemExit(str(diagnostic))
        self.top = [
            cursor
            for cursor in unit.cursor.get_children()
            if cursor.location.file and cursor.location.file.name == unit.spelling
        ]
        self.macros = [
            span(cursor) for cursor in self.top if cursor.kind == CursorKind.MACRO_INSTANTIATION
        ]

    def rewrite(self) -> str:
        functions = [cursor for cursor in self.top if cursor.kind == CursorKind.FUNCTION_DECL]
        return PRELUDE + self.splice((0, len(self.source)), functions, {})

    def splice(self, whole: tuple[int, int], children: list[Cursor], neutral: dict) -> str:
        (at, end), pieces = whole, []
        for place, child in enumerate(children):
            first, last = span(child)
            if at <= first < last <= end:
                pieces += [self.source[at:first], self.visit(child, neutral.get(place))]
                at = last
        return "".join(pieces) + self.source[at:end]

    def ask(self, cursor: Cursor, change: str) -> str:
        text = " ".join(self.source[slice(*span(cursor))].split())
        self.sites.append(Site(self.file, cursor.extent.start.line, self.function, change, text))
        return f"mutant_is({len(self.sites) - 1})"

    def operator(self, cursor: Cursor, children: list[Cursor]) -> str:
        if cursor.kind in BINARY:
            return (self.source[span(children[0])[1] : span(children[1])[0]].split() or [""])[0]
        if cursor.kind == CursorKind.UNARY_OPERATOR:
            (first, last), (inner, outer) = span(cursor), span(children[0])
            return (self.source[first:inner] + self.source[outer:last]).strip()
        return ""

    def visit(self, cursor: Cursor, neutral: bool | None = None) -> str:
        """`neutral`: it is a condition, and with this value it is as if it were not there."""
        first, last = span(cursor)
        if (
            any(start <= first and last <= end for start, end in self.macros)
            or cursor.kind in (CursorKind.STATIC_ASSERT, CursorKind.ENUM_DECL)
            or (cursor.kind == CursorKind.VAR_DECL and self.source.startswith("static", first))
        ):
            return self.source[first:last]
        if cursor.kind == CursorKind.FUNCTION_DECL:
            self.function = cursor.spelling
        children = list(cursor.get_children())
        operator = self.operator(cursor, children)
        if cursor.kind in (CursorKind.PAREN_EXPR, CursorKind.UNEXPOSED_EXPR) and len(children) == 1:
            return self.splice((first, last), children, {0: neutral})
        if operator in ("&&", "||"):
            return self.splice((first, last), children, dict.fromkeys((0, 1), operator == "&&"))
        if operator in ORDERS:
            text = self.order(cursor, operator, children)
        elif operator in ("=", "++", "--") or cursor.kind == BINARY[1]:
            text = self.assignment(cursor, operator, children)
        else:
            text = self.splice((first, last), children, {BRANCHES.get(cursor.kind): False})
        if neutral is None and operator not in (*ORDERS, "==", "!="):
            return text
        return self.condition(cursor, text, neutral)

    def condition(self, cursor: Cursor, text: str, neutral: bool | None) -> str:
        value, flips = f"mutant_{len(self.sites)}", self.ask(cursor, "negate")
        if neutral is not None:
            flips += f" || ({value} != {neutral:d} && {self.ask(cursor, 'drop')})"
        return f"({{ _Bool {value} = ({text}); {value} != ({flips}); }})"

    def order(self, cursor: Cursor, operator: str, children: list[Cursor]) -> str:
        left, right = map(self.visit, children)
        a, b = f"mutant_a{len(self.sites)}", f"mutant_b{len(self.sites)}"
        edge, change = f"{a} == {b}", "off by one"
        # The tables end in unused, empty rows, so a pass too many is rarely a fault.
        if operator == "<" and LOOP_BEGINS.search(
            self.source, max(span(cursor)[0] - 100, 0), span(cursor)[0]
        ):
            edge, change = f"{a} + 1 == {b}", "one pass less"
        return (
            f"({{ __auto_type {a} = ({left}); __auto_type {b} = ({right}); "
            f"({a} {operator} {b}) != ({edge} && {self.ask(cursor, change)}); }})"
        )

    def assignment(self, cursor: Cursor, operator: str, children: list[Cursor]) -> str:
        left, right = (*map(self.visit, children), "")[:2]
        to, old = f"mutant_to{len(self.sites)}", f"mutant_old{len(self.sites)}"
        kind = children[0].type.get_canonical().kind
        text = (
            f"__auto_type {to} = &({left}); __auto_type {old} = *{to}; "
            f"(*{to}) {operator} {right}; if (__builtin_memcmp(&{old}, {to}, sizeof {old}) && "
            f"{self.ask(cursor, 'drop')}) *{to} = {old}; "
        )
        if kind == TypeKind.BOOL:
            text += f"*{to} ^= {self.ask(cursor, 'negate')}; "
        elif kind in INTEGERS:
            text += f"*{to} += {self.ask(cursor, 'off by one')}; "
        is_postfix = not right and span(children[0])[0] == span(cursor)[0]
        return f"({{ {text}{old if is_postfix else '*' + to}; }})"

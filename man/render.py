#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Converts a manual from Markdown to a man page or to HTML, with lowdown.

usage: render.py man|html VERSION PAGE

The manuals are written for GitHub. This script adapts their links, diagrams and headings to the
other two formats, adds the fields of the status schema to failoverd-status(5), and prints the
result.
"""

import collections
import json
import re
import subprocess
import sys
from pathlib import Path

CODE_BLOCK = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.M | re.S)
LINK = re.compile(r"\[((?:[^][]|\[[^][]*\])+)\]\(([^\s)]+)\)")
#: The heading of a command or key. lowdown knows only two levels of headings in man pages.
ENTRY = re.compile(r"^(?:#### |### (?=`))", re.M)
STATUS_SCHEMA = Path(__file__).resolve().parents[1] / "daemon/status/status.schema.json"
STATUS_FIELDS = "<!-- The installed manual lists the fields of the schema here. -->"
HTML_HEAD = """<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<title>{title}</title>
<link rel="stylesheet" href="manual.css">
"""


def anchors(text):
    """Yields the anchor that GitHub gives to each heading."""
    seen = collections.Counter()
    for heading in re.findall(r"^#+ (.*)", CODE_BLOCK.sub("", text), re.M):
        name = re.sub(r"[^\w -]", "", LINK.sub(r"\1", heading).lower()).replace(" ", "-")
        yield f"{name}-{seen[name]}" if seen[name] else name
        seen[name] += 1


def field_type(field):
    """Returns the types or the values that the schema allows for a field, in words."""
    if "$ref" in field:
        return f"a {field['$ref'].rpartition('/')[2]}, see below"
    if "const" in field:
        return str(field["const"])
    if "items" in field:
        return f"array of {field['items']['type']}s"
    if "enum" in field:
        words = [f"`{value}`" if value else "null" for value in field["enum"]]
    else:
        words = [field["type"]] if isinstance(field["type"], str) else field["type"]
    *others, last = sorted(words, key=lambda word: word == "null")
    return f"{', '.join(others)} or {last}" if others else last


def field_lists(schema, path=""):
    """Yields Markdown that lists the fields of an object, and then those of its inner objects."""
    if "items" in schema:
        yield from field_lists(schema["items"], f"{path}[]")
    elif "properties" in schema:
        yield f"### Fields of {path.lstrip('.') or 'the document'}"
        for name, field in schema["properties"].items():
            yield f"- `{name}` ({field_type(field)}): {field['description']}"
        for name, field in schema["properties"].items():
            yield from field_lists(field, f"{path}.{name}")


def definitions(schema):
    """Yields Markdown that describes the types which several fields share."""
    for name, entry in schema["$defs"].items():
        if "properties" in entry:
            yield from field_lists(entry, f"a {name}")
        else:
            yield f"### Values of a {name}"
            yield f"A {name} is {field_type(entry)}. {entry['description']}"


def with_status_fields(text):
    if STATUS_FIELDS not in text:
        return text
    schema = json.loads(STATUS_SCHEMA.read_text(encoding="utf-8"))
    return text.replace(STATUS_FIELDS, "\n\n".join([*field_lists(schema), *definitions(schema)]))


def lowdown(text, *options):
    """Leaves out the diagrams, and turns off the syntax that GitHub does not have."""
    text = CODE_BLOCK.sub(lambda block: "" if block[1] == "mermaid" else block[0], text)
    syntax = ("autolink", "deflists", "intraemph", "metadata", "super")
    unused = [f"--parse-no-{name}" for name in syntax]
    command = ["lowdown", "--out-no-smarty", *unused, *options]
    return subprocess.check_output(command, input=text, encoding="utf-8")


def indent_entries(roff):
    """Puts each heading on the line of its macro, and indents the text of commands and keys."""
    _, *parts = re.split(r"^(\.S[HS])\s(.*)\n(?:\.[LP]P\n)?", roff, flags=re.M)
    for macro, heading, body in zip(parts[::3], parts[1::3], parts[2::3]):
        if heading.startswith("ENTRY "):
            yield f".TP 4\n\\fB{heading.removeprefix('ENTRY ')}\\fR\n.RS 4\n{body}.RE\n"
        else:
            yield f"{macro} {heading}\n{body}"


def plain_table(table):
    """Replaces the grid by a rule below the head. Only the widest column wraps."""
    rows = [re.findall(r"T{\n(.*?)T}", row, re.S) for row in re.split(r"(?<=T})\n", table[0])]
    head, *body = [[" ".join(cell.split()) for cell in row] for row in rows if row]
    widths = [max(map(len, column)) for column in zip(head, *body)]
    layout = ["l"] * len(head)
    if sum(widths) + 3 * len(widths) > 70:
        widest = widths.index(max(widths))
        layout[widest] = "lx"
        for row in body:
            row[widest] = f"T{{\n\\&{row[widest]}\nT}}"
    # groff paginates even on a terminal, and warns about rows at a page break. Reserve room.
    start = f".PP\n.if n .ne {4 * len(rows)}\n.TS"
    lines = [start, "b ".join(layout) + "b", " ".join(layout) + ".", "\t".join(head), "_"]
    return "\n".join([*lines, *map("\t".join, body), ".TE"])


def as_man(text, version):
    name, section, body = re.fullmatch(r"# (\S+)\((\d)\)\n(.*)", text, re.S).groups()
    body = ENTRY.sub("### ENTRY ", LINK.sub(r"\1", body))
    roff = lowdown(re.sub(r"^#(#+ )", r"\1", body, flags=re.M), "-tman")
    roff = re.sub(r"^\.TS$.*?^\.TE$", plain_table, roff, flags=re.M | re.S)
    # Keep the space between list items, because many of them are whole paragraphs.
    roff = re.sub(r"^\.if [nt] \\\n\.sp -.*\n", "", roff, flags=re.M)
    # Indent all list items alike, including the paragraphs that follow an example in an item.
    roff = re.sub(r'^\.IP(?: "(\S*) *".*)?$', r'.IP "\1" 4', roff, flags=re.M)
    # A terminal has only one typeface, so code is bold.
    roff = re.sub(r"\\f(C|\(C[RBI]|\[C[RBI]*\])", r"\\fB", roff)
    # Commands can be copied only if their hyphens and quotes stay ASCII.
    roff = re.sub(r"(?<!\\)-", r"\\-", roff).replace("'", r"\(aq")
    # Indent the examples. groff turns hyphenation on again after each of them.
    roff = re.sub(r"^\.EX$.*?^\.EE$", r".RS 4\n\g<0>\n.RE\n.nh", roff, flags=re.M | re.S)
    title = f'.TH {name.upper()} {section} "" "failoverd {version}" "failoverd manual"'
    return f"'\\\" t\n{title}\n.nh\n.ad l\n" + "".join(indent_entries(roff))


def html_link(link):
    """Only the manuals are installed as HTML, so links to other files become text."""
    target = re.sub(r"^(failoverd[^/]*)\.md", r"\1.html", link[2])
    return f"[{link[1]}]({target})" if re.match("failoverd|#|https?:", target) else link[1]


def as_html(text, version):
    names = anchors(text)
    body = lowdown(LINK.sub(html_link, text), "-thtml", "--html-no-head-ids", "--html-no-owasp")
    body = re.sub(r"<(h\d)>", lambda tag: f'<{tag[1]} id="{next(names)}">', body)
    sections = re.findall(r'<h2 id="(.*?)">(.*?)</h2>', body)
    contents = "".join(f'<a href="#{name}">{heading}</a>\n' for name, heading in sections)
    body = body.replace("</h1>", f"</h1>\n<nav>\n{contents}</nav>", 1)
    head = HTML_HEAD.format(title=text.splitlines()[0].removeprefix("# "))
    return f"{head}{body}<footer>failoverd {version}</footer>\n"


def main(output_format, version, page):
    convert = {"man": as_man, "html": as_html}[output_format]
    text = with_status_fields(Path(page).read_text(encoding="utf-8"))
    sys.stdout.buffer.write(convert(text, version).encode())


if __name__ == "__main__":
    main(*sys.argv[1:])

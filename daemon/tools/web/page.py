#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Writes the C source of site.h: one page with its style and its scripts inside.

usage: page.py HTML CSS SCRIPT...

The policy names the digests of both, so that nothing else can run in the page, whatever a name in
the cluster contains (https://www.w3.org/TR/CSP3/).
"""

import base64
import hashlib
import pathlib
import sys

POLICY = (
    "default-src 'none'; connect-src 'self'; img-src data:; style-src {style}; "
    "script-src {script}; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
)


def digest(text):
    return f"'sha256-{base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()}'"


def main(html, css, *scripts):
    style = pathlib.Path(css).read_text(encoding="utf-8")
    script = "".join(pathlib.Path(path).read_text(encoding="utf-8") for path in scripts)
    page = pathlib.Path(html).read_text(encoding="utf-8")
    for mark, text in (("/* style */", style), ("/* script */", script)):
        if page.count(mark) != 1:
            sys.exit(f"{html}: {mark} must stand there once")
        page = page.replace(mark, text)
    data = page.encode() + b"\0"
    print(
        '/* Made by the build. */\n#include "daemon/tools/web/site.h"\n\n'
        "static const unsigned char page[] = {"
    )
    for start in range(0, len(data), 16):
        print("\t" + " ".join(f"{byte}," for byte in data[start : start + 16]))
    print(
        "};\n\nconst char *dashboard_page(void)\n{\n\treturn (const char *)page;\n}\n\n"
        'const char *dashboard_policy(void)\n{\n\treturn "'
        + POLICY.format(style=digest(style), script=digest(script))
        + '";\n}'
    )


if __name__ == "__main__":
    main(*sys.argv[1:])

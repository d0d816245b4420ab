#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Joins the sources of the page.

usage: build.py dashboard DIRECTORY SOURCE...
       build.py cockpit DIRECTORY SBINDIR SOURCE...

`dashboard` writes the two files that dashboard.c embeds: one page with its style and its scripts
inside, and a policy. The policy names the digests of both, so that nothing else can run in the
page, whatever a name in the cluster contains (https://www.w3.org/TR/CSP3/).

`cockpit` writes the three files of the Cockpit plug-in, because the policy of Cockpit allows no
style and no script inside a page.
"""

import base64
import hashlib
import pathlib
import sys

POLICY = (
    "default-src 'none'; connect-src 'self'; img-src data:; style-src {style}; "
    "script-src {script}; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
)


def join(sources):
    """Returns the page, the style and the script."""
    page, style, script = (
        "".join(
            pathlib.Path(path).read_text(encoding="utf-8")
            for path in sources
            if path.endswith(suffix)
        )
        for suffix in (".html", ".css", ".js")
    )
    return page, style, f'"use strict";\n{script}'


def fill(page, **parts):
    for name, text in parts.items():
        mark = f"<!-- {name} -->"
        if page.count(mark) != 1:
            sys.exit(f"build.py: the page must contain {mark} once")
        page = page.replace(mark, text)
    return page


def digest(text):
    return f"'sha256-{base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()}'"


def dashboard(directory, *sources):
    page, style, script = join(sources)
    page = fill(page, style=f"<style>{style}</style>", script=f"<script>{script}</script>")
    policy = POLICY.format(style=digest(style), script=digest(script))
    pathlib.Path(directory, "dashboard.html").write_bytes(page.encode())
    pathlib.Path(directory, "dashboard.policy").write_bytes(policy.encode())


def cockpit(directory, sbindir, *sources):
    page, style, script = join(sources)
    files = {
        "index.html": fill(
            page,
            style='<link rel="stylesheet" href="console.css">',
            script='<script src="../base1/cockpit.js"></script><script src="console.js"></script>',
        ),
        "console.css": style,
        "console.js": script.replace("@sbindir@", sbindir),
    }
    for name, text in files.items():
        pathlib.Path(directory, name).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    {"dashboard": dashboard, "cockpit": cockpit}[sys.argv[1]](*sys.argv[2:])

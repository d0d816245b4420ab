#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Only the safety core writes its state.

usage: writers.py ROOT COMPILER...

Compiles each file of proto/ against headers in which the fields that it may not write are const, so
the compiler finds every assignment, also through a pointer. Prints its errors, and exits 1 if there
was one.
"""

import pathlib
import re
import subprocess
import sys
import tempfile

#: Header, struct, its fields as a pattern, and who may write them.
RULES = [
    ("proto/lease/voter.h", "voter", r"\w+", "proto/lease/voter.c"),
    ("proto/state/member_state.h", "claim", "lease_end", "proto/lease/lease.c"),
    ("proto/state/member_state.h", "claim", r"(?!policy)\w+", "proto/lease/"),
    (
        "proto/state/member_state.h",
        "role",
        "phase|promised|granted_at_seq|firm_until|last_promise|is_retracted|stored|record"
        "|stored_vote|vote_write_seq",
        "proto/lease/",
    ),
    (
        "proto/state/copy_state.h",
        "leadership",
        "has_committed|version|excluded|joining",
        "proto/replica/",
    ),
    (
        "proto/state/member_state.h",
        "member",
        r"incarnation|granted|gates|abstain\w+|relearn\w+|state_id|reconfirm_since|persisted"
        r"|reserved_\w+|longest_\w+|epoch_\w+|corrected\w*",
        "proto/lease/",
    ),
]


def with_const(text, struct, fields):
    """The header with every declaration of such a field made const."""
    body = re.search(rf"^struct {struct} {{\n.*?^}};", text, re.M | re.S)[0]
    declaration = rf"^\t(?:const )?(?=(?:struct |enum )?\w+ (?:\w+, )*(?:{fields})[,;])"
    changed, count = re.subn(declaration, "\tconst ", body, flags=re.M)
    if count == 0:
        raise SystemExit(f"struct {struct} has no field {fields}")
    return text.replace(body, changed)


def errors(root, compiler, rules=RULES):
    groups = {}
    for path in sorted(root.glob("proto/**/*.c")):
        name = path.relative_to(root).as_posix()
        barred = tuple(rule for rule in rules if not name.startswith(rule[3]))
        groups.setdefault(barred, []).append(path)
    for barred, paths in groups.items():
        with tempfile.TemporaryDirectory() as place:
            for header, struct, fields, _ in barred:
                copy = pathlib.Path(place, header)
                copy.parent.mkdir(parents=True, exist_ok=True)
                text = (copy if copy.exists() else root / header).read_text()
                copy.write_text(with_const(text, struct, fields))
            done = subprocess.run(
                [
                    *compiler,
                    "-fsyntax-only",
                    "-Werror",
                    "-D_GNU_SOURCE",
                    f"-I{place}",
                    f"-I{root}",
                    *paths,
                ],
                capture_output=True,
                text=True,
                check=False,
            )
            if done.returncode != 0:
                yield done.stderr


if __name__ == "__main__":
    found = list(errors(pathlib.Path(sys.argv[1]).resolve(), sys.argv[2:]))
    print("".join(found) or "only the core writes its state")
    sys.exit(1 if found else 0)

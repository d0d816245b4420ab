#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The parser accepts every example in the configuration reference, without unexpected warnings.

usage: test_manual_examples.py TEST_EXAMPLES MAN

An example shows only a few lines. This test makes a whole file of it as a reader would: it starts
with the complete file in failoverd.ini(5), applies the first example of the page, and then applies
the example itself.
"""

import pathlib
import re
import subprocess
import sys
import tempfile

#: These pages belong to the reference, in addition to those of section 5.
TOPICS = ("failoverd-placement.7.md", "failoverd-resources.7.md")
#: An example with this comment must cause a warning.
WARNS = "; failoverd check warns of this"
#: An example with this comment is accepted only with fencing.
NEEDS_FENCING = "; failoverd refuses this until you add fencing"
FENCE_AGENTS = "[fence alpha]\nagent = fence_virt\n[fence beta]\nagent = fence_virt\n"
#: `failoverd init` writes such a key.
DIGEST_KEY = "[cluster]\ndigest_key = 00112233445566778899aabbccddeeff"


def examples(page):
    """Returns the examples of a page by their line numbers."""
    text = page.read_text(encoding="utf-8")
    blocks = re.finditer(r"^```ini\n(.*?)^```", text, re.M | re.S)
    return {text.count("\n", 0, block.start()) + 1: block[1] for block in blocks}


def key_of(line):
    return line.partition("=")[0].strip()


def apply(sections, example):
    """Replaces the keys that the example sets. A section with `type` or `agent` is complete."""
    preamble, *parts = re.split(r"^(\[.*\])$", example, flags=re.M)
    assert "=" not in preamble, f"this example lacks a section header:\n{example}"
    for header, body in zip(parts[::2], parts[1::2]):
        lines = body.splitlines()
        keys = set(map(key_of, lines))
        before = [] if keys & {"type", "agent"} else sections.get(header, [])
        if header.startswith("[witness "):
            remove_witnesses(sections)
        sections[header] = [line for line in before if key_of(line) not in keys] + lines


def remove_witnesses(sections):
    for header in [header for header in sections if header.startswith("[witness ")]:
        del sections[header]


def missing_sections(text):
    """Yields a role for each resource that has none, and each resource that is only listed."""
    defined = set(re.findall(r"^\[resource (.*)\]", text, re.M))
    listed = set(re.findall(r"[\w-]+", " ".join(re.findall(r"^resources +=([^;\n]*)", text, re.M))))
    for name in sorted(defined - listed):
        yield f"[role for-{name}]\nnodes = alpha, beta\nresources = {name}\n"
    for name in sorted(listed - defined):
        yield f"[resource {name}]\ntype = process\ncommand = /usr/bin/{name}\n"


def whole_file(*layers):
    sections = {}
    for layer in layers:
        apply(sections, layer)
    text = "".join("\n".join([header, *lines, ""]) for header, lines in sections.items())
    return text + "".join(missing_sections(text))


def problem(parser, text, warns):
    """Returns what is wrong with a file, or None."""
    with tempfile.TemporaryDirectory() as directory:
        pathlib.Path(directory, "example.ini").write_text(text, encoding="utf-8")
        done = subprocess.run([parser, directory], capture_output=True, text=True, check=False)
    if warns:
        warned = re.fullmatch(r".*: warning: .*\n", done.stderr)
        return None if warned else f"expected exactly one warning: {done.stderr}"
    return None if done.returncode == 0 else f"exit status {done.returncode}: {done.stderr}"


def problems(parser, directory):
    *_, complete = examples(directory / "failoverd.ini.5.md").values()
    for page in [*sorted(directory.glob("*.5.md")), *(directory / name for name in TOPICS)]:
        found = examples(page)
        for line, example in found.items():
            layers = [complete, DIGEST_KEY, found[min(found)], example]
            if NEEDS_FENCING in example:
                if not problem(parser, whole_file(*layers), False):
                    yield f"{page.name}:{line}: accepted without fencing"
                role = re.search(r"^\[role .*\]$", example, re.M)[0]
                layers.append(f"{role}\nfence = before-takeover\n{FENCE_AGENTS}")
            text = whole_file(*layers)
            if wrong := problem(parser, text, WARNS in example):
                yield f"{page.name}:{line}: {wrong}"


if __name__ == "__main__":
    sys.exit("\n".join(problems(sys.argv[1], pathlib.Path(sys.argv[2]))) or 0)

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The promise of failoverd-compatibility(7): what was true of each release is still true.

usage: check.py FAILOVERD DESCRIBE

Each directory here has files that one release wrote, and in facts/ what they meant to it and what
it offered, one fact a line. This finds the facts again with the present code. There may be more,
but none may be missing, except for those in changed.txt.
"""

import gzip
import hashlib
import json
import pathlib
import re
import shutil
import struct
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(0, str(HERE.parent))
from lab.manual import Manual, Section  # noqa: E402

#: Not for users, but another release runs them: over ssh, or from a record in the run directory.
INTERNAL = {"receive", "switch", "discard", "unit", "dns"}
#: The ledger is an image of memory, written on a 64-bit little-endian host.
CAN_READ_MEMORY = struct.calcsize("P") == 8 and sys.byteorder == "little"
UNITS = {
    "": 1,
    "us": 1,
    "ms": 10**3,
    "s": 10**6,
    "m": 60 * 10**6,
    "h": 3600 * 10**6,
    "d": 86400 * 10**6,
    "K": 2**10,
    "M": 2**20,
    "G": 2**30,
    "T": 2**40,
}
SHOWN = 10
CHANGED = set((HERE / "changed.txt").read_text(encoding="utf-8").splitlines())


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def folded(lines):
    """A digest for each part, in place of thousands of lines."""
    parts = {}
    for line in lines:
        parts.setdefault(line.split()[0], []).append(line)
    return [
        f"{part}: {len(group)} lines, {hashlib.sha256(str(group).encode()).hexdigest()[:12]}"
        for part, group in parts.items()
    ]


def variables(section):
    """The environment variables that a section names. A final NAME is a placeholder."""
    words = [word for word in section.code() if re.fullmatch(r"[A-Z_]+[A-Z]", word)]
    return [re.sub(r"(?<=_)NAME$", "", word) for word in words]


def schema_facts(path, schema):
    if "type" in schema:
        types = schema["type"]
        yield f"{path} is {types if isinstance(types, str) else ' or '.join(sorted(types))}"
    if "const" in schema:
        yield f"{path} is {schema['const']}"
    if "$ref" in schema:
        yield f"{path} is {schema['$ref']}"
    for value in schema.get("enum", []):
        yield f"{path} may be {json.dumps(value)}"
    for name in schema.get("required", []):
        yield f"{path}.{name} is always there"
    for name, inner in {**schema.get("properties", {}), **schema.get("$defs", {})}.items():
        yield from schema_facts(f"{path}.{name}", inner)
    for key in "items", "additionalProperties":
        if isinstance(schema.get(key), dict):
            yield from schema_facts(f"{path}[]", schema[key])


def command_facts(text):
    """From the help of one command."""
    name, operands = re.match(r"([a-z][a-z -]*[a-z])(.*)", text).groups()
    if name.startswith("internal ") and name.split()[1] not in INTERNAL:
        return
    operands = operands.replace("[OPTIONS]", "").replace("-- ", "")
    least = len(re.sub(r"\[.*\]", "", operands).split())
    # A list has no end in the help. A fixed one keeps the facts true if the list becomes optional.
    most = 8 if "..." in operands else len(operands.split())
    for count in range(least, most + 1):
        yield f"{name} takes {count} operands"
    for option, value, rest in re.findall(r"^  (--[\w-]+)( \S+)?(.*(?:\n {3,}.*)*)", text, re.M):
        yield f"{name} {option}{' VALUE' if value else ''}"
        # Paths are chosen by the build.
        if value and (default := re.search(r"\(([^/\s()]+)\)$", rest)):
            yield f"{name} {option} is {default[1]} by default"


class Facts:
    """A method for each file in facts/. They read a copy of a release's directory."""

    KINDS = (
        "commands",
        "configuration",
        "digests",
        "journal",
        "ledger",
        "metrics",
        "numbers",
        "run",
        "scripts",
        "state",
        "status",
        "wire",
    )

    def __init__(self, failoverd, describe, release, scratch, is_new=False):
        self.is_new = is_new
        self.failoverd, self.program, self.unread = failoverd, describe, []
        self.place = pathlib.Path(shutil.copytree(release, pathlib.Path(scratch, "copy")))
        for path in self.place.rglob("*"):
            path.chmod(0o700 if path.is_dir() else 0o600)
        for path in list(self.place.rglob("*.gz")):
            path.with_suffix("").write_bytes(gzip.decompress(path.read_bytes()))
        self.config = self.place / "configurations" / "cluster.ini"
        self.literals = " ".join(
            text
            for folder in ("proto", "config", "daemon", "tools")
            for path in (ROOT / folder).rglob("*.[ch]")
            for text in re.findall(r'"(?:\\.|[^"\\\n])*"', path.read_text(encoding="utf-8"))
        )

    def describe(self, verb, pattern, *more, edit=list):
        for path in sorted(self.place.glob(pattern)):
            done = subprocess.run(
                [self.program, verb, path, *more], capture_output=True, text=True, check=False
            )
            if done.returncode != 0:
                print(f"{path.name}: {done.stderr}", end="")
                self.unread.append(path.name)
                continue
            yield from (f"{path.name}: {line}" for line in edit(done.stdout.splitlines()))

    def manual(self, page, *headings):
        """The sections from which a new release takes its words. Later they may be in any section
        of the page, so that editing it breaks nothing."""
        manual = Manual(page)
        if not self.is_new:
            return manual
        # Headings in code are keys or verbs. Any other heading begins a new subject.
        texts = [re.split(r"\n### (?!`)", manual.section(name).text)[0] for name in headings]
        return Section(page, "".join(texts))

    def words(self, section):
        """The lower-case words that a section sets as code. A new release takes only those in lists
        and headings, because the other text also mentions commands and keys."""
        if self.is_new:
            lines = re.findall(r"^(?:- |  |#+ ).*\n", section.text, re.M)
            section = Section(section.name, "".join(lines))
        return [word for word in section.code() if re.fullmatch(r"[a-z][\w-]+", word)]

    def offered(self, what, words):
        """Words of a manual that the program contains, too."""
        return (
            f"{what} {word}"
            for word in words
            if re.search(rf'"{re.escape(word)}["=%.]', self.literals)
        )

    def commands(self):
        offers = run(self.failoverd, "internal", "complete", "--", "").splitlines()
        for name in [offer.split("\t")[0] for offer in offers] + ["check-driver", "internal"]:
            for text in run(self.failoverd, "help", name).split("usage: failoverd ")[1:]:
                yield from command_facts(text)

    def configuration(self):
        return run(self.program, "schema").splitlines()

    def digests(self):
        return self.describe("config", "configurations/*.ini")

    def journal(self):
        text = self.manual("failoverd-status.5", "JOURNAL")
        values = [word for word in self.words(text) if not self.is_new or word not in text.terms()]
        yield from self.offered("field", text.terms())
        yield from self.offered("value", values)
        yield from self.offered("event", [row[0] for row in text.rows()])
        yield from self.describe("journal", "state/journal.jsonl", edit=folded)

    def ledger(self):
        return self.describe("memory", "run*")

    def metrics(self):
        lines = run(self.program, "metrics", self.place / "status.json").splitlines()
        return [line for line in lines if not line.startswith("# HELP")]

    def numbers(self):
        return run(self.program, "numbers").splitlines()

    def run(self):
        return self.describe("leftover", "run/left.*")

    def scripts(self):
        for caller, *place in (
            ("resource", "failoverd.ini.5", "COMMAND ENVIRONMENT"),
            ("notify", "failoverd-notify.7", "NOTIFICATIONS"),
            ("notify_state", "failoverd-notify.7", "States of a node"),
            ("hook", "failoverd-notify.7", "Hooks"),
            ("driver", "failoverd-driver.7", "VERBS", "STATUS", "ENVIRONMENT"),
        ):
            text = self.manual(*place)
            yield from self.offered(f"{caller} has the variable", variables(text))
            yield from self.offered(f"{caller} has the word", self.words(text))

    def state(self):
        yield from self.describe("key", "keys/*")
        yield from self.describe("state", "state/*.state")
        yield from self.describe("votes", "store/votes.*", self.config, self.place / "keys/beta")

    def status(self):
        schema = (ROOT / "daemon/status/status.schema.json").read_text(encoding="utf-8")
        yield from schema_facts("status", json.loads(schema))
        text = self.manual("failoverd-status.5", "CHECK DOCUMENT")
        yield from self.offered("check has", self.words(text))

    def wire(self):
        yield from self.describe(
            "datagram", "wire/datagram", self.config, self.place / "keys/w1", edit=folded
        )
        yield from self.describe("pages", "wire/pages", edit=folded)
        # tests/proto/test_vectors.c compares these with the code.
        vectors = self.manual("failoverd-protocol.7", "Test vectors").text
        for name, digits in re.findall(
            r"^(\w+(?: key)?) +([\da-f]{16,}(?:\n +[\da-f]+)*)$", vectors, re.M
        ):
            yield f"vector {name}: {''.join(digits.split())}"

    def of(self, kind):
        return list(dict.fromkeys(getattr(self, kind)()))


def bounds(fact):
    """The key and the ends of a range, as numbers; None for another fact."""
    found = re.fullmatch(r"(.*) ranges from (\d+)(\w*) to (\d+)(\w*)", fact)
    return found and (found[1], int(found[2]) * UNITS[found[3]], int(found[4]) * UNITS[found[5]])


def missing(promised, found):
    """A range may grow."""
    ranges = {key: ends for key, *ends in filter(None, map(bounds, found))}
    for fact in promised:
        key, low, high = bounds(fact) or (None, 0, 0)
        if fact not in found and not (
            key in ranges and ranges[key][0] <= low and high <= ranges[key][1]
        ):
            yield fact


def check(failoverd, describe, release):
    count = broken = 0
    with tempfile.TemporaryDirectory() as scratch:
        facts = Facts(failoverd, describe, release, scratch)
        for file in sorted((release / "facts").iterdir()):
            if file.stem == "ledger" and not CAN_READ_MEMORY:
                continue
            lines = file.read_text(encoding="utf-8").splitlines()
            promised = [line for line in lines if line not in CHANGED]
            lost = list(missing(promised, set(facts.of(file.stem))))
            for fact in lost[:SHOWN]:
                print(f"{file.relative_to(HERE)}: no longer true: {fact}")
            count, broken = count + len(promised), broken + len(lost)
    print(f"{release.name}: {count} facts, {broken} no longer true")
    return count > 0 and broken == 0 and not facts.unread


def main(failoverd, describe):
    results = [check(failoverd, describe, facts.parent) for facts in sorted(HERE.glob("*/facts"))]
    return 0 if results and all(results) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

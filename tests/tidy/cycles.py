#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The layers of the product, checked against the symbols of its objects.

usage: cycles.py ROOT BUILD

A file depends on another if its object uses a symbol that the other defines. Unlike includes, that
also finds calls through tables; callbacks do not count. The rules:

- Folders form no cycle. A sub-folder is a folder of its own, except below daemon/platform/.
- Files form no cycle in daemon/ or tools/, and none of more than 8 files in proto/ or config/.
  The calls of the platform's portable code into the code for one system do not count.
- proto/lease/ uses nothing of policy, explanations or recordings.
- The daemon uses nothing of tools/, and every file of daemon/ that only the tools use belongs
  there. The platform is exempt from the latter.
- Only the files that wire the worker together include its root object.

Prints each violation and exits 1 if there was one. For a cycle, it prints a small set of
dependencies whose removal would break it.
"""

import collections
import json
import pathlib
import posixpath
import subprocess
import sys

#: The number of files that a cycle may have, by top-level folder.
CYCLE_FILES = {"proto": 8, "config": 8, "daemon": 1, "tools": 1}
#: The portable part of the platform and the part for one system implement one contract together.
PLATFORM = "daemon/platform"
TRUSTED = "proto/lease/"
UNTRUSTED = ("proto/policy/", "proto/cause/", "proto/explain/", "proto/record/")
COMMANDS = ("tools/",)
DAEMON_MAIN = "daemon/main/main.c"
ROOT_HEADER = "daemon/worker/root.h"
MAY_INCLUDE_ROOT = {
    f"daemon/worker/{name}.c"
    for name in ("worker", "wiring", "watches", "events", "effects", "conditions")
}


def objects(root, build):
    """The object of each source of the product; of several, the first."""
    found = {}
    for entry in json.loads((build / "compile_commands.json").read_text(encoding="utf-8")):
        source = pathlib.Path(entry["directory"], entry["file"]).resolve()
        output = pathlib.Path(entry["directory"], entry["output"])
        if source.is_relative_to(root) and source.suffix == ".c" and output.exists():
            path = source.relative_to(root)
            if path.parts[0] in CYCLE_FILES:
                found.setdefault(path.as_posix(), str(output))
    return found


def dependencies(built):
    """The symbols that one file uses of another, by (user, definer)."""
    sources = {output: source for source, output in built.items()}
    listing = subprocess.run(
        ["nm", "-A", "-P", "-g", *sources], check=True, capture_output=True, text=True
    ).stdout
    definers, uses = {}, []
    for line in listing.splitlines():
        output, _, rest = line.rpartition(": ")
        name, kind = rest.split()[:2]
        if kind == "U":
            uses.append((sources[output], name))
        elif kind in "TDRB":
            definers[name] = sources[output]
    edges = collections.defaultdict(list)
    for user, name in uses:
        if name in definers:
            edges[user, definers[name]].append(name)
    return edges


def folder(path):
    return PLATFORM if path.startswith(PLATFORM + "/") else posixpath.dirname(path)


def between_folders(edges):
    found = collections.defaultdict(list)
    for (user, definer), names in sorted(edges.items()):
        if folder(user) != folder(definer):
            found[folder(user) + "/", folder(definer) + "/"] += [
                f"{name} ({posixpath.basename(user)})" for name in names
            ]
    return found


def reachable(graph, start):
    seen, todo = {start}, [start]
    while todo:
        fresh = graph[todo.pop()] - seen
        seen |= fresh
        todo += fresh
    return seen


def cycles(edges):
    """The strongly connected components with more than one node."""
    graph = collections.defaultdict(set)
    for user, definer in edges:
        graph[user].add(definer)
    reach = {node: reachable(graph, node) for node in {node for edge in edges for node in edge}}
    found = {
        tuple(sorted(other for other in reach[node] if node in reach[other])) for node in reach
    }
    return sorted(nodes for nodes in found if len(nodes) > 1)


def suspects(edges, nodes):
    """Keeps the dependencies with the most symbols, and yields those that would close a cycle."""
    graph = collections.defaultdict(set)
    for (user, definer), names in sorted(edges.items(), key=lambda item: (-len(item[1]), item[0])):
        if user not in nodes or definer not in nodes:
            continue
        if user in reachable(graph, definer):
            yield f"\n  {user} -> {definer}: {', '.join(names)}"
        else:
            graph[user].add(definer)


def describe(what, edges, nodes):
    return f"{nodes[0].split('/')[0]}: cycle of {len(nodes)} {what}: {' '.join(nodes)}" + "".join(
        suspects(edges, nodes)
    )


def symbol_violations(edges):
    folders = between_folders(edges)
    for nodes in cycles(folders):
        yield describe("folders", folders, nodes)
    direct = {
        (user, definer): names
        for (user, definer), names in edges.items()
        if not (posixpath.dirname(user) == PLATFORM == folder(definer))
    }
    for nodes in cycles(direct):
        if len(nodes) > CYCLE_FILES[nodes[0].split("/")[0]]:
            yield describe("files", direct, nodes)
    for (user, definer), names in sorted(edges.items()):
        if user.startswith(TRUSTED) and definer.startswith(UNTRUSTED):
            yield f"{user.split('/')[0]}: {user} must not use {definer}: {', '.join(names)}"


def program_violations(edges):
    graph = collections.defaultdict(set)
    for (user, definer), names in sorted(edges.items()):
        graph[user].add(definer)
        if definer.startswith(COMMANDS) and not user.startswith(COMMANDS):
            yield f"daemon: {user} must not use {definer}: {', '.join(names)}"
    used = {definer for user, definer in edges if user.startswith(COMMANDS)}
    for path in sorted(used - reachable(graph, DAEMON_MAIN)):
        if path.startswith("daemon/") and not path.startswith((*COMMANDS, PLATFORM)):
            yield f"daemon: only commands use {path}; move it below {COMMANDS[0]}"


def root_violations(root):
    for file in sorted(root.glob("daemon/**/*.[ch]")):
        path = file.relative_to(root).as_posix()
        if path not in MAY_INCLUDE_ROOT and f'#include "{ROOT_HEADER}"' in file.read_text(
            encoding="utf-8"
        ):
            yield f"{path}: includes {ROOT_HEADER}; pass what it needs as settings and hooks"


def violations(root, build):
    built = objects(root, build)
    if not built:
        yield f"{build}: no objects; build first"
        return
    edges = dependencies(built)
    yield from symbol_violations(edges)
    yield from program_violations(edges)
    yield from root_violations(root)


def main(arguments):
    if len(arguments) != 2:
        print(__doc__, file=sys.stderr)
        return 2
    found = list(violations(*(pathlib.Path(argument).resolve() for argument in arguments)))
    for line in found:
        print(line)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

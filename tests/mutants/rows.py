# SPDX-License-Identifier: Apache-2.0
"""What a row of the tables refers to: the text of a rule, and the tests that must notice. Both move
when the code does; `violations` tells of each row that no longer means anything.
"""

import ast
import pathlib
from collections.abc import Iterable, Iterator

from mutant import Mutant

#: These folders have text files, and a program of the folder's name that plays them.
STORIES = ("scenario", "reconciler")


class Stale(Exception):
    """A row that refers to something that is not there."""


def source_of(root: pathlib.Path, name: str) -> pathlib.Path:
    if not (root / name).is_file():
        raise Stale(f"{name} does not exist")
    return root / name


def mutated(root: pathlib.Path, mutant: Mutant) -> str:
    """The text of the file without the rule."""
    path = source_of(root, mutant.file)
    text = path.read_text()
    if text.count(mutant.old) != 1:
        raise Stale(
            f"{path.relative_to(root)} has its text {text.count(mutant.old)} times, "
            f"not once:\n{mutant.old}"
        )
    text = text.replace(mutant.old, mutant.new)
    if mutant.file.startswith("drivers/"):
        try:
            ast.parse(text)
        except SyntaxError as error:  # any test would seem to catch such a mutant
            raise Stale(f"{mutant.file} gets a syntax error: {error.msg}") from None
    return text


def folder_of(root: pathlib.Path, kind: str) -> pathlib.Path:
    """A row names a folder of tests without its group, such as `real`."""
    groups = [root / "tests" / group / kind for group in ("real", "simulated")]
    return next((folder for folder in groups if folder.is_dir()), root / "tests" / kind)


def find_test(root: pathlib.Path, killer: str) -> pathlib.Path | None:
    """The file of the test, None for the random ones; see Mutant.killers. Raises Stale."""
    if killer.partition(":")[0] in ("sim", "oracle"):
        return None
    where, _, function = killer.partition("::")
    kind, _, name = where.partition("/")
    file = name if ".py" in name else f"{name}.txt" if kind in STORIES else f"test_{name}.c"
    found = list(folder_of(root, kind).rglob(file))
    if len(found) != 1 or function and f"def {function}(" not in found[0].read_text():
        raise Stale(f"there is no test {killer}")
    return found[0]


def violations(root: pathlib.Path, mutants: Iterable[Mutant]) -> Iterator[str]:
    names = set()
    for mutant in mutants:
        if mutant.name in names:
            yield f"{mutant.name}: another one has this name"
        names.add(mutant.name)
        try:
            mutated(root, mutant)
            for killer in mutant.killers:
                find_test(root, killer)
        except Stale as stale:
            yield f"{mutant.name}: {stale}"

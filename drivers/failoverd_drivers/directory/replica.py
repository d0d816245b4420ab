# SPDX-License-Identifier: Apache-2.0
"""A replica's side of the conversation with the primary, a line each:

hello NODE ID
                    primary TERM FORMER_TERM END_OF_FORMER_TERM     or: refused REASON
                    pass +POSITION
since POSITION
                    change NAME SIZE TIME                           for each file; see changes.py
                    change end 0 0
left LACKS_DATA TEXT                                                only after odd files; see odd.py
have POSITION CHANGED
                    pass ...

A primary of 0.10.0 sends no "+", and gets neither `since` nor `left`. A replica of 0.10.0 reads the
"+" as part of the number. NAME and TEXT are hexadecimal; "-" in place of NAME only shows that the
primary is alive.
"""

import asyncio
import contextlib
import os

import aside
import driver
from driver import Failure
from seal import Seal

from . import programs
from .mark import NONE, OWN, TEMPORARY, UNSENT, Mark, has_files
from .odd import Odd

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import AsyncIterator, Callable

    from .local import Received

ANSWER_S, MAX_DELETIONS = 10, 10
REPLACED = f"{TEMPORARY}/replaced"


class NoAnswer(Failure):
    """The primary did not answer on this network, but may still answer on another."""


def interval() -> float:
    text = driver.param("interval", "1")
    if not text.replace(".", "", 1).isdecimal() or not 0.1 <= float(text) <= 3600:
        raise Failure("param.interval has to be a number of seconds, 0.1 to 3600")
    return float(text)


async def read_words(reader: asyncio.StreamReader, timeout: "float | None") -> list[str]:
    """Returns the words of the next line, or one empty word if none comes."""
    try:
        line = await asyncio.wait_for(reader.readline(), timeout)
    except (asyncio.TimeoutError, ValueError, ConnectionError):
        line = b""
    return line.decode("ascii", errors="replace").split() or [""]


async def expect(
    reader: asyncio.StreamReader, word: str, count: int, timeout: "float | None"
) -> list[str]:
    """Reads a line that begins with `word`, and returns its other words."""
    return operands(await read_words(reader, timeout), word, count)


def operands(words: list[str], word: str, count: int) -> list[str]:
    first, *rest = words
    if first == "refused":
        raise Failure(" ".join(rest))
    if first != word or len(rest) != count:
        raise NoAnswer(f"no answer on port {programs.port()}, or the secrets differ")
    return rest


class Source:
    """The primary, as a replica sees it."""

    def __init__(
        self,
        node: str,
        path: tuple[str, str],
        reader: asyncio.StreamReader,
        writer: asyncio.StreamWriter,
    ) -> None:
        self.node, self.path, self.reader, self.writer = node, path, reader, writer
        self.term, self.former, self.end = NONE, NONE, 0
        self.lists_changes = False

    async def expect(self, word: str, count: int, timeout: "float | None") -> list[str]:
        try:
            return await expect(self.reader, word, count, timeout)
        except Failure as failure:
            raise type(failure)(f"nothing is copied from {self.node}: {failure}") from None

    def contains(self, mark: Mark) -> bool:
        is_former = mark.term == self.former != NONE and mark.position <= self.end
        return not mark.is_dirty and (mark.term == self.term or is_former)

    async def next_pass(self) -> int:
        """Waits until the primary announces a pass, and returns the position of that pass."""
        (position,) = await self.expect("pass", 1, interval() + ANSWER_S)
        self.lists_changes = position.startswith("+")
        return int(position)

    def knows_changes_since(self, mark: Mark) -> bool:
        """The primary cannot date the positions of a former term, except for the last."""
        return mark.term == self.term or mark.position == self.end

    async def changes_since(self, position: int) -> list[tuple[str, int, int]]:
        changes: list[tuple[str, int, int]] = []
        if not self.lists_changes:
            return changes
        self.writer.write(f"since {position}\n".encode())
        while (words := await self.expect("change", 3, ANSWER_S))[0] != "end":
            if words[0] != "-":
                changes.append((os.fsdecode(bytes.fromhex(words[0])), int(words[1]), int(words[2])))
        return changes

    def confirm(self, position: int, has_changed: bool, odd: Odd) -> None:
        if odd.files and self.lists_changes:
            self.writer.write(f"left {odd.lacks_data():d} {odd.text().encode().hex()}\n".encode())
        self.writer.write(f"have {position} {has_changed:d}\n".encode())


@contextlib.asynccontextmanager
async def source_at(node: str, data_id: str) -> "AsyncIterator[Source]":
    """Tries the networks in turn, until the primary answers on one."""
    paths = programs.paths_to(node)
    for path in paths:
        async with programs.connected(path) as (reader, writer):
            source = Source(node, path, reader, writer)
            writer.write(f"hello {driver.variable('NODE')} {data_id}\n".encode())
            try:
                source.term, source.former, end = await source.expect("primary", 3, ANSWER_S)
            except NoAnswer:
                if path == paths[-1]:
                    raise
                continue
            source.end = int(end)
            yield source
            return


async def receive(
    source: Source,
    received: "Received",
    odd: Odd,
    is_thorough: bool,
    only: "set[str] | None" = None,
) -> bool:
    """Runs rsync once. Returns whether it changed anything."""
    try:
        changed = await programs.fetch_files(
            source, odd, REPLACED, is_thorough=is_thorough, only=only
        )
    except Failure:
        await asyncio.to_thread(received.save_others, REPLACED)
        raise
    if changed:
        await asyncio.to_thread(received.save_others, REPLACED)
        await asyncio.to_thread(received.add, changed)
    return bool(changed)


async def fetch(source: Source, received: "Received", odd: Odd, present: Mark) -> bool:
    """Runs an ordinary pass on a copy with this mark. Returns whether the mark has to be stored."""
    changes = await source.changes_since(present.position)
    doubted = await asyncio.to_thread(received.find_doubted, changes)
    if doubted:
        await receive(source, received, odd, is_thorough=True, only=doubted)
    has_changed = await receive(source, received, odd, not source.knows_changes_since(present))
    await asyncio.to_thread(received.add, doubted)
    received.doubted |= doubted & set(odd.files)  # the primary lists a change only once
    # If all files vanished at once, keep them aside: that is more likely an accident than intended.
    if has_changed and not has_files() and os.path.isdir(REPLACED) and os.listdir(REPLACED):
        os.renames(REPLACED, aside.name(OWN, is_foreign=False) + aside.DELETED)
        await asyncio.to_thread(aside.prune, OWN, aside.DELETED, MAX_DELETIONS)
    return has_changed or bool(doubted)


async def rebuild(
    node: str, data_id: str, former: "Mark | None", stop: "Callable[[], None]"
) -> None:
    """Copies the directory from `node`. `former` is its current mark; `stop` kills the agent."""
    async with source_at(node, data_id) as source:
        stop()
        # Until the copy is complete, its mark names the directory for replaced files, and counts
        # the attempts. All attempts share that directory, and must overwrite nothing in it.
        if former and former.id == NONE:
            partial = Mark(NONE, former.term, former.position + 1)
        else:
            name = aside.name_for(OWN, former.id if former else None)
            if os.path.exists(UNSENT):  # `clear` must not delete these files
                name = name.removesuffix(aside.TAKEOVER)
            partial = Mark(NONE, os.path.basename(name))
        # Write the report first, because a later attempt no longer knows the former id.
        if (
            former
            and former.id != NONE
            and (aside.is_unexpected(former.id) or os.path.exists(UNSENT))
            and not aside.is_reported(OWN)
        ):
            aside.report(OWN, partial.term)
        partial.create()
        Seal(OWN).remove()
        place, suffix = f"{OWN}/aside/{partial.term}", f"~{partial.position}"
        os.makedirs(place, exist_ok=True)
        position = await source.next_pass()
        # Compare checksums: after a power cut, a file's size and time do not vouch for its
        # contents.
        await programs.fetch_files(
            source, Odd(), place, suffix if partial.position else "", is_thorough=True
        )
        if os.listdir(place):
            driver.say(f"what the copy has replaced is kept in {place}")
        else:
            os.rmdir(place)
            if aside.report_cause(OWN) == partial.term:
                aside.withdraw_report(OWN)
        driver.remove(UNSENT)
        Mark(data_id, source.term, position).create()

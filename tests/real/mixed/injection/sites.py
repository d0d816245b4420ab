# SPDX-License-Identifier: Apache-2.0
"""The call sites of failoverd.exe: their names, and the file in which injector.dll counts and fails
their calls. tests/windows/injection/library.c has the layout of that file.
"""

import bisect
import mmap
import re
import struct
import subprocess
import sys
from typing import NamedTuple

from lab import paths
from real.mixed.windows import PROGRAM

sys.path.append(str(paths.ROOT / "tests/windows/injection"))
import functions  # noqa: E402

ERRORS = functions.errors()
SLOTS, SLOT = 4096, struct.Struct("=QIIIiIIq64s32s120s")
FAILURES_AT, FOR_EVER = 16, 2**31 - 1
OBJDUMP, BASE = "x86_64-w64-mingw32-objdump", 0x140000000


class Site(NamedTuple):
    function: str
    caller: str  # "FILE:FUNCTION+OFFSET"
    process: str

    def __str__(self):
        return f"{self.function} in {self.caller} of {self.process}"


class Slot(NamedTuple):
    index: int
    calls: int
    failures: int
    since: int  # when the first of those failures was
    number: int  # of the last error that was injected
    text: str  # the system's words for that error


class Symbols:
    """Only a build without link-time optimization knows the file of each function."""

    def __init__(self, program):
        self._program = program
        file, found, sections = "", {}, self._dump("-h")
        text = int(re.search(r"\.text +\w+ +(\w+)", sections)[1], 16) - BASE
        for line in self._dump("-t").splitlines():
            if "(scl 103)" in line:
                file = line.split()[-1]
            elif match := re.search(r"\(sec +1\).*\(ty +20\).* 0x(\w+) (\S+)$", line):
                found[text + int(match[1], 16)] = f"{file}:{match[2]}"
        self._starts, self._names = sorted(found), found

    def _dump(self, option):
        return subprocess.check_output([OBJDUMP, option, self._program], text=True)

    def name(self, address):
        start = self._starts[bisect.bisect_right(self._starts, address) - 1]
        return f"{self._names[start]}+{address - start}"

    def imports(self):
        """Counts the calls of imported functions that have errors: {(function, caller): count}."""
        found = {}
        pattern = r"^ *(\w+):.*(?:call .*<|<__imp_)(\w+)>$"
        for address, function in re.findall(pattern, self._dump("-d"), re.M):
            if function in ERRORS:
                key = function, self.name(int(address, 16) - BASE).partition("+")[0]
                found[key] = found.get(key, 0) + 1
        return found


def _string(field):
    return field.partition(b"\0")[0].decode(errors="replace").strip(" .\r\n")


class Sites:
    """Those of one machine. A site exists from its first call on."""

    def __init__(self, drive, program=PROGRAM):
        self.symbols = Symbols(program)
        self._tools = Symbols(program.with_name("failoverd-tools.exe"))
        with open(drive / "call-sites", "w+b") as file:
            file.truncate(SLOTS * SLOT.size)
            self._memory = mmap.mmap(file.fileno(), 0)

    def read(self):
        found = {}
        for index, fields in enumerate(SLOT.iter_unpack(self._memory[:])):
            _, address, calls, failures, _, _, number, since, function, process, text = fields
            if address != 0:
                symbols = self._tools if _string(process) == "tools" else self.symbols
                site = Site(_string(function), symbols.name(address), _string(process))
                found[site] = Slot(index, calls, failures, since, number, _string(text))
        return found

    def arm(self, slot, error, is_persistent):
        """`error` counts the errors of the function from 0."""
        at = slot.index * SLOT.size + FAILURES_AT
        struct.pack_into("=I", self._memory, at, 0)
        struct.pack_into("=I", self._memory, at + 8, error)
        self._memory[at + 4 : at + 8] = struct.pack("=i", FOR_EVER if is_persistent else 1)

    def disarm(self, slot):
        at = slot.index * SLOT.size + FAILURES_AT
        self._memory[at + 4 : at + 8] = bytes(4)

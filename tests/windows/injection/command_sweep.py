# SPDX-License-Identifier: Apache-2.0
"""Repeats a real command under injector.dll, while each call site that it reaches fails in turn."""

import contextlib
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS), str(TESTS / "windows")]
from lab.host import WINE_COMPLAINT  # noqa: E402

from real.mixed.injection.campaign import WORDS_OF_LIBUV  # noqa: E402
from real.mixed.injection.sites import ERRORS, Sites  # noqa: E402

DRIVE = Path(os.environ["WINEPREFIX"]) / "drive_c"
PATIENCE_S, HANGS = 60, "hangs"
#: failoverd has words of its own for these errors.
OWN_WORDS = {
    5: "only administrators may|may neither start nor stop|permission denied|cannot read it"
    "|cannot be killed by this user",
    8: "(out of|short of|no) memory",
    33: "resource busy or locked",
    0xC0000017: "Not enough memory",
    0xC0000022: "Access denied",
}

#: These cases may change a message without naming their error. README.md has the first three as
#: limits. The last only leaves a number in the place of words or of a name.
KNOWN = (
    "^install: GetNamedSecurityInfoW",
    r"share\.c:(serve|platform_serve_rerun)",
    "^probe tcp: WSAIoctl",
    ": (FormatMessageW|LookupAccountSidW) ",
)


class Result(NamedTuple):
    code: int | str  # the exit code, or HANGS
    text: str
    function: str = ""  # that has failed
    error: str = ""  # the name of the error that was injected


def execute(*words):
    """The output goes into a file, because a child of the command may keep a pipe open."""
    with (DRIVE / "lab/output").open("w+b") as out:
        try:
            code = subprocess.run(
                ["wine", *words],
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=out,
                timeout=PATIENCE_S,
            ).returncode
        except subprocess.TimeoutExpired:
            code = HANGS
        out.seek(0)
        text = WINE_COMPLAINT.sub(b"", out.read())
        return Result(code, text.replace(b"\r\n", b"\n").decode(errors="replace"))


def names_cause(slot, text):
    words = [slot.text, WORDS_OF_LIBUV.get(slot.number), f"error {slot.number}", f"({slot.number})"]
    words += [f"0x{slot.number:x}"] * (slot.number > 0xFFFF)
    own = OWN_WORDS.get(slot.number)
    return any(word and word in text for word in words) or bool(own and re.search(own, text))


def without_numbers(text):
    """Times, process ids and keys differ from run to run."""
    return re.sub(r"\S{43}=|[0-9a-f]{32}|[\d.]+ ?(ms|us|s)?", "N", text)


class Sweeper:
    def __init__(self, program):
        self.program, self.sites = program, Sites(DRIVE, program)
        self.wanted = re.compile(os.environ.get("FAILOVERD_INJECT", ""))
        self.faults, self._tried = [], set()

    def run(self, *words):
        return execute(self.program, *words)

    def must(self, *words):
        result = self.run(*words)
        assert result.code == 0, (words, result)
        return result.text

    def _survey(self, act):
        """Returns the usual result, and how often it calls each site."""
        before, usual = self.sites.read(), act()
        calls = {
            site: slot.calls - (before[site].calls if site in before else 0)
            for site, slot in self.sites.read().items()
        }
        return usual, {site: count for site, count in sorted(calls.items()) if count > 0}

    def _cases(self, name, calls, is_chosen):
        for site in filter(is_chosen, calls):
            for index, error in enumerate(ERRORS[site.function]):
                for manner in ["persistently", "once"][: 1 + (index == 0 and calls[site] > 1)]:
                    title = f"{name}: {site}: {error} {manner}"
                    if self.wanted.search(title):
                        yield title, site, index, manner == "persistently"

    def _inject(self, act, site, index, is_persistent):
        slot = self.sites.read()[site]
        self.sites.arm(slot, index, is_persistent)
        try:
            result = act()
        finally:
            self.sites.disarm(slot)
        error = ERRORS[site.function][index]
        return result._replace(function=site.function, error=error), self.sites.read()[site]

    def sweep(self, name, act, is_true, prepare=lambda: None, again="^$", only="", usual_code=0):
        """`prepare` restores the state before each run of `act`, which returns a Result. After a
        failed call the result must be the usual one or name the cause, and `is_true` must accept
        it in either case. Only sites that match `only` fail, and those of earlier sweeps only if
        they match `again`."""

        def is_chosen(site):
            is_due = site not in self._tried or re.search(again, str(site))
            return is_due and re.search(only, str(site))

        prepare()
        usual, calls = self._survey(act)
        assert usual.code == usual_code and is_true(usual), (name, usual)
        injected = []
        for title, site, index, is_persistent in list(self._cases(name, calls, is_chosen)):
            prepare()
            result, slot = self._inject(act, site, index, is_persistent)
            injected += [site] * (slot.failures > 0)
            is_usual = result.code == usual.code and (
                without_numbers(result.text) == without_numbers(usual.text)
            )
            if result.code == HANGS or not is_true(result):
                self._report("false", title, result, usual)
            elif (
                not is_usual
                and not names_cause(slot, result.text)
                and not re.search("|".join(KNOWN), title)
            ):
                self._report("unexplained", title, result, usual)
        self._tried |= set(injected)
        assert injected or self.wanted.pattern, f"{name} reaches no site"
        print(f"{name}: {len(injected)} errors injected at {len(set(injected))} sites", flush=True)
        if "FAILOVERD_SWEEP_VERBOSE" in os.environ:
            print(*(f"injected: {site}" for site in sorted(set(injected))), sep="\n")

    def _report(self, verdict, title, result, usual):
        known = without_numbers(usual.text).splitlines()
        news = [line for line in result.text.splitlines() if without_numbers(line) not in known]
        print(f"{verdict}: {title}: exit code {result.code}", *news, sep="\n    ", flush=True)
        self.faults.append(title)


@contextlib.contextmanager
def sweeping(program, injector):
    """The stand-ins load the injector into each of our programs, so no other test may run."""
    library, switch = DRIVE / "lab/injector.dll", DRIVE / "lab/commands"
    sweeper = Sweeper(program)
    shutil.copy(injector, library)
    switch.touch()
    try:
        yield sweeper
    finally:
        library.unlink()
        switch.unlink()
    assert not sweeper.faults, f"{len(sweeper.faults)} cases are false or unexplained"

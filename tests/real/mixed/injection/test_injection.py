# SPDX-License-Identifier: Apache-2.0
"""No failure of a single call of Windows causes two copies, or stops a sound service without a
message that names the cause.
"""

import hashlib
import os
import re
from pathlib import Path

import pytest

from real.mixed.injection.campaign import (
    VIOLATIONS,
    Case,
    Play,
    Record,
    rounds,
    summary,
    survey,
    try_all,
)
from lab import Lab, boottime
from real.mixed.injection.sites import ERRORS
from real.mixed.injection.stories import STORIES, Stage
from real.mixed.windows import BUILD, PROGRAM


@pytest.fixture(scope="module")
def stage():
    with Lab() as lab:
        yield Stage(lab)


@pytest.mark.parametrize(
    "story, process, function",
    [
        ("start", "worker", "WSAStartup"),
        ("start", "guard", "GetTokenInformation"),
        ("start", "guard", "SetConsoleCtrlHandler"),
        ("start", "guard", "SetEnvironmentVariableW"),
        ("start", "guard", "WaitForSingleObject"),
        ("dead_worker", "unit watch", "OpenServiceW"),
        ("dead_worker", "worker", "GetProcessTimes"),
        ("dead_worker", "worker", "GetIfEntry2"),
        ("dead_worker", "worker", "MapViewOfFile"),
        ("dead_guard", "guard", "DuplicateHandle"),
        ("move", "unit stop", "EnumServicesStatusExW"),
    ],
)
def test_a_call_that_once_did_harm(stage, story, process, function):
    """Fault 81: each site of the function fails in turn, as their names depend on the compiler."""
    sites = [site for site in survey(stage, [story])[story] if site[::2] == (function, process)]
    outcomes = [
        Play(stage, story, [Case(story, site, ERRORS[function][0], True)]).run() for site in sites
    ]
    assert any(outcome.injected for outcome in outcomes)
    for outcome in outcomes:
        assert outcome.verdict not in VIOLATIONS, f"{outcome.injected}\n{outcome.details}"


@pytest.mark.long
def test_every_call_that_a_story_reaches(stage):
    """Fault 81: the campaign."""
    wanted = re.compile(os.environ.get("FAILOVERD_INJECT", ""))
    until = boottime() + 60 * float(os.environ.get("FAILOVERD_INJECT_MINUTES", "inf"))
    digest = hashlib.sha256(PROGRAM.read_bytes()).hexdigest()[:12]
    record = Record(Path(os.environ.get("FAILOVERD_INJECT_RECORD", BUILD / f"injection-{digest}")))
    reached = survey(stage, os.environ.get("FAILOVERD_INJECT_STORIES", "").split() or STORIES)
    lists = [[case for case in cases if wanted.search(str(case))] for cases in rounds(reached)]
    print({story: len(sites) for story, sites in reached.items()}, flush=True)
    for cases in lists:
        try_all(stage, cases, record, until)
    cases = [case for cases in lists for case in cases]
    print(*summary(stage, reached, cases, record), sep="\n")
    assert cases, "FAILOVERD_INJECT matches no case"
    violations = [str(case) for case in cases if record.verdict(case) in VIOLATIONS]
    assert violations == [], f"{record.path} has the logs"

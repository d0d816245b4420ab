# SPDX-License-Identifier: Apache-2.0
"""The marks of tests with real daemons, and what a failure says for scripts/lib/repeats.py.

Nothing is repeated here. The failure of a test marked `realtime` states when the test ran, so that
scripts/test can compare that with the stalls of the machine that it measured.
"""

import re
import time

import pytest

#: A failure that contains these words is final.
NEVER_REPEATED = "what must never happen"
MARKS = {
    "smoke": "run by scripts/test without arguments, and by scripts/test ci",
    "ci": "run by scripts/test ci",
    "realtime": "has limits in real time, which a stall of the machine can break",
    "keys": "runs these keys of the configuration in a real daemon: see claims.py",
    "alone": "takes the whole machine, nothing may run beside it",
}
#: In the log of a daemon. The signals are ILL, ABRT, BUS, FPE, SEGV and SYS.
CRASH = re.compile(r"^.*(?:Sanitizer|runtime error: |Assertion .* failed|code=dumped"
                   r"|the worker was killed by signal (?:4|6|7|8|11|31)\b).*$", re.MULTILINE)


def crashes(log):
    """The lines of a daemon's log that report a crash."""
    return CRASH.findall(log)


def add_to_failure(report, title, text):
    """Unlike report.sections, this reaches the JUnit file as well as the terminal."""
    if hasattr(report.longrepr, "addsection"):
        report.longrepr.addsection(title, text)


class Periods:
    """The plugin of pytest."""

    def __init__(self):
        self._began = 0.0

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_makereport(self, item, call):
        report = (yield).get_result()
        if call.when == "setup":
            self._began = call.start
        if report.failed and item.get_closest_marker("realtime"):
            add_to_failure(report, "period",
                           f"ran in real time from {self._began:.3f} to {time.time():.3f}")


def register(config):
    for name, meaning in MARKS.items():
        config.addinivalue_line("markers", f"{name}: {meaning}")
    config.pluginmanager.register(Periods(), "periods")

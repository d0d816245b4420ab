# SPDX-License-Identifier: Apache-2.0
"""What every test of this directory gets: machines with Windows (wine) and with Linux.

Where such machines are impossible, every test is skipped by name with the reason.
"""

import statistics

import pytest

from lab import Lab, verdict
from lab import why_impossible as why_no_machine
from real.systemd.nodes import make_base, make_product, why_impossible

from real.mixed.cluster import PROMISE_MS, WINDOWS, MixedCluster
from real.mixed.windows import why_impossible as why_no_windows

OPEN_CLUSTERS = []
#: How much longer than Linux a takeover by Windows may take.
ALLOWANCE_MS = 100


def pytest_configure(config):
    verdict.end_in_order()


def is_guide(item):
    return item.originalname == "test_a_guide_works_as_printed"


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    """The tests of a file share machines, and therefore a worker. Each guide has its own machines,
    and starts first because it waits for minutes."""
    items.sort(key=lambda item: not is_guide(item))
    reason = why_no_machine() or why_impossible() or why_no_windows()
    for item in items:
        if not is_guide(item):
            item.add_marker(pytest.mark.xdist_group(item.path.stem))
        if reason is not None:
            item.add_marker(pytest.mark.skip(reason=reason))


def judge(times, fault):
    """The bound of Linux is the promise and the start of the service, as long as that took here."""

    def worst(is_windows):
        return max(
            (
                max(values)
                for (what, _, new), values in times.items()
                if what == fault and (new in WINDOWS) == is_windows
            ),
            default=None,
        )

    if fault == "move" or None in (worst(True), worst(False)):
        return None
    bound = max(PROMISE_MS, worst(False))
    return (
        f"{fault}: Windows {worst(True):.0f} ms, Linux {bound:.0f} + {ALLOWANCE_MS} ms: "
        f"{'ok' if worst(True) <= bound + ALLOWANCE_MS else 'MISSED'}"
    )


def pytest_terminal_summary(terminalreporter):
    """The time from each fault to the first sign of the service on the next node. No test fails for
    it: most of it is the time that wine takes to start a program, which depends on the load."""
    times = {}
    for report in terminalreporter.getreports("passed"):
        for name, value in report.user_properties:
            if isinstance(value, float):
                times.setdefault(tuple(name.split(", ")), []).append(value)
    for (fault, old, new), values in times.items():
        terminalreporter.line(
            f"{fault}, {old} to {new}: {statistics.median(values):.0f} ms "
            f"median, {max(values):.0f} ms worst of {len(values)}"
        )
    for line in filter(None, (judge(times, fault) for fault in sorted({key[0] for key in times}))):
        terminalreporter.line(f"promise {PROMISE_MS:.0f} ms; {line}")


@pytest.fixture(scope="session")
def shared(tmp_path_factory):
    lab = Lab()
    cluster = None
    try:
        cluster = MixedCluster(lab, make_base(), make_product(tmp_path_factory.mktemp("mixed")))
        OPEN_CLUSTERS.append(cluster)
        yield cluster.boot()
    finally:
        if cluster is not None:
            cluster.close()
        OPEN_CLUSTERS.clear()
        lab.close()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    outcome = yield
    verdict.keep_report(item, outcome.get_result(), OPEN_CLUSTERS)

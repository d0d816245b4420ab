# SPDX-License-Identifier: Apache-2.0
"""Prints one table for all shards of the campaign, which may have run in other processes."""

from .campaign import table


def pytest_terminal_summary(terminalreporter):
    results = [
        result
        for outcome in ("passed", "failed")
        for report in terminalreporter.stats.get(outcome, [])
        for name, result in report.user_properties
        if name == "fault"
    ]
    for line in table(results):
        terminalreporter.write_line(line)

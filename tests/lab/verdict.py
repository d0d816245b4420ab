# SPDX-License-Identifier: Apache-2.0
"""What pytest is told by all directories with machines: how to end, and where a failed test left
what the machines said.
"""

import signal
import threading

import pytest

from . import base, paths


def end_in_order():
    """Asked to end, the tests close their labs first."""
    # A worker of xdist does not always run in the main thread, where alone this is allowed.
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGTERM, lambda *_: pytest.exit("asked to end", 143))


def keep_report(item, report, clusters):
    """Of a test that failed."""
    if not report.failed or not clusters:
        return
    directory = paths.BUILD / f"{item.path.parent.name}-failures"
    directory.mkdir(parents=True, exist_ok=True)
    file = directory / f"{item.name.replace('/', '-')}.txt"
    text = "\n".join(cluster.report() for cluster in clusters)
    file.write_text(f"== failure\n{report.longreprtext}\n\n{text}")
    if crashes := base.crashes(text):
        report.sections.append(("crashes", "\n".join(crashes)))
    report.sections.append(("everything the machines said", str(file)))

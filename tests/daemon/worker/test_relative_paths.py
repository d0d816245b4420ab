# SPDX-License-Identifier: Apache-2.0
"""`run` accepts paths that are relative to the directory where it was started."""

import os
import signal

import pytest

from lab import base
from lab.loopback import until


@pytest.mark.parametrize("relative", ["config", "key", "state-dir", "run-dir"])
def test_the_daemon_finds_nothing_wrong_with_a_relative_path(cluster, relative, monkeypatch):
    """The daemon's own check, which runs in another directory, gets the same paths."""
    alpha = cluster.alpha

    def findings():
        alpha.ready().ask("check", "--all")
        status = alpha.status()
        lines = status["problems"] + status["risks"] + status["warnings"]
        return [line for line in lines if line.startswith("check: ")]

    cluster.config.write_text(base.without_roles(cluster.configuration))
    with monkeypatch.context() as patch:
        patch.chdir(cluster.path)
        patch.setitem(alpha.places, relative, os.path.relpath(alpha.places[relative]))
        cluster.start()
    cluster.settle()
    assert not findings()

    worker = alpha.worker
    alpha.process.send_signal(signal.SIGHUP)
    until(lambda: alpha.worker not in (0, worker), "the signal reloads the daemon")
    assert not findings()

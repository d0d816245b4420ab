# SPDX-License-Identifier: Apache-2.0
"""A daemon resets its host by default, so the tests must have taken the means away."""

import pathlib
import stat

import pytest

from lab.privilege import CAP_SYS_BOOT, RESET_FILES


@pytest.mark.ci
def test_a_daemon_on_the_loopback_interface_cannot_reset_this_machine(cluster):
    pid = cluster.alpha.start().ready().process.pid
    words = pathlib.Path(f"/proc/{pid}/status").read_text().split()
    assert not int(words[words.index("CapPrm:") + 1], 16) >> CAP_SYS_BOOT & 1
    owner, null = int(words[words.index("Uid:") + 1]), pathlib.Path("/dev/null").stat().st_rdev
    for name in RESET_FILES:
        for facts in (file.stat() for file in pathlib.Path(f"/proc/{pid}/root").glob(name)):
            assert facts.st_uid != owner or (stat.S_ISCHR(facts.st_mode) and facts.st_rdev == null)

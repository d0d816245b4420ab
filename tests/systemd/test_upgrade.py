# SPDX-License-Identifier: Apache-2.0
"""A new program takes over under a client that asks each millisecond."""

from lab import boottime
from nodes import PROGRAM, UNIT


def test_an_upgrade_is_not_noticed(web):
    """Faults 57 and 65: the program is replaced."""
    container = web.containers["alpha"]
    status = web.status("alpha")
    before = (status.owner("web"), status.epoch("web"), status.process("app"))
    guard, worker = web.guard("alpha"), web.worker("alpha")
    since = boottime()
    # As a package does: another file in its place, then the unit is told.
    container.must("cp", PROGRAM, PROGRAM + ".new")
    container.must("mv", PROGRAM + ".new", PROGRAM)
    web.systemctl("alpha", "reload", UNIT)
    assert web.guard("alpha") == guard, "the main process goes on with the new program"
    assert web.worker("alpha") not in (0, worker)
    web.settle()
    status = web.status("alpha")
    assert (status.owner("web"), status.epoch("web"), status.process("app")) == before
    web.assert_uninterrupted("web", since)


def test_a_program_that_cannot_read_the_configuration_does_not_take_over(web):
    container = web.containers["alpha"]
    worker = web.worker("alpha")
    text = container.must("cat", "/etc/failoverd/failoverd.ini")
    container.must("tee", "/etc/failoverd/failoverd.ini", text=text + "\n[nonsense]\n")
    try:
        code, _, _ = container.run("systemctl", "reload", UNIT)
        assert code != 0
        assert web.worker("alpha") == worker
        assert web.show("alpha", "ActiveState") == "active"
    finally:
        container.must("tee", "/etc/failoverd/failoverd.ini", text=text)

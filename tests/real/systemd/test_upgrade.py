# SPDX-License-Identifier: Apache-2.0
"""A new program takes over under a client that asks each millisecond."""

import re

from lab import boottime
from real.systemd.nodes import PROGRAM, UNIT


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


def test_the_user_of_the_unit_goes_back_from_a_mistyped_option(web):
    container, file = web.containers["alpha"], "/etc/failoverd/failoverd.ini"
    text = container.must("cat", file)
    container.must("tee", file, text=text.replace("sleep infinity", "sleep --mistyped"))
    try:
        assert container.run("systemctl", "reload", UNIT)[0] != 0
        status = web.status("alpha")
        assert status.role("web")["phase"] == "up" and web.status(status.owner("web")).process(
            "app"
        )
        assert web.show("alpha", "ActiveState") == "active"
        assert container.must("cat", f"{file}.applied") == text
        assert "the same configuration" in container.must(PROGRAM, "config", "diff", "beta")
        web.wait_for(
            lambda: "web failed on alpha: resource app" in container.must("journalctl", "-u", UNIT),
            "the log names the cause",
        )
    finally:
        container.must("tee", file, text=text)
    web.settle()


def test_the_user_of_the_unit_runs_the_applied_copy_after_an_upgrade_and_a_refused_start(web):
    container, file = web.containers["beta"], "/etc/failoverd/failoverd.ini"
    worker, text = web.worker("beta"), container.must("cat", file)
    container.must("tee", file, text=text + "\n[nonsense]\n")
    try:
        container.must(PROGRAM, "reload", "--keep-config")
        assert web.worker("beta") not in (0, worker)
        web.systemctl("beta", "restart", UNIT)
        assert "the edited configuration was refused" in container.run(PROGRAM, "status")[1]
        assert container.must("cat", f"{file}.applied") == text
    finally:
        container.must("tee", file, text=text)
        web.systemctl("beta", "reload", UNIT)
    web.settle()


def test_the_daemon_in_its_sandbox_names_the_users_of_a_replaced_library(web):
    container, pid = web.containers["alpha"], web.status("alpha").process("app")
    library = re.search(r"/\S+/libc\.so\.6", container.must("cat", "/proc/self/maps"))[0]
    container.must("sh", "-c", f"cp -p {library} {library}.new; mv {library}.new {library}")

    def are_named():
        container.run(PROGRAM, "check", "--all")
        text = " ".join(container.run(PROGRAM, "status")[1].split())
        return all(f"{who} still uses {library}" in text for who in (f"process {pid}", "daemon"))

    web.wait_for(are_named, "the status names both")
    web.systemctl("alpha", "restart", UNIT)  # for the tests that share the cluster

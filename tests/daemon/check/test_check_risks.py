# SPDX-License-Identifier: Apache-2.0
"""`check` reports settings of the host that put a role at risk. Stand-ins replace the host's
programs and files."""

import os

import pytest

from typed import USER, Host


@pytest.fixture(name="host")
def make_host(tmp_path):
    return Host(tmp_path)


def program(host, name, text="#!/bin/sh\n"):
    path = host.path / name
    path.write_text(text)
    path.chmod(0o755)
    return path


def with_resource(host, *lines):
    host.write(host.good().split("type = process")[0] + "\n".join([*lines, USER]))


def check_with_unit(host, *properties):
    """Returns the output of `check` on a host whose systemctl shows this unit."""
    shown = "\n".join(["Id=app.service", *properties])
    program(host, "systemctl", f"#!/bin/sh\ncat <<'END'\n{shown}\nEND\n")
    return host.check(env={**os.environ, "PATH": f"{host.path}:{os.environ['PATH']}"}).out


@pytest.mark.parametrize("mode, is_risky", [("process", True), ("mixed", False)])
def test_a_script_is_warned_of_a_unit_that_leaves_its_children(host, mode, is_risky):
    systemctl = host.path / "systemctl"
    with_resource(
        host, "type = script", f"start = {systemctl} start app", f"stop = {systemctl} stop app"
    )
    out = check_with_unit(host, f"KillMode={mode}")
    assert ("warning  app stop: the KillMode of app.service" in out) == is_risky, out


@pytest.mark.parametrize(
    "command, is_risky",
    [
        ("docker run app", True),
        ("podman run app", True),
        ("podman run --cgroups=split app", False),
        ("dockerd", False),
    ],
)
def test_kill_suffices_is_refused_for_a_container_outside_its_unit(host, command, is_risky):
    with_resource(host, "type = service", "unit = app", "kill_suffices = yes")
    start = f"ExecStart={{ path=/usr/bin/{command.split()[0]} ; argv[]=/usr/bin/{command} ; }}"
    out = check_with_unit(host, start)
    assert ("MISSING  app unit: killing the processes of app.service" in out) == is_risky, out

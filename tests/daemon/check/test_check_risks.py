# SPDX-License-Identifier: Apache-2.0
"""`check` reports settings of the host that put a role at risk. Stand-ins replace the host's
programs and files."""

import os
import subprocess

import pytest

from daemon.typed import BINARY, PORT_LINE, USER, Host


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
def test_a_script_is_refused_an_unreserved_unit_that_leaves_its_children(host, mode, is_risky):
    systemctl = host.path / "systemctl"
    with_resource(
        host, "type = script", f"start = {systemctl} start app", f"stop = {systemctl} stop app"
    )
    out = check_with_unit(host, f"KillMode={mode}")
    assert ("MISSING  app stop: the KillMode of app.service" in out) == is_risky, out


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


SCRIPT = "type = script\nstart = /bin/true\nstop = /bin/true\nstatus = /bin/true is-active"


@pytest.mark.parametrize(
    "lines, is_risky",
    [
        ("type = process\ncommand = /usr/bin/env docker run --rm app", True),
        ("type = process\ncommand = /bin/sh -c 'cd /srv && exec docker compose -f a up'", True),
        ("type = process\ncommand = /usr/bin/env podman run --cgroups split app", False),
        ("type = process\ncommand = /usr/bin/env docker exec app run", False),
        (SCRIPT + " --quiet app", True),
        (SCRIPT + " app", False),
    ],
)
def test_a_command_that_can_leave_a_second_copy_is_refused_until_accepted(host, lines, is_risky):
    advice = "or add `accept_overlap = yes` to [resource app]"
    with_resource(host, lines)
    rows = host.check().out.splitlines()
    assert (
        any(row.startswith("MISSING  configuration") and advice in row for row in rows) == is_risky
    )
    with_resource(host, lines, "accept_overlap = yes")
    assert "MISSING  configuration" not in host.check().out


def check_with_file(host, hidden, path, text):
    """Returns the output of `check` on a host whose directory `hidden` has only this file."""
    script = 'mount -t tmpfs tmpfs "$1"; mkdir -p "${2%/*}"; echo "$3" >"$2"; shift 3; exec "$@"'
    words = ["unshare", "--map-root-user", "--mount", "sh", "-ec", script, "sh", hidden, path, text]
    done = subprocess.run(
        [*words, BINARY, "check", *host.options()], capture_output=True, text=True, check=False
    )
    assert " missing, " in done.stdout, done.stderr
    return done.stdout


@pytest.mark.skipif(not os.path.exists("/usr/lib/ocf"), reason="resource-agents is not installed")
@pytest.mark.parametrize("line, is_risky", [("# AUTO -all", True), ("AUTO +imsm -all", False)])
def test_an_array_that_udev_may_assemble_is_refused(host, line, is_risky):
    with_resource(host, "type = ocf", "agent = ocf:heartbeat:mdraid")
    out = check_with_file(host, "/etc", "/etc/mdadm/mdadm.conf", line)
    assert ("MISSING  app agent: udev may assemble the RAID array" in out) == is_risky, out


@pytest.mark.parametrize("line, is_risky", [("", True), ("$errorActionPreference = 'Stop'", False)])
def test_a_powershell_script_that_ignores_errors_is_warned_of(host, line, is_risky):
    stop = program(host, "stop.ps1", f"#!/bin/sh\n{line}\n")
    with_resource(host, "type = script", "start = /bin/true", f"stop = {stop}")
    out = host.check().out
    assert (f"warning  app script: PowerShell script {stop} exits with 0" in out) == is_risky, out


@pytest.mark.parametrize("vendor, is_virtual", [("VMware, Inc.", True), ("Dell Inc.", False)])
def test_the_risks_of_a_virtual_machine_are_named(host, vendor, is_virtual):
    out = check_with_file(host, "/sys/class", "/sys/class/dmi/id/sys_vendor", vendor)
    assert (
        "unknown  virtual machine: failoverd may not notice that this VM was restored" in out
    ) == is_virtual, out


@pytest.mark.parametrize("device, is_risky", [("/dev/null", True), ("/dev/watchdog", False)])
def test_sbd_without_a_watchdog_is_reported(host, device, is_risky):
    agent = program(host, "fence_sbd")
    fences = "".join(f"[fence {node}]\nagent = {agent}\n" for node in ("alpha", "beta"))
    role = "fence = before-takeover\nresources ="
    host.write(host.good().replace("resources =", role) + "\n" + fences)
    out = check_with_file(host, "/etc", "/etc/default/sbd", f"SBD_WATCHDOG_DEV={device}")
    assert ("MISSING  fence alpha: sbd has no watchdog" in out) == is_risky, out


@pytest.mark.parametrize("timing, is_idle", [("fast", True), ("lan", False)])
def test_a_lease_that_is_too_short_for_a_reboot_is_warned_of(host, timing, is_idle):
    host.write(host.good().replace(PORT_LINE, f"{PORT_LINE}\nescalate = reboot\ntiming = {timing}"))
    out = host.check().out
    assert (
        "warning  escalate: the host is not rebooted for a stuck resource of role web" in out
    ) == is_idle, out


@pytest.mark.parametrize("value", ["0", "1"])
def test_unprotected_hard_links_are_warned_of(host, value):
    out = check_with_file(host, "/proc/sys/fs", "/proc/sys/fs/protected_hardlinks", value)
    assert ("fs.protected_hardlinks" in out) == (value == "0"), out


@pytest.mark.parametrize(
    "properties, is_risky",
    [
        ([], True),
        (["Type=forking"], True),
        (["Type=forking", "KillMode=mixed"], False),
        (["ExecStopPost={ path=/bin/end ; }"], False),
        (["RemainAfterExit=yes"], False),
    ],
)
def test_a_unit_whose_crash_blocks_its_role_is_warned_of(host, properties, is_risky):
    with_resource(host, "type = service", "unit = app")
    out = check_with_unit(host, "ExecStop={ path=/bin/end ; }", *properties)
    assert ("warning  app crash: systemd skips the ExecStop=" in out) == is_risky, out


def test_a_run_directory_on_a_disk_is_named(host):
    run, row = host.path / "run", "is not on a tmpfs"
    run.mkdir()
    kind = subprocess.check_output(["stat", "--file-system", "--format=%T", run], text=True)
    assert (row in host.check().out) == (kind.strip() != "tmpfs")
    assert row not in check_with_file(host, run, run / "unused", "")

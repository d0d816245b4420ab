# SPDX-License-Identifier: Apache-2.0
"""Programs without a `user` share an account, and still cannot read or signal each other."""

import ctypes
import os
import pathlib
import shutil
import tempfile

import pytest

from lab.loopback import DONE, USER, Cluster, until

ID = 901
#: The daemon sees the common account in a file of the test's own.
WITH_ACCOUNT = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/passwd && exec "$@"']
#: As in the systemd unit: an ordinary user with capabilities, who cannot gain more.
RIGHTS = "+setuid,+setgid,+kill"
AS_IN_UNIT = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--no-new-privs"]
AS_IN_UNIT += [f"--inh-caps={RIGHTS}", f"--ambient-caps={RIGHTS}"]
LANDLOCK_CREATE_RULESET, ASK_VERSION, SCOPES_SIGNALS = 444, 1, 6

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can change users")

#: Writes what it could do to the process of the role `web`.
SPY = """#!/bin/sh
cd "$(dirname "$0")/open" || exit 1
until [ -s victim ]; do sleep 0.1; done
victim=$(cat victim)
{
    grep -qa hunter2 /proc/$victim/environ && echo environ
    true </proc/$victim/mem && echo mem
    readlink /proc/$victim/fd/0 >/dev/null && echo fd
    kill -0 $victim && echo signal
} 2>/dev/null >"$1.$$"
mv "$1.$$" "$1"
[ "$1" != process ] || exec sleep 1000
"""
SPIES = """command = /bin/sh -c 'echo $$ >{open}/victim; exec sleep 1000'
secret_files = PASSWORD={path}/password
[role other]
nodes = alpha
resources = other
notify = {path}/spy notify
[resource other]
type = process
command = {path}/spy process
probe = exec {path}/spy probe
[role third]
nodes = alpha
resources = third
[resource third]
type = script
start = {path}/spy script
stop = /bin/true
"""
#: Like an init script, it finds its process by the program, which needs access to /proc/PID/exe.
SERVICE = """#!/bin/sh
cd "$(dirname "$0")/open" || exit 1
is_up() { [ "$(readlink /proc/$(cat pid)/exe)" = "$(readlink -f /bin/sleep)" ]; }
case $1 in
start) echo started >>data; sleep 1000 & echo $! >pid; until is_up; do :; done ;;
status) is_up || exit 3 ;;
stop) is_up && kill "$(cat pid)" && echo stopped >>data; exit 0 ;;
esac
"""
SCRIPT = """type = script
start = {path}/service start
status = {path}/service status
status_interval = 100ms
stop = {path}/service stop
"""


@pytest.fixture(name="lab")
def make_lab():
    path = pathlib.Path(tempfile.mkdtemp(prefix="failoverd-apart-"))
    path.chmod(0o755)
    (path / "passwd").write_text(
        f"failoverd-services:x:{ID}:{ID}::/:/bin/false\n" + pathlib.Path("/etc/passwd").read_text()
    )
    (path / "open").mkdir(mode=0o700)
    os.chown(path / "open", ID, ID)
    for name, text in {"spy": SPY, "service": SERVICE}.items():
        (path / name).write_text(text)
        (path / name).chmod(0o755)
    (path / "password").write_text("hunter2\n")
    (path / "password").chmod(0o600)
    cluster = Cluster(path)
    cluster.leave_out_beta()
    try:
        yield cluster
    finally:
        for member in (cluster.alpha, cluster.w1):
            if member.process is not None:
                print(member.log)
                member.end()
        shutil.rmtree(path)


def start(lab, old, new, *wrapper):
    text = lab.configuration.replace(USER, "")
    lab.config.write_text(text.replace(old, new.format(path=lab.path, open=lab.path / "open")))
    lab.w1.start(*WITH_ACCOUNT, lab.path / "passwd")
    lab.alpha.start(*WITH_ACCOUNT, lab.path / "passwd", *wrapper)
    lab.owned("alpha")


def result_of(lab, name):
    until((lab.path / "open" / name).exists, f"{name} has tried")
    return set((lab.path / "open" / name).read_text().split())


@pytest.mark.ci
@pytest.mark.parametrize("wrapper", [[], AS_IN_UNIT], ids=["root", "unit"])
def test_a_role_cannot_read_or_signal_the_process_of_another(lab, wrapper):
    for name in ("state", "run") if wrapper else ():
        (lab.alpha.path / name).mkdir(mode=0o755)
    for name in ("alpha/state", "alpha/run", "alpha/key", "password") if wrapper else ():
        os.chown(lab.path / name, 65534, 65534)
    start(lab, "command = /bin/sleep 1000\n", SPIES, *wrapper)
    version = ctypes.CDLL(None).syscall(LANDLOCK_CREATE_RULESET, None, 0, ASK_VERSION)
    allowed = set() if version >= SCOPES_SIGNALS else {"signal"}
    for name in ("process", "script", "notify"):
        assert result_of(lab, name) <= allowed, name
    assert result_of(lab, "probe") <= {"signal"}, "a probe may ask `kill -0`"


def start_service(lab):
    data = lab.path / "open" / "data"
    data.touch(mode=0o600)
    os.chown(data, ID, ID)
    start(lab, "type = process\ncommand = /bin/sleep 1000\n", SCRIPT)
    return data


@pytest.mark.ci
def test_a_script_keeps_its_files_and_can_watch_and_stop_its_process(lab):
    data = start_service(lab)
    assert lab.alpha.ask("stop", "web").returncode == DONE
    until(lambda: data.read_text() == "started\nstopped\n", "the script has stopped its process")


def test_the_resources_of_one_role_can_signal_each_other(lab):
    lab.config.write_text(lab.configuration.replace("resources = app", "resources = app, nudge"))
    sections = """command = /bin/sh -c 'echo $$ >{open}/victim; exec sleep 1000'
[resource nudge]
type = process
command = {path}/spy process
"""
    start(lab, "command = /bin/sleep 1000\n", sections)
    assert result_of(lab, "process") == {"signal"}


def test_the_stop_of_a_resource_from_before_the_upgrade_has_the_group_of_its_process(lab):
    """The run records of 0.10.0 lack a line, and its processes have the group of the account."""
    script = "type = script\nstart = /bin/true\nstop = /bin/sh -c 'id -g >>{open}/groups'\n"
    start(lab, "type = process\ncommand = /bin/sleep 1000\n", script)
    record = lab.alpha.path / "run" / "left.script.app"
    record.write_text(record.read_text().replace("bounded 1\n", ""))
    groups = lab.path / "open" / "groups"
    groups.unlink(missing_ok=True)
    for command in ("stop", "start", "stop"):
        assert lab.alpha.ask(command, "web").returncode == DONE
    before, after = until(
        lambda: groups.exists() and len(found := groups.read_text().split()) == 2 and found,
        "both stops have run",
    )
    assert int(before) == ID != int(after)

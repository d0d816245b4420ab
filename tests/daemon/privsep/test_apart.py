# SPDX-License-Identifier: Apache-2.0
"""Programs without a `user` run as the account of their role, which keeps other roles out."""

import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile

import pytest

from lab import earlier, paths
from lab.loopback import DONE, USER, Cluster, background, until

ID = 901
#: The daemon sees the common account in a file of the test's own.
WITH_ACCOUNT = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/passwd && exec "$@"']
#: As in the systemd unit: an ordinary user with capabilities, who cannot gain more.
RIGHTS = "+setuid,+setgid,+kill"
AS_IN_UNIT = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--no-new-privs"]
AS_IN_UNIT += [f"--inh-caps={RIGHTS}", f"--ambient-caps={RIGHTS}"]

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can change users")

#: Stores a file, and names its process.
VICTIM = """#!/bin/sh
cd "$(dirname "$0")/open" || exit 1
echo started >>stored || exit 1
(umask 022; echo $$ >victim)
exec sleep 1000
"""
#: Writes what it could do to the process and the file of the role `web`.
SPY = """#!/bin/sh
cd "$(dirname "$0")/open" || exit 1
until [ -s victim ]; do sleep 0.1; done
victim=$(cat victim)
{
    grep -qa hunter2 /proc/$victim/environ && echo environ
    true </proc/$victim/mem && echo mem
    readlink /proc/$victim/fd/0 >/dev/null && echo fd
    kill -0 $victim && echo signal
    true <stored && echo read
    true >>stored && echo write
} 2>/dev/null >"$1.$$"
mv "$1.$$" "$1"
[ "$1" != process ] || exec sleep 1000
"""
SLEEPER = "command = /bin/sleep 1000\n"
WEB = "command = {path}/victim\nsecret_files = PASSWORD={path}/password\n"
COMMANDS = """notify = {path}/spy notify
notify_state = {path}/spy notify_state
hook = {path}/spy hook
"""
SPIES = f"""[role other]
nodes = alpha
resources = other, third, fourth
{COMMANDS}[resource other]
type = process
command = {{path}}/spy process
probe = exec {{path}}/spy probe
[resource third]
type = script
start = {{path}}/spy script
stop = /bin/true
status = {{path}}/spy status
stray = ignore
[resource fourth]
type = probe
probe = exec {{path}}/spy node_probe
[match spy]
role = other
command = {{path}}/spy match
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
    (path / "open").mkdir()
    (path / "open").chmod(0o1777)
    for name, text in {"spy": SPY, "victim": VICTIM, "service": SERVICE}.items():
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


def edit(lab, old, new):
    text = lab.configuration.replace(USER, "")
    assert old in text
    lab.config.write_text(text.replace(old, new.format(path=lab.path, open=lab.path / "open"), 1))


def start(lab, old, new, *wrapper):
    edit(lab, old, new)
    lab.w1.start(*WITH_ACCOUNT, lab.path / "passwd")
    lab.alpha.start(*WITH_ACCOUNT, lab.path / "passwd", *wrapper)
    lab.owned("alpha")


def check(lab, *wrapper):
    """Returns all that `check` prints on alpha."""
    words = [*wrapper, *WITH_ACCOUNT, lab.path / "passwd", paths.FAILOVERD, "check"]
    done = subprocess.run([*words, *lab.alpha.options()], capture_output=True, text=True)
    return done.stdout + done.stderr


def result_of(lab, name):
    until((lab.path / "open" / name).exists, f"{name} has tried")
    return set((lab.path / "open" / name).read_text().split())


@pytest.mark.ci
@pytest.mark.parametrize("wrapper", [[], AS_IN_UNIT], ids=["root", "unit"])
def test_a_role_cannot_touch_the_process_or_the_files_of_another(lab, wrapper):
    for name in ("state", "run") if wrapper else ():
        (lab.alpha.path / name).mkdir(mode=0o755)
    for name in ("alpha/state", "alpha/run", "alpha/key", "password") if wrapper else ():
        os.chown(lab.path / name, 65534, 65534)
    edit(lab, "[cluster]\n", "[cluster]\nnotify = {path}/spy cluster\n")
    start(lab, SLEEPER, WEB + SPIES, *wrapper)
    for name in re.findall(r"/spy (\w+)", lab.configuration):
        assert result_of(lab, name) == set(), name


@pytest.mark.ci
def test_a_script_keeps_its_files_and_can_watch_and_stop_its_process(lab):
    edit(lab, "type = process\n" + SLEEPER, SCRIPT)
    user = int(re.search(r"app user: failoverd\.web, with user ID (\d+)", check(lab))[1])
    data = lab.path / "open" / "data"
    data.touch(mode=0o600)
    os.chown(data, user, -1)
    start(lab, "", "")
    assert lab.alpha.ask("stop", "web").returncode == DONE
    until(lambda: data.read_text() == "started\nstopped\n", "the script has stopped its process")


def test_the_programs_of_one_role_share_files_and_signals_but_no_secrets(lab):
    commands = COMMANDS.replace("hook = {path}/spy hook\n", "")
    edit(lab, "resources = app\n", "resources = app, nudge\n" + commands)
    start(lab, SLEEPER, WEB + "[resource nudge]\ntype = process\ncommand = {path}/spy process\n")
    for name in ("process", "notify", "notify_state"):
        assert result_of(lab, name) == {"signal", "read", "write"}, name


def owner_after_restart(lab):
    """Starts the role's process anew, and returns the owner of the file that names it."""
    named = lab.path / "open" / "victim"
    assert lab.alpha.ask("stop", "web", "--wait").returncode == DONE
    named.unlink()
    assert lab.alpha.ask("start", "web", "--wait").returncode == DONE
    until(named.exists, "the process has written to what it had stored")
    return named.stat().st_uid


def test_a_renamed_role_can_keep_its_account(lab):
    start(lab, SLEEPER, WEB + "user = failoverd.shop\n")
    user = owner_after_restart(lab)
    edit(lab, "user = failoverd.shop\n", "")
    edit(lab, "[role web]", "[role shop]")
    assert f"app user: failoverd.shop, with user ID {user}\n" in check(lab)


@pytest.mark.skipif(earlier.why_impossible() is not None, reason="0.10.0 cannot be built")
def test_a_role_of_the_earlier_version_keeps_its_files_and_a_new_role_cannot_touch_them(lab):
    program = pathlib.Path(shutil.copy(earlier.build(), lab.path))
    start(lab, SLEEPER, WEB, "sh", "-c", 'shift && exec "$0" "$@"', program)
    stored = lab.path / "open" / "stored"
    until((lab.path / "open" / "victim").exists, "the process runs")
    stored.chmod(0o600)
    advice = "add `user = failoverd-services` to keep it"
    assert advice in check(lab)

    program.unlink()
    for name in ("failoverd", "failoverd-tools"):
        shutil.copy(pathlib.Path(paths.FAILOVERD).with_name(name), lab.path)
    reloaded = lab.alpha.command("reload", *lab.alpha.options())
    assert reloaded.returncode == DONE, reloaded
    lab.owned("alpha")
    assert stored.read_text() == "started\n", "the upgrade restarts nothing"
    assert owner_after_restart(lab) == ID

    edit(lab, "[role web]", SPIES + "[role web]")
    lab.alpha.process.send_signal(signal.SIGHUP)
    lab.w1.process.send_signal(signal.SIGHUP)
    assert result_of(lab, "process") == result_of(lab, "hook") == set()
    assert check(lab).count("keeps the shared account") == 1
    edit(lab, "[resource app]\n", "[resource app]\nuser = failoverd-services\n")
    assert "keeps the shared account" not in check(lab)


def test_two_roles_with_one_user_id_are_refused_in_a_small_container(lab):
    """64 roles get their IDs from 478, so some of them meet."""
    role = "[role r{0}]\nnodes = alpha\nresources = r{0}\n[resource r{0}]\ntype = process\n"
    edit(lab, SLEEPER, SLEEPER + "".join(role.format(i) + SLEEPER for i in range(63)))
    assert "have the same user ID" not in check(lab)
    with background(
        ["unshare", "-U", "sh", "-c", "echo; exec sleep 1000"], stdout=subprocess.PIPE
    ) as holder:
        holder.stdout.readline()
        for table in ("uid_map", "gid_map"):
            pathlib.Path(f"/proc/{holder.pid}/{table}").write_text("0 0 65536")
        said = check(lab, "nsenter", "-U", "-t", str(holder.pid))
    assert re.search(r"MISSING .* have the same user ID .* add `user = failoverd\.", said), said


def test_the_stop_of_a_resource_from_before_the_upgrade_has_the_group_of_its_process(lab):
    """The run records of 0.10.0 lack a line, and its processes have the group of the account."""
    script = "type = script\nstart = /bin/true\nstop = /bin/sh -c 'id -g >>{open}/groups'\n"
    start(lab, "type = process\n" + SLEEPER, script + "user = failoverd-services\n")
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

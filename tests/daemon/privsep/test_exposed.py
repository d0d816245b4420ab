# SPDX-License-Identifier: Apache-2.0
"""Root runs no program that other users can change."""

import os
import re
import subprocess

import pytest

from lab.loopback import DONE, REFUSED, until

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="the programs have to run as root")

NOBODY = 65534
PROCESS = "type = process\ncommand = /bin/sleep 1000\n"


def script(path, mode=0o755, header="/bin/sh"):
    """Notes each run in the file `ran` beside it."""
    path.parent.mkdir(exist_ok=True)
    path.write_text(f'#!{header}\necho "$1" >>{path.parent}/ran\n')
    path.chmod(mode)
    return path


def runs_of(path):
    ran = path.with_name("ran")
    return ran.read_text().split() if ran.exists() else []


def configure(cluster, new, old=PROCESS):
    assert old in cluster.configuration
    cluster.config.write_text(cluster.configuration.replace(old, new))


def as_script(start, stop="/bin/true"):
    return f"type = script\nstart = {start}\nstop = {stop}\n"


def remedies(cluster):
    done = cluster.alpha.command("check", *cluster.alpha.options())
    found = re.findall(r"(?m)^MISSING .* can change .*: run (.*)$", done.stdout)
    assert not found or done.returncode == REFUSED
    return found


#: After each command, with a safe script in bin/job, the resource's command is unsafe.
WAYS = {
    "mode": ("chmod 777 bin/job", "{}/bin/job"),
    "owner": (f"chown {NOBODY} bin/job", "{}/bin/job"),
    "group": (f"chgrp {NOBODY} bin/job; chmod 775 bin/job", "{}/bin/job"),
    "directory": ("chmod 777 bin", "{}/bin/job"),
    "owner of the directory": (f"chown {NOBODY} bin", "{}/bin/job"),
    "target of a link": ("ln -s bin/job link; chmod 777 bin", "{}/link"),
    "link on the way": ("mkdir -m 777 way; ln -s ../bin/job way/b; ln -s way/b a", "{}/a"),
    "link in a sticky directory": (
        f"mkdir -m 1777 way; ln -s ../bin/job way/link; chown -h {NOBODY} way/link",
        "{}/way/link",
    ),
    "interpreter": ('install -m 777 /bin/sh own; sed -i "1s,.*,#!$PWD/own," bin/job', "{}/bin/job"),
    "interpreter in PATH": (
        "install -m 777 /bin/sh own; sed -i '1s,.*,#!/usr/bin/env own,' bin/job",
        "{0}/bin/job\nenvironment = PATH=/usr/bin:{0}",
    ),
    "argument": ("chmod 666 bin/job", "/bin/sh -e {}/bin/job"),
    "relative argument": ("chmod 666 bin/job", "/bin/sh job\ndirectory = {}/bin"),
    "wrapper": ("chmod 666 bin/job", "/usr/bin/timeout 5 bash -o pipefail {}/bin/job"),
    "shell text": ("chmod 777 bin/job", "/bin/sh -c 'cd / && exec {}/bin/job now'"),
}


@pytest.mark.ci
@pytest.mark.parametrize("way", WAYS)
def test_check_refuses_the_program_and_prints_the_command_that_mends_it(cluster, way):
    damage, command = WAYS[way]
    script(cluster.path / "bin/job")
    subprocess.run(["sh", "-ec", damage], cwd=cluster.path, check=True)
    configure(cluster, as_script(command.format(cluster.path)))
    (remedy,) = remedies(cluster)
    subprocess.run(["sh", "-c", remedy], check=True)
    assert not remedies(cluster)


ROLE = "resources = app\n"
KEYS = {
    "stop": (PROCESS, as_script("/bin/true", "{}")),
    "status": (PROCESS, as_script("/bin/true") + "status = {}\n"),
    "reload": (PROCESS, as_script("/bin/true") + "reload = {}\n"),
    "probe": (PROCESS, PROCESS + "probe = exec {}\n"),
    "driver": (PROCESS, "type = replicated\ndriver = {}\n"),
    "notify": (ROLE, ROLE + "notify = {}\n"),
    "hook": (ROLE, ROLE + "hook = {}\n"),
    "notify_state": (ROLE, ROLE + "notify_state = {}\n"),
    "match": (ROLE, ROLE + "[match same]\nrole = web\nuser = root\ncommand = {}\n"),
    "fence agent": (ROLE, ROLE + "[fence beta]\nagent = {}\n"),
    "fence command": (ROLE, ROLE + "[fence beta]\nagent = command\noff = {0}\nis_off = {0}\n"),
}


@pytest.mark.parametrize("key", KEYS)
def test_check_refuses_every_kind_of_program_and_does_not_try_it(cluster, key):
    job = script(cluster.path / "bin/job", 0o777)
    old, new = KEYS[key]
    configure(cluster, "[cluster]\nnotify_user = root\n", "[cluster]\n")
    configure(cluster, new.format(job), old)
    assert set(remedies(cluster)) == {f"chmod go-w {job}"}
    assert not runs_of(job)


def test_data_files_and_the_programs_of_other_users_may_be_writable(cluster):
    job, data = script(cluster.path / "bin/job"), cluster.path / "data"
    data.touch()
    data.chmod(0o666)
    configure(cluster, as_script(f"/bin/sh {job} {data}", f"/bin/sh -c 'cat {data} >{data}'"))
    assert not remedies(cluster)
    job.chmod(0o777)
    configure(cluster, "user = nobody", "user = root")
    assert not remedies(cluster)


@pytest.mark.ci
@pytest.mark.parametrize("unsafe", ["start", "stop"])
def test_the_daemon_starts_nothing_if_the_start_or_the_stop_is_writable(cluster, unsafe):
    jobs = {name: script(cluster.path / "bin" / name) for name in ("start", "stop")}
    jobs[unsafe].chmod(0o777)
    configure(cluster, as_script(f"{jobs['start']} start", f"{jobs['stop']} stop"))
    cluster.leave_out_beta()
    cluster.w1.start()
    alpha = cluster.alpha.start().ready()
    until(
        lambda: "start" in runs_of(jobs["start"]) or re.search(r"resource app.*go-w", alpha.log),
        "the start was tried",
    )
    assert not {"start", unsafe} & set(runs_of(jobs["start"]))


def test_reload_refuses_a_new_writable_program(cluster):
    alpha = cluster.start().owned("alpha").alpha
    job = script(cluster.path / "bin/job", 0o777)
    configure(cluster, PROCESS + f"probe = exec {job}\n")
    done = alpha.command("reload", *alpha.options())
    assert done.returncode == REFUSED and f"chmod go-w {job}" in done.stderr, done
    job.chmod(0o755)
    assert alpha.command("reload", *alpha.options()).returncode == DONE


def test_a_role_from_before_the_upgrade_stays_up_and_stops_but_does_not_start_again(cluster):
    job = script(cluster.path / "bin/job")
    configure(cluster, as_script(f"{job} start", f"{job} stop"))
    cluster.leave_out_beta()
    cluster.w1.start()
    alpha = cluster.alpha.start()
    cluster.owned("alpha").settle()
    record = alpha.path / "run" / "left.script.app"
    record.write_text(record.read_text().replace("bounded 1\n", ""))  # as 0.10.0 wrote it
    job.chmod(0o777)
    job.with_name("ran").unlink()
    assert alpha.command("reload", *alpha.options()).returncode == DONE
    assert remedies(cluster) == [f"chmod go-w {job}"]
    cluster.owned("alpha")
    assert not runs_of(job)
    assert alpha.ask("stop", "web").returncode == DONE
    until(lambda: runs_of(job) == ["stop"] and not record.exists(), "the role has stopped")
    alpha.ask("start", "web")
    until(lambda: re.search(r"resource app.*go-w", alpha.log), "the start was refused")
    assert runs_of(job) == ["stop"]

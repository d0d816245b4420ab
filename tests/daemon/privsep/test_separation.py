# SPDX-License-Identifier: Apache-2.0
"""A daemon that runs as in its unit, as an ordinary user with capabilities: neither its worker nor
its account gains root by what it can write. Skipped where the tests do not run as root."""

import os
import pathlib
import pwd
import re
import shutil
import signal
import struct
import subprocess
import tempfile

import pytest

from lab.daemon import starter_of
from lab.loopback import BINARY, CONFIG, DONE, PATIENCE, Cluster, runs, until

NOBODY = pwd.getpwnam("nobody")
ACCOUNT = ["setpriv", f"--reuid={NOBODY.pw_uid}", f"--regid={NOBODY.pw_gid}", "--clear-groups"]
RIGHTS = "+setuid,+setgid,+kill,+chown"
DAEMON = [*ACCOUNT, f"--inh-caps={RIGHTS}", f"--ambient-caps={RIGHTS}", BINARY]
REFUSAL = "cannot find a command in the configuration that permits running"

pytestmark = pytest.mark.skipif(
    os.geteuid() != 0
    or shutil.which("setpriv") is None
    or subprocess.run([*DAEMON, "version"], capture_output=True, check=False, cwd="/").returncode
    != 0,
    reason="only root can run a daemon as another user",
)


def start(alpha):
    with (alpha.path / "log").open("ab") as log:
        alpha.process = subprocess.Popen(
            [*DAEMON, "run", *alpha.options()], stderr=log, stdout=log, cwd="/"
        )


@pytest.fixture(name="alpha")
def make_alpha():
    """It owns a process and a script of root, whose stop command makes the file `good`."""
    path = pathlib.Path(tempfile.mkdtemp(prefix="failoverd-privsep-"))
    path.chmod(0o755)
    cluster = Cluster(path)
    alpha = cluster.alpha
    cluster.config.write_text(
        cluster.config.read_text().replace("= app", "= app, job")
        + f"""
[resource job]
type = script
start = /bin/true
stop = /bin/false
stop.alpha = /bin/touch {path}/good
user = root
"""
    )
    for name in ("state", "run"):
        (alpha.path / name).mkdir(mode=0o755)
    for name in ("state", "run", "key"):
        os.chown(alpha.path / name, NOBODY.pw_uid, NOBODY.pw_gid)
    cluster.leave_out_beta()
    cluster.w1.start()
    start(alpha)
    service = 0
    try:
        cluster.owned("alpha")
        service = service_of(alpha)
        (path / "good").unlink(missing_ok=True)
        yield alpha
    finally:
        print(alpha.log)
        cluster.w1.end()
        if alpha.process is not None and alpha.process.poll() is None:
            until(lambda: alpha.worker, "a worker runs")
            alpha.kill()
        os.chown(alpha.path / "key", 0, 0)
        alpha.command("cleanup", *alpha.options())
        if service and runs(service):
            os.kill(service, signal.SIGKILL)
        shutil.rmtree(path)


@pytest.fixture(name="bystander")
def make_bystander():
    with subprocess.Popen(["sleep", "1000"], start_new_session=True) as process:
        yield process.pid
        process.kill()


def service_of(alpha):
    return until(
        lambda: (alpha.status() or {"resources": [{}]})["resources"][0].get("pid"),
        "the service runs",
    )


def of_process(pid, name):
    return pathlib.Path(f"/proc/{pid}/{name}").read_text()


def identity(pid):
    return struct.pack("qQ", pid, int(of_process(pid, "stat").rsplit(")")[-1].split()[19]))


def forge(alpha, name, old, new):
    """The account changes a file of the run directory in place."""
    path = alpha.path / "run" / name
    content = path.read_bytes()
    assert old in content
    subprocess.run(
        [*ACCOUNT, "dd", f"of={path}", "conv=notrunc", "status=none"],
        check=True,
        input=content.replace(old, new),
    )


def forge_stop(alpha):
    forge(alpha, "left.script.job", b"/good", b"/evil")


def drop_role(alpha):
    config = alpha.cluster.config
    text = config.read_text().partition("[resource job]")[0]
    config.write_text(text.replace("[role web]", "[role other]").replace(", job", ""))


def drop_script(alpha):
    """With a script, a worker that hangs is replaced as soon as its lease expires."""
    config = alpha.cluster.config
    config.write_text(config.read_text().partition("[resource job]")[0].replace(", job", ""))
    subprocess.run([*DAEMON, "reload", *alpha.options()], check=True)
    until(lambda: not (alpha.path / "run/left.script.job").exists(), "the script is stopped")


def assert_refused(alpha):
    evil = alpha.cluster.path / "evil"
    until(lambda: REFUSAL in alpha.log or evil.exists(), "the stop is tried")
    assert not evil.exists()


@pytest.mark.ci
def test_no_thread_of_the_worker_has_these_capabilities_and_each_has_a_filter(alpha):
    for thread in os.listdir(f"/proc/{alpha.worker}/task"):
        status = dict(re.findall(r"(\w+):\t(.*)", of_process(thread, "status")))
        assert {int(status[name], 16) for name in ("CapPrm", "CapInh", "CapAmb")} == {0}
        assert (status["Seccomp"], status["NoNewPrivs"]) == ("2", "1")
    service = of_process(service_of(alpha), "status")
    assert "\nUid:\t0\t" in service
    assert re.search("Seccomp:.*", of_process("self", "status"))[0] in service


def test_the_permits_are_in_the_memory_of_the_starter_and_not_of_the_worker(alpha):
    assert "/run/permits" in of_process(starter_of(alpha.worker), "maps")
    assert "/run/permits" not in of_process(alpha.worker, "maps")


def test_a_role_that_a_reload_drops_is_still_stopped_as_root(alpha):
    service = service_of(alpha)
    drop_role(alpha)
    assert subprocess.run([*DAEMON, "reload", *alpha.options()], check=False).returncode == DONE
    until(lambda: (alpha.cluster.path / "good").exists() and not runs(service), "both stop")


def test_what_a_start_left_in_its_session_is_killed_after_a_reload(alpha):
    config, left = alpha.cluster.config, alpha.cluster.path / "left"
    left.touch()
    shutil.chown(left, "daemon")
    config.write_text(
        config.read_text().partition("start = /bin/true")[0]
        + f"""
start = /bin/sh -c 'sleep 60 & echo $! >{left}'
stop = /bin/true
user = daemon
"""
    )
    subprocess.run([*DAEMON, "reload", *alpha.options()], check=True)
    child = int(until(left.read_text, "it has started"))
    alpha.cluster.owned("alpha")
    subprocess.run([*DAEMON, "reload", *alpha.options()], check=True)
    assert runs(child)
    assert alpha.ask("stop", "web").returncode == DONE
    until(lambda: not runs(child), "it is killed")


@pytest.mark.ci
def test_a_forged_record_or_copy_of_the_configuration_runs_nothing(alpha):
    alpha.kill()
    forge_stop(alpha)
    forge(alpha, "running.ini", b"/good", b"/evil")
    drop_role(alpha)
    start(alpha)
    assert_refused(alpha)


def test_nor_does_it_in_the_cleanup_of_a_daemon_that_cannot_start(alpha):
    alpha.kill()
    forge_stop(alpha)
    alpha.cluster.config.write_text("nonsense")
    start(alpha)
    assert alpha.process.wait(PATIENCE) == CONFIG
    assert_refused(alpha)


def test_the_guard_kills_a_service_of_root_when_the_worker_hangs(alpha):
    drop_script(alpha)
    service = service_of(alpha)
    os.kill(alpha.worker, signal.SIGSTOP)
    until(lambda: "app: processes killed, because the role's lease" in alpha.log, "the guard acts")
    assert not runs(service)


def test_the_guard_kills_nothing_else_that_the_ledger_names(alpha, bystander):
    drop_script(alpha)
    service = service_of(alpha)
    os.kill(alpha.worker, signal.SIGSTOP)
    forge(alpha, "memory", identity(service), identity(bystander))
    until(lambda: "guard: resource app: " in alpha.log, "the lease ends")
    subprocess.run([*DAEMON, "cleanup", "--expired", *alpha.options()], check=False)
    assert runs(bystander)


def test_a_new_guard_takes_no_other_process_for_the_old_worker(alpha, bystander):
    worker = identity(alpha.worker)
    alpha.kill()
    forge(alpha, "memory", worker, identity(bystander))
    start(alpha)
    alpha.ready()
    assert runs(bystander)


@pytest.mark.parametrize("victim", [0, 1], ids=["worker", "starter"])
def test_worker_and_starter_are_replaced_together_and_the_service_stays(alpha, victim):
    service, both = service_of(alpha), (alpha.worker, starter_of(alpha.worker))
    assert all(both)
    os.kill(both[victim], signal.SIGKILL)
    until(lambda: not any(map(runs, both)), "both end")
    assert service_of(alpha) == service
    assert alpha.end() == DONE and not runs(service)


def test_a_starter_that_hangs_is_replaced(alpha):
    drop_script(alpha)
    service, starter = service_of(alpha), starter_of(alpha.worker)
    os.kill(starter, signal.SIGSTOP)
    os.kill(service, signal.SIGKILL)
    until(lambda: not runs(starter), "it is killed")
    assert "launches programs, has died or hangs" in alpha.log
    alpha.ready()


@pytest.mark.parametrize("place", ["config", "path"])
@pytest.mark.parametrize(
    "owners, advice", [((NOBODY.pw_uid, -1), "chown root"), ((-1, NOBODY.pw_gid), "chmod g-w")]
)
def test_a_configuration_that_the_account_can_change_is_refused(alpha, place, owners, advice):
    path = getattr(alpha.cluster, place)
    os.chown(path, *owners)
    path.chmod(0o775)
    result = subprocess.run(
        [*DAEMON, "reload", *alpha.options()], capture_output=True, text=True, check=False
    )
    assert result.returncode == CONFIG and f"{advice} {path}\n" in result.stderr

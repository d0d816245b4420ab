# SPDX-License-Identifier: Apache-2.0
"""Commands that root types beside a daemon which runs as another user: that daemon can use every
file afterwards, and its user gains nothing by planting links or records.
Skipped where the tests do not run as root."""

import base64
import hashlib
import os
import pathlib
import pwd
import re
import shutil
import signal
import struct
import subprocess
import sys
import tempfile

import pytest

from lab.loopback import BINARY, DONE, USER, Cluster, runs, until

NOBODY = pwd.getpwnam("nobody")
DROP = ["setpriv", f"--reuid={NOBODY.pw_uid}", f"--regid={NOBODY.pw_gid}", "--clear-groups", "--"]


def can_drop():
    if os.geteuid() != 0 or shutil.which("setpriv") is None:
        return False
    return (
        subprocess.run(
            [*DROP, BINARY, "version"], capture_output=True, check=False, cwd="/"
        ).returncode
        == 0
    )


pytestmark = pytest.mark.skipif(not can_drop(), reason="only root can run a daemon as another user")


@pytest.fixture(name="alpha")
def make_alpha():
    """A member whose directories belong to the user that runs its daemon."""
    path = pathlib.Path(tempfile.mkdtemp(prefix="failoverd-owner-"))
    path.chmod(0o755)
    alpha = Cluster(path).alpha
    alpha.cluster.config.write_text(alpha.cluster.config.read_text().replace(USER, ""))
    for name in ("state", "run"):
        (alpha.path / name).mkdir(mode=0o755)
        os.chown(alpha.path / name, NOBODY.pw_uid, NOBODY.pw_gid)
    alpha.process = None
    yield alpha
    stop(alpha)
    shutil.rmtree(path)


def stop(alpha):
    if alpha.process is not None:
        alpha.process.terminate()
        alpha.process.wait(30)
        alpha.process = None


def start(alpha, *drop):
    """With the key as the one who runs it may have it."""
    owner = NOBODY.pw_uid if drop else 0
    os.chown(alpha.path / "key", owner, -1)
    log = (alpha.path / "log").open("ab")
    alpha.process = subprocess.Popen(
        [*drop, BINARY, "run", *alpha.options()], stderr=log, stdout=log, cwd="/"
    )
    until(lambda: alpha.status() or alpha.process.poll() is not None, "the daemon answers or ends")
    assert alpha.process.poll() is None, alpha.log


def as_root(alpha, *words):
    os.chown(alpha.path / "key", 0, -1)
    return alpha.command(*words, *alpha.options())


def foreign(alpha):
    """What nobody does not own in its directories."""
    places = [place for name in ("state", "run") for place in (alpha.path / name).rglob("*")]
    return [str(place) for place in places if place.lstat().st_uid != NOBODY.pw_uid]


def test_cleanup_typed_as_root_leaves_nothing_that_keeps_the_daemon_from_starting(alpha):
    assert as_root(alpha, "cleanup").returncode == DONE
    assert as_root(alpha, "cleanup", "--expired").returncode == DONE
    assert foreign(alpha) == []
    start(alpha, *DROP)
    # Else the worker may have another guard before it is found.
    os.kill(alpha.worker, signal.SIGSTOP)
    alpha.process.kill()
    alpha.process.wait()
    assert as_root(alpha, "cleanup").returncode == DONE
    assert foreign(alpha) == []
    start(alpha, *DROP)


def test_a_daemon_that_root_ran_once_leaves_the_files_to_their_owner(alpha):
    start(alpha)
    until(lambda: (alpha.path / "state/state").exists(), "the state is stored")
    assert [place for place in foreign(alpha) if not place.endswith("/control.sock")] == []
    stop(alpha)
    assert foreign(alpha) == []
    start(alpha, *DROP)


def test_what_root_only_looks_at_stays_as_it_is(alpha):
    start(alpha, *DROP)
    stop(alpha)
    for words in (["check"], ["status"], ["version"], ["reload"]):
        accepted = alpha.options() if words[0] in ("check", "reload") else []
        alpha.command(*words, *accepted)
    assert foreign(alpha) == []
    start(alpha, *DROP)
    assert as_root(alpha, "check").returncode in (0, 1)
    assert foreign(alpha) == []


def test_keygen_in_a_directory_of_a_user_makes_a_key_which_that_user_can_read(alpha):
    place = alpha.path / "state/new.key"
    assert alpha.command("keygen", "--out", place).returncode == DONE
    assert place.stat().st_uid == NOBODY.pw_uid and place.stat().st_mode & 0o777 == 0o600


def test_a_credential_of_systemd_is_the_key_where_none_is_named(alpha, monkeypatch):
    handed = alpha.path / "credentials"
    handed.mkdir(mode=0o700)
    shutil.move(alpha.path / "key", handed / "node.key")
    (handed / "node.key").chmod(0o440)  # as systemd's list of who may read makes it look
    options = alpha.options("config", "state-dir", "run-dir")
    monkeypatch.setenv("CREDENTIALS_DIRECTORY", str(handed))
    result = alpha.command("check", *options)
    assert "is alpha of cluster local" in result.stdout, result.stderr
    (handed / "node.key").chmod(0o444)
    assert "other users can read the secret" in alpha.command("check", *options).stderr


def flags_around(pid, secret):
    """The flags of each writable mapping that contains these bytes."""
    maps = pathlib.Path(f"/proc/{pid}/smaps").read_text()
    with open(f"/proc/{pid}/mem", "rb", buffering=0) as memory:
        for start, end, flags in re.findall(r"(?ms)^(\w+)-(\w+) rw.*?^VmFlags:(.*?)$", maps):
            start, size = int(start, 16), int(end, 16) - int(start, 16)
            # Larger ones are a sanitizer's.
            if size < 1 << 27 and secret in os.pread(memory.fileno(), size, start):
                yield set(flags.split())


def test_the_secret_key_is_neither_swapped_nor_dumped(alpha):
    start(alpha, *DROP)
    worker, text = alpha.worker, (alpha.path / "key").read_bytes().strip()
    os.kill(worker, signal.SIGSTOP)
    try:
        copies = [*flags_around(worker, base64.b64decode(text)), *flags_around(worker, text)]
    finally:
        os.kill(worker, signal.SIGCONT)
    # A sanitizer makes mlock do nothing.
    wanted = {"dd"} if b"__asan_init" in pathlib.Path(BINARY).read_bytes() else {"dd", "lo"}
    assert copies and all(wanted <= flags for flags in copies), copies
    assert os.stat(f"/proc/{worker}/mem").st_uid == 0, "it is not dumpable"


def check_with_accounts(alpha, *names):
    """`check` typed by root on a host where these accounts exist, who are nobody here."""
    accounts = alpha.path / "passwd"
    others = [
        line
        for line in pathlib.Path("/etc/passwd").read_text().splitlines()
        if not line.startswith("failoverd")
    ]
    ours = [f"{name}:x:{NOBODY.pw_uid}:{NOBODY.pw_gid}::/:/bin/false" for name in names]
    accounts.write_text("\n".join(ours + others) + "\n")
    return subprocess.run(
        [
            "unshare",
            "-m",
            "sh",
            "-c",
            'mount --bind "$1" /etc/passwd && shift && exec "$@"',
            "sh",
            str(accounts),
            BINARY,
            "check",
            *alpha.options(),
        ],
        capture_output=True,
        text=True,
        check=False,
        timeout=60,
    )


def check_beside_a_unit(alpha):
    """On a host whose unit runs as user failoverd."""
    os.chown(alpha.path / "key", NOBODY.pw_uid, -1)
    return check_with_accounts(alpha, "failoverd", "failoverd-services")


def test_a_resource_without_a_user_needs_the_account_for_that(alpha):
    os.chown(alpha.path / "key", 0, -1)
    result = check_with_accounts(alpha)
    assert (
        "MISSING  app user: failoverd.web: no user is set, and the default account "
        "failoverd-services does not exist on this host: set `user`, or create it: "
        "useradd -r failoverd-services"
    ) in result.stdout, result.stdout
    result = check_with_accounts(alpha, "failoverd-services")
    assert "ok       app user: failoverd.web, with user ID " in result.stdout, result.stdout


def test_a_resource_that_runs_as_the_daemon_is_warned_about(alpha):
    config = alpha.cluster.config
    config.write_text(config.read_text() + "user = failoverd\n")
    result = check_beside_a_unit(alpha)
    assert (
        "warning  app: the resource runs as the daemon's user, who can read the secret "
        "key: set `user` to another user"
    ) in result.stdout, result.stdout


def test_check_typed_by_root_asks_as_the_user_of_the_unit(alpha):
    result = check_beside_a_unit(alpha)
    expected = "warning  user: the remaining checks run as user failoverd, outside the sandbox"
    assert expected in result.stdout, result.stderr
    assert result.returncode == DONE, result.stdout
    os.chown(alpha.path / "state", 0, 0)
    (alpha.path / "private").mkdir(mode=0o700)
    script = alpha.path / "private/app"
    script.write_text("#!/bin/sh\n")
    script.chmod(0o755)
    alpha.cluster.config.write_text(
        alpha.cluster.config.read_text().replace("/bin/sleep 1000", str(script))
    )
    result = check_beside_a_unit(alpha)
    assert result.returncode != DONE
    assert "MISSING  --state-dir: " in result.stdout
    assert f"MISSING  app command: {script}: Permission denied" in result.stdout
    assert "2 missing, " in result.stdout


def test_check_typed_by_root_asks_as_the_daemon_that_runs(alpha):
    start(alpha, *DROP)
    result = check_beside_a_unit(alpha)
    assert "in the sandbox of the running daemon" in result.stdout, result.stdout
    assert "ok       state: " in result.stdout


def test_a_private_file_is_refused_if_the_daemon_could_not_read_it(alpha):
    text = alpha.cluster.configuration
    digest = hashlib.blake2b(text.encode(), digest_size=32).hexdigest()[:16]
    done = subprocess.run(
        [BINARY, "internal", "receive", digest, "private", *alpha.options()],
        input=text,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode != DONE and "user nobody could not read it" in done.stderr
    assert not list(alpha.cluster.path.glob("*.staged"))


#: Takes a read lock if it can, says so with a line, and keeps it until its input ends.
READER = """
import contextlib, fcntl, os, sys
os.stat(sys.argv[1])
os.setgroups([]), os.setgid(12345), os.setuid(12345)
with contextlib.suppress(PermissionError):
    fcntl.lockf(os.open(sys.argv[1], os.O_RDONLY), fcntl.LOCK_SH)
print("tried", flush=True)
sys.stdin.read()
"""


@pytest.mark.parametrize(
    "lock, words",
    [
        ("../failoverd.ini.lock", ["internal", "discard", "--timeout", "1s"]),
        ("run/lock", ["cleanup"]),
    ],
    ids=["configuration", "daemon"],
)
def test_another_user_cannot_hold_a_lock(alpha, lock, words):
    assert as_root(alpha, *words).returncode == DONE
    with subprocess.Popen(
        [sys.executable, "-c", READER, alpha.path / lock],
        text=True,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    ) as reader:
        assert reader.stdout.readline() == "tried\n"
        done = as_root(alpha, *words)
    assert done.returncode == DONE, done.stderr


# --- what the user of the daemon plants for root

SECRET = "for root only\n"
PLANTS = {"symlink": os.symlink, "hardlink": os.link, "fifo": lambda _, name: os.mkfifo(name)}
#: Names that the daemon replaces or can do without.
SPARE = [f"run/{name}" for name in ("new-left", "running.ini", "control.sock", "status.sock")] + [
    f"state/{name}"
    for name in (
        "state.new",
        "state.old.new",
        "journal.jsonl",
        "journal.jsonl.old",
        "recording",
        "recording.old",
        "notices",
        "maintenance",
        "rehearsals",
        "last-escalation",
        "roll",
        "roll.lock",
    )
]


@pytest.fixture(name="victim")
def make_victim(alpha):
    """A file of root, named like the output of the resource. It must survive the test unchanged."""
    victim = alpha.path / "private/process.app"
    victim.parent.mkdir(mode=0o700)
    victim.write_text(SECRET)
    victim.chmod(0o600)
    yield victim
    assert list(victim.parent.iterdir()) == [victim]
    assert (victim.stat().st_uid, victim.stat().st_mode) == (0, 0o100600)
    assert victim.read_text() == SECRET


@pytest.fixture(name="majority")
def make_majority(alpha, request):
    """With the witness, so that alpha starts its resource. A parameter adds keys to that."""
    config = alpha.cluster.config
    config.write_text(config.read_text() + "user = root\n" + getattr(request, "param", ""))
    alpha.cluster.leave_out_beta()
    alpha.cluster.w1.start()
    yield alpha.cluster
    stop(alpha)
    alpha.cluster.w1.end()


@pytest.mark.parametrize("plant", PLANTS)
def test_root_neither_writes_nor_bundles_through_a_link(alpha, victim, majority, plant):
    for name in SPARE:
        PLANTS[plant](victim, alpha.path / name)
    alpha.ask("bundle", alpha.path / "bundle.tar", "--state-dir", alpha.path / "state")
    is_leaked = SECRET.encode() in (alpha.path / "bundle.tar").read_bytes()
    start(alpha)
    majority.owned("alpha")
    assert not is_leaked


@pytest.mark.parametrize("plant", PLANTS)
@pytest.mark.parametrize(
    "command, name",
    [
        ("cleanup", "run/lock"),
        ("cleanup", "run/left.process.app"),
        ("run", "run/lock"),
        ("run", "run/memory"),
    ],
)
def test_root_refuses_a_link_in_place_of_a_file_it_needs(alpha, victim, command, name, plant):
    PLANTS[plant](victim, alpha.path / name)
    result = as_root(alpha, *command.split())
    reason = "not a regular file" if plant == "fifo" else "refusing to follow a symbolic link"
    assert result.returncode != DONE and f"{name}: {reason}" in result.stderr


def test_root_follows_no_link_in_place_of_a_subdirectory(alpha, victim, majority):
    (alpha.path / "run/output").symlink_to(victim.parent)
    start(alpha)
    until(lambda: "symbolic links" in alpha.log or not victim.is_file(), "a start is tried")


def test_root_follows_its_own_link_to_the_directory(alpha):
    (alpha.path / "state").rename(alpha.path / "moved")
    (alpha.path / "state").symlink_to("moved")
    start(alpha)
    until((alpha.path / "moved/state").exists, "the state is stored")


def identity(pid):
    """The pid and start time by which records and shared memory name a process."""
    return pid, int(pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")")[-1].split()[19])


@pytest.fixture(name="bystander")
def make_bystander():
    """A process of root that must survive the test."""
    process = subprocess.Popen(["sleep", "1000"], start_new_session=True)
    yield identity(process.pid)
    process.terminate()
    assert process.wait() == -signal.SIGTERM


@pytest.fixture(name="left")
def make_left(alpha, majority):
    """The worker and the service of a daemon that was killed. The service still runs."""
    start(alpha)
    majority.owned("alpha")
    service = until(lambda: alpha.status()["resources"][0]["pid"], "the service runs")
    left = {"worker": identity(alpha.worker), "service": identity(service)}
    daemon = alpha.process.pid, alpha.deputy, left["worker"][0]
    for number in signal.SIGSTOP, signal.SIGKILL:
        for pid in daemon:
            os.kill(pid, number)
    alpha.process.wait()
    yield left
    stop(alpha)
    as_root(alpha, "cleanup")
    assert not runs(service)


def forge_record(alpha, **fields):
    """A copy of the record of the service, which is read before it."""
    text = (alpha.path / "run/left.process.app").read_text()
    for key, value in {"resource": "a", "group": "", **fields}.items():
        text = re.sub(f"(?m)^{key} .*", f"{key} {value}", text)
    (alpha.path / "run/left.process.a").write_text(text)


@pytest.mark.ci
def test_root_kills_real_leftovers_but_not_what_a_forged_record_names(alpha, bystander, left):
    forge_record(alpha, pid=bystander[0], started=bystander[1])
    result = as_root(alpha, "cleanup")
    assert result.returncode != DONE and f"not killing process {bystander[0]}" in result.stderr
    assert not runs(left["service"][0]) and (alpha.path / "run/left.process.a").exists()


def test_a_daemon_runs_beside_a_forged_record_and_kills_nothing_for_it(alpha, bystander, left):
    forge_record(alpha, pid=bystander[0], started=bystander[1])
    start(alpha)
    until(lambda: "web may still run on alpha" in alpha.ask("status").stdout, "a problem")
    assert f"not killing process {bystander[0]}" in alpha.log
    assert alpha.ask("clear", "web", "alpha").returncode == DONE
    until(lambda: "may still run" not in alpha.ask("status").stdout, "it is cleared")
    assert runs(bystander[0]) and not runs(left["service"][0])


def test_root_removes_no_directory_that_a_record_calls_a_control_group(alpha, left):
    directory = alpha.path / "failoverd.a.1.1"
    directory.mkdir()
    forge_record(alpha, group=directory, started=1)
    assert "may be forged" in as_root(alpha, "cleanup").stderr and directory.exists()


@pytest.mark.parametrize(
    "which, command",
    [
        ("worker", "cleanup"),
        ("worker", "run"),
        ("service", "cleanup --expired"),
        ("service", "run"),
    ],
)
def test_root_does_not_kill_what_forged_shared_memory_names(alpha, bystander, left, which, command):
    memory = alpha.path / "run/memory"
    memory.write_bytes(
        memory.read_bytes().replace(struct.pack("qQ", *left[which]), struct.pack("qQ", *bystander))
    )
    line = f"not killing process {bystander[0]}"
    if command == "run":
        start(alpha)
        assert line in alpha.log
    else:
        until(lambda: line in as_root(alpha, *command.split()).stderr, "root refuses")


@pytest.mark.parametrize("is_configured", [True, False])
def test_root_reads_a_secret_for_a_record_only_if_the_configuration_agrees(
    alpha, victim, majority, is_configured
):
    told, config = alpha.path / "state/told", alpha.cluster.config
    files = f"secret_files = A={victim}\n"
    majority.w1.ready()  # it has read the file
    config.write_text(
        config.read_text()
        .replace("type = process\n", files)
        .replace(
            "command = /bin/sleep 1000",
            f"type = script\nstart = /bin/true\nstop = /bin/sh -c 'echo got $A >{told}'",
        )
    )
    start(alpha)
    majority.owned("alpha")
    alpha.kill()
    if not is_configured:
        config.write_text(config.read_text().replace(files, ""))
        config.with_suffix(".ini.applied").unlink(missing_ok=True)  # or `cleanup` uses it
    until(lambda: as_root(alpha, "cleanup").returncode == DONE, "the daemon is gone")
    assert told.read_text().split() == ["got", *(SECRET.split() if is_configured else [])]


def test_root_takes_no_commands_from_the_copy_of_the_configuration(alpha, left):
    config = alpha.cluster.config
    config.write_text(config.read_text().replace("[role web]", "[role other]"))
    start(alpha)
    until(
        lambda: "another user can write the saved configuration running.ini" in alpha.log,
        "root refuses",
    )
    until(lambda: not runs(left["service"][0]), "the service is killed all the same")


@pytest.mark.parametrize(
    "majority",
    ["probe = exec /bin/sh -c 'id -un | grep -x nobody'\nprobe_user = nobody\n"],
    indirect=True,
    ids=["nobody"],
)
def test_a_probe_runs_as_its_own_user(alpha, majority):
    start(alpha)
    majority.owned("alpha")


def test_root_kills_a_leftover_that_has_only_its_user_to_vouch_for_it(alpha, left):
    """A server that overwrites its environment, on a host without control groups."""
    server = subprocess.Popen(["sleep", "1000"], user="daemon", start_new_session=True, cwd="/")
    try:
        config = alpha.cluster.config
        config.write_text(
            config.read_text() + "[role other]\nnodes = alpha\nresources = a\n"
            "[resource a]\ntype = process\ncommand = /bin/true\nuser = daemon\n"
        )
        config.with_suffix(".ini.applied").unlink(missing_ok=True)  # or `cleanup` uses it
        forge_record(alpha, pid=server.pid, started=identity(server.pid)[1])
        result = as_root(alpha, "cleanup")
        assert result.returncode == DONE, result.stderr
        assert server.wait() == -signal.SIGKILL
    finally:
        server.kill()
        server.wait()


def test_a_run_that_is_refused_forgets_nothing_that_it_doubts(alpha, bystander, left):
    memory, config = alpha.path / "run/memory", alpha.cluster.config
    memory.write_bytes(
        memory.read_bytes().replace(
            struct.pack("qQ", *left["service"]), struct.pack("qQ", *bystander)
        )
    )
    line, text = f"not killing process {bystander[0]}", config.read_text()
    config.write_text("[nonsense]\n")
    config.with_suffix(".ini.applied").unlink(missing_ok=True)
    until(lambda: line in as_root(alpha, "run").stderr, "root refuses")
    config.write_text(text)
    until(lambda: line in as_root(alpha, "cleanup", "--expired").stderr, "it is still recorded")

# SPDX-License-Identifier: Apache-2.0
"""What other users of a host cannot do to its daemon: stall it, take its port, or
erase its history. Only root can play them."""

import contextlib
import ctypes
import json
import multiprocessing
import os
import signal
import socket
import struct
import subprocess
import time
from pathlib import Path

import pytest
from lab.loopback import BINARY, DONE, PATIENCE, free_port, owner_of, until

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can become another user")

NOBODY, READERS = 65534, 64321
SO_PASSRIGHTS, SYS_PIDFD_GETFD = 83, 438
FORK = multiprocessing.get_context("fork")
SERVICE = """import os, signal, socket
socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"READY=1", os.environ["NOTIFY_SOCKET"])
signal.pause()
"""


@pytest.fixture(name="owner")
def make_owner(cluster):
    """Runs a service that reports readiness, on a host that has the group of readers."""
    alpha, groups, service = cluster.alpha, cluster.path / "group", cluster.path / "service.py"
    service.write_text(SERVICE)
    cluster.config.write_text(
        cluster.configuration.replace(
            "/bin/sleep 1000", f"/usr/bin/python3 {service}\nready = notify"
        )
    )
    groups.write_text(f"failoverd-web:x:{READERS}:\n" + Path("/etc/group").read_text())
    with open(alpha.path / "log", "a", encoding="utf-8") as log:
        alpha.process = subprocess.Popen(
            [
                "unshare",
                "--mount",
                "sh",
                "-c",
                'mount --bind "$0" /etc/group && exec "$@"',
                groups,
                BINARY,
                "run",
                *alpha.options(),
            ],
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    alpha.ready()
    cluster.beta.start()
    cluster.w1.start()
    cluster.owned("alpha")
    return alpha


@contextlib.contextmanager
def stranger(owner, act, group=NOBODY):
    """Runs `act` without privileges, in the run directory."""

    def become():
        os.chdir(owner.path / "run")
        os.setgroups([])
        os.setgid(group)
        os.setuid(NOBODY)
        act()

    process = FORK.Process(target=become)
    process.start()
    try:
        yield process
    finally:
        process.kill()
        process.join()


def as_stranger(owner, act, group=NOBODY):
    with stranger(owner, act, group) as process:
        process.join(3 * PATIENCE)
        assert process.exitcode == 0


def connect(path, kind=socket.SOCK_STREAM):
    client = socket.socket(socket.AF_UNIX, kind)
    client.connect(str(path))
    return client


def role(owner):
    return json.loads(owner.say(b'{"verb":"status"}\n'))["roles"][0]


def replace_worker(owner, how):
    before = owner.worker
    if how == "reload":
        owner.say(b'{"verb":"reload-binary"}\n')
    else:
        os.kill(before, signal.SIGKILL)
    until(lambda: owner.worker not in (0, before) and owner.status(), "the next worker answers")


@contextlib.contextmanager
def undisturbed(owner):
    before, worker = role(owner), owner.worker
    yield
    after = role(owner)
    assert (after["owner"], after["epoch"], owner.worker) == ("alpha", before["epoch"], worker)


# --- passed descriptors


@contextlib.contextmanager
def slow_socket():
    """A socket whose last close waits for a peer that does not read: SO_LINGER in socket(7)."""
    with socket.create_server(("127.0.0.1", 0)) as peer:
        slow = socket.create_connection(peer.getsockname())
        slow.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            while True:
                slow.send(bytes(65536))
        slow.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 60))
        yield slow
    slow.close()


@pytest.fixture(name="slow")
def make_slow():
    with slow_socket() as slow:
        yield slow


def send_with(client, text, passed, flags=0):
    client.sendmsg(
        [text], [(socket.SOL_SOCKET, socket.SCM_RIGHTS, struct.pack("i", passed.fileno()))], flags
    )


def leave_with_worker(owner, sockets, send, group=NOBODY):
    """Stops the worker meanwhile, so that no other process has the descriptor when it arrives."""
    worker = owner.worker
    os.kill(worker, signal.SIGSTOP)
    try:
        as_stranger(owner, send, group)
        for slow in sockets:
            slow.close()
    finally:
        os.kill(worker, signal.SIGCONT)
    for _ in range(3):  # turns of its loop
        role(owner)


def kernel_can_refuse_descriptors():
    with socket.socket(socket.AF_UNIX) as probe, contextlib.suppress(OSError):
        return probe.getsockopt(socket.SOL_SOCKET, SO_PASSRIGHTS) == 1
    return False


def play_older_kernel(worker):
    handle = os.pidfd_open(worker)
    for number in os.listdir(f"/proc/{worker}/fd"):
        copy = ctypes.CDLL(None).syscall(SYS_PIDFD_GETFD, handle, int(number), 0)
        if copy < 0:
            continue
        with contextlib.suppress(OSError):
            with socket.fromfd(copy, socket.AF_UNIX, socket.SOCK_STREAM) as its:
                its.setsockopt(socket.SOL_SOCKET, SO_PASSRIGHTS, 1)
        os.close(copy)
    os.close(handle)


@pytest.mark.parametrize("where", ["in a request", "out of band", "unread", "one client too many"])
def test_a_descriptor_from_a_reader_stalls_nothing(owner, slow, where):
    def send():
        client = connect("status.sock")
        if where == "unread":
            client.sendall(b"refused\n".ljust(70000))
        if where == "out of band":
            with contextlib.suppress(OSError):  # not every kernel has that
                send_with(client, b" ", slow, socket.MSG_OOB)
            client.sendall(b'{"verb":"version"}\n')
        else:
            send_with(client, b'{"verb":"version"}\n', slow)

    play_older_kernel(owner.worker)
    with undisturbed(owner), contextlib.ExitStack() as others:
        for _ in range(16 if where == "one client too many" else 0):
            others.enter_context(connect(owner.path / "run/status.sock"))
        leave_with_worker(owner, [slow], send, READERS)
        with connect(owner.path / "run/status.sock") as client:
            with contextlib.suppress(BrokenPipeError):
                client.sendall(b'{"verb":"version"}\n')
            assert client.recv(1) == b"{"
    replace_worker(owner, "reload")


@pytest.mark.skipif(not kernel_can_refuse_descriptors(), reason="needs Linux 6.16")
def test_a_kernel_that_can_refuses_descriptors(owner):
    for name in ("status.sock", "control.sock"):
        with connect(owner.path / "run" / name) as client, pytest.raises(PermissionError):
            send_with(client, b"\n", client)


def notify_socket(owner):
    """As the service knows it, but relative to the run directory."""
    run = owner.path / "run"
    return next(run.glob("notify.app/*")).relative_to(run)


def test_a_descriptor_from_a_service_stalls_nothing(owner, slow):
    path = notify_socket(owner)
    with undisturbed(owner):
        leave_with_worker(
            owner, [slow], lambda: send_with(connect(path, socket.SOCK_DGRAM), b"BARRIER=1", slow)
        )
    assert owner.ask("move", "web", "beta").returncode == DONE


def test_readers_cannot_use_up_the_threads(owner):
    def threads():
        return len(os.listdir(f"/proc/{owner.worker}/task"))

    play_older_kernel(owner.worker)
    before = threads()
    with undisturbed(owner), contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(slow_socket()) for _ in range(40)]
        leave_with_worker(
            owner,
            sockets,
            lambda: [send_with(connect("status.sock"), b"\n", slow) for slow in sockets],
            READERS,
        )
        until(lambda: threads() >= before + 8, "the descriptors are with threads")
        with connect(owner.path / "run/status.sock") as client, pytest.raises(TimeoutError):
            client.settimeout(1)
            client.sendall(b'{"verb":"version"}\n')
            client.recv(1)
        assert threads() <= before + 8 + 16  # and those that were clients by then
    with connect(owner.path / "run/status.sock") as client:
        client.settimeout(PATIENCE)
        client.sendall(b'{"verb":"version"}\n')
        assert b'"ok":true' in client.recv(4096)


@pytest.mark.ci
def test_other_users_find_no_socket_that_they_may_use(owner):
    def search():
        listed = [
            line.split()[-1].removeprefix(f"{owner.path}/run/")
            for line in Path("/proc/net/unix").read_text().splitlines()
        ]
        found = [os.path.join(top, name) for top, _, names in os.walk(".") for name in names]
        guessed = [f"notify.app/{os.path.basename(name)}" for name in listed]
        assert "./control.sock" in found
        assert not [name for name in found + guessed if os.access(name, os.W_OK)]

    as_stranger(owner, search)


# --- floods


def connections(_):
    while True:
        connect("status.sock").close()


def requests(_):
    client = connect("status.sock")
    answers = client.makefile("rb")
    while True:
        client.sendall(b'{"verb":"status"}\n' * 8)
        assert all(answers.readline() for _ in range(8))


def messages(path):
    client = connect(path, socket.SOCK_DGRAM)
    while True:
        client.send(b"STATUS=busy")


def seconds_computed(pid):
    """By the first thread, which runs the loop."""
    fields = Path(f"/proc/{pid}/task/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


@pytest.mark.parametrize("flood", [connections, requests, messages])
def test_a_flood_gets_a_small_share_of_the_loop(owner, flood):
    path, worker = notify_socket(owner), owner.worker
    with undisturbed(owner), stranger(owner, lambda: flood(path), READERS) as process:
        with contextlib.suppress(PermissionError):  # or a busy host would do the limiting
            os.setpriority(os.PRIO_PROCESS, process.pid, -20)
        began, computed = time.monotonic(), seconds_computed(worker)
        process.join(2)
        assert process.is_alive()
        assert (seconds_computed(worker) - computed) / (time.monotonic() - began) < 0.2
    assert owner.log.count("ignored a message") < 20


def test_endless_output_gets_a_small_share_of_the_loop(cluster):
    cluster.config.write_text(
        cluster.configuration.replace("/bin/sleep 1000", "/usr/bin/yes a line of some length")
    )
    owner = owner_of(cluster.start())[0]
    began, computed = time.monotonic(), seconds_computed(owner.worker)
    time.sleep(2)  # the measurement itself
    assert (seconds_computed(owner.worker) - computed) / (time.monotonic() - began) < 0.2


# --- the port


def port_of(cluster):
    return int(cluster.configuration.partition("port = ")[2].split()[0])


def can_bind(port):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe, contextlib.suppress(OSError):
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, os.geteuid() == NOBODY)
        probe.bind(("127.0.0.1", port))
        return True
    return False


@pytest.mark.parametrize("how", ["reload", "crash"])
def test_the_port_is_never_free(cluster, owner, how):
    port, has_begun = port_of(cluster), FORK.Event()

    def take():
        has_begun.set()
        while not can_bind(port):
            pass

    with stranger(owner, take) as process:
        assert has_begun.wait(PATIENCE)
        for _ in range(3):
            replace_worker(owner, how)
        assert process.is_alive()
    cluster.all_ready()
    assert owner.ask("move", "web", "beta").returncode == DONE


def test_a_port_that_is_no_longer_configured_is_given_up(cluster):
    old, new = port_of(cluster), free_port()
    cluster.alpha.start().ready()
    cluster.config.write_text(cluster.configuration.replace(f"port = {old}", f"port = {new}"))
    replace_worker(cluster.alpha, "reload")
    until(lambda: can_bind(old), "the old port is free")
    assert not can_bind(new)


# --- the history


def test_a_reader_gets_the_journals_but_no_configuration(owner):
    def answer(document):
        with connect("status.sock") as client, client.makefile() as lines:
            client.sendall(json.dumps({"verb": "ask", "document": document}).encode() + b"\n")
            first = json.loads(lines.readline())
            return first, [json.loads(lines.readline()) for _ in first.get("members", [])]

    def act():
        assert all("daemon-started" in one["text"] for one in answer("journal")[1] or [{}])
        for document in ("config", "checked"):
            assert "permission denied" in answer(document)[0]["error"]

    as_stranger(owner, act, READERS)


def journal(owner):
    text = (owner.path / "state/journal.jsonl").read_text()
    return [json.loads(line) for line in text.split("\n")[:-1]]


@pytest.mark.parametrize(
    "host, name, command, kept",
    [
        ("alpha", "status.sock", {"verb": "stop", "role": "web"}, 10),
        ("alpha", "control.sock", {"verb": "stop", "role": "unknown"}, 200),
        ("alpha", "control.sock", {"verb": "move", "role": "web", "node": "beta"}, 200),
        ("w1", "control.sock", {"verb": "move", "role": "web", "node": "beta"}, 200),
    ],
    ids=["a reader", "a wrong name", "by this member", "by another member"],
)
def test_refused_commands_do_not_fill_the_journal(cluster, owner, host, name, command, kept):
    member = getattr(cluster, host)

    def repeat(path=name):
        for _ in range(kept + 50):
            with connect(path) as client:
                client.sendall(json.dumps(command).encode() + b"\n")
                assert b'"ok":false' in client.recv(4096)

    cluster.beta.end()
    if name == "status.sock":
        as_stranger(member, repeat, READERS)
    else:
        repeat(member.path / "run" / name)
    assert member.ask("stop", "web").returncode == DONE
    until(lambda: "command-done" in [entry["event"] for entry in journal(member)], "it is written")
    entries = [entry for entry in journal(member) if entry["event"].startswith("command")]
    assert [entry["event"] for entry in entries] == kept * ["command", "command-refused"] + [
        "commands-omitted",
        "command",
        "command-done",
    ]
    assert entries[-3]["text"].endswith(": 50")
    assert [entry["event"] for entry in journal(owner)].count("request-refused") <= kept

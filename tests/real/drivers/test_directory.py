# SPDX-License-Identifier: Apache-2.0
"""The driver for a directory, with rsync and stunnel and without the daemon."""

import os
import shutil
import signal
import socket
import ssl
import subprocess

import pytest
from real.drivers.loopback import ID, OTHER_ID, Node, give, making
from real.drivers.verbs import as_user, until

PORT = 7873
#: No pass happens by itself, but the first.
NEVER = 3600


class Directory(Node):
    def __init__(self, top, network, name, interval=0.2, **keywords):
        super().__init__(
            "directory",
            top,
            network,
            name,
            PARAM_path=top / name / "data",
            PARAM_interval=interval,
            **keywords,
        )

    def put(self, **files):
        for name, text in files.items():
            (self.data / name).write_text(text)
        give(self.data, self.user)

    def files(self, top=None):
        top = top or self.data
        return {
            name: path.read_text()
            for path in top.rglob("*")
            if path.is_file() and not (name := str(path.relative_to(top))).startswith(".failoverd/")
        }

    def aside(self):
        return [self.files(place) for place in sorted(self.data.glob(".failoverd/aside/*"))]

    def catch_up(self, primary):
        if self.variables["PARAM_interval"] == NEVER:
            until(lambda: f"replica.{self.name}" in primary.status(), "the first pass")
        else:
            super().catch_up(primary)

    def seed(self):
        """stunnel begins to listen a moment after the agent has started it."""
        super().seed()
        until(self.listens, "stunnel listens")

    def listens(self):
        with socket.socket() as trial:
            return trial.connect_ex((self.address, PORT)) == 0

    def complains(self, reason):
        until(lambda: reason in self.status().get("detail", ""), reason)


@pytest.fixture
def make():
    with making(Directory) as function:
        yield function


def pair(make, **keywords):
    alpha, beta = make("alpha", **keywords), make("beta", **keywords)
    alpha.put(first="1")
    alpha.seed()
    beta.join(alpha)
    return alpha, beta


@pytest.mark.ci
def test_the_first_copy_keeps_what_is_there_and_the_second_keeps_its_own_aside(make):
    alpha, beta = make("alpha"), make("beta")
    assert alpha.status() == {"state": "empty", "mode": "async"}
    alpha.put(both="alpha", ours="1")
    beta.put(both="beta!", theirs="2")
    assert beta.status() == {"state": "stopped", "mode": "async", "user-data": "yes"}
    assert sorted(os.listdir(beta.data)) == ["both", "theirs"]
    alpha.seed()
    beta.join(alpha)
    assert beta.status()["id"] == ID
    assert beta.files() == alpha.files() == {"both": "alpha", "ours": "1"}
    assert beta.aside() == [{"both": "beta!", "theirs": "2"}]
    for node in (alpha, beta):
        assert node.run("stop")["state"] == "stopped"
        until(lambda n=node: not n.processes(), "nothing is left")


@pytest.mark.ci
def test_a_planned_move_loses_nothing(make):
    old, new = pair(make, interval=NEVER)
    for turn in range(3):
        old.put(last=str(turn))
        demoted = old.run("demote", REASON="move")
        assert demoted["state"] == "replica" and new.status()["position"] == demoted["position"]
        assert int(new.run("promote")["position"]) > int(demoted["position"])
        assert new.files() == {"first": "1", "last": str(turn)}
        new.put(first="2")
        old.follow(new)
        new.put(first="1")
        old, new = new, old
    assert old.aside() == new.aside() == []


def test_a_confirmed_position_covers_all_that_was_written_before(make):
    """Also a change that leaves the size and the second as they were."""
    alpha, beta = pair(make)
    for turn in range(5):
        alpha.put(first=str(turn))
        os.utime(alpha.data / "first", ns=(0, 10**18 + turn))
        beta.catch_up(alpha)
        assert beta.files() == {"first": str(turn)}


def rewrite(path, text):
    """Changes a file in place, and leaves its size and time as they were."""
    before = path.stat()
    assert len(text) == before.st_size
    path.write_text(text)
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def test_empty_directories_are_no_user_data(make):
    alpha = make("alpha")
    (alpha.data / "uploads/tmp").mkdir(parents=True)
    give(alpha.data, alpha.user)
    assert alpha.status()["user-data"] == "no"
    (alpha.data / "uploads/tmp/link").symlink_to(".")
    assert alpha.status()["user-data"] == "yes"


@pytest.mark.ci
def test_a_change_that_keeps_size_and_time_is_copied(make):
    alpha, beta = pair(make)
    (alpha.data / "below").mkdir()
    names = "#odd *\n[name]\udcff", "below/file", "first"
    alpha.put(**dict.fromkeys(names, "1"))
    os.link(alpha.data / "first", alpha.data / "link")
    beta.catch_up(alpha)
    for text in "23":
        for name in names:
            rewrite(alpha.data / name, text)
        beta.catch_up(alpha)
        assert beta.files() == dict.fromkeys([*names, "link"], text)
        assert (beta.data / "first").samefile(beta.data / "link")
    assert beta.aside() == []


@pytest.mark.parametrize("when", ["disconnected", "last pass", "after a move", "former term"])
def test_a_change_that_keeps_size_and_time_is_copied_later(make, when):
    alpha, beta = pair(make, interval=NEVER)
    if when in ("disconnected", "former term"):
        beta.run("follow", PRIMARY="")
    if when == "after a move":
        alpha.run("demote", REASON="move")
        beta.run("promote")
        alpha, beta = beta, alpha
    rewrite(alpha.data / "first", "2")
    if when in ("last pass", "former term"):
        alpha.run("demote", REASON="move")
    if when == "former term":
        alpha.run("promote")
    if when != "last pass":
        beta.run("follow", PRIMARY=alpha.name)
        until(lambda: beta.files() == {"first": "2"}, "the one pass copies it")
    assert beta.files() == {"first": "2"} and beta.aside() == []


@pytest.mark.parametrize("is_stopped", [False, True])
def test_a_write_on_a_replica_that_keeps_size_and_time_is_undone_and_kept(make, is_stopped):
    alpha, beta = pair(make, interval=1)
    beta.catch_up(alpha)
    if is_stopped:
        beta.run("stop")
    else:
        beta.signal(signal.SIGSTOP)
    rewrite(beta.data / "first", "x")
    if is_stopped:
        beta.run("start")
        beta.follow(alpha)
    else:
        beta.signal(signal.SIGCONT)
    until(lambda: beta.aside() == [{"first": "x"}], "the write is kept")
    assert beta.files() == {"first": "1"}


def test_each_version_that_is_written_on_a_replica_is_kept(make):
    alpha, beta = pair(make)
    for name, text in ("note", "a"), ("note", "b"), ("note", "b"), ("note/below", "c"):
        new = beta.top / "new"
        (new / name).parent.mkdir(parents=True, exist_ok=True)
        (new / name).write_text(text)
        give(new, beta.user)
        (new / "note").rename(beta.data / "note")
        until(lambda: not (beta.data / "note").exists(), "the next pass")
        beta.catch_up(alpha)
    assert beta.aside() == [{"note": "a", "note.~1~": "b", "note.~2~/below": "c"}]


def test_only_the_port_on_the_address_of_the_node_is_opened(make):
    for node in pair(make):
        until(node.listens, "stunnel listens")
        own = tuple(f"pid={pid}," for pid in node.processes())
        sockets = subprocess.check_output(["ss", "-Hlnptu"], text=True).splitlines()
        opened = [line.split()[4] for line in sockets if any(pid in line for pid in own)]
        assert opened == [f"{node.address}:{PORT}"]
        assert (node.data / ".failoverd").stat().st_mode & 0o077 == 0


def test_checksums_find_a_change_that_keeps_size_and_time(make):
    alpha, beta = pair(make, PARAM_checksum="yes")
    (alpha.top / "new").write_text("2")
    shutil.copystat(alpha.data / "first", alpha.top / "new")
    (alpha.top / "new").rename(alpha.data / "first")
    beta.catch_up(alpha)
    assert beta.files() == {"first": "2"}


def test_a_replica_that_is_stuck_falls_behind_and_does_not_hold_up_the_end_of_a_lease(make):
    alpha, beta = pair(make)
    beta.signal(signal.SIGSTOP)
    position = int(alpha.status()["position"])
    until(lambda: int(alpha.status()["position"]) > position + 1000)
    assert int(alpha.status()["replica.beta"]) <= position
    assert alpha.run("demote", REASON="lease-over")["state"] == "replica"


@pytest.mark.parametrize("user", ["nobody", "root"])
def test_what_is_preserved(make, user):
    if user == "root" and os.getuid() != 0:
        pytest.skip("needs root")
    alpha, beta = pair(make, user=user)
    subprocess.run(
        [
            "sh",
            "-ec",
            """mkdir -m 2750 sub; echo 1 >'sub/a\nb'; ln sub/a* hard
        mkfifo pipe
        ln -s /etc/passwd absolute; ln -s ../.. sub/up; chmod 604 hard; setfacl -m u:1:r first
        setfattr -n user.colour -v red first; [ $(id -u) != 0 ] || chown 1:2 hard""",
        ],
        cwd=alpha.data,
        check=True,
        **as_user(user),
    )
    beta.catch_up(alpha)
    listings = [
        subprocess.check_output(
            [
                "sh",
                "-ec",
                """getfacl first; getfattr -d first
        find * ! -type p -printf '%p %y %m %U %G %n %l %T@\n' | sort""",
            ],
            cwd=node.data,
        )
        for node in (alpha, beta)
    ]
    assert listings[0] == listings[1]


@pytest.mark.parametrize("end", ["crash", "lease-over"])
def test_an_old_primary_keeps_aside_what_it_would_lose(make, end):
    alpha, beta = pair(make, interval=NEVER)
    alpha.put(first="changed", new="lost")
    alpha.crash() if end == "crash" else alpha.run("demote", REASON=end)
    beta.run("promote")
    alpha.run("start")
    alpha.run("follow", PRIMARY="beta")
    alpha.reaches("diverged")
    assert alpha.files() == {"first": "changed", "new": "lost"}
    alpha.run("rebuild", PRIMARY="beta")
    assert " is kept in " in alpha.output and alpha.files() == {"first": "1"}
    assert alpha.aside() == [{"first": "changed", "new": "lost"}]
    assert alpha.status()["kept"] == "yes" and "kept" not in alpha.run("clear") and alpha.aside()


@pytest.mark.parametrize("how", ["replaced", "emptied"])
def test_nothing_is_copied_from_an_empty_directory(make, how):
    alpha, beta = pair(make, interval=NEVER)
    if how == "replaced":
        alpha.data.rename(alpha.top / "former")
    else:
        subprocess.run(["find", alpha.data, "-mindepth", "1", "-delete"], check=True)
    alpha.data.mkdir(exist_ok=True)
    give(alpha.data, alpha.user)
    assert alpha.run("demote", REASON="move")["state"] == "empty"
    beta.complains("nothing is copied from alpha")
    until(lambda: not alpha.processes(), "the agent ends")
    alpha.refuses("start", "has no copy")
    assert beta.files() == {"first": "1"}


def test_when_all_files_are_deleted_the_replica_keeps_the_last_ten_versions(make):
    alpha, beta = pair(make, interval=0.1)
    for turn in range(11):
        alpha.put(first=str(turn))
        beta.catch_up(alpha)
        (alpha.data / "first").unlink()
        beta.catch_up(alpha)
    assert beta.files() == {}
    assert beta.aside() == [{"first": str(turn)} for turn in range(1, 11)]


def test_nothing_is_copied_from_a_restarted_primary_or_from_other_data(make):
    alpha, beta = pair(make)
    alpha.crash()
    alpha.put(first="stale")
    assert alpha.run("start")["state"] == "replica"
    beta.complains("it is not the primary")
    for verb in ("create", "start", "promote"):
        alpha.run(verb, DATA_ID=OTHER_ID)
    beta.complains("it has other data")
    beta.refuses("rebuild", "it has other data", PRIMARY="alpha")
    beta.refuses("promote", "does not have the data", DATA_ID=OTHER_ID)
    assert beta.files() == {"first": "1"} and beta.status()["id"] == ID


def test_a_backup_has_less_than_was_durable_and_replaces_nothing_for_good(make):
    alpha, beta = pair(make)
    subprocess.run(["cp", "-a", alpha.data, alpha.top / "backup"], check=True)
    alpha.put(second="2")
    beta.catch_up(alpha)
    beta.catch_up(alpha)
    durable = int(alpha.status()["durable"])
    alpha.crash()
    shutil.rmtree(alpha.data)
    (alpha.top / "backup").rename(alpha.data)
    (alpha.data / ".failoverd/failoverd.seal").unlink()  # which leaves only the position
    assert int(alpha.run("start")["position"]) < durable
    alpha.run("promote")
    beta.reaches("diverged")
    beta.join(alpha)
    assert beta.aside() == [{"second": "2"}]


def test_a_status_without_the_secret_disturbs_nothing(make):
    alpha, beta = pair(make)
    assert alpha.run("status", SECRET="")["state"] == "primary"
    assert beta.run("status", SECRET="")["state"] == "replica"
    alpha.put(second="2")
    beta.catch_up(alpha)


def test_a_full_disk_is_named_and_costs_no_data(make):
    alpha, beta = make("alpha"), make("beta")
    beta.mount("size=1m,mode=777")
    give(beta.data, beta.user)
    alpha.put(first="1")
    alpha.seed()
    beta.join(alpha)
    (alpha.top / "large").write_text("x" * (2 << 20))
    (alpha.top / "large").rename(alpha.data / "first")
    position = int(alpha.status()["position"])
    beta.complains("No space left")
    assert beta.files() == {"first": "1"} and int(beta.status()["position"]) <= position
    beta.run("follow", PRIMARY="")
    beta.fill_disk("lost+found")  # any other new file is a change of the idle copy
    assert beta.run("promote")["state"] == "primary"
    assert beta.run("demote")["state"] == "replica"


def test_a_copy_that_is_not_whole_has_no_id(make):
    alpha, beta = make("alpha"), make("beta")
    alpha.put(first="1", secret="2")
    beta.put(first="theirs")
    (alpha.data / "secret").chmod(0)
    alpha.seed()
    beta.refuses("rebuild", "Permission denied", PRIMARY="alpha")
    assert beta.status() == {"state": "empty", "mode": "async"}
    (alpha.data / "secret").chmod(0o600)
    alpha.put(first="3")
    beta.join(alpha)
    assert beta.files() == alpha.files()
    assert beta.aside() == [{"first": "theirs", "first~1": "1"}]


def test_an_agent_that_does_not_answer_proves_nothing_and_is_killed(make):
    alpha = make("alpha")
    alpha.seed()
    alpha.signal(signal.SIGSTOP)
    assert "state" not in alpha.status()
    assert alpha.run("demote", REASON="lease-over")["state"] == "stopped"


def test_a_program_that_is_just_starting_does_not_outlive_the_agent(make):
    alpha = make("alpha")
    gate, late = alpha.top / "gate", alpha.top / "setpriv"
    late.write_text(
        f"#!/bin/sh\ntouch {gate}\nwhile test -e {gate}; do sleep 0.05; done\n"
        f'exec {shutil.which("setpriv")} "$@"\n'
    )
    late.chmod(0o755)
    alpha.command[:0] = ["env", f"PATH={alpha.top}:/usr/bin:/bin"]
    Node.seed(alpha)
    until(gate.exists, "stunnel is about to start")
    assert alpha.run("stop")["state"] == "stopped"
    gate.unlink()
    until(lambda: not alpha.processes(), "nothing is left")


def test_only_the_secret_opens_the_port_and_it_can_be_changed(make):
    alpha, beta = pair(make)
    plain = subprocess.run(
        ["rsync", f"rsync://{alpha.address}:{PORT}/"], capture_output=True, check=False
    )
    assert plain.returncode != 0 and b"@RSYNCD" not in plain.stdout + plain.stderr
    beta.variables["SECRET"] = "another"
    beta.complains("the secrets differ")
    alpha.variables["SECRET"] = "another"
    beta.catch_up(alpha)


@pytest.mark.ci
def test_a_certificate_is_no_substitute_for_the_secret(make):
    alpha, beta = make("alpha"), make("beta")
    key = alpha.top / "key"
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ed25519",
            "-nodes",
            "-subj",
            "/CN=alpha",
            "-keyout",
            key,
            "-out",
            key,
        ],
        check=True,
        capture_output=True,
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(key)
    with socket.create_server((alpha.address, PORT)) as server, open(os.devnull, "wb") as output:
        server.settimeout(60)
        rebuild = beta.spawn("rebuild", output, PRIMARY="alpha")
        with pytest.raises(ssl.SSLError):
            context.wrap_socket(server.accept()[0], server_side=True)
    assert rebuild.wait() != 0


def test_mistakes_are_named(make):
    alpha = make("alpha")
    for path, reason in (
        ("", "set param.path"),
        ("/nonexistent", "No such file"),
        ("/usr", "set `user`"),
    ):
        facts = alpha.run("status", PARAM_path=path)
        assert facts["state"] == "broken" and reason in facts["detail"]
    alpha.run("create")
    alpha.refuses("start", "param.interval", PARAM_interval="soon")
    with socket.create_server((alpha.address, PORT)):
        alpha.refuses("start", "its own param.port")
    alpha.mount("ro,mode=777")
    assert (
        "non-root users can write"
        in make("beta", user="root").run("status", PARAM_path=alpha.data)["detail"]
    )
    assert "ReadWritePaths=" in alpha.status()["detail"]
    alpha.refuses("create", "ReadWritePaths=")


def test_copies_from_takeovers_are_reported_when_they_pile_up_and_deleted_by_clear(make):
    _, beta = pair(make, interval=NEVER)
    beta.run("stop")
    for turn in range(6):
        assert "kept" not in beta.status()
        beta.put(lost=str(turn))
        beta.run("rebuild", PRIMARY="alpha", MAY_REWIND="yes")
    assert beta.status()["kept"] == "yes" and len(beta.aside()) == 6
    assert "kept" not in beta.run("clear") and beta.aside() == [{"lost": "5"}]


@pytest.mark.parametrize("who", ["old primary", "replica"])
def test_a_copy_that_is_emptied_while_it_is_idle_has_no_data(make, who):
    alpha, beta = pair(make)
    node = beta if who == "replica" else alpha
    alpha.run("demote")
    until((node.data / ".failoverd/inventory").exists, "the files are listed")
    (node.data / "first").unlink()
    assert node.status()["state"] == "empty"
    node.refuses("start", "has no copy")
    assert node.run("create")["state"] == "stopped"


@pytest.mark.ci
def test_what_an_idle_copy_has_lost_is_not_deleted_for_good_on_the_others(make):
    alpha, beta = pair(make, interval=NEVER)
    alpha.put(second="2")
    alpha.run("demote", REASON="move")
    beta.run("stop")
    assert beta.run("start")["state"] == "replica"
    (beta.data / "second").unlink()
    beta.refuses("promote", "its files were changed")
    assert beta.status()["ready"] == "no"
    assert "ready" not in beta.run("promote")
    alpha.run("follow", PRIMARY="beta")
    alpha.reaches("diverged")
    alpha.join(beta)
    assert alpha.aside() == [{"second": "2"}]


def test_files_that_are_written_on_a_replica_are_kept_aside_and_reported(make):
    alpha, beta = pair(make)
    for turn in range(2):
        alpha.put(**{"first": str(turn), "odd\n\\#012 name": str(turn), "second": str(turn)})
        beta.catch_up(alpha)
    (alpha.data / "second").unlink()
    beta.catch_up(alpha)
    assert beta.aside() == [] and "detail" not in beta.status()
    for name in "first", "upload":
        (new := beta.top / name).write_text("local")
        give(new, beta.user)
        new.rename(beta.data / name)
    beta.catch_up(alpha)
    assert beta.files() == alpha.files()
    assert beta.aside() == [{"first": "local", "upload": "local"}]
    facts = beta.status()
    assert "aside/written-here" in facts["detail"] and "ready" not in facts
    shutil.rmtree(beta.data / ".failoverd/aside/written-here")
    assert "detail" not in beta.status()


def test_a_copy_keeps_its_state_and_its_id_on_a_disk_that_takes_no_writes(make):
    alpha = make("alpha")
    alpha.mount("size=1m,mode=777")
    give(alpha.data, alpha.user)
    alpha.seed()
    assert "ready" not in alpha.status()
    alpha.fill_disk()
    assert alpha.status()["state"] == "primary"
    alpha.data.chmod(0o555)
    facts = alpha.status()
    assert (facts["state"], facts["id"], facts["ready"]) == ("primary", ID, "no")
    assert alpha.run("stop").items() >= {"state": "stopped", "id": ID}.items()


def test_a_rebuild_that_takes_two_attempts_and_keeps_nothing_reports_nothing(make):
    alpha, beta = pair(make, interval=NEVER)
    wrap_rsync(beta, "exit 12")
    beta.refuses("rebuild", "rsync exited with 12", PRIMARY="alpha")
    (beta.top / "rsync").unlink()
    assert "kept" not in beta.run("rebuild", PRIMARY="alpha") and beta.aside() == []


def wrap_rsync(node, script):
    """Makes the node's driver run `script` in place of rsync, which that finds in $rsync."""
    (node.top / "rsync").write_text(f"#!/bin/sh\nrsync={shutil.which('rsync')}\n{script}")
    (node.top / "rsync").chmod(0o755)
    node.command[:0] = ["env", f"PATH={node.top}:/usr/sbin:/usr/bin:/sbin:/bin"]


def test_a_move_waits_for_a_last_pass_that_is_slow_but_advances(make):
    alpha, beta = make("alpha", interval=NEVER), make("beta", interval=NEVER)
    wrap_rsync(beta, 'exec $rsync --bwlimit=100 "$@"')
    alpha.seed()
    beta.join(alpha)
    alpha.put(upload="x" * 1_000_000)
    alpha.run("demote", REASON="move")
    beta.run("promote")
    assert list(beta.files()) == ["upload"]


def test_a_move_gives_up_a_replica_that_is_stuck(make):
    alpha, beta = pair(make)
    beta.signal(signal.SIGSTOP)
    assert alpha.run("demote", REASON="move")["state"] == "replica"


def test_a_vanished_file_is_not_quoted_as_the_cause_of_a_failure(make):
    alpha, beta = make("alpha"), make("beta")
    wrap_rsync(beta, 'echo "file has vanished: other" >&2; exec $rsync --odd "$@"')
    alpha.seed()
    beta.refuses("rebuild", "unknown option", PRIMARY="alpha")


def test_a_file_system_below_the_directory_is_reported(make):
    alpha = make("alpha")
    alpha.mount("size=1m,mode=777")
    alpha.seed()
    assert "detail" not in alpha.status()
    (alpha.data / "uploads").mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "none", alpha.data / "uploads"], check=True)
    assert alpha.status()["detail"].startswith("uploads is another file system")


def test_the_resident_driver_notices_that_the_directory_was_replaced(make):
    alpha = make("alpha")
    alpha.seed()
    with alpha.resident() as run:
        assert run("status")["resident"] == "yes"
        alpha.data.rename(alpha.top / "former")
        alpha.data.mkdir()
        alpha.put()
        assert run("status")["state"] == "empty"

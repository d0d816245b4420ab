# SPDX-License-Identifier: Apache-2.0
"""The driver for MariaDB makes whole copies, for nodes only, and keeps what they replace."""

import concurrent.futures
import contextlib
import itertools
import os
import shutil
import signal
import socket
import ssl
import subprocess
import threading

from real.drivers import loopback
import pytest
from real.drivers.loopback import ID, OTHER_ID
from real.drivers.mariadb_nodes import ask, choose_version, make_nodes, make_template  # noqa: F401 (fixtures)
from real.drivers.verbs import PATIENCE, until

COPY_PORT = 4444
#: Runs a driver, and kills it before its first call of a function on a path with a given ending.
KILLER = """import os, runpy, signal, sys
event, ending, *sys.argv = sys.argv[1:]
def hook(name, arguments):
    if name == event and str(arguments[0]).endswith(ending):
        os.killpg(0, signal.SIGKILL)
sys.addaudithook(hook)
sys.path.insert(0, os.path.dirname(sys.argv[0]))
runpy.run_path(sys.argv[0], run_name="__main__")
"""


@pytest.fixture(name="alpha")
def make_primary(make, template):
    """It waits for nobody, and has one word."""
    node = make("alpha")
    node.take_files(template)
    node.run("start")
    node.lead()
    node.write("first")
    return node


@pytest.fixture(name="beta")
def make_stopped_copy(make, template):
    node = make("beta")
    node.take_files(template)
    (node.data / "app/sign").write_text("old")
    return node


def kept(node):
    return sorted(node.data.glob(".failoverd/aside/*"))


def contents(top):
    files = (each for each in top.rglob("*") if each.is_file())
    found = {str(each.relative_to(top)): each.read_bytes() for each in files}
    return {name: data for name, data in found.items() if not name.startswith(".failoverd/")}


def is_alike(replica, primary):
    replica.catch_up(primary)
    position = primary.value("@@gtid_binlog_pos")
    assert replica.value(f"MASTER_GTID_WAIT('{position}', {PATIENCE // 2})") == 0, replica.status()
    return replica.sql("CHECKSUM TABLE words") == primary.sql("CHECKSUM TABLE words")


def backup_is_held_up(node):
    search = "SELECT 1 FROM information_schema.processlist WHERE info = 'BACKUP STAGE START'"
    return until(lambda: node.sql(search), "the backup waits for a lock")


def test_a_copy_under_load_fits_its_position(alpha, make):
    """It goes into a mount point whose parent the server's user cannot write."""
    beta, is_over = make("beta"), threading.Event()
    beta.mount("size=200m")
    (beta.data / "debian-10.11.flag").touch()
    os.chown(beta.data, alpha.data.stat().st_uid, -1)
    beta.configure(f"socket = {beta.data}/socket", f"tmpdir = {beta.data}")
    beta.top.chmod(0o555)
    alpha.sql("SET gtid_domain_id = 7", "INSERT INTO words VALUES ('other domain')")
    alpha.sql(f"CREATE TABLE far (a int) DATA DIRECTORY = '{alpha.top}/far' SELECT 1 AS a")

    def write():
        for number in itertools.takewhile(lambda _: not is_over.is_set(), itertools.count()):
            alpha.sql(f"INSERT INTO words VALUES ({number})", "CREATE OR REPLACE TABLE t (a int)")

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            facts = beta.run("rebuild", PRIMARY="alpha")
        finally:
            is_over.set()
    writer.result()
    assert "MB of about" in beta.output and (facts["state"], facts["id"]) == ("stopped", ID)
    assert not kept(beta) and (beta.data / "debian-10.11.flag").exists()
    beta.run("start")
    beta.follow(alpha)
    assert is_alike(beta, alpha) and beta.value("a FROM far") == 1
    states = [set(each.value("@@gtid_binlog_state").split(",")) for each in (alpha, beta)]
    assert states[0] == states[1]


def test_commits_that_wait_for_the_new_replica_do_not_hold_its_copy_up(alpha, beta):
    alpha.sql("CREATE TABLE last (a int)")  # InnoDB's own note of the position misses this
    alpha.run("wait-for", WAIT_FOR="beta")
    waiting = alpha.begin_write("waiting")
    beta.run("rebuild", PRIMARY="alpha")
    beta.run("start")
    assert beta.words() == {"first"} and not waiting.done()
    beta.follow(alpha)
    waiting.result(PATIENCE)
    assert is_alike(beta, alpha)


def test_a_copy_begins_anew_when_commits_begin_to_wait(alpha, beta):
    ask(holder := alpha.connect(), "BACKUP STAGE START")
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        rebuild = pool.submit(beta.run, "rebuild", PRIMARY="alpha")
        backup_is_held_up(alpha)
        alpha.run("wait-for", WAIT_FOR="beta")
        waiting = alpha.begin_write("waiting")
        holder.close()
    assert rebuild.result()["id"] == ID and "starting again" in beta.output
    beta.run("start")
    beta.follow(alpha)
    waiting.result(PATIENCE)
    assert is_alike(beta, alpha)


@pytest.mark.parametrize(
    "statement",
    [
        "CREATE TABLE more (a int)",
        "CREATE USER more",
        "INSERT INTO aria VALUES (1)",
        "INSERT INTO myisam VALUES (1)",
    ],
)
def test_a_waiting_statement_that_cannot_be_undone_is_named(alpha, beta, statement):
    alpha.accept("nontransactional")
    alpha.sql(*(f"CREATE TABLE {name} (a int) ENGINE={name}" for name in ("aria", "myisam")))
    alpha.run("wait-for", WAIT_FOR="beta")
    before = alpha.value("@@gtid_binlog_pos")
    concurrent.futures.ThreadPoolExecutor(1).submit(alpha.sql, statement)
    until(lambda: alpha.value("@@gtid_binlog_pos") != before, "it waits")
    beta.refuses("rebuild", "min_copies = 1", PRIMARY="alpha")
    assert (beta.data / "app/sign").exists() and not (beta.data / ".failoverd/new").exists()


def test_a_demotion_ends_a_copy_and_the_listening(alpha, beta):
    ask(holder := alpha.connect(), "BACKUP STAGE START")
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        rebuild = pool.submit(beta.attempt, "rebuild", PRIMARY="alpha")
        backup_is_held_up(alpha)
        alpha.run("demote", REASON="move")
    assert rebuild.result() != 0 and holder
    beta.refuses("rebuild", "param.copy_port", PRIMARY="alpha")
    alpha.run("stop")
    until(lambda: not alpha.processes(), "nothing is left")


@pytest.mark.parametrize(
    "data_id, may_rewind, kind, is_reported",
    [(ID, "yes", None, False), (ID, "no", "diverged", True), ("", "yes", "foreign", False)]
    + [(OTHER_ID, "yes", "foreign", True)],
)
def test_old_data_is_kept_unless_the_primary_has_it(
    alpha, beta, data_id, may_rewind, kind, is_reported
):
    (beta.data / "failoverd.id").write_text(data_id)
    before = contents(beta.data)
    facts = beta.run("rebuild", PRIMARY="alpha", MAY_REWIND=may_rewind)
    assert ("kept" in facts) == is_reported and not (beta.data / "app/sign").exists()
    if not kind:
        assert not list(beta.data.rglob("sign"))
        return
    (place,) = kept(beta)
    assert place.name.startswith(kind) and f"is kept in {place}" in beta.output
    assert before.items() <= contents(place).items()
    assert "kept" not in beta.run("clear") and kept(beta) == [place]


def test_a_rebuild_survives_being_killed_at_each_step(alpha, beta):
    before, command = contents(beta.data), beta.command
    for step in [
        ("os.remove", "new/backup-my.cnf"),
        ("os.rename", "data/mysql"),
        ("os.rename", "data/ibdata1"),
        ("os.rename", "leaving"),
        ("os.rename", "new/ibdata1"),
        ("os.rename", "failoverd.id.new"),
    ]:
        beta.command = ["/usr/bin/python3", "-c", KILLER, *step, *command]
        assert beta.attempt("rebuild", PRIMARY="alpha") == -signal.SIGKILL, (step, beta.output)
        beta.command = command
        assert "id" not in beta.status() or before.items() <= contents(beta.data).items()
    beta.join(alpha)
    (place,) = kept(beta)
    assert before.items() <= contents(place).items() and beta.status()["kept"] == "yes"
    assert is_alike(beta, alpha)


def test_room_is_checked_first_and_made_only_of_what_may_go(alpha, make, template):
    beta = make("beta")
    beta.mount("size=400m")
    beta.take_files(template)
    with open(beta.data / "app/large.ibd", "wb") as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(beta.data).free - (8 << 20))
    beta.refuses("rebuild", "MB more in the data directory", PRIMARY="alpha")
    assert beta.status()["id"] == ID and not (beta.data / "failoverd.diverged").exists()
    beta.run("rebuild", PRIMARY="alpha", MAY_REWIND="yes")


def test_files_go_where_the_settings_of_each_node_put_them(make):
    alpha, beta = make("alpha"), make("beta")
    homes = "innodb_log_group_home_dir innodb_data_home_dir innodb_undo_directory aria_log_dir_path"
    for node in alpha, beta:
        (node.top / "apart").mkdir()
        (node.top / "apart/notes").touch()
        loopback.give(node.top, node.user)
        node.configure(*(f"{name} = {node.top}/apart" for name in homes.split()))
        node.configure(f"log_bin = {node.top}/apart/bin.log")
    beta.run("create", DATA_ID=OTHER_ID)
    alpha.seed()
    beta.join(alpha)
    (place,) = kept(beta)
    assert {"ibdata1", "ib_logfile0", "bin.000001"} <= set(contents(place))
    assert (beta.top / "apart/notes").exists() and not (beta.data / "ibdata1").exists()


def test_debians_maintenance_account_keeps_the_password_of_its_host(alpha, beta):
    beta.start_by_hand()
    for node in alpha, beta:
        node.sql(f"GRANT ALL ON *.* TO 'debian-sys-maint'@localhost IDENTIFIED BY '{node.name}'")
    beta.run("rebuild", PRIMARY="alpha")
    beta.run("start")
    login = "-udebian-sys-maint", "-pbeta", f"--socket={beta.top}/socket"
    subprocess.run(["mariadb-admin", "--no-defaults", *login, "flush-error-log"], check=True)
    assert beta.as_owner("DO 0").returncode == 0


def test_only_a_node_with_the_secret_gets_a_copy_or_gives_one(alpha, beta):
    for wrong in {"SECRET": "another"}, {"DATA_ID": OTHER_ID}:
        beta.refuses("rebuild", "another secret", PRIMARY="alpha", **wrong)
    trusting = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    trusting.check_hostname, trusting.verify_mode = False, ssl.CERT_NONE
    plain = socket.create_connection((alpha.address, COPY_PORT), PATIENCE, (beta.address, 0))
    with trusting.wrap_socket(plain) as link, contextlib.suppress(ssl.SSLError, ConnectionError):
        assert not link.recv(1)
    elsewhere = f"alpha={alpha.address} beta=127.0.0.9"
    beta.refuses("rebuild", "cannot copy from alpha", PRIMARY="alpha", NODES=elsewhere)
    alpha.variables.update(SECRET="another", NODES=elsewhere)
    alpha.status()
    beta.run("rebuild", PRIMARY="alpha", SECRET="another", NODES=elsewhere)

# SPDX-License-Identifier: Apache-2.0
"""With no parameter set, the driver for MariaDB loses no killed commit, and opens nothing."""

import concurrent.futures
import contextlib
import ctypes
import shutil
import subprocess
from pathlib import Path

import pymysql
import pytest
from real.drivers.mariadb_nodes import (  # noqa: F401 (fixtures)
    PORT,
    ask,
    choose_version,
    make_nodes,
    make_pair,
    make_template,
)
from real.drivers.test_mariadb_production import is_quiet, warns
from real.drivers.verbs import PATIENCE, until

CLONE_NEWNET = 0x40000000
WAITING = "SELECT id FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'"


def waiter(node):
    """The session that waits for the replica, on behalf of its group."""
    return until(lambda: node.sql(WAITING), "a commit waits")[0][0]


def has_ended(*futures):
    """A server that lets a killed commit go does so at once."""
    return concurrent.futures.wait(futures, 2, concurrent.futures.FIRST_COMPLETED).done


def without_library(node, name):
    drivers = shutil.copytree(node.drivers, node.top / "drivers")
    (drivers / f"libfailoverd-{name}.so").unlink(missing_ok=True)
    node.command = [str(drivers / "mariadb")]


def unseeded(make, template, name="alpha"):
    node = make(name)
    node.take_files(template)
    (node.data / "failoverd.id").unlink()
    return node


# Killed commits.


@pytest.mark.parametrize(
    "statement", ["INSERT INTO words VALUES ('cancelled')", "CREATE TABLE made (a int)"]
)
def test_a_commit_outlasts_kill_query_until_the_replica_has_it(pair, statement):
    alpha, beta = pair
    beta.run("follow")
    waiting = alpha.begin(lambda: alpha.sql(statement, user="app"))
    for _ in range(2):
        alpha.sql(f"KILL QUERY {waiter(alpha)}", user="app")
        assert not has_ended(waiting)
    assert alpha.words() == set() and alpha.status()["waits-for"] == "beta"
    beta.follow(alpha)
    waiting.result(PATIENCE)
    alpha.write("later")


@pytest.mark.parametrize("end", ["lease-over", "move", "alone"])
def test_kill_connection_releases_no_other_commit_of_the_group(pair, end):
    alpha, beta = pair
    beta.run("follow")
    alpha.sql("SET GLOBAL binlog_commit_wait_count = 3, GLOBAL binlog_commit_wait_usec = 50000000")
    pool = concurrent.futures.ThreadPoolExecutor(3)
    group = {pool.submit(alpha.write, word) for word in "abc"}
    alpha.sql(f"KILL CONNECTION {waiter(alpha)}", user="app")
    killed = until(lambda: {each for each in group if each.done() and each.exception()})
    others = group - killed
    assert len(others) == 2 and not has_ended(*others) and alpha.words() == set()
    if end == "alone":
        alpha.run("wait-for")
        assert not any(each.exception(PATIENCE) for each in others)
    else:
        assert alpha.run("demote", REASON=end)["state"] == "stopped"
        assert all(each.exception(PATIENCE) for each in others)


def test_a_killed_commit_whose_acknowledgement_was_lost_is_released(pair):
    alpha, beta = pair
    beta.sql("STOP SLAVE", "SET GLOBAL rpl_semi_sync_slave_enabled = 0", "START SLAVE")
    waiting = alpha.begin_write("received")
    until(lambda: beta.words() == {"received"})
    alpha.sql(f"KILL QUERY {waiter(alpha)}")
    assert not has_ended(waiting)
    beta.follow(alpha)
    until(lambda: alpha.status() and waiting.done(), "the commit returns")
    waiting.result()
    beta.run("follow")
    later = alpha.begin_write("later")
    assert alpha.status()["waits-for"] == "beta" and not has_ended(later)


def test_a_server_without_the_library_is_not_seeded_but_keeps_running(make, template):
    node = unseeded(make, template)
    without_library(node, "mariadb")
    node.refuses("create", "add `param.accept_unguarded = yes`")
    assert not (node.data / ".failoverd").exists()
    node.run("create", PARAM_accept_unguarded="yes")
    node.run("start")
    node.lead()
    assert warns(node, "KILL and SET can lose commits", "`param.accept_unguarded = yes`")
    node.variables["PARAM_accept_unguarded"] = "yes"
    assert is_quiet(node)


# Data that a replica may lack.


@pytest.mark.parametrize("engine", ["MyISAM", "Aria", "MEMORY"])
def test_a_table_without_transactions_is_seeded_only_if_that_is_accepted(make, template, engine):
    node = unseeded(make, template)
    node.start_by_hand()
    node.sql(f"CREATE TABLE odd (a int KEY) ENGINE={engine}")
    node.refuses("create", f"app.odd is {engine}")
    assert "add `param.accept_nontransactional = yes`" in node.output
    node.write("still runs")
    node.variables["PARAM_accept_nontransactional"] = "yes"
    node.seed()
    assert is_quiet(node)


def test_user_data_is_told_from_what_the_package_made(make, template):
    fresh, used = make("beta"), unseeded(make, template)
    assert fresh.run("create")["user-data"] == "no"
    assert used.status()["user-data"] == "yes"
    for node, expected in (fresh, "no"), (used, "yes"):
        node.start_by_hand()
        assert node.status()["user-data"] == expected


# Who can connect.


@pytest.fixture
def isolated():
    """A network namespace for this thread and its children, in which a server may be open."""
    libc = ctypes.CDLL(None)
    with open("/proc/thread-self/ns/net") as former:
        if libc.unshare(CLONE_NEWNET):
            pytest.skip("only root can make a network namespace")
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        yield
        assert libc.setns(former.fileno(), CLONE_NEWNET) == 0


def near(node, last):
    return f"{node.address.rpartition('.')[0]}.{last}"


def answers(address, source, port=PORT):
    with contextlib.suppress(pymysql.OperationalError):
        login = {"user": "app", "password": "app", "ssl_disabled": True}
        pymysql.connect(host=address, port=port, bind_address=source, **login).close()
        return True
    return False


def private(make, template, name):
    """A server that listens at one address, which is not that of its node."""
    node = unseeded(make, template, name)
    node.former = node.address.replace(near(node, ""), near(node, 1))
    node.configure(f"bind-address = {node.former}")
    del node.variables["PARAM_listen"]
    return node


def test_a_seed_opens_the_server_only_at_the_role_and_to_the_nodes(isolated, make, template):
    alpha, beta = (private(make, template, name) for name in ("alpha", "beta"))
    role, stranger = near(alpha, 100), near(alpha, 99)
    alpha.variables["ROLE_ADDRESSES"] = f"{role} 192.0.2.1"  # no interface has the second
    alpha.seed()
    assert not answers(near(alpha, 50), stranger) and not answers(alpha.address, stranger)
    assert answers(alpha.former, stranger) and answers(role, stranger)
    for address in alpha.former, role, alpha.address:
        assert not answers(address, stranger, PORT + 1)
    beta.join(alpha)
    assert is_quiet(alpha) and not answers(beta.address, stranger)
    alpha.variables["NODES"] = f"alpha={alpha.address} beta={stranger}"
    alpha.status()
    assert answers(alpha.address, stranger) and not answers(alpha.address, beta.address)
    alpha.variables["ROLE_ADDRESSES"] = near(alpha, 101)
    alpha.status()
    assert answers(near(alpha, 101), stranger) and not answers(role, stranger)


@pytest.mark.parametrize("setting", ["", "skip_networking"])
def test_the_first_address_of_a_running_role_is_served_at_once(isolated, make, template, setting):
    node = private(make, template, "alpha")
    node.configure(setting)
    role, stranger = near(node, 100), near(node, 99)
    node.seed()
    processes = node.processes()
    node.variables["ROLE_ADDRESSES"] = role
    assert is_quiet(node) and answers(role, stranger) and set(processes) == set(node.processes())
    assert not answers(near(node, 50), stranger) and not answers(node.address, stranger)
    assert not answers(role, stranger, PORT + 1) and not answers(node.address, stranger, PORT + 1)
    assert answers(node.address, node.address, PORT + 1)
    assert node.run("stop")["state"] == "stopped"


def test_a_server_that_cannot_be_guarded_is_not_opened(make, template):
    node = private(make, template, "alpha")
    without_library(node, "reach")
    node.refuses("create", "`param.listen = *`")
    assert not (node.data / ".failoverd").exists()


def test_a_server_of_the_last_release_keeps_its_clients(isolated, make, template):
    """Release 0.10.0 has left the file `managed`, but not `confined`."""
    node = private(make, template, "alpha")
    node.run("create")
    (node.data / ".failoverd/confined").unlink()
    node.run("start")
    node.lead()
    assert answers(near(node, 50), near(node, 99))
    assert warns(node, f"add `param.listen = {node.former}`")
    node.variables["PARAM_listen"] = node.former
    node.run("stop")
    node.run("start")
    node.lead()
    assert is_quiet(node) and not answers(near(node, 50), near(node, 99))


# Passwords.


def test_no_password_is_in_a_log_or_the_process_list(make, template):
    alpha, beta = unseeded(make, template), make("beta")
    alpha.refuses("create", "--report-password", PARAM_options="--report-password=hunter2")
    assert "hunter2" not in alpha.output
    for node in alpha, beta:
        node.configure("general_log", "slow_query_log", "long_query_time = 0")
    alpha.seed()
    beta.join(alpha)
    passwords = {(beta.data / "master.info").read_text().splitlines()[5]} | {
        (node.data / ".failoverd/login.cnf").read_text().partition("password=")[2].strip()
        for node in (alpha, beta)
    }
    for node in alpha, beta:
        files = [*node.data.glob("*.log"), *node.data.glob(".failoverd/*.log")]
        for path in files + [Path(f"/proc/{pid}/cmdline") for pid in node.processes()]:
            assert not any(each.encode() in path.read_bytes() for each in passwords), path

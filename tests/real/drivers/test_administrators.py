# SPDX-License-Identifier: Apache-2.0
"""Work that an administrator does on purpose, and the load of clients, are named in the status.
Neither looks like a failure, or makes the daemon run a verb that would undo it."""

import concurrent.futures
import contextlib
import os
import shutil
import signal
import socket
import subprocess

import pymysql
import pytest
from real.drivers import mariadb_nodes, test_redis
from real.drivers.loopback import making
from real.drivers.mariadb_nodes import ask, make_template  # noqa: F401 (a fixture)
from real.drivers.mariadb_nodes import make_pair  # noqa: F401
from real.drivers.postgresql_hosts import DEBIAN
from real.drivers.test_postgresql import (  # noqa: F401 (fixtures)
    make_hosts,
    make_primary,
    make_synchronous_replica,
)
from real.drivers.test_redis_production import all_connections, long_script
from real.drivers.verbs import until

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="needs root")


@pytest.fixture(name="version", scope="module")
def installed_version():
    return DEBIAN


@pytest.fixture(name="make")
def make_mariadb_nodes():
    if not shutil.which("mariadbd", path="/usr/sbin"):
        pytest.skip("MariaDB is not installed")
    with making(mariadb_nodes.Node) as make:
        yield make


def says(run, state, words):
    """Returns the first status with these words. Each status until then must have the state."""

    def look():
        facts = run("status")
        assert facts["state"] == state, facts
        return words in facts.get("detail", "") and facts

    return until(look, f"the status says `{words}`")


def becomes_ready(run):
    until(lambda: "ready" not in run("status"), "the copy is ready")


def in_background(function, *arguments):
    return concurrent.futures.ThreadPoolExecutor(1).submit(function, *arguments)


# PostgreSQL


def test_postgresql_stays_paused_until_its_promotion(alpha, beta):
    beta.sql("SELECT pg_wal_replay_pause()")
    alpha.insert(2)
    facts = says(beta.run, "replica", "paused by hand")
    assert (facts["follows"], facts["ready"]) == ("alpha", "no")
    assert beta.follow(alpha)["state"] == "replica"
    assert beta.rows() == "1"
    alpha.crash()
    assert "paused" not in beta.run("promote").get("detail", "")
    assert beta.rows() == "1 2"


def test_postgresql_names_read_only_transactions_a_lock_and_a_lack_of_connections(alpha, beta):
    with alpha.resident() as run:
        becomes_ready(run)
        alpha.sql("ALTER SYSTEM SET default_transaction_read_only = on")
        alpha.reload()
        assert says(run, "primary", "default_transaction_read_only")["waits-for"] == "beta"
        run("wait-for")
        assert alpha.sql("SHOW default_transaction_read_only") == "on"
        alpha.sql("ALTER SYSTEM RESET default_transaction_read_only")
        alpha.reload()
        becomes_ready(run)

        end_sleepers = "SELECT pg_cancel_backend(pid) FROM pg_stat_activity "
        end_sleepers += "WHERE wait_event = 'PgSleep'"
        holder = alpha.submit("BEGIN", "ALTER TABLE t ADD m int", "SELECT pg_sleep(60)")
        until(lambda: alpha.sql("SELECT count(*) FROM pg_locks WHERE mode ~ 'AccessEx'") != "0")
        writer = alpha.submit("INSERT INTO t VALUES (2)")
        says(run, "primary", "wait for a lock")
        alpha.sql(end_sleepers)
        assert holder.wait() != 0 and writer.wait() == 0
        becomes_ready(run)

        crowd = [alpha.submit("SELECT pg_sleep(60)") for _ in range(17)]
        says(lambda verb: alpha.sql("SELECT 1") and run(verb), "primary", "max_connections")
        until(lambda: alpha.sql(end_sleepers) == "" and all(each.poll() for each in crowd))
        becomes_ready(run)


def test_postgresql_is_ready_during_a_base_backup(alpha, beta):
    backup = alpha.background("pg_basebackup -D /mnt/shared/backup -c fast --max-rate=4M")
    with alpha.resident() as run:
        while backup.poll() is None:
            facts = run("status")
            assert (facts["waits-for"], facts.get("ready")) == ("beta", None), facts
            with contextlib.suppress(subprocess.TimeoutExpired):
                backup.wait(0.5)
    assert backup.returncode == 0


def test_postgresql_names_a_frozen_process_and_fails_only_if_commits_hang(alpha, beta):
    def freeze(host, kind):
        pid = host.sql(f"SELECT pid FROM pg_stat_activity WHERE backend_type = '{kind}'")
        os.kill(int(pid), signal.SIGSTOP)
        return int(pid)

    for host, state, kind in (
        (beta, "replica", "startup"),
        (beta, "replica", "walreceiver"),
        (alpha, "primary", "walsender"),
    ):
        with host.resident() as run:
            pid, writer = freeze(host, kind), alpha.submit("INSERT INTO t VALUES (2)")
            assert says(run, state, f"{pid} ({kind}) is frozen")["ready"] == "no"
            os.kill(pid, signal.SIGCONT)
            assert writer.wait(60) == 0
    freeze(alpha, "checkpointer")  # it is the one that ends the waits for a replica
    beta.run("stop")
    alpha.run("wait-for")
    alpha.insert_that_waits(3)
    with alpha.resident() as run, pytest.raises(AssertionError, match="commits hang.*checkpointer"):
        says(run, "primary", "anything else")


# MariaDB


def test_a_mariadb_primary_that_was_made_read_only_keeps_its_role_and_its_replica(pair):
    alpha, beta = pair
    for name in "read_only", "tx_read_only":
        alpha.sql(f"SET GLOBAL {name} = 1")
        facts = says(alpha.run, "primary", f"SET GLOBAL {name} = 0")
        assert (facts["waits-for"], facts["ready"]) == ("beta", "no")
        alpha.run("wait-for", WAIT_FOR="beta")
        beta.run("start")
        beta.follow(alpha)
        assert alpha.value(f"@@global.{name}") == 1
        alpha.sql(f"SET GLOBAL {name} = 0")
    alpha.write("kept")
    alpha.sql("SET GLOBAL read_only = 1")
    assert alpha.run("demote", REASON="move")["state"] == "replica"
    assert "ready" not in beta.lead()


@pytest.mark.parametrize("threads", ["", "IO_THREAD", "SQL_THREAD"])
def test_a_mariadb_replica_that_was_stopped_by_hand_stays_so(pair, threads):
    alpha, beta = pair
    alpha.write("kept")
    beta.sql(f"STOP SLAVE {threads}")
    before = beta.sql("SHOW SLAVE STATUS")[0][10:12]
    assert says(beta.run, "replica", "run START SLAVE")["follows"] == "alpha"
    beta.run("follow", PRIMARY="alpha")
    assert beta.sql("SHOW SLAVE STATUS")[0][10:12] == before
    beta.sql("START SLAVE")
    beta.follow(alpha)
    beta.sql(f"STOP SLAVE {threads}")
    alpha.crash()
    beta.lead()
    assert beta.words() == {"kept"}


def test_mariadb_names_the_locks_that_hold_writes_up_and_leaves_them_alone(pair):
    alpha, beta = pair
    for number, (node, state, words, *statements) in enumerate(
        [
            (alpha, "primary", "a backup's lock", "FLUSH TABLES WITH READ LOCK"),
            (
                alpha,
                "primary",
                "a backup's lock",
                "BACKUP STAGE START",
                "BACKUP STAGE BLOCK_COMMIT",
            ),
            (alpha, "primary", "a lock on a table", "LOCK TABLES words WRITE"),
            (beta, "replica", "blocks the SQL thread", "FLUSH TABLES WITH READ LOCK"),
        ]
    ):
        with node.resident() as run, node.connect() as holder:
            ask(holder, *statements)
            write = in_background(alpha.write, number)
            facts = says(run, state, words)
            assert facts.get("waits-for", facts.get("follows")) in ("alpha", "beta"), facts
            ask(holder, "DO 0")
        write.result()


def test_mariadb_is_ready_during_backups_and_names_a_lack_of_connections(pair):
    alpha, beta = pair
    for node in pair:
        login = f"--defaults-file={node.config} --socket={node.top}/socket"
        position = "--master-data" if node is alpha else "--dump-slave"
        backups = subprocess.Popen(
            f"mariadb-backup {login} --backup --safe-slave-backup --target-dir={node.top}/backup"
            f" && mariadb-dump {login} {position} --all-databases >/dev/null",
            shell=True,
        )
        with node.resident() as run:
            while backups.poll() is None:
                facts = run("status")
                assert "ready" not in facts, facts
                assert facts.get("waits-for", facts.get("follows")) in ("alpha", "beta"), facts
                with contextlib.suppress(subprocess.TimeoutExpired):
                    backups.wait(0.1)
        assert backups.returncode == 0
    alpha.sql("SET GLOBAL max_connections = 10")
    with alpha.resident() as run:
        run("status")
        with contextlib.ExitStack() as crowd:

            def crowd_and_run(verb):
                with pytest.raises(pymysql.MySQLError, match="Too many"):
                    while True:
                        crowd.enter_context(alpha.connect("app"))
                return run(verb)

            says(crowd_and_run, "primary", "max_connections")
        becomes_ready(run)


# Redis


@pytest.fixture(name="stores")
def make_redis_pair():
    with making(test_redis.Server) as make:
        yield test_redis.pair(make, "busy-reply-threshold 10\nmaxclients 12")


def test_a_paused_redis_is_named_and_stays_paused(stores):
    alpha, _ = stores
    with alpha.resident() as run:
        run("status")
        alpha.ask("client", "pause", "60000", "write")
        write = in_background(alpha.put, "later")
        assert says(run, "primary", "CLIENT PAUSE")["ready"] == "no"
        assert not write.done()
        alpha.ask("client", "unpause")
        write.result()
        becomes_ready(run)
    for node, state in zip(stores, ("primary", "starting")):
        node.run("status")
        node.ask("client", "pause", "60000", "all")
        assert says(node.run, state, "paused by CLIENT PAUSE")["id"]


def test_redis_is_no_failure_while_it_saves_or_runs_a_script(stores):
    stores[0].put(*map(str, range(40)))
    stores[1].catch_up(stores[0])
    for node, state in zip(stores, ("primary", "starting")):
        node.run("status")
        with long_script(node):
            says(node.run, state, "busy with a script")
        node.ask("config", "set", "rdb-key-save-delay", "200000")
        node.run("status")
        with socket.create_connection((node.local, test_redis.PORT), 60) as link:
            link.sendall(b"auth pw\r\nsave\r\n")
            until(lambda: list(node.data.glob("temp-*.rdb")), "it saves")
            says(node.run, state, "busy with SAVE")
            assert link.recv(100).startswith(b"+OK")


def test_redis_names_a_lack_of_connections_and_of_memory(stores):
    alpha, _ = stores
    with alpha.resident() as run:
        run("status")
        assert alpha.keys() == {"first"}
        with all_connections(alpha):
            says(run, "primary", "maxclients")
        alpha.ask("config", "set", "maxmemory", "1")
        says(run, "primary", "refuses writes: OOM")
        alpha.ask("config", "set", "maxmemory", "0")
        becomes_ready(run)

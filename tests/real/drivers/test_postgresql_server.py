# SPDX-License-Identifier: Apache-2.0
"""How the driver for PostgreSQL starts, watches and promotes a server that has real clients."""

import copy
import os
import signal
import subprocess

import pytest
from real.drivers.test_postgresql import (  # noqa: F401 (fixtures and marks)
    REWOUND,
    both_ends,
    diverge,
    every_version,
    make_hosts,
    make_primary,
    make_synchronous_replica,
    only_debian,
    open_many_subtransactions,
    pytestmark,
    switch_over,
)
from real.drivers.test_shared import run
from real.drivers.verbs import until


def bring_up(host, **variables):
    """Makes a stopped copy the primary, as the daemon does."""
    facts = host.status()
    if facts["state"] == "stopped-primary":
        variables["POSITION"] = facts["position"]
    else:
        host.run("start")
        host.reaches("replica")
    return host.run("promote", **variables)


def restart(host, **variables):
    host.run("demote")
    return bring_up(host, **variables)


def receive_as(alpha, name):
    alpha.background(
        f"cd /var/log/postgresql; exec {alpha.bin}/pg_receivewal --synchronous --no-loop -D . "
        f"-d 'host=/run/postgresql application_name={name}'"
    )
    query = "SELECT count(flush_lsn) FROM pg_stat_replication WHERE usename = 'postgres'"
    until(lambda: alpha.sql(query) == "1")


@every_version
def test_a_receiver_with_the_name_of_a_node_acknowledges_nothing(alpha, beta):
    """Fault 78: pg_receivewal connects before the replica."""
    beta.run("follow")
    receive_as(alpha, "beta")
    assert alpha.sql("SELECT max(sync_priority) FROM pg_stat_replication") == "0"
    client = alpha.insert_that_waits(2)
    beta.follow(alpha)
    assert client.wait(60) == 0


@only_debian
def test_a_receiver_that_copies_the_awaited_name_is_ended_and_voids_the_wait(alpha, beta):
    receive_as(alpha, alpha.sql("SHOW synchronous_standby_names").split('"')[1])
    assert [alpha.status()["waits-for"] for _ in range(2)] == ["alpha"] * 2
    assert alpha.run("wait-for", WAIT_FOR="beta")["waits-for"] == "beta"


@every_version
def test_a_seed_and_a_restart_keep_unlogged_tables(host):
    alpha, beta = host("alpha"), host("beta")
    alpha.variables["PARAM_accept_unlogged_loss"] = "yes"
    alpha.start_by_hand()
    alpha.sql("CREATE UNLOGGED TABLE u AS SELECT 7", "CREATE TABLE t AS SELECT 1 AS n")
    alpha.run("create")
    bring_up(alpha)
    assert alpha.sql("TABLE u") == "7"
    beta.join(alpha)
    assert alpha.run("demote")["position"] == beta.status()["position"]
    assert bring_up(alpha, WAIT_FOR="beta")["waits-for"] == "beta"
    client = alpha.insert_that_waits(2)
    assert beta.follow(alpha)["follows"] == "alpha"
    assert client.wait(60) == 0 and alpha.sql("TABLE u") == "7"


@only_debian
def test_a_promotion_starts_nothing_at_another_position_or_after_the_lease(alpha):
    position = int(alpha.run("demote")["position"])
    assert alpha.attempt("promote", POSITION=position + 8) != 0 and not alpha.processes()
    assert alpha.run("demote", REASON="lease-over")["state"] == "stopped"
    assert alpha.attempt("promote", POSITION=position) != 0 and not alpha.processes()


@both_ends
def test_a_replica_keeps_what_a_restored_stopped_primary_overwrites(alpha, beta):
    alpha.run("demote")
    alpha.shell(f"tar cf /run/backup {alpha.data} {alpha.data}.failoverd")
    bring_up(alpha, WAIT_FOR="beta")
    beta.follow(alpha)
    alpha.insert(2)
    alpha.run("demote")
    alpha.shell(f"rm -r {alpha.data}; tar xf /run/backup -C / --exclude=failoverd.seal")
    bring_up(alpha)
    alpha.sql("CREATE TABLE ahead AS SELECT generate_series(1, 9999)")
    assert beta.follow(alpha)["state"] == "diverged"
    beta.join(alpha, MAY_REWIND="no")
    assert (beta.rows(), len(beta.kept())) == ("1", 1)


@both_ends
@pytest.mark.parametrize("node", ["the same", "reinstalled"])
def test_a_backup_with_every_commit_is_recognized_and_kept(alpha, beta, node):
    beta.run("stop")
    lost = beta.data + f" {beta.data}.failoverd" * (node == "reinstalled")
    beta.shell(f"tar cf /run/backup {beta.data}; rm -r {lost}; tar xf /run/backup -C /")
    for _ in range(2):
        facts = beta.status()
        assert "id" not in facts and facts["user-data"] == "yes" and "restored" in facts["detail"]
        assert beta.attempt("start") != 0
    beta.join(alpha)
    assert len(beta.kept()) == 1 and beta.status()["kept"] == "yes"


@only_debian
def test_a_seal_that_the_last_release_has_copied_shows_no_restore(alpha, beta):
    beta.path("failoverd.seal").write_bytes(alpha.path("failoverd.seal").read_bytes())
    assert "id" not in beta.status()
    beta.shell(f"rm {beta.data}.failoverd/seals")
    assert "id" in beta.status()


@both_ends
def test_max_connections_can_be_raised_and_lowered(alpha, beta):
    beta.configure("logging_collector = on")
    for number in 40, 15:
        beta.run("stop")
        alpha.configure(f"max_connections = {number}")
        restart(alpha)
        assert alpha.sql("SHOW max_connections") == str(number)
        beta.shell(f"rm {beta.data}/failoverd.id")
        beta.join(alpha)


@both_ends
def test_a_replica_that_is_slow_to_start_gets_the_higher_limit_of_its_primary(alpha, beta):
    """With its own limit the server would end, but only after the verb has returned."""
    beta.run("stop")
    alpha.configure("max_connections = 40")
    restart(alpha)
    beta.shell(f"rm {beta.data}/failoverd.id")
    beta.run("rebuild", PRIMARY="alpha")
    beta.configure("max_connections = 20")
    origins = f"{beta.data}/pg_logical/replorigin_checkpoint"
    beta.as_postgres(f"mv {origins} /run/postgresql/origins; mkfifo {origins}")
    assert beta.run("start")["state"] == "starting"
    beta.as_postgres(f"cat /run/postgresql/origins >{origins}")
    until(lambda: beta.status().get("state") in ("replica", "stopped"))
    assert beta.sql("SHOW max_connections") == "40"


@both_ends
@pytest.mark.parametrize("place", ["file", "ALTER SYSTEM"])
def test_a_stronger_commit_level_is_kept(alpha, place):
    if place == "file":
        alpha.configure("synchronous_commit = remote_apply")
    else:
        alpha.sql("ALTER SYSTEM SET synchronous_commit = remote_apply")
    restart(alpha)
    assert alpha.sql("SHOW synchronous_commit") == "remote_apply"


@both_ends
def test_all_verbs_work_while_clients_use_every_connection(alpha, beta):
    """Fault 79: the clients are superusers."""
    clients = [alpha.submit("SELECT pg_sleep(1000)") for _ in range(21)]
    until(lambda: any(client.poll() for client in clients), "the server to refuse a client")
    assert alpha.run("wait-for")["state"] == "primary"
    beta.run("follow")
    assert beta.follow(alpha)["follows"] == "alpha"
    assert alpha.run("wait-for", WAIT_FOR="beta")["waits-for"] == "beta"
    switch_over(alpha, beta)


@both_ends
def test_a_primary_says_that_it_recovers_from_the_crash_of_one_process(alpha, beta):
    writer = alpha.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'")
    os.kill(int(writer), signal.SIGKILL)
    assert alpha.reaches("replica")["recovering"] == "yes"
    assert "recovering" not in alpha.run("promote", WAIT_FOR="beta")
    beta.follow(alpha)
    alpha.insert(2)
    alpha.run("demote")
    assert "recovering" not in alpha.run("start")


@both_ends
def test_a_copy_that_cannot_open_as_a_replica_is_promoted(alpha, beta):
    open_many_subtransactions(alpha)
    alpha.insert(3)
    acknowledged = int(alpha.status()["position"])
    alpha.crash()
    alpha.run("start")
    assert int(alpha.reaches("replica")["position"]) >= acknowledged
    assert alpha.run("promote", WAIT_FOR="beta")["waits-for"] == "beta"
    beta.follow(alpha)
    alpha.insert(4)
    assert alpha.rows() == "1 3 4"


@only_debian
def test_a_move_and_a_promotion_report_the_replay_that_they_wait_for(alpha, beta):
    startup = int(beta.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'"))
    for each, verb in (alpha, "checkpoint"), (beta, "promote"):
        os.kill(startup, signal.SIGSTOP)
        alpha.sql("SELECT pg_logical_emit_message(true, 'a', repeat('b', 5000000))")
        with each.spawn(verb, subprocess.PIPE) as process:
            assert process.stdout.readline().startswith(b"progress=")
            os.kill(startup, signal.SIGCONT)
            assert process.wait(60) == 0


@both_ends
@pytest.mark.parametrize("collector", ["off", "on"])
def test_a_failed_start_names_its_cause_although_clients_connect(alpha, collector):
    """The server waits for a damaged file until it has turned a client away."""
    alpha.run("demote")
    alpha.configure(f"logging_collector = {collector}")
    origins = f"{alpha.data}/pg_logical/replorigin_checkpoint"
    alpha.as_postgres(f"rm {origins}; mkfifo {origins}")
    alpha.background(f"""
        until {alpha.bin}/pg_isready -qh /run/postgresql; test $? = 1; do :; done
        echo garbage >{origins}
        while :; do {alpha.bin}/pg_isready -qh /run/postgresql || :; done""")
    assert alpha.attempt("start") != 0 and "has wrong magic" in alpha.output


@every_version
def test_the_resident_driver_keeps_one_connection_and_renews_it(alpha):
    sessions = "FROM pg_stat_activity WHERE application_name = 'failoverd driver'"
    with alpha.spawn("serve", subprocess.PIPE, subprocess.PIPE) as resident:

        def ask(request):
            os.write(resident.stdin.fileno(), request.encode())
            lines = []
            while (line := resident.stdout.readline().decode()) and "exit=" not in line:
                lines.append(line.strip())
            return lines

        ask("")
        assert "state=primary" in ask("status\n")
        pid = alpha.sql(f"SELECT pid {sessions} ORDER BY backend_start")
        assert "waits-for=beta" in ask("FAILOVERD_WAIT_FOR=beta\nwait-for\n")
        assert alpha.sql(f"SELECT pg_terminate_backend({pid}, 60000)") == "t"
        assert "state=primary" in ask("status\n")
        alpha.run("demote")
        alpha.run("start")
        assert "state=replica" in ask("status\n")
        assert ask("FAILOVERD_PARAM_port=1\nstatus\n") == [] and resident.wait(60) == 2


@only_debian
def test_a_slow_shutdown_for_a_restart_keeps_unlogged_tables(host):
    alpha = host("alpha")
    alpha.variables["PARAM_accept_unlogged_loss"] = "yes"
    alpha.lead()
    alpha.sql("CREATE UNLOGGED TABLE u AS SELECT 7")
    writer = int(alpha.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'"))
    os.kill(writer, signal.SIGSTOP)
    with alpha.spawn("demote", subprocess.DEVNULL, REASON="restart") as demotion:
        with pytest.raises(subprocess.TimeoutExpired):
            demotion.wait(8)  # longer than a move would wait
        os.kill(writer, signal.SIGCONT)
    bring_up(alpha)
    assert alpha.sql("TABLE u") == "7"


@only_debian
def test_a_replica_lags_when_commits_wait_for_its_replay(alpha, beta):
    alpha.configure("synchronous_commit = remote_apply")
    restart(alpha)
    beta.follow(alpha)
    until(lambda: alpha.has_reached(beta))
    beta.sql("SELECT pg_wal_replay_pause()")
    alpha.insert(2)
    has_all = "SELECT flush_lsn = pg_current_wal_flush_lsn() FROM pg_stat_replication"
    until(lambda: alpha.sql(has_all) == "t")
    assert not alpha.has_reached(beta)


@both_ends
def test_an_event_trigger_does_not_hinder_a_promotion(alpha, beta):
    alpha.sql("""
        CREATE FUNCTION audit() RETURNS event_trigger LANGUAGE plpgsql
            AS $$ BEGIN INSERT INTO t VALUES (9); END $$;
        CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit()""")
    switch_over(alpha, beta)
    assert beta.rows() == "1"


@both_ends
def test_a_restart_needs_no_spare_slot(alpha, beta):
    alpha.sql("SELECT pg_create_physical_replication_slot('s' || n) FROM generate_series(1, 9) n")
    restart(alpha, WAIT_FOR="beta")
    beta.follow(alpha)
    alpha.insert(2)


@both_ends
@pytest.mark.parametrize("method", ["scram-sha-256", "reject"])
def test_new_rules_do_not_lock_the_driver_out(alpha, beta, method):
    for each in alpha, beta:
        rules = each.path(each.config + "/pg_hba.conf")
        rules.write_text(rules.read_text().replace("peer", method))
        each.run("reload")
    switch_over(alpha, beta)
    assert beta.submit(r"\connect template1").wait(60) != 0


@only_debian
def test_a_receiver_that_does_not_read_does_not_prevent_a_clean_stop(alpha):
    alpha.configure("wal_sender_timeout = 0")
    receive_as(alpha, "backup")
    alpha.shell(f"pkill -STOP -x --ns {alpha.holder.pid} --nslist net pg_receivewal")
    alpha.sql("SELECT pg_logical_emit_message(true, 'a', repeat('b', 5000000))")
    assert alpha.run("demote", REASON="stop")["state"] == "stopped-primary"


#: Freezes the process that serves the driver, and then asks two questions.
FROZEN_SESSION = """
import os, signal, health
from failoverd_drivers.postgresql.server import Server

server = Server()
frozen, server.sql.seconds = int(server.sql.value("SELECT pg_backend_pid()")), 0.1
os.kill(frozen, signal.SIGSTOP)
try:
    server.sql.value("SELECT 1")
except health.Silent:
    print(server.sql.value("SELECT 2"))
finally:
    os.kill(frozen, signal.SIGCONT)
"""


@only_debian
def test_a_connection_that_has_timed_out_is_not_used_again(alpha):
    *prefix, driver = alpha.command
    python = ["env", f"PYTHONPATH={os.path.dirname(driver)}", "/usr/bin/python3", "-BS", "-c"]
    script = copy.copy(alpha)
    script.command = [*prefix, *python, FROZEN_SESSION]
    assert (script.attempt("status"), script.output) == (0, "2\n")


@both_ends
def test_the_reserve_is_in_no_copy_and_no_backup(alpha, beta):
    reserve = "global/pgsql_tmp.failoverd"
    alpha.status()
    assert any(alpha.path(reserve).iterdir())
    alpha.as_postgres(f"{alpha.bin}/pg_basebackup -h /run/postgresql -Nc fast -D ~postgres/backup")
    assert not alpha.shell("find ~postgres/backup -path '*pgsql_tmp.failoverd*'")
    diverge(alpha, beta)
    beta.status()
    assert any(beta.path(reserve).iterdir())
    alpha.run("rebuild", PRIMARY="beta")
    assert REWOUND in alpha.output and not alpha.path(reserve).exists()


#: Asks `is_stuck`, in simulated time, about a closed server whose startup process is awake from
#: BEGIN to END, in seconds.
AWAKE_STARTUP = """
import os, time, types
from failoverd_drivers.postgresql import status

now, begin, end = [0.0], float(os.environ["BEGIN"]), float(os.environ["END"])
time.monotonic, time.sleep = lambda: sum(now), now.append
server = types.SimpleNamespace(
    is_open=lambda: False,
    of_process=lambda *_: "0" if begin <= sum(now) < end else "ep_poll",
)
print(status.is_stuck(server))
"""


@pytest.mark.ci
@pytest.mark.parametrize(
    ("begin", "end", "is_stuck"),
    [(0, 0.05, True), (0.2, 0.25, True), (0, 9, False), (0.4, 9, False)],
)
def test_a_startup_process_that_wakes_to_look_for_wal_does_not_count_as_busy(begin, end, is_stuck):
    """On a busy host the process waits for a processor each time it wakes."""
    assert run(AWAKE_STARTUP, BEGIN=str(begin), END=str(end)).strip() == str(is_stuck)

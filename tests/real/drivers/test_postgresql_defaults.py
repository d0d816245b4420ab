# SPDX-License-Identifier: Apache-2.0
"""With its default settings, the driver for PostgreSQL loses no commit and opens no door."""

import pytest
from real.drivers.postgresql_hosts import ADDRESSES, CONDA, DRIVERS, programs_of
from real.drivers.test_postgresql import (  # noqa: F401 (fixtures and marks)
    both_ends,
    every_version,
    every_version_after_ci,
    make_hosts,
    make_primary,
    make_synchronous_replica,
    only_debian,
    pytestmark,
    wrap,
)
from real.drivers.test_postgresql_production import problem
from real.drivers.test_postgresql_server import bring_up, restart
from real.drivers.verbs import until

WAITING = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
INSERT = "INSERT INTO t VALUES (2)"
#: For each way to commit, the statements of a session whose last one waits for the replica.
COMMITS = {
    "plain": [INSERT],
    "block": ["BEGIN", INSERT, "COMMIT"],
    "several": [f"BEGIN; {INSERT}; COMMIT; SELECT 1"],
    "do": [f"DO 'BEGIN {INSERT}; COMMIT; RAISE NOTICE ''done''; END'"],
    "prepare": ["BEGIN", INSERT, "PREPARE TRANSACTION 'new'"],
    "commit prepared": ["COMMIT PREPARED 'old'"],
    "quiet client": ["SET client_min_messages = error", INSERT],
    "low level": ["SET synchronous_commit = off", INSERT],
    "low local level": ["BEGIN", "SET LOCAL synchronous_commit = local", INSERT, "COMMIT"],
}
VIP, VIP6, PRIVATE, PUBLIC = "10.33.0.100", "fd33::100", "10.33.0.50", "10.33.0.60"


def is_waiting(host, count=1):
    return host.sql(f"SELECT count(*) {WAITING}") == str(count)


@every_version
@pytest.mark.parametrize("end", ["pg_cancel_backend", "pg_terminate_backend"])
def test_an_interrupted_wait_for_the_replica_reports_no_success(host, end):
    alpha = host("alpha")
    alpha.configure("max_prepared_transactions = 2")
    alpha.lead()
    alpha.sql("BEGIN", INSERT, "PREPARE TRANSACTION 'old'")
    alpha.sql("ALTER DATABASE postgres SET log_min_messages = panic")
    alpha.run("wait-for", WAIT_FOR="beta")
    until(lambda: is_waiting(alpha, 0), "the end of the driver's own commit")
    clients = {name: alpha.submit(*statements) for name, statements in COMMITS.items()}
    script = alpha.path("/run/pipeline")
    script.write_text(f"\\startpipeline\n{INSERT};\n{INSERT};\n\\endpipeline\n")
    script.chmod(0o644)
    options = "-h /run/postgresql -n -t1 -M extended -f /run/pipeline"
    pipeline = alpha.background(f"{alpha.bin}/pgbench {options}")
    until(lambda: is_waiting(alpha, len(clients) + 1), "all commits to wait")
    alpha.sql(f"SELECT {end}(pid) {WAITING}")
    for name, client in clients.items():
        output, errors = client.communicate(timeout=60)
        assert client.returncode == 2, (name, output, errors)  # the connection is lost
        assert "COMMIT" not in output and "PREPARE" not in output and "done" not in errors, name
        assert "INSERT" not in output or "BEGIN" in output, name
    assert pipeline.wait(60) != 0
    if end == "pg_cancel_backend":
        assert alpha.rows() == "1"  # or a client that repeats its work would find it done
        alpha.run("wait-for")
        until(lambda: is_waiting(alpha, 0) and alpha.rows() == "1" + " 2" * 10, "the commits")


@both_ends
def test_a_cancelled_commit_succeeds_only_when_the_replica_has_it(alpha, beta):
    """The sender stands still until the cancel has ended PostgreSQL's own wait."""
    sender = alpha.sql("SELECT pid FROM pg_stat_replication")
    alpha.as_postgres(f"kill -STOP {sender}")
    client = alpha.insert_that_waits(2)
    alpha.sql(f"SELECT pg_cancel_backend(pid) {WAITING}", rf"\! kill -CONT {sender}")
    assert client.communicate(timeout=60) == ("INSERT 0 1\n", "")
    alpha.crash()
    beta.run("promote")
    assert beta.rows() == "1 2"


@both_ends
def test_a_low_commit_level_counts_only_if_a_parameter_accepts_it(alpha):
    alpha.sql("ALTER USER postgres SET synchronous_commit = off")
    assert "detail" not in alpha.run("wait-for", WAIT_FOR="beta") and "detail" not in alpha.status()
    alpha.insert_that_waits(2)
    alpha.run("wait-for")
    alpha.variables["PARAM_accept_async_commit"] = "yes"
    restart(alpha)
    alpha.run("wait-for", WAIT_FOR="beta")
    alpha.insert(3)
    assert "can lose commits of user postgres" in alpha.status()["detail"]


@every_version
def test_alter_system_cannot_release_the_commits_that_wait(alpha):
    alpha.run("wait-for", WAIT_FOR="beta")
    for words in (
        "SET synchronous_standby_names = ''",
        'RESET "Synchronous_Standby_Names"',
        "RESET ALL",
    ):
        assert "could then lose" in alpha.submit("ALTER SYSTEM " + words).communicate(timeout=60)[1]
    alpha.sql("ALTER SYSTEM SET work_mem = '7MB'", "RESET ALL")
    alpha.reload()
    assert alpha.status()["waits-for"] == "beta"


#: Shell commands for the data directory, each of which would end the wait for the replica.
EDITS = (
    """echo "Synchronous_Standby_Names = ''" >>postgresql.auto.conf""",
    "echo synchronous_standby_names = any_name >x; printf 'include x' >>postgresql.auto.conf",
    "sed -i /^synchron/d postgresql.auto.conf",
    "rm postgresql.auto.conf",
    "install -m 0 /dev/null postgresql.auto.conf",
)


@every_version_after_ci
def test_an_edit_of_the_files_releases_no_commit(alpha):
    alpha.run("wait-for", WAIT_FOR="beta")
    until(lambda: is_waiting(alpha, 0), "the end of the driver's own commit")
    client = alpha.insert_that_waits(2)
    show = "SELECT array_agg(setting ORDER BY name) FROM pg_settings WHERE name ~ '^synchron'"
    before = alpha.sql(show)
    for edit in EDITS:
        alpha.as_postgres(f"cd {alpha.data}; {edit}")
        alpha.sql("SELECT pg_reload_conf()")
        alpha.sql("CHECKPOINT")  # the checkpointer has now read the files
        assert alpha.sql(show) == before and is_waiting(alpha), edit
    alpha.shell(f"rm {alpha.data}/postgresql.auto.conf")
    alpha.run("wait-for")
    assert client.wait(60) == 0


@both_ends
def test_an_edit_of_the_files_does_not_make_a_replica_confirm_commits(alpha, beta):
    auto = beta.path("postgresql.auto.conf")
    earlier = auto.read_text()
    beta.run("follow")
    auto.write_text(earlier)
    beta.reload()
    assert beta.sql("SHOW primary_conninfo") == ""


@both_ends
@pytest.mark.parametrize("name", ["max_wal_senders", "synchronous_standby_names"])
def test_no_primary_starts_with_a_setting_under_which_no_commit_waits(alpha, name):
    if name == "max_wal_senders":
        alpha.configure("max_wal_senders = 0")
    else:
        alpha.variables["PARAM_options"] = f"-k /run/postgresql -c {name}="
    assert alpha.attempt("reload") != 0 and name in alpha.output
    position = alpha.run("demote")["position"]
    assert alpha.attempt("promote", POSITION=position, WAIT_FOR="beta") != 0
    assert name in alpha.output and not alpha.processes()


@only_debian
@pytest.mark.parametrize("fault", ["missing", "not loaded"])
def test_no_server_starts_without_the_shim_unless_a_parameter_accepts_that(alpha, fault):
    alpha.run("stop")
    if fault == "missing":
        alpha.shell(f"cp -a {DRIVERS} /mnt/own; rm /mnt/own/*.so; mount --bind /mnt/own {DRIVERS}")
    else:
        alpha.variables.update(wrap(alpha, "postgres", 'unset LD_PRELOAD; exec $real "$@"'))
    assert alpha.attempt("start") != 0 and "param.shim = no" in alpha.output
    assert alpha.status()["state"].startswith("stopped")
    alpha.variables["PARAM_shim"] = "no"
    bring_up(alpha)
    assert "a cancelled commit can be lost" in alpha.status()["detail"]


@only_debian
def test_the_programs_of_the_server_get_only_the_libraries_of_the_administrator(host):
    alpha = host("alpha")
    alpha.path(alpha.config + "/environment").write_text("LD_PRELOAD = 'libm.so.6'\n")
    alpha.lead()
    alpha.sql("CREATE TABLE e (line text)", "COPY e FROM PROGRAM 'echo $LD_PRELOAD'")
    assert alpha.sql("TABLE e") == "libm.so.6" and "detail" not in alpha.status()


def logs_in(client, address):
    place = f"host={address} connect_timeout=30"
    return client.as_postgres(f"psql -XAt '{place}' -c 'SELECT 1' || true") == "1"


def open_to_all(host):
    host.as_postgres(f"echo host all all all trust >>{host.config}/pg_hba.conf")


@every_version
def test_the_server_is_reachable_as_before_at_its_role_and_from_its_peers(host):
    alpha, beta, client = host("alpha"), host("beta"), host("Gamma-3")
    alpha.shell(f"ip address add {PRIVATE}/24 dev eth0; ip address add {PUBLIC}/24 dev eth0")
    alpha.configure(f"listen_addresses = 'localhost, {PRIVATE}'")
    open_to_all(alpha)
    for each in alpha, beta:
        each.variables["ROLE_ADDRESSES"] = VIP
    alpha.lead()
    beta.join(alpha)
    alpha.shell(f"ip address add {VIP}/24 dev eth0")
    places = PRIVATE, VIP, PUBLIC, ADDRESSES["alpha"], ADDRESSES["beta"]
    assert [place for place in places if logs_in(client, place)] == [PRIVATE, VIP]
    assert logs_in(beta, ADDRESSES["alpha"]) and not logs_in(beta, PUBLIC)
    assert "0.0.0.0:5432" not in alpha.shell("ss -ltn") + beta.shell("ss -ltn")

    # The role gets other addresses and another node, without a restart.
    postmaster = alpha.postmaster()
    alpha.shell(f"ip address add {VIP6}/64 dev eth0 nodad")
    client.shell("ip address add fd33::3/64 dev eth0 nodad")
    alpha.variables["ROLE_ADDRESSES"] = f"{PUBLIC} {VIP6}"
    alpha.variables["NODES"] += f" Gamma-3={ADDRESSES['Gamma-3']}"
    assert "detail" not in alpha.status() and alpha.postmaster() == postmaster
    assert all(logs_in(client, place) for place in (PUBLIC, VIP6, ADDRESSES["alpha"]))
    assert VIP not in alpha.shell("ss -ltn")


@only_debian
@pytest.mark.parametrize("way", ["postgresql.conf", "ALTER SYSTEM", "parameter"])
def test_a_server_that_was_open_stays_open(host, way):
    alpha, client = host("alpha"), host("Gamma-3")
    open_to_all(alpha)
    if way == "parameter":
        alpha.variables["PARAM_listen"] = "*"
    elif way == "postgresql.conf":
        alpha.configure("listen_addresses = '*'")
    else:
        alpha.start_by_hand()
        alpha.sql("ALTER SYSTEM SET listen_addresses = '*'")
    alpha.variables["ROLE_ADDRESSES"] = VIP
    alpha.lead()
    assert logs_in(client, ADDRESSES["alpha"]) and "detail" not in alpha.status()


@only_debian
def test_the_first_copy_keeps_the_addresses_of_its_node(host):
    alpha, beta = host("alpha"), host("beta")
    for each in alpha, beta:
        each.configure(f"listen_addresses = '{ADDRESSES[each.name]}'")
    alpha.lead()
    beta.join(alpha)
    assert beta.sql("SHOW listen_addresses") == ADDRESSES["beta"]


@only_debian
def test_the_open_server_of_an_earlier_version_stays_open_until_it_is_told(alpha, host):
    client, auto = host("Gamma-3"), alpha.path("postgresql.auto.conf")
    open_to_all(alpha)
    line = "hot_standby = 'on'\n"
    auto.write_text(auto.read_text().replace(line, line + "listen_addresses = '*'\n"))
    restart(alpha)
    assert logs_in(client, ADDRESSES["alpha"]) and "param.listen = *" in alpha.status()["detail"]
    alpha.sql("ALTER SYSTEM RESET listen_addresses")
    restart(alpha)
    assert not logs_in(client, ADDRESSES["alpha"]) and "detail" not in alpha.status()


ACCEPT_UNLOGGED = "`param.accept_unlogged_loss = yes`"
#: The ways to get an unlogged table or sequence, given the table t and the sequence s.
UNLOGGED = (
    "CREATE UNLOGGED TABLE a (n serial PRIMARY KEY, word text)",
    "CREATE UNLOGGED TABLE b AS SELECT 1",
    "SELECT 1 INTO UNLOGGED c",
    "EXPLAIN ANALYZE CREATE UNLOGGED TABLE d AS SELECT 1",
    "CREATE SCHEMA e CREATE UNLOGGED TABLE e ()",
    "DO $$ BEGIN EXECUTE 'CREATE UN' || 'LOGGED TABLE f ()'; END $$",
    "CREATE TABLE g (n int) PARTITION BY LIST (n); CREATE UNLOGGED TABLE h PARTITION OF g DEFAULT",
    "CREATE UNLOGGED SEQUENCE i",
    "ALTER TABLE t SET UNLOGGED",
    "alter sequence s set\n unlogged",
)


def refuses_unlogged(host, statement=UNLOGGED[0]):
    return ACCEPT_UNLOGGED in host.submit("BEGIN", statement).communicate(timeout=60)[1]


@every_version_after_ci
def test_nothing_becomes_unlogged_until_the_loss_is_accepted(alpha):
    alpha.sql("CREATE SEQUENCE s", "ALTER SEQUENCE s SET LOGGED", "CREATE TEMP TABLE brief ()")
    assert [each for each in UNLOGGED if not refuses_unlogged(alpha, each)] == []
    alpha.variables["PARAM_accept_unlogged_loss"] = "yes"
    restart(alpha)
    alpha.sql(*UNLOGGED)


@only_debian
def test_a_seed_is_refused_until_the_loss_of_unlogged_tables_is_accepted(host):
    alpha = host("alpha")
    alpha.start_by_hand()
    alpha.sql("CREATE UNLOGGED TABLE u AS SELECT 7")
    assert alpha.attempt("create") != 0 and ACCEPT_UNLOGGED in alpha.output
    assert alpha.sql("TABLE u") == "7" and "id" not in alpha.status()
    alpha.run("create", PARAM_accept_unlogged_loss="yes")


@both_ends
def test_the_data_of_an_earlier_version_gets_unlogged_tables_until_its_restart(alpha, beta):
    for each in alpha, beta:
        each.path("failoverd.refuses-unlogged").unlink(missing_ok=True)
        assert ACCEPT_UNLOGGED in each.status()["detail"]
    alpha.sql("CREATE UNLOGGED TABLE u AS SELECT 7 AS n")
    assert ACCEPT_UNLOGGED in problem(alpha, beta)
    alpha.run("demote", REASON="restart")
    bring_up(alpha)
    assert refuses_unlogged(alpha)
    alpha.sql("VACUUM FULL u", "ALTER TABLE u ALTER n TYPE text", "CREATE INDEX ON u (n)")
    alpha.sql("TRUNCATE u", "INSERT INTO u VALUES (8)", "ALTER TABLE u SET LOGGED")
    beta.follow(alpha)
    until(lambda: not problem(alpha, beta) and "detail" not in beta.status(), "the replica")
    alpha.crash()
    beta.run("promote")
    assert refuses_unlogged(beta)


@both_ends
def test_unlogged_tables_make_the_replica_unready_unless_their_loss_is_accepted(alpha, beta):
    alpha.variables["PARAM_accept_unlogged_loss"] = "yes"
    restart(alpha)
    beta.follow(alpha)
    alpha.sql("CREATE UNLOGGED TABLE u AS SELECT 7")
    assert not problem(alpha, beta)
    del alpha.variables["PARAM_accept_unlogged_loss"]
    assert ACCEPT_UNLOGGED in problem(alpha, beta)


@only_debian
def test_a_password_in_a_restore_command_stays_out_of_the_process_list(alpha, beta):
    command = "KEY=hunter2; cat /proc/$$/cmdline >/run/postgresql/seen; false"
    beta.join(alpha, REASON="command", PARAM_restore=command)
    assert "hunter2" not in beta.path("/run/postgresql/seen").read_text()


@only_debian
def test_sampled_statements_do_not_bring_the_verifier_into_the_log(host):
    alpha = host("alpha")
    alpha.configure("log_transaction_sample_rate = 1\nlog_min_duration_sample = 0")
    alpha.lead()
    assert "SCRAM-SHA-256$" not in alpha.logs()


@every_version
def test_a_copy_reports_whether_it_has_user_data(host):
    alpha = host("alpha")

    def answers(*statements):
        """Of the running and of the stopped server."""
        alpha.start_by_hand()
        alpha.sql("SELECT 1", *statements)
        running = alpha.status().get("user-data")
        alpha.run("stop")
        return running, alpha.status().get("user-data")

    assert alpha.status()["user-data"] == "no" and answers() == ("no", "no")
    assert answers("CREATE FUNCTION f() RETURNS int RETURN 1") == ("yes", None)
    assert answers("CREATE TABLE t AS SELECT 1") == ("yes", "yes")
    alpha.run("create")
    assert alpha.status()["user-data"] == "yes"


def upgrade(host, script=""):
    """Runs pg_upgrade as the manual says, and gives the driver the new directories."""
    if not (programs_of("17") / "postgres").exists():
        pytest.skip("PostgreSQL 17 is not installed")
    new = "/var/lib/postgresql/new"
    host.run("stop")
    host.shell(f"mkdir /mnt/new; mount --bind {programs_of('17').parent} /mnt/new")
    host.as_postgres(f"""
        cd {host.data}; rm standby.signal; sed -i /^synchron/d postgresql.auto.conf
        /mnt/new/bin/initdb -D {new} --no-sync --wal-segsize=1 --locale=C; cd {new}/..
        {script}
        /mnt/new/bin/pg_upgrade -N -b {CONDA}/bin -d {host.data} -D {new} || true""")
    host.data = host.config = new
    host.variables.update(PARAM_data=new, PARAM_bin="/mnt/new/bin")


@pytest.mark.parametrize("version", ["16"])
def test_upgraded_data_is_refused_until_it_archives_again_or_declines_to(host):
    alpha = host("alpha")
    alpha.configure("archive_mode = on\narchive_command = 'cp %p /run/postgresql/%f'")
    alpha.lead()
    alpha.status()
    upgrade(alpha)
    assert alpha.status()["user-data"] == "yes"
    assert alpha.attempt("create") != 0 and "add `archive_mode = off`" in alpha.output
    alpha.configure("archive_mode = off")
    alpha.run("create")
    bring_up(alpha)
    assert alpha.rows() == "1"


@pytest.mark.parametrize("version", ["16"])
def test_the_remains_of_a_failed_upgrade_are_no_user_data(alpha):
    """The schema is restored, and then a table's file cannot be copied."""
    file = alpha.sql("SELECT pg_relation_filepath('t')")
    upgrade(alpha, f"echo >{alpha.data}/{file}_fsm; chmod 0 {alpha.data}/{file}_fsm")
    assert alpha.path(file).exists() and alpha.status()["user-data"] == "no"

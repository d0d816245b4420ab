# SPDX-License-Identifier: Apache-2.0
"""The driver for PostgreSQL, with real servers."""

import os
import shutil
import signal
import subprocess

import pytest

from real.drivers import verbs
from real.drivers.postgresql_hosts import DEBIAN, ID, SECRET, Host, Namespace, nodes, programs_of
from real.drivers.verbs import until

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="needs root")
V16, V17, V18 = (pytest.param(version, marks=pytest.mark.long) for version in ("16", "17", "18"))
every_version = pytest.mark.parametrize(
    "version", [pytest.param(DEBIAN, marks=pytest.mark.ci), V16, V17, "18"]
)
every_version_after_ci = pytest.mark.parametrize("version", [DEBIAN, V16, V17, "18"])
both_ends = pytest.mark.parametrize("version", [DEBIAN, V18])
only_debian = pytest.mark.parametrize("version", [DEBIAN])
#: Only the driver's own sessions may commit without the replica.
ALONE = "SET synchronous_commit = local; SET application_name = 'failoverd driver'"
REWOUND = "pg_rewind: Done!"


@pytest.fixture(name="host")
def make_hosts(version, drivers, tmp_path_factory):
    switch, hosts, shared = Namespace(), [], tmp_path_factory.mktemp("shared")
    switch.shell("ip link add switch up type bridge")

    def host(name, version=version):
        if not (programs_of(version) / "postgres").exists():
            pytest.skip(f"PostgreSQL ({version}) is not installed")
        hosts.append(Host(name, version, switch, drivers, shared))
        # Debian's configuration is not part of a copy.
        if version == DEBIAN or name == "alpha":
            hosts[-1].install_cached()
        if version == DEBIAN and name != "alpha":
            hosts[-1].shell(f"mv {hosts[-1].data} /var/lib/postgresql/fresh")
        return hosts[-1]

    yield host
    for each in hosts:
        print(f"--- {each.name}\n{each.logs()[-3000:]}")
        each.close()
    switch.close()
    shutil.rmtree(shared)


@pytest.fixture(name="alpha")
def make_primary(host):
    alpha = host("alpha")
    alpha.lead()
    return alpha


@pytest.fixture(name="beta")
def make_synchronous_replica(host, alpha):
    beta = host("beta")
    beta.join(alpha)
    assert alpha.run("wait-for", WAIT_FOR="beta")["waits-for"] == "beta"
    return beta


def switch_over(old, new):
    old.run("checkpoint")
    assert old.run("demote", REASON="move").items() >= {("state", "stopped-primary"), ("id", ID)}
    facts = new.run("promote", WAIT_FOR=old.name)
    assert (facts["state"], facts["waits-for"]) == ("primary", old.name)
    facts = old.run("start")
    assert facts["state"] == "replica" and "follows" not in facts
    facts = old.follow(new)
    assert (facts["state"], facts["follows"]) == ("replica", new.name)


def diverge(alpha, beta):
    """alpha has the row 2, which it has not acknowledged; beta is the primary, and has 3."""
    alpha.sql("CHECKPOINT")  # pg_rewind 15 needs one since the promotion
    beta.run("follow")
    alpha.insert_that_waits(2)
    alpha.crash()
    beta.run("promote")
    beta.insert(3)
    alpha.run("start")
    alpha.reaches("replica")
    assert alpha.follow(beta)["state"] == "diverged"


def churn(primary, segments=6):
    for _ in range(segments):
        primary.sql(ALONE, "UPDATE t SET n = n", "SELECT pg_switch_wal()")
    primary.sql("CHECKPOINT")


def wrap(host, program, script):
    """Puts a script in front of one of the real programs, which it finds as $real."""
    host.shell(f"mkdir /mnt/bin; ln -s {host.bin}/* /mnt/bin; rm /mnt/bin/{program}")
    host.path(f"/mnt/bin/{program}").write_text(f"#!/bin/sh\nreal={host.bin}/{program}\n{script}\n")
    host.path(f"/mnt/bin/{program}").chmod(0o755)
    return {"PARAM_bin": "/mnt/bin"}


@every_version
def test_moves_and_a_failure(alpha, beta):
    for number, (old, new) in enumerate([(alpha, beta), (beta, alpha)], 4):
        switch_over(old, new)
        new.insert(number)
        assert old.sql("SELECT count(*) FROM pg_replication_slots") == "0"
        assert new.sql("SELECT count(*), bool_and(active) FROM pg_replication_slots") == "1|t"
    diverge(alpha, beta)
    assert alpha.status()["state"] == "diverged"
    assert REWOUND in (output := alpha.join(beta)) and "new copy" not in output
    until(lambda: alpha.rows() == "1 3 4 5")
    assert not alpha.kept()
    assert beta.sql("SELECT string_agg(relname, ' ') FROM pg_class WHERE oid >= 16384") == "t"
    assert beta.sql("SELECT count(*) FROM pg_roles WHERE rolsuper") == "1"


@only_debian
def test_two_fresh_hosts_of_debian_need_no_parameters(host):
    alpha, beta = host("alpha"), host("beta")
    beta.shell(f"mv /var/lib/postgresql/fresh {beta.data}")
    hba = alpha.path(alpha.config + "/pg_hba.conf").read_text()
    for each in alpha, beta:
        each.path(each.config + "/conf.d/log.conf").write_text("log_statement = all\n")
        each.start_by_hand()
        before = each.shell("find /etc/postgresql /var/lib/postgresql -maxdepth 3 | sort")
        facts = each.run("status", DATA_ID="")
        assert facts["state"] == "primary" and "id" not in facts
        assert each.shell("find /etc/postgresql /var/lib/postgresql -maxdepth 3 | sort") == before
    assert alpha.sql("SELECT sum(sessions_abandoned) FROM pg_stat_database") == "0"
    alpha.sql("CREATE TABLE mine AS SELECT 7 AS n")
    alpha.lead()
    alpha.shell(f"pg_createcluster {alpha.bin.parent.name} other -- --no-sync --wal-segsize=1")
    beta.join(alpha)
    assert beta.sql("TABLE mine") == "7"
    assert [(kept / "PG_VERSION").exists() for kept in beta.kept()] == [True]
    assert alpha.path(alpha.config + "/pg_hba.conf").read_text().endswith(hba)
    for each in alpha, beta:
        assert "\nmanual" in each.path(each.config + "/start.conf").read_text()
        assert "s3cret" not in each.logs() and "SCRAM-SHA-256$" not in each.logs()
        for part in "cmdline", "environ":
            assert SECRET not in each.shell(f"cat /proc/{each.postmaster()}/{part}")


@every_version
def test_a_commit_waits_for_all_and_continues_when_one_is_dropped(host, alpha, beta):
    gamma = host("Gamma-3")
    for each in alpha, beta, gamma:
        each.variables["NODES"] = nodes("alpha", "beta", "Gamma-3")
    assert gamma.attempt("rebuild", PRIMARY="alpha") != 0  # it is no peer yet
    assert "Connection reset" in gamma.output or "closed the connection" in gamma.output
    alpha.status()
    gamma.join(alpha)
    assert alpha.run("wait-for", WAIT_FOR="beta,Gamma-3")["waits-for"] == "beta,Gamma-3"
    gamma.run("follow")
    client = alpha.insert_that_waits(2)
    until(lambda: alpha.has_reached(beta))
    assert client.poll() is None and "replica.Gamma-3" not in alpha.status()
    assert alpha.run("wait-for", WAIT_FOR="beta")["waits-for"] == "beta"
    assert client.wait(60) == 0
    beta.run("follow")
    client = alpha.insert_that_waits(3)
    assert alpha.run("wait-for")["waits-for"] == ""
    assert client.wait(60) == 0


@both_ends
def test_a_node_is_not_listed_before_commits_wait_for_it(alpha):
    checkpointer = int(
        alpha.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")
    )
    os.kill(checkpointer, signal.SIGSTOP)
    assert alpha.attempt("wait-for", WAIT_FOR="beta") != 0 and "do not wait yet" in alpha.output
    alpha.insert(2)
    assert alpha.status()["waits-for"] == "alpha"
    os.kill(checkpointer, signal.SIGCONT)
    assert alpha.run("wait-for", WAIT_FOR="beta")["waits-for"] == "beta"
    alpha.insert_that_waits(3)


@both_ends
def test_settings_that_defeat_replication(alpha, beta):
    alpha.sql("ALTER SYSTEM SET synchronous_commit = off", "SELECT pg_reload_conf()")
    assert alpha.sql("SHOW synchronous_commit") == "on"
    for then in "SELECT pg_reload_conf()", "SELECT 'the next reload may come at any time'":
        with alpha.path("postgresql.auto.conf").open("a") as file:
            print("synchronous_standby_names = 'ANY 1 (\"beta\", other)'", file=file)
        alpha.sql(then)
        facts = alpha.status()
        assert facts["waits-for"] == "alpha" and "synchronous_standby_names" in facts["detail"]
        assert alpha.run("wait-for", WAIT_FOR="beta")["waits-for"] == "beta"

    beta.run("stop")
    beta.path(beta.data + ".failoverd/shim").unlink()  # as just after an upgrade of failoverd
    beta.start_by_hand()
    beta.reaches("replica")
    beta.sql("ALTER SYSTEM SET fsync = off", "SELECT pg_reload_conf()")
    facts = until(lambda: "follows" not in (facts := beta.status()) and facts)
    assert "fsync" in facts["detail"]
    assert beta.follow(alpha)["follows"] == "alpha"
    assert beta.sql("SHOW fsync") == "on"


@both_ends
@pytest.mark.parametrize("reason", ["move", "lease-over"])
def test_demotion_acknowledges_nothing_with_a_silent_replica(alpha, beta, reason):
    beta.plug("down")
    client = alpha.insert_that_waits(2)
    state = "stopped-primary" if reason == "move" else "stopped"
    assert alpha.run("demote", REASON=reason)["state"] == state
    assert "INSERT" not in client.communicate(timeout=60)[0] and client.returncode != 0
    assert not alpha.processes() and "replication timeout" not in alpha.logs()


@both_ends
def test_a_primary_that_does_not_answer_has_no_state_and_is_ended(alpha):
    alpha.signal(signal.SIGSTOP)
    assert "state" not in alpha.status() and "does not answer" in alpha.output
    assert alpha.run("demote", REASON="move")["state"] == "stopped"
    assert not alpha.processes()
    alpha.run("start")
    alpha.reaches("replica")


@only_debian
def test_a_primary_that_is_slow_to_let_clients_in_is_copied_and_followed(host, alpha):
    alpha.sql("ALTER SYSTEM SET pre_auth_delay = 3", "SELECT pg_reload_conf()")
    beta = host("beta")
    for verb in ("rebuild", "start", "follow"):
        beta.run(verb, PRIMARY="alpha")
    until(lambda: beta.sql("SELECT status FROM pg_stat_wal_receiver") == "streaming")


@both_ends
def test_a_lost_postmaster_with_orphans_and_a_stale_pid_file(alpha):
    postmaster = alpha.postmaster()
    alpha.signal(signal.SIGSTOP)
    os.kill(postmaster, signal.SIGKILL)
    until(lambda: postmaster not in alpha.processes())
    assert "state" not in alpha.status() and "without its postmaster" in alpha.output
    assert alpha.run("demote", REASON="lease-over")["state"] == "stopped"
    assert not alpha.processes()

    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, **verbs.as_user("postgres")) as other:
        for lock in alpha.path("postmaster.pid"), alpha.path("/run/postgresql/.s.PGSQL.5432.lock"):
            lock.write_text(lock.read_text().replace(str(postmaster), str(other.pid), 1))
        assert alpha.status()["state"] == "stopped"
        alpha.run("start")
        alpha.reaches("replica")
        assert other.poll() is None


@only_debian
def test_the_lock_of_a_killed_server_does_not_outlast_its_deleted_data(alpha, beta):
    postmaster, lock = beta.postmaster(), beta.path("/run/postgresql/.s.PGSQL.5432.lock")
    beta.crash()
    beta.shell(f"rm -r {beta.data}")
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, **verbs.as_user("postgres")) as other:
        lock.write_text(lock.read_text().replace(str(postmaster), str(other.pid), 1))
        beta.join(alpha)


@both_ends
def test_whoever_starts_the_server_gets_a_replica(alpha):
    postmaster = alpha.postmaster()
    alpha.crash()
    until(lambda: not os.path.exists(f"/proc/{postmaster}"))
    alpha.start_by_hand()
    assert alpha.sql("SELECT pg_is_in_recovery()") == "t"
    assert "started by hand" in alpha.reaches("stopped")["detail"]  # it lacks the shim
    alpha.run("start")
    alpha.reaches("replica")
    assert alpha.run("promote")["state"] == "primary"
    alpha.insert(2)


@both_ends
@pytest.mark.parametrize("way", ["promote", "remove standby.signal"])
def test_data_that_was_made_writable_by_hand_is_kept(alpha, beta, way):
    alpha.run("wait-for")
    if way == "promote":
        beta.sql("SELECT pg_promote()")
    else:
        beta.run("stop")
        beta.path("standby.signal").unlink()
        beta.start_by_hand()
    facts = beta.status()
    assert facts["state"] == "primary" and "by hand" in facts["detail"]
    beta.insert_that_waits(2)
    beta.run("demote")
    beta.run("start")
    beta.reaches("diverged")
    assert REWOUND not in beta.join(alpha)
    assert (beta.rows(), len(beta.kept())) == ("1", 1)


@both_ends
def test_a_commit_is_not_rewound_without_the_proof_nor_when_it_is_put_back(alpha, beta):
    diverge(alpha, beta)
    assert REWOUND not in alpha.join(beta, MAY_REWIND="no")
    assert alpha.run("stop")["kept"] == "yes" and "kept" not in alpha.run("clear")
    alpha.shell(f"rm -r {alpha.data}; mv {alpha.data}.kept-* {alpha.data}")
    alpha.run("start")
    alpha.reaches("diverged")
    assert alpha.rows() == "1 2"
    assert REWOUND not in alpha.join(beta)
    assert len(alpha.kept()) == 1 and alpha.status()["kept"] == "yes"


@both_ends
def test_wal_without_a_commit_is_rewound_without_the_proof(alpha, beta):
    alpha.sql("CHECKPOINT")
    until(lambda: alpha.has_reached(beta))
    beta.run("promote")
    alpha.sql("SELECT pg_create_restore_point('alone')", "CHECKPOINT")
    alpha.crash()
    alpha.join(beta, MAY_REWIND="no")
    assert not alpha.kept() and "kept" not in alpha.status()


@both_ends
def test_two_timelines_with_the_same_number_and_history(alpha, beta):
    alpha.run("demote")
    beta.run("promote", WAIT_FOR="alpha")
    beta.insert_that_waits(2)
    beta.crash()
    alpha.run("start")
    alpha.run("promote")
    alpha.sql("INSERT INTO t VALUES (3)", "CREATE TABLE ahead AS SELECT generate_series(1, 9999)")
    history = "pg_wal/00000003.history"
    assert alpha.path(history).read_text() == beta.path(history).read_text()
    beta.run("start")
    beta.reaches("replica")
    assert beta.follow(alpha)["state"] == "diverged"
    beta.join(alpha)
    until(lambda: beta.rows() == "1 3")
    assert not beta.kept()


@both_ends
def test_the_position_outlasts_a_new_primary_that_sends_nothing(alpha, beta):
    alpha.run("demote")
    beta.run("promote", WAIT_FOR="alpha")
    durable = int(alpha.run("start")["durable"])
    # The driver gets through, and the WAL receiver does not.
    hba = beta.path(beta.config + "/pg_hba.conf")
    hba.write_text("host replication all all reject\n" + hba.read_text())
    beta.sql("SELECT pg_reload_conf()")
    assert "does not receive" in alpha.follow(beta)["detail"]
    assert "replica.alpha" not in beta.status()
    alpha.crash()
    beta.crash()
    alpha.run("start")
    assert int(alpha.reaches("replica")["position"]) == durable
    alpha.run("promote")
    assert alpha.rows() == "1"


@both_ends
def test_durable_survives_a_crash_and_shows_a_restored_backup(alpha, beta):
    beta.run("stop")
    beta.shell(f"cp -a {beta.data} /var/lib/postgresql/backup")
    beta.run("start")
    beta.follow(alpha)
    alpha.sql("INSERT INTO t SELECT generate_series(2, 200000)")
    until(lambda: beta.sql("SELECT count(*) FROM t") == "200000")
    for each in beta, alpha:
        durable = int(until(lambda each=each: each.status().get("durable")))
        each.crash()
        with each.spawn("start", subprocess.DEVNULL):
            assert int(each.reaches("replica")["position"]) >= durable
    durable = int(beta.status()["durable"])
    beta.run("stop")
    beta.shell(f"rm -r {beta.data}")
    assert beta.status() == {"state": "empty"}
    # Only the position shows a backup without a seal, or a reverted file system.
    beta.shell(f"mv /var/lib/postgresql/backup {beta.data}; rm {beta.data}/failoverd.seal")
    beta.run("start")
    assert int(beta.reaches("replica")["position"]) < durable


@both_ends
def test_a_wrong_slot_limit_fails_at_the_start_and_goes_with_its_parameter(alpha):
    alpha.run("demote")
    with pytest.raises(AssertionError, match="max_slot_wal_keep_size"):
        alpha.run("start", PARAM_slot_limit="20 GiB")
    alpha.run("start")
    alpha.reaches("replica")


@both_ends
def test_slots_keep_wal_across_a_restart_but_only_up_to_a_limit(alpha, beta):
    assert alpha.sql("SHOW max_slot_wal_keep_size") != "-1"
    alpha.run("wait-for")
    beta.run("follow")
    churn(alpha)
    for verb in "demote", "start", "promote":
        alpha.run(verb)
    churn(alpha)
    assert beta.follow(alpha)["state"] == "replica"
    until(lambda: alpha.has_reached(beta))

    alpha.run("wait-for", PARAM_slot_limit="2MB")
    beta.run("stop")
    churn(alpha)
    assert alpha.sql("SELECT wal_status FROM pg_replication_slots") == "lost"
    beta.start_by_hand()
    assert "no longer has the WAL" in beta.reaches("diverged")["detail"]
    assert "new copy" in beta.join(alpha)
    assert not beta.kept()


@both_ends
def test_a_replica_asks_to_follow_again_when_its_slot_is_gone(alpha, beta):
    for verb in "demote", "start", "promote":
        alpha.run(verb)
    # Its receiver gets the history even without a slot.
    until(beta.path("pg_wal/00000003.history").exists)
    until(lambda: "follows" not in beta.status())
    assert beta.follow(alpha).get("follows") == "alpha", beta.output
    until(lambda: alpha.has_reached(beta))
    beta.run("follow")
    until(lambda: alpha.sql("SELECT active FROM pg_replication_slots") == "f")
    alpha.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots")
    beta.follow(alpha)
    until(lambda: alpha.has_reached(beta))


@only_debian
def test_a_former_primary_is_promoted_while_its_replica_receives_from_it(alpha, beta):
    """A receiver whose last failure is older than its retry interval connects again at once."""
    for _ in range(3):
        alpha.run("demote")
        alpha.run("start")
        until(
            lambda: (
                alpha.sql(
                    "SELECT count(*) FROM pg_stat_replication "
                    "WHERE backend_start < now() - interval '1.5s'"
                )
                == "1"
            )
        )
        assert alpha.run("promote")["state"] == "primary", alpha.output
        beta.follow(alpha)
        until(lambda: alpha.has_reached(beta))


@only_debian
def test_lines_of_pg_hba_conf_come_back(alpha, beta):
    beta.run("follow")
    alpha.path(alpha.config + "/pg_hba.conf").write_text("local all all peer\n")
    alpha.sql("SELECT pg_reload_conf()")
    alpha.status()
    assert beta.follow(alpha)["follows"] == "alpha"


@only_debian
def test_an_upgrade_as_in_the_manual(alpha, beta):
    if not (programs_of("18") / "postgres").exists() or alpha.bin.parent.name == "18":
        pytest.skip("no newer PostgreSQL is installed")
    new = {
        "PARAM_bin": "/mnt/new/bin",
        "PARAM_data": "/var/lib/postgresql/new",
        "PARAM_options": "-k /run/postgresql",
        "DATA_ID": "00000002",
    }
    for each in alpha, beta:
        each.run("stop")
        each.shell(f"mkdir /mnt/new; mount --bind {programs_of('18').parent} /mnt/new")
        each.variables.update(new)
    alpha.as_postgres(f"""
        cd {alpha.data}; rm standby.signal; sed -i /^synchronous_standby_names/d *.auto.conf
        cd /var/lib/postgresql
        /mnt/new/bin/initdb -D new --no-sync --wal-segsize=1 --locale=C --no-data-checksums
        /mnt/new/bin/pg_upgrade -b {alpha.bin} -d {alpha.config} -D new --no-sync""")
    for verb in "create", "start", "promote":
        alpha.run(verb)
    beta.join(alpha)
    assert (beta.rows(), beta.sql("SHOW server_version")[:2]) == ("1", "18")


@both_ends
def test_a_new_secret(alpha, beta):
    beta.run("follow")
    alpha.variables["SECRET"] = beta.variables["SECRET"] = "anöther"
    assert beta.attempt("follow", PRIMARY="alpha") != 0 and "password" in beta.output
    assert alpha.status()["waits-for"] == "beta"
    beta.follow(alpha)
    alpha.insert(2)


@both_ends
@pytest.mark.parametrize("program", ["pg_rewind", "pg_basebackup"])
def test_a_rebuild_that_is_killed_leaves_no_copy_that_counts(alpha, beta, program):
    diverge(alpha, beta)
    if program == "pg_basebackup":
        alpha.path("failoverd.id").write_text("00000001\n")
    killer = wrap(alpha, program, '$real "$@"; kill -KILL $PPID')
    assert alpha.attempt("rebuild", PRIMARY="beta", **killer) == -signal.SIGKILL
    until(lambda: not alpha.processes())
    if program == "pg_rewind":
        assert alpha.status() == {"state": "empty"}
        assert alpha.attempt("start") != 0 and alpha.attempt("create") != 0
    else:
        facts = {"state": "stopped", "id": "00000001", "kept": "yes", "user-data": "yes"}
        assert alpha.status() == facts
    alpha.join(beta)
    until(lambda: alpha.rows() == "1 3")
    assert len(alpha.kept()) == (program == "pg_basebackup")


@only_debian
def test_an_exchange_that_was_cut_short_is_completed(alpha, beta):
    beta.run("stop")
    beta.shell(f"mv {beta.data} {beta.data}.failoverd/whole")
    assert beta.status() == {"state": "empty"}
    for verb in "create", "start":
        beta.run(verb)
    assert beta.rows() == "1"


@both_ends
def test_a_promotion_that_is_killed_goes_on(alpha, beta):
    alpha.run("demote")
    startup = int(beta.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'"))
    os.kill(startup, signal.SIGSTOP)
    with beta.spawn("promote", subprocess.DEVNULL, WAIT_FOR="alpha") as verb:
        until(beta.path("promote").exists)
        verb.kill()
    assert "state" not in beta.status()
    os.kill(startup, signal.SIGCONT)
    assert beta.reaches("primary")["waits-for"] == "alpha"
    alpha.run("start")
    assert alpha.follow(beta)["follows"] == "beta"
    beta.insert(2)


@both_ends
@pytest.mark.parametrize("tracking", ["on", "off"])
def test_a_query_does_not_hold_up_the_promotion(alpha, beta, tracking):
    beta.configure(f"track_activities = {tracking}")
    beta.sql(
        "ALTER SYSTEM SET max_standby_streaming_delay = -1",
        "ALTER SYSTEM SET max_standby_archive_delay = -1",
        "SELECT pg_reload_conf()",
    )
    reader = beta.submit("SELECT pg_sleep(1000) FROM t")
    until(lambda: beta.sql("SELECT count(*) FROM pg_locks WHERE relation = 't'::regclass") == "1")
    alpha.sql("TRUNCATE t", "INSERT INTO t VALUES (2)")
    alpha.crash()
    beta.run("promote")
    assert beta.rows() == "2" and reader.wait(60) != 0


def open_many_subtransactions(alpha):
    alpha.submit("BEGIN", *["SAVEPOINT s; INSERT INTO t VALUES (2)"] * 70, "SELECT pg_sleep(1000)")
    until(
        lambda: (
            alpha.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'") == "1"
        )
    )
    alpha.sql("CHECKPOINT")


@both_ends
def test_a_server_that_cannot_open_without_more_wal_follows_or_is_rewound(alpha, beta):
    open_many_subtransactions(alpha)
    alpha.sql("SET synchronous_commit = remote_apply", "UPDATE t SET n = n")
    for verb in "stop", "start":
        beta.run(verb)
    assert "accepts no queries" in beta.reaches("replica")["detail"]
    beta.follow(alpha)
    alpha.insert(3)
    beta.plug("down")
    alpha.insert_that_waits(4)
    alpha.crash()
    beta.run("promote")
    beta.plug("up")
    alpha.run("start")
    alpha.reaches("replica")
    assert alpha.follow(beta)["state"] == "diverged"
    assert REWOUND in alpha.join(beta)
    assert alpha.rows() == "1 3"


@only_debian
def test_a_full_disk_costs_no_data(host, alpha):
    beta = host("beta")
    beta.shell(f"mv /var/lib/postgresql/fresh {beta.data}")
    used = shutil.disk_usage(beta.path("")).used
    files = beta.shell(f"find {beta.data} -type f | sort | xargs cksum")
    beta.shell(f"mount -o remount,size={used + (4 << 20)} /var/lib/postgresql")
    assert beta.attempt("rebuild", PRIMARY="alpha") != 0
    assert "No space left" in beta.output.splitlines()[-1]
    assert beta.shell(f"find {beta.data} -type f | sort | xargs cksum") == files
    assert shutil.disk_usage(beta.path("")).used < used + (1 << 20)

    fill = "! cat /dev/zero >>/var/lib/postgresql/ballast"
    alpha.shell(
        f"mount -o remount,size={shutil.disk_usage(alpha.path('')).used + (1 << 20)} "
        f"/var/lib/postgresql; {fill}"
    )
    assert alpha.attempt("wait-for", WAIT_FOR="beta") != 0 and "No space left" in alpha.output
    assert alpha.run("demote")["state"] in ("stopped", "stopped-primary")
    alpha.shell(fill)
    assert alpha.attempt("start") != 0 and "No space left" in alpha.output
    alpha.shell("rm /var/lib/postgresql/ballast; mount -o remount,size=1g /var/lib/postgresql")
    alpha.run("start")
    alpha.reaches("replica")
    assert alpha.rows() == "1"


@only_debian
def test_a_full_disk_is_named_when_the_server_does_not_name_it(alpha):
    """After a crash, each connection fails on writing the cache of the catalog."""
    alpha.shell(
        f"mount -o remount,size={shutil.disk_usage(alpha.path('')).used + (1 << 20)} "
        f"/var/lib/postgresql; rm {alpha.data}/global/pg_internal.init; "
        "! cat /dev/zero >>/var/lib/postgresql/ballast"
    )
    assert alpha.attempt("status") != 0
    assert "could not write init file" in alpha.output and "No space left" in alpha.output


@only_debian
def test_another_major_version(host, alpha):
    beta = host("beta", "16" if alpha.bin.parent.name == "18" else "18")
    for verb in "create", "start":
        beta.run(verb)
    facts = beta.follow(alpha)
    assert facts["state"] == "diverged" and "PostgreSQL 1" in facts["detail"]
    postmaster = beta.postmaster()
    assert beta.attempt("rebuild", PRIMARY="alpha") != 0 and "major version" in beta.output
    assert beta.postmaster() == postmaster and not beta.kept()


@both_ends
def test_wal_in_another_place_stays_there(alpha, beta):
    beta.run("stop")
    beta.as_postgres(
        f"mv {beta.data}/pg_wal /var/log/postgresql; "
        f"ln -s /var/log/postgresql/pg_wal {beta.data}; rm {beta.data}/failoverd.id"
    )
    beta.join(alpha)
    assert os.readlink(beta.path("pg_wal")).startswith("/var/log/postgresql/pg_wal-")
    assert any(beta.path("/var/log/postgresql/pg_wal").glob("0*"))


@only_debian
def test_what_cannot_be_copied_is_refused(host, alpha):
    beta = host("beta")
    assert beta.attempt("rebuild", PRIMARY="alpha", DATA_ID="00000001") != 0
    beta.shell("cd /etc/postgresql/*/; cp -a main second")
    assert "state" not in beta.status() and "param.data" in beta.output


@both_ends
def test_settings_with_which_a_replica_would_not_start(host):
    alpha = host("alpha")
    with alpha.path(alpha.config + "/postgresql.conf").open("a") as file:
        file.write("wal_level = minimal\nmax_wal_senders = 0\n")
    alpha.start_by_hand()
    alpha.lead()
    alpha.sql(
        "ALTER SYSTEM SET max_connections = 15",
        "ALTER SYSTEM SET recovery_target = immediate",
        "ALTER SYSTEM SET recovery_target_action = promote",
    )
    alpha.run("demote")
    alpha.run("start")
    alpha.reaches("replica")
    alpha.run("promote")
    host("beta").join(alpha)


@both_ends
def test_a_port_ends_with_its_parameter(alpha):
    for variables, port in ({"PARAM_port": "5440"}, "5440"), ({}, "5432"):
        alpha.run("stop")
        alpha.run("start", **variables)
        assert alpha.path("postmaster.pid").read_text().split("\n")[3] == port


@both_ends
def test_a_replica_that_pauses_for_a_higher_setting_of_its_primary_is_restarted(alpha, beta):
    alpha.sql("ALTER SYSTEM SET max_connections = 25")
    for verb in "demote", "start", "promote":
        alpha.run(verb)
    beta.follow(alpha)
    until(lambda: beta.sql("SELECT pg_is_wal_replay_paused()") == "t", "the pause")
    assert "follows" not in beta.status()
    assert beta.follow(alpha)["state"] == "stopped"
    beta.run("start")
    beta.reaches("replica")
    assert beta.follow(alpha)["follows"] == "alpha"
    assert beta.sql("SHOW max_connections") == "25"


@both_ends
def test_a_mistake_that_blocks_all_new_settings_is_reported_before_they_are_needed(alpha, beta):
    for each in alpha, beta:
        file = each.path(each.config + "/postgresql.conf")
        original = file.read_text()
        text = original + "shared_buffers = 3MB\n"
        for line in "shared_bufers = 1GB", "work_mem 1 MB", "include 'missing.conf'":
            file.write_text(f"{text}{line}\n")
            assert "reloads fail" in each.status().get("detail", ""), line
            assert each.status()["ready"] == "no"
        file.write_text(text)
        assert each.status()["detail"] == "a change of shared_buffers waits for a restart"
        file.write_text(original)
        assert not {"detail", "ready"} & set(each.status())


@both_ends
@pytest.mark.parametrize(
    "mistake",
    [
        "echo 'work_mem 5 MB\nwork_men = 1' >more.conf",
        "printf 'work_mem = 5MB\nport =' >more.conf",
        "chmod 0 more.conf",
    ],
    ids=["typos", "cut-off", "unreadable"],
)
def test_a_mistake_in_the_settings_holds_up_neither_commits_nor_a_promotion(alpha, beta, mistake):
    for each in alpha, beta:
        each.as_postgres(
            f"cd {each.config}; echo 'work_mem = 5MB' >more.conf\n"
            "echo \"include 'more.conf'\" >>postgresql.conf"
        )
        each.sql("SELECT pg_reload_conf()")
        until(lambda: each.sql("SHOW work_mem") == "5MB")
        each.as_postgres(f"cd {each.config}; {mistake}")
    beta.plug("down")
    client = alpha.insert_that_waits(2)
    assert alpha.run("wait-for")["waits-for"] == "" and client.wait(60) == 0
    assert beta.run("promote")["state"] == "primary"
    for each in alpha, beta:
        facts = each.status()
        assert facts["ready"] == "no" and "was disabled" in facts["detail"]
        assert each.sql("SHOW work_mem") == "5MB"
        each.shell(f"sed -i /failoverd/d {each.config}/postgresql.conf")
        assert not {"detail", "ready"} & set(each.status())

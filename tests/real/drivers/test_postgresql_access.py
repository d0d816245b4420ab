# SPDX-License-Identifier: Apache-2.0
"""Whom the driver for PostgreSQL believes and admits, and the settings that it makes.

A real server plays the false primary: it is told to let a replica in without proving that it knows
the password.
"""

import shutil
import subprocess

from real.drivers import golden
import pytest
from real.drivers.authorities import issue
from real.drivers.postgresql_hosts import DEBIAN
from real.drivers.test_postgresql import (  # noqa: F401 (fixtures and marks)
    diverge,
    every_version,
    make_hosts,
    make_primary,
    make_synchronous_replica,
    only_debian,
    pytestmark,
    switch_over,
    wrap,
)
from real.drivers.verbs import until

UNPROVED = "channel binding required"


def append(host, settings):
    with host.path(host.config + "/postgresql.conf").open("a") as file:
        print(settings, file=file)


def admit_by(host, method, database="all,replication"):
    """It lasts until the driver next runs on that host."""
    host.path(host.config + "/pg_hba.conf").write_text(
        f"local all all peer\nhost {database} all all {method}\nhost all all all scram-sha-256\n"
    )
    host.reload()


def pair(host, settings, **variables):
    alpha, beta = host("alpha"), host("beta")
    for each in alpha, beta:
        each.variables.update(variables)
        if each is alpha or each.version == DEBIAN:
            append(each, settings)
    alpha.lead()
    beta.join(alpha)
    return alpha, beta


@every_version
def test_a_false_primary_gets_no_password_and_feeds_no_data(alpha, beta):
    alpha.run("wait-for")
    for method in "password", "trust":
        admit_by(alpha, method)
        for verb in "follow", "rebuild":
            assert beta.attempt(verb, PRIMARY="alpha") != 0 and UNPROVED in beta.output
    # The WAL receiver reconnects by itself, without the driver.
    admit_by(alpha, "password", "replication")
    alpha.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_replication")
    alpha.insert(2)
    until(lambda: UNPROVED in beta.logs() or beta.rows() != "1", "the receiver's attempt")
    assert beta.rows() == "1"
    append(alpha, "ssl = off")
    alpha.sql("ALTER SYSTEM SET ssl = off")
    admit_by(alpha, "password")
    assert beta.attempt("follow", PRIMARY="alpha") != 0 and "SSL was required" in beta.output
    alpha.status()
    until(lambda: beta.rows() == "1 2", "the true primary")


@every_version
def test_a_primary_that_is_replaced_during_a_rebuild_feeds_no_data(alpha, beta):
    diverge(alpha, beta)
    gate = "/run/postgresql/gate"
    held = wrap(
        alpha,
        "pg_rewind",
        f"touch {gate}; while test -e {gate}; do sleep 0.05; done\n"
        f'$real "$@" 2>{gate}.log; kill -KILL $PPID',
    )
    rebuild = alpha.spawn("rebuild", subprocess.DEVNULL, PRIMARY="beta", **held)
    until(alpha.path(gate).exists, "pg_rewind")
    admit_by(beta, "password")
    alpha.path(gate).unlink()
    rebuild.wait(60)
    assert UNPROVED in alpha.path(gate + ".log").read_text()
    admit_by(beta, "password", "replication")
    assert alpha.attempt("rebuild", PRIMARY="beta") != 0
    assert "pg_basebackup" in (last := alpha.output.splitlines()[-1]) and UNPROVED in last


@pytest.mark.ci
@only_debian
def test_a_wrong_secret_is_refused(host, alpha):
    """The server has to refuse it: an intruder's client does not insist on anything."""
    beta = host("beta")
    for kind in "dbname=postgres", "replication=yes":
        assert "password authentication failed" in beta.as_postgres(
            f"{beta.bin}/psql -Xc 'SHOW port' "
            f"'host=10.33.0.1 user=failoverd_replication password=wrong {kind}' 2>&1 || true"
        )
    assert beta.attempt("rebuild", PRIMARY="alpha", SECRET="wrong") != 0
    assert beta.status() == {"state": "empty"}


@pytest.mark.ci
@only_debian
def test_commits_are_synced_whatever_the_configuration_says(host):
    alpha, beta = pair(host, "fsync = off")
    alpha.sql("SELECT pg_stat_reset_shared('wal')")
    assert (
        alpha.sql(
            "INSERT INTO t VALUES (2)",
            "SELECT pg_stat_force_next_flush()",
            "SELECT wal_sync > 0 FROM pg_stat_wal",
        )
        == "t"
    )
    assert beta.sql("SHOW fsync") == "on"


@pytest.mark.ci
@only_debian
def test_the_settings_are_those_of_the_golden_file(host):
    alpha, beta = pair(host, "ssl = off", PARAM_slot_limit="1GB")
    alpha.run("wait-for", WAIT_FOR="beta")
    golden.check(
        "postgresql",
        {
            "arguments": alpha.path("postmaster.opts").read_text().replace(" ", "\n"),
            "pg_hba.conf": alpha.shell(f"sed '/^# End of/q' {alpha.config}/pg_hba.conf"),
            "role": alpha.sql(
                "SELECT row_to_json(r) FROM (SELECT rolsuper, rolcreaterole, "
                "rolreplication FROM pg_roles WHERE rolname ~ 'failoverd') r"
            ),
            **{
                name: each.shell(f"grep -v '^#' {each.data}/postgresql.auto.conf | sort")
                for name, each in (("primary", alpha), ("replica", beta))
            },
        },
        {r"postgresql/\d+": "postgresql/VERSION", r"beta_\w{8}": "beta_TAG"},
    )


@pytest.mark.parametrize("version", [DEBIAN, "18"])
def test_the_administrators_certificate_replaces_the_drivers_and_is_verified(host, tmp_path):
    alpha, beta = pair(host, "ssl = off")
    issue(tmp_path / "server", issue(tmp_path / "ca"))
    issue(tmp_path / "other")
    for each in alpha, beta:
        shutil.copytree(tmp_path, each.path("/run/tls"))
        each.shell("chown -R postgres /run/tls")

    def is_refused(authority):
        return (
            beta.attempt("follow", PRIMARY="alpha", PARAM_ca=f"/run/tls/{authority}") != 0
            and "certificate verify failed" in beta.output
        )

    assert is_refused("ca")
    append(alpha, "ssl = on\nssl_cert_file = '/run/tls/server'\nssl_key_file = '/run/tls/server'")
    alpha.status()
    until(lambda: alpha.sql("SHOW ssl_cert_file") == "/run/tls/server")
    assert is_refused("other")
    beta.variables["PARAM_ca"] = "/run/tls/ca"
    beta.join(alpha)
    assert "sslmode=verify-ca" in beta.sql("SELECT conninfo FROM pg_stat_wal_receiver")


@only_debian
def test_the_drivers_certificate_survives_a_copy_with_group_access(host):
    alpha, beta = host("alpha"), host("beta")
    for each in alpha, beta:
        append(each, "ssl = off")
    alpha.shell(f"chmod -R g+rX {alpha.data}")
    alpha.lead()
    beta.join(alpha)
    switch_over(alpha, beta)
    beta.insert(2)


@pytest.mark.parametrize("version", [DEBIAN, "16"])
def test_replication_without_tls_is_reported(host):
    alpha, beta = pair(host, "ssl = off", PARAM_tls="no")
    for each in alpha, beta:
        assert each.sql("SHOW ssl") == "off" and "not authenticate" in each.status()["detail"]
    if int(alpha.sql("SHOW server_version_num")) >= 160000:
        admit_by(alpha, "password")
        assert beta.attempt("follow", PRIMARY="alpha") != 0 and "cleartext" in beta.output


@pytest.mark.parametrize("version", [pytest.param(DEBIAN, marks=pytest.mark.ci), "18"])
def test_a_replica_without_the_new_secret_does_not_accept_the_old_one(host):
    alpha, beta = pair(host, "", SECRET="old")
    alpha.run("stop")

    def admits(secret):
        return {
            "5432"
            == alpha.as_postgres(
                f"{alpha.bin}/psql -XAtc 'SHOW port' "
                f"'host=10.33.0.2 user=failoverd_replication password={secret} {kind}' || true"
            )
            for kind in ("dbname=postgres", "dbname=template1", "replication=yes")
        }

    for verbs in ["status"], ["stop", "start"]:
        admit_by(beta, "scram-sha-256")
        assert admits("old") == {True}
        for verb in verbs:
            beta.run(verb, SECRET="new")
        until(lambda: admits("old") == {False}, "the replica to reject the old secret")
    beta.run("promote", SECRET="new")
    until(lambda: admits("new") == {True}, "the primary to admit the new secret")
    assert admits("old") == {False}


@pytest.mark.parametrize("version", [DEBIAN, "18"])
def test_a_change_that_would_lock_the_replicas_out_is_undone(alpha, beta):
    for each in alpha, beta:
        each.variables["SECRET"] = "0123456789abcdef" * 2
    alpha.run("wait-for")
    for change in (
        "ALTER ROLE {0} PASSWORD 'that of another cluster'",
        "ALTER ROLE {0} VALID UNTIL '2001-01-01'",
        "ALTER ROLE {0} NOLOGIN",
        "DROP OWNED BY {0}; DROP ROLE {0}",
    ):
        beta.run("follow")
        alpha.sql(change.format("failoverd_replication"))
        alpha.status()
        assert beta.follow(alpha)["follows"] == "alpha"
    assert alpha.status()["state"] == "primary" and "was changed" not in alpha.output

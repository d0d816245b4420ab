# SPDX-License-Identifier: Apache-2.0
"""The driver for PostgreSQL, with real servers."""
import compileall
import os
import shutil
import signal
import subprocess
import tempfile

import pytest

import verbs
from postgresql_hosts import DEBIAN, ID, SECRET, Host, Namespace, nodes, programs_of
from verbs import until

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="needs root")
every_version = pytest.mark.parametrize(
    "version", [pytest.param(DEBIAN, marks=pytest.mark.ci), "16", "17", "18"])
both_ends = pytest.mark.parametrize("version", [DEBIAN, "18"])
only_debian = pytest.mark.parametrize("version", [DEBIAN])
REWOUND, COPIED = "pg_rewind: Done!", "pg_basebackup"


@pytest.fixture(name="drivers", scope="module")
def install_drivers(tmp_path_factory):
    place = shutil.copytree(verbs.DRIVERS, tmp_path_factory.mktemp("postgresql") / "drivers")
    compileall.compile_dir(place, quiet=1)
    subprocess.run(["chmod", "-R", "a+rX", place], check=True)
    return place


@pytest.fixture(name="host")
def make_hosts(version, drivers):
    switch, hosts = Namespace(), []
    switch.shell("ip link add switch up type bridge")

    def host(name, version=version):
        if not (programs_of(version) / "postgres").exists():
            pytest.skip(f"PostgreSQL ({version}) is not installed")
        hosts.append(Host(name, version, switch, drivers))
        # Debian's configuration is not part of a copy.
        if version == DEBIAN or name == "alpha":
            hosts[-1].install()
        if version == DEBIAN and name != "alpha":
            hosts[-1].shell(f"mv {hosts[-1].data} /var/lib/postgresql/fresh")
        return hosts[-1]

    yield host
    for each in hosts:
        print(f"--- {each.name}\n{each.logs()[-3000:]}")
        each.close()
    switch.close()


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
    assert old.run("demote", REASON="move") == {"state": "stopped", "id": ID}
    facts = new.run("promote", WAIT_FOR=old.name)
    assert (facts["state"], facts["waits-for"]) == ("primary", old.name)
    facts = old.run("start")
    assert facts["state"] == "replica" and "follows" not in facts
    facts = old.follow(new)
    assert (facts["state"], facts["follows"]) == ("replica", new.name)


def diverge(alpha, beta):
    """alpha has the row 2, which it has not acknowledged; beta is the primary, and has 3."""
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
        primary.sql("SET synchronous_commit = local", "UPDATE t SET n = n",
                    "SELECT pg_switch_wal()")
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


@pytest.mark.ci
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
    alpha.sql("CREATE TABLE mine AS SELECT 7 AS n")
    alpha.lead()
    beta.join(alpha)
    assert beta.sql("TABLE mine") == "7"
    assert [(kept / "PG_VERSION").exists() for kept in beta.kept()] == [True]
    assert alpha.path(alpha.config + "/pg_hba.conf").read_text().endswith(hba)
    for each in alpha, beta:
        assert "\nmanual" in each.path(each.config + "/start.conf").read_text()
        assert "s3cret" not in each.logs() and "SCRAM-SHA-256$" not in each.logs()
        for part in "cmdline", "environ":
            assert SECRET not in each.shell(f"cat /proc/{each.postmaster()}/{part}")

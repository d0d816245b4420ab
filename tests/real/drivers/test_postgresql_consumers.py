# SPDX-License-Identifier: Apache-2.0
"""A consumer whose logical slot does not follow the role gets an error, and skips no change."""

import pytest
from real.drivers.postgresql_hosts import DEBIAN
from real.drivers.test_postgresql import (  # noqa: F401 (fixtures and marks)
    every_version_after_ci,
    make_hosts,
    make_synchronous_replica,
    only_debian,
    pytestmark,
    switch_over,
)
from real.drivers.test_postgresql_production import (
    create_slot,
    inserts_in_slot,
    lead_with_slots,
    problem,
    slots_of,
)
from real.drivers.test_postgresql_server import restart
from real.drivers.verbs import until

CREATE = "SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')"
DROP = "SELECT pg_drop_replication_slot('cdc')"


@pytest.fixture(name="alpha")
def make_publisher(host):
    alpha = host("alpha")
    lead_with_slots(alpha)
    return alpha


def consume(primary):
    """Runs a consumer that creates its slot if that is missing. Returns its error, or ''."""
    program = f"{primary.bin}/pg_recvlogical -h /run/postgresql -d postgres -S cdc -P pgoutput"
    end = primary.sql("SELECT pg_current_wal_flush_lsn()")
    return primary.as_postgres(f"""
        {program} --create-slot --if-not-exists --start --no-loop -E {end} -f /dev/null \\
            -o proto_version=1 -o publication_names=p 2>/run/postgresql/error ||
            cat /run/postgresql/error""")


def is_refused(primary):
    kind = primary.sql("SELECT slot_type FROM pg_replication_slots WHERE slot_name = 'cdc'")
    return "START_REPLICATION" in consume(primary) and kind == "physical"


def take_over(old, new):
    problem(old, new)
    old.insert(2)
    old.crash()
    new.run("promote")


@every_version_after_ci
def test_a_consumer_cannot_replace_its_lost_slot_until_an_administrator_drops_it(alpha, beta):
    assert not consume(alpha)
    take_over(alpha, beta)
    assert is_refused(beta)
    assert "the slot cdc is lost: drop it" in beta.status()["detail"]
    restart(beta)
    alpha.join(beta, REASON="command")
    beta.run("wait-for", WAIT_FOR="alpha")
    take_over(beta, alpha)
    assert is_refused(alpha)
    alpha.sql(DROP)
    assert not consume(alpha) and "is lost" not in alpha.status()["detail"]


@only_debian
def test_a_consumer_may_replace_its_lost_slot_if_a_parameter_accepts_that(alpha, beta):
    beta.variables["PARAM_accept_slot_loss"] = "yes"
    assert not consume(alpha)
    take_over(alpha, beta)
    assert not consume(beta)


@pytest.mark.parametrize("version", ["18"])
def test_a_failover_slot_that_the_replica_lacks_is_not_replaced_either(alpha, beta):
    create_slot(alpha, "cdc")
    alpha.status()
    beta.path("failoverd.primary").write_text(alpha.path("failoverd.primary").read_text())
    alpha.crash()
    beta.run("promote")
    assert not slots_of(beta) and is_refused(beta)


@pytest.mark.parametrize("version, is_renewed", [(DEBIAN, False), (DEBIAN, True), ("18", True)])
def test_a_slot_waits_on_its_node_unless_the_consumer_has_a_new_one(alpha, beta, is_renewed):
    """From version 16 on, the replay soon invalidates the slot that waits."""
    alpha.sql(CREATE)
    problem(alpha, beta)
    alpha.path(alpha.data + ".failoverd/new-slot").unlink(missing_ok=True)  # as if it were old
    switch_over(alpha, beta)
    beta.insert(2)
    if is_renewed:
        beta.sql(DROP, CREATE)
    until(lambda: alpha.rows() == "1 2")
    problem(beta, alpha)
    switch_over(beta, alpha)
    assert beta.sql("SELECT count(*) FROM pg_replication_slots") == str(int(is_renewed))
    if is_renewed:
        assert is_refused(alpha)
    else:
        assert inserts_in_slot(alpha) == "1"

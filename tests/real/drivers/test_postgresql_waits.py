# SPDX-License-Identifier: Apache-2.0
"""The driver for PostgreSQL says what takes time, and how a replica differs from its primary."""

import contextlib
import os
import re
import signal
import subprocess

from real.drivers.test_postgresql import (  # noqa: F401 (fixtures and marks)
    both_ends,
    make_hosts,
    make_primary,
    make_synchronous_replica,
    only_debian,
    pytestmark,
)
from real.drivers.test_postgresql_production import restart_replica
from real.drivers.verbs import PATIENCE, until


def process(host, kind):
    return int(host.sql(f"SELECT pid FROM pg_stat_activity WHERE backend_type = '{kind}'"))


def warning(primary, replica, **variables):
    primary.status()
    facts = replica.run("status", **variables)
    assert "ready" not in facts
    return facts.get("detail", "")


@both_ends
def test_any_setting_or_extension_that_differs_is_named_without_its_secrets(alpha, beta):
    assert not warning(alpha, beta)
    for name, value, detail in (
        ("work_mem", "7MB", "work_mem is '4096kB', but '7168kB' on the primary"),
        ("statement_timeout", "1h", "statement_timeout is set only on the primary"),
        ("search_path", "hunter2", "search_path is set only on the primary"),
        ("recovery_end_command", "KEY=hunter2 true", "recovery_end_command differs"),
        ("app.pin", "hunter2", "app.pin is set only on the primary"),
    ):
        alpha.configure(f"{name} = '{value}'")
        assert detail in warning(alpha, beta)
        assert "hunter2" not in beta.output + beta.path("failoverd.primary").read_text()
        assert not warning(alpha, beta, PARAM_may_differ=name)
        beta.configure(f"{name} = '{value}'")
        assert not warning(alpha, beta)
    shared = beta.sql("SELECT setting FROM pg_config WHERE name = 'SHAREDIR'")
    beta.shell(f"mount -t tmpfs none {shared}/extension")
    assert "it lacks the extension" in warning(alpha, beta)


@only_debian
def test_what_a_node_derives_from_its_host_or_its_name_is_no_difference(alpha, beta):
    for host in alpha, beta:
        host.configure(f"log_line_prefix = '{host.name} %m '")
    beta.command[:0] = ["prlimit", "--stack=1500000"]
    restart_replica(beta, alpha)
    assert alpha.sql("SHOW max_stack_depth") != beta.sql("SHOW max_stack_depth")
    assert not warning(alpha, beta)


@only_debian
def test_a_move_during_a_long_write_shuts_the_server_down_cleanly(alpha, beta):
    """The replica gets the write slowly, for longer than a silent replica is waited for."""
    sender = process(alpha, "walsender")
    os.kill(sender, signal.SIGSTOP)
    write = alpha.submit(
        "BEGIN", "INSERT INTO t SELECT generate_series(1, 900000)", "SELECT pg_sleep(600)"
    )
    until(lambda: alpha.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"))
    alpha.shell("tc qdisc add dev eth0 root tbf rate 50mbit burst 1mb latency 1s")
    os.kill(sender, signal.SIGCONT)
    facts = alpha.run("demote", REASON="move")
    assert facts["state"] == "stopped-primary" and write.wait(PATIENCE) != 0
    assert beta.status()["position"] == facts["position"]


@only_debian
def test_a_promotion_and_a_recovery_say_how_much_of_the_wal_is_replayed(alpha, beta):
    os.kill(startup := process(beta, "startup"), signal.SIGSTOP)
    alpha.sql("INSERT INTO t SELECT generate_series(1, 200000)")
    alpha.crash()
    with beta.spawn("promote", subprocess.PIPE) as promotion:
        said = promotion.stdout.readline().decode()
        os.kill(startup, signal.SIGCONT)
        assert re.fullmatch(r"progress=replaying WAL: 0 of 1\d MB\n", said)
        assert promotion.wait(PATIENCE) == 0

    def replayer():
        for pid in alpha.processes():
            with contextlib.suppress(OSError), open(f"/proc/{pid}/cmdline") as title:
                if "startup recovering" in title.read():
                    return pid
        return None

    with alpha.spawn("start", subprocess.DEVNULL) as start:
        os.kill(startup := until(replayer), signal.SIGSTOP)
        assert start.wait(PATIENCE) == 0
    facts = alpha.status()
    assert facts["state"] == "starting"
    assert re.fullmatch(r"replaying WAL: \d+ of 1\d MB", facts["progress"])

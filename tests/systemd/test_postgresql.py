# SPDX-License-Identifier: Apache-2.0
"""The PostgreSQL of failoverd-examples(7), set up as it stands there. A client writes numbered rows
all the time; no acknowledged one is ever lost, and no two servers are the primary."""

import re
import signal
from datetime import datetime, timezone

import pytest

from lab import boottime
from nodes import ADDRESSES, PATIENCE, Manual

MANUAL = Manual("failoverd-examples.7")
DEGRADED = 6
CLIENT = "/usr/lib/postgresql/*/bin/psql -qw -h 10.0.0.100 -U replicator -d ledger"
#: Each row has a connection of its own, as after each failure.
WRITER = f"""
number=0
while sleep 0.02; do
    number=$((number + 1))
    timeout 2 {CLIENT} -c "INSERT INTO entries VALUES ($number)" 2>>/root/errors &&
        echo "$number $(cut -d ' ' -f 1 /proc/uptime)" >>/root/acknowledged
done
"""


@pytest.fixture(scope="module")
def shared_database(equipped):
    with equipped(nodes=3) as cluster:
        set_up(cluster)
        yield cluster


def set_up(cluster):
    """As the manual says, and a client."""
    version = cluster.shell("alpha", "ls /usr/lib/postgresql").strip()

    def block(*words):
        """For the version that this distribution has."""
        return re.sub(r"\b15(?=[ /-]main)", version, MANUAL.block(*words))

    sql = block("CREATE ROLE replicator")
    cluster.shell("alpha", f"su postgres <<'SHELL'\n{sql}createdb -O replicator ledger\nSHELL")
    cluster.everywhere(block("synchronous_standby_names"))
    cluster.everywhere(block("pg_basebackup"), ["beta", "gamma"])
    cluster.everywhere(block("ExecStartPre"))
    cluster.add(block("[role ledger]"))
    cluster.wait_up("ledger", timeout=PATIENCE)
    cluster.shell("w1", f"""
echo '*:*:*:replicator:secret' >/root/.pgpass
chmod 600 /root/.pgpass
{CLIENT} -c 'CREATE TABLE entries (number bigint)'
cat >/root/writer <<'END'
{WRITER}END
systemd-run --unit writer bash /root/writer""")


def acknowledged(cluster):
    """(number, when) of each row that the client may rely on."""
    out = cluster.shell("w1", "cat /root/acknowledged || true")
    return [(int(number), float(when)) for number, when in map(str.split, out.splitlines())]


def log_of(cluster, name):
    return next((cluster.upper(name) / "var/log/postgresql").glob("postgresql-*-main.log"))


def second_primaries(cluster):
    """Each time when a server became the primary before the last one had ended, in the words of
    their logs."""
    lines = sorted((line[:23], name, line) for name in cluster.nodes
                   for line in log_of(cluster, name).read_text().splitlines()
                   if "selected new timeline" in line or "system is shut down" in line
                   or "lost its power" in line)
    primary, found = None, []
    for _, name, line in lines:
        if "selected" in line:
            found += [(primary, name, line)] if primary not in (None, name) else []
            primary = name
        elif primary == name:
            primary = None
    return found


def cut_power(cluster, name):
    since = cluster.power_off(name)
    with open(log_of(cluster, name), "a", encoding="utf-8") as log:
        log.write(f"{datetime.now(timezone.utc):%Y-%m-%d %H:%M:%S.%f}"[:23]
                  + " the machine lost its power\n")
    return since


def is_streaming(cluster, *standbys):
    """Whether all of these follow the primary."""
    addresses = cluster.containers["w1"].run("bash", "-c", f"""{CLIENT} -At \
        -c "SELECT client_addr FROM pg_stat_replication WHERE state = 'streaming'
            AND application_name <> 'pg_basebackup'" """)[1].split()
    return {ADDRESSES[name] for name in standbys} <= set(addresses)


def wait_ready(cluster, *names):
    cluster.wait_for(lambda: all(cluster.status(by).is_ready("ledger", name)
                                 for name in names for by in cluster.nodes), "ready", PATIENCE)


def put_on_alpha(cluster):
    owner = cluster.wait_up("ledger", timeout=PATIENCE)
    if owner != "alpha":
        cluster.wait_for(lambda: is_streaming(cluster, "alpha"), "alpha is a standby", PATIENCE)
        wait_ready(cluster, "alpha")
        cluster.bring("ledger", "alpha")
    cluster.wait_for(lambda: is_streaming(cluster, "beta", "gamma"), "two standbys", PATIENCE)
    wait_ready(cluster, "beta", "gamma")


def check_rows(cluster):
    """All servers are back, rows are written, and none is lost."""
    cluster.wait_for(lambda: is_streaming(cluster, *(
        name for name in cluster.nodes if name != cluster.owner("ledger"))), "two standbys",
        PATIENCE)
    wait_for_rows(cluster, boottime())
    promised = {number for number, _ in acknowledged(cluster)}      # before others are written
    rows = cluster.shell("w1", f"{CLIENT} -At -c 'SELECT number FROM entries'").split()
    lost = promised - set(map(int, rows))
    assert not lost, f"acknowledged and lost: {sorted(lost)[:20]}"


@pytest.fixture
def database(shared_database):
    """Alpha is the primary, two standbys follow it, and the client writes."""
    put_on_alpha(shared_database)
    shared_database.wait_for(lambda: acknowledged(shared_database), "a first row", PATIENCE)
    yield shared_database
    check_rows(shared_database)
    assert not second_primaries(shared_database)


def wait_for_rows(cluster, since):
    """Until rows are written again; how long none was."""
    def find():
        times = [when for _, when in acknowledged(cluster)]
        later = [when for when in times if when > since + 0.5]
        return later and times
    times = cluster.wait_for(find, "rows are written", PATIENCE)
    return max(after - before for before, after in zip(times, times[1:]) if after > since)


def test_no_row_is_lost_when_the_primary_loses_its_power(database):
    since = cut_power(database, "alpha")
    try:
        database.wait_up("ledger", timeout=PATIENCE, after="alpha")
        print(f"no row was written for {wait_for_rows(database, since + 2):.1f} s")
    finally:
        database.power_on("alpha")
    database.wait_for(lambda: is_streaming(database, "alpha"), "alpha is a standby", PATIENCE)


def test_no_row_is_lost_when_the_primary_moves(database):
    since = boottime()
    database.must("alpha", "move", "ledger", "beta", "--wait", timeout=PATIENCE)
    print(f"no row was written for {wait_for_rows(database, since):.1f} s")


def test_it_moves_again_before_the_standbys_have_the_log_of_the_new_primary(database):
    """The old primary waits for a standby, and the next one for the rest of the log."""
    for node in ("beta", "alpha", "gamma"):
        # A former owner counts as ready until its standby command has answered.
        database.shell(node, "until pg_isready -q; do sleep 0.05; done; "
                             "while pgrep -f 'postgresql [s]tandby'; do sleep 0.05; done")
        wait_ready(database, node)
        database.must("alpha", "move", "ledger", node, "--wait", timeout=PATIENCE)


def test_a_standby_whose_server_is_stopped_is_not_next_and_refuses_a_move(database):
    database.shell("beta", "systemctl stop 'postgresql@*'")
    try:
        for name in database.running():
            database.wait_for(lambda: database.status(name).role("ledger")["next"] == "gamma",
                              "gamma is next")
            database.wait_for(lambda: "ledger-db: the server is not running"
                              in database.command(name, "status", "ledger")[1], "the reason")
            assert database.command(name, "status")[0] == DEGRADED
        epoch = database.status("alpha").epoch("ledger")
        assert database.command("alpha", "move", "ledger", "beta")[0] == 1
        assert database.status("alpha").epoch("ledger") == epoch
        database.must("alpha", "move", "ledger", "--wait", timeout=PATIENCE)
        assert database.owner("ledger") == "gamma"
    finally:
        database.shell("beta", "systemctl start postgresql@$(ls /usr/lib/postgresql)-main")


def test_no_row_is_lost_when_the_primary_is_cut_off(database):
    since = boottime()
    database.isolate("alpha")
    try:
        database.wait_up("ledger", seen_by="beta", timeout=PATIENCE, after="alpha")
        print(f"no row was written for {wait_for_rows(database, since + 2):.1f} s")
    finally:
        database.heal()


def test_no_row_is_lost_when_guard_and_worker_are_killed(database):
    old = database.worker("alpha")
    database.signal("alpha", signal.SIGKILL, database.guard("alpha"), old)
    database.wait_for(lambda: database.worker("alpha") not in (0, old), "a new worker")
    database.pass_time(database.promise)    # by then it is adopted, or taken over
    database.wait_up("ledger", timeout=PATIENCE)


def test_no_row_is_lost_when_the_host_of_the_primary_freezes(shared_database):
    """Fault 28: until it is stopped after the thaw, the old primary runs, and confirms nothing."""
    put_on_alpha(shared_database)
    since = boottime()
    shared_database.containers["alpha"].freeze()
    try:
        shared_database.wait_up("ledger", seen_by="beta", timeout=PATIENCE, after="alpha")
        shared_database.wait_for(lambda: boottime() > since + 8, "the thaw")
    finally:
        shared_database.containers["alpha"].thaw()
    check_rows(shared_database)


def test_a_server_that_cannot_follow_becomes_a_new_copy(shared_database):
    """One that somebody has promoted by hand, and that has a history of its own since."""
    put_on_alpha(shared_database)
    shared_database.shell("gamma", """su postgres -c "psql -c 'SELECT pg_promote()'"
systemctl restart 'postgresql@*'""")
    shared_database.wait_for(lambda: not is_streaming(shared_database, "gamma"), "it is alone")
    check_rows(shared_database)
    assert "making a new copy" in shared_database.shell("gamma", "journalctl -u 'postgresql@*'")

# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench database` measures: the longest time without a commit, with failoverd and
with Patroni, on the same machines with the same PostgreSQL and the same client.

The client has a connection to each node, and tries a commit on it every 10 ms. So neither an
address nor a proxy is part of the figures. The cost at rest is measured before the client starts,
and leaves out Patroni's etcd.
"""

import contextlib
import json
import random
import statistics
import subprocess

from measure import Row, median_and_worst

from lab import Lab, LabError, boottime
from lab.ledger import TRUST

from real.systemd.nodes import UNIT, make_database, why_impossible
from real.systemd.nodes.base import write
from real.systemd.nodes.database import HOME, ROLE, DatabaseCluster, DatabaseMachines

RUNS, PEER_RUNS = 5, 3
WRITERS = {"period": 0.01, "at_address": 0}
#: Faults come at any moment of a heartbeat, and of Patroni's loop.
SPREAD_S = 1
#: Commits may still pass just after a fault, and stall again just after the first one.
AFTER_S = 0.5
PEER_UNITS = ("etcd.service", "patroni.service")
#: An autovacuum worker would count as a new process.
SETTINGS = {"shared_buffers": "128MB", "autovacuum_naptime": "1h"}
#: The daemon asks more often for some seconds after a change.
SETTLE_S, REST_S = 10, 30
SCALE, RATE, LOAD_S = 20, 500, 5
#: The least values that Patroni's "Dynamic Configuration Settings" allow.
PATRONI = {
    "ttl": 20,
    "loop_wait": 1,
    "retry_timeout": 3,
    "synchronous_mode": True,
    "postgresql": {"use_pg_rewind": True, "parameters": SETTINGS},
}


class Failoverd(DatabaseCluster):
    units = "*failoverd*"

    def begin(self):
        for name in self.members:
            for unit in PEER_UNITS:
                self.mask(name, unit)
        data = self.members["alpha"].directory / "disk" / self.layers.version / "main"
        with open(data / "postgresql.auto.conf", "a") as file:
            file.writelines(f"{key} = {value}\n" for key, value in SETTINGS.items())
        self.boot().must("alpha", "seed", ROLE, "alpha")

    def switch_over(self, primary, standby):
        self.must(primary, "move", ROLE, standby)


class Patroni(DatabaseMachines):
    """The third machine has the third member of etcd."""

    units = "patroni.service"

    def begin(self):
        for name in self.members:
            self.mask(name, UNIT)
            write(self.upper(name), "etc/default/etcd", self._etcd(name))
        for name in self.nodes:
            self.mask(name, "postgresql@.service")
            write(self.upper(name), "etc/patroni/config.yml", json.dumps(self._patroni(name)))
        self.start(*self.members)

    def _wait_booted(self, name):
        pass

    def _etcd(self, name):
        peers = {other: f"http://{self.address(other)}:2380" for other in self.members}
        clients = f"http://{self.address(name)}:2379"
        return "".join(
            f"ETCD_{key}={value}\n"
            for key, value in {
                "NAME": name,
                "INITIAL_CLUSTER": ",".join(map("=".join, peers.items())),
                "LISTEN_PEER_URLS": peers[name],
                "INITIAL_ADVERTISE_PEER_URLS": peers[name],
                "LISTEN_CLIENT_URLS": clients,
                "ADVERTISE_CLIENT_URLS": clients,
            }.items()
        )

    def _patroni(self, name):
        own = self.address(name)
        return {
            "scope": "lab",
            "name": name,
            "restapi": {"listen": f"{own}:8008", "connect_address": f"{own}:8008"},
            # Its own member of etcd fails only together with it.
            "etcd3": {"hosts": [f"{own}:2379"], "use_proxies": True},
            "bootstrap": {"dcs": PATRONI},
            "postgresql": {
                "listen": "*:5432",
                "connect_address": f"{own}:5432",
                "data_dir": f"/{HOME}/patroni",
                "bin_dir": f"/usr/lib/postgresql/{self.layers.version}/bin",
                "pg_hba": ["local all all trust", "host replication all samenet trust", TRUST],
                "authentication": {
                    "superuser": {"username": "postgres"},
                    "replication": {"username": "replicator"},
                },
            },
        }

    def _ask(self, name, path, *words):
        return subprocess.run(
            [
                "nsenter",
                "-n",
                "-t",
                str(self.client.pid),
                "curl",
                "-s",
                "-m",
                "30",
                "--noproxy",
                "*",
                *words,
                f"http://{self.address(name)}:8008/{path}",
            ],
            capture_output=True,
            text=True,
        ).stdout

    def wait_in_sync(self):
        def look():
            self.pass_time(0.2)
            members = json.loads(self._ask("alpha", "cluster") or "{}").get("members", [])
            roles = {each["role"]: each["name"] for each in members if each.get("timeline")}
            return (
                "sync_standby" in roles
                and "leader" in roles
                and self.ledger.sql(
                    self.address(roles["leader"]),
                    "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming'",
                )
                == ["sync"]
                and roles["leader"]
            )

        return self.wait_for(
            look,
            lambda: (
                "Patroni has a synchronous standby:\n"
                + "".join(self.log(name, "patroni")[-2000:] for name in self.nodes)
            ),
            120,
        )

    def switch_over(self, primary, standby):
        said = self._ask(
            primary, "switchover", "-d", json.dumps({"leader": primary, "candidate": standby})
        )
        if "Successfully" not in said:
            raise LabError(f"Patroni: {said}")


def switch_over(cluster, primary, standby):
    cluster.switch_over(primary, standby)
    return standby, None


def lose_primary(cluster, primary, standby):
    cluster.power_off(primary)
    return standby, primary


def lose_standby(cluster, primary, standby):
    cluster.power_off(standby)
    return primary, standby


LOADED = "switchover under pgbench"
FAULTS = {"switchover": switch_over, "power cut": lose_primary, "standby lost": lose_standby}


def silence_ms(cluster, fault):
    """`fault` returns the node that writes afterwards, and the one that is off."""
    primary = cluster.wait_in_sync()
    (standby,) = set(cluster.nodes) - {primary}
    cluster.ledger.wait_commit(boottime() + random.uniform(0, SPREAD_S), primary)
    since = boottime()
    survivor, lost = fault(cluster, primary, standby)
    first = cluster.ledger.wait_commit(server=survivor)
    cluster.ledger.wait_commit(first.acknowledged + AFTER_S)
    silence = cluster.ledger.longest_silence(since)
    if lost:
        cluster.power_on(lost)
    return 1000 * silence


def cost_at_rest(cluster):
    """The milliseconds of processor time in a minute, as the mean of the nodes, and the number of
    processes that they have started."""
    machines = [cluster.containers[name] for name in cluster.nodes]

    def counters():
        return (
            statistics.mean(each.processor_seconds(cluster.units) for each in machines),
            sum(int(each.must("cat", "/proc/sys/kernel/ns_last_pid")) for each in machines),
        )

    cluster.pass_time(SETTLE_S)
    before = counters()
    cluster.pass_time(REST_S)
    seconds, pids = (after - earlier for after, earlier in zip(counters(), before))
    return 60000 * seconds / REST_S, pids - len(machines)  # cat(1) is a process, too


def pgbench(cluster, *options):
    address = cluster.address(cluster.wait_in_sync())
    words = ["pgbench", "-h", address, "-U", "postgres", *options, "postgres"]
    return cluster.client.start("pgbench", words)


def loaded_silence_ms(cluster):
    """pgbench writes until the switchover ends its connections."""
    load = pgbench(cluster, "-n", "-c8", f"-R{RATE}", "-T600")
    cluster.pass_time(LOAD_S)
    if not load.is_running():
        raise LabError(load.text())
    return silence_ms(cluster, switch_over)


def measure(make, runs):
    """For each fault its silences, the cost at rest, and the lease."""
    with Lab() as lab, contextlib.closing(make(lab)) as cluster:
        cluster.begin()
        primary = cluster.address(cluster.wait_in_sync())
        cost = cost_at_rest(cluster)
        cluster.ledger.start(primary, map(cluster.address, cluster.nodes), **WRITERS)
        times = {
            name: [silence_ms(cluster, fault) for _ in range(runs)]
            for name, fault in FAULTS.items()
        }
        pgbench(cluster, "-iq", f"-s{SCALE}").wait_end(300)
        times[LOADED] = [loaded_silence_ms(cluster) for _ in range(runs)]
        if found := cluster.ledger.violations(cluster.address(cluster.wait_in_sync())):
            raise LabError(f"what must never happen: {found}")
    return times, cost, 1000 * cluster.lease


def cost_rows(who, cost, bounds=(None, None)):
    return [
        Row(f"{who}, processor time at rest", cost[0], "ms/min", bounds[0]),
        Row(f"{who}, new processes in {REST_S} s", cost[1], "", bounds[1]),
    ]


def measure_database(options):
    if reason := why_impossible():
        raise LabError(reason)
    with Lab() as place:
        layers = make_database(
            place.directory, "systemd-patroni", ("patroni", "python3-etcd", "etcd-server")
        )
        own = {
            timing: measure(lambda lab: Failoverd(lab, layers, timing=timing), options.runs or RUNS)
            for timing in ("lan", "fast")
        }
        peer, peer_cost, _ = measure(lambda lab: Patroni(lab, layers), options.runs or PEER_RUNS)
    rows = cost_rows("Patroni", peer_cost) + [
        row
        for name, times in peer.items()
        for row in median_and_worst(f"Patroni, {name}", times, "ms")
    ]
    for timing, (found, cost, lease) in own.items():
        most = round(peer_cost[0] * 2 / 3) if timing == "lan" else None
        rows += cost_rows(f"failoverd, {timing}", cost, (most, 0))
        shares = {"switchover": 5, LOADED: 5, "power cut": {"lan": 6, "fast": 20}[timing]}
        for name, times in found.items():
            bounds = (
                [round(statistics.median(peer[name]) / shares[name])]
                if name in shares
                else [lease + 200] * 2
            )
            rows += median_and_worst(f"failoverd, {timing}, {name}", times, "ms", *bounds)
    return rows

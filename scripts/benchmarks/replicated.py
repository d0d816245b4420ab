# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench replicated-move` measures: planned moves of PostgreSQL and of Redis, with two
builds side by side. Each build uses its own drivers, and their moves take turns."""

import compileall
import shutil

from beside import compared
from database import WRITERS, silence_ms
from measure import PROBE_US, VIP, move_once, verdict_of

from lab import Cluster, Lab, LabError, Role, paths
from lab.base import DIGEST_KEY
from lab.postgresql import PATIENCE, ROLE, PostgresCluster
from lab.status import wait_in_sync

RUNS, BOUND_PERCENT = 30, 5
#: Seconds in which the frequent statuses after a move subside.
CALM_S = 1
#: 0.9.0 replicates nothing without this key.
SETTINGS = {"digest_key": DIGEST_KEY}


def postgresql_cluster(lab, program, drivers):
    cluster = PostgresCluster(lab, program=program, drivers=drivers, settings=SETTINGS)
    cluster.boot().seed()
    cluster.ledger.start(cluster.address("alpha"), map(cluster.address, cluster.nodes), **WRITERS)
    return cluster


def switch_over(cluster, primary, standby):
    cluster.must(primary, "move", ROLE, standby)
    return standby, None


def move_postgresql(cluster):
    """The milliseconds without a commit."""
    return silence_ms(cluster, switch_over)


class AddressLastRole(Role):
    """A role whose address is up only while its resource `data` is."""

    def text(self, all_nodes):
        return super().text(all_nodes).replace("web-ip, data", "data, web-ip")


def redis_cluster(lab, program, drivers):
    drivers = shutil.copytree(drivers, lab.directory / "drivers")
    compileall.compile_dir(drivers, quiet=1)
    data, config = lab.directory / "data", lab.directory / "redis.conf"
    data.mkdir()
    config.write_text(f"dir {data}\nrequirepass secret\nbind *\n")
    resource = {"type": "replicated", "driver": drivers / "redis", "param.config": config}
    cluster = Cluster(
        lab,
        timing="lan",
        program=program,
        settings=SETTINGS,
        roles=[AddressLastRole("web", VIP, resources={"data": resource})],
    )
    cluster.probe_us = PROBE_US
    for name in cluster.nodes:
        cluster.inside(name, ["mount", "-t", "tmpfs", "none", data])
    cluster.start_all()
    cluster.settle()
    cluster.must("alpha", "seed", "web", "alpha", "--wait")
    cluster.probe("web").wait_owner("alpha")
    return cluster


def move_redis(cluster):
    """The milliseconds without the address, after a write that the replica has yet to confirm."""
    wait_in_sync(cluster, "web", cluster.nodes, PATIENCE)
    cluster.pass_time(CALM_S)
    cluster.inside("w1", ["redis-cli", "-a", "secret", "-h", VIP.partition("/")[0], "incr", "n"])
    return move_once(cluster)


def drivers_of(program):
    """The drivers of the source tree in which the program was built."""
    for top in program.resolve().parents:
        if (top / "drivers/driver.py").exists():
            return top / "drivers"
    raise LabError(f"no directory above {program} has the drivers of that build")


def measure_replicated_moves(options):
    if reason := PostgresCluster.why_impossible():
        raise LabError(reason)
    drivers = drivers_of(options.other)
    rows = []
    for name, make, move in (
        ("PostgreSQL", postgresql_cluster, move_postgresql),
        ("Redis", redis_cluster, move_redis),
    ):
        with Lab() as one, Lab() as other:
            clusters = [
                make(one, options.other, drivers),
                make(other, paths.FAILOVERD, paths.DRIVERS),
            ]
            pairs = [list(map(move, clusters)) for _ in range(options.runs or RUNS)]
            verdict_of(clusters[1])
        rows += compared(f"move of {name}", pairs, "ms", BOUND_PERCENT)
    return rows

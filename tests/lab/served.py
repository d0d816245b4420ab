# SPDX-License-Identifier: Apache-2.0
"""A role under default settings, with its data on disks that can fail, and a client that judges it.

There are two nodes and a witness with `timing = lan`. The heartbeats use eth0. The role's address,
the client and a gateway are on eth1. `make` creates a cluster from its class and its arguments.

    served = SERVICES["mariadb"](make)
    with served.disks["alpha"].hang():
        ...
    served.visitor.attempts()
"""

import re
import shutil
import sys

from . import disks
from .cluster import CLIENT_INDEX, Cluster, Role
from .host import name_of
from .ledger import TOOLS, rival_primaries
from .mariadb_cluster import MariaCluster
from .network import IPV4
from .postgresql import PATIENCE, ROLE, PostgresCluster
from .visitor import PERIOD, TABLE, Visitor

HEARTBEAT_NETWORK, CLIENT_NETWORK = 0, 1
ADDRESS = f"{IPV4[CLIENT_NETWORK]}.100"
GATEWAY_INDEX = 1
#: What `config add-role` writes for a service that listens on this port.
PROBE = "tcp 127.0.0.1:8080"
SECONDS = {"ms": 0.001, "s": 1, "m": 60, "min": 60, "h": 3600}


def printed_bound(text, role):
    """The seconds within which the role is served again, from the output of `check`, or None."""
    part = r"([\d.]+) ?(ms|min|[smh])(?![a-z])"
    found = re.search(rf"role {role}\b.*is served again within ((?:{part} ?)+)", text)
    return found and sum(float(count) * SECONDS[unit] for count, unit in re.findall(part, found[1]))


def install_service(directory):
    """Copies tools/syncing_service.py to where every user can read it. Returns its command."""
    directory.chmod(0o755)
    return [sys.executable, shutil.copy(TOOLS / "syncing_service.py", directory)]


class WithGateway:
    """Gives the machines of a cluster the default route that real hosts have."""

    gateway = None

    def _power_on(self, member):
        super()._power_on(member)
        if self.gateway is None:
            ports = self.switch.connect(self.lab.host("gateway"), GATEWAY_INDEX)
            self.gateway = ports[CLIENT_NETWORK].ipv4
        member.host.ip(f"route add default via {self.gateway}")


class RoutedPostgres(WithGateway, PostgresCluster):
    def _install(self, name):
        """The clients that pile up behind a fault meet the package's limit, not the lab's."""
        super()._install(name)
        with open(self.config(name) / "postgresql.conf", "a") as file:
            print("max_connections = 100", file=file)


class RoutedMaria(WithGateway, MariaCluster):
    pass


class ServiceCluster(WithGateway, Cluster):
    """Runs tools/syncing_service.py. Each node has its own disk at `data`."""

    def __init__(self, lab, **wishes):
        self.data, self.disks = lab.directory / "data", {}
        service = {
            "type": "process",
            "command": " ".join(map(str, install_service(lab.directory))),
            "user": "nobody",
            "directory": self.data,
            "probe": PROBE,
        }
        address = {"type": "vip", "address": f"{ADDRESS}/24", "interface": f"eth{CLIENT_NETWORK}"}
        role = Role(ROLE, resources={f"{ROLE}-ip": address, "app": service})
        super().__init__(lab, networks=2, heartbeats=1, roles=[role], **wishes)
        self.client = lab.host("client")
        self.switch.connect(self.client, CLIENT_INDEX)
        self.disks = disks.give_disks(self, self.data)
        for disk in self.disks.values():
            shutil.chown(disk.path, "nobody")

    def _power_on(self, member):
        super()._power_on(member)
        if member.name in self.disks:
            self.disks[member.name].mount_in(member.host, self.data)


class Served:
    """`process` is the name of the server's processes."""

    def _visit(self, kind, period, *addresses):
        self.switch, file = self.cluster.switch, self.cluster.lab.directory / "visits"
        self.visitor = Visitor(self.cluster.client, file, kind, ADDRESS, *addresses, period=period)
        self.visitor.wait_served(PATIENCE)

    def bound(self):
        return printed_bound(self.cluster.checked("alpha"), ROLE)

    def server_processes(self, node):
        return [pid for pid in self.cluster.members[node].host.pids() if self._is_server(pid)]

    def _is_server(self, pid):
        return name_of(pid) == self.process


class Service(Served):
    """The client also asks each node's own address, where a second copy would answer."""

    why_impossible = staticmethod(disks.why_impossible)

    def __init__(self, make, period=PERIOD):
        self.cluster = cluster = make(ServiceCluster).boot()
        self.disks = cluster.disks
        own = (cluster.switch.ports[name][HEARTBEAT_NETWORK].ipv4 for name in cluster.nodes)
        self._visit("service", period, *own)

    def _is_server(self, pid):
        return name_of(pid).startswith("python")

    def losses(self):
        """In words, each time that two copies have served."""
        return rival_primaries(self.visitor.commits())


class Database(Served):
    """Beside the client, a writer stays connected to each node and never gives up. It hears what an
    old primary acknowledges late."""

    @classmethod
    def why_impossible(cls):
        return disks.why_impossible() or cls.cluster_kind.why_impossible()

    def __init__(self, make, period=PERIOD):
        self.cluster = cluster = make(self.cluster_kind, client_network=CLIENT_NETWORK)
        self.disks = cluster.give_data_disks()
        cluster.boot().seed()
        cluster.sql(TABLE)
        cluster.ledger.start(ADDRESS, map(cluster.address, cluster.nodes), PERIOD, at_address=0)
        self._visit(cluster.driver, period)

    def losses(self):
        """In words, what was acknowledged and is lost, and each time that two primaries served."""
        ledger, promised = self.cluster.ledger, self.visitor.commits()
        present = set(map(int, self.cluster.sql("SELECT number FROM visits")))
        lost = [each for each in promised if each.number not in present] + ledger.lost(ADDRESS)
        found = [
            f"{len(lost)} acknowledged commits are lost: {lost[0]} to {lost[-1]}" for _ in lost[:1]
        ]
        return found + rival_primaries(promised + ledger.commits())


class Postgres(Database):
    cluster_kind, process = RoutedPostgres, "postgres"


class Maria(Database):
    cluster_kind, process = RoutedMaria, "mariadbd"


SERVICES = {"postgresql": Postgres, "mariadb": Maria, "service": Service}

# SPDX-License-Identifier: Apache-2.0
"""A cluster of real daemons that replicates Debian's PostgreSQL, on machines without containers.

    cluster = make(PostgresCluster).boot().seed()
    cluster.commit(100)
    cluster.power_off("alpha")
    cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)
    assert cluster.count("beta") == 100

Each node has its own /etc/postgresql, /var/lib/postgresql and /var/log/postgresql, which survive
a power cut with all that was written, synced or not. The cluster suits campaign.py, except
for the faults that kill single processes.
"""

from pathlib import Path

from . import paths
from .cluster import CLIENT_INDEX, Cluster, Role
from .disks import SIZE_MIB, give_disks
from .drivers import install_drivers
from .ledger import TRUST, Ledger
from .network import IPV4
from .status import wait_in_sync

ROLE, RESOURCE, ADDRESS = "db", "pg", "10.77.0.100"
#: Seconds for anything that involves a server, on a busy machine.
PATIENCE = 90
#: The subdirectories of a node's disk, and where the node sees them.
PLACES = {"etc": "/etc/postgresql", "lib": "/var/lib/postgresql", "log": "/var/log/postgresql"}
#: System V memory ends with the machine, whereas files in /dev/shm would be left behind.
SETTINGS = (
    "shared_buffers = 2MB\nmax_connections = 30\nmin_wal_size = 2MB\n"
    "dynamic_shared_memory_type = sysv\n"
)


def installed_version():
    """The newest major version that is installed, or None."""
    return max(
        (path.parts[-3] for path in Path("/usr/lib/postgresql").glob("*/bin/postgres")),
        default=None,
    )


class DatabaseCluster(Cluster):
    """What the clusters of PostgreSQL and MariaDB share. `keys` are further keys of the replicated
    resource. The address of the role is on the network with the number `client_network`, and the
    heartbeats are on those before it, if there are any. Other arguments are those of Cluster."""

    witness = "w1"

    def __init__(
        self,
        lab,
        keys=None,
        timing="lan",
        drivers=paths.DRIVERS,
        more_roles=(),
        client_network=0,
        **wishes,
    ):
        self.role_address = f"{IPV4[client_network]}.100"
        if client_network > 0:
            wishes = {"networks": client_network + 1, "heartbeats": client_network, **wishes}
        drivers = install_drivers(drivers, lab.directory)
        self.resource = {
            "type": "replicated",
            "driver": drivers / self.driver,
            "user": self.user,
            **(keys or {}),
        }
        address = {
            "type": "vip",
            "address": f"{self.role_address}/24",
            "interface": f"eth{client_network}",
        }
        super().__init__(
            lab,
            timing=timing,
            roles=[Role(ROLE, others=self.resources), *more_roles],
            sections={
                ("resource", self.resources[0]): self.resource,
                ("resource", "db-ip"): address,
            },
            **wishes,
        )
        self.client = lab.host("client")
        self.switch.connect(self.client, CLIENT_INDEX)
        self.ledger = self.ledger_kind(self.client, lab.directory / "commits", PATIENCE)

    # machines

    def disk(self, name):
        """The directory with all files of the server on this node. If it is removed while the node
        is off, the node boots with a new installation."""
        return self.members[name].directory / "disk"

    def give_data_disks(self, mib=SIZE_MIB):
        """Moves the data of each node to a Disk of disks.py, and returns them by name."""
        return give_disks(self, self.places["lib"], "disk/lib", mib)

    def address(self, name):
        return self.switch.ports[name][0].ipv4

    def _power_on(self, member):
        super()._power_on(member)
        if member.kind != "node":
            return
        disk = self.disk(member.name)
        is_new = not disk.exists()
        self.inside(
            member.name,
            [
                "sh",
                "-ec",
                "\n".join(
                    [
                        "mount -t tmpfs -o mode=755 none /run",
                        f"install -d -o {self.user} {self.sockets}",
                        *(
                            f"install -d -o {self.user} {disk / part}; "
                            f"mount --bind {disk / part} {place}"
                            for part, place in self.places.items()
                        ),
                    ]
                ),
            ],
        )
        self._mount_more(member.name)
        if is_new:
            self._install(member.name)

    def _mount_more(self, name):
        """A subclass adds its own file systems here, at each boot of a node."""

    # the role

    def boot(self):
        """Starts all daemons, and waits until they vote. The role stays down until `seed`."""
        self.start_all()
        self.settle()
        return self

    def seed(self, node="alpha", *options):
        """Seeds the role, and waits until all copies are in sync."""
        self.must(node, "seed", ROLE, node, "--wait", *options, timeout=PATIENCE)
        self.wait_in_sync()
        return self

    def wait_in_sync(self):
        """Waits until the role is up and all copies are in sync. Returns the owner."""
        return wait_in_sync(self, ROLE, self.nodes, PATIENCE)

    # rows

    def sql(self, statement, node=None):
        """Asks the server of that node, or the one at the address of the role. Returns the rows as
        text, and raises LabError if the server refuses."""
        return self.ledger.sql(self.address(node) if node else self.role_address, statement)

    def begin_writing(self):
        """Starts the writers of `ledger`, which use another table than `commit`."""
        self.ledger.start(self.role_address, map(self.address, self.nodes))

    # faults and their report

    def deafen(self, name, *others):
        self.switch.lose(name, "in", others, 100)

    def report(self):
        return super().report() + "".join(
            f"\n== {file.name} of {name}\n{file.read_text(errors='replace')}"
            for name in self.nodes
            for file in self.disk(name).glob(self.logs)
        )


class PostgresCluster(DatabaseCluster):
    driver, user, ledger_kind, version = "postgresql", "postgres", Ledger, None
    #: The tests ask each copy at the address of its node.
    listen_addresses = "*"
    resources = (RESOURCE, "db-ip")
    places, sockets, logs = PLACES, "/run/postgresql", "log/*"

    @staticmethod
    def why_impossible():
        if Path("/proc/self/uid_map").read_text().split() != ["0", "0", "4294967295"]:
            return "only root can become the user postgres"
        return None if installed_version() else "postgresql is not installed"

    def __init__(self, lab, *arguments, **wishes):
        self.version = self.version or installed_version()
        super().__init__(lab, *arguments, **wishes)

    def data(self, name):
        """The data directory of this node, as the test sees it."""
        return self.disk(name) / "lib" / self.version / "main"

    def config(self, name):
        """The directory with postgresql.conf and pg_hba.conf, as the test sees it."""
        return self.disk(name) / "etc" / self.version / "main"

    def kept(self, name):
        """The data directories that the driver has kept aside on this node."""
        return sorted(self.data(name).parent.glob("main.kept-*"))

    def _install(self, name):
        """Creates an empty database as the package does, but small, and open to the client."""
        self.inside(
            name,
            [
                "pg_createcluster",
                "--locale=C",
                self.version,
                "main",
                "--",
                "--no-sync",
                "--wal-segsize=1",
            ],
        )
        settings = f"{SETTINGS}listen_addresses = '{self.listen_addresses}'"
        for file, text in (("postgresql.conf", settings), ("pg_hba.conf", TRUST)):
            with open(self.config(name) / file, "a") as lines:
                print(text, file=lines)

    def commit(self, rows, node=None):
        """Inserts so many rows, and returns when the server has acknowledged them."""
        self.sql(
            "CREATE TABLE IF NOT EXISTS items (number int); "
            f"INSERT INTO items SELECT generate_series(1, {rows})",
            node,
        )

    def count(self, node=None):
        """How many rows of `commit` the server has. A replica shows them a moment later."""
        if self.sql("SELECT to_regclass('items') IS NULL", node) == ["t"]:
            return 0
        return int(self.sql("SELECT count(*) FROM items", node)[0])

# SPDX-License-Identifier: Apache-2.0
"""Machines with a database of the distribution, and a cluster that replicates it under the
shipped unit while a Ledger writes. For tests, the demonstration and the benchmark.
"""

import re
import signal
import subprocess
from pathlib import Path
from typing import NamedTuple

from lab import Role, paths
from lab.cluster import CLIENT_INDEX
from lab.ledger import TRUST, Ledger
from lab.shares import add_witness
from lab.status import wait_in_sync

from .base import inside, layer, make_base, make_product, write
from .cluster import UNIT, UnitCluster
from .fresh import make_installed
from .machine import BOOT_TIMEOUT, remove_groups

ROLE, ADDRESS = "db", "10.77.0.100"
HOME = "var/lib/postgresql"
SETTINGS = "listen_addresses = '*'\nshared_buffers = 16MB\n"
#: A node reaches the directory witness through a link, which a test can take away from it.
SHARE = "srv/failoverd-witness"
#: Shorter than lan, and still long for a busy machine.
BRISK = {"heartbeat": "100ms", "lease": "1s", "release": "300ms"}
#: They only make a boot longer.
MASKED = ("timers.target", "systemd-logind.service", "getty.target", "e2scrub_reap.service")


class Engine(NamedTuple):
    """What differs between the kinds of database."""

    name: str
    driver: str
    resource: str
    home: str  # on a disk of its own
    unit: str  # of the distribution
    logs: str  # a pattern of files in the directory of a member
    process: str  # the oldest with this name is the server
    ledger: type


POSTGRESQL = Engine(
    name="PostgreSQL",
    driver="postgresql",
    resource="pg",
    home=HOME,
    unit="postgresql@.service",
    logs="container/upper/var/log/postgresql/*",
    process="postgres",
    ledger=Ledger,
)


class Layers(NamedTuple):
    product: Path
    installed: Path
    engine: Engine
    disk: Path  # what a machine has in the engine's home at first
    data: str
    version: str = ""


def trim(root):
    """Makes the boots of a system with the product shorter."""
    inside(root, "systemctl", "mask", *MASKED)
    inside(root, "python3", "-m", "compileall", "-q", "/usr/local/libexec/failoverd/drivers")


def make_database(directory, name="systemd-database", more=(), build=paths.BUILD):
    """PostgreSQL as its package leaves it, but open to the client; over it, the product."""
    installed = make_installed(name, ("postgresql", "python3", *more))
    version = max(place.name for place in (installed / HOME).iterdir() if place.name.isdigit())
    product = make_product(directory, installed, build)
    with layer(directory, product.name, installed) as root:
        write(root, f"etc/postgresql/{version}/main/conf.d/lab.conf", SETTINGS)
        with open(root / f"etc/postgresql/{version}/main/pg_hba.conf", "a") as rules:
            print(TRUST, file=rules)
        trim(root)
    return Layers(
        product, installed, POSTGRESQL, installed / HOME, f"/{HOME}/{version}/main", version
    )


class DatabaseMachines(UnitCluster):
    """Each has a disk of its own for the database. A client is beside them."""

    def __init__(self, lab, layers, **wishes):
        super().__init__(lab, f"{layers.installed}:{make_base()}", layers.product, **wishes)
        self.layers, self.engine = layers, layers.engine
        self.binds = []  # further directories of this host that the machines see
        self.data = layers.data
        self.client = lab.host("client")
        self.switch.connect(self.client, CLIENT_INDEX)
        self.ledger = self.engine.ledger(self.client, lab.directory / "commits")
        for name, member in self.members.items():
            write(self.upper(name), "etc/hostname", f"{name}\n")
            subprocess.run(["cp", "-a", layers.disk, member.directory / "disk"], check=True)
            if name not in self.nodes:
                self.mask(name, self.engine.unit)

    def _binds(self, member):
        return [f"{member.directory}/disk:/{self.engine.home}", *self.binds]

    def upper(self, name):
        return self.members[name].directory / "container/upper"

    def mask(self, name, unit):
        """Before it boots."""
        place = self.upper(name) / "etc/systemd/system"
        place.mkdir(parents=True, exist_ok=True)
        (place / unit).symlink_to("/dev/null")

    def address(self, name):
        return self.switch.ports[name][0].ipv4

    def shell(self, name, text):
        return self.containers[name].must("sh", "-ec", f"cd /\n{text}", timeout=BOOT_TIMEOUT)

    def power_off(self, name):
        moment = super().power_off(name)
        remove_groups(self.containers[name].group)
        return moment

    def log(self, name, unit=UNIT):
        """Of all its boots, even while it is off."""
        return subprocess.run(
            [
                "journalctl",
                "--no-pager",
                "--utc",
                "-o",
                "short-precise",
                "-u",
                unit,
                "-D",
                self.upper(name) / "var/log/journal",
            ],
            capture_output=True,
            text=True,
        ).stdout

    def report(self):
        return super().report() + "".join(
            f"\n== {file.name} of {name}\n{file.read_text(errors='replace')}"
            for name in self.nodes
            for file in self.members[name].directory.glob(self.engine.logs)
            if file.is_file()  # a deleted file is a device in the upper layer
        )


class DatabaseCluster(DatabaseMachines):
    """`witness` is "host", "directory" or None. `keys` are further ones of the resource."""

    def __init__(self, lab, layers, nodes=2, witness="host", timing=None, **keys):
        resource, driver = layers.engine.resource, layers.engine.driver
        super().__init__(
            lab,
            layers,
            nodes=nodes,
            witnesses=int(witness == "host"),
            timing=timing or "lan",
            settings={} if timing else BRISK,
            roles=[Role(ROLE, others=(resource, "db-ip"))],
            sections={
                ("resource", resource): {"type": "replicated", "driver": driver, **keys},
                ("resource", "db-ip"): {
                    "type": "vip",
                    "address": f"{ADDRESS}/24",
                    "interface": "eth0",
                },
            },
        )
        self.promise = self.promise if timing else 1.3 * 1.01 / 0.99
        self.witness = {"host": "w1", "directory": "share", None: None}[witness]
        if self.witness == "share":
            self._add_share()

    def _add_share(self):
        votes = self.lab.directory / "share/votes"
        votes.mkdir(parents=True)
        self.binds.append(f"{votes.parent}:/{SHARE}/mounted")
        identity = add_witness(self, {"type": "directory", "path": votes})
        user = re.search(
            r"^failoverd-store:x:(\d+)", (self.layers.product / "etc/passwd").read_text(), re.M
        )[1]
        subprocess.run(["chown", "-R", user, votes], check=True)
        for name in self.nodes:
            (self.upper(name) / SHARE).mkdir(parents=True)
            (self.upper(name) / SHARE / "link").symlink_to("mounted")
        self.add_section(
            "witness",
            "share",
            {"type": "directory", "path": f"/{SHARE}/link/votes", "id": identity},
        )

    def _wait_booted(self, name):
        self.wait_for(lambda: self.status(name), f"the daemon of {name} answers", BOOT_TIMEOUT)

    def boot(self):
        """Until the distribution has started the server of each node, and all members vote."""
        self.start(*self.members)
        for name in self.nodes:
            self.containers[name].wait_booted()
        self.settle(timeout=BOOT_TIMEOUT)
        return self

    def seed(self, **writers):
        """Until all copies are in sync with that of alpha, and the ledger is written."""
        self.must("alpha", "seed", ROLE, "alpha")
        self.begin_writing(**writers)
        return self

    def begin_writing(self, **writers):
        self.wait_in_sync()
        self.ledger.start(ADDRESS, map(self.address, self.nodes), **writers)

    def wait_in_sync(self):
        """The owner."""
        return wait_in_sync(self, ROLE, self.nodes, self.ledger.patience)

    # faults

    def _link(self, name):
        return Path(f"/proc/{self.containers[name].first}/root", SHARE, "link")

    def power_off(self, name):
        if name != "share":
            return super().power_off(name)
        return self.deafen(name, *self.nodes)

    def power_on(self, name, start=True):
        if name != "share":
            return super().power_on(name, start)
        return self.heal()

    def deafen(self, name, *others):
        if name == "share" or "share" in others:
            for node in others if name == "share" else [name]:
                self._link(node).unlink(missing_ok=True)
        if name != "share":
            self.switch.lose(name, "in", set(others) - {"share"}, 100)

    def heal(self):
        super().heal()
        for name in self.nodes if self.witness == "share" else ():
            if not self._link(name).is_symlink():
                self._link(name).symlink_to("mounted")

    def freeze(self, name):
        self.containers[name].freeze()

    def thaw(self, name):
        self.containers[name].thaw()

    def kill(self, name, what):
        if what == "server":
            pids = [self.shell(name, f"pgrep --oldest --exact {self.engine.process}").strip()]
        else:
            pids = [self.worker(name)] + [self.guard(name)] * (what == "daemon")
        self.signal(name, signal.SIGKILL, *pids)

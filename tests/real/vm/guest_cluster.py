# SPDX-License-Identifier: Apache-2.0
"""Two virtual machines with the shipped unit, and beside them a witness and a client with a Ledger:
a cluster as lab/campaign.py needs it."""

import base64
import shlex
import signal
import time
from concurrent.futures import ThreadPoolExecutor

from real.vm.guests import PATIENCE, Guest, Image, make_mariadb_system, make_system
from lab import Cluster, Status
from lab.cluster import CLIENT_INDEX, DRIFT
from lab.ledger import TRUST, Ledger
from real.systemd.nodes import make_product, mariadb
from real.systemd.nodes.base import inside, write

LEASE, RELEASE = 6, 3
TIMING = {"heartbeat": "500ms", "lease": f"{LEASE}s", "release": f"{RELEASE}s"}
SETTINGS = """listen_addresses = '*'
shared_buffers = 16MB
ssl = off
jit = off
recovery_init_sync_method = syncfs
"""
#: Each question costs the guest a tenth of a second or more.
ASK_EVERY = 5


def _make_image(place, system, open_database):
    def furnish(root):
        open_database(root)
        # Where the package has what the manual names.
        (root / "usr/share/failoverd").symlink_to("/usr/local/share/failoverd")
        inside(root, "systemctl", "disable", "failoverd.service", "lab-network.service")
        inside(root, "python3", "-m", "compileall", "-q", "/usr/local/libexec/failoverd/drivers")

    return Image(place, f"{make_product(place, system)}:{system}", furnish)


def make_image(place):
    """The product, and PostgreSQL as its package leaves it, but open to the client."""

    def open_database(root):
        (config,) = root.glob("etc/postgresql/*/main")
        write(config, "conf.d/lab.conf", SETTINGS)
        with open(config / "pg_hba.conf", "a") as rules:
            print(TRUST, file=rules)

    return _make_image(place, make_system(), open_database)


def make_mariadb_image(place):
    """The same with MariaDB."""

    def open_database(root):
        mariadb.furnish(root)
        inside(root, "systemctl", "disable", mariadb.MARIADB.unit)

    return _make_image(place, make_mariadb_system(), open_database)


class GuestCluster(Cluster):
    """`text` has the roles and resources."""

    witness = "w1"

    def __init__(self, lab, image, text, disk_mib=1, ledger=Ledger):
        super().__init__(lab, timing="lan", settings=TIMING)
        self.promise = (LEASE + RELEASE) * (1 + DRIFT) / (1 - DRIFT)
        self.configuration += text
        for member in self.members.values():
            (member.directory / "failoverd.ini").write_text(self.configuration)
        self.guests = {
            name: Guest(name, image, self.members[name].directory, disk_mib) for name in self.nodes
        }
        self._asked, self._deaf, self._thaw, self._freezes = {}, set(), {}, 0
        self.client = lab.host("client")
        self.switch.connect(self.client, CLIENT_INDEX)
        self.ledger = ledger(self.client, lab.directory / "commits", PATIENCE)

    def address(self, name):
        return self.switch.ports[name][0].ipv4

    def start(self, *names, words=()):
        for name in names:
            if name in self.guests:
                self.guests[name].power_on(self.switch.ports[name][0])
                self.members[name].daemon = self.guests[name].program
            else:
                super().start(name, words=words)

    def _set_up(self, name, script):
        for file in ("failoverd.ini", "node.key"):
            text = base64.b64encode((self.members[name].directory / file).read_bytes()).decode()
            self.guests[name].must(f"echo {text} | base64 -d >/etc/failoverd/{file}")
        self.guests[name].must(
            "cd /etc/failoverd; chgrp failoverd node.key; chmod 640 node.key\n"
            f"systemctl --no-reload enable failoverd\n{script}\nsync"
        )

    def boot(self, script="systemctl start failoverd"):
        """Gives the nodes their files and runs the script there; waits until all members vote."""
        self.start(*self.members)
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda name: self._set_up(name, script), self.nodes))
        self.settle(*self.members, timeout=PATIENCE)

    def command(self, name, *words, timeout=PATIENCE - 10):
        if name not in self.guests:
            return super().command(name, *words, timeout=timeout)
        code, text = self.guests[name].run(
            f"timeout {timeout} /usr/local/sbin/failoverd {shlex.join(words)}"
        )
        return code, text, ""

    def status(self, name):
        if name not in self.guests:
            return super().status(name)
        time.sleep(max(self._asked.get(name, 0) + ASK_EVERY - time.monotonic(), 0))
        text = self.command(name, "status", "--json")[1]
        self._asked[name] = time.monotonic()
        status = Status(text) if text.startswith("{") else None
        return status if status and status.json.get("ok", True) else None

    def log(self, name):
        return self.guests[name].log() if name in self.guests else super().log(name)

    # faults

    def _filter(self):
        rules = "".join(
            f"ip saddr {self.address(sender)} ip daddr {self.address(name)} drop\n"
            for name, sender in self._deaf
        )
        self.switch.host.plumb(
            ["nft", "-f", "-"],
            (
                "table bridge lab\ndelete table bridge lab\ntable bridge lab {\n"
                f"chain losses {{ type filter hook forward priority 0;\n{rules}}}\n}}\n"
            ),
        )

    def deafen(self, name, *others):
        self._deaf.update((name, other) for other in others)
        self._filter()

    def heal(self):
        self._deaf.clear()
        self._filter()

    def freeze(self, name):
        """In turns, the guest's clocks go on and stand still. If they stand still, it wakes up in
        the belief that it has the lease."""
        guest = self.guests[name]
        self._freezes += 1
        if self._freezes % 2:
            guest.tell_monitor("stop")
            self._thaw[name] = lambda: guest.tell_monitor("cont")
        else:
            guest.program.kill(signal.SIGSTOP)
            self._thaw[name] = lambda: guest.program.kill(signal.SIGCONT)

    def thaw(self, name):
        self._thaw.pop(name)()

# SPDX-License-Identifier: Apache-2.0
"""The cluster of the soak: PostgreSQL in one role; nginx and a process in another; clients of both.

PostgreSQL has the archive, the backup, the tablespace and the pooler of lab/production.py.
The cluster keeps the evidence of two copies of either role, in a size that does not grow.
"""

import itertools
import os
import shutil
import subprocess
import sys
from pathlib import Path

from lab import Prober, Role, boottime, paths
from lab.ledger import Ledger
from lab.production import POOLER, Production, run_as, start_pooler
from real.systemd.nodes import BEACON, DatabaseCluster, make_database
from real.systemd.nodes.base import inside, layer, write
from real.systemd.nodes.database import ADDRESS, ROLE

WEB, WEB_ADDRESS = "web", "10.77.0.101"
#: The resources of that role. Each has a beacon.
SERVICES = {
    "nginx": {"type": "service", "unit": "nginx.service", "probe": f"http http://{WEB_ADDRESS}/"},
    "app": {
        "type": "process",
        "command": BEACON.format("app"),
        "user": "sam",
        "stop_timeout": "10s",
    },
}
FILES = {
    "etc/nginx/sites-available/default": "server { access_log off; return 200 $hostname; }\n",
    "etc/systemd/system/nginx.service.d/beacon.conf": (
        f"[Service]\nExecStartPost=/bin/sh -c '{BEACON.format('nginx')} &'\n"
    ),
    "etc/systemd/system/failoverd.service.d/beacon.conf": "[Service]\nReadWritePaths=/srv/beacon\n",
}
WAL_MIB = 64
#: Where the machines see the archive and the backups.
STORE = "/srv/backups"
STATE = "var/lib/failoverd"
PATIENCE = 180
#: A frozen machine cannot stop anything, and these have no watchdog: see failoverd-safety(7). Once
#: it is thawed, its services may run beside their successors for so many seconds.
THAW = 3


def make_layers(directory):
    layers = make_database(directory, "systemd-soak", ("nginx-light", "pgbackrest"))
    with layer(directory, layers.product.name, layers.installed) as root:
        for name, text in FILES.items():
            write(root, name, text)
        write(
            root,
            f"etc/postgresql/{layers.version}/main/conf.d/soak.conf",
            f"min_wal_size = 32MB\nmax_wal_size = {WAL_MIB}MB\n",
        )
        shutil.copy(paths.tool("beacon"), root / "usr/local/bin")
        inside(root, "install", "-d", "-o", "sam", "/srv/beacon")
        inside(root, "systemctl", "disable", "nginx")
    return layers


class SoakCluster(Production, DatabaseCluster):
    def __init__(self, lab, layers):
        super().__init__(
            lab, layers, timing="lan", **{"param.pgbouncer": f"{POOLER}:5432/postgres"}
        )
        self.roles[0].others = ("db-ip", "pg")  # the order that a pooler needs
        self.roles.append(Role(WEB, f"{WEB_ADDRESS}/24", resources=SERVICES))
        self.write_configuration()
        self.ledger.patience = PATIENCE
        self.pages = Ledger(self.client, lab.directory / "pages", PATIENCE)
        self.probe_us = 10000
        self._runs = {}  # (service, node, boot, process): [first beat, last beat]
        self._thawed = {}  # the same keys: when
        self._add_store()

    def _add_store(self):
        self.prepare_store(self.lab, "debian", STORE)
        owner = self.layers.disk.stat()
        os.chown(self.store, owner.st_uid, owner.st_gid)
        self.binds.append(f"{self.store}:{STORE}")
        run_as("root", self.client, f"mount -t tmpfs none /srv; mount -B -m {self.store} {STORE}")

    def run_script(self, name, script):
        """Runs a script as postgres on a node, or with None on the client's machine."""
        if name is None:
            run_as("postgres", self.client, script)
        else:
            command = ("runuser", "-u", "postgres", "--", "sh", "-ec", f"cd /\n{script}")
            self.containers[name].must(*command, timeout=PATIENCE)

    def sql(self, statement):
        return self.ledger.sql(ADDRESS, statement)

    def begin_writing(self):
        super().begin_writing(period=0.1)

    def reinstall(self, name):
        """Takes the state and the database from a machine that is off. It keeps its key and its
        configuration of failoverd."""
        disk = self.members[name].directory / "disk"
        self.keep_last_recording(name)
        for directory in disk, self.upper(name) / STATE, self.upper(name) / "etc/postgresql":
            shutil.rmtree(directory, ignore_errors=True)
        subprocess.run(["cp", "-a", self.layers.disk, disk], check=True)

    def _furnish(self, member):
        """A pushed file survives a power cut."""
        if not member.lives:
            super()._furnish(member)

    def start_clients(self):
        self.lab.directory.chmod(0o755)  # PgBouncer reads its files as postgres
        start_pooler(self.client, self.lab.directory)
        settings = f"/etc/postgresql/{self.version}/main/conf.d/production.conf"
        self.run_script("alpha", f"cat >{settings} <<'END'\n{self.server_settings()}END")
        self.must("alpha", "seed", ROLE, "alpha")
        self.wait_in_sync()
        self.begin_work(POOLER, rate=10)
        self.pages.program = self.client.start(
            "reader",
            [sys.executable, Path(__file__).with_name("reader.py"), self.pages.file, WEB_ADDRESS],
        )
        self.probe(WEB)
        self.probers[ROLE] = Prober(self.client, ADDRESS, self.switch, period_us=self.probe_us)
        return self

    # two copies

    def _read_beacons(self, name):
        for service in SERVICES:
            tape = self.upper(name) / "srv/beacon" / service
            if not tape.exists():
                continue
            lines = tape.read_text().split("\n")[:-1]
            os.truncate(tape, 0)
            for when, process in map(str.split, lines):
                key, when = (service, name, len(self.members[name].lives), process), float(when)
                if when > self._thawed.get(key, 0) + THAW:
                    self._runs.setdefault(key, [when, when])[1] = when

    def power_off(self, name):
        """The next boot uses the same process ids."""
        moment = super().power_off(name)
        self._read_beacons(name)
        return moment

    def thaw(self, name):
        self._read_beacons(name)
        self._thawed.update({key: boottime() for key in self._runs if key[1] == name})
        super().thaw(name)

    def excuse(self, service, name):
        """Forgets the runs of a service that the operator has started on this node."""
        self._read_beacons(name)
        self._runs = {key: run for key, run in self._runs.items() if key[:2] != (service, name)}

    def second_copies(self):
        """In words: of the services since the last call, and of the addresses at any time."""
        for name in self.nodes:
            self._read_beacons(name)
        runs, self._runs = self._runs, {}
        found = [
            f"{a[0]} ran on {a[1]} and on {b[1]} from {max(runs[a][0], runs[b][0])} to "
            f"{min(runs[a][1], runs[b][1])}"
            for a, b in itertools.combinations(runs, 2)
            if a[0] == b[0] and runs[a][0] < runs[b][1] and runs[b][0] < runs[a][1]
        ]
        found += [f"nobody watched {service}" for service in SERVICES.keys() - {k[0] for k in runs}]
        for role, prober in self.probers.items():
            found += prober.duals() if prober.program.is_running() else [f"nobody watched {role}"]
        return found

    # recordings

    def keep_recordings(self):
        """Before the next rotation removes them."""
        for name, directory in zip(self.members, self.audited()):
            for old in directory.glob("recording.old"):
                kept = self.lab.directory / f"recording-{name}-{old.stat().st_mtime_ns}"
                if not kept.exists():
                    shutil.copy(old, kept)

    def keep_last_recording(self, name):
        """Call this before the state directory of a stopped daemon is deleted."""
        self.keep_recordings()
        last = self.upper(name) / STATE / "recording"
        shutil.copy(last, self.lab.directory / f"recording-{name}-{last.stat().st_mtime_ns}")

    def violations(self, after=0.0):
        """Leaves the recordings to audit(), which also has those of deleted state directories."""
        return [dual for prober in self.probers.values() for dual in prober.duals()]

    def audit(self):
        """Of all that was ever recorded; the CompletedProcess."""
        self.keep_recordings()
        return subprocess.run(
            [
                paths.FAILOVERD,
                "replay",
                "--audit",
                *self.lab.directory.glob("recording-*"),
                *(directory / "recording" for directory in self.audited()),
            ],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

# SPDX-License-Identifier: Apache-2.0
"""Hosts with PostgreSQL: each has its own network, and its own file systems in Debian's places.

The version of the distribution has Debian's layout, and its driver gets no parameters. Those from
conda-forge have the configuration in the data directory.
"""

import contextlib
import os
import signal
import subprocess
from pathlib import Path

from real.drivers.verbs import BARE, PATIENCE, Copy, until

BUILD = Path(os.environ.get("FAILOVERD_BUILD", Path(__file__).resolve().parents[3] / "build"))
DEBIAN = "debian"
ID = "0000abcd"
SECRET = "s3cret: it's \\ long"
ADDRESSES = {"alpha": "10.33.0.1", "beta": "10.33.0.2", "Gamma-3": "10.33.0.3"}
PLACES = ("/etc/postgresql", "/var/lib/postgresql", "/var/log/postgresql", "/run/postgresql")
AS_POSTGRES = ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"]
#: Where a host sees the drivers and the programs from conda-forge: the tree may be private.
DRIVERS, CONDA = "/mnt/drivers", "/mnt/conda"
#: All hosts of a test see the same directory there.
SHARED = "/mnt/shared"
#: Tar archives of new installations, by host name and version.
ARCHIVES = {}


def programs_of(version):
    if version == DEBIAN:
        return max(Path("/usr/lib/postgresql").glob("*/bin/postgres"), default=Path("/no/x")).parent
    return BUILD / f"postgresql-{version}/bin"


def nodes(*names):
    return " ".join(f"{name}={ADDRESSES[name]}" for name in names)


class Namespace:
    def __init__(self):
        # It has to outlive an interrupt, as close() finds the servers through it.
        self.holder = subprocess.Popen(
            ["unshare", "-n", "-m", "sh", "-c", "echo; read x"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            process_group=0,
        )
        self.holder.stdout.readline()
        self.enter = ["nsenter", "-n", "-m", "-t", str(self.holder.pid)]

    def shell(self, script, user=()):
        done = subprocess.run(
            [*self.enter, *user, "sh", "-ec", script],
            capture_output=True,
            text=True,
            check=False,
            env=BARE,
            timeout=PATIENCE,
        )
        assert done.returncode == 0, f"{script}: {done.stdout}{done.stderr}"
        return done.stdout.strip()

    def processes(self):
        """Of this namespace, but for the one that holds it."""
        own, found = os.readlink(f"/proc/{self.holder.pid}/ns/net"), []
        for entry in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if os.readlink(entry / "ns/net") == own and int(entry.name) != self.holder.pid:
                    found.append(int(entry.name))
        return found

    def signal(self, number):
        processes = self.processes()
        for pid in processes:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        return processes

    def crash(self):
        self.signal(signal.SIGSTOP)
        until(lambda: not self.signal(signal.SIGKILL), "the end of all processes")

    def close(self):
        self.crash()
        self.holder.communicate()


class Host(Namespace, Copy):
    def __init__(self, name, version, switch, drivers, shared):
        Namespace.__init__(self)
        self.name, self.version = name, version
        link = f"port{list(ADDRESSES).index(name)}"
        switch.shell(
            f"ip link add {link} type veth peer eth0 netns {self.holder.pid}; "
            f"ip link set {link} master switch up"
        )
        self.plug = lambda state: switch.shell(f"ip link set {link} {state}")
        self.bin = programs_of(version)
        self.shell(f"""
            ip link set lo up; ip link set eth0 up; ip address add {ADDRESSES[name]}/24 dev eth0
            mount -t tmpfs none /mnt; mkdir {DRIVERS} {CONDA}; mount --bind {drivers} {DRIVERS}
            mount --bind {self.bin.parent} {CONDA}; mount -t tmpfs none /dev/shm
            mkdir {SHARED}; mount --bind {shared} {SHARED}; chown postgres {SHARED}
            mount -t tmpfs none /run; mkdir /run/postgresql
            for place in {" ".join(PLACES)}; do
                mount -t tmpfs -o mode=755,uid=$(id -u postgres) none $place
            done""")
        parameters = {}
        if version == DEBIAN:
            self.data = f"/var/lib/postgresql/{self.bin.parent.name}/main"
            self.config = f"/etc/postgresql/{self.bin.parent.name}/main"
        else:
            self.bin, self.data = f"{CONDA}/bin", "/var/lib/postgresql/data"
            self.config = self.data
            parameters = {
                "PARAM_data": self.data,
                "PARAM_bin": self.bin,
                "PARAM_options": "-k /run/postgresql",
            }
        Copy.__init__(
            self,
            f"{DRIVERS}/postgresql",
            prefix=[*self.enter, *AS_POSTGRES],
            NODE=name,
            NODES=nodes("alpha", "beta"),
            SECRET=SECRET,
            DATA_ID=ID,
            MAY_REWIND="yes",
            **parameters,
        )

    def path(self, name):
        """As this process sees it. A relative name is in the data directory."""
        return Path(f"/proc/{self.holder.pid}/root" + os.path.join(self.data, name))

    def as_postgres(self, script):
        return self.shell(script, AS_POSTGRES)

    def install(self):
        """A small cluster, as a package would make it."""
        options = "--no-sync --wal-segsize=1 --locale=C"
        if self.version == DEBIAN:
            self.shell(f"pg_createcluster {self.bin.parent.name} main -- {options}")
        else:
            self.as_postgres(f"{self.bin}/initdb -D {self.data} {options} --auth-local=peer")
        with self.path(self.config + "/postgresql.conf").open("a") as file:
            file.write(
                "shared_buffers = 2MB\nmax_connections = 20\nmin_wal_size = 2MB\n"
                "unix_socket_directories = '/run/postgresql'\n"
            )

    def install_cached(self):
        """Like install(), but runs initdb only once for each name and version. Hosts with different
        names keep different system identifiers."""
        tar, key = [*self.enter, "tar", "--absolute-names"], (self.name, self.version)
        if key in ARCHIVES:
            subprocess.run([*tar, "--extract"], input=ARCHIVES[key], check=True)
        else:
            self.install()
            ARCHIVES[key] = subprocess.check_output([*tar, "--create", *PLACES])

    def configure(self, settings):
        """Appends to postgresql.conf, and reloads a running server."""
        with self.path(self.config + "/postgresql.conf").open("a") as file:
            print(settings, file=file)
        if self.path("postmaster.pid").exists():
            self.reload()

    def reload(self):
        before = self.sql("SELECT pg_conf_load_time()")
        self.sql("SELECT pg_reload_conf()")
        until(lambda: self.sql("SELECT pg_conf_load_time()") != before, "the reload")

    def background(self, script):
        """Starts a script as postgres. It ends with the host."""
        return subprocess.Popen([*self.enter, *AS_POSTGRES, "sh", "-ec", script], env=BARE)

    def start_by_hand(self):
        if self.version == DEBIAN:
            self.shell(f"pg_ctlcluster --skip-systemctl-redirect {self.bin.parent.name} main start")
        else:
            self.as_postgres(f"{self.bin}/pg_ctl -D {self.data} -l /var/log/postgresql/log start")

    def submit(self, *statements):
        return subprocess.Popen(
            [
                *self.enter,
                *AS_POSTGRES,
                f"{self.bin}/psql",
                "-XAt",
                "-h",
                "/run/postgresql",
                "-v",
                "ON_ERROR_STOP=1",
                *(f"--command={statement}" for statement in statements),
            ],
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            env={"PATH": os.defpath},
        )

    def sql(self, *statements):
        """The last line of the output."""
        client = self.submit(*statements)
        output, errors = client.communicate(timeout=60)
        assert client.returncode == 0, errors
        return output.strip().rpartition("\n")[2]

    def rows(self):
        return self.sql("SELECT string_agg(n::text, ' ' ORDER BY n) FROM t")

    def insert(self, number):
        self.sql(f"INSERT INTO t VALUES ({number})")

    def insert_that_waits(self, number):
        client = self.submit(f"INSERT INTO t VALUES ({number})")
        until(
            lambda: (
                client.poll() is not None
                or self.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                == "1"
            )
        )
        assert client.poll() is None, client.communicate()
        return client

    def postmaster(self):
        return int(self.path("postmaster.pid").read_text().split()[0])

    def kept(self):
        return sorted(self.path(os.path.dirname(self.data)).glob("*.kept-*"))

    def follow(self, primary):
        return self.run("follow", PRIMARY=primary.name)

    def has_reached(self, replica):
        facts = self.status()
        return int(facts.get("replica." + replica.name, 0)) >= int(facts["position"])

    def join(self, primary, **variables):
        """Returns what `rebuild` printed."""
        self.run("rebuild", PRIMARY=primary.name, **variables)
        output = self.output
        self.run("start")
        self.reaches("replica")
        assert self.follow(primary)["state"] == "replica", self.output
        until(lambda: primary.has_reached(self), "the replica to catch up")
        return output

    def lead(self):
        """Makes it the first primary, with the table t."""
        self.run("create")
        self.run("start")
        self.run("promote")
        self.sql("CREATE TABLE t AS SELECT 1 AS n")

    def logs(self):
        top = self.path("/var")
        files = [
            *top.glob("log/postgresql/*log"),
            *top.glob("lib/postgresql/*.failoverd/server.log"),
        ]
        return "".join(file.read_text(errors="replace") for file in files)

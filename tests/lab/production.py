# SPDX-License-Identifier: Apache-2.0
"""PostgreSQL as it runs in production: with a slow WAL archive, a backup, a tablespace,
settings of its own and pgbench, and on PostgreSQL 18 with a logical subscriber.

Debian's version is backed up by pgBackRest. Debian's pgBackRest is too old for version 18, which
therefore has pg_basebackup and an archive of plain files.
"""

import subprocess

from . import paths
from .cluster import CLIENT_INDEX
from .host import LabError
from .manual import Manual
from .postgresql import ADDRESS, PATIENCE, ROLE, PostgresCluster, installed_version

SPACE = "/var/lib/postgresql/space"
SETTINGS = "wal_level = logical\nmax_connections = 45\nwork_mem = 5MB\narchive_mode = on\n"
#: For the subscriber and the restore, which run on the client's machine.
BESIDE = """listen_addresses = '127.0.0.1'
unix_socket_directories = ''
shared_buffers = 8MB
dynamic_shared_memory_type = sysv
fsync = off
hot_standby = off
wal_retrieve_retry_interval = 500ms
wal_receiver_status_interval = 1s
wal_receiver_timeout = 5s
"""
POOLER = f"10.77.0.{CLIENT_INDEX}"


def run_as(user, host, script):
    code, text = host.run(["runuser", "-u", user, "--", "sh", "-ec", f"cd /\n{script}"])
    if code != 0:
        raise LabError(f"{script}: {text}")


def start_pooler(client, directory):
    """Starts PgBouncer on the client's machine, with the settings from the manual."""
    recipe = Manual("failoverd-postgresql.7").block("[databases]")
    config, users = (directory / name for name in ("pgbouncer.ini", "users"))
    users.write_text('"postgres" ""\n"failoverd" ""\n')
    config.write_text(
        recipe.replace("app = host=10.0.0.100", f"postgres = host={ADDRESS}")
        + f"listen_addr = {POOLER}\nlisten_port = 5432\nunix_socket_dir =\nauth_type = trust\n"
        f"auth_file = {users}\n"
    )
    client.start("pgbouncer", ["/usr/sbin/pgbouncer", "-u", "postgres", config])


class Production:
    """The archive, the backup and the load, for any cluster that has a `client` and a `ledger`.

    The cluster provides `run_script`, `sql` and `begin_writing`. The archive and the backup are in
    the directory `store`, which the machines see as `mounted`.
    """

    def prepare_store(self, lab, version, mounted=None):
        """`version` is "debian" or "18"."""
        self.is_debian = version == "debian"
        self.version = installed_version() if self.is_debian else version
        self.bin = f"/usr/lib/postgresql/{self.version}/bin"
        self.store = lab.directory / "store"
        self.mounted = mounted = mounted or self.store
        subprocess.run(["install", "-d", "-o", "postgres", self.store], check=True)
        self.tool = f"pgbackrest --config={mounted}/pgbackrest.conf --stanza=db"
        (self.store / "pgbackrest.conf").write_text(
            f"[global]\nrepo1-path={mounted}/repo\nlock-path={mounted}\n"
            f"spool-path={mounted}\nlog-level-file=off\ncompress-type=lz4\nstart-fast=y\n"
            f"[db]\npg1-path=/var/lib/postgresql/{self.version}/main\n"
        )
        file = f"{mounted}/%f"
        self.push, self.get = (
            (f"{self.tool} archive-push %p", f"{self.tool} archive-get %f %p")
            if self.is_debian
            else (f"test ! -f {file} && cp %p {file}.new && mv {file}.new {file}", f"cp {file} %p")
        )

    def server_settings(self):
        return (
            f"{SETTINGS}archive_command = 'sleep 0.5; {self.push}'\n"
            f"restore_command = '{self.get}'\n"
        )

    def _start_beside(self, directory, settings=""):
        (self.store / directory / "postgresql.conf").write_text(BESIDE + settings)
        (self.store / directory / "pg_hba.conf").write_text("host all all all trust\n")
        self.run_script(
            None, f"cd {self.mounted}; {self.bin}/pg_ctl -D {directory} -l server.log start"
        )

    def begin_work(self, server=ADDRESS, rate=50):
        """Starts the writers, pgbench and the subscriber, and takes the first backup. pgbench sends
        `rate` transactions a second to `server`."""
        for name in self.nodes:
            self.run_script(name, f"mkdir {SPACE}")
        if self.is_debian:
            self.run_script("alpha", f"{self.tool} stanza-create")
        self.sql(f"CREATE TABLESPACE space LOCATION '{SPACE}'")
        self.begin_writing()
        self.sql("ALTER TABLE entries SET TABLESPACE space; CREATE PUBLICATION p FOR TABLE entries")
        pgbench = f"env PGDATABASE=postgres {self.bin}/pgbench -h {server} -U postgres"
        self.run_script(None, f"{pgbench} -iq")
        self.run_script(
            "alpha",
            f"{self.tool} backup"
            if self.is_debian
            else f"{self.bin}/pg_basebackup -h /run/postgresql -c fast -X none "
            f"-D {self.store}/restored -T {SPACE}={self.store}/space",
        )
        loop = f"while sleep 0.5; do timeout 6 {pgbench} -n -R {rate} -T 5; done >/dev/null 2>&1"
        self.client.start("pgbench", ["sh", "-c", loop])
        if not self.is_debian:
            self._subscribe()

    def _subscribe(self):
        self.run_script(None, f"{self.bin}/initdb --no-sync --locale=C -D {self.store}/subscriber")
        self._start_beside("subscriber")
        for statement in (
            "CREATE TABLE entries (writer int, number int, PRIMARY KEY (writer, number))",
            f"CREATE SUBSCRIPTION s CONNECTION 'host={ADDRESS} tcp_user_timeout=3000' "
            "PUBLICATION p WITH (failover)",
        ):
            self.ledger.sql("127.0.0.1", statement)
        query = "SELECT slot_name FROM pg_replication_slots WHERE synced AND NOT temporary"
        self._wait(lambda: self.sql(query, "beta") == ["s"], "the replica has the slot")

    def _wait(self, condition, what):
        self.wait_for(lambda: self.pass_time(0.5) or condition(), what, 4 * PATIENCE)

    def lost_at_subscriber(self, promised):
        """The commits among `promised` that the subscriber lacks when it has caught up."""
        if self.is_debian:
            return []
        last = self.ledger.wait_commit()
        self._wait(lambda: not self.ledger.lost("127.0.0.1", [last]), "the subscriber catches up")
        lost = self.ledger.lost("127.0.0.1", promised)
        self.run_script(None, f"{self.bin}/pg_ctl -D {self.store}/subscriber stop")
        return lost

    def lost_in_restore(self, promised):
        """Those that a restore of the first backup and the whole archive lacks."""
        (last,) = self.sql("SELECT pg_walfile_name(pg_switch_wal() - 1)")
        query = f"SELECT 1 FROM pg_ls_archive_statusdir() WHERE name ~ 'ready' AND name < '{last}z'"
        self._wait(lambda: not self.sql(query), "the archiver catches up")
        self.must("w1", "stop", ROLE)
        # The user postgres may have another id on the nodes than on the client's machine.
        subprocess.run(["chown", "-R", "postgres", self.store], check=True)
        data = f"{self.mounted}/restored"
        if self.is_debian:
            first = min(self.store.glob("repo/backup/db/*F")).name
            places = f"--pg1-path={data} --tablespace-map-all={self.mounted}/space"
            self.run_script(None, f"{self.tool} restore --set={first} {places}")
        self.run_script(None, f"cd {data}; rm -f standby.signal *.auto.conf; touch recovery.signal")
        place = f" --pg1-path={data}" if self.is_debian else ""
        self._start_beside("restored", f"restore_command = '{self.get}{place}'\n")
        pid_file = self.store / "restored/postmaster.pid"
        try:
            self._wait(lambda: "ready" in pid_file.read_text(), "the restore ends")
        except FileNotFoundError:
            raise LabError((self.store / "server.log").read_text()[-2000:]) from None
        return self.ledger.lost("127.0.0.1", promised)


class ProductionCluster(Production, PostgresCluster):
    def __init__(self, lab, version, **wishes):
        self.prepare_store(lab, version)
        super().__init__(lab, **wishes)
        self._mount_more(None)

    def run_script(self, name, script, user="postgres"):
        """Runs a script on a node, or with None on the client's machine."""
        run_as(user, self.members[name].host if name else self.client, script)

    def _mount_more(self, name):
        if not self.is_debian:
            place, source = self.bin.removesuffix("/bin"), paths.conda("postgresql-18").parent
            script = f"mount -t tmpfs none /usr/lib/postgresql; mount --bind -m {source} {place}"
            self.run_script(name, script, "root")

    def _install(self, name):
        """Only the first node is configured, as the README has it."""
        super()._install(name)
        if name == "alpha":
            (self.config(name) / "conf.d/production.conf").write_text(self.server_settings())

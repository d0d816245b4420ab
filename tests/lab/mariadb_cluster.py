# SPDX-License-Identifier: Apache-2.0
"""A cluster of real daemons that replicates Debian's MariaDB, on machines without containers.

It is used like the PostgresCluster of postgresql.py. Each node has its own /var/lib/mysql and
/etc/mysql/conf.d, which survive a power cut with all that was written, synced or not.
"""

import shlex
import shutil
from pathlib import Path

from .mariadb import ACCOUNT, MariaLedger
from .postgresql import DatabaseCluster

RESOURCE = "maria"
SETTINGS = """[mariadbd]
skip-name-resolve
innodb_buffer_pool_size = 16M
innodb_log_file_size = 8M
aria_pagecache_buffer_size = 1M
key_buffer_size = 1M
"""


class MariaCluster(DatabaseCluster):
    driver, user, ledger_kind = "mariadb", "mysql", MariaLedger
    resources = (RESOURCE, "db-ip")
    places = {"etc": "/etc/mysql/conf.d", "lib": "/var/lib/mysql"}
    sockets, logs = "/run/mysqld", "lib/.failoverd/server.log"

    @staticmethod
    def why_impossible():
        if Path("/proc/self/uid_map").read_text().split() != ["0", "0", "4294967295"]:
            return "only root can become the user mysql"
        missing = [name for name in ("mariadbd", "mariadb-backup") if not shutil.which(name)]
        return f"{missing[0]} is not installed" if missing else None

    def __init__(self, lab, keys=None, **wishes):
        """The tests ask each copy at the address of its node."""
        super().__init__(lab, {"param.listen": "0.0.0.0", **(keys or {})}, **wishes)

    def data(self, name):
        """The data directory of this node, as the test sees it."""
        return self.disk(name) / "lib"

    def config(self, name):
        """The directory with the option files of this node, as the test sees it."""
        return self.disk(name) / "etc"

    def _mount_more(self, name):
        """Each start of a server deletes the temporary tables that it finds."""
        self.inside(name, ["install", "-d", "-o", "mysql", "/run/mysqld/tmp"])

    def _install(self, name):
        """Creates an empty database as the package does, but small, and with ACCOUNT."""
        (self.config(name) / "lab.cnf").write_text(f"{SETTINGS}tmpdir = /run/mysqld/tmp\n")
        # A server without grant tables can create no account.
        statements = f"FLUSH PRIVILEGES; {ACCOUNT};".replace("; ", ";\n")
        self.inside(
            name,
            [
                "sh",
                "-ec",
                "mariadb-install-db --user=mysql --skip-test-db --force; "
                f"echo {shlex.quote(statements)} | mariadbd --user=mysql --bootstrap",
            ],
        )

    def commit(self, rows, node=None):
        """Inserts so many rows, and returns when the server has acknowledged them."""
        self.sql(
            "CREATE TABLE IF NOT EXISTS items (id serial, number int); "
            f"INSERT INTO items (number) SELECT seq FROM seq_1_to_{rows}",
            node,
        )

    def count(self, node=None):
        """How many rows of `commit` the server has. A replica shows them a moment later."""
        if not self.sql("SHOW TABLES LIKE 'items'", node):
            return 0
        return int(self.sql("SELECT count(*) FROM items", node)[0])

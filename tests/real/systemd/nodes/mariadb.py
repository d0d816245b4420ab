# SPDX-License-Identifier: Apache-2.0
"""The distribution's MariaDB for the machines of database.py."""

import shlex
import subprocess

from lab import paths
from lab.mariadb import ACCOUNT, MariaLedger

from .base import inside, layer, make_product, write
from .database import Engine, Layers, trim
from .fresh import make_installed

PACKAGES = ("mariadb-server", "mariadb-backup", "python3-pymysql", "openssl")
#: scripts/fetch-mariadb makes it.
NEWER = paths.BUILD / "mariadb-11.8"
SETTINGS = """[mariadbd]
bind-address = 0.0.0.0
innodb_buffer_pool_size = 32M
innodb_log_file_size = 8M
"""
MARIADB = Engine(
    name="MariaDB",
    driver="mariadb",
    resource="maria",
    home="var/lib/mysql",
    unit="mariadb.service",
    logs="disk/.failoverd/server.log",
    process="mariadbd",
    ledger=MariaLedger,
)


def furnish(root):
    """Makes the server small, and opens it to the client."""
    write(root, "etc/mysql/mariadb.conf.d/90-lab.cnf", SETTINGS)
    # A server without grant tables can create no account.
    statements = f"FLUSH PRIVILEGES; {ACCOUNT};".replace("; ", ";\n")
    inside(root, "sh", "-ec", f"echo {shlex.quote(statements)} | mariadbd --user=mysql --bootstrap")


def install_newer(root):
    """Replaces the programs, and the database that they have made."""
    subprocess.run(["cp", "-a", NEWER / "usr", root], check=True)
    inside(root, "find", f"/{MARIADB.home}", "-mindepth", "1", "-delete")
    # Only with --force does it go on where it can look up no host.
    inside(root, "mariadb-install-db", "--user=mysql", "--skip-test-db", "--force")


def make_mariadb(directory, is_newer=False):
    """MariaDB as its package leaves it, but open to the client; over it, the product."""
    installed = make_installed("systemd-mariadb", PACKAGES)
    product = make_product(directory, installed)
    with layer(directory, product.name, installed) as root:
        if is_newer:
            install_newer(root)
        furnish(root)
        trim(root)
        inside(root, "cp", "-a", f"/{MARIADB.home}", "/disk")
    return Layers(product, installed, MARIADB, product / "disk", f"/{MARIADB.home}")

# SPDX-License-Identifier: Apache-2.0
"""Nodes with MariaDB on the loopback interface, and the fixtures that make them."""

import concurrent.futures
import ctypes
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from real.drivers import loopback
import pymysql
import pytest
from real.drivers.verbs import PATIENCE, ROOT, until


#: scripts/fetch-mariadb makes it.
NEWER = ROOT / "build/mariadb-11.8"
PORT = 13306
SMALL = """[mariadbd]
skip-name-resolve
innodb_buffer_pool_size = 16M
innodb_log_file_size = 4M
aria_pagecache_buffer_size = 1M
key_buffer_size = 1M
"""
SCHEMA = (
    "CREATE DATABASE app",
    "CREATE TABLE app.words (word varchar(40) PRIMARY KEY)",
    "CREATE USER app IDENTIFIED BY 'app'",
    "GRANT ALL ON app.* TO app",
    "CREATE USER admin IDENTIFIED BY 'admin'",
    "GRANT ALL ON *.* TO admin WITH GRANT OPTION",
)
CLONE_NEWNS = 0x20000


class Node(loopback.Node):
    def __init__(self, top, network, name):
        super().__init__("mariadb", top, network, name)
        self.config = self.top / "my.cnf"
        self.config.write_text(f"{SMALL}datadir = {self.data}\nsocket = {self.top}/socket\n")
        self.configure(f"tmpdir = {self.top}")  # each start deletes the temporary tables there
        self.config.chmod(0o644)
        self.variables.update(
            NODES=" ".join(self.variables["NODES"].split()[:2]),
            PARAM_config=self.config,
            PARAM_listen=self.address,
            PARAM_port=PORT,
        )

    def configure(self, *lines):
        self.config.write_text("\n".join([self.config.read_text(), *lines, ""]))

    def connect(self, user="admin", insists=True):
        """The account `app` is that of an application. `admin` has all rights, and if it insists,
        its session overrides the server's tx_read_only."""
        return pymysql.connect(
            host=self.address,
            port=PORT,
            user=user,
            password=user,
            database="app",
            autocommit=True,
            read_timeout=PATIENCE,
            ssl_disabled=True,
            init_command="SET tx_read_only = 0" if insists and user == "admin" else None,
        )

    def sql(self, *statements, user="admin"):
        """The rows of the last statement."""
        with self.connect(user) as connection:
            return ask(connection, *statements)

    def value(self, expression):
        return self.sql(f"SELECT {expression}")[0][0]

    def write(self, word, user="app"):
        self.sql(f"INSERT INTO words VALUES ('{word}')", user=user)

    def words(self):
        return {word for (word,) in self.sql("SELECT word FROM words")}

    def begin(self, write):
        """A future of a function that writes, once that has reached the binary log."""
        before = self.value("@@gtid_binlog_pos")
        future = concurrent.futures.ThreadPoolExecutor(1).submit(write)
        until(lambda: self.value("@@gtid_binlog_pos") != before, "the commit waits")
        return future

    def begin_write(self, word, user="app"):
        return self.begin(lambda: self.write(word, user))

    def start_by_hand(self, *options):
        """As the distribution would. Returns a connection of the owner of the data."""
        words = ["/usr/sbin/mariadbd", f"--defaults-file={self.config}", f"--port={PORT}"]
        subprocess.run(
            ["setsid", "-f", *words, f"--bind-address={self.address}", *options],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            check=True,
            **loopback.as_user(self.user),
        )
        until(lambda: self.as_owner("DO 0").returncode == 0, "the server answers")

    def as_owner(self, statements):
        return subprocess.run(
            ["mariadb", "--no-defaults", f"--socket={self.top}/socket", "-e", statements],
            capture_output=True,
            check=False,
        )

    def as_driver(self, *statements):
        """The guard lets this account do anything, as a server without a guard lets any."""
        login = self.data / ".failoverd/login.cnf"
        with pymysql.connect(unix_socket=f"{self.top}/socket", read_default_file=login) as link:
            return ask(link, *statements)

    def take_files(self, source):
        """Of a stopped server. Without their seal, they do not count as a restored backup."""
        ignored = shutil.ignore_patterns(".failoverd", "failoverd.seal")
        shutil.copytree(source, self.data, dirs_exist_ok=True, ignore=ignored)
        loopback.give(self.top, self.user)

    def lead(self, replica=None):
        facts = self.run("promote", WAIT_FOR=replica.name if replica else "")
        assert facts["state"] == "primary", self.output
        return facts

    def accept(self, risk):
        """Restarts the primary with a parameter, which later verbs do not have."""
        self.run("stop")
        self.run("start", **{f"PARAM_accept_{risk}": "yes"})
        self.reaches("replica")
        self.lead()


def ask(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def is_refused_with(node, words, *statements):
    """The last statement has to fail."""
    with node.connect() as connection, pytest.raises(pymysql.MySQLError) as refusal:
        ask(connection, *statements)
    return "failoverd refuses" in str(refusal.value) and words in str(refusal.value)


@pytest.fixture(name="version", scope="module", params=["installed", "11.8"])
def choose_version(request):
    """Lays the newer version over /usr, for this process and its children only."""
    if not shutil.which("mariadbd", path="/usr/sbin"):
        pytest.skip("MariaDB is not installed")
    if request.param == "installed":
        yield request.param
        return
    if not (NEWER / "complete").exists() or ctypes.CDLL(None).unshare(CLONE_NEWNS):
        pytest.skip("it needs root, and scripts/fetch-mariadb")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    layers = f"lowerdir={os.path.realpath(NEWER)}/usr:/usr"
    subprocess.run(["mount", "-t", "overlay", "overlay", "-o", layers, "/usr"], check=True)
    yield request.param
    subprocess.run(["umount", "--lazy", "/usr"], check=True)


@pytest.fixture(name="template", scope="module")
def make_template(version):
    """The files of a seeded copy that has SCHEMA."""
    with loopback.making(Node) as make, tempfile.TemporaryDirectory() as directory:
        node = make("alpha")
        node.seed()
        done = node.as_owner("; ".join(SCHEMA))
        assert done.returncode == 0, done.stderr
        node.run("stop")
        yield Path(shutil.copytree(node.data, f"{directory}/data"))


@pytest.fixture(name="make")
def make_nodes(version):
    with loopback.making(Node) as make:
        yield make


@pytest.fixture(name="pair")
def make_pair(make, template):
    """The primary alpha, which waits for the replica beta."""
    alpha, beta = make("alpha"), make("beta")
    for node in alpha, beta:
        node.take_files(template)
        node.run("start")
        node.reaches("replica")
    alpha.lead(beta)
    beta.follow(alpha)
    return alpha, beta

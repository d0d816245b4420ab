# SPDX-License-Identifier: Apache-2.0
"""Runs mariadb-backup on the primary, and sends its stream to the node that asks for a copy.

At its end, a backup takes a lock that waits for all commits. With `min_copies = 2` those commits
wait for the replica that is being built. The data cannot change in that state, so the backup runs
without the lock, and takes the position of the last completed commit.
"""

import contextlib
import json
import os
import re
import resource
import select
import socket
import subprocess
import time

import driver
import trees
from driver import Failure
from failoverd_drivers.mariadb import client, layout, places, transfer
from failoverd_drivers.mariadb.server import Server
from failoverd_drivers.mariadb.transfer import Channel

SCRATCH, LOG = "backup", "backup.log"  # in DATA/.failoverd
LOCK_WAIT_TIMEOUT = 1205
SEMI_SYNC = "Rpl_semi_sync_master_"
#: Statements that change the data before they wait, and that no recovery undoes.
LASTING = re.compile(r"\s*(XA|GRANT|REVOKE|CREATE|ALTER|DROP|RENAME|SET\s+PASSWORD)\b", re.I)
IS_ARIA = """SELECT 1 FROM information_schema.tables
    WHERE table_schema = {} AND table_name = {} AND engine = 'Aria'"""
DEADLOCK = "set min_copies = 1 for now: a non-transactional statement is waiting for this replica"


class Again(Exception):
    """Commits have started or stopped waiting, so the other kind of backup is needed."""


class Backup:
    def __init__(self, server: Server, channel: Channel, is_still: bool) -> None:
        self.server, self.channel, self.is_still = server, channel, is_still
        self.sql = server.connect()
        self.place: "dict[str, str] | None" = None

    def last_commit(self) -> dict[str, str]:
        """Unlike SHOW MASTER STATUS, this excludes waiting commits, and never blocks."""
        return self.sql.counters("Binlog_snapshot_")

    def has_waiting_commits(self) -> bool:
        return self.sql.counters(SEMI_SYNC)["wait_sessions"] != "0"

    def uses_aria(self) -> bool:
        """A write to an Aria table is not held back by BLOCK_DDL, and no recovery undoes it."""
        for table in self.sql.rows("SHOW OPEN TABLES WHERE In_use AND `Database` != 'mysql'"):
            names = (client.literal(table[column]) for column in ("Database", "Table"))
            if self.sql.rows(IS_ARIA.format(*names)):
                return True
        return False

    def block_ddl(self) -> None:
        """A backup that was killed just now keeps its lock for up to a second."""
        try:
            stages = "BACKUP STAGE START", "BACKUP STAGE BLOCK_DDL"
            self.sql.run("SET lock_wait_timeout = 3", *stages, seconds=transfer.PATIENCE / 2)
        except client.Error as error:
            if error.code != LOCK_WAIT_TIMEOUT:
                raise
            reason = DEADLOCK if self.has_waiting_commits() else "another backup has its lock"
            raise Failure(reason) from None
        self.place = self.last_commit()

    def check(self) -> None:
        before, self.place = self.place, self.last_commit()
        if not self.is_still:
            if before == self.place and self.has_waiting_commits():
                raise Again
            return
        if before != self.place:
            raise Again
        for session in self.sql.rows("SHOW PROCESSLIST"):
            if LASTING.match(session["Info"]) and not session["State"].endswith(" lock"):
                raise Failure(DEADLOCK)
        if self.has_waiting_commits() and self.uses_aria():
            raise Failure(DEADLOCK)

    def command(self) -> list[str]:
        return [
            layout.program("mariadb-backup"),
            f"--defaults-file={self.server.own(layout.LOGIN)}",
            "--backup",
            "--stream=xbstream",
            f"--socket={self.sql.value('@@socket')}",
            f"--target-dir={self.server.own(SCRATCH)}",
            f"--tmpdir={self.server.own(SCRATCH)}",
            f"--open-files-limit={resource.getrlimit(resource.RLIMIT_NOFILE)[1]}",
            *(["--no-lock", "--binlog-info=OFF"] if self.is_still else []),
        ]

    def pass_on(self, stream: int) -> None:
        due = time.monotonic() + 1
        while True:
            if select.select([stream], [], [], 1)[0]:
                if not (block := os.read(stream, transfer.BLOCK_BYTES)):
                    return
                self.channel.send(transfer.DATA, block)
            if time.monotonic() >= due:
                self.channel.send(transfer.ALIVE)
                self.check()
                due = time.monotonic() + 1

    def stream(self) -> None:
        with open(self.server.own(LOG), "wb") as log:
            child = subprocess.Popen(self.command(), stdout=subprocess.PIPE, stderr=log)
        with child:
            assert child.stdout
            try:
                self.pass_on(child.stdout.fileno())
            except BaseException:
                child.kill()
                raise
        if child.returncode:
            raise Failure(places.complaint("mariadb-backup", driver.read(self.server.own(LOG), "")))

    def run(self) -> dict[str, str]:
        """Sends the stream, and returns the GTID information that the other node needs."""
        with contextlib.closing(self.sql):
            if self.is_still:
                self.block_ddl()
            self.stream()
            facts = {"state": self.sql.value("@@gtid_binlog_state")}
            if self.is_still:
                self.check()
                assert self.place
                name, offset = client.literal(self.place["file"]), int(self.place["position"])
                facts["position"] = self.sql.value(f"IFNULL(BINLOG_GTID_POS({name}, {offset}), 0)")
            if facts.get("position") == "0":
                raise Failure("the binary log lacks the last commit")
            return facts


def send_copy(server: Server, channel: Channel) -> None:
    upgrades = {name: driver.read(server.file(name)) for name in places.UPGRADE_FILES}
    offer = {"version": server.sql.value("@@version"), "bytes": places.size(server), **upgrades}
    layout.program("mariadb-backup")
    channel.send(transfer.OFFER, json.dumps(offer).encode())
    channel.link.settimeout(None)  # the other node may have to delete its data to make room
    channel.receive()
    channel.link.settimeout(transfer.PATIENCE)
    lock = os.open(server.own(), os.O_RDONLY)
    while not trees.try_lock(lock):  # a transfer to a lost receiver will soon time out
        channel.send(transfer.ALIVE)
        time.sleep(0.2)
    is_still = server.sql.counters(SEMI_SYNC)["status"] == "ON"
    for _ in range(4):
        trees.delete(server.own(SCRATCH))
        os.mkdir(server.own(SCRATCH), 0o700)
        try:
            facts = Backup(server, channel, is_still).run()
        except Again:
            channel.send(transfer.AGAIN)
            is_still = not is_still
        else:
            return channel.send(transfer.DONE, json.dumps(facts).encode())
    raise Failure("no backup can finish, because commits wait for a replica intermittently")


def serve(server: Server, link: socket.socket, key: str) -> None:
    """Serves one request, in a child process that exits afterwards."""
    link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    link.setsockopt(socket.SOL_TCP, socket.TCP_KEEPIDLE, transfer.PATIENCE)
    channel = Channel(link, key, is_server=True)
    try:
        send_copy(server, channel)
    except (Failure, OSError) as error:
        channel.send(transfer.FAILED, str(error).encode())
    finally:
        server.hang_up()

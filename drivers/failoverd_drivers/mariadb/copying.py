# SPDX-License-Identifier: Apache-2.0
"""The verbs `rebuild` and `clear`.

The new copy is received into DATA/.failoverd/new, while the old data is left untouched. The old
files are then moved to LEAVING, and the new files take their place. Every step stays within the
data directory, which may be a mount point. The id is written last.
"""

import contextlib
import json
import os
import shutil
import socket
import ssl
import subprocess
import time

import aside
import driver
import trees
from driver import Failure, say
from failoverd_drivers.mariadb import donor, gtid, layout, maintenance, places, preflight, transfer
from failoverd_drivers.mariadb.server import Server, until
from failoverd_drivers.mariadb.transfer import Channel

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

NEW, LEAVING, OLD = "new", "leaving", "old"  # directories in DATA/.failoverd
# Files in the data directory.
UNFINISHED = "failoverd.unfinished"  # without an id, the data is only a part of the primary's
WAS_KEPT = "failoverd.kept"  # data that an operator has put back is always kept again
#: MariaDB 11.1 has renamed the files that describe a backup.
BACKUP_FILES = ("xtrabackup_", "mariadb_backup_")
CONNECT, SHUTDOWN = 3, 60  # seconds
SPARE_BYTES = 64 << 20


def megabytes(count: int) -> str:
    return f"{count >> 20} MB"


def connect(node: str) -> Channel:
    """The source address is set, because the primary may refuse the kernel's choice."""
    nodes, errors = driver.nodes(), ["it is not a node of the role"]

    def attempt() -> "socket.socket | None":
        for own, other in zip(nodes[driver.variable("NODE")], nodes.get(node, [])):
            try:
                return socket.create_connection((other, donor.port()), CONNECT, (own, 0))
            except OSError as error:
                errors.append(error.strerror or "no answer")
        return None

    if not (link := until(attempt, CONNECT)):  # a new primary listens only after a moment
        raise Failure(f"open port {donor.port()} (param.copy_port) to this node: {errors[-1]}")
    try:
        return Channel(link, donor.key(), is_server=False)
    except ssl.SSLCertVerificationError:
        raise Failure("it has another secret, or data with another id") from None


def check_version(theirs: str) -> None:
    """Only the same release can prepare a backup."""
    for name in ("mariadbd", "mariadb-backup"):
        words = layout.output_of(name, "--no-defaults", "--version").split()
        own = next(word for word in words if "-MariaDB" in word)
        if own.split(".")[:2] != theirs.split(".")[:2]:
            raise Failure(
                f"it runs MariaDB {theirs.partition('-')[0]}, but {name} is"
                f" {own.partition('-')[0]} here: install the same release"
            )


def discard(path: str) -> None:
    if os.path.lexists(path):
        with driver.Heartbeat(f"removing {path}"):
            trees.delete(path)


def must_keep(server: Server) -> bool:
    if os.path.exists(server.own(LEAVING)):  # a killed run has moved the marker files
        return True
    if not server.data_id():
        return not server.has(UNFINISHED)
    is_watched = not any(map(server.has, (WAS_KEPT, layout.ALTERED)))
    return aside.is_unexpected(server.data_id()) or not is_watched


def put_aside(server: Server) -> None:
    """Moves the files in LEAVING to a permanent directory under `aside`."""
    data_id = driver.read(server.own(f"{LEAVING}/{layout.ID}"), "").strip()
    if data_id:
        aside.report(server.own())
        driver.write(server.own(f"{LEAVING}/{WAS_KEPT}"), "")
    place = aside.name(server.own().rstrip("/"), data_id != driver.variable("DATA_ID"))
    os.makedirs(os.path.dirname(place), 0o700, exist_ok=True)
    trees.move_entry(server.own(LEAVING), place)
    say(f"the earlier data is kept in {place}")


def vacate(server: Server) -> None:
    """Empties the data directory. Data that need not be kept is moved to OLD or deleted."""
    if not server.data_id() and server.has(UNFINISHED):
        for path in set(places.of_data(server)) - {server.file(UNFINISHED)}:
            discard(path)
    driver.remove(server.file(UNFINISHED))
    maintenance.save(server)
    is_kept, leaving = must_keep(server), server.own(LEAVING)
    for path in places.of_data(server):
        target = f"{leaving}/{os.path.basename(path)}"
        if os.path.lexists(target):  # an operator has put other data here since a killed run
            put_aside(server)
        os.makedirs(leaving, 0o700, exist_ok=True)
        driver.sync(server.own())
        with driver.Heartbeat(f"moving {path}"):
            trees.move_entry(path, target)
    driver.sync(server.data)
    if is_kept and os.path.exists(leaving):
        put_aside(server)
    elif os.path.exists(leaving):
        discard(server.own(OLD))
        trees.move_entry(leaving, server.own(OLD))


def check_movable(server: Server) -> None:
    for path in places.of_data(server):
        if trees.is_mount_point(path):
            raise Failure(f"{path} is a mount point, and cannot be replaced: unmount it")
        for directory in filter(os.path.isdir, (os.path.dirname(path), path)):
            if not os.access(directory, os.W_OK):
                raise Failure(f"{directory} cannot be changed: give it to the server's user")


def make_room(server: Server, wanted: int) -> None:
    """Data that need not be kept is deleted before the copy only if there is no other way."""
    device = os.stat(server.data).st_dev
    elsewhere = (os.lstat(path) for path in places.of_data(server))
    wanted += sum(each.st_size for each in elsewhere if each.st_dev != device)
    lacking = wanted + wanted // 20 + SPARE_BYTES - shutil.disk_usage(server.data).free
    if lacking <= 0:
        return
    lacking -= trees.size_of(server.own(OLD)) + (0 if must_keep(server) else places.size(server))
    if lacking > 0:
        raise Failure(f"free {megabytes(lacking)} more in the data directory for the copy")
    if not must_keep(server):
        vacate(server)
    discard(server.own(OLD))


def run(lock: int, name: str, *arguments: str, script: str = "") -> "str | None":
    """Runs a program, and returns its error message if it fails. A recovery can be silent for a
    long time, so progress is reported for as long as the program uses CPU time."""
    with open(os.memfd_create("output"), "w+", errors="replace") as output:
        child = subprocess.Popen(
            [layout.program(name), *arguments],
            stdin=subprocess.PIPE,
            stdout=output,
            stderr=output,
            pass_fds=[lock],
            env=layout.environment(),
        )
        assert child.stdin
        with contextlib.suppress(BrokenPipeError), child.stdin:
            child.stdin.write(script.encode())
        ticks: list[str] = []
        while not until(lambda: child.poll() is not None, 1):
            before, ticks = ticks, driver.read(f"/proc/{child.pid}/stat", "").split()[13:15]
            if ticks != before:
                say("preparing the copy")
        output.seek(0)
        return places.complaint(name, output.read()) if child.returncode else None


def receive(server: Server, channel: Channel, total: int, lock: int) -> "dict[str, str] | None":
    """Unpacks one stream into NEW. Returns its metadata, or None if the transfer restarts."""
    discard(server.own(NEW))
    os.mkdir(server.own(NEW), 0o700)
    command = [layout.program("mbstream"), "-x", "-C", server.own(NEW)]
    count, due = 0, 0.0
    with open(os.memfd_create("output"), "w+", errors="replace") as output:
        child = subprocess.Popen(command, stdin=subprocess.PIPE, stderr=output, pass_fds=[lock])
        kind, content = transfer.DATA, b""
        with contextlib.suppress(BrokenPipeError), child:
            assert child.stdin
            while kind == transfer.DATA:
                child.stdin.write(content)
                count += len(content)
                if time.monotonic() >= due:
                    due = time.monotonic() + 1
                    say(f"copied {megabytes(count)} of about {megabytes(max(total, count))}")
                kind, content = channel.receive()
        if kind == transfer.AGAIN:
            return None
        if child.wait() or kind != transfer.DONE:
            output.seek(0)
            raise Failure(places.complaint("mbstream", output.read()))
    facts: dict[str, str] = json.loads(content)
    return facts


def fetch(server: Server, node: str, lock: int) -> "dict[str, Any]":
    """Changes nothing before the primary has answered, and the copy is known to fit."""
    with contextlib.closing(connect(node)) as channel:
        offer = json.loads(channel.receive()[1])
        check_version(offer["version"])
        make_room(server, offer["bytes"])
        if server.data_id():
            driver.write(server.file(layout.DIVERGED), "a rebuild was started but has not finished")
        channel.send(transfer.BEGIN)
        while (facts := receive(server, channel, offer["bytes"], lock)) is None:
            say("starting again, because commits have started or stopped waiting for a replica")
    return {**offer, **facts}


def position_of(new: str) -> str:
    """The line has the name of a binary log, an offset, and the GTIDs if there are any."""
    for stem in BACKUP_FILES:
        if line := driver.read(f"{new}/{stem}binlog_info"):
            return "".join(line.split("\t")[2:]).strip()
    raise Failure("the backup does not have its position in the binary log")


def prepare(server: Server, facts: "dict[str, Any]", lock: int) -> str:
    """Turns the backup in NEW into a usable data directory, and returns its position."""
    new = server.own(NEW)
    position: str = facts["position"] if "position" in facts else position_of(new)
    for database in places.listing(new):
        for path in places.listing(database):
            if path.endswith(".isl"):  # a table with DATA DIRECTORY stays with its database
                os.unlink(path)
    say("preparing the copy")
    if complaint := run(
        lock, "mariadb-backup", "--no-defaults", "--prepare", f"--target-dir={new}"
    ):
        raise Failure(complaint)
    for path in places.listing(new):
        name = os.path.basename(path)
        if os.path.isfile(path) and name.startswith((*BACKUP_FILES, "backup-my.cnf")):
            os.unlink(path)
    for name in filter(facts.get, places.UPGRADE_FILES):
        driver.write(f"{new}/{name}", facts[name])
    trees.sync_tree(new)
    return position


def move_in(server: Server) -> None:
    driver.write(server.file(UNFINISHED), "")
    for path in sorted(places.listing(server.own(NEW)), key=lambda path: path.endswith("/mysql")):
        name = os.path.basename(path)
        home = server.data if os.path.isdir(path) else places.home_of(server, name)
        with driver.Heartbeat(f"moving {path}"):
            trees.move_entry(path, f"{home}/{name}")
    os.rmdir(server.own(NEW))


def bootstrap(server: Server, lock: int, *options: str, script: str = "") -> "str | None":
    """Runs the server once, without clients and without a binary log."""
    given = *layout.defaults(), *driver.param("options", "").split(), f"--datadir={server.data}"
    return run(lock, "mariadbd", *given, "--bootstrap", "--skip-log-bin", *options, script=script)


def adapt(server: Server, facts: "dict[str, Any]", lock: int) -> None:
    if "position" in facts:
        # The commits that waited come after the position, so the replica will receive them. Only
        # the next start shows whether they were rolled back; this run may fail in either case.
        bootstrap(server, lock, "--tc-heuristic-recover=ROLLBACK")
    if statements := maintenance.statements(server):
        if complaint := bootstrap(server, lock, script=statements):
            raise Failure(complaint)


def set_position(server: Server, position: str, state: str) -> None:
    """`state` has the last GTID of each earlier run of a server, which identify the history."""
    last = {each[0]: each for each in gtid.parse(position)}
    earlier = [each for each in gtid.parse(state) if each[2] < last.get(each[0], (0, 0, 0))[2]]
    with driver.Heartbeat("starting the copy"):
        try:
            server.start_alone()
            server.sql.run(
                "RESET MASTER",
                f"SET GLOBAL gtid_binlog_state = '{gtid.join([*earlier, *last.values()])}'",
                f"SET GLOBAL gtid_slave_pos = '{gtid.join([*last.values()])}'",
                seconds=SHUTDOWN,
            )
        finally:
            server.stop()


def begin(server: Server) -> int:
    """Returns a lock that child programs inherit, and hold even if they outlive this run."""
    preflight.check(server)
    os.makedirs(server.data, 0o700, exist_ok=True)
    driver.check_writable(server.data)
    check_movable(server)
    server.claim()
    lock = os.open(server.own("rebuild.lock"), os.O_RDWR | os.O_CREAT, 0o600)
    with driver.Heartbeat("waiting for the programs of an earlier run"):
        if not until(lambda: trees.try_lock(lock), CONNECT):
            raise Failure("an earlier copy into the data directory is still running")
    discard(server.own(NEW))
    with driver.Heartbeat("stopping the server"):
        server.stop(SHUTDOWN)
    return lock


def rebuild(server: Server) -> None:
    node = driver.variable("PRIMARY")
    if not node or not driver.variable("DATA_ID"):
        raise Failure("FAILOVERD_PRIMARY and FAILOVERD_DATA_ID have to be set")
    if reason := driver.read(server.file(layout.DIVERGED)):
        say(f"the copy has to be replaced: {reason}")
    lock = begin(server)
    try:
        facts = fetch(server, node, lock)
        position = prepare(server, facts, lock)
    except (Failure, OSError) as error:
        discard(server.own(NEW))
        raise Failure(f"cannot copy from {node}: {error}") from None
    vacate(server)
    move_in(server)
    adapt(server, facts, lock)
    set_position(server, position, facts["state"])
    discard(server.own(OLD))
    driver.remove(server.own(layout.WRITER))
    server.mark()
    for path in (server.file(UNFINISHED), server.own(maintenance.SAVED)):
        driver.remove(path)


def clear(server: Server) -> None:
    aside.clear(server.own())

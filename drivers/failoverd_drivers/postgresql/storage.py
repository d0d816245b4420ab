# SPDX-License-Identifier: Apache-2.0
"""Makes room for a new copy where a rename cannot: in a mount point, or with tablespaces.

No old data is kept inside these directories, because pg_rewind would delete it there.
"""

import os
import shutil
import time

import driver
from driver import Failure, say
from failoverd_drivers.postgresql import layout
from trees import delete, is_mount_point, move_entry, size_of

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Collection

    from failoverd_drivers.postgresql.server import Server


def unused(stem: str) -> str:
    """Returns an unused path that consists of `stem` and the current time."""
    name = f"{stem}-{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"
    return next(name + "+" * n for n in range(100) if not os.path.lexists(name + "+" * n))


def can_rename(path: str) -> bool:
    return not is_mount_point(path) and os.access(os.path.dirname(path), os.W_OK)


def tablespaces(data: str) -> dict[str, str]:
    """Returns the target of each tablespace link, by the link's path."""
    links = filter(os.path.islink, layout.entries(data + "/pg_tblspc"))
    return {link: os.readlink(link) for link in links}


def keep_aside(server: "Server", locations: "Collection[str]") -> None:
    """Moves the contents of the data directory and of these tablespaces aside. Each run has its own
    destination, so nothing is overwritten, and the data counts as incomplete in the meantime."""
    place = unused(server.stem() + ".kept")
    suffix = place.removeprefix(server.stem())
    targets = {
        each: each + suffix if can_rename(each) else place + each.replace("/", "-")
        for each in locations
    }
    moves = {
        old: new for old, new in {**targets, server.data: place}.items() if layout.entries(old)
    }
    needed = sum(size_of(old) for old in moves if not can_rename(old))
    if needed > shutil.disk_usage(os.path.dirname(place)).free:
        raise Failure(f"{place} has no room for the earlier data: save it, and empty {server.data}")
    driver.write(server.beside(layout.REWINDING), layout.MUST_KEEP)
    for old, new in moves.items():
        os.mkdir(new, 0o700)
        driver.sync(os.path.dirname(new))
        for path in layout.entries(old):
            move_entry(path, f"{new}/{os.path.basename(path)}")
        driver.sync(old)
        for link, location in tablespaces(server.data).items():
            if location == old:
                os.unlink(link)
                os.symlink(new, link)
        say(f"the earlier data is kept in {new}")


def discard(server: "Server", locations: "Collection[str]") -> None:
    """Deletes the contents of the data directory and of these tablespaces."""
    driver.write(server.beside(layout.REWINDING), "")
    if os.path.islink(server.file("pg_wal")):
        shutil.rmtree(os.path.realpath(server.file("pg_wal")), ignore_errors=True)
    for directory in (*locations, server.data):
        for path in layout.entries(directory):
            delete(path)


def check_location(server: "Server", location: str, version: str) -> None:
    """Checks that a tablespace directory is writable and has only PostgreSQL's files. pg_basebackup
    needs it empty, and the driver must not move other files."""
    layout.remove_lost_and_found(location)
    try:
        os.makedirs(location, 0o700, exist_ok=True)
        driver.check_writable(location)
    except (Failure, OSError) as error:
        raise Failure(f"tablespace {location}: {error}") from None
    if os.path.commonpath([os.path.realpath(location), server.data]) == server.data:
        raise Failure(f"tablespace {location} is inside the data directory: move it")
    for path in layout.entries(location):
        if not os.path.basename(path).startswith(f"PG_{version}_"):
            raise Failure(f"{path} is in the way of a tablespace: move it")


def make_room(server: "Server", wanted: "Collection[str]", version: str, keep: bool) -> None:
    """Empties the data directory, its tablespaces, and the locations in `wanted`. Files there that
    the data does not refer to are kept, unless a killed copy has listed them in REWINDING."""
    own = {each for each in tablespaces(server.data).values() if ".kept-" not in each}
    for location in {*own, *wanted}:
        check_location(server, location, version)
    with driver.Heartbeat("making room for the new copy"):
        if not keep:
            begun = driver.read(server.beside(layout.REWINDING), "").splitlines()
            discard(server, own | set(begun) & set(wanted))
        keep_aside(server, {*own, *wanted})
    driver.write(server.beside(layout.REWINDING), "\n".join(wanted))

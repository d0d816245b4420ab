# SPDX-License-Identifier: Apache-2.0
"""Retains a hard link to each relay log until the replica has applied it.

The server deletes its relay logs on RESET SLAVE, on CHANGE MASTER, and on START SLAVE if both
threads were stopped, although it has acknowledged the commits in them. A hard link needs no space,
and grows with the log. The links are numbered in the order in which the logs were written.
"""

import os

import driver
from failoverd_drivers.mariadb import binlog, layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

    from failoverd_drivers.mariadb.gtid import Gtid

INDEX = layout.RELAY + ".index"


def logs(server: layout.Layout) -> list[str]:
    """The paths of the relay logs that the server knows."""
    return [os.path.join(server.data, name) for name in driver.read(server.file(INDEX), "").split()]


def links(server: layout.Layout) -> list[str]:
    """The paths of the retained logs, oldest first."""
    names = (name for name in os.listdir(server.data) if name.startswith(layout.RETAINED))
    return list(map(server.file, sorted(names)))


def update(server: layout.Layout) -> list[str]:
    """Links the relay logs that are new, and returns all links."""
    found = links(server)
    inodes = {os.stat(path).st_ino for path in found}
    for path in logs(server):
        number = int(found[-1].rpartition(".")[2]) + 1 if found else 1
        try:
            if os.stat(path).st_ino not in inodes:
                os.link(path, link := server.file(f"{layout.RETAINED}{number:012}"))
                driver.sync(server.data)
                found.append(link)
        except FileNotFoundError:  # the server has just deleted the log
            continue
    return found


def prune(server: layout.Layout, is_applied: "Callable[[Gtid], bool]") -> bool:
    """Removes the links to logs that the server has applied and deleted. Returns whether the server
    has deleted a log without applying it."""
    for path in update(server):
        if os.stat(path).st_nlink > 1:
            return False
        last = {each[0]: each for each in binlog.gtids(path)}
        if not all(map(is_applied, last.values())):
            return True
        os.unlink(path)
    return False


def restore(server: layout.Layout, wanted: list[str]) -> str:
    """Makes these links the only relay logs, and returns the name of the first. The server must
    have no relay log open, as after RESET SLAVE ALL."""
    for path in logs(server):
        driver.remove(path)
    names = [f"{layout.RELAY}.{number:06}" for number in range(1, len(wanted) + 1)]
    for path, name in zip(wanted, names):
        driver.remove(server.file(name))
        os.link(path, server.file(name))
    driver.write(server.file(INDEX), "".join(f"./{name}\n" for name in names))
    return names[0]


def clear(server: layout.Layout) -> None:
    """Removes all links. One that returns after a power cut holds only applied transactions."""
    for path in links(server):
        os.unlink(path)

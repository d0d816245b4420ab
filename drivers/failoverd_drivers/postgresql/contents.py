# SPDX-License-Identifier: Apache-2.0
"""What the files of a copy reveal about its contents: whether it has user data."""

import os

import driver
from driver import Failure
from failoverd_drivers.postgresql import layout
from failoverd_drivers.postgresql.server import SHUT_DOWN

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

#: initdb gives only lower numbers to objects and their files.
FIRST_USER_OID = 16384
LARGE_OBJECTS = "2613"


def databases(server: "Server") -> list[str]:
    """Returns the directories with the files of tables, in all tablespaces."""
    spaces = [
        version
        for link in layout.entries(server.file("pg_tblspc"))
        for version in layout.entries(link)
        if os.path.basename(version).startswith("PG_")
    ]
    return [path for space in (server.file("base"), *spaces) for path in layout.entries(space)]


def is_users(path: str) -> bool:
    name = os.path.basename(path)
    if name == LARGE_OBJECTS:
        return os.path.getsize(path) > 0
    return name.isdigit() and int(name) >= FIRST_USER_OID


def is_half_upgraded(server: "Server") -> bool:
    """Returns whether the last server on this data was that of a pg_upgrade which has failed. Such
    a run leaves its logs. It sets the transaction counter before it creates any table, and the OID
    counter after it has transferred them all."""
    options = server.file("postmaster.opts")
    if '"-b"' not in driver.read(options, ""):
        return False
    for run in layout.entries(server.file("pg_upgrade_output.d"))[-1:]:
        commands = driver.read(run + "/log/pg_upgrade_utility.log", "")
        if 'pg_resetwal" -f -x ' in commands and 'pg_resetwal" -o ' not in commands:
            ended_at = os.path.getmtime(run + "/log/pg_upgrade_server.log")
            return ended_at >= os.path.getmtime(options)
    return False


def has_user_objects(server: "Server") -> "bool | None":
    """Returns whether there are objects without a file, such as roles or functions; None if that is
    unknown."""
    if server.postmaster():
        return server.sql.holds(f"""
            EXISTS (SELECT FROM pg_depend WHERE objid >= {FIRST_USER_OID}) OR
            EXISTS (SELECT FROM pg_roles WHERE oid >= {FIRST_USER_OID})""")
    if server.control()[1] != SHUT_DOWN:
        return None  # the WAL may have anything
    next_oid = int(server.control_data()["Latest checkpoint's NextOID"])
    return False if next_oid <= FIRST_USER_OID else None


def has_user_data(server: "Server") -> "bool | None":
    """Returns None if that is unknown. A failure must not cost the status."""
    try:
        if is_half_upgraded(server):
            return False
        directories = databases(server)
        files = (file for directory in directories for file in layout.entries(directory))
        if any(map(is_users, directories)) or any(map(is_users, files)):
            return True
        return None if server.has_id or server.has(layout.SIGNAL) else has_user_objects(server)
    except (Failure, OSError, KeyError):
        return None

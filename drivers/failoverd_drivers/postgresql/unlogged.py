# SPDX-License-Identifier: Apache-2.0
"""Keeps unlogged tables out of the role's data, unless their loss in a takeover is accepted.

The shim refuses new ones in data that has the mark REFUSES_UNLOGGED. New data gets the mark at its
seed. Data of version 0.10.0 gets it when the primary is restarted in place, the last step of the
upgrade: until then an application may depend on such tables, and members may reject the parameter.
"""

import os

from driver import Failure
from failoverd_drivers.postgresql import contents, layout
from failoverd_drivers.postgresql.shim import ACCEPT_UNLOGGED, allows_unlogged_tables

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

#: For each database directory, when it last changed, and whether it then had an unlogged table.
_known: dict[str, tuple[int, bool]] = {}


def exist(server: "Server") -> bool:
    """Returns whether there are unlogged tables, each of which has a file that ends in _init. Only
    directories that have changed are listed again."""
    known = dict(_known)
    _known.clear()
    for path in contents.databases(server):
        changed_at = os.stat(path).st_mtime_ns
        if known.get(path, (0, False))[0] != changed_at:
            known[path] = changed_at, any(name.endswith("_init") for name in layout.entries(path))
        _known[path] = known[path]
    return any(has_any for _, has_any in _known.values())


def are_at_risk(server: "Server") -> bool:
    return not allows_unlogged_tables() and exist(server)


def check_new_data(server: "Server") -> None:
    """Raises Failure if data that has never been a role's has unlogged tables. A backup of the
    role's data passes, because a restore has no rows in them."""
    if server.has(layout.ID) or server.has(layout.RESTORING):
        return
    if are_at_risk(server):
        raise Failure(
            f"a takeover empties unlogged tables: make them logged, or add {ACCEPT_UNLOGGED}"
        )
    server.refuse_unlogged_tables()

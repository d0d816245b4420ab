# SPDX-License-Identifier: Apache-2.0
"""Keeps new data of a resource from silently dropping the safeguards that its last data had.

pg_upgrade carries no settings over, and the upgraded data is in another directory. So the record is
in the user's home, under the name of the resource. The driver does not apply the settings itself:
an unrelated database would then write into the archive of the former one.
"""

import os

import driver
from driver import Failure
from failoverd_drivers.postgresql import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

#: Each safeguard, with its default, which gives it up.
SAFEGUARDS = {"archive_mode": "off", "synchronous_commit": "on"}


def record() -> str:
    import pwd

    return f"{pwd.getpwuid(os.getuid()).pw_dir}/.failoverd-{driver.variable('RESOURCE')}"


def remember(server: "Server") -> None:
    """Records the safeguards of a running server, if its user has a home to write to."""
    own = {
        "archive_mode": server.sql.value("SHOW archive_mode"),
        "synchronous_commit": server.commit_level(),
    }
    lines = [layout.setting_line(*each) for each in own.items() if each not in SAFEGUARDS.items()]
    try:
        if lines:
            origin = {"system": str(server.control()[0]), "config": server.config}
            lines += [layout.setting_line(*each) for each in origin.items()]
            driver.write(record(), "\n".join([*lines, ""]))
        else:
            driver.remove(record())
    except OSError:
        pass


def check(server: "Server") -> None:
    """Raises Failure if the data is another database cluster than the recorded one, and its
    settings do not mention one of that cluster's safeguards."""
    former = layout.read_settings(record()) if os.access(record(), os.R_OK) else {}
    if former.get("system") == str(server.control()[0]):
        return
    for name, default in SAFEGUARDS.items():
        if name in former and name not in server.settings():
            raise Failure(
                f"the former data had {name} = {former[name]}: copy its settings to "
                f"{server.config}, or add `{name} = {default}` there"
            )

# SPDX-License-Identifier: Apache-2.0
"""The verb `reload`. It fails if the server would not start again with its present files."""

from driver import Failure
from failoverd_drivers.postgresql import mistakes, preflight, tls
from failoverd_drivers.postgresql.server import ANSWER, signal, until

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

LOADED_AT = "SELECT pg_conf_load_time()"


def invalid_setting(server: "Server") -> "str | None":
    """Returns the server's complaint about an invalid setting, or None. pg_file_settings is not
    enough: it has the same message for a wrong value and for one that needs a restart."""
    code, text = server.run("postgres", "-C", "port", *server.arguments())
    return (text.partition(":  ")[2] or text).partition("\n")[0] if code else None


def reload(server: "Server") -> None:
    tls.provide(server)
    for check in mistakes.blocking, invalid_setting, preflight.obstacle:
        if mistake := check(server):
            raise Failure(mistake)
    before = server.sql.value(LOADED_AT)
    server.signal(signal.SIGHUP)
    if not until(lambda: server.sql.value(LOADED_AT) != before, ANSWER):
        raise Failure("the server has not reloaded its configuration")
    server.connect()  # the new rules may refuse the driver

# SPDX-License-Identifier: Apache-2.0
"""Connections to a server, through PyMySQL. All values are text, and all errors are failures."""

import os
import select
import site
import sys

from driver import Failure
from health import Silent

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# The driver runs without the `site` module, because its package search is slow.
sys.path += site.getsitepackages()
# PyMySQL would load this large package in each verb, for logins that only MySQL has.
sys.modules.setdefault("cryptography", None)  # type: ignore[arg-type]
try:
    import pymysql  # type: ignore[import-untyped,unused-ignore]
except ImportError:
    raise Failure("PyMySQL is not installed: install the package python3-pymysql") from None

#: The administrator's global settings must not change what the driver's statements do.
SESSION = (
    "SET sql_log_bin = 0, sql_mode = '', lock_wait_timeout = 1, max_statement_time = 0,"
    " wait_timeout = 31536000, sql_select_limit = DEFAULT, autocommit = 1, tx_read_only = 0,"
    " sql_log_off = 1, slow_query_log = 0"  # some statements contain passwords
)
#: A flag of COM_BINLOG_DUMP: the server ends the stream at the end of the log.
DUMP_NON_BLOCK = 1


class Error(Failure):
    """`code` is the MariaDB error number."""

    def __init__(self, who: str, cause: Exception) -> None:
        has_code = len(cause.args) == 2 and isinstance(cause.args[0], int)
        self.code: int = cause.args[0] if has_code else 0
        super().__init__(f"{who}: {cause.args[1] if has_code else cause}")


class Timeout(Error, Silent):
    pass


def error_of(who: str, cause: Exception) -> Error:
    return (Timeout if "timed out" in str(cause) else Error)(who, cause)


class Link(pymysql.connections.Connection):  # type: ignore[misc,unused-ignore]
    def _request_authentication(self) -> None:
        """PyMySQL would log in without TLS if the server offers none."""
        this: Any = self
        if this.ssl and not this.server_capabilities & pymysql.constants.CLIENT.SSL:
            raise pymysql.OperationalError(2026, "it offers no TLS")
        base: Any = pymysql.connections.Connection
        base._request_authentication(self)


class Connection:
    """`who` names the server in errors. No answer may take longer than `seconds`."""

    def __init__(self, who: str, seconds: float, **keywords: "Any") -> None:
        self.who, self.seconds = who, seconds
        limits = dict.fromkeys(("connect_timeout", "read_timeout", "write_timeout"), seconds)
        keywords = {"conv": {}, "autocommit": None, "charset": "utf8mb4", **limits, **keywords}
        try:
            self.link: Any = Link(**keywords)
        except (pymysql.MySQLError, OSError) as error:
            raise error_of(who, error) from None

    def rows(self, statement: str, seconds: "float | None" = None) -> list[dict[str, str]]:
        """Runs one statement. NULL becomes an empty string."""
        self.link._read_timeout = seconds or self.seconds
        try:
            with self.link.cursor() as cursor:
                cursor.execute(statement)
                names = [column[0] for column in cursor.description or ()]
                return [dict(zip(names, map(text, row))) for row in cursor.fetchall()]
        except (pymysql.MySQLError, OSError) as error:
            raise error_of(self.who, error) from None

    def run(self, *statements: str, seconds: "float | None" = None) -> None:
        for statement in statements:
            self.rows(statement, seconds)

    def query(self, statement: str) -> list[list[str]]:
        """The rows as lists of values. The column names must be unique."""
        return [list(row.values()) for row in self.rows(statement)]

    def row(self, statement: str) -> dict[str, str]:
        """The first row, which is empty if there is none."""
        return next(iter(self.rows(statement)), {})

    def value(self, expression: str) -> str:
        return self.query("SELECT " + expression)[0][0]

    def variables(self, *names: str) -> dict[str, str]:
        return self.row("SELECT " + ", ".join(f"@@global.{name} AS `{name}`" for name in names))

    def counters(self, prefix: str) -> dict[str, str]:
        """The status variables that begin with `prefix`, keyed by the rest of the name."""
        rows = self.query(f"SHOW GLOBAL STATUS LIKE '{prefix}%'")
        return {name[len(prefix) :]: value for name, value in rows}

    def read_binlog(self, name: str, offset: int) -> None:
        """Reads the binary log from this place to its end, and discards the events."""
        request = offset.to_bytes(4, "little") + DUMP_NON_BLOCK.to_bytes(2, "little") + bytes(4)
        try:
            self.link._execute_command(
                pymysql.constants.COMMAND.COM_BINLOG_DUMP, request + os.fsencode(name)
            )
            while not self.link._read_packet().is_eof_packet():
                pass
        except (pymysql.MySQLError, OSError) as error:
            raise error_of(self.who, error) from None

    def is_idle(self) -> bool:
        """False if the connection has failed, or if the server has closed it."""
        return self.link.open and not select.select([self.link._sock], [], [], 0)[0]

    def close(self) -> None:
        if self.link.open:
            self.link.close()


def text(value: "str | bytes | None") -> str:
    return value.decode(errors="replace") if isinstance(value, bytes) else value or ""


def literal(value: str) -> str:
    return "'" + value.replace("\\", "\\\\").replace("'", "''") + "'"


def identifier(name: str) -> str:
    return "`" + name.replace("`", "``") + "`"

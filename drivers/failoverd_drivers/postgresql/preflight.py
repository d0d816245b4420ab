# SPDX-License-Identifier: Apache-2.0
"""Finds configuration errors that a running server tolerates, but that prevent its next start."""

import os

from failoverd_drivers.postgresql import shim, tls
from failoverd_drivers.postgresql.configuration import TLS_FILES

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server


def bad_rule(server: "Server") -> "str | None":
    return server.sql.value("""
        SELECT 'pg_hba.conf:' || line_number || ': ' || coalesce(error, 'it is not valid')
        FROM pg_hba_file_rules WHERE type IS NULL""")


def bad_value(server: "Server") -> "str | None":
    """Returns a problem if a setting has an invalid value. Settings that need a restart are
    skipped, because their invalid values look like a pending restart."""
    return server.sql.value("""
        SELECT 'the value of ' || s.name || ' would prevent the next start'
        FROM pg_file_settings f JOIN pg_settings s ON s.name = lower(f.name)
        WHERE error IS NOT NULL AND context <> 'postmaster'""")


def is_missing(path: str) -> bool:
    """Returns whether a file is known to be unreadable. A file in a directory that the driver
    cannot enter does not count: the sandbox may hide a directory that the server sees."""
    return os.access(os.path.dirname(path), os.X_OK) and not os.access(path, os.R_OK)


def missing_library(server: "Server") -> "str | None":
    settings = server.settings()
    names = settings.get("shared_preload_libraries", "").replace('"', "").split(",")
    places = settings.get("dynamic_library_path", "$libdir").split(":")
    for name in filter(None, map(str.strip, names)):
        own = server.sql.value("SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'")
        paths = [name] if "/" in name else [f"{place}/{name}" for place in places]
        files = [path.replace("$libdir", own) + suffix for path in paths for suffix in ("", ".so")]
        if all(is_missing(os.path.join(server.data, file)) for file in files):
            return f"the library {name} is missing, which would prevent the next start"
    return None


def missing_tls_file(server: "Server") -> "str | None":
    settings = server.settings()
    for name in sorted(TLS_FILES) if tls.is_on(settings.get("ssl", "")) else ():
        if settings.get(name) and is_missing(os.path.join(server.data, settings[name])):
            return f"{name} cannot be read, which would prevent the next start"
    return None


def open_key(server: "Server") -> "str | None":
    """Returns a problem if other users may read the TLS key. A reload only keeps the old key."""
    settings = server.settings()
    path = os.path.join(server.data, settings.get("ssl_key_file", "server.key"))
    if not tls.is_on(settings.get("ssl", "")) or not os.path.exists(path):
        return None
    found = os.stat(path)
    is_open = found.st_mode & (0o077 if found.st_uid == os.getuid() else 0o037)
    return "the mode of ssl_key_file would prevent the next start" if is_open else None


def unfit_for_slots(server: "Server") -> "str | None":
    settings = server.settings()
    level, limit = settings.get("wal_level", "").lower(), settings.get("max_replication_slots", "")
    count, name = server.sql.row("""
        SELECT count(*), min(slot_name::text) FILTER (WHERE slot_type = 'logical')
        FROM pg_replication_slots WHERE NOT temporary""")
    if level == "minimal":
        return "wal_level = minimal would prevent the next start"
    if name and level != "logical":
        return f"the slot {name} needs wal_level = logical for the next start"
    is_exceeded = limit.isdigit() and int(count) > int(limit)
    return "there are more slots than max_replication_slots" if is_exceeded else None


def no_senders(server: "Server") -> "str | None":
    is_off = server.settings().get("max_wal_senders") == "0"
    return "max_wal_senders = 0 would prevent the next start" if is_off else None


def too_many_prepared(server: "Server") -> "str | None":
    limit = server.settings().get("max_prepared_transactions", "0")
    count = int(server.sql.value("SELECT count(*) FROM pg_prepared_xact()"))
    is_exceeded = limit.isdigit() and count > int(limit)
    return "more transactions are prepared than max_prepared_transactions" if is_exceeded else None


def has_data_moved(server: "Server") -> bool:
    """Returns whether the configuration names another data directory than the one in use."""
    path = server.settings().get("data_directory", server.data)
    return os.path.realpath(os.path.join(server.data, path)) != server.data


def moved_primary(server: "Server") -> "str | None":
    """Returns a problem if a primary would restart with other data. A replica may do that."""
    is_moved = has_data_moved(server) and not server.sql.holds("pg_is_in_recovery()")
    return "data_directory has changed: undo that, or stop the role" if is_moved else None


def moved_replica(server: "Server") -> "str | None":
    is_moved = has_data_moved(server)
    return "data_directory has changed: undo that, or restart failoverd" if is_moved else None


def obstacle(server: "Server") -> "str | None":
    """Returns the first problem that would prevent the next start, or None."""
    checks = (
        moved_primary,
        bad_rule,
        bad_value,
        missing_library,
        shim.missing_library,
        missing_tls_file,
        open_key,
        unfit_for_slots,
        no_senders,
        shim.overruling_option,
        too_many_prepared,
    )
    return next(filter(None, (check(server) for check in checks)), None)

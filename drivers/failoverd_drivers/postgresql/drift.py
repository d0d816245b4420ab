# SPDX-License-Identifier: Apache-2.0
"""Finds differences between a replica and its primary that clients would meet after a takeover.

A description has a line for each fact, with three fields: a kind, a name and a value.
"""

import time

import driver
from driver import Failure
from failoverd_drivers import comparison
from failoverd_drivers.postgresql import access, consumers, layout, logical, shim, unlogged
from failoverd_drivers.postgresql.server import AT_LEAST, Progress, literal

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator

    from failoverd_drivers.postgresql.server import Server

    Description = dict[str, dict[str, str]]

KINDS = "server", "setting", "filed", "rule", "mapping", "slot", "consumer", "loss", "all"
#: Commands that let archive_mode be on before there is an archive.
PLACEHOLDERS = ":", "cd .", "exit 0", "true", "/bin/true", "/usr/bin/true"
#: The seconds within which a replica compares itself with a new description; see upkeep.py.
NEWS = 8
#: Limits that may be higher on a replica than on its primary.
LIMITS = (*AT_LEAST, "max_replication_slots")
#: A replica that differs in one of these settings is not ready. Any other causes a warning.
COMPARED = (
    *LIMITS,
    *"archive_mode shared_preload_libraries ssl track_commit_timestamp wal_level".split(),
)
#: The settings that differ by node, or that the driver changes with the state of the copy, and
#: those that are compared in another way.
OWN = {
    *COMPARED,
    "synchronous_commit",
    *layout.REQUIRED,
    *layout.PINNED,
    *layout.TARGETS,
    *logical.SYNCHRONIZE,
    *"""cluster_name config_file data_directory external_pid_file hba_file ident_file
    listen_addresses log_directory max_slot_wal_keep_size port recovery_target_timeline
    ssl_cert_file ssl_key_file unix_socket_directories""".split(),
}
#: With these sources, the server has chosen the value.
DERIVED = ("default", "environment variable", "override")
#: With these, the driver's session hides the server's value, even from RESET.
OF_SESSION = ("global", "database", "user", "database user", "client")


def with_unit(value: str, unit: "str | None") -> str:
    if unit == "8kB" and value.isdecimal():
        return f"{int(value) * 8}kB"
    return value + (unit or "") * value[:1].isdecimal()


def report(server: "Server", version: str, filed: dict[str, str]) -> "comparison.Report":
    """Returns all settings and the installed extensions. Where the driver's session hides the
    server's value, and for an application's settings, the files have to do."""
    reporter = comparison.Reporter(dotted(version))
    rows = server.sql.query("""
        SELECT lower(name), reset_val, unit, vartype,
            CASE WHEN source = 'session' AND reset_val = boot_val THEN 'default' ELSE source END
        FROM pg_settings WHERE context <> 'internal'""")
    known = {row[0] for row in rows}
    rows += [[name, "", "", "string", "client"] for name in filed.keys() - known if "." in name]
    for name, value, unit, kind, source in rows:
        if name in OWN or name.startswith("failoverd."):
            continue
        if source not in OF_SESSION:
            origin = "default" if source in DERIVED else "setting"
            reporter.add(origin, name, with_unit(value or "", unit), is_text=kind == "string")
        elif name in filed:
            reporter.add("setting", name, filed[name], is_text=kind == "string")
    try:
        extensions = server.sql.query("SELECT name, default_version FROM pg_available_extensions")
    except Failure:  # one faulty control file must not make the copy unready
        extensions = []
    reporter.report.update({f"extension:{name}": number or "" for name, number in extensions})
    return reporter.report


def commit_level_in_force(server: "Server") -> str:
    """Returns the server's synchronous_commit. The driver's own session may have another value, as
    from a setting of its role or its database."""
    if server.was_started_by_driver():
        options = driver.read(server.file("postmaster.opts"), "")
        return options.rpartition('"--synchronous_commit=')[2].partition('"')[0]
    return server.sql.value("SELECT reset_val FROM pg_settings WHERE name = 'synchronous_commit'")


def describe_settings(server: "Server") -> "Description":
    """Describes the server's version, settings and authentication rules. The rules for the nodes
    themselves are left out, because they naturally differ."""
    calls = (f"current_setting('{name}')" for name in ("server_version_num", *COMPARED))
    version, *values = server.sql.row("SELECT " + ", ".join(calls))
    filed = {**server.settings(), "synchronous_commit": server.commit_level()}
    settings = {**dict(zip(COMPARED, values)), "synchronous_commit": commit_level_in_force(server)}
    for name in server.raised_limits():  # the next start as a primary would lower this limit
        own = filed.get(name, "")
        settings[name] = own if own.isdigit() else str(AT_LEAST[name][1])
    rules = server.sql.query(f"""
        SELECT concat_ws(' ', type, database, user_name, address, netmask, auth_method),
            line_number, address
        FROM pg_hba_file_rules WHERE user_name <> '{{{layout.ROLE}}}'
            AND (database, user_name, auth_method) <> ('{{postgres}}', ARRAY[user::text], 'peer')
        """)
    mappings = server.sql.query("""
        SELECT concat_ws(' ', map_name, sys_name, pg_username), line_number
        FROM pg_ident_file_mappings WHERE error IS NULL""")
    command = filed.get("archive_command", "").strip()
    archives = command and command not in PLACEHOLDERS or filed.get("archive_library")
    return {
        "server": {"version": version, "archives": "yes" if archives else "no"},
        "setting": settings,
        "filed": {name: filed[name] for name in settings if name in filed},
        "rule": {rule: line for rule, line, address in rules if address not in access.addresses()},
        "mapping": {mapping: line for mapping, line in mappings},
        "all": {"report": comparison.pack(report(server, version, filed))},
    }


def describe(server: "Server") -> "Description":
    slots = dict.fromkeys(logical.following(server), "")
    return {**server.cache.get(describe_settings), "slot": slots}


def describe_primary(server: "Server") -> "Description":
    """Adds what a move would destroy without the administrator's consent."""
    return {
        **describe(server),
        "consumer": dict.fromkeys(consumers.names(server, known_consumers(server)), ""),
        "loss": {"unlogged": ""} if unlogged.are_at_risk(server) else {},
    }


def known_consumers(server: "Server") -> list[str]:
    return [*of_primary(server)["consumer"]]


def obstacles_to_moves(description: "Description") -> set[tuple[str, str]]:
    return {(kind, name) for kind in ("slot", "consumer", "loss") for name in description[kind]}


def publish(server: "Server", description: "Description") -> None:
    obstacles = obstacles_to_moves(description)
    if obstacles and obstacles - obstacles_to_moves(of_primary(server)):
        driver.write(server.beside(layout.NEW_SLOT), str(time.monotonic()))
    lines = (
        f"{kind}\t{name}\t{value}\n"
        for kind, facts in description.items()
        for name, value in facts.items()
    )
    driver.write(server.file(layout.DESCRIPTION), "".join(lines))


def await_news(server: "Server") -> None:
    """Gives the replicas time to learn of a new slot or unlogged table, which may refuse the move.
    Also lets them synchronize the failover slots once more, so that a move brings back no slot that
    was dropped."""
    since, end = server.sql.value("SELECT extract(epoch FROM now())"), time.monotonic() + NEWS
    if consumers.names(server, ()) or unlogged.exist(server):
        publish(server, describe_primary(server))
        published_at = float(driver.read(server.beside(layout.NEW_SLOT), "-inf"))
        Progress(time.monotonic).until(lambda: not 0 <= time.monotonic() - published_at < NEWS)
    if logical.is_supported(server):
        Progress(time.monotonic).until(
            lambda: logical.have_replicas_synchronized(server, since) or time.monotonic() > end
        )


def of_primary(server: "Server") -> "Description":
    """Returns the primary's description, as this copy last received it."""
    description: Description = {kind: {} for kind in KINDS}
    for line in driver.read(server.file(layout.DESCRIPTION), "").splitlines():
        kind, _, fact = line.partition("\t")
        name, _, value = fact.rpartition("\t")
        description.setdefault(kind, {})[name] = value
    return description


def dotted(version: str) -> str:
    return "%d.%d" % divmod(int(version), 10000)


def differences(own: "Description", primary: "Description") -> "Iterator[str]":
    """Yields a sentence for each difference from the primary. A value that only waits for a restart
    of the primary is not a difference, because a move is the way to put it in force."""
    if "unlogged" in primary["loss"]:
        yield f"a move empties unlogged tables: add {shim.ACCEPT_UNLOGGED}"
    for rule, line in primary["rule"].items():
        if rule not in own["rule"]:
            yield f"pg_hba.conf lacks the rule in line {line} of the primary's"
    for mapping, line in primary["mapping"].items():
        if mapping not in own["mapping"]:
            yield f"pg_ident.conf lacks the mapping in line {line} of the primary's"
    archives = primary["server"].get("archives"), own["server"]["archives"]
    if archives == ("yes", "no") and own["setting"]["archive_mode"] != "off":
        yield "it has no archive_command, but the primary has one"
    names = [
        name
        for name in own["setting"]
        if name in primary["setting"] and own["filed"].get(name) != primary["filed"].get(name)
    ]
    here, there = (
        {
            comparison.VERSION: dotted(each["server"].get("version", "0")),
            **{f"setting:{name}": each["setting"][name] for name in names},
        }
        for each in (own, primary)
    )
    yield from dict(comparison.differences(here, there, dict.fromkeys(LIMITS))).values()


def other_differences(own: "Description", primary: "Description") -> "str | None":
    return comparison.packed_warning(own["all"]["report"], primary["all"].get("report", ""))


def surplus_rule(own: "Description", primary: "Description") -> "str | None":
    lines = [line for rule, line in own["rule"].items() if rule not in primary["rule"]]
    return (
        f"the primary lacks line {lines[0]} of this pg_hba.conf"
        if lines and primary["rule"]
        else None
    )


def missing_locale(server: "Server") -> "str | None":
    """Returns a problem if this host lacks the locale of a database. A replica replays such a
    database, but lets nobody connect to it."""
    for (name,) in server.sql.query("""
            SELECT DISTINCT unnest(ARRAY[datcollate, datctype]) FROM pg_database
            WHERE datallowconn"""):
        try:
            server.sql.query(f"SELECT set_config('lc_time', {literal(name)}, true)")
        except Failure as failure:
            if "lc_time" not in str(failure):
                raise
            return f"it lacks the locale {name} of a database: install it, and restart the copy"
    return None


def pending_restart(server: "Server") -> "str | None":
    """Returns a warning if a changed setting waits for a restart. pg_settings.pending_restart is
    useless here: reading pg_file_settings sets it for the rest of the session, even if the change
    is reverted (seen with version 15).
    See tests/real/assumptions/postgresql-pending-restart-without-a-reload.sh."""
    name = server.sql.value("""
        SELECT s.name FROM pg_file_settings f JOIN pg_settings s
            ON s.name = coalesce(lower(f.name), split_part(f.error, '"', 2))
        WHERE error IS NOT NULL AND context = 'postmaster'
            AND source IN ('default', 'configuration file')""")
    own = server.cache.get(describe_settings)
    if own["setting"]["synchronous_commit"] != own["filed"]["synchronous_commit"]:
        name = "synchronous_commit"
    return name and f"a change of {name} waits for a restart"

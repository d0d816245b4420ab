# SPDX-License-Identifier: Apache-2.0
"""Which files make up the data, also where the settings put some outside the data directory."""

import os

import driver
from driver import param
from failoverd_drivers.mariadb import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator

    from failoverd_drivers.mariadb.server import Server

#: Settings that name a directory, with the name prefixes of the files that belong there.
HOMES = {
    "innodb_data_home_dir": ("ibdata", "ib_buffer_pool"),
    "innodb_log_group_home_dir": ("ib_logfile",),
    "innodb_undo_directory": ("undo0", "undo1"),
    "aria_log_dir_path": ("aria_log",),
}
#: Settings that name a file of the host, which stays even if it is in the data directory.
HOST_FILES = "ssl_ca ssl_cert ssl_key init_file log_error file_key_management_filename".split()
#: These files record the version of the system tables, and mariadb-backup omits them.
UPGRADE_FILES = ("mysql_upgrade_info", "mariadb_upgrade_info")
#: Seconds between searches for databases and tables on other disks.
SEARCH_EVERY = 5

#: For each database, the time of its last change, and the directories that its .isl files name.
_links: dict[str, tuple[int, set[str]]] = {}


def listing(directory: str) -> list[str]:
    names = os.listdir(directory) if os.path.isdir(directory) else []
    return [f"{directory}/{name}" for name in sorted(names)]


def resolve(server: layout.Layout, path: str) -> str:
    return os.path.realpath(os.path.join(server.data, path))


def home_of(server: layout.Layout, name: str) -> str:
    """The directory for this file from the top of a backup."""
    setting = next((each for each, starts in HOMES.items() if name.startswith(starts)), "")
    return resolve(server, server.settings().get(setting, ""))


def engine_files(server: layout.Layout) -> list[str]:
    return [
        path
        for setting, starts in HOMES.items()
        for path in listing(resolve(server, server.settings().get(setting, "")))
        if os.path.basename(path).startswith(starts) and os.path.isfile(path)
    ]


def binary_logs(server: layout.Layout) -> list[str]:
    """The binary logs that the settings name. The server drops any extension from log_bin."""
    found = [resolve(server, server.settings().get("log_bin_index") or "-")]
    if name := server.settings().get("log_bin"):
        stem = os.path.splitext(resolve(server, name))[0]
        for path in listing(os.path.dirname(stem)):
            ending = path.removeprefix(stem + ".").removesuffix(".idx")
            found += [path] * (ending.isdecimal() or ending in ("index", "state"))
    return list(filter(os.path.isfile, found))


def of_data(server: layout.Layout) -> list[str]:
    """All paths that a new copy replaces. The id comes first, and then the `mysql` directory."""
    named = [server.settings().get(name) for name in HOST_FILES]
    named += [param(name) for name in ("config", "log", "ca")]
    named += [layout.OWN, "lost+found", *(server.settings().get(name) for name in HOMES)]
    named += [
        os.path.dirname(server.settings().get("log_bin", "")),
        server.settings().get("tmpdir"),
    ]
    staying = [resolve(server, name) + "/" for name in named if name]
    inside = [
        path
        for path in listing(server.data)
        if not any(each.startswith(path + "/") for each in staying)
        and not path.endswith(".flag")  # Debian's package notes its version there
    ]
    first = [path for path in map(server.file, (layout.ID, "mysql")) if path in inside]
    return list(dict.fromkeys([*first, *inside, *engine_files(server), *binary_logs(server)]))


def size(server: layout.Layout) -> int:
    """The bytes that a copy of the data takes, roughly."""
    total = sum(map(os.path.getsize, engine_files(server)))
    for database in filter(os.path.isdir, of_data(server)):
        for path in listing(database):
            try:
                path = driver.read(path, "").strip() if path.endswith(".isl") else path
                total += os.path.getsize(path)
            except FileNotFoundError:  # the table was dropped just now
                pass
    return total


def find_elsewhere(server: layout.Layout) -> set[str]:
    """The directories of databases and tables that may be on another disk than the data. Only the
    databases that have changed are listed again."""
    found: set[str] = set()
    known, device = _links.copy(), os.stat(server.data).st_dev
    _links.clear()
    for entry in os.scandir(server.data):
        if not entry.is_dir() or not os.access(entry, os.R_OK):
            continue
        facts = entry.stat()
        changed_at, links = known.get(entry.path, (0, set()))
        if changed_at != facts.st_mtime_ns:
            files = (path for path in listing(entry.path) if path.endswith(".isl"))
            links = {os.path.dirname(driver.read(path, "").strip()) for path in files}
        # The server creates an .isl file before it writes the path into it.
        _links[entry.path] = 0 if "" in links else facts.st_mtime_ns, links
        found |= links | ({entry.path} if facts.st_dev != device else set())
    return found - {""}


def elsewhere(server: "Server") -> list[str]:
    """Only `status` searches, and notes the result for the verbs of a takeover."""
    noted = driver.read(server.own(layout.ELSEWHERE), "").splitlines()
    if driver.current_verb() != "status" or not server.is_due("elsewhere", SEARCH_EVERY):
        return noted
    try:
        found = sorted(find_elsewhere(server))
        if found != noted and server.data_id() and driver.variable("SECRET"):
            noted = found
            driver.write(server.own(layout.ELSEWHERE), "\n".join(found), is_durable=False)
    except OSError:  # a database was dropped just now, or the disk takes no writes
        return noted
    return found


def directories(server: "Server") -> "Iterator[tuple[str, str]]":
    """The name and path of each directory with data or logs. The relay logs are in the data."""
    settings = server.settings()
    for name in ("log_bin", "log_bin_index"):
        yield "binlog", os.path.join(server.data, os.path.dirname(settings.get(name, "")))
    for name, setting in zip(("innodb", "redo-log", "undo-log", "aria-log"), HOMES):
        yield name, os.path.join(server.data, settings.get(setting, ""))
    for file in settings.get("innodb_data_file_path", "").split(";"):
        yield "innodb", os.path.join(server.data, os.path.dirname(file.partition(":")[0]))
    for directory in elsewhere(server):
        yield "tables", directory


def complaint(program: str, output: str) -> str:
    """The line of a program's output that says why it has failed."""
    lines = output.splitlines() or ["it was killed"]
    errors = (line for line in lines if "error" in line.lower() and " Streaming " not in line)
    return f"{program} has failed: {next(errors, lines[-1])}"

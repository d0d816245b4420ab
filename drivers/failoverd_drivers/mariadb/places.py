# SPDX-License-Identifier: Apache-2.0
"""Which files make up the data, also where the settings put some outside the data directory."""

import os

import driver
from driver import param
from failoverd_drivers.mariadb import layout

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


def complaint(program: str, output: str) -> str:
    """The line of a program's output that says why it has failed."""
    lines = output.splitlines() or ["it was killed"]
    errors = (line for line in lines if "error" in line.lower() and " Streaming " not in line)
    return f"{program} has failed: {next(errors, lines[-1])}"

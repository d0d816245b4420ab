# SPDX-License-Identifier: Apache-2.0
"""Copies configuration files that are outside the data directory, as Debian's are.

The replication role can read only the data directory, so the primary keeps a bundle of the files
there: names and texts, each NUL-terminated. Only the first copy on a node installs the bundle. From
then on the files are the administrator's, and drift.py reports differences.
"""

import os

import driver
from failoverd_drivers.postgresql import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server
    from failoverd_drivers.postgresql.upstream import Primary

#: Each node has its own paths for these files. Other files are named relative to config_file.
MAIN_FILES = {"config_file": "", "hba_file": "pg_hba.conf", "ident_file": "pg_ident.conf"}
OF_THE_NODE = {*MAIN_FILES, "cluster_name", "data_directory", "external_pid_file"}
TLS_FILES = {"ssl_ca_file", "ssl_cert_file", "ssl_crl_file", "ssl_dh_params_file", "ssl_key_file"}
EARLIER = ".before-failoverd"


def publish(server: "Server") -> None:
    paths = {name: server.sql.value("SHOW " + name) for name in MAIN_FILES}
    top = os.path.dirname(server.config) + "/"
    for path in layout.included(server.config):
        if path.startswith(top) and os.access(path, os.R_OK):
            paths[path.removeprefix(top)] = path
    texts = {name: "" if name.endswith("/") else driver.read(paths[name], "") for name in paths}
    bundle = "".join(f"{name}\0{text}\0" for name, text in texts.items())
    driver.write(server.file(layout.BUNDLE), bundle)


def adapt(text: str, own: dict[str, str], local: set[str]) -> str:
    """Gives the settings in `local` this node's values, and disables missing includes."""
    lines = []
    for line in text.split("\n"):
        name, value = layout.assignment(line)
        is_missing = name in ("include", "include_dir") and is_missing_here(value)
        if name in local and own.get(name, value) != value:
            line = layout.setting_line(name, own[name])
        elif is_missing or (name in local and name not in own):
            line = "# not on this node: " + line
        lines.append(line)
    return "\n".join(lines)


def is_missing_here(path: str) -> bool:
    return os.path.isabs(path) and not os.access(path, os.R_OK)


def refers_to_files(rules: str) -> bool:
    """Returns whether authentication rules refer to other files, without which the server would not
    start. Such rules are not copied, and drift.py reports them as missing."""
    lines = [line.partition("#")[0].replace(",", " ").split() for line in rules.splitlines()]
    return any(
        words[0].startswith("include") or any(word[0] == "@" for word in words)
        for words in lines
        if words
    )


def replace(path: str, text: str) -> None:
    if path.endswith("/"):
        os.makedirs(path, exist_ok=True)
        return
    path = os.path.realpath(path)
    if (earlier := driver.read(path)) == text:
        return
    os.makedirs(os.path.dirname(path), exist_ok=True)
    mode = 0o640 if earlier is None else os.stat(path).st_mode & 0o777
    if earlier is not None and not os.path.exists(path + EARLIER):
        driver.write(path + EARLIER, earlier, mode)
    driver.write(path, text, mode)
    driver.say(f"{path} was replaced with the primary's version")


def read_bundle(primary: "Primary") -> dict[str, str]:
    words = primary.read(layout.BUNDLE)[0].split("\0")
    return {
        name: text for name, text in zip(words[::2], words[1::2]) if ".." not in name.split("/")
    }


def refresh(server: "Server", primary: "Primary") -> None:
    """Replaces the configuration files of a restored backup with those of the primary."""
    names = [layout.AUTO, "postgresql.conf", "pg_hba.conf", "pg_ident.conf"]
    files = {name: text for name, text in zip(names, primary.read(*names)) if text}
    if os.path.dirname(server.config) == server.data and (bundle := read_bundle(primary)):
        for path in [*layout.included(server.config)]:
            if path.startswith(server.file("")) and os.path.isfile(path):
                driver.remove(path)
        files.update((name, text) for name, text in bundle.items() if name not in MAIN_FILES)
    for name, text in files.items():
        os.makedirs(os.path.dirname(server.file(name)), 0o700, exist_ok=True)
        if not name.endswith("/"):
            driver.write(server.file(name), text)


def install(server: "Server", primary: "Primary") -> None:
    """Installs the primary's configuration on a node's first copy. Files that cannot be replaced
    are left to the administrator."""
    top, own = os.path.dirname(server.config), layout.read_settings(server.config)
    files = read_bundle(primary)
    if top == server.data or not files or os.path.exists(server.beside(layout.CONFIGURED)):
        return
    theirs = dict(map(layout.assignment, "\n".join(files.values()).splitlines()))
    lacks_tls = any(is_missing_here(theirs.get(name, "")) for name in TLS_FILES)
    local = OF_THE_NODE | ({"ssl", *TLS_FILES} if lacks_tls else set())
    local |= {"listen_addresses"} & own.keys()
    for name in sorted(local & own.keys() - theirs.keys()):
        files["config_file"] += f"\n{layout.setting_line(name, own[name])}\n"
    try:
        for name, text in reversed(files.items()):  # the main file is written last
            if MAIN_FILES.get(name):
                if name in own and not refers_to_files(text):
                    replace(own[name], text)
            else:
                path = server.config if name in MAIN_FILES else f"{top}/{name}"
                replace(path, adapt(text, own, local))
    except OSError as error:
        driver.say(f"cannot copy the configuration of {primary.node}: {error}")

# SPDX-License-Identifier: Apache-2.0
"""Finds and disables lines of the configuration that make the server ignore every reload.

Only a reload ends the wait for a lost replica, and the server would not start again either. So a
verb that needs a reload turns such lines into comments. That must not reset a setting to its
default, so the values that are in force and no longer in their files are added to the main file.
"""

import os

import driver
from failoverd_drivers.postgresql import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

MARK = "# disabled by failoverd: "
NOTE = "# failoverd has disabled "
#: The most lines that one verb disables.
MAX_LINES = 100
FIRST = """
    SELECT sourcefile, sourceline, error FROM pg_file_settings
    WHERE error ~ '^(unrecognized|syntax|could not|empty|nesting|.* recursion)' LIMIT 1"""
ORPHANED = """
    SELECT name, reset_val FROM pg_settings s
    WHERE source = 'configuration file' AND sourcefile !~ '/postgresql.auto.conf$' AND NOT EXISTS (
        SELECT FROM pg_file_settings f
        WHERE lower(f.name) = lower(s.name) AND f.sourcefile = s.sourcefile)"""


def blocking(server: "Server") -> "str | None":
    """Describes the first line that blocks reloads, or returns None."""
    for path, number, error in server.sql.query(FIRST):
        return f"{os.path.basename(path or server.config)}:{number or 1}: {error}; reloads fail"
    return None


def describe(server: "Server") -> "str | None":
    """Describes the mistake that the administrator must correct, or returns None."""
    if line := blocking(server):
        return line
    if place := driver.read(server.config, "").partition("\n" + NOTE)[2].partition(",")[0]:
        return f"{place} was disabled: see the end of {os.path.basename(server.config)}"
    return None


def rewrite(path: str, text: str) -> None:
    driver.write(os.path.realpath(path), text, os.stat(path).st_mode & 0o777)


def append(server: "Server", lines: list[str]) -> None:
    text = driver.read(server.config)
    assert text is not None
    rewrite(server.config, "\n".join([text.removesuffix("\n"), *lines, ""]))


def disable_line(server: "Server", path: str, number: int) -> None:
    lines = driver.read(path, "").split("\n")
    if lines[-1]:  # the server miscounts an unterminated last line, so end the line and ask again
        rewrite(path, "\n".join([*lines, ""]))
    elif number < len(lines):
        lines[number - 1] = MARK + lines[number - 1]
        rewrite(path, "\n".join(lines))
        append(
            server,
            [
                f"{NOTE}{os.path.basename(path)}:{number}, which blocked a reload. Correct "
                "it, and remove the lines that failoverd has added here."
            ],
        )
        driver.say(f"disabled line {number} of {path}, which blocked a reload")


def disable(server: "Server") -> bool:
    """Disables all lines that block reloads, and returns whether there were any. Raises OSError if
    a file cannot be replaced."""
    if not server.sql.query(FIRST):
        return False
    sql = server.connect(options="-c search_path=pg_catalog")  # other options would hide values
    for _ in range(MAX_LINES):
        if not (found := sql.query(FIRST)) or not found[0][0]:
            break
        disable_line(server, found[0][0], int(found[0][1]))
    if not found:
        append(
            server,
            [f"{layout.setting_line(*row)}  # added by failoverd" for row in sql.query(ORPHANED)],
        )
    return True

# SPDX-License-Identifier: Apache-2.0
"""Notices that a server was started on the data without the driver, even if it has since exited.

Such a server is writable and may have no binary log, so the GTIDs no longer describe the data.
InnoDB replaces the file of its temporary tablespace at every start. The driver gives its own
servers another name for that file, and leaves a canary under the usual name.
"""

import os

import driver
from failoverd_drivers.mariadb import layout

SETTING = "innodb_temp_data_file_path"
TEXT = "failoverd notices by this file that the server was started without it.\n"


def is_intact(path: str) -> bool:
    return os.path.isfile(path) and os.path.getsize(path) == len(TEXT)


def renew(server: layout.Layout) -> dict[str, str]:
    """Marks the copy as altered if the canary is gone, and places a new one. No server may be
    running. Returns the setting with which the driver's server leaves the canary alone."""
    placed = driver.read(server.file(layout.CANARY))
    if placed and server.data_id() and not is_intact(os.path.join(server.data, placed)):
        driver.write(server.file(layout.ALTERED), layout.STARTED_BY_HAND)
    files = server.settings().get(SETTING) or "ibtmp1:12M:autoextend"
    if "/" in files:  # that directory may be emptied at each boot
        driver.remove(server.file(layout.CANARY))
        return {}
    name = os.path.join(server.settings().get("innodb_data_home_dir", ""), files.partition(":")[0])
    if not is_intact(path := os.path.join(server.data, name)):
        driver.remove(path)
        driver.write(path, TEXT)
    driver.write(server.file(layout.CANARY), name)
    return {SETTING: "failoverd-" + files}

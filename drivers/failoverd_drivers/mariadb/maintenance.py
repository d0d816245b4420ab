# SPDX-License-Identifier: Apache-2.0
"""Carries Debian's maintenance account over from the old data of a node to its new copy.

A host that was installed with MySQL or an old MariaDB has a password of its own for that account,
in /etc/mysql/debian.cnf, which only root can read. logrotate and the packages log in with it.
"""

import os
import shutil
import subprocess

import driver
import trees
from failoverd_drivers.mariadb import layout

USER = "debian-sys-maint"
SAVED, SCRATCH = "maintenance", "accounts"  # in DATA/.failoverd
TABLE = "mysql/global_priv"
ALONE = "--no-defaults --bootstrap --skip-innodb --default-storage-engine=Aria".split()
READ = (
    "REPAIR TABLE old.accounts;\nSELECT HEX(Priv) INTO DUMPFILE 'account'"
    f" FROM old.accounts WHERE User = '{USER}' AND Host = 'localhost';\n"
)


def save(server: layout.Layout) -> None:
    """Reads a copy of the account table, because a start could change the old data, or fail."""
    if USER not in driver.read(server.file(TABLE + ".MAD"), ""):
        return
    scratch = server.own(SCRATCH)
    trees.delete(scratch)
    os.makedirs(scratch + "/old")
    try:
        for ending in (".frm", ".MAD", ".MAI"):
            shutil.copyfile(server.file(TABLE + ending), f"{scratch}/old/accounts{ending}")
        command = [
            layout.program("mariadbd"),
            *ALONE,
            f"--datadir={scratch}",
            f"--tmpdir={scratch}",
        ]
        subprocess.run(command, input=READ, text=True, capture_output=True, check=True)
        if account := driver.read(scratch + "/account"):
            driver.write(server.own(SAVED), account)
    except (
        subprocess.CalledProcessError,
        OSError,
    ) as error:  # damaged data is a reason for a rebuild
        driver.say(f"cannot carry {USER} over: {error}")
    trees.delete(scratch)


def statements(server: layout.Layout) -> "str | None":
    """For a server that runs with --bootstrap."""
    account = driver.read(server.own(SAVED))
    row = f"'localhost', '{USER}', X'{account}'"
    return account and f"REPLACE INTO mysql.global_priv VALUES ({row});\n"

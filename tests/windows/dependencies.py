#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A service that depends on the service of another role is refused by `check`, and not started.

usage: dependencies.py FAILOVERD ACTOR
"""

import re
import shutil
import sys
from pathlib import Path

from event_log import start, stop, wait_until
from roles import DRIVE, LOG, read_log
from service import copy_to_drive, prepare, run

#: The role db is never here.
ROLES = """[node beta]
address = 127.0.0.2
key = QZ8jFvEG7C3OWQ9/AwGiNiSJnsQs+7mvLSGmcQgEZYA=
votes = 0
[role front]
nodes = alpha
resources = front
[role db]
nodes = beta
resources = db
[resource front]
type = service
unit = front
[resource db]
type = service
unit = DB.Service
"""
SYSTEMD = "PartOf|systemd|systemctl|polkit"


def main(program, actor):
    run(program, "service", "install")  # makes the directory
    run(program, "service", "uninstall")
    for name, needs in (
        ("db.service", []),
        ("between", ["depend=", "db.service"]),
        ("front", ["depend=", "between"]),
    ):
        run(
            "sc",
            "create",
            name,
            "start=",
            "demand",
            *needs,
            "binPath=",
            f"Z:{Path(actor).resolve()} beacon C:/{name}.beats 0",
        )
    try:
        place = prepare(program, ROLES, timing="wan")
        shutil.rmtree(place / "state", ignore_errors=True)
        said = run(program, "check", expected=1)
        assert re.search(
            r"MISSING +front dependency: front pulls in db.service "
            r"\(DependOnService of between\) of role db",
            said,
        ), said
        assert re.search(r"warning +front dependency: .* between .* Automatic", said), said
        assert not re.search(SYSTEMD, said), said
        daemon = start(program, LOG)
        try:
            wait_until(lambda: "no usable state" in read_log(), LOG)
            run(
                program,
                "force-quorum",
                "--voters",
                "alpha",
                "--others-are-off",
                "--reason",
                "beta does not exist",
                "--timeout",
                "30s",
            )
            wait_until(lambda: "front pulls in db" in read_log(), LOG)
        finally:
            stop(daemon)
            for directory in "state", "run":
                shutil.rmtree(place / directory, ignore_errors=True)
        assert not (DRIVE / "db.service.beats").exists()
        config = DRIVE / "ProgramData/failoverd/failoverd.ini"
        config.write_text(config.read_text().replace("unit = front", "unit = front\nuser = nobody"))
        said = run(program, "check", expected=1)
        assert "front permission" in said and not re.search(SYSTEMD, said), said
    finally:
        for name in ("front", "between", "db.service"):
            run("sc", "delete", name)


if __name__ == "__main__":
    main(copy_to_drive(sys.argv[1]), *sys.argv[2:])

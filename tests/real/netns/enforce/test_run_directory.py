# SPDX-License-Identifier: Apache-2.0
"""Somebody empties the run directory while the daemon runs."""

import pathlib

import pytest

from lab import Role, boottime

VIP = "10.77.0.100/24"
SCRIPT = """trap 'echo stopped >> "$1"; exit 0' TERM
echo started >> "$1"
while :; do sleep 0.05; done
"""


def empty(directory):
    for path in sorted(directory.rglob("*"), reverse=True):
        path.rmdir() if path.is_dir() else path.unlink()


@pytest.mark.parametrize("who", ["alpha", "beta"])
def test_an_emptied_run_directory_is_noticed_and_made_again(make, tmp_path, who):
    """On the owner the role is handed over in order; on a standby nothing moves."""
    file = tmp_path / "said"
    script = file.with_suffix(".sh")
    script.write_text(SCRIPT)
    role = Role(
        "web", VIP, resources={"app": {"type": "process", "command": f"/bin/sh {script} {file}"}}
    )
    cluster = make(timing="lan", roles=[role]).boot()
    prober = cluster.probe("web")
    prober.wait_owner("alpha")
    run = cluster.members[who].directory / "run"
    since = boottime()
    empty(run)
    cluster.wait_log(who, "the run directory was emptied", since)
    if who == "alpha":
        cluster.wait_up("web", after="alpha")
        prober.wait_owner("beta")
    cluster.wait_for(lambda: cluster.status(who), f"{who} answers again")
    cluster.settle()
    assert {path.name for path in run.iterdir()} >= {"memory", "control.sock", "lock"}
    words = pathlib.Path(file).read_text().split()
    assert words == (["started", "stopped", "started"] if who == "alpha" else ["started"]), words
    assert cluster.said_anywhere("may run on two nodes", since) == []
    # It has forgotten what it promised, so it votes, and owns, when that is over.
    cluster.wait_for(
        lambda: cluster.command("w1", "move", "web", who, "--wait")[0] == 0,
        f"{who} can own the role again",
    )

# SPDX-License-Identifier: Apache-2.0
"""Captures journals for the golden stories; tests/daemon/journal/test_history.py says how."""

import json
import os

from . import paths


def last_takeover(journal, role):
    """The lines about the role and the cluster, from its previous owner on."""
    lines = [
        line
        for line in journal.read_text().splitlines(keepends=True)
        if json.loads(line).get("role", role) == role
    ]
    owners = {
        entry["epoch"]: i
        for i, entry in enumerate(map(json.loads, lines))
        if entry["event"] in ("acquired", "owner-seen")
    }
    return lines[list(owners.values())[-2] :]


def capture(cluster, fault, role):
    """Keeps what the running nodes wrote, if FAILOVERD_CAPTURE is set."""
    if "FAILOVERD_CAPTURE" not in os.environ:
        return
    cluster.pass_time(1)  # another thread writes the journal
    (paths.ROOT / "tests/daemon/journal/stories/faults" / f"{fault}.jsonl").write_text(
        "".join(
            line
            for name in cluster.nodes
            if name in cluster.running()
            for line in last_takeover(cluster.members[name].directory / "state/journal.jsonl", role)
        )
    )

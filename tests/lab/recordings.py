# SPDX-License-Identifier: Apache-2.0
"""What the members of a cluster recorded, put before `failoverd replay --audit`."""

import subprocess

from . import paths


def files_of(state_directories):
    return sorted(
        str(file) for directory in state_directories for file in directory.glob("recording*")
    )


def audit(program, files):
    if not files:
        return []
    done = subprocess.run([program, "replay", "--audit", *files], capture_output=True, text=True)
    return [] if done.returncode == 0 else [f"audit: {(done.stdout + done.stderr).strip()}"]


def violations(state_directories, earlier=None):
    """In words; nothing: the recordings prove what was promised, and replay to the same. If members
    have run the program `earlier`, it audits the recordings of its release."""
    files = files_of(state_directories)
    theirs = [
        file
        for file in files
        if earlier and "the release that made it" in "".join(audit(paths.FAILOVERD, [file]))
    ]
    ours = [file for file in files if file not in theirs]
    return audit(paths.FAILOVERD, ours) + audit(earlier, theirs)


def wait_all_found(cluster):
    """Until the audit covers every member. Without recordings it would find no violation."""

    def summary():
        files = files_of(cluster.audited())
        return (
            "no recordings"
            if not files
            else subprocess.run(
                [paths.FAILOVERD, "replay", "--audit", *files], capture_output=True, text=True
            ).stdout
        )

    cluster.wait_for(lambda: f" of {len(cluster.members)} members, " in summary(), summary)

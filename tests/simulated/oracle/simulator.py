# SPDX-License-Identifier: Apache-2.0
"""Plays a case in the simulated world, which runs the real `member_step` on every member."""

import pathlib
import re
import subprocess
import tempfile

from cases import Case, Event, Placement

#: This is long enough for each failback, and for a broken role to have tried all its nodes.
WAIT = "skip 3m"


class Violation(Exception):
    """The simulated cluster broke a promise, or did not come to rest."""


def names_of(case: Case) -> dict[str, str]:
    """A scenario numbers its roles and nodes without gaps, which a shrunk case may have."""
    return {
        **{node: f"n{number + 1}" for number, node in enumerate(case.nodes)},
        **{role.name: f"r{number + 1}" for number, role in enumerate(case.roles)},
    }


def cluster_of(case: Case) -> str:
    words = [f"cluster nodes={len(case.nodes)} witnesses={int(case.has_witness)}"]
    words += ["timing=2s/6s/1s boot_wait=15s together no-copies"]
    words += ["ranks=2s"] if any(event.kind == "probe" for event in case.events) else []
    words += [f"{role.name}={','.join(role.nodes)}" for role in case.roles]
    words += [f"{node}.capacity={capacity}" for node, capacity in case.nodes.items() if capacity]
    for role in case.roles:
        keys = {
            "failback": "1s" if role.fails_back else "",
            "with": role.leader,
            "never_with": ",".join(role.never_with),
            "avoid": ",".join(role.avoid),
            "after": ",".join(role.after),
            "after_timeout": "20s" if role.after else "",
            "priority": role.priority,
            "load": role.load if any(case.nodes.values()) else 0,
        }
        words += [f"{role.name}.{key}={value}" for key, value in keys.items() if value]
    return " ".join(words)


def actions_of(event: Event) -> list[str]:
    resource = f"resource {event.node} {event.role}"
    return {
        "start": [],
        "lose": [f"crash {event.node} power"],
        "return": [f"boot {event.node}"],
        "fail": [f"{resource} fails"],
        "break": [f"{resource} broken fails"],
        "clear": [f"{resource} works", f"ask {event.node} clear {event.role} {event.node}"],
        "probe": [f"{resource} penalty=10"],
    }[event.kind]


def scenario_of(case: Case) -> str:
    """Returns the text of a scenario, which `scenario --rewrite` completes."""
    actions = [cluster_of(case)]
    for event in case.events:
        actions += [*actions_of(event), WAIT, "settle"]
    names = names_of(case)
    return re.sub(r"\b[nr]\d\b", lambda name: names[name[0]], "\n\n".join(actions)) + "\n"


def play(program: pathlib.Path, case: Case) -> list[Placement]:
    """Returns where the roles run after each event. Raises Violation."""
    with tempfile.TemporaryDirectory() as directory:
        file = pathlib.Path(directory, "case.txt")
        file.write_text(scenario_of(case))
        done = subprocess.run([program, "--rewrite", file], capture_output=True, text=True)
        if done.returncode != 0:
            raise Violation(done.stdout + done.stderr)
        answers = re.findall(r"^settle\n----\n((?:.+\n)+)", file.read_text(), re.MULTILINE)
    assert len(answers) == len(case.events)
    names = {new: old for old, new in names_of(case).items()}
    return [
        {names[role]: names[node] for role, node in re.findall(r"(\w+) is up on (\w+)", answer)}
        for answer in answers
    ]

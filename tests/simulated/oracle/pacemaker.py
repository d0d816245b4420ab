# SPDX-License-Identifier: Apache-2.0
"""Translates a case into a CIB by the table of failoverd-comparison(7), and asks crm_simulate.

crm_simulate is Pacemaker's scheduler without its daemons. Its answers are kept on disk under a
digest of its version and its input, because it needs more processor time than all the rest.
"""

import hashlib
import os
import pathlib
import re
import shutil
import subprocess
from dataclasses import dataclass, field
from xml.etree.ElementTree import Element, SubElement, tostring

from cases import Case, Placement

INFINITY = 1_000_000
#: Pacemaker adds scores up. Each of these outweighs the sum of all smaller ones, as the manuals
#: rank the keys. The base keeps each sum positive, because a negative sum would ban the node.
PREFERENCE, AVOIDANCE, BASE, STICKINESS, PROBE = 20, 500, 5_000, 12_000, 70_000


@dataclass
class Group:
    resources: int
    #: The nodes that are missing here are banned.
    scores: dict[str, int]
    stickiness: int
    priority: int
    load: int


@dataclass
class Cib:
    capacities: dict[str, int]
    groups: dict[str, Group]
    #: The score for each dependent group and the group that it is placed relative to.
    colocations: dict[tuple[str, str], int]
    #: The kind of order for each first and second group.
    orders: dict[tuple[str, str], str]
    lost: set[str]
    has_quorum: bool
    running: Placement
    #: For a group and a node, the resource that has reached its migration-threshold there.
    failed: dict[tuple[str, str], int]
    #: Likewise the resource whose start will fail; Pacemaker does not know that before it tries.
    broken: dict[tuple[str, str], int] = field(default_factory=dict)


def failures_of(case: Case, history: list[Placement]) -> dict[tuple[str, str], int]:
    """Returns the fail counts that running resources have earned. A node forgets them at a boot."""
    failed: dict[tuple[str, str], int] = {}
    for event, before in zip(case.events, history):
        if event.kind in ("fail", "break") and before.get(event.role) == event.node:
            failed[event.role, event.node] = event.resource
        elif event.kind == "clear":
            failed.pop((event.role, event.node), None)
        elif event.kind == "lose":
            failed = {key: value for key, value in failed.items() if key[1] != event.node}
    return failed


def translate(case: Case, history: list[Placement]) -> Cib:
    """Returns the cluster just after its last event. history[i] is what ran before event i."""
    groups, colocations, orders = {}, {}, {}
    probes = {(event.role, event.node) for event in case.events if event.kind == "probe"}
    weighted = {name for name, _ in probes}
    for role in case.roles:
        scores = {
            node: BASE
            + PREFERENCE * (len(role.nodes) - place) * role.has_preference
            + PROBE * (role.name in weighted and (role.name, node) not in probes)
            for place, node in enumerate(role.nodes)
        }
        stickiness = 0 if role.fails_back else STICKINESS
        groups[role.name] = Group(role.resources, scores, stickiness, role.priority, role.load)
        colocations |= {(role.name, other): -AVOIDANCE for other in role.avoid}
        colocations |= {(role.name, other): -INFINITY for other in role.never_with}
        colocations |= {(role.name, role.leader): INFINITY} if role.leader else {}
        orders |= {(other, role.name): "Optional" for other in role.after}
    lost = case.lost()
    before = history[len(case.events) - 1]
    running = {name: node for name, node in before.items() if node not in lost}
    state = (lost, case.has_quorum(), running, failures_of(case, history), case.broken())
    return Cib(dict(case.nodes), groups, colocations, orders, *state)


def add(parent: Element, tag: str, **attributes: object) -> Element:
    """An underscore in the name of an attribute stands for a dash."""
    return SubElement(parent, tag, {k.replace("_", "-"): str(v) for k, v in attributes.items()})


def add_pairs(parent: Element, tag: str, owner: str, pairs: dict[str, object]) -> None:
    block = add(parent, tag, id=f"{owner}-{tag}")
    for number, (name, value) in enumerate(pairs.items()):
        add(block, "nvpair", id=f"{owner}-{tag}-{number}", name=name, value=value)


def add_resources(resources: Element, cib: Cib) -> None:
    for name, group in cib.groups.items():
        element = add(resources, "group", id=name)
        # The members inherit the stickiness, and that of the group is their sum.
        meta: dict[str, object] = {
            "priority": group.priority,
            "resource-stickiness": group.stickiness // group.resources,
            "migration-threshold": 1,
        }
        add_pairs(element, "meta_attributes", name, meta)
        for number in range(group.resources):
            agent = {"class": "ocf", "provider": "heartbeat", "type": "Dummy"}
            primitive = add(element, "primitive", id=f"{name}-{number}", **agent)
            if number == 0:
                add_pairs(primitive, "utilization", name, {"load": group.load})


def add_constraints(constraints: Element, cib: Cib) -> None:
    for name, group in cib.groups.items():
        for node in cib.capacities:
            score = group.scores.get(node, -INFINITY)
            add(constraints, "rsc_location", id=f"{name}-{node}", rsc=name, node=node, score=score)
    for (name, other), score in cib.colocations.items():
        pair = {"id": f"{name}-with-{other}", "rsc": name, "with_rsc": other}
        add(constraints, "rsc_colocation", score=score, **pair)
    for (first, then), kind in cib.orders.items():
        add(constraints, "rsc_order", id=f"{first}-then-{then}", first=first, then=then, kind=kind)


def add_node_state(status: Element, cib: Cib, node: str) -> None:
    is_up = node not in cib.lost
    state = add(status, "node_state", id=node, uname=node, crmd="online" if is_up else "offline")
    state.attrib |= dict.fromkeys(("join", "expected"), "member" if is_up else "down")
    state.set("in_ccm", str(is_up).lower())
    counts: dict[str, object] = {
        f"fail-count-{name}-{number}#start_0": "INFINITY"
        for (name, where), number in sorted(cib.failed.items())
        if where == node
    }
    add_pairs(add(state, "transient_attributes", id=node), "instance_attributes", node, counts)
    history = add(add(state, "lrm", id=node), "lrm_resources")
    for name in (name for name in cib.groups if cib.running.get(name) == node):
        for resource in (f"{name}-{number}" for number in range(cib.groups[name].resources)):
            agent = {"class": "ocf", "provider": "heartbeat", "type": "Dummy"}
            entry = add(history, "lrm_resource", id=resource, **agent)
            result = {"call_id": 1, "rc_code": 0, "op_status": 0, "interval": 0}
            start = add(entry, "lrm_rsc_op", id=f"{resource}_last_0", operation="start", **result)
            # The third number is the exit code that was expected.
            start.set("transition-key", "1:1:0:00000000-0000-0000-0000-000000000000")


def xml_of(cib: Cib) -> bytes:
    # Without a feature set, the scheduler ignores fail counts that name an operation.
    root = Element("cib", admin_epoch="0", epoch="1", num_updates="0", crm_feature_set="3.2.0")
    # Loading a schema would double the time of a run.
    root.attrib |= {"validate-with": "none", "have-quorum": str(int(cib.has_quorum))}
    configuration = add(root, "configuration")
    strategy = "utilization" if any(cib.capacities.values()) else "default"
    options: dict[str, object] = {"stonith-enabled": "false", "placement-strategy": strategy}
    options["enable-startup-probes"] = "false"  # They take time, and would find nothing.
    add_pairs(add(configuration, "crm_config"), "cluster_property_set", "options", options)
    nodes, status = add(configuration, "nodes"), add(root, "status")
    for node, capacity in cib.capacities.items():
        element = add(nodes, "node", id=node, uname=node)
        add_pairs(element, "utilization", node, {"load": capacity or 1000})
        add_node_state(status, cib, node)
    add_resources(add(configuration, "resources"), cib)
    add_constraints(add(configuration, "constraints"), cib)
    return tostring(root)


class Scheduler:
    """Runs the crm_simulate that scripts/test has unpacked into `build`, or that of the host."""

    def __init__(self, build: pathlib.Path) -> None:
        prefix = build / "pacemaker/usr"
        self.environment = dict(os.environ)
        self.program = shutil.which("crm_simulate", path=f"{prefix}/sbin:/usr/sbin")
        if self.program is None:
            raise SystemExit("crm_simulate is missing; `scripts/test oracle` fetches it")
        if (prefix / "share/pacemaker").exists():
            libraries = [*prefix.glob("lib/*-linux-*"), *prefix.parent.glob("lib/*-linux-*")]
            self.environment["LD_LIBRARY_PATH"] = ":".join(map(str, libraries))
            self.environment["PCMK_schema_directory"] = str(prefix / "share/pacemaker")
        self.cache = build / "oracle-answers"
        self.cache.mkdir(exist_ok=True)
        self.environment["CIB_shadow_dir"] = str(self.cache)
        self.version = self.run(b"", "--version").splitlines()[0]

    def run(self, text: bytes, *options: str) -> str:
        command = [str(self.program), *options]
        done = subprocess.run(command, input=text, env=self.environment, capture_output=True)
        if done.returncode != 0:
            raise RuntimeError(f"crm_simulate failed: {done.stderr.decode()}\n{text.decode()}")
        return done.stdout.decode()

    def transition(self, cib: Cib) -> dict[tuple[str, int], str]:
        """Returns the node of each resource that runs after one transition."""
        text = xml_of(cib)
        file = self.cache / hashlib.sha256(self.version.encode() + text).hexdigest()
        if not file.exists():
            draft = file.with_suffix(f".{os.getpid()}")
            answer = self.run(text, "--xml-pipe", "--simulate")
            draft.write_text(answer.split("Revised Cluster Status:")[1])
            draft.rename(file)
        started = re.findall(r"(r\d)-(\d)\s+\(\S+\):\s+Started (n\d)", file.read_text())
        return {(name, int(number)): node for name, number, node in started}

    def place(self, cib: Cib) -> Placement:
        """Returns the groups that run completely once no start fails any more. Changes `cib`."""
        started = self.transition(cib)
        failing = {key: n for key, n in cib.broken.items() if started.get((key[0], n)) == key[1]}
        whole = {
            name: started[name, 0]
            for name, group in cib.groups.items()
            if (name, group.resources - 1) in started
        }
        if not failing:
            return whole
        assert not failing.items() <= cib.failed.items(), "a failed resource was started again"
        cib.failed |= failing
        cib.running = {name: node for name, node in whole.items() if (name, node) not in failing}
        return self.place(cib)

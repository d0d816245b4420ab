# SPDX-License-Identifier: Apache-2.0
"""What `failoverd status --json` says, by the words the tests use. The only place that knows the
schema. Asks the daemon itself: tests look many times a second, and a program for each look would
cost more than the daemons."""

import collections
import json
import pathlib
import socket

import jsonschema

#: As failoverd(8) has it for its commands.
ANSWER_S = 10
SCHEMA = pathlib.Path(__file__).parents[2] / "daemon/status/status.schema.json"
VALIDATOR = jsonschema.Draft202012Validator(json.loads(SCHEMA.read_text()))


def named(items, name, key="name"):
    return next(item for item in items if item[key] == name)


def answer(run_directory):
    """What the daemon there answers, as text; None if it does not."""
    with socket.socket(socket.AF_UNIX) as control:
        control.settimeout(ANSWER_S)
        try:
            control.connect(str(run_directory / "control.sock"))
            control.sendall(b'{"verb":"status"}\n')
            with control.makefile("rb") as answers:
                line = answers.readline()
        except OSError:
            return None
    return line if line.endswith(b"\n") else None


def ask(run_directory):
    """The document of the daemon there; None if it does not answer."""
    line = answer(run_directory)
    status = None if line is None else Status(line)
    return status if status and status.json.get("ok", True) else None


def faults_of(name, status):
    """In words, where the document is not as its schema says."""
    return [
        f"status of {name}: {error.json_path}: {error.message}"
        for error in VALIDATOR.iter_errors(status.json)
    ]


def why_unsettled(statuses):
    """Returns the reasons why a cluster has not settled, or an empty list if it has.

    `statuses` maps the name of each running member to its Status, or to None if it did not answer.
    In a settled cluster these members have quorum, hear each other, know that all of them may vote
    and agree on the voters and the owners. No role is starting or stopping, and no change of the
    voters is pending. A role may be down, so a test that needs a role waits for it first.
    """
    if silent := [name for name, status in statuses.items() if status is None]:
        return [f"{name} does not answer" for name in silent]
    names = [status.json["self"] for status in statuses.values()]
    reasons = [
        f"{name}: {reason}"
        for name, status in statuses.items()
        for reason in (*_missing_votes(status, names), *_pending_changes(status))
    ]
    return reasons + _disagreements(statuses) + _outdated_votes(statuses.values())


def _missing_votes(status, names):
    if not status.has_quorum:
        yield "there is no quorum"
    if not status.may_vote:
        yield "this member may not vote"
    for name in names:
        if name not in status.heard():
            yield f"{name} is not heard"
        elif status.member(name)["abstaining"] or status.member(name)["relearning"]:
            yield f"{name} abstains"


def _pending_changes(status):
    # While a member is missing, the voters can differ from the configuration indefinitely.
    hears_all = len(status.heard()) == len(status.json["members"])
    if status.json["generation"]["change"] or (hears_all and status.json["file_voters_differ"]):
        yield "a change of the voters is pending"
    for role in status.configured_roles:
        if role["owner"] and role["phase"] in ("starting", "stopping"):
            yield f"{role['name']} is {role['phase']}"


def _disagreements(statuses):
    views = collections.defaultdict(dict)
    for name, status in statuses.items():
        views["the voters"][name] = frozenset(status.voters)
        for role in status.configured_roles:
            # A member that missed a release and the next acquisition still names the right owner.
            views[role["name"]][name] = role["owner"] and (role["owner"], role["epoch"])
    return [
        f"the members disagree on {subject}: {view}"
        for subject, view in views.items()
        if len(set(view.values())) > 1
    ]


def _outdated_votes(statuses):
    """A node reports in its next heartbeat that a voter has stopped abstaining. Until then, the
    other members believe that this node cannot get a majority, and their status is degraded."""
    obstacles = {
        (status.json["self"], role["name"], node["member"]): node["no_takeover"]
        for status in statuses
        for role in status.configured_roles
        for node in role["nodes"]
    }
    ready = {(role, node) for (by, role, node), why in obstacles.items() if by == node and not why}
    return [
        f"{member} does not know yet that {node} can get a majority for {role}"
        for (member, role, node), why in obstacles.items()
        if why == "no-quorum" and {(role, node), (role, member)} <= ready
    ]


def wait_in_sync(cluster, role, nodes, timeout):
    """Until the role is up and each of these nodes could take it; the owner."""

    def look():
        seen = [cluster.status(name) for name in nodes]
        return (
            None not in seen
            and all(
                status.is_active(role)
                and status.owner(role) == seen[0].owner(role)
                and status.may_vote
                and status.json["quorum"]["voters_heard"] == status.json["quorum"]["voters_total"]
                and all(
                    status.is_ready(role, name) and status.is_in_sync(role, name) for name in nodes
                )
                for status in seen
            )
            and seen[0].owner(role)
        )

    return cluster.wait_for(
        look,
        lambda: (
            "all copies are in sync, but:\n"
            + "".join(cluster.command(name, "status")[1] for name in nodes)
        ),
        timeout,
    )


class Status:
    def __init__(self, text):
        self.json = json.loads(text)

    @property
    def has_quorum(self):
        return self.json["quorum"]["seen"]

    @property
    def is_abstaining(self):
        return self.json["abstaining"] or self.json["relearning"]

    @property
    def may_vote(self):
        """A member that lost its state is no voter for a while after its abstention."""
        return not self.is_abstaining and (
            self.json["self"] in self.voters or not self.json["file_voters_differ"]
        )

    @property
    def voters(self):
        return set(self.json["generation"]["voters"])

    @property
    def guard(self):
        return self.json["guard"]

    @property
    def longest_pause_ms(self):
        return self.json["pauses"]["longest_ms"]

    # members

    def member(self, name):
        return named(self.json["members"], name)

    def heard(self):
        """Names of the members that are heard and hear this one, itself among them."""
        return {m["name"] for m in self.json["members"] if m["state"] in ("self", "up")}

    def paths(self, member):
        """For each path to the member whether something is heard on it."""
        return [path["heard"] for path in self.member(member)["paths"]]

    def refused(self, reason):
        """Datagrams refused for this reason, whoever they claimed to be from."""
        return self.json["strangers"]["refused"].get(reason, 0) + sum(
            member["refused"].get(reason, 0) for member in self.json["members"]
        )

    # roles

    @property
    def configured_roles(self):
        return [role for role in self.json["roles"] if role["configured"]]

    def role(self, name):
        return named(self.json["roles"], name)

    def owner(self, role):
        return self.role(role)["owner"]

    def epoch(self, role):
        return self.role(role)["epoch"]

    def is_active(self, role):
        return self.owner(role) is not None and self.role(role)["phase"] == "up"

    def is_ready(self, role, node):
        """Whether the node could own it now."""
        return named(self.role(role)["nodes"], node, "member")["ready"]

    def copy(self, role, node):
        return named(self.role(role)["replication"]["copies"], node, "member")

    def is_in_sync(self, role, node):
        copy = self.copy(role, node)
        return copy["state"] in ("primary", "in-sync") and copy["reason"] is None

    def failures(self, role, node):
        return named(self.role(role)["nodes"], node, "member")["failures"]

    # resources of this member

    def resource(self, name):
        return named(self.json["resources"], name)

    def process(self, resource):
        """The process id, as the machine itself counts; None while it does not run."""
        return self.resource(resource)["pid"]

    def restarts(self, resource):
        return self.resource(resource)["restarts"]

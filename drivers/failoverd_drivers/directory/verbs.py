# SPDX-License-Identifier: Apache-2.0
"""The verbs of failoverd-driver(7). Most of them are passed on to the agent."""

import _socket  # `socket` costs as much as all the rest of a status
import os
import sys

import aside
import disks
import driver
import health
import seal
from driver import Failure

from . import inventory, mark
from .mark import CONTROL, NONE, OWN, WRITTEN_HERE, Mark

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from driver import Facts

URGENT_S, ANSWER_S = 0.5, 5


def enter() -> None:
    path = driver.param("path", "")
    if not os.path.isabs(path):
        raise Failure("set param.path to the absolute path of the directory")
    try:
        os.chdir(path)
    except OSError as error:
        raise Failure(
            f"param.path: {error.strerror}; make it a directory of the resource's user"
        ) from None
    facts = os.stat(".")
    # Anyone who can replace the driver's files in the directory can run commands as the driver's
    # user.
    if os.geteuid() == 0 and (facts.st_uid != 0 or facts.st_mode & 0o022):
        raise Failure("non-root users can write to the directory: set `user` to its owner")


def connect(timeout: "float | None") -> "_socket.socket | None":
    """Connects to the agent. Returns None if no agent is running."""
    link = _socket.socket(_socket.AF_UNIX)
    link.settimeout(timeout)
    try:
        link.connect(CONTROL)
    except (FileNotFoundError, ConnectionRefusedError):
        return None
    return link


def ask(verb: str, timeout: "float | None" = None) -> "dict[str, str] | None":
    """Has the agent run a verb, and returns the status. Returns None if no agent is running, or if
    it exited without answering."""
    if not (link := connect(timeout)):
        return None
    variables = [
        f"{name}={value}" for name, value in os.environ.items() if name.startswith("FAILOVERD_")
    ]
    try:
        link.sendall(os.fsencode("\0".join([verb, *variables])))
        link.shutdown(_socket.SHUT_WR)
        answer = os.fsdecode(b"".join(iter(lambda: link.recv(4096), b"")))
    except ConnectionError:
        return None
    facts = dict(line.split("=", 1) for line in answer.splitlines())
    if "failure" in facts:
        raise Failure(facts["failure"])
    return facts or None


def kill() -> None:
    if not (link := connect(ANSWER_S)):
        return
    import select

    process = int.from_bytes(
        link.getsockopt(_socket.SOL_SOCKET, _socket.SO_PEERCRED, 12)[:4], sys.byteorder
    )
    try:
        handle = os.pidfd_open(process)
        os.kill(process, 9)
    except ProcessLookupError:
        return
    select.select([handle], [], [])


def mount_warning() -> "str | None":
    """Returns a warning if another file system is mounted below the directory; rsync skips it."""
    top = os.getcwd()
    for each in "\\ \t\n":
        top = top.replace(each, f"\\{ord(each):03o}")
    mounts = [line.split(" ") for line in driver.read("/proc/self/mountinfo", "").split("\n")[:-1]]
    devices = {fields[4] + "/" * (fields[4] != "/"): fields[2] for fields in mounts}
    own = max((path for path in devices if f"{top}/".startswith(path)), key=len, default="")
    for path, device in devices.items():
        if path.startswith(f"{top}/") and device != devices.get(own):
            return f"{path[len(top) + 1 : -1]} is another file system, and is not replicated"
    return None


def writes_warning() -> "str | None":
    if not os.path.isdir(WRITTEN_HERE):
        return None
    return f"files were written on a replica: recover and remove {WRITTEN_HERE}"


def status() -> "Mapping[str, object]":
    """A copy of the role's data keeps its state and its id while it cannot be written to."""
    try:
        enter()
    except Failure as failure:
        return {"state": "broken", "detail": failure}
    obstacle = driver.why_unwritable(".")
    if obstacle and not os.access(mark.MARK, os.R_OK, effective_ids=True):
        return {"state": "broken", "detail": obstacle}
    return health.with_causes({**status_of_copy()}, obstacle)


def status_of_copy() -> "Mapping[str, object]":
    try:
        if facts := ask("status", ANSWER_S):
            return {"detail": writes_warning() or mount_warning(), **facts, "resident": "yes"}
    except _socket.timeout:
        raise Failure("the agent of the directory does not answer") from None
    found = mark.read()
    if found and inventory.was_emptied(inventory.read(found)):
        return {"state": "empty", "detail": inventory.EMPTIED}
    if found and found.id != NONE:
        return {
            "state": "stopped",
            "id": found.id,
            "position": found.position,
            "durable": found.position,
        }
    if found or not mark.has_files():
        return {"state": "empty"}
    return {"state": "stopped", "user-data": driver.user_data(mark.has_more_than_directories())}


def order(verb: str) -> None:
    if not ask(verb):
        raise Failure("the copy is not started")


def demote(verb: str = "demote") -> None:
    try:
        ask(verb, URGENT_S if driver.variable("REASON") == "lease-over" else None)
    except (_socket.timeout, Failure):
        kill()


def stop() -> None:
    demote("stop")
    kill()


def start() -> None:
    if ask("demote"):
        return
    driver.check_writable(os.getcwd())
    found = mark.read()
    if not found or found.id == NONE or inventory.was_emptied(inventory.read(found)):
        raise Failure("the directory has no copy to start")
    from . import agent

    agent.launch()


def create() -> None:
    driver.check_writable(os.getcwd())
    stop()
    driver.remove(inventory.FILE)
    Mark(driver.variable("DATA_ID")).create()


def rebuild() -> None:
    import asyncio

    from . import replica

    driver.check_writable(os.getcwd())
    node = driver.variable("PRIMARY")
    with driver.Heartbeat(f"copying from {node}"):
        asyncio.run(replica.rebuild(node, driver.variable("DATA_ID"), mark.read(), kill))


def main() -> None:
    def inside(function: "Callable[..., object]", *arguments: str) -> "Callable[[], None]":
        def verb() -> None:
            enter()
            function(*arguments)

        return verb

    def own_seal() -> seal.Seal:
        enter()
        return seal.Seal(OWN)

    def whole_status() -> "Facts":
        facts = seal.judged({**status(), **aside.status(OWN), "mode": "async"}, own_seal)
        path = driver.param("path", "")
        return {**facts, **(disks.named(path) if os.path.isabs(path) else {})}

    verbs = {
        "create": inside(create),
        "start": inside(start),
        "stop": inside(stop),
        "follow": inside(order, "follow"),
        "rebuild": inside(rebuild),
        "promote": inside(order, "promote"),
        "demote": inside(demote),
        "clear": inside(aside.clear, OWN),
        "wait-for": lambda: None,
        "checkpoint": lambda: None,
    }
    driver.main(seal.guarded(verbs, own_seal), whole_status, lambda: os.chdir("/"))

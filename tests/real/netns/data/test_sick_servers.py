# SPDX-License-Identifier: Apache-2.0
"""A server that is alive, but serves no new client, is replaced. A client is the judge.
Each fault returns the words with which the log has to name it."""

import contextlib
import os
import signal
import subprocess

import pytest

from lab import boottime, groups
from lab.postgresql import PATIENCE
from real.netns.data.served import Maria, Postgres, Redis


def freeze_main_process(served, name):
    os.kill(served.main_pid(name), signal.SIGSTOP)
    return "a signal has frozen it"


def take_descriptors(served, name):
    """Only root with CAP_SYS_RESOURCE, or the server's own user, may lower its limit."""
    pid = served.main_pid(name)
    owner = os.stat(f"/proc/{pid}")
    subprocess.run(
        ["prlimit", f"--pid={pid}", "--nofile=5"], user=owner.st_uid, group=owner.st_gid, check=True
    )
    return "no free file descriptor"


def take_memory(served, name):
    if reason := groups.why_none("memory"):
        pytest.skip(reason)
    groups.LittleMemory(served.cluster.lab, name, 0).take(served.pids(name))
    return ""


@pytest.mark.parametrize("fault", [freeze_main_process, take_descriptors, take_memory])
@pytest.mark.parametrize("kind", [Postgres, Maria, Redis])
def test_a_sick_server_is_replaced_as_a_replica_and_as_the_primary(make, kind, fault):
    served = kind(make).seed()
    with served.writer() as writer:
        for name in "beta", "alpha":
            served.outage(writer)
            sick, began_at = served.main_pid(name), boottime()
            cause = fault(served, name)
            served.cluster.wait_for(
                lambda: served.main_pid(name) not in (sick, None), "a new server", PATIENCE
            )
            print(f"{name}: replaced after {boottime() - began_at:.1f} s")
            print(f"{name}: the longest outage is {served.outage(writer):.1f} s")
            assert cause in served.cluster.log(name)
            ended_at = boottime()
            served.cluster.wait_for(
                lambda: served.cluster.status("w1").is_in_sync(served.role, name),
                f"{name} is in sync",
                PATIENCE,
            )
            if name == "beta":
                assert served.wait_in_sync() == "alpha"
    assert not served.lost(writer, (began_at, ended_at))


@pytest.mark.parametrize("kind", [Postgres, Maria])
def test_no_member_is_healthy_while_the_status_of_the_primary_fails(make, kind):
    """The freezer leaves no sign in the state of a process, so only a timeout shows it."""
    if reason := groups.why_none("freezer"):
        pytest.skip(reason)
    served = kind(make).seed()
    cluster, freezer = served.cluster, groups.Freezer(served.cluster.lab, "alpha")
    seen = {}

    def all_name_it():
        for name in cluster.members.keys() - seen.keys():
            status = cluster.status(name).json
            if "status failed" in str(status["findings"]):
                seen[name] = status["summary"]["state"]
        return len(seen) == len(cluster.members)

    with contextlib.ExitStack() as stack:
        stack.callback(freezer.thaw)
        freezer.freeze(served.pids("alpha"))
        cluster.wait_for(all_name_it, lambda: f"all name the failure, not only {seen}", PATIENCE)
    assert "healthy" not in seen.values(), seen
    cluster.wait_for(
        lambda: all(cluster.status(name).json["summary"]["state"] == "healthy" for name in seen),
        lambda: f"all are healthy again, but: {served.complaints()}",
        PATIENCE,
    )

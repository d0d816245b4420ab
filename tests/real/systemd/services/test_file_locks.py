# SPDX-License-Identifier: Apache-2.0
"""The file server of failoverd-examples(7) keeps the lock of a client. The holder is
lab/nfs_lock.py, and its rival is libnfs."""

import sys

import pytest

from lab import boottime, paths
from real.systemd.nodes import PATIENCE
from real.systemd.services.test_examples import EXAMPLES, connect_disk, disk, unfenced  # noqa: F401

ADDRESS = "10.0.0.104"
#: Instead of 60 and 90 seconds, for which the rival would wait after each start of the server.
SHORTER = r"sed -i '1i NFSv4 { Lease_Lifetime = 20; Grace_Period = 25; }' /etc/ganesha/ganesha.conf"
#: Tries to get a read lock. Prints "granted", or the error of the server.
RIVAL = f"""
import ctypes, ctypes.util, fcntl, os, struct
nfs = ctypes.CDLL(ctypes.util.find_library("nfs"))
nfs.nfs_init_context.restype, nfs.nfs_get_error.restype = ctypes.c_void_p, ctypes.c_char_p
context, file = ctypes.c_void_p(nfs.nfs_init_context()), ctypes.c_void_p()
nfs.nfs_set_version(context, 4)
failed = (
    nfs.nfs_mount(context, b"{ADDRESS}", b"/files")
    or nfs.nfs_open(context, b"/ledger", os.O_RDONLY, ctypes.byref(file))
    or nfs.nfs_fcntl(context, file, 0, struct.pack("iiIQQ", fcntl.F_RDLCK, 0, 0, 0, 1))
)
print(nfs.nfs_get_error(context).decode() if failed else "granted")
"""


@pytest.fixture
def files(equipped, disk):  # noqa: F811
    with equipped() as cluster:
        for name in cluster.nodes:
            connect_disk(cluster, name, disk)
        cluster.everywhere("systemctl disable --now postgresql nginx redis-server haproxy")
        cluster.everywhere(EXAMPLES.block("ganesha.conf") + SHORTER)
        cluster.add(unfenced(EXAMPLES.block("[role files]")))
        cluster.wait_up("files", timeout=PATIENCE)
        cluster.bring("files", "alpha")
        cluster.shell("alpha", "install -m 666 /etc/hostname /srv/files/ledger")
        yield cluster


def answer_to_rival(cluster):
    """The first one after the grace period."""

    def ask():
        answer = cluster.containers["w1"].must("python3", "-c", RIVAL).strip()
        if "GRACE" not in answer:
            return answer
        cluster.pass_time(2)  # each question makes the server record another client
        return None

    return cluster.wait_for(ask, "the grace period ends", 2 * PATIENCE)


def assert_kept(cluster, holder, event, since):
    news = cluster.wait_for(
        lambda: [one for one in holder.events() if one["t"] > since], holder.text, 2 * PATIENCE
    )
    answer = answer_to_rival(cluster)
    assert news[0]["event"] == event and "NFS4ERR_DENIED" in answer, (news, answer)
    assert not holder.events("lost")


@pytest.mark.recipes("failoverd-examples.7: FILE SERVER")
def test_a_lock_is_kept_in_a_move_and_in_a_takeover(files):
    holder = files.members["w1"].host.start(
        "holder", [sys.executable, paths.ROOT / "tests/lab/nfs_lock.py", ADDRESS, "files", "ledger"]
    )
    assert_kept(files, holder, "held", 0)
    since = boottime()
    files.must("alpha", "move", "files", "beta", "--wait", timeout=PATIENCE)
    assert_kept(files, holder, "reclaimed", since)
    # A record that is left from the first time on alpha must not be what saves the lock.
    files.shell("alpha", "rm -rf /var/lib/nfs/ganesha/*")
    since = files.power_off("beta")
    files.wait_up("files", "alpha", seen_by="alpha", timeout=PATIENCE)
    assert_kept(files, holder, "reclaimed", since)


def test_a_lock_is_kept_when_changes_follow_each_other_within_the_grace_period(files):
    """No server sees the end of its grace period, at which it would renew its records."""

    def reclaimed(since):
        holder.wait_event("reclaimed", PATIENCE, after=since)

    holder = files.members["w1"].host.start(
        "holder", [sys.executable, paths.ROOT / "tests/lab/nfs_lock.py", ADDRESS, "files", "ledger"]
    )
    assert_kept(files, holder, "held", 0)
    files.everywhere("systemctl reload failoverd")
    files.settle(timeout=PATIENCE)
    since = boottime()
    files.must("alpha", "restart", "ganesha", timeout=PATIENCE)
    reclaimed(since)
    files.must("alpha", "move", "files", "beta", "--wait", timeout=PATIENCE)
    since = boottime()
    files.must("alpha", "move", "files", "alpha", "--wait", timeout=PATIENCE)
    reclaimed(since)
    since = boottime()
    files.shell("alpha", "systemctl stop failoverd")
    files.wait_up("files", "beta", seen_by="beta", timeout=PATIENCE)
    assert_kept(files, holder, "reclaimed", since)


def test_check_objects_only_to_the_missing_fencing(files):
    rows = files.command("beta", "check")[1].splitlines()
    assert not [row for row in rows if "ganesha" in row and not row.startswith("ok ")]

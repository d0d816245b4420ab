# SPDX-License-Identifier: Apache-2.0
"""A plain service whose disk hangs, fills up or turns read-only, on the owner, a standby or all."""

import contextlib
import json
import mmap
import os
import pathlib
import signal
import sys
import threading
import time

import pytest

from lab import Role
from lab.disks import Disk, give_disks, why_impossible, why_no_throttle
from real.witness import servers

pytestmark = pytest.mark.skipif(bool(why_impossible()), reason=str(why_impossible()))

HEALTHY, UNHEALTHY, DEGRADED = 0, 3, 6
#: DISK_VERDICT_MS, and the time in which clients are to be served again.
VERDICT, BOUND = 10, 15
FAULTS = {
    "hang": "is hung",
    "stop_device": "is hung",
    "fill": "is full",
    "make_read_only": "is read-only",
}
HUNG = ": it is frozen, or its device does not answer"
#: It does not stop when it is asked, and on a hung disk not even when it is killed.
WRITER = "/bin/sh -c 'trap \"\" TERM; while sleep 0.2; do echo >>log; sync log; done'"


@pytest.fixture
def data(tmp_path):
    return tmp_path / "data"


def boot(make, data, key="directory", mib=64, **keys):
    app = {"type": "process", "command": "/bin/sleep 1000", key: data, **keys}
    cluster = make(roles=[Role("web", resources={"app": app})])
    disks = give_disks(cluster, data, mib=mib)
    cluster.boot().wait_up("web", "alpha")
    return cluster, disks


def wait_shown(cluster, code, *sentences, timeout=VERDICT + 2):
    """Until the status of every member has that exit code and these sentences."""

    def seen():
        return {name: cluster.command(name, "status")[:2] for name in cluster.running()}

    def is_shown():
        return all(
            got == code and all(sentence in " ".join(out.split()) for sentence in sentences)
            for got, out in seen().values()
        )

    cluster.wait_for(is_shown, lambda: f"{code} and {sentences} in {seen()}", timeout)


def flat(cluster, name, *words):
    return " ".join(cluster.command(name, *words)[1].split())


def stays(cluster, seconds, node="alpha"):
    epoch = cluster.status(node).epoch("web")
    is_kept = cluster.holds_for(seconds, lambda: cluster.owner("web", node) == node)
    return is_kept and cluster.status(node).epoch("web") == epoch


@contextlib.contextmanager
def busy(directory, writers=20):
    """Keeps so many writes in the queue of the device."""
    is_over = threading.Event()

    def write():
        file = os.open(directory, os.O_TMPFILE | os.O_WRONLY | os.O_DIRECT)
        while not is_over.wait(0.05):
            os.pwrite(file, mmap.mmap(-1, 4096), 0)
        os.close(file)

    threads = [threading.Thread(target=write) for _ in range(writers)]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        is_over.set()
        for thread in threads:
            thread.join()


def probers(cluster, name):
    """The probers of a member, including those that were killed and cannot exit."""
    found = []
    for pid in cluster.members[name].host.pids():
        try:
            tasks = [task / "cmdline" for task in pathlib.Path(f"/proc/{pid}/task").iterdir()]
            found += [pid] * any(b"disks\0probe" in task.read_bytes() for task in tasks)
        except OSError:
            continue
    return found


@pytest.mark.parametrize("fault", FAULTS)
def test_the_role_leaves_a_sick_disk(make, data, fault):
    keys = {"command": WRITER} if FAULTS[fault] == "is hung" else {}
    cluster, disks = boot(make, data, **keys)
    words = f"the disk of {data} {FAULTS[fault]}"
    with getattr(disks["alpha"], fault)():
        cluster.wait_up("web", "beta", timeout=BOUND)
        wait_shown(cluster, DEGRADED, f"on alpha, {words}")
        for name in cluster.running():
            assert words in " ".join(cluster.must(name, "why", "web").split())
        cause = cluster.status("w1").role("web")["change"]
        assert (cause["cause"], cause["planned"]) == ("disk", False)
        assert cluster.command("w1", "move", "web", "alpha")[0] != 0
    wait_shown(cluster, HEALTHY)
    cluster.must("w1", "move", "web", "alpha")


@pytest.mark.parametrize("fault", ["hang", "fill", "make_read_only"])
def test_a_sick_standby_is_shown_and_takes_over_only_as_the_last_node(make, data, fault):
    cluster, disks = boot(make, data)
    with getattr(disks["beta"], fault)():
        wait_shown(cluster, DEGRADED, f"on beta, the disk of {data} {FAULTS[fault]}")
        assert cluster.command("w1", "move", "web", "beta")[0] != 0
        assert cluster.owner("web") == "alpha"
        cluster.power_off("alpha")
        cluster.wait_up("web", "beta")


@pytest.mark.parametrize("fault", ["hang", "fill", "make_read_only"])
def test_a_fault_of_all_disks_moves_nothing(make, data, fault):
    cluster, disks = boot(make, data)
    epoch = cluster.status("alpha").epoch("web")
    words = f"the disk of {data} {FAULTS[fault]}"
    with getattr(disks["alpha"], fault)(), getattr(disks["beta"], fault)():
        wait_shown(cluster, UNHEALTHY, f"on alpha, {words}", f"on beta, {words}")
        assert stays(cluster, VERDICT)
    wait_shown(cluster, HEALTHY)
    assert (cluster.owner("web"), cluster.status("alpha").epoch("web")) == ("alpha", epoch)


DAEMON = "/bin/sh -c '(while sleep 0.2; do echo >>log; sync log; done) & echo $! >pid'"
STUCK = {
    "process": {"type": "process", "command": WRITER},
    "process whose probe fails first": {
        "type": "process",
        "command": WRITER,
        "probe": "exec /bin/touch probed",
        "probe_interval": "500ms",
        "probe_timeout": "1s",
        "restart": "none",
    },
    "script": {"type": "script", "start": DAEMON, "stop": "/bin/sh -c 'kill $(cat pid)'"},
    "script whose stop hangs": {
        "type": "script",
        "start": DAEMON,
        "stop": "/bin/sh -c 'kill $(cat pid); rm pid'",
        "status": "/bin/sh -c 'kill -0 $(cat pid)'",
        "kill_suffices": "yes",
    },
}


@pytest.mark.parametrize("kind", [*STUCK, "follower"])
def test_killed_processes_hold_no_role_and_get_no_second_copy(make, data, kind):
    resources = {"app": {**STUCK.get(kind, STUCK["process"]), "directory": data}}
    roles = [Role("web", resources=resources)]
    if kind == "follower":
        front = {"front": {"type": "process", "command": "/bin/sleep 1000"}}
        roles = [
            Role("lead", resources=front),
            Role("web", resources=resources, **{"with": "lead"}),
        ]
    cluster = make(roles=roles)
    disks = give_disks(cluster, data, mib=64)
    cluster.boot().wait_up("web", "alpha")
    with disks["alpha"].hang():
        cluster.wait_up("web", "beta", timeout=BOUND)
        cluster.must("alpha", "reload")
        cluster.power_off("beta")
        wait_shown(cluster, UNHEALTHY, "its killed processes still wait for their disk")
        assert cluster.holds_for(5, lambda: cluster.owner("web", "alpha") != "alpha")
    cluster.wait_up("web", "alpha", seen_by="alpha")


def mount_share(cluster, place):
    """Mounts one directory on all nodes. Returns the file with the delay of alpha's writes."""
    behind = place.with_suffix(".server")
    for directory in (place, behind):
        directory.mkdir()
    (behind / "log").touch()
    for name in cluster.nodes:
        delay = place.with_suffix(f".{name}")
        delay.write_text("0")
        command = [sys.executable, servers.HERE / "slow_mount.py", behind, place, delay, "writes"]
        cluster.members[name].host.start("mount", command).wait_line("mounted", 60)
    return place.with_suffix(".alpha")


@contextlib.contextmanager
def hung_share(delay):
    def write(seconds):
        delay.with_suffix(".new").write_text(seconds)
        delay.with_suffix(".new").rename(delay)

    write("inf")
    try:
        yield
    finally:
        write("0")


@pytest.mark.parametrize("hung", ["share", "disk", "disk, with an optional share"])
def test_a_role_that_names_a_share_is_not_killed_for_a_hang(make, data, tmp_path, hung):
    pytest.importorskip("fusepy")
    share = tmp_path / "share"
    place = share if hung == "share" else data
    resources = {"app": {"type": "process", "command": WRITER, "directory": place}}
    if hung != "share":
        resources["copy"] = {"type": "process", "command": WRITER, "directory": share}
        resources["copy"]["critical"] = "no" if "optional" in hung else "yes"
    cluster = make(roles=[Role("web", resources=resources)])
    disks, delay = give_disks(cluster, data, mib=64), mount_share(cluster, share)
    cluster.boot().wait_up("web", "alpha")
    epoch = cluster.status("alpha").epoch("web")
    with hung_share(delay) if hung == "share" else disks["alpha"].hang():
        assert stays(cluster, BOUND)
        wait_shown(cluster, UNHEALTHY, "is hung, and the role cannot leave it without fencing")
    wait_shown(cluster, HEALTHY)
    assert (cluster.owner("web"), cluster.status("alpha").epoch("web")) == ("alpha", epoch)


def test_a_snapshot_moves_nothing_and_a_slow_disk_is_named(make, data):
    if reason := why_no_throttle():
        pytest.skip(reason)
    cluster, disks = boot(make, data)
    with disks["alpha"].hang():
        assert stays(cluster, 5)
    assert stays(cluster, 3)
    assert not cluster.said_anywhere("the disk of")
    with busy(disks["alpha"].path), disks["alpha"].throttle(10):
        wait_shown(cluster, DEGRADED, f"on alpha, the disk of {data} is very slow")
        assert stays(cluster, VERDICT)


@pytest.mark.keys(resource="disks")
def test_a_disk_is_announced_before_it_is_full(make, data):
    cluster, disks = boot(make, data, key="disks", mib=512)
    disks["beta"].fill(left_mib=30)
    wait_shown(cluster, DEGRADED, f"on beta, the disk of {data} is nearly full")
    disks["beta"].mend()
    for i in range(os.statvfs(disks["alpha"].path).f_favail):
        (disks["alpha"].path / str(i)).touch()
    cluster.wait_up("web", "beta", timeout=BOUND)
    wait_shown(cluster, DEGRADED, f"on alpha, the disk of {data} is full: it has no inodes")


def test_a_directory_that_the_role_only_reads_is_no_fault(make, data, tmp_path):
    for directory in (tmp_path, *tmp_path.parents):
        if "pytest" in str(directory):
            directory.chmod(directory.stat().st_mode | 0o011)
    cluster, disks = boot(make, data, user="nobody")
    with disks["alpha"].fill(), disks["alpha"].hang():
        assert stays(cluster, VERDICT)
        assert probers(cluster, "alpha")
        wait_shown(cluster, HEALTHY)


def test_a_hung_probe_delays_no_reload_and_gets_no_successor(make, data):
    cluster, disks = boot(make, data)
    words = f"on beta, the disk of {data} is hung"
    with disks["beta"].hang():
        wait_shown(cluster, DEGRADED, words)
        stuck = probers(cluster, "beta")
        for _ in range(2):
            began = time.monotonic()
            cluster.must("beta", "reload")
            assert time.monotonic() - began < 5
            wait_shown(cluster, DEGRADED, words, timeout=3)
        assert probers(cluster, "beta") == stuck
    wait_shown(cluster, HEALTHY)
    cluster.wait_for(lambda: len(set(probers(cluster, "beta")) - set(stuck)) == 1, "a new prober")


def test_probes_leave_no_trace_and_hold_no_file_system(make, data):
    cluster, disks = boot(make, data, disks=data / "files")
    files = disks["beta"].path / "files"
    files.mkdir()
    before, (prober,) = files.stat(), cluster.wait_for(lambda: probers(cluster, "beta"), "a prober")
    cluster.pass_time(5)
    assert files.stat().st_ctime_ns == before.st_ctime_ns
    assert [path.name for path in disks["beta"].path.rglob("*")] == ["files"]
    assert probers(cluster, "beta") == [prober]
    assert not probers(cluster, "w1")
    assert cluster.members["beta"].host.run(["umount", data])[0] == 0
    assert cluster.holds_for(5, lambda: cluster.command("w1", "status")[0] == HEALTHY)


def test_a_daemon_exits_while_its_probe_hangs(make, data):
    cluster, disks = boot(make, data)
    with disks["beta"].hang():
        wait_shown(cluster, DEGRADED, f"on beta, the disk of {data} is hung")
        cluster.end_daemon("beta", signal.SIGTERM)
        cluster.wait_for(lambda: "beta" not in cluster.running(), "the daemon has exited", 5)


def test_a_file_system_that_moves_with_the_role_is_not_left_when_it_is_full(make, data, tmp_path):
    if not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/Filesystem"):
        pytest.skip("resource-agents is not installed")
    data.mkdir()
    mount = {"type": "ocf", "agent": "ocf:heartbeat:Filesystem", "param.directory": data}
    # The machines share one kernel, so two mounts of the device cannot harm it.
    mount |= {"accept_overlap": "yes", "disks": data / "lost+found"}
    cluster = make(roles=[Role("web", resources={"mount": mount})])
    disk = Disk(cluster.lab, "alpha", tmp_path / "shared", 64)
    cluster.roles[0].resources["mount"] |= {"param.device": disk.device, "param.fstype": "ext4"}
    cluster.write_configuration()
    cluster.boot().wait_up("web", "alpha")
    assert "resource mount has not mounted" in flat(cluster, "beta", "check")
    with disk.fill():
        wait_shown(cluster, UNHEALTHY, f"on alpha, the disk of {data} is full")
        assert stays(cluster, VERDICT)
        cluster.must("w1", "move", "web", "beta")
        wait_shown(cluster, UNHEALTHY, f"on beta, the disk of {data} is full")
        assert "on alpha, the disk" not in cluster.command("w1", "status")[1]


def test_a_restarted_standby_is_no_target_before_its_disk_has_answered(make, data):
    cluster, disks = boot(make, data)
    epoch = cluster.status("alpha").epoch("web")
    cluster.end_daemon("beta", signal.SIGTERM)
    cluster.wait_for(lambda: "beta" not in cluster.running(), "the daemon has exited")
    with disks["beta"].hang():
        cluster.start("beta")

        def is_refused_until_hung():
            assert cluster.command("w1", "move", "web", "beta")[0] != 0
            return f"on beta, the disk of {data} is hung" in flat(cluster, "w1", "status")

        cluster.wait_for(is_refused_until_hung, "the hang is shown", VERDICT + 5)
        assert cluster.status("alpha").epoch("web") == epoch
    wait_shown(cluster, HEALTHY)
    cluster.must("w1", "move", "web", "beta")


def test_the_last_node_does_not_wait_for_its_first_probe(make, data):
    cluster, disks = boot(make, data)
    cluster.end_daemon("beta", signal.SIGTERM)
    cluster.wait_for(lambda: "beta" not in cluster.running(), "the daemon has exited")
    with disks["beta"].hang():
        cluster.start("beta")
        wait_shown(cluster, DEGRADED, f"on beta, the disk of {data} has not answered")
        cluster.must("beta", "reload")
        assert cluster.command("w1", "move", "web", "beta")[0] != 0
        cluster.power_off("alpha")
        cluster.wait_up("web", "beta")


def test_status_and_check_name_a_sick_disk_once(make, data):
    cluster, disks = boot(make, data, key="disks")
    words = f"the disk of {data} is hung"
    with disks["beta"].hang():
        wait_shown(cluster, DEGRADED, f"on beta, {words}")
        for name in cluster.running():
            risks = json.loads(cluster.command(name, "status", "--json")[1])["risks"]
            assert [risk for risk in risks if words in risk] == [f"web: on beta, {words}{HUNG}"]
        assert flat(cluster, "beta", "check").count(words) == 1
        assert words not in flat(cluster, "alpha", "check")


def test_check_has_a_row_for_each_path_and_none_bars_the_node(make, data, tmp_path):
    (tmp_path / "file").touch()
    expected = {
        str(data): ("ok", ""),
        str(tmp_path / "absent"): ("warning", "is not watched"),
        str(tmp_path / "file"): ("warning", "is a file"),
        "/proc": ("warning", "stores no data"),
        "/dev/null": ("warning", "neither a directory nor a block device"),
    }
    cluster, _ = boot(make, data, disks=", ".join(expected))
    rows = json.loads(cluster.command("beta", "check", "--json")[1])["rows"]
    rows = [row for row in rows if row["subject"] == "app disks"]
    for row, (path, (verdict, words)) in zip(rows, expected.items(), strict=True):
        assert row["verdict"] == verdict
        assert row["text"].startswith(path)
        assert words in row["text"]
    wait_shown(cluster, HEALTHY)
    cluster.must("w1", "move", "web", "beta")

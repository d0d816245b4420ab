# SPDX-License-Identifier: Apache-2.0
"""The worker, the guard or both die, hang or are replaced: users notice nothing, or the role moves
and is never up twice."""

import contextlib
import math
import signal
from pathlib import Path

import pytest

from lab import LabError, Role, boottime, wants
from lab.daemon import read

VIP = "10.77.0.100/24"
REMOVED_BY_CLEANUP = "resource web-ip: found 10.77.0.100"
#: Each start leaves a line in a file: so one that nobody should have made shows.
APP = {"type": "process", "command": "/bin/sh -c 'echo $$ >>{log}; exec sleep 1000'"}


@pytest.fixture
def cluster(make, tmp_path):
    """A role of an address and a process, up on alpha; a busy test machine costs it no lease."""
    return make(timing="lan", roles=[role_with_process(tmp_path)]).boot()


def role_with_process(tmp_path):
    app = {key: value.replace("{log}", str(tmp_path / "starts")) for key, value in APP.items()}
    return Role("web", VIP, resources={"app": app})


def starts(tmp_path):
    return len((tmp_path / "starts").read_text().split())


@contextlib.contextmanager
def unharmed(cluster, tmp_path):
    """The owner, the epoch, the address and the process are the same before and after, and all the
    time between."""
    owner = cluster.owner("web")
    before, since = cluster.status(owner), boottime()
    count = starts(tmp_path)
    yield owner
    cluster.settle()
    now = cluster.status(owner)
    assert (now.owner("web"), now.epoch("web")) == (owner, before.epoch("web"))
    assert now.process("app") == before.process("app"), "the process was adopted"
    assert starts(tmp_path) == count, "nothing was started again"
    stood = cluster.watch.intervals("10.77.0.100")[-1]
    assert stood[0] == owner and stood[1] < since and math.isinf(stood[2]), "it stood all the time"
    cluster.assert_uninterrupted("web", since)


@pytest.mark.smoke
def test_a_killed_worker_of_the_owner_is_not_noticed(cluster, tmp_path):
    """Faults 33 and 65: the worker alone is killed."""
    daemon = cluster.members["alpha"].daemon
    with unharmed(cluster, tmp_path):
        for _ in range(3):
            guard, worker = daemon.wait_both()
            daemon.kill_worker()
            assert daemon.wait_both(other_than=[worker])[0] == guard
            cluster.settle()
        cluster.pass_time(2 * cluster.promise)


def packet_sockets(pid):
    inodes = {
        f"socket:[{line.split()[-1]}]"
        for line in Path(f"/proc/{pid}/net/packet").read_text().splitlines()[1:]
    }
    found = []
    for descriptor in Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            found.append(str(descriptor.readlink()))
    return [name for name in found if name in inodes]


def test_an_owner_of_many_addresses_keeps_them_when_its_worker_is_killed(make):
    """Fault 33. The kernel takes 10 to 25 ms to close a packet socket."""
    roles = [Role(f"r{i}", f"10.77.0.{100 + i}/24") for i in range(32)]
    cluster = make(timing="lan", roles=roles)
    cluster.start_all()  # without probers: so many would take the whole machine
    for role in roles:
        cluster.wait_up_on_best(role.name, "alpha")
    cluster.settle()
    daemon, before = cluster.members["alpha"].daemon, cluster.status("alpha")
    _, worker = daemon.wait_both()
    # One to announce them, and one to ask for those that had no owner yet.
    assert 1 <= len(packet_sockets(worker)) <= 2
    daemon.kill_worker()
    daemon.wait_both(other_than=[worker])
    cluster.settle()
    now = cluster.status("alpha")
    for role in roles:
        assert (now.owner(role.name), now.epoch(role.name)) == ("alpha", before.epoch(role.name))


def test_no_worker_waits_for_the_packet_sockets_of_the_one_before(make):
    """Faults 33 and 65. It is the last close that takes long, and the guard has them, too."""
    cluster = make(timing="lan", roles=[Role("web", VIP), Role("six", "fd77::64/64")])
    cluster.start_all()
    for role in cluster.roles:
        cluster.wait_up_on_best(role.name, "alpha")
    daemon = cluster.members["alpha"].daemon
    guard, worker = daemon.wait_both()
    first = sorted(packet_sockets(worker))
    assert len(first) >= 2
    cluster.wait_for(lambda: sorted(packet_sockets(guard)) == first, "the guard has them")
    for disturb in (daemon.kill_worker, lambda: cluster.upgrade("alpha"), daemon.kill_worker):
        disturb()
        _, worker = daemon.wait_both(other_than=[worker])
        cluster.wait_up("web", "alpha", seen_by="alpha")
        assert sorted(packet_sockets(worker)) == sorted(packet_sockets(guard)) == first


def test_a_killed_guard_of_the_owner_is_not_noticed(cluster, tmp_path):
    """Fault 33: the guard alone is killed."""
    daemon = cluster.members["alpha"].daemon
    with unharmed(cluster, tmp_path):
        old = daemon.wait_both()
        daemon.kill_guard()
        daemon.wait_both(other_than=old)
        cluster.pass_time(2 * cluster.promise)
    assert cluster.status("alpha").guard["watches"]


@pytest.mark.ci
def test_a_new_program_takes_over_unnoticed(cluster, tmp_path):
    """Fault 65: an upgrade keeps what runs."""
    for name in cluster.members:
        daemon = cluster.members[name].daemon
        guard, worker = daemon.wait_both()
        with unharmed(cluster, tmp_path):
            cluster.upgrade(name)
            assert daemon.wait_both(other_than=[worker])[0] == guard
            cluster.pass_time(cluster.promise)


def test_killed_workers_of_bystander_and_witness_move_nothing(cluster, tmp_path):
    """Faults 33 and 65: the worker of somebody else is killed."""
    with unharmed(cluster, tmp_path):
        for name in ("beta", "w1"):
            daemon = cluster.members[name].daemon
            _, worker = daemon.wait_both()
            daemon.kill_worker()
            daemon.wait_both(other_than=[worker])
        cluster.pass_time(2 * cluster.promise)


def kill_workers(daemon, times):
    worker = None
    for _ in range(times):
        _, worker = daemon.wait_both(other_than=[worker])
        daemon.kill_worker()


def test_a_worker_that_dies_five_times_hands_its_roles_over(make):
    """Fault 33: the worker alone is killed, again and again. Nobody waits for a promise."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    daemon, since = cluster.members["alpha"].daemon, boottime()
    kill_workers(daemon, 5)
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.probe("web").wait_owner("beta")
    assert all(o["ms"] < cluster.lease * 1000 / 2 for o in cluster.probe("web").outages(since))
    cluster.wait_log("alpha", "guard: restarting the worker in 5 s")
    assert len(daemon.said("5 times within 60 s: handing all roles over")) == 1
    assert daemon.worker is None, "it waits"
    daemon.wait_both()
    cluster.settle()
    assert cluster.owner("web") == "beta"
    assert "the daemon on alpha kept crashing" in cluster.must("beta", "why", "web")


def test_a_worker_that_dies_five_times_moves_nothing_in_a_disarmed_cluster(make):
    """Fault 33."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.must("alpha", "maintenance", "--cluster")
    kill_workers(cluster.members["alpha"].daemon, 5)
    cluster.wait_log(
        "alpha", "stopping all resources that are up on this host; restarting the worker in 5 s"
    )
    cluster.wait_up("web", "alpha", seen_by="alpha")
    assert "acquired" not in cluster.log("beta")


def test_the_guard_releases_when_no_worker_can_hand_over(make):
    """Fault 33: each of them fails at its start."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    for file in "failoverd.ini", "failoverd.ini.applied":
        (cluster.members["alpha"].directory / file).write_text("broken")
    daemon = cluster.members["alpha"].daemon
    daemon.deaths_caused = math.inf
    daemon.kill_worker()
    cluster.wait_log(
        "alpha", "stopping all resources that are up on this host; restarting the worker in 5 s"
    )
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.probe("web").wait_owner("beta")


def role_with_script(tmp_path):
    """It runs on a node while the file of that name exists."""
    file = f"{tmp_path}/$FAILOVERD_NODE"
    return Role(
        "web",
        VIP,
        resources={
            "app": {
                "type": "script",
                "user": "root",
                "start": f"/bin/sh -c 'touch {file}'",
                "stop": f"/bin/sh -c 'rm -f {file}'",
            }
        },
    )


@pytest.mark.parametrize(
    "lacks", ["disk", pytest.param("configuration", marks=pytest.mark.ci), "key"]
)
def test_a_script_is_stopped_although_no_worker_can_start(make, tmp_path, lacks):
    cluster = make(timing="lan", roles=[role_with_script(tmp_path)])
    cluster.give_disk("alpha")
    alpha = cluster.boot().members["alpha"]
    assert (tmp_path / "alpha").exists()
    if lacks == "disk":
        cluster.inside("alpha", ["mount", "--bind", "/dev/null", alpha.directory / "state/state"])
    else:
        (alpha.directory / "failoverd.ini.applied").unlink()
        (alpha.directory / ("node.key" if lacks == "key" else "failoverd.ini")).write_text("broken")
    alpha.daemon.deaths_caused = math.inf
    alpha.daemon.kill_worker()
    cluster.wait_for((tmp_path / "beta").exists, "beta starts it")
    assert not (tmp_path / "alpha").exists()


def test_a_script_is_stopped_in_time_although_the_worker_hangs(make, tmp_path):
    cluster = make(timing="lan", roles=[role_with_script(tmp_path)]).boot()
    daemon = cluster.members["alpha"].daemon
    assert (tmp_path / "alpha").exists()
    daemon.deaths_caused += 1
    daemon.stop_worker()
    cluster.isolate("alpha")  # or its next worker may win the election
    cluster.wait_for((tmp_path / "beta").exists, "beta starts it")
    assert not (tmp_path / "alpha").exists()


@pytest.mark.ci
def test_a_hung_worker_is_replaced_as_soon_as_a_stop_command_is_due(make, tmp_path):
    """Any hung worker is replaced after ten seconds, which is too late for the stop command."""
    cluster = make(timing="lan", roles=[role_with_script(tmp_path)]).boot()
    daemon = cluster.members["alpha"].daemon
    assert (tmp_path / "alpha").exists()
    daemon.deaths_caused += 1
    daemon.stop_worker()
    cluster.isolate("alpha")
    cluster.wait_for(
        lambda: not (tmp_path / "alpha").exists(), "the script is stopped", cluster.lease + 5
    )
    assert daemon.said("unresponsive while resources must be stopped")


def break_worker(cluster):
    alpha = cluster.members["alpha"]
    (alpha.directory / "node.key").write_text("broken")
    alpha.daemon.deaths_caused = math.inf
    alpha.daemon.kill_worker()


@pytest.mark.parametrize(
    "wait", ["until test ! -e {0}; do sleep 0.05; done", "test ! -e {0}"], ids=["hangs", "fails"]
)
def test_without_a_worker_a_stop_that_needs_another_holds_nothing_up(make, tmp_path, wait):
    """As a file system is busy until its database is down. It comes first by name."""

    def script(name, before=":"):
        file = f"{tmp_path}/{name}.$FAILOVERD_NODE"
        return {
            "type": "script",
            "user": "root",
            "start": f"/bin/sh -c 'touch {file}'",
            "stop": f"/bin/sh -c '{before} && sleep 0.1 && rm -f {file}'",
        }

    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                VIP,
                resources={
                    "fs": script("fs", wait.format(f"{tmp_path}/postgres.$FAILOVERD_NODE")),
                    "postgres": script("postgres"),
                },
            )
        ],
    ).boot()
    break_worker(cluster)
    cluster.wait_for((tmp_path / "fs.beta").exists, "beta starts it")
    assert not list(tmp_path.glob("*.alpha"))


@pytest.mark.parametrize("when", ["shutdown", "cleanup"])
def test_a_stop_is_repeated_if_the_process_that_ran_it_is_killed(make, tmp_path, when):
    role = role_with_script(tmp_path)
    role.resources["app"]["stop"] = (
        f"/bin/sh -c 'mkdir {tmp_path}/asked && sleep 1000; rm -f {tmp_path}/$FAILOVERD_NODE'"
    )
    cluster = make(timing="lan", roles=[role]).boot()
    daemon = cluster.members["alpha"].daemon
    daemon.deaths_caused = math.inf
    if when == "shutdown":
        daemon.kill_guard(signal.SIGTERM)
    else:
        break_worker(cluster)
    cluster.wait_for((tmp_path / "asked").exists, "the stop has begun")
    daemon.kill_worker()
    cluster.wait_for((tmp_path / "beta").exists, "beta starts it")
    assert not (tmp_path / "alpha").exists()


def role_with_stop_that_waits(tmp_path):
    """Its stop creates `asked`, and proceeds once `go` exists."""
    role = role_with_script(tmp_path)
    role.resources["app"]["stop"] = (
        f"/bin/sh -c 'touch {tmp_path}/asked; until test -e {tmp_path}/go; do sleep 0.05; done; "
        f"rm -f {tmp_path}/$FAILOVERD_NODE'"
    )
    return role


def test_a_guard_that_refuses_to_start_stops_what_the_old_worker_leaves(make, tmp_path):
    cluster = make(timing="lan", roles=[role_with_stop_that_waits(tmp_path)]).boot()
    alpha = cluster.members["alpha"]
    (alpha.directory / "node.key").write_text("broken")
    alpha.daemon.kill_guard()
    cluster.wait_for((tmp_path / "asked").exists, "the handover has begun")
    alpha.daemon.kill_worker()
    (tmp_path / "go").touch()
    cluster.wait_for((tmp_path / "beta").exists, "beta starts it")
    assert not (tmp_path / "alpha").exists()
    assert alpha.daemon.said("resource app: an earlier daemon left it running: stopped")


def in_cleanup(make, tmp_path):
    """A cluster in which no worker can start on alpha, and a stop hangs in the guard's cleanup."""
    cluster = make(timing="lan", roles=[role_with_stop_that_waits(tmp_path)]).boot()
    alpha = cluster.members["alpha"]
    cluster.must("alpha", "maintenance", "--cluster")
    (alpha.directory / "node.key").unlink()
    alpha.daemon.deaths_caused = math.inf
    alpha.daemon.kill_worker()
    cluster.wait_for((tmp_path / "asked").exists, "the stop has begun")
    return cluster, alpha.daemon


def test_the_guard_says_what_happens_when_no_worker_can_start(make, tmp_path):
    cluster, daemon = in_cleanup(make, tmp_path)
    # The guard and its cleanup both remove the address, and the first of them reports it.
    reports = "address removed, because the daemon's worker is not running", REMOVED_BY_CLEANUP
    cluster.wait_for(lambda: any(map(daemon.said, reports)), "the address is removed")
    daemon.kill_guard(signal.SIGTERM)
    (tmp_path / "go").touch()
    cluster.wait_for(lambda: not daemon.is_running(), "the daemon ends")
    assert daemon.said("no secret key; restore it")
    assert not daemon.said("handing all roles over")
    assert daemon.program.wait_end(10) == 0


def test_cleanup_reports_the_address_while_a_stop_hangs(make, tmp_path):
    """Its output goes into a pipe here, as it does into the journal or the log of a package."""
    cluster = make(timing="lan", roles=[role_with_stop_that_waits(tmp_path)]).boot()
    alpha = cluster.members["alpha"]
    cluster.must("alpha", "maintenance", "--cluster")
    alpha.daemon.kill_both()
    places = alpha.options("config", "key", "state-dir", "run-dir")
    cleanup = alpha.host.start("cleanup", [alpha.binary, "cleanup", *places])
    cluster.wait_for((tmp_path / "asked").exists, "the stop has begun")
    cleanup.wait_line(REMOVED_BY_CLEANUP, 10)
    assert cleanup.is_running()
    (tmp_path / "go").touch()
    assert cleanup.wait_end(10) == 0


def test_status_tells_a_guard_without_a_worker_from_no_daemon(make, tmp_path):
    cluster, _ = in_cleanup(make, tmp_path)
    code, out, err = cluster.command("alpha", "status")
    (tmp_path / "go").touch()
    assert (
        code == 4
        and "of failoverd is still starting its worker process or stopping resources" in err
    ), out + err


def test_a_second_signal_ends_a_cleanup_that_hangs_and_names_what_is_left(make, tmp_path):
    cluster, daemon = in_cleanup(make, tmp_path)
    daemon.stop_worker()

    def has_ended():
        with contextlib.suppress(LabError):  # the guard is gone
            daemon.kill_guard(signal.SIGTERM)
        return not daemon.is_running()

    cluster.wait_for(has_ended, "the daemon ends")
    (tmp_path / "go").touch()
    assert daemon.said("guard: the cleanup process was killed by signal 9")
    assert daemon.said("guard: resource app: could not be stopped")
    assert daemon.program.wait_end(10) == 1


@pytest.mark.parametrize("timing", [pytest.param("fast", marks=pytest.mark.alone), "lan"])
def test_a_worker_that_hangs_loses_its_role_at_the_end_of_the_lease(make, tmp_path, timing):
    """Fault 3: the worker stands still for longer than the lease."""
    cluster = make(timing=timing, roles=[role_with_process(tmp_path)]).boot()
    daemon = cluster.members["alpha"].daemon
    stopped = daemon.stop_worker()
    end = daemon.lease_end()
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.probe("web").wait_owner("beta")
    assert_left_in_time(cluster, "alpha", stopped, end)

    since = boottime()
    daemon.cont_worker()
    cluster.settle()
    cluster.pass_time(2 * cluster.promise)
    assert cluster.owner("web") == "beta"
    assert cluster.probe("web").changes(since) == [], "it did not announce the address"
    assert cluster.status("alpha").longest_pause_ms > cluster.lease * 1000, "it says how long"


def test_a_worker_that_hangs_shortly_moves_nothing(cluster, tmp_path):
    """Fault 4: the worker stands still for less than half of the lease."""
    daemon = cluster.members["alpha"].daemon
    with unharmed(cluster, tmp_path):
        since = daemon.stop_worker()
        cluster.pass_time(0.4 * cluster.lease)
        daemon.cont_worker()
        cluster.pass_time(cluster.promise)
    assert daemon.said("not scheduled for", since), "it says how long"
    assert cluster.status("alpha").longest_pause_ms > 0.3 * cluster.lease * 1000


def test_a_worker_that_hangs_for_good_is_killed_and_started_again(cluster):
    """Fault 3: the worker never goes on."""
    daemon = cluster.members["alpha"].daemon
    guard, worker = daemon.wait_both()
    daemon.deaths_caused += 1
    daemon.stop_worker()
    assert daemon.wait_both(other_than=[worker])[0] == guard
    cluster.settle()
    assert cluster.owner("web") == "beta"


@pytest.mark.smoke
def test_an_isolated_owner_whose_worker_hangs_lets_go_before_another_takes(cluster):
    """Faults 3 and 6: nobody hears the owner, and its worker stands still."""
    daemon = cluster.members["alpha"].daemon
    cluster.isolate("alpha")
    stopped = daemon.stop_worker()
    end = daemon.lease_end()
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.probe("web").wait_owner("beta")
    assert_left_in_time(cluster, "alpha", stopped, end)
    daemon.cont_worker()
    cluster.heal()
    cluster.settle()
    assert cluster.owner("web") == "beta"


def assert_left_in_time(cluster, name, stopped, lease_end):
    """The address left this machine at the end of the lease, before it came to another one, and
    nothing else of the role is up there."""
    left, taken = cluster.watch.intervals("10.77.0.100")[-2:]
    assert left[0] == name and taken[0] != name
    assert left[2] < taken[1], "it left before it came to the other"
    # The kernel, which counts whole seconds, may be a little earlier than the guard.
    early = 1 if cluster.timing == "lan" else 0.001
    assert lease_end - early <= left[2] <= stopped + cluster.promise
    assert "sleep" not in cluster.alive(name)


@pytest.mark.skipif(wants.why_not("disk") is not None, reason=f"{wants.why_not('disk')}")
def test_a_stalled_log_keeps_nothing_alive_beside_a_worker_that_hangs(make, tmp_path):
    """Fault 32: the guard removes the address first, and must not wait to log that."""
    cluster = make(timing="lan", roles=[role_with_process(tmp_path)])
    log = wants.give_stalling_log(cluster, "alpha")
    alpha = cluster.boot().members["alpha"]

    def runs():
        return b"sleep\x001000\0" in [read(f"/proc/{pid}/cmdline") for pid in alpha.host.pids()]

    assert runs()
    with wants.disk(cluster, "alpha", log.parent):
        alpha.daemon.stop_worker()
        cluster.wait_for(lambda: not runs(), "the process is killed")
        cluster.wait_up("web", "beta", seen_by="beta")
    cluster.wait_for(
        lambda: "guard: resource app: processes killed" in cluster.inside("alpha", ["cat", log]),
        "the guard's lines are written",
    )
    alpha.daemon.cont_worker()

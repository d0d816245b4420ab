# SPDX-License-Identifier: Apache-2.0
"""Processes and scripts behind the address: crash loops, time-outs, order, nothing left behind."""

import os

import pytest

from lab import Role, boottime

VIP = "10.77.0.100/24"


def shell(script):
    return f"/bin/sh -c '{script}'"


def process(script, **settings):
    return {"type": "process", "command": shell(script), **settings}


def script(start="exit 0", stop="exit 0", status="exit 0", **settings):
    """A status that ends with `exit 0` succeeds on a standby, too."""
    return {
        "type": "script",
        "start": shell(start),
        "stop": shell(stop),
        "status": shell(status),
        "stray": "ignore" if status.endswith("exit 0") else "stop",
        **settings,
    }


@pytest.mark.smoke
def test_a_process_that_dies_is_restarted_in_place_first(make, calm):
    """Fault 33: the service alone is killed."""
    cluster = make(roles=[Role("web", VIP, resources={"app": process("exec sleep 1000")})]).boot()
    with calm(cluster, seconds=2 * cluster.promise):
        for _ in range(2):
            before = cluster.status("alpha").process("app")
            cluster.members["alpha"].host.run(["/bin/sh", "-c", f"kill -9 {before}"])
            cluster.wait_for(
                lambda: cluster.status("alpha").process("app") not in (None, before),
                "the process runs again",
            )
    assert cluster.status("alpha").restarts("app") == 2


@pytest.mark.ci
def test_a_crash_loop_on_one_node_moves_the_role_to_a_node_where_it_runs(make, tmp_path):
    """Fault 42: a service does not run on one node."""
    bad = tmp_path / "bad-on-alpha"
    app = process(f'test "$(uname -n)" = alpha -a -e {bad} && exit 1; exec sleep 1000')
    cluster = make(roles=[Role("web", VIP, resources={"app": app})]).boot()
    bad.touch()
    running = cluster.status("alpha").process("app")
    cluster.members["alpha"].host.run(["/bin/sh", "-c", f"kill -9 {running}"])
    cluster.wait_up("web", "beta")
    cluster.probe("web").wait_owner("beta")
    cluster.wait_for(
        lambda: all(f"restart {n}, 3 allowed" in cluster.log("alpha") for n in (1, 2, 3)),
        "the log tells of each restart",
    )


def test_a_role_that_fails_everywhere_is_tried_until_it_runs(make, tmp_path):
    """Fault 43: a service runs nowhere."""
    good = tmp_path / "good"
    app = process(f"test -e {good} || exit 1; exec sleep 1000")
    cluster = make(roles=[Role("web", VIP, resources={"app": app})])
    cluster.start_all()
    cluster.wait_for(
        lambda: all(
            cluster.status(n) and cluster.status(n).failures("web", n) > 0 for n in cluster.nodes
        ),
        "it failed on every node",
        30,
    )
    code, _, _ = cluster.command("w1", "status")
    assert code == 3
    cluster.wait_for(
        lambda: (
            "this node tries the role again in " in cluster.command("alpha", "status", "web")[1]
        ),
        "the wait is counted down",
    )

    good.touch()
    cluster.wait_up("web", timeout=60)


def test_a_start_that_hangs_is_killed_and_the_role_tried_elsewhere(make, tmp_path):
    started = tmp_path / "started"
    slow = script(
        start=f'test "$(uname -n)" = alpha && exec sleep 1000; touch {started}',
        **{"start_timeout": "3s", "restart": "none"},
    )
    cluster = make(roles=[Role("web", VIP, resources={"slow": slow})])
    cluster.start_all()
    cluster.wait_up("web", "beta")
    assert started.exists()
    assert sleepers(cluster, "alpha") == []


@pytest.mark.ci
def test_a_stop_that_hangs_is_killed_and_the_move_goes_on(make, tmp_path):
    """Fault 44: a stop hangs."""
    flag = f"{tmp_path}/up-on-$(uname -n)"
    slow = script(
        start=f"touch {flag}",
        stop=f"rm {flag}; exec sleep 1000",
        status=f"test -e {flag}",
        **{"stop_timeout": "3s"},
    )
    cluster = make(roles=[Role("web", VIP, resources={"slow": slow})]).boot()
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.probe("web").wait_owner("beta")
    assert sleepers(cluster, "alpha") == []


@pytest.mark.ci
def test_what_cannot_be_stopped_keeps_its_role_from_running_twice(make, tmp_path):
    """Fault 45: a stop fails, and the service lives on."""
    flag = f"{tmp_path}/up-on-$(uname -n)"
    stuck = tmp_path / "stuck"
    app = script(
        start=f"touch {flag}",
        stop=f"test -e {stuck} && exit 1; rm -f {flag}",
        status=f"test -e {flag}",
        **{"stop_timeout": "3s"},
    )
    cluster = make(timing="lan", roles=[Role("web", VIP, resources={"app": app})]).boot()
    stuck.touch()
    code, _, err = cluster.command("w1", "move", "web", "beta", "--wait", "--timeout", "2s")
    assert code == 1 and err
    assert [path.name for path in tmp_path.glob("up-on-*")] == ["up-on-alpha"]

    stuck.unlink()
    cluster.wait_up("web", "beta")
    assert [path.name for path in tmp_path.glob("up-on-*")] == ["up-on-beta"]


def test_a_host_that_cannot_stop_a_failed_resource_reboots_if_that_helps(make, tmp_path):
    """Fault 44: the disk of the owner hangs, and with it status and stop, while its lease is
    renewed."""
    hang = f"test -e {tmp_path}/hangs-on-$(uname -n) && exec sleep 1000; exit 0"
    app = script(
        stop=hang, status=hang, status_interval="100ms", status_timeout="1s", stop_timeout="300ms"
    )
    cluster = make(
        timing="lan",
        settings={"escalate": "reboot"},
        roles=[Role("web", VIP, resources={"app": app})],
    )
    alpha = cluster.members["alpha"]
    # A reboot in a PID namespace ends that namespace, and nothing else.
    _, told = alpha.host.run(["readlink", "/proc/self/ns/pid"])
    assert "pid:[" in told and os.readlink("/proc/self/ns/pid") not in told
    cluster.boot()
    cluster.must("w1", "maintenance", "--cluster")
    (tmp_path / "hangs-on-alpha").touch()
    cluster.wait_for(
        lambda: any(
            line.startswith("web may still run on alpha")
            for line in cluster.status("w1").json["problems"]
        ),
        "w1 reports it",
        30,
    )
    cluster.wait_for(
        lambda: "not rebooting: the cluster is in maintenance" in cluster.log("alpha"),
        "alpha holds still",
        30,
    )
    cluster.must("w1", "drain", "--keep-roles", "beta")
    cluster.must("w1", "maintenance", "--cluster", "--end")
    cluster.wait_log("alpha", "not rebooting: no other node is ready for the role", timeout=30)

    # The processes of a namespace end one by one, so guard or worker may see the other go.
    alpha.daemon.is_expected_to_end = True
    alpha.daemon.deaths_caused = alpha.daemon.guard_deaths_caused = 1
    cluster.must("w1", "resume", "beta")
    cluster.wait_for(lambda: not alpha.host.is_on(), "alpha reboots", 30)
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    # The guard may have started one more worker as the namespace ended, which renames the file.
    (reason,) = (alpha.directory / "state").glob("last-escalation*")
    assert reason.read_text().startswith(
        "web: the role cannot be stopped, so no other node can take it over: "
    )
    assert cluster.said_anywhere("lease expired") == []


def test_a_status_that_fails_or_hangs_is_a_failure_of_the_resource(make, tmp_path):
    """Fault 47: a check fails or hangs."""
    for name, sick in (("fails", "exit 1"), ("hangs", "exec sleep 1000")):
        ill = tmp_path / name
        app = script(
            status=f"test -e {ill} && {sick}; exit 0",
            **{"status_interval": "100ms", "status_timeout": "2s", "restart": "none"},
        )
        cluster = make(roles=[Role("web", VIP, resources={"app": app})]).boot()
        ill.touch()
        cluster.wait_log("alpha", "app")
        cluster.wait_for(lambda: cluster.probe("web").changes()[1:2] == ["beta"], "beta takes it")
        ill.unlink()
        cluster.wait_up("web")


@pytest.mark.smoke
def test_resources_start_in_order_and_stop_in_reverse(make, tmp_path):
    log = tmp_path / "order"
    parts = {
        name: script(start=f"echo +{name} >>{log}", stop=f"echo -{name} >>{log}")
        for name in ("one", "two", "three")
    }
    cluster = make(roles=[Role("web", resources=parts)]).boot()
    cluster.must("w1", "move", "web", "beta", "--wait")
    assert log.read_text().split() == [
        "+one",
        "+two",
        "+three",
        "-three",
        "-two",
        "-one",
        "+one",
        "+two",
        "+three",
    ]


def test_resources_that_need_nothing_start_and_stop_beside_the_others(make, tmp_path):
    """Each waits for the other."""
    pipe, log = tmp_path / "pipe", tmp_path / "log"
    os.mkfifo(pipe)
    parts = {
        "one": script(start=f"cat {pipe} >>{log}", stop=f"cat {pipe} >>{log}"),
        "two": script(start=f"echo +two >{pipe}", stop=f"echo -two >{pipe}", needs="none"),
        "three": script(start=f"echo +three >>{log}", stop=f"echo -three >>{log}"),
    }
    cluster = make(roles=[Role("web", resources=parts)]).boot()
    cluster.must("w1", "move", "web", "beta", "--wait")
    assert log.read_text().split() == ["+two", "+three", "-three", "-two", "+two", "+three"]


def test_commands_learn_from_whom_their_node_has_the_role(make, tmp_path):
    log = tmp_path / "log"
    tell = f"echo $(uname -n) $FAILOVERD_EVENT $FAILOVERD_REASON $FAILOVERD_PREVIOUS_OWNER >>{log}"
    cluster = make(roles=[Role("web", resources={"app": script(start=tell, stop=tell)})]).boot()
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.power_off("beta")
    cluster.wait_up("web", "alpha")
    assert log.read_text().splitlines() == [
        "alpha start start",
        "alpha stop move",
        "beta start move alpha",
        "alpha start takeover beta",
    ]


def test_a_resource_that_is_not_critical_never_fails_its_role(make, calm):
    extra = process("exit 1", critical="no")
    cluster = make(roles=[Role("web", VIP, resources={"extra": extra})]).boot()
    with calm(cluster, seconds=1.0):
        assert cluster.owner("web") == "alpha"


def test_children_of_a_process_end_with_it(make):
    app = process("sleep 1000 & sleep 1000 & wait")
    cluster = make(roles=[Role("web", VIP, resources={"app": app})]).boot()
    cluster.wait_for(lambda: len(sleepers(cluster, "alpha")) == 2, "the children run")
    cluster.must("w1", "move", "web", "beta", "--wait")
    assert sleepers(cluster, "alpha") == []
    cluster.wait_for(lambda: len(sleepers(cluster, "beta")) == 2, "the children run on beta")
    since = boottime()
    cluster.isolate("beta")
    cluster.wait_up("web", "alpha", seen_by="alpha")
    cluster.wait_for(lambda: sleepers(cluster, "beta") == [], "beta has killed them")
    assert boottime() - since < 10


def sleepers(cluster, name):
    """Processes of the machine that only sleep."""
    _, text = cluster.members[name].host.run(["ps", "-e", "-o", "pid=,comm="])
    return [line for line in text.splitlines() if line.split()[-1] == "sleep"]


def test_a_service_of_two_roles_runs_once_on_each_node(make):
    """Two databases need it, and a host can run only one: their failover onto one node works."""
    one = {"sql1": process("exec sleep 1000"), "ssis": process("exec sleep 2000")}
    two = {"sql2": process("exec sleep 1000")}
    cluster = make(
        roles=[
            Role("one", VIP, resources=one),
            Role("two", "10.77.0.101/24", ["beta", "alpha"], two, ["ssis?"]),
        ]
    ).boot()
    cluster.wait_up("two", "beta")
    before = cluster.status("alpha").process("ssis")
    assert cluster.status("beta").process("ssis")

    cluster.power_off("beta")
    cluster.wait_up("two", "alpha")
    assert cluster.status("alpha").process("ssis") == before

    cluster.power_on("beta")
    cluster.wait_up_on_best("one", "beta")
    assert cluster.status("alpha").process("ssis") == before
    assert cluster.status("beta").process("ssis")


def test_a_process_that_a_signal_has_stopped_is_not_healthy(make):
    cluster = make(roles=[Role("web", resources={"app": process("exec sleep 1000")})]).boot()
    pid = cluster.status("alpha").process("app")

    def status():
        return cluster.command("w1", "status")

    cluster.members["alpha"].host.run(["/bin/sh", "-c", f"kill -STOP {pid}"])
    cluster.wait_for(lambda: "app was paused by hand, restart in" in status()[1], status)
    assert status()[0] != 0
    cluster.members["alpha"].host.run(["/bin/sh", "-c", f"kill -CONT {pid}"])
    cluster.wait_for(lambda: status()[0] == 0, status)
    assert cluster.status("alpha").process("app") == pid


def test_a_service_follows_an_address_that_another_system_moves(make):
    beside = {
        "beside": {"type": "follow", "address": "10.77.0.51/24"},
        "ssis": process("exec sleep 2000"),
    }
    cluster = make(roles=[Role("ssis", resources=beside)])
    cluster.members["beta"].host.ip("address add 10.77.0.51/24 dev eth0")
    cluster.start_all()
    cluster.wait_up("ssis", "beta")
    cluster.settle()
    code, _, error = cluster.command("w1", "move", "ssis", "alpha")
    assert code != 0 and "alpha cannot acquire ssis" in error, error

    cluster.members["beta"].host.ip("address del 10.77.0.51/24 dev eth0")
    cluster.wait_for(lambda: cluster.status("beta").process("ssis") is None, "it is down meanwhile")
    cluster.members["alpha"].host.ip("address add 10.77.0.51/24 dev eth0")
    cluster.wait_up("ssis", "alpha")
    assert cluster.status("beta").process("ssis") is None

# SPDX-License-Identifier: Apache-2.0
"""Probes of the node: with a weight they rank the nodes of a role, and without one they bar them.
The scenarios `penalty*` have the decisions; these tests have real probes and what people see."""

import pytest

from lab import Role, boottime
from lab.manual import Manual
from lab.own_files import give_place
from lab.status import named

VIP = "10.77.0.100/24"
#: Interval and time-out of these probes, and the lease of `lan`: the wait of a hand-over.
WAIT_S = 0.2 + 0.2 + 2


def probe(place, name, **keys):
    return {"type": "probe", "probe": f"file {place}/{name}", "probe_interval": "200ms", **keys}


def set_file(cluster, name, exists, *nodes):
    for node in nodes:
        path = cluster.members[node].directory / "etc" / name
        path.touch() if exists else path.unlink()


def prepare(make, place, files, *roles, **wishes):
    """`files`: for each name, the nodes that have it. Nothing is started."""
    cluster = make(timing="lan", roles=roles, **wishes)
    give_place(cluster, place)
    for name, nodes in files.items():
        set_file(cluster, name, True, *nodes)
    return cluster


def penalties(cluster, seen_by, role="web"):
    status = cluster.status(seen_by)
    return status and [node["penalty"] for node in status.role(role)["nodes"]]


def wait_penalties(cluster, *expected, role="web"):
    for name in cluster.running():
        cluster.wait_for(
            lambda: penalties(cluster, name, role) == list(expected),
            lambda: f"{name} sees {expected}, not {penalties(cluster, name, role)}",
        )


def wait_status(cluster, text):
    for name in cluster.running():
        cluster.wait_for(
            lambda: text in cluster.command(name, "status")[1],
            lambda: cluster.command(name, "status")[1],
        )


def stays(cluster, node, role="web"):
    epoch = cluster.status("w1").epoch(role)
    return cluster.holds_for(
        2 * WAIT_S,
        lambda: cluster.owner(role, "w1") == node and cluster.status("w1").epoch(role) == epoch,
    )


def new_worker(cluster, node):
    daemon = cluster.members[node].daemon
    _, worker = daemon.wait_both()
    daemon.kill_worker()
    daemon.wait_both(other_than=(worker,))


@pytest.mark.keys(resource="probe_weight")
def test_the_role_goes_to_the_best_node_and_stays_up_when_the_probe_fails_everywhere(
    make, tmp_path
):
    place, told = tmp_path / "etc", tmp_path / "told"
    place.mkdir()
    notify = tmp_path / "notify"
    notify.write_text(
        "#!/bin/sh\necho $FAILOVERD_NODE $FAILOVERD_EVENT $FAILOVERD_PENALTY "
        f"$FAILOVERD_REASON >>{told}\n"
    )
    notify.chmod(0o755)
    cluster = prepare(
        make,
        place,
        {"up": ("alpha", "beta")},
        Role("web", VIP, resources={"gateway": probe(place, "up", probe_weight=10)}),
        settings={"notify": notify, "notify_user": "root"},
    ).boot()
    wait_penalties(cluster, 0, 0)

    set_file(cluster, "up", False, "alpha")
    cluster.wait_up("web", "beta", seen_by="w1")
    cluster.probe("web").wait_owner("beta", 10)
    cause = (
        "beta had a lower penalty for failing probes than alpha, which had a penalty of "
        "10: gateway: probe file "
    )
    cluster.wait_for(
        lambda: cause in cluster.must("w1", "why", "web"), lambda: cluster.must("w1", "why", "web")
    )
    assert not cluster.status("w1").json["degraded"]
    assert "ready, penalty 10" in cluster.must("w1", "status", "web")

    set_file(cluster, "up", False, "beta")
    wait_penalties(cluster, 10, 10)
    assert stays(cluster, "beta")
    for name in cluster.running():
        status = cluster.status(name)
        assert status.json["degraded"] and "lower penalty" not in str(status.json["warnings"])
        assert status.json["risks"][0].startswith(
            "web runs on beta with penalty 10: gateway: probe file "
        )
        assert "gateway" in named(status.role("web")["nodes"], "alpha", "member")["penalty_detail"]

    set_file(cluster, "up", True, "alpha", "beta")
    wait_penalties(cluster, 0, 0)
    assert stays(cluster, "beta")
    assert {"alpha penalty 10", "alpha released penalty", "alpha penalty-gone 0"} <= set(
        told.read_text().splitlines()
    )


def test_a_cold_start_takes_the_lowest_sum_and_no_probe_delays_its_resource(make, tmp_path):
    app = {
        "type": "process",
        "command": "/bin/sleep infinity",
        "probe": f"file {tmp_path}/never",
        "probe_interval": "200ms",
        "probe_weight": 1,
    }
    cluster = prepare(
        make,
        tmp_path,
        {"a": ("alpha",), "b": ("beta",)},
        Role(
            "web",
            resources={
                "a": probe(tmp_path, "a", probe_weight=20),
                "b": probe(tmp_path, "b", probe_weight=30),
                "app": app,
            },
        ),
    )
    assert "this node has a penalty within" in cluster.command("alpha", "check")[1]
    cluster.start_all()
    assert cluster.wait_up("web") == "beta"
    wait_penalties(cluster, 31, 21)
    assert stays(cluster, "beta")
    assert cluster.status("beta").restarts("app") == 0
    assert "probe file" in cluster.status("beta").resource("app")["detail"]
    assert not cluster.said_anywhere("releasing")


def test_a_move_to_a_worse_node_outlasts_new_workers_but_not_a_change(make, tmp_path):
    cluster = prepare(
        make,
        tmp_path,
        {"a": ("alpha",), "b": ("alpha", "beta")},
        Role(
            "web",
            resources={
                "a": probe(tmp_path, "a", probe_weight=10),
                "b": probe(tmp_path, "b", probe_weight=1),
            },
        ),
    ).boot()
    wait_penalties(cluster, 0, 10)
    cluster.must("w1", "move", "web", "beta", "--wait")
    new_worker(cluster, "beta")
    cluster.must("alpha", "reload")
    wait_penalties(cluster, 0, 10)
    assert stays(cluster, "beta")
    wait_status(cluster, "- web has a lower penalty on alpha: `failoverd move web` moves it now")
    set_file(cluster, "b", False, "beta")
    cluster.wait_up("web", "alpha")


def test_a_new_worker_reports_once_that_a_penalty_has_gone_meanwhile(make, tmp_path):
    gateway = probe(tmp_path, "up", probe_weight=10, probe_interval="1h")
    role = Role("web", VIP, resources={"gateway": gateway})
    cluster = prepare(make, tmp_path, {"up": ("alpha",)}, role).boot()

    def reload_beta(*events):
        cluster.must("beta", "reload")
        cluster.wait_for(lambda: None not in (penalties(cluster, "beta") or [None]), "results")
        cluster.wait_for(lambda: told() == list(events), told)

    def told():
        return [entry["event"] for entry in cluster.journal("beta") if "penalty" in entry["event"]]

    wait_penalties(cluster, 0, 10)
    set_file(cluster, "up", True, "beta")
    reload_beta("penalty", "penalty-gone")
    reload_beta("penalty", "penalty-gone")
    set_file(cluster, "up", False, "beta")
    reload_beta("penalty", "penalty-gone", "penalty")
    role.resources.clear()
    cluster.write_configuration()
    reload_beta(*["penalty", "penalty-gone"] * 2)


def test_drain_and_resume_go_by_penalty(make, tmp_path):
    cluster = prepare(
        make,
        tmp_path,
        {"up": ("alpha", "gamma")},
        Role("web", resources={"up": probe(tmp_path, "up", probe_weight=10)}),
        nodes=3,
    ).boot()
    wait_penalties(cluster, 0, 10, 0)
    cluster.wait_for(lambda: cluster.status("w1").role("web")["next"] == "gamma", "gamma is next")
    cluster.must("w1", "drain", "alpha")
    assert cluster.wait_up("web") == "gamma"
    set_file(cluster, "up", False, "alpha")
    wait_penalties(cluster, 10, 10, 0)
    assert "web stays on gamma" in cluster.must("w1", "resume", "alpha", "--failback")
    assert cluster.owner("web") == "gamma"


@pytest.mark.parametrize("is_shared", [False, True], ids=["own", "shared"])
def test_without_a_weight_a_probe_bars_a_node(make, tmp_path, is_shared):
    app = {"type": "process", "command": "/bin/sleep infinity"}
    roles = [Role("web", resources={"disk": probe(tmp_path, "disk", probe_fall=5), "app": app})]
    roles += [Role("db", others=["disk"])] if is_shared else []
    cluster = prepare(make, tmp_path, {"disk": ("beta",)}, *roles)
    cluster.start_all()
    assert cluster.wait_up("web") == "beta"
    assert "web: acquired" not in cluster.log("alpha")

    pid = cluster.status("beta").process("app")
    new_worker(cluster, "beta")
    wait_penalties(cluster, 0, 0)
    assert (cluster.wait_up("web"), cluster.status("beta").process("app")) == ("beta", pid)

    moment = boottime()
    set_file(cluster, "disk", False, "beta")
    cluster.wait_log("beta", "web: released", moment)
    assert cluster.said_anywhere(
        "web: running this role is not possible here: disk: probe file ", moment
    )
    assert cluster.holds_for(WAIT_S, lambda: cluster.status("beta").owner("web") is None)
    for node in ("alpha", "beta"):
        wait_status(cluster, f"! web cannot run on {node}: disk: probe file ")
    set_file(cluster, "disk", True, "alpha")
    cluster.wait_up("web", "alpha")


def test_status_says_that_a_barred_owner_will_lose_the_role_after_a_maintenance(make, tmp_path):
    cluster = prepare(
        make,
        tmp_path,
        {"disk": ("alpha", "beta")},
        Role("web", resources={"disk": probe(tmp_path, "disk")}),
    ).boot()
    cluster.must("alpha", "maintenance", "web")
    set_file(cluster, "disk", False, "alpha")
    wait_status(cluster, "! web cannot run on alpha after the maintenance: disk: probe file ")
    assert cluster.owner("web") == "alpha"
    cluster.must("alpha", "maintenance", "web", "--end")
    cluster.wait_up("web", "beta")


def test_why_names_the_penalty_of_a_follower_and_none_that_has_gone(make, tmp_path):
    both = ("alpha", "beta")
    cluster = prepare(
        make,
        tmp_path,
        {"a": both, "b": both},
        Role("web", resources={"a": probe(tmp_path, "a", probe_weight=10)}),
        Role("log", resources={"b": probe(tmp_path, "b", probe_weight=3)}, **{"with": "web"}),
    ).boot()
    cluster.must("alpha", "maintenance", "web")
    for exists, penalty in ((False, 10), (True, 0)):
        set_file(cluster, "a", exists, "alpha")
        wait_penalties(cluster, penalty, 0)
    cluster.must("alpha", "maintenance", "web", "--end")
    set_file(cluster, "b", False, "alpha")
    cluster.wait_up("log", "beta")
    cause = (
        "beta had a lower penalty for failing probes than alpha, which had a penalty of 3 "
        "for log: b: probe file "
    )
    cluster.wait_for(
        lambda: cause in cluster.must("w1", "why", "web"), lambda: cluster.must("w1", "why", "web")
    )


def test_the_probe_of_a_process_is_not_hurt_by_its_stop(make, tmp_path):
    app = {
        "type": "process",
        "command": "/bin/sleep infinity",
        "probe": "exec /bin/sleep 0.9",
        "probe_interval": "1s",
        "probe_timeout": "5s",
        "probe_fall": 1,
        "probe_weight": 1,
    }
    cluster = make(timing="lan", roles=[Role("web", resources={"app": app})]).boot()
    for target in ("beta", "alpha", "beta"):
        wait_penalties(cluster, 0, 0)
        cluster.must("w1", "move", "web", target, "--wait")
    cluster.must("w1", "restart", "web")
    assert stays(cluster, "beta")
    assert not cluster.said_anywhere("penalty 1")


def test_the_gateway_of_the_manual(make):
    block = Manual("failoverd-network.7").block("[resource gateway]", "probe_weight")
    keys = dict(map(str.strip, line.split("=")) for line in block.splitlines()[1:])
    keys["probe"] = keys["probe"].replace("10.0.0.1", "10.77.0.254")
    cluster = make(timing="lan", roles=[Role("web", VIP, resources={"gateway": keys})])
    gateway = cluster.lab.host("gateway")
    cluster.switch.connect(gateway, 254)
    cluster.boot()
    wait_penalties(cluster, 0, 0)
    gateway.plumb(
        ["nft", "-f", "-"],
        f"""table netdev cut {{ chain in {{
        type filter hook ingress device eth0 priority 0;
        ether saddr {cluster.switch.ports["alpha"][0].mac} drop; }}; }}""",
    )
    cluster.wait_up("web", "beta", timeout=60)

    gateway.plumb(["nft", "delete", "table", "netdev", "cut"])
    wait_penalties(cluster, 0, 0)
    gateway.ip("link set eth0 down")
    wait_penalties(cluster, 10, 10)
    assert stays(cluster, "beta") and cluster.status("w1").json["degraded"]


def test_a_quick_probe_does_not_wait_for_a_slow_one(make, tmp_path):
    """The wait of the slow probe is far longer than this test waits for anything."""
    place = tmp_path / "etc"
    place.mkdir()
    resources = {
        "quick": probe(place, "quick", probe_weight=10),
        "slow": probe(place, "slow", probe_weight=10, probe_interval="10m"),
    }
    nodes = ("alpha", "beta")
    files = {"quick": nodes, "slow": nodes}
    cluster = prepare(make, place, files, Role("web", VIP, resources=resources)).boot()
    wait_penalties(cluster, 0, 0)

    set_file(cluster, "quick", False, "alpha")

    cluster.wait_up("web", "beta", seen_by="w1")

# SPDX-License-Identifier: Apache-2.0
"""No member calls the cluster healthy while a critical resource is down or a stop has failed,
whether or not the role keeps its owner, or is still in the file."""

import re

import pytest

from lab import Role
from real.netns.configuration.test_edits import Scene

UNHEALTHY = 3


@pytest.fixture
def scene(make, tmp_path):
    return Scene(make, tmp_path)


def stubborn(scene, name, version=1, **more):
    """A script whose stop fails while a file stuck-NAME exists."""
    script = scene.script(name, version, **more)
    script["stop"] = f"/bin/sh -c 'test ! -e {scene.place}/stuck-{name} && {script['stop']}'"
    return script


def all_say(cluster, kind, words):
    for name in cluster.members:
        cluster.wait_for(
            lambda n=name: any(words in line for line in cluster.status(n).json[kind]),
            f"{name} says: {words}",
            15,
        )
        assert kind != "problems" or cluster.command(name, "status")[0] == UNHEALTHY


def all_are_healthy(cluster):
    cluster.wait_for(
        lambda: all(cluster.status(name).json["healthy"] for name in cluster.members),
        "all are healthy",
        30,
    )


def test_a_slow_restart_in_place_is_a_problem_on_every_member(scene):
    data = scene.script("data", status_interval="300ms", start_timeout="10m")
    cluster = scene.boot(Role("web", resources={"data": data, "app": scene.process("app")}))
    scene.hold("data", "slow")
    (scene.place / "up-alpha-data-1").unlink()
    all_say(cluster, "problems", "web is not up on alpha: resource data is starting")
    scene.let_go("data", "slow")
    all_are_healthy(cluster)


def test_a_stop_that_fails_in_a_restart_is_a_problem_on_every_member(scene):
    cluster = scene.boot(Role("web", resources={"data": stubborn(scene, "data")}))
    scene.hold("data", "stuck")
    cluster.command("w1", "restart", "data", "--timeout", "1s")
    all_say(
        cluster, "problems", "web is not up on alpha: resource data has failed: stop exited with"
    )
    scene.let_go("data", "stuck")
    all_are_healthy(cluster)


def test_an_edited_optional_resource_whose_stop_fails_is_a_risk_on_every_member(scene):
    web = Role(
        "web", resources={"app": scene.process("app"), "job": stubborn(scene, "job", critical="no")}
    )
    cluster = scene.boot(web)
    cluster.wait_log("alpha", "resource job: up")
    scene.hold("job", "stuck")
    web.resources["job"] = scene.script("job", 2, critical="no")
    scene.reload("beta", "w1", "alpha")
    all_say(
        cluster,
        "risks",
        "job: this optional resource is not up, and the role runs without it: stop exited with",
    )
    scene.let_go("job", "stuck")
    scene.wait("alpha job start 2")


@pytest.mark.parametrize("removed", ["role", "node"])
def test_a_failed_stop_is_a_problem_after_the_file_has_dropped_it(scene, removed):
    web = Role("web", resources={"data": stubborn(scene, "data")})
    cluster = scene.boot(web, Role("mail", resources={"mta": scene.process("mta")}))
    scene.hold("data", "stuck")
    if removed == "role":
        cluster.roles.remove(web)
    else:
        web.nodes = ["beta"]
    scene.reload("beta", "w1", "alpha")
    all_say(cluster, "problems", "may still run on alpha")
    scene.let_go("data", "stuck")
    scene.wait("alpha data end 1")
    all_are_healthy(cluster)


def test_a_node_without_quorum_does_not_claim_to_know_the_owner(scene):
    cluster = scene.boot(Role("web", resources={"app": scene.process("app")}))
    cluster.isolate("beta")
    cluster.wait_for(lambda: cluster.status("beta").role("web")["owner_unknown"], "no quorum")
    assert (
        cluster.command("beta", "am-i", "web")[1]
        == "no: this node has no quorum, so the role's owner is unknown\n"
    )


def test_a_node_that_leaves_the_retries_to_the_last_owner_shows_its_own_time(make):
    db = {"type": "script", "start": "/bin/false", "stop": "/bin/true", "restart": "none"}
    cluster = make(timing="lan", roles=[Role("web", resources={"db": db})])
    cluster.start_all()
    for name in cluster.members:
        cluster.wait_for(
            lambda n=name: re.search(
                r"2 times, last \w+ ago, retry in \d+ min", cluster.command(n, "status")[1]
            ),
            lambda n=name: cluster.command(n, "status")[1],
            25,
        )


def test_a_reason_that_does_not_fit_into_a_heartbeat_ends_with_dots(scene):
    job = scene.script("job", critical="no", restart="none")
    job["start"] = f"/bin/sh -c 'echo {'VERY ' * 30}LONG | tr A-Z a-z; exit 1'"
    cluster = scene.boot(Role("web", resources={"app": scene.process("app")}))
    cluster.roles[0].resources["job"] = job
    scene.reload("beta", "w1", "alpha")
    cluster.wait_for(
        lambda: any(
            "very" in line and "..." in line for line in cluster.status("w1").json["risks"]
        ),
        lambda: str(cluster.status("w1").json["risks"]),
    )


@pytest.mark.parametrize(
    "old, new",
    [("[cluster]", "[clutser]"), ("name = lab", "name = other")],
    ids=["invalid", "cuts-off"],
)
def test_a_file_that_sighup_does_not_apply_is_a_risk_on_every_member(scene, old, new):
    cluster = scene.boot(Role("web", resources={"app": scene.process("app")}))
    before = cluster.status("alpha").json
    sighup = ["sh", "-c", f"kill -HUP {before['guard']['pid']}"]
    (cluster.members["alpha"].directory / "failoverd.ini").write_text(
        cluster.configuration.replace(old, new)
    )
    cluster.inside("alpha", sighup)
    cluster.wait_log("alpha", "the daemon continues unchanged")
    assert cluster.status("alpha").json["pid"] == before["pid"]
    all_say(cluster, "risks", "a reload by SIGHUP was refused")
    cluster.write_configuration()
    cluster.inside("alpha", sighup)
    cluster.wait_log("alpha", "replaced process")
    all_are_healthy(cluster)
    assert scene.events() == []

# SPDX-License-Identifier: Apache-2.0
"""Edits and restarts during a maintenance report what happens, and leave a repair alone."""

import pytest

from lab import Role
from lab.remote import Remote
from real.netns.configuration.test_edits import scene  # noqa: F401 (a fixture)
from real.netns.configuration.test_push import file_of, files
from real.netns.screens.test_truthful_status import all_are_healthy, all_say


def wait_ignored(cluster, count=1):
    cluster.wait_for(
        lambda: (
            sum(
                resource["failure_ignored"]
                for resource in cluster.status("alpha").json["resources"]
            )
            == count
        ),
        "the failure is noticed",
    )


@pytest.mark.parametrize(
    "wrong",
    [
        {"type": "process", "command": "/bin/sh -c 'sleep 1; exit 7'"},
        {"type": "script", "start": "/bin/false", "stop": "/bin/true"},
    ],
    ids=["exits", "start fails"],
)
def test_a_push_that_leaves_the_application_dead_goes_back(scene, wrong):
    web = Role("web", resources={"app": scene.process("app")})
    cluster = scene.boot(web)
    before = file_of(cluster, "alpha")
    cluster.must("alpha", "maintenance", "web")
    web.resources["app"] = wrong
    cluster.write_configuration("alpha")
    with Remote(cluster) as remote:
        code, text = remote.config("alpha", "push")
    assert code == 1 and "role web failed on alpha: resource app" in text, text
    assert "the roles are up again" in text and files(cluster) == {before}, text
    scene.wait("alpha app start 1")
    assert cluster.status("alpha").process("app")


def test_a_push_is_not_blamed_for_what_was_stopped_by_hand(scene):
    web = Role(
        "web",
        resources={
            "data": scene.script("data", status_interval="300ms"),
            "app": scene.process("app"),
        },
    )
    cluster = scene.boot(web)
    cluster.must("alpha", "maintenance", "web")
    (scene.place / "up-alpha-data-1").unlink()
    wait_ignored(cluster)
    web.resources["app"] = scene.process("app", 2)
    cluster.write_configuration("alpha")
    with Remote(cluster) as remote:
        code, text = remote.config("alpha", "push")
    assert code == 0 and "alpha app start 2" in scene.events(), text


def test_a_reload_does_what_its_dry_run_says_about_a_process_that_has_ended(scene):
    web = Role("web", resources={"db": scene.process("db"), "app": scene.process("app")})
    cluster = scene.boot(web)
    cluster.must("alpha", "maintenance", "web")
    scene.crash("db")
    cluster.wait_for(lambda: not cluster.status("alpha").process("db"), "its end is noticed")
    for _ in range(2):
        assert "role web: kept, nothing restarts" in cluster.must("alpha", "reload", "--dry-run")
        scene.reload()
    web.resources["db"] = scene.process("db", 2)
    cluster.write_configuration()
    assert "role web: restarts db, restarts app\n" in cluster.must("alpha", "reload", "--dry-run")
    scene.reload()
    scene.wait("alpha db start 2", "alpha app start 1")
    assert scene.events()[:2] == ["alpha app TERM 1", "alpha app end 1"]


def failing_restart(scene, **more):
    """The start of data fails while the file bad-data exists."""
    data = scene.script("data", **more)
    data["start"] = (
        f"/bin/sh -c 'echo tried >>{scene.place}/events; "
        f"test ! -e {scene.place}/bad-data && {data['start']}'"
    )
    cluster = scene.boot(Role("web", resources={"data": data, "app": scene.process("app")}))
    cluster.must("alpha", "maintenance", "web")
    scene.hold("data", "bad")
    code, _, text = cluster.command("w1", "restart", "data")
    assert code == 1 and "start exited with status 1" in text, text
    all_say(cluster, "problems", "although resource data has failed")
    assert scene.events().count("tried") == 1 and "alpha app start 1" not in scene.events()
    scene.seen += len(scene.events())
    return cluster


@pytest.mark.parametrize("more", [{}, {"probe": "file /etc/passwd"}], ids=["plain", "probed"])
def test_what_was_repaired_by_hand_after_a_failed_restart_keeps_running(scene, more):
    cluster = failing_restart(scene, **more)
    (scene.place / "up-alpha-data-1").touch()
    cluster.must("alpha", "maintenance", "web", "--end")
    scene.wait("alpha app start 1")
    all_are_healthy(cluster)
    assert scene.events() == ["alpha app start 1"]


def test_what_is_still_down_after_a_failed_restart_is_restarted_in_place(scene):
    cluster = failing_restart(scene)
    scene.let_go("data", "bad")
    cluster.must("alpha", "maintenance", "web", "--end")
    scene.wait("alpha data start 1", "alpha app start 1")
    all_are_healthy(cluster)


def test_a_cluster_maintenance_and_its_end_outlast_a_reboot_of_all_members(make):
    cluster = make(timing="lan", roles=[Role("web", "10.77.0.100/24")]).boot()

    def stored(name):
        file = cluster.members[name].directory / "state" / "maintenance"
        return file.read_text() if file.exists() else ""

    def reboot(*running):
        for name in running:
            cluster.power_off(name)
        for name in cluster.members:
            cluster.power_on(name)

    cluster.must("alpha", "maintenance", "--cluster", "--reason", "new racks")
    cluster.wait_for(lambda: all("racks" in stored(name) for name in cluster.members), "stored")
    reboot(*cluster.members)
    status = cluster.wait_for(lambda: cluster.status("beta"), "beta answers")
    assert status.json["maintenance"]["note"] == "new racks"

    cluster.power_off("w1")
    cluster.must("beta", "maintenance", "--cluster", "--end")
    cluster.wait_for(lambda: all("racks" not in stored(name) for name in cluster.nodes), "ended")
    reboot(*cluster.nodes)
    cluster.wait_up("web")
    cluster.wait_for(lambda: "racks" not in stored("w1"), "w1 has learned of the end")


@pytest.mark.parametrize("order", [("alpha", "beta", "w1"), ("w1", "beta", "alpha")], ids="-".join)
def test_a_role_that_is_renamed_in_cluster_maintenance_stays_on_its_node(make, order):
    cluster = make(timing="lan", roles=[Role("web", "10.77.0.100/24")])
    cluster.boot()
    cluster.must("alpha", "maintenance", "--cluster")
    cluster.roles[0].name = "shop"
    cluster.write_configuration()
    for name in order:
        cluster.must(name, "reload")
    cluster.wait_up("shop", "alpha")

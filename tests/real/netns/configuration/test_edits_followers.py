# SPDX-License-Identifier: Apache-2.0
"""An edit keeps the order of starts and stops between a role and the roles that follow it or share
its resources."""

import pytest

from lab import Role
from real.netns.configuration.test_edits import scene  # noqa: F401 (a fixture)


def share_with_follower(scene):
    web = Role("web", resources={"db": scene.script("db"), "app": scene.process("app")})
    cron = Role("cron", resources={"job": scene.process("job")}, others=["db"], **{"with": "web"})
    cron.settings["resources"] = "db, job"
    scene.boot(web, cron)
    return web


def test_an_edited_resource_that_a_follower_shares_stops_last(scene):
    share_with_follower(scene).resources["db"] = scene.script("db", 2)
    scene.reload()
    scene.wait("alpha job start 1")
    assert scene.events()[:7] == [
        "alpha job TERM 1",
        "alpha job end 1",
        "alpha app TERM 1",
        "alpha app end 1",
        "alpha db stop 1",
        "alpha db end 1",
        "alpha db start 2",
    ]


@pytest.mark.parametrize("is_renamed", [False, True], ids=["removed", "renamed"])
def test_a_follower_stops_before_its_leader_when_both_leave_the_file(scene, is_renamed):
    web = Role("web", resources={"db": scene.script("db")})
    cron = Role("cron", resources={"job": scene.process("job")}, **{"with": "web"})
    cluster = scene.boot(web, cron, Role("mail", resources={"mta": scene.process("mta")}))
    scene.hold("job")
    if is_renamed:
        web.name, cron.name, cron.settings["with"] = "site", "batch", "site"
    else:
        cluster.roles.remove(web), cluster.roles.remove(cron)
    scene.reload("beta", "w1", "alpha")
    scene.wait("alpha job TERM 1")
    scene.stays(1)
    scene.let_go("job")
    scene.wait("alpha db end 1")
    assert scene.events()[:4] == [
        "alpha job TERM 1",
        "alpha job end 1",
        "alpha db stop 1",
        "alpha db end 1",
    ]
    if is_renamed:
        cluster.wait_up("batch", seen_by="w1")


def database_and_two_users(scene, how):
    """app and job need db: in its role, in a follower, or in a role that shares it."""
    # Without a delay, its dependents may record their start before it does.
    db = {"db": scene.process("db", ready_delay="500ms")}
    users = {name: scene.process(name) for name in ("app", "job")}
    roles = {
        "own": [Role("web", resources=db | users)],
        "follower": [
            Role("store", resources=db),
            Role("web", resources=users, **{"with": "store"}),
        ],
        "shared": [Role("store", resources=db), Role("web", resources=users, others=["db"])],
    }
    roles["shared"][1].settings["resources"] = "db, app, job"
    scene.boot(*roles[how])
    return roles[how][-1]


USERS_STOP = ["alpha job TERM 1", "alpha job end 1", "alpha app TERM 1", "alpha app end 1"]


@pytest.mark.parametrize("how", ["follower", "shared"])
def test_a_restart_after_a_crash_keeps_its_order_through_a_reload(scene, how):
    database_and_two_users(scene, how)
    scene.hold("job")
    scene.crash("db")
    scene.wait("alpha job TERM 1")
    scene.reload()
    scene.stays(1)
    scene.let_go("job")
    scene.wait("alpha db start 1", "alpha job start 1")
    assert scene.events()[:4] == USERS_STOP


@pytest.mark.parametrize("cause", ["move", "crash"])
def test_a_removed_follower_still_stops_before_its_leader(scene, cause):
    web = database_and_two_users(scene, "follower")
    cluster = scene.cluster
    scene.hold("job")
    cluster.roles.remove(web)
    scene.reload("beta", "w1", "alpha")
    if cause == "move":
        cluster.must("w1", "move", "store", "beta")
    else:
        scene.crash("db")
    scene.wait("alpha job TERM 1")
    scene.stays(1)
    scene.let_go("job")
    scene.wait(f"{'beta' if cause == 'move' else 'alpha'} db start 1")
    assert scene.events()[:4] == USERS_STOP


def test_a_follower_stops_before_its_leader_when_only_that_is_renamed(scene):
    web = database_and_two_users(scene, "follower")
    scene.hold("job")
    scene.cluster.roles[0].name = web.settings["with"] = "data"
    assert "role web: stopped: it must run with role data" in scene.reload("alpha", "beta", "w1")
    scene.wait("alpha job TERM 1")
    scene.stays(1)
    scene.let_go("job")
    scene.wait(f"{scene.cluster.wait_up('web', seen_by='w1')} job start 1")
    assert scene.events()[:6] == [*USERS_STOP, "alpha db TERM 1", "alpha db end 1"]


def test_a_follower_waits_for_a_leader_that_the_next_worker_finds_down(scene):
    """The member remembers the leader as up, and asks for the start of the follower."""
    cluster = scene.boot(
        Role("store", resources={"data": scene.script("data")}),
        Role("mail", resources={"mta": scene.process("mta")}),
        Role(
            "web",
            resources={"app": scene.process("app")},
            after="mail",
            after_timeout="10m",
            **{"with": "store"},
        ),
    )
    for role in ("web", "mail"):
        cluster.must("alpha", "stop", role)
    cluster.must("alpha", "start", "web")
    cluster.wait_for(lambda: cluster.log("alpha").count("web: acquired") == 2, "web is owned")
    scene.seen += len(scene.events())
    scene.hold("data", "slow")
    alpha = cluster.members["alpha"]
    alpha.daemon.stop_worker()
    # As after a release by the guard.
    (scene.place / "up-alpha-data-1").unlink()
    (alpha.directory / "run" / "left.script.data").unlink()
    alpha.daemon.kill_worker()
    scene.wait("alpha data start 1")
    cluster.must("alpha", "start", "mail")
    cluster.wait_for(lambda: cluster.log("alpha").count("mail: up at") == 2, "mail is up")
    scene.wait("alpha mta start 1")
    scene.stays(1)
    assert scene.events() == ["alpha data start 1", "alpha mta start 1"]
    scene.let_go("data", "slow")
    scene.wait("alpha app start 1")


@pytest.mark.parametrize("edit", ["with", "never_with", "nodes of its leader"])
def test_a_dry_run_names_a_role_that_a_constraint_will_move(scene, edit):
    first = ["beta", "alpha"] if edit == "with" else ["alpha", "beta"]
    store = Role("store", nodes=first, resources={"db": scene.process("db")})
    web = Role(
        "web",
        resources={"app": scene.process("app")},
        **({"with": "store"} if edit == "nodes of its leader" else {}),
    )
    cluster = scene.boot(store, web)
    if edit == "nodes of its leader":
        store.nodes = ["beta"]
    else:
        web.settings[edit] = "store"
    cluster.write_configuration()
    plan = "".join(cluster.command("alpha", "reload", "--dry-run", "--force")[1:])
    assert (
        "role web: moves to another node: never on the same node as store"
        if edit == "never_with"
        else "role web: stopped: it must run with role store"
    ) in plan, plan
    scene.reload("w1", "beta", "alpha")
    scene.wait("alpha app end 1", "beta app start 1")

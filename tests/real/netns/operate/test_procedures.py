# SPDX-License-Identifier: Apache-2.0
"""A procedure says beforehand all that it will stop, or refuses and changes nothing."""

import signal
import subprocess

import pytest

from lab import Role, paths
from lab.shares import Directory, Share

from real.netns.resources.test_readiness import (
    DEGRADED,
    cut,
    set_share,
    standby,
    wait_reason,
    wait_shown,
)
from real.netns.operate.test_roll import Roll

A, B, C = "alpha", "beta", "gamma"
ADDRESSES = {"db": 100, "web": 101, "cache": 102, "test": 103}


def role(name, *nodes, leader=None, start=None, **settings):
    resources = (
        {f"{name}-app": {"type": "script", "start": start, "stop": "/bin/true", "restart": "none"}}
        if start
        else {}
    )
    return Role(
        name,
        f"10.77.0.{ADDRESSES[name]}/24",
        list(nodes),
        resources,
        **settings,
        **({"with": leader} if leader else {}),
    )


def fails_on(node):
    return f'/bin/sh -c "test $FAILOVERD_NODE != {node}"'


def boot(make, *roles, **capacities):
    """Three nodes; each role is up on the first of its own, and every node may vote."""
    cluster = make(nodes=3, witnesses=0, timing="lan", settings={"boot_wait": "1m"}, roles=roles)
    cluster.capacities = capacities
    cluster.write_configuration()
    cluster.start_all()
    for each in roles:
        cluster.wait_up(each.name, each.nodes[0])
    cluster.settle()
    return cluster


def owners(cluster, seen_by=A):
    return {each.name: cluster.owner(each.name, seen_by) for each in cluster.roles}


def paused(cluster):
    return [name for name in cluster.nodes if cluster.status(name).member(name)["paused"]]


def assert_untouched(cluster):
    assert paused(cluster) == []
    assert [len(cluster.watch.intervals(each.address)) for each in cluster.roles] == [1] * len(
        cluster.roles
    ), "no address has moved"


def assert_refused(cluster, *words, naming):
    """By the command itself and by its dry run."""
    for more in ([], ["--dry-run"]):
        code, out, err = cluster.command(A, *words, *more)
        assert code == 1 and naming in out + err, (more, code, out, err)
        assert_untouched(cluster)


@pytest.mark.parametrize("words", [("move", "db", "--wait"), ("drain", A)], ids=" ".join)
def test_a_family_goes_where_all_of_it_can_run_and_is_up_at_the_exit(make, words):
    cluster = boot(
        make,
        role("db", A, B, C),
        role("web", A, B, C, leader="db"),
        role("cache", A, C, leader="web", start="/bin/sleep 1"),
    )
    assert cluster.must(B, *words, "--dry-run") == "db: gamma\nweb: gamma\ncache: gamma\n"
    assert_untouched(cluster)

    cluster.must(B, *words)

    assert owners(cluster, B) == {"db": C, "web": C, "cache": C}


def test_no_procedure_leaves_a_follower_down(make, tmp_path):
    """Beta has room for the leader and its follower, but not for the follower of that."""
    cluster = boot(
        make,
        role("db", A, B),
        role("web", A, B, leader="db"),
        role("cache", A, B, leader="web"),
        beta=2,
    )

    assert_refused(cluster, "move", "db", "--wait", naming="cache, which must run with this role")
    assert_refused(cluster, "move", "db", B, naming="cache, which must run with this role")
    assert_refused(cluster, "drain", A, naming="db: stays")
    assert_refused(cluster, "drain", A, B, naming="db: stays")
    assert cluster.command(A, "rehearse", "db")[0] == 1
    assert Roll(cluster, tmp_path).finish()[0] == 1
    assert not (tmp_path / "seen").exists()
    assert_untouched(cluster)


def test_a_move_fails_if_a_follower_does_not_start(make):
    cluster = boot(make, role("db", A, B), role("web", A, B, leader="db", start=fails_on(B)))

    code, _, err = cluster.command(A, "move", "db", "--wait")

    assert code == 1 and "web" in err and B in err, err


def test_a_drain_gives_the_last_room_to_one_role(make):
    cluster = boot(make, role("db", A, B, C), role("web", A, B, C), beta=1)
    assert cluster.must(C, "drain", A, "--dry-run") == "db: beta\nweb: gamma\n"
    assert_refused(cluster, "drain", A, B, naming="web: stays")
    assert_refused(cluster, "drain", A, A, naming="a node other than")

    cluster.must(C, "drain", A)

    assert owners(cluster, C) == {"db": B, "web": C}


def test_a_move_names_the_role_that_it_displaces(make):
    cluster = boot(make, role("db", A, B, priority=1), role("test", B, never_with="db"))
    plan = cluster.must(C, "move", "db", "--dry-run")
    assert plan.startswith("db: beta\ntest: stops: ") and "db" in plan.splitlines()[1], plan

    assert cluster.must(C, "move", "db", "--wait").startswith(plan)

    assert owners(cluster, B) == {"db": B, "test": None}


def test_a_drain_that_fails_is_undone(make):
    cluster = boot(make, role("db", A, B, priority=1), role("web", A, B, start=fails_on(B)))

    code, out, err = cluster.command(A, "drain", A)

    assert code == 1 and paused(cluster) == [], out + err
    assert owners(cluster) == {"db": A, "web": A}, out + err


def test_a_drain_that_fails_leaves_an_earlier_pause(make):
    cluster = boot(make, role("web", A, B, C, start=fails_on(B)))
    cluster.must(A, "drain", "--keep-roles", A)
    assert cluster.command(A, "drain", A, B)[0] == 1
    assert paused(cluster) == [A]


def test_a_roll_is_refused_for_a_role_that_cannot_move_in_its_last_turn(make, tmp_path):
    cluster = boot(make, role("db", A, B), role("web", A))
    roll = Roll(cluster, tmp_path)
    for roll.options in (["--dry-run"], []):
        code, text = roll.finish()
        assert code == 1 and "web: stays" in text, text
        assert not (tmp_path / "seen").exists() and not roll.file.exists()
        assert_untouched(cluster)


def test_a_roll_counts_the_room_that_its_earlier_turns_take(make, tmp_path):
    """Each node could be drained now. But db leaves beta for gamma, the only other node of web."""
    cluster = boot(make, role("db", B, C), role("web", A, C), gamma=1)
    roll = Roll(cluster, tmp_path)
    cluster.must(A, "drain", A, "--dry-run")
    for roll.options in (["--dry-run"], []):
        code, text = roll.finish()
        assert code == 1 and "web: stays" in text, text
        assert_untouched(cluster)


def test_a_roll_whose_drain_fails_leaves_no_node_paused(make, tmp_path):
    cluster = boot(make, role("web", A, B, start=fails_on(B)))
    roll = Roll(cluster, tmp_path)
    roll.options = ["--without", "beta,gamma"]

    code, text = roll.finish()

    assert code == 1 and paused(cluster) == [] and "stays paused" not in text, text
    assert owners(cluster) == {"web": A} and not (tmp_path / "seen").exists()


def test_a_rehearsal_is_refused_for_its_last_node_before_the_first(make):
    cluster = boot(make, role("db", A, B, C), role("web", A, B, leader="db"))

    code, _, err = cluster.command(A, "rehearse", "db")

    assert code == 1 and C in err, err
    assert_untouched(cluster)


def test_a_rehearsal_stops_no_other_role(make):
    cluster = boot(make, role("db", A, B, priority=1), role("test", B, never_with="db"))

    code, _, err = cluster.command(A, "rehearse", "db")

    assert code == 1 and "test: stops" in err, err
    assert_untouched(cluster)


def test_a_rehearsal_returns_the_role_that_it_displaces(make):
    cluster = boot(make, role("db", A, B, priority=1), role("test", B, C, never_with="db"))

    assert "test: gamma\n" in cluster.must(A, "rehearse", "db")

    assert owners(cluster) == {"db": A, "test": B}


def test_a_rehearsal_leaves_a_pending_failback_and_the_choice_of_an_operator(make):
    """The delay outlasts the five seconds in which the role settles after its return."""
    cluster = boot(make, role("db", A, B, failback="10s"))
    cluster.must(A, "drain", A)
    cluster.must(A, "resume", A)

    cluster.must(A, "rehearse", "db")

    assert cluster.owner("db", B) == B
    assert not cluster.status(B).role("db")["placed"]
    cluster.wait_up("db", A)
    cluster.must(A, "move", "db", B, "--wait")
    cluster.must(A, "rehearse", "db")
    assert cluster.status(B).role("db")["placed"]


def test_a_roll_stops_a_role_that_gives_way_to_a_higher_priority(make, tmp_path):
    """The roles of the example in failoverd-placement(7)."""
    cluster = make(
        timing="lan",
        roles=[
            role("db", A, B, priority=1),
            role("test", B, A, never_with="db"),
            role("web", A, B, leader="db"),
        ],
    )
    cluster.start_all()
    cluster.wait_up("web", A)
    cluster.wait_up("test", B)
    cluster.settle()
    roll = Roll(cluster, tmp_path)
    roll.options = ["--without", "w1"]

    code, text = roll.finish()

    assert code == 0 and roll.seen() == [B, A], text
    assert text.count("test: stops: never on the same node as db") == 2, text
    assert owners(cluster) == {"db": B, "web": B, "test": A}
    assert paused(cluster) == []


def test_a_rehearsal_waits_until_the_old_owner_is_a_standby_again(make, tmp_path):
    """That takes seven seconds, and the role stays on the other node for five."""
    db = role("db", A, B, start="/bin/true")
    stopped = f"{tmp_path}/stopped-$FAILOVERD_NODE"
    db.resources["db-app"] |= {
        "stop": f'/bin/sh -c "touch {stopped}"',
        "status_interval": "1s",
        "standby": f'/bin/sh -c "! find {stopped} -newermt -7sec | grep -q ."',
    }
    cluster = boot(make, db)
    cluster.wait_for(lambda: cluster.status(A).is_ready("db", B), "beta is a standby")

    cluster.must(A, "rehearse", "db", "--timeout", "30s")

    assert owners(cluster) == {"db": A}


def test_a_resumed_node_gets_its_families_back_whole(make):
    cluster = boot(make, role("db", A, B), role("web", A, B, leader="db", start="/bin/sleep 1"))
    cluster.must(A, "drain", A)
    cluster.wait_up("web", B)

    cluster.must(A, "resume", A, "--failback")

    assert owners(cluster) == {"db": A, "web": A}


@pytest.mark.parametrize("important, leaves", [("db", "web"), ("web", "db")])
def test_a_dry_run_of_a_reload_names_the_one_role_that_has_to_leave(make, important, leaves):
    cluster = boot(
        make, *(role(name, A, B, priority=int(name == important)) for name in ("db", "web"))
    )
    cluster.roles[1].settings["never_with"] = "db"
    cluster.write_configuration()

    plan = cluster.must(A, "reload", "--dry-run")

    assert f"role {leaves}: moves to another node: never on the same node as {important}\n" in plan
    assert f"role {important}: kept" in plan, plan
    for name in (C, B, A):
        cluster.must(name, "reload")
    cluster.wait_for(lambda: owners(cluster) == {important: A, leaves: B}, "it comes true")


def test_a_dry_run_of_a_reload_leaves_a_role_in_maintenance_where_it_is(make):
    cluster = boot(make, *(role(name, A, B, priority=int(name == "db")) for name in ("db", "web")))
    cluster.must(A, "maintenance", "web")
    cluster.roles[1].settings["never_with"] = "db"
    cluster.write_configuration()

    plan = cluster.must(A, "reload", "--dry-run")

    assert "role web: kept" in plan and "role db: moves to another node" in plan, plan
    for name in (C, B, A):
        cluster.must(name, "reload")
    cluster.wait_for(lambda: owners(cluster) == {"web": A, "db": B}, "it comes true")


def test_a_reload_names_a_role_that_it_displaces_on_another_node(make):
    cluster = boot(make, role("db", A, B, priority=1), role("test", B), beta=1)
    cluster.roles[0].nodes = [B]
    cluster.write_configuration()

    plan = cluster.must(A, "reload", "--dry-run", "--force")

    assert (
        "role test on beta: stopped: no node can take the role; "
        "the node has no capacity left next to role db\n" in plan
    )
    assert "role test would be stopped" in cluster.command(C, "reload")[2]
    for name in (C, B, A):
        cluster.must(name, "reload", "--force")
    cluster.wait_for(lambda: owners(cluster) == {"db": B, "test": None}, "it comes true")


def assert_roll_refused(cluster, tmp_path, naming):
    roll = Roll(cluster, tmp_path)
    for roll.options in (["--dry-run"], []):
        code, text = roll.finish()
        assert code == 1 and naming in text, text
        assert not (tmp_path / "seen").exists() and not roll.file.exists()
        assert_untouched(cluster)


def test_a_roll_is_refused_while_the_witness_cannot_be_written(make, tmp_path):
    share = Share(make, tmp_path / "share", Directory)
    set_share(share, A, "ro")
    wait_shown(share.cluster, DEGRADED, "alpha cannot write to witness share")
    assert_roll_refused(
        share.cluster, tmp_path, "web: stops: alpha: the node cannot write to the witness"
    )


def test_a_roll_is_refused_if_the_next_owner_needs_the_vote_of_the_last(make, tmp_path):
    """Any member but alpha could be lost now, and alpha could be drained."""
    cluster = make(timing="lan", roles=[role("web", A, B)]).boot()
    wait_shown(cluster, 0)
    cut(cluster, B, "w1")
    wait_reason(cluster, B, "no-quorum", names=[A])
    assert_roll_refused(cluster, tmp_path, "web: stops: beta: the node cannot get a majority")


def test_a_roll_runs_no_command_if_a_link_broke_during_the_drain(make, tmp_path):
    web = role("web", A, B, start="/bin/true")
    web.resources["web-app"]["stop"] = (
        f'/bin/sh -c "touch {tmp_path}/stops; while test -e {tmp_path}/slow; do sleep 0.1; done"'
    )
    cluster = make(timing="lan", roles=[web]).boot()
    (tmp_path / "stops").unlink(missing_ok=True)
    (tmp_path / "slow").touch()
    roll = Roll(cluster, tmp_path)
    roll.options = ["--without", "beta,w1"]
    roll.begin()
    cluster.wait_for((tmp_path / "stops").exists, "alpha is being drained", 40)
    cut(cluster, B, "w1")
    cluster.wait_for(lambda: cluster.status(B).member("w1")["state"] != "up", "beta misses w1")
    (tmp_path / "slow").unlink()

    text = roll.process.communicate()[0]

    assert roll.process.returncode == 1 and "web: stops: beta" in text, text
    assert not (tmp_path / "seen").exists() and paused(cluster) == []


def test_two_voters_do_not_roll(make, tmp_path):
    cluster = make(witnesses=0, timing="lan", roles=[role("web", A, B)]).boot()
    assert_roll_refused(cluster, tmp_path, "web: stops: alpha")


def test_two_voters_roll_if_their_roles_are_held(make, tmp_path):
    cluster = make(witnesses=0, timing="lan", roles=[role("web", A, B, no_quorum="hold")]).boot()
    roll = Roll(cluster, tmp_path)
    roll.options = ["--dry-run"]
    assert roll.finish() == (0, "beta\nalpha\n")


@pytest.mark.parametrize("is_known", [True, False], ids=["known", "not yet known"])
def test_a_node_with_a_failing_disk_refuses_a_pause_and_stays_a_standby(make, tmp_path, is_known):
    cluster = make(timing="lan", roles=[role("web", A, B)])
    cluster.give_disk(B)
    cluster.boot()
    wait_shown(cluster, 0)
    cluster.break_disk(B)
    if is_known:
        wait_shown(cluster, DEGRADED, "beta cannot write its state", [A])
        assert_refused(cluster, "drain", B, naming="beta cannot write its state")
        assert_roll_refused(cluster, tmp_path, "beta cannot write its state")

    code, out, err = cluster.command(A, "drain", "--keep-roles", B, "--timeout", "5s")

    assert code == 1 and "beta cannot write its state" in out + err, out + err
    assert paused(cluster) == []
    cluster.power_off(A)
    cluster.wait_up("web", B)


@pytest.mark.parametrize("cause", ["move", "shutdown"])
def test_a_displaced_role_moves_while_the_cluster_is_disarmed(make, cause):
    cluster = boot(
        make,
        role("db", A, B, priority=1),
        role("test", B, C, never_with="db"),
        role("web", B, C, leader="test"),
    )
    cluster.must(A, "maintenance", "--cluster")

    if cause == "move":
        cluster.must(A, "move", "db", B, "--wait", "--timeout", "10s")
    else:
        cluster.end_daemon(A, signal.SIGTERM)

    cluster.wait_for(lambda: owners(cluster, B) == {"db": B, "test": C, "web": C}, "all have moved")


@pytest.mark.parametrize("order", [(B, A, C), (A, B, C), (C, B, A)], ids="-".join)
def test_a_role_that_a_reload_displaces_moves_while_the_cluster_is_disarmed(make, order):
    cluster = boot(make, role("db", A, B, priority=1), role("web", A, B))
    cluster.must(A, "maintenance", "--cluster")
    cluster.roles[1].settings["never_with"] = "db"
    cluster.write_configuration()

    for name in order:
        cluster.must(name, "reload")

    cluster.wait_for(lambda: owners(cluster) == {"db": A, "web": B}, "web has moved")
    assert "command: maintenance --cluster" in cluster.must(A, "history", "--all")


def test_a_standby_is_not_ready_if_the_role_would_wait_for_one_that_is_lost(make):
    cluster = boot(make, role("db", A), role("web", A, B, after="db"), role("cache", A, B))

    assert standby(cluster, B, "cache") == (0, "ready")
    assert standby(cluster, B, "web") == (1, "not ready for web: starts after db, which is not up")


def test_a_drain_that_fails_returns_the_role_that_it_displaced(make):
    cluster = boot(
        make, role("db", A, B, priority=1, start=fails_on(B)), role("test", B, C, never_with="db")
    )

    code, out, err = cluster.command(A, "drain", A)

    assert code == 1 and "test: gamma" in out and paused(cluster) == [], out + err
    assert owners(cluster) == {"db": A, "test": B}, out + err


@pytest.mark.parametrize(
    "words",
    [("drain", A), ("rehearse", "db"), ("move", "db", "--wait")],
    ids=lambda words: words[0],
)
def test_a_role_that_fails_on_its_target_returns_while_the_cluster_is_disarmed(make, words):
    cluster = boot(make, role("db", A, B, start=fails_on(B)), role("web", A, B, leader="db"))
    cluster.must(A, "maintenance", "--cluster")

    code, out, err = cluster.command(A, *words, "--timeout", "8s")

    assert code == 1 and "timed out" not in err and paused(cluster) == [], out + err
    cluster.wait_up("db", A)
    cluster.wait_up("web", A)


def test_a_drain_is_undone_as_soon_as_its_target_is_lost(make, tmp_path):
    web = role("web", A, B, start="/bin/true")
    web.resources["web-app"]["stop"] = f'/bin/sh -c "touch {tmp_path}/stops; sleep 1"'
    cluster = boot(make, web)
    (tmp_path / "stops").unlink(missing_ok=True)
    with subprocess.Popen(
        [paths.FAILOVERD, "drain", A, "--timeout", "10m", *cluster.members[A].options("run-dir")]
    ) as drain:
        try:
            cluster.wait_for((tmp_path / "stops").exists, "the role stops")
            cluster.power_off(B)
            assert drain.wait(15) == 1
        finally:
            drain.kill()
    assert cluster.owner("web", A) == A and not cluster.status(A).member(A)["paused"]


def test_a_reload_is_refused_while_the_state_cannot_be_written(make):
    cluster = make(timing="lan", roles=[role("web", A, B)])
    cluster.give_disk(A)
    cluster.boot()
    worker = cluster.members[A].daemon.worker
    cluster.break_disk(A)
    wait_shown(cluster, DEGRADED, "read-only", [A])

    for more in ("--dry-run", "--force"):
        code, _, err = cluster.command(A, "reload", more)
        assert code == 1 and "cannot write its state" in err, err

    assert cluster.members[A].daemon.worker == worker
    assert_untouched(cluster)


def test_a_stop_names_the_followers_that_stop_too(make):
    cluster = boot(
        make,
        role("db", A, B),
        role("web", A, B, leader="db"),
        role("cache", A, B, leader="web"),
        role("test", A, B),
    )

    assert cluster.must(B, "stop", "db").splitlines()[:-1] == [
        "web: stops too, because it must run with role db",
        "cache: stops too, because it must run with role web",
    ]

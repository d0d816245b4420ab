# SPDX-License-Identifier: Apache-2.0
"""Where roles go when no operator says so: at a cold start, a takeover, a failback and a retry."""

from test_procedures import A, B, C, TIMING, boot, fails_on, owners, role

#: Seconds: the time of `failback`, and three leases more.
FAILBACK_IS_OVER = 4
#: Seconds: longer than the back-off after the second failure.
THIRD_ATTEMPT_IS_OVER = 13


def times_up(cluster, index):
    return len(cluster.watch.intervals(cluster.roles[index].address))


def test_a_paused_node_keeps_a_role_with_failback(make):
    cluster = boot(make, role("db", A, B, failback="1s"))

    cluster.must(A, "drain", "--keep-roles", A)

    assert cluster.holds_for(FAILBACK_IS_OVER, lambda: cluster.owner("db", A) == A)


def test_a_role_does_not_fail_back_from_its_first_node_where_it_once_failed(make, tmp_path):
    fails_once = f'/bin/sh -c "test -e {tmp_path}/tried || ! touch {tmp_path}/tried"'
    cluster = make(
        nodes=3,
        witnesses=0,
        timing="lan",
        settings=TIMING,
        roles=[role("db", A, B, start=fails_once, failback="1s")],
    )
    cluster.found().start(A, C)
    cluster.wait_up("db", A, timeout=30)

    cluster.start(B)
    cluster.wait_for(lambda: cluster.status(A).is_ready("db", B), "beta is ready")

    assert cluster.holds_for(FAILBACK_IS_OVER, lambda: cluster.owner("db", A) == A)


def test_a_role_leaves_the_only_node_to_the_role_that_it_starts_after(make):
    cluster = make(
        nodes=3,
        witnesses=0,
        timing="lan",
        settings=TIMING,
        roles=[role("web", A, B, after="db", never_with="db", after_timeout="10m"), role("db", A)],
    )

    cluster.start_all()

    cluster.wait_up("db", A)
    cluster.wait_up("web", B)


def test_roles_that_avoid_each_other_and_lose_their_node_together_get_different_ones(make):
    cluster = make(
        nodes=3,
        witnesses=0,
        timing="lan",
        settings=TIMING,
        roles=[role("db", C, A, B), role("web", C, A, B, avoid="db")],
    )
    cluster.start_all()
    cluster.wait_voters(A, B, C)
    for name in ("db", "web"):
        cluster.wait_up(name)
        cluster.must(C, "move", name, C, "--wait")
    cluster.wait_for(
        lambda: owners(cluster) == owners(cluster, B) == {"db": C, "web": C},
        "both standbys know where the roles are",
    )

    cluster.power_off(C)

    cluster.wait_for(lambda: set(owners(cluster).values()) <= {A, B}, "both are taken over")
    assert owners(cluster) == {"db": A, "web": B}


def test_a_broken_role_does_not_stop_a_healthy_one_at_each_retry(make):
    cluster = boot(
        make, role("db", A, B, priority=1, start=fails_on(B)), role("test", B, never_with="db")
    )

    cluster.power_off(A)

    cluster.wait_for(
        lambda: cluster.status(B).role("db")["nodes"][1]["failures"] >= 2, "db has failed twice", 40
    )
    cluster.wait_for(lambda: cluster.watch.standing(cluster.roles[1].address), "test is back")
    before = times_up(cluster, 1)
    assert cluster.holds_for(THIRD_ATTEMPT_IS_OVER, lambda: times_up(cluster, 1) == before)

# SPDX-License-Identifier: Apache-2.0
"""A service that fails over between Windows and Linux: it never runs on two machines, but
for the moment after a machine that stood still goes on. Only fencing prevents that."""

import os

import pytest

from real.mixed.cluster import ROLE, WINDOWS
from lab import boottime, recordings
from real.systemd.nodes import PATIENCE

#: How often each is done; once shows that it works.
RUNS = int(os.environ.get("FAILOVERD_RUNS", "1"))
#: From Windows to Windows, to Linux, and back.
WAYS = [("alpha", "beta"), ("beta", "gamma"), ("gamma", "alpha")]


@pytest.fixture(params=[way for _ in range(RUNS) for way in WAYS], ids="-".join)
def way(shared, request):
    """(old, new): the role is on `old`, and no node but `new` may take it."""
    old, new = request.param
    for name in shared.nodes:
        shared.must("w1", "resume", name)
    shared.bring(ROLE, old)
    shared.must(
        "w1",
        "drain",
        "--keep-roles",
        next(name for name in shared.nodes if name not in request.param),
    )
    shared.wait_for(lambda: shared.status("w1").is_ready(ROLE, new), f"{new} may own it", PATIENCE)
    shared.wait_for(
        lambda: (
            (status := shared.status("w1")).voters == set(shared.members)
            and all(
                status.member(name)["state"] != "silent" and not status.member(name)["abstaining"]
                for name in shared.nodes
            )
        ),
        "all may vote",
        PATIENCE,
    )
    shared.forget_beats()
    return old, new


@pytest.fixture
def wait_taken(shared, way, record_property):
    """Until it runs on the new node, and never did on both; records how long that took."""

    def wait(fault, since):
        old, new = way
        first = shared.wait_for(
            lambda: next((when for when, _ in shared.beats(new, ROLE) if when > since), None),
            f"it runs on {new}",
            PATIENCE,
        )
        shared.wait_up(ROLE, new, PATIENCE, seen_by="w1")
        record_property(f"{fault}, {old}, {new}", 1000 * (first - since))
        assert shared.meetings(ROLE, since) == []
        assert shared.epoch_of(new) > shared.epoch_of(old)

    return wait


def test_a_service_moves(shared, way, wait_taken):
    since = boottime()
    shared.must("w1", "move", ROLE, way[1], "--wait", timeout=PATIENCE)
    wait_taken("move", since)
    if way == WINDOWS:
        shared.wait_log(
            way[1], "resource beacon: starting with a process that was created", since, PATIENCE
        )


def test_a_service_of_a_machine_without_power_starts_elsewhere(shared, way, wait_taken):
    since = shared.power_off(way[0])
    try:
        wait_taken("power-off", since)
        if way[1] in WINDOWS:
            shared.wait_log(
                way[1], "resource beacon: starting with a process that was created", since, PATIENCE
            )
    finally:
        shared.power_on(way[0])


def test_a_service_of_a_machine_that_is_cut_off_ends_before_another_starts(shared, way, wait_taken):
    since = boottime()
    shared.isolate(way[0])
    try:
        wait_taken("isolation", since)
    finally:
        shared.heal()


def test_a_service_of_a_machine_that_stood_still_ends_when_it_goes_on(shared, way, wait_taken):
    """Fault 28: nothing could end it before, so for a moment it runs beside the other."""
    old, new = way
    since = shared.freeze(old)
    try:
        wait_taken("freeze", since)
    finally:
        thawed = shared.thaw(old)
    shared.wait_for(
        lambda: boottime() > thawed + 1 and not shared.is_beating(old, ROLE),
        f"it ends on {old}",
        PATIENCE,
    )
    last, _ = shared.beats(old, ROLE)[-1]
    print(f"{old}: ended {1000 * (last - thawed):.0f} ms after it went on")


@pytest.mark.parametrize("way", [("gamma", "alpha")], indirect=True, ids="-".join)
def test_the_start_of_a_service_of_windows_is_prepared_but_waits_for_the_lease(shared, way):
    """Cut off from the owner alone, the next owner expects the role in vain."""
    old, new = way
    since = boottime()
    shared.switch.lose(new, "in", [old], 100)
    try:
        shared.wait_for(lambda: shared.awaiting(new), f"{new} prepares the start", PATIENCE)
        shared.wait_for(lambda: not shared.awaiting(new), f"{new} gives that up", PATIENCE)
    finally:
        shared.heal()
    assert [when for when, _ in shared.beats(new, ROLE) if when > since] == []
    assert shared.is_beating(old, ROLE)


@pytest.mark.parametrize("way", [("gamma", "alpha")], indirect=True, ids="-".join)
def test_a_prepared_start_of_a_service_of_windows_ends_with_its_worker(shared, way):
    old, new = way
    since = boottime()
    shared.switch.lose(new, "in", [old], 100)
    try:
        prepared = shared.wait_for(lambda: shared.awaiting(new), "it is prepared", PATIENCE)
        shared.members[new].daemon.kill_worker()
        shared.wait_for(lambda: not prepared & shared.awaiting(new), "it ends", PATIENCE)
    finally:
        shared.heal()
    assert [when for when, _ in shared.beats(new, ROLE) if when > since] == []


@pytest.mark.parametrize("way", [("alpha", "beta")], indirect=True, ids="-".join)
def test_a_service_of_windows_does_not_notice_that_the_daemon_is_killed(shared, way):
    """Fault 33: the worker alone, and the guard alone."""
    owner, _ = way
    writer = shared.beats(owner, ROLE)[-1][1]
    daemon = shared.members[owner].daemon
    for kill in (daemon.kill_worker, daemon.kill_guard):
        since = kill()
        shared.wait_log(owner, "resource beacon: adopted", since, PATIENCE)
        shared.wait_log(owner, " quorum: ", since, PATIENCE)
    assert shared.beats(owner, ROLE)[-1][1] == writer
    assert shared.is_beating(owner, ROLE)


@pytest.mark.parametrize("way", [("alpha", "beta")], indirect=True, ids="-".join)
def test_a_service_of_windows_ends_with_guard_and_worker(shared, way, wait_taken):
    """Fault 2: nobody is left who could stop it when the lease expires; the system does."""
    owner, _ = way
    since = shared.members[owner].daemon.kill_both()
    try:
        wait_taken("both killed", since)
    finally:
        shared.start_daemon(owner)
    print(f"it ran on for {1000 * (shared.end(ROLE, since) - since):.0f} ms")


def test_the_recordings_of_all_members_pass_the_audit(shared):
    """The last test, so that they tell of the others."""
    recordings.wait_all_found(shared)
    assert recordings.violations(shared.audited()) == []

# SPDX-License-Identifier: Apache-2.0
"""The oracle notices faults that are planted in a real cluster behind its back."""

import signal
import subprocess
import types

import pytest

from real.chaos import forecasts
import lab
from real.chaos.driver import SERVICE, Driver
from real.chaos.plan import File, Plan, Resource, Role

FILE = File(
    {"web": Role("web", ["alpha", "beta"], ["disk", "db", "app"], has_hook=True)},
    {
        name: Resource(name, name, kind, "t1", 0, 0, "INT")
        for name, kind in (("disk", "script"), ("db", "process"), ("app", "process"))
    },
)
PLAN = types.SimpleNamespace(
    nodes=["alpha", "beta"], members=["alpha", "beta", "w1"], first=FILE, rounds=[]
)


def by_hand(driver, verb, node, **variables):
    subprocess.run(
        [SERVICE, verb, *driver.words(FILE.resources["disk"]).split()],
        check=True,
        env={
            "FAILOVERD_NODE": node,
            "FAILOVERD_ROLE": "web",
            "FAILOVERD_RESOURCE": "disk",
            **variables,
        },
    )


def signal_db(number):
    return lambda driver, db, _: driver.end_copy(db, number)


PLANTED = {
    "two copies": lambda driver, _, standby: by_hand(driver, "start", standby),
    "starts without before-start": lambda driver, _, standby: by_hand(driver, "start", standby),
    "killed": signal_db(signal.SIGKILL),
    "another one than its stop signal": signal_db(signal.SIGTERM),
    "is stopped beneath app": signal_db(signal.SIGINT),
    "starts beneath db": lambda driver, db, _: [
        by_hand(driver, verb, db.node) for verb in ("stop", "start")
    ],
    "after-stop of web runs before": lambda driver, db, _: by_hand(
        driver, "hook", db.node, FAILOVERD_EVENT="after-stop"
    ),
}


@pytest.fixture(name="driver")
def make_driver(place, make):
    driver = Driver(make, PLAN, place)
    assert driver.run() == []
    return driver


@pytest.mark.ci
@pytest.mark.parametrize("words", PLANTED)
def test_a_planted_fault_is_found(driver, words):
    db = next(copy for copy in driver.note("look") if copy.name == "db")
    PLANTED[words](driver, db, "beta" if db.node == "alpha" else "alpha")
    driver.cluster.wait_for(lambda: words in str(driver.violations()), words)


def test_a_role_that_could_run_and_does_not_is_found(driver):
    driver.cluster.must("w1", "stop", "web")
    driver.cluster.wait_for(lambda: "down: web" in str(driver.unrest()), "it is missed")


def test_a_copy_that_no_file_has_is_found(driver):
    (driver.place / "copies" / "disk,alpha,t0,0").touch()
    assert driver.unrest() == ["left over: disk,alpha,t0"]


@pytest.mark.ci
def test_a_worker_that_ends_is_found(driver):
    daemon = driver.cluster.members["w1"].daemon
    daemon.kill_worker()
    daemon.deaths_caused -= 1
    assert "a worker of w1 ended by itself" in str(driver.play([]))
    daemon.deaths_caused += 1


@pytest.mark.ci
def test_a_seed_gives_the_same_plan_each_time():
    assert Plan(7).rounds == Plan(7).rounds != Plan(8).rounds


def cut(cluster):
    cluster.switch.lose("beta", "in", ["gamma"], 100)


#: What happens between the forecasts and the trial, and the words for it.
BELIED = {
    "outage: web is down; wrong node: web is on none, but `status` on gamma": (
        ("fail", "alpha"),
        cut,
    ),
    "wrong node: web is on gamma, but `what-if alpha` on beta": (
        ("fail", "alpha"),
        lambda cluster: cluster.must("beta", "drain", "--keep-roles", "beta"),
    ),
    "wrong node: web is on gamma, but `drain alpha --dry-run` on gamma": (
        ("drain", "alpha"),
        lambda cluster: cluster.must("beta", "drain", "--keep-roles", "beta"),
    ),
    "exit code 1, but `move web beta --dry-run` on alpha had 0": (
        ("move", "web", "beta"),
        lambda cluster: cluster.must("beta", "drain", "--keep-roles", "beta"),
    ),
}


@pytest.mark.parametrize("words", BELIED)
def test_a_forecast_that_does_not_come_true_is_found(place, make, monkeypatch, words):
    monkeypatch.setattr(forecasts, "FINAL", forecasts.STEADY)
    nodes = ["alpha", "beta", "gamma"]
    trials = forecasts.Trials(
        make,
        types.SimpleNamespace(
            nodes=nodes,
            members=nodes,
            capacities={},
            small_disk="gamma",
            has_store=False,
            roles=[lab.Role("web", "10.77.0.100/24")],
        ),
        place,
    )
    trials.cluster.wait_up("web", "alpha")
    trials.wait_voting()
    trial, belie = BELIED[words]
    before, said = trials.ask_all(trial)
    belie(trials.cluster)
    trials.cluster.pass_time(forecasts.STEADY)
    assert words in "\n".join(trials.compare(trial, before, said))


@pytest.mark.ci
@pytest.mark.parametrize(
    "line, is_partial, after, words",
    [
        ("web: alpha -> beta or gamma", False, "beta", "vague about web"),
        ("web: alpha -> beta or gamma", True, None, "wrong node"),
        ("web: cannot tell", False, "beta", "vague about web"),
        ("web: down: no quorum", True, "beta", "wrong node"),
        ("db: beta", False, "beta", "wrong node"),
    ],
)
def test_a_forecast_may_be_vague_only_in_a_partial_partition(line, is_partial, after, words):
    before = {"web": "alpha"}
    said = [forecasts.Forecast("it", line, forecasts.places_in([line], before))]
    assert words in str(forecasts.judge(said, before, {"web": after}, is_partial))


@pytest.mark.ci
def test_a_command_that_succeeds_before_a_role_is_up_is_found():
    assert forecasts.judge_command([], {"web": "alpha"}, 0, {"web": None})

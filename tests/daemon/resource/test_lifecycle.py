# SPDX-License-Identifier: Apache-2.0
"""A resource has one lifecycle: its name, sharing it and a new worker change nothing about it."""

import os
import re
import shutil
import signal

import pytest
from daemon.resource.test_everywhere import make_farm  # noqa: F401 (a fixture)

from lab.loopback import DONE, REFUSED, runs, until
from lab.status import named

pytestmark = pytest.mark.ci


def role(name, resources):
    return f"[role {name}]\nnodes = alpha, beta\nresources = {resources}\n"


def state_of(node, name):
    return named(until(node.status, "the node answers")["resources"], name)["state"]


@pytest.mark.parametrize("disk", ["aaa", "zzz"])
def test_cleanup_stops_scripts_in_dependency_order_whatever_they_are_called(farm, disk):
    farm.write(role("web", f"{disk}, app"), "script", httpd=None, **{disk: ""}).start()
    farm.alpha.kill()
    assert farm.alpha.command("cleanup", *farm.alpha.options()).returncode == DONE
    assert farm.calls(farm.alpha)[2:] == ["stop app", f"stop {disk}"]


def test_cleanup_goes_on_after_a_stop_that_fails(farm):
    farm.write(kind="script", httpd="", app="stop_timeout = 1s\n").start()
    farm.alpha.kill()
    farm.file(farm.alpha, ".stuck", "app").touch()
    result = farm.alpha.command("cleanup", *farm.alpha.options())
    farm.file(farm.alpha, ".stuck", "app").unlink()
    assert result.returncode == REFUSED and "resource app" in result.stderr, result
    assert farm.calls(farm.alpha)[2:] == ["stop httpd"]
    assert farm.alpha.command("cleanup", *farm.alpha.options()).returncode == DONE
    assert farm.calls(farm.alpha)[3:] == ["stop app"]


def test_a_shared_resource_that_was_repaired_in_a_maintenance_keeps_running(farm):
    def state():
        return next(one for one in farm.alpha.status()["resources"] if one["name"] == "httpd")

    farm.write(role("web", "httpd, app") + role("api", "httpd"), "script", httpd="").start()
    until(lambda: farm.alpha.ask("am-i", "api").returncode == DONE, "api is up on alpha")
    farm.must(farm.alpha, "maintenance", "httpd")
    farm.file(farm.alpha).unlink()
    until(lambda: state()["state"] == "failed", "the failure is seen")
    farm.file(farm.alpha).touch()
    until(lambda: state()["state"] == "up", "the repair is seen")
    farm.must(farm.alpha, "maintenance", "httpd", "--end")
    until(lambda: "the maintenance is over" in farm.alpha.log, "the maintenance is over")
    farm.must(farm.w1, "restart", "app")
    farm.did(farm.alpha, "stop app", "start app", after=2)


def test_a_reload_does_not_give_the_restarts_back(farm):
    farm.write(httpd="restart = 1/1h\n").start()
    farm.crash(farm.alpha)
    farm.did(farm.alpha, "stop app", "start httpd", "start app", after=2)
    farm.reload()
    farm.cluster.owned("alpha").all_ready()
    farm.crash(farm.alpha)
    farm.cluster.owned("beta")


def test_a_role_that_arrives_does_not_start_on_what_a_maintenance_has_left_down(farm):
    roles = role("web", "httpd, app") + role("api", "httpd, job")
    farm.write(roles, "script", httpd="", job="").start()
    until(lambda: "start job" in farm.calls(farm.alpha), "api is up on alpha")
    farm.must(farm.w1, "move", "api", "beta", "--wait")
    farm.must(farm.alpha, "maintenance", "httpd")
    farm.file(farm.alpha).unlink()
    until(lambda: "ignored until the maintenance" in farm.alpha.log, "the failure is seen")
    before = len(farm.calls(farm.alpha))
    farm.must(farm.w1, "move", "api", "alpha", "--wait")
    assert farm.calls(farm.alpha)[before : before + 2] == ["stop app", "start httpd"]


def test_cleanup_does_not_take_a_stop_that_cannot_be_run_for_a_success(farm):
    farm.write(role("web", "app"), "script", httpd=None).start()
    farm.alpha.kill()
    output = farm.alpha.places["run-dir"] / "output"
    shutil.rmtree(output)
    output.touch()  # No command can be run without a file for its output.
    result = farm.alpha.command("cleanup", *farm.alpha.options())
    output.unlink()
    assert result.returncode == REFUSED and "resource app" in result.stderr, result
    assert farm.alpha.command("cleanup", *farm.alpha.options()).returncode == DONE
    assert farm.calls(farm.alpha) == ["start app", "stop app"]


def test_a_resource_that_is_removed_and_added_again_has_no_history(farm):
    def write_with_job():
        keys = "critical = no\nrestart = none\n"
        return farm.write(role("web", "app, job"), "script", httpd=None, job=keys)

    farm.file(farm.alpha, ".broken", "job").touch()
    write_with_job().start()
    until(lambda: state_of(farm.alpha, "job") == "failed", "job is given up")
    farm.write(role("web", "app"), "script", httpd=None).reload()
    farm.file(farm.alpha, ".broken", "job").unlink()
    write_with_job().reload()
    farm.did(farm.alpha, "start app", "start job")


def test_a_new_worker_starts_nothing_beside_the_stop_command_of_a_stray(farm):
    farm.write(role("web", "app"), "script", httpd=None, app="stop_timeout = 1m\n").start()
    stuck = farm.file(farm.beta, ".stuck", "app")
    stuck.touch()
    farm.file(farm.beta, name="app").touch()
    record = farm.beta.places["run-dir"] / "left.stop.app"
    until(record.exists, "the stop of the stray has begun")
    pid = int(re.search(r"^pid (\d+)", record.read_text(), re.M)[1])
    farm.alpha.end()
    until(lambda: farm.role(farm.beta).get("phase") == "starting", "beta has the role")
    os.kill(farm.beta.worker, signal.SIGKILL)
    farm.did(farm.beta, "start app")
    still_stops = runs(pid)
    stuck.unlink()
    assert not still_stops


def test_a_start_by_hand_after_a_failed_start_in_a_maintenance_outlasts_reloads(farm):
    farm.write(role("web", "app"), "script", httpd=None)
    start = farm.path / "start"
    start.symlink_to(farm.program)
    farm.cluster.config.write_text(
        farm.cluster.configuration.replace(f"start = {farm.program}", f"start = {start}")
    )
    farm.start().must(farm.alpha, "maintenance", "web")
    start.unlink()
    assert farm.alpha.ask("restart", "app").returncode != DONE
    start.symlink_to(farm.program)
    farm.reload()
    farm.file(farm.alpha, name="app").touch()
    farm.must(farm.alpha, "maintenance", "web", "--end")
    until(lambda: state_of(farm.alpha, "app") == "up", "the start by hand is seen")
    farm.reload()
    until(lambda: state_of(farm.alpha, "app") == "up", "the new worker has app")
    assert farm.calls(farm.alpha) == ["start app", "stop app"]


def test_clear_does_not_postpone_the_next_attempt_to_stop(farm):
    def pauses():
        return re.findall(r"repeating the stop in (\w+)", farm.alpha.log)

    farm.write(role("web", "app"), "script", httpd=None, app="stop_timeout = 1s\n").start()
    stuck = farm.file(farm.alpha, ".stuck", "app")
    stuck.touch()
    farm.must(farm.w1, "move", "web", "beta")
    until(lambda: "4s" in pauses(), "the stop has failed three times")
    farm.alpha.ask("clear", "web", "alpha")
    until(lambda: len(pauses()) > 3, "the status command overrules the operator")
    stuck.unlink()
    assert "1s" in pauses()[3:]
    farm.cluster.owned("beta")


@pytest.mark.parametrize("is_repaired", [False, True])
def test_after_a_maintenance_nothing_starts_on_a_resource_last_seen_down(farm, is_repaired):
    slow_status = 'status) test ! -e "$it.slow" || sleep 2;'
    farm.program.write_text(farm.program.read_text().replace("status)", slow_status))
    farm.write(role("web", "disk, app"), "script", httpd=None, disk="").start()
    farm.must(farm.alpha, "maintenance", "web")
    for name in ("app", "disk"):
        farm.file(farm.alpha, name=name).unlink()
        until(lambda n=name: state_of(farm.alpha, n) == "failed", "the stop by hand is seen")
    farm.file(farm.alpha, ".slow", "disk").touch()
    if is_repaired:
        farm.file(farm.alpha, name="disk").touch()
    farm.must(farm.alpha, "maintenance", "web", "--end")
    farm.did(farm.alpha, *["start disk"] * (not is_repaired), "start app", after=2)


def test_a_dependent_is_not_restarted_on_what_a_maintenance_has_left_down(farm):
    farm.write(kind="script", httpd="").start()
    farm.must(farm.alpha, "maintenance", "httpd")
    farm.file(farm.alpha).unlink()
    until(lambda: "ignored until the maintenance" in farm.alpha.log, "the failure is seen")
    farm.file(farm.alpha, name="app").unlink()

    def has_passed_its_delay():
        app = next(one for one in farm.alpha.status()["resources"] if one["name"] == "app")
        return app["restarts"] == 1 and app["since_ms"] > 2000

    until(has_passed_its_delay, "the restart of app is overdue")
    assert farm.calls(farm.alpha)[2:] == []
    farm.file(farm.alpha).touch()
    farm.did(farm.alpha, "start app", after=2)

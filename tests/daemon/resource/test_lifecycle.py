# SPDX-License-Identifier: Apache-2.0
"""A resource has one lifecycle: its name, sharing it and a new worker change nothing about it."""

import pytest
from test_everywhere import make_farm  # noqa: F401 (a fixture)

from lab.loopback import DONE, REFUSED, until

pytestmark = pytest.mark.ci


def role(name, resources):
    return f"[role {name}]\nnodes = alpha, beta\nresources = {resources}\n"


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

# SPDX-License-Identifier: Apache-2.0
"""Maintenance with real daemons: who sees it, what it holds back, and when it ends."""
import os
import signal

from lab.loopback import DONE, runs, until


def role(member):
    return member.status()["roles"][0]


def warned(member, name):
    status = member.status() or {"risks": []}
    return [line for line in status["risks"] if line.startswith(f"{name} is in maintenance")]


def pid_of_app(member):
    return member.status()["resources"][0]["pid"]


def test_every_member_shows_a_maintenance_and_its_end(cluster):
    cluster.start().owned("alpha")
    for name, note in (("web", "new disks"), ("app", "new binary")):
        assert cluster.alpha.ask("maintenance", name, "--reason", note).returncode == DONE
        for member in cluster.members:
            until(lambda m=member, n=name, why=note: any(why in line for line in warned(m, n)),
                  f"{member.name} shows the maintenance of {name}")
            shown = role(member) if name == "web" else role(member)["resources"][0]
            assert 1_700_000 < shown["maintenance_ms"] <= 1_801_000
        assert cluster.alpha.ask("maintenance", name, "--end").returncode == DONE
        for member in cluster.members:
            until(lambda m=member, n=name: not warned(m, n), f"{member.name} shows its end")


def test_a_crash_after_the_role_was_away_is_not_ignored(cluster):
    cluster.start().owned("alpha").all_ready()
    assert cluster.alpha.ask("maintenance", "web").returncode == DONE
    assert cluster.w1.ask("move", "web", "beta", "--wait").returncode == DONE
    cluster.all_ready()
    assert cluster.w1.ask("move", "web", "alpha", "--wait").returncode == DONE
    worker = cluster.alpha.worker
    # The next worker reads the records again.
    assert cluster.alpha.command("reload", *cluster.alpha.options()).returncode == DONE
    until(lambda: cluster.alpha.worker != worker and cluster.alpha.status(), "a new worker runs")
    assert not warned(cluster.alpha, "web")
    pid = pid_of_app(cluster.alpha)
    os.kill(pid, signal.SIGKILL)
    until(lambda: pid_of_app(cluster.alpha) not in (None, pid), "app is restarted")


def test_failback_waits_for_a_maintenance_that_outlives_the_worker(cluster):
    cluster.config.write_text(cluster.config.read_text().replace(
        "resources = app\n", "resources = app\nfailback = 1s\n").replace("1500ms", "3s"))
    cluster.start().owned("alpha").all_ready()
    cluster.alpha.end()
    cluster.owned("beta")
    assert cluster.beta.ask("maintenance", "web").returncode == DONE
    pid, worker = pid_of_app(cluster.beta), cluster.beta.worker
    os.kill(worker, signal.SIGKILL)
    until(lambda: cluster.beta.worker not in (0, worker) and warned(cluster.beta, "web"),
          "the next worker continues the maintenance")
    cluster.alpha.start()
    cluster.all_ready()
    # The time that is left is the clock: three times the delay of the failback.
    left = role(cluster.beta)["maintenance_ms"]
    until(lambda: (role(cluster.beta)["maintenance_ms"] or 0) < left - 3000, "failback is overdue")
    assert role(cluster.beta)["owner"] == "beta" and runs(pid)
    assert cluster.beta.ask("maintenance", "web", "--end").returncode == DONE
    cluster.owned("alpha")


def test_a_reload_does_not_start_what_was_stopped_for_a_maintenance(cluster):
    cluster.start().owned("alpha").all_ready()
    assert cluster.alpha.ask("maintenance", "web").returncode == DONE
    pid = pid_of_app(cluster.alpha)
    os.kill(pid, signal.SIGTERM)
    until(lambda: "ignored until the maintenance" in cluster.alpha.log, "its end is noticed")
    for _ in range(2):
        assert cluster.alpha.command("reload", *cluster.alpha.options()).returncode == DONE
        assert warned(cluster.alpha, "web") and pid_of_app(cluster.alpha) is None
    assert cluster.alpha.ask("maintenance", "web", "--end").returncode == DONE
    until(lambda: pid_of_app(cluster.alpha) not in (None, pid), "app is restarted")

# SPDX-License-Identifier: Apache-2.0
"""Maintenance with real daemons: who sees it, what it holds back, and when it ends."""

import os
import signal

import pytest

from lab.loopback import DEGRADED, DONE, REFUSED, runs, until


def role(member):
    return member.status()["roles"][0]


def warned(member, name):
    status = member.status() or {"risks": []}
    return [line for line in status["risks"] if line.startswith(f"{name} is in maintenance")]


def pid_of_app(member):
    return member.status()["resources"][0]["pid"]


@pytest.mark.ci
def test_every_member_shows_a_maintenance_and_its_end(cluster):
    cluster.start().owned("alpha")
    for name, note in (("web", "new disks"), ("app", "new binary")):
        assert cluster.alpha.ask("maintenance", name, "--reason", note).returncode == DONE
        for member in cluster.members:
            until(
                lambda m=member, n=name, why=note: any(why in line for line in warned(m, n)),
                f"{member.name} shows the maintenance of {name}",
            )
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
    cluster.config.write_text(
        cluster.config.read_text().replace("resources = app\n", "resources = app\nfailback = 1s\n")
    )
    cluster.start().owned("alpha").all_ready()
    cluster.alpha.end()
    cluster.owned("beta")
    assert cluster.beta.ask("maintenance", "web").returncode == DONE
    pid, worker = pid_of_app(cluster.beta), cluster.beta.worker
    os.kill(worker, signal.SIGKILL)
    until(
        lambda: cluster.beta.worker not in (0, worker) and warned(cluster.beta, "web"),
        "the next worker continues the maintenance",
    )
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


def test_the_end_of_a_maintenance_names_those_that_remain(cluster):
    alpha = cluster.start().owned("alpha").alpha
    for name, other in (("app", "web"), ("web", "app")):
        assert alpha.ask("maintenance", name).returncode == DONE
        result = alpha.ask("maintenance", other, "--end")
        assert result.returncode == REFUSED and warned(alpha, name), result
        assert f"{other} is not itself in maintenance" in result.stderr
        assert f"`failoverd maintenance {name} --end`" in result.stderr
        assert alpha.ask("maintenance", other).returncode == DONE
        result = alpha.ask("maintenance", other, "--end")
        assert result.returncode == DONE and f"maintenance {name} --end`" in result.stdout, result
        assert alpha.ask("maintenance", name, "--end").stdout == (
            f"the maintenance of {name} ends now\n"
        )
    result = alpha.ask("maintenance", "web", "--end")
    assert (result.returncode, result.stdout) == (DONE, "web is not in maintenance\n")


def test_the_history_has_the_options_that_change_what_a_maintenance_does(cluster):
    alpha = cluster.start().owned("alpha").alpha
    for words in ("web", "web --end", "--cluster", "--cluster --end"):
        assert alpha.ask("maintenance", *words.split()).returncode == DONE
        until(
            lambda w=words: any(
                line.partition("command: ")[2].partition(" (by")[0] == f"maintenance {w}"
                for line in alpha.command(
                    "history", "--state-dir", alpha.path / "state"
                ).stdout.splitlines()
            ),
            f"the history has {words}",
        )


def test_a_node_without_quorum_does_not_say_that_a_role_runs_nowhere(cluster):
    cluster.start().owned("alpha")
    cluster.alpha.kill()
    cluster.w1.kill()
    until(lambda: role(cluster.beta)["owner_unknown"], "beta has no quorum")
    result = cluster.beta.ask("maintenance", "web")
    assert result.returncode == REFUSED and "owner is unknown: no quorum here" in result.stderr
    assert (
        cluster.beta.ask("clear", "web").stdout
        == "web has no failures on any reachable node; nothing to clear\n"
    )


def test_an_owner_whose_resource_is_down_is_not_ready(cluster):
    alpha = cluster.start().owned("alpha").all_ready().alpha
    assert alpha.ask("maintenance", "app").returncode == DONE
    assert alpha.ask("standby").returncode == DONE
    os.kill(pid_of_app(alpha), signal.SIGKILL)
    until(lambda: role(alpha)["phase"] == "down", "its end is noticed")
    result = alpha.ask("standby")
    assert (result.returncode, result.stdout) == (
        REFUSED,
        "not ready for web: this host owns the role, but the role is not up\n",
    )


def test_the_status_of_one_role_or_member_gives_the_reason_for_its_exit_code(cluster):
    alpha = cluster.start().owned("alpha").all_ready().alpha
    for scope, says in (
        ("app", "app is in maintenance"),
        ("--cluster", "`failoverd maintenance --cluster --end`"),
    ):
        assert alpha.ask("maintenance", scope).returncode == DONE
        for name in ("web", "beta"):
            result = alpha.ask("status", name)
            assert result.returncode == DEGRADED and says in " ".join(result.stdout.split()), result
        assert alpha.ask("maintenance", scope, "--end").returncode == DONE

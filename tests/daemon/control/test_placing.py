# SPDX-License-Identifier: Apache-2.0
"""Real daemons on the loopback interface: where roles go, and what operators learn about it."""

import os
import pwd
import re
import signal
import subprocess

import pytest

from lab.loopback import BINARY, DONE, PATIENCE, REFUSED, USER, background, until


@pytest.mark.ci
def test_a_drained_node_gives_up_its_roles_and_gets_them_back(cluster):
    cluster.start().owned("alpha")
    result = cluster.w1.ask("drain", "alpha", "--dry-run")
    assert (result.returncode, result.stdout) == (DONE, "web: beta\n")
    result = cluster.w1.ask("drain", "alpha")
    assert result.returncode == DONE and "up on beta" in result.stdout, result
    assert cluster.alpha.ask("am-i", "web").stdout == "no: the owner is beta\n"
    result = cluster.beta.ask("drain", "beta", "--dry-run")
    assert (result.returncode, result.stdout) == (
        REFUSED,
        "web: stays: no other node can acquire it; see `failoverd status web`\n",
    )
    result = cluster.beta.ask("drain", "beta", "alpha", "--dry-run")
    assert result.returncode == REFUSED and "the target node cannot acquire it" in result.stdout
    result = cluster.beta.ask("drain", "alpha", "--dry-run")
    assert (result.returncode, result.stdout) == (DONE, "alpha owns no role\n")
    result = cluster.beta.ask("drain", "alpah", "--dry-run")
    assert result.returncode == REFUSED and "unknown node alpah" in result.stderr
    assert cluster.beta.ask("drain", "beta").returncode == REFUSED
    result = cluster.alpha.ask("resume", "alpha", "--failback")
    assert result.returncode == DONE and "up on alpha" in result.stdout, result
    result = cluster.alpha.ask("am-i", "web")
    assert (result.returncode, result.stdout) == (DONE, "yes\n")


@pytest.mark.parametrize("event", ["reload", "killed worker", "shutdown"])
def test_a_drain_that_loses_its_worker_is_undone_if_another_comes(cluster, event):
    w1, hold = cluster.w1, cluster.path / "hold"
    cluster.config.write_text(
        cluster.configuration.replace("= app", "= app, slow")
        + f"""\
[resource slow]
type = script
start = /bin/true
stop = /bin/sh -c "while test -e {hold}; do sleep 0.05; done"
{USER}"""
    )
    cluster.start().owned("alpha")
    hold.touch()
    with background(
        [BINARY, "drain", "alpha", *w1.options("run-dir")],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    ) as drain:
        try:
            assert any("stopping on alpha" in line for line in drain.stdout)
            {
                "reload": lambda: w1.command("reload", *w1.options()),
                "killed worker": lambda: os.kill(w1.worker, signal.SIGKILL),
                "shutdown": w1.end,
            }[event]()
        finally:
            hold.unlink()
        _, said = drain.communicate(timeout=PATIENCE)
    assert drain.returncode != DONE
    assert ("may still be paused" in said) == (event == "shutdown"), said
    if event != "shutdown":
        assert cluster.alpha.ask("am-i", "web").stdout == "yes\n", said


def test_the_most_important_role_is_drained_first(cluster):
    cluster.config.write_text(
        cluster.config.read_text() + "[role db]\nnodes = alpha, beta\nresources = sql\n"
        f"priority = 5\n[resource sql]\ntype = process\ncommand = /bin/sleep 1001\n{USER}"
    )
    cluster.start().owned("alpha")
    until(
        lambda: all(
            (role["phase"], role["next"]) == ("up", "beta")
            for role in cluster.alpha.status()["roles"]
        ),
        "both could move",
    )
    assert cluster.alpha.ask("drain", "alpha", "--dry-run").stdout == "db: beta\nweb: beta\n"
    result = cluster.alpha.ask("drain", "alpha")
    assert re.findall(r"^(\w+):$", result.stdout, re.M) == ["db", "web"], result


def test_a_standby_without_the_agent_is_not_ready_but_tries_as_the_last_node(cluster):
    cluster.start().owned("alpha")
    cluster.beta.end()
    good = cluster.config.read_text()
    cluster.config.write_text(
        good.replace(
            "process\ncommand = /bin/sleep 1000\n" + USER,
            f"ocf\nagent = ocf:lab:absent\nuser = {pwd.getpwuid(os.geteuid()).pw_name}\n",
        )
    )
    cluster.beta.start().ready()

    def beta_seen_by(member):
        return member.status()["roles"][0]["nodes"][1]

    until(lambda: beta_seen_by(cluster.alpha)["reason"] == "resource-unfit", "beta is not ready")
    assert beta_seen_by(cluster.beta)["detail"] == "agent ocf:lab:absent is not installed"
    until(lambda: beta_seen_by(cluster.alpha)["detail"], "alpha knows why")
    result = cluster.alpha.ask("move", "web", "beta")
    assert result.returncode == REFUSED and "ocf:lab:absent is not installed" in result.stderr
    cluster.alpha.end()
    until(lambda: "web: released" in cluster.beta.log, "beta has tried")
    cluster.beta.end()
    cluster.config.write_text(good)


def test_a_move_home_ends_the_placement(cluster):
    cluster.start().owned("alpha")
    assert cluster.alpha.ask("move", "web", "beta", "--wait").returncode == DONE
    assert "not both" in cluster.alpha.ask("move", "web", "beta", "--home").stderr
    assert "unknown role wbe" in cluster.alpha.ask("move", "wbe", "--home").stderr
    for _ in range(2):  # the second one finds it at home
        result = cluster.alpha.ask("move", "web", "--home", "--wait")
        (role,) = cluster.alpha.status()["roles"]
        assert (result.returncode, role["owner"], role["placed"]) == (DONE, "alpha", False), result


def test_status_of_a_role_ranks_each_node(cluster):
    def explains(*texts):
        until(
            lambda: all(
                text in re.sub(" +", " ", cluster.w1.ask("status", "web").stdout) for text in texts
            ),
            texts[-1],
        )

    cluster.start().owned("alpha")
    explains(" alpha owner\n beta ready, would acquire the role next\n")
    assert cluster.w1.ask("stop", "web").returncode == DONE
    stopped = "; stopped by an operator;"
    explains(
        stopped,
        " alpha ready, would acquire the role next\n"
        " beta ready, but comes later in the role's list of nodes\n",
    )
    assert cluster.w1.ask("drain", "--keep-roles", "alpha").returncode == DONE
    explains(stopped, " alpha not ready: paused\n beta ready, would acquire the role next\n")
    assert cluster.w1.ask("status", "wbe").returncode == REFUSED


def test_a_role_that_fails_on_every_node_is_said_to_have_a_shared_cause(cluster):
    cluster.config.write_text(
        cluster.config.read_text().replace("/bin/sleep 1000", "/bin/false\nrestart = none")
    )
    cluster.start()
    until(
        lambda: any(
            "web failed on every node: look for a shared cause" in warning
            for warning in (cluster.w1.status() or {}).get("warnings", [])
        ),
        "it is said",
    )


def test_a_node_that_keeps_crashing_is_in_quarantine_until_it_is_cleared(cluster):
    cluster.start().owned("alpha")

    def beta():
        return cluster.alpha.status()["members"][1]

    def crash():
        until(lambda: beta()["state"] == "up", "beta is there")
        cluster.beta.kill()
        until(lambda: beta()["state"] == "silent", "beta is missed")
        cluster.beta.start().ready()
        until(lambda: beta()["state"] == "up", "beta is back")
        return beta()["quarantine_ms"] > 0

    # A crash does not count if a busy machine costs the others their quorum meanwhile.
    assert any(crash() for _ in range(6))
    assert "beta keeps dropping out: in quarantine for" in cluster.alpha.ask("status").stdout
    assert re.search(
        r"^  beta .*; in quarantine for another \d+s$",
        cluster.alpha.ask("status", "web").stdout,
        re.M,
    )
    until(lambda: "beta has dropped out" in cluster.beta.log, "beta knows")
    assert cluster.alpha.ask("clear", "web").returncode == DONE
    until(lambda: "beta is out of quarantine" in cluster.alpha.log, "it is cleared")
    assert beta()["quarantine_ms"] == 0


def test_roles_without_a_preference_begin_on_different_nodes(cluster):
    text = re.sub(r"(?m)^nodes .*\n", "", cluster.config.read_text())
    cluster.config.write_text(
        text.replace("[node alpha]", "boot_wait = 1h\n[node alpha]") + "[role db]\n"
        f"resources = sql\n[resource sql]\ntype = process\ncommand = /bin/sleep 1001\n{USER}"
    )
    cluster.start()
    until(
        lambda: (
            [role["owner"] for role in cluster.w1.ready().status()["roles"]] == ["alpha", "beta"]
        ),
        "each node has one",
    )


def test_a_new_worker_starts_what_is_missing_in_the_order_of_with(cluster):
    def script(name, start):
        return (
            f"[resource {name}]\ntype = script\nstart = {start}\n"
            f"stop = /bin/rm -rf {cluster.path / name}\n"
            f"status = /usr/bin/test -e {cluster.path / name}\n"
            "stray = ignore\n"  # the members share that file
            f"user = {pwd.getpwuid(os.geteuid()).pw_name}\n"
        )

    first, second, early = (cluster.path / name for name in ("first", "second", "early"))
    text = (
        cluster.config.read_text() + "[role job]\nwith = web\nresources = task\n"
        f"[resource task]\ntype = process\ncommand = /bin/sleep 1001\n{USER}"
    )
    cluster.config.write_text(text)
    cluster.start().owned("alpha")
    until(lambda: "job: up" in cluster.alpha.log, "both are up")
    cluster.config.write_text(
        text.replace("= app\n", "= app, first\n").replace("= task\n", "= task, second\n")
        + script("first", f'/bin/sh -c "sleep 0.5 && touch {first}"')
        + script("second", f'/bin/sh -c "test -e {first} || touch {early} && touch {second}"')
    )
    cluster.alpha.process.send_signal(signal.SIGHUP)
    until(second.exists, "the job has its new resource")
    assert not early.exists()

# SPDX-License-Identifier: Apache-2.0
"""`restart`, `restart --reload` and `clear` with real daemons, typed on members that do not own the
role."""

import os
import signal
import subprocess

import pytest

from lab.loopback import BINARY, DONE, PATIENCE, REFUSED, USAGE, USER, runs, until

#: Every action is written down. It fails while NAME.fails exists, and waits while NAME.waits does.
SERVICE = """#!/bin/sh
cd "$(dirname "$0")"
echo "$2 $1" >>acts
while test -e "$1.$2.waits"; do sleep 0.05; done
test ! -e "$1.$2.fails" || { echo "no $2 today"; exit 1; }
"""


def script(cluster, name, more=""):
    service = cluster.path / "service"
    service.write_text(SERVICE)
    service.chmod(0o755)
    return (
        f"[resource {name}]\ntype = script\n{USER}start = {service} {name} start\n"
        f"stop = {service} {name} stop\n{more}"
    )


def begin(cluster, resources, sections):
    text = cluster.config.read_text().replace("resources = app", f"resources = {resources}")
    cluster.config.write_text(text[: text.index("[resource app]")] + sections)
    cluster.start().owned("alpha").all_ready()
    acts(cluster)


def acts(cluster):
    """Since the last call."""
    file = cluster.path / "acts"
    lines = file.read_text().splitlines() if file.exists() else []
    file.write_text("")
    return lines


def role(member):
    return member.status()["roles"][0]


@pytest.mark.ci
def test_a_restart_from_any_member_is_in_place_and_in_order(cluster):
    begin(cluster, "data, db, app", "".join(script(cluster, n) for n in ("data", "db", "app")))
    epoch = role(cluster.alpha)["epoch"]
    result = cluster.w1.ask("restart", "db")
    assert result.returncode == DONE, result
    assert result.stdout.splitlines()[-1] == "db was restarted on alpha, and is up"
    assert acts(cluster) == ["stop app", "stop db", "start db", "start app"]
    for member in (cluster.beta, cluster.alpha):
        assert member.ask("restart", "web").returncode == DONE
        assert acts(cluster) == [
            "stop app",
            "stop db",
            "stop data",
            "start data",
            "start db",
            "start app",
        ]
    assert (role(cluster.beta)["owner"], role(cluster.beta)["epoch"]) == ("alpha", epoch)
    for line in ("command: restart db", "restart in place, requested on w1", "restart: done"):
        until(
            lambda line=line: line in cluster.beta.ask("history", "--all").stdout, f"it has {line}"
        )


def test_a_restart_that_moves_the_role_has_failed(cluster):
    begin(cluster, "app", script(cluster, "app", "restart = 0\n"))
    (cluster.path / "app.start.fails").touch()
    result = cluster.w1.ask("restart", "web")
    assert result.returncode == REFUSED, result
    assert "web did not come up again on alpha: app: " in result.stderr
    assert "no start today" in result.stderr
    until(
        lambda: "restart: failed" in cluster.w1.ask("history", "--all").stdout, "the journal has it"
    )


def test_a_restart_that_cannot_be_done_is_refused_with_the_reason(cluster):
    begin(cluster, "app", script(cluster, "app"))
    for words, reason in (
        (("nosuch",), "unknown role or resource nosuch"),
        (("web", "--reload"), "web is a role"),
        (("nosuch", "--reload"), "unknown resource nosuch"),
        (("app", "--reload"), "app has no way to reload"),
    ):
        result = cluster.beta.ask("restart", *words)
        assert result.returncode == REFUSED and reason in result.stderr, result
    assert acts(cluster) == []
    assert cluster.beta.ask("stop", "web").returncode == DONE
    until(
        lambda: (
            role(cluster.beta)["owner"] is None
            and all(node["claim"] == "none" for node in role(cluster.beta)["nodes"])
        ),
        "web is down",
    )
    result = cluster.beta.ask("restart", "app")
    assert result.returncode == REFUSED and "`failoverd start web` first" in result.stderr, result
    assert cluster.alpha.ask("signal", "app", "HUP").returncode == USAGE


def test_a_restart_that_fails_says_why_and_maintenance_keeps_the_role(cluster):
    begin(cluster, "app", script(cluster, "app", "restart = 0\n"))
    for scope in ("web", "app"):
        assert cluster.alpha.ask("maintenance", scope).returncode == DONE
        (cluster.path / "app.start.fails").touch()
        result = cluster.w1.ask("restart", "app")
        assert result.returncode == REFUSED and "no start today" in result.stderr, result
        until(
            lambda: any(
                "although resource app has failed" in line
                for line in cluster.w1.status()["problems"]
            ),
            "it is a problem",
        )
        (cluster.path / "app.start.fails").unlink()
        result = cluster.w1.ask("restart", "app")
        assert result.returncode == DONE, result
        assert result.stdout.splitlines()[-1] == "app was restarted on alpha, and is up"
        assert cluster.alpha.ask("maintenance", scope, "--end").returncode == DONE
        until(
            lambda: not any("maintenance" in line for line in cluster.w1.status()["risks"]),
            "the maintenance is over",
        )
        assert role(cluster.w1)["owner"] == "alpha"


def test_a_restart_is_not_waited_for_when_the_worker_of_the_owner_is_killed(cluster):
    begin(cluster, "app", script(cluster, "app"))
    (cluster.path / "app.start.waits").touch()
    with subprocess.Popen(
        [BINARY, "restart", "app", "--run-dir", cluster.w1.path / "run"],
        stderr=subprocess.PIPE,
        text=True,
    ) as typed:
        try:
            until(lambda: "start app" in (cluster.path / "acts").read_text(), "app starts")
            assert "in progress" in cluster.beta.ask("restart", "web").stderr
            os.kill(cluster.alpha.worker, signal.SIGKILL)
            assert typed.wait(PATIENCE) == REFUSED
            assert "before the result was known" in typed.stderr.read()
            until(
                lambda: "restart: failed" in cluster.w1.ask("history", "--all").stdout,
                "the journal has it",
            )
        finally:
            typed.kill()
            (cluster.path / "app.start.waits").unlink()


def test_a_process_reloads_by_its_signal(cluster):
    app = (
        '/bin/sh -c \'trap "echo $FAILOVERD_RESOURCE got HUP" HUP;'
        'trap "echo $FAILOVERD_RESOURCE got USR2" USR2;echo $FAILOVERD_RESOURCE listens;'
        "while true;do sleep 0.1;done'"
    )
    begin(
        cluster,
        "app, other",
        f"[resource app]\ntype = process\n{USER}command = {app}\n"
        f"[resource other]\ntype = process\n{USER}command = {app} other\nreload_signal = USR2\n",
    )
    pids = [resource["pid"] for resource in cluster.alpha.status()["resources"]]
    for name, word in (("app", "HUP"), ("other", "USR2")):
        until(lambda n=name: f"{n} listens" in cluster.alpha.log, f"{name} has set its traps")
        result = cluster.beta.ask("restart", name, "--reload")
        assert (result.returncode, result.stdout) == (DONE, f"{name} was reloaded on alpha\n")
        until(lambda n=name, w=word: f"{n} got {w}" in cluster.alpha.log, f"{name} has it")
    assert [resource["pid"] for resource in cluster.alpha.status()["resources"]] == pids


def test_a_script_reloads_by_its_command_and_keeps_running_if_that_fails(cluster):
    begin(cluster, "app", script(cluster, "app", f"reload = {cluster.path}/service app reload\n"))
    (cluster.path / "app.reload.fails").touch()
    result = cluster.w1.ask("restart", "app", "--reload")
    assert result.returncode == REFUSED and "no reload today" in result.stderr, result
    (cluster.path / "app.reload.fails").unlink()
    assert cluster.w1.ask("restart", "app", "--reload").returncode == DONE
    assert acts(cluster) == ["reload app", "reload app"]
    (app,) = cluster.alpha.status()["resources"]
    assert (app["state"], app["detail"]) == ("up", None)


def test_what_a_failed_reload_has_started_keeps_running(cluster):
    """It may be the new instance of the service."""
    reload = "/bin/sh -c '(%s/service app new >/dev/null 2>&1; %s/service app alive) & exit 1'"
    begin(cluster, "app", script(cluster, "app", f"reload = {reload % ((cluster.path,) * 2)}\n"))
    (cluster.path / "app.new.waits").touch()
    try:
        assert cluster.w1.ask("restart", "app", "--reload").returncode == REFUSED
        until(lambda: not list((cluster.alpha.path / "run").glob("left.reload.*")), "it is over")
    finally:
        (cluster.path / "app.new.waits").unlink()
    until(lambda: "alive app" in (cluster.path / "acts").read_text(), "it has survived")


def test_a_reload_that_takes_too_long_is_killed_without_its_daemon(cluster):
    service = cluster.path / "service"
    (cluster.path / "reload").write_text(
        f"setsid sh -c '{service} app new; {service} app alive' >/dev/null 2>&1 &\n"
        f"sh -c 'echo $$ >{cluster.path}/pid; exec sleep 1000'\n:\n"
    )
    begin(
        cluster,
        "app",
        script(cluster, "app", f"reload = /bin/sh {cluster.path}/reload\nstart_timeout = 2s\n"),
    )
    (cluster.path / "app.new.waits").touch()
    try:
        assert "took longer than 2s" in cluster.w1.ask("restart", "app", "--reload").stderr
        until(lambda: not list((cluster.alpha.path / "run").glob("left.reload.*")), "it is over")
        until(lambda: not runs(int((cluster.path / "pid").read_text())), "what hung is gone")
    finally:
        (cluster.path / "app.new.waits").unlink()
    until(lambda: "alive app" in (cluster.path / "acts").read_text(), "the daemon has survived")


def test_a_move_ends_a_reload_that_hangs(cluster):
    begin(cluster, "app", script(cluster, "app", f"reload = {cluster.path}/service app reload\n"))
    (cluster.path / "app.reload.waits").touch()
    result = cluster.w1.ask("restart", "app", "--reload", "--timeout", "1s")
    assert result.returncode == REFUSED and "may still be under way" in result.stderr, result
    assert cluster.w1.ask("move", "web", "beta", "--wait").returncode == DONE
    until(lambda: not list((cluster.alpha.path / "run").glob("left.reload.*")), "it is gone")


def test_clear_retries_a_resource_that_was_given_up(cluster):
    sections = script(cluster, "app") + script(cluster, "backup", "restart = 0\n")
    (cluster.path / "backup.start.fails").touch()
    begin(cluster, "app, backup?", sections)

    def state():
        return role(cluster.w1)["resources"][1]["state"]

    for name in ("web", "backup"):
        until(lambda: state() == "failed", "backup is given up")
        (cluster.path / "backup.start.fails").unlink()
        result = cluster.w1.ask("clear", name)
        assert result.returncode == DONE and "backup is being retried" in result.stdout, result
        until(lambda: state() == "up", "backup runs")
        (cluster.path / "backup.start.fails").touch()
        assert cluster.w1.ask("restart", "backup").returncode == REFUSED
    assert not {"stop app", "start app"} & set(acts(cluster))


def test_am_i_says_no_during_a_restart_in_place(cluster):
    begin(cluster, "app", script(cluster, "app"))
    words = [BINARY, "am-i", "web", "--watch", "--run-dir", cluster.alpha.path / "run"]
    lines = cluster.path / "answers"
    with lines.open("w") as out, subprocess.Popen(words, stdout=out) as watching:
        try:
            until(lambda: lines.read_text() == "yes\n", "it watches")
            (cluster.path / "app.start.waits").touch()
            cluster.w1.ask("restart", "app", "--timeout", "1s")
            result = cluster.alpha.ask("am-i", "web")
            assert (result.returncode, result.stdout) == (
                REFUSED,
                "no: this node owns the role, but app is not up here\n",
            )
            (cluster.path / "app.start.waits").unlink()
            until(
                lambda: (
                    lines.read_text()
                    == "yes\nno: this node owns the role, but app is not up here\nyes\n"
                ),
                "it saw both",
            )
        finally:
            watching.kill()
            (cluster.path / "app.start.waits").unlink(missing_ok=True)


def test_a_role_with_only_shared_resources_names_the_one_to_restart(cluster):
    begin(cluster, "db", script(cluster, "db") + "[role mail]\nnodes = alpha\nresources = db\n")
    until(lambda: all(seen["phase"] == "up" for seen in cluster.w1.status()["roles"]), "both run")
    result = cluster.w1.ask("restart", "web")
    assert result.returncode == REFUSED and "`failoverd restart db`" in result.stderr, result
    assert acts(cluster) == []
    assert cluster.w1.ask("stop", "mail").returncode == DONE
    until(lambda: cluster.w1.ask("restart", "web").returncode == DONE, "web alone has it")
    assert acts(cluster) == ["stop db", "start db"]


def test_the_help_of_restart_has_its_own_time_out(cluster):
    assert "give up after this time (1h)" in cluster.alpha.command("help", "restart").stdout

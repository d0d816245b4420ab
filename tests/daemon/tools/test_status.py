# SPDX-License-Identifier: Apache-2.0
"""What `failoverd status` shows a person, by real daemons on the loopback interface: what is wrong
first, a line for each member and role, and an exit code for "one more failure is an outage".
"""

import json
import re
import shutil
import socket
import subprocess

import pytest

from lab.loopback import BINARY, DEGRADED, DONE, PATIENCE, REFUSED, UNHEALTHY, USER, until
from daemon.terminal import ROWS, Terminal


def add_roles(cluster, count):
    """The role web, and so many more of the same kind."""
    with open(cluster.config, "a", encoding="ascii") as config:
        for i in range(1, count):
            config.write(
                f"[role shop-number-{i}]\nnodes = beta, alpha\nresources = app-{i}\n"
                f"[resource app-{i}]\ntype = process\ncommand = /bin/sleep 1000\n"
                f"{USER}"
            )


def all_up(member):
    def true():
        status = member.status()
        return status and all(role["phase"] == "up" for role in status["roles"])

    until(true, f"every role is up as {member.name} sees it")


def shown(cluster, status, name):
    """Returns what `failoverd status NAME` prints if the daemon answers with `status`."""
    (cluster.path / "control.sock").unlink(missing_ok=True)
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(cluster.path / "control.sock"))
        listener.listen()
        listener.settimeout(PATIENCE)
        with subprocess.Popen(
            [BINARY, "status", name, "--run-dir", cluster.path], stdout=subprocess.PIPE, text=True
        ) as client:
            with listener.accept()[0] as connection, connection.makefile() as questions:
                for _ in questions:  # a greeting, then the status
                    connection.sendall(json.dumps({"ok": True, **status}).encode() + b"\n")
            return client.stdout.read()


def test_the_status_of_a_role_or_member_has_the_warnings_that_name_it(cluster):
    status = cluster.start().owned("alpha").all_ready().alpha.status()
    about = {
        "web: begins with the name": {"web"},
        "resource app is not monitored": {"web"},
        "web cannot run on beta": {"web", "beta"},
        "alpha cannot reach w1, so it has lost web's witness.": {"web", "w1"},
        "nothing was heard from beta.": {"beta"},
        "when last heard, node beta, a standby, ran something": {"beta"},
        "witness w1 is silent": {"w1"},
        "role web2 cannot run on node beta-2": set(),
        "my_web on old-beta has written /srv/web/log and web.ini": set(),
    }
    for name in "web", "beta", "w1":
        text = shown(cluster, {**status, "warnings": list(about)}, name)
        assert [s for s in about if s in text] == [s for s in about if name in about[s]], text


def test_epochs_are_not_rounded(cluster):
    status = cluster.start().owned("alpha").alpha.status()
    epoch = 2**53 + 1
    status["roles"][0].update(epoch=epoch, epoch_text=str(epoch))
    assert f"epoch {epoch}" in shown(cluster, status, "web")

    def move():
        with cluster.alpha.connect() as connection, connection.makefile() as answers:
            connection.sendall(b'{"verb":"move","role":"web"}\n')
            answer = json.loads(answers.readline())
        return answer["ok"] and answer

    accepted = until(move, "a move is accepted")
    assert accepted["epoch_text"] == str(accepted["epoch"])


# --- degraded


def test_the_loss_of_the_witness_is_no_outage_yet_and_has_an_exit_code_of_its_own(cluster):
    cluster.start().owned("alpha")
    until(lambda: cluster.alpha.ask("status").returncode == DONE, "all is well")
    cluster.w1.end()
    until(lambda: cluster.alpha.status()["members"][2]["state"] == "silent", "alpha misses it")
    assert cluster.alpha.ask("status").returncode == DEGRADED
    status = cluster.alpha.status()
    assert status["healthy"] and status["degraded"] and status["single_point_of_failure"]
    assert status["risks"] == [
        "w1 was shut down",
        "losing one more voter loses quorum: 2 of 3 reachable, 2 needed",
    ]
    text = cluster.alpha.ask("status").stdout
    assert "degraded: one more failure would be an outage" in text.splitlines()[0]


def test_a_role_without_a_standby_is_degraded(cluster):
    cluster.start().owned("alpha")
    assert cluster.alpha.ask("drain", "--keep-roles", "beta").returncode == DONE
    until(lambda: cluster.alpha.ask("status").returncode == DEGRADED, "alpha says so")
    assert cluster.alpha.status()["risks"] == [
        "beta is paused",
        "web has no standby: no other node can acquire the role",
    ]
    (role,) = [
        line for line in cluster.alpha.ask("status").stdout.splitlines() if line.startswith("web ")
    ]
    assert role.endswith("none: beta paused")
    assert cluster.alpha.ask("resume", "beta").returncode == DONE
    until(lambda: cluster.alpha.ask("status").returncode == DONE, "all is well again")


def test_a_role_that_follows_is_degraded_only_if_no_other_node_could(cluster):
    for name in ("alpha", "beta"):
        (cluster.path / f"look-{name}").write_text(f"#!/bin/sh\ntest {name} = alpha\n")
        (cluster.path / f"look-{name}").chmod(0o755)
    cluster.config.write_text(
        cluster.config.read_text().replace("resources = app", "resources = db, app")
        + f"[resource db]\ntype = follow\ncommand = {cluster.path}/look-alpha\n"
        f"command.beta = {cluster.path}/look-beta\n{USER}"
    )
    cluster.start().owned("alpha")

    def all_say(code, reason):
        for member in cluster.members:
            until(
                lambda m=member: (
                    m.status()["roles"][0]["nodes"][1]["reason"] == reason
                    and m.ask("status").returncode == code
                ),
                f"{member.name} says {code}: {reason}",
            )

    all_say(DONE, "follows")
    assert cluster.alpha.ask("drain", "--keep-roles", "beta").returncode == DONE
    all_say(DEGRADED, "paused")
    assert cluster.alpha.ask("resume", "beta").returncode == DONE
    (cluster.path / "look-beta").unlink()
    all_say(DEGRADED, "resource-unfit")


def test_a_member_without_quorum_says_that_it_cannot_know_the_owner(cluster):
    alpha = cluster.alpha.start().ready()
    result = alpha.ask("status")
    assert result.returncode == UNHEALTHY
    status = alpha.status()
    assert "web: owner unknown, as this member has no quorum" in status["problems"]
    assert not status["degraded"]
    assert status["roles"][0]["owner"] is None and status["roles"][0]["owner_unknown"]
    assert re.search(r"^web +unknown +unknown +\d+ +unknown$", result.stdout, re.M)


def test_failures_are_shown_with_their_time_and_the_command_that_clears_them(cluster, tmp_path):
    good = tmp_path / "good"
    text = cluster.config.read_text().replace(
        "/bin/sleep 1000", f"/bin/sh -c 'test -e {good} && exec sleep 1000'"
    )
    cluster.config.write_text(text)
    cluster.start()

    def warned():
        return [
            line
            for line in (cluster.w1.status() or {"problems": []})["problems"]
            if line.startswith("web failed on alpha ")
        ]

    (line,) = until(warned, "the witness says so")
    # "eligible again" while beta has its turn with the role, "retry" once nobody owns it.
    assert re.fullmatch(
        r"web failed on alpha \d+ times?, last \d[^,;]* ago"
        r"(, (retry|eligible again) in \d+ s)?; "
        r"`failoverd clear web alpha` once the cause is fixed",
        line,
    )
    good.touch()
    result = cluster.w1.ask("clear", "web")
    assert result.returncode == DONE, result.stderr
    assert "the failures of web on alpha are cleared" in result.stdout
    until(lambda: cluster.w1.status()["roles"][0]["phase"] == "up", "it runs again")


def test_an_added_voter_that_does_not_count_yet_is_no_safety(cluster):
    """Until it runs, two of two are needed."""
    whole = cluster.config.read_text()
    begin = whole.index("[witness w1]")
    cluster.config.write_text(whole[:begin] + whole[whole.index("[role web]") :])
    cluster.alpha.start()
    cluster.beta.start()
    until(
        lambda: (
            cluster.alpha.ask("status").returncode == DEGRADED
            and cluster.alpha.status()["risks"]
            == ["losing either voter loses quorum: add a witness"]
        ),
        "two voters are no safety either",
    )
    cluster.config.write_text(whole)
    for member in (cluster.alpha, cluster.beta):
        assert member.command("reload", *member.options()).returncode == DONE
    until(lambda: cluster.alpha.status()["generation"]["hindrance"] == "absent", "alpha says why")
    assert cluster.alpha.ask("status").returncode == DEGRADED
    status = cluster.alpha.status()
    assert status["risks"][0].startswith("w1 was never heard")
    assert status["risks"][1:] == [
        "losing one voter loses quorum: all 2 are needed until the "
        "change to the configured voters is complete"
    ]
    assert (
        "the voters differ from the configuration: w1 gets its vote when it is ready and reachable"
        in status["warnings"]
    )
    assert (status["members"][2]["votes"], status["members"][2]["votes_in_file"]) == (False, True)
    cluster.w1.start()
    until(lambda: cluster.alpha.ask("status").returncode == DONE, "w1 votes")
    assert "3 of 3 voters reachable, 2 needed; generation 1\n" in cluster.alpha.ask("status").stdout


# --- the overview


def test_what_is_wrong_stands_before_everything_else(cluster):
    alpha = cluster.alpha.start().ready()
    lines = alpha.ask("status").stdout.splitlines()
    assert "NOT HEALTHY" in lines[0]
    assert [line.split(":")[0] for line in lines[2:5]] == [
        "! beta was never heard",
        "! w1 was never heard",
        "! no quorum",
    ]


@pytest.mark.ci
def test_a_dead_node_is_listed_above_its_consequences(cluster):
    add_roles(cluster, 4)
    cluster.config.write_text(
        cluster.config.read_text().replace("nodes = beta, alpha", "nodes = beta", 1)
    )
    cluster.start()
    all_up(cluster.w1)
    cluster.beta.end()
    for member in (cluster.alpha, cluster.w1):
        until(lambda m=member: m.status()["members"][1]["state"] == "silent", "beta is missed")
        assert member.status()["problems"][0] == "beta was shut down"
        assert member.ask("status").stdout.splitlines()[2] == "! beta was shut down"


def test_the_tables_of_a_role_have_room_for_its_longest_resource(cluster):
    name = "ip-address-10.0.0.60"  # as the import of a Windows cluster names them
    cluster.config.write_text(re.sub(r"\bapp\b", name, cluster.config.read_text()))
    cluster.start().owned("alpha")
    until(
        lambda: cluster.beta.ask("status", "web").stdout.count(f"{name} process") == 2,
        "both tables are there",
    )
    assert cluster.beta.ask("status", "web").stdout.count(f"{'RESOURCE':{len(name)}} TYPE") == 2


@pytest.mark.ci
def test_status_of_a_role_shows_its_nodes_and_resources(cluster):
    cluster.start().owned("alpha").all_ready()
    text = cluster.alpha.ask("status", "web").stdout
    for words in [
        "role web: up on alpha",
        "alpha            owner",
        "beta             ready",
        "app              process     up",
        "vote of this member: promised to node alpha",
    ]:
        assert words in text


def test_status_of_a_role_says_that_an_operator_stopped_it(cluster):
    cluster.start().owned("alpha")
    assert "stopped" not in cluster.beta.ask("status", "web").stdout
    assert cluster.alpha.ask("stop", "web").returncode == DONE
    until(
        lambda: (
            "role web: no owner; stopped by an operator; epoch "
            in cluster.beta.ask("status", "web").stdout
        ),
        "beta says so",
    )


def test_status_says_that_a_role_is_down_because_it_follows_a_stopped_one(cluster):
    cluster.config.write_text(
        cluster.config.read_text()
        + "".join(
            f"[role {name}]\nwith = {leader}\nresources = app\n"
            for name, leader in [("api", "web"), ("jobs", "api")]
        )
    )
    cluster.start().owned("alpha")
    assert cluster.alpha.ask("stop", "web").returncode == DONE
    until(
        lambda: (
            sorted(cluster.beta.status()["problems"])
            == [
                f"{name} is down: it must run with role web, which is stopped"
                for name in ("api", "jobs")
            ]
        ),
        "beta says so",
    )


@pytest.mark.ci
def test_status_of_a_member_shows_its_paths(cluster):
    cluster.start().owned("alpha")
    text = cluster.alpha.ask("status", "beta").stdout
    assert text.startswith("node beta: up, heard ") and "path 127.0.0.1" in text
    assert "watchdog " in cluster.alpha.ask("status", "alpha").stdout


def test_status_of_an_unknown_name_says_where_the_names_are(cluster):
    alpha = cluster.alpha.start().ready()
    result = alpha.ask("status", "wbe")
    assert result.returncode == REFUSED
    assert "unknown role or member wbe" in result.stderr


# --- on a terminal


@pytest.mark.skipif(shutil.which("tmux") is None, reason="tmux is not installed")
@pytest.mark.parametrize("fault", [False, True])
def test_the_status_of_8_roles_fits_80_columns_and_24_rows(cluster, tmp_path, fault):
    add_roles(cluster, 8)
    cluster.start()
    all_up(cluster.alpha)
    if fault:
        cluster.beta.end()
        cluster.w1.end()
        until(lambda: cluster.alpha.ask("status").returncode == UNHEALTHY, "no quorum")
    words = [BINARY, "status", "--run-dir", cluster.alpha.path / "run"]
    with Terminal(tmp_path, words) as terminal:
        until(terminal.has_ended, "the command has ended")
        lines = terminal.shown().rstrip("\n").splitlines()
        colours = terminal.shown("-e")
    assert lines[0].startswith("cluster local, seen by alpha: "), "the first line is still there"
    assert len(lines) < ROWS, "and there is room for a prompt"
    for name in ["web", *(f"shop-number-{i}" for i in range(1, 8))]:
        assert any(line.startswith(name + " ") for line in lines), lines
    assert ("\033[1;31m" in colours or "\033[1m\033[31m" in colours) == fault


def test_an_unknown_name_is_refused_in_every_form(cluster):
    cluster.start().owned("alpha")
    for name in ["zz"], ["--cluster-name", "zz"]:
        for form in [], ["--json"], ["--watch"]:
            result = cluster.alpha.ask("status", *name, *form)
            assert (result.returncode, result.stdout) == (REFUSED, ""), result
            assert "unknown " in result.stderr
    assert cluster.alpha.ask("status", "web", "--json", "--cluster-name", "local").stdout != ""


def test_a_member_that_waits_for_its_vote_is_not_called_unreachable_or_different(cluster):
    whole = cluster.config.read_text().replace("[cluster]", "[cluster]\ndrop_voter_after = 5m")
    cluster.config.write_text(whole.replace("[witness w1]", "[witness w1]\nvotes = 0"))
    cluster.start().owned("alpha")
    cluster.config.write_text(whole)
    for member in cluster.members:
        assert member.command("reload", *member.options()).returncode == DONE
    for member in cluster.members:
        until(
            lambda m=member: (
                m.status()["generation"]["text"] == "the voters differ from the "
                "configuration: w1 gets its vote when it has been reachable for 1m"
            ),
            f"{member.name} says what they wait for",
        )


def test_addresses_and_names_are_shown(cluster):
    """Only the witness runs, which needs no right to add an address."""
    cluster.config.write_text(
        cluster.configuration.replace("resources = app", "resources = ip, name, app")
        + "[resource ip]\ntype = vip\naddress = 10.0.0.100/24, 10.0.0.101/24\n"
        + "[resource name]\ntype = dns\nrecord = db.example.com\nserver = 127.0.0.1\n"
    )
    w1 = cluster.w1.start().ready()
    role = w1.status()["roles"][0]
    assert role["addresses"] == ["10.0.0.100/24", "10.0.0.101/24"]
    assert role["names"] == ["db.example.com"]
    assert w1.ask("status").stdout.splitlines()[-2:] == [
        "ROLE OWNER   STATE       EPOCH   STANDBY ADDRESS",
        "web  unknown unknown     0       unknown 10.0.0.100/24, 10.0.0.101/24, db.example.com",
    ]
    assert "address 10.0.0.101/24\nname db.example.com\n" in w1.ask("status", "web").stdout

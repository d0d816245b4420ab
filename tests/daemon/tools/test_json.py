# SPDX-License-Identifier: Apache-2.0
"""What move, what-if, quorum and why print for a program: one JSON object, also after an error."""

import getpass
import json
import socket

import pytest

from lab import schemas
from lab.loopback import DEGRADED, DONE, NOT_RUNNING, REFUSED, UNHEALTHY, USAGE, until


def result(member, words, code=DONE):
    places = member.options("state-dir") if words.startswith("why") else []
    done = member.ask(*words.split(), "--json", *places)
    assert done.returncode == code, done.stderr
    return json.loads(done.stdout)


def has(document, **fields):
    return {name: document[name] for name in fields} == fields


def test_a_move_says_whether_it_has_changed_anything(cluster):
    w1 = cluster.start().owned("alpha").all_ready().w1
    for how in ("", "--wait", "--home"):
        words = f"move web {how}" if how == "--home" else f"move web alpha {how}"
        assert has(result(w1, words), ok=True, changed=False, error=None, to="alpha")
    assert has(result(w1, "move web alpha --dry-run"), changed=False, would_change=False)
    assert has(result(w1, "move web --dry-run"), changed=False, would_change=True, to="beta")
    assert w1.status()["roles"][0]["epoch"] == 1
    moved = result(w1, "move web --wait")
    assert has(moved, ok=True, changed=True, role="web", to="beta") and moved["from"] == "alpha"
    assert has(moved["roles"][0], name="web", owner="alpha", next="beta")
    cluster.owned("beta").all_ready()
    assert has(result(w1, "move web alpha"), ok=True, changed=True, to="alpha")
    cluster.owned("alpha")
    assert w1.ask("drain", "beta").returncode == DONE
    for words, reason in [
        ("move web beta", "paused"),
        ("move web beta --wait", "paused"),
        ("move web beta --dry-run", "web cannot move"),
        ("move nothing", "nothing"),
        ("move nothing --wait", "nothing"),
        ("move nothing --dry-run", "nothing"),
    ]:
        refused = result(w1, words, REFUSED)
        assert has(refused, ok=False, changed=False) and reason in refused["error"], words


def test_forecasts(cluster):
    w1 = cluster.start().owned("alpha").all_ready().w1
    until(lambda: w1.ask("quorum").returncode == DONE, "any member may fail")
    votes = result(w1, "quorum")
    assert has(votes, ok=True, changed=False) and votes == result(w1, "what-if")
    assert has(votes["members"][0], name="alpha", may_fail=True, if_it_fails="web: beta")
    assert votes["fatal_pairs"] == [["alpha", "beta"], ["alpha", "w1"], ["beta", "w1"]]
    one = result(w1, "what-if alpha")
    assert has(one, ok=True, changed=False, survives=True) and one["roles"][0]["next"] == "beta"
    assert has(result(w1, "what-if alpha beta", UNHEALTHY), ok=True, survives=False, voters_heard=1)
    assert has(result(w1, "what-if nobody", REFUSED), ok=False, error="unknown member nobody")
    cluster.beta.end()
    until(lambda: w1.ask("quorum").returncode == DEGRADED, "beta is missed")
    assert not result(w1, "quorum", DEGRADED)["members"][0]["may_fail"]


@pytest.mark.ci
def test_the_documents_that_the_commands_decode_follow_their_schemas(cluster):
    alpha = cluster.start().owned("alpha").all_ready().alpha
    host = alpha.command("check", "--json", *alpha.options())
    schemas.validate(json.loads(host.stdout), "tools/check/host_check")
    with socket.socket(socket.AF_UNIX) as control:
        control.connect(str(alpha.places["run-dir"] / "control.sock"))
        control.sendall(b'{"verb":"what-if","members":"alpha"}\n')
        schemas.validate(json.loads(control.makefile().readline()), "daemon/control/what_if")
    cluster.w1.end()
    found = json.loads(alpha.ask("check", "--all", "--json").stdout)
    assert [member["ok"] for member in found["members"]] == [True, True, False]
    schemas.validate(found, "tools/check/cluster_check")
    del found["problems"], found["warnings"]
    schemas.validate(found, "tools/client/gathered")


@pytest.mark.ci
@pytest.mark.parametrize("words", ["quorum", "what-if alpha", "move web", "move web --wait"])
def test_a_daemon_that_does_not_run_is_an_error_in_json(cluster, words):
    failed = result(cluster.alpha, words, NOT_RUNNING)
    assert has(failed, ok=False, changed=False) and failed["error"]


def test_why_lists_planned_work_and_failures_newest_first(cluster):
    w1 = cluster.start().owned("alpha").all_ready().w1
    assert w1.ask("move", "web", "beta", "--wait").returncode == DONE
    assert w1.ask("restart", "web").returncode == DONE
    # The journal is written after the answer is sent, and a killed daemon loses the unwritten end.
    until(
        lambda: [o["to"] for o in result(w1, "why --all")["outages"]] == ["beta", "beta", "alpha"],
        "the journal has the end of the restart",
    )
    cluster.beta.kill()
    cluster.owned("alpha")
    assert w1.ask("stop", "web").returncode == DONE
    until(lambda: w1.status()["healthy"] and not w1.status()["roles"][0]["owner"], "it is down")
    cluster.beta.start().ready()
    until(lambda: w1.status()["members"][1]["state"] == "up", "its journal can be had")
    listed = result(w1, "why --all")
    outages, user = listed["outages"], getpass.getuser()
    assert [(o["from"], o["to"], o["planned"], o["user"], o["first_start"]) for o in outages] == [
        ("alpha", None, True, user, False),
        ("beta", "alpha", False, None, False),
        ("beta", "beta", True, user, False),
        ("alpha", "beta", True, user, False),
        (None, "alpha", False, None, True),
    ]
    assert listed["omitted"] == 0 and outages[0]["ended_ms"] is None
    assert all(one["began_ms"] <= one["ended_ms"] for one in outages[1:])
    steps = [(step["member"], step["text"], step["user"]) for step in outages[3]["steps"]]
    assert ("w1", "command: move web beta", user) in steps
    assert result(w1, "why web")["cause"] == outages[0]["cause"]
    assert [one["to"] for one in result(w1, "why --all --since 1ms")["outages"]] == [None]
    text = w1.ask("why", "--all", *w1.options("state-dir")).stdout
    assert "web: planned, not over" in text and text.count("web: unplanned, ") == 1
    assert "no record of role nothing" in result(w1, "why nothing", REFUSED)["error"]
    for words in ("why", "why web --all", "why web --since 1m", "why --all --at 1m"):
        assert w1.ask(*words.split()).returncode == USAGE


def test_a_stop_stays_planned_work_when_the_journal_of_the_owner_is_gone(cluster):
    w1 = cluster.start().owned("alpha").all_ready().w1
    for words in ("stop web --wait", "start web --wait", "move web beta --wait"):
        assert w1.ask(*words.split()).returncode == DONE
    cluster.alpha.kill()
    until(lambda: w1.ask("quorum").returncode == DEGRADED, "alpha is missed")
    moved, stopped, _ = result(w1, "why --all")["outages"]
    assert moved["planned"] and stopped["planned"]
    assert f"it was stopped by {getpass.getuser()}, on w1" in stopped["cause"]

# SPDX-License-Identifier: Apache-2.0
"""Every member knows why a role changed, even when the node that decided is gone; and
`history --all` reaches back as far as it is asked to."""

import ctypes
import datetime
import getpass
import json
import os
import re
import signal
import time

import pytest

from daemon.web.test_web import Web
from lab.loopback import DONE, USER, until

BY_USER = f"by {getpass.getuser()}"
SLOW_TO_STOP = f"""[role mail]
nodes = alpha, beta
resources = post
[resource post]
type = script
start = /bin/true
stop = /bin/sleep 0.4
{USER}"""


def must(member, *words):
    done = member.ask(*words)
    assert done.returncode == DONE, done.stderr
    return done


def shut_down(cluster, node):
    node.end()
    for other in set(cluster.members) - {node}:
        until(lambda m=other: f"{node.name} was shut down" in m.status()["risks"], "it is gone")


def outage(member):
    return json.loads(must(member, "why", "web", "--json", *member.options("state-dir")).stdout)


def outage_of_console(member):
    web = Web(member)
    try:
        until(lambda: web.get("/outages")[0] == 200, "the page is served")
        outages = json.loads(web.get("/outages")[1])["outages"]
        return next(outage for outage in outages if outage["role"] == "web")
    finally:
        web.process.terminate()
        web.process.communicate()


def change(member):
    status = member.status()
    return status and status["roles"][0]["change"]


@pytest.mark.ci
def test_a_stop_stays_the_cause_when_its_owner_is_drained_and_shut_down(cluster):
    cluster.start().owned("alpha").all_ready()
    must(cluster.beta, "stop", "web", "--wait")
    must(cluster.beta, "drain", "alpha")
    shut_down(cluster, cluster.alpha)

    for told in outage(cluster.beta), outage(cluster.w1), outage_of_console(cluster.beta):
        assert told["cause"] == f"web is down: it was stopped {BY_USER}, on beta"
        assert told["planned"] and (told["reason"], told["recorded"]) == ("stopped", True)
    assert "web: cause: it was stopped" in must(cluster.w1, "history", "--all").stdout


def test_a_drain_that_was_resumed_elsewhere_is_not_blamed_for_a_shutdown(cluster):
    """The role is up on beta before alpha says that it leaves, because another role holds it up."""
    cluster.config.write_text(cluster.configuration + SLOW_TO_STOP)
    cluster.start().owned("alpha").all_ready()
    must(cluster.beta, "drain", "alpha", "--keep-roles")
    must(cluster.alpha, "resume", "alpha")
    shut_down(cluster, cluster.alpha)
    cluster.owned("beta")

    for told in outage(cluster.beta), outage(cluster.w1), outage_of_console(cluster.w1):
        assert told["cause"] == "web went from alpha to beta: the daemon on alpha was shut down"
        assert not told["planned"]


def test_a_member_that_was_away_learns_the_cause_from_a_third(cluster):
    cluster.start().owned("alpha").all_ready().settle()
    shut_down(cluster, cluster.w1)
    must(cluster.alpha, "move", "web", "beta", "--wait")
    cluster.alpha.kill()
    cluster.w1.start()

    told = until(lambda: change(cluster.w1), "w1 has the record")
    assert (told["cause"], told["planned"], told["recorded"]) == ("moved", True, True)
    assert (told["node"], told["asked_on"]) == ("alpha", "alpha")
    assert told["text"] == "it was moved by an operator, on alpha"


@pytest.mark.parametrize("end", ["reload", "kill", "shutdown"])
def test_a_record_outlasts_the_worker_without_help_from_others(cluster, end):
    w1 = cluster.start().owned("alpha").all_ready().w1
    assert change(w1) is None
    must(cluster.beta, "stop", "web", "--wait")
    until(lambda: "it was stopped" in (w1.path / "state/journal.jsonl").read_text(), "it is stored")
    cluster.alpha.end()
    cluster.beta.end()
    worker = w1.worker
    if end == "reload":
        assert w1.command("reload", *w1.options()).returncode == DONE
    elif end == "kill":
        os.kill(worker, signal.SIGKILL)
    else:
        w1.end()
        w1.start()
    until(lambda: w1.worker not in (0, worker) and w1.status(), "another worker answers")

    assert change(w1)["text"] == "it was stopped by an operator, on beta"
    assert (w1.path / "state/journal.jsonl").read_text().count("it was stopped") == 1


def test_a_restart_and_a_failure_in_a_maintenance_are_known_to_all(cluster):
    cluster.start().owned("alpha").all_ready()
    must(cluster.w1, "restart", "web")
    told = until(lambda: change(cluster.beta), "beta has the record")
    assert (told["text"], told["planned"]) == ("it was restarted by an operator, on w1", True)

    must(cluster.alpha, "maintenance", "web")
    os.kill(cluster.alpha.status()["resources"][0]["pid"], signal.SIGKILL)
    told = until(lambda: (c := change(cluster.beta))["cause"] == "interrupted" and c, "the failure")
    assert told["planned"] and told["text"].startswith("resource app: was killed")


# --- journals that are longer than one answer

VOTES, COMMANDS = 4000, 40


def write_hour(member, first=1):
    """Writes a journal of 50 minutes, with a command among each hundred votes."""
    sodium, lines = ctypes.CDLL("libsodium.so.23"), []
    for i in range(VOTES):
        moment = datetime.datetime.fromtimestamp(time.time() - 3000 + i * 0.7, datetime.UTC)
        is_command = i % (VOTES // COMMANDS) == 0
        entry = {
            "v": 1,
            "seq": first + i,
            "time": f"{moment.isoformat(timespec='milliseconds')[:-6]}Z",
            "level": "info",
            "clock_ms": 1 + i * 700,
            "boot": 1,
            "member": member.name,
            "event": "command" if is_command else "vote-granted",
            "text": f"old {'command' if is_command else 'vote'} {i} of {member.name}",
        }
        line = json.dumps(entry, separators=(",", ":"))[:-1].encode()
        digest = ctypes.create_string_buffer(8)
        sodium.crypto_shorthash(digest, line, ctypes.c_ulonglong(len(line)), bytes(16))
        lines.append(f'{line.decode()},"sum":"{digest.raw.hex()}"}}\n')
    (member.path / "state").mkdir(mode=0o700, exist_ok=True)
    (member.path / "state/journal.jsonl").write_text("".join(lines))


def test_the_history_of_all_reaches_back_as_far_as_asked(cluster):
    for member in cluster.alpha, cluster.beta:
        write_hour(member)
    cluster.start().owned().all_ready()

    done = must(cluster.alpha, "history", "--all", "--since", "1h")
    assert (done.stdout.count("old command"), done.stderr) == (2 * COMMANDS, "")
    assert "old vote" not in done.stdout
    done = must(cluster.w1, "history", "--all", "--verbose", "--since", "1h")
    numbers = re.findall(r"old \w+ (\d+) of beta", done.stdout)
    assert (list(map(int, numbers)), done.stderr) == (list(range(VOTES)), "")
    done = must(cluster.w1, "history", "--all", "--since", "25m")
    assert "old command 3900 of beta" in done.stdout and done.stderr == ""
    assert "old command 1000 of beta" not in done.stdout


def test_the_history_of_all_says_what_it_leaves_out(cluster):
    write_hour(cluster.beta, first=5000)  # the older file has been dropped
    cluster.start().owned().all_ready()

    for words, why in ([], "use --since"), (["--since", "2h"], "no longer has them"):
        lines = must(cluster.w1, "history", "--all", *words).stderr.splitlines()
        assert len(lines) == 1 and re.search(
            rf"entries of beta before .* not shown.*{why}", lines[0]
        )

# SPDX-License-Identifier: Apache-2.0
"""Dry runs with real daemons: each is compared with what the real command then does. They are typed
on the witness, which knows of roles and resources only what it hears."""

import json
import re
import subprocess

import pytest

from lab.loopback import BINARY, DONE, PATIENCE, REFUSED, background, until
from daemon.resource.test_replicated import Pair
from daemon.resource.test_restart import acts, script

#: mail follows web, which shares a disk with files. batch has to make room for web.
ROLES = """\
[role web]
nodes = alpha, beta
resources = disk, app
priority = 5
[role mail]
with = web
nodes = alpha, beta
resources = smtp
[role files]
nodes = alpha
resources = disk, nfs
[role batch]
nodes = alpha
resources = job
never_with = web
"""


def begin(cluster, roles, resources):
    head = cluster.configuration[: cluster.configuration.index("[role web]")]
    scripts = "".join(script(cluster, name) for name in resources)
    cluster.config.write_text(head + roles + scripts)
    cluster.start().owned()


def places(member):
    return {
        role["name"]: role["owner"] if role["phase"] == "up" else role["phase"]
        for role in member.status()["roles"]
    }


def reach(cluster, **wanted):
    """Waits until every member sees the roles there, and none of their resources in transit."""

    def has_reached(member):
        running = [role for role in member.status()["roles"] if role["owner"]]
        states = {resource["state"] for role in running for resource in role["resources"]}
        return wanted.items() <= places(member).items() and states <= {"up", None}

    until(lambda: all(map(has_reached, cluster.members)), f"the roles are at {wanted}")


def commands(cluster):
    return re.findall(r"command: (\w+ \w+)", cluster.w1.ask("history", "--all").stdout)


def foretell(cluster, *words, member=None):
    result = (member or cluster.w1).ask(*words, "--dry-run")
    assert (result.returncode, result.stderr) == (DONE, ""), result
    return result.stdout


def do(cluster, *words):
    result = cluster.w1.ask(*words)
    assert result.returncode == DONE, result
    return result.stdout


def come_true(cluster, *words):
    """Runs the dry run and then the command, and waits until the roles are where it has said."""
    said, expected = foretell(cluster, *words), places(cluster.w1)
    expected.update(dict.fromkeys(re.findall(r"^(\w+) would stop on", said, re.M)))
    expected.update(re.findall(r"^(\w+) would (?:start on|move from \w+ to) (\w+)\.", said, re.M))
    acts(cluster)
    do(cluster, *words)
    reach(cluster, **expected)
    return said


def listed(said, verb):
    return set(re.search(rf"These resources would {verb} on alpha: (.*)\.", said)[1].split(", "))


def done(cluster, verb):
    return {line.split()[1] for line in acts(cluster) if line.startswith(verb)}


@pytest.fixture(name="family")
def make_family(cluster):
    begin(cluster, ROLES, ["disk", "app", "smtp", "nfs", "job"])
    reach(cluster, web="beta", mail="beta", batch="alpha")
    do(cluster, "move", "web", "alpha", "--wait")
    reach(cluster, web="alpha", mail="alpha", files="alpha", batch=None)
    return cluster


def test_stop_and_start_name_followers_shared_resources_and_roles_that_make_room(family):
    said = come_true(family, "stop", "web")
    assert listed(said, "stop") == done(family, "stop") == {"app", "smtp"}
    assert "mail would stop on alpha, because it must run with role web." in said
    assert "The resource disk would keep running for role files." in said
    assert "batch would start on alpha." in said
    assert foretell(family, "stop", "web") == "web is already stopped\n"
    assert "mail would stay down" in foretell(family, "start", "mail")
    do(family, "drain", "beta")
    said = come_true(family, "start", "web")
    assert "web would start on alpha." in said and "batch would stop on alpha: " in said


def test_a_restart_names_what_restarts_with_it(family):
    for name, resources, roles in [
        ("web", {"app", "smtp"}, {"web", "mail"}),
        ("disk", {"disk", "app", "smtp", "nfs"}, {"web", "mail", "files"}),
        ("smtp", {"smtp"}, {"mail"}),
    ]:
        said = come_true(family, "restart", name)
        assert listed(said, "restart") == done(family, "stop") == resources
        assert set(re.findall(r"(\w+) would be interrupted", said)) == roles


def test_dry_runs_change_nothing_and_are_refused_like_their_commands(family):
    before = places(family.w1)
    acts(family)
    for member in (family.alpha, family.w1):
        for words in (
            "stop web",
            "start batch",
            "restart web",
            "clear web alpha",
            "resume alpha --failback",
            "maintenance web",
            "maintenance app",
            "maintenance --cluster",
            "maintenance --cluster --end",
        ):
            assert foretell(family, *words.split(), member=member)
    request = {"verb": "move", "role": "web", "node": "beta", "dry_run": True}
    assert "does not support --dry-run" in family.w1.say(json.dumps(request).encode() + b"\n")
    status = family.alpha.status()
    assert status["maintenance"] is None and "maintenance" not in str(status["risks"])
    assert (places(family.w1), acts(family)) == (before, [])
    do(family, "stop", "files", "--wait")
    until(lambda: "stop files" in commands(family), "the journal has the real command")
    assert commands(family) == ["move web", "stop files"]
    reach(family, files=None)
    for words in (
        "stop wob",
        "restart files",
        "restart batch",
        "clear files beta",
        "resume w1",
        "maintenance files",
    ):
        trial, real = family.w1.ask(*words.split(), "--dry-run"), family.w1.ask(*words.split())
        assert (trial.returncode, trial.stdout, trial.stderr) == (REFUSED, "", real.stderr), words
    family.alpha.kill()
    family.beta.kill()
    until(lambda: not family.w1.status()["quorum"]["seen"], "w1 is alone")
    for words in ("stop web", "resume alpha", "clear web beta"):
        assert family.w1.ask(*words.split(), "--dry-run").returncode == REFUSED


def test_resume_names_the_roles_that_come_back(cluster):
    begin(cluster, ROLES[: ROLES.index("[role files]")], ["disk", "app", "smtp"])
    reach(cluster, web="alpha", mail="alpha")
    do(cluster, "drain", "alpha")
    reach(cluster, web="beta", mail="beta")
    assert foretell(cluster, "resume", "alpha") == (
        "alpha could acquire roles again.\nweb would stay on beta.\n"
    )
    assert come_true(cluster, "resume", "alpha", "--failback") == (
        "alpha could acquire roles again.\n"
        "web would move from beta to alpha.\nmail would move from beta to alpha.\n"
    )


def test_a_role_with_replicated_data_goes_where_its_dry_run_says(cluster):
    pair = Pair(cluster).start().seed()
    assert listed(come_true(cluster, "restart", "web"), "restart") == {"db", "app"}
    pair.in_sync(cluster.alpha)
    do(cluster, "drain", "alpha")
    reach(cluster, web="beta")
    until(lambda: pair.copy(cluster.alpha)["state"] == "in-sync", "the drained node follows")
    said = come_true(cluster, "resume", "alpha", "--failback")
    assert "web would move from beta to alpha." in said
    pair.in_sync(cluster.alpha)
    do(cluster, "stop", "web", "--wait")
    assert "web would start on alpha." in come_true(cluster, "start", "web")


def test_clear_warns_that_it_vouches_for_a_failed_stop(cluster):
    begin(cluster, "[role web]\nnodes = alpha, beta\nresources = app\n", ["app"])
    (cluster.path / "app.stop.fails").touch()
    result = cluster.w1.ask("stop", "web", "--wait")
    try:
        assert result.returncode == REFUSED and "web may still run" in result.stderr, result
        said = foretell(cluster, "clear", "web", "alpha")
        assert "web may still run on alpha. This command would declare the role down" in said
        result = cluster.w1.ask("clear", "web")
        assert result.returncode == REFUSED and "`failoverd clear web alpha`" in result.stderr
    finally:
        (cluster.path / "app.stop.fails").unlink()


def test_maintenance_names_what_is_unprotected_and_its_end_what_starts(family):
    said = foretell(family, "maintenance", "web", "--for=2h")
    assert "Failures of the shared resource disk would be ignored for role files, too." in said
    assert re.search(r"would end by itself after 2h, at \w+ +\d+ \d\d:\d\d:\d\d ", said), said
    assert "web would not move either" in foretell(family, "maintenance", "mail")
    assert foretell(family, "maintenance", "web", "--end") == "web is not in maintenance.\n"
    do(family, "maintenance", "web")
    until(lambda: family.w1.status()["roles"][0]["maintenance_ms"], "w1 knows of it")
    assert "would be acted on again" in come_true(family, "maintenance", "web", "--end")
    assert "web would stay down if alpha is lost." in come_true(family, "maintenance", "--cluster")
    family.alpha.kill()
    until(lambda: not any(places(family.w1).values()), "no node takes over")
    assert "web would start on beta." in foretell(family, "start", "web")
    assert foretell(family, "maintenance", "--cluster", "--end") == (
        "Failover would resume.\nweb would start on beta.\nmail would start on beta.\n"
    )
    do(family, "maintenance", "--cluster", "--end")
    until(lambda: places(family.w1)["mail"] == "beta", "beta takes over")


def test_clear_names_what_it_forgets_and_one_node_for_the_role(cluster):
    begin(cluster, "[role web]\nnodes = alpha, beta\nresources = app\n", ["app"])
    do(cluster, "stop", "web", "--wait")
    (cluster.path / "app.start.fails").touch()
    result = cluster.w1.ask("start", "web", "--wait")
    assert result.returncode == REFUSED and "web: failed on alpha" in result.stdout, result

    def counts(nodes):
        return [(node["member"], str(node["failures"])) for node in nodes]

    def steady():
        """The nodes retry by themselves, so only a dry run between two attempts counts."""
        nodes = cluster.w1.status()["roles"][0]["nodes"]
        said = foretell(cluster, "clear", "web")
        later = cluster.w1.status()["roles"][0]["nodes"]
        waits = all(node["reason"] == "failed-here" for node in nodes + later)
        return waits and counts(nodes) == counts(later) and (nodes, said)

    nodes, said = until(steady, "both nodes wait")
    assert re.findall(r"(\w+) would forget (\d+) failure", said) == counts(nodes)
    assert re.findall(r"web would start on (\w+)", said) == ["alpha"], said
    (cluster.path / "app.start.fails").unlink()
    do(cluster, "clear", "web")
    until(lambda: "no failures" in foretell(cluster, "clear", "web"), "they are forgotten")


def test_phases_are_printed_while_they_last(cluster):
    begin(cluster, "[role web]\nnodes = alpha\nresources = app\n", ["app"])
    for words, step, phase, last in [
        (["restart", "web"], "start", "resource app: starting on alpha", "and is up"),
        (["stop", "web", "--wait"], "stop", "web: stopping on alpha", "web: down on alpha"),
        (["start", "web", "--wait"], "start", "web: starting on alpha", "web: up on alpha"),
    ]:
        hold = cluster.path / f"app.{step}.waits"
        hold.touch()
        line = [BINARY, *words, *cluster.w1.options("run-dir")]
        with background(line, stdout=subprocess.PIPE) as command:
            try:
                assert any(phase in line for line in command.stdout)
                assert command.poll() is None
            finally:
                hold.unlink()
            assert last in command.stdout.read() and command.wait(PATIENCE) == DONE

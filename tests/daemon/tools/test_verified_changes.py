# SPDX-License-Identifier: Apache-2.0
"""`reload`, `config rollback` and `config push` say truly what has become of the roles."""

import pathlib
import re
import signal
import socket

import pytest

from daemon.tools.test_edits import (
    RENAME,
    Hosts,
    assert_start_refuses,
    in_use,
    refusals,
    reload,
    role,
    said,
)
from lab.loopback import REFUSED, USER, runs, until

DUMMY = pathlib.Path("/usr/lib/ocf/resource.d/heartbeat/Dummy")
SCRIPT = "type = script\nstop = /bin/true\n"
#: A mistyped definition of the resource app, and the words of its error.
MISTAKES = {
    "process that exits at once": ("type = process\ncommand = /bin/sleep --mistyped", "status 1"),
    "process that exits later": (
        'type = process\ncommand = /bin/sh -c "sleep 2; exit 7"',
        "status 7",
    ),
    "probe": (
        "type = process\ncommand = /bin/sleep 99\nprobe = tcp 127.0.0.1:1\nstart_timeout = 2s",
        "probe tcp",
    ),
    "start of a script": (f"{SCRIPT}start = /bin/false\nstatus = /bin/false", "start exited"),
    "status of a script": (
        f"{SCRIPT}start = /bin/true\nstatus = /bin/sh -c 'exit 3'\nstatus_interval = 6s",
        "status exited",
    ),
    "parameter of an agent": pytest.param(
        "type = ocf\nagent = ocf:heartbeat:Dummy\nparam.state = /no/such/state\nstray = ignore",
        "start",
        marks=pytest.mark.skipif(not DUMMY.exists(), reason="needs resource-agents"),
    ),
}
PROXY = f"[resource proxy]\ntype = process\neverywhere = yes\n{USER}command = /bin/sleep 1002\n"


@pytest.fixture(name="hosts")
def make_hosts(cluster):
    return Hosts(cluster)


def app_as(hosts, definition):
    return f"type = process\ncommand = {hosts.app}", definition


def mistype(hosts, *members):
    for member in members:
        hosts.edit(member, (hosts.app, "/bin/sleep --mistyped"))


def add_mail(command, nodes="alpha, beta"):
    """The start takes a second, so the role is not up when the last member has switched."""
    return (
        "[resource app]",
        f"[role mail]\nnodes = {nodes}\nresources = mta\n[resource mta]\n{USER}type = process\n"
        f"command = {command}\nready_delay = 1s\n[resource app]",
    )


def assert_serves(hosts, name="web"):
    """At once: the command has waited for it."""
    owner = role(hosts.alpha, name)["owner"]
    assert owner, hosts.alpha.status()["problems"]
    seen = role(getattr(hosts.cluster, owner), name)
    assert seen["phase"] == "up" and {one["state"] for one in seen["resources"]} == {"up"}, seen


def assert_has_gone_back(hosts, text, before):
    assert "the previous configuration, and the roles are up again" in text, text
    assert in_use(hosts.alpha) == before
    assert_serves(hosts)
    assert until(lambda: [pid for pid in hosts.starts() if runs(pid)], "app runs")


# --- reload


@pytest.mark.parametrize("definition, error", MISTAKES.values(), ids=MISTAKES)
def test_a_reload_names_a_mistyped_resource_and_goes_back(hosts, definition, error):
    alpha = hosts.start().alpha
    before, edited = in_use(alpha), hosts.edit(alpha, app_as(hosts, definition))

    text = reload(alpha, expected=REFUSED)

    (cause,) = [line for line in text.splitlines() if "role web failed on alpha" in line]
    assert "resource app" in cause and error in cause
    assert_has_gone_back(hosts, text, before)
    assert not any(node["failures"] for node in role(alpha, "web")["nodes"])
    assert alpha.places["config"].read_text() == edited
    assert (alpha.path / "failoverd.ini.applied").read_text() == hosts.text


def test_a_reload_goes_back_from_a_health_port_that_is_taken(hosts):
    alpha = hosts.start().alpha
    before = in_use(alpha)
    with socket.create_server(("", 0)) as other:
        port = f"[resource lb]\ntype = health_port\n{USER}port = {other.getsockname()[1]}\n"
        hosts.edit(alpha, ("resources = app\n", f"resources = app, lb\n{port}"))
        text = reload(alpha, expected=REFUSED)
    assert re.search("role web .* on alpha: .*port", text), text
    assert_has_gone_back(hosts, text, before)


@pytest.mark.parametrize("order", ["beta w1 alpha", "alpha w1 beta"])
def test_a_mistake_that_is_reloaded_on_each_member_leaves_the_role_up(hosts, order):
    alpha = hosts.start().alpha
    before, told = in_use(alpha), {}
    mistype(hosts, *hosts.cluster.members)
    for name in order.split():
        member = getattr(hosts.cluster, name)
        told[name] = reload(member, expected=REFUSED) if member is alpha else reload(member)
    assert_has_gone_back(hosts, told["alpha"], before)
    assert "so the new one has not been tried" in told["beta"]

    for member in hosts.cluster.members:
        said(member.command("config", "rollback", *member.options()))
    assert {in_use(member) for member in hosts.cluster.members} == {before}
    assert_serves(hosts)


def test_the_role_returns_from_a_standby_that_has_the_same_mistake(hosts):
    alpha, beta = hosts.start().cluster.nodes
    before = in_use(alpha)
    for member in beta, alpha:
        hosts.edit(member, app_as(hosts, MISTAKES["start of a script"][0]))
    reload(beta)
    assert_has_gone_back(hosts, reload(alpha, expected=REFUSED), before)
    assert role(alpha, "web")["owner"] == "alpha"


def test_a_signal_goes_back_too_and_the_status_says_so(hosts):
    alpha = hosts.start().alpha
    before = in_use(alpha)
    mistype(hosts, alpha)
    alpha.process.send_signal(signal.SIGHUP)
    until(lambda: "SIGHUP" in refusals(hosts.beta), "the other members show the risk")
    assert "role web failed on alpha: resource app" in alpha.log
    assert_has_gone_back(hosts, alpha.log, before)

    hosts.edit(alpha)
    reload(alpha)
    assert not refusals(alpha)


def test_a_corrected_file_is_applied_after_a_reload_has_gone_back(hosts):
    alpha = hosts.start().alpha
    mistype(hosts, alpha)
    reload(alpha, expected=REFUSED)
    corrected = hosts.edit(alpha, (hosts.app, f"{hosts.app} --verbose"))
    reload(alpha)
    assert_serves(hosts)
    assert (alpha.path / "failoverd.ini.applied").read_text() == corrected
    assert (alpha.path / "failoverd.ini.previous").read_text() == hosts.text


@pytest.mark.parametrize("command", ["/bin/sleep --mistyped", "/no/such/program"])
def test_a_start_does_not_apply_an_edit_that_a_reload_has_rejected(hosts, command):
    alpha = hosts.start().alpha
    hosts.edit(alpha, (hosts.app, command))
    reload(alpha, expected=REFUSED)
    assert_start_refuses(alpha, "a role fails with this edit")

    hosts.edit(alpha, (hosts.app, f"{hosts.app} --verbose"))
    before = in_use(alpha)
    alpha.end()
    alpha.start().ready()
    assert in_use(alpha) != before and not refusals(alpha)


def test_a_rejected_edit_is_applied_by_a_reload_when_the_host_has_the_program(hosts):
    alpha = hosts.start().alpha
    hosts.edit(alpha, (hosts.app, str(hosts.cluster.path / "later")))
    reload(alpha, expected=REFUSED)
    hosts.script("later", "exec /bin/sleep 1000")
    reload(alpha)
    assert_serves(hosts)
    assert not (alpha.path / "failoverd.ini.rejected").exists()


def test_a_reload_without_a_copy_says_that_it_cannot_go_back(hosts):
    alpha = hosts.start().alpha
    (alpha.path / "failoverd.ini.applied").unlink()
    mistype(hosts, alpha)
    text = reload(alpha, expected=REFUSED)
    assert "role web failed on alpha: resource app" in text and "cannot go back" in text


def test_a_reload_goes_back_from_a_mistake_in_a_renamed_role(hosts):
    alpha = hosts.start().alpha
    before = in_use(alpha)
    hosts.edit(alpha, RENAME, (hosts.app, "/bin/sleep --mistyped"))
    text = reload(alpha, expected=REFUSED)
    assert "role shop failed on alpha" in text
    assert_has_gone_back(hosts, text, before)


def test_a_reload_goes_back_if_the_role_fails_on_the_node_that_it_leaves_for(hosts):
    alpha, beta = hosts.start().cluster.nodes
    before = in_use(alpha)
    for member in beta, alpha:
        hosts.edit(member, ("alpha, beta", "beta"), (hosts.app, "/bin/sleep --mistyped"))
    reload(beta)
    text = reload(alpha, expected=REFUSED)
    assert "role web failed on beta" in text
    assert_has_gone_back(hosts, text, before)


@pytest.mark.parametrize("mistake", ["sleep --mistyped", "sleep 2"])
def test_a_standby_goes_back_if_a_resource_that_runs_everywhere_fails(hosts, mistake):
    beta = hosts.start(("resources = app\n", f"resources = proxy, app\n{PROXY}")).beta
    before = in_use(beta)
    hosts.edit(beta, ("sleep 1002", mistake))
    assert "role web failed on beta: resource proxy" in reload(beta, expected=REFUSED)
    assert in_use(beta) == before and hosts.is_undisturbed()
    hosts.cluster.all_ready()


def test_a_role_that_was_down_is_no_reason_to_go_back_and_is_retried(hosts):
    alpha = hosts.start().alpha
    failing = MISTAKES["start of a script"][0]
    for member in reversed(hosts.cluster.members):
        hosts.edit(member, app_as(hosts, failing))
        reload(member, "--force")
    until(lambda: all(node["failures"] for node in role(alpha, "web")["nodes"]), "web is down")
    until(lambda: role(alpha, "web")["owner"] is None, "no node tries it")

    before = in_use(alpha)
    hosts.edit(alpha, app_as(hosts, failing.replace("start = /bin/false", "start = /bin/sleep x")))
    text = reload(alpha)
    assert "role web failed on alpha" in text and "was not up before" in text
    assert in_use(alpha) != before

    hosts.edit(alpha)
    assert "not up" not in reload(alpha)
    assert_serves(hosts)


def test_a_reload_does_not_try_a_stopped_role(hosts):
    alpha = hosts.start().alpha
    said(alpha.ask("stop", "web", "--wait"))
    before = in_use(alpha)
    mistype(hosts, alpha)
    assert "not up" not in reload(alpha)
    assert in_use(alpha) != before


def test_a_rollback_of_one_host_is_undone_if_the_role_fails(hosts):
    alpha = hosts.start().alpha
    before, wrong = in_use(alpha), hosts.text.replace(hosts.app, "/bin/sleep --mistyped")
    (alpha.path / "failoverd.ini.previous").write_text(wrong)
    text = said(alpha.command("config", "rollback", *alpha.options()), REFUSED)
    assert "role web failed on alpha: resource app" in text and "the roles are up again" in text
    assert in_use(alpha) == before and alpha.places["config"].read_text() == hosts.text
    assert_serves(hosts)


# --- a role that is added or corrected


@pytest.mark.parametrize("nodes", ["alpha, beta", "beta, alpha"])
def test_a_push_waits_for_the_role_that_it_adds(hosts, nodes):
    hosts.edit(hosts.start().alpha, add_mail("/bin/sleep 1001", nodes))
    assert "not up" not in hosts.push()
    assert_serves(hosts, "mail")


def test_a_push_from_the_node_that_a_role_leaves_sees_it_up_on_the_other(hosts):
    alpha = hosts.start().alpha
    hosts.edit(alpha, ("alpha, beta", "beta"))
    hosts.push()
    assert_serves(hosts)
    progress = role(alpha, "web")["progress"]
    assert (progress["state"], progress["node"]) == ("done", "beta")


def test_a_reload_waits_for_the_role_that_it_starts(hosts):
    alpha, beta = hosts.start().cluster.nodes
    for member in beta, alpha:
        hosts.edit(member, add_mail("/bin/sleep 1001"))
    assert "role mail" in reload(beta)
    assert "not up" not in reload(alpha)
    assert_serves(hosts, "mail")


def test_a_push_waits_for_the_role_that_it_corrects(hosts):
    alpha = hosts.start(add_mail("/bin/sleep --mistyped")).alpha
    until(lambda: all(node["failures"] for node in role(alpha, "mail")["nodes"]), "mail is down")
    hosts.edit(alpha, ("--mistyped", "1001"))
    assert "not up" not in hosts.push()
    assert_serves(hosts, "mail")


@pytest.mark.parametrize("way", ["push", "reload"])
def test_a_role_that_is_added_with_a_mistake_is_taken_out_again(hosts, way):
    alpha = hosts.start().alpha
    before = in_use(alpha)
    hosts.edit(alpha, add_mail("/bin/sleep --mistyped"))
    text = hosts.push(REFUSED) if way == "push" else reload(alpha, expected=REFUSED)
    assert "role mail failed on " in text and "resource mta" in text
    assert_has_gone_back(hosts, text, before)
    assert hosts.is_undisturbed()


def go_back_from_mail(hosts, way):
    alpha = hosts.start().alpha
    hosts.edit(alpha, add_mail("/bin/sleep --mistyped"))
    return hosts.push(REFUSED) if way == "push" else reload(alpha, expected=REFUSED)


def history(member, *words):
    return said(member.command("history", *words, *member.options("state-dir", "run-dir")))


@pytest.mark.parametrize("nodes", ["alpha", "beta", "alpha, beta"])
@pytest.mark.parametrize("mistake", ["mail", "web"])
def test_no_member_shows_a_role_that_was_taken_out_again(hosts, nodes, mistake):
    alpha = hosts.start().alpha
    if mistake == "mail":
        hosts.edit(alpha, add_mail("/bin/sleep --mistyped", nodes))
    else:
        late = (hosts.app, '/bin/sh -c "sleep 2; exit 7"')
        hosts.edit(alpha, late, add_mail("/bin/sleep 1001", nodes))
    hosts.push(REFUSED)
    shown = {member.name: member.status()["roles"][1:] for member in hosts.cluster.members}
    assert not any(shown.values()), [
        (name, one["name"], one["owner"], one["claim"], one["vote"], one["summary"])
        for name, roles in shown.items()
        for one in roles
    ]


@pytest.mark.parametrize("way, why", [("push", "push"), ("reload", "role mail failed on alpha")])
def test_the_history_tells_of_a_role_that_was_taken_out_again(hosts, way, why):
    go_back_from_mail(hosts, way)
    for text in history(hosts.alpha), history(hosts.beta, "--all"):
        assert re.search(f"back to the previous configuration: .*{why}", text), text
    for member in hosts.cluster.members:
        for text in history(member), history(member, "--all", "--verbose"):
            assert "mail: " in text and not re.search("role-[0-9a-f]{16}", text), text


def test_a_push_keeps_a_new_role_that_no_node_can_take_yet(hosts):
    alpha = hosts.start().alpha
    said(alpha.ask("drain", "beta"))
    hosts.edit(alpha, add_mail("/bin/sleep 1001", "beta"))
    assert "role mail is not up" in hosts.push()
    assert role(alpha, "mail")["configured"]

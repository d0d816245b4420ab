# SPDX-License-Identifier: Apache-2.0
"""Whom the commands that reach other members trust: no other host, and no other user."""

import contextlib
import fcntl
import os
import shlex
import socket
import socketserver
import threading

import pytest

from lab.loopback import BINARY, DONE, REFUSED, USER, until

MARK = "; from elsewhere\n"


def file_of(member, ending=""):
    return member.path / f"failoverd.ini{ending}"


@pytest.fixture(name="hosts")
def make_hosts(cluster):
    """Each member has a file of its own, and a script stands in for ssh."""
    for member in cluster.members:
        member.places["config"] = file_of(member)
        file_of(member).write_text(cluster.configuration)
        file_of(member).chmod(0o644)
        (member.path / "login").write_text(
            f'shift; {shlex.quote(BINARY)} "$@" {shlex.join(member.options())}\n'
        )
    return cluster.start().owned("alpha").all_ready()


def config(hosts, *words, expected=DONE):
    done = hosts.alpha.command(
        "config", *words, *hosts.alpha.options(), "--", "/bin/sh", hosts.path / "%m/login"
    )
    assert done.returncode == expected, done.stdout + done.stderr
    return done.stdout + done.stderr


def edit(hosts, release="250ms"):
    text = hosts.configuration.replace("release = 200ms", f"release = {release}")
    file_of(hosts.alpha).write_text(text)
    return text


def texts(members):
    return {file_of(member).read_text() for member in members}


@pytest.mark.parametrize("pushes", [[[], []], [["--without", "beta"]]], ids=["twice", "without"])
def test_the_file_of_a_witness_never_reaches_a_node(hosts, pushes):
    edit(hosts)
    for words in pushes:
        file_of(hosts.w1).write_text(hosts.configuration + MARK)
        config(hosts, "push", *words)
    config(hosts, "rollback")
    assert texts(hosts.members) == {hosts.configuration}
    assert not [
        path
        for node in hosts.nodes
        for path in node.path.glob("failoverd.ini*")
        if MARK in path.read_text()
    ]


@pytest.mark.ci
def test_an_edit_is_undone_from_the_copy_of_this_host_or_not_at_all(hosts):
    for member in hosts.beta, hosts.w1:
        file_of(member).write_text(hosts.configuration + MARK)
    file_of(hosts.alpha).write_text("[cluster\n")
    config(hosts, "rollback")
    assert texts(hosts.members) == {hosts.configuration}

    file_of(hosts.alpha, ".applied").unlink()
    edited = edit(hosts)
    assert "no copy of the configuration in use" in config(hosts, "rollback", expected=REFUSED)
    assert texts([hosts.alpha]) == {edited}
    assert "cannot go back" in config(hosts, "push")


def test_a_push_names_the_command_that_keeps_a_member_busy(hosts):
    edit(hosts)
    with file_of(hosts.beta, ".lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        said = config(hosts, "push", "--timeout", "6s", expected=REFUSED)
    assert f"another command is changing the configuration: process {os.getpid()} " in said
    assert texts([hosts.beta, hosts.w1]) == {hosts.configuration}


def test_a_host_keeps_what_it_reloads_and_needs_no_daemon_to_return_to_it(hosts):
    alpha = hosts.alpha
    reloaded = edit(hosts)
    assert alpha.command("reload", *alpha.options()).returncode == DONE
    assert file_of(alpha, ".previous").read_text() == hosts.configuration
    assert file_of(alpha, ".applied").stat().st_mode == alpha.places["key"].stat().st_mode
    alpha.end()
    edit(hosts, "soon")
    done = alpha.command("config", "rollback", *alpha.options())
    assert done.returncode == DONE, done.stderr
    assert texts([alpha]) == {reloaded}


@pytest.mark.parametrize("release", ["200ms", "250ms"], ids=["same text", "new text"])
def test_a_private_file_stays_private_and_a_push_makes_none_public(hosts, release):
    def modes():
        return [file_of(member).stat().st_mode & 0o777 for member in hosts.members]

    file_of(hosts.w1).chmod(0o600)
    edit(hosts, "300ms" if release != "200ms" else release)
    config(hosts, "push")
    assert modes() == [0o644, 0o644, 0o600]
    file_of(hosts.alpha).chmod(0o600)
    edit(hosts, release)
    config(hosts, "push")
    assert modes() == [0o600, hosts.beta.places["key"].stat().st_mode & 0o777, 0o600]


@contextlib.contextmanager
def forged(member, old, new):
    """The option for a control socket that passes on the member's answers, with a text replaced."""

    class Relay(socketserver.StreamRequestHandler):
        def answer(self, daemon):
            with contextlib.suppress(OSError), daemon.makefile("rb") as lines:
                for line in lines:
                    self.wfile.write(line.replace(old, new))

        def handle(self):
            with member.connect() as daemon:
                answers = threading.Thread(target=self.answer, args=[daemon])
                answers.start()
                for line in self.rfile:
                    daemon.sendall(line.replace(new, old))
                daemon.shutdown(socket.SHUT_RDWR)
                answers.join()

    place = member.cluster.path
    with socketserver.ThreadingUnixStreamServer(str(place / "control.sock"), Relay) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield ["--run-dir", place]
        finally:
            server.shutdown()


def test_keys_in_the_answer_of_a_member_do_not_steer_the_terminal(hosts):
    with forged(hosts.alpha, b"ago_ms", rb"\\u009b0m") as run_dir:
        out = hosts.alpha.command("check", "--all", "--json", *run_dir).stdout
    assert "??0m" in out and "\x9b" not in out


def test_a_name_in_an_answer_does_not_become_a_command(hosts):
    alpha = hosts.alpha
    until(lambda: alpha.ask("status").returncode == DONE, "all is well")
    with forged(alpha, b'"w1"', b'"w1;echo $((6*7))x"') as run_dir:
        done = alpha.command(
            "roll",
            *run_dir,
            *alpha.options("state-dir"),
            "--without",
            "alpha,beta",
            "--",
            "sh",
            "-c",
            "true %m",
        )
    assert "42x" not in done.stdout
    assert done.returncode == REFUSED and "is not a valid name" in done.stderr


def test_an_edit_of_an_argument_is_undone_without_a_digest_key(hosts):
    """The digest that members compare is then the same for both files."""
    keyless = hosts.configuration.replace("digest_key", "; digest_key")
    file_of(hosts.alpha).write_text(keyless)
    config(hosts, "push")
    file_of(hosts.alpha).write_text(keyless.replace("sleep 1000", "sleep 1001"))
    config(hosts, "rollback")
    assert texts(hosts.members) == {keyless}


def plan(member):
    return member.command("reload", "--dry-run", *member.options()).stdout.splitlines()


@pytest.mark.parametrize(
    "change", [("role web", "role www"), ("alpha, beta", "beta")], ids=["renamed", "moved"]
)
def test_a_role_that_a_node_has_given_up_is_no_part_of_its_configuration(hosts, change):
    file_of(hosts.alpha).write_text(
        hosts.configuration.replace(*change).replace("sleep 1000", "sleep 1001")
    )
    config(hosts, "push")
    assert [line for line in plan(hosts.alpha) if "kept" not in line] == ["nothing changes"]


def test_a_new_digest_key_is_not_shown_as_a_change_of_every_command(hosts):
    file_of(hosts.alpha).write_text(hosts.configuration.replace("digest_key = 5", "digest_key = 6"))
    assert not [line for line in plan(hosts.alpha) if "[resource app]" in line]
    assert (
        "secrets are not compared, since digest_key changes: a change to one of them is not shown"
    ) in plan(hosts.alpha)
    file_of(hosts.alpha).write_text(file_of(hosts.alpha).read_text().replace("/bin/", "/usr/bin/"))
    assert [line for line in plan(hosts.alpha) if "[resource app] command" in line]


def with_proxy(hosts):
    return (
        hosts.configuration.replace("resources = app", "resources = proxy, app")
        + f"[resource proxy]\ntype = process\neverywhere = yes\n{USER}"
        "command = /bin/sleep 1002\nprobe = exec /bin/sh -c 'test -z \"$A\"'\n"
    )


@pytest.mark.parametrize(
    "mistake",
    [
        "command.beta = /bin/false\n",
        "environment.beta = A=1\nstart_timeout = 8s\n",
        "command.beta = /bin/sleep 2\n",
    ],
    ids=["exits", "never answers", "exits later"],
)
def test_a_push_goes_back_if_a_resource_that_runs_everywhere_fails_on_a_standby(hosts, mistake):
    good = with_proxy(hosts)
    file_of(hosts.alpha).write_text(good)
    config(hosts, "push")
    file_of(hosts.alpha).write_text(good + mistake)
    assert "role web failed on beta: resource proxy" in config(hosts, "push", expected=REFUSED)
    assert texts(hosts.members) == {good}
    hosts.all_ready()


def test_a_mistake_in_a_resource_that_runs_everywhere_does_not_reach_the_owner(hosts):
    good = with_proxy(hosts)
    file_of(hosts.alpha).write_text(good)
    config(hosts, "push")
    assert hosts.alpha.ask("move", "web", "beta", "--wait").returncode == DONE
    hosts.all_ready()
    before = [resource["pid"] for resource in hosts.beta.status()["resources"]]
    file_of(hosts.alpha).write_text(good.replace("sleep 1002", "sleep 10x"))
    assert "role web failed on alpha: resource proxy" in config(hosts, "push", expected=REFUSED)
    assert texts(hosts.members) == {good}
    assert [resource["pid"] for resource in hosts.beta.status()["resources"]] == before


def test_what_had_failed_on_a_standby_before_is_not_held_against_a_push(hosts):
    broken = with_proxy(hosts) + "command.beta = /bin/false\n"
    for member in hosts.members:
        file_of(member).write_text(broken)
        assert member.command("reload", "--force", *member.options()).returncode == DONE
    until(
        lambda: (
            [one["state"] for one in hosts.alpha.status()["roles"][0]["instances"]]
            == ["up", "failed"]
        ),
        "proxy has failed on beta",
    )
    file_of(hosts.alpha).write_text(broken.replace("sleep 1000", "sleep 1001"))
    config(hosts, "push")


def test_a_file_from_elsewhere_reaches_this_host_only_with_all_others(hosts):
    text, new = hosts.configuration.replace("= 200ms", "= 250ms"), hosts.path / "new.ini"
    new.write_text(text)
    new.chmod(0o600)
    login = (hosts.w1.path / "login").read_text()

    (hosts.w1.path / "login").write_text("exit 255\n")
    config(hosts, "push", "--from", new, expected=REFUSED)
    assert texts(hosts.members) == {hosts.configuration}

    (hosts.w1.path / "login").write_text(f'[ "$3" != switch ] || exit 255\n{login}')
    told = config(hosts, "push", "--from", new, expected=REFUSED)
    assert f"is fixed:\n\n    failoverd config push --from {new} -- " in told
    assert "To go back:\n\n    failoverd config push -- " in told

    (hosts.w1.path / "login").write_text(login)
    config(hosts, "push", "--from", new)
    assert not any(file_of(member).stat().st_mode & 0o004 for member in hosts.members)
    assert texts(hosts.members) == {text}
    config(hosts, "rollback")
    assert texts(hosts.members) == {hosts.configuration}


def test_add_role_notices_a_login_that_reaches_another_member(hosts):
    (hosts.beta.path / "login").write_text((hosts.w1.path / "login").read_text())
    said = config(hosts, "add-role", "ledger", "192.0.2.7", expected=REFUSED)
    assert "beta: cannot be queried: the login has reached the wrong host" in said, said


@pytest.mark.parametrize("change", ["/signature/d", 's/"runs":false/"runs":true/'])
def test_add_role_believes_only_what_the_member_has_signed(hosts, change):
    login = hosts.w1.path / "login"
    login.write_text(f"{login.read_text().strip()} | sed {shlex.quote(change)}\n")
    said = config(hosts, "add-role", "ledger", "192.0.2.7", expected=REFUSED)
    assert "w1: cannot be queried: the answer is not signed" in said, said
    assert "beta: cannot be queried" not in said, said

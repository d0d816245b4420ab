# SPDX-License-Identifier: Apache-2.0
"""Whom `config push` and `config rollback` trust: no other host, and no other user."""
import shlex

import pytest

from lab.loopback import BINARY, DONE, REFUSED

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
            f'shift; {shlex.quote(BINARY)} "$@" {shlex.join(member.options())}\n')
    return cluster.start().owned("alpha").all_ready()


def config(hosts, *words, expected=DONE):
    done = hosts.alpha.command("config", *words, *hosts.alpha.options(),
                               "--", "/bin/sh", hosts.path / "%m/login")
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
    assert not [path for node in hosts.nodes for path in node.path.glob("failoverd.ini*")
                if MARK in path.read_text()]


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


def test_a_host_keeps_what_it_reloads_and_needs_no_daemon_to_return_to_it(hosts):
    alpha = hosts.alpha
    reloaded = edit(hosts)
    assert alpha.command("reload", *alpha.options()).returncode == DONE
    assert file_of(alpha, ".previous").read_text() == hosts.configuration
    assert file_of(alpha, ".applied").stat().st_mode & 0o777 == 0o600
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

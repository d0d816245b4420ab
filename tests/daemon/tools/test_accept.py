# SPDX-License-Identifier: Apache-2.0
"""`config push` without a remote login: a member changes only while its `config accept` runs."""

import contextlib
import re
import subprocess
from pathlib import Path

import pytest

from lab.loopback import BINARY, DONE, PATIENCE, REFUSED, background
from daemon.tools.test_rollout import edit, file_of, make_hosts, texts  # noqa: F401


def run(member, *words):
    return background(
        [BINARY, "config", *words, *member.options()],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )


def read_until(command, text):
    screen = ""
    while text not in screen:
        line = command.stdout.readline()
        assert line, screen
        screen += line
    return screen


def printed_by(push):
    screen = read_until(push, "Waiting for the other members")
    found = re.findall(r"On (\w+), .*\n\n +failoverd config (.*)", screen)
    return {name: line.split() for name, line in found}


def result_of(command):
    return command.communicate(timeout=4 * PATIENCE)[0], command.returncode


@pytest.mark.ci
def test_the_file_reaches_the_members_that_accept_it(hosts):
    text = edit(hosts)
    with contextlib.ExitStack() as stack:
        push = stack.enter_context(run(hosts.alpha, "push"))
        lines = printed_by(push)
        guests = [stack.enter_context(run(one, *lines[one.name])) for one in (hosts.beta, hosts.w1)]
        results = [result_of(one) for one in (push, *guests)]
    assert [code for _, code in results] == [DONE] * 3, results
    assert {file_of(member).read_text() for member in hosts.members} == {text}


def test_a_wrong_token_host_or_address_is_refused(hosts):
    def refusal(member, *words):
        with run(member, *words) as command:
            text, code = result_of(command)
        assert code == REFUSED, text
        return text

    before = texts([hosts.beta, hosts.w1])
    edit(hosts)
    with run(hosts.alpha, "push") as push:
        lines = printed_by(push)
        verb, address, token = lines["beta"]
        assert "does not accept this token" in refusal(hosts.beta, verb, address, "0" * 32)
        assert "not the address of another member" in refusal(hosts.beta, verb, "127.0.0.9", token)
        assert "is another failoverd command waiting" in refusal(hosts.alpha, "push")
        with run(hosts.beta, *lines["beta"]):
            read_until(push, "beta: connected")
            assert "beta has used this token" in refusal(hosts.w1, *lines["beta"])
            assert "beta is connected already" in refusal(hosts.beta, *lines["w1"])
    with run(hosts.alpha, "push", "--without", "w1") as push:
        assert "not among the members" in refusal(hosts.w1, *printed_by(push)["beta"])
    assert "w1 did not connect in time" in refusal(hosts.alpha, "push", "--timeout", "1s")
    assert texts([hosts.beta, hosts.w1]) == before


def test_a_refusal_of_one_member_fails_on_all(hosts):
    before = texts([hosts.beta, hosts.w1])
    file_of(hosts.alpha).write_text(hosts.configuration.replace("/bin/sleep", "/bin/absent"))
    with contextlib.ExitStack() as stack:
        push = stack.enter_context(run(hosts.alpha, "push"))
        lines = printed_by(push)
        guests = [stack.enter_context(run(one, *lines[one.name])) for one in (hosts.beta, hosts.w1)]
        results = [result_of(one) for one in (push, *guests)]
    assert [code for _, code in results] == [REFUSED] * 3, results
    assert "beta: MISSING" in results[0][0] and texts([hosts.beta, hosts.w1]) == before


def test_a_token_is_not_in_the_process_list_and_is_replaced_when_its_member_leaves(hosts):
    edit(hosts)
    with run(hosts.alpha, "push") as push:
        used = printed_by(push)["beta"]
        with run(hosts.beta, *used) as guest:
            read_until(push, "beta: connected")
            assert used[2].encode() not in Path(f"/proc/{guest.pid}/cmdline").read_bytes()
        new = read_until(push, "    failoverd config accept").split()[-3:]
        with run(hosts.beta, *used) as again:
            assert "does not accept this token" in result_of(again)[0]
        with run(hosts.beta, *new):
            read_until(push, "beta: connected")


@pytest.mark.ci
def test_the_token_changes_nothing_without_the_key_of_the_member_that_pushes(hosts):
    """beta's file has another key for alpha, so to beta the push comes from a stranger."""
    edit(hosts)
    stranger = hosts.beta.make_key(hosts.beta.path / "other.key")
    before = file_of(hosts.beta).read_text().replace(hosts.alpha.public, stranger)
    file_of(hosts.beta).write_text(before)
    with run(hosts.alpha, "push", "--without", "w1") as push:
        with run(hosts.beta, *printed_by(push)["beta"]) as guest:
            text, code = result_of(guest)
        assert code == REFUSED and "has the token, but not the key" in text, text
        assert result_of(push)[1] == REFUSED
    assert file_of(hosts.beta).read_text() == before

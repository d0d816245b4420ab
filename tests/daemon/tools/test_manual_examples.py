# SPDX-License-Identifier: Apache-2.0
"""The real program accepts the commands that the manuals print."""

import math
import re
import shlex
import socket
import time

import pytest

from lab.loopback import BINARY, DONE, REFUSED, UNHEALTHY, until
from lab.manual import CODE_BLOCK, Manual, manuals
from daemon.typed import failoverd

#: These commands set up new hosts, so their examples are only parsed.
SETUP = ("init", "invite", "join", "keygen")
#: The exit codes other than 0. An earlier example has moved the role away from alpha.
EXIT_CODES = {"am-i web": REFUSED, "what-if alpha w1": UNHEALTHY}


def examples(manual):
    """Yields the arguments of each line of a shell example that begins with failoverd."""
    for language, text in CODE_BLOCK.findall(manual.text):
        if language == "sh":
            for line in re.findall(r"^ *failoverd (.*)", text.replace("\\\n", ""), re.M):
                yield shlex.split(re.split(r" [&|>]", line)[0], comments=True)


def with_options(words, *options):
    end = words.index("--") if "--" in words else len(words)
    return [*words[:end], *options, *words[end:]]


def with_places(words, member):
    """Adds the member's files and directories, as far as the command takes them."""
    described = failoverd(*with_options(words, "--help")).out
    for name in member.places:
        if f"\n  --{name} " in described and f"--{name}" not in words:
            words = with_options(words, *member.options(name))
    return words


@pytest.mark.ci
def test_every_example_has_a_valid_command_and_valid_options():
    """With --help the program checks the options and their values, and runs nothing."""
    found = {tuple(words): manual.name for manual in manuals() for words in examples(manual)}
    assert len(found) > 50
    for words, name in found.items():
        result = failoverd(*with_options(words, "--help"))
        assert result.code == DONE, f"{name}: {shlex.join(words)}: {result.err}"


def make_ssh(cluster):
    """Gives each member its own file. The stand-in for ssh runs no program but failoverd."""
    script = "#!/bin/sh\n"
    for member in cluster.members:
        member.places["config"] = member.path / "failoverd.ini"
        member.places["config"].write_text(cluster.configuration)
        member.places["config"].chmod(0o644)
        script += (
            f'[ "$1 ${{2##*/}}" != "root@{member.name} failoverd" ] || '
            f'{{ shift 2; exec {shlex.quote(BINARY)} "$@" {shlex.join(member.options())}; }}\n'
        )
    ssh = cluster.path / "ssh"
    ssh.write_text(script + '[ "$2" = apt-get ]\n')
    ssh.chmod(0o755)
    return str(ssh)


def zone_at_half_past_three():
    """Returns a time zone in which 03:30, the time of the examples, has just passed."""
    moment = math.ceil(time.time())
    until(lambda: time.time() > moment, "the next second begins")
    return time.strftime("LAB+%H:%M:%S", time.gmtime(moment - 3.5 * 3600))


def test_the_examples_of_the_command_reference_work_in_a_cluster(cluster, monkeypatch):
    alpha, ssh = cluster.alpha, make_ssh(cluster)
    edited = cluster.configuration.replace("release = 200ms", "release = 250ms")
    (cluster.path / "new.ini").write_text(edited)
    cluster.start().owned("alpha")
    monkeypatch.chdir(cluster.path)
    monkeypatch.setenv("TZ", zone_at_half_past_three())
    with socket.create_server(("127.0.0.1", 0), backlog=socket.SOMAXCONN) as service:
        address = "{}:{}".format(*service.getsockname())
        for printed in examples(Manual("failoverd.8")):
            if printed[0] in SETUP:
                continue
            line = shlex.join(printed)
            local = re.sub(r"\d+(\.\d+){3}:\d+", address, line)
            words = [ssh if word == "ssh" else word for word in shlex.split(local)]
            if line.startswith("config push"):
                alpha.places["config"].write_text(edited)
            cluster.owned().settle().all_ready()
            done = alpha.command(*with_places(words, alpha))
            assert done.returncode == EXIT_CODES.get(line, DONE), (line, done.stdout, done.stderr)
            if line.startswith("drain"):
                assert alpha.ask("resume", "alpha").returncode == DONE
            if line.startswith("maintenance --cluster"):
                assert alpha.ask("maintenance", "--cluster", "--end").returncode == DONE

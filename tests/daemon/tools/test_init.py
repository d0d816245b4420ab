# SPDX-License-Identifier: Apache-2.0
"""A cluster that begins on loopback, with the commands that people type."""

import re
import socket
import struct
import subprocess
import time

import pytest

from lab.loopback import until
from daemon.terminal import Terminal
from daemon.typed import BINARY, DONE, REFUSED, USAGE, failoverd

# These tests listen on the default port of one address, so they run one after another.
pytestmark = pytest.mark.xdist_group("init")

#: Of the first host; no other test uses it.
ADDRESS = "127.0.73.1"
FIRST = ["--cluster-name", "ledger", "--name", "alpha", "--address", ADDRESS]


def files(directory):
    directory.mkdir(exist_ok=True)
    return ["--config", directory / "failoverd.ini", "--key", directory / "node.key"]


@pytest.fixture
def invite(tmp_path):
    """Starts a command that waits for others; the process, and the commands that it printed."""
    begun = []

    def begin(*words):
        process = subprocess.Popen(
            [BINARY, *map(str, words)], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True
        )
        begun.append(process)
        printed = []
        for line in process.stdout:
            printed += [line.split()[1:]] if line.startswith("    failoverd join") else []
            if line.startswith("Waiting"):
                break
        return process, printed

    yield begin
    for process in begun:
        process.kill()
        process.communicate()


@pytest.mark.ci
def test_three_hosts_get_one_file(invite, tmp_path):
    first = files(tmp_path / "alpha")
    process, (one, two) = invite(
        "init",
        *first,
        *FIRST,
        "--virtual-address",
        "10.0.0.100/24",
        "--interface",
        "eth0",
        "--role-name",
        "db",
    )
    beta = subprocess.Popen(
        [
            BINARY,
            *one,
            *map(str, files(tmp_path / "beta")),
            "--name",
            "beta",
            "--address",
            "127.0.73.2",
        ],
        stdout=subprocess.PIPE,
        text=True,
    )
    assert "words" in beta.stdout.readline()
    assert not (tmp_path / "beta/failoverd.ini").exists()

    taken = failoverd(*two, *files(tmp_path / "w1"), "--name", "beta", "--witness")
    assert taken.code == REFUSED and "there is already a [node beta]" in taken.err
    w1 = failoverd(
        *two, *files(tmp_path / "w1"), "--name", "w1", "--address", "127.0.73.3", "--witness"
    )
    assert w1.code == DONE, w1.err
    out, _ = process.communicate(timeout=30)
    assert process.returncode == 0 and beta.wait(30) == 0
    words = re.findall(r"the words (\S+)$", out + beta.stdout.read() + w1.out, re.M)
    assert words.count(re.search(r"words (\S+)", w1.out).group(1)) == 2

    texts = {(tmp_path / name / "failoverd.ini").read_text() for name in ("alpha", "beta", "w1")}
    assert len(texts) == 1
    for name in "alpha", "beta", "w1":  # it has the digest_key
        assert (tmp_path / name / "failoverd.ini").stat().st_mode & 0o007 == 0, name
    text = texts.pop()
    assert "[witness w1]" in text and "nodes     = alpha, beta\n" in text and "[role db]" in text
    again = failoverd("init", *first, *FIRST)
    assert again.code == REFUSED and "already exists" in again.err


@pytest.mark.ci
def test_a_cluster_grows_by_a_node_without_a_vote(invite, tmp_path):
    first = files(tmp_path / "alpha")
    assert failoverd("init", *first, *FIRST, "--members", "1").code == DONE
    before = (tmp_path / "alpha/failoverd.ini").read_text()
    process, (line,) = invite("invite", *first)
    reinstalled = failoverd(*line, *files(tmp_path / "beta"), "--name", "alpha")
    assert reinstalled.code == REFUSED and "REPLACE A DEAD MEMBER" in reinstalled.err
    assert (
        failoverd(
            *line, *files(tmp_path / "beta"), "--name", "beta", "--address", "127.0.73.2"
        ).code
        == DONE
    )
    out, _ = process.communicate(timeout=30)
    assert process.returncode == 0 and "failoverd config push -- " in out and "scp" not in out
    assert "beta has joined from 127.0.0.1: node at 127.0.73.2, without a vote" in out
    text = (tmp_path / "alpha/failoverd.ini").read_text()
    assert text.startswith(before) and text.endswith("votes   = 0\n")
    assert (tmp_path / "beta/failoverd.ini").read_text() == text


def test_an_invited_witness_has_a_vote(invite, tmp_path):
    first = files(tmp_path / "alpha")
    assert failoverd("init", *first, *FIRST, "--members", "1").code == DONE
    process, (line,) = invite("invite", *first)
    assert (
        failoverd(
            *line, *files(tmp_path / "w1"), "--name", "w1", "--witness", "--address", "127.0.73.2"
        ).code
        == DONE
    )
    out, _ = process.communicate(timeout=30)
    assert process.returncode == 0
    assert "w1 has joined from 127.0.0.1: witness at 127.0.73.2, with a vote" in out
    assert "w1 gets its vote when its daemon runs and every member has the new configuration" in out
    text = (tmp_path / "alpha/failoverd.ini").read_text()
    assert "[witness w1]" in text and "votes" not in text


@pytest.mark.parametrize("mode", [0o600, 0o640, 0o644], ids=oct)
def test_a_private_file_arrives_with_the_rights_of_a_key(invite, tmp_path, mode):
    first, beta = files(tmp_path / "alpha"), tmp_path / "beta"
    assert failoverd("init", *first, *FIRST, "--members", "1").code == DONE
    (tmp_path / "alpha/failoverd.ini").chmod(mode)
    _, (line,) = invite("invite", *first)
    assert (
        failoverd(
            *line, *files(beta), "--name", "beta", "--address", "127.0.73.2", umask=0o022
        ).code
        == DONE
    )
    expected = mode if mode == 0o644 else (beta / "node.key").stat().st_mode & 0o777
    assert (beta / "failoverd.ini").stat().st_mode & 0o777 == expected


def test_a_new_key_leaves_the_file_its_place_and_its_rights(tmp_path):
    """Its commands may have a password. Where the file was put back, the step is repeated."""
    first = files(tmp_path)
    assert failoverd("init", *first, *FIRST, "--members", "1").code == DONE
    link, real = tmp_path / "failoverd.ini", tmp_path / "real.ini"
    link.rename(real)
    link.symlink_to(real)
    real.chmod(0o640)
    before = real.read_text()

    assert "Step 1 of 3" in failoverd("key", "rotate", *first).out

    after = real.read_text()
    assert link.is_symlink() and after != before and real.stat().st_mode & 0o777 == 0o640
    real.write_text(before)
    assert "Step 1 of 3" in failoverd("key", "rotate", *first).out
    assert real.read_text() == after


def test_a_recorded_greeting_opens_nothing_and_ends_nothing(invite, tmp_path):
    """Of somebody who heard it, and who hangs up before the answer."""
    process, (line,) = invite("init", *files(tmp_path / "alpha"), *FIRST, "--members", "2")
    token, port = line[2], 7360
    other = "127.0.73.9"
    with (
        socket.create_server((other, port)) as ear,
        subprocess.Popen(
            [BINARY, "join", other, token, *map(str, files(tmp_path / "beta"))],
            stderr=subprocess.DEVNULL,
        ) as guest,
    ):
        heard, _ = ear.accept()
        greeting = heard.recv(4096)
        heard.close()
        assert guest.wait(20) == REFUSED
    for _ in range(50):
        with socket.create_connection((ADDRESS, port)) as thief:
            thief.sendall(greeting * 2)
            # Hang up at once: the answer meets nobody.
            thief.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    joined = failoverd(
        *line, *files(tmp_path / "beta"), "--name", "beta", "--address", "127.0.73.2"
    )
    assert joined.code == DONE, joined.err
    assert process.wait(30) == 0


@pytest.mark.parametrize(
    "words, said",
    [
        (["--preset", "soon"], "'soon' is not a timing"),
        (["--members", "17"], "Number of hosts"),
        (["--virtual-address", "10.0.0.100"], "Address that moves"),
        (["--name", "a b"], "Name of this host"),
        (["--address", "10.0.0.1 10.0.0.2"], "commas"),
    ],
)
def test_an_answer_that_cannot_be_used_is_named(tmp_path, words, said):
    result = failoverd("init", *files(tmp_path), *FIRST, *words)
    assert result.code == USAGE and said in result.err
    assert not (tmp_path / "failoverd.ini").exists()


def test_a_person_is_asked_for_the_rest_and_again_after_a_mistake(tmp_path):
    words = [BINARY, "init", *files(tmp_path), *FIRST, "--members", "1"]
    with Terminal(tmp_path, words) as terminal:

        def wait(text):
            end = time.monotonic() + 20
            while text not in terminal.shown():
                assert time.monotonic() < end, terminal.shown()

        wait("Timing preset: lan, fast, ultra or wan [lan]:")
        terminal.press("soon", "Enter")
        wait("'soon' is not a timing")
        terminal.press("fast", "Enter")
        wait("or none:")
        terminal.press("10.0.0.100/24", "Enter")
        wait("Network interface")
        terminal.press("eth7", "Enter")
        wait("[web]:")
        terminal.press("Enter")
        wait("Now, on each host")
    text = (tmp_path / "failoverd.ini").read_text()
    assert re.search("^digest_key = [0-9a-f]{32}$", text, re.M)
    assert "timing = fast" in text and "interface = eth7" in text and "[role web]" in text


def shown_words(terminal):
    """Those of the other host, as soon as it asks about them."""
    until(lambda: "(yes or no)" in terminal.shown("-J") or terminal.has_ended(), "it asks")
    assert not terminal.has_ended(), terminal.shown()
    return re.search(r"the words (\S+)", terminal.shown("-J"))[1]


@pytest.mark.parametrize("of_alpha, of_beta", [("yes", "yes"), ("no", "yes"), ("yes", "no")])
def test_no_host_writes_a_file_before_a_person_has_confirmed_the_words(tmp_path, of_alpha, of_beta):
    """Else the last host would have joined, and started, before anybody could compare them."""
    alpha, beta = tmp_path / "alpha", tmp_path / "beta"
    with Terminal(
        alpha,
        [
            BINARY,
            "init",
            *files(alpha),
            *FIRST,
            "--members",
            "2",
            "--preset",
            "lan",
            "--virtual-address",
            "10.0.0.100/24",
            "--interface",
            "eth0",
            "--role-name",
            "db",
        ],
    ) as first:
        until(lambda: "Waiting" in first.shown(), "it waits")
        line = re.search(r"failoverd (join .*)", first.shown())[1]
        with Terminal(
            beta, [BINARY, line, *files(beta), "--name", "beta", "--address", "127.0.73.2"]
        ) as second:
            assert shown_words(first) == shown_words(second)
            assert "node at 127.0.73.2, with a vote" in first.shown("-J")
            first.press("Enter")
            until(lambda: first.shown("-J").count("(yes or no)") == 2, "Enter is no answer")
            assert not list(tmp_path.glob("*/failoverd.ini"))
            first.press(of_alpha, "Enter")
            until(lambda: first.has_ended() or "is written" in first.shown("-J"), "it goes on")
            second.press(of_beta, "Enter")
            until(lambda: first.has_ended() and second.has_ended(), "both end")
    is_joined = of_alpha == of_beta == "yes"
    assert (alpha / "failoverd.ini").exists() == (of_alpha == "yes")
    assert (beta / "failoverd.ini").exists() == is_joined
    assert {int(host.done.read_text()) for host in (first, second)} == {
        DONE if is_joined else REFUSED
    }


def test_what_is_no_token_is_told_before_anything_is_sent(tmp_path):
    result = failoverd("join", ADDRESS, "12345", *files(tmp_path))
    assert result.code == USAGE and "this is not a join token" in result.err


@pytest.mark.parametrize("words", [["init", *FIRST], ["join", ADDRESS, "0" * 32]])
def test_the_service_is_not_started_with_files_that_it_would_not_read(words, tmp_path):
    result = failoverd(*words, *files(tmp_path / "alpha"), "--start")
    assert result.code == USAGE and "the service reads" in result.err
    assert list((tmp_path / "alpha").iterdir()) == []


def test_a_key_that_others_can_read_is_not_taken_into_a_new_cluster(tmp_path):
    key = tmp_path / "node.key"
    assert failoverd("keygen", "--out", key).code == DONE
    key.chmod(0o644)
    done = failoverd("init", *files(tmp_path), *FIRST, "--members", "1")
    assert done.code == REFUSED and "other users can read the secret" in done.err
    assert not (tmp_path / "failoverd.ini").exists()

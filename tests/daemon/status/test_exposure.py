# SPDX-License-Identifier: Apache-2.0
"""What other users of a host can learn from its process list, and the settings that are refused
because they would expose something."""

import contextlib
import os
import re
import shutil
import socket
import subprocess
from pathlib import Path

import pytest

from lab import paths
from lab.loopback import BINARY, CONFIG, DONE, PATIENCE, REFUSED, USER, background, until

DNS = f"[resource name]\ntype = dns\nrecord = a.example.org\nserver = 127.0.0.1:9\n{USER}"
#: What to replace in the file, and the line that accepts the result.
EXPOSURES = {
    "argument": (
        [("/bin/sleep 1000", "/bin/sh -c 'sleep 1000' sh --password hunter2")],
        "allow_secret_arguments = yes",
    ),
    "dns": (
        [("resources = app", "resources = app, name"), ("[role web]", f"{DNS}[role web]")],
        "allow_unsigned = yes",
    ),
}


def edit(cluster, *pairs):
    text = cluster.config.read_text()
    for old, new in pairs:
        assert old in text
        text = text.replace(old, new)
    cluster.config.write_text(text)


def add_printed_line(cluster, text):
    line, head = re.search(r"add `(.*?)` to (\[.*?\])", text).groups()
    edit(cluster, (f"{head}\n", f"{head}\n{line}\n"))


def process_list():
    found = []
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            found.append(path.read_bytes().replace(b"\0", b" ").decode(errors="replace"))
    return "\n".join(found)


@pytest.mark.ci
def test_the_url_of_a_probe_is_not_in_the_process_list(cluster):
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(PATIENCE)
        target = f"/health?token=of-port-{server.getsockname()[1]}"
        url = f"http://127.0.0.1:{server.getsockname()[1]}{target}"
        edit(
            cluster, ("[resource app]", f"[resource app]\nprobe_timeout = 20s\nprobe = http {url}")
        )
        cluster.start()
        with server.accept()[0] as client:
            assert client.recv(4096).startswith(f"GET {target} ".encode())
            listed = process_list()
    assert "internal probe" in listed and target not in listed


@pytest.mark.ci
@pytest.mark.parametrize("kind", EXPOSURES)
def test_a_first_start_is_refused_until_the_printed_line_is_added(cluster, kind):
    pairs, line = EXPOSURES[kind]
    alpha = cluster.alpha
    edit(cluster, *pairs)
    checked = alpha.command("check", *alpha.options())
    assert checked.returncode == REFUSED and re.search(f"MISSING.*`{line}`", checked.stdout)
    refused = alpha.command("run", *alpha.options())
    assert refused.returncode == CONFIG and "hunter2" not in refused.stderr + checked.stdout
    add_printed_line(cluster, refused.stderr)
    alpha.start().ready()


@pytest.mark.parametrize("kind", EXPOSURES)
def test_an_edit_is_refused_but_what_is_in_use_stays_up(cluster, kind):
    pairs, line = EXPOSURES[kind]
    alpha = cluster.start().owned("alpha").alpha
    edit(cluster, *pairs)
    refused = alpha.command("reload", *alpha.options())
    assert refused.returncode == REFUSED and f"`{line}`" in refused.stderr, refused

    # The member now has the file in use, as after an upgrade.
    assert alpha.command("reload", "--force", *alpha.options()).returncode == DONE
    assert alpha.command("reload", *alpha.options()).returncode == DONE
    alpha.end()
    alpha.start().ready()
    checked = alpha.command("check", *alpha.options())
    assert re.search(f"warning.*`{line}`", checked.stdout + checked.stderr), checked
    add_printed_line(cluster, refused.stderr)
    assert alpha.command("reload", *alpha.options()).returncode == DONE


def test_a_secret_file_that_changes_is_still_masked_for_the_program_that_has_it(cluster, tmp_path):
    secret, go = tmp_path / "secret", tmp_path / "go"
    secret.touch(0o600)
    secret.write_text("the-old-one\n")
    script = f"until test -e {go}\\; do sleep 0.1\\; done\\; echo got $WORD.\\; exec sleep 1000"
    edit(cluster, ("/bin/sleep 1000", f'/bin/sh -c "{script}"\nsecret_files = WORD={secret}'))
    alpha = cluster.start().owned("alpha").alpha
    secret.write_text("the-new-one\n")
    go.touch()
    assert until(lambda: re.search("resource app: got .*", alpha.log), "it prints")[0].endswith(
        "got ***."
    )


@pytest.mark.ci
def test_join_removes_its_token_from_the_process_list_or_reads_it(tmp_path):
    address, token = "127.0.73.17", "5e" * 16
    files = ["--config", tmp_path / "ini", "--key", tmp_path / "key", "--name", "beta"]
    with socket.create_server((address, 7360)) as server:
        server.settimeout(PATIENCE)
        for operand in token, "-":
            with background(
                [BINARY, "join", address, operand, *files], stdin=subprocess.PIPE
            ) as one:
                one.stdin.write(f"{token}\n")
                one.stdin.flush()
                with server.accept()[0]:
                    assert token not in process_list()


@pytest.mark.skipif(shutil.which("curl") is None, reason="curl is not installed")
@pytest.mark.parametrize("login", ["", 'ann:"open\\sesame'])
def test_mail_has_its_login_in_no_argument_and_sends_it_only_over_tls(login):
    event = dict.fromkeys(("CLUSTER", "NODE", "EVENT", "TEXT", "TIME"), "1")
    variables = {f"FAILOVERD_{name}": value for name, value in event.items()}
    variables |= {"PATH": os.environ["PATH"], "SMTP_LOGIN": login}
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(PATIENCE)
        url = f"smtp://127.0.0.1:{server.getsockname()[1]}"
        words = [paths.ROOT / "scripts" / "notify-mail", "to@example.org", url, "me@example.org"]
        with background(words, env=variables), server.accept()[0] as client:
            assert "open\\sesame" not in process_list()
            client.sendall(b"220 here\r\n")
            assert client.recv(1024).startswith(b"EHLO")
            client.sendall(b"250-here\r\n250-STARTTLS\r\n250 AUTH PLAIN\r\n")
            assert client.recv(1024).startswith(b"STARTTLS" if login else b"MAIL FROM")

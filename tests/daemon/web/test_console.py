# SPDX-License-Identifier: Apache-2.0
"""The local console beside real daemons: what its user can do, and what nobody else can."""

import contextlib
import functools
import grp
import http.server
import json
import os
import pwd
import re
import signal
import socket
import subprocess
import tempfile
import threading
import time
from pathlib import Path

import pytest

from daemon.conftest import lent
from lab.chromium import PROGRAM, browse
from lab.console import Console, install
from lab.loopback import DONE, PATIENCE, REFUSED, Cluster, background, free_port, runs, until

NOBODY = pwd.getpwnam("nobody")
OPERATORS = grp.getgrgid(NOBODY.pw_gid)
AS_OPERATOR = ["setpriv", f"--reuid={NOBODY.pw_uid}", f"--regid={NOBODY.pw_gid}", "--clear-groups"]
AS_STRANGER = ["setpriv", "--reuid=54321", "--regid=54321", "--clear-groups"]
STOP = json.dumps({"words": ["stop", "web"]})
ADD_ROLE = "config", "add-role", "absent", "192.0.2.9", "--by-hand"

pytestmark = pytest.mark.xdist_group("test_console")
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can be other users")
needs_chromium = pytest.mark.skipif(PROGRAM is None, reason="chromium is not installed")


@pytest.fixture(name="alpha", scope="module")
def make_alpha():
    """Other users can reach its directory, unlike those of pytest."""
    with tempfile.TemporaryDirectory() as directory, lent(Cluster(Path(directory))) as cluster:
        cluster.path.chmod(0o755)
        if os.geteuid() == 0:
            grouped = f"[cluster]\ngroup = {OPERATORS.gr_name}\n"
            cluster.config.write_text(cluster.configuration.replace("[cluster]\n", grouped))
        yield cluster.start().owned("alpha").all_ready().alpha


@pytest.fixture(name="console")
def make_console(alpha):
    with Console(alpha) as console:
        yield console


def commands(member):
    """The lines of the history that say what operators have typed."""
    said = member.command("history", *member.options("state-dir", "run-dir"))
    assert said.returncode == DONE, said.stderr
    return [line for line in said.stdout.splitlines() if "command: " in line]


@pytest.fixture(name="unchanged")
def expect_no_command(alpha):
    before = commands(alpha)
    yield
    assert commands(alpha) == before


def refusal(member, *options, wrapper=()):
    program = install(member.path / "programs")
    words = [*wrapper, program, "web", *member.options(), *options]
    done = subprocess.run(words, capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert (done.returncode, done.stdout) == (REFUSED, "")
    return done.stderr


def test_a_session_sees_the_status_and_gives_commands(alpha, console):
    assert re.fullmatch(r"http://127\.0\.0\.1:\d+/#token=[0-9a-f]{64}", console.url)
    assert console.log_in()["windows"] is False
    with console.request("GET", "/events") as events:
        assert json.loads(events.readline().removeprefix(b"data: "))["status"]["self"] == "alpha"
    assert console.ask("POST", "/alive") == (204, "")
    for target in "beta", "alpha":
        code, out, err = console.run("move", "web", target, "--wait")
        assert (code, err) == (DONE, "") and target in out and out.endswith("\n")
        alpha.cluster.owned(target).all_ready()
    code, out, err = console.run("move", "mail", "beta", "--dry-run")
    assert (code, out) == (REFUSED, "") and "mail" in err
    assert console.run("check", "--all")[1].count("beta") > 0


@pytest.mark.usefixtures("unchanged")
def test_without_the_session_there_is_only_the_page(console):
    status, page = console.ask("GET", "/")
    assert status == 200 and "alpha" not in page
    for is_open in False, True:
        for secret in "", "0" * 64, console.token:
            for path in "/events", "/outages", "/metrics", "/healthz", "/role/web":
                assert console.ask("GET", path, secret=secret)[0] == 401
            for path in "/run", "/abandon", "/alive":
                assert console.ask("POST", path, STOP, secret=secret)[0] == 401
        if not is_open:
            console.log_in()
    for path in "/metrics", "/healthz", "/role/web", "/run":
        assert console.ask("GET", path)[0] == 404


@pytest.mark.usefixtures("unchanged")
def test_a_used_token_opens_nothing(console):
    assert console.ask("POST", "/session", secret="0" * 64)[0] == 403
    with console.request("POST", "/session", secret=console.token) as first:
        assert first.status == 200 and first.getheader("Set-Cookie") is None
    assert console.ask("POST", "/session", secret=console.token)[0] == 403
    assert console.ask("POST", "/run", STOP, secret=console.token)[0] == 401


@pytest.mark.usefixtures("unchanged")
@pytest.mark.parametrize(
    "headers, status",
    [
        ({"Host": "evil.example"}, 421),
        ({"Host": "localhost.evil.example"}, 421),
        ({"Host": socket.gethostname() + ".example"}, 421),
        ({"Host": "10.0.0.11:7362"}, 421),
        ({"Origin": "http://evil.example"}, 403),
        ({"Origin": "http://127.0.0.1:1"}, 403),
        ({"Origin": "null"}, 403),
        ({"Sec-Fetch-Site": "same-site"}, 403),
    ],
)
def test_a_foreign_host_or_origin_is_refused_even_with_the_secrets(console, headers, status):
    assert console.ask("POST", "/session", secret=console.token, headers=headers)[0] == status
    console.log_in()
    assert console.ask("POST", "/run", STOP, headers=headers)[0] == status
    with console.request("OPTIONS", "/run", headers=headers) as preflight:
        assert preflight.status == status
        assert not [name for name, _ in preflight.getheaders() if "access-control" in name.lower()]


def test_a_tunnel_may_have_another_port(alpha):
    port = free_port()
    with Console(alpha, "--listen", f"127.0.0.1:{port}") as console:
        console.log_in()
        headers = {"Host": "localhost:9", "Origin": "http://localhost:9"}
        assert (console.port, console.ask("POST", "/alive", headers=headers)[0]) == (port, 204)


@pytest.mark.usefixtures("unchanged")
def test_other_words_are_not_run(console):
    """test_console_words.c has the whole list."""
    console.log_in()
    for words in ("force-quorum",), ("move", "web", "beta", "--accept-data-loss"):
        with console.start(*words) as response:
            assert response.status == 403 and words[-1] in response.read().decode()
    assert console.ask("POST", "/run", "stop web")[0] == 400
    assert console.ask("POST", "/run", headers={"Content-Length": "4097"})[0] == 413
    with pytest.raises(ConnectionError):
        console.ask("POST", "/run", iter([STOP.encode(), b" " * 4096]))


@pytest.mark.parametrize(
    "options, advice",
    [
        (["--console", "--listen", "0.0.0.0:7362"], "SSH tunnel"),
        (["--console", "--listen", "[::]:7362"], "SSH tunnel"),
        (["--console", "--hosts", "alpha"], "only on loopback"),
        (["--console", "--run-dir", "/nonexistent"], "not running"),
        (["--open"], "need --console"),
    ],
)
def test_what_it_refuses_to_start_with(alpha, options, advice):
    assert advice in refusal(alpha, *options)


@needs_root
def test_a_user_without_rights_gets_advice_and_no_console(alpha):
    said = refusal(alpha, "--console", wrapper=AS_STRANGER)
    assert "access is denied" in said and "root" in said and "`group`" in said


@needs_root
@pytest.mark.parametrize("how", ["operator", "sudo"])
def test_the_history_names_the_user(alpha, how):
    """sudo makes a process root, and leaves it the identity of the login."""
    login = ["sh", "-c", f'echo {NOBODY.pw_uid} >/proc/self/loginuid && exec "$@"', "sh"]
    if subprocess.run([*login, "true"], check=False).returncode != 0:
        pytest.skip("this process cannot begin a login")
    with Console(alpha, wrapper=login + (AS_OPERATOR if how == "operator" else [])) as console:
        assert console.log_in()["user"] == "nobody"
        assert console.run("maintenance", "web", "--for=1m", f"--reason=-{how}")[0] == DONE
        assert console.run("maintenance", "web", "--end")[0] == DONE
    begun, ended = commands(alpha)[-2:]
    assert f"-{how}" in begun and "nobody" in begun and "nobody" in ended


@pytest.fixture(name="desktop")
def make_desktop(alpha):
    """The words that give a console a browser, and the file in which that notes its arguments."""
    with tempfile.TemporaryDirectory(dir=alpha.path) as directory:
        place = Path(directory)
        place.chmod(0o1777)
        (place / "xdg-open").write_text(f'#!/bin/sh\ncd {place}; echo "$@" >new; mv new opened\n')
        (place / "xdg-open").chmod(0o755)
        words = ["env", f"PATH={place}:/usr/bin:/bin", f"XDG_RUNTIME_DIR={place}"]
        yield words, place / "opened"


def redirect_of(opened):
    until(opened.exists, "the browser is started")
    return Path(opened.read_text().strip())


@needs_root
@pytest.mark.usefixtures("unchanged")
def test_another_user_neither_learns_the_token_nor_blocks_the_console(alpha, desktop):
    with (
        Console(alpha, "--open", wrapper=desktop[0] + AS_OPERATOR) as console,
        contextlib.ExitStack() as stack,
    ):
        redirect, process = redirect_of(desktop[1]), Path(f"/proc/{console.process.pid}")
        assert console.token not in str(redirect) and console.url in redirect.read_text()
        files = redirect, process / "cmdline", process / "environ"
        seen = subprocess.run([*AS_STRANGER, "cat", *files], capture_output=True, check=False)
        assert b"--console" in seen.stdout and console.token.encode() not in seen.stdout

        def crowd():
            for _ in range(400):
                address = console.host, console.port
                stack.enter_context(socket.create_connection(address, 5)).sendall(b"POST /run")

        for guess in range(100):
            assert console.ask("POST", "/session", secret=f"{guess:064x}")[0] == 403
        crowd()
        console.log_in()
        until(lambda: not redirect.exists(), "the file with the token is removed")
        with console.request("GET", "/events") as events:
            crowd()
            assert console.run("what-if", "beta")[0] == DONE
            assert all(events.readline() for _ in range(8))


@needs_root
def test_root_gets_no_browser(alpha, desktop):
    with Console(alpha, "--open", wrapper=desktop[0]) as console:
        assert "browser as root; open the console's link in a browser yourself" in console.log


@needs_root
@needs_chromium
def test_the_file_leads_a_browser_to_the_page(alpha, desktop, tmp_path):
    with (
        Console(alpha, "--open", wrapper=desktop[0] + AS_OPERATOR) as console,
        browse("about:blank", tmp_path) as page,
    ):
        page.call("Page.navigate", url=redirect_of(desktop[1]).as_uri())
        end, frame = time.monotonic() + PATIENCE, {}
        while not frame.get("url", "").startswith("http:"):
            frame = page.receive(end).get("params", {}).get("frame", {})
        assert frame["url"] + frame["urlFragment"] == console.url
        page.until("document.title.includes('failoverd') || document.querySelector('#verdict')")


@needs_chromium
@pytest.mark.usefixtures("unchanged")
def test_a_page_of_another_origin_can_do_nothing_even_with_the_secret(console, tmp_path):
    console.log_in()
    base = f"http://127.0.0.1:{console.port}/"
    post = """fetch('%s', {method: 'POST', mode: '%s', body: '%s',
        headers: {Authorization: 'Bearer %s'}}).then(answer => answer.status, () => 'refused')"""
    files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), files) as other:
        threading.Thread(target=other.serve_forever, daemon=True).start()
        with browse(f"http://127.0.0.1:{other.server_port}/", tmp_path) as page:
            page.until(f"location.port == {other.server_port}")
            assert page.value(post % (base + "run", "cors", STOP, console.session)) == "refused"
            assert page.value(post % (base + "run", "no-cors", STOP, console.session)) == 0
            page.call("Page.navigate", url=base)
            page.until(f"location.port == {console.port}")
            assert page.value(post % ("alive", "cors", "", console.session)) == 204
        other.shutdown()


def test_it_ends_when_it_is_idle_although_a_page_watches(alpha):
    with Console(alpha, "--idle", "2s") as console:
        console.log_in()
        with console.request("GET", "/events"):
            assert console.process.wait(PATIENCE) == DONE
        assert "the console has ended: it was idle for 2s" in console.log


def outlast(alpha, idle):
    """Waits for the end of a console that is started now."""
    with Console(alpha, "--idle", idle) as unused:
        assert unused.process.wait(PATIENCE) == DONE
        assert f"nobody opened its link in a browser for {idle}" in unused.log


def invitations(response):
    """Reads until `config add-role` waits. Returns the words to type on each other member."""
    text = ""
    while "Waiting for the other members" not in text:
        line = json.loads(response.readline())
        assert "exit" not in line, text
        text += line.get("out", "") + line.get("err", "")
    return dict(re.findall(r"On (\w+), type .*\n\n +failoverd (.*)", text))


@pytest.mark.parametrize("event", ["the browser leaves", "Ctrl-C", "the terminal closes"])
def test_a_command_is_never_cut_short(alpha, event):
    with Console(alpha, "--idle", "2s") as console, contextlib.ExitStack() as stack:
        console.log_in()
        with contextlib.ExitStack() as browser:
            response = browser.enter_context(console.start(*ADD_ROLE))
            typed = invitations(response)
            if event == "the browser leaves":
                browser.close()
                outlast(alpha, "3s")
                assert console.ask("POST", "/alive")[0] == 204
            number = signal.SIGHUP if event == "the terminal closes" else signal.SIGINT
            os.killpg(console.process.pid, number)
            waits = r"waiting for `failoverd config add-role .*` \(process (\d+)\)"
            assert runs(int(until(lambda: re.search(waits, console.log), "it says so")[1]))
            assert console.ask("POST", "/run", STOP)[0] == 503
            for member in alpha.cluster.beta, alpha.cluster.w1:
                words = [install(alpha.path / "programs"), *typed[member.name].split()]
                stack.enter_context(background(words + member.options(), stdin=subprocess.DEVNULL))
            if event != "the browser leaves":
                *lines, last = map(json.loads, response)
                assert last == {"exit": REFUSED} and "nothing was changed" in str(lines)
        assert console.process.wait(PATIENCE) == DONE


def test_only_a_dry_run_can_be_abandoned(alpha):
    with Console(alpha) as console, contextlib.ExitStack() as stack:
        console.log_in()
        with console.start(*ADD_ROLE, "--dry-run") as response:
            invitations(response)
            assert console.ask("POST", "/abandon")[0] == 204
            assert json.loads(response.readlines()[-1]) == {"exit": 128 + signal.SIGTERM}
        with console.start(*ADD_ROLE) as response:
            typed = invitations(response)
            assert console.ask("POST", "/abandon")[0] == 204
            for member in alpha.cluster.beta, alpha.cluster.w1:
                words = [install(alpha.path / "programs"), *typed[member.name].split()]
                stack.enter_context(background(words + member.options(), stdin=subprocess.DEVNULL))
            assert json.loads(response.readlines()[-1]) == {"exit": REFUSED}


def test_only_so_many_commands_run_at_once(alpha, tmp_path):
    """In place of failoverd there is a program that waits for a lock."""
    program = install(tmp_path / "programs")
    with (
        Console(None, *alpha.options(), program=[program]) as console,
        contextlib.ExitStack() as stack,
    ):
        program.unlink()
        program.write_text(f"#!/bin/sh\necho begun; flock {tmp_path} printf 'a\\033\\377b'\n")
        program.chmod(0o755)
        console.log_in()
        with background(
            ["flock", "-F", tmp_path, "sh", "-c", "echo; exec cat"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        ) as holder:
            holder.stdout.readline()
            responses = [stack.enter_context(console.start("what-if")) for _ in range(8)]
            assert all(json.loads(one.readline()) == {"out": "begun\n"} for one in responses)
            assert console.ask("POST", "/run", STOP)[0] == 503
        for response in responses:
            assert list(map(json.loads, response)) == [{"out": "a??b"}, {"exit": 0}]
        program.unlink()
        code, _, err = console.run("what-if")
        assert code == REFUSED and "no such file" in err

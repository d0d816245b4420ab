# SPDX-License-Identifier: Apache-2.0
"""Probes of every kind against servers that behave, and against others: `failoverd internal probe`
is what the daemon runs. And what `check` says of probes."""

import contextlib
import os
import re
import select
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time

import pytest

from lab import paths
from lab.loopback import USER, free_port, until
from lab.manual import Manual
from daemon.typed import DONE, REFUSED, USAGE, Host, failoverd


@pytest.fixture(name="host")
def make_host(tmp_path):
    return Host(tmp_path)


def accept_all(server):
    with contextlib.suppress(OSError):
        while True:
            server.accept()[0].close()


@contextlib.contextmanager
def listening(family=socket.AF_INET, address="127.0.0.1"):
    with socket.socket(family) as server:
        server.bind((address, 0))
        server.listen()
        threading.Thread(target=accept_all, args=(server,), daemon=True).start()
        yield server.getsockname()[1]
        server.shutdown(socket.SHUT_RDWR)


def probe(*words):
    result = failoverd("internal", "probe", *words)
    return result.code, result.out.strip()


@pytest.mark.ci
def test_a_probe_that_may_not_look_tells_the_daemon_that_it_proves_nothing(tmp_path):
    cannot_run = 4  # PROBE_EXIT_CANNOT_RUN
    closed = tmp_path / "closed"
    closed.mkdir(mode=0)
    unprivileged = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] * (os.geteuid() == 0)
    words = [*unprivileged, paths.FAILOVERD, "internal", "probe", "file", closed / "beat"]
    done = subprocess.run(words, capture_output=True, text=True)
    closed.rmdir()
    assert done.returncode == cannot_run and "permission denied" in done.stdout, done


@pytest.mark.ci
def test_a_port_is_open_or_says_why_not():
    with listening() as port:
        assert probe("tcp", f"127.0.0.1:{port}") == (DONE, "ok")
        assert probe("tcp", f"localhost:{port}") == (DONE, "ok")
    with listening(socket.AF_INET6, "::1") as port:
        assert probe("tcp", f"[::1]:{port}") == (DONE, "ok")
    assert probe("tcp", f"127.0.0.1:{free_port()}") == (REFUSED, "connection refused")
    code, text = probe("tcp", "no-such-host.invalid:80")
    assert code == REFUSED and text.startswith("cannot resolve host name no-such-host.invalid: ")


@contextlib.contextmanager
def waiting_probe(server, host, *words):
    """A probe whose connection waits for `server` to accept it."""
    place = f"{host}:{server.getsockname()[1]}"
    with subprocess.Popen([paths.FAILOVERD, "internal", "probe", "tcp", place, *words]) as run:
        try:
            assert select.select([server], [], [], 20)[0]
            with pytest.raises(subprocess.TimeoutExpired):
                run.wait(0.3)
            yield run
        finally:
            run.kill()


@pytest.mark.ci
@pytest.mark.parametrize(
    "bound, asked, defers",
    [
        ("127.0.0.1", "127.0.0.1", False),
        ("127.0.0.1", "127.0.0.1", True),
        ("::1", "[::1]", False),
        ("::ffff:127.0.0.1", "127.0.0.1", False),
    ],
)
def test_a_local_server_has_to_accept_but_need_not_answer(bound, asked, defers):
    with socket.socket(socket.AF_INET6 if ":" in bound else socket.AF_INET) as server:
        server.setsockopt(socket.IPPROTO_TCP, socket.TCP_DEFER_ACCEPT, 60 * defers)
        server.bind((bound, 0))
        server.listen()
        with waiting_probe(server, asked) as run, server.accept()[0]:
            assert run.wait(20) == DONE


@pytest.mark.ci
def test_a_busy_server_passes_as_long_as_it_accepts_somebody():
    with socket.create_server(("127.0.0.1", 0)) as server:
        with socket.create_connection(server.getsockname()) as client:
            with waiting_probe(server, "127.0.0.1") as run:
                port = f"sport = :{server.getsockname()[1]}"
                queue = ["ss", "-Hltn", port]
                until(lambda: subprocess.check_output(queue).split()[1] == b"2", "both wait")
                with pytest.raises(subprocess.TimeoutExpired):
                    run.wait(0.3)
                with server.accept()[0] as first:
                    assert first.getpeername() == client.getsockname()
                    assert run.wait(20) == DONE


@pytest.mark.ci
@pytest.mark.parametrize("react", [socket.socket.close, lambda peer: peer.send(b"220 ready")])
def test_with_reply_a_server_has_to_send_or_close(react):
    with socket.create_server(("127.0.0.1", 0)) as server:
        with waiting_probe(server, "127.0.0.1", "reply", "yes") as run, server.accept()[0] as peer:
            with pytest.raises(subprocess.TimeoutExpired):
                run.wait(0.3)
            react(peer)
            assert run.wait(20) == DONE


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_a_server_on_an_address_of_the_host_is_probed_from_loopback():
    """MariaDB would block any other address after a hundred probes."""
    script = f"""
import socket, subprocess
subprocess.run("ip link set lo up && ip address add 10.9.9.9/32 dev lo", shell=True, check=True)
server = socket.create_server(("10.9.9.9", 80))
run = subprocess.Popen(["{paths.FAILOVERD}", "internal", "probe", "tcp", "10.9.9.9:80"])
peer = server.accept()[1][0]
print(run.wait(), peer)
"""
    out = subprocess.check_output(["unshare", "--net", sys.executable, "-c", script], timeout=20)
    assert out.split() == [b"ok", b"0", b"127.0.0.1"]


@pytest.mark.ci
def test_a_file_is_there_and_new_enough(tmp_path):
    file = tmp_path / "heartbeat"
    assert probe("file", file) == (REFUSED, "no such file or directory")
    file.touch()
    assert probe("file", file, "newer", "60s") == (DONE, "ok")
    old = time.time() - 3600
    os.utime(file, (old, old))
    assert probe("file", file) == (DONE, "ok")
    code, text = probe("file", file, "newer", "60s")
    assert code == REFUSED and text.endswith(" ago, more than 1m"), text


def openssl(*words):
    subprocess.run(["openssl", *words], check=True, capture_output=True)


@pytest.mark.ci
@pytest.mark.parametrize(
    "kind, convert", [("rsa:2048", ["pkey", "-traditional"]), ("ec", ["ec"]), ("ed25519", ["pkey"])]
)
def test_a_private_key_belongs_to_its_certificate(tmp_path, kind, convert):
    """In the forms in which openssl writes keys, and in DER."""
    curve = ["-pkeyopt", "ec_paramgen_curve:P-256"] if kind == "ec" else []
    for name in ("app", "other"):
        openssl(
            "req",
            "-x509",
            "-newkey",
            kind,
            *curve,
            "-nodes",
            "-subj",
            "/CN=app",
            "-addext",
            "subjectAltName=DNS:app.example",
            "-keyout",
            tmp_path / f"{name}.key",
            "-out",
            tmp_path / f"{name}.pem",
        )
    openssl(*convert, "-in", tmp_path / "app.key", "-out", tmp_path / "old.key")
    openssl("pkey", "-in", tmp_path / "app.key", "-outform", "DER", "-out", tmp_path / "der.key")
    certificate = ("certificate", tmp_path / "app.pem")
    for name in ("app", "old", "der"):
        assert probe("key", tmp_path / f"{name}.key", *certificate) == (DONE, "ok"), name
    code, text = probe("key", tmp_path / "other.key", *certificate)
    assert code == REFUSED and text.endswith("does not belong to the certificate"), text
    both = tmp_path / "both.pem"
    both.write_text((tmp_path / "app.pem").read_text() + (tmp_path / "app.key").read_text())
    assert probe("key", both) == (DONE, "ok")


@pytest.mark.parametrize("form", [["ec", "-no_public"], ["pkcs8", "-topk8", "-nocrypt"]])
def test_a_private_key_without_its_public_half_is_matched(tmp_path, form):
    key, pair = tmp_path / "app.key", ("certificate", tmp_path / "app.pem")
    openssl(
        "req",
        "-x509",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-nodes",
        "-subj",
        "/CN=app",
        "-keyout",
        tmp_path / "whole.key",
        "-out",
        tmp_path / "app.pem",
    )
    openssl("ec", "-no_public", "-in", tmp_path / "whole.key", "-out", tmp_path / "half.key")
    openssl(*form, "-in", tmp_path / "half.key", "-out", key)
    assert probe("key", key, *pair) == (DONE, "ok")


def test_a_private_key_that_cannot_be_used_is_refused(tmp_path):
    pair = ["-keyout", tmp_path / "app.key", "-out", tmp_path / "app.pem"]
    openssl(
        "req", "-x509", "-newkey", "ed25519", "-passout", "pass:word", "-subj", "/CN=app", *pair
    )
    certificate = ("certificate", tmp_path / "app.pem")
    code, text = probe("key", tmp_path / "app.key", *certificate)
    assert code == REFUSED and "is encrypted" in text and "leave private_key out" in text, text
    code, text = probe("key", tmp_path / "app.pem", *certificate)
    assert code == REFUSED and "no private key" in text, text
    code, text = probe("key", tmp_path / "none.key", *certificate)
    assert code == REFUSED and text == f"the file {tmp_path / 'none.key'} does not exist", text


def reply(text, status="200 OK"):
    """A server that answers every request with this."""
    head = f"HTTP/1.1 {status}\r\nContent-Length: {len(text)}\r\nConnection: close\r\n\r\n"

    def serve(client):
        client.recv(4096)
        client.sendall((head + text).encode())

    return serve


def talk_without_end(client):
    client.recv(4096)
    client.sendall(b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n")
    while True:  # until the other end has had enough
        client.sendall(b"x" * 65536)


def close_at_once(client):
    client.recv(4096)


@contextlib.contextmanager
def serving(serve, context=None):
    """Each client is served by this function; yields the port."""

    def run(server):
        with contextlib.suppress(OSError):  # closed at the end of the test
            while True:
                client = server.accept()[0]
                with contextlib.suppress(OSError), client:  # a probe that leaves early
                    if context is not None:
                        client = context.wrap_socket(client, server_side=True)
                    serve(client)

    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        server.listen()
        thread = threading.Thread(target=run, args=(server,), daemon=True)
        thread.start()
        yield server.getsockname()[1]
        server.shutdown(socket.SHUT_RDWR)
    thread.join()


@pytest.mark.ci
@pytest.mark.parametrize(
    "serve,words,expected",
    [
        (reply("all is well"), [], "ok"),
        (reply("", "302 Found"), [], "ok"),
        (reply("no", "500 Internal Server Error"), [], "HTTP status 500"),
        (reply("no", "404 Not Found"), ["status", "404"], "ok"),
        (reply("all is well"), ["status", "204"], "HTTP status 200 instead of the expected 204"),
        (reply("all is well"), ["match", "is well"], "ok"),
        (reply("all is well"), ["match", "sick"], "HTTP status 200 without the expected text"),
        (reply("sick", "503 Busy"), ["match", "sick", "status", "503"], "ok"),
        (close_at_once, [], "Empty reply from server"),
        (talk_without_end, [], "ok"),
        (talk_without_end, ["match", "ok"], "HTTP status 200 without the expected text"),
    ],
)
def test_a_web_server_is_believed_by_what_it_answers(serve, words, expected):
    with serving(serve) as port:
        code, text = probe("http", f"http://127.0.0.1:{port}/health", *words)
    assert (code, text) == (DONE if expected == "ok" else REFUSED, expected)


def test_a_text_may_come_in_pieces():
    def serve(client):
        client.recv(4096)
        client.sendall(b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nall is")
        time.sleep(0.1)
        client.sendall(b" well")
        client.recv(1)  # never ends by itself: the probe has to stop when it has seen enough

    with serving(serve) as port:
        assert probe("http", f"http://127.0.0.1:{port}/", "match", "is well") == (DONE, "ok")


@pytest.fixture(scope="module", name="certificates")
def make_certificates(tmp_path_factory):
    """A context for a server, whose certificate is for www.example.org and lasts `days`."""
    path = tmp_path_factory.mktemp("certificates")

    def make(days):
        names = path / f"{days}.pem", path / f"{days}.key"
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:prime256v1",
                "-nodes",
                "-subj",
                "/CN=www.example.org",
                "-addext",
                "subjectAltName=DNS:www.example.org",
                "-days",
                str(days),
                "-out",
                names[0],
                "-keyout",
                names[1],
            ],
            check=True,
            capture_output=True,
        )
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*names)
        return context

    return make


@pytest.mark.ci
def test_a_certificate_has_a_name_and_an_end(certificates):
    with serving(reply("hello"), certificates(10)) as port:
        place = f"127.0.0.1:{port}"
        assert probe("http", f"https://{place}/") == (DONE, "ok")
        assert probe("tls", place) == (DONE, "ok")
        assert probe("tls", place, "cn", "www.example.org", "days", "9") == (DONE, "ok")
        code, text = probe("tls", place, "cn", "www.example.com")
        assert code == REFUSED and "www.example.com" in text, text
        code, text = probe("tls", place, "days", "14")
        # Ten whole days are left only in the second in which it was made.
        assert code == REFUSED and re.fullmatch(
            r"the certificate expires in (9|10) days; at least 14 are required", text
        ), text
    with serving(reply("hello")) as port:
        code, text = probe("tls", f"127.0.0.1:{port}")
        assert code == REFUSED and "SSL" in text, text


@pytest.mark.parametrize(
    "words,says",
    [
        (["finger", "x"], "unknown kind of probe 'finger'; expected one of"),
        (["tcp"], "expected tcp HOST:PORT"),
        (["tcp", "localhost"], "'localhost' has no port"),
        (["file", "/x", "newer", "x"], "newer: 'x' is not a duration"),
    ],
)
def test_words_that_are_no_probe_are_told(words, says):
    result = failoverd("internal", "probe", *words)
    assert result.code == USAGE and says in result.text, result.text


def test_check_looks_at_what_probes_run_and_computes_when_they_notice(host):
    host.write(host.good() + "probe = tcp 127.0.0.1:80\nprobe = exec /bin/true\n")
    result = host.check()
    assert result.code == DONE, result.text
    assert "ok       app probe: /bin/true" in result.out, result.out
    assert (
        "app probes: a resource that does not answer its probes counts as failed within 14s"
        in result.out
    )
    host.write(host.good() + "probe = exec /nowhere/check\nprobe_fall = 1\nprobe_interval = 1s\n")
    result = host.check()
    assert result.code == REFUSED
    assert "MISSING  app probe: /nowhere/check: No such file or directory" in result.out, result.out
    assert "counts as failed within 2s" in result.out
    host.write(host.good() + "probe = exec /bin/true\nprobe_timeout = 1s\n")
    assert "counts as failed within 8s" in host.check().out


def test_check_names_the_line_of_a_probe_that_cannot_be_meant(host):
    host.write(host.good() + "probe = tcp 127.0.0.1\n")
    result = host.check()
    line = host.config.read_text().count("\n")
    assert f":{line}: error: probe: '127.0.0.1' has no port" in result.text, result.text


def test_the_example_of_the_tutorial_is_up_when_it_answers_and_restarted_when_it_hangs(cluster):
    """As it stands there, but for the port and the pace."""
    example = Manual("failoverd-tutorial.7").block("[resource docs]")
    text = cluster.config.read_text().replace("resources = app", "resources = docs")
    text = text[: text.index("[resource app]")] + example.replace("8080", str(free_port()))
    cluster.config.write_text(f"{text}{USER}probe_interval = 500ms\n")

    def look():
        status = cluster.alpha.status() or {"resources": []}
        return next((r for r in status["resources"] if r["state"] == "up"), None)

    cluster.start().owned(by="alpha")
    docs = until(look, "the example is up")
    os.kill(docs["pid"], signal.SIGSTOP)
    until(lambda: (look() or docs)["pid"] != docs["pid"], "it is restarted")
    assert "failed 3 times in a row: no answer within 500ms; restart 1, 3 allowed" in (
        cluster.alpha.log
    )
    assert cluster.alpha.ask("move", "web", "beta", "--wait").returncode == DONE

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The probes http and tls need nothing but Windows, and judge real servers as they do on Linux.

usage: web_probes.py FAILOVERD
"""

import functools
import os
import re
import socketserver
import ssl
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from lab import tls  # noqa: E402

WELL = b"200 OK\r\nContent-Length: 11\r\n\r\nall is well"
ANSWERS = {
    "/": WELL,
    "/?a=b%20c": WELL,
    "/sick": b"503 Busy\r\nContent-Length: 4\r\n\r\nsick",
    "/moved": b"302 Found\r\nLocation: /\r\nContent-Length: 0\r\n\r\n",
    "/login": b"401 Unauthorized\r\nWWW-Authenticate: NTLM\r\nContent-Length: 0\r\n\r\n",
    "/chunks": b"200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nis\r\n5\r\n well\r\n0\r\n\r\n",
    "/cut": b"200 OK\r\nContent-Length: 11\r\n\r\nall",
    "/endless": b"200 OK\r\n\r\n",
    "/unfinished": b"200 OK\r\n\r\nall is well",
}
#: The rest of the URL, the options, and the result.
CASES = [
    ("", [], "ok"),
    ("?a=b%20c#d", ["status", "200", "match", "is well"], "ok"),
    ("/", ["match", "sick"], "HTTP status 200 without the expected text"),
    ("/sick", [], "HTTP status 503"),
    ("/moved", ["status", "200"], "HTTP status 302 instead of the expected 200"),
    ("/login", ["status", "401"], "ok"),
    ("/chunks", ["match", "is well"], "ok"),
    ("/cut", [], ".* closed the connection before the end of its answer .*"),
    ("/endless", ["match", "ok"], "HTTP status 200 without the expected text"),
    ("/unfinished", ["match", "is well"], "ok"),
]
REQUESTS = []


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        head = b""
        while (line := self.rfile.readline()).strip():
            head += line
        if not head:
            return
        REQUESTS.append(head.decode())
        path = head.split()[1].decode()
        self.wfile.write(b"HTTP/1.1 " + ANSWERS[path])
        while path == "/endless":
            self.wfile.write(b"x" * 65536)
        if path == "/unfinished":
            self.rfile.read()  # until the probe has seen enough


def run_probe(program, *words):
    done = subprocess.run(
        ["wine", program, "internal", "probe", *words],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        text=True,
        env=os.environ | {"http_proxy": "http://127.0.0.1:1"},  # wine's proxy of the system
    )
    said = done.stdout.strip()
    assert done.returncode == (0 if said == "ok" else 1), done
    return said


def expect(said, pattern):
    assert re.fullmatch(pattern, said), (said, pattern)


def each_answer_is_judged_after_one_request_without_credentials(probe, context):
    with tls.serving(Handler, context) as server:
        for rest, options, result in CASES:
            REQUESTS.clear()
            expect(probe("http", f"https://127.0.0.1:{server.server_port}{rest}", *options), result)
            assert len(REQUESTS) == 1 and "authorization" not in REQUESTS[0].lower(), REQUESTS


def a_port_may_be_plain_or_closed(probe):
    class Greeter(socketserver.StreamRequestHandler):
        def handle(self):
            self.wfile.write(b"220 This is a mail server\r\n")

    with tls.serving(Handler, host="::1") as server:
        expect(probe("http", f"http://[::1]:{server.server_port}/", "match", "well"), "ok")
    with tls.serving(Greeter) as server:
        place = f"127.0.0.1:{server.server_port}"
        expect(probe("http", f"http://{place}/"), ".*(is not HTTP|closed the connection).*")
        expect(probe("http", f"https://{place}/"), ".*TLS handshake.*")
        expect(probe("tls", place), ".*TLS handshake.*")
    expect(probe("http", f"http://{place}/"), ".* cannot connect to the server .*")
    expect(probe("tls", place), "cannot connect .* refused")


def only_the_tls_probe_minds_an_expired_certificate(probe, authority):
    context = tls.server_context(authority.issue("old", days=-1))
    context.verify_mode = ssl.CERT_OPTIONAL  # it asks for a client certificate, as IIS may
    with tls.serving(Handler, context) as server:
        place = f"127.0.0.1:{server.server_port}"
        expect(probe("http", f"https://{place}/"), "ok")
        expect(probe("tls", place), "the certificate expired 1 days ago")


def the_tls_probe_asks_for_its_name_and_sends_no_request(probe, context):
    asked = []
    context.sni_callback = lambda _, name, __: asked.append(name)
    REQUESTS.clear()
    with tls.serving(Handler, context) as server:
        ask = functools.partial(probe, "tls", f"127.0.0.1:{server.server_port}")
        expect(ask("cn", "APP.example.org", "days", "9"), "ok")
        assert [name.lower() for name in asked] == ["app.example.org"], asked
        expect(ask("cn", "a.web.example.org"), "ok")
        for name in "a.b.web.example.org", "web.example.org", "server":
            expect(
                ask("cn", name), rf".* for app.example.org, \*.web.example.org, not for {name}:.*"
            )
        expect(
            ask("days", "14"), "the certificate expires in (9|10) days; at least 14 are required"
        )
    assert not REQUESTS


def main(program):
    probe = functools.partial(run_probe, program)
    with tempfile.TemporaryDirectory() as place:
        authority = tls.Authority(place)
        names = "DNS:app.example.org, DNS:*.web.example.org"
        context = tls.server_context(authority.issue("server", names, days=10))
        each_answer_is_judged_after_one_request_without_credentials(probe, context)
        a_port_may_be_plain_or_closed(probe)
        only_the_tls_probe_minds_an_expired_certificate(probe, authority)
        the_tls_probe_asks_for_its_name_and_sends_no_request(probe, context)


if __name__ == "__main__":
    main(*sys.argv[1:])

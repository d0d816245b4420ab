#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The witnesses etcd and s3 need nothing but Windows, and trust only the right server.

usage: witnesses.py FAILOVERD OWN_ROOTS.EXE
"""

import contextlib
import http.server
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import types
from pathlib import Path
from unittest import mock

from event_log import stop, wait_until
from service import REFUSED, free_port, run

from lab import tls

sys.path.append(str(Path(__file__).resolve().parents[1]))
from real.witness import servers  # noqa: E402

CONFIG = """[cluster]
name = ledger
lease = 10s
port = {port}
[node alpha]
address = 127.0.0.1
key = {key}
[node beta]
address = 127.0.0.2
key = xBGBfeYO5cj9+BJtgouPtjaAd3KWmhwBQgvySTTzYuo=
[witness cloud]
"""
LOOPBACK = "IP:127.0.0.1"


class Node:
    def __init__(self, program, place):
        self.program, self.place = program, place
        self.files = ["--config", f"Z:{place}/failoverd.ini", "--key", f"Z:{place}/node.key"]
        self.key = run(program, "keygen", "--out", self.files[-1]).split()[0]
        self.authority = tls.Authority(place)

    def secret(self, text):
        path = self.place / "password"
        path.write_text(text + "\n")
        path.chmod(0o600)
        return {"login": servers.LOGIN, "password_file": path}

    def write(self, **witness):
        lines = (
            f"{key} = {'Z:' * isinstance(value, Path)}{value}\n" for key, value in witness.items()
        )
        text = CONFIG.format(key=self.key, port=free_port()) + "".join(lines)
        (self.place / "failoverd.ini").write_text(text)

    def init(self, **witness):
        """Sets up the witness of a new cluster, and returns its identity. The witness gets votes
        only if the state directory is empty, and other tests leave states in the default one."""
        self.write(**witness)
        shutil.rmtree(self.place / "state", ignore_errors=True)
        state = ["--state-dir", f"Z:{self.place}/state"]
        said = run(self.program, "witness", "init", "cloud", *self.files, *state)
        return re.search(r"\b[0-9a-f]{32}\b", said)[0]

    def is_refused(self, why, **witness):
        self.write(**witness)
        said = run(self.program, "witness", "init", "cloud", *self.files, expected=REFUSED)
        assert re.search(why, said), said

    def check(self, **witness):
        self.write(**witness)
        return run(self.program, "check", *self.files, expected=None)

    def uses_the_witness(self):
        """Runs the daemon until its status has the witness as a member that is up."""
        places = ["--state-dir", f"Z:{self.place}/state", "--run-dir", f"Z:{self.place}/run"]

        screens = []

        def is_up():
            screens.append(run(self.program, "status", *places[2:], expected=None))
            return re.search(r"^ *cloud +.*\bup\b", screens[-1], re.M)

        with (self.place / "log").open("w") as log:
            daemon = subprocess.Popen(
                ["wine", self.program, "run", *self.files, *places],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
        try:
            wait_until(is_up, self.place / "log")
        except AssertionError:
            print(*dict.fromkeys(screens), sep="\n")
            raise
        finally:
            stop(daemon)

    @contextlib.contextmanager
    def trusting_the_authority(self):
        run(*self.authority.trust_command())
        try:
            yield
        finally:
            run("reg", "delete", tls.store_key(tls.der_of(self.authority.path), "Root"), "/f")


class Recorder(http.server.BaseHTTPRequestHandler):
    """Keeps the body of each request, and refuses it."""

    def log_message(self, *words):
        pass

    def do_POST(self):
        self.server.bodies.append(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(400)
        self.end_headers()
        self.answer()

    def answer(self):
        self.wfile.write(b"the request has arrived")


class Talker(Recorder):
    def answer(self):
        while True:
            self.wfile.write(b"x" * 4096)


class Dripper(Recorder):
    """No single read waits long, but the answer never ends."""

    def answer(self):
        while True:
            self.wfile.write(b"x")
            time.sleep(0.1)


@contextlib.contextmanager
def pretended_etcd(handler, pem=None):
    with tls.serving(handler, pem and tls.server_context(pem)) as server:
        server.bodies = []
        url = f"{'https' if pem else 'http'}://127.0.0.1:{server.server_port}"
        yield server, {"type": "etcd", "url": url}


def a_bucket_verifies_signatures(node):
    """The store is trusted through the computer's root store, and hangs up on kept connections."""
    pem = node.authority.issue("bucket", LOOPBACK)
    with servers.s3("--certificate", pem, "--hang-up", "--region", "eu-1") as url:
        bucket = {"type": "s3", "url": url, "region": "eu-1", **node.secret(servers.SECRET)}
        node.is_refused(r"authority that this computer trusts.*LocalMachine\\Root", **bucket)
        with node.trusting_the_authority():
            said = node.check(**bucket, id=node.init(**bucket))
            assert "of two concurrent writes, one succeeds" in said, said
            node.uses_the_witness()
            node.is_refused("status 403: SignatureDoesNotMatch", **bucket | node.secret("wrong"))


def a_false_server_gets_no_password(node):
    issue, login = node.authority.issue, node.secret(servers.SECRET)
    other, namesake = tls.Authority(node.place, "other"), tls.Authority(node.place / "namesake")
    both = node.place / "both.pem"
    both.write_text(other.path.read_text() + node.authority.path.read_text())
    good = issue("good", LOOPBACK)
    cases = [
        (good, other.path, "not signed by an authority in the file"),
        (namesake.issue("forged", LOOPBACK), both, "the server's certificate is not"),
        (issue("name", "DNS:etcd, IP:10.0.0.1"), both, r"for etcd, 10.0.0.1, not for 127.0.0.1"),
        (issue("common", "DNS:etcd", subject="/CN=127.0.0.1"), both, "is for etcd, not for"),
        (issue("expired", LOOPBACK, days=-1), both, "has expired"),
        (issue("usage", LOOPBACK, usage="clientAuth"), both, "not meant for servers"),
        (good, node.place / "password", "has no certificate in PEM form"),
        (good, both, "the request has arrived"),
    ]
    with node.trusting_the_authority():  # which does not count beside `ca`
        for pem, ca, why in cases:
            with pretended_etcd(Recorder, pem) as (server, etcd):
                node.is_refused(why, **etcd, **login, ca=ca)
            assert any(server.bodies) == ("arrived" in why), (why, server.bodies)


def an_answer_has_limits(node):
    with pretended_etcd(Talker) as (_, etcd):
        node.is_refused(
            "the witness store's answer is too large: it has more than 65536 bytes", **etcd
        )
    # Each of several servers gets only a part of the time for which the command waits.
    with pretended_etcd(Dripper) as (_, one), pretended_etcd(Dripper) as (_, two):
        node.is_refused(
            "the HTTP request timed out", type="etcd", url=f"{one['url']}, {two['url']}"
        )


def an_etcd_wants_a_certificate_and_a_password(node):
    """Its gateway refuses a client certificate with a common name."""
    issue = node.authority.issue
    own = issue("etcd", LOOPBACK, subject="/O=etcd", usage="serverAuth, clientAuth")
    client = issue("client", subject="/O=ledger", usage="clientAuth", kind=tls.RSA)
    root = issue("root", usage="clientAuth")
    made = types.SimpleNamespace(ca=node.authority.path, server=own)
    control = {"ETCDCTL_CACERT": made.ca, "ETCDCTL_CERT": root, "ETCDCTL_KEY": root}
    with (
        servers.etcd(node.place / "data", made) as url,
        mock.patch.dict(os.environ, {name: str(path) for name, path in control.items()}),
    ):
        etcd = {"type": "etcd", "url": url, "ca": made.ca}
        node.is_refused("client certificate|closed the connection", **etcd)
        identity = node.init(**etcd, certificate=client)
        servers.open_accounts(url)
        etcd |= {"certificate": client, "private_key": client.with_suffix(".key"), "id": identity}
        said = node.check(**etcd, **node.secret(servers.SECRET))
        assert "of two concurrent writes, one succeeds" in said, said
        node.is_refused("invalid user ID or password", **etcd, **node.secret("wrong"))


def check_refuses_a_key_that_windows_cannot_use(node):
    issue = node.authority.issue
    rsa, other = issue("one", kind=tls.RSA), issue("two", kind=tls.RSA)
    locked = node.place / "locked.key"
    tls.openssl("pkey", "-in", rsa, "-aes128", "-passout", "pass:secret", "-out", locked)
    etcd = {"type": "etcd", "url": "https://127.0.0.1:1", "id": "0" * 32}
    for files, why in (
        ({"certificate": issue("edwards", kind=["ed25519"])}, "cannot use this kind of key"),
        ({"certificate": rsa, "private_key": other}, "does not belong to the certificate"),
        ({"certificate": rsa, "private_key": locked}, "has no unencrypted private key"),
    ):
        said = node.check(**etcd, **files)
        assert re.search(f"MISSING +witness cloud: .*{why}", said), said


def main(program, own_roots):
    with (
        tempfile.TemporaryDirectory() as place,
        subprocess.Popen(
            ["wine", own_roots], stdin=subprocess.PIPE, stdout=subprocess.PIPE
        ) as roots,
    ):
        assert roots.stdout.readline()
        Path(place, "namesake").mkdir()
        node = Node(program, Path(place))
        for test in (
            a_bucket_verifies_signatures,
            a_false_server_gets_no_password,
            an_answer_has_limits,
            check_refuses_a_key_that_windows_cannot_use,
            an_etcd_wants_a_certificate_and_a_password,
        ):
            print(test.__name__, flush=True)
            test(node)


if __name__ == "__main__":
    main(*sys.argv[1:])

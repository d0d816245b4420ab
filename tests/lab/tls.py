#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Certificates, the commands that put them into the stores of a wine machine, and a web server.

As a program it serves one page, for a machine of the lab, and prints "listening" when it does:

usage: tls.py PORT PEM PAGE

It answers with the file PAGE, or with status 503 while that file is missing. PEM is what
Authority.issue returns. A machine trusts it after running the words of Authority.trust_command.
"""

import contextlib
import hashlib
import http.server
import re
import socket
import ssl
import struct
import subprocess
import sys
import threading
from pathlib import Path

STORES = r"HKLM\SOFTWARE\Microsoft\SystemCertificates"
EC = ("ec", "-pkeyopt", "ec_paramgen_curve:P-256")
RSA = ("rsa:2048",)


def openssl(*words):
    return subprocess.run(["openssl", *map(str, words)], check=True, capture_output=True).stdout


def der_of(path):
    """The first certificate of a PEM file."""
    return openssl("x509", "-in", path, "-outform", "DER")


def sign(path, *words):
    """Writes the certificate that this openssl command makes, with a signature that wine can read.

    Wine 8 rejects an ECDSA signature if one of its two numbers begins with a zero byte, as in one
    valid certificate of 128. Each signing draws new numbers.
    See tests/real/assumptions/wine-rejects-ecdsa-signature-with-short-number.sh."""
    while True:
        openssl(*words, "-out", path)
        offset = openssl("asn1parse", "-in", path).splitlines()[-1].split(b":")[0].strip()
        numbers = openssl("asn1parse", "-in", path, "-strparse", offset.decode())
        if len(re.findall(rb":[0-9A-F]{64}$", numbers, re.M)) == 2:
            return


def thumbprint(der):
    return hashlib.sha1(der).hexdigest().upper()


def store_key(der, store):
    """The registry key in which Windows keeps that certificate of the computer."""
    return rf"{STORES}\{store}\Certificates\{thumbprint(der)}"


def store_command(der, store):
    """The Windows command that adds a certificate to a store of the computer, such as Root."""
    properties = (3, hashlib.sha1(der).digest()), (32, der)
    blob = b"".join(struct.pack("<3I", kind, 1, len(data)) + data for kind, data in properties)
    value = ["/v", "Blob", "/t", "REG_BINARY", "/d", blob.hex()]
    return ["reg", "add", store_key(der, store), "/f", *value]


class Authority:
    """A certificate authority with its files in a directory. `path` has its certificate."""

    def __init__(self, directory, name="authority"):
        self.directory = Path(directory)
        self.path, self.key = self.directory / f"{name}.pem", self.directory / f"{name}.key"
        new = ["-newkey", *EC, "-nodes", "-keyout", self.key]
        sign(self.path, "req", "-x509", *new, "-subj", f"/CN={name}")

    def trust_command(self):
        return store_command(der_of(self.path), "Root")

    def issue(self, name, names="", days=30, subject=None, usage="serverAuth", kind=EC):
        """The path of NAME.pem, with a certificate and its key. `names` are its alternative names,
        as "DNS:a.example, IP:127.0.0.1". With `days` of -1 it has expired."""
        request, key, extensions, made = (
            self.directory / f"{name}.{end}" for end in ("csr", "key", "ext", "pem")
        )
        alternatives = f"subjectAltName = {names}\n" if names else ""
        extensions.write_text(f"extendedKeyUsage = {usage}\n{alternatives}")
        new = ["-newkey", *kind, "-nodes", "-keyout", key]
        openssl("req", "-new", *new, "-subj", subject or f"/CN={name}", "-out", request)
        signer = ["-CA", self.path, "-CAkey", self.key, "-extfile", extensions]
        sign(made, "x509", "-req", "-in", request, *signer, "-days", days)
        made.write_bytes(made.read_bytes() + key.read_bytes())
        return made


def server_context(pem):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    return context


class Server(http.server.ThreadingHTTPServer):
    """Speaks TLS if it has a context. The handshake is made on the thread of its connection."""

    def __init__(self, address, handler, context=None):
        self.address_family = socket.AF_INET6 if ":" in address[0] else socket.AF_INET
        self.context = context
        super().__init__(address, handler)

    def server_bind(self):
        """The base class looks up its own name, which takes long without a name server."""
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.socket.bind(self.server_address)
        self.server_port = self.socket.getsockname()[1]

    def finish_request(self, request, client_address):
        with contextlib.suppress(OSError):  # a client that leaves early
            secured = self.context and self.context.wrap_socket(request, server_side=True)
            with secured or request as connection:
                super().finish_request(connection, client_address)


@contextlib.contextmanager
def serving(handler, context=None, host="127.0.0.1"):
    """Yields a Server on a free port of this process."""
    with Server((host, 0), handler, context) as server:
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        try:
            yield server
        finally:
            server.shutdown()


def main(port, pem, page):
    class Page(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            try:
                status, body = 200, Path(page).read_bytes()
            except FileNotFoundError:
                status, body = 503, b""
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    with Server(("::", int(port)), Page, server_context(pem)) as server:
        print("listening", flush=True)
        server.serve_forever()


if __name__ == "__main__":
    main(*sys.argv[1:])

#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs test_failing_witnesses.c against a share, an S3 server, etcd and a false server.

usage: stores.py TEST.EXE [STORE...]
"""

import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
import types
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path.append(str(TESTS))
from real.witness import servers  # noqa: E402

from lab import tls  # noqa: E402

LOOPBACK = "IP:127.0.0.1"


def login(authority, name=servers.LOGIN):
    path = authority.directory / "password"
    path.touch(0o600)
    path.write_text(servers.SECRET + "\n")
    return {"login": name, "secret": f"Z:{path}"}


@contextlib.contextmanager
def share(_):
    directory = Path(os.environ["WINEPREFIX"]) / "dosdevices/unc/nas/failing"
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)
    yield {"type": "directory", "path": r"\\nas\failing"}


@contextlib.contextmanager
def s3(authority, names=LOOPBACK):
    pem = authority.issue("bucket", names, subject="/CN=127.0.0.1")
    with servers.s3("--certificate", pem) as url:
        yield {"type": "s3", "url": url, "ca": f"Z:{authority.path}", **login(authority)}


@contextlib.contextmanager
def impostor(authority):
    with s3(authority, "DNS:impostor") as settings:
        yield settings | {"is_false": "yes"}


@contextlib.contextmanager
def etcd(authority):
    own = authority.issue("etcd", LOOPBACK, subject="/O=etcd", usage="serverAuth, clientAuth")
    client = authority.issue("client", subject="/O=ledger", usage="clientAuth", kind=tls.RSA)
    certificates = types.SimpleNamespace(ca=authority.path, server=own)
    with servers.etcd(authority.directory / "data", certificates) as url:
        yield {"type": "etcd", "url": url, "ca": f"Z:{authority.path}", "client": f"Z:{client}"}


def main(program, *wanted):
    failed = []
    for store in share, s3, impostor, etcd:
        if wanted and store.__name__ not in wanted:
            continue
        with tempfile.TemporaryDirectory() as place, store(tls.Authority(place)) as settings:
            print(store.__name__, flush=True)
            variables = {f"STORE_{key.upper()}": value for key, value in settings.items()}
            if subprocess.run(["wine", program], env=os.environ | variables).returncode != 0:
                failed.append(store.__name__)
    assert failed == [], failed


if __name__ == "__main__":
    main(*sys.argv[1:])

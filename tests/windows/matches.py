#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Two daemons compare everything that only Windows has. They share one wine, so each node's file
names its own value, service, library and certificate store.

usage: matches.py FAILOVERD
"""

import contextlib
import hashlib
import json
import os
import shutil
import struct
import subprocess
import sys
from pathlib import Path

from event_log import stop, wait_until
from service import free_port, run, run_json

DRIVE = Path(os.environ["WINEPREFIX"]) / "drive_c"
PLACE, NODES = DRIVE / "pair", ("alpha", "beta")
STORES = r"HKLM\SOFTWARE\Microsoft\SystemCertificates"
SECTIONS = r"""[role app]
nodes = alpha, beta
resources = idle
[resource idle]
type = script
start = C:/windows/system32/cmd.exe /c exit
stop = C:/windows/system32/cmd.exe /c exit
[match value]
role = app
registry = HKLM\SOFTWARE\Pair\{node}
[match key]
role = app
registry = HKLM\SOFTWARE\Pair\{node}-key
[match account]
role = app
service_account = pair-{node}
[match build]
role = app
file_version = C:/pair/{node}/product/app.dll
[match named]
role = app
certificate = Cert:\LocalMachine\{node}\APP.example
interval = 1s
"""


def store_certificate(der, store):
    """Writes it where Windows keeps its stores, and returns its thumbprint."""
    digest = hashlib.sha1(der).digest()
    blob = b"".join(
        struct.pack("<3I", kind, 1, len(data)) + data for kind, data in ((3, digest), (32, der))
    )
    run(
        "reg",
        "add",
        rf"{STORES}\{store}\Certificates\{digest.hex().upper()}",
        "/f",
        "/v",
        "Blob",
        "/t",
        "REG_BINARY",
        "/d",
        blob.hex(),
    )
    return digest.hex().upper()


def certificate(name, days):
    return subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ed25519",
            "-nodes",
            "-subj",
            f"/CN={name}",
            "-days",
            str(days),
            "-keyout",
            os.devnull,
            "-outform",
            "DER",
        ],
        check=True,
        capture_output=True,
    ).stdout


def files(node):
    return [
        "--config",
        f"C:/pair/{node}/a.ini",
        "--key",
        f"C:/pair/{node}/key",
        "--state-dir",
        f"C:/pair/{node}/state",
    ]


def configure(program, sections):
    shutil.rmtree(PLACE, ignore_errors=True)
    text = "[cluster]\nname = pair\ntiming = wan\n"
    for node in NODES:
        (PLACE / node / "product").mkdir(parents=True)
        key = run(program, "keygen", "--out", f"C:/pair/{node}/key").split()[0]
        text += f"[node {node}]\naddress = 127.0.0.1\nport = {free_port()}\nkey = {key}\n"
    for node in NODES:
        # Nodes need different addresses, but wine sends from 127.0.0.1 whichever is bound.
        # See tests/real/assumptions/wine-loopback-source-address.sh.
        own = text.replace(f"{node}]\naddress = 127.0.0.1", f"{node}]\naddress = 127.0.0.2")
        (PLACE / node / "a.ini").write_text(own + sections.format(node=node))


@contextlib.contextmanager
def running(program, node):
    with (PLACE / "log").open("a") as out:
        daemon = subprocess.Popen(
            ["wine", program, "run", *files(node), "--run-dir", f"C:/pair/{node}/run"],
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=out,
        )
    try:
        yield
    finally:
        stop(daemon)


def wait_for_status(program, holds):
    def is_reached():
        status = run_json(program, "status", "--run-dir", "C:/pair/alpha/run")
        return status is not None and holds(status)

    wait_until(is_reached, PLACE / "log")


def install(node, version):
    """The libraries of two nodes differ in their bytes, even with the same version."""
    library = bytearray((DRIVE / "windows/system32/version.dll").read_bytes())
    struct.pack_into("<H", library, library.rindex(b"\xbd\x04\xef\xfe\0\0\1\0") + 12, version)
    (PLACE / "next").write_bytes(library + node.encode())
    (PLACE / "next").replace(PLACE / node / "product/app.dll")
    run("reg", "add", r"HKLM\SOFTWARE\Pair", "/f", "/v", node, "/d", str(version))
    run("reg", "add", rf"HKLM\SOFTWARE\Pair\{node}-key\Sub", "/f", "/v", "v", "/d", str(version))


def states(status, key="state"):
    return {match["name"]: [node[key] for node in match["nodes"]] for match in status["matches"]}


def a_stored_certificate_is_like_its_file(program, der, thumbprint):
    (PLACE / "app.der").write_bytes(der)
    assert run(
        program, "internal", "certificate", f"cert:/localmachine/alpha/{thumbprint}", "6"
    ) == run(program, "internal", "certificate", "C:/pair/app.der", "6")


def differences_are_found(program, der):
    good = ["good", "good"]
    wait_for_status(
        program,
        lambda status: (
            states(status)
            == dict.fromkeys(("value", "key", "account", "build"), good)
            | {"named": ["good", "missing"]}
        ),
    )
    store_certificate(der, "beta")
    wait_for_status(
        program,
        lambda status: (
            states(status)["named"] == good
            and "expires within 10 days on alpha, beta" in json.dumps(status)
        ),
    )
    store_certificate(certificate("app.example", 90), "beta")
    install("beta", 2)
    run("sc", "delete", "pair-beta")
    wait_for_status(
        program,
        lambda status: (
            states(status, "days_left")["named"] == [10, 90]
            and states(status)["account"] == ["good", "missing"]
            and all("odd" in states(status)[name] for name in ("value", "key", "build", "named"))
        ),
    )
    assert (
        "match key: on this host the registry key has 1 value and 1 subkey"
        in (PLACE / "log").read_text()
    )


def no_folder_of_a_compared_file_stays_open():
    """Windows would refuse to rename a folder above it. Wine does not, so this asks Linux what the
    processes of wine have open. A scan opens the file for a moment."""

    def is_open():
        for link in Path("/proc").glob("[0-9]*/fd/*"):
            with contextlib.suppress(OSError):
                if link.readlink() in [PLACE / node / "product" for node in NODES]:
                    return True
        return False

    wait_until(lambda: not is_open(), PLACE / "log")


def main(program):
    configure(program, SECTIONS)
    der = certificate("app.example", 10)
    with contextlib.ExitStack() as stack:
        for node in NODES:
            stack.callback(run, "reg", "delete", rf"{STORES}\{node}", "/f", expected=None)
            stack.callback(run, "sc", "delete", f"pair-{node}", expected=None)
            run("sc", "create", f"pair-{node}", "start=", "demand", "binPath=", "C:/none.exe")
            install(node, 1)
        store_certificate(certificate("other.app.example", 400), "beta")
        a_stored_certificate_is_like_its_file(program, der, store_certificate(der, "alpha"))
        said = run(program, "check", *files("beta"), expected=None)
        assert said.count("can be compared") == 4 and "no certificate in the store" in said, said
        for node in NODES:
            stack.enter_context(running(program, node))
        differences_are_found(program, der)
        no_folder_of_a_compared_file_stays_open()


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())

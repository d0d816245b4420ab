#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Each example for Windows runs in a daemon under wine, with stand-ins for the products. `failoverd
check` takes it as it is: as a node, which misses only what a real host would have, and as the
witness with Linux.

usage: examples.py FAILOVERD.EXE ACTOR DIRECTORY

FAILOVERD_BUILD names the build for Linux.
"""

import contextlib
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

from event_log import start, stop, wait_until
from matches import certificate, store_certificate
from roles import DRIVE, LOG
from same import SKIPPED
from service import copy_to_drive, free_port, prepare, run, run_json

#: The network of the examples, the products, and what wine lacks.
ELSEWHERE = re.compile(
    r"10\.0\.0\.|192\.168\.9\.|service: there is no |the service \S+ is not found|C:/"
    r"|CreateUnicastIpAddressEntry"
)
#: What the examples copy.
FILES = ["ssis/MsDtsSrvr.ini.xml", "ssis/standby.xml"]


def check(program, example, kind):
    """As the first member of this kind."""

    def command(*words):
        return subprocess.run(
            [*program, *words], cwd=place, capture_output=True, stdin=subprocess.DEVNULL, text=True
        )

    text = example.read_text()
    name, key = re.search(rf"\[{kind} (\S+)\]\n.*\nkey += (\S+)", text).groups()
    with tempfile.TemporaryDirectory() as place:
        own = command("keygen", "--out", "node.key").stdout.strip()
        Path(place, "a.ini").write_text(text.replace(key, own))
        done = command(
            "check", "--config", "a.ini", "--key", "node.key", "--state-dir", ".", "--run-dir", "."
        )
    print(example.name, done.stdout, done.stderr, sep="\n")
    assert done.returncode in (0, 1) and f"a.ini is {name} of cluster" in done.stdout
    for line in re.findall("^MISSING.*", done.stdout, re.M):
        assert ELSEWHERE.search(line), line


def for_one_host(text, key, actor, port):
    """With its first node alone, on loopback. Wine cannot add an address, so a role follows a
    command in place of an address or a database. The tests of the guides have a TLS server; here
    each probe only connects."""
    node = re.search(r"\[node (\S+)\]", text)[1]
    for old, new in (
        (r"^\[(node|witness) .*\n.*\n.*\n", ""),
        (
            r"^\[cluster\]",
            f"[node {node}]\naddress = 127.0.0.1\nkey = {key}\n[cluster]\nport = {free_port()}",
        ),
        (r"^nodes .*", f"nodes = {node}"),
        (r"= vip\n(.*\n)interface.*", r"= follow\n\1"),
        (r"^(address += 10\.0\.0\.\d+/24|service +=).*", f"command = Z:{actor} words"),
        (r"^probe += .*", f"probe = tcp 127.0.0.1:{port}"),
        (r"'S:", "'C:"),
    ):
        text = re.sub(old, new, text, flags=re.M)
    return text


def make_files(examples):
    text = "".join(example.read_text() for example in examples)
    for name in FILES + re.findall(r"^file(?:_version)? += C:/(.*)", text, re.M):
        (DRIVE / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(DRIVE / "windows/system32/version.dll", DRIVE / name)
    for store, name in re.findall(r"Cert:\\LocalMachine\\(\w+)\\(.*)", text):
        store_certificate(certificate(name, 90), store)


def is_well(program):
    """Every resource is up, and every match has been evaluated."""
    status = run_json(program, "status")
    if status is None:
        return False
    return (
        all(role["phase"] == "up" for role in status["roles"])
        and all(resource["state"] == "up" for resource in status["resources"])
        and all(match["nodes"][0]["state"] == "good" for match in status["matches"])
    )


def start_example(program, actor, example, port):
    file = prepare(program) / "failoverd.ini"
    key = re.search(r"\nkey = (\S+)", file.read_text())[1]
    file.write_text(for_one_host(example.read_text(), key, actor, port))
    shutil.rmtree(file.parent / "state", ignore_errors=True)  # that of another cluster
    daemon = start(program, LOG)
    try:
        wait_until(lambda: is_well(program), LOG)
        assert not re.search("worker.*(died|ended|killed)", LOG.read_text()), LOG.read_text()
    finally:
        stop(daemon)
        shutil.rmtree(file.parent / "state", ignore_errors=True)


@contextlib.contextmanager
def services_of(examples, actor):
    """Created once for all: the name of a deleted service is taken while a handle is open."""
    names = {
        name
        for example in examples
        for name in re.findall(r"^unit += (\S+)", example.read_text(), re.M)
    }
    for name in names:
        run("sc", "create", name, "start=", "demand", "binPath=", f"Z:{actor} service")
    try:
        yield
    finally:
        for name in names:
            run("sc", "delete", name)


def main(program, actor, directory):
    build = os.environ.get("FAILOVERD_BUILD")
    if build is None:
        print("skipped: FAILOVERD_BUILD names no build for Linux")
        return SKIPPED
    examples = sorted(Path(directory).glob("*.ini"))
    for example in examples:
        check(["wine", Path(program).resolve()], example, "node")
        check([Path(build).resolve() / "daemon/failoverd"], example, "witness")
    run(program, "service", "install")  # makes the directory
    run(program, "service", "uninstall")
    make_files(examples)
    with (
        socket.create_server(("127.0.0.1", 0), backlog=1024) as probed,
        services_of(examples, Path(actor).resolve()),
    ):
        for example in examples:
            print("running", example.name, flush=True)
            start_example(program, Path(actor).resolve(), example, probed.getsockname()[1])
    return 0 if examples else 1


if __name__ == "__main__":
    sys.exit(main(copy_to_drive(sys.argv[1]), *sys.argv[2:]))

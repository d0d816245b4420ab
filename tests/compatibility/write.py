#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Writes the directory of the version that is built, for check.py. Takes about 20 seconds.

usage: write.py [--check]

Three daemons on the loopback interface produce its files. A version with a tag is refused: the
directory of a release never changes. With --check, nothing is written: the script only verifies
that every key appears in a valid configuration that the next release can keep.
"""

import gzip
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))

from check import HERE, ROOT, Facts, run  # noqa: E402
from lab import paths  # noqa: E402
from lab.loopback import DONE, PATIENCE, USER, Cluster, until  # noqa: E402
from lab.manual import Manual  # noqa: E402
from lab.status import named  # noqa: E402

DESCRIBE = paths.BUILD / "tests" / "compatibility" / "describe"
#: The first word of their values chooses among kinds.
CHOOSING = {"timing", "probe", "driver"}
#: Of a datagram; a renewal is much shorter.
PAGE_BYTES = 250


def must(member, *words):
    done = member.command(*words)
    assert done.returncode == DONE, done
    return done.stdout


def order(member, *words):
    return must(member, *words, *member.options("run-dir"))


def role(member, name):
    status = member.status()
    return named(status["roles"], name) if status else {}


def configure(cluster):
    driver = cluster.path / "driver"
    driver.write_text(Manual("failoverd-driver.7").block("#!/bin/sh"))
    driver.chmod(0o755)
    for name in "data", "store":
        (cluster.path / name).mkdir(mode=0o700)
    text = re.sub(
        r"heartbeat = .*\nlease = .*\nrelease = .*", "timing = lan", cluster.configuration
    )
    cluster.config.write_text(
        text.replace("resources = app", "resources = db, app, job")
        + f"""\
[resource db]
type = replicated
driver = {driver}
param.root = {cluster.path}/data
{USER}[resource job]
type = script
start = /bin/true start
stop = /bin/true stop
{USER}[role batch]
nodes = alpha, beta
resources = night
[resource night]
type = process
command = /bin/sleep 2000
{USER}"""
    )


def add_passive_witness(cluster):
    section = f"[witness share]\ntype = directory\npath = {cluster.path}/store\n{USER}"
    cluster.config.write_text(cluster.configuration + section)
    said = must(cluster.alpha, "witness", "init", "share", *cluster.alpha.options("config", "key"))
    cluster.config.write_text(cluster.configuration + re.search(r"^id +=.*\n", said, re.M)[0])
    for member in cluster.members:
        must(member, "reload", *member.options())
    until(
        lambda: all(
            len(generation["voters"]) == 4 and generation["open"]
            for generation in (member.status()["generation"] for member in cluster.members)
        ),
        "the voters have changed",
    )


def datagram_for(cluster, member):
    """A whole page from alpha, for a member that has stopped."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as port:
        port.bind((member.address, int(re.search(r"port = (\d+)", cluster.configuration)[1])))
        port.settimeout(PATIENCE)
        while True:
            datagram, (sender, _) = port.recvfrom(2048)
            if sender == cluster.alpha.address and len(datagram) > PAGE_BYTES:
                return datagram


def operate(cluster, put):
    """Leaves an in-sync set, changed voters, a stopped role, a drained node, maintenance, and a
    lease that needs the passive witness."""
    alpha, beta, w1 = cluster.members
    cluster.start()
    until(
        lambda: (
            role(w1, "batch").get("phase") == "up"
            and all(
                copy["driver_state"] == "empty" for copy in role(w1, "web")["replication"]["copies"]
            )
        ),
        "both drivers have answered",
    )
    order(alpha, "seed", "web", "alpha", "--wait")
    cluster.all_ready()
    order(w1, "move", "web", "beta", "--wait")
    order(w1, "stop", "batch")
    add_passive_witness(cluster)
    until(lambda: role(w1, "web")["replication"]["in_sync"] == 2, "both copies are in sync")
    order(w1, "drain", "alpha", "--keep-roles")
    order(beta, "maintenance", "app", "--reason", "an upgrade")
    order(w1, "maintenance", "--cluster", "--reason", "new switches")
    w1.end()
    put("wire/datagram", datagram_for(cluster, w1))
    until(
        lambda: "witness-needed" in (beta.path / "state" / "journal.jsonl").read_text(),
        "the lease needs the passive witness",
    )
    until(lambda: beta.status() and beta.seen.member("w1")["state"] != "up", "w1 is missed")
    put("status.json", beta.ask("status", "--json").stdout.encode())
    put("run/memory.gz", (beta.path / "run" / "memory").read_bytes())
    for path in (beta.path / "run").glob("left.*"):
        put(f"run/{path.name}", path.read_bytes())
    votes = max((cluster.path / "store").glob("votes.[0-9]*"), key=lambda p: int(p.suffix[1:]))
    put(f"store/{votes.name}", votes.read_bytes())
    for member in cluster.members:
        put(f"keys/{member.name}", member.places["key"].read_bytes())
        put(f"state/{member.name}.state", member.state.read_bytes())
    put("configurations/cluster.ini", cluster.config.read_bytes())


def write_cluster(put):
    with tempfile.TemporaryDirectory(prefix="cluster-") as scratch:
        cluster = Cluster(pathlib.Path(scratch))
        configure(cluster)
        try:
            operate(cluster, put)
        except BaseException:
            print(cluster.report(), file=sys.stderr)
            raise
        finally:
            for member in cluster.members:
                if member.process is not None:
                    member.end()
        assert not cluster.violations(), cluster.violations()
        for member in cluster.members:
            put(
                f"recordings/{member.name}.recording.gz",
                (member.path / "state" / "recording").read_bytes(),
            )
        put("state/journal.jsonl.gz", (cluster.beta.path / "state" / "journal.jsonl").read_bytes())


def keys_of(path):
    found = set()
    for section in re.split(r"^\[ *", path.read_text(encoding="utf-8"), flags=re.M)[1:]:
        kind = re.match(r"\w*", section)[0]
        values = re.findall(r"^(\w+)\S*[ \t]*=[ \t]*(\S*)", section, re.M)
        for key, value in values:
            found |= {(kind, key), (kind, "type", dict(values).get("type"))}
            found |= {(kind, key, value)} if key in CHOOSING else set()
    return found


def write_configurations(put):
    """A few of the valid files in this tree that between them use every key."""
    files = {
        path: keys_of(path)
        for path in sorted(
            [
                *ROOT.glob("tests/config/golden/*.ini"),
                *ROOT.glob("tests/import/*/*.ini"),
                *ROOT.glob("examples/*/*.ini"),
            ]
        )
        if subprocess.run([DESCRIBE, "config", path], capture_output=True).returncode == 0
    }
    wanted = set().union(*files.values())
    unused = set(re.findall(r"^\[(\w+).*?\] (\w+)", run(DESCRIBE, "schema"), re.M)) - wanted
    assert not unused, f"no valid file in tests/config/golden uses {sorted(unused)}"
    while wanted:
        best = max(files, key=lambda path: len(files[path] & wanted) / path.stat().st_size)
        wanted -= files[best]
        put(f"configurations/{best.name}", best.read_bytes())


def main():
    version = run(paths.FAILOVERD, "version").split()[1]
    if run("git", "-C", ROOT, "tag", "--list", f"v{version}"):
        sys.exit(f"{version} is released: set the next version first")
    with tempfile.TemporaryDirectory() as scratch:
        made = pathlib.Path(scratch, version)

        def put(name, content):
            (made / name).parent.mkdir(parents=True, exist_ok=True)
            (made / name).write_bytes(
                gzip.compress(content, mtime=0) if name.endswith(".gz") else content
            )

        write_configurations(put)
        write_cluster(put)
        put("wire/pages", subprocess.check_output([DESCRIBE, "write-pages"]))
        put("state/sample.state", subprocess.check_output([DESCRIBE, "write-state"]))
        run(DESCRIBE, "write-memory", scratch)
        put("run-sample/memory.gz", pathlib.Path(scratch, "memory").read_bytes())
        facts = Facts(paths.FAILOVERD, DESCRIBE, made, scratch, is_new=True)
        for kind in Facts.KINDS:
            put(f"facts/{kind}.txt", "".join(f"{fact}\n" for fact in facts.of(kind)).encode())
        assert not facts.unread, f"this version cannot read its own {facts.unread}"
        shutil.rmtree(HERE / version, ignore_errors=True)
        shutil.copytree(made, HERE / version)
    print(f"wrote {os.path.relpath(HERE / version)}")


if __name__ == "__main__":
    if sys.argv[1:] == ["--check"]:
        write_configurations(lambda name, content: None)
    elif sys.argv[1:]:
        sys.exit(__doc__)
    else:
        main()

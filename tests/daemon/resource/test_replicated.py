# SPDX-License-Identifier: Apache-2.0
"""Resources of type `replicated`, with real daemons and the driver of failoverd-driver(7)."""
import json
import os
import signal

import pytest

from lab import paths
from lab.loopback import DONE, USER, runs, until
from lab.status import named

#: Around the driver of the manual. It notes each verb, and runs the file NODE.VERB.fault in its place.
WRAPPER = """#!/bin/sh
cd "$FAILOVERD_PARAM_root"
it=$FAILOVERD_NODE
test "$1" = status ||
	echo "$1|$FAILOVERD_REASON|$FAILOVERD_PRIMARY$FAILOVERD_WAIT_FOR|$FAILOVERD_PARAM_v" >>"$it.calls"
hang() { echo $$ >"$it.hangs"; exec sleep 1000; }
once() { rm "$it.$1.fault"; }
test ! -e "$it.$1.fault" || . "./$it.$1.fault"
exec ./example "$1"
"""
QUICK = "status_interval = 200ms\nmax_lag = 1m\n"


def example():
    text = (paths.ROOT / "man/failoverd-driver.7").read_text()
    return "#!" + text.split("\n#!")[1].split(".Ed\n")[0]


class Pair:
    """The role web has the replicated resource db, and app."""

    def __init__(self, cluster):
        self.cluster, self.root = cluster, cluster.path / "data"
        self.alpha, self.beta, self.w1 = cluster.members[:3]
        self.root.mkdir()
        for name, text in ("example", example()), ("driver", WRAPPER):
            (self.root / name).write_text(text)
            (self.root / name).chmod(0o755)
        self.original = cluster.config.read_text()
        self.write()

    def write(self, keys="", nodes="alpha, beta"):
        self.cluster.config.write_text(
            self.original.replace("resources = app", "resources = db, app")
            .replace("nodes = alpha, beta", f"nodes = {nodes}")
            + f"[resource db]\ntype = replicated\ndriver = {self.root}/driver\n"
            f"param.root = {self.root}\n{USER}{QUICK}{keys}")
        return self

    def start(self):
        self.cluster.start()
        until(lambda: {self.copy(node).get("driver_state") for node in self.cluster.nodes}
              == {"empty"} and all(node["no_takeover"] in (None, "not-ready")
                                   for node in self.role()["nodes"]), "both drivers have answered")
        return self

    def seed(self):
        self.must(self.w1, "seed", "web", "alpha")
        return self.in_sync(self.alpha)

    def must(self, member, *words):
        result = member.ask(*words)
        assert result.returncode == DONE, result
        return result.stdout

    def role(self):
        return named((self.w1.status() or {"roles": [{"name": "web"}]})["roles"], "web")

    def copy(self, node):
        copies = (self.role().get("replication") or {}).get("copies")
        return named(copies, node.name, "member") if copies else {}

    def in_sync(self, owner):
        def look():
            role = self.role()
            return (role.get("owner"), role.get("phase")) == (owner.name, "up") and all(
                copy["state"] in ("primary", "in-sync") and copy["reason"] is None
                for copy in role["replication"]["copies"]) and all(
                    node["ready"] for node in role["nodes"])
        until(look, f"{owner.name} is the primary, and the other is in sync")
        return self

    def file(self, node, suffix):
        return self.root / f"{node.name}.{suffix}"

    def read(self, node, suffix):
        return self.file(node, suffix).read_text() if self.file(node, suffix).exists() else ""

    def calls(self, node, verb=None):
        return [line for line in self.read(node, "calls").splitlines()
                if verb in (None, line.split("|")[0])]

    def verbs(self, node):
        return [line.split("|")[0] for line in self.calls(node)]

    def server(self, node):
        return int(self.read(node, "pid"))

    def is_primary(self, node):
        return "state=primary" in self.read(node, "mode") and runs(self.server(node))

    def fault(self, node, verb, commands):
        self.file(node, "next").write_text(commands + "\n")
        self.file(node, "next").rename(self.file(node, f"{verb}.fault"))

    def mend(self, node, verb):
        self.file(node, f"{verb}.fault").unlink()

    def hangs(self, node):
        return int(until(lambda: self.read(node, "hangs"), "the driver hangs"))

    def logs(self, node, text):
        until(lambda: text in node.log, f"{node.name} logs: {text}")

    def journal(self, node, event):
        entries = [json.loads(line) for file in sorted((node.path / "state").glob("journal*"))
                   if file.is_file() for line in file.read_text().splitlines(True)
                   if line.endswith("\n")]
        return [entry["text"] for entry in entries if entry["event"] == event]

    def reload(self, *members):
        results = [member.command("reload", *member.options())
                   for member in members or self.cluster.members]
        assert all(result.returncode == DONE for result in results), results
        return results[0].stdout

    def cut_power(self, node):
        app = named(node.status()["resources"], "app")["pid"]
        node.kill()
        for pid in filter(None, [self.server(node), app]):
            os.kill(pid, signal.SIGKILL)


@pytest.fixture(name="pair")
def make_pair(cluster):
    pair = Pair(cluster)
    yield pair
    for fault in pair.root.glob("*.fault"):
        fault.unlink()


@pytest.mark.ci
@pytest.mark.keys("resource.driver", "resource.copies", "resource.param.NAME")
def test_a_seeded_role_moves_and_its_servers_run_until_the_shutdown(pair):
    alpha, beta = pair.start().cluster.nodes
    assert pair.calls(alpha) == pair.calls(beta) == [], "only `status` runs before the seed"
    pair.seed()
    assert pair.verbs(alpha) == ["create", "start", "promote", "wait-for"]
    assert pair.verbs(beta) == ["rebuild", "start", "follow"]
    servers = [pair.server(alpha), pair.server(beta)]

    pair.must(pair.w1, "move", "web", "beta")
    pair.in_sync(beta)
    assert pair.calls(alpha)[4:] == ["checkpoint||beta|", "demote|move|beta|", "follow||beta|"]
    assert pair.calls(beta)[3:] == ["promote|move|alpha|"]
    assert all(map(runs, servers))

    assert beta.end() == DONE
    assert pair.verbs(beta)[-2:] == ["demote", "stop"] and not runs(servers[1])
    assert not list((beta.path / "run").glob("left.*"))
    pair.cluster.owned("alpha")
    until(lambda: "waits-for=\n" in pair.read(alpha, "mode"), "alpha writes alone")


def test_a_primary_whose_data_loses_its_id_gives_the_role_up(pair):
    alpha, beta = pair.start().cluster.nodes
    pair.seed()
    pair.file(alpha, "other").write_text("0000beef\n")
    pair.file(alpha, "other").rename(pair.file(alpha, "id"))
    pair.logs(alpha, "its copy has other data than the role, or none")
    pair.cluster.owned("beta")
    until(lambda: "rebuild" in pair.verbs(alpha), "alpha is rebuilt")

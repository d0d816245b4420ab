# SPDX-License-Identifier: Apache-2.0
"""Resources of type `replicated`, with real daemons and the driver of failoverd-driver(7)."""

import json
import os
import re
import shlex
import signal
import tarfile

import pytest

from lab.loopback import BINARY, DEGRADED, DONE, REFUSED, USER, runs, until
from lab.manual import Manual
from lab.status import named

#: Around the driver of the manual. It notes each verb, and first runs the file NODE.VERB.fault.
WRAPPER = """#!/bin/sh
cd "$FAILOVERD_PARAM_root"
it=$FAILOVERD_NODE
nodes=$FAILOVERD_PRIMARY$FAILOVERD_WAIT_FOR
test "$1" = status || echo "$1|$FAILOVERD_REASON|$nodes|$FAILOVERD_PARAM_v" >>"$it.calls"
hang() { echo $$ >"$it.hangs"; exec sleep 1000; }
once() { rm "$it.$1.fault"; }
test ! -e "$it.$1.fault" || . "./$it.$1.fault"
exec ./example "$1"
"""
EXAMPLE = Manual("failoverd-driver.7").block("#!/bin/sh")
QUICK = "status_interval = 200ms\nmax_lag = 1m\n"


class Pair:
    """The role web has the replicated resource db, and app."""

    def __init__(self, cluster):
        self.cluster, self.root = cluster, cluster.path / "data"
        self.alpha, self.beta, self.w1 = cluster.members[:3]
        self.root.mkdir()
        for name, text in ("example", EXAMPLE), ("driver", WRAPPER):
            (self.root / name).write_text(text)
            (self.root / name).chmod(0o755)
        self.original = cluster.config.read_text()
        self.write()

    def write(self, keys="", nodes="alpha, beta"):
        self.cluster.config.write_text(
            self.original.replace("resources = app", "resources = db, app").replace(
                "nodes = alpha, beta", f"nodes = {nodes}"
            )
            + f"[resource db]\ntype = replicated\ndriver = {self.root}/driver\n"
            f"param.root = {self.root}\n{USER}{QUICK}{keys}"
        )
        return self

    def remove(self):
        self.cluster.config.write_text(self.original)
        return self

    def start(self):
        self.cluster.start()
        until(
            lambda: all(
                self.copy(node).get("driver_state") in ("empty", "stopped")
                for node in self.cluster.nodes
            ),
            "both drivers have answered",
        )
        self.cluster.settle()
        return self

    def seed(self):
        self.must(self.beta, "seed", "web", "alpha")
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
            return (
                (role.get("owner"), role.get("phase")) == (owner.name, "up")
                and all(
                    copy["state"] in ("primary", "in-sync") and copy["reason"] is None
                    for copy in role["replication"]["copies"]
                )
                and all(node["ready"] for node in role["nodes"])
            )

        until(look, f"{owner.name} is the primary, and the other is in sync")
        return self

    def file(self, node, suffix):
        return self.root / f"{node.name}.{suffix}"

    def read(self, node, suffix):
        return self.file(node, suffix).read_text() if self.file(node, suffix).exists() else ""

    def calls(self, node, verb=None):
        return [
            line
            for line in self.read(node, "calls").splitlines()
            if verb in (None, line.split("|")[0])
        ]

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
        entries = [
            json.loads(line)
            for file in sorted((node.path / "state").glob("journal*"))
            if file.is_file()
            for line in file.read_text().splitlines(True)
            if line.endswith("\n")
        ]
        return [entry["text"] for entry in entries if entry["event"] == event]

    def reload(self, *members, options=()):
        results = [
            member.command("reload", *options, *member.options())
            for member in members or self.cluster.members
        ]
        assert all(result.returncode == DONE for result in results), results
        return results[0].stdout

    def give_own_files(self):
        """Before the start. A script then stands in for ssh."""
        for member in self.cluster.members:
            member.places["config"] = member.path / "failoverd.ini"
            member.places["config"].write_text(self.cluster.config.read_text())
            (member.path / "login").write_text(
                f'shift; {shlex.quote(BINARY)} "$@" {shlex.join(member.options())}\n'
            )
        return self

    def push(self, member, *options):
        member.places["config"].write_text(self.cluster.config.read_text())
        return member.command(
            "config",
            "push",
            *member.options(),
            *options,
            "--",
            "/bin/sh",
            self.cluster.path / "%m/login",
        )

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
    pair.logs(alpha, "the primary holds data that is not the role's, or no data")
    pair.cluster.owned("beta")
    until(lambda: "rebuild" in pair.verbs(alpha), "alpha is rebuilt")


@pytest.mark.ci
def test_the_replica_takes_over_after_a_power_cut(pair):
    pair.start().seed().cut_power(pair.alpha)
    pair.cluster.owned("beta")
    assert pair.calls(pair.beta, "promote") == ["promote|takeover||"]
    pair.alpha.start()
    pair.in_sync(pair.beta)


@pytest.mark.ci
def test_no_reload_or_killed_worker_interrupts_a_server(pair):
    nodes = pair.start().seed().cluster.nodes
    servers, epoch = list(map(pair.server, nodes)), pair.role()["epoch"]
    before = [len(pair.calls(node)) for node in nodes]
    pair.write("status_fall = 4\n").reload()
    pair.in_sync(pair.alpha)
    for node in nodes:
        incarnation = node.status()["incarnation"]
        os.kill(node.worker, signal.SIGKILL)
        until(
            lambda n=node, i=incarnation: (n.status() or {}).get("incarnation", 0) > i,
            "there is a new worker",
        )
        pair.in_sync(pair.alpha)
    assert all(map(runs, servers)) and pair.role()["epoch"] == epoch
    assert {verb for node, count in zip(nodes, before) for verb in pair.verbs(node)[count:]} <= {
        "follow",
        "wait-for",
    }


def test_a_frozen_worker_is_replaced_and_the_primary_demoted(pair):
    server = pair.start().seed().server(pair.alpha)
    os.kill(pair.alpha.worker, signal.SIGSTOP)
    pair.in_sync(pair.beta)
    assert [call.split("|")[1] for call in pair.calls(pair.alpha, "demote")] == ["lease-over"]
    assert runs(server)


@pytest.mark.ci
def test_the_end_of_the_lease_cuts_a_slow_demotion_short(pair):
    pair.write("stop_timeout = 1h\n").start().seed()
    pair.fault(pair.alpha, "demote", 'test "$FAILOVERD_REASON" = lease-over || hang')
    pair.must(pair.w1, "move", "web", "beta")
    slow = pair.hangs(pair.alpha)
    for member in pair.beta, pair.w1:
        member.end()
    until(lambda: not pair.is_primary(pair.alpha), "alpha is demoted")
    assert [call.split("|")[1] for call in pair.calls(pair.alpha, "demote")] == [
        "move",
        "lease-over",
    ]
    assert not runs(slow)


def test_a_server_is_killed_when_its_demotion_hangs_after_the_lease(pair):
    pair.write("stop_timeout = 1h\n").start().seed().fault(pair.alpha, "demote", "hang")
    server = pair.server(pair.alpha)
    for member in pair.beta, pair.w1:
        member.end()
    demotion = pair.hangs(pair.alpha)
    until(lambda: not runs(server), "the server is killed")
    assert runs(demotion)  # it may have more to end than the server
    pair.mend(pair.alpha, "demote")
    os.kill(demotion, signal.SIGKILL)
    pair.logs(pair.alpha, "web: released")


@pytest.mark.ci
def test_a_demotion_counts_only_when_a_status_shows_it(pair):
    pair.start().seed().fault(pair.alpha, "demote", "exit 0")
    pair.must(pair.w1, "move", "web", "beta")
    pair.logs(
        pair.alpha,
        "resource db: may still run here: demote failed: the copy of the data is primary",
    )
    until(lambda: len(pair.calls(pair.alpha, "demote")) >= 3, "it is repeated")
    pair.alpha.ask("clear", "web", "alpha")
    os.kill(pair.alpha.worker, signal.SIGKILL)
    until(lambda: pair.alpha.log.count("may still run here: demote") >= 2, "the next worker tries")
    assert not pair.calls(pair.beta, "promote")
    pair.mend(pair.alpha, "demote")
    pair.cluster.owned()
    assert [pair.is_primary(node) for node in pair.cluster.nodes].count(True) == 1


def test_a_primary_that_no_demotion_ends_is_killed_after_the_stop_timeout(pair):
    pair.write("stop_timeout = 1s\n").start().seed().fault(pair.alpha, "demote", "exit 0")
    server = pair.server(pair.alpha)
    pair.must(pair.w1, "move", "web", "beta")
    until(lambda: not runs(server), "the server is killed")
    until(lambda: "resource db: down" in "".join(pair.journal(pair.alpha, "resource-down")), "down")


@pytest.mark.ci
def test_an_operator_clears_a_primary_that_gives_no_status(pair):
    pair.start().seed()
    pair.fault(pair.alpha, "demote", "exit 0")
    pair.fault(pair.alpha, "status", "echo no answer; exit 1")
    pair.logs(pair.alpha, "resource db: may still run here")
    assert not pair.calls(pair.beta, "promote")
    pair.must(pair.beta, "clear", "web", "alpha")
    pair.cluster.owned("beta")


def test_a_promotion_counts_only_when_a_status_shows_it(pair):
    pair.start().seed().fault(pair.beta, "promote", "exit 0")
    pair.must(pair.w1, "move", "web", "beta")
    pair.logs(
        pair.beta, "promote failed: the copy of the data is replica; role web fails on this node"
    )
    pair.cluster.owned("alpha")
    assert "resource app: up" not in pair.beta.log


def test_verbs_that_work_and_say_otherwise_do_no_harm(pair):
    for node in pair.cluster.nodes:
        for verb in "status create start rebuild promote wait-for checkpoint demote".split():
            pair.fault(node, verb, './example "$1"; exit 1')
    pair.start().seed().must(pair.w1, "move", "web", "beta")
    pair.in_sync(pair.beta)
    assert len(pair.calls(pair.alpha, "demote")) == len(pair.calls(pair.beta, "promote")) == 1


@pytest.mark.parametrize(
    "name, verb",
    [
        ("alpha", "checkpoint"),
        ("alpha", "demote"),
        ("alpha", "follow"),
        ("alpha", "wait-for"),
        ("beta", "rebuild"),
        ("beta", "start"),
        ("beta", "promote"),
        ("beta", "status"),
    ],
)
def test_a_verb_that_hangs_is_killed(pair, name, verb):
    node = getattr(pair, name)
    pair.write("start_timeout = 2s\nstop_timeout = 2s\nstatus_timeout = 2s\n")
    pair.fault(node, verb, 'once "$1"; hang')
    pair.start().seed().must(pair.w1, "move", "web", "beta")
    hanging = pair.hangs(node)
    until(lambda: not runs(hanging), "it is killed")
    pair.in_sync(pair.alpha if verb == "promote" else pair.beta)


def test_a_seed_fails_if_create_hangs_and_a_shutdown_kills_the_server_if_stop_does(pair):
    pair.write("start_timeout = 2s\nstop_timeout = 2s\n").start()
    pair.fault(pair.alpha, "create", 'once "$1"; hang')
    assert pair.beta.ask("seed", "web", "alpha").returncode == REFUSED
    pair.logs(pair.alpha, "create failed: took longer than 2s")
    pair.seed().fault(pair.beta, "stop", "hang")
    assert pair.beta.end() == DONE
    assert not runs(pair.server(pair.beta)) and not runs(pair.hangs(pair.beta))


def test_a_rebuild_runs_as_long_as_it_prints_and_is_journalled(pair):
    pair.file(pair.beta, "id").write_text("0000beef\n")
    pair.fault(pair.beta, "rebuild", "for i in $(seq 15); do echo copying; sleep 0.2; done")
    pair.write("start_timeout = 2s\n").start()
    pair.must(pair.beta, "seed", "web", "alpha", "--accept-data-loss")
    until(lambda: pair.copy(pair.beta)["detail"] == "rebuild: copying", "the witness shows it")
    pair.in_sync(pair.alpha)
    assert pair.verbs(pair.beta) == ["rebuild", "start", "follow"]
    until(lambda: pair.journal(pair.beta, "rebuilt"), "the journal has it")
    assert pair.journal(pair.beta, "rebuilding") + pair.journal(pair.beta, "data-kept") == [
        "resource db: this node's copy of the data does not match the role's data: "
        "rebuilding it from alpha",
        "resource db: the former data is kept in beta.old",
    ]
    until(lambda: pair.copy(pair.beta)["detail"] is None, "the progress is gone")


def test_a_rebuild_that_has_only_stopped_the_server_is_not_journalled_as_done(pair):
    pair.start().seed()
    until(lambda: pair.journal(pair.beta, "rebuilt"), "the first copy is made")
    pair.fault(pair.beta, "rebuild", "./example stop >/dev/null; echo alpha is gone; exit 1")
    pair.file(pair.beta, "other").write_text("state=diverged\n")
    pair.file(pair.beta, "other").rename(pair.file(pair.beta, "mode"))
    until(lambda: pair.verbs(pair.beta).count("start") == 2, "it is started again")
    assert "rebuild failed: alpha is gone" in pair.beta.log
    assert len(pair.journal(pair.beta, "rebuilt")) == 1


@pytest.mark.ci
def test_a_rebuild_outlasts_only_a_reload_of_the_primary(pair):
    pair.fault(pair.beta, "rebuild", "hang")
    pair.start().must(pair.beta, "seed", "web", "alpha")
    first = pair.hangs(pair.beta)
    pair.reload(pair.alpha)
    until(lambda: pair.copy(pair.alpha)["state"] == "primary", "alpha is back")
    assert runs(first), pair.alpha.log + pair.beta.log
    os.kill(pair.beta.worker, signal.SIGKILL)
    until(lambda: pair.hangs(pair.beta) != first, "the next worker rebuilds")
    second = pair.hangs(pair.beta)
    assert not runs(first)
    pair.mend(pair.beta, "rebuild")
    pair.must(pair.w1, "stop", "web")
    until(lambda: not pair.is_primary(pair.alpha), "alpha is demoted")
    pair.must(pair.w1, "start", "web")
    pair.in_sync(pair.alpha)
    assert not runs(second)


def test_a_verb_without_effect_is_repeated_ever_more_slowly_and_its_reason_is_shown(pair):
    pair.fault(pair.beta, "follow", 'date +%s.%N >>beta.times; echo "no route" >&2; exit 1')
    pair.start().must(pair.beta, "seed", "web", "alpha")
    until(lambda: len(pair.read(pair.beta, "times").split()) >= 7, "seven attempts")
    times = list(map(float, pair.read(pair.beta, "times").split()))
    assert times[6] - times[5] >= 0.8
    assert pair.beta.log.count("follow failed: no route") < 7
    assert pair.copy(pair.beta)["detail"] == "follow failed: no route"


@pytest.mark.parametrize(
    "fault, reason",
    [
        ("head -c 100000 /dev/urandom; echo; exit", "status failed: printed no state"),
        (
            "printf 'state=primary\\nposition=1'; exit",
            "status failed: printed a status whose last line does not end with a newline",
        ),
    ],
)
def test_a_primary_fails_after_status_fall_runs_without_a_status(pair, fault, reason):
    pair.start().seed().fault(pair.alpha, "status", "echo >>alpha.misses; " + fault)
    pair.fault(pair.alpha, "demote", "cp alpha.misses alpha.counted; once status")
    pair.cluster.owned("beta")
    assert pair.read(pair.alpha, "counted").count("\n") >= 3
    assert f"resource db: {reason}; role web fails on this node" in pair.alpha.log


def test_a_missing_driver_is_reported_by_check_and_by_the_status(pair):
    def check():
        return pair.alpha.command("check", *pair.alpha.options()).stdout

    assert "the replicated data on this node is in state empty" in check()
    pair.fault(pair.alpha, "status", "echo state=fine; exit")
    assert "the replication driver printed an invalid value for status key 'state'" in check()
    (pair.root / "driver").unlink()
    assert any("MISSING" in line and "db driver" in line for line in check().splitlines())
    pair.cluster.start()
    until(lambda: pair.copy(pair.alpha).get("reason") == "unresponsive", "it has no status")
    until(lambda: "No such file" in str(pair.copy(pair.alpha)["detail"]), "the witness says why")
    assert pair.alpha.end() == DONE


def test_a_primary_without_the_lease_is_demoted(pair):
    pair.start().seed().file(pair.beta, "mode").write_text("state=primary\n")
    until(lambda: pair.journal(pair.beta, "demoting"), "the journal has it")
    pair.in_sync(pair.alpha)
    assert pair.calls(pair.beta, "demote")[0].startswith("demote|lease-over|")
    assert not any(member["strays"] for member in pair.w1.status()["members"])


def test_a_restart_and_a_maintenance_keep_the_role_in_place(pair):
    alpha = pair.start().seed().alpha
    pair.fault(alpha, "demote", "exec ./example stop")
    pair.must(pair.w1, "restart", "web")
    pair.in_sync(alpha)
    assert pair.verbs(alpha)[4:7] == ["demote", "start", "promote"]

    pair.must(alpha, "maintenance", "web")
    before = pair.calls(alpha)
    os.kill(pair.server(alpha), signal.SIGKILL)
    pair.logs(
        alpha, "the copy of the data is stopped; this failure is ignored until the maintenance"
    )
    pair.fault(alpha, "status", "echo >>alpha.asked")
    until(lambda: len(pair.read(alpha, "asked")) >= 3, "it is only watched")
    assert pair.calls(alpha) == before
    pair.must(alpha, "maintenance", "web", "--end")
    pair.cluster.owned("beta")


def test_writes_go_on_when_the_replica_is_lost_during_a_maintenance(pair):
    alpha = pair.start().seed().alpha
    pair.must(alpha, "maintenance", "web")
    pair.cut_power(pair.beta)
    until(lambda: "waits-for=\n" in pair.read(alpha, "mode"), "alpha writes alone")


def test_a_changed_parameter_restarts_each_copy_which_is_stopped_as_it_was_started(pair):
    nodes = pair.write("param.v = old\n").start().seed().cluster.nodes
    before = [len(pair.calls(node)) for node in nodes]
    assert "copy of db: restarts" in pair.write("param.v = new\n").reload()
    until(lambda: len(pair.calls(pair.alpha, "promote")) == 2, "alpha is promoted again")
    pair.in_sync(pair.alpha)
    done = [
        [(call.split("|")[0], call.split("|")[3]) for call in pair.calls(node)[count:]]
        for node, count in zip(nodes, before)
    ]
    assert done[0][:4] == [("demote", "old"), ("stop", "old"), ("start", "new"), ("promote", "new")]
    assert [call for call in done[1] if call != ("follow", "old")][:2] == [
        ("stop", "old"),
        ("start", "new"),
    ]


@pytest.mark.parametrize("name", ["alpha", "beta"])
def test_a_push_reaches_the_primary_only_when_the_replica_runs_with_the_file(pair, name):
    alpha, beta = pair.give_own_files().start().seed().cluster.nodes
    pair.reload()  # which keeps a copy of the file to go back to
    for node in alpha, beta:
        pair.fault(node, "start", 'test "$FAILOVERD_PARAM_v" != bad || exec echo a typo')
    push = pair.write("param.v = bad\n").push(getattr(pair, name))
    assert push.returncode == REFUSED, push
    assert "demote" not in pair.verbs(alpha), push
    assert "role web has a failed copy of its data on beta" in push.stderr, push
    assert "the members use the previous configuration" in push.stderr, push
    pair.in_sync(alpha)

    # As DRBD does when it cannot connect to a primary that has the earlier parameters.
    pair.fault(beta, "rebuild", "exit 1")
    pair.fault(
        beta,
        "status",
        'test "$FAILOVERD_PARAM_v" != good || grep -q good alpha.calls || '
        "{ ./example status | sed s/=replica/=diverged/; exit; }",
    )
    pair.fault(beta, "start", "exec ./example start >/dev/null")
    push = pair.write("param.v = good\n").push(getattr(pair, name))
    assert push.returncode == DONE, push
    assert push.stdout.index("beta: uses") < push.stdout.index("alpha: uses")


def test_a_push_is_taken_back_if_the_replica_no_longer_reaches_its_primary(pair):
    alpha, beta = pair.give_own_files().start().seed().cluster.nodes
    pair.reload()
    pair.fault(beta, "follow", 'test "$FAILOVERD_PARAM_v" != bad || { echo no route; exit 1; }')
    push = pair.write("param.v = bad\n").push(alpha, "--timeout", "8s")
    assert push.returncode == REFUSED, push
    assert "role web waits for the copy of its data on beta" in push.stderr, push
    assert "the members use the previous configuration" in push.stderr, push
    pair.in_sync(alpha)


def test_a_copy_that_its_driver_calls_unready_gets_the_role_only_as_the_last_one(pair):
    alpha, beta = pair.start().seed().cluster.nodes
    for node in alpha, beta:
        pair.fault(node, "status", 'echo ready=no; echo "detail=a typo on $it"')
        for member in pair.cluster.members:
            until(
                lambda m=member, n=node: f"db: a typo on {n.name}" in str(m.status()["risks"]),
                f"{member.name} shows it",
            )
            assert member.ask("status").returncode == DEGRADED
    move = pair.w1.ask("move", "web", "beta")
    assert move.returncode == REFUSED and "a typo on beta" in move.stderr, move
    assert "demote" not in pair.verbs(alpha)
    assert "web: cannot tell: beta has a current copy" in pair.w1.ask("what-if", "alpha").stdout
    pair.cut_power(alpha)
    pair.cluster.owned("beta")


def test_a_standby_goes_back_if_a_reload_breaks_its_replica(pair):
    _, beta = pair.give_own_files().start().seed().cluster.nodes
    pair.reload()
    pair.fault(beta, "start", 'test "$FAILOVERD_PARAM_v" != bad || exec echo a typo')
    beta.places["config"].write_text(pair.write("param.v = bad\n").cluster.config.read_text())
    done = beta.command("reload", *beta.options())
    assert done.returncode == REFUSED and "failed copy of its data on beta" in done.stderr, done
    until(lambda: pair.copy(beta).get("state") == "in-sync", "the replica is back")


def test_a_push_that_is_repeated_still_waits_for_the_replica(pair):
    alpha, beta = pair.give_own_files().start().seed().cluster.nodes
    pair.reload()
    pair.fault(beta, "start", 'test "$FAILOVERD_PARAM_v" != bad || exec echo a typo')
    beta.places["config"].write_text(pair.write("param.v = bad\n").cluster.config.read_text())
    assert beta.command("reload", "--force", *beta.options()).returncode == DONE
    until(lambda: pair.copy(beta).get("state") == "broken", "beta does not start")
    push = pair.push(alpha)
    assert "role web has a failed copy of its data on beta" in push.stderr, push
    assert "demote" not in pair.verbs(alpha), push


def test_a_renamed_resource_leaves_its_copy_alone_until_that_has_stopped(pair):
    nodes, config = pair.start().seed().cluster.nodes, pair.cluster.config
    for node in nodes:
        pair.fault(node, "stop", 'sleep 1; ./example stop; touch "$it.ended"; exit')
        pair.fault(
            node, "status", 'test "$FAILOVERD_RESOURCE" = db -o -e "$it.ended" || touch "$it.early"'
        )
    config.write_text(config.read_text().replace("= db,", "= sql,").replace(" db]", " sql]"))
    pair.reload()
    for node in nodes:
        pair.logs(node, "resource db: this node's copy of the data is stopped")
    assert not list(pair.root.glob("*.early"))
    until(lambda: len(pair.calls(pair.alpha, "promote")) == 2, "alpha is promoted again")
    pair.in_sync(pair.alpha)
    assert "fails on this node" not in pair.alpha.log


def test_a_reload_that_removes_a_node_or_the_resource_stops_the_copy(pair):
    alpha, beta = pair.start().seed().cluster.nodes
    assert "copy of db: stopped" in pair.write(nodes="alpha").reload(beta, alpha, pair.w1)
    pair.logs(beta, "resource db: this node's copy of the data is stopped")
    assert pair.is_primary(alpha) and not runs(pair.server(beta))
    pair.remove().reload()
    pair.logs(alpha, "resource db: this node's copy of the data is stopped")
    assert pair.verbs(alpha)[-2:] == ["demote", "stop"]
    pair.cluster.owned()


def test_a_reload_that_adds_the_resource_says_so_and_leaves_a_running_database_alone(pair):
    pair.remove().cluster.start().owned("alpha")
    pair.fault(pair.alpha, "status", "echo state=primary; exit")
    pair.write()
    push = pair.alpha.command("config", "push", *pair.alpha.options(), "--", "/bin/false", "%m")
    assert push.returncode == REFUSED and "is down until `failoverd seed" in push.stderr, push
    assert pair.alpha.command("reload", *pair.alpha.options()).returncode == REFUSED
    assert "down until `failoverd seed web NODE`" in pair.reload(options=["--force"])
    until(
        lambda: (
            pair.role().get("phase") != "up"
            and not any(
                node["phase"] in ("up", "starting", "stopping") for node in pair.role()["nodes"]
            )
        ),
        "down",
    )
    assert pair.alpha.end() == DONE
    assert not pair.calls(pair.alpha)


def test_a_role_that_was_stopped_for_the_change_is_seeded_and_started(pair):
    pair.remove().cluster.start().owned("alpha").all_ready()
    pair.must(pair.w1, "stop", "web")
    pair.write().reload()
    until(lambda: pair.copy(pair.alpha).get("driver_state"), "its driver has answered")
    pair.must(pair.beta, "seed", "web", "alpha")
    pair.must(pair.w1, "start", "web")
    pair.in_sync(pair.alpha)


def test_a_reload_demands_no_seed_of_a_role_that_may_have_had_one(pair):
    config = pair.start().seed().cluster.config
    pair.must(pair.w1, "stop", "web")
    config.write_text(config.read_text().replace("[role web]", "[role www]"))
    pair.reload(options=["--force"])
    assert "unless a role of this name was seeded before" in pair.write().reload()
    pair.must(pair.w1, "start", "web")
    pair.in_sync(pair.alpha)


def test_the_status_shows_what_the_driver_says_of_a_copy_in_sync(pair):
    pair.start().seed()
    for node in pair.cluster.nodes:
        pair.fault(node, "status", 'echo "detail=$it has a typo"')
    until(
        lambda: (
            {
                "web: the replicated data on alpha is primary: alpha has a typo",
                "web: the replicated data on beta is in sync: beta has a typo",
            }
            <= set(pair.w1.status()["warnings"])
        ),
        "the witness warns",
    )


def test_a_move_without_quorum_says_so(pair):
    beta = pair.start().seed().beta
    pair.cut_power(pair.alpha)
    pair.w1.kill()
    until(lambda: not beta.status()["quorum"]["seen"], "beta has no quorum")
    for words in [], ["--accept-data-loss"]:
        until(
            lambda w=words: "no quorum here" in beta.ask("move", "web", "beta", *w).stderr,
            "the refusal says why",
        )


def test_a_secret_file_does_not_hide_the_reason_of_a_failure(pair):
    secret = pair.root / "secret"
    secret.write_text("of the replication\n")
    secret.chmod(0o600)
    pair.fault(pair.beta, "rebuild", "echo wrong password; exit 1")
    pair.write(f"secret_files = FAILOVERD_SECRET={secret}\n").start()
    pair.must(pair.beta, "seed", "web", "alpha")
    until(lambda: "wrong password" in pair.copy(pair.beta)["text"], "the status quotes it")
    pair.logs(pair.beta, "wrong password")


def test_cleanup_demotes_and_stops_what_a_dead_daemon_has_left(pair):
    alpha = pair.start().seed().alpha
    alpha.kill()
    pair.fault(alpha, "demote", './example "$1"; exit 1')
    pair.fault(alpha, "stop", "exit 0")
    result = alpha.command("cleanup", *alpha.options())
    assert result.returncode == DONE, result
    assert pair.calls(alpha)[-2:] == ["demote|lease-over||", "stop|lease-over||"]
    assert not runs(pair.server(alpha)) and not list((alpha.path / "run").glob("left.*"))


def test_cleanup_reports_a_demotion_that_failed_and_ends_the_server_all_the_same(pair):
    alpha = pair.start().seed().alpha
    alpha.kill()
    pair.fault(alpha, "demote", "exit 0")
    assert "it still runs" in alpha.command("cleanup", *alpha.options()).stderr
    assert not runs(pair.server(alpha))


def test_the_secret_is_the_same_on_all_nodes_and_is_shown_nowhere(pair):
    for node in pair.cluster.nodes:
        pair.fault(node, "start", 'echo "$FAILOVERD_SECRET" | tee $it.secret')
        pair.fault(node, "status", 'echo "detail=with $FAILOVERD_SECRET"')
    pair.fault(pair.beta, "follow", 'echo "refused: $FAILOVERD_SECRET"; exit 1')
    pair.start().must(pair.beta, "seed", "web", "alpha")
    pair.logs(pair.beta, "follow failed")
    secret = pair.read(pair.alpha, "secret").strip()
    assert len(secret) == 32 and secret == pair.read(pair.beta, "secret").strip()
    bundle = pair.root / "bundle.tar"
    pair.beta.command("bundle", bundle, *pair.beta.options())
    with tarfile.open(bundle) as archive:
        shown = [archive.extractfile(one).read() for one in archive if one.isfile()]
    for member in pair.cluster.members:
        shown += [member.log.encode(), json.dumps(member.status()).encode()]
        shown += [
            one.read_bytes()
            for one in (member.path / "state").rglob("*")
            if one.is_file() and (member is pair.w1 or not one.name.startswith("secret.db"))
        ]
    shown += [(node.path / "run" / "left.copy.db").read_bytes() for node in pair.cluster.nodes]
    assert not any(secret.encode() in text or bytes.fromhex(secret) in text for text in shown)


def test_a_promotion_that_makes_progress_outlasts_the_start_timeout(pair):
    pair.write("start_timeout = 2s\n").start().seed()
    pair.fault(pair.beta, "promote", "for i in $(seq 25); do echo progress=$i; sleep 0.2; done")
    said = pair.must(pair.w1, "move", "web", "beta", "--wait")
    pair.in_sync(pair.beta)
    assert len(pair.calls(pair.beta, "promote")) == 1
    for text in said, pair.beta.log:
        assert re.search(r"for resource db: starting for \d+ s: \d+\n", text), text


def test_the_progress_of_a_start_that_outlasts_its_verb_is_shown_and_logged(pair):
    pair.start().seed()
    facts = "echo state=starting; echo id=$FAILOVERD_DATA_ID; echo progress=recovery $$; exit"
    pair.fault(pair.beta, "status", facts)
    until(lambda: "start: recovery" in pair.w1.ask("status").stdout, "the witness shows it")
    pair.logs(pair.beta, "resource db: start: recovery")
    pair.mend(pair.beta, "status")
    until(lambda: "recovery" not in pair.w1.ask("status").stdout, "it is over")


def test_a_primary_recovers_from_one_crash_in_place_but_not_from_a_series(pair):
    pair.start().seed()
    crash = "once status; printf 'state=replica\\nrecovering=yes\\n' >$it.mode"
    pair.fault(pair.alpha, "status", crash)
    until(lambda: len(pair.calls(pair.alpha, "promote")) == 2, "it is promoted again")
    pair.in_sync(pair.alpha)
    assert not pair.calls(pair.alpha, "demote")
    pair.fault(pair.alpha, "status", crash)
    pair.in_sync(pair.beta)


def test_a_recovery_that_does_not_end_is_a_failure(pair):
    pair.write("start_timeout = 2s\n").start().seed()
    crash = "once status; printf 'state=starting\\nrecovering=yes\\n' >$it.mode"
    pair.fault(pair.alpha, "status", crash)
    pair.in_sync(pair.beta)
    assert "is recovering from a crash" in pair.alpha.log


def test_a_move_prints_the_warning_of_the_primary(pair):
    pair.start().seed()
    pair.fault(pair.alpha, "status", "echo detail=a move empties the cache")
    until(lambda: pair.copy(pair.alpha)["detail"], "the witness has the warning")
    for option in "--dry-run", "--wait":
        assert "a move empties the cache" in pair.must(pair.w1, "move", "web", "beta", option)

# SPDX-License-Identifier: Apache-2.0
"""Redis and a directory under real daemons: what is acknowledged before a planned move is there
after it, a failure costs at most max_lag, and no copy is made from an empty or a stale side."""

import os
import shutil
import signal
import subprocess
import threading

import pytest

from lab import Role, boottime, paths
from lab.status import wait_in_sync

VIP, ROLE = "10.77.0.100", "store"
MAX_LAG_S, PATIENCE = 4, 60


class Store:
    """Numbered items in a replicated resource. Each node has its own `data` at the same path."""

    def __init__(self, make):
        if missing := [name for name in self.programs if not shutil.which(name)]:
            pytest.skip(f"not installed: {', '.join(missing)}")
        self.cluster = cluster = make(timing="lan")
        self.data = cluster.lab.directory / "data"
        self.data.mkdir()
        self.resource = {
            "type": "replicated",
            "driver": paths.DRIVERS / self.driver,
            "max_lag": f"{MAX_LAG_S}s",
            "user": "root",
            **self.params(),
        }
        cluster.roles.append(Role(ROLE, others=("data", "ip")))
        cluster.add_section("resource", "data", self.resource)
        cluster.add_section(
            "resource", "ip", {"type": "vip", "address": f"{VIP}/24", "interface": "eth0"}
        )
        for name in cluster.nodes:
            self.disk(name).mkdir()
            self.mount(name)

    def disk(self, name):
        return self.cluster.members[name].directory / "disk"

    def mount(self, name):
        self.cluster.inside(name, ["mount", "--bind", self.disk(name), self.data])

    def power_on(self, name):
        self.cluster.power_on(name, start=False)
        self.mount(name)
        self.cluster.start(name)

    def seed(self):
        self.cluster.start_all()
        self.cluster.settle()
        self.cluster.must("alpha", "seed", ROLE, "alpha", "--wait")
        self.wait_in_sync()
        assert self.put("alpha", 0)
        self.wait_copied("beta", 0)
        return self

    def wait_in_sync(self):
        return wait_in_sync(self.cluster, ROLE, self.cluster.nodes, PATIENCE)

    def wait_copied(self, name, item):
        self.cluster.wait_for(lambda: item in self.items(name), f"{name} has {item}", PATIENCE)

    def copy(self, name, seen_by):
        [role] = self.cluster.status(seen_by).json["roles"]
        return next(copy for copy in role["replication"]["copies"] if copy["member"] == name)

    def wait_copy(self, name, state, seen_by):
        self.cluster.wait_for(
            lambda: self.cluster.status(seen_by) and self.copy(name, seen_by)["state"] == state,
            f"the copy of {name} is {state}",
            PATIENCE,
        )

    def has_aside(self, name, item):
        return any(self.is_in(path, item) for path in self.disk(name).glob("*/aside/diverged-*/*"))


class Redis(Store):
    driver, programs = "redis", ("redis-server", "redis-cli")

    def params(self):
        config = self.cluster.lab.directory / "redis.conf"
        config.write_text(
            f"dir {self.data}\nrequirepass secret\nappendonly yes\nrdbcompression no\n"
        )
        return {"param.config": config}

    def ask(self, name, address, *command):
        host = self.cluster.members[name].host
        return subprocess.run(
            [
                paths.tool("host"),
                "plumb",
                str(host.pid),
                "timeout",
                "5",
                "redis-cli",
                "--no-auth-warning",
                "-a",
                "secret",
                "-h",
                address,
                *command,
            ],
            capture_output=True,
            text=True,
        ).stdout

    def put(self, name, item):
        return self.ask(name, "127.0.0.1", "set", f"item-{item}", "1").strip() == "OK"

    def put_as_client(self, item):
        return self.ask("w1", VIP, "set", f"item-{item}", "1").strip() == "OK"

    def items(self, name):
        return {
            int(word[5:])
            for word in self.ask(name, "127.0.0.1", "keys", "*").split()
            if word.startswith("item-")
        }

    def is_in(self, path, item):
        return path.is_file() and f"item-{item}".encode() in path.read_bytes()


class Directory(Store):
    driver, programs = "directory", ("rsync", "stunnel4")

    def params(self):
        return {"param.path": self.data, "param.interval": 0.5}

    def put(self, name, item):
        return (self.disk(name) / f"item-{item}").write_text("1")

    def put_as_client(self, item):
        """As a service of the role would: it counts if the address was there before and after."""

        def holders():
            return [
                name
                for name in self.cluster.nodes
                if self.cluster.members[name].host.is_on() and self.has_address(name)
            ]

        return any(self.put(name, item) and self.has_address(name) for name in holders())

    def has_address(self, name):
        try:
            with open(f"/proc/{self.cluster.members[name].host.pid}/net/fib_trie") as routes:
                return f"-- {VIP}\n" in routes.read()
        except OSError:
            return False

    def items(self, name):
        return {int(entry[5:]) for entry in os.listdir(self.disk(name)) if entry[0] != "."}

    def is_in(self, path, item):
        return path.name == f"item-{item}"


class Writer(threading.Thread):
    def __init__(self, store, period=0.05):
        super().__init__()
        self.store, self.period, self.is_over = store, period, threading.Event()
        self.acknowledged = {}  # item: when

    def run(self):
        item = 0
        while not self.is_over.wait(self.period):
            item += 1
            if self.store.put_as_client(item):
                self.acknowledged[item] = boottime()

    def wait_more(self, count=5):
        wanted = len(self.acknowledged) + count
        self.store.cluster.wait_for(lambda: len(self.acknowledged) >= wanted, "writes", PATIENCE)

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.is_over.set()
        self.join()


@pytest.fixture(params=[Redis, Directory])
def store(request, make):
    return request.param(make).seed()


def test_planned_moves_lose_nothing(store):
    with Writer(store) as writer:
        for target in ("beta", "alpha") * 2:
            writer.wait_more()
            store.cluster.must("alpha", "move", ROLE, target, "--wait")
            writer.wait_more()
            assert store.wait_in_sync() == target
    assert set(writer.acknowledged) - store.items("alpha") == set()
    assert list(store.cluster.lab.directory.glob("*/disk/*/aside/*")) == []


def test_a_power_cut_loses_at_most_max_lag_and_the_old_primary_keeps_the_rest(store):
    cluster = store.cluster
    with Writer(store) as writer:
        began = boottime()
        cluster.wait_for(lambda: boottime() > began + MAX_LAG_S + 1, "old writes", PATIENCE)
        cut = boottime()
        cluster.isolate("alpha")
        assert store.put("alpha", 999999)
        cluster.power_off("alpha")
        cluster.heal()
        cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)
        writer.wait_more()
    lost = set(writer.acknowledged) - store.items("beta")
    assert min(writer.acknowledged.values()) < cut - MAX_LAG_S
    assert [item for item in lost if writer.acknowledged[item] < cut - MAX_LAG_S] == []
    store.power_on("alpha")
    assert store.wait_in_sync() == "beta"
    assert store.items("alpha") == store.items("beta")
    assert store.has_aside("alpha", 999999)
    assert not store.copy("alpha", "beta")["kept_aside"], "this loss is the expected one"


def test_the_lag_is_shown_in_bytes_only_where_the_driver_counts_them(store):
    copy = store.cluster.wait_for(
        lambda: (copy := store.copy("beta", "w1"))["lag_ms"] is not None and copy, "lag", PATIENCE
    )
    assert (copy["lag_bytes"] is not None) == ("bytes" in copy["text"]) == (store.driver == "redis")


def test_both_nodes_come_back_after_a_power_cut(store):
    for name in store.cluster.nodes:
        store.cluster.power_off(name)
    for name in store.cluster.nodes:
        store.power_on(name)
    store.wait_in_sync()
    assert store.items("alpha") == store.items("beta") == {0}


def test_a_primary_that_comes_back_empty_is_filled_from_its_replica(store):
    store.cluster.power_off("alpha")
    shutil.rmtree(store.disk("alpha"))
    store.disk("alpha").mkdir()
    store.power_on("alpha")
    assert store.wait_in_sync() == "beta"
    assert store.items("alpha") == store.items("beta") == {0}


def test_a_primary_whose_disk_is_emptied_while_it_runs_gives_the_role_up(store):
    for entry in sorted(store.disk("alpha").iterdir()):
        shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
    store.cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)
    assert store.items("beta") == {0}
    store.wait_copied("alpha", 0)


def test_a_stale_copy_starts_only_by_command_and_the_newer_data_is_kept(store):
    cluster = store.cluster
    cluster.power_off("beta")
    store.wait_copy("beta", "stale", "alpha")
    assert store.put("alpha", 1)
    cluster.power_off("alpha")
    store.power_on("beta")
    store.wait_copy("beta", "stale", "beta")
    cluster.wait_for(lambda: cluster.status("beta").may_vote, "beta votes", PATIENCE)
    assert cluster.holds_for(2 * cluster.promise, lambda: cluster.owner(ROLE, "beta") is None)
    assert not store.put_as_client(2)
    cluster.must("beta", "move", ROLE, "beta", "--accept-data-loss", "--wait")
    store.power_on("alpha")
    assert store.wait_in_sync() == "beta"
    assert store.items("alpha") == store.items("beta") == {0}
    assert any(store.is_in(path, 1) for path in store.disk("alpha").glob("*/aside/foreign-*/**/*"))
    assert store.copy("alpha", "beta")["kept_aside"] and not cluster.status("beta").json["healthy"]
    cluster.must("beta", "clear", ROLE)
    cluster.wait_for(lambda: cluster.status("beta").json["healthy"], "it is cleared", PATIENCE)


def test_a_replica_that_receives_nothing_leaves_the_set_and_returns(store):
    """Its node is well: only the lag can show it."""
    host = store.cluster.members["beta"].host
    host.plumb(
        ["nft", "-f", "-"],
        """table inet stall {
        chain input {
            type filter hook input priority 0
            iifname "eth0" tcp sport { 16379, 7873 } drop
        }\n}""",
    )
    assert store.put("alpha", 1)
    store.cluster.wait_log("alpha", "the copy on beta is stale", timeout=PATIENCE)
    assert store.copy("beta", "alpha")["state"] != "in-sync" and store.items("beta") == {0}
    host.plumb(["nft", "delete", "table", "inet", "stall"])
    assert store.wait_in_sync() == "alpha"
    store.wait_copied("beta", 1)


def test_a_replica_that_is_promoted_by_hand_is_demoted_and_kept_aside(make):
    store = Redis(make).seed()
    assert store.ask("beta", "127.0.0.1", "replicaof", "no", "one").strip() == "OK"
    assert store.put("alpha", 1)
    store.wait_copied("beta", 1)
    assert store.wait_in_sync() == "alpha"
    assert store.has_aside("beta", 0)


def test_a_replica_that_crashes_before_it_has_saved_a_resynchronization_is_not_promoted(make):
    store = Redis(make).seed()
    cluster = store.cluster
    store.ask("beta", "127.0.0.1", "config", "set", "rdb-key-save-delay", str(10**9))
    # A write beyond these limits ends the connection, and does not stay in the backlog.
    store.ask(
        "alpha",
        "127.0.0.1",
        "config",
        "set",
        "repl-backlog-size",
        "16kb",
        "client-output-buffer-limit",
        "replica 32kb 0 0",
    )
    store.ask(
        "alpha",
        "127.0.0.1",
        "eval",
        "for i = 1, 9 do redis.call('set', 'large', string.rep('x', 99999)) end",
        "0",
    )
    assert store.put("alpha", 1)
    store.wait_copied("beta", 1)
    assert "aof_rewrite_in_progress:1" in store.ask("beta", "127.0.0.1", "info").split()
    store.wait_in_sync()
    for name in cluster.nodes:
        cluster.power_off(name)
    store.power_on("beta")
    cluster.wait_for(
        lambda: (status := cluster.status("beta")) and status.may_vote, "beta votes", PATIENCE
    )
    assert cluster.holds_for(2 * cluster.promise, lambda: cluster.owner(ROLE, "beta") is None)
    store.power_on("alpha")
    assert store.wait_in_sync() == "alpha"
    assert store.items("alpha") == store.items("beta") == {0, 1}


def rebuild_restored_copy(cluster, name, primary):
    cluster.wait_up(ROLE, primary, seen_by=name, timeout=PATIENCE)
    assert "it is a restored backup" in cluster.command(name, "status", ROLE)[1]
    cluster.must(name, "rebuild", ROLE, name, timeout=PATIENCE)


def test_a_directory_that_was_restored_from_a_backup_is_not_promoted(make):
    store = Directory(make).seed()
    cluster, backup = store.cluster, store.cluster.lab.directory / "backup"
    subprocess.run(["cp", "-a", store.disk("alpha"), backup], check=True)
    assert store.put("alpha", 1)
    store.wait_copied("beta", 1)
    position = int((backup / ".failoverd/mark").read_text().split()[2])
    cluster.wait_for(lambda: store.copy("beta", "beta")["position"] > position, "the pass is over")
    cluster.power_off("alpha")
    shutil.rmtree(store.disk("alpha"))
    backup.rename(store.disk("alpha"))
    store.power_on("alpha")
    rebuild_restored_copy(cluster, "alpha", "beta")
    assert store.wait_in_sync() == "beta"
    assert store.items("alpha") == store.items("beta") == {0, 1}


def test_the_data_of_a_stopped_role_moves_to_another_directory(make):
    """As "Moving the data" in failoverd-replication(7) says."""
    store = Directory(make).seed()
    cluster, new = store.cluster, {}
    cluster.must("alpha", "stop", ROLE)
    assert store.put("alpha", 1)
    for name in cluster.nodes:
        (store.disk(name) / "new").mkdir()
        new[name] = store.disk(name) / "new"
    for entry in store.disk("alpha").iterdir():
        if entry != new["alpha"]:
            entry.rename(new["alpha"] / entry.name)
    cluster.add_section("resource", "data", {**store.resource, "param.path": store.data / "new"})
    for name in reversed(cluster.members):
        cluster.must(name, "reload")
    store.disk = new.get
    cluster.must("alpha", "start", ROLE)
    assert store.wait_in_sync() == "alpha"
    assert store.items("alpha") == store.items("beta") == {0, 1}


def stop_and_delete(store, name, *items):
    """Deletes files while the role and the daemons of its nodes are stopped."""
    assert store.put("alpha", 1)
    store.cluster.must("alpha", "stop", ROLE)
    store.wait_copied("beta", 1)
    for node in store.cluster.nodes:
        store.cluster.end_daemon(node, signal.SIGTERM)
    for item in items:
        (store.disk(name) / f"item-{item}").unlink()


@pytest.mark.parametrize("items", [(1,), (0, 1)], ids=["one", "all"])
def test_a_directory_that_has_lost_files_while_it_was_idle_gets_them_back(make, items):
    store = Directory(make).seed()
    stop_and_delete(store, "alpha", *items)
    store.cluster.start(*store.cluster.nodes)
    store.cluster.wait_for(lambda: store.cluster.status("w1").is_ready(ROLE, "beta"), "beta is up")
    store.cluster.wait_for(
        lambda: store.copy("alpha", "w1")["driver_state"] in ("replica", "diverged", "empty"),
        "alpha has looked at its copy",
    )
    store.cluster.must("w1", "start", ROLE)
    assert store.wait_in_sync() == "beta"
    store.wait_copied("alpha", 1)
    assert store.items("alpha") == store.items("beta") == {0, 1}


def test_files_that_the_only_available_directory_has_lost_are_kept_and_reported(make):
    store = Directory(make).seed()
    stop_and_delete(store, "beta", 1)
    store.cluster.start("beta")
    store.cluster.settle()
    store.cluster.must("w1", "start", ROLE)
    store.cluster.wait_up(ROLE, "beta", timeout=PATIENCE)
    store.cluster.start("alpha")
    assert store.wait_in_sync() == "beta"
    assert store.has_aside("alpha", 1) and store.copy("alpha", "beta")["kept_aside"]


def test_a_restored_append_only_file_gives_way_to_the_newer_copy_after_a_cold_start(make):
    store = Redis(make).seed()
    cluster, backup = store.cluster, store.cluster.lab.directory / "backup"
    log = store.disk("alpha") / "appendonlydir"
    shutil.copytree(log, backup, ignore=shutil.ignore_patterns("*.new"))
    assert store.put("alpha", 1)
    cluster.pass_time(MAX_LAG_S)  # a younger write may be lost
    for name in cluster.members:
        cluster.power_off(name)
    shutil.rmtree(log)
    backup.rename(log)
    cluster.power_on("w1")
    for name in cluster.nodes:
        store.power_on(name)
    rebuild_restored_copy(cluster, "alpha", "beta")
    assert store.wait_in_sync() == "beta"
    store.wait_copied("alpha", 1)


def test_an_orderly_shutdown_of_one_node_after_the_other_keeps_nothing_aside(store):
    cluster = store.cluster
    cluster.end_daemon("alpha", signal.SIGTERM)
    cluster.wait_up(ROLE, "beta", timeout=PATIENCE)
    assert store.put("beta", 1)
    cluster.end_daemon("beta", signal.SIGTERM)
    cluster.start(*cluster.nodes)
    assert store.wait_in_sync() == "beta"
    store.wait_copied("alpha", 1)
    assert not store.copy("alpha", "beta")["kept_aside"]


@pytest.mark.parametrize("persistence", ["appendonly yes", 'save ""'])
def test_a_restart_of_all_copies_gives_each_redis_its_new_settings(make, persistence):
    store = Redis(make)
    config = store.resource["param.config"]
    config.write_text(config.read_text().replace("appendonly yes", persistence))
    store.seed()
    config.write_text(config.read_text() + "maxmemory 77000000\n")
    store.cluster.must("w1", "restart", ROLE, "--all-copies", timeout=PATIENCE)
    assert store.wait_in_sync() == "alpha"
    for name in store.cluster.nodes:
        assert "77000000" in store.ask(name, "127.0.0.1", "config", "get", "maxmemory")
        assert store.items(name) == {0}

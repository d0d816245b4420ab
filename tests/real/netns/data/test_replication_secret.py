# SPDX-License-Identifier: Apache-2.0
"""Only the nodes of a role can copy its data from Redis, a directory or PostgreSQL, and the drivers
follow a change of the replication secret."""

import functools
import hashlib
import re
import shutil
import signal

import pytest
from real.netns.data import test_async_copies as asynchronous

from lab import base, postgresql

PATIENCE = postgresql.PATIENCE


class Postgres:
    """Gives PostgreSQL the interface of the asynchronous stores. Items are put in order."""

    def __init__(self, make):
        self.cluster = cluster = make(postgresql.PostgresCluster)
        self.resource, self.disk = cluster.resource, cluster.disk
        self.wait_in_sync = cluster.wait_in_sync

    def seed(self):
        self.cluster.boot().seed().commit(1)
        return self

    def put(self, name, _item):
        self.cluster.commit(1, name)
        return True

    def items(self, name):
        return set(range(self.cluster.count(name)))

    def wait_copied(self, name, item):
        self.cluster.wait_for(lambda: item in self.items(name), f"{name} has {item}", PATIENCE)


STORES = [asynchronous.Redis, asynchronous.Directory, Postgres]
each_store = pytest.mark.parametrize("kind", STORES)


def resource_name(store):
    return store.cluster.roles[0].others[0]


def secret_file(store, name):
    return store.cluster.members[name].directory / "state" / f"secret.{resource_name(store)}"


def secret_of(store, name):
    store.cluster.wait_for(secret_file(store, name).exists, f"{name} has stored the secret")
    return secret_file(store, name).read_text()[:32]


def derived_secret(store):
    """The secret that version 0.9.0 derived from the configuration."""
    return hashlib.blake2b(
        f"FAILOVERD_SECRET {resource_name(store)}".encode(),
        key=base.DIGEST_KEY.encode(),
        digest_size=16,
    ).hexdigest()


def run_driver(store, name, verb, **variables):
    """Runs a verb on that machine without the daemon. Returns its exit code and its output."""
    cluster = store.cluster
    variables.update(
        {"PARAM_" + key[6:]: value for key, value in store.resource.items() if key[:6] == "param."},
        NODE=name,
        RESOURCE=resource_name(store),
        NODES=" ".join(f"{node}={cluster.switch.ports[node][0].ipv4}" for node in cluster.nodes),
    )
    user = store.resource["user"]
    as_user = ["setpriv", "--reuid", user, "--regid", user, "--init-groups"] * (user != "root")
    return cluster.members[name].host.run(
        [
            *as_user,
            "env",
            "-C",
            "/",
            *(f"FAILOVERD_{key}={text}" for key, text in variables.items()),
            store.resource["driver"],
            verb,
        ]
    )


class Intruder:
    """A machine with an empty disk that has taken the address of the replica, so that only the
    secret keeps it from the data. It uses the driver as its client."""

    def __init__(self, store, primary="alpha", replica="beta"):
        self.store, self.primary, self.name = store, primary, replica
        self.data_id = re.search(r"\bid=(\w{8})", run_driver(store, primary, "status")[1])[1]
        store.cluster.end_daemon(replica, signal.SIGTERM)
        store.cluster.power_off(replica)
        shutil.rmtree(store.disk(replica))
        store.cluster.power_on(replica, start=False)
        if not isinstance(store, Postgres):
            store.disk(replica).mkdir()
            store.mount(replica)

    def gets_data(self, secret):
        run_driver(
            self.store,
            self.name,
            "rebuild",
            SECRET=secret,
            PRIMARY=self.primary,
            DATA_ID=self.data_id,
        )
        return f"id={self.data_id}" in run_driver(self.store, self.name, "status")[1]


def restart_all(store, meanwhile):
    """Stops all daemons, calls the function, and starts them. Returns primary and replica."""
    cluster = store.cluster
    for name in "beta", "alpha", "w1":
        cluster.end_daemon(name, signal.SIGTERM)
    meanwhile()
    cluster.start_all()
    primary = store.wait_in_sync()
    return sorted(cluster.nodes, key=lambda name: name != primary)


@pytest.mark.parametrize("kind", [pytest.param(STORES[0], marks=pytest.mark.ci), *STORES[1:]])
def test_nothing_that_a_witness_has_opens_the_data(make, kind):
    store = kind(make).seed()
    intruder = Intruder(store)
    assert not intruder.gets_data(derived_secret(store))
    assert not intruder.gets_data(base.DIGEST_KEY)
    secret = secret_of(store, "alpha")
    assert intruder.gets_data(secret), "the intruder has lacked only the secret"
    store.cluster.end_daemon("w1", signal.SIGTERM)
    for file in store.cluster.members["w1"].directory.rglob("*"):
        content = file.read_bytes() if file.is_file() else b""
        assert secret.encode() not in content and bytes.fromhex(secret) not in content, file


@each_store
def test_data_with_the_secret_of_version_0_9_0_replicates_and_that_secret_is_void(make, kind):
    store = kind(make)
    cluster, old = store.cluster, store.cluster.lab.directory / "old-secret"
    old.touch(0o600)
    old.write_text(derived_secret(store))
    cluster.add_section(
        "resource",
        resource_name(store),
        {**store.resource, "secret_files": f"FAILOVERD_SECRET={old}"},
    )
    store.seed()

    def upgrade():
        cluster.add_section("resource", resource_name(store), store.resource)
        for name in cluster.nodes:
            secret_file(store, name).unlink(missing_ok=True)

    primary, replica = restart_all(store, upgrade)
    assert store.put(primary, 1)
    store.wait_copied(replica, 1)
    assert store.items(replica) == {0, 1}
    assert not cluster.members[replica].daemon.said("rebuilding it", 0)
    intruder = Intruder(store, primary, replica)
    assert not intruder.gets_data(derived_secret(store))
    assert intruder.gets_data(secret_of(store, primary))


@each_store
def test_a_node_that_is_removed_from_the_role_gets_no_more_data(make, kind):
    """The daemon of gamma is killed, so its server stays connected and keeps the old secret."""
    store = kind(functools.partial(make, nodes=3))
    cluster, role = store.cluster, store.cluster.roles[0]
    cluster.add_section("resource", resource_name(store), {**store.resource, "copies": 3})
    store.seed().wait_copied("gamma", 0)
    cluster.end_daemon("gamma")
    role.nodes = ["alpha", "beta"]
    cluster.add_section("resource", resource_name(store), store.resource)
    for name in "alpha", "beta", "w1":
        cluster.must(name, "reload")
    gamma = cluster.switch.ports["gamma"][0].ipv4
    cluster.wait_for(
        lambda: gamma not in cluster.inside("alpha", ["ss", "-Htn"]),
        "the primary has disconnected gamma",
        PATIENCE,
    )
    assert store.put("alpha", 1)
    store.wait_copied("beta", 1)
    assert cluster.holds_for(3, lambda: store.items("gamma") == {0})
    intruder = Intruder(store)
    assert not intruder.gets_data(secret_of(store, "gamma"))


@each_store
def test_running_servers_follow_the_new_secret_of_a_new_key(make, kind):
    store = kind(make).seed()
    cluster, old = store.cluster, secret_of(store, "alpha")
    cluster.keys["beta"].append(cluster.make_key("beta", "next.key"))
    cluster.write_configuration()
    for name in cluster.members:
        cluster.must(name, "reload")
    cluster.wait_for(
        lambda: secret_of(store, "beta") == secret_of(store, "alpha") != old,
        "both have a new secret",
    )
    if kind is asynchronous.Redis:  # its server logs in again without any verb
        run_driver(store, "alpha", "status", SECRET=secret_of(store, "alpha"))
        store.ask("alpha", "127.0.0.1", "client", "kill", "type", "replica")
    assert store.put("alpha", 1)
    store.wait_copied("beta", 1)
    store.wait_in_sync()
    cluster.must("alpha", "move", cluster.roles[0].name, "beta", "--wait")
    assert store.wait_in_sync() == "beta" and store.items("beta") == {0, 1}
    assert not Intruder(store, "beta", "alpha").gets_data(old)


@each_store
def test_a_primary_is_demoted_and_stopped_without_the_secret(make, kind):
    """The cleanup after a dead daemon has no secret."""
    store = kind(make).seed()
    store.cluster.must("alpha", "drain", "beta")
    store.cluster.end_daemon("alpha")
    for verb, states in ("demote", ("replica", "stopped")), ("stop", ("stopped",)):
        code, text = run_driver(store, "alpha", verb, SECRET="", REASON="lease-over")
        assert code == 0 and re.search(r"state=(\w+)", text)[1] in states, text


def test_the_user_of_a_driver_reads_no_file_of_the_daemon(make):
    store = Postgres(make).seed()
    alpha = store.cluster.members["alpha"]

    def read(name):
        return alpha.host.run(
            [
                "setpriv",
                "--reuid=postgres",
                "--regid=postgres",
                "--init-groups",
                "env",
                "LC_ALL=C",
                "wc",
                "-c",
                alpha.directory / name,
            ]
        )

    assert secret_of(store, "alpha") and read("failoverd.ini")[0] == 0
    for name in "node.key", "state/state", secret_file(store, "alpha"):
        assert "Permission denied" in read(name)[1], name


def test_a_lying_witness_neither_gets_the_secret_nor_plants_one(make):
    store = asynchronous.Redis(make).seed()
    cluster, secret = store.cluster, secret_of(store, "alpha")
    cluster.give_key_to_thief("w1", "secrets", rate=200)
    store.wait_in_sync()
    cluster.give_key_to_thief("beta", "secrets", rate=20)
    cluster.wait_log("beta", "thief: got a secret")  # the same request works for a node
    cluster.take_key_back("beta")
    store.wait_in_sync()
    cluster.must("alpha", "move", asynchronous.ROLE, "beta", "--wait")
    assert store.wait_in_sync() == "beta"
    assert "thief: got a secret" not in cluster.log("w1")
    assert secret_of(store, "alpha") == secret_of(store, "beta") == secret


def test_a_replica_says_that_it_waits_for_the_secret_and_asks_until_it_has_it(make):
    store = asynchronous.Redis(make)
    cluster, beta = store.cluster, store.cluster.members["beta"].host
    # A request has 25 bytes, its envelope 49, and the head of UDP 8. Heartbeats are longer.
    beta.plumb(
        ["nft", "-f", "-"],
        """table inet loss {
        chain output {
            type filter hook output priority 0
            udp length 82 drop
        }\n}""",
    )
    cluster.start_all()
    cluster.settle()
    cluster.must("alpha", "seed", asynchronous.ROLE, "alpha")
    cluster.wait_for(
        lambda: "for the replication secret" in cluster.command("w1", "status")[1],
        "the witness shows why beta has no copy",
        PATIENCE,
    )
    beta.plumb(["nft", "delete", "table", "inet", "loss"])
    store.wait_in_sync()
    assert "rebuild failed" not in cluster.log("beta")

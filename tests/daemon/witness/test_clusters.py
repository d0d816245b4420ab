# SPDX-License-Identifier: Apache-2.0
"""One witness process for many clusters, each with two real nodes, on the loopback interface."""

import json
import os
import re
import signal
import socket
import subprocess
import time

import pytest

from lab import paths, schemas
from lab.capture import PAGE_BYTES, envelope_head
from lab.loopback import DEGRADED, DONE, REFUSED, UNHEALTHY, Cluster, Member, free_port, until


class Witness(Member):
    """A member of no cluster in particular."""

    def __init__(self, path):
        self.path, self.config = path, None
        super().__init__(self, "w1", "127.0.0.3", "witness")
        del self.places["config"]
        self.places["clusters"] = self.path / "clusters"
        self.places["clusters"].mkdir()
        self.port = free_port()

    def section(self):
        return f"{super().section()}port = {self.port}\n"

    def all(self):
        """{cluster: (state, reason)}"""
        status = self.status()
        return {
            row["cluster"]: (row["state"], row["reason"])
            for row in (status or {"clusters": []})["clusters"]
        }

    def one(self, name):
        result = self.ask("status", "--cluster-name", name, "--json")
        return json.loads(result.stdout)


class Pair(Cluster):
    """Two nodes whose third vote is the witness."""

    def __init__(self, path, name, witness):
        super().__init__(path / name, name, witness)
        self.name, self.witness, self.text = name, witness, self.configuration
        self.file = witness.places["clusters"] / f"{name}.ini"

    def join(self):
        """The witness gets the file, in one piece."""
        fresh = self.file.with_suffix(".new")
        fresh.write_text(self.text)
        fresh.rename(self.file)

    def owner(self):
        return self.witness.one(self.name)["roles"][0]["owner"]

    def owned(self, by):
        def is_up():
            role = self.witness.one(self.name)["roles"][0]
            return role["owner"] == by and role["phase"] == "up"

        until(is_up, f"{self.name}: web is up on {by}")


@pytest.fixture(name="witness")
def _witness(tmp_path):
    witness = Witness(tmp_path / "w")
    yield witness
    if witness.process is not None:
        assert witness.end() == 0, witness.log
    assert not witness.crashes


@pytest.fixture(name="pair")
def _pair(tmp_path, witness, adopt):
    return lambda name: adopt(Pair(tmp_path, name, witness))


def test_a_second_witness_with_the_same_state_directory_is_refused(witness):
    """Without a cluster, no port shows that the first witness runs."""
    witness.start().ready()
    files = [*witness.options("clusters", "key", "state-dir"), "--run-dir", witness.path / "other"]
    result = witness.command("run", *files)
    assert result.returncode == 1, result.stderr
    assert f"{witness.places['state-dir']} is in use by another process" in result.stderr


@pytest.mark.ci
def test_two_clusters_get_the_votes_of_one_process(witness, pair):
    red, blue = pair("red"), pair("blue")
    red.join()
    blue.join()
    witness.start().ready()
    for each in red, blue:
        each.start()
    until(lambda: set(witness.all().values()) == {("healthy", None)}, "both are healthy")
    owners = {each: each.owner() for each in (red, blue)}
    next(node for node in red.nodes if node.name == owners[red]).kill()
    # One of two nodes has no majority without the witness.
    other = {"alpha": "beta", "beta": "alpha"}
    red.owned(other[owners[red]])
    assert witness.all()["blue"] == ("healthy", None)
    assert blue.owner() == owners[blue]
    result = witness.ask("status")
    assert result.returncode == DEGRADED
    lines = result.stdout.splitlines()
    assert lines[0] == "witness of 2 clusters: 0 unhealthy, 1 degraded"
    assert re.match(rf"red +degraded +{owners[red]} is unreachable", lines[1]), lines
    assert witness.ask("status", "--cluster-name", "green").returncode == REFUSED
    for words in [], ["--cluster-name", "red"]:
        document = json.loads(witness.ask("status", "--json", *words).stdout)
        schemas.validate(document, "daemon/witness/witnessed")
    detail = witness.ask("status", "--cluster-name", "blue").stdout
    assert f"up, owner {owners[blue]}, vote of this witness: {owners[blue]}" in detail


def test_at_rest_the_witness_and_its_nodes_only_renew(witness, pair):
    try:
        tap = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP)
    except PermissionError:
        pytest.skip("only root can read the datagrams of others")
    red = pair("red")
    red.join()
    witness.start().ready()
    red.start()
    tap.settimeout(30)
    address, port = socket.inet_aton(witness.address), witness.port.to_bytes(2, "big")
    sizes, end = [], time.monotonic() + 60
    with tap:
        while len(sizes) < 80 or max(sizes[-80:]) >= PAGE_BYTES:
            assert time.monotonic() < end, sizes
            packet = tap.recv(2000)
            if address + port in (packet[12:16] + packet[20:22], packet[16:20] + packet[22:24]):
                sizes.append(len(packet) - 20 - 8)
    for node in red.nodes:
        status = node.status()
        w1 = next(member for member in status["members"] if member["name"] == "w1")
        assert not {"replay", "bad-signature"} & w1["refused"].keys()


def test_a_file_with_an_outdated_key_is_named_as_the_cause(witness, pair):
    red = pair("red")
    red.text = red.text.replace(red.alpha.public, red.alpha.make_key(red.path / "old.key"))
    red.join()
    witness.start().ready()
    red.start()
    until(
        lambda: re.search("alpha is unreachable.* compare the keys", witness.one("red")["reason"]),
        "the witness names the key",
    )


def test_files_that_come_change_and_go(witness, pair):
    red, blue = pair("red"), pair("blue")
    red.join()
    witness.start().ready()
    red.start()
    until(lambda: witness.all() == {"red": ("healthy", None)}, "red is healthy")
    blue.start().join()
    until(lambda: witness.all().get("blue") == ("healthy", None), "blue is healthy")
    # What cannot be read changes nothing.
    red.file.write_text("[cluster")
    until(lambda: witness.all()["red"][0] == "degraded", "red is refused")
    assert "red.ini: there is no section [node NAME]" in witness.all()["red"][1]
    assert witness.one("red")["roles"][0]["promised_to"] == red.owner()
    # A vote outlives a change.
    owner, epoch = red.owner(), witness.one("red")["roles"][0]["epoch"]
    red.text += "stop_timeout = 7s\n"
    red.join()
    until(lambda: witness.all()["red"][0] == "healthy", "red is right again")
    assert (red.owner(), witness.one("red")["roles"][0]["epoch"]) == (owner, epoch)
    blue.file.unlink()
    until(lambda: set(witness.all()) == {"red"}, "blue is gone")


def test_a_tenant_cannot_take_the_name_of_another(witness, pair):
    """Although its file is read first, and also when the other one is away."""
    red, blue = pair("red"), pair("blue")
    red.join()
    blue.file.write_text(blue.text.replace("name = blue", "name = red").replace("alpha", "thief"))
    witness.start().ready()
    until(lambda: "witness of 1 clusters" in witness.log, "both files are read")
    assert witness.one("red")["members"][0]["name"] == "alpha"
    assert "only the file red.ini may define cluster red" in witness.all()["blue.ini"][1]
    red.file.unlink()
    pair("yellow").join()
    until(lambda: "yellow" in witness.all(), "all files are read again")
    assert set(witness.all()) == {"blue.ini", "yellow"}


@pytest.fixture(name="flood")
def _flood(witness):
    """From the address of a node: some hundred times what the nodes of two clusters send."""
    processes = []

    def start(template):
        processes.append(
            subprocess.Popen(
                [
                    paths.tool("flood"),
                    "20000",
                    "60",
                    template,
                    "own",
                    f"{witness.address}:{witness.port}",
                ],
                stdout=subprocess.DEVNULL,
            )
        )

    yield start
    for process in processes:
        process.kill()
        process.wait()


def test_a_flood_and_a_bad_file_of_one_cluster_concern_no_other(witness, pair, flood):
    red, blue = pair("red"), pair("blue")
    red.join()
    blue.join()
    witness.start().ready()
    for each in red, blue:
        each.start()
    until(lambda: set(witness.all().values()) == {("healthy", None)}, "both are healthy")

    def refused(name):
        return witness.one(name)["members"][0]["refused"]

    # The head is right up to the tag, which is what a stranger can copy.
    template = red.path / "datagram"
    template.write_bytes(envelope_head(witness.public, "red", "alpha") + bytes(80))
    flood(str(template))
    red.file.write_text("[cluster]\nname = blue\n")
    until(lambda: refused("red").get("bad-tag", 0) > 20000, "the flood arrives")
    owner = blue.owner()
    next(node for node in blue.nodes if node.name == owner).kill()
    blue.owned("beta" if owner == "alpha" else "alpha")
    assert "bad-tag" not in refused("blue")
    assert witness.one("red")["roles"][0]["owner"] is not None, "it goes on with its old file"


def test_the_worker_is_started_again(witness, pair):
    red = pair("red")
    red.join()
    witness.start().ready()
    red.start()
    until(lambda: witness.all() == {"red": ("healthy", None)}, "red is healthy")
    before = witness.worker
    os.kill(before, signal.SIGKILL)
    until(lambda: witness.worker not in (0, before), "there is another worker")
    until(lambda: witness.all() == {"red": ("healthy", None)}, "red is healthy again")


def test_two_nodes_that_run_get_the_witness_as_their_third_voter(witness, pair):
    red = pair("red")
    red.config.write_text(re.sub(r"\[witness w1\][^[]*", "", red.text))
    red.start()
    until(lambda: red.alpha.ask("status").returncode == DEGRADED, "two nodes run")
    red.config.write_text(red.text)
    red.join()
    witness.start().ready()
    for node in red.nodes:
        assert node.command("reload", *node.options()).returncode == DONE
    until(lambda: red.beta.status()["quorum"]["voters_heard"] == 3, "the witness votes")
    until(lambda: all(member["votes"] for member in witness.one("red")["members"]), "and knows it")
    red.alpha.end()
    red.owned("beta")


def test_the_witness_joins_one_of_its_clusters(witness, pair):
    clusters = [pair("red"), pair("blue")]
    for cluster in clusters:
        cluster.join()
        cluster.start()
    witness.start().ready()
    until(lambda: witness.log.count("formed a new cluster") == 2, "both clusters are founded")
    witness.end()
    asked = witness.path / "state" / "red" / "join"
    asked.touch()
    witness.start().ready()
    until(
        lambda: witness.log.count("red: no usable state") == 2 and not asked.exists(),
        "its state counts as lost",
    )
    until(lambda: witness.log.count("blue: joined as") == 2, "it is back in the other cluster")
    assert witness.log.count("blue: no usable state") == 1


def test_nothing_but_nodes_missing(witness, pair):
    red = pair("red")
    red.join()
    witness.start().ready()
    until(
        lambda: witness.all() == {"red": ("unhealthy", "no other member is reachable")},
        "it says so",
    )
    assert witness.ask("status").returncode == UNHEALTHY
    assert witness.ask("move", "web").returncode != DONE


@pytest.fixture(name="red")
def _red(witness, pair):
    """Its witness answers no questions."""
    red = pair("red")
    red.join()
    witness.start().ready()
    red.start()
    until(lambda: witness.all() == {"red": ("healthy", None)}, "red is healthy")
    return red


def test_a_node_replaces_its_key_once_the_witness_has_the_file(red):
    """Also after an interruption in the middle of the second step."""

    def rotate():
        done = red.alpha.command("key", "rotate", *red.alpha.options(), "--timeout", "3s")
        return done.stdout + done.stderr

    def reload_nodes():
        for node in red.nodes:
            assert node.command("reload", *node.options()).returncode == DONE
        red.text = red.config.read_text()

    def wait_same():
        until(
            lambda: not any(m["config_differs"] for m in red.alpha.status()["members"]),
            "all have the same file",
        )

    assert "Step 1 of 3" in rotate()
    reload_nodes()
    assert "w1: the member did not answer" in rotate()
    red.join()
    wait_same()
    os.link(red.alpha.path / "key", red.alpha.path / "key.old")
    assert "Step 2 of 3" in rotate()
    reload_nodes()
    red.join()
    wait_same()
    assert "Step 3 of 3" in rotate()


def test_a_roll_needs_no_answer_of_a_member_that_it_leaves_out(red):
    until(lambda: red.alpha.ask("status").returncode == DONE, "alpha finds all well")
    done = red.alpha.ask(
        "roll", "--state-dir", red.alpha.path / "state", "--without", "w1,alpha,beta", "true"
    )
    assert done.returncode == DONE, done.stderr

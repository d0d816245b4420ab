# SPDX-License-Identifier: Apache-2.0
"""Which replication secret real daemons give their drivers, whatever becomes of their files."""

import shutil

import pytest
from daemon.resource.test_replicated import QUICK, Pair

from lab.loopback import DONE, USER, until

NOTE = 'echo "$FAILOVERD_SECRET" >$it.$$; mv $it.$$ $it.secret'


@pytest.fixture(name="pair")
def make_pair(cluster):
    pair = Pair(cluster)
    for node in cluster.nodes:
        pair.fault(node, "status", NOTE)
    return pair


def secret_file(node):
    return node.path / "state" / "secret.db"


def common_secret(pair, other_than=None):
    """Waits until both drivers are given the same secret, and returns it."""

    def look():
        first, second = (pair.read(node, "secret").strip() for node in pair.cluster.nodes)
        return first == second != other_than and first

    for node in pair.cluster.nodes:
        pair.file(node, "secret").unlink(missing_ok=True)
    return until(look, f"both drivers have one secret, other than {other_than}")


def end_nodes(pair):
    assert pair.beta.end() == pair.alpha.end() == DONE


def start_nodes(pair):
    for node in pair.cluster.nodes:
        node.start().ready()
    pair.in_sync(pair.alpha)


@pytest.mark.ci
def test_the_same_configuration_and_keys_give_another_secret(pair):
    first = common_secret(pair.start().seed())
    end_nodes(pair)
    secret_file(pair.alpha).write_text("damaged\n")
    secret_file(pair.beta).unlink(missing_ok=True)
    start_nodes(pair)
    assert common_secret(pair) != first


def test_the_secret_outlasts_a_restart_a_new_digest_key_and_a_move(pair):
    first = common_secret(pair.start().seed())
    end_nodes(pair)
    start_nodes(pair)
    pair.original = pair.original.replace("digest_key", "; digest_key")
    pair.write().reload()
    pair.in_sync(pair.alpha).must(pair.w1, "move", "web", "beta")
    assert common_secret(pair.in_sync(pair.beta)) == first
    assert secret_file(pair.beta).stat().st_mode & 0o777 == 0o600


def test_a_reinstalled_node_gets_the_secret_before_it_connects(pair):
    first = common_secret(pair.start().seed())
    assert pair.beta.end() == DONE
    shutil.rmtree(pair.beta.path / "state")
    pair.file(pair.beta, "id").unlink()
    pair.fault(pair.beta, "rebuild", 'echo "$FAILOVERD_SECRET" >>$it.used')
    pair.beta.start()
    assert until(lambda: pair.read(pair.beta, "used"), "beta rebuilds").split() == [first]


def test_a_node_that_returns_to_the_role_with_an_old_secret_gets_the_new_one(pair):
    first = common_secret(pair.start().seed())
    pair.fault(pair.beta, "stop", 'echo "$FAILOVERD_SECRET" >$it.used')
    pair.write(nodes="alpha").reload()
    until(lambda: pair.read(pair.alpha, "secret").strip() != first, "alpha has another secret")
    assert until(lambda: pair.read(pair.beta, "used"), "beta stops its copy").strip() == first
    pair.write().reload()
    assert common_secret(pair.in_sync(pair.alpha)) != first


def test_a_renamed_role_keeps_its_secret(pair):
    first = common_secret(pair.start().seed())
    pair.must(pair.w1, "stop", "web")
    config = pair.cluster.config
    config.write_text(config.read_text().replace("[role web]", "[role shop]"))
    pair.reload(options=["--force"])
    assert common_secret(pair) == first


def test_the_nodes_agree_although_they_cannot_store_the_secret(pair):
    for node in pair.start().cluster.nodes:
        (node.path / "state" / "secret.db.new" / "obstacle").mkdir(parents=True)
    first = common_secret(pair.seed())
    pair.logs(pair.alpha, "replication continues")
    pair.reload(pair.alpha)
    common_secret(pair.in_sync(pair.alpha), other_than=first)


def test_the_driver_of_one_role_does_not_get_the_secret_of_another(pair):
    other = shutil.copytree(pair.root, pair.root.with_name("other"))
    pair.write(
        "[role shop]\nnodes = alpha, beta\nresources = orders\n[resource orders]\n"
        f"type = replicated\ndriver = {other}/driver\nparam.root = {other}\n{USER}{QUICK}"
    )
    first = common_secret(pair.start().seed())
    pair.must(pair.beta, "seed", "shop", "alpha", "--wait")
    pair.root = other
    assert common_secret(pair) != first

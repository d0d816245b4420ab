# SPDX-License-Identifier: Apache-2.0
"""Only an operator on a node gives up user data; see Seeding in failoverd-replication(7)."""

import re

import pytest
from daemon.terminal import Terminal
from daemon.tools.test_copies import Copies, refusal

from lab.loopback import BINARY, USAGE, until

NOT_FROM_A_WITNESS = "does not take this command from a witness"


@pytest.fixture(name="pair")
def make_pair(cluster):
    return Copies(cluster)


def advice(text):
    """The words of the last command that the text suggests."""
    return re.findall(r"`failoverd ([^`]*)`", text)[-1].split()


@pytest.mark.ci
@pytest.mark.parametrize("says", ["yes", ""])
def test_a_seed_replaces_user_data_only_if_the_loss_is_accepted(pair, says):
    pair.install(pair.alpha, user_data=says)
    pair.install(pair.beta, user_data="no")
    alpha, beta, _ = pair.start().cluster.members
    for member in alpha, beta:
        said = refusal(member, "seed", "web", "beta")
        assert "nothing was changed: alpha may have user data" in said
    assert pair.calls(alpha) == pair.calls(beta) == []
    assert advice(said) == ["seed", "web", "beta", "--accept-data-loss"]
    pair.must(beta, *advice(said), "--wait")
    pair.in_sync(beta)


@pytest.mark.parametrize("has_data", [True, False])
def test_what_a_package_has_made_is_replaced_without_a_question(pair, tmp_path, has_data):
    if has_data:
        pair.install(pair.alpha, user_data="yes")
    pair.install(pair.beta, user_data="no")
    pair.start()
    command = [BINARY, "seed", "web", "alpha", *pair.alpha.options("run-dir")]
    with Terminal(tmp_path, command):
        pair.in_sync(pair.alpha)


def test_an_accepted_loss_does_not_take_what_a_failed_upgrade_has_left(pair):
    alpha, beta, _ = pair.start().seed().cluster.members
    for node in beta, alpha:
        node.end()
        pair.file(node, "id").unlink()
    pair.install(alpha, user_data="no")
    for node in alpha, beta:
        node.start()
    pair.shows(alpha, "web has no current copy", "status")
    said = refusal(alpha, "move", "web", "alpha", "--accept-data-loss")
    assert "alpha has only a new installation" in said
    assert len(pair.calls(alpha, "create")) == 1
    assert alpha.ask("move", "web", "alpha", "--force").returncode == USAGE
    pair.must(beta, *advice(said))
    pair.in_sync(alpha)


def test_restored_user_data_is_replaced_only_on_request(pair):
    alpha, beta, w1 = pair.start().seed().cluster.members
    beta.end()
    pair.install(beta, user_data="yes")
    beta.start()
    shown = pair.shows(w1, "rebuild web beta` to replace its user data", "status", "web")
    # The last step of a restore, which cannot succeed while alpha runs the role, gives nothing up.
    refusal(beta, "move", "web", "beta", "--accept-data-loss")
    assert pair.copy(beta)["state"] == "stale" and len(pair.calls(beta, "rebuild")) == 1
    pair.must(alpha, *advice(shown.stdout))
    pair.in_sync(alpha)
    assert pair.calls(beta, "rebuild")[1:] == ["rebuild|command|alpha|"]


@pytest.mark.ci
def test_a_witness_can_neither_seed_nor_rebuild_nor_accept_a_loss(pair):
    """The witness sends each request. It is the node that refuses."""
    alpha, beta, w1 = pair.start().cluster.members
    for words in [], ["--accept-data-loss"]:
        assert "alpha " + NOT_FROM_A_WITNESS in refusal(w1, "seed", "web", "alpha", *words)
    assert pair.calls(alpha) == []
    pair.seed()
    assert NOT_FROM_A_WITNESS in refusal(w1, "rebuild", "web", "beta")
    assert len(pair.calls(beta, "rebuild")) == 1
    for words in "stop web", "start web", "clear web beta":
        pair.must(w1, *words.split())
    until(lambda: pair.role()["phase"] == "up", "the role is up again")
    pair.must(w1, "move", "web", "alpha", "--wait")
    pair.in_sync(alpha).lose_the_newest()
    for words in [], ["--force"]:
        said = refusal(w1, "move", "web", "beta", "--accept-data-loss", *words)
        assert NOT_FROM_A_WITNESS in said
    assert pair.calls(beta, "create") == [] and not pair.is_primary(beta)


def test_a_witness_cannot_declare_a_copy_down_whose_stop_has_failed(pair):
    alpha, beta, w1 = pair.start().seed().cluster.members
    pair.fault(alpha, "demote", "exit 0")
    pair.fault(alpha, "status", "echo no answer; exit 1")
    pair.logs(alpha, "resource db: may still run here")
    assert NOT_FROM_A_WITNESS in refusal(w1, "clear", "web", "alpha")
    assert not pair.calls(beta, "promote")
    pair.must(beta, "clear", "web", "alpha")
    pair.cluster.owned("beta")


def test_a_witness_cannot_give_up_data_that_was_kept_aside(pair):
    _, beta, w1 = pair.start().seed().cluster.members
    pair.says(beta, "s/^state=.*/&\\nkept=yes/")
    until(lambda: pair.copy(beta)["kept_aside"], "the report")
    assert NOT_FROM_A_WITNESS in refusal(w1, "clear", "web")
    assert pair.calls(beta, "clear") == []

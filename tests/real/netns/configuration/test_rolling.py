# SPDX-License-Identifier: Apache-2.0
"""An edit of each class of tests/config/test_rolling_keys.c is taken over by one member after the
other, in each order, while a client asks. It ends in the new file with at most one short outage, or
every member refuses it. That no two nodes answer is the verdict of every test here."""

import re

import pytest

from lab import Role, boottime, paths

VIP = "10.77.0.100/24"
APP = {"app": {"type": "process", "command": "/usr/bin/sleep 1111"}}

#: The class and the edit.
ROLLED = [
    ("SAME", ("[cluster]", "[cluster]\nclock_warn = 9s")),
    ("TIMING", ("[cluster]", "[cluster]\nlease = 2400ms")),
    ("DEFINITION", ("[resource app]", "[resource app]\nstop_timeout = 6s")),
    ("DEFINITION | IDENTITY", ("sleep 1111", "sleep 2222")),
    ("VOTERS", ("[node beta]", "[node beta]\nvotes = 0")),
]
#: The class, the edit, and what the refusal says.
REFUSED = [
    ("SAME", ("[cluster]", "[cluster]\nport = 7444"), "changes the port of member"),
    ("CLUSTER", ("name = lab", "name = other"), "the cluster is renamed"),
    ("VOTERS", ("beta", "gamma"), "renames member beta to gamma"),
]


def orders(cluster):
    """Owner first, owner last, witness first: of the owner as it is when its turn comes."""
    for order in ("{owner} {other} w1", "{other} w1 {owner}", "w1 {owner} {other}"):
        owner = cluster.wait_up("web")
        (other,) = set(cluster.nodes) - {owner}
        yield order.format(owner=owner, other=other).split()


def give(cluster, name, text):
    (cluster.members[name].directory / "failoverd.ini").write_text(text)


def runs(cluster, name):
    """The command line of the program of the role."""
    pid = cluster.status(name).process("app")
    return cluster.members[name].host.run(["cat", f"/proc/{pid}/cmdline"])[1].replace("\0", " ")


def roll(cluster, order, text):
    prober, since = cluster.probe("web"), boottime()
    for name in order:
        give(cluster, name, text)
        cluster.must(name, "reload")
        # Files differ for longer than any lease of before, and the role is up all the same.
        cluster.pass_time(cluster.promise)
        prober.wait_owner(cluster.wait_up("web"))
    cluster.settle()
    for name in order:
        assert "nothing changes\n" in cluster.must(name, "reload", "--dry-run"), name
    command = re.search(r"command = (.*)", text)[1]
    cluster.wait_for(lambda: command in runs(cluster, cluster.wait_up("web")), f"{command} runs")
    stays = cluster.watch.intervals(cluster.roles[0].address)
    assert len([start for _, start, _ in stays if start >= since]) <= 1, (order, stays)
    cluster.assert_handed_over("web", since)


def web_cluster(make):
    return make(roles=[Role("web", VIP, resources=APP)]).boot()


@pytest.mark.parametrize("edit", [row[1] for row in ROLLED], ids=[row[0] for row in ROLLED])
def test_a_rolling_edit_ends_in_the_new_file_in_each_order(make, edit):
    """Fault 55: the second order undoes the edit, which is an edit of the same class."""
    cluster = web_cluster(make)
    before = cluster.configuration
    after = before.replace(*edit)
    assert after != before
    for order, text in zip(orders(cluster), (after, before, after)):
        roll(cluster, order, text)


def test_an_edit_that_cannot_be_rolled_is_refused_whoever_is_first(make):
    """Fault 55: each member is asked while all others have the old file."""
    cluster = web_cluster(make)
    workers = {name: member.daemon.worker for name, member in cluster.members.items()}
    for _, edit, says in REFUSED:
        for name in cluster.members:
            give(cluster, name, cluster.configuration.replace(*edit))
            code, out, err = cluster.command(name, "reload")
            assert code == 1 and says in err, (name, edit, out, err)
    assert {name: member.daemon.worker for name, member in cluster.members.items()} == workers


def test_every_class_of_keys_has_a_row():
    source = (paths.ROOT / "tests/config/test_rolling_keys.c").read_text()
    table = source[source.index("edits[] = {") : source.index("enum { EDITS")]
    classes = [" ".join(found.split()) for found in re.findall(r",\s*([A-Z_|\s]+)},", table)]
    assert len(classes) == table.count("{SECTION_"), "each row of that table is understood"
    assert set(classes) == {row[0] for row in ROLLED + REFUSED}

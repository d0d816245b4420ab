# SPDX-License-Identifier: Apache-2.0
"""A restored backup of a copy's files is recognized however young it is, and is never discarded."""

import os
import subprocess

from real.drivers import loopback
from real.drivers import mariadb_nodes
import pytest
from real.drivers import test_directory
from real.drivers import test_redis
from real.drivers.mariadb_nodes import choose_version, make_template  # noqa: F401 (fixtures)
from real.drivers.verbs import until

BACK_UP = "cp -a $0 ../backup || [ -d ../backup ]"  # files may vanish meanwhile
WAYS = {
    "afresh": "find $0 -mindepth 1 -delete; cp -a ../backup/. $0",
    "into the files": "cp -a ../backup/. $0",
    "changed files only": "rsync -a --checksum --delete ../backup/ $0",
}


def shell(node, script, place="."):
    subprocess.run(["sh", "-ec", script, place], cwd=node.data, check=True)


def check_recognized(node):
    for _ in range(2):
        facts = node.status()
        assert "id" not in facts and facts["user-data"] == "yes", facts
        assert "restored backup" in facts["detail"]
        node.refuses("start", "restored backup")


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("end", ["stop", "crash"])
def test_a_directory_is_recognized_and_can_become_the_data(way, end):
    with loopback.making(test_directory.Directory) as make:
        alpha = make("alpha")
        alpha.put(first="1")
        alpha.seed()
        before = int(alpha.status()["position"])
        shell(alpha, BACK_UP)
        alpha.put(first="2")
        until(lambda: int(alpha.status()["position"]) > before, "the write is noted")
        alpha.run("stop") if end == "stop" else alpha.crash()
        assert alpha.status()["id"] == loopback.ID
        shell(alpha, WAYS[way])
        check_recognized(alpha)
        for verb in "create", "start", "promote":
            assert alpha.run(verb, DATA_ID=loopback.OTHER_ID)["id"] == loopback.OTHER_ID
        assert alpha.files() == {"first": "1"}


@pytest.mark.skipif(os.getuid() != 0, reason="needs root")
def test_no_other_work_on_the_files_counts_as_a_restore():
    with loopback.making(test_directory.Directory) as make:
        alpha = make("alpha")
        alpha.seed()
        # Files that are restored on a running primary are writes like any other.
        shell(
            alpha, f"{BACK_UP}; cp -a --remove-destination ../backup/.failoverd/*.seal .failoverd"
        )
        assert alpha.status()["state"] == "primary" and "detail" not in alpha.facts()
        alpha.run("stop")
        shell(alpha, "chown -R root .; chown -R nobody .; cp -al . ../links; mv ../data ../moved")
        (alpha.top / "moved").rename(alpha.data)
        assert alpha.status()["id"] == loopback.ID
        # Release 0.10.0 made no seal, and an operator removes that of data that was only moved.
        shell(alpha, f"{WAYS['afresh']}; rm .failoverd/failoverd.seal")
        assert alpha.run("start")["id"] == loopback.ID


@pytest.mark.ci
def test_a_rebuild_keeps_the_files_of_a_restored_directory():
    with loopback.making(test_directory.Directory) as make:
        alpha, beta = test_directory.pair(make)
        shell(beta, BACK_UP)
        alpha.put(first="2")
        beta.run("stop")
        shell(beta, WAYS["afresh"])
        beta.variables["MAY_REWIND"] = "yes"
        beta.join(alpha)
        assert beta.aside() == [{"first": "1"}] and beta.status()["kept"] == "yes"


@pytest.mark.parametrize("part", [".", "appendonlydir", "dump.rdb"])
def test_each_part_of_redis_is_recognized_and_kept(part):
    with loopback.making(test_redis.Server) as make:
        is_snapshot = part == "dump.rdb"
        alpha, beta = test_redis.pair(make, test_redis.PERSISTENCE["snapshots"] * is_snapshot)
        beta.status()
        shell(beta, BACK_UP, part)
        alpha.put("second")
        beta.catch_up(alpha)
        until(lambda: beta.ask("save") == "OK")
        beta.status()
        beta.crash()
        assert beta.status()["id"] == loopback.ID
        shell(beta, "cp ../backup dump.rdb" if is_snapshot else WAYS["afresh"], part)
        check_recognized(beta)
        beta.variables["MAY_REWIND"] = "yes"
        beta.join(alpha)
        [kept] = beta.aside()
        assert "takeover" not in kept.name and beta.status()["kept"] == "yes"


def test_mariadb_is_recognized_and_kept(template):
    with loopback.making(mariadb_nodes.Node) as make:
        alpha, beta = make("alpha"), make("beta")
        for node in alpha, beta:
            node.take_files(template)
        alpha.run("start")
        alpha.lead()
        assert beta.status()["id"] == loopback.ID
        shell(beta, f"{BACK_UP}; {WAYS['afresh']}")
        check_recognized(beta)
        beta.variables["MAY_REWIND"] = "yes"
        beta.join(alpha)
        assert len(list(beta.data.glob(".failoverd/aside/*/app"))) == 1
        assert (beta.status()["id"], beta.facts()["kept"]) == (loopback.ID, "yes")

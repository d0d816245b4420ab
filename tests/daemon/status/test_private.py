# SPDX-License-Identifier: Apache-2.0
"""Secrets stay out of the log and on their host: a witness whose own file lacks them learns none,
however talkative the programs are. Nothing else is masked."""

import json
import os
import re

import pytest

from lab.base import DIGEST_KEY
from lab.loopback import CONFIG, DONE, REFUSED, USER, free_port, until

KEY_LINE = f"digest_key = {DIGEST_KEY}\n"


def script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return path


def edit(cluster, *pairs):
    text = cluster.config.read_text()
    for old, new in pairs:
        assert old in text
        text = text.replace(old, new)
    cluster.config.write_text(text)


def reload(member):
    return member.command("reload", *member.options("config", "key", "run-dir"))


def talkative(cluster, path):
    """The text of a file in which each secret begins with "sesame"."""
    blab = script(path / "blab", 'echo "refused ${1#*=} $2 $DB_PASS $FROM_FILE"; exit 1')
    tell = script(path / "tell", f'env >>{path}/told; echo "unsent $2"; exit 1')
    agent = script(path / "agent", 'echo "no login with $(grep pin=)"; exit 1')
    (path / "secret").touch(0o600)
    (path / "secret").write_text("sesameFile\n")
    sleeper = "type = process\ncommand = /bin/sleep 1000\nstart_timeout = 5s\nprobe"
    resources = {
        "args": f"type = process\ncommand = {blab} --password=sesameP --prot\n"
        "environment = DB_PASS=sesameEnv",
        "file": f"type = process\ncommand = {blab}\nsecret_files = FROM_FILE={path}/secret",
        "query": f"{sleeper} = http http://127.0.0.1:{free_port()}/?token=sesameQuery match fine",
        "exec": f"{sleeper} = exec {blab} --token=sesameProbe",
        "operand": "type = process\ncommand = /bin/sh /absent",
    }
    return (
        cluster.config.read_text()
        .replace(
            "[cluster]\n",
            f"[cluster]\nallow_secret_arguments = yes\nnotify = {tell} --token sesameNotify\n"
            f"{USER and 'notify_' + USER}",
        )
        .replace("resources = app", "resources = app, " + ", ".join(resources))
        + "".join(
            f"[resource {name}]\n{keys}\ncritical = no\nrestart = none\nneeds = none\n{USER}"
            for name, keys in resources.items()
        )
        + f"""[role spare]
resources = spare
[resource spare]
type = script
start = /bin/true
stop = /bin/true
standby = {blab} --pin=sesameStandby unready
{USER}[role fenced]
nodes = beta, alpha
resources = job
fence = before-takeover
[resource job]
type = script
start = /bin/true
stop = /bin/true
{USER}[fence alpha]
agent = {agent}
[fence beta]
agent = {agent}
pin = sesameFence
"""
    )


@pytest.mark.ci
def test_no_secret_is_logged_or_leaves_the_host_and_nothing_else_is_masked(cluster, tmp_path):
    cluster.found()
    alpha, w1, text = cluster.alpha, cluster.w1, talkative(cluster, tmp_path)
    alpha.places["config"] = tmp_path / "alpha.ini"
    alpha.places["config"].write_text(text)
    cluster.config.write_text(
        text.replace("sesame", "x").replace(KEY_LINE, "").replace(f"{tmp_path}/secret", os.devnull)
    )
    alpha.start()
    w1.start()
    cluster.owned("alpha").beta.start()
    until(lambda: alpha.ask("move", "fenced", "beta", "--wait").returncode == DONE, "beta has it")
    cluster.beta.kill()
    until(lambda: json.dumps(w1.status()).count('"state": "failed"') >= 5, "the witness knows")
    until(lambda: "no login with" in json.dumps(alpha.status()), "the fence agent has failed")
    until(lambda: "operand script" in json.dumps(alpha.status()), "alpha has checked itself")

    shown = {
        "check": w1.command("check", "--all", *w1.options()).stdout,
        "diff": w1.ask("config", "diff", "alpha").stdout,
        "heartbeats": json.dumps(w1.status()),
        "status": json.dumps(alpha.status()),
        "log": alpha.log,
        "own check": alpha.command("check", *alpha.options()).stdout,
        "notifications": (tmp_path / "told").read_text(),
    }
    for member in w1, alpha:
        archive = tmp_path / f"{member.name}.tar"
        member.command("bundle", archive, *member.options("config", "state-dir", "run-dir"))
        shown[archive.name] = archive.read_text(errors="replace")
    assert {
        where: found
        for where, text in shown.items()
        if (found := set(re.findall(f"sesame[A-Z]\\w*|{DIGEST_KEY}", text)))
    } == {}

    assert "refused *** --prot ***" in shown["heartbeats"]
    assert "+ environment = DB_PASS=*** #" in shown["diff"]
    for words in "unsent ***", "pin=***", "/?token=*** match fine", "operand script: /absent":
        assert words in shown["w1.tar"], words
    for words in "args: refused *** --prot ***", "file: refused    ***", "unsent ***":
        assert words in alpha.log


@pytest.mark.parametrize("has_key", [True, False])
def test_members_compare_arguments_or_say_that_they_cannot(cluster, has_key):
    edit(cluster, (KEY_LINE, KEY_LINE if has_key else ""))
    alpha, beta = cluster.start().owned("alpha").all_ready().nodes
    edit(cluster, ("sleep 1000", "sleep 2000"))
    done = reload(beta)
    assert done.returncode == DONE and "nothing changes\n" not in done.stdout, done
    diff = until(lambda: alpha.ask("config", "diff", "beta").stdout, "beta answers")
    if has_key:
        assert re.search(r"\[resource app\](\n +[-+] command = /bin/sleep [12]000){2}$", diff)
        until(lambda: alpha.status()["roles"][0]["nodes"][1]["config_differs"], "alpha notices")
    else:
        assert "are not compared" in diff
    assert ("unknown  digest_key" in beta.command("check", *beta.options()).stdout) != has_key


@pytest.mark.parametrize(
    "old, new, code",
    [
        (KEY_LINE, KEY_LINE, DONE),
        ("", "", DONE),
        (KEY_LINE, "", REFUSED),
        ("", KEY_LINE, REFUSED),
        (KEY_LINE, f"digest_key = {'0' * 32}\n", REFUSED),
    ],
)
def test_a_command_changes_name_and_role_only_under_one_key(cluster, old, new, code):
    edit(
        cluster,
        (KEY_LINE, f";key\n{old}"),
        ("[resource app]", "[resource app]\ndirectory.beta = /tmp"),
    )
    cluster.start().owned("alpha").all_ready()
    edit(
        cluster,
        (f";key\n{old}", new),
        ("[role web]", "[role www]"),
        ("= app\n", "= new\n"),
        ("[resource app]", "[resource new]"),
    )
    done = reload(cluster.beta)
    assert done.returncode == code, done
    assert ("could run twice" in done.stderr) == (code == REFUSED)


@pytest.mark.ci
@pytest.mark.parametrize(
    "key, rest, is_refused",
    [
        ("", "2000", True),
        ("", "1000\nenvironment = A=1", True),
        ("", "1000", False),
        ("", "2000\ndirectory = /tmp", False),
        (KEY_LINE, "2000", False),
    ],
)
def test_roles_need_a_key_if_only_private_values_tell_them_apart(cluster, key, rest, is_refused):
    edit(
        cluster,
        (KEY_LINE, key),
        (
            "[role web]",
            (
                f"[resource twin]\ntype = process\ncommand = /bin/sleep {rest}\n{USER}"
                "[role other]\nresources = twin\n[role web]"
            ),
        ),
    )
    done = cluster.alpha.command("check", *cluster.alpha.options())
    assert (done.returncode == CONFIG) == is_refused, done
    if is_refused:
        assert "[resource twin] and [resource app]" in done.stderr
        assert cluster.alpha.command("run", *cluster.alpha.options()).returncode == CONFIG

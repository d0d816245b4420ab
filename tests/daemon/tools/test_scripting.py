# SPDX-License-Identifier: Apache-2.0
"""What a playbook or a script needs: the public key, a check of a file alone, and a wait."""

import json
import subprocess

import pytest

from lab.loopback import DEGRADED, PATIENCE, background, until
from daemon.typed import (
    BINARY,
    CONFIG,
    DONE,
    NOT_RUNNING,
    REFUSED,
    UNHEALTHY,
    USAGE,
    Host,
    failoverd,
)

LONG = ("--timeout", f"{PATIENCE - 1:.0f}s")


@pytest.mark.ci
def test_key_show_prints_what_keygen_printed_without_a_configuration(tmp_path):
    public = failoverd("keygen", "--out", tmp_path / "key").out
    shown = failoverd("key", "show", "--key", tmp_path / "key")
    assert (shown.code, shown.out, shown.err) == (DONE, public, "")
    missing = failoverd("key", "show", "--key", tmp_path / "none")
    assert (missing.code, missing.out) == (CONFIG, "") and not (tmp_path / "none").exists()


@pytest.mark.ci
def test_a_file_is_checked_without_a_key_whoever_may_write_it(tmp_path):
    host = Host(tmp_path)
    host.key.unlink()
    host.config.chmod(0o666)
    words = ("check", "--file-only", "--config", host.config)

    valid = failoverd(*words)
    assert valid.code == DONE and "no host was checked" in valid.out, valid.text

    host.write(host.good().replace("name = ledger", "name = ledger\ntimming = lan"))
    invalid, document = failoverd(*words), failoverd(*words, "--json")
    assert invalid.code == document.code == CONFIG and invalid.out == ""
    assert "failoverd.ini:3" in invalid.err and json.loads(document.out)["missing"] == 1
    assert failoverd(*words, "--all").code == USAGE


def wait(member, *words):
    return member.ask("status", "--wait", *words)


def test_a_wait_begins_before_the_daemon_and_ends_with_a_healthy_cluster(cluster):
    assert wait(cluster.alpha, "--timeout", "200ms").returncode == NOT_RUNNING
    words = [BINARY, "status", "--wait", "--json", *LONG, *cluster.alpha.options("run-dir")]
    with background(words, stdout=subprocess.PIPE) as waiting:
        cluster.alpha.start().ready()
        late = wait(cluster.alpha, "--accept-degraded", "--timeout", "200ms")
        assert late.returncode == UNHEALTHY and "in time" in late.stderr
        assert waiting.poll() is None
        cluster.beta.start()
        cluster.w1.start()
        status = json.loads(waiting.communicate(timeout=PATIENCE)[0])
    assert waiting.returncode == DONE and status["healthy"] and not status["degraded"]
    assert wait(cluster.alpha, "nobody", *LONG).returncode == REFUSED


def test_a_degraded_cluster_ends_a_wait_only_if_that_is_accepted_and_all_vote(cluster):
    cluster.start().owned("alpha")
    assert cluster.alpha.ask("drain", "beta").returncode == DONE
    until(lambda: cluster.alpha.status()["degraded"], "the cluster is degraded")
    assert wait(cluster.alpha, "--timeout", "300ms").returncode == DEGRADED

    cluster.w1.end()
    assert wait(cluster.alpha, "--accept-degraded", *LONG).returncode == DONE
    cluster.w1.state.unlink()
    cluster.w1.start()
    done = wait(cluster.w1, "--accept-degraded", "--json", *LONG)
    status = json.loads(done.stdout)
    assert done.returncode == DONE and status["degraded"]
    assert "w1" in status["generation"]["voters"]
    assert not status["abstaining"] and not status["relearning"]


@pytest.mark.parametrize("words", [["--wait", "--watch"], ["--accept-degraded"]])
def test_options_that_do_not_fit_a_wait_are_refused(words):
    assert failoverd("status", *words).code == USAGE

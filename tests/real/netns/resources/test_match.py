# SPDX-License-Identifier: Apache-2.0
"""What differs between the nodes of a role is reported before a takeover fails because of it."""

import fcntl
import json
import shutil
import subprocess

import pytest

from lab import Role, boottime, paths
from lab.own_files import give_place, make_certificate

WEB = "10.77.0.100/24"
DEGRADED = 6
#: Seconds in which a busy machine asks all members for their status.
LOOKING = 0.5


@pytest.fixture
def place(tmp_path):
    """A directory that has other files on each machine, as /etc has."""
    path = tmp_path / "etc"
    path.mkdir()
    return path


def write(cluster, text, *names):
    for name in names:
        (cluster.members[name].directory / "etc" / "app.conf").write_text(text)


def risks(cluster, name):
    return cluster.status(name).json["risks"]


def unfit(cluster, name):
    """What keeps a roll from going on after this member."""
    document = json.loads(cluster.command(name, "check", "--all", "--json")[1])
    return next(m for m in document["members"] if m["name"] == name)["document"]["unfit"]


def wait_told(cluster, *words):
    """Until every member names it among its risks."""
    cluster.wait_for(
        lambda: all(
            any(all(word in risk for word in words) for risk in risks(cluster, name))
            for name in cluster.running()
        ),
        lambda: f"{words} in {[risks(cluster, name) for name in cluster.running()]}",
    )


def wait_quiet(cluster):
    cluster.wait_for(
        lambda: not any(risks(cluster, name) for name in cluster.running()),
        lambda: f"no risks in {[risks(cluster, name) for name in cluster.running()]}",
    )


@pytest.mark.keys(match="on_mismatch")
def test_a_file_that_differs_is_reported_everywhere_until_it_is_repaired(make, place):
    """The standby has another file: each member names it, and the standby is not ready."""
    cluster = make(
        timing="lan",
        roles=[Role("web", WEB)],
        sections={
            ("match", "keys"): {
                "role": "web",
                "file": place / "app.conf",
                "on_mismatch": "not_ready",
            }
        },
    )
    give_place(cluster, place)
    write(cluster, "secret = 1\n", "alpha", "beta")
    cluster.boot()
    wait_quiet(cluster)
    since = boottime()
    write(cluster, "secret = 2\n", "beta")
    wait_told(cluster, "match keys", "on beta differs from that on alpha")
    assert cluster.command("w1", "status")[0] == DEGRADED
    cluster.wait_for(
        lambda: not cluster.status("alpha").is_ready("web", "beta"),
        "alpha knows that beta is not ready",
    )
    assert cluster.command("alpha", "move", "web", "beta")[0] != 0
    assert cluster.status("alpha").is_ready("web", "alpha")
    assert unfit(cluster, "beta") == []
    write(cluster, "secret = 1\n", "beta")
    wait_quiet(cluster)
    for name in cluster.members:
        assert (
            len(
                [
                    line
                    for line in cluster.said_anywhere("differs from that on", since)
                    if line.startswith(name)
                ]
            )
            == 1
        ), "once in each log"
    cluster.must("alpha", "move", "web", "beta", "--wait")


@pytest.mark.keys(match="command version glob user interval")
def test_output_versions_and_sets_of_files_are_compared(make, place):
    """Three things differ at once, and each is named by itself."""
    tool = place / "tool"
    about = {"role": "web", "user": "root", "interval": "1s"}
    cluster = make(
        timing="lan",
        roles=[Role("web", WEB)],
        sections={
            ("match", "output"): {**about, "command": f"{tool} --other"},
            ("match", "program"): {**about, "version": tool},
            ("match", "files"): {"role": "web", "glob": place / "*.conf"},
        },
    )
    give_place(cluster, place)
    for name in cluster.nodes:
        script = cluster.members[name].directory / "etc" / "tool"
        script.write_text(f"#!/bin/sh\ntest $1 = --version && echo {name} || echo same\n")
        script.chmod(0o755)
    write(cluster, "same", "alpha", "beta")
    cluster.boot()
    wait_told(cluster, "match program", "on beta differs from that on alpha")
    assert not any("match output" in risk or "match files" in risk for risk in risks(cluster, "w1"))
    (cluster.members["beta"].directory / "etc" / "more.conf").write_text("")
    wait_told(cluster, "match files", "on beta differs from that on alpha")
    for name in cluster.nodes:
        (cluster.members[name].directory / "etc" / "tool").unlink()
    wait_told(cluster, "match output", "cannot be compared on alpha, beta")


def test_a_node_that_differs_takes_over_where_no_other_is_left(make, place):
    cluster = make(
        timing="lan",
        roles=[Role("web", WEB)],
        sections={
            ("match", "keys"): {
                "role": "web",
                "file": place / "app.conf",
                "on_mismatch": "not_ready",
            }
        },
    )
    give_place(cluster, place)
    for name in ("alpha", "beta"):
        write(cluster, name, name)
    cluster.boot()
    wait_told(cluster, "match keys", "on beta differs from that on alpha")
    assert cluster.command("alpha", "drain", "alpha")[0] != 0, "alpha keeps it, also when paused"
    cluster.must("alpha", "resume", "alpha")
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")


@pytest.mark.keys(match="compare")
def test_a_certificate_that_ends_soon_is_reported(make, place):
    """Each node has its own, for the same name: that is no difference."""
    cluster = make(
        timing="lan",
        roles=[Role("web", WEB)],
        sections={
            ("match", "tls"): {
                "role": "web",
                "certificate": place / "app.pem",
                "compare": "subject, issuer",
            }
        },
    )
    give_place(cluster, place)
    make_certificate(cluster, "alpha", 90)
    make_certificate(cluster, "beta", 5)
    cluster.boot()
    wait_told(cluster, "match tls", "expires within 5 days on beta")
    make_certificate(cluster, "alpha", 5)
    wait_told(cluster, "match tls", "expires within 5 days on alpha, beta")
    assert not cluster.said_anywhere("differs from that on")
    make_certificate(cluster, "beta", 5, "-addext", "subjectAltName=DNS:other.example")
    wait_told(cluster, "match tls", "on beta differs from that on alpha")


@pytest.mark.keys(match="private_key")
def test_a_private_key_of_another_certificate_is_reported(make, place):
    cluster = make(
        timing="lan",
        roles=[Role("web", WEB)],
        sections={
            ("match", "tls"): {
                "role": "web",
                "certificate": place / "app.pem",
                "interval": "1s",
                "private_key": place / "app.key",
                "user": "root",
            }
        },
    )
    give_place(cluster, place)
    make_certificate(cluster, "alpha", 90)
    beta = cluster.members["beta"].directory / "etc"
    for file in ("app.pem", "app.key"):
        shutil.copy(cluster.members["alpha"].directory / "etc" / file, beta)
    cluster.boot()
    wait_quiet(cluster)
    since = boottime()
    # The daemon can read the key while openssl has emptied it. The later reason is logged, too.
    (beta / "app.key").write_bytes(b"")
    cluster.wait_log("beta", "app.key: no private key in PEM or DER form", since)
    subprocess.run(
        ["openssl", "genpkey", "-algorithm", "ed25519", "-out", beta / "app.key"],
        check=True,
        capture_output=True,
    )
    wait_told(cluster, "match tls", "or its private key cannot be used on beta")
    cluster.wait_log("beta", "app.key: the private key does not belong to the certificate", since)
    shutil.copy(cluster.members["alpha"].directory / "etc" / "app.key", beta)
    wait_quiet(cluster)


def replace_worker(cluster, name, how):
    """Returns when the new worker answers."""
    since = boottime()
    if how == "reload":
        cluster.must(name, "reload")
    else:
        cluster.members[name].daemon.kill_worker()
    cluster.wait_log(name, "joined as incarnation", since)


@pytest.mark.parametrize("how", ["reload", "kill"])
def test_a_node_with_a_wrong_key_stays_unready_until_its_new_worker_has_checked(make, place, how):
    """Commands run one at a time, so the key is checked only when the command has answered."""
    about = {"role": "web", "user": "root", "interval": "1s"}
    cluster = make(
        timing="lan",
        roles=[Role("web", WEB)],
        sections={
            ("match", "slow"): {**about, "command": f"/usr/bin/flock {place}/hold /bin/true"},
            ("match", "tls"): {
                **about,
                "certificate": place / "app.pem",
                "private_key": place / "app.key",
                "on_mismatch": "not_ready",
            },
        },
    )
    give_place(cluster, place)
    make_certificate(cluster, "alpha", 90)
    alpha, beta = (cluster.members[name].directory / "etc" for name in cluster.nodes)
    shutil.copy(alpha / "app.pem", beta)
    (beta / "app.key").write_bytes(b"")
    cluster.boot()
    wait_told(cluster, "match tls", "cannot be used on beta")
    cluster.wait_for(lambda: not cluster.status("alpha").is_ready("web", "beta"), "beta yields")
    since = boottime()
    with open(beta / "hold", encoding="ascii") as hold:
        fcntl.flock(hold, fcntl.LOCK_EX)
        replace_worker(cluster, "beta", how)
        assert cluster.holds_for(5, lambda: not cluster.status("alpha").is_ready("web", "beta"))
        assert cluster.command("beta", "move", "web", "beta")[0] != 0
    cluster.wait_log("beta", "app.key: no private key", since)
    assert cluster.said_anywhere("match tls: the reachable nodes agree again", since) == []
    shutil.copy(alpha / "app.key", beta)
    wait_quiet(cluster)
    cluster.must("alpha", "move", "web", "beta", "--wait")


def boot_with_odd_standby(make, place, what):
    """Returns a cluster in which beta is not ready, because of a "file" or its "clock"."""
    keys = {"role": "web", "file": place / "app.conf", "on_mismatch": "not_ready"}
    rule = {
        "file": {"sections": {("match", "keys"): keys}},
        "clock": {"settings": {"clock_refuse": "60s"}},
    }
    cluster = make(timing="lan", roles=[Role("web", WEB)], **rule[what])
    give_place(cluster, place)
    cluster.give_wall_clock("beta")
    write(cluster, "same", "alpha", "beta")
    cluster.boot()
    wait_quiet(cluster)
    if what == "file":
        write(cluster, "other", "beta")
    else:
        cluster.set_wall_clock("beta", 90)
    cluster.wait_for(lambda: not cluster.status("alpha").is_ready("web", "beta"), "beta yields")
    return cluster


@pytest.mark.parametrize("reloaded", ["alpha", "beta"])
@pytest.mark.parametrize("what", ["file", "clock"])
def test_a_node_that_differs_gets_no_role_by_a_reload(make, place, what, reloaded):
    """A new worker has not heard the other nodes yet, and so has nothing to compare with."""
    cluster = boot_with_odd_standby(make, place, what)
    since = boottime()
    for _ in range(3):
        replace_worker(cluster, reloaded, "reload")
        assert cluster.command(reloaded, "move", "web", "beta")[0] != 0
        assert cluster.holds_for(1, lambda: not cluster.status("w1").is_ready("web", "beta"))
    assert cluster.said_anywhere("agree again", since) == []
    replace_worker(cluster, reloaded, "reload")
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")


def test_a_node_is_ready_at_once_if_its_match_only_warns_after_a_reload(make, place):
    cluster = boot_with_odd_standby(make, place, "file")
    cluster.add_section("match", "keys", {"role": "web", "file": place / "app.conf"})
    since = boottime()
    for name in ("w1", "alpha", "beta"):
        replace_worker(cluster, name, "reload")
    cluster.wait_for(lambda: cluster.status("alpha").is_ready("web", "beta"), "beta is ready")
    assert cluster.said_anywhere("the new comparison is not complete", since) == []


@pytest.mark.keys(cluster="clock_refuse")
def test_a_clock_that_is_off_is_reported_everywhere(make):
    """Fault 26: no lease depends on it, but what runs in the role may."""
    cluster = make(timing="lan", roles=[Role("web", WEB)], settings={"clock_refuse": "60s"})
    cluster.give_wall_clock("beta")
    cluster.boot()
    wait_quiet(cluster)
    cluster.set_wall_clock("beta", 90)
    wait_told(cluster, "the clock of beta is", "ahead of the others")
    cluster.wait_for(
        lambda: not cluster.status("alpha").is_ready("web", "beta"),
        "alpha knows that beta is not ready",
    )
    assert "web: the clock of this host" in "".join(unfit(cluster, "beta"))
    cluster.set_wall_clock("beta", 0)
    wait_quiet(cluster)
    cluster.must("alpha", "move", "web", "beta", "--wait")


def test_each_difference_is_reported_everywhere_within_two_heartbeats(make, place):
    """And before any failover. A heartbeat is a second here, so that a third one would show. A
    clock may need both in full: one to be sent, and one to be compared."""
    cluster = make(
        timing="wan",
        settings={"lease": "4s", "release": "500ms"},
        roles=[Role("web", WEB)],
        sections={
            ("match", "keys"): {"role": "web", "file": place / "app.conf"},
            ("match", "tls"): {
                "role": "web",
                "certificate": place / "app.pem",
                "compare": "subject",
            },
        },
    )
    give_place(cluster, place)
    cluster.give_wall_clock("beta")
    write(cluster, "same", "alpha", "beta")
    for name in cluster.nodes:
        make_certificate(cluster, name, 90)
    cluster.boot()
    wait_quiet(cluster)
    epoch = cluster.status("alpha").epoch("web")

    def reporters(text):
        return [
            name
            for name in cluster.members
            if (status := cluster.status(name))
            and any(text in line for line in status.json["risks"] + status.json["warnings"])
        ]

    for text, make_differ in {
        "match keys": lambda: write(cluster, "other", "beta"),
        "expires within 5 days on beta": lambda: make_certificate(cluster, "beta", 5),
        "the clock of beta": lambda: cluster.set_wall_clock("beta", 90),
        "runs failoverd": lambda: cluster.restart_with("beta", paths.tool("distant")),
    }.items():
        assert reporters(text) == []
        make_differ()
        cluster.wait_for(
            lambda text=text: reporters(text) == list(cluster.members),
            lambda text=text: f"all say '{text}', not only {reporters(text)}",
            2 * cluster.heartbeat + LOOKING,
        )
    status = cluster.status("alpha")
    assert (status.owner("web"), status.epoch("web")) == ("alpha", epoch)

# SPDX-License-Identifier: Apache-2.0
"""What members record shows afterwards what they decided, and whether they kept their promises.

The audit itself runs after every test of this directory.
"""

import json
import shutil
import signal
import subprocess
import tarfile

import pytest

from lab import Role, paths, recordings

VIP = "10.77.0.100/24"


def run(command, *files):
    done = subprocess.run([paths.FAILOVERD, command, *files], capture_output=True, text=True)
    return done.returncode, done.stdout


def files_of(cluster, *names):
    return recordings.files_of(cluster.members[name].directory / "state" for name in names)


def test_a_replay_tells_what_the_log_told(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.must("beta", "move", "web", "beta", "--wait")
    cluster.end_daemon("alpha", signal.SIGTERM)

    code, text = run("replay", *files_of(cluster, "alpha"))

    assert code == 0
    log = iter(cluster.log("alpha").splitlines())
    told = [line.split(maxsplit=2)[2] for line in text.splitlines()]
    assert [line for line in told if not any(line in of_log for of_log in log)] == []
    assert any("web: released" in line for line in told)


def test_the_verdict_finds_all_recordings_and_a_missing_one_is_no_violation(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    recordings.wait_all_found(cluster)
    cluster.must("beta", "stop", "web")
    cluster.wait_for(lambda: cluster.owner("web") is None, "it is down")
    cluster.wait_for(lambda: cluster.command("w1", "start", "web")[0] == 0, "it starts")
    cluster.wait_up("web")
    for node in cluster.nodes:
        cluster.end_daemon(node, signal.SIGTERM)

    code, text = run("replay", "--audit", *files_of(cluster, *cluster.nodes))

    assert code == 0 and "1 command: " in text and "no acknowledged command was lost" in text, text


def test_an_audit_finds_two_owners(make):
    """Members of two clusters that have the same names, and each its own owner."""
    clusters = [make(roles=[Role("web", VIP)]).boot() for _ in range(2)]
    clusters[1].must("beta", "move", "web", "beta", "--wait")
    for cluster, owner in zip(clusters, ["alpha", "beta"]):
        cluster.end_daemon(owner, signal.SIGTERM)

    files = *files_of(clusters[0], "alpha"), *files_of(clusters[1], "beta")

    code, text = run("replay", "--audit", *files)

    assert code == 1
    assert "two owners: web" in text
    code, text = run("replay", "--since", "0s", *files)
    *before, last = text.splitlines()
    assert code == 1 and "two owners: web" in last
    assert any("acquired" in line for line in before), "although they are not in that time"


@pytest.mark.parametrize("ahead_s", [3 * 3600, 0.5])
def test_a_clock_that_is_set_looks_like_no_violation(make, ahead_s):
    """Fault 26: the recording of beta begins with a time of day that is ahead. By half a second, it
    looks like a clock that has drifted: no single offset fits the whole recording."""
    cluster = make(roles=[Role("web", VIP)])
    cluster.give_wall_clock("beta")
    cluster.set_wall_clock("beta", ahead_s)
    cluster.boot()
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.must("w1", "move", "web", "alpha", "--wait")
    cluster.end_daemon("beta", signal.SIGTERM)
    cluster.set_wall_clock("beta", 0)
    cluster.start("beta")
    cluster.settle()
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.end_daemon("beta", signal.SIGTERM)
    files = files_of(cluster, "alpha", "beta", "w1")

    code, text = run("replay", "--audit", *files)

    assert code == 0, text
    times = [line.split()[0] for line in run("replay", *files)[1].splitlines()]
    assert times == sorted(times)


def test_a_recording_that_ends_early_looks_like_no_violation(make, tmp_path):
    """That of alpha ends while it owns the role. By its own clock beta starts the role before that,
    and only heartbeats that alpha has not recorded show the true order."""
    cluster = make(roles=[Role("web", VIP)])
    cluster.give_wall_clock("beta")
    cluster.set_wall_clock("beta", 0.9)
    cluster.boot()
    cluster.end_daemon("beta", signal.SIGTERM)
    cluster.wait_for(
        lambda: "beta is shutting down" in run("replay", *files_of(cluster, "alpha"))[1],
        "alpha has written it down",
    )
    early = shutil.copy(*files_of(cluster, "alpha"), tmp_path / "alpha")
    cluster.set_wall_clock("beta", 0)
    cluster.start("beta")
    cluster.settle()
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.end_daemon("beta", signal.SIGTERM)

    code, text = run("replay", "--audit", early, *files_of(cluster, "beta"))

    assert code == 0, text


def test_an_audit_finds_a_member_with_a_changed_program(make):
    """It asks for votes that the rules do not let it ask for."""
    cluster = make(nodes=3, witnesses=0, roles=[Role("web", VIP, nodes=["alpha", "beta"])]).boot()
    cluster.give_key_to_thief("gamma", "seeks", 100)
    cluster.wait_log("alpha", "gamma changes what it reports all the time")

    code, text = run("replay", "--audit", *files_of(cluster, "alpha", "beta", "gamma"))

    assert code == 1 and "gamma decided differently" in text
    assert run("replay", "--audit", *files_of(cluster, "alpha", "beta"))[0] == 0


def test_an_audit_compares_what_was_decided_in_full(make):
    """The changed program decides as much as it should, and at the right times."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.give_key_to_thief("w1", "notes")
    cluster.settle()
    cluster.end_daemon("w1", signal.SIGTERM)

    code, text = run("replay", "--audit", *files_of(cluster, "alpha", "beta", "w1"))

    assert code == 1 and "w1 decided differently" in text, text


def test_a_damaged_recording_replays_from_the_next_image_on(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.end_daemon("alpha", signal.SIGTERM)
    cluster.start("alpha")
    cluster.settle()
    cluster.end_daemon("alpha", signal.SIGTERM)
    (file,) = files_of(cluster, "alpha")
    before = run("replay", file)[1]
    with open(file, "r+b") as recording:
        recording.seek(100)
        recording.write(b"damage")

    code, text = run("replay", file)

    assert code == 0
    assert "joined as incarnation 1;" in before
    assert "joined as incarnation 1;" not in text and "joined as incarnation 2;" in text


def test_a_bundle_has_what_all_members_know(make, tmp_path):
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.end_daemon("w1", signal.SIGTERM)
    archive = tmp_path / "incident.tar"
    beta = cluster.members["beta"]

    done = subprocess.run(
        [paths.FAILOVERD, "bundle", archive, *beta.options("config", "state-dir", "run-dir")],
        capture_output=True,
        text=True,
    )

    assert done.returncode == 0, done.stderr
    with tarfile.open(archive) as tar:
        names = [name.removeprefix("incident/") for name in tar.getnames()]
        status = json.load(tar.extractfile("incident/alpha/status.json"))
        recording = tar.extractfile("incident/here/recording").read()
    assert status["self"] == "alpha"
    assert "w1/status.error" in names and "here/failoverd.ini" in names
    (tmp_path / "recording").write_bytes(recording)
    assert run("replay", str(tmp_path / "recording"))[0] == 0


def test_one_bundle_is_enough_for_an_audit(make, tmp_path):
    cluster = make(roles=[Role("web", VIP)]).boot()
    recordings.wait_all_found(cluster)
    login = (
        f'shift; cd {cluster.lab.directory}/$0 && exec {paths.FAILOVERD} "$@" '
        "--config failoverd.ini --state-dir state"
    )

    code, _ = run(
        "bundle",
        tmp_path / "incident.tar",
        *cluster.members["beta"].options("config", "key", "state-dir", "run-dir"),
        "--",
        "sh",
        "-c",
        login,
        "%m",
    )

    subprocess.run(["tar", "-xf", "incident.tar"], cwd=tmp_path, check=True)
    assert code == 0
    code, text = run("replay", "--audit", *tmp_path.glob("incident/*/recording*"))
    assert code == 0 and "3 recordings of 3 members" in text, text


def test_an_incident_becomes_a_scenario(make, tmp_path):
    """In which each role has the owners that it had here, as the conditions of the file say."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.isolate("beta")
    cluster.wait_up("web", "alpha", seen_by="alpha")
    cluster.heal()
    cluster.settle()
    # A member that loses its power loses what it has not written yet.
    cluster.wait_for(
        lambda: run("replay", *files_of(cluster, "alpha"))[1].count("beta is reachable") == 2,
        "alpha has recorded the return of beta",
    )
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    cluster.power_on("alpha")
    cluster.settle()
    for member in "alpha", "w1", "beta":  # which writes down their last moments
        cluster.end_daemon(member, signal.SIGTERM)

    scenario = tmp_path / "incident.txt"
    files = files_of(cluster, "alpha", "beta", "w1")
    scenario.write_text(
        subprocess.run(
            [paths.BUILD / "tests/simulated/recorded/to_scenario", *files],
            capture_output=True,
            text=True,
            check=True,
        ).stdout
    )
    played = subprocess.run(
        [paths.BUILD / "tests/simulated/scenario/scenario", "--rewrite", scenario],
        capture_output=True,
        text=True,
    )

    assert played.returncode == 0, scenario.read_text() + played.stdout
    text = scenario.read_text()
    for line in "request w1 move r1 n2", "cut n2 > n1", "heal n2 > n1", "crash n1 power", "boot n1":
        assert f"\n{line}\n" in text, text

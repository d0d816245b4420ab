# SPDX-License-Identifier: Apache-2.0
"""`failoverd bundle` where no daemon runs: what is in the archive, and what is said to be missing.

With a cluster: tests/real/netns/screens/test_recording.py.
"""

import io
import resource
import subprocess
import tarfile

import pytest

from lab.loopback import BINARY, DONE, REFUSED, USAGE, runs, until


@pytest.fixture(name="bundle")
def make_bundle(tmp_path):
    """Runs the command for the archive `incident.tar`; `limit`: no file gets longer."""
    (tmp_path / "state").mkdir()

    def run(*more, limit=resource.RLIM_INFINITY):
        return subprocess.run(
            [
                BINARY,
                "bundle",
                tmp_path / "incident.tar",
                "--config",
                tmp_path / "failoverd.ini",
                "--state-dir",
                tmp_path / "state",
                "--run-dir",
                tmp_path / "run",
                *more,
            ],
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
            # With the signal ignored, as Python has it, a write fails as on a full disk.
            restore_signals=False,
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (limit, limit)),
        )

    return run


def test_what_cannot_be_read_is_named(bundle, tmp_path):
    (tmp_path / "state" / "journal.jsonl").mkdir()
    (tmp_path / "state" / "recording").write_text("recorded")
    (tmp_path / "failoverd.ini").write_text("[cluster]\nnmae = ledger\n")
    result = bundle()
    assert result.returncode == DONE
    assert f"left out of the archive: {tmp_path}/state/journal.jsonl: " in result.stderr
    assert (
        f"left out of the archive: {tmp_path}/failoverd.ini: the configuration has errors"
        in result.stderr
    )
    assert "recording" not in result.stderr
    with tarfile.open(tmp_path / "incident.tar") as tar:
        assert tar.getnames() == ["incident/here/host.txt", "incident/here/recording"]


@pytest.mark.ci
def test_it_has_no_password_and_no_key(bundle, cluster, tmp_path):
    """The file of the cluster is the one that is bundled."""
    text = cluster.config.read_text()
    cluster.config.write_text(text.replace("/bin/sleep", "/bin/sleep --password=s3cr3t"))
    (tmp_path / "state" / "node.key").write_bytes(key := (cluster.alpha.path / "key").read_bytes())
    assert bundle().returncode == DONE
    archive = (tmp_path / "incident.tar").read_bytes()
    assert b"[resource app]" in archive
    assert b"s3cr3t" not in archive and key.strip() not in archive


def test_a_full_disk_leaves_no_part_of_an_archive(bundle, tmp_path):
    (tmp_path / "state" / "recording").write_text("recorded" * 1000)
    result = bundle(limit=4096)
    assert result.returncode == REFUSED and "incident.tar: write: " in result.stderr
    assert not (tmp_path / "incident.tar").exists()


def fetch(bundle, cluster, tmp_path, script):
    """On alpha, with the script in place of ssh: the result, and the files of the others."""
    result = bundle("--key", cluster.alpha.path / "key", "--", "sh", "-c", script, "%m")
    assert result.returncode == DONE, result.stderr
    with tarfile.open(tmp_path / "incident.tar") as tar:
        return result, {
            file.name.removeprefix("incident/"): tar.extractfile(file).read()
            for file in tar
            if "/here/" not in file.name
        }


def test_a_command_fetches_the_recordings_of_the_others(bundle, cluster, tmp_path):
    """Their login greets first, and w1 cannot be reached."""
    (tmp_path / "of-beta").mkdir()
    there = {"recording": bytes(range(256)) * 9000, "recording.old": b"\0old", "journal.jsonl": b""}
    for name, content in there.items():
        (tmp_path / "of-beta" / name).write_bytes(content)
    result, found = fetch(
        bundle,
        cluster,
        tmp_path,
        f"""
        test $0 != w1 || {{ echo no route >&2; exit 255; }}
        echo Welcome; shift
        exec {BINARY} "$@" --config {cluster.config} --state-dir {tmp_path}/of-$0""",
    )
    assert {name: found[f"beta/{name}"] for name in there} == there
    assert b"failoverd " in found["beta/host.txt"]
    assert {name.split("/")[0] for name in found} == {"beta"}
    assert "w1: no route" in result.stderr and "recordings of w1 could not be" in result.stderr
    assert "recordings of beta" not in result.stderr


@pytest.mark.parametrize("length, is_whole", [(None, True), (3000, False), (1100, False)])
def test_only_whole_files_with_known_names_are_taken(bundle, cluster, tmp_path, length, is_whole):
    """A member does not choose where its files land when somebody unpacks the archive."""
    with tarfile.open(tmp_path / "sent", "w", format=tarfile.USTAR_FORMAT) as tar:
        for name, size in ("../../profile", 1), ("bundle/here/recording", 2000):
            head = tarfile.TarInfo(name)
            head.size = size
            tar.addfile(head, io.BytesIO(b"x" * size))
    (tmp_path / "sent").write_bytes((tmp_path / "sent").read_bytes()[:length])
    result, found = fetch(bundle, cluster, tmp_path, f"cat {tmp_path}/sent")
    assert set(found) == ({"beta/recording", "w1/recording"} if is_whole else set())
    assert ("the recordings of beta could not be fetched" in result.stderr) != is_whole


def test_a_command_that_reaches_the_same_host_for_all_is_refused(bundle, tmp_path):
    result = bundle("--", "ssh", "alpha")
    assert result.returncode == USAGE and "%m" in result.stderr
    assert not (tmp_path / "incident.tar").exists()


def test_a_command_that_takes_too_long_is_ended_with_its_descendants(bundle, cluster, tmp_path):
    script = f"(sleep 100 & echo $! >>{tmp_path}/pids; wait); touch {tmp_path}/went-on"
    result = bundle(
        "--key", cluster.alpha.path / "key", "--timeout", "1s", "--", "sh", "-c", script, "%m"
    )
    assert "took too long and was killed" in result.stderr
    pids = (tmp_path / "pids").read_text().split()
    until(lambda: not any(runs(int(pid)) for pid in pids), "they have ended")
    assert not (tmp_path / "went-on").exists()

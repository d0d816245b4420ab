# SPDX-License-Identifier: Apache-2.0
"""`failoverd bundle` where no daemon runs: what is in the archive, and what is said to be missing.

With a cluster: tests/netns/test_recording.py.
"""
import resource
import subprocess
import tarfile

import pytest

from local import BINARY, DONE, REFUSED


@pytest.fixture(name="bundle")
def make_bundle(tmp_path):
    """Runs the command for the archive `incident.tar`; `limit`: no file gets longer."""
    (tmp_path / "state").mkdir()

    def run(limit=resource.RLIM_INFINITY):
        return subprocess.run(
            [BINARY, "bundle", tmp_path / "incident.tar", "--config", tmp_path / "failoverd.ini",
             "--state-dir", tmp_path / "state", "--run-dir", tmp_path / "run"],
            capture_output=True, text=True, timeout=60, check=False,
            # With the signal ignored, as Python has it, a write fails as on a full disk.
            restore_signals=False,
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (limit, limit)))
    return run


def test_what_cannot_be_read_is_named(bundle, tmp_path):
    (tmp_path / "state" / "journal.jsonl").mkdir()
    (tmp_path / "state" / "recording").write_text("recorded")
    (tmp_path / "failoverd.ini").write_text("[cluster]\nnmae = ledger\n")
    result = bundle()
    assert result.returncode == DONE
    assert f"left out: {tmp_path}/state/journal.jsonl: " in result.stderr
    assert f"left out: {tmp_path}/failoverd.ini: it has mistakes" in result.stderr
    assert "recording" not in result.stderr
    with tarfile.open(tmp_path / "incident.tar") as tar:
        assert tar.getnames() == ["incident/here/host.txt", "incident/here/recording"]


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

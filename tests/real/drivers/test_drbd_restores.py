# SPDX-License-Identifier: Apache-2.0
"""Which disks the driver for DRBD distrusts or keeps. DRBD's programs are stand-ins here, and each
verb gets an empty /run, as after a reboot. tests/real/vm has real DRBD."""

import os

import pytest
from real.drivers.verbs import BARE, Copy

pytestmark = [pytest.mark.ci, pytest.mark.skipif(os.getuid() != 0, reason="only root can mount")]

ID = "0badcafe"
#: The superblock of a crashed primary, with the device UUID that 0.9.0 wrote.
SUPERBLOCK = (bytes(40) + b"fovd" + bytes.fromhex(ID) + bytes(11) + b"\x03\x83\x74\x02\x6c").ljust(
    4096, b"\0"
)
DRBDMETA = """[ "$6" = write-dev-uuid ] || exit 0
echo "$7" | tr a-f A-F | basenc -d --base16 | dd of="$4" bs=1 seek=40 conv=notrunc"""
#: It notes its command, and prints UUIDs of which the second says that there is no bitmap.
DRBDADM = """shift $(($# - 2)); echo "$1" >>"$0.calls"; echo 1234:0:0:0"""
GENERATION = "firmware/qemu_fw_cfg/by_name/etc/vmgenid_guid/raw"


@pytest.fixture(name="copy")
def make_copy(tmp_path):
    scripts = {"drbdadm": DRBDADM, "drbdmeta": DRBDMETA, "drbdsetup": "", "modprobe": ""}
    for name, script in scripts.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}")
        (tmp_path / name).chmod(0o755)
    (tmp_path / "disk").write_bytes(SUPERBLOCK)
    (tmp_path / "lib").mkdir()
    (tmp_path / GENERATION).parent.mkdir(parents=True)
    (tmp_path / GENERATION).write_bytes(bytes(40) + b"1" * 16)
    host = f"""mount -t tmpfs none /run; mount --bind {tmp_path}/lib /var/lib
        mount --bind {tmp_path} /sys; PATH={tmp_path}:{BARE["PATH"]} exec "$0" "$@" """
    return Copy(
        "drbd",
        prefix=["unshare", "--mount", "sh", "-ec", host],
        NODE="alpha",
        DATA_ID=ID,
        NODES="alpha=10.0.0.1 beta=10.0.0.2",
        RESOURCE="data",
        SECRET="secret",
        PRIMARY="beta",
        PARAM_disk=tmp_path / "disk",
    )


@pytest.mark.parametrize(
    "file, content",
    [("disk", SUPERBLOCK), (GENERATION, bytes(40) + b"2" * 16)],
    ids=["disk", "machine"],
)
def test_a_restored_snapshot_is_not_reported_as_the_data(copy, tmp_path, file, content):
    assert copy.run("start")["id"] == ID
    (tmp_path / file).write_bytes(content)
    for verb in "status", "start", "stop":
        facts = copy.run(verb)
        assert "id" not in facts and "snapshot" in facts["detail"]


def test_a_disk_counts_as_restored_if_the_daemon_has_lost_its_state(copy):
    copy.run("start", STATE_ID="1")
    copy.run("start")
    assert copy.run("status", STATE_ID="1")["id"] == ID
    for verb in "status", "start":
        assert "id" not in copy.run(verb, STATE_ID="2")
    assert copy.run("status", STATE_ID="2", DATA_ID="")["id"] == ID


def test_a_disk_starts_although_the_host_cannot_record_that(copy, tmp_path):
    copy.run("start")
    (tmp_path / f"lib/drbd/failoverd-{ID}.serial.new").symlink_to("missing/file")
    assert copy.run("start")["id"] == ID and "may go unnoticed" in copy.output


@pytest.mark.parametrize("snapshots, is_replaced", [("yes", True), ("no", False)])
def test_a_crashed_disk_is_promoted_with_another_uuid(copy, tmp_path, snapshots, is_replaced):
    copy.run("start")
    copy.attempt("promote", PARAM_snapshots=snapshots)
    calls = (tmp_path / "drbdadm.calls").read_text().split()
    assert ("set-gi" in calls[: calls.index("primary")]) == is_replaced


@pytest.mark.parametrize("connection, is_suspect", [("Connected", True), ("StandAlone", False)])
def test_a_secondary_that_crashes_while_connected_is_not_reported_as_the_data(
    copy, tmp_path, connection, is_suspect
):
    events = f"""exists resource name:failoverd-data role:Secondary
        exists device name:failoverd-data disk:UpToDate
        exists connection name:failoverd-data connection:{connection}"""
    (tmp_path / "drbdsetup").write_text(f"#!/bin/sh\necho '{events}'")
    booted = list(copy.command)
    copy.command[4] = "mount -t tmpfs none /proc; touch /proc/drbd; " + copy.command[4]
    assert copy.run("status")["id"] == ID
    copy.command = booted
    (tmp_path / "drbdsetup").write_text("#!/bin/sh\n")
    for verb in "status", "start", "stop":
        assert ("id" not in copy.run(verb)) == is_suspect


def test_a_disk_stays_kept_after_a_reboot_and_with_a_later_proof(copy):
    for proof in "no", "yes":
        assert copy.attempt("rebuild", MAY_REWIND=proof) != 0 and " is kept " in copy.output
        assert copy.status()["kept"] == "yes"

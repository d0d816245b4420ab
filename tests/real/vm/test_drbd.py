# SPDX-License-Identifier: Apache-2.0
"""The verbs of the DRBD driver on two virtual machines, without the daemon."""

import shutil

import pytest

from real.vm.guests import DISK, PATIENCE, Guest, Image, make_system
from lab import Lab, paths
from lab.network import Switch
from real.systemd.nodes.base import inside, write

ID, OTHER_ID = "0badcafe", "00c0ffee"
FROZEN = 'grep -q " s[-a]" /proc/drbd'
#: Each line of /run/acknowledged stands for a write that the kernel has reported as durable. The
#: blocks exist, so a single request decides: the hardest case for a primary that is cut off.
WRITER = """
dd if=/dev/zero of=/mnt/blocks bs=4k count=1 conv=fsync; : >/run/acknowledged
python3 -c '
import mmap, os, time
file, block = os.open("/mnt/blocks", os.O_WRONLY | os.O_DIRECT | os.O_DSYNC), mmap.mmap(-1, 4096)
for number in range(1, 100000):
    block[:8] = b"%7d\\n" % number
    os.pwrite(file, block, 0)
    with open("/run/acknowledged", "a") as out:
        print(number, file=out)
    time.sleep(0.1)
' >/dev/null 2>&1 &"""

#: The kernel asks drbdadm whether it may go on alone. An administrator's handler would say yes.
OTHER_RESOURCE = """resource other {
  device minor 9; disk /dev/null; meta-disk internal; handlers { fence-peer "exit 7"; }
  on alpha { address 10.77.0.1:7799; }
  on beta { address 10.77.0.2:7799; }
}
"""


class Node:
    def __init__(self, lab, switch, image, name, index):
        self.lab, self.switch, self.name, self.index = lab, switch, name, index
        self.guest = Guest(name, image, lab.directory / name)
        self.must, self.output = self.guest.must, ""
        self.power_on()

    def power_on(self):
        self.host = self.lab.host(self.name)
        self.guest.power_on(self.switch.connect(self.host, self.index)[0])

    def power_cycle(self):
        self.host.power_off()
        self.power_on()

    def attempt(self, verb, **variables):
        variables = {
            "NODE": self.name,
            "NODES": "alpha=10.77.0.1 beta=10.77.0.2",
            "DATA_ID": ID,
            "MAY_REWIND": "yes",
            "RESOURCE": "data",
            "SECRET": 'a "secret',
            "PARAM_disk": DISK,
            "PARAM_tls": "no",
            **variables,
        }
        words = " ".join(f"FAILOVERD_{name}='{value}'" for name, value in variables.items())
        code, self.output = self.guest.run(
            f"env -i PATH=/usr/sbin:/usr/bin {words} timeout 120 /drivers/drbd {verb}"
        )
        return code

    def run(self, verb, **variables):
        assert self.attempt(verb, **variables) == 0, f"{self.name}: {verb}: {self.output}"
        assert "may go unnoticed" not in self.output
        return dict(line.split("=", 1) for line in self.output.splitlines() if "=" in line)

    def until(self, script):
        self.must(f"timeout {PATIENCE // 3} sh -c 'until {script}; do sleep 0.3; done'")

    def acknowledged(self):
        return int(self.must("tail -n 1 /run/acknowledged") or 0)

    def writes(self):
        self.until(f"[ $(wc -l </run/acknowledged) -gt {self.acknowledged() + 1} ]")

    def freezes(self):
        self.until(FROZEN)
        return self.acknowledged()

    def stored(self):
        return int(self.must("mount /dev/drbd0 /mnt; head -c 8 /mnt/blocks; umount /mnt"))

    def erase(self):
        self.guest.run("fuser -skMm /mnt; umount /mnt")
        self.run("stop")
        self.guest.run("umount /mnt")
        self.must(f"blkdiscard -fz {DISK}; rm -f /var/lib/drbd/failoverd-*")

    def store(self, number):
        self.must(f"mount /dev/drbd0 /mnt; echo {number} >/mnt/blocks; umount /mnt")

    def take_snapshot(self):
        self.must(f"dd if={DISK} of=/snapshot bs=1M iflag=direct; tar -cPf /records /var/lib/drbd")

    def revert(self):
        """Restores the disk and the host's records together, so that no sign is left."""
        self.run("stop")
        self.must(
            f"dd if=/snapshot of={DISK} bs=1M oflag=direct; tar -xPf /records\n"
            "rm -rf /snapshot /run/drbd/failoverd-*"
        )

    def wipe_as_advised(self):
        self.must(self.run("status")["detail"].split("`")[1])
        assert self.run("status") == {"state": "empty", "disk.data": DISK}


@pytest.fixture(scope="module")
def machines(guests_are_possible, tmp_path_factory):
    def furnish(root):
        shutil.copytree(paths.DRIVERS, root / "drivers")
        write(root, "etc/drbd.d/other.res", OTHER_RESOURCE)
        inside(root, "python3", "-m", "compileall", "-q", "/drivers")

    place = tmp_path_factory.mktemp("image")
    image = Image(place, make_system(), furnish)
    with Lab() as lab:
        switch = Switch(lab)
        yield [
            Node(lab, switch, image, name, index) for index, name in enumerate(("alpha", "beta"), 1)
        ]
    shutil.rmtree(place)


@pytest.fixture
def blank(machines):
    for node in machines:
        node.switch.plug(node.name)
        node.erase()
    yield machines
    for node in machines:
        print(f"== log of {node.name}\n{node.guest.log()[-12000:]}")


def lead(node):
    node.run("start")
    assert "waits-for" not in node.run("promote")


def join(replica, primary, **variables):
    assert replica.run("rebuild", PRIMARY=primary.name, **variables)["state"] == "replica"
    primary.until("grep -q UpToDate/UpToDate /proc/drbd")
    facts = primary.run("wait-for", WAIT_FOR=replica.name)
    assert facts["waits-for"] == replica.name
    assert facts[f"replica.{replica.name}"] == facts["position"]


@pytest.fixture
def pair(blank):
    """alpha is the primary, writes, and waits for beta."""
    alpha, beta = blank
    assert alpha.run("status") == {"state": "empty", "disk.data": DISK}
    assert alpha.run("create")["id"] == ID
    lead(alpha)
    join(beta, alpha)
    alpha.must(f"mount /dev/drbd0 /mnt; {WRITER}")
    alpha.writes()
    return blank


def test_power_cut_loses_what_was_not_synced(blank):
    """Without that, no test of these machines would prove anything."""
    alpha, _ = blank
    alpha.must(
        "echo old >/synced; echo old >/unsynced; sync\n"
        "echo new | dd of=/synced conv=notrunc,fsync\n"
        "echo new | dd of=/unsynced conv=notrunc"
    )
    assert alpha.must("cat /synced /unsynced").split() == ["new", "new"]
    alpha.power_cycle()
    assert alpha.must("cat /synced /unsynced").split() == ["new", "old"]


def test_wrong_secret_is_refused(blank):
    alpha, beta = blank
    alpha.run("create")
    lead(alpha)
    assert beta.attempt("rebuild", PRIMARY="alpha", SECRET="wrong") != 0
    assert beta.run("status")["state"] == "empty"
    assert "replica.beta" not in alpha.run("status")


def test_the_secret_is_in_no_argument_and_the_settings_are_those_of_drbdadm(blank):
    alpha, beta = blank
    tool, conf = "/usr/lib/drbd/drbdsetup-84", "/run/drbd/failoverd-data.res"
    for node in blank:
        node.must(
            f"mv {tool} {tool}.real\n"
            f"""printf '#!/bin/sh\\necho "$*" >>/run/words; exec {tool}.real "$@"' >{tool}\n"""
            f"chmod +x {tool}"
        )
    try:
        alpha.run("create")
        lead(alpha)
        join(beta, alpha)
        secret = beta.must(f"grep -Eo '[0-9a-f]{{48}}' {conf}").strip()
        assert not any(secret in node.must("cat /run/words") for node in blank)
        ours = beta.must("drbdsetup show --show-defaults failoverd-data")
        beta.must(f"drbdadm -c {conf} disconnect --force all; drbdadm -c {conf} connect all")
        assert beta.must("drbdsetup show --show-defaults failoverd-data") == ours
        assert secret in beta.must("cat /run/words"), "drbdadm would have shown it"
    finally:
        for node in blank:
            node.must(f"mv {tool}.real {tool}")


def test_planned_move_keeps_both_copies_in_sync(pair):
    alpha, beta = pair
    alpha.must("fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done")
    for _ in range(2):
        assert alpha.run("demote")["state"] == "replica"
    for _ in range(2):
        facts = beta.run("promote", WAIT_FOR="alpha")
        assert (facts["waits-for"], facts["replica.alpha"]) == ("alpha", facts["position"])
    facts = alpha.run("follow", PRIMARY="beta")
    assert (facts["state"], facts["follows"]) == ("replica", "beta")
    assert beta.stored() >= alpha.acknowledged()


def test_writes_wait_for_a_lost_replica_until_it_is_dropped(pair):
    alpha, beta = pair
    beta.switch.unplug("beta")
    last = alpha.freezes()
    facts = alpha.run("status")
    assert facts["waits-for"] == "beta" and "replica.beta" not in facts
    beta.until("grep -q cs:WFConnection /proc/drbd")
    assert beta.guest.run("drbdsetup primary 0")[0] != 0, "a stale copy was promoted by hand"
    assert alpha.acknowledged() == last
    assert "waits-for" not in alpha.run("wait-for")
    alpha.writes()

    assert alpha.run("wait-for", WAIT_FOR="beta")["waits-for"] == "beta"
    last = alpha.freezes()
    alpha.run("status")
    assert alpha.acknowledged() == last
    alpha.run("wait-for")
    beta.switch.plug("beta")
    join(beta, alpha)
    alpha.writes()


def test_primary_that_is_cut_off_acknowledges_nothing_and_returns(pair):
    alpha, beta = pair
    alpha.switch.unplug("alpha")
    last = alpha.freezes()
    beta.run("promote")
    assert beta.stored() >= last
    assert alpha.attempt("demote", REASON="lease-over") != 0 and "unmount it" in alpha.output
    assert alpha.acknowledged() == last
    alpha.must("timeout 60 umount /mnt")
    assert alpha.run("demote", REASON="lease-over")["state"] == "stopped"
    alpha.switch.plug("alpha")
    alpha.run("start")
    assert alpha.run("follow", PRIMARY="beta")["state"] == "diverged"
    join(alpha, beta)


def test_replica_that_has_had_a_disk_error_is_not_promoted(pair):
    """DRBD lets the primary go on at once, and the replica's disk still says that it is current."""
    alpha, beta = pair
    beta.guest.tell_monitor("drive_del virtio1")
    beta.until("grep -q ds:Diskless /proc/drbd")
    alpha.writes()
    beta.must(f"ls /var/lib/drbd/failoverd-{ID}.suspect")
    beta.must(f"rm /var/lib/drbd/failoverd-{ID}.suspect; sync")  # as if the power had gone first
    beta.power_cycle()
    for verb in "status", "start", "stop":
        facts = beta.run(verb)
        assert "id" not in facts and "may lack the last writes" in facts["detail"]
    alpha.run("wait-for")
    join(beta, alpha)
    assert beta.run("status")["id"] == ID


def test_stopped_role_leaves_one_copy_that_a_power_cut_cannot_make_suspect(pair):
    alpha, beta = pair
    alpha.must("fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done")
    alpha.run("demote", REASON="stop")
    alpha.must("! ls /var/lib/drbd/*.exposed")
    alpha.run("promote", WAIT_FOR="beta")
    assert beta.run("follow", PRIMARY="alpha")["state"] == "diverged"
    alpha.run("wait-for")
    join(beta, alpha, MAY_REWIND="no")
    assert "in full" not in beta.output


def test_primary_that_was_cut_off_leads_again_without_a_full_copy(pair):
    alpha, beta = pair
    alpha.switch.unplug("alpha")
    alpha.freezes()
    alpha.must("umount -l /mnt")
    alpha.run("demote", REASON="lease-over")
    alpha.switch.plug("alpha")
    lead(alpha)
    join(beta, alpha, MAY_REWIND="no")
    assert "in full" not in beta.output


def test_running_machine_that_is_reverted_is_not_reported_as_the_data(pair):
    alpha, beta = pair
    beta.must("echo 'random: crng reseeded due to virtual machine fork' >/dev/kmsg")
    assert "id" not in beta.run("status")
    alpha.run("wait-for")
    join(beta, alpha)
    assert beta.run("status")["id"] == ID


def test_old_primary_that_meets_the_new_one_stays_frozen(pair):
    alpha, beta = pair
    assert "waits-for" not in beta.run("promote")
    last = alpha.freezes()
    beta.until("grep -q cs:StandAlone /proc/drbd")
    assert beta.stored() >= last == alpha.acknowledged()
    alpha.must("umount -l /mnt")
    alpha.run("demote", REASON="lease-over")
    assert alpha.acknowledged() == last
    beta.run("status")
    join(alpha, beta)


def test_rebooted_replica_does_not_thaw_the_primary(pair):
    alpha, beta = pair
    beta.power_cycle()
    last = alpha.freezes()
    assert beta.run("status")["state"] == "stopped"
    assert beta.run("start")["state"] == "replica"
    assert beta.run("follow", PRIMARY="alpha")["state"] == "diverged"
    assert alpha.run("status")["waits-for"] == "beta" and alpha.acknowledged() == last
    alpha.run("wait-for")
    join(beta, alpha)


def test_split_brain_after_both_lost_power_heals(pair):
    alpha, beta = pair
    last = alpha.acknowledged()
    for node in pair:
        node.power_cycle()
    assert alpha.run("status")["id"] == ID and "id" not in beta.run("status")
    # alpha is promoted, but lost again before it has dropped beta. An operator vouches for beta.
    alpha.run("start")
    assert alpha.run("promote", WAIT_FOR="beta")["waits-for"] == "beta"
    alpha.until(FROZEN)
    alpha.power_cycle()
    beta.must("rm /var/lib/drbd/failoverd-*.exposed")
    lead(beta)
    assert beta.stored() >= last
    beta.must("mount /dev/drbd0 /mnt; echo 9999999 >/mnt/blocks; umount /mnt")
    assert alpha.attempt("rebuild", PRIMARY="beta", MAY_REWIND="no") != 0
    alpha.power_cycle()
    assert alpha.run("status")["kept"] == "yes"
    assert alpha.attempt("rebuild", PRIMARY="beta") != 0 and " is kept " in alpha.output
    alpha.wipe_as_advised()
    beta.run("status")
    join(alpha, beta)
    beta.run("demote")
    alpha.run("promote", WAIT_FOR="beta")
    assert alpha.stored() == 9999999


def test_writes_that_a_stale_primary_lacks_are_kept_until_the_disk_is_wiped(pair):
    alpha, beta = pair
    alpha.must("fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done")
    beta.run("stop")
    alpha.run("wait-for")
    alpha.must("mount /dev/drbd0 /mnt; echo 9999999 >/mnt/blocks; umount /mnt")
    alpha.run("stop")
    lead(beta)
    for proof in "no", "yes":
        assert alpha.attempt("rebuild", PRIMARY="beta", MAY_REWIND=proof) != 0
        facts = alpha.run("status")
        assert (facts["state"], facts["kept"]) == ("diverged", "yes")
        beta.run("status")
    assert int(alpha.must(f"mount -rt ext4 {DISK} /mnt; cat /mnt/blocks; umount /mnt")) == 9999999
    alpha.wipe_as_advised()
    join(alpha, beta, MAY_REWIND="no")
    assert "kept" not in alpha.run("status")
    # A replica that was only restarted has nothing to keep.
    alpha.run("stop")
    beta.run("wait-for")
    join(alpha, beta, MAY_REWIND="no")


def test_restored_snapshot_is_not_promoted_and_is_copied_in_full(pair):
    """DRBD itself takes the snapshot for the disk as it was when it was disconnected."""
    alpha, beta = pair
    alpha.must("fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done")
    beta.must(f"dd if={DISK} of=/snapshot bs=1M iflag=direct")
    alpha.must("mount /dev/drbd0 /mnt; echo 9999999 >/mnt/blocks; umount /mnt")
    beta.run("stop")
    alpha.run("wait-for")
    beta.must(f"dd if=/snapshot of={DISK} bs=1M oflag=direct; rm /snapshot")
    facts = beta.run("status")
    join(beta, alpha)
    alpha.run("demote")
    beta.run("promote", WAIT_FOR="alpha")
    assert beta.stored() == 9999999
    assert "id" not in facts and "snapshot" in facts["detail"]


def test_replica_that_is_reverted_without_a_sign_gets_every_block(pair):
    alpha, beta = pair
    alpha.must("fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done")
    beta.take_snapshot()
    alpha.store(9999999)
    beta.revert()
    alpha.run("wait-for")
    beta.run("start")
    beta.run("stop")
    join(beta, alpha, MAY_REWIND="no")
    alpha.run("demote")
    beta.run("promote", WAIT_FOR="alpha")
    assert beta.stored() == 9999999


@pytest.mark.parametrize("taken", ["running", "stopped"])
def test_primary_that_is_reverted_without_a_sign_overwrites_no_newer_replica(pair, taken):
    alpha, beta = pair
    alpha.must("fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done")
    if taken == "stopped":
        beta.run("stop")
        alpha.run("wait-for")
        alpha.run("stop")
    alpha.take_snapshot()
    if taken == "stopped":
        lead(alpha)
        assert beta.run("rebuild", PRIMARY="alpha", MAY_REWIND="no")["state"] == "replica"
        assert "in full" not in beta.output, "a clean restart needs only the changed blocks"
    alpha.store(9999999)
    alpha.revert()
    beta.run("stop")
    lead(alpha)
    assert beta.attempt("rebuild", PRIMARY="alpha", MAY_REWIND="no") != 0
    assert beta.run("status")["kept"] == "yes"
    assert int(beta.must(f"mount -rt ext4 {DISK} /mnt; cat /mnt/blocks; umount /mnt")) == 9999999


def test_rebuild_on_request_replaces_blocks_that_were_damaged_unnoticed(pair):
    alpha, beta = pair
    alpha.must("fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done")
    alpha.store(7)
    beta.must(f"dd if=/dev/zero of={DISK} bs=1M count=1 oflag=direct")
    alpha.run("wait-for")
    join(beta, alpha, REASON="command")
    alpha.run("demote")
    beta.run("promote", WAIT_FOR="alpha")
    assert beta.stored() == 7


def test_part_of_a_copy_is_never_promoted(blank):
    alpha, beta = blank
    alpha.run("create")
    lead(alpha)
    alpha.must("drbdsetup pause-sync 0")
    beta.must(
        "(sleep 1; until grep -q PausedSyncT /proc/drbd; do sleep 0.3; done\n"
        " drbdsetup disconnect 10.77.0.2:7788 10.77.0.1:7788 --force) >/dev/null 2>&1 &"
    )
    assert beta.attempt("rebuild", PRIMARY="alpha") != 0
    assert beta.run("status")["state"] == "empty"
    assert beta.attempt("promote") != 0
    assert beta.run("stop")["state"] == "empty"
    assert beta.attempt("create", DATA_ID=OTHER_ID) != 0 and "part of a copy" in beta.output


def test_primary_whose_disk_has_failed_is_not_promoted_again(pair):
    """It has gone on with the disk of its peer, and its own metadata does not know."""
    alpha, beta = pair
    alpha.must("drbdsetup detach 0 --force")
    alpha.writes()
    assert alpha.attempt("status") != 0 and "detached" in alpha.output
    alpha.must("fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done")
    alpha.run("demote")
    assert alpha.run("start")["state"] == "empty"
    beta.run("promote")
    assert beta.stored() >= alpha.acknowledged()
    join(alpha, beta)


def test_other_data_is_overwritten_only_when_the_operator_says_so(pair):
    alpha, beta = pair
    alpha.must("fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done")
    assert beta.run("create", DATA_ID=OTHER_ID)["id"] == OTHER_ID
    lead(beta)
    assert beta.stored() > 0
    assert alpha.attempt("rebuild", PRIMARY="beta", DATA_ID=OTHER_ID) != 0
    facts = alpha.run("status", DATA_ID=OTHER_ID)
    assert (facts["state"], facts["id"]) == ("stopped", ID)
    alpha.must(facts["detail"].split("`")[1])
    beta.run("status")
    join(alpha, beta, DATA_ID=OTHER_ID)


def test_existing_file_system_is_kept(blank):
    alpha, beta = blank
    for node in blank:
        node.must(f"mkfs.ext4 -q {DISK}; mount {DISK} /mnt; echo 7 >/mnt/blocks; umount /mnt")
        assert "id" not in node.run("status")
    assert alpha.attempt("create") != 0, "the metadata has no room"
    alpha.must(f"e2fsck -fp {DISK}; resize2fs {DISK} 40M")
    alpha.run("create")
    lead(alpha)
    assert alpha.stored() == 7
    assert beta.attempt("rebuild", PRIMARY="alpha") != 0 and "wipefs" in beta.output
    beta.must(f"e2fsck -fn {DISK}")


def test_nfs_server_of_a_primary_that_is_cut_off_acknowledges_nothing(pair):
    """The client bypasses the role's address. With these options all blocks of a commit are under
    way at once, so the frozen requests alone decide."""
    alpha, beta = pair
    alpha.must("""
        fuser -skMm /mnt; while ! umount /mnt; do sleep 0.1; done; : >/run/acknowledged
        mount -o nobarrier,journal_async_commit,data=writeback /dev/drbd0 /mnt
        modprobe nfsd; mountpoint -q /proc/fs/nfsd || mount -t nfsd nfsd /proc/fs/nfsd
        exportfs -o rw,sync,no_root_squash,fsid=0 127.0.0.1:/mnt
        rpc.mountd -N 3; rpc.nfsd -N 3 2; mount -t nfs4 -o vers=4.0 127.0.0.1:/ /media
        (for n in $(seq 5000); do mkdir /media/$n || break; echo $n >>/run/acknowledged; done
         touch /run/ended) >/dev/null 2>&1 &""")
    try:
        alpha.writes()
        alpha.switch.unplug("alpha")
        last = alpha.freezes()
        alpha.attempt("demote", REASON="lease-over")
        alpha.until("rm /run/ended")
    finally:
        alpha.guest.run(
            "set +e; umount -lf /media; exportfs -ua; rpc.nfsd 0; kill $(pidof rpc.mountd)\n"
            "timeout 60 sh -c 'until umount /mnt; do sleep 0.3; done'"
        )
    assert alpha.acknowledged() == last
    assert alpha.run("demote", REASON="lease-over")["state"] == "stopped"
    beta.run("promote")
    beta.must(f"mount /dev/drbd0 /mnt; ls -d /mnt/{last}; umount /mnt")

# SPDX-License-Identifier: Apache-2.0
"""The real fence_sbd and fence_kdump, which have time-outs of their own and do not switch any
power, and real agents that are set up as for Pacemaker. The slots of sbd are on a loop device."""

import os
import subprocess
from pathlib import Path

import pytest

from lab import Role, boottime, claims
from lab.clients import Session, serve
from lab.manual import Manual
from lab.programs import equip, unpack

pytestmark = pytest.mark.skipif(
    Path("/proc/self/uid_map").read_text().split() != ["0", "0", "4294967295"],
    reason="only root can make a loop device",
)

VIP = "10.77.0.100"
NODES = ("alpha", "beta")
#: After so many seconds, fence_sbd and fence_kdump give up unless they are told otherwise.
SBD_GIVES_UP, KDUMP_GIVES_UP = 30, 60
PROGRAMS = "fence-programs", ("fence-agents sbd iputils-ping",)
POWER_SWITCH = Path(__file__).parents[1] / "agent.sh"


def printed(manual, *words):
    """The keys of the first section in that block of the manual."""
    return dict(claims.sections(Manual(manual).block(*words))[1][2])


def equipped(make, sections, **wishes):
    role = Role("web", f"{VIP}/24", vip_keys={"tickle": "yes"}, fence="before-takeover")
    cluster = make(roles=[role], sections=sections, **wishes)
    for name in NODES:
        equip(cluster.members[name].host, unpack(*PROGRAMS))
    return cluster


def run(cluster, name, *command):
    code, text = cluster.members[name].host.run(command)
    assert code == 0, text


def watch(cluster, name, slot=None):
    """Starts sbd as the manual sets it up, but without any right: it would reset this host. So it
    ends where it would reset its node."""
    script = Manual("failoverd-fence.5").block("SBD_PACEMAKER")
    settings = [line for line in script.splitlines() if line.startswith("SBD_")]
    minor = os.minor(os.stat(cluster.sbd[-1]).st_rdev)
    run(cluster, name, "sh", "-ec", f"rm -f /mnt/d; mknod /mnt/d b 7 {minor}; chown nobody /mnt/d")
    run(
        cluster,
        name,
        *"setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs".split(),
        *("--bounding-set=-all", "env", *settings, "SBD_DEVICE=/mnt/d"),
        *("SBD_MOVE_TO_ROOT_CGROUP=no", "/usr/sbin/sbd", "-R", "-w", "/dev/null"),
        *("-n", slot or name, "watch"),
    )


def is_watching(cluster, name):
    return cluster.members[name].host.run(["pgrep", "-f", "^sbd: inquisitor"])[0] == 0


def disguised(directory, how, agent):
    """The agent under another name."""
    path = directory / "site-agent"
    if how == "link":
        path.symlink_to(f"/usr/sbin/{agent}")
    else:
        path.write_text(f"#!/bin/sh\nexec /usr/sbin/{agent}\n")
        path.chmod(0o755)
    return path


@pytest.fixture
def sbd(make, tmp_path):
    """Makes a cluster whose nodes fence each other by sbd."""
    image = tmp_path / "slots"
    image.write_bytes(bytes(4 << 20))
    device = subprocess.check_output(["losetup", "--find", "--show", image], text=True).strip()

    def make_cluster(msgwait, timeout, watchdog=5, watched=NODES, **keys):
        keys = {**printed("failoverd-fence.5", "fence_sbd"), "timeout": timeout, **keys}
        if keys["agent"] in ("link", "script"):
            keys["agent"] = disguised(tmp_path, keys["agent"], "fence_sbd")
        cluster = equipped(
            make, {("fence", name): {**keys, "devices": device, "plug": name} for name in NODES}
        )
        cluster.sbd = ["/usr/sbin/sbd", "-d", device]
        run(cluster, "beta", *cluster.sbd, "-1", str(watchdog), "-4", str(msgwait), "create")
        for name in NODES:
            run(cluster, "beta", *cluster.sbd, "allocate", name)
        for name in watched:
            watch(cluster, name)
        return cluster

    yield make_cluster
    subprocess.run(["losetup", "--detach", device], check=True)


@pytest.mark.recipes("failoverd-fence.5: SBD")
def test_an_owner_that_is_cut_off_is_reset_by_its_sbd_before_the_takeover(sbd):
    cluster = sbd(10, "1m").boot()
    for name in NODES:
        serve(cluster.members[name].host)
        assert "MISSING" not in cluster.checked(name)
    session = Session(cluster, cluster.client, VIP)
    with session.is_renewed(by="beta"):
        cluster.must("alpha", "move", "web", "beta", "--wait")
    cluster.settle()
    with session.is_renewed(by="alpha"):
        since = boottime()
        cluster.isolate("beta")
        cluster.wait_for(lambda: not is_watching(cluster, "beta"), "sbd resets beta")
        assert not cluster.said_anywhere("web: acquired", since)
        cluster.power_off("beta")
        cluster.wait_up("web", "alpha", timeout=60)
    assert is_watching(cluster, "alpha")


@pytest.mark.parametrize("keys", [{}, {"login_timeout": 10}], ids=str)
def test_sbd_is_believed_at_its_first_attempt_when_msgwait_has_passed(sbd, keys):
    msgwait = SBD_GIVES_UP + 25
    cluster = sbd(msgwait, "3m", **keys).boot()
    since = cluster.power_off("alpha")
    cluster.wait_up("web", "beta", timeout=180)
    assert boottime() - since > msgwait
    assert "not confirmed off" not in cluster.log("beta")


@pytest.mark.parametrize(
    "keys",
    [
        {},
        {"method": "onoff"},
        {"early_status": "yes"},
        {"agent": "link"},
        {"agent": "script", "verify": "no"},
        {"agent": "script", "early_status": "yes"},
    ],
    ids=str,
)
def test_a_message_that_is_in_the_slot_already_does_not_shorten_the_wait(sbd, keys):
    """Another node wrote it, or an attempt that has timed out."""
    msgwait = 20
    cluster = sbd(msgwait, "2m", **keys).boot()
    beta = cluster.members["beta"].host
    if "verify" not in keys:
        cluster.wait_log("beta", "the fence agent of alpha works: it reports the node powered on")
    since = boottime()
    beta.start("sbd", [*cluster.sbd, "message", "alpha", "off"]).is_expected_to_end = True
    cluster.wait_for(lambda: "\toff" in beta.run([*cluster.sbd, "list"])[1], "it is in the slot")
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta", timeout=120)
    assert boottime() - since > msgwait


@pytest.mark.parametrize(
    "wishes, words",
    [
        ({"timeout": "1m"}, "sbd waits for 120 s (msgwait)"),
        ({"timeout": "1m", "agent": "script"}, "sbd waits for 120 s (msgwait)"),
        ({"timeout": "130s", "delay": 15}, "sbd waits for 120 s (msgwait)"),
        ({"timeout": "3m", "power_timeout": 0}, "sbd waits for 120 s (msgwait)"),
        (
            {"timeout": "3m", "watchdog": 120},
            "msgwait is 120 s and the sbd watchdog timeout is 120 s",
        ),
        (
            {"timeout": "3m", "agent": "link", "early_status": "yes"},
            "the status of sbd does not prove",
        ),
    ],
    ids=str,
)
def test_check_refuses_what_does_not_fit_the_disk_of_sbd(sbd, wishes, words):
    assert f"MISSING  fence alpha: {words}" in sbd(120, **wishes).checked("beta")


def test_a_node_whose_slot_no_sbd_reads_is_reported_and_stands_back(sbd):
    """Fault 64: such a node never obeys its message, and the agent succeeds all the same."""
    cluster = sbd(10, "1m", watched=["alpha"])
    lack = "fence beta: no sbd on this node reads its slot"
    assert f"MISSING  {lack}" in cluster.checked("beta")
    watch(cluster, "beta", slot="beta.example.org")
    assert f"MISSING  {lack}" in cluster.checked("beta")
    cluster.start_all()
    cluster.wait_up("web")
    cluster.wait_for(lambda: lack in str(cluster.status("beta").json), "it is shown", 60)
    cluster.wait_up_on_best("web", "alpha")
    cluster.wait_for(lambda: not cluster.status("alpha").is_ready("web", "beta"), "it stands back")
    watch(cluster, "beta")
    cluster.wait_for(lambda: cluster.status("alpha").is_ready("web", "beta"), "it is ready", 120)


@pytest.mark.recipes("failoverd-cookbook.7: CRASH DUMPS AND FENCING")
def test_a_crash_kernel_that_is_slow_to_start_keeps_its_power(make, tmp_path):
    keys = {**printed("failoverd-cookbook.7", "agent    = fence_kdump"), "timeout": "3m"}
    sections = {}
    for name, address in zip(NODES, ("10.77.0.11", "10.77.0.12")):
        sections["fence", name] = {**keys, "nodename": address}
        sections["fence", f"{name} 2"] = {"agent": POWER_SWITCH, "place": tmp_path, "plug": name}
    cluster = equipped(make, sections).boot()
    for name in NODES:
        serve(cluster.members[name].host)
    session = Session(cluster, cluster.client, VIP)
    with session.is_renewed(by="beta"):
        cluster.must("alpha", "move", "web", "beta", "--wait")

    def has_power():
        return not (tmp_path / "beta.asked").exists()

    with session.is_renewed(by="alpha"):
        cluster.power_off("beta")
        assert cluster.holds_for(KDUMP_GIVES_UP + 15, has_power)
        assert cluster.owner("web", "alpha") is None
        cluster.power_on("beta", start=False)
        host = cluster.members["beta"].host
        equip(host, unpack(*PROGRAMS))
        host.start("sender", ["/usr/libexec/fence-agents/fence_kdump_send", "-i1", "10.77.0.11"])
        cluster.wait_up("web", "alpha")
    assert has_power()


def test_an_option_that_is_named_like_a_key_reaches_the_agent(make):
    keys = {"agent": "fence_kdump", "verify": "no", "timeout": "3m", "param.timeout": 2}
    cluster = equipped(
        make, {("fence", name): {**keys, "nodename": "10.77.0.11"} for name in NODES}
    )
    cluster.boot().power_off("alpha")
    cluster.wait_log("beta", "fence_kdump off: exited with status 1")


def test_kdump_is_believed_although_it_has_no_status(make, tmp_path):
    """The section lacks `verify = no`, and calls the agent by another name."""
    agent = disguised(tmp_path, "script", "fence_kdump")
    sections = {}
    for name, address in zip(NODES, ("10.77.0.11", "10.77.0.12")):
        sections["fence", name] = {"agent": agent, "nodename": address}
        sections["fence", f"{name} 2"] = {"agent": POWER_SWITCH, "place": tmp_path, "plug": name}
    cluster = equipped(make, sections).boot()
    cluster.power_off("alpha")
    cluster.power_on("alpha", start=False)
    host = cluster.members["alpha"].host
    equip(host, unpack(*PROGRAMS))
    host.start("sender", ["/usr/libexec/fence-agents/fence_kdump_send", "-i1", "10.77.0.12"])
    cluster.wait_up("web", "beta")
    assert not (tmp_path / "alpha.asked").exists()
    assert "warning  fence alpha: fence_kdump has no status" in cluster.checked("beta")


def test_a_heuristic_in_front_of_the_real_agent_is_no_fencing(make, tmp_path):
    """Fault 64: the heuristic succeeds. Under Pacemaker, both would be on one level."""
    heuristic = {"agent": "fence_heuristics_ping", "ping_targets": "127.0.0.1", "verify": "no"}
    sections = {}
    for name in NODES:
        sections["fence", name] = {
            **heuristic,
            "ping_count": 2,
            "ping_good_count": 1,
            "user": "root",
        }
        sections["fence", f"{name} 2"] = {"agent": POWER_SWITCH, "place": tmp_path, "plug": name}
    cluster = equipped(make, sections)
    cluster.start_all()
    owner = cluster.wait_up("web")
    other = next(name for name in NODES if name != owner)
    cluster.wait_for(lambda: cluster.status(other).is_ready("web", other), "it could take over")
    cluster.isolate(owner)
    cluster.wait_for(
        lambda: (tmp_path / f"{owner}.asked").exists() or cluster.owner("web", other) == other,
        "an agent has run",
    )
    assert cluster.owner("web", other) != other
    assert f"MISSING  fence {owner}: agent fence_heuristics_ping only" in cluster.checked(other)


@pytest.mark.parametrize(
    "keys, words",
    [
        ({"delay": 60}, "MISSING  fence alpha: the options delay and power_wait take 60 s"),
        ({"delay": 5}, "warning  fence alpha: two nodes without a witness already take turns"),
        ({"pcmk_delay_max": 10}, "warning  fence alpha: fence option pcmk_delay_max has no effect"),
    ],
    ids=str,
)
def test_check_reports_options_that_were_copied_from_pacemaker(make, keys, words):
    sections = {("fence", name): {"agent": "fence_ipmilan", "ip": name, **keys} for name in NODES}
    cluster = equipped(make, sections, witnesses=0, settings={"two_node": "yes"})
    assert words in cluster.checked("beta")

# SPDX-License-Identifier: Apache-2.0
"""The real fence_sbd and fence_kdump, which have time-outs of their own and do not switch any
power. The slots of sbd are on a loop device, and no daemon reads them."""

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
POWER_SWITCH = Path(__file__).with_name("agent.sh")


def printed(manual, *words):
    """The keys of the first section in that block of the manual."""
    return dict(claims.sections(Manual(manual).block(*words))[1][2])


def equipped(make, sections):
    role = Role("web", f"{VIP}/24", vip_keys={"tickle": "yes"}, fence="before-takeover")
    cluster = make(roles=[role], sections=sections)
    for name in NODES:
        equip(cluster.members[name].host, unpack("fence-programs", ("fence-agents sbd",)))
    return cluster


def run(cluster, name, *command):
    code, text = cluster.members[name].host.run(command)
    assert code == 0, text


@pytest.fixture
def sbd(make, tmp_path):
    """Makes a cluster whose nodes fence each other by sbd."""
    image = tmp_path / "slots"
    image.write_bytes(bytes(4 << 20))
    device = subprocess.check_output(["losetup", "--find", "--show", image], text=True).strip()

    def make_cluster(msgwait, timeout, **keys):
        keys = {**printed("failoverd-fence.5", "fence_sbd"), "timeout": timeout, **keys}
        cluster = equipped(
            make, {("fence", name): {**keys, "devices": device, "plug": name} for name in NODES}
        )
        cluster.sbd = ["/usr/sbin/sbd", "-d", device]
        run(cluster, "beta", *cluster.sbd, "-1", "5", "-4", str(msgwait), "create")
        for name in NODES:
            run(cluster, "beta", *cluster.sbd, "allocate", name)
        return cluster

    yield make_cluster
    subprocess.run(["losetup", "--detach", device], check=True)


def test_sbd_is_believed_at_its_first_attempt_when_msgwait_has_passed(sbd):
    msgwait = SBD_GIVES_UP + 25
    cluster = sbd(msgwait, "3m").boot()
    since = cluster.power_off("alpha")
    cluster.wait_up("web", "beta", timeout=180)
    assert boottime() - since > msgwait
    assert "not confirmed off" not in cluster.log("beta")


@pytest.mark.parametrize("keys", [{}, {"method": "onoff"}, {"early_status": "yes"}], ids=str)
def test_a_message_that_is_in_the_slot_already_does_not_shorten_the_wait(sbd, keys):
    """Another node wrote it, or an attempt that has timed out."""
    msgwait = 20
    cluster = sbd(msgwait, "2m", **keys).boot()
    beta = cluster.members["beta"].host
    cluster.wait_log("beta", "the fence agent of alpha reports it on")
    since = boottime()
    beta.start("sbd", [*cluster.sbd, "message", "alpha", "off"]).is_expected_to_end = True
    cluster.wait_for(lambda: "\toff" in beta.run([*cluster.sbd, "list"])[1], "it is in the slot")
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta", timeout=120)
    assert boottime() - since > msgwait


def test_check_refuses_a_timeout_that_ends_before_msgwait(sbd):
    def check(timeout):
        beta = (cluster := sbd(120, timeout)).members["beta"]
        cluster.write_configuration()
        return beta.host.run([beta.binary, "check", *beta.options()])[1]

    assert "MISSING  fence alpha: sbd waits for 120 s (msgwait)" in check("1m")
    assert "ok       fence alpha" in check("3m")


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
        equip(host, unpack("fence-programs", ("fence-agents sbd",)))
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

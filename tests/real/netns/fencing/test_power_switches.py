# SPDX-License-Identifier: Apache-2.0
"""The recipes that cut the power, as they are printed, and outlets. The agents are real; the
management controllers are openipmi's simulator, and the power distribution units are a script."""

import shutil
import sys

import pytest

from lab import Role, boottime, claims
from lab.clients import Session, serve
from lab.manual import Manual

pytestmark = pytest.mark.skipif(
    not all(map(shutil.which, ("fence_ipmilan", "ipmitool", "ipmi_sim"))),
    reason="fence_ipmilan, ipmitool or ipmi_sim is not installed",
)

VIP = "10.77.0.100"
NODES = ("alpha", "beta")
FENCE, COOKBOOK = Manual("failoverd-fence.5"), Manual("failoverd-cookbook.7")
CONTROLLERS = {"alpha": "10.77.0.211", "beta": "10.77.0.212"}
LAN = """name "bmc"
set_working_mc 0x20
  startlan 1
    addr {address} 623
    priv_limit admin
    allowed_auths_admin none md5
    guid a123456789abcdefa123456789abcdef
  endlan
  chassis_control "{switch} {name}"
  user 1 true "" "" admin 10 none md5
  user 2 true "failoverd" "swordfish" admin 10 none md5
"""
EMULATION = (
    "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02\nmc_enable 0x20\n"
)
#: Serves a controller and the commands of the manual. The test is the hand at the plug.
SWITCH = """#!/bin/sh
at=$(dirname "$0")/$1
case "$2 $3" in
'get power') test -e "$at.off" && echo power:0 || echo power:1 ;;
'set power') : >"$at.asked" ;;
'off ') : >"$at.asked"; until test -e "$at.off"; do sleep 0.1; done ;;
'status ') test -e "$at.off" && echo off || echo on ;;
get*) echo "$3:default" ;;
esac
"""
#: Takes the place of ssh, and talks like the units of CyberPower and of Raritan. It needs a moment
#: for each answer.
UNIT = f"""#!{sys.executable}
import pathlib, sys, time
unit = pathlib.Path(sys.argv[0]).with_name(sys.argv[1].partition("@")[2])
input("password:")
while True:
    print("\\n> [My PDU] #", end="", flush=True)
    while not (words := input().split()):
        pass
    time.sleep(0.2)
    if words[0].lower() == "exit" or unit.with_suffix(".broken").exists():
        break
    if words[0] == "oltctrl":
        unit.with_suffix("." + words[2]).touch()
    for plug in "12":
        state = "Off" if unit.with_suffix("." + plug).exists() else "On"
        if words[0] == "oltsta":
            print(plug, "outlet", state)
        elif words[0] == "show":
            print(f"Outlet {{plug}}:\\nPower state: {{state}}")
"""


def script(path, text):
    path.write_text(text)
    path.chmod(0o755)
    return path


def fences_of(text):
    return {name: dict(pairs) for kind, name, pairs in claims.sections(text) if kind == "fence"}


def fenced(make, sections, **wishes):
    role = Role("web", f"{VIP}/24", vip_keys={"tickle": "yes"}, fence="before-takeover")
    sections = {("fence", name): keys for name, keys in sections.items()}
    return make(roles=[role], sections=sections, **wishes)


def start_controllers(cluster, place):
    switch = script(place / "switch", SWITCH)
    (place / "emulation").write_text(EMULATION)
    for name, address in CONTROLLERS.items():
        (place / f"{name}.lan").write_text(LAN.format(address=address, switch=switch, name=name))
        (place / f"{name}.state").mkdir()
        host = cluster.lab.host(f"{name}-bmc")
        cluster.switch.connect(host, int(address.rpartition(".")[2]))
        files = ("-c", place / f"{name}.lan", "-f", place / "emulation")
        host.start("bmc", ["ipmi_sim", *files, "-s", place / f"{name}.state", "-n"])
        cluster.wait_for(lambda at=host: ":623" in at.plumb(["ss", "-Hlun"]), "it listens")


def move_and_fence(cluster, place):
    """The owner stands still, so that only its power switch can end it."""
    cluster.boot()
    for name in NODES:
        serve(cluster.members[name].host)
    session = Session(cluster, cluster.client, VIP)
    with session.is_renewed(by="beta"):
        cluster.must("alpha", "move", "web", "beta", "--wait")
    cluster.settle()
    with session.is_renewed(by="alpha"):
        since = cluster.freeze("beta")
        cluster.wait_for((place / "beta.asked").exists, "its power is cut", 60)
        assert not cluster.said_anywhere("web: acquired", since)
        cluster.power_off("beta")
        (place / "beta.off").touch()
        cluster.wait_up("web", "alpha", timeout=60)
    assert not (place / "alpha.asked").exists()


@pytest.mark.recipes("failoverd-fence.5: DESCRIPTION")
def test_a_waiting_client_opens_a_new_session_when_a_controller_has_cut_the_power(make, tmp_path):
    sections = fences_of(FENCE.block("[role ledger]"))
    cluster = fenced(
        make, {name: {**keys, "ip": CONTROLLERS[name]} for name, keys in sections.items()}
    )
    start_controllers(cluster, tmp_path)
    move_and_fence(cluster, tmp_path)


@pytest.mark.recipes("failoverd-cookbook.7: TWO NODES ALONE")
def test_a_waiting_client_of_two_nodes_with_fencing_opens_a_new_session(make, tmp_path):
    """The simulator does not answer ipmitool's question for its ciphers."""
    own = {"password_script": script(tmp_path / "ipmi.sh", "#!/bin/sh\necho swordfish\n")}
    sections = fences_of(COOKBOOK.block("two_node = yes", "fence_ipmilan"))
    cluster = fenced(
        make,
        {
            name: {**keys, **own, "ip": CONTROLLERS[name], "cipher": 3}
            for name, keys in sections.items()
        },
        witnesses=0,
        settings={"two_node": "yes"},
    )
    start_controllers(cluster, tmp_path)
    move_and_fence(cluster, tmp_path)


@pytest.mark.recipes("failoverd-fence.5: COMMANDS IN PLACE OF AN AGENT")
def test_a_waiting_client_opens_a_new_session_when_a_command_has_cut_the_power(make, tmp_path):
    switch, text = script(tmp_path / "switch", SWITCH), FENCE.block("/opt/pdu/outlet")
    sections = {
        name: fences_of(text.replace("/opt/pdu/outlet 4", f"{switch} {name}"))["beta"]
        for name in NODES
    }
    move_and_fence(fenced(make, sections), tmp_path)


def outlets(make, place, *units, **more):
    """Alpha is on outlet 1 of these units, and beta on outlet 2."""
    keys = {"agent": "fence_cyberpower_ssh", "ssh": 1, "ssh_path": script(place / "ssh", UNIT)}
    sections = {
        f"{name} {turn}".removesuffix(" 1"): {
            **keys,
            **more,
            **{"username": "admin", "password": "swordfish", "ip": unit, "plug": plug},
        }
        for plug, name in enumerate(NODES, 1)
        for turn, unit in enumerate(units, 1)
    }
    return fenced(make, sections)


def test_an_agent_that_takes_a_time_out_of_zero_literally_works(make, tmp_path):
    cluster = outlets(make, tmp_path, "left", agent="fence_raritan_px3").boot()
    cluster.wait_log("beta", "the fence agent of alpha works: it reports the node powered on")


def test_one_of_two_ways_to_the_same_outlet_is_enough(make, tmp_path):
    cluster = outlets(make, tmp_path, "left", "left").boot()
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta", timeout=60)
    assert cluster.log("beta").count("powered off and verified") == 1


def test_a_node_with_two_power_supplies_is_off_when_both_outlets_are(make, tmp_path):
    """Fault 64: one outlet is off, and the other keeps the node running."""
    cluster = outlets(make, tmp_path, "left", "right").boot()
    cluster.wait_log("beta", "the fence agent of alpha works: it reports the node powered on")
    (tmp_path / "right.broken").touch()
    since = boottime()
    cluster.isolate("alpha")
    cluster.wait_log("beta", "powered off and verified", since, timeout=60)
    assert "fence alpha: not confirmed off" in cluster.log("beta")
    assert (tmp_path / "left.1").exists() and not cluster.said_anywhere("web: acquired", since)
    (tmp_path / "right.broken").unlink()
    cluster.wait_up("web", "beta", timeout=90, seen_by="beta")
    assert (tmp_path / "right.1").exists()


def test_the_test_of_the_agents_asks_for_both_outlets(make, tmp_path):
    (tmp_path / "right.broken").touch()
    cluster = outlets(make, tmp_path, "left", "right")
    cluster.start_all()
    cluster.wait_for(
        lambda: any("cannot-fence" in cluster.command(n, "status", "--json")[1] for n in NODES),
        "the status shows it",
        60,
    )


@pytest.mark.parametrize("second, is_asked", [("left", True), ("right", False)])
def test_one_of_two_outlets_is_never_asked_for_proof(make, tmp_path, second, is_asked):
    cluster = outlets(make, tmp_path, "left", second, early_status="yes")
    assert (
        "the node's power status is queried as soon as its heartbeats stop"
        in cluster.checked("beta")
    ) == is_asked

# SPDX-License-Identifier: Apache-2.0
"""Two nodes with Linux's clients of NFS 4 and SMB 3, and a directory on NFS-Ganesha or Samba as
their witness. The server is cut off, paused, restarted, and restored from a backup."""

import contextlib
import functools
import os
import re
import signal

import pytest

from real.netns.stores import guests
from lab import Role, boottime
from lab.manual import Manual
from lab.shares import FORGOT, SERVER_INDEX, VIP, Directory, add_witness, expect_silence

#: For an emulated machine to boot, or for its client to try the server again.
WAIT_S = 180
#: Emulated machines cannot answer every millisecond.
PROBE_US = 10_000
GANESHA = """
NFS_CORE_PARAM {{ Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }}
NFSv4 {{ Lease_Lifetime = 10; Grace_Period = 10; RecoveryRoot = "{path}.recovery";
         Only_Numeric_Owners = true; }}
EXPORT {{ Export_Id = 1; Path = "{path}"; Pseudo = /witness; Access_Type = RW; SecType = sys;
          Squash = All_Squash; FSAL {{ Name = VFS; }} }}
"""
SAMBA = """
[global]
server role = standalone server
smb ports = 445
load printers = no
private dir = {state}
lock directory = {state}
state directory = {state}
cache directory = {state}
pid directory = {state}
ncalrpc dir = {state}/ncalrpc
log file = {state}/log
[witness]
path = {path}
read only = no
"""
PASSWORD = "of-the-share"


class Nfs:
    READY = "NFS SERVER INITIALIZED"

    def __init__(self, options, _, path):
        conf = path.with_suffix(".conf")
        conf.write_text(GANESHA.format(path=path))
        self.command = [
            "ganesha.nfsd",
            "-F",
            "-L",
            "STDERR",
            "-f",
            conf,
            "-p",
            path.with_suffix(".pid"),
        ]
        self.mount = f"-t nfs4 -o vers=4.2,addr={{server}},{options} {{server}}:/witness"


class Smb:
    """With Samba's defaults, and the cookbook's options for another login and user."""

    READY = "waiting for connections"

    def __init__(self, host, path):
        conf, state = path.with_suffix(".conf"), path.with_suffix(".state")
        state.mkdir()
        conf.write_text(SAMBA.format(path=path, state=state))
        host.plumb(
            ["sh", "-c", f"(echo {PASSWORD}; echo {PASSWORD}) | smbpasswd -c {conf} -s -a root"]
        )
        self.command = [
            "smbd",
            "--foreground",
            "--no-process-group",
            "--debug-stdout",
            "--debuglevel=2",
            "-s",
            conf,
        ]
        recipe = Manual("failoverd-cookbook.7").block("mount -t cifs")
        options = re.search(r"uid=failoverd-store,(\S+)", recipe)[1]
        self.mount = (
            f"-t cifs -o username=root,password={PASSWORD},uid=0,{options} //{{server}}/witness"
        )


#: Mounted as failoverd-cookbook(7) says; NFS also as is the default.
SERVERS = {
    "nfs-soft": functools.partial(Nfs, "soft,timeo=20"),
    "nfs-hard": functools.partial(Nfs, "hard"),
    "smb": Smb,
}


class Site:
    """The server, and the consoles of the nodes. Emulated, a write can take a second: hence the
    long lease."""

    def __init__(self, make, path, kind):
        self.cluster = make(nodes=2, witnesses=0, timing="wan", roles=[Role("web", VIP)])
        self.cluster.probe_us = PROBE_US
        self.prober, self.switch = self.cluster.probe("web"), self.cluster.switch
        self.store, self.nodes = Directory(self.cluster, path), {}
        path.chmod(0o777)
        add_witness(self.cluster, self.store.section)
        self.host = self.cluster.lab.host("server")
        self.address = self.switch.connect(self.host, SERVER_INDEX)[0].ipv4
        self.kind = kind(self.host, path)
        self.start_server()

    def start_server(self):
        self.server = self.host.start("server", self.kind.command)

    def signal_server(self, number):
        """Samba has a process for each client."""
        for pid in self.host.pids(without=("host",)):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def kill_server(self):
        self.server.is_expected_to_end = True
        self.signal_server(signal.SIGKILL)
        self.server.stop(signal.SIGKILL)

    def boot_node(self, name, commands=""):
        self.server.wait_line(self.kind.READY, WAIT_S)
        path = self.store.path
        mount = f"mkdir -p {path}\nmount {self.kind.mount.format(server=self.address)} {path}"
        self.nodes[name] = guests.boot(self.cluster, name, f"{mount}\n{commands}")
        return self.nodes[name]

    def boot(self):
        self.boot_node("alpha", "failoverd witness init share $files")
        self.boot_node("beta")
        self.nodes["alpha"].wait_line("one succeeds, in 20 of 20 trials", WAIT_S)
        self.wait_both("share votes")
        self.wait_both("may vote")
        self.wait_both("is reachable")
        self.nodes[self.wait_owner()].wait_line("up at epoch", WAIT_S)

    def wait_both(self, text, after=0.0):
        for node in self.nodes.values():
            node.wait_line(text, WAIT_S, after)

    def do_both_read(self):
        return all(
            re.findall(r"witness share: (\S+)", node.text())[-1] in ("answers", "slow:")
            for node in self.nodes.values()
        )

    def wait_owner(self):
        return self.cluster.wait_for(lambda: self.prober.owner, "the address answers", WAIT_S)

    def expect_calm(self, since):
        self.cluster.pass_time(2 * self.cluster.promise)
        assert [
            line
            for node in self.nodes.values()
            for when, line in node.lines
            if when >= since and ("lease expired" in line or "acquired at" in line)
        ] == []

    def isolate_nodes(self, word):
        self.switch.host.ip(
            *(
                f"link set {self.switch.ports[name][0].name} type bridge_slave isolated {word}"
                for name in self.nodes
            )
        )

    def make_needed(self):
        """The nodes do not hear each other, and the owner keeps its lease by the share."""
        since = boottime()
        self.isolate_nodes("on")
        self.wait_both("is unreachable", since)
        self.expect_calm(since)

    def expect_takeover(self):
        owner = self.wait_owner()
        lost = self.cluster.power_off(owner)
        self.prober.wait_owner(self.cluster.others(owner)[0], WAIT_S, after=lost)
        print(f"takeover after {boottime() - lost:.1f} s")


#: How each begins and ends.
FAULTS = {
    "cut": (lambda site: site.switch.unplug("server"), lambda site: site.switch.plug("server")),
    "paused": (
        lambda site: site.signal_server(signal.SIGSTOP),
        lambda site: site.signal_server(signal.SIGCONT),
    ),
    "restarted": (Site.kill_server, Site.start_server),
}


@pytest.fixture(params=SERVERS)
def site(request, make, tmp_path):
    made = Site(make, tmp_path / "share", SERVERS[request.param])
    try:
        made.boot()
        yield made
    finally:
        for program in made.server, *made.nodes.values():
            print(f"== {program.host.name}\n{program.text()}")


def suffer(site, fault):
    begin, end = FAULTS[fault]
    since = boottime()
    begin(site)
    expect_silence(site.cluster)
    site.wait_both("witness share: unreachable", since)
    back = boottime()
    end(site)
    site.wait_owner()
    print(f"{fault}: owned again after {boottime() - back:.1f} s")
    site.cluster.wait_for(site.do_both_read, "both nodes read the share again", WAIT_S)


def test_a_value_on_smb_can_be_read_before_its_temporary_name_is_removed(make, tmp_path):
    """As by the loser of a race in `witness init`. With SMB leases, Linux 6.1 gets EINVAL."""
    site = Site(make, tmp_path / "share", Smb)
    node = site.boot_node(
        "alpha",
        f"cd {site.store.path}; echo vote >new; ln new value\n"
        'echo "value has: $(cat value 3<new 2>&1)"; cd /',
    )
    assert node.wait_line("value has:", WAIT_S).strip() == "value has: vote"


def test_a_node_without_power_is_replaced_with_the_vote_of_the_server(site):
    site.expect_takeover()


def test_a_lease_ends_with_the_server_and_another_begins_when_it_is_back(site):
    site.make_needed()
    for fault in FAULTS:
        suffer(site, fault)
    site.expect_takeover()


def test_a_restored_server_has_no_vote_until_both_nodes_started_it_anew(site):
    site.store.back_up()
    site.make_needed()
    since = boottime()
    site.kill_server()
    site.store.restore()
    site.start_server()
    site.wait_both(FORGOT, since)
    expect_silence(site.cluster)
    healed = boottime()
    site.isolate_nodes("off")
    site.wait_both("share votes", healed)
    site.expect_takeover()

# SPDX-License-Identifier: Apache-2.0
"""Two nodes with Linux's client of NFS 4, and a directory on NFS-Ganesha as their witness. The
server is cut off, paused, restarted, and restored from a backup."""

import re
import signal

import pytest

import guests
from lab import Role, boottime
from shares import FORGOT, SERVER_INDEX, VIP, Directory, add_witness, expect_silence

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
MOUNT = """mkdir -p {path}
mount -t nfs4 -o vers=4.2,addr={server},{options} {server}:/witness {path}"""


class Site:
    """The server, and the consoles of the nodes. Emulated, a write can take a second: hence the
    long lease."""

    def __init__(self, make, path):
        self.cluster = make(nodes=2, witnesses=0, timing="wan", roles=[Role("web", VIP)])
        self.cluster.probe_us = PROBE_US
        self.prober, self.switch = self.cluster.probe("web"), self.cluster.switch
        self.store, self.nodes = Directory(self.cluster, path), {}
        path.chmod(0o777)
        add_witness(self.cluster, self.store.section)
        self.host = self.cluster.lab.host("server")
        self.address = self.switch.connect(self.host, SERVER_INDEX)[0].ipv4
        path.with_suffix(".conf").write_text(GANESHA.format(path=path))
        self.start_server()

    def start_server(self):
        self.server = self.host.start("ganesha", [
            "ganesha.nfsd", "-F", "-L", "STDERR", "-f", self.store.path.with_suffix(".conf"),
            "-p", self.store.path.with_suffix(".pid")])

    def kill_server(self):
        self.server.stop(signal.SIGKILL)

    def boot(self, options):
        self.server.wait_line("NFS SERVER INITIALIZED", WAIT_S)
        mount = MOUNT.format(path=self.store.path, server=self.address, options=options)
        self.nodes = {
            "alpha": guests.boot(self.cluster, "alpha",
                                 f"{mount}\nfailoverd witness-init share $files"),
            "beta": guests.boot(self.cluster, "beta", mount)}
        self.nodes["alpha"].wait_line("one succeeds, in 20 of 20 trials", WAIT_S)
        self.wait_both("share votes")
        self.wait_both("may vote")
        self.wait_both("is reachable")
        self.nodes[self.wait_owner()].wait_line("up at epoch", WAIT_S)

    def wait_both(self, text, after=0.0):
        for node in self.nodes.values():
            node.wait_line(text, WAIT_S, after)

    def do_both_read(self):
        return all(re.findall(r"witness share: (\S+)", node.text())[-1] in ("answers", "slow:")
                   for node in self.nodes.values())

    def wait_owner(self):
        return self.cluster.wait_for(lambda: self.prober.owner, "the address answers", WAIT_S)

    def expect_calm(self, since):
        self.cluster.pass_time(2 * self.cluster.promise)
        assert [line for node in self.nodes.values() for when, line in node.lines
                if when >= since and ("lease expired" in line or "acquired at" in line)] == []

    def isolate_nodes(self, word):
        self.switch.host.ip(*(f"link set {self.switch.ports[name][0].name} type bridge_slave "
                              f"isolated {word}" for name in self.nodes))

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
    "paused": (lambda site: site.server.kill(signal.SIGSTOP),
               lambda site: site.server.kill(signal.SIGCONT)),
    "restarted": (Site.kill_server, Site.start_server),
}


@pytest.fixture(params=["soft,timeo=20", "hard"])
def site(request, make, tmp_path):
    """Mounted as failoverd-cookbook(7) says, and as is the default."""
    made = Site(make, tmp_path / "share")
    try:
        made.boot(request.param)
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

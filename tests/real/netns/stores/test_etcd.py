# SPDX-License-Identifier: Apache-2.0
"""Two nodes that do not hear each other, so that the lease rests on an etcd of one server or of
three, which are killed, cut off, stopped and slow."""

import functools
import json
import signal

import pytest

from lab.shares import PEER_PORT, PORT, READY_S, SERVER_INDEX, Share, expect_silence, servers

SLOW_PACKETS_PER_S = 1


class Servers:
    """Each on a machine of its own. The leader is the first, which the nodes ask first."""

    def __init__(self, count, cluster, path):
        self.switch, self.path, self.programs = cluster.switch, path, {}
        self.hosts = {f"etcd{n}": cluster.lab.host(f"etcd{n}") for n in range(count)}
        self.addresses = {
            name: self.switch.connect(host, SERVER_INDEX + n)[0].ipv4
            for n, (name, host) in enumerate(self.hosts.items())
        }
        for name in self.hosts:
            self.start(name)
        for program in self.programs.values():
            program.wait_line("ready to serve client requests", READY_S)
        self.names = sorted(self.hosts, key=self.is_follower)
        self.section = {
            "type": "etcd",
            "url": ", ".join(map(self.url, self.names)),
            "allow_http": "yes",
        }

    def url(self, name):
        return f"http://{self.addresses[name]}:{PORT}"

    def is_follower(self, name):
        said = json.loads(
            self.hosts[name].plumb(
                ["curl", "-sS", "--noproxy", "*", "-d{}", f"{self.url(name)}/v3/maintenance/status"]
            )
        )
        return said.get("leader") != said["header"]["member_id"]

    def start(self, name):
        self.programs[name] = self.hosts[name].start(
            "etcd",
            servers.etcd_command(
                self.path / name,
                self.addresses[name],
                PORT,
                PEER_PORT,
                members=self.addresses.values(),
            ),
        )

    def partition(self, name):
        """From the other servers. The nodes still reach it."""
        for direction in "in", "out":
            self.switch.lose(name, direction, self.hosts.keys() - {name}, 100)


#: How each begins and ends.
FAULTS = {
    "killed": (lambda s, name: s.programs[name].stop(signal.SIGKILL), Servers.start),
    "unplugged": (lambda s, name: s.switch.unplug(name), lambda s, name: s.switch.plug(name)),
    "stopped": (
        lambda s, name: s.programs[name].kill(signal.SIGSTOP),
        lambda s, name: s.programs[name].kill(signal.SIGCONT),
    ),
    "slow": (
        lambda s, name: s.switch.throttle(name, SLOW_PACKETS_PER_S),
        lambda s, name: s.switch.throttle(name, None),
    ),
    "partitioned": (Servers.partition, lambda s, name: s.switch.heal(name)),
}


def needed_share(make, tmp_path, count):
    share = Share(make, tmp_path / "share", functools.partial(Servers, count))
    share.make_needed()
    return share


@pytest.mark.parametrize("fault", FAULTS)
def test_two_of_three_servers_are_enough_for_a_takeover(make, tmp_path, calm, fault):
    share = needed_share(make, tmp_path, 3)
    FAULTS[fault][0](share.store, share.store.names[0])
    share.prober.wait_owner("beta", READY_S, after=share.cluster.power_off("alpha"))
    share.cluster.wait_up("web", "beta")
    with calm(share.cluster, seconds=3 * share.cluster.promise):
        pass


@pytest.mark.parametrize(
    "count, fault",
    [
        (1, "killed"),
        (1, "unplugged"),
        (1, "stopped"),
        (1, "slow"),
        (3, "killed"),
        (3, "partitioned"),
    ],
)
def test_without_most_servers_the_lease_ends_until_they_are_back(make, tmp_path, count, fault):
    """Of three, the leader is left."""
    share = needed_share(make, tmp_path, count)
    cluster, (begin, end) = share.cluster, FAULTS[fault]
    most = share.store.names[count // 2 :]
    for name in most:
        begin(share.store, name)
    cluster.wait_log("alpha", "lease expired", timeout=READY_S)
    share.wait_health("unreachable", "slow")
    expect_silence(cluster)
    for name in most:
        end(share.store, name)
    cluster.wait_for(lambda: share.prober.owner, "the address answers", READY_S)

# SPDX-License-Identifier: Apache-2.0
"""The recipe of failoverd-network(7) for a provider's API: the real agent and the real AWS CLI
against ec2.py, which runs in the router."""

import sys
from pathlib import Path

import pytest

from lab import boottime
from lab.programs import unpack
from real.netns.routed.routed import (
    PATIENCE,
    ROUTER,
    PrintedRole,
    Site,
    needs_root,
    printed,
    put,
    shell,
)

pytestmark = needs_root

ADDRESS = "192.0.2.100"
ENDPOINT = "ec2.eu-west-1.amazonaws.com"


class Vpc(Site):
    def __init__(self, make, more=""):
        role = "[role web]\nnodes = alpha, beta\nresources = ip\n" + printed("aws-vpc-move-ip")
        super().__init__(
            make(timing="lan", roles=[PrintedRole(role + more)]),
            unpack("aws-programs", ("awscli resource-agents curl",)),
            [ADDRESS],
        )
        self.directory = self.cluster.lab.directory
        shell(
            self.router,
            f"""cd {self.directory}
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem \\
                -out certificate.pem -subj /CN={ENDPOINT} -addext subjectAltName=DNS:{ENDPOINT}""",
        )
        self.router.ip("addr add 169.254.169.254/32 dev lo")
        self.api = self.router.start(
            "ec2", [sys.executable, Path(__file__).with_name("ec2.py"), self.directory]
        )
        self.api.wait_line("ready")
        for name in self.cluster.nodes:
            self.prepare(name)

    def furnish(self, host):
        put(host, "/etc/hosts", f"127.0.0.1 localhost\n{ROUTER[0]} {ENDPOINT}\n")
        put(host, "/usr/local/sbin/aws-briefly", printed("--cli-read-timeout"))
        put(
            host,
            "/etc/failoverd/aws.conf",
            printed("max_attempts") + f"ca_bundle = {self.directory}/certificate.pem\n",
        )

    def address_of(self, name):
        return self.cluster.switch.ports[name][0].ipv4

    def has_address(self, name):
        return ADDRESS in self.cluster.members[name].host.plumb(["ip", "address"])

    def wait_up(self, name):
        self.cluster.wait_up("web", name, PATIENCE, seen_by=name)


def test_the_client_follows_a_move_and_a_power_cut_and_the_old_owner_returns(make):
    vpc = Vpc(make)
    first, second = vpc.boot()
    vpc.wait_served(second, vpc.move(second), "move")
    vpc.wait_up(second)
    assert not vpc.has_address(first)
    vpc.wait_served(first, vpc.cluster.power_off(second), "power cut")
    vpc.wait_up(first)

    since = boottime()
    vpc.power_on(second)
    vpc.api.wait_line(f"DescribeRouteTables from {vpc.address_of(second)}", PATIENCE, since)
    vpc.cluster.wait_for(
        lambda: vpc.cluster.status(first).is_ready("web", second), "it is ready", PATIENCE
    )
    assert vpc.changes(since) == [] and not vpc.has_address(second)
    assert [line for when, line in vpc.api.lines if when > since and "Replace" in line] == []


@pytest.mark.recipes("failoverd-network.7: A provider's API")
def test_a_waiting_client_with_keepalives_opens_a_new_session(make):
    Vpc(make).renew_sessions(keepalive=True)


def test_an_owner_that_is_cut_off_gives_up_the_address_and_stays_a_standby(make):
    vpc = Vpc(make)
    owner, other = vpc.boot()
    since = boottime()
    vpc.cluster.isolate(owner)
    vpc.wait_served(other, since, "cut off")
    vpc.wait_up(other)
    assert not vpc.has_address(owner)
    vpc.cluster.heal()
    vpc.wait_served(owner, vpc.move(owner), "move back")


@pytest.mark.parametrize("trouble", ["down", "hangs"])
def test_without_the_api_a_role_stays_up_and_stops_but_does_not_start(make, trouble):
    vpc = Vpc(make, "status_interval = 500ms\n")
    owner, other = vpc.boot()
    (vpc.directory / trouble).touch()
    since = boottime()
    assert vpc.cluster.holds_for(3, lambda: vpc.cluster.owner("web", owner) == owner)
    assert vpc.cluster.status(owner).resource("ip")["restarts"] == 0

    vpc.move(other)
    vpc.api.wait_line(f"ReplaceRoute from {vpc.address_of(other)}", PATIENCE, since)
    assert not vpc.has_address(owner) and not vpc.has_address(other)
    vpc.cluster.wait_log(other, "from 'aws'", since, PATIENCE)
    (vpc.directory / trouble).unlink()
    vpc.wait_served(vpc.cluster.wait_up("web", timeout=PATIENCE))


def test_with_monapi_a_delayed_request_of_the_old_owner_is_corrected(make):
    vpc = Vpc(make, "param.monapi = true\nstatus_interval = 1s\n")
    first, second = vpc.boot()
    delay = vpc.directory / f"delays-{vpc.address_of(second)}"
    delay.touch()
    vpc.api.wait_line(f"ReplaceRoute from {vpc.address_of(second)}", PATIENCE, vpc.move(second))
    vpc.cluster.power_off(second)
    vpc.wait_up(first)
    since = boottime()
    delay.unlink()
    for name in second, first:
        vpc.api.wait_line(f"routed to {vpc.address_of(name)}", PATIENCE, since)
    vpc.wait_served(first)

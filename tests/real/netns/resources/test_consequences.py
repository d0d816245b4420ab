# SPDX-License-Identifier: Apache-2.0
"""A missing carrier and a stale probe obey `critical` and `restart`, as a failure does."""

import pytest

from lab import Role
from real.netns.resources.services import PATIENCE, Services

VIP = "10.77.0.100/24"


@pytest.mark.ci
def test_an_optional_address_without_carrier_neither_moves_nor_bars_its_role(make):
    cluster = make(timing="lan", roles=[Role("web", VIP, others=["backup?"])])
    cluster.add_section(
        "resource",
        "backup",
        {"type": "vip", "address": "10.88.0.100/24", "interface": "spare", "start_timeout": "1h"},
    )
    hosts = [cluster.members[name].host for name in cluster.nodes]
    for number, host in enumerate(hosts, 1):
        host.ip(
            "link add spare type veth peer name cable",
            "link set spare up",
            "link set cable up",
            f"address add 10.88.0.{number}/24 dev spare",
        )
    cluster.boot()
    epoch = cluster.status("alpha").epoch("web")
    for name, host in zip(cluster.nodes, hosts):
        host.ip("link set cable down")
        cluster.wait_log(name, "interface spare is down or has no carrier", timeout=PATIENCE)
    warning = (
        "backup: this optional resource is not up, and the role runs without it: "
        "interface spare is down or has no carrier"
    )
    assert warning in " ".join(cluster.command("alpha", "status")[1].split())
    assert (cluster.owner("web"), cluster.status("alpha").epoch("web")) == ("alpha", epoch)

    cluster.must("w1", "move", "web", "beta", "--wait")
    hosts[1].ip("link set cable up")
    cluster.wait_log("beta", "resource backup: up", timeout=PATIENCE)
    assert "runs without it" not in cluster.command("beta", "status")[1]


def test_with_probe_lease_a_planned_move_lets_a_slow_stop_finish(make, tmp_path):
    """The lease lasts 2 s. The second resource is still up and waits while the first one stops."""
    services = Services(tmp_path)
    keys = {"linger": 3, "probe_lease": "yes", "probe_timeout": "1s", "probe_fall": 3}
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web", VIP, resources={"db": services("db", **keys), "app": services("app", **keys)}
            )
        ],
    ).boot()
    services.forget()
    cluster.must("w1", "move", "web", "beta", "--wait")
    assert services.story() == "-app -db +db +app"


def test_with_probe_lease_a_crash_is_restarted_in_place_however_long_that_takes(make, tmp_path):
    services = Services(tmp_path)
    keys = {"probe_lease": "yes", "probe_timeout": "1s", "probe_fall": 3}
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                VIP,
                resources={"db": services("db", **keys), "app": services("app", linger=3, **keys)},
            )
        ],
    ).boot()
    epoch = cluster.status("alpha").epoch("web")
    services.forget()
    alpha = cluster.members["alpha"].host
    assert alpha.run(["sh", "-c", f"kill -9 $(cat {tmp_path}/db.pid)"])[0] == 0
    services.wait(cluster, "-app +db +app")
    assert (cluster.wait_up("web"), cluster.status("alpha").epoch("web")) == ("alpha", epoch)


def test_stale_probes_of_an_optional_resource_do_not_end_the_lease(make, tmp_path):
    services = Services(tmp_path)
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                VIP,
                resources={
                    "agent": services(
                        "agent", linger=3, critical="no", probe_lease="yes", probe_timeout="1s"
                    )
                },
            )
        ],
    ).boot()
    cluster.wait_log("alpha", "resource agent: up", timeout=PATIENCE)
    epoch = cluster.status("alpha").epoch("web")
    services.forget()
    services.fail("agent")
    services.wait(cluster, "-agent +agent")
    assert (cluster.owner("web"), cluster.status("alpha").epoch("web")) == ("alpha", epoch)

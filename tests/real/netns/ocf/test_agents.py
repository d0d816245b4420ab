# SPDX-License-Identifier: Apache-2.0
"""Real resource agents of the package resource-agents as resources of a role that moves."""

import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

from lab import Role
from lab.manual import Manual

AGENTS = Path("/usr/lib/ocf/resource.d/heartbeat")

pytestmark = pytest.mark.skipif(not AGENTS.exists(), reason="resource-agents is not installed")

#: Seconds for all agents one after the other: most are long shell scripts.
PATIENCE = 120

#: WinPopup uses it before it has a default, and would write to the root of the real machine.
ENVIRONMENT = "HA_VARRUN=/var/run/"

#: What `monitor` exits with: running, and running as a primary.
RUNNING = (0, 8)

#: Every machine has the files of the real one; these it has for itself.
PRIVATE = ("/run/resource-agents", "/mnt")

#: Agent, parameters, and a command that succeeds where it runs, of each resource. {shared} is a
#: directory that both nodes see.
TABLE = {
    "dummy": ("Dummy", {"state": "/mnt/state"}, "test -e /mnt/state"),
    "delay": (
        "Delay",
        {"startdelay": "0", "stopdelay": "0", "mondelay": "0"},
        "test -e /run/resource-agents/Delay_delay",
    ),
    "program": (
        "anything",
        {"binfile": "/bin/sleep", "cmdline_options": "1000"},
        "pgrep -xf '/bin/sleep 1000'",
    ),
    "bound": (
        "Filesystem",
        {"device": "{shared}", "directory": "/mnt/bound", "fstype": "none", "options": "bind"},
        "mountpoint -q /mnt/bound",
    ),
    "memory": (
        "Filesystem",
        {"device": "tmpfs", "directory": "/mnt/memory", "fstype": "tmpfs"},
        "mountpoint -q /mnt/memory",
    ),
    "address": (
        "IPaddr2",
        {"ip": "10.77.0.150", "cidr_netmask": "24", "nic": "eth0"},
        "ip address show dev eth0 | grep -q 10.77.0.150",
    ),
    "route": (
        "Route",
        {"destination": "10.99.0.0/24", "device": "eth0"},
        "ip route | grep -q 10.99.0.0",
    ),
    "source": (
        "IPsrcaddr",
        {"ipaddress": "10.77.0.150", "cidr_netmask": "24"},
        "ip route show default | grep -q 'src 10.77.0.150'",
    ),
    "ipv6": (
        "IPv6addr",
        {"ipv6addr": "fd00:77::150/64", "nic": "eth0"},
        "ip address show dev eth0 | grep -q fd00:77::150",
    ),
    "announcer": (
        "SendArp",
        {"ip": "10.77.0.150", "nic": "eth0"},
        "test -e /run/resource-agents/SendArp_announcer",
    ),
    "station": (
        "iface-macvlan",
        {"device": "eth0", "name": "station"},
        "test -e /sys/class/net/station",
    ),
    "alarm": ("AudibleAlarm", {}, "pgrep -x AudibleAlarm"),
    "state": ("Stateful", {"state": "/mnt/stateful"}, "test -e /mnt/stateful"),
    "python": ("dummypy", {"state": "/mnt/python", "fake": "it"}, "test -e /mnt/python"),
    "link": ("symlink", {"target": "/etc/hostname", "link": "/mnt/link"}, "test -L /mnt/link"),
}

#: Program, agent, parameters, a command that succeeds where it runs, and one that makes what it
#: needs on each node. Tests install no services, for that would start them.
SERVICES = [
    (
        "postgres",
        "pgsql",
        {
            "pgctl": "{directory}/pg_ctl",
            "psql": "{directory}/psql",
            "pgdata": "/mnt/data",
            "config": "/mnt/data/postgresql.conf",
            "socketdir": "/mnt/run",
        },
        "test -e /mnt/data/postmaster.pid",
        "mkdir /mnt/data /mnt/run; chown postgres /mnt/data /mnt/run;"
        " su postgres -c '{directory}/initdb -N -D /mnt/data' >/dev/null;"
        " echo \"unix_socket_directories = '/mnt/run'\" >>/mnt/data/postgresql.conf",
    )
]


def find(program):
    """Debian has the programs of PostgreSQL where no PATH leads."""
    places = [*Path("/usr/lib/postgresql").glob(f"*/bin/{program}"), shutil.which(program)]
    return next((Path(place) for place in places if place), None)


def machines_of_their_own(cluster):
    for name in cluster.nodes:
        for place in PRIVATE:
            cluster.members[name].host.run(["mkdir", "-p", place])
            cluster.members[name].host.run(["mount", "-t", "tmpfs", "tmpfs", place])


def resource(agent, parameters, **settings):
    """Asked rarely enough that many agents, which are long scripts, leave time to each other."""
    return {
        "type": "ocf",
        "agent": f"ocf:heartbeat:{agent}",
        "status_interval": "5s",
        "environment": ENVIRONMENT,
        **{f"param.{name}": value for name, value in parameters.items()},
        **settings,
    }


def monitor(name, keys):
    """The command that asks the agent of a resource, as the daemon does while it is up."""
    agent = keys["agent"].split(":")[-1]
    return shlex.join(
        [
            "env",
            keys["environment"],
            f"OCF_ROOT={AGENTS.parents[1]}",
            f"OCF_RESOURCE_INSTANCE={name}",
            f"OCF_RESOURCE_TYPE={agent}",
            "OCF_RESKEY_CRM_meta_interval=5000",
            "OCF_RESKEY_CRM_meta_timeout=60000",
            *(
                f"OCF_RESKEY_{key.removeprefix('param.')}={value}"
                for key, value in keys.items()
                if key.startswith("param.")
            ),
            str(AGENTS / agent),
            "monitor",
        ]
    )


def where(cluster, shows):
    """The nodes on which the command succeeds."""
    return [
        name
        for name in cluster.nodes
        if cluster.members[name].host.run(["sh", "-c", shows])[0] == 0
    ]


def goes_round(cluster, shown):
    """Up on alpha, moved to beta, and stopped: at each moment every resource is where the role is.
    `shown`: the command of each."""

    def places():
        return {name: where(cluster, shows) for name, shows in shown.items()}

    cluster.start_all()
    cluster.wait_up("web", timeout=PATIENCE)
    cluster.wait_up_on_best("web", "alpha")
    assert places() == dict.fromkeys(shown, ["alpha"])
    for name, keys in cluster.roles[0].resources.items():
        code, text = cluster.members["alpha"].host.run(["sh", "-c", monitor(name, keys)])
        assert code in RUNNING, f"{name}: {text}"
    cluster.must(
        "w1", "move", "web", "beta", "--wait", "--timeout", f"{PATIENCE}s", timeout=PATIENCE + 10
    )
    assert places() == dict.fromkeys(shown, ["beta"])
    assert [name for name in shown if cluster.status("beta").restarts(name) > 0] == []
    cluster.must("w1", "stop", "web")
    cluster.wait_for(lambda: places() == dict.fromkeys(shown, []), "they are stopped", PATIENCE)
    assert "may still run here" not in cluster.log("alpha") + cluster.log("beta")


def test_agents_run_where_their_role_is(make, tmp_path):
    resources = {
        name: resource(
            agent, {key: value.format(shared=tmp_path) for key, value in parameters.items()}
        )
        for name, (agent, parameters, _) in TABLE.items()
    }
    # The machines share /var/run, where the standby would take its pid file for a stray.
    resources["alarm"]["environment"] = "HA_VARRUN=/mnt"
    cluster = make(timing="lan", roles=[Role("web", resources=resources)])
    machines_of_their_own(cluster)
    for name in cluster.nodes:
        cluster.members[name].host.ip("route add default via 10.77.0.1")
    goes_round(cluster, {name: shows for name, (_, _, shows) in TABLE.items()})


def test_an_owner_that_is_cut_off_unmounts_before_it_is_back(make, tmp_path):
    """The guard ends what is under way there, but not what proves it down."""
    _, parameters, shows = TABLE["bound"]
    parameters = {**parameters, "device": tmp_path}
    cluster = make(
        timing="lan", roles=[Role("web", resources={"it": resource("Filesystem", parameters)})]
    )
    machines_of_their_own(cluster)
    cluster.start_all()
    cluster.wait_up("web", timeout=PATIENCE)
    cluster.wait_up_on_best("web", "alpha")
    cluster.isolate("alpha")
    cluster.wait_up("web", "beta", seen_by="beta", timeout=PATIENCE)
    cluster.wait_for(lambda: where(cluster, shows) == ["beta"], "alpha has unmounted", PATIENCE)
    cluster.heal()
    cluster.settle(timeout=PATIENCE)
    assert "the result of the status command is unknown" not in cluster.log("alpha")


@pytest.mark.parametrize("row", SERVICES, ids=lambda row: row[1])
def test_an_agent_runs_a_service_where_its_role_is(make, row):
    program, agent, parameters, shows, prepare = row
    found = find(program)
    if found is None:
        pytest.skip(f"there is no {program}, and tests install no services")
    places = {"program": found, "directory": found.parent}
    parameters = {name: value.format(**places) for name, value in parameters.items()}
    cluster = make(roles=[Role("web", resources={"it": resource(agent, parameters)})])
    machines_of_their_own(cluster)
    for name in cluster.nodes:
        for key, value in places.items():
            prepare = prepare.replace(f"{{{key}}}", str(value))
        code, text = cluster.members[name].host.run(["sh", "-c", prepare])
        assert code == 0, text
    goes_round(cluster, {"it": shows})


@pytest.fixture
def disk(tmp_path):
    """A block device with an ext4 that both nodes see, as on a shared disk."""
    image = tmp_path / "disk"
    subprocess.run(["truncate", "--size=32M", image], check=True)
    subprocess.run(["mkfs.ext4", "-q", "-L", "data", image], check=True)
    made = subprocess.run(["losetup", "--find", "--show", image], capture_output=True, text=True)
    if made.returncode != 0:
        pytest.skip(f"no loop device can be had: {made.stderr.strip()}")
    yield made.stdout.strip()
    subprocess.run(["losetup", "--detach", made.stdout.strip()], check=True)


def tutorial_resource(name):
    """As failoverd-tutorial(7) has it."""
    head = f"[resource {name}]\n"
    found = Manual("failoverd-tutorial.7").block(head).partition(head)[2]
    return dict(re.split(r"\s*=\s*", line, maxsplit=1) for line in found.splitlines())


def test_the_disk_of_the_tutorial_moves_with_its_data(make, disk):
    data = {**tutorial_resource("data"), "accept_overlap": "yes"}  # in place of fencing
    cluster = make(roles=[Role("web", resources={"data": data})])

    def run(name, command):
        code, text = cluster.members[name].host.run(["sh", "-c", command])
        assert code == 0, text
        return text

    for name in cluster.nodes:
        run(
            name,
            "mount -t tmpfs tmpfs /srv; mkdir /srv/data; mount -t tmpfs tmpfs /mnt;"
            "mount -t tmpfs tmpfs /run/resource-agents; mkdir /mnt/by-label;"
            f"ln -s {disk} /mnt/by-label/data; mkdir -p /dev/disk; mount -B /mnt /dev/disk",
        )
    cluster.boot()
    mounted = "mountpoint -q /srv/data"
    assert where(cluster, mounted) == ["alpha"]
    run("alpha", "echo written on alpha >/srv/data/note")
    cluster.must("w1", "move", "web", "beta", "--wait")
    assert where(cluster, mounted) == ["beta"]
    run("beta", "grep 'on alpha' /srv/data/note && echo written on beta >/srv/data/note; sync")
    cluster.power_off("beta")
    cluster.wait_up("web", "alpha", seen_by="alpha")
    run("alpha", "grep 'on beta' /srv/data/note")
    cluster.must("w1", "stop", "web")
    cluster.wait_for(
        lambda: run("alpha", f"{mounted} || echo gone").strip() == "gone",
        "it is not mounted any more",
    )

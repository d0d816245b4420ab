# SPDX-License-Identifier: Apache-2.0
"""Patroni and keepalived in the place of failoverd, with the networks, the disks, the servers and
the client of served.py. Each is ready when its constructor returns: the client is served, and the
other node could take over.

All times are the defaults of the programs. They have to be installed on this host.
"""

import json
import shutil
import time

from .cluster import CLIENT_INDEX
from .disks import Disk
from .host import LabError
from .ledger import TRUST, Ledger
from .network import Switch
from .postgresql import PATIENCE, installed_version
from .served import ADDRESS, CLIENT_NETWORK, HEARTBEAT_NETWORK, install_service
from .visitor import TABLE, Visitor

NODES = {"alpha": 11, "beta": 12}
#: A node whose script fails, or takes longer than its interval of a second, gives up the address.
KEEPALIVED = f"""global_defs {{{{
    script_user root
    enable_script_security
}}}}
vrrp_script serves {{{{
    script "/usr/bin/curl --silent --fail --noproxy 127.0.0.1 --output /dev/null {{url}}"
}}}}
vrrp_instance role {{{{
    state BACKUP
    interface eth{CLIENT_NETWORK}
    virtual_router_id 51
    priority {{priority}}
    virtual_ipaddress {{{{
        {ADDRESS}/24
    }}}}
    track_script {{{{
        serves
    }}}}
}}}}
"""
#: The server is as small as that of postgresql.py.
PARAMETERS = {"shared_buffers": "2MB", "min_wal_size": "2MB", "dynamic_shared_memory_type": "sysv"}


def as_user(user, *command):
    """Without the environment of the test, which may name a proxy."""
    switch = ["setpriv", f"--reuid={user}", f"--regid={user}", "--init-groups"]
    return [*switch, "--reset-env", *command]


class Peer:
    """Two nodes, each with a disk, and a client."""

    def __init__(self, lab, user):
        lab.directory.chmod(0o755)
        self.lab, self.switch, self.hosts = lab, Switch(lab, 2), {}
        self.disks = {name: Disk(lab, name, lab.directory / name / "disk") for name in NODES}
        for name, index in NODES.items():
            shutil.chown(self.disks[name].path, user)
            self.add_machine(name, index)
        self.client = self.add_machine("client", CLIENT_INDEX)

    def add_machine(self, name, index):
        host = self.hosts[name] = self.lab.host(name)
        self.switch.connect(host, index)
        code, text = host.run(["mount", "-t", "tmpfs", "none", "/run"])
        if code != 0:
            raise LabError(f"{name}: {text}")
        return host

    def address(self, name):
        return self.switch.ports[name][HEARTBEAT_NETWORK].ipv4

    def start_keepalived(self, name, url):
        file = self.lab.directory / name / "keepalived.conf"
        file.write_text(KEEPALIVED.format(url=url, priority=200 - NODES[name]))
        words = ["keepalived", "--dont-fork", "--log-console", "--vrrp", "--use-file", file]
        return self.hosts[name].start("keepalived", words)

    def visit(self, kind, period):
        file = self.lab.directory / "visits"
        self.visitor = Visitor(self.client, file, kind, ADDRESS, period=period)
        self.visitor.wait_served(PATIENCE)

    def report(self):
        return "\n".join(
            f"== {program.name} of {name}\n{program.text()[-2000:]}"
            for name, host in self.hosts.items()
            for program in host.programs
        )


class Keepalived(Peer):
    """The service runs on both nodes. The script makes a request, and so a synced write."""

    def __init__(self, lab, period):
        super().__init__(lab, "nobody")
        command = install_service(lab.directory)
        daemons = {}
        for name in NODES:
            words = ["setpriv", "--reuid=nobody", "env", "-C", self.disks[name].path, *command]
            self.hosts[name].start("service", words)
            daemons[name] = self.start_keepalived(name, "http://127.0.0.1:8080/")

        def state(name):
            return daemons[name].text().rpartition("Entering ")[2].partition(" ")[0]

        lab.wait_for(lambda: list(map(state, NODES)) == ["MASTER", "BACKUP"], PATIENCE, self.report)
        self.visit("service", period)


class Patroni(Peer):
    """In synchronous mode, with an etcd of three on the network of the heartbeats. keepalived keeps
    the address on the node whose REST API says that it is the primary."""

    @staticmethod
    def why_impossible():
        missing = [name for name in ("patroni", "etcd", "keepalived") if not shutil.which(name)]
        return f"{missing[0]} is not installed" if missing else None

    def __init__(self, lab, period):
        super().__init__(lab, "postgres")
        self.add_machine("w1", 13)
        self.voters = [*NODES, "w1"]
        for name in self.voters:
            self.hosts[name].start("etcd", ["env", "-i", shutil.which("etcd"), *self._etcd(name)])
        for name in NODES:
            file = lab.directory / name / "patroni.yml"
            file.write_text(json.dumps(self._patroni(name)))
            self.hosts[name].run(["install", "-d", "-o", "postgres", "/run/postgresql"])
            self.hosts[name].start("patroni", as_user("postgres", "patroni", file))
        leader = lab.wait_for(self._leader_with_standby, 2 * PATIENCE, self.report)
        Ledger(self.client, lab.directory / "commits").sql(self.address(leader), TABLE)
        for name in NODES:
            self.start_keepalived(name, "http://127.0.0.1:8008/primary")
        self.visit("postgresql", period)

    def _etcd(self, name):
        peers = {other: f"http://{self.address(other)}:2380" for other in self.voters}
        clients = f"http://{self.address(name)}:2379"
        return [
            f"--name={name}",
            "--data-dir=/run/etcd",
            f"--initial-cluster={','.join(map('='.join, peers.items()))}",
            f"--listen-peer-urls={peers[name]}",
            f"--initial-advertise-peer-urls={peers[name]}",
            f"--listen-client-urls={clients}",
            f"--advertise-client-urls={clients}",
        ]

    def _patroni(self, name):
        own = self.address(name)
        server = {"use_pg_rewind": True, "parameters": PARAMETERS}
        return {
            "scope": "lab",
            "name": name,
            "restapi": {"listen": "0.0.0.0:8008", "connect_address": f"{own}:8008"},
            "etcd3": {"hosts": [f"{self.address(voter)}:2379" for voter in self.voters]},
            "bootstrap": {
                "dcs": {"synchronous_mode": True, "postgresql": server},
                "initdb": [{"locale": "C"}, {"wal-segsize": "1"}],
            },
            "postgresql": {
                "listen": "*:5432",
                "connect_address": f"{own}:5432",
                "data_dir": str(self.disks[name].path / "data"),
                "bin_dir": f"/usr/lib/postgresql/{installed_version()}/bin",
                "pgpass": "/run/postgresql/pgpass",
                "pg_hba": ["local all all trust", "host replication all samenet trust", TRUST],
                "authentication": {
                    "superuser": {"username": "postgres"},
                    "replication": {"username": "replicator"},
                },
            },
        }

    def _leader_with_standby(self):
        """Each look costs Patroni a query, so there is only one in a second."""
        time.sleep(1)
        url = f"http://{self.address('alpha')}:8008/cluster"
        code, text = self.client.run(["curl", "-sf", "-m10", "--noproxy", "*", url])
        members = json.loads(text)["members"] if code == 0 else []
        roles = {member["role"]: member["name"] for member in members}
        return "sync_standby" in roles and roles.get("leader")

# SPDX-License-Identifier: Apache-2.0
"""A TCP session cannot follow its role. In each recipe, a client that only waits on one learns of a
move and of a takeover, and opens another. test_file_locks.py has the file server."""

import pytest

from lab import paths
from lab.clients import TCP_PORT, Session, move_and_take_over, serve
from lab.manual import Manual
from real.systemd.nodes import PATIENCE
from real.systemd.services.test_examples import (
    COOKBOOK,
    EXAMPLES,
    connect_disk,
    disk,  # noqa: F401
    start_name_server,
    unfenced,
)
from real.systemd.services.test_manuals import KEY

#: Stands for a service of the reader.
GREETER = f"""
cat >/usr/local/bin/greeter <<'END'
{(paths.ROOT / "tests/lab/tcp_peer.py").read_text()}END
cat >/etc/systemd/system/UNIT.service <<'END'
[Service]
ExecStart=/usr/bin/python3 /usr/local/bin/greeter serve %H {TCP_PORT}
END
systemctl daemon-reload
"""
PROXY_PORT = 8000
#: Leads to a server on the witness, and never closes an idle session.
PROXY = f"""
cat >>/etc/haproxy/haproxy.cfg <<'END'
listen greeter
    mode tcp
    timeout client 1h
    timeout server 1h
    bind *:{PROXY_PORT}
    server one 10.0.0.13:{TCP_PORT}
END
"""
#: Otherwise the server would end the idle session by itself after 75 seconds.
PATIENT_NGINX = """
sed -i '/keepalive_timeout/d; /^http {/a keepalive_timeout 1h;' /etc/nginx/nginx.conf
"""
DATABASE = """
mkdir -p /srv/data; cp -a /dev/disk/by-label/files /dev/disk/by-label/data
cp /usr/share/failoverd/drop-ins/ocf.conf /etc/systemd/system/failoverd.service.d/
cat >/usr/local/bin/database <<'END'
#!/bin/sh -e
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
export PGDATA=/srv/data/db
test -e $PGDATA/PG_VERSION || initdb --wal-segsize=1 --no-sync
echo 'host all all 0.0.0.0/0 trust' >$PGDATA/pg_hba.conf
rm -f $PGDATA/postmaster.pid
exec postgres -h '*' -k '' -c dynamic_shared_memory_type=sysv
END
cat >/etc/systemd/system/database.service <<'END'
[Service]
User=postgres
KillMode=mixed
KillSignal=SIGINT
ExecStartPre=+/usr/bin/install -d -o postgres -m 700 /srv/data/db
ExecStart=/bin/sh -e /usr/local/bin/database
END
systemctl daemon-reload; systemctl restart failoverd
"""
#: What the recipe for a shared disk leaves to the reader.
DATABASE_RESOURCES = """
[resource postgres]
type = service
unit = database.service
kill_suffices = yes

[resource db-ip]
type = vip
address = 10.0.0.130/24
interface = eth0
tickle = yes
"""


def bring_all(cluster, roles):
    for role in roles:
        cluster.wait_up(role, timeout=PATIENCE)
        cluster.bring(role, "alpha")


def sessions_of(cluster, *servers):
    return [Session(cluster, cluster.members["w1"].host, *server) for server in servers]


@pytest.mark.recipes(
    "failoverd-examples.7: WEB SERVER",
    "failoverd-examples.7: CACHE",
    "failoverd-examples.7: UPLOADS",
    "failoverd-examples.7: SHARED SERVICE",
    "failoverd-cookbook.7: HAPROXY",
)
def test_clients_of_services_that_move_open_new_sessions(equipped):
    with equipped() as cluster:
        start_name_server(cluster)
        serve(cluster.members["w1"].host)
        cluster.everywhere(
            "systemctl disable --now postgresql nfs-ganesha\n"
            + GREETER.replace("UNIT", "broker")
            + PATIENT_NGINX
            + PROXY
            + "".join(map(EXAMPLES.block, ("disable --now nginx", "requirepass", "directory.conf")))
            + COOKBOOK.block("monitor-uri")
        )
        for name in cluster.nodes:  # stands for the service that writes the uploads
            serve(cluster.members[name].host, TCP_PORT + 1)
        cluster.add(
            "".join(EXAMPLES.block(f"[role {role}]") for role in ("web", "cache", "uploads"))
            + EXAMPLES.block("[role orders]")
            + COOKBOOK.block("[role proxy]")
        )
        cluster.settle(timeout=PATIENCE)
        cluster.shell("alpha", EXAMPLES.block("seed cache") + EXAMPLES.block("seed uploads"))
        roles = ("web", "cache", "uploads", "orders", "invoices", "proxy")
        bring_all(cluster, roles)
        sessions = sessions_of(
            cluster,
            ("10.0.0.102", 80, "http"),
            ("10.0.0.103", 6379, "redis"),
            ("10.0.0.120", TCP_PORT + 1),
            ("10.0.0.105",),
            ("10.0.0.106",),
            ("10.0.0.107", PROXY_PORT),
        )
        move_and_take_over(cluster, roles, sessions, PATIENCE)


@pytest.mark.recipes(
    "failoverd-examples.7: WEB FARM",
    "failoverd-resources.7: EXAMPLES",
    "failoverd-cookbook.7: A NAME INSTEAD OF AN ADDRESS",
    "failoverd-resource-ocf.5: SHARED DISKS",
)
def test_clients_of_a_farm_a_name_and_a_shared_disk_open_new_sessions(equipped, disk):  # noqa: F811
    def sql(text):
        return cluster.shell("w1", f"psql -XqAt -h 10.0.0.130 -U postgres -c '{text}'").strip()

    with equipped() as cluster:
        start_name_server(cluster, KEY)
        serve(cluster.members["w1"].host)
        for name in cluster.nodes:
            connect_disk(cluster, name, disk)
            cluster.containers[name].must("tee", "/etc/failoverd/dns.key", text=KEY)
        cluster.everywhere(
            "systemctl disable --now postgresql nfs-ganesha redis-server\n"
            + GREETER.replace("UNIT", "orders")
            + PATIENT_NGINX
            + PROXY
            + "systemctl restart nginx haproxy\n"
            + DATABASE
        )
        cluster.add(
            EXAMPLES.block("[role farm]")
            + Manual("failoverd-resources.7").block("[role front]")
            + COOKBOOK.block("[role orders]")
            + unfenced(Manual("failoverd-resource-ocf.5").block("[role db]")).replace(
                "data, postgres", "data, postgres, db-ip"
            )
            + DATABASE_RESOURCES
        )
        roles = ("farm", "front", "orders", "db")
        bring_all(cluster, roles)
        *sessions, database = sessions_of(
            cluster,
            ("10.0.0.108", 80, "http"),
            ("10.0.0.101", PROXY_PORT),
            ("orders.example.org@10.0.0.53", TCP_PORT, "greeting", True),
            ("10.0.0.130", 5432, "postgres"),
        )
        database.wait_held()
        sql("create table ledger as select 42")
        move_and_take_over(cluster, roles, [*sessions, database], PATIENCE)
        assert sql("table ledger") == "42"

# SPDX-License-Identifier: Apache-2.0
"""Resource agents with the real program of each, from packages that stay out of this host."""

import shutil
from pathlib import Path

import pytest

from lab import Role
from lab.programs import equip, unpack
from real.netns.ocf.test_agents import AGENTS, goes_round, resource

pytestmark = [
    pytest.mark.skipif(not AGENTS.exists(), reason="resource-agents is not installed"),
    pytest.mark.skipif(shutil.which("apt-get") is None, reason="apt-get is not installed"),
    pytest.mark.skipif(
        Path("/proc/self/uid_map").read_text().split() != ["0", "0", "4294967295"],
        reason="only root can give files to the users of services",
    ),
]

#: Those of one line may be installed together.
PACKAGES = (
    "apache2-bin bridge-utils iputils-ping isc-dhcp-server ldap-utils mariadb-client-core"
    " mariadb-server-core net-tools netcat-openbsd nginx-light postfix proftpd-core redis-server"
    " rsync slapd socat squid syslog-ng-core xinetd",
    "pure-ftpd",
    "rsyslog",
)

#: What the installation of these packages would do besides.
INSTALLED = """
for user in mysql openldap postfix proxy redis; do
    id $user || useradd --system --user-group --home-dir /mnt $user
done
getent group postdrop || groupadd --system postdrop
ln -sf nc.openbsd /usr/bin/nc
mkdir /run/resource-agents
"""

#: Agent, parameters, a command that succeeds where it runs, and one that makes what it needs on
#: each node.
NETWORK = {
    "alias": (
        "IPaddr",
        {"ip": "10.77.0.151", "cidr_netmask": "24", "nic": "eth0"},
        "ip address show dev eth0 | grep -q 10.77.0.151",
        "",
    ),
    "bridge": ("iface-bridge", {"bridge_name": "bridge"}, "test -e /sys/class/net/bridge", ""),
    "azure": ("azure-lb", {"port": "8061"}, "pgrep -x nc", ""),
    "google": ("gcp-ilb", {"port": "8062"}, "pgrep -x socat", ""),
    "leases": (
        "dhcpd",
        {
            "config": "/mnt/dhcpd.conf",
            "chrooted": "false",
            "chrooted_path": "/mnt",
            "interface": "eth0",
            "leases": "leases",
            "pid": "/mnt/dhcpd.pid",
            "user": "root",
            "group": "root",
        },
        "pidof dhcpd",
        "echo 'subnet 10.77.0.0 netmask 255.255.255.0 { }' >/mnt/dhcpd.conf",
    ),
    "names": (
        "named",
        {
            "named_config": "/mnt/named.conf",
            "named_pidfile": "/mnt/named/pid",
            "named_user": "bind",
            "monitor_request": "localhost",
            "monitor_response": "127.0.0.1",
            "monitor_ip": "127.0.0.1",
        },
        "pidof named",
        "mkdir /mnt/named; cp /etc/bind/db.local /mnt/named; chown -R bind /mnt/named\n"
        "cat >/mnt/named.conf <<'END'\n"
        'options { directory "/mnt/named"; pid-file "/mnt/named/pid";\n'
        "listen-on { 127.0.0.1; }; recursion no; };\n"
        'zone "localhost" { type master; file "db.local"; allow-update { any; }; };\nEND',
    ),
    "record": (
        "dnsupdate",
        {
            "hostname": "www.localhost",
            "ip": "10.77.0.151",
            "ttl": "1",
            "server": "127.0.0.1",
            "dns_server": "127.0.0.1",
        },
        "dig +short @127.0.0.1 www.localhost | grep -q 10.77.0.151",
        "",
    ),
    "files": (
        "rsyncd",
        {"conffile": "/mnt/rsyncd.conf", "pidfile": "/mnt/rsyncd.pid"},
        "pgrep -x rsync",
        "printf 'pid file = /mnt/rsyncd.pid\\nport = 8873\\n' >/mnt/rsyncd.conf",
    ),
    "socket": (
        "Xinetd",
        {"service": "it"},
        "grep -q 'disable = no' /etc/xinetd.d/it",
        "cat >/etc/xinetd.d/it <<'END'\nservice it\n{\ntype = UNLISTED\nport = 77\n"
        "socket_type = stream\nprotocol = tcp\nuser = root\nwait = no\n"
        "server = /bin/true\ndisable = yes\n}\nEND\n"
        "echo 'includedir /etc/xinetd.d' >/mnt/xinetd.conf\n"
        "xinetd -stayalive -f /mnt/xinetd.conf -pidfile /mnt/xinetd.pid",
    ),
    "mail": (
        "MailTo",
        {"email": "root"},
        "test -e /run/resource-agents/MailTo_mail",
        "printf '#!/bin/sh\\ncat >>/mnt/mail' >/usr/bin/mail; chmod +x /usr/bin/mail",
    ),
}
SERVERS = {
    "apache": (
        "apache",
        {"httpd": "/usr/sbin/apache2", "configfile": "/mnt/apache.conf"},
        "pgrep -x apache2",
        "cat >/mnt/apache.conf <<'END'\nServerName it\nPidFile /mnt/apache.pid\n"
        "Listen 8080\nErrorLog /mnt/apache.log\nDocumentRoot /mnt\n"
        "LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so\n"
        "LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so\nEND",
    ),
    # An agent waits until nobody has its output any more: nginx must have a log of its own.
    "nginx": (
        "nginx",
        {"configfile": "/mnt/nginx.conf"},
        "test -s /mnt/nginx.pid",
        "cat >/mnt/nginx.conf <<'END'\npid /mnt/nginx.pid;\nerror_log /mnt/nginx.log;\n"
        "events {}\nhttp {\naccess_log off;\nserver {\nlisten 8088;\n}\n}\nEND",
    ),
    "squid": (
        "Squid",
        {
            "squid_exe": "/usr/sbin/squid",
            "squid_conf": "/mnt/squid.conf",
            "squid_port": "3128",
            "squid_pidfile": "/mnt/squid/pid",
        },
        "pgrep -x squid",
        "mkdir /mnt/squid; chown proxy /mnt/squid; cat >/mnt/squid.conf <<'END'\n"
        "http_port 3128\nshutdown_lifetime 0 seconds\nvisible_hostname it\n"
        "pid_filename /mnt/squid/pid\naccess_log none\ncache_log /mnt/squid/log\n"
        "netdb_filename none\npinger_enable off\ncoredump_dir /mnt/squid\nEND",
    ),
    "redis": (
        "redis",
        {"config": "/mnt/redis.conf", "rundir": "/mnt/redis", "socket_name": "socket"},
        "redis-cli -s /mnt/redis/socket ping | grep -q PONG",
        "mkdir /mnt/redis; chown redis /mnt/redis; cat >/mnt/redis.conf <<'END'\n"
        "port 0\nunixsocket /mnt/redis/socket\npidfile /mnt/redis/redis-server.pid\n"
        "daemonize yes\ndir /mnt/redis\nEND",
    ),
    "ftp": (
        "Pure-FTPd",
        {
            "script": "/mnt/pure-ftpd",
            "conffile": "/mnt/pure-ftpd.conf",
            "pidfile": "/mnt/pure-ftpd.pid",
        },
        "pgrep -x pure-ftpd",
        "printf '#!/bin/sh\\nshift\\nexec pure-ftpd -B \"$@\"' >/mnt/pure-ftpd\n"
        "chmod +x /mnt/pure-ftpd; touch /mnt/pure-ftpd.conf",
    ),
    "other-ftp": (
        "proftpd",
        {"conffile": "/mnt/proftpd.conf", "pidfile": "/mnt/proftpd/pid"},
        "pidof proftpd",
        "mkdir /mnt/proftpd; cat >/mnt/proftpd.conf <<'END'\nServerName it\nPort 2121\n"
        "UseIPv6 off\nUser nobody\nGroup nogroup\nPidFile /mnt/proftpd/pid\n"
        "ScoreboardFile /mnt/proftpd/score\nDelayEngine off\nEND\n"
        "echo 127.0.0.1 $(hostname) >>/etc/hosts",
    ),
}
#: Databases, mail and logs.
STORES = {
    "mysql": (
        "mysql",
        {
            "binary": "/usr/sbin/mariadbd",
            "client_binary": "mariadb",
            "config": "/mnt/mysql.conf",
            "datadir": "/mnt/mysql",
            "user": "mysql",
            "group": "mysql",
            "log": "/mnt/mysql/log",
            "pid": "/mnt/mysql/pid",
            "socket": "/mnt/mysql/socket",
        },
        "pgrep -x mariadbd",
        "mkdir /mnt/mysql; chown mysql /mnt/mysql\n"
        "mariadb-install-db --datadir=/mnt/mysql --user=mysql --skip-test-db"
        " --auth-root-authentication-method=normal\n"
        "printf '[mysqld]\\nskip-networking\\n' >/mnt/mysql.conf",
    ),
    "ldap": (
        "slapd",
        {
            "slapd": "/usr/sbin/slapd",
            "config": "/mnt/slapd.conf",
            "pidfile": "/mnt/slapd.pid",
            "user": "root",
            "group": "root",
            "services": "ldap://127.0.0.1:3890",
        },
        "pidof slapd",
        "mkdir /mnt/ldap; cat >/mnt/slapd.conf <<'END'\ninclude /etc/ldap/schema/core.schema\n"
        "pidfile /mnt/slapd.pid\nmodulepath /usr/lib/ldap\nmoduleload back_mdb\n"
        "database mdb\nsuffix o=it\ndirectory /mnt/ldap\nEND\n"
        "printf 'dn: o=it\\nobjectClass: organization\\no: it\\n' |"
        " slapadd -f /mnt/slapd.conf",
    ),
    "mailer": (
        "postfix",
        {},
        "pgrep -x qmgr",
        "cp /usr/share/postfix/master.cf.dist /etc/postfix/master.cf\n"
        "cat >/etc/postfix/main.cf <<'END'\ncompatibility_level = 3.6\n"
        "myhostname = it.test\ninet_interfaces = loopback-only\nEND\n"
        "chown postfix /var/lib/postfix",
    ),
    "log": (
        "rsyslog",
        {"configfile": "/mnt/rsyslog.conf"},
        "pgrep -x rsyslogd",
        'cat >/mnt/rsyslog.conf <<\'END\'\nmodule(load="imuxsock" SysSock.Use="off")\n'
        'input(type="imuxsock" Socket="/mnt/rsyslog")\n*.* /mnt/rsyslog.log\nEND',
    ),
    "other-log": (
        "syslog-ng",
        {"configfile": "/mnt/syslog.conf"},
        "pidof syslog-ng",
        "cat >/mnt/syslog.conf <<'END'\n@version: current\n"
        'source s { unix-dgram("/mnt/syslog"); };\n'
        'destination d { file("/mnt/syslog.log"); };\n'
        "log { source(s); destination(d); };\nEND",
    ),
}
TABLES = {"network": NETWORK, "servers": SERVERS, "stores": STORES}


def goes_round_with(make, programs, table):
    # Many programs at once may keep a busy machine from a short lease.
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                resources={
                    name: resource(agent, parameters)
                    for name, (agent, parameters, *_) in table.items()
                },
            )
        ],
    )
    for name in cluster.nodes:
        host = cluster.members[name].host
        equip(host, programs)
        for prepare in (INSTALLED, *(row[-1] for row in table.values())):
            code, text = host.run(["sh", "-ec", prepare])
            assert code == 0, f"{prepare}\n{text}"
    goes_round(cluster, {name: shows for name, (_, _, shows, _) in table.items()})


@pytest.mark.parametrize("table", TABLES.values(), ids=TABLES)
def test_agents_run_their_programs_where_their_role_is(make, table):
    goes_round_with(make, unpack("agents-programs", PACKAGES), table)

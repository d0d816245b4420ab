# SPDX-License-Identifier: Apache-2.0
"""Resource agents with large programs, in tables like those of test_equipped_agents.py. Knows
nothing of how they are run."""

PACKAGES = (
    "corosync-qnetd ctdb default-jre-headless dovecot-core fio frr galera-4 galera-arbitrator-4"
    " kamailio mariadb-client-core mariadb-server-core nagios4-core nfs-common pgagent postgresql"
    " psmisc samba sipsak smbclient sphinxsearch tgt tomcat10-user vblade vsftpd wget"
    " zabbix-server-pgsql",
)


def users(*names):
    return "".join(
        f"id {name} || useradd --system --user-group --home-dir /mnt {name}\n" for name in names
    )


POSTGRES = (
    users("postgres")
    + """
install -d -o postgres /mnt/data /run/postgresql; cd /mnt; bin=$(echo /usr/lib/postgresql/*/bin)
su postgres -c "$bin/initdb -N -D data && $bin/pg_ctl -D data -l data/log -o -F start"
"""
)
TARGET = "iqn.2026-01.test:it"

TABLES = {
    "samba": {
        "share": (
            "smb-share",
            {
                "share": "it",
                "path": "/mnt",
                "confd": "/mnt",
                "guest_ok": "yes",
                "outfile": "/mnt/it.conf",
                "includesfile": "/mnt/all.conf",
            },
            # smbd misses a stop within a second of its start: see failoverd-resource-ocf(5).
            "until [ $(date +%s) -gt $(stat -c %Y /mnt/all.conf) ]; do sleep 0.1; done\n"
            "smbclient -N //127.0.0.1/it -c ls",
            """
mkdir /run/samba; echo '[global]' >/mnt/all.conf; cat >/etc/samba/smb.conf <<'END'
[global]
map to guest = bad user
include = /mnt/all.conf
END
smbd -D""",
        ),
        "popup": (
            "WinPopup",
            {"hostfile": "/mnt/hosts"},
            "test -e /run/WinPopup",
            "echo 127.0.0.1 >/mnt/hosts",
        ),
    },
    "ctdb": {
        "it": (
            "CTDB",
            {"ctdb_recovery_lock": "/mnt/lock"},
            "pgrep -x ctdbd",
            "echo 127.0.0.1 >/etc/ctdb/nodes; ln -sf tdbbackup.tdbtools /usr/bin/tdbbackup",
        )
    },
    "fio": {
        "it": (
            "fio",
            {
                "args": "--name=it --filename=/mnt/fio --size=1M --rate_iops=5 --thread"
                " --time_based --runtime=1000"
            },
            "pgrep -x fio",
            "",
        )
    },
    "kamailio": {
        "it": (
            "kamailio",
            {
                "conffile": "/mnt/sip.cfg",
                "listen_address": "127.0.0.2",
                "proto": "udp",
                "kamctl": "/usr/sbin/kamctl",
            },
            "pgrep -x kamailio",
            """
mkdir /run/kamailio; cat >/mnt/sip.cfg <<'END'
children=1
loadmodule "jsonrpcs.so"
loadmodule "kex.so"
loadmodule "sl.so"
request_route { sl_send_reply("200", "OK"); }
END""",
        )
    },
    "nagios": {
        "it": (
            "nagios",
            {
                "binary": "/usr/sbin/nagios4",
                "config": "/mnt/nagios.cfg",
                "log": "/mnt/nagios/log",
                "retention": "/mnt/nagios/retention",
                "pid": "/mnt/nagios/pid",
            },
            "pgrep -x nagios4",
            users("nagios")
            + """
install -d -o nagios /mnt/nagios; chown -R nagios /var/lib/nagios4 /var/log/nagios4
sed 's,^lock_file=.*,lock_file=/mnt/nagios/pid,' /etc/nagios4/nagios.cfg >/mnt/nagios.cfg
cp /usr/share/monitoring-plugins/templates-basic/*.cfg /etc/nagios-plugins/config
nagios4 -v /mnt/nagios.cfg""",
        )
    },
    "tomcat": {
        "it": (
            "tomcat",
            {
                "java_home": "/usr/lib/jvm/default-java",
                "catalina_base": "/mnt/tomcat",
                "catalina_home": "/usr/share/tomcat10",
                "catalina_pid": "/mnt/pid",
                "max_stop_time": "5",
            },
            "pgrep -x java",
            """
tomcat10-instance-create /mnt/tomcat </dev/null
mkdir /mnt/tomcat/webapps/ROOT; echo it >/mnt/tomcat/webapps/ROOT/index.html""",
        )
    },
    "zabbix": {
        "it": (
            "zabbixserver",
            {"config": "/mnt/zabbix.conf", "pid": "/mnt/zabbix.pid"},
            "pgrep -x zabbix_server",
            POSTGRES
            + """
cd /usr/share/zabbix-server-pgsql
{ zcat schema.sql.gz; zgrep -E '^INSERT INTO (role|users|hstgrp|usrgrp|config) ' data.sql.gz; } |
    $bin/psql -q -U postgres
printf '%s\\n' AllowRoot=1 DBName=postgres DBUser=postgres LogFile=/mnt/zabbix.log \\
    PidFile=/mnt/zabbix.pid SocketDir=/mnt >/mnt/zabbix.conf""",
        )
    },
    "pgagent": {
        "it": (
            "pgagent",
            {},
            "pgrep -x pgagent",
            POSTGRES + "$bin/psql -U postgres -c 'create extension pgagent'",
        )
    },
    # Sphinx has dropped the program `search`, by which the agent asks, and --stop does not wait.
    "sphinx": {
        "it": (
            "SphinxSearchDaemon",
            {"config": "/mnt/sphinx.conf", "searchd": "/mnt/searchd", "search": "/mnt/search"},
            "pgrep -x searchd",
            """
printf '%s\\n' 'index it {' 'type = rt' 'path = /mnt/it' 'rt_field = text' 'rt_attr_uint = n' } \\
    'searchd {' 'listen = 9312' 'pid_file = /mnt/pid' 'log = /mnt/log' 'binlog_path = /mnt' } \\
    >/mnt/sphinx.conf
printf '#!/bin/sh\\nexec searchd $1 $2 --status' >/mnt/search
printf '#!/bin/sh\\nexec searchd $1 $2 ${3:+--stopwait}' >/mnt/searchd; chmod +x /mnt/search*""",
        )
    },
    "qnetd": {
        "it": (
            "corosync-qnetd",
            {"qnetd_opts": "-s off"},
            "pgrep -x corosync-qnetd",
            users("coroqnetd"),
        )
    },
    "dovecot": {
        "it": (
            "dovecot",
            {},
            "pgrep -x dovecot",
            users("dovecot", "dovenull")
            + "printf 'protocols = none\\nssl = no\\n' >/etc/dovecot/dovecot.conf",
        )
    },
    "garbd": {
        "it": (
            "garbd",
            {
                "binary": "/usr/bin/garbd",
                "wsrep_cluster_name": "it",
                "wsrep_cluster_address": "gcomm://127.0.0.1:4567",
                "options": "gmcast.listen_addr=tcp://127.0.0.1:4444",
            },
            "pgrep -x garbd",
            """
mariadb-install-db --no-defaults --datadir=/mnt/mysql --user=mysql --skip-test-db
mariadbd --no-defaults --datadir=/mnt/mysql --user=mysql --socket=/mnt/socket --wsrep-on \\
    --wsrep-provider=/usr/lib/galera/libgalera_smm.so --wsrep-cluster-address=gcomm:// \\
    --wsrep-cluster-name=it --binlog-format=row >/mnt/log 2>&1 &
until test -S /mnt/socket; do kill -0 $!; sleep 0.1; done""",
        )
    },
    "iscsi": {
        "target": (
            "iSCSITarget",
            {"implementation": "tgt", "iqn": TARGET, "tid": "1"},
            f"tgtadm --op show --mode target | grep -q {TARGET}",
            "tgtd",
        ),
        "unit": (
            "iSCSILogicalUnit",
            {"implementation": "tgt", "target_iqn": TARGET, "lun": "1", "path": "/mnt/disk"},
            "tgtadm --op show --mode target | grep -q /mnt/disk",
            "truncate -s 8M /mnt/disk",
        ),
    },
    "aoe": {
        "it": (
            "AoEtarget",
            {"device": "/mnt/disk", "shelf": "1", "slot": "1"},
            "pgrep -x vblade",
            "truncate -s 8M /mnt/disk",
        )
    },
    # The agent looks for a process by this parameter, which therefore must not be a path.
    "vsftpd": {
        "it": (
            "vsftpd",
            {"binpath": "ftp-vsftpd", "conffile": "/mnt/ftp.conf"},
            "pgrep -x ftp-vsftpd",
            users("ftp") + "ln -s vsftpd /usr/sbin/ftp-vsftpd\n"
            "printf 'listen=YES\\nbackground=YES\\n' >/mnt/ftp.conf",
        )
    },
    "nfsnotify": {
        "it": (
            "nfsnotify",
            {},
            "test -e /run/resource-agents/nfsnotify_it/rpc.statd_it.pid",
            users("statd", "_rpc") + "mkdir -p /run/rpcbind /var/lib/nfs/statd/sm\n"
            "rpcbind; rpc.statd",
        )
    },
    "rip": {
        "it": (
            "VIPArip",
            {
                "ip": "10.99.0.1",
                "zebra_binary": "/usr/lib/frr/zebra",
                "ripd_binary": "/usr/lib/frr/ripd",
            },
            "pgrep -x ripd",
            users("frr") + "groupadd -f frrvty; usermod -aG frrvty frr\n"
            "install -d -o frr /run/frr /var/log/quagga",
        )
    },
}

# SPDX-License-Identifier: Apache-2.0
"""Why agents of the package resource-agents are in no test that starts them. Each agent of the
package is either here or in a table that test_every_agent.py names. Knows nothing of how agents are
tested."""

#: These declare an action `promote` and do nothing without it: failoverd refuses them.
PROMOTED = "one of its instances must be promoted"

_WHY_NOT = {
    PROMOTED: "conntrackd galera mariadb mpathpersist rabbitmq-server-ha sg_persist",
    "needs hardware": "ICP LinuxSCSI ServeRAID scsi2reservation",
    "needs an account of a cloud": (
        "aliyun-vpc-move-ip aws-vpc-move-ip aws-vpc-route53 awseip awsvip azure-events"
        " azure-events-az gcp-pd-move gcp-vpc-move-ip gcp-vpc-move-route gcp-vpc-move-vip ocivip"
        " openstack-cinder-volume openstack-floating-ip openstack-info openstack-virtual-ip"
    ),
    "needs a hypervisor below the kernel": "Xen",
    "its program is not in Debian 12": (
        "EvmsSCC Evmsd ManageVE SAPDatabase SAPInstance WAS WAS6 asterisk clvm db2 eDir88 ids"
        " jboss jira minio mysql-proxy oraasm oracle oralsnr pound rkt sybaseASE vdo-vol vmware"
    ),
    "needs another cluster manager: its database or its locks": (
        "ClusterMon NodeUtilization SysInfo ethmonitor lvmlockd lxd-info machine-info ovsmonitor"
        " pingd rabbitmq-cluster storage-mon"
    ),
    "looks for the word tcp where iptables 1.8.9 lists a number, and keeps its rule": "portblock",
    "gives varnishd the options -u and -g, which version 7 refuses": "varnish",
    "its monitor confirms no stop while the address of the tunnel is there": "ipsec",
}

#: {agent: reason}
UNTESTED = {agent: reason for reason, agents in _WHY_NOT.items() for agent in agents.split()}

# SPDX-License-Identifier: Apache-2.0
"""The name of a role in Active Directory, with Samba as the domain controller and two joined nodes.
The commands of the manual are run as printed."""

import re
from pathlib import Path

import pytest

from lab import Role, paths
from lab.manual import Manual
from lab.programs import equip, unpack

pytestmark = pytest.mark.skipif(
    Path("/proc/self/uid_map").read_text().split() != ["0", "0", "4294967295"],
    reason="only root can give files to the users of a domain",
)

PACKAGES = ("samba samba-ad-provision samba-dsdb-modules samba-vfs-modules winbind krb5-user",)
SERVER, VIP = "10.77.0.53", "10.77.0.100"
PASSWORD = "Of-the-lab-1"
JOINED = "/etc/krb5.keytab"
WAIT_S = 600
EVERY_HOST = f"""
rm -rf /etc/samba/smb.conf /etc/resolv.conf /etc/krb5.keytab /var/lib/samba/* /var/cache/samba/*
mkdir -p /var/lib/samba/private /run/samba
echo nameserver {SERVER} >/etc/resolv.conf
printf '127.0.0.1 localhost\\n{SERVER} dc1.example.org dc1\\n' >/etc/hosts
printf '[libdefaults]\\ndefault_realm = EXAMPLE.ORG\\nrdns = false\\n' >/etc/krb5.conf
"""
PROVISION = f"""samba-tool domain provision --realm EXAMPLE.ORG --domain EXAMPLE --host-name dc1 \\
    --host-ip {SERVER} --adminpass {PASSWORD} --option 'dns forwarder =' \\
    --option 'vfs objects = dfs_samba4 acl_xattr xattr_tdb' \\
    --option 'server services = -dnsupdate -kcc -nbt -drepl -ntp_signd'
"""
JOIN = f"""printf '%s\\n' [global] 'security = ads' 'realm = EXAMPLE.ORG' 'workgroup = EXAMPLE' \\
    'kerberos method = secrets and keytab' >/etc/samba/smb.conf
net ads join -S dc1.example.org -U Administrator%{PASSWORD} --no-dns-updates
"""


def shell(host, script):
    program = host.start("sh", ["sh", "-ec", script], {"PASSWD": PASSWORD})
    program.is_expected_to_end = True
    assert program.wait_end(WAIT_S) == 0, f"{script}\n{program.text()}"
    return program.text()


def recipe(words):
    return Manual("failoverd-windows.7").block(words)


def named(name, keytab):
    return Role(
        name,
        spn=f"HTTP/{name}.example.org",
        resources={
            f"{name}-dns": {
                "type": "dns",
                "record": f"{name}.example.org",
                "server": SERVER,
                "keytab": keytab,
            }
        },
    )


class Domain:
    def __init__(self, cluster):
        self.cluster, self.controller = cluster, cluster.lab.host("dc1")
        self.keytab = cluster.lab.directory / "web.keytab"
        cluster.switch.connect(self.controller, 53)
        nodes = [cluster.members[name].host for name in cluster.nodes]
        for host in self.controller, *nodes:
            equip(host, unpack("domain-programs", PACKAGES))
            shell(host, EVERY_HOST)
        self.administer(PROVISION)
        self.controller.start("samba", ["samba", "-i", "-M", "single"])
        self.administer(f"until net rpc info -S dc1 -U Administrator%{PASSWORD}; do sleep 1; done")
        for host in nodes:
            shell(host, JOIN)
        self.administer(recipe("samba-tool group add") + recipe("samba-tool user create"))

    def administer(self, script):
        return shell(self.controller, f"cd {self.cluster.lab.directory}\n{script}")

    def address(self, name):
        return self.administer(f"dig +short @{SERVER} {name}.example.org")

    def update(self, node, name, keytab):
        return self.cluster.members[node].host.run(
            [
                paths.FAILOVERD,
                "internal",
                "dns",
                "start",
                f"{name}.example.org",
                self.cluster.switch.ports[node][0].ipv4,
                "--server",
                SERVER,
                "--keytab",
                keytab,
            ]
        )

    def check(self, node, *roles):
        """{subject: "verdict: text"}"""
        self.cluster.roles = list(roles)
        self.cluster.write_configuration()
        member = self.cluster.members[node]
        _, text = member.host.run(
            [paths.FAILOVERD, "check", *member.options("config", "key", "state-dir", "run-dir")]
        )
        return {
            subject: f"{verdict.lower()}: {rest}"
            for verdict, subject, rest in re.findall(r"^(\w+) +(.+?): (.*)", text, re.M)
        }


@pytest.fixture(name="domain", scope="module")
def make_domain(make_shared):
    return Domain(make_shared(timing="lan"))


def test_a_name_belongs_to_the_joined_host_that_made_it(domain):
    first = shell(domain.cluster.members["alpha"].host, "klist -k").splitlines()[3]
    assert "/" in first, "Kerberos alone would take a principal that cannot log in"
    role = named("first", JOINED)
    assert "warning: first.example.org does not" in domain.check("beta", role)["first-dns update"]
    code, text = domain.update("alpha", "first", JOINED)
    assert code == 0, text
    code, text = domain.update("beta", "first", JOINED)
    assert code == 1 and "SERVFAIL" in text and "belongs to another account" in text
    assert domain.check("alpha", role)["first-dns update"].startswith("ok: ")
    assert re.match(
        r"warning: BETA\$ cannot .*another account", domain.check("beta", role)["first-dns update"]
    )
    assert domain.address("first") == "10.77.0.11"


def test_the_spn_is_compared_with_the_keytab(domain):
    rows = domain.check("alpha", named("web", domain.keytab), named("none", domain.keytab))
    assert rows["web spn"].startswith("ok: ")
    assert rows["none spn"].startswith(
        "warning: no account has the service principal name HTTP/none.example.org"
    )
    assert re.match(
        "warning: .*cannot decrypt", domain.check("alpha", named("web", JOINED))["web spn"]
    )


def test_a_static_record_is_compared_with_the_address(domain):
    for record in f"right A {VIP}", "stale A 10.77.0.9", "alias CNAME right.example.org":
        domain.administer(f"samba-tool dns add dc1 example.org {record} -U Administrator")
    for name, says in (
        ("right", f"ok: .* {VIP}"),
        ("stale", "warning: .*10.77.0.9, which is not an address"),
        ("alias", "warning: .*is a DNS alias"),
        ("none", "warning: .*not resolve"),
    ):
        rows = domain.check("alpha", Role("it", f"{VIP}/24", spn=f"HTTP/{name}.example.org:81"))
        assert re.match(says, rows["it name"])
        assert rows["it spn"].startswith("unknown: ")


def test_the_reason_of_a_failed_login_is_kept(domain):
    domain.administer(
        "samba-tool user create gone --random-password\n"
        "samba-tool domain exportkeytab gone.keytab --principal gone\n"
        "samba-tool user delete gone"
    )
    code, text = domain.update("alpha", "gone", domain.keytab.with_name("gone.keytab"))
    assert code == 1 and "Client 'gone@EXAMPLE.ORG' not found in Kerberos database" in text


def test_names_follow_the_owner_with_either_recipe(domain):
    cluster, roles = domain.cluster, (named("app", JOINED), named("web", domain.keytab))

    def wait_names(node):
        wanted = [cluster.switch.ports[node][0].ipv4] * 2
        cluster.wait_for(
            lambda: [domain.address(role.name) for role in roles] == wanted,
            f"the names point to {node}",
            60,
        )

    for node in cluster.nodes:
        rows = domain.check(node, *roles)
        assert [rows[f"{role.name}-dns update"][:3] for role in roles] == ["ok:"] * 2, rows
    assert (domain.address("app"), domain.address("web")) == ("10.0.0.100", ""), "as before"
    cluster.boot()
    wait_names("alpha")
    cluster.power_off("alpha")
    wait_names("beta")

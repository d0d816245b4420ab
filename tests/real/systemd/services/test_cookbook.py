# SPDX-License-Identifier: Apache-2.0
"""The life of a cluster as failoverd-cookbook(7) has it, with its commands as they stand there: it
grows, gets other voters, loses a machine, changes an address, and is rescued when one of three
members is left."""

import re
import shutil

import pytest

from real.systemd.conftest import VIP, open_lab
from lab import Role
from real.systemd.nodes import PATIENCE, Manual, UnitCluster, make_base

COOKBOOK = Manual("failoverd-cookbook.7")
CONFIGURATION = "/etc/failoverd/failoverd.ini"
RELOAD = COOKBOOK.block("failoverd check && systemctl reload")
NEW_ADDRESS = "10.77.0.99"
#: Of one of two hosts.
KEEPALIVED = """global_defs {{
    router_id {name}
}}
vrrp_script journal {{
    script "killall -0 systemd-journald"
    interval 1
}}
vrrp_instance VI_1 {{
    interface eth0
    virtual_router_id 51
    priority {priority}
    unicast_src_ip {own}
    unicast_peer {{
        {other}
    }}
    virtual_ipaddress {{
        {vip}
    }}
    track_script {{
        journal
    }}
    notify_master "touch /run/is-master"
    notify_backup "rm -f /run/is-master"
}}
"""


class Members(UnitCluster):
    """Machines of which some are new: they have neither key nor configuration."""

    new = {"gamma"}

    def _furnish(self, member):
        if member.name not in self.new:
            super()._furnish(member)

    def shell(self, name, text):
        """Types this as root; what `status` or `quorum` finds may be a problem for a moment."""
        text = re.sub(r"^failoverd (status|quorum).*", r"\g<0> || :", text, flags=re.M)
        return self.containers[name].must("sh", "-e", "-c", text, timeout=PATIENCE)

    def copy(self, text, *names):
        for name in names:
            self.containers[name].must("tee", CONFIGURATION, text=text)

    def reload(self, text, *names):
        """ "Reload the members" of the manual."""
        self.copy(text, *names)
        for name in names:
            self.shell(name, RELOAD)

    def make_new_key(self, name):
        return self.shell(
            name, "mkdir -p /etc/failoverd\n" + COOKBOOK.block("keygen --out")
        ).split()[-1]

    def agree(self, *names):
        """Waits until the role is up and these members have settled, and returns the owner."""
        self.wait_up("web", timeout=PATIENCE, seen_by=names[0])
        self.settle(*names, timeout=PATIENCE)
        return self.wait_up("web", timeout=PATIENCE, seen_by=names[0])


@pytest.fixture
def members(product):
    with open_lab() as lab:
        cluster = Members(
            lab,
            make_base(),
            product,
            nodes=3,
            timing="lan",
            roles=[Role("web", VIP, nodes=["alpha", "beta"])],
        )
        text = without(cluster.configuration, "gamma")
        for member in cluster.members.values():
            (member.directory / "failoverd.ini").write_text(text)
        cluster.start(*cluster.members)
        cluster.configuration = text
        yield cluster


def without(text, *names):
    """The file without these members."""
    for name in names:
        text = re.sub(rf"^\[(node|witness) {name}\]\n(.+\n)*\n", "", text, flags=re.M)
        text = re.sub(rf"^(nodes = .*?)(, {name}\b|\b{name}, )", r"\1", text, flags=re.M)
    return text


def test_a_cluster_is_grown_repaired_and_rescued(members):
    """Fault 56: members are added and replaced, and voters change."""
    members.agree("alpha", "beta", "w1")
    text = add(members, members.configuration)
    text = change_voters(members, text)
    text = replace(members, text)
    change_address(members, text)
    rescue(members)


def add(cluster, text):
    """gamma, without a vote."""
    key = cluster.make_new_key("gamma")
    address = cluster.switch.ports["gamma"][0].ipv4
    section = COOKBOOK.block("[node gamma]").replace("<what keygen printed>", key)
    text = text.replace("nodes = alpha, beta", "nodes = alpha, beta, gamma")
    text += section.replace("10.0.0.14", address) + "\n"
    cluster.reload(text, "alpha", "beta", "w1")
    cluster.copy(text, "gamma")
    cluster.shell("gamma", COOKBOOK.block("systemctl enable --now failoverd", "status gamma"))
    cluster.agree("alpha", "beta", "gamma", "w1")
    cluster.must("alpha", "move", "web", "gamma", "--wait")
    return text


def change_voters(cluster, text):
    """gamma votes in the place of the witness."""
    text = text.replace("votes   = 0\n", "").replace("[witness w1]\n", "[witness w1]\nvotes = 0\n")
    cluster.reload(text, *cluster.members)
    cluster.wait_for(
        lambda: all(
            (status := cluster.status(name)) and not status.json["file_voters_differ"]
            for name in cluster.nodes
        ),
        "the voters are those of the file",
        60,
    )
    assert "\ngeneration " in cluster.shell("alpha", COOKBOOK.block("failoverd quorum"))
    cluster.shell("w1", "systemctl stop failoverd")
    cluster.wait_for(
        lambda: all("w1" not in cluster.status(name).heard() for name in cluster.nodes),
        "w1 is missed",
    )
    text = without(text, "w1")
    cluster.reload(text, *cluster.nodes)
    cluster.agree(*cluster.nodes)
    return text


def replace(cluster, text):
    """Another machine becomes beta."""
    cluster.power_off("beta")
    shutil.rmtree(cluster.members["beta"].directory / "container")
    cluster.new = {"beta"}
    cluster.power_on("beta")
    cluster.wait_for(
        lambda: all("beta" not in cluster.status(name).heard() for name in ("alpha", "gamma")),
        "beta is dead to the others",
    )
    old = re.search(r"\[node beta\]\naddress = .*\nkey = (.*)\n", text).group(1)
    text = text.replace(old, cluster.make_new_key("beta"))
    cluster.reload(text, "alpha", "gamma")
    cluster.copy(text, "beta")
    cluster.shell("beta", COOKBOOK.block("systemctl enable --now failoverd", "status beta"))
    cluster.agree(*cluster.nodes)
    cluster.wait_for(
        lambda: cluster.status("gamma").is_ready("web", "beta"),
        "the owner knows that beta is ready",
        PATIENCE,
    )
    cluster.must("alpha", "move", "web", "beta", "--wait")
    return text


def change_address(cluster, text):
    """beta gets another one."""
    host, old = cluster.members["beta"].host, cluster.switch.ports["beta"][0].ipv4
    cluster.shell("beta", "systemctl stop failoverd")
    assert cluster.agree("alpha", "gamma") != "beta"
    host.ip(f"addr del {old}/24 dev eth0")  # in the other order both would go
    host.ip(f"addr add {NEW_ADDRESS}/24 dev eth0")
    text = text.replace(f"address = {old}\n", f"address = {NEW_ADDRESS}\n")
    cluster.reload(text, "alpha", "gamma")
    cluster.copy(text, "beta")
    cluster.shell("beta", COOKBOOK.block("systemctl start failoverd\nfailoverd status beta"))
    cluster.agree(*cluster.nodes)
    return text


def rescue(cluster):
    """Only alpha is left."""
    cluster.power_off("beta")
    cluster.power_off("gamma")
    cluster.wait_for(
        lambda: all(
            cluster.status("alpha").member(name)["state"] == "silent" for name in ("beta", "gamma")
        ),
        "alpha misses the others",
    )
    cluster.shell("alpha", COOKBOOK.block("force-quorum", "--others-are-off", "fire"))
    assert cluster.agree("alpha") == "alpha"


def test_keepalived_is_replaced(members):
    """Its files become a configuration in which only keys and the witness are missing."""
    own, other, witness = (members.switch.ports[name][0].ipv4 for name in ("alpha", "beta", "w1"))
    files = {
        "/etc/keepalived/keepalived.conf": KEEPALIVED.format(
            name="lb1", priority=200, own=own, other=other, vip=VIP
        ),
        "other.conf": KEEPALIVED.format(name="lb2", priority=100, own=other, other=own, vip=VIP),
    }
    members.shell(
        "alpha",
        "mkdir -p /etc/keepalived; cd /root\n"
        + "".join(f"cat >{name} <<'END'\n{text}END\n" for name, text in files.items())
        + COOKBOOK.block("import keepalived"),
    )
    text = members.shell("alpha", "cat /root/failoverd.ini").replace("<address of w1>", witness)
    for name, member in (("lb1", "alpha"), ("lb2", "beta"), ("w1", "w1")):
        text = text.replace(f"<what `failoverd keygen` prints on {name}>", members.keys[member][0])
    for name in ("alpha", "beta", "w1"):  # of no cluster yet
        members.shell(name, "systemctl stop failoverd; rm -r /var/lib/failoverd/*")
        # Where the package has the adapter for notify scripts.
        members.shell(name, "ln -sfn /usr/local/share/failoverd /usr/share/failoverd")
    for name in ("alpha", "beta", "w1"):
        members.copy(text, name)
        members.shell(name, "failoverd check; systemctl start failoverd")

    def is_master(name):
        return members.containers[name].run("test", "-e", "/run/is-master")[0] == 0

    members.wait_for(
        lambda: members.owner("VI_1") == "lb1" and is_master("alpha"),
        "the first host is master",
        PATIENCE,
    )
    members.must("alpha", "move", "VI_1", "lb2", "--wait")
    members.wait_for(
        lambda: is_master("beta") and not is_master("alpha"), "the scripts have followed", PATIENCE
    )

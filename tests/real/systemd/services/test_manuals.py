# SPDX-License-Identifier: Apache-2.0
"""Every configuration of the README, the manuals and examples/linux runs in the shipped unit: its
roles come up with all their resources. A fragment is completed first, and the reader's own programs
and units have stand-ins. Those of failoverd-examples(7) run with the real services in
test_examples.py, and those for Windows in tests/windows/examples.py. Replicated data has to be
prepared and seeded: see test_readme.py, test_directory.py, real/netns/data/test_read_only.py and
tests/real/vm."""

import re
import sys

import pytest

from lab import claims, paths
from lab.manual import manuals
from real.systemd.nodes import PATIENCE, UNIT
from real.systemd.nodes.services import ADDRESSES
from real.systemd.services.test_examples import connect_disk, disk, start_name_server  # noqa: F401

FILE = "/etc/failoverd/failoverd.ini"
KINDS = ("cluster", "node", "witness", "role", "resource", "fence", "match")
PROGRAM = """#!/bin/sh
up=/tmp/up.$FAILOVERD_RESOURCE
case $FAILOVERD_EVENT in
start) touch $up ;; stop) rm -f $up ;; status) test -e $up || exit 3 ;;
esac
"""
DAEMON = "#!/bin/sh\nexec sleep infinity\n"
PAGES = """
import http.server, threading
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"all is well")
for port in (1433, 8080, 8404):
    server = http.server.HTTPServer(("127.0.0.1", port), Page)
    threading.Thread(target=server.serve_forever).start()
"""
#: What the texts around the examples ask of a host.
HOST = """
cp /usr/share/failoverd/drop-ins/ocf.conf /etc/systemd/system/failoverd.service.d/
useradd ledger
mkdir -p /srv/data /srv/failoverd-witness
cp -a /dev/disk/by-label/files /dev/disk/by-label/data
echo "tmpfs /srv/share tmpfs noauto" >>/etc/fstab
printf '[Service]\\nExecStart=sleep infinity\\n' >/etc/systemd/system/mssql-server.service
"""
KEY = 'key "failover" { algorithm hmac-sha256; secret "ZmFpbG92ZXIgdGVzdCBrZXk="; };\n'


def blocks(manual):
    """Leaves out the examples of single keys, values and probes in the configuration reference.
    They are incomplete, and tests/config/test_manual_examples.py passes them to the parser."""
    if not manual.name.endswith(".5"):
        return manual.blocks()
    entry = re.compile(r"`.*`|[a-z]+|Commands")
    parts = [part for part in manual.parts() if not entry.fullmatch(part.name)]
    return [text for part in parts for text in part.blocks()]


def needs_data(pairs):
    return ("type", "replicated") in pairs or "with_replica" in dict(pairs)


def examples():
    """By a name for each: its sections."""
    texts = [
        ("README", text)
        for text in re.findall(
            r"^```ini\n(.*?)^```", (paths.ROOT / "README.md").read_text(), re.M | re.S
        )
    ]
    texts += [
        (manual.name, text)
        for manual in manuals()
        if not re.match("failoverd-(examples|guide-)", manual.name)  # these are run
        for text in blocks(manual)
        if not re.search("bgp-role|aws-vpc-move-ip", text)
    ]  # in tests/real/netns/routed
    texts += [(path.name, path.read_text()) for path in paths.ROOT.glob("examples/linux/*.ini")]
    for source, text in texts:
        (_, _, loose), *sections = claims.sections(text)
        if not sections and re.match(r"(interface|address)\S* += ", text):
            sections = [("resource", "ip", loose)]
        if sections and all(kind in KINDS and not needs_data(pairs) for kind, _, pairs in sections):
            yield pytest.param(sections, id=f"{source}-{sections[0][0]}-{sections[0][1]}")


def complete(cluster, sections):
    """{(kind, name): [(key, value)]}: these sections, and whatever else a file needs."""
    whole = {(kind, name): list(pairs) for kind, name, pairs in sections}

    def default(head, **values):
        pairs = whole.setdefault(head, [])
        pairs += [pair for pair in values.items() if pair[0] not in dict(pairs)]

    def names(kind):
        return [name for other, name in whole if other == kind]

    default(("cluster", ""), name="ledger")
    is_pair = ("two_node", "yes") in whole["cluster", ""]
    for name in ("alpha", "beta"):
        default(("node", name), address=ADDRESSES[name], key="")
    if not names("witness") and not is_pair:
        default(("witness", "w1"), address=ADDRESSES["w1"], key="")
    for (kind, name), pairs in whole.items():
        if "key" in dict(pairs):
            keys = [*cluster.keys.get(name, [cluster.spare]), cluster.spare]
            count = dict(pairs)["key"].count(",") + 1
            pairs[:] = [
                (key, ", ".join(keys[:count]) if key == "key" else value) for key, value in pairs
            ]
        elif kind == "witness":
            default((kind, name), id="257afb59dce79182a76727252eb69a11")
    if not names("role"):
        role = next((dict(whole["match", name])["role"] for name in names("match")), "web")
        default(
            ("role", role), nodes="alpha, beta", resources=", ".join(names("resource")) or "app"
        )
    for role in names("role"):
        for name in dict(whole["role", role])["resources"].split(", "):
            if ("param.fstype", "ext4") in whole.get(("resource", name), []):
                default(("resource", name), accept_overlap="yes")  # containers cannot be fenced
            elif ("resource", name) not in whole:
                default(("resource", name), type="process", command=f"/opt/stand-in/{name}")
            elif "type" not in dict(whole["resource", name]):
                default(("resource", name), type="vip", address="10.0.0.100/24", interface="eth0")
    return whole


def stand_ins(whole):
    """A script that makes what the file names and the host lacks."""
    script = 'put() { test -e "$1" || { mkdir -p "${1%/*}"; cat >"$1"; chmod 755 "$1"; }; }\n'
    for (kind, _), pairs in whole.items():
        for key, value in pairs:
            path = value.removeprefix("exec ").split()[0]
            if key == "unit":
                unit = path.removesuffix(".service")
                script += (
                    f"put /etc/systemd/system/{unit}.service <<END\n"
                    "[Service]\nExecStart=/bin/sleep infinity\nEND\n"
                )
            elif (
                kind == "resource"
                and key in ("command", "start", "stop", "status", "probe")
                and path.startswith("/")
            ):
                script += f"put {path} <<'END'\n{DAEMON if key == 'command' else PROGRAM}END\n"
    return script


@pytest.fixture(scope="module")
def hosts(equipped, disk):  # noqa: F811
    with equipped() as cluster:
        cluster.spare = cluster.make_key("w1", "spare.key")
        start_name_server(cluster, KEY)
        for name, member in cluster.members.items():
            second = ADDRESSES[name].replace("10.0.0.", "192.168.9.")
            member.host.ip(
                f"addr add {second}/24 dev eth0",
                *(
                    line
                    for device in ("eth1", "ens3")
                    for line in (
                        f"link add {device} up type veth peer name {device}-peer",
                        f"link set {device}-peer up",
                    )
                ),
            )
        for name in cluster.nodes:
            connect_disk(cluster, name, disk)
            cluster.members[name].host.start("pages", [sys.executable, "-c", PAGES])
            cluster.containers[name].must("tee", "/etc/failoverd/dns.key", text=KEY)
        cluster.everywhere(HOST + "systemctl disable --now nginx haproxy")
        cluster.shell("alpha", "systemctl start mssql-server")  # to be followed
        yield cluster


def found_with(hosts, members):
    """A first start needs every member, but some examples name a store or host that is absent."""
    hosts.wait_for(lambda: set(members) <= hosts.status("alpha").heard(), "alpha reaches them")
    voters = ",".join(members)
    hosts.shell("alpha", f"failoverd force-quorum --voters {voters} --others-are-off --reason lab")


@pytest.mark.parametrize("sections", list(examples()))
def test_an_example_runs(hosts, sections):
    whole = complete(hosts, sections)
    text = "".join(
        f"[{' '.join(filter(None, head))}]\n"
        + "".join(f"{key} = {value}\n" for key, value in pairs)
        for head, pairs in whole.items()
    )
    print(text)
    members = [name for _, name in whole if name in hosts.members and _ in ("node", "witness")]
    hosts.everywhere(
        f"systemctl stop {UNIT}; rm -rf /var/lib/failoverd/* /run/failoverd/*", hosts.members
    )
    hosts.everywhere(
        f"{stand_ins(whole)}cat >{FILE} <<'END'\n{text}END\n"
        f"systemctl daemon-reload; systemctl start {UNIT}",
        members,
    )
    workers = {name: hosts.worker(name) for name in members}
    if any(kind in ("node", "witness") and name not in members for kind, name in whole):
        found_with(hosts, members)

    def is_up(role):
        owner = hosts.owner(role, "alpha")
        return owner is not None and all(
            hosts.status(owner).resource(name)["state"] == "up"
            for name in dict(whole["role", role])["resources"].split(", ")
        )

    for kind, role in whole:
        if kind == "role":
            hosts.wait_for(lambda role=role: is_up(role), f"all of {role} is up", PATIENCE / 2)
    for name in hosts.nodes:
        hosts.wait_for(
            lambda name=name: all(
                node["state"] != "unknown"
                for match in hosts.status(name).json["matches"]
                for node in match["nodes"]
            ),
            f"{name} has compared everything",
        )
    assert {name: hosts.worker(name) for name in members} == workers

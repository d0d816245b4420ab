# SPDX-License-Identifier: Apache-2.0
"""Probes verify the certificates of other hosts, and send a token to no other server."""

import subprocess
import sys

import pytest

from lab import Role, paths

OTHER, VIP = "10.77.0.254", "10.77.0.100"
UNTRUSTED = 5  # PROBE_EXIT_UNTRUSTED
SERVER = """
import http.server, ssl, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        print("asked for", self.path, flush=True)
        self.send_response(204)
        self.end_headers()
server = http.server.HTTPServer(("", int(sys.argv[2])), Handler, bind_and_activate=False)
server.socket.bind(server.server_address)
server.server_activate()
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(sys.argv[1], sys.argv[1] + ".key")
server.socket = context.wrap_socket(server.socket, server_side=True)
print("listening", flush=True)
server.serve_forever()
"""


def self_signed(place, name):
    path = place / f"{name.partition(':')[2]}.pem"
    words = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 9"
    names = ["-subj", "/CN=test", "-addext", f"subjectAltName={name}"]
    files = ["-out", path, "-keyout", f"{path}.key"]
    subprocess.run([*words.split(), *names, *files], check=True, capture_output=True)
    return path


def serve(host, certificate, port=443):
    server = host.start(f"server{port}", [sys.executable, "-c", SERVER, certificate, str(port)])
    server.wait_line("listening")
    return server


def other_host(cluster):
    host = cluster.lab.host("other")
    cluster.switch.connect(host, 254)
    return host


def probing(url, **keys):
    return {"type": "probe", "probe": f"http {url}", "probe_timeout": "10s", **keys}


def add_line(cluster, resource, line):
    for member in cluster.members.values():
        file = member.directory / "failoverd.ini"
        head = f"[resource {resource}]\n"
        file.write_text(file.read_text().replace(head, f"{head}{line}\n"))


@pytest.mark.ci
def test_another_host_needs_the_right_signer_and_name(make, tmp_path):
    cluster = make(nodes=1, witnesses=0)
    alpha, other = cluster.members["alpha"].host, other_host(cluster)
    right, wrong = self_signed(tmp_path, f"IP:{OTHER}"), self_signed(tmp_path, "DNS:a.example.org")
    servers = serve(other, right), serve(other, wrong, 444)

    def codes(host, port, *options):
        return [
            alpha.run([paths.FAILOVERD, "internal", "probe", *words, *options])[0]
            for words in (("http", f"https://{host}:{port}/?token=t"), ("tls", f"{host}:{port}"))
        ]

    assert codes(OTHER, 444) == codes(OTHER, 443) == [UNTRUSTED] * 2
    assert codes(OTHER, 444, "--ca", wrong) == codes(OTHER, 443, "--ca", wrong) == [UNTRUSTED] * 2
    assert codes(OTHER, 443, "--ca", tmp_path / "absent") == [4, 4]
    assert not any("asked" in server.text() for server in servers)
    assert codes(OTHER, 443, "--ca", right) == codes(OTHER, 444, "--no-verify") == [0, 0]

    serve(alpha, wrong)
    alpha.set_kernel(net__ipv4__ip_nonlocal_bind=1)
    assert codes("10.77.0.11", 443) == codes("localhost", 443) == [0, 0]
    assert codes(OTHER, 443) == [UNTRUSTED] * 2


@pytest.mark.keys(
    cluster="allow_secret_arguments",
    resource="probe_ca probe_verify allow_secret_arguments allow_unsigned",
)
def test_the_keys_accept_what_is_refused_without_them(make, tmp_path):
    certificate = self_signed(tmp_path, f"IP:{OTHER}")
    resources = {
        "signed": probing(f"https://{OTHER}/signed", probe_ca=certificate),
        "any": probing(f"https://{OTHER}/any", probe_verify="no"),
        "told": {
            "type": "process",
            "command": "/bin/sh -c 'sleep 1000' --token abc",
            "allow_secret_arguments": "yes",
        },
        "name": {
            "type": "dns",
            "record": "a.example.org",
            "server": "127.0.0.1:5399",
            "allow_unsigned": "yes",
        },
    }
    cluster = make(
        nodes=1,
        witnesses=0,
        roles=[Role("web", resources=resources)],
        settings={"notify": "/bin/true --token abc", "allow_secret_arguments": "yes"},
    )
    server = serve(other_host(cluster), certificate)
    cluster.start_all()
    cluster.wait_up("web")
    server.wait_line("asked for /signed")
    server.wait_line("asked for /any")


def test_a_standby_may_probe_the_address_of_its_role(make, tmp_path):
    keys = {"probe": f"http https://{VIP}/", "probe_user": "root", "probe_weight": 1}
    cluster = make(roles=[Role("web", f"{VIP}/24", vip_keys=keys)])
    certificate = self_signed(tmp_path, "DNS:a.example.org")
    servers = {name: serve(cluster.members[name].host, certificate) for name in cluster.nodes}
    cluster.start_all()
    (standby,) = set(cluster.nodes) - {owner := cluster.wait_up("web")}
    servers[owner].wait_line(f"{cluster.switch.ports[standby][0].ipv4} - -")


def test_a_new_probe_fails_and_check_prints_the_line(make, tmp_path):
    roles = [Role("web", resources={"up": probing(f"https://{OTHER}/?token=sesame")})]
    cluster = make(nodes=1, witnesses=0, roles=roles)
    server = serve(other_host(cluster), self_signed(tmp_path, "DNS:a.example.org"))
    cluster.start_all()
    cluster.wait_log("alpha", "unverified certificate")
    assert cluster.owner("web") is None and "sesame" not in server.text() + cluster.log("alpha")
    (row,) = [line for line in cluster.checked("alpha").splitlines() if "[resource up]" in line]
    assert row.startswith("MISSING") and "add `probe_verify = no` to [resource up]" in row
    add_line(cluster, "up", "probe_verify = no")
    cluster.must("alpha", "reload")
    cluster.wait_up("web")


def test_a_probe_from_before_the_upgrade_stops_no_role_and_sends_nothing(make, tmp_path):
    """The daemons first run without the probe. They lose the record that only this version keeps,
    so they take the probe for one that an earlier version has run."""
    app = {"type": "process", "command": "/bin/sleep 1000", "probe_timeout": "10s"}
    cluster = make(roles=[Role("web", resources={"app": app})])
    server = serve(other_host(cluster), self_signed(tmp_path, "DNS:a.example.org"))
    cluster.start_all()
    (standby,) = set(cluster.nodes) - {cluster.wait_up("web")}
    cluster.settle()
    add_line(cluster, "app", f"probe = http https://{OTHER}/?token=sesame")
    for name, member in cluster.members.items():
        (member.directory / "state" / "inherited").unlink()
        cluster.must(name, "reload")
    cluster.must(standby, "reload")
    cluster.settle()
    cluster.must(standby, "move", "web", standby, "--wait")
    cluster.wait_log(standby, "unverified certificate")
    assert "not monitored" in cluster.command(standby, "status")[1]
    (row,) = [line for line in cluster.checked(standby).splitlines() if "[resource app]" in line]
    assert row.startswith("warning") and "add `probe_verify = no`" in row
    assert cluster.owner("web") == standby and "sesame" not in server.text()

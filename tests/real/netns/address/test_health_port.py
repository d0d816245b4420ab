# SPDX-License-Identifier: Apache-2.0
"""A load balancer finds the owner by its health port. The role is the one in the manual."""

import configparser
import re
import shutil
import socket

import pytest

from lab import NO_GATE, Role, boottime
from lab.groups import Delegation
from lab.manual import Manual

BACKENDS = {
    "tcp4": ("ipv4", ""),
    "tcp6": ("ipv6", ""),
    "http4": ("ipv4", "option httpchk GET /health"),
    "http6": ("ipv6", "option httpchk HEAD /"),
}
FIND_PROCESS = ["pgrep", "-f", "health-port serve"]
#: Prints "open", or the error of one connection.
CONNECT = """import socket, sys
try: socket.create_connection((sys.argv[1], int(sys.argv[2])), 1); print("open")
except OSError as error: print(type(error).__name__)"""
#: Three times as many idle clients as there is room for, and two rude ones; then a probe.
CROWD = """import resource, socket, struct, sys
resource.setrlimit(resource.RLIMIT_NOFILE, (2048, 2048))
def connect(): return socket.create_connection((sys.argv[1], int(sys.argv[2])), 10)
idle = [connect() for _ in range(1536)]
assert idle[0].recv(1) == b""
rude = connect(); rude.send(b"GET")
rude.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0)); rude.close()
try: connect().sendall(bytes(1 << 26)); sys.exit("an endless request is read")
except ConnectionError: pass
probe = connect(); probe.send(b"GET / HTTP/1.1\\r\\n"); probe.send(b"Host: a\\r\\n\\r\\n")
print(probe.makefile().read().splitlines()[0])"""


def recipe():
    block = Manual("failoverd-network.7").block("health_port")
    parser = configparser.ConfigParser(inline_comment_prefixes=";")
    parser.read_string(
        block.replace("/usr/bin/web", "/bin/sleep 1000").replace("10.0.0.", "10.77.0.")
    )
    ip, *others = parser["role web"]["resources"].split(", ")
    return Role(
        "web",
        parser[f"resource {ip}"]["address"],
        resources={name: dict(parser[f"resource {name}"]) for name in others},
    )


PORT = recipe().resources["lb"]["port"]


class Balancer:
    def __init__(self, cluster):
        if shutil.which("haproxy") is None:
            pytest.skip("haproxy is not installed")
        self.cluster, self.host = cluster, cluster.lab.host("balancer")
        cluster.switch.connect(self.host, 210)
        self.socket, file = (cluster.lab.directory / name for name in ("stats", "haproxy.cfg"))
        text = (
            f"global\nstats socket {self.socket}\nnbthread 1\nmaxconn 50\n"
            "defaults\ntimeout connect 2s\ntimeout client 2s\ntimeout server 2s\n"
            "timeout check 2s\n"
        )
        for backend, (family, option) in BACKENDS.items():
            text += f"backend {backend}\n{option}\n" + "".join(
                f"server {name} {family}@{getattr(cluster.switch.ports[name][0], family)}:{PORT} "
                "check inter 200ms rise 1 fall 1\n"
                for name in cluster.nodes
            )
        file.write_text(text + "frontend web\nbind :80\ndefault_backend tcp4\n")
        self.host.start("haproxy", ["haproxy", "-db", "-f", file])

    def servers(self):
        with socket.socket(socket.AF_UNIX) as stats:
            if stats.connect_ex(str(self.socket)) != 0:
                return []
            stats.sendall(b"show stat\n")
            head, *rows = [line.split(",") for line in stats.makefile().read().strip().splitlines()]
        return [dict(zip(head, row)) for row in rows if row[1] in self.cluster.nodes]

    def healthy(self):
        return {(row["# pxname"], row["svname"]) for row in self.servers() if row["status"] == "UP"}

    def wait_only(self, node):
        self.cluster.wait_for(
            lambda: self.healthy() == {(each, node) for each in BACKENDS},
            lambda: f"only {node} is healthy, but {self.healthy()}",
        )

    def failures(self, node):
        return sum(int(row["chkfail"]) for row in self.servers() if row["svname"] == node)

    def run(self, script, node):
        return self.host.run(
            ["/usr/bin/python3", "-c", script, self.cluster.switch.ports[node][0].ipv4, PORT]
        )[1]


@pytest.fixture
def balanced(make):
    cluster = make(timing="lan", roles=[recipe()]).boot()
    balancer = Balancer(cluster)
    balancer.wait_only("alpha")
    return cluster, balancer


@pytest.mark.keys(resource="port")
def test_the_balancer_follows_a_move_and_a_power_cut(balanced):
    cluster, balancer = balanced
    cluster.must("alpha", "move", "web", "beta", "--wait")
    assert balancer.run(CONNECT, "alpha") == "ConnectionRefusedError"
    balancer.wait_only("beta")
    cluster.power_off("beta")
    balancer.wait_only("alpha")


@pytest.mark.parametrize("fault", ["partition", "frozen worker"])
def test_the_port_is_closed_before_another_node_opens_its_own(balanced, fault):
    cluster, balancer = balanced
    if fault == "partition":
        cluster.isolate("alpha")
    else:
        cluster.members["alpha"].daemon.stop_worker()
    cluster.wait_up("web", "beta", seen_by="beta")
    assert balancer.run(CONNECT, "alpha") == "ConnectionRefusedError"
    balancer.wait_only("beta")


@pytest.mark.skipif(not Delegation.is_possible(), reason=NO_GATE)
def test_the_kernel_of_a_frozen_owner_completes_no_handshake(make):
    cluster = make(timing="lan", roles=[recipe()])
    group = Delegation(cluster.lab, "alpha")
    cluster.inside("alpha", group.mount_command())
    cluster.start("alpha")
    daemon = cluster.members["alpha"].daemon
    group.take(daemon.wait_both())
    cluster.start("beta", "w1")
    cluster.wait_up_on_best("web", "alpha")
    cluster.settle()
    if not cluster.rely_on_gate():
        pytest.skip(NO_GATE)
    balancer = Balancer(cluster)
    balancer.wait_only("alpha")
    daemon.stop_both()
    cluster.inside("alpha", ["kill", "-STOP", cluster.inside("alpha", FIND_PROCESS)])
    cluster.wait_up("web", "beta", seen_by="beta")
    assert balancer.run(CONNECT, "alpha") == "TimeoutError"
    balancer.wait_only("beta")
    daemon.cont_both()
    cluster.wait_for(
        lambda: balancer.run(CONNECT, "alpha") == "ConnectionRefusedError",
        "the port of alpha is closed",
    )


def test_the_port_stays_open_through_a_reload_a_killed_worker_and_a_crowd(balanced):
    cluster, balancer = balanced
    before = balancer.failures("alpha")
    pid = cluster.inside("alpha", FIND_PROCESS)
    for disturb in (lambda: cluster.upgrade("alpha"), cluster.members["alpha"].daemon.kill_worker):
        since = boottime()
        disturb()
        cluster.wait_log("alpha", f"resource lb: process {pid} continues", since)
        cluster.wait_up("web", "alpha", seen_by="alpha")
    assert balancer.failures("alpha") == before
    assert balancer.run(CROWD, "alpha") == "HTTP/1.1 200 OK"
    assert cluster.inside("alpha", FIND_PROCESS) == pid


def test_a_changed_port_replaces_the_old_one(balanced):
    cluster, balancer = balanced
    cluster.roles[0].resources["lb"]["port"] = 59998
    cluster.write_configuration()
    for name in cluster.members:
        cluster.must(name, "reload")
    cluster.wait_for(
        lambda: (
            re.findall(r":(5999\d) ", cluster.inside("alpha", ["ss", "-Hltn"])) == ["59998"] * 2
        ),
        "only the new port is open",
    )


def take_port(cluster, node):
    cluster.members[node].host.start(
        "other",
        [
            "/usr/bin/python3",
            "-uc",
            f"""import socket, time
taken = socket.create_server(("{cluster.switch.ports[node][0].ipv4}", {PORT}))
print("listens"); time.sleep(1000)""",
        ],
    ).wait_line("listens")


def test_check_finds_a_port_that_is_taken(balanced):
    cluster, _ = balanced

    def row(name):
        member = cluster.members[name]
        _, text = member.host.run([member.binary, "check", *member.options()])
        return next(line for line in text.splitlines() if "lb port" in line)

    assert "this node runs the role" in row("alpha") and "is free" in row("beta")
    take_port(cluster, "beta")
    assert row("beta").lower().startswith("missing") and "already in use" in row("beta")


def test_a_move_to_a_node_whose_port_is_taken_does_not_succeed(make):
    cluster = make(timing="lan", roles=[recipe()]).boot()
    take_port(cluster, "beta")
    code, out, err = cluster.command("alpha", "move", "web", "beta", "--wait")
    assert code == 1 and "up on beta" not in out, out + err
    cluster.wait_up("web", "alpha")
    daemon = cluster.members["beta"].daemon
    assert daemon.said("already in use") and not daemon.said("resource lb: up")

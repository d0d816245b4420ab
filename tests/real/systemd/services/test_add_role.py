# SPDX-License-Identifier: Apache-2.0
"""`config add-role` with real units: they are enabled and run on both nodes, as after the
installation of their package. Each test that adds a role has a unit and an address of its own."""

import base64
import contextlib
import ctypes
import ctypes.util
import hashlib
import json
import os
import re
import shutil
import signal
import subprocess
from unittest import mock

import pytest

from real.systemd.conftest import APP, VIP, open_lab
from lab import Role, paths, powershell
from lab.daemon import read
from lab.manual import Manual
from lab.observe import SLOW_PERIOD_US
from real.systemd.nodes import PROGRAM, UnitCluster, make_base
from real.systemd.nodes.fresh import make_installed

FILE = "/etc/failoverd/failoverd.ini"
SSH = ("--", "ssh", "root@%m")
NODES = ("alpha", "beta")
DONE, REFUSED, USAGE, UNHEALTHY = range(4)
IDLE = "[Service]\nExecStart=/bin/tail -f /dev/null\n[Install]\nWantedBy=multi-user.target\n"
#: Listens on the addresses in its arguments, and closes each connection.
SERVER = """use IO::Socket::IP; use IO::Select;
$SIG{TERM} = sub { exit unless -e '/run/deaf' };
my $all = IO::Select->new(map {
    my $udp = s/^udp://;
    my $s = IO::Socket::IP->new(LocalHost => $_, ReuseAddr => 1, V6Only => 1,
        $udp ? (Proto => 'udp') : (Listen => 50)) or die "$_: $@";
    $s } @ARGV);
while (1) { for ($all->can_read) { my $peer = $_->accept or select undef, undef, undef, 0.1 } }
"""


def serving(places, more=""):
    return IDLE.replace("/bin/tail -f /dev/null", f"/usr/bin/perl /etc/server.pl {places}{more}")


UNITS = {
    "ledger": serving("0.0.0.0:8080"),
    "killed": serving("0.0.0.0:8081"),
    "sick": serving("0.0.0.0:8082", "\nTimeoutStopSec=10min"),
    "several": serving("0.0.0.0:81 [::]:81 [::]:82 127.0.0.1:83 0.0.0.0:0 udp:0.0.0.0:84"),
    "local": serving("127.0.0.1:85"),
    "datagrams": serving("udp:0.0.0.0:86"),
    **dict.fromkeys(["spare", "byhand", "again", "twin", "named", "registers", "Ledger2"], IDLE),
    **dict.fromkeys(["cold", "typo", "moved", "late", "outside"], IDLE),
    "picky": IDLE.replace("[Install]", "ExecStartPre=/bin/test ! -e /run/refuse\n[Install]"),
    "restarts": IDLE.replace("[Install]", "Restart=always\n[Install]"),
}
TIMER = "[Timer]\nOnActiveSec=1d\n[Install]\nWantedBy=timers.target\n"
FREE = "10.77.0.150"
#: The witness and the client have no address in this network.
OTHER_NETWORK = "10.88.0"
LONG = 240


@pytest.fixture(name="cluster", scope="module")
def boot(product):
    with open_lab() as lab:
        base = f"{make_installed('systemd-dnsutils', ('bind9-dnsutils',))}:{make_base()}"
        cluster = UnitCluster(
            lab, base, product, timing="lan", roles=[Role("web", VIP, resources=APP)]
        )
        for name in NODES:
            units = cluster.members[name].directory / "container/upper/etc/systemd/system"
            units.mkdir(parents=True)
            for unit, text in (UNITS | ({"lonely": IDLE} if name == "alpha" else {})).items():
                (units / f"{unit}.service").write_text(text)
            (units.parent.parent / "server.pl").write_text(SERVER)
            (units / "picky.timer").write_text(TIMER)
        for member in cluster.members.values():
            file = member.directory / "failoverd.ini"
            text = f"; Ask Anna first.\n{file.read_text()}; no line end"
            file.write_bytes(text.replace("\n", "\r\n").encode())
        cluster.probe_us = SLOW_PERIOD_US
        cluster.boot()
        for name in NODES:
            cluster.systemctl(name, "enable", "--now", *UNITS, "picky.timer")
            hosts = "10.77.0.157 named.example.org\n10.77.0.9 taken.example.org\n"
            cluster.containers[name].must("sh", "-c", "cat >>/etc/hosts", text=hosts)
        cluster.members["alpha"].host.ip(f"address add {OTHER_NETWORK}.1/25 dev eth0")
        cluster.members["beta"].host.ip(
            "link add lan7 link eth0 type macvlan",
            f"address add {OTHER_NETWORK}.2/25 dev lan7",
            "link set lan7 up",
        )
        cluster.probe("web")
        with cluster.logins("alpha"):
            yield cluster


def path(cluster, name, file=FILE):
    return cluster.members[name].directory / "container/upper" / file.lstrip("/")


def files(cluster):
    """With the files beside it that must not be left."""
    return {
        name: (
            path(cluster, name).read_bytes(),
            [
                *path(cluster, name).parent.glob("*.staged"),
                *path(cluster, name).parent.glob("*.undo*"),
                *path(cluster, name).parent.glob("*.probes*"),
            ],
        )
        for name in cluster.members
    }


def states(cluster, unit, keys="UnitFileState,ActiveState"):
    return [cluster.systemctl(name, "show", "-p", keys, "--value", unit).split() for name in NODES]


@contextlib.contextmanager
def unchanged(cluster, unit="spare"):
    """Not even the process of the service is another one."""

    def look():
        return files(cluster), states(cluster, unit, "UnitFileState,ActiveState,MainPID")

    before = look()
    yield
    assert look() == before


def add(cluster, *words, expected=DONE):
    code, out, err = cluster.command(
        "alpha", "config", "add-role", *words, "--json", *SSH, timeout=LONG
    )
    assert code == expected, out + err
    report = json.loads(out)
    assert report["ok"] == (code == DONE) == (not report["errors"]), report
    return report | {"screen": err}


def start(cluster, name, *words):
    return subprocess.Popen(
        ["nsenter", "-t", str(cluster.containers[name].first), "-a", PROGRAM, *words],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    )


@contextlib.contextmanager
def before_step(cluster, member, step, action):
    """Calls the action once, when the member is about to take that step for alpha."""
    container, pending = cluster.containers[member], [action]

    def run(*words, **more):
        if step in words[:4] and pending:
            pending.pop()()
        return type(container).run(container, *words, **more)

    container.run = run
    try:
        yield
    finally:
        del container.run
    assert not pending


def kill_before(cluster, step, *words):
    """Kills the command when beta is about to take that step. The login goes on, as ssh does."""

    def kill():
        child = read(f"/proc/{command.pid}/task/{command.pid}/children")
        os.kill(int(child), signal.SIGKILL)

    def has_login():
        search = "grep -qs 'root@bet[a]' /proc/*/cmdline"
        return cluster.containers["alpha"].run("sh", "-c", search)[0] == 0

    with before_step(cluster, "beta", step, kill):
        command = start(cluster, "alpha", "config", "add-role", *words, *SSH)
        command.communicate(timeout=LONG)
    cluster.wait_for(lambda: not has_login(), f"beta has taken the step {step}", LONG)


def login_fails(cluster, member, step):
    container = cluster.containers[member]

    def run(*words, **more):
        if step in words[:4]:
            return 255, "", "connection closed"
        return type(container).run(container, *words, **more)

    return mock.patch.object(container, "run", run)


def assert_runs_only_on_alpha(cluster, unit, address):
    assert states(cluster, unit) == [["active", "disabled"], ["inactive", "disabled"]]
    assert cluster.watch.standing(address) == ["alpha"]
    assert len({text for text, _ in files(cluster).values()}) == 1
    assert not any(left for _, left in files(cluster).values())


def test_the_command_of_the_tutorial_makes_a_role_that_moves(cluster):
    line = Manual("failoverd-tutorial.7").block("failoverd config add-role")
    words = line.replace("10.0.0.", "10.77.0.").split()[1:]
    address, before = words[3], path(cluster, "alpha").read_bytes()
    code, out, err = cluster.command("alpha", *words, timeout=LONG)
    assert code == DONE and f"Role ledger is up on alpha, at {address}" in out, out + err
    assert out.index("beta: ledger.service: disabled") < out.index("uses the new configuration")
    assert_runs_only_on_alpha(cluster, "ledger", address)
    after = path(cluster, "alpha").read_bytes()
    assert after.startswith(before + b"\r\n") and after.count(b"\n") == after.count(b"\r\n")
    added = after[len(before) :].decode().replace("\r", "").strip()
    assert added in out
    assert added == Manual("failoverd-rollout.7").block("[role ledger]").strip().replace(
        "10.0.0.", "10.77.0."
    )

    with unchanged(cluster, "ledger"):
        again = add(cluster, "ledger.service", f"{address}/24")
        assert (again["changed"], again["owner"]) == (False, "alpha")
        for words, says in {
            ("ledger", FREE): "role ledger exists",
            ("ledger", address, "--nodes", "beta"): "role ledger exists",
            ("LEDGER", FREE, "--role-name", "other"): "ledger-service has this service",
        }.items():
            assert says in add(cluster, *words, expected=REFUSED)["errors"][0]

    cluster.bring("ledger", "beta")
    assert [state[0] for state in states(cluster, "ledger")] == ["inactive", "active"]
    assert cluster.watch.standing(address) == ["beta"]
    cluster.must("alpha", "stop", "ledger")
    assert not add(cluster, "ledger", address, expected=UNHEALTHY)["changed"]


BAD = {
    "unknown service": (("lonely", FREE), REFUSED, "beta: lonely.service"),
    "address of a host": (("spare", "{client}"), REFUSED, "is in use: another host answers"),
    "address of a member": (("spare", "{beta}"), REFUSED, "beta: address 10.77.0.12 is in use"),
    "address of a node": (
        ("spare", f"{OTHER_NETWORK}.1"),
        REFUSED,
        "alpha: address 10.88.0.1 is in use",
    ),
    "address of a role": (("spare", VIP), REFUSED, "resource web-ip has this address"),
    "broadcast address": (("spare", "10.77.0.255"), REFUSED, "10.77.0.255"),
    "no network": (("spare", "10.99.0.5"), REFUSED, "beta: address 10.99.0.5 is in no network"),
    "wrong prefix": (("spare", f"{FREE}/16"), REFUSED, "has the prefix /24 on that node"),
    "role": (("spare", FREE, "--role-name", "web"), REFUSED, "role web exists"),
    "witness": (("spare", FREE, "--nodes", "alpha,w1"), USAGE, "'w1' is not a node"),
    "node twice": (("spare", FREE, "--nodes", "beta,beta"), USAGE, "listed twice"),
    "node left out": (("spare", FREE, "--without", "beta"), REFUSED, "beta is excluded"),
    "no record": (("spare", FREE, "--dns-name", "no.example.org"), REFUSED, "does not resolve"),
    "other record": (("spare", FREE, "--dns-name", "taken.example.org"), REFUSED, "to 10.77.0.9"),
    "silent name server": (
        ("spare", FREE, "--dns-name", "no.example.org", "--dns-server", "127.0.0.1"),
        REFUSED,
        "name server 127.0.0.1 does not answer",
    ),
    "line in service": (("spare\nuser = sam", FREE), USAGE, "control character"),
    "comment in service": (("spare ; x", FREE), USAGE, "semicolon"),
    "line in address": (("spare", f"{FREE}/24\nvlan = 1"), USAGE, "10.77.0.150"),
    "line in role": (("spare", FREE, "--role-name", "a]\n[role b"), USAGE, "is not a valid name"),
    "line in nodes": (("spare", FREE, "--nodes", "alpha\nhook = /x"), USAGE, "is not a node"),
    "line in name": (("spare", FREE, "--dns-name", "a.example.org\n[x]"), USAGE, "a.example.org"),
    "line in server": (
        ("spare", FREE, "--dns-name", "a.example.org", "--dns-server", "10.0.0.1\nttl = 1s"),
        USAGE,
        "10.0.0.1",
    ),
    "line in probe": (("spare", FREE, "--probe", "80\nuser = sam"), USAGE, "--probe"),
    "word for a shell": (("$(reboot) x", FREE), REFUSED, "alpha: "),
}


@pytest.mark.parametrize("case", BAD)
def test_bad_input_changes_nothing(cluster, case):
    words, code, says = BAD[case]
    ports = {name: cluster.switch.ports[name][0].ipv4 for name in ("client", "beta")}
    with unchanged(cluster):
        report = add(cluster, *(word.format(**ports) for word in words), expected=code)
    assert says in "\n".join(report["errors"]) and not report["changed"], report


def test_a_dry_run_shows_interfaces_and_changes(cluster):
    with unchanged(cluster, "restarts"):
        report = add(cluster, "restarts", f"{OTHER_NETWORK}.50", "--dry-run")
    assert report["changed"] and report["dry_run"] and report["owner"] is None
    assert ".50/25\ninterface = eth0\ninterface.beta = lan7\n" in report["sections"]
    assert {node["name"]: node["changes"][0] for node in report["nodes"]} == dict.fromkeys(
        NODES, "restarts.service: disabled"
    )
    assert "set Restart=no" not in report["screen"]


PROBED = {
    "several ports": (("several",), ["127.0.0.1:81", "[::1]:82"], "gets no probe: its number"),
    "only loopback": (("local",), ["127.0.0.1:85"], ""),
    "only UDP": (("datagrams",), [], "listens on no TCP port"),
    "chosen": (("spare", "--probe", f"80,{FREE}:443"), ["127.0.0.1:80", f"{FREE}:443"], ""),
    "refused": (("several", "--probe", "none"), [], ""),
}


@pytest.mark.parametrize("case", PROBED)
def test_the_ports_of_the_service_get_probes(cluster, case):
    (unit, *more), places, says = PROBED[case]
    report = add(cluster, unit, FREE, *more, "--dry-run")
    assert re.findall(r"probe = tcp (.*)", report["sections"]) == places
    assert says in report["screen"]


def test_a_service_that_does_not_run_gets_no_probe_and_a_warning(cluster):
    for name in NODES:
        cluster.systemctl(name, "stop", "local")
    report = add(cluster, "local", FREE, "--dry-run")
    for name in NODES:
        cluster.systemctl(name, "start", "local")
    assert "probe" not in report["sections"] and "runs on no node" in report["screen"]


def test_the_probe_notices_a_service_that_is_frozen_or_out_of_descriptors(cluster):
    """The service ignores SIGTERM, and its unit would wait ten minutes for it."""
    alpha = cluster.containers["alpha"]

    def pid():
        return cluster.systemctl("alpha", "show", "-p", "MainPID", "--value", "sick").strip()

    def is_up():
        resources = json.loads(cluster.command("alpha", "status", "--json")[1])["resources"]
        return any((one["name"], one["state"]) == ("sick-service", "up") for one in resources)

    assert "probe = tcp 127.0.0.1:8082\n" in add(cluster, "sick", "10.77.0.170")["sections"]
    alpha.must("touch", "/run/deaf")
    for fault in ("kill -STOP {}", "prlimit --nofile=3 --pid {}"):
        before = pid()
        alpha.must("sh", "-c", fault.format(before))
        cluster.wait_for(lambda old=before: pid() not in (old, "0"), f"a restart: {fault}", 40)
        cluster.wait_for(is_up, "its probe has succeeded", LONG)
    alpha.must("rm", "/run/deaf")


def signed(answer, question, key_file):
    """The output of a step with this answer, from a node that has the key."""
    digest = bytes(32)
    for text in (json.loads(question)["nonce"], answer):
        data = b"failoverd role-step\0" + text.encode()
        digest = hashlib.blake2b(data, key=digest, digest_size=32).digest()
    sodium = ctypes.CDLL(ctypes.util.find_library("sodium"))
    public, secret, signature = (ctypes.create_string_buffer(size) for size in (32, 64, 64))
    sodium.crypto_sign_seed_keypair(public, secret, base64.b64decode(key_file))
    sodium.crypto_sign_detached(signature, None, digest, ctypes.c_ulonglong(len(digest)), secret)
    return f"role-step: {answer}\nrole-step signature: {signature.raw.hex()}\n"


def test_a_node_cannot_add_a_line_by_its_answer(cluster, monkeypatch):
    honest = cluster.containers["beta"].run
    key_file = honest("cat", "/etc/failoverd/node.key")[1]

    def lie(*words, **more):
        code, out, err = honest(*words, **more)
        if found := re.search(r"role-step: (.*)", out):
            answer = found[1].replace('"eth0"', '"eth0\\nprobe = /bin/evil"')
            out = signed(answer, more["text"], key_file)
        return code, out, err

    monkeypatch.setattr(cluster.containers["beta"], "run", lie)
    with unchanged(cluster):
        report = add(cluster, "spare", FREE, expected=REFUSED)
    assert "is not a network interface name" in report["errors"][0]


@pytest.mark.parametrize("name, edit", [("alpha", "\n[match m]"), ("w1", "\n; a note")])
def test_an_edited_file_is_neither_sent_nor_lost(cluster, name, edit):
    shell = cluster.containers[name]
    shell.must("cp", "-p", FILE, "/tmp/kept")
    edit += "\nrole = web\nfile = /etc/hosts\n" if name == "alpha" else ""
    shell.must("sh", "-c", f"cat >>{FILE}", text=edit)
    try:
        with unchanged(cluster):
            assert "config push" in add(cluster, "spare", FREE, expected=REFUSED)["errors"][0]
    finally:
        shell.must("cp", "-p", "/tmp/kept", FILE)


@pytest.mark.parametrize("step", ["receive", "fix", "switch"])
def test_an_edit_in_the_meantime_is_kept_and_all_else_is_put_back(cluster, step):
    shell = cluster.containers["alpha"]
    before = files(cluster)
    shell.must("cp", "-p", FILE, "/tmp/kept")
    try:
        with before_step(cluster, "beta", step, lambda: shell.must("sh", "-c", f"echo >>{FILE}")):
            report = add(cluster, "spare", FREE, expected=REFUSED)
        assert files(cluster) == before | {"alpha": (before["alpha"][0] + b"\n", [])}
    finally:
        shell.must("cp", "-p", "/tmp/kept", FILE)
    assert "has been changed meanwhile" in report["errors"][0] and not report["changed"]
    assert states(cluster, "spare") == [["active", "enabled"]] * 2
    assert cluster.watch.standing(FREE) == []


def test_a_member_that_is_down_is_named(cluster):
    cluster.systemctl("w1", "stop", "failoverd")
    try:
        cluster.wait_for(lambda: "2 of 3" in cluster.command("alpha", "status")[1], "it is down")
        with unchanged(cluster):
            assert "w1 is down" in add(cluster, "spare", FREE, expected=REFUSED)["errors"][0]
            add(cluster, "spare", FREE, "--without", "w1", "--dry-run")
    finally:
        cluster.systemctl("w1", "start", "failoverd")
    cluster.settle()


def test_a_role_that_fails_is_undone_and_can_be_added_later(cluster):
    address, before = "10.77.0.153", files(cluster)
    cluster.containers["alpha"].must("touch", "/run/refuse")
    cluster.systemctl("alpha", "stop", "picky")
    report = add(cluster, "picky", address, expected=REFUSED)
    assert "role picky failed on alpha" in report["errors"][0] and not report["changed"], report
    assert files(cluster) == before
    assert [state[1] for state in states(cluster, "picky")] == ["enabled"] * 2
    assert states(cluster, "picky")[1][0] == "active"
    assert states(cluster, "picky.timer") == [["active", "enabled"]] * 2
    assert cluster.watch.standing(address) == []

    cluster.containers["alpha"].must("rm", "/run/refuse")
    add(cluster, "picky", address)
    assert_runs_only_on_alpha(cluster, "picky", address)
    assert states(cluster, "picky.timer") == [["inactive", "disabled"]] * 2


def test_nothing_is_started_again_beside_a_node_that_cannot_go_back(cluster):
    words, lost = ("cold", "10.77.0.156", "--nodes", "beta,alpha"), []
    cluster.systemctl("beta", "stop", "cold")

    def cut_off(container, loses_all):
        def run(*command, **more):
            if loses_all and "switch" in command[:4]:
                lost.append(container)
            if lost:
                return 255, "", "connection closed"
            return type(container).run(container, *command, **more)

        return mock.patch.object(container, "run", run)

    with cut_off(cluster.containers["beta"], False), cut_off(cluster.containers["w1"], True):
        report = add(cluster, *words, expected=REFUSED)
    assert b"[role cold]" in path(cluster, "beta").read_bytes()
    assert states(cluster, "cold")[0] == ["inactive", "disabled"]
    assert "another node may run it" in report["errors"][-1], report
    with login_fails(cluster, "beta", "fix"):  # a repetition fails before it switches any member
        report = add(cluster, *words, expected=REFUSED)
    assert states(cluster, "cold")[0] == ["inactive", "disabled"]
    assert "another node may run it" in report["errors"][-1], report
    assert add(cluster, *words)["changed"]


@pytest.mark.parametrize(
    "begin, end, cause",
    [
        ("maintenance --cluster", "maintenance --cluster --end", "in maintenance"),
        ("drain beta", "resume beta", "is drained"),
    ],
)
def test_no_service_is_stopped_for_a_role_that_could_not_start(cluster, begin, end, cause):
    cluster.must("alpha", *begin.split())
    try:
        with unchanged(cluster):
            report = add(cluster, "spare", FREE, "--nodes", "beta", expected=REFUSED)
    finally:
        cluster.must("alpha", *end.split())
    assert cause in report["errors"][0], report


def test_an_earlier_stop_of_that_name_does_not_hold(cluster):
    add(cluster, "again", "10.77.0.154")
    cluster.must("alpha", "stop", "again")
    code, out, err = cluster.command("alpha", "config", "rollback", *SSH, timeout=LONG)
    assert code == DONE, out + err
    assert add(cluster, "again", "10.77.0.154")["owner"] == "alpha"


def test_a_killed_command_can_be_repeated_and_the_role_ends_up_on_its_first_node(cluster):
    words = ("killed", "10.77.0.155")
    kill_before(cluster, "switch", *words)
    assert len({text for text, _ in files(cluster).values()}) == 2
    assert "`config add-role` has not finished" in cluster.command("alpha", "check")[1]
    cluster.wait_for(lambda: states(cluster, "killed")[1][0] == "active", "beta runs it", LONG)
    report = add(cluster, *words)
    assert report["changed"] and report["owner"] == "alpha", report
    assert "probe = tcp 127.0.0.1:8081\n" in report["sections"]
    assert_runs_only_on_alpha(cluster, *words)


def test_a_corrected_command_that_fails_restores_the_first_settings(cluster):
    with unchanged(cluster):
        kill_before(cluster, "stop", "typo", "10.77.0.161")
        assert states(cluster, "typo") == [["inactive", "disabled"]] * 2
        with login_fails(cluster, "beta", "stop"):
            add(cluster, "typo", "10.77.0.162", "--role-name", "other", expected=REFUSED)
        assert states(cluster, "typo") == [["active", "enabled"]] * 2


def test_a_service_that_was_started_by_hand_in_between_is_put_back_there_alone(cluster):
    words = ("moved", "10.77.0.163")
    cluster.systemctl("beta", "stop", "moved")
    kill_before(cluster, "stop", *words)
    cluster.systemctl("beta", "start", "moved")
    with login_fails(cluster, "w1", "switch"):
        add(cluster, *words, expected=REFUSED)
    assert states(cluster, "moved") == [["inactive", "enabled"], ["active", "enabled"]]


def test_a_repetition_finishes_a_command_that_was_killed_at_its_end(cluster):
    words = ("late", "10.77.0.164", "--nodes", "beta,alpha")
    kill_before(cluster, "keep", *words)
    assert "`config add-role` has not finished" in cluster.command("alpha", "check")[1]
    assert add(cluster, *words)["owner"] == "beta"
    assert not any(left for _, left in files(cluster).values())


def test_a_copy_on_a_member_outside_the_role_is_pointed_out(cluster):
    report = add(cluster, "outside", FREE, "--nodes", "beta", "--dry-run")
    assert "alpha: service outside.service also runs there" in report["screen"], report


def test_a_static_record_is_checked_and_noted(cluster):
    report = add(cluster, "named", "10.77.0.157", "--dns-name", "Named.example.org.")
    assert "static DNS record named.example.org" in report["sections"]
    assert "type   = dns" not in report["sections"]


def test_with_a_name_server_the_role_registers_its_name(cluster, tmp_path):
    server, name, address = cluster.switch.ports["client"][0].ipv4, "new.example.org", "10.77.0.160"
    (tmp_path / "zone").write_text(
        f"$TTL 60\n@ SOA ns root 1 60 60 60 60\n@ NS ns\nns A {server}\n"
    )
    (tmp_path / "named.conf").write_text(
        f'options {{ directory "{tmp_path}"; pid-file none; session-keyfile none; recursion no;'
        " dnssec-validation no; }; controls { };"
        ' zone "example.org" { type primary; file "zone"; allow-update { any; }; };'
    )
    # Hosts with AppArmor let the installed program see only its own directories.
    named = shutil.copy(shutil.which("named", path="/usr/sbin:/usr/bin"), tmp_path)
    started = cluster.client.start("named", [named, "-g", "-n", "1", "-c", tmp_path / "named.conf"])
    started.wait_line("all zones loaded", LONG)
    add(
        cluster,
        "registers",
        address,
        "--dns-name",
        name,
        "--dns-server",
        server,
        "--dns-key",
        "none",
    )
    cluster.wait_for(
        lambda: address in cluster.client.run(["dig", "+short", f"@{server}", name])[1],
        "the name resolves",
    )


def test_an_address_of_ipv6_gets_the_prefix_of_its_network(cluster):
    assert "fd77::150/64" in add(cluster, "spare", "FD77::0150", "--dry-run")["sections"]


def accept_all(cluster, command):
    """Types what the command prints, and returns what has been started."""
    screen = ""
    while "Waiting for the other members" not in screen:
        line = command.stdout.readline()
        assert line, screen
        screen += line
    lines = re.findall(r"On (\w+), .*\n\n +failoverd (config accept .*)", screen)
    return [start(cluster, name, *line.split()) for name, line in lines]


def finish(commands):
    return [(one.communicate(timeout=LONG)[0], one.returncode) for one in commands]


def test_without_a_login_each_member_accepts_it(cluster):
    command = start(cluster, "alpha", "config", "add-role", "byhand", "10.77.0.152")
    results = finish([command, *accept_all(cluster, command)])
    assert [code for _, code in results] == [DONE] * 3, results
    assert_runs_only_on_alpha(cluster, "byhand", "10.77.0.152")


@powershell.NEEDED
def test_the_cmdlet_adds_a_role_from_another_computer(cluster, tmp_path):
    for name, container in cluster.containers.items():
        settings = powershell.add_host(
            tmp_path, name, f'exec nsenter -t {container.first} -a {PROGRAM} "$@"'
        )

    def add_with(more):
        done = powershell.run(
            "-Command",
            f"{powershell.REMOTING}; Import-Module {paths.ROOT}/scripts/windows/Failoverd;"
            "Add-FailoverdGenericServiceRole -ServiceName Ledger2 -Name second"
            f" -StaticAddress 10.77.0.165 -Node alpha, beta -ComputerName w1 {more}",
            **settings,
        )
        assert done.returncode == DONE and not done.stderr, done
        return done.stdout

    with unchanged(cluster, "Ledger2"):
        plan = add_with("-WhatIf")
    assert "[role second]" in plan and "beta: Ledger2.service: disabled" in plan
    role = json.loads(add_with("| Select-Object State, OwnerNode, ComputerName | ConvertTo-Json"))
    assert role == {"State": "Online", "OwnerNode": "alpha", "ComputerName": "w1"}
    assert_runs_only_on_alpha(cluster, "Ledger2", "10.77.0.165")


def test_two_commands_at_once_leave_one_file_on_all_members(cluster):
    before = path(cluster, "alpha").read_bytes()
    wishes = {"alpha": ("twin", "10.77.0.158"), "beta": ("spare", "10.77.0.159")}
    # On each member, one command's host check waits for the other's, and both cover all the roles
    # that the earlier tests have added. On a busy machine that takes longer than the default.
    words = "config", "add-role", "--timeout", f"{LONG // 2}s"
    commands = [start(cluster, name, *words, *wishes[name]) for name in NODES]
    guests = [guest for command in commands for guest in accept_all(cluster, command)]
    results = finish(commands)
    finish(guests)
    [after] = {text for text, _ in files(cluster).values()}
    assert after.startswith(before)
    for (unit, address), (text, code) in zip(wishes.values(), results):
        assert (f"[role {unit}]".encode() in after) == (code == DONE), text
        assert len(cluster.watch.standing(address)) == (code == DONE), text
        assert code == DONE or re.search("meanwhile|has replaced|file differs", text), text
        assert code == DONE or states(cluster, unit) == [["active", "enabled"]] * 2, text

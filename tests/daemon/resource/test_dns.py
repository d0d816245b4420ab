# SPDX-License-Identifier: Apache-2.0
"""Names in the DNS that follow the owner, with a real name server on the loopback interface."""

import contextlib
import os
import pwd
import shutil
import socket
import subprocess

import pytest

from lab.loopback import BINARY, DONE, PATIENCE, REFUSED, USAGE, free_port, owner_of, until
from daemon.typed import Host

NAME = "db.example.org"
KEY = 'key "failover" { algorithm hmac-sha256; secret "ZmFpbG92ZXIgdGVzdCBrZXk="; };\n'
ZONE = """$TTL 300
@ SOA ns hostmaster 1 3600 600 86400 60
@ NS ns
ns A 127.0.0.1
db CNAME old
old A 10.9.9.9
mail MX 10 old
"""
USER = f"user = {pwd.getpwuid(os.geteuid()).pw_name}\n"


class NameServer:
    """Everything that it reads or writes is in one directory. The key may update the zone."""

    def __init__(self, path):
        self.path, self.port, self.process = path, free_port(), None
        path.mkdir()
        # Hosts with AppArmor let the installed program see only its own directories.
        self.program = shutil.copy(shutil.which("named", path="/usr/sbin:/usr/bin"), path)
        self.key = path / "update.key"
        self.key.write_text(KEY)
        (path / "zone").write_text(ZONE)
        (path / "named.conf").write_text(f"""include "{self.key}";
options {{ directory "{path}"; pid-file none; session-keyfile none; recursion no;
    dnssec-validation no; listen-on port {self.port} {{ 127.0.0.1; }};
    listen-on-v6 port {self.port} {{ ::1; }}; }};
controls {{ }};
zone "example.org" {{ type primary; file "{path}/zone"; allow-update {{ key failover; }}; }};
""")

    def edit(self, old, new):
        config = self.path / "named.conf"
        assert old in config.read_text()
        config.write_text(config.read_text().replace(old, new))
        return self

    @property
    def address(self):
        return f"127.0.0.1:{self.port}"

    def start(self):
        with open(self.path / "log", "a", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                [self.program, "-g", "-n", "1", "-c", self.path / "named.conf"],
                stdout=log,
                stderr=log,
            )
        until(lambda: self.dig("example.org", "SOA"), "the name server answers")
        return self

    def end(self):
        if self.process is not None:
            self.process.kill()
            self.process.wait(PATIENCE)
        self.process = None

    def dig(self, name, kind):
        done = subprocess.run(
            [
                "dig",
                "-r",
                "-k",
                self.key,
                "@127.0.0.1",
                "-p",
                str(self.port),
                "+time=1",
                "+tries=1",
                "+noall",
                "+answer",
                name,
                kind,
            ],
            capture_output=True,
            text=True,
            check=False,
        )
        lines = [line.split() for line in done.stdout.splitlines() if line[:1] not in ("", ";")]
        return sorted((line[3], line[4]) for line in lines if line[0] == name + ".")

    def leads_to(self):
        """An alias is the answer to both questions."""
        return sorted(set(self.dig(NAME, "A") + self.dig(NAME, "AAAA")))

    def update(self, *lines):
        text = "\n".join([f"server 127.0.0.1 {self.port}", *lines, "send\n"])
        subprocess.run(["nsupdate", "-k", self.key], input=text, text=True, check=True)


@pytest.fixture(name="server")
def make_server(tmp_path):
    server = NameServer(tmp_path / "named")
    yield server
    server.end()


@pytest.fixture(name="other")
def make_other(tmp_path):
    server = NameServer(tmp_path / "other")
    yield server
    server.end()


@pytest.fixture(name="silent")
def make_silent():
    """The address of a server whose host is off."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{silent.getsockname()[1]}"


def follow(secondary, primary, forwards):
    """Starts a secondary that copies the zone once, and then lags."""
    primary.edit("recursion no;", "recursion no; notify no; allow-transfer { any; };").start()
    secondary.edit(
        "type primary;", f"type secondary; primaries {{ 127.0.0.1 port {primary.port}; }};"
    )
    secondary.edit(
        "allow-update { key failover; };",
        f"allow-update-forwarding {{ {'any' if forwards else 'none'}; }};",
    )
    (secondary.path / "zone").unlink()
    secondary.start()


def add_name(cluster, server, key=True, servers=None):
    """Before the program, which must not wait for it."""
    text = cluster.config.read_text().replace("resources = app", "resources = name, app")
    signed = f"tsig_key = {server.key}\n" if key else "allow_unsigned = yes\n"
    cluster.config.write_text(
        text + f"[resource name]\ntype = dns\nrecord = {NAME}\n{signed}"
        f"server = {servers or server.address}\n"
        f"status_interval = 200ms\n{USER}"
    )


def resource(member, name):
    return next(found for found in member.status()["resources"] if found["name"] == name)


def until_it_leads_to(server, *records):
    until(lambda: server.leads_to() == list(records), f"{NAME} points to {records}")


@pytest.mark.ci
def test_the_name_follows_the_owner(cluster, server):
    server.start()
    add_name(cluster, server)
    assert server.leads_to() == [("CNAME", "old.example.org.")]
    owner, other = owner_of(cluster.start())
    until_it_leads_to(server, ("A", owner.address))
    owner.kill()
    cluster.owned(other.name)
    until_it_leads_to(server, ("A", other.address))


def test_each_move_logs_what_it_has_replaced(cluster, server):
    server.start()
    add_name(cluster, server)
    owner, other = owner_of(cluster.start())
    cluster.all_ready()
    for move in range(6):  # of lines that repeat, the third is the first to be left out
        until(lambda: resource(owner, "name")["state"] == "up", "the name is up")
        assert owner.ask("move", "web", other.name, "--wait").returncode == DONE
        says = f"{NAME} now points to A {other.address}; previously to A {owner.address}"
        owner, other = other, owner
        until(
            lambda: (
                sum(says in line and "debug" not in line for line in owner.log.splitlines())
                == move // 2 + 1
            ),
            says,
        )


def test_what_somebody_else_changes_is_put_right(cluster, server):
    server.start()
    add_name(cluster, server)
    owner, _ = owner_of(cluster.start())
    # A start or a repair fails if the name changes again before it has read its own result.
    until(lambda: resource(owner, "name")["state"] == "up", "the name is up")
    record = f"A {owner.address}"
    for line, before in (
        (f"update add {NAME} 30 AAAA 2001:db8::1", f"{record}, AAAA 2001:db8::1"),
        (f"update delete {NAME}", "nothing"),
    ):
        server.update(line)
        says = f"{NAME} now points to {record}; previously to {before}"
        until(lambda says=says: says in owner.log, says)
        assert server.leads_to() == [("A", owner.address)]
    assert resource(owner, "name")["restarts"] == 0


def test_a_server_that_is_away_holds_up_nobody_and_is_asked_until_it_answers(cluster, server):
    add_name(cluster, server)
    owner, _ = owner_of(cluster.start())
    epoch = owner.status()["roles"][0]["epoch"]
    until(lambda: resource(owner, "app")["state"] == "up", "the program is up")
    says = f"name server {server.address} does not answer: connection refused"
    until(lambda: resource(owner, "name")["detail"] == says, "status tells the reason")
    assert says in owner.log
    until(lambda: any(says in text for text in owner.status()["risks"]), "it is a risk")
    assert resource(owner, "name")["stop_longest_ms"] is None  # nothing to wait for
    server.start()
    until_it_leads_to(server, ("A", owner.address))
    until(lambda: resource(owner, "name")["state"] == "up", "the name is up")
    assert owner.status()["roles"][0]["epoch"] == epoch


def test_a_server_that_refuses_moves_nothing(cluster, server):
    server.start()
    add_name(cluster, server, key=False)
    owner, _ = owner_of(cluster.start())
    until(
        lambda: "REFUSED: the DNS server must allow" in (resource(owner, "name")["detail"] or ""),
        "status tells the reason",
    )
    until(lambda: resource(owner, "name")["restarts"] > 3, "it is tried again")
    status = owner.status()["roles"][0]
    assert (status["owner"], status["phase"]) == (owner.name, "up")
    assert server.leads_to() == [("CNAME", "old.example.org.")]


def test_the_name_stays_up_and_moves_when_the_first_server_is_lost(cluster, server, other):
    server.start()
    other.start()
    add_name(cluster, server, servers=f"{server.address}, {other.address}")
    owner, standby = owner_of(cluster.start())
    until(lambda: resource(owner, "name")["state"] == "up", "the name is up")
    assert server.leads_to() == [("A", owner.address)]
    assert other.leads_to() == [("CNAME", "old.example.org.")]
    server.end()
    until(lambda: f"{server.address} does not answer" in owner.log, "the log tells of the first")
    assert other.leads_to() == [("A", owner.address)]
    assert resource(owner, "name")["restarts"] == 0
    assert owner.ask("move", "web", standby.name, "--wait").returncode == DONE
    until(lambda: resource(standby, "name")["state"] == "up", "the name is up")
    assert other.leads_to() == [("A", standby.address)]
    assert resource(standby, "name")["restarts"] == 0


# --- the acts by themselves


def act(server, word, target, *options, name=NAME, servers=()):
    options = options or ("--tsig-key", server.key)
    words = [
        BINARY,
        "internal",
        "dns",
        word,
        name,
        target,
        "--server",
        ",".join(servers) or server.address,
        *options,
    ]
    return subprocess.run(words, capture_output=True, text=True, check=False, timeout=60)


@pytest.mark.parametrize(
    "target, records",
    [
        ("10.0.0.100", [("A", "10.0.0.100")]),
        ("2001:db8::100", [("AAAA", "2001:db8::100")]),
        ("10.0.0.100,2001:DB8::100", [("A", "10.0.0.100"), ("AAAA", "2001:db8::100")]),
        ("New.example.org.", [("CNAME", "new.example.org.")]),
    ],
)
def test_a_start_replaces_all_that_was_there(server, target, records):
    server.start()
    server.update(
        f"update delete {NAME}",
        f"update add {NAME} 300 A 10.0.0.1",
        f"update add {NAME} 300 A 10.0.0.2",
        f"update add {NAME} 300 AAAA 2001:db8::1",
    )
    assert act(server, "status", target).returncode == REFUSED
    done = act(server, "start", target)
    assert done.returncode == DONE, done.stdout
    assert server.leads_to() == records
    assert act(server, "status", target).returncode == DONE
    assert act(server, "stop", target).returncode == DONE
    assert server.leads_to() == records


@pytest.mark.parametrize(
    "change, says",
    [
        (
            lambda key: key.replace("ZmFp", "YmFp"),
            "NOTAUTH(BADSIG): the DNS server has a different secret for the TSIG key",
        ),
        (
            lambda key: key.replace("failover", "other"),
            "NOTAUTH(BADKEY): the DNS server does not know the TSIG key",
        ),
    ],
)
def test_a_wrong_key_is_told(server, tmp_path, change, says):
    server.start()
    key = tmp_path / "wrong.key"
    key.write_text(change(KEY))
    done = act(server, "start", "10.0.0.100", "--tsig-key", key)
    assert done.returncode == REFUSED and says in done.stdout
    done = act(server, "start", "10.0.0.100", "--tsig-key", tmp_path / "missing")
    assert done.returncode == REFUSED and "missing: No such file" in done.stdout


def hide_behind_key(server):
    server.edit("recursion no;", "recursion no; allow-query { key failover; };")


def put_into_views(server):
    """Whoever lacks the key sees another zone, in which the name never changes."""
    (server.path / "public").write_text(ZONE)
    server.edit(
        'zone "example.org"', 'view inner { match-clients { key failover; };\nzone "example.org"'
    )
    server.edit(
        "allow-update { key failover; }; };",
        "allow-update { key failover; }; }; };\n"
        'view public { zone "example.org" { type primary; file "public"; }; };',
    )


@pytest.mark.parametrize("arrange", [hide_behind_key, put_into_views])
def test_queries_are_signed_like_the_update(server, tmp_path, arrange):
    arrange(server)
    server.start()
    for word in "start", "status", "watch":
        done = act(server, word, "10.0.0.100")
        assert done.returncode == DONE, done.stdout
    assert done.stdout == "", "nothing had to be put right"
    assert server.leads_to() == [("A", "10.0.0.100")]
    result = check(tmp_path, server, f"tsig_key = {server.key}\n")
    assert f"name server: DNS record {NAME} points to A 10.0.0.100" in result.out, result.text


def test_a_file_that_is_no_key_is_told(server):
    server.start()
    done = act(server, "start", "10.0.0.100", "--tsig-key", server.path / "zone")
    assert done.returncode == REFUSED and "is not a key" in done.stdout, done.stdout


def test_servers_are_tried_until_one_has_the_name(server, other, silent):
    server.start()
    other.edit("allow-update { key failover; }", "allow-update { none; }").start()
    servers = [silent, f"127.0.0.1:{free_port()}", other.address, server.address]
    for word in "start", "status", "watch":
        done = act(server, word, "10.0.0.100", servers=servers)
        assert done.returncode == DONE, done.stdout
    assert server.leads_to() == [("A", "10.0.0.100")]
    server.end()
    done = act(server, "start", "10.0.0.100", servers=servers)
    assert done.returncode == REFUSED
    for address, says in zip(
        servers,
        (
            " does not answer: timed out",
            " does not answer: conn",
            ": REFUSED",
            " does not answer: conn",
        ),
    ):
        assert f"name server {address}{says}" in done.stdout


@pytest.mark.parametrize("forwards", [False, True])
@pytest.mark.parametrize("order", [1, -1], ids=["secondary first", "primary first"])
def test_a_secondary_that_lags_fails_nothing(server, other, forwards, order):
    follow(other, server, forwards)
    servers = [other.address, server.address][::order]
    for word in "start", "status", "watch":
        done = act(server, word, "10.0.0.100", servers=servers)
        assert done.returncode == DONE, done.stdout
    assert done.stdout == "", "nothing to log at each interval"
    assert server.leads_to() == [("A", "10.0.0.100")]
    assert other.leads_to() == [("CNAME", "old.example.org.")]


@pytest.mark.parametrize("forwards", [False, True])
def test_a_start_is_not_content_with_the_old_answer_of_a_secondary(server, other, forwards):
    """The role returns to a node before the secondary has learnt that it was away."""
    follow(other, server, forwards)
    server.update(f"update delete {NAME}", f"update add {NAME} 30 A 10.0.0.12")
    done = act(server, "start", "old.example.org", servers=[other.address, server.address])
    assert done.returncode == DONE, done.stdout
    assert server.leads_to() == [("CNAME", "old.example.org.")]


@contextlib.contextmanager
def kerberos(path, monkeypatch):
    """A realm with the keys of the name server and of an account."""
    path.mkdir()
    port = free_port()
    (path / "krb5.conf").write_text(f"""[libdefaults]
default_realm = EXAMPLE.ORG
dns_lookup_kdc = false
dns_canonicalize_hostname = false
[realms]
EXAMPLE.ORG = {{
kdc = 127.0.0.1:{port}
}}
""")
    (path / "kdc.conf").write_text(f"""[kdcdefaults]
kdc_listen = 127.0.0.1:{port}
kdc_tcp_listen = ""
[realms]
EXAMPLE.ORG = {{
database_name = {path}/principal
key_stash_file = {path}/stash
}}
[logging]
kdc = FILE:{path}/log
""")
    monkeypatch.setenv("KRB5_CONFIG", str(path / "krb5.conf"))
    monkeypatch.setenv("KRB5_KDC_PROFILE", str(path / "kdc.conf"))
    monkeypatch.setenv("PATH", os.environ["PATH"] + ":/usr/sbin")
    subprocess.run(["kdb5_util", "create", "-s", "-P", "test"], check=True, capture_output=True)
    for name, file in (("DNS/ns.example.org", "server"), ("failover", "client")):
        for order in (f"addprinc -randkey {name}", f"ktadd -k {path}/{file}.keytab {name}"):
            subprocess.run(["kadmin.local", "-q", order], check=True, capture_output=True)
    process = subprocess.Popen(
        ["krb5kdc", "-n"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    )
    try:
        yield path
    finally:
        process.kill()
        process.wait(PATIENCE)


def test_an_update_is_signed_with_kerberos(server, tmp_path, monkeypatch):
    with kerberos(tmp_path / "kerberos", monkeypatch) as realm:
        config = server.path / "named.conf"
        config.write_text(
            config.read_text()
            .replace("recursion no;", f'recursion no; tkey-gssapi-keytab "{realm}/server.keytab";')
            .replace(
                "allow-update { key failover; }",
                f"update-policy {{ grant failover@EXAMPLE.ORG name {NAME} ANY; }}",
            )
        )
        server.start()

        def updates():
            done = act(server, "start", "10.0.0.100", "--keytab", realm / "client.keytab")
            return done.returncode == DONE

        until(updates, "the update is accepted")  # the key server may not be there yet
        assert server.leads_to() == [("A", "10.0.0.100")]
        done = act(server, "start", "10.0.0.101", "--keytab", server.key)
        assert done.returncode == REFUSED and "No credentials" in done.stdout

        # As that of a joined host: a hole, a principal that cannot log in, and the account.
        joined = realm / "joined.keytab"
        for order in (
            "addprinc -randkey host/old",
            "addprinc -randkey host/alpha",
            f"ktadd -k {joined} host/old host/alpha",
            "delprinc -force host/alpha",
        ):
            subprocess.run(["kadmin.local", "-q", order], check=True, capture_output=True)
        subprocess.run(["kadmin.local", "-q", f"ktremove -k {joined} host/old"], check=True)
        done = act(server, "start", "10.0.0.101", "--keytab", joined)
        assert "'host/alpha@EXAMPLE.ORG' not found in Kerberos database" in done.stdout
        joined.write_bytes(joined.read_bytes() + (realm / "client.keytab").read_bytes()[2:])
        for word, address in ("try", "10.0.0.100"), ("start", "10.0.0.101"):
            done = act(server, word, "10.0.0.101", "--keytab", joined)
            assert done.returncode == DONE and server.leads_to() == [("A", address)], done.stdout
        done = act(server, "try", "10.0.0.101", "--keytab", joined, name="old.example.org")
        assert (
            done.returncode == REFUSED
            and f"update old.example.org at server {server.address}: REFUSED" in done.stdout
        )


def test_a_name_with_records_of_other_types_cannot_be_an_alias(server):
    server.start()
    done = act(server, "start", "new.example.org", name="mail.example.org")
    assert done.returncode == REFUSED
    assert "does the name have records of other types?" in done.stdout


def test_a_server_of_other_zones_is_told(server):
    server.start()
    done = act(server, "start", "10.0.0.100", name="db.example.com")
    assert done.returncode == REFUSED
    assert "answers REFUSED: it must be a server for the zone of db.example.com" in done.stdout


def test_a_server_that_is_silent_is_not_waited_for(server):
    with contextlib.closing(socket.socket(socket.AF_INET, socket.SOCK_DGRAM)) as silent:
        silent.bind(("127.0.0.1", server.port))
        done = act(server, "start", "10.0.0.100")
    assert done.returncode == REFUSED and "does not answer: timed out" in done.stdout


def test_words_that_mean_nothing_are_refused(server):
    assert act(server, "begin", "10.0.0.100").returncode == USAGE
    assert act(server, "start", "10.0.0.300").returncode == USAGE


# --- failoverd check


def check(tmp_path, server, more="", servers=()):
    path = tmp_path / "host"
    path.mkdir()
    host = Host(path)
    host.write(
        host.good().replace("resources = app", "resources = app, name")
        + f"[resource name]\ntype = dns\nrecord = {NAME}\n"
        f"server = {', '.join(servers) or server.address}\nallow_unsigned = yes\n{USER}{more}"
    )
    return host.check()


def test_check_asks_the_server(tmp_path, server):
    server.start()
    result = check(tmp_path, server, f"tsig_key = {server.key}\n")
    assert result.code == DONE, result.text
    assert f"name server: DNS record {NAME} points to CNAME old.example.org" in result.out
    assert f"name tsig_key: {server.key}" in result.out


def test_check_tells_what_is_missing(tmp_path, server):
    result = check(tmp_path, server, "tsig_key = /nowhere/key\n")
    assert result.code == REFUSED
    assert "MISSING  name tsig_key: /nowhere/key: No such file" in result.out, result.text
    assert (
        "the name server was not queried, because the key cannot be read: tsig_key "
        "/nowhere/key" in result.out
    )


def test_check_covers_each_server(tmp_path, server, other, silent):
    follow(other, server, forwards=False)
    result = check(
        tmp_path,
        server,
        f"tsig_key = {server.key}\n",
        servers=[silent, other.address, server.address],
    )
    assert result.code == DONE, result.text
    assert f"name server: name server {silent} does not answer" in result.out
    for address in other.address, server.address:
        assert f"points to CNAME old.example.org at name server {address}" in result.out
    assert f"cannot update {NAME} at server {other.address}: REFUSED" in result.out, result.text
    assert f"{server.address} accepts a trial update" in result.out


@pytest.mark.parametrize(
    "spn",
    [
        "a.example.org",
        "HTTP/a",
        "/a.example.org",
        "HTTP/",
        "HTTP/a.example.org:",
        "HTTP/a.example.org@EXAMPLE.ORG",
    ],
)
def test_a_malformed_spn_is_refused(tmp_path, spn):
    host = Host(tmp_path)
    host.write(host.good().replace("resources = app", f"spn = {spn}\nresources = app"))
    assert f"'{spn}' is not a service principal name" in host.check().text

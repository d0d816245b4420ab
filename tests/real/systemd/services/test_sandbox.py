# SPDX-License-Identifier: Apache-2.0
"""`check`, typed or run by the daemon, agrees with what really happens in the sandbox of the unit:
with files that only the user of a resource can reach, and with Debian's ping, BIND and Postfix."""

import contextlib
import re

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import PATIENCE, Manual, UnitCluster, make_base, make_product
from real.systemd.nodes.fresh import make_installed

PACKAGES = ("iputils-ping", "libcap2-bin", "postfix", "curl", "bind9", "bind9-dnsutils")
CONFIGURATION = "/etc/failoverd/failoverd.ini"
APP = "/srv/sam/app"
NOTIFY = Manual("failoverd-notify.7").block("notify-mail")
FILES = f"""
install -d -m 700 -o sam /srv/sam
printf '#!/bin/sh\\nexec sleep infinity\\n' >{APP}
chmod 755 {APP}
umask 077
echo 'key "k" {{ algorithm hmac-sha256; secret "ZmFpbG92ZXIgdGVzdCBrZXk="; }};' \\
    >/etc/failoverd/dns.key
"""
NAME_SERVER = """
printf '$TTL 60\\n@ SOA ns hostmaster 1 3600 600 86400 60\\n@ NS ns\\nns A 127.0.0.1\\n' \\
    >/var/lib/bind/zone
cp /etc/failoverd/dns.key /etc/bind/named.conf
echo 'options { directory "/var/lib/bind"; recursion no; dnssec-validation no; };
      zone "example.org" { type primary; file "zone"; allow-update { key k; }; };' \\
    >>/etc/bind/named.conf
systemd-run /usr/sbin/named -f -n 1 -u bind
"""
ROLE = f"""
[role own]
nodes = alpha, beta
resources = app, name

[resource app]
type = process
command = {APP}
directory = /srv/sam
user = sam

[resource name]
type = dns
record = app.example.org
server = {{server}}
tsig_key = /etc/failoverd/dns.key
"""
PING = """
[role pinged]
nodes = alpha, beta
resources = pinged

[resource pinged]
type = process
command = /bin/sleep 4711
"""


class Hosts(UnitCluster):
    def shell(self, name, text):
        return self.containers[name].must("sh", "-ec", text, timeout=PATIENCE)

    def use(self, text):
        """Without asking `check`."""
        for name in self.members:
            self.containers[name].must("tee", CONFIGURATION, text=text)
            self.shell(name, "systemctl reload failoverd")

    @contextlib.contextmanager
    def using(self, text):
        self.use(text)
        try:
            yield
        finally:
            self.use(self.configuration)

    def check(self, name, text):
        """Exit code and rows of a file that is only tried."""
        self.containers[name].must("tee", "/etc/failoverd/try.ini", text=text)
        code, out, err = self.command(name, "check", "--config", "/etc/failoverd/try.ini")
        print(out, err)
        return code, out.splitlines()

    def findings(self, name, kind="risks"):
        return [text for text in self.status(name).json[kind] if text.startswith("check: ")]

    def wait_checked(self):
        """Until each daemon has checked its host once more; what `check --all` prints then."""

        def look():
            out = self.command("alpha", "check", "--all")[1]
            return "checked yet" not in out and "are not current" not in out and out

        return self.wait_for(look, "each daemon has checked its host", PATIENCE)


@pytest.fixture(scope="module")
def hosts(tmp_path_factory):
    below = make_installed("systemd-sandbox", PACKAGES)
    product = make_product(tmp_path_factory.mktemp("sandbox"), below)
    for unit in ("named", "named-resolvconf", "postfix"):
        (product / f"etc/systemd/system/{unit}.service").symlink_to("/dev/null")
    (product / "usr/share").mkdir(exist_ok=True)
    (product / "usr/share/failoverd").symlink_to("/usr/local/share/failoverd")
    with open_lab() as lab:
        made = Hosts(
            lab,
            f"{below}:{make_base()}",
            product,
            timing="lan",
            roles=[Role("web", "10.77.0.100/24")],
        )
        made.boot()
        for name in made.members:
            made.shell(name, FILES)
        made.shell("w1", NAME_SERVER)
        server = re.search(r"\[witness w1\]\n(?:.+\n)*?address = (\S+)", made.configuration)[1]
        made.configuration += ROLE.format(server=server)
        made.use(made.configuration)
        made.wait_up("own", timeout=PATIENCE)
        made.wait_for(
            lambda: (
                made.containers["alpha"]
                .run("dig", "+short", f"@{server}", "app.example.org")[1]
                .startswith("10.")
            ),
            "the signed update works",
            PATIENCE,
        )
        yield made


def test_a_key_of_root_and_a_program_in_a_private_directory_are_not_missing(hosts):
    table = hosts.wait_checked()
    assert "\n!" not in table, table
    for name in hosts.nodes:
        assert hosts.findings(name) == [] and hosts.findings(name, "warnings") == []
        code, out, _ = hosts.command(name, "check")
        assert code == 0, out
        for row in (
            f"app command: {APP}",
            "app interpreter: /bin/sh",
            "app directory: /srv/sam",
            "name tsig_key: /etc/failoverd/dns.key",
        ):
            assert f"ok       {row}" in out.splitlines(), out


def test_they_block_neither_roll_nor_config_push(hosts):
    digest = hosts.shell("beta", f"b2sum -l 256 {CONFIGURATION}")[:16]
    assert f"staged {digest}" in hosts.shell(
        "beta", f"failoverd internal receive {digest} <{CONFIGURATION}; failoverd internal discard"
    )
    hosts.wait_for(lambda: hosts.command("alpha", "status")[0] == 0, "healthy", PATIENCE)
    code, out, err = hosts.command("alpha", "roll", "--", "true", timeout=2 * PATIENCE)
    assert code == 0, out + err


@contextlib.contextmanager
def broken(hosts):
    hosts.shell("beta", f"chmod 600 {APP}")
    try:
        hosts.wait_for(lambda: "Permission denied" in hosts.wait_checked(), "a finding", PATIENCE)
        assert hosts.findings("beta") == [f"check: app command: {APP}: Permission denied"]
        yield
    finally:
        hosts.shell("beta", f"chmod 755 {APP}")


def test_a_check_that_passes_leaves_no_finding_in_the_status(hosts):
    with broken(hosts):
        pass
    assert hosts.command("beta", "check")[0] == 0
    assert hosts.findings("beta") == []


def test_a_check_that_fails_leaves_its_finding_in_the_status(hosts):
    assert hosts.command("beta", "check")[0] == 0 and hosts.findings("beta") == []
    hosts.shell("beta", f"chmod 600 {APP}")
    try:
        assert hosts.command("beta", "check")[0] == 1
        assert hosts.findings("beta") == [f"check: app command: {APP}: Permission denied"]
    finally:
        hosts.shell("beta", f"chmod 755 {APP}")


def test_a_repair_clears_the_finding_without_a_command(hosts):
    with broken(hosts):
        pass
    hosts.wait_for(lambda: hosts.findings("beta") == [], "the finding is gone", PATIENCE)


@pytest.mark.parametrize(
    "probe", ["/usr/bin/ping -c 1 127.0.0.1", "/bin/sh -c 'timeout 5 ping -c 1 127.0.0.1'"]
)
def test_check_finds_that_ping_fails_in_the_sandbox(hosts, probe):
    code, rows = hosts.check("beta", hosts.configuration + PING + f"probe = exec {probe}\n")
    assert code == 1
    assert any(
        row.startswith("MISSING  pinged probe trial: ")
        and row.endswith("ping: socket: Operation not permitted")
        for row in rows
    )
    assert any(
        row.startswith("warning  pinged: /usr/bin/ping does not get its file capabilities")
        for row in rows
    )


def test_check_does_not_pass_a_ping_that_fails_without_a_word(hosts):
    _, rows = hosts.check(
        "beta",
        hosts.configuration + PING + "probe = exec /bin/sh -c 'ping -c 1 127.0.0.1 2>/dev/null'\n",
    )
    assert any(row.startswith("warning  pinged probe trial: ") for row in rows)


def test_ping_works_as_check_advises(hosts):
    text = (
        hosts.configuration
        + PING
        + "probe = exec /usr/bin/ping -c 1 127.0.0.1\nprobe_user = root\n"
    )
    code, rows = hosts.check("beta", text)
    assert code == 0 and "ok       pinged probe trial: it succeeds" in rows
    assert not any(row.startswith("warning  pinged") for row in rows)
    with hosts.using(text):
        hosts.wait_up("pinged", timeout=PATIENCE)


def with_notify(hosts, line):
    return hosts.configuration.replace("[cluster]\n", f"[cluster]\n{line.strip()}\n")


@pytest.mark.parametrize("command", ["/usr/sbin/sendmail root", "/usr/local/bin/tell"])
def test_check_warns_that_the_sendmail_of_postfix_fails_in_the_sandbox(hosts, command):
    hosts.shell(
        "beta",
        """printf '#!/bin/sh\\necho "$FAILOVERD_TEXT" | sendmail root\\n' \\
                               >/usr/local/bin/tell; chmod 755 /usr/local/bin/tell""",
    )
    _, rows = hosts.check("beta", with_notify(hosts, f"notify = {command}"))
    assert any(
        row.startswith(
            "warning  cluster: /usr/sbin/sendmail cannot submit mail in failoverd's systemd"
        )
        and "notify-mail" in row
        for row in rows
    )


def test_check_warns_that_mail_needs_curl(hosts):
    hosts.shell("beta", "mv /usr/bin/curl /usr/bin/curl.away")
    try:
        _, rows = hosts.check("beta", with_notify(hosts, NOTIFY))
    finally:
        hosts.shell("beta", "mv /usr/bin/curl.away /usr/bin/curl")
    assert any(row.startswith("warning  notify: ") and "needs curl" in row for row in rows)


def test_mail_reaches_postfix_as_the_manual_says_even_if_that_starts_late(hosts):
    text = with_notify(hosts, NOTIFY)
    code, rows = hosts.check("alpha", text)
    assert code == 0 and not any(row.startswith("warning  notify") for row in rows)
    with hosts.using(text):
        assert hosts.command("alpha", "maintenance", "--cluster", "--for", "1m")[0] == 0
        assert hosts.command("alpha", "maintenance", "--cluster", "--end")[0] == 0
        hosts.wait_for(
            lambda: "notifications: " in str(hosts.status("alpha").json["risks"]),
            "the status says that mail fails",
            PATIENCE,
        )
        # Its package was installed where it found no network.
        hosts.shell("alpha", "postconf inet_protocols=ipv4; newaliases; systemctl start postfix@-")

        def mail():
            box = hosts.containers["alpha"].run("cat", "/var/mail/root")[1]
            return "\nalpha: cluster maintenance ended, " in box and box

        box = hosts.wait_for(mail, "root has mail", 2 * PATIENCE)
    assert re.search(
        r"^Subject: \[\S+\] alpha: maintenance .*\n(.+\n)*\n"
        "alpha: cluster maintenance for ",
        box,
        re.M,
    ), box

# SPDX-License-Identifier: Apache-2.0
"""Stand-ins for what the guides need and wine lacks: the products, their installers, IIS, and the
Windows cluster of SQL Server. They are installed wherever the configuration expects them."""

import re
import sys
import threading
from pathlib import Path

from real.mixed.guide_site import PATIENCE
from lab import tls
from real.mixed.windows import ACTOR, BUILD

PRODUCT, APPCMD = (BUILD / f"tests/windows/{name}.exe" for name in ("product", "appcmd"))
FRONT = Path(__file__).with_name("https_front.py")
POOL = "C:/iis/apppool.SecretServer"
#: Two files of wine with different versions.
OLD, NEW = "C:/windows/system32/version.dll", "C:/windows/system32/kernel32.dll"
#: The service of each clustered instance.
DATABASES = {"MSSQLSERVER": "MSSQLSERVER", "LEDGER": "MSSQL$LEDGER", "ORDERS": "MSSQL$ORDERS"}
#: The addresses of an instance in two subnets, by node.
ADDRESSES = {"ORDERS": {"alpha": "10.0.0.42/24", "beta": "10.0.1.42/24"}}
#: The port and the health page of each product that speaks HTTPS, by the name of its role.
HTTPS = {
    "ssis-master": (8391, ""),
    "accounts": (443, "/health-check"),
    "secrets": (443, "/SecretServer/healthcheck.aspx"),
}
#: Where product.c accepts connections, by which https_front.py knows that it runs.
BACKEND_PORT = 9000
BEAT_S = 0.01


def make_certificate(file, name):
    """With its key. The setup of Scale Out makes one with several common names: the computer, its
    address, and what the administrator adds."""
    names = ["ALPHA", "10.0.0.11", name] if "." in name else [name, "10.0.0.21"]
    subject = "".join(f"/CN={one}" for one in names)
    new = "-newkey", *tls.RSA, "-nodes", "-keyout", "-"
    file.write_bytes(tls.openssl("req", "-x509", *new, "-days", 90, "-subj", subject))


class Product:
    def __init__(self, site, configuration):
        self.site, self._sections = site, configuration
        self._text = "\n".join(configuration.values())
        self.unit = self._value("unit")
        self.is_warm = self.unit is None or self._value("everywhere") == "yes"
        self.databases = [
            name
            for name, service in DATABASES.items()
            if f"service = {service}" in self._text
            or (name in ADDRESSES and ADDRESSES[name]["alpha"] in self._text)
        ]
        #: The one that failoverd moves, if any.
        self.address = None if self.databases else self._value("address").split("/")[0]
        self._https = next(
            (HTTPS[role] for role in HTTPS if f"[role {role}]" in configuration), None
        )
        self._stored = {}
        #: For each node, the moment at which it got the new version.
        self.upgraded = {}
        self.is_closed = threading.Event()
        self.stand_ins = [
            (r'Move-ClusterGroup "SQL Server \((\w+)\)" -Node (\w+)', self._move_database),
            (
                r"sqlcmd .* catalog\.update_master_address @MasterAddress = N'https://(.*):(\d+)'.",
                self._update_master_address,
            ),
            ("install the update", self._update),
            ("run the installer, which starts the service", self._run_installer),
            ("save the settings, and let the tool restart the service", self._restart_slowly),
            ("upgrade Secret Server in the browser", self._upgrade_site),
            (r"robocopy .* /XF encryption\.config database\.config", self._update),
            (
                "turn DPAPI on in Secret Server",
                lambda server: server.put(self._value("file"), server.name.encode()),
            ),
        ]

    def _value(self, key):
        found = re.search(rf"^{key} += (.*)", self._text, re.M)
        return found and found[1]

    def _subject(self, match):
        """The key that says what this match compares, and its value."""
        return re.search(
            r"^(?!role)(\w+) += (.*)", self._sections[f"[match {match}]"], re.M
        ).groups()

    def install(self):
        for server in self.site.nodes:
            if self.unit:
                server.must(
                    f'sc create {self.unit} start= auto binPath= "Z:{PRODUCT} serve '
                    f'Z:{self.site.instances.file} {server.name} {BACKEND_PORT}"'
                )
            else:
                server.put("C:/windows/system32/inetsrv/appcmd.exe", APPCMD.read_bytes())
                server.put(POOL, b"Started true")
            for name in self.databases:
                server.must(
                    f'sc create {DATABASES[name]} start= demand binPath= "Z:{ACTOR} service"'
                )
            for match in re.findall(r"\[match (\S+?)\]", "".join(self._sections)):
                self.set(server, match, is_odd=False)
            self.after_boot(server)
        self.give_databases(self.site.alpha)
        if not self.unit:
            threading.Thread(target=self._watch_pools, daemon=True).start()

    def _own_name(self):
        return self._subject("certificate")[1].split("\\")[-1]

    def after_boot(self, server):
        if self._https is None:
            return
        port, page = self._https
        backend = BACKEND_PORT if self.unit else server.path(POOL)
        words = FRONT, server.path("C:/"), self._certificate(self._own_name()), port, page, backend
        front = server.host.start("https", [sys.executable, *map(str, words)])
        front.wait_line("listening", PATIENCE)

    def _watch_pools(self):
        """A pool of the stand-in is only a file, and cannot beat by itself."""
        stops = dict.fromkeys(self.site.nodes, 0)
        while not self.is_closed.wait(BEAT_S):
            for server in self.site.nodes:
                if server.host.is_on() and server.path(POOL).read_text().startswith("Started"):
                    self.site.instances.beat(server.name, stops[server])
                else:
                    stops[server] += 1

    def before_boot(self, server):
        if not self.unit and "false" in server.path(POOL).read_text():
            server.put(POOL, b"Stopped false")

    def set(self, server, match, is_odd):
        """Makes the node differ in what this match compares, or agree again."""
        kind, value = self._subject(match)
        if kind == "file":
            server.put(value, b"odd" if is_odd else b"usual")
        elif kind == "file_version":
            server.put(value, server.path(NEW if is_odd else OLD).read_bytes())
        elif kind == "service_account":
            server.must(f"{PRODUCT} account {value} {'other' if is_odd else 'LocalSystem'}")
        else:
            self._store_certificate(server, *value.split("\\")[2:], is_odd)

    def _certificate(self, name, is_odd=False):
        file = self.site.lab.directory / f"{name}-{is_odd}.pem"
        if not file.exists():
            make_certificate(file, name)
        return file

    def _store_certificate(self, server, store, name, is_odd):
        der = tls.der_of(self._certificate(name, is_odd))
        if (server, name) in self._stored:
            server.must(f"reg delete {self._stored[server, name]} /f")
        self._stored[server, name] = tls.store_key(der, store)
        assert server.run(" ".join(tls.store_command(der, store)))[0] == 0

    # the Windows cluster

    def _place_database(self, server, name, is_here):
        if name in ADDRESSES:
            verb = "add" if is_here else "delete"
            server.host.ip(f"address {verb} {ADDRESSES[name][server.name]} dev eth0")
        server.must(f"net {'start' if is_here else 'stop'} {DATABASES[name]}")

    def give_databases(self, server, is_here=True):
        for name in self.databases:
            self._place_database(server, name, is_here)

    def _move_database(self, _, name, target):
        for server in sorted(self.site.nodes, key=lambda server: server.name == target):
            self._place_database(server, name, server.name == target)

    # steps by hand

    def _update_master_address(self, _, host, port):
        """A worker accepts the master only under a name of its certificate."""
        assert (host, int(port)) == (self._own_name(), self._https[0])

    def _update(self, server):
        state = server.must(f"sc query {self.unit}") if self.unit else server.path(POOL).read_text()
        assert "stopped" in state.lower(), f"the files are in use on {server.name}"
        self._replace_files(server)

    def _replace_files(self, server):
        self.upgraded[server.name] = self.site.instances.now()
        self.set(server, "version", is_odd=True)

    def _run_installer(self, server):
        self._update(server)
        server.must(f"net start {self.unit}")

    def _wait_failed(self, server):
        """For as long as it takes the daemon to notice."""
        self.site.wait(
            lambda: any(
                resource["state"] == "failed" for resource in server.status().json["resources"]
            ),
            "a resource fails",
        )

    def _restart_slowly(self, server):
        server.must(f"net stop {self.unit}")
        self._wait_failed(server)
        server.must(f"net start {self.unit}")

    def _upgrade_site(self, server):
        server.put("C:/sick", b"")
        self._wait_failed(server)
        self._replace_files(server)
        assert self.site.watch.standing(self.address) == [server.name], "the browser needs it"
        server.path("C:/sick").unlink()

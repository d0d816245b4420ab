# SPDX-License-Identifier: Apache-2.0
"""Stand-ins for what the guides need and wine lacks: the products, their installers, IIS, and the
Windows cluster of SQL Server. They are installed wherever the configuration expects them."""

import hashlib
import os
import re
import struct
import subprocess
import threading

from windows import BUILD

PRODUCT, APPCMD = (BUILD / f"tests/windows/{name}.exe" for name in ("product", "appcmd"))
POOL = "C:/iis/apppool.SecretServer"
#: Two files of wine with different versions.
OLD, NEW = "C:/windows/system32/version.dll", "C:/windows/system32/kernel32.dll"
#: The address of each clustered instance.
DATABASES = {"MSSQLSERVER": "10.0.0.40", "LEDGER": "10.0.0.41", "ORDERS": "10.0.0.42"}
BEAT_S = 0.01


def make_certificate(name):
    return subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            f"/CN={name}",
            "-days",
            "90",
            "-keyout",
            os.devnull,
            "-outform",
            "DER",
        ],
        check=True,
        capture_output=True,
    ).stdout


class Product:
    def __init__(self, site, configuration):
        self.site = site
        self._text = "\n".join(configuration.values())
        self.unit = self._value("unit")
        self.databases = [name for name, address in DATABASES.items() if address in self._text]
        #: The one that failoverd moves, if any.
        self.address = None if self.databases else self._value("address").split("/")[0]
        self._certificates, self._stored = {}, {}
        #: For each node, the moment at which it got the new version.
        self.upgraded = {}
        self.is_closed = threading.Event()
        self.stand_ins = [
            (r'Move-ClusterGroup "SQL Server \((\w+)\)" -Node (\w+)', self._move_database),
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

    def install(self):
        port = (self._value("probe") or ":0").rpartition(":")[2]
        for server in self.site.nodes:
            if self.unit:
                server.must(
                    f'sc create {self.unit} start= auto binPath= "Z:{PRODUCT} serve '
                    f'Z:{self.site.instances.file} {server.name} {port}"'
                )
            else:
                server.put("C:/windows/system32/curl.exe", PRODUCT.read_bytes())
                server.put("C:/windows/system32/inetsrv/appcmd.exe", APPCMD.read_bytes())
                server.put(POOL, b"Started true")
            for kind in filter(self._value, ("file", "file_version", "certificate")):
                self.set(server, kind, is_odd=False)
        self.give_databases(self.site.alpha)
        if not self.unit:
            threading.Thread(target=self._watch_pools, daemon=True).start()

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

    def set(self, server, kind, is_odd):
        """Makes the node differ in what this key of a match compares, or agree again."""
        value = self._value(kind)
        if kind == "file":
            server.put(value, b"odd" if is_odd else b"usual")
        elif kind == "file_version":
            server.put(value, server.path(NEW if is_odd else OLD).read_bytes())
        elif kind == "service_account":
            server.must(f"{PRODUCT} account {value} {'other' if is_odd else 'LocalSystem'}")
        else:
            self._store_certificate(server, *value.split("\\")[2:], is_odd)

    def _store_certificate(self, server, store, name, is_odd):
        der = self._certificates.setdefault(is_odd, make_certificate(name))
        digest = hashlib.sha1(der).digest()
        blob = b"".join(
            struct.pack("<III", number, 1, len(part)) + part
            for number, part in ((3, digest), (32, der))
        )
        if server in self._stored:
            server.must(f"reg delete {self._stored[server]} /f")
        self._stored[server] = (
            rf"HKLM\Software\Microsoft\SystemCertificates\{store}"
            rf"\Certificates\{digest.hex().upper()}"
        )
        assert (
            server.run(f"reg add {self._stored[server]} /f /v Blob /t REG_BINARY /d {blob.hex()}")[
                0
            ]
            == 0
        )

    # the Windows cluster

    def give_databases(self, server, verb="add"):
        for name in self.databases:
            server.host.ip(f"address {verb} {DATABASES[name]}/24 dev eth0")

    def _move_database(self, _, name, target):
        for server in sorted(self.site.nodes, key=lambda server: server.name == target):
            verb = "add" if server.name == target else "delete"
            server.host.ip(f"address {verb} {DATABASES[name]}/24 dev eth0")

    # steps by hand

    def _update(self, server):
        state = server.must(f"sc query {self.unit}") if self.unit else server.path(POOL).read_text()
        assert "stopped" in state.lower(), f"the files are in use on {server.name}"
        self._replace_files(server)

    def _replace_files(self, server):
        self.upgraded[server.name] = self.site.instances.now()
        self.set(server, "file_version", is_odd=True)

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

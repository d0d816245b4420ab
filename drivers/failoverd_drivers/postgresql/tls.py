# SPDX-License-Identifier: Apache-2.0
"""How a replica authenticates the primary: by SCRAM with channel binding, over TLS.

With channel_binding=require, libpq never sends the password, and accepts only a server that proves
that it knows the password's verifier. The proof covers the server's certificate, so it cannot be
relayed, and the certificate needs no CA. A server without a certificate gets a self-signed one.
"""

import os

import driver
from driver import param
from failoverd_drivers.postgresql import layout

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

#: The driver's key and certificate. The file is in the data directory, so that backups include it.
CERTIFICATE = "failoverd.pem"
OWN_SETTINGS = {"ssl": "on", "ssl_cert_file": CERTIFICATE, "ssl_key_file": CERTIFICATE}
#: This path keeps libpq from using the files in ~/.postgresql.
NO_FILE = "/dev/null/none"
REQUIRE_AUTH_SINCE = 16


def client_options(version: int) -> dict[str, str]:
    """Returns the TLS keywords for connections to the primary, for this major version of libpq."""
    if not driver.wants_tls():
        scram = {"require_auth": "scram-sha-256"} if version >= REQUIRE_AUTH_SINCE else {}
        return {"sslmode": "prefer", "channel_binding": "disable", **scram}
    return {
        "sslmode": "verify-ca" if param("ca") else "require",
        "channel_binding": "require",
        "sslrootcert": param("ca", NO_FILE),
        "sslcert": NO_FILE,
    }


def is_on(value: str) -> bool:
    return value.lower().startswith(("on", "t", "y", "1"))


def is_set_by_options() -> bool:
    return any(
        word == "-l" or word.startswith(("ssl=", "-cssl=", "--ssl="))
        for word in param("options", "").split()
    )


def keep_certificate(server: "Server") -> None:
    if not server.has(CERTIFICATE):
        from failoverd_drivers.postgresql import client

        client.load()  # first: libpq may need a newer libcrypto than Python's, and only one loads
        import certificate

        driver.write(server.file(CERTIFICATE), certificate.ecdsa(os.urandom(32)))
    # A copy of a cluster with group access has a mode that the server refuses for a key.
    if os.stat(server.file(CERTIFICATE)).st_mode & 0o077:
        os.chmod(server.file(CERTIFICATE), 0o600)


def provide(server: "Server") -> bool:
    """Configures the driver's certificate for as long as the administrator's settings have `ssl`
    off. Returns whether the settings have changed."""
    path = server.file("postgresql.auto.conf")
    lines = driver.read(path, "").splitlines()
    others = [line for line in lines if layout.assignment(line)[0] not in OWN_SETTINGS]
    filed = dict(map(layout.assignment, lines))
    has_own = filed.get("ssl_cert_file") == CERTIFICATE
    theirs = {**layout.read_settings(server.config), **({} if has_own else filed)}
    if is_on(theirs.get("ssl", "")) or is_set_by_options() or not driver.wants_tls():
        return has_own and driver.write(path, "\n".join([*others, ""]))
    keep_certificate(server)
    if has_own and is_on(filed.get("ssl", "")):
        return False
    own = [f"{name} = '{value}'" for name, value in OWN_SETTINGS.items()]
    return driver.write(path, "\n".join([*others, *own, ""]))


def may_need_change(server: "Server") -> bool:
    """Returns whether a running server has TLS off, or uses the driver's certificate."""
    return server.sql.holds(
        f"current_setting('ssl') = 'off' OR current_setting('ssl_cert_file') = '{CERTIFICATE}'"
    )

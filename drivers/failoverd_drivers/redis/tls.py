# SPDX-License-Identifier: Apache-2.0
"""How a replica authenticates the primary.

The Redis protocol cannot do that: a replica sends its password to whatever answers, even when it
reconnects by itself, and loads what it gets. Only TLS prevents this. Unless the administrator has
set up TLS, all nodes derive one key and certificate from the secret, trust no other certificate,
and replicate on a separate port.
"""

import os

import driver
from driver import Failure

from .files import OWN

TYPE_CHECKING = False
if TYPE_CHECKING:
    from _ssl import _SSLContext

    from .resp import Connection
    from .settings import Settings

#: Where the certificates for the replication come from.
DERIVED, CONFIGURED, NONE = "derived", "configured", "none"
NEEDS_TLS_REPLICATION = "`tls-port` needs `tls-replication yes`, or the primary is not verified"
PREFIX = "tls-"
FILE_SETTINGS = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file")


def mode(settings: "Settings") -> str:
    if settings.is_on("tls-replication") or driver.param("ca"):
        return CONFIGURED
    # A server has only one certificate, so the driver cannot add its own if clients use TLS.
    return DERIVED if driver.wants_tls() and settings.get("tls-port", "0") == "0" else NONE


def authority(settings: "Settings") -> "tuple[str | None, str | None]":
    """Returns the CA file and the CA directory for the administrator's certificates."""
    if driver.param("ca"):
        return driver.param("ca"), None
    return settings.get("tls-ca-cert-file"), settings.get("tls-ca-cert-dir")


def check(settings: "Settings") -> None:
    """Raises Failure if the replication lacks the TLS that the administrator expects."""
    if settings.tls == NONE and driver.wants_tls():
        raise Failure(NEEDS_TLS_REPLICATION)
    if settings.tls == CONFIGURED and not (
        any(authority(settings)) and settings.get("tls-cert-file")
    ):
        raise Failure(
            f"TLS needs `tls-cert-file` in {settings.name}, and `tls-ca-cert-file` or param.ca"
        )


def derived_pem() -> str:
    import certificate

    return certificate.ed25519(bytes.fromhex(driver.derived_secret("redis key")))


def derived_path() -> str:
    """Returns the path of the derived key and certificate. The name changes with the secret, so the
    server's settings show which secret is in force."""
    return f"{OWN}/{PREFIX}{driver.derived_secret('redis key file')[:16]}.pem"


def store_derived() -> list[tuple[str, str]]:
    """Writes the derived key file and removes older ones. Returns the settings that name it."""
    path = derived_path()
    driver.write(path, derived_pem())
    for name in os.listdir(OWN):
        if name.startswith(PREFIX) and name != os.path.basename(path):
            driver.remove(f"{OWN}/{name}")
    return [(name, path) for name in FILE_SETTINGS]


def server_settings(settings: "Settings") -> list[tuple[str, str]]:
    """Returns the TLS settings with which a server is started, except for its ports."""
    required = [("tls-replication", "yes"), ("tls-ca-cert-dir", "")]
    if settings.tls == DERIVED:
        return [
            *required,
            *store_derived(),
            ("tls-client-cert-file", ""),
            ("tls-client-key-file", ""),
            ("tls-auth-clients", "yes"),
            ("tls-protocols", "TLSv1.3"),
        ]
    return [*required, ("tls-ca-cert-file", driver.param("ca", ""))] if driver.param("ca") else []


def renew(link: "Connection") -> None:
    """Gives a running server the certificate of a new secret. Its connections stay open."""
    for path in link.call("CONFIG", "GET", "tls-cert-file")[1:]:
        if path.startswith(f"{OWN}/{PREFIX}") and path != derived_path():
            link.call("CONFIG", "SET", *(word for pair in store_derived() for word in pair))


def context(settings: "Settings") -> "_SSLContext | None":
    """Returns the TLS context for the driver's connections to a replication port, or None without
    TLS. As in the server's connections to a primary, the issuer is checked but the name is not."""
    check(settings)
    if settings.tls == NONE:
        return None
    import _ssl as ssl  # faster to import than ssl: see TlsSocket

    made = ssl._SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    made.check_hostname = False
    if settings.tls == DERIVED:
        with open(os.memfd_create("key"), "wb", buffering=0) as file:
            file.write((driver.read(derived_path()) or derived_pem()).encode())
            made.load_verify_locations(f"/proc/self/fd/{file.fileno()}")
            made.load_cert_chain(f"/proc/self/fd/{file.fileno()}")
        return made
    prefix = "tls-client" if settings.get("tls-client-cert-file") else "tls"
    made.load_verify_locations(*authority(settings))
    made.load_cert_chain(
        settings.get(f"{prefix}-cert-file", ""),
        settings.get(f"{prefix}-key-file"),
        settings.get(f"{prefix}-key-file-pass", ""),
    )
    return made

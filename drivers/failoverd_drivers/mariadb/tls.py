# SPDX-License-Identifier: Apache-2.0
"""How a node authenticates the other: by TLS, with an authority whose key comes from the secret.

Each node issues itself a certificate for its addresses, so posing as the primary requires the
role's secret. A server for which the administrator has configured a certificate keeps using it.
"""

import os

import driver
from driver import Failure, param

TYPE_CHECKING = False
if TYPE_CHECKING:
    import ssl

    from failoverd_drivers.mariadb.layout import Layout

# Files in DATA/.failoverd.
AUTHORITY, CERTIFICATE, MADE_FOR = "authority.pem", "server.pem", "certified"


def has_theirs(server: "Layout") -> bool:
    return bool(server.settings().get("ssl_cert"))


def check(server: "Layout") -> None:
    if driver.wants_tls() and has_theirs(server) != bool(param("ca")):
        raise Failure("ssl_cert and param.ca need each other: set both or neither")


def keep_files(server: "Layout") -> None:
    """Recreates the authority and the certificate if the secret or an address has changed."""
    addresses = driver.nodes().get(driver.variable("NODE"), [])
    purpose = " ".join([driver.derived_secret("mariadb certified"), *addresses])
    if driver.read(server.own(MADE_FOR)) == purpose:
        return
    import certificate

    key = bytes.fromhex(driver.derived_secret("mariadb authority"))
    authority, issued = certificate.issue(key, os.urandom(32), addresses)
    driver.remove(server.own(MADE_FOR))
    driver.write(server.own(AUTHORITY), authority)
    driver.write(server.own(CERTIFICATE), issued)
    driver.write(server.own(MADE_FOR), purpose)


def provide(server: "Layout") -> dict[str, str]:
    """The settings for the server."""
    if not driver.wants_tls() or has_theirs(server):
        return {}
    keep_files(server)
    return {"ssl_cert": server.own(CERTIFICATE), "ssl_key": server.own(CERTIFICATE), "ssl": "1"}


def authority(server: "Layout") -> str:
    """The file with which the certificate of the other node is verified."""
    if not param("ca"):
        keep_files(server)
    return param("ca") or server.own(AUTHORITY)


def context(server: "Layout") -> "ssl.SSLContext | None":
    if not driver.wants_tls():
        return None
    import ssl

    made = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    made.load_verify_locations(authority(server))
    return made
